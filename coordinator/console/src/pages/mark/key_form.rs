//! What the form for a key correction shows of its question, and the file of one row that the form stands for.

use ops_api::mark::{analysis::AnalyseItems, doubts::KeyedQuestion};
use protocol::ids::SittingId;

use crate::prelude::*;

pub(crate) struct QuestionWithKey {
    pub(crate) question: KeyedQuestion,
    /// The present key in words, if the caller may read it.
    pub(crate) right: Option<String>,
}

/// Returns the question that the query names. The form also works without one, so a failure gives `None`.
pub(crate) async fn question(cx: &Context, sitting: u32) -> Option<QuestionWithKey> {
    let item: u16 = cx.form.text("item").parse().ok()?;
    let request = AnalyseItems {
        sitting: SittingId(sitting),
        key_version: None,
        item: Some(item),
        whole_test: false,
    };
    let mut report = cx.call_if_allowed(request).await?;
    let right = report.questions.remove(&item).and_then(|(_, right)| right);
    report
        .question
        .map(|question| QuestionWithKey { question, right })
}

/// Returns the tests that were ticked in the preview, in the form of the parameter `leave_out`.
pub(crate) fn left_out(form: &Form) -> Option<String> {
    form.has("leave_out").then(|| form.all("leave_out").join(","))
}

/// Writes the form's correction as CSV. No spreadsheet opens it, so an answer such as `-ve` is not escaped.
pub(crate) fn file(form: &Form) -> Result<Vec<u8>, ServiceError> {
    let how = form.text("how");
    let (column, value) = match how.as_str() {
        "spread" => ("dropped", how.clone()),
        "attempted" => ("bonus", how.clone()),
        column => (
            column,
            form.get::<Option<String>>("answer")?
                .unwrap_or_else(|| "yes".into()),
        ),
    };
    let (mut header, mut row) = (vec!["item", column], vec![form.text("item"), value]);
    if form.has("mediums") {
        header.push("mediums");
        row.push(form.text("mediums"));
    }
    let mut writer = csv::Writer::from_writer(Vec::new());
    writer.write_record(header).map_err(ServiceError::fault)?;
    writer.write_record(row).map_err(ServiceError::fault)?;
    writer.into_inner().map_err(ServiceError::fault)
}

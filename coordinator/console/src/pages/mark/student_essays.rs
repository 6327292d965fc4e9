//! The part of a student's page on which their essays are marked again. The service refuses it for an exam of the board,
//! whose marking is anonymous.

use ops_api::{
    ScriptToMark,
    mark::marks::{GetMarkingStatus, GetScript},
};
use protocol::ids::{CandidateId, ItemNo, SittingId};

use crate::prelude::*;

#[derive(Template)]
#[template(path = "mark/marks/student_essays.html")]
struct StudentEssays {
    sitting: SittingId,
    /// The student's answers that the caller may mark.
    essays: Vec<(ItemNo, ScriptToMark)>,
}

/// The fragment is empty if the paper has no essays, or if the caller does not mark.
pub(crate) async fn fragment(cx: Context) -> PageResult {
    let sitting: SittingId = cx.form.get("sitting")?;
    let candidate: CandidateId = cx.form.get("candidate")?;
    let status = GetMarkingStatus {
        sitting,
        count_late: false,
        whole_test: false,
    };
    let rows = if cx.may_call::<GetMarkingStatus>() {
        cx.call(status).await?
    } else {
        Vec::new()
    };
    if rows.is_empty() {
        return Ok(Reply::Fragment(String::new()));
    }
    let mut essays = Vec::new();
    for row in rows {
        let request = GetScript {
            sitting,
            item: row.item,
            marker: cx.name().into(),
            moderate: false,
            count_late: false,
            ticket: None,
            marked: false,
            candidate: Some(candidate),
            whole_test: false,
        };
        if let Some(answer) = cx.call(request).await?.pop() {
            essays.push((row.item, answer));
        }
    }
    Reply::fragment(&StudentEssays { sitting, essays })
}

//! `parikshactl paper key correct` previews the effect of a key correction, and then approves it.

use import::mapping::ColumnMapping;
use ops_api::{
    KeyCorrected, Upload,
    prepare::papers::{CorrectKey, PreviewKey},
};
use papers::plural::counted;

use super::corrections;
use crate::{access::approver::Approver, client::Client, failure::Failure, output::Output};

pub(crate) async fn correct(
    paper: &str,
    file: Vec<u8>,
    (mapping, leave_out): (&ColumnMapping, &[String]),
    (dry_run, yes): (bool, bool),
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let (paper, body) = (paper.to_owned(), Upload::from(file));
    let approver = Approver::new(client, output).dry_run(dry_run).yes(yes);
    let columns = (!mapping.is_empty()).then(|| mapping.to_string());
    let leave_out = (!leave_out.is_empty()).then(|| leave_out.join(","));
    let preview = PreviewKey {
        leave_out: leave_out.clone(),
        columns: columns.clone(),
        paper: paper.clone(),
        body: body.clone(),
    };
    if approver
        .review(preview, "Make this the answer key?")
        .await?
        .is_none()
    {
        return Ok(());
    }
    let request = CorrectKey {
        paper,
        columns,
        leave_out,
        body,
    };
    let corrected: KeyCorrected = approver.approve(request).await?;
    if corrected.is_in_test && corrected.waits.is_none() {
        corrections::follow(corrected.programme.as_deref(), client, output).await;
    }
    output.show(&corrected, correction)
}

fn correction(corrected: &KeyCorrected) -> String {
    if let Some(waits) = &corrected.waits {
        return crate::prepare::release::summary(waits);
    }
    let done = format!(
        "paper {}: version {} of the answer key, {} changed something; {} dropped, {} a bonus.",
        corrected.paper,
        corrected.key_version,
        counted(corrected.changed, "row", "rows"),
        counted(corrected.dropped, "question is", "questions are"),
        counted(corrected.bonus, "is", "are")
    );
    if corrected.is_in_test {
        return format!(
            "{done} It holds in all tests of its owner that were not left out, and their marks follow."
        );
    }
    if let Some(exam) = &corrected.exam {
        let own = match papers::medium_names(&corrected.mediums).as_str() {
            "" => String::new(),
            names => format!(" Some key corrections hold only in {names}."),
        };
        return format!(
            "{done}{own} The exam's results follow it from now on:\n  parikshactl exam results {exam}"
        );
    }
    format!("{done} Scores are computed by it from now on.")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_correction_in_an_exam_points_to_its_results() {
        let json = r#"{"paper":"1v1","key_version":2,"changed":1,"dropped":1,"bonus":0,"exam":"tet"}"#;
        let advice = correction(&serde_json::from_str(json).unwrap());
        assert!(advice.ends_with("parikshactl exam results tet"), "{advice}");
    }
}

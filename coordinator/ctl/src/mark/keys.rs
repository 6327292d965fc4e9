//! `parikshactl paper key correct` previews the effect of a key correction, and then approves it.

use import::mapping::ColumnMapping;
use ops_api::{
    KeyChange, KeyCorrected, KeyEffect, KeyPreview, MarksChange, Upload,
    prepare::papers::{CorrectKey, PreviewKey},
};
use papers::plural::counted;
use protocol::wording::and_more;

use super::corrections;
use crate::{access::approver::Approver, client::Client, failure::Failure, output::Output};

/// At most this many candidates are listed for each sitting. `--json` prints more.
const NAMED_MAX: usize = 20;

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

pub(crate) fn key_preview(preview: &KeyPreview) -> String {
    let mut lines: Vec<String> = preview.changes.iter().map(key_change).collect();
    if lines.is_empty() {
        lines.push("the file changes nothing of the key that is held".to_owned());
    }
    if preview.sittings.is_empty() && preview.tests.is_empty() && !preview.is_hidden {
        lines
            .push("nobody has begun a sitting of this paper, as far as the main server has heard".to_owned());
    }
    lines.extend(preview.sittings.iter().map(key_effect));
    lines.extend(preview.tests.iter().map(corrections::reached));
    lines.join("\n")
}

fn key_change(change: &KeyChange) -> String {
    let question = match change.question.as_str() {
        "" => String::new(),
        question => format!(" ({question})"),
    };
    format!(
        "{}{question}\n  was:     {}\n  will be: {}",
        change.what, change.before, change.after
    )
}

/// Formats who gains and who loses marks in one sitting through a key correction.
fn key_effect(effect: &KeyEffect) -> String {
    let KeyEffect {
        sitting,
        title,
        gain,
        lose,
        same,
        now_qualified,
        no_longer_qualified,
        lost_certificates,
        candidates,
    } = effect;
    let counts = format!(
        "sitting {sitting}, {title}: {} marks, {} some, {} theirs",
        counted(gain, "candidate gains", "candidates gain"),
        counted(lose, "loses", "lose"),
        counted(same, "keeps", "keep")
    );
    let named = candidates.iter().take(NAMED_MAX).map(marks_change);
    let mut lines = vec![counts];
    if now_qualified + no_longer_qualified > 0 {
        lines.push(format!(
            "by this, {now_qualified} qualify, and {no_longer_qualified} no longer do"
        ));
    }
    lines.extend(crate::publish::results::view::lost_certificates(
        *lost_certificates,
    ));
    lines.extend(named);
    let changed = gain + lose;
    if changed > NAMED_MAX as u64 {
        lines.push(format!("  {}", and_more(changed - NAMED_MAX as u64)));
    }
    lines.join("\n")
}

/// Formats one candidate's total before and after a change.
fn marks_change(change: &MarksChange) -> String {
    let from = change.from.as_deref().unwrap_or("none");
    let why = match change.why.as_str() {
        "" => String::new(),
        why => format!(": {why}"),
    };
    format!(
        "  {} ({}): {from} becomes {}{why}",
        change.candidate, change.name, change.to
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_effect_counts_the_qualified_only_where_they_change() {
        let shown = |lost: u64| {
            let effect = serde_json::json!({"sitting": 1, "title": "A", "gain": 0, "lose": 3, "same": 0,
                "now_qualified": 0, "no_longer_qualified": lost, "candidates": []});
            key_effect(&serde_json::from_str(&effect.to_string()).unwrap())
        };
        assert!(shown(2).contains("0 qualify, and 2 no longer do"));
        assert!(!shown(0).contains("qualify"));
    }

    #[test]
    fn a_correction_in_an_exam_points_to_its_results() {
        let json = r#"{"paper":"1v1","key_version":2,"changed":1,"dropped":1,"bonus":0,"exam":"tet"}"#;
        let advice = correction(&serde_json::from_str(json).unwrap());
        assert!(advice.ends_with("parikshactl exam results tet"), "{advice}");
    }
}

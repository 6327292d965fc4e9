//! Warnings about a sitting and its stored scores, each with its remedy. They go to stderr, with or without `--json`.

use ops_api::{ScoreWarning, WarningKind};
use protocol::ids::SittingId;

use crate::output::Output;

pub(crate) fn show(sitting: SittingId, warnings: &[ScoreWarning], output: &Output) {
    for line in lines(sitting, warnings) {
        output.warn(&line);
    }
}

fn lines(sitting: SittingId, warnings: &[ScoreWarning]) -> Vec<String> {
    let outdated = ScoreWarning::why_outdated(warnings).map(|why| {
        format!(
            "the stored scores of sitting {sitting} are out of date. After it was scored, {why}. Its exam has the current result: \
             parikshactl exam results EXAM. If it has no exam, first give: parikshactl exam adopt EXAM --sittings {sitting}"
        )
    });
    let others = warnings
        .iter()
        .filter(|warning| !warning.outdated)
        .map(|warning| {
            let advice = if warning.kind == WarningKind::Irregular {
                ". Have it explained before you publish; see: parikshactl incident list"
            } else {
                ""
            };
            format!("sitting {sitting}: {}{advice}", warning.text)
        });
    outdated.into_iter().chain(others).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn outdated_scores_get_one_warning_that_leads_to_an_exams_result() {
        let warnings = [
            ScoreWarning::new(WarningKind::Key, "its key was corrected"),
            ScoreWarning::new(WarningKind::Resit, "it has a resit"),
            ScoreWarning::new(WarningKind::Marks, "marks changed"),
        ];
        let lines = lines(SittingId(3), &warnings);
        assert!(
            lines[0].contains("its key was corrected; marks changed."),
            "{lines:?}"
        );
        assert!(lines[0].ends_with("exam adopt EXAM --sittings 3"), "{lines:?}");
        assert_eq!(lines[1..], ["sitting 3: it has a resit"]);
    }
}

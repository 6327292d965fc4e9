//! `parikshactl test decide`, and the lines by which other commands say whose marks are held back.

use ops_api::{
    close::endings::GetEnding,
    publish::held_marks::{DecideHeldMarks, HeldMarks, HeldMarksDecision, HoldReason},
};

use super::arguments::DecideOptions;
use crate::{
    client::Client,
    failure::Failure,
    output::{Output, printable},
    prepare::release::summary,
};

pub(super) async fn decide(options: DecideOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let body = HeldMarksDecision {
        counts: options.count,
        candidates: options.candidates.into_iter().collect(),
        name: options.name,
        despite_warning: options.despite_warning,
    };
    let exam = options.test;
    let work = client.call(DecideHeldMarks {
        exam: exam.clone(),
        body,
    });
    output.show(&output.spin("deciding", work).await?, summary)?;
    output.note(&client.call(GetEnding { exam }).await?.next);
    Ok(())
}

/// Says why somebody has no marks, and with which command the examiner decides.
pub(super) fn line(test: &str, one: &HeldMarks) -> String {
    let choices = match one.reason {
        HoldReason::LateAnswers if one.has_warning => "--count --despite-warning, or --ignore",
        HoldReason::LateAnswers => "--count, or --ignore",
        HoldReason::Unlisted => "--count --name NAME, or --ignore",
        HoldReason::MissingAnswers => "--ignore",
    };
    let who = format!("{} {}", one.candidate, one.name);
    printable(&format!(
        "{} is being checked. {} Decide with: parikshactl test decide {test} {} {choices}",
        who.trim_end(),
        one.text,
        one.candidate
    ))
}

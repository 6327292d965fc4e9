//! `parikshactl marks review` and `marks decide`, for answers that cannot be scored automatically.

use ops_api::{
    Decide, DecisionRow, ReviewRow,
    mark::review::{DecideReview, ListReviews},
};
use papers::plural::counted;
use protocol::ids::{CandidateId, ItemNo, SittingId};

use crate::{client::Client, failure::Failure, output::Output, times};

#[derive(Debug, clap::Args)]
pub(crate) struct DecisionOptions {
    /// The sitting's number
    sitting: SittingId,
    /// The candidate's number
    candidate: CandidateId,
    /// The question's number in the paper
    #[arg(value_name = "QUESTION")]
    item: ItemNo,
    /// The answer that counts, by its id in `marks review`
    #[arg(long, value_name = "ID", required_unless_present = "marks")]
    answer: Option<String>,
    /// The marks for an answer that the key cannot judge
    #[arg(long)]
    marks: Option<String>,
    /// The reason, for the record: up to 130 letters of Marathi or Hindi, 390 of English
    #[arg(long)]
    reason: String,
}

pub(crate) async fn list(sitting: SittingId, client: &Client, output: &Output) -> Result<(), Failure> {
    let rows = output
        .spin("reading the answers", client.call(ListReviews { sitting }))
        .await?;
    output.show(&rows, |rows| {
        let waiting = rows.iter().filter(|row| row.decision.is_none()).count();
        let summary = format!(
            "sitting {sitting}: {waiting} waiting for a decision, {} decided",
            rows.len() - waiting
        );
        let cases = rows.iter().map(|row| case(sitting, row));
        cases.chain([summary]).collect::<Vec<_>>().join("\n\n")
    })
}

pub(crate) async fn decide(
    options: DecisionOptions,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let sitting = options.sitting;
    let body = Decide {
        candidate: options.candidate,
        item: options.item,
        answer: options.answer,
        marks: options.marks,
        reason: options.reason,
    };
    output.show(&client.call(DecideReview { sitting, body }).await?, |row| {
        case(sitting, row)
    })
}

fn case(sitting: SittingId, row: &ReviewRow) -> String {
    let is_dispute = row.answers.len() > 1;
    let why = if is_dispute {
        "different answers were saved"
    } else {
        "the key cannot judge this answer"
    };
    let mut lines = vec![format!(
        "candidate {}, question {}: {why}",
        row.candidate, row.item
    )];
    lines.extend((!row.question.is_empty()).then(|| format!("  question: {}", printable(&row.question))));
    for answer in &row.answers {
        let late = if answer.late { ", late" } else { "" };
        // A signed sheet has no devices and no times, so `at` is 0 unless the answer's record was read.
        let origin = (answer.at != 0)
            .then(|| format!(" (device {}, {}{late})", answer.device, times::shown(answer.at)));
        let handed_in = if answer.handed_in { ", handed in" } else { "" };
        lines.push(format!(
            "  answer {}{}{handed_in}:",
            answer.id,
            origin.unwrap_or_default()
        ));
        lines.extend(
            answer
                .words
                .lines()
                .map(|line| format!("    | {}", printable(line))),
        );
    }
    let decided = row.decision.as_ref().map(|made| decision(made, &row.max));
    lines.push(decided.unwrap_or_else(|| how_to_decide(sitting, row)));
    lines.join("\n")
}

fn decision(made: &DecisionRow, max: &str) -> String {
    let DecisionRow { answer, reason, .. } = made;
    let marks = made.marks.as_ref();
    let what = marks.map_or_else(
        || "counts".to_owned(),
        |marks| format!("gets {marks} of {}", counted(max, "mark", "marks")),
    );
    format!(
        "  decided {}: answer {answer} {what}. Reason: {reason}",
        times::shown(made.at)
    )
}

fn how_to_decide(sitting: SittingId, row: &ReviewRow) -> String {
    let ReviewRow {
        candidate, item, max, ..
    } = row;
    let how = match row.answers.as_slice() {
        [only] => format!("--answer {} --marks 0..{max}", only.id),
        _ => "--answer ID".to_owned(),
    };
    format!("  to decide: parikshactl marks decide {sitting} {candidate} {item} {how} --reason \"...\"")
}

/// Replaces control characters, so that a candidate's text cannot send escape sequences to the terminal.
fn printable(text: &str) -> String {
    text.replace(char::is_control, " ")
}

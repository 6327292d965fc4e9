//! Formats closings and exceptions as text.

use ops_api::{
    NamedCandidates,
    close::closings::{Arrivals, AttemptArrival, EditionRow, EditionStage},
};
use papers::plural::{counted, form};

use super::folder::{Verified, VerifiedEdition};
use crate::{
    output::{printable, table},
    times,
};

pub(super) fn editions(rows: &[EditionRow]) -> String {
    let cells = |row: &EditionRow| {
        let reason = row.reason.as_ref().map(|reason| format!("\nreason: {reason}"));
        let state = match row.stage {
            EditionStage::Writing => "being written",
            EditionStage::TakingBack => "being taken back",
            EditionStage::Signed => "signed",
        };
        vec![
            row.number.to_string(),
            format!("{}{}", row.what, reason.unwrap_or_default()),
            format!("{}\n{}", row.by, times::shown(row.at)),
            row.sheets.to_string(),
            state.to_owned(),
        ]
    };
    let table = table(
        &["edition", "what", "approved by", "sheets", "state"],
        rows.iter().map(cells),
    );
    format!("{table}\n{}", roots(rows)).trim_end().to_owned()
}

pub(super) fn roots(rows: &[EditionRow]) -> String {
    let root = |row: &EditionRow| {
        Some(format!(
            "edition {}: {}, root {}",
            row.number,
            counted(row.sheets, "sheet", "sheets"),
            row.root.as_ref()?
        ))
    };
    let key = rows.last().map(|row| format!("the board's key: {}", row.key));
    rows.iter()
        .filter_map(root)
        .chain(key)
        .collect::<Vec<_>>()
        .join("\n")
}

/// Formats the answers that do not count yet, each group with the command that would admit it.
pub(super) fn arrivals(exam: &str, arrivals: &Arrivals) -> String {
    let command = |flag: String| format!("  parikshactl exam exception add {exam} {flag} --reason TEXT");
    let mut lines = Vec::new();
    for one in &arrivals.districts {
        lines.push(format!(
            "{}: {} of {} {} recorded before the closing, and delivered after it",
            one.district,
            counted(one.answers, "answer", "answers"),
            counted(one.candidates, "candidate", "candidates"),
            form(one.answers, "was", "were")
        ));
        lines.push(command(format!("--logs \"{}\"", one.district)));
    }
    for one in &arrivals.attempts {
        lines.push(attempt(one));
        let flag = if one.late_answers > 0 {
            "--late-answers"
        } else {
            "--attempts"
        };
        lines.push(command(format!("{flag} {}", one.candidate)));
    }
    if !arrivals.late.is_empty() {
        lines.push(format!(
            "{} saved answers after the end. Name those whose late answers should count",
            NamedCandidates::from(arrivals.late.clone())
        ));
        lines.push(command(format!("--late-answers {}", joined(&arrivals.late, ","))));
    }
    if lines.is_empty() {
        return "nothing has arrived that needs an exception".to_owned();
    }
    format!("\nkept, and not counted:\n{}", lines.join("\n"))
}

fn attempt(one: &AttemptArrival) -> String {
    format!(
        "candidate {} in sitting {}, {}: {}{} answers in time and {} late ones reached an exam server after the closing, until {}",
        one.candidate,
        one.sitting,
        one.district,
        if one.is_reopened { "opened again; " } else { "" },
        one.answers,
        one.late_answers,
        times::shown(one.last)
    )
}

pub(super) fn verified(verified: &Verified) -> String {
    let edition = |one: &VerifiedEdition| {
        let what = one.reason.as_ref().map_or_else(
            || "a closing".to_owned(),
            |reason| format!("an exception ({})", printable(reason)),
        );
        let undelivered = one.undelivered.iter().map(|site| {
            [
                "\n  ",
                &printable(&results::listed::undelivered(site, &one.districts)),
            ]
            .concat()
        });
        let undelivered: String = undelivered.collect();
        let in_manifest: String = one
            .changes
            .iter()
            .map(|text| ["\n  ", &printable(text)].concat())
            .collect();
        let changes = one
            .differences
            .as_ref()
            .map(|summary| printable(&summary.to_string()));
        let changes = changes.map_or_else(String::new, |text| format!("\n  changes during the exam: {text}"));
        let scale = one.scale.as_ref().map_or_else(String::new, |signed| {
            let papers = results::rules::scale_in_words(&signed.papers);
            format!("\n  the scale that it signs: {}", printable(&papers))
        });
        let checked = match (one.sheets_checked, one.names_checked) {
            (true, true) => "the signature, the sheets and the names hold",
            (true, false) => "the signature and the sheets hold",
            (false, _) => "the signature holds",
        };
        format!(
            "edition {}: {what}, by {} on {}\n  {}, root {}\n  {checked}{scale}{changes}{undelivered}{in_manifest}",
            one.number,
            printable(&one.by),
            times::shown(one.at),
            counted(one.sheets, "sheet", "sheets"),
            one.root
        )
    };
    let mut lines = vec![
        printable(&format!(
            "exam {}, {}; {}",
            verified.exam, verified.title, verified.board
        )),
        printable(&format!("signed by the key {}", verified.key)),
    ];
    lines.extend(verified.editions.iter().map(edition));
    lines.extend(
        verified
            .unchecked
            .iter()
            .map(|what| format!("not checked: {what}")),
    );
    lines.join("\n")
}

fn joined(all: &[impl ToString], between: &str) -> String {
    all.iter()
        .map(ToString::to_string)
        .collect::<Vec<_>>()
        .join(between)
}

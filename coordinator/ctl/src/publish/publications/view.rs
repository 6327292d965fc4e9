//! Formats publications and the verifier's report as text.

use ops_api::publish::publications::PublicationRow;
use protocol::wording::and_more;
use results::verify::{Candidate, Report};

use crate::{output::printable, publish::results::view as result, times};

pub(super) fn publications(rows: &[PublicationRow]) -> String {
    if rows.is_empty() {
        return "nothing is published yet".to_owned();
    }
    rows.iter().map(publication).collect::<Vec<_>>().join("\n\n")
}

pub(super) fn publication(row: &PublicationRow) -> String {
    let mut lines = vec![format!(
        "publication {}: {}, by {}, {}",
        row.number,
        row.stage,
        row.by,
        times::shown(row.at)
    )];
    lines.extend(note(&row.note));
    lines.push(registered(row.candidates, &result::counts(&row.counts)));
    lines.push(format!("root: {}", row.root));
    lines.join("\n")
}

/// Formats the verifier's report, with the verdict last. Anybody can sign a publication with their own key, so each of
/// its texts is sanitised to stay within one line.
pub(super) fn report(report: &Report) -> String {
    let mut lines = vec![
        printable(&format!(
            "exam {}, {}, of {}",
            report.exam, report.title, report.board
        )),
        format!(
            "publication {}: {}, {}",
            report.number,
            report.stage,
            times::shown(report.at.0)
        ),
    ];
    if report.is_test {
        lines.insert(0, "THIS IS A TEST, not an exam of the board: its examiner ran it alone, and it gives no certificate".to_owned());
    }
    lines.extend(note(&report.note));
    lines.push(registered(report.candidates, &result::counts(&report.counts)));
    lines.extend([
        format!("closed by: {}", printable(&report.closed_by)),
        format!("root: {}", report.root),
        format!("key: {}", printable(&report.key)),
    ]);
    lines.extend(report.candidate.as_ref().map(candidate));
    lines.extend(section("checked:", &report.checked));
    lines.extend(section(
        "changes during the exam, which were signed at the closing:",
        &report.during_exam,
    ));
    lines.extend(section(
        "listed changes, which only people can judge:",
        &report.listed_briefly(),
    ));
    lines.extend(section("not checked:", &report.unchecked));
    let faults = report.faults_briefly();
    lines.extend(
        faults
            .iter()
            .map(|fault| format!("FAULT: {}", printable(&fault.text))),
    );
    match report.faults.len() - faults.len() {
        0 if report.faults.is_empty() => lines.push("no fault was found".to_owned()),
        0 => {}
        more => lines.push(format!(
            "{} faults of these kinds, which --json names",
            and_more(more)
        )),
    }
    lines.join("\n")
}

fn candidate(Candidate { name, declared }: &Candidate) -> String {
    let mut facts = vec![
        declared
            .status
            .map_or_else(|| "no result yet".to_owned(), |status| status.to_string()),
    ];
    if let Some(result) = &declared.result {
        facts.push(result.marks.to_string());
        facts.extend(result.equated.map(|marks| format!("normalised to {marks}")));
        facts.extend(
            result
                .awarded
                .map(|marks| format!("{marks} awarded by order, together {}", result.total())),
        );
        facts.extend(result.needed.map(|needed| format!("needed {needed}")));
        facts.push(format!("rank {}", result.rank));
    }
    format!(
        "candidate {} {}: {}",
        declared.candidate,
        printable(name),
        facts.join(", ")
    )
}

fn registered(candidates: u32, counts: &str) -> String {
    format!(
        "{candidates} registered{}{counts}",
        if counts.is_empty() { "" } else { ": " }
    )
}

fn note(text: &str) -> Option<String> {
    (!text.is_empty()).then(|| format!("note: {}", printable(text)))
}

fn section(heading: &str, lines: &[String]) -> Vec<String> {
    let heading = (!lines.is_empty()).then(|| heading.to_owned());
    heading
        .into_iter()
        .chain(lines.iter().map(|line| format!("  {}", printable(line))))
        .collect()
}

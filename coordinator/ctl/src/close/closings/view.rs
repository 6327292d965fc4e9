//! Formats closings, exceptions and their previews as text.

use ops_api::{
    NamedCandidates,
    close::closings::{
        Arrivals, AttemptArrival, ClosingPreview, EditionRow, EditionStage, ExceptionPreview, MissingNode,
    },
};
use papers::plural::{counted, form};
use protocol::wording::and_more;

use super::folder::{Verified, VerifiedEdition};
use crate::{
    output::{printable, table},
    times,
};

/// When an exception changes very many sheets, such as a whole district's, only this many are shown besides the unusual
/// ones. `--json` prints more.
const SHOWN_MAX: usize = 50;

pub(crate) fn closing(preview: &ClosingPreview) -> String {
    let mut lines = Vec::from_iter((!preview.sittings.is_empty()).then(|| {
        format!(
            "the closing covers sittings {}: {} registered, {}",
            joined(&preview.sittings, ", "),
            preview.registered,
            counted(preview.attempts, "attempt", "attempts")
        )
    }));
    let findings: [(&str, &NamedCandidates, &str); 4] = [
        ("not handed in", &preview.open, "Their answers so far count"),
        (
            "began a sitting that was cancelled or annulled",
            &preview.cancelled,
            "Those answers do not count",
        ),
        (
            "two answers to one question",
            &preview.disputed,
            "The sheets keep both answers, and which counts is decided later",
        ),
        (
            "answers after the end",
            &preview.late,
            "Those count only by an exception",
        ),
    ];
    let found = findings.into_iter().filter(|(_, who, _)| who.count > 0);
    lines.extend(found.map(|(what, who, then)| format!("{what}: {who}. {then}")));
    if preview.outstanding.is_empty() {
        lines.extend(preview.nodes.iter().map(missing_node));
    } else {
        lines.extend(
            preview
                .outstanding
                .iter()
                .map(|site| printable(&format!("WARNING: {site}"))),
        );
        lines.push(
            "the closing signs this list. Whoever has no attempt there is `not-received`, and not absent"
                .to_owned(),
        );
    }
    if !preview.nodes.is_empty() {
        lines.push("what these exam servers deliver after the closing counts only by an exception, so wait for them if you can".to_owned());
    }
    lines.extend(
        preview
            .irregularities
            .iter()
            .map(|text| format!("IRREGULAR: {text}")),
    );
    if lines.len() == 1 {
        lines.push("everybody who began has handed in, and every exam server has delivered".to_owned());
    }
    lines.extend(preview.scale.iter().flat_map(crate::publish::scale::lines));
    lines.extend(crate::prepare::namesakes::to_check(&preview.people));
    lines.extend(super::differences::lines(&preview.differences));
    lines.extend(signs_differently(&preview.signs_differently));
    lines.extend(
        preview.cases.iter().map(|text| {
            format!("{text}: `parikshactl case list`. Results can be withheld after the closing")
        }),
    );
    lines.extend(
        preview
            .refusal
            .iter()
            .map(|why| format!("NOT POSSIBLE NOW: {why}")),
    );
    lines.join("\n")
}

fn signs_differently(changes: &[String]) -> impl Iterator<Item = String> {
    changes
        .iter()
        .map(|text| format!("CHANGED SINCE THE LAST EDITION: {}", printable(text)))
}

fn missing_node(one: &MissingNode) -> String {
    let what = match (one.is_heard, one.undelivered) {
        (true, count) => format!(
            "has {} that the main server lacks",
            counted(count, "record", "records")
        ),
        (false, 0) => "is not heard, and may hold more answers".to_owned(),
        (false, count) => format!(
            "is not heard, and has at least {} that the main server lacks",
            counted(count, "record", "records")
        ),
    };
    format!("WARNING: exam server {} in {} {what}", one.node, one.district)
}

pub(crate) fn exception(preview: &ExceptionPreview) -> String {
    let mut lines = vec![format!(
        "admitting {} changes {}",
        preview.what,
        counted(preview.changed, "answer sheet", "answer sheets")
    )];
    lines.extend(signs_differently(&preview.signs_differently));
    if preview.differences.count > 0 {
        lines.extend(super::differences::lines(&preview.differences));
        lines.push("the sheets:".into());
    }
    // A change of details covers at most 500 candidates, and an officer must see every name that changes, so show all
    // sheets up to that number.
    let shown = if preview.changed > 500 {
        preview.unusual + SHOWN_MAX
    } else {
        preview.sheets.len()
    };
    lines.extend(preview.sheets.iter().take(shown).enumerate().map(|(place, one)| {
        format!(
            "  {}{} {}: {}",
            if place < preview.unusual { "UNUSUAL: " } else { "" },
            one.candidate,
            printable(&one.name),
            printable(&one.changes.join("; "))
        )
    }));
    if let more @ 1.. = preview.changed.saturating_sub(shown as u64) {
        lines.push(format!("  {} (--json lists the first 1,000)", and_more(more)));
    }
    lines.extend(
        preview
            .result
            .as_ref()
            .map(crate::publish::results::view::difference),
    );
    lines.join("\n")
}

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

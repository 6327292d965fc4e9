//! Formats results, rules, orders and their previews as text.

use std::collections::BTreeMap;

use ops_api::publish::results::{
    AdjustmentPreview, Counts, ExplainedQuestion, Explanation, NamedInOrder, OrderPreview, OrderRow, OutOf,
    PassMark, ResultDifference, RulesPreview, RulesRow, StatusChange, Summary,
};
use protocol::wording::and_more;
use results::listed::{all_of, some_of};

use crate::{
    output::{printable, table},
    times,
};

/// At most this many people are listed in a preview. `--json` prints more.
const SHOWN_MAX: usize = 50;

/// A question or an answer is truncated to this length in a table.
const CELL_CHARS_MAX: usize = 40;

const NO_MARKS_YET: &str = "the exam is open, so no marks are shown; the order counts once it is closed";

/// Formats the latest rules as TOML, so that the output can be edited and passed back to `exam rules`.
pub(super) fn rules(all: &[RulesRow]) -> String {
    let Some(last) = all.last() else {
        return "# no rules are set, so there is no pass mark".to_owned();
    };
    format!(
        "# version {}, by {}, {}\n{}",
        all.len(),
        printable(&last.by),
        times::shown(last.at),
        last.rules.to_toml()
    )
}

pub(crate) fn rules_preview(preview: &RulesPreview) -> String {
    let mut lines = vec![
        format!("until now: {}", printable(&preview.before)),
        format!("new: {}", printable(&preview.after)),
    ];
    if preview.is_closed {
        lines.extend([summary(&preview.summary), difference(&preview.difference)]);
    } else {
        lines.push("the exam is open, so there are no marks to count yet".to_owned());
        lines.extend(preview.scale.iter().flat_map(crate::publish::scale::lines));
    }
    lines.extend(findings(&preview.summary));
    lines.join("\n")
}

pub(crate) fn order_preview(preview: &OrderPreview) -> String {
    let unchanged = match preview.unchanged {
        0 => String::new(),
        count => format!(", and changes nothing for {count} of them"),
    };
    let lifted = preview.lifted.iter().map(|one| {
        printable(&format!(
            "LIFTS THE DISQUALIFICATION of {} {}: {}",
            one.candidate, one.name, one.reason
        ))
    });
    let mut lines: Vec<_> = lifted.collect();
    lines.push(format!("the {} names {}{unchanged}", preview.kind, preview.named));
    lines.extend(preview.cases.iter().map(|one| {
        let effect = match (one.is_decided, one.was_open) {
            (true, _) => "is decided for as long as this order stands",
            (false, true) => "stays open",
            (false, false) => "is open again; `parikshactl case decide` ends it",
        };
        format!(
            "case {} ({}) of {} {effect}",
            one.id,
            one.kind,
            all_of(one.candidates.iter())
        )
    }));
    if preview.is_open {
        lines.extend([people(&preview.people, preview.named), NO_MARKS_YET.to_owned()]);
    } else {
        lines.push(difference(&preview.difference));
    }
    lines.join("\n")
}

pub(crate) fn adjustment_preview(preview: &AdjustmentPreview) -> String {
    let whom = papers::plural::counted(preview.named, "candidate", "candidates");
    let lines = [
        printable(&format!("{}, for {whom}", preview.what)),
        people(&preview.people, preview.named),
        preview
            .difference
            .as_ref()
            .map_or_else(|| NO_MARKS_YET.to_owned(), difference),
    ];
    lines.join("\n")
}

/// Lists the first few of the `count` people whom an order names.
fn people(all: &[NamedInOrder], count: u32) -> String {
    let line = |one: &NamedInOrder| {
        let award = one.award.map(|marks| format!(": award of {marks}"));
        printable(&format!(
            "  {} {}{}",
            one.candidate,
            one.name,
            award.unwrap_or_default()
        ))
    };
    let mut lines: Vec<_> = all.iter().take(SHOWN_MAX).map(line).collect();
    if let more @ 1.. = (count as usize).saturating_sub(lines.len()) {
        lines.push(format!("  and {more} more"));
    }
    lines.join("\n")
}

pub(super) fn orders(rows: &[OrderRow]) -> String {
    if rows.is_empty() {
        return "no order was given".to_owned();
    }
    let entry = |row: &OrderRow| {
        let (what, fate) = match row.number {
            Some(number) => (
                format!("order {number}: {}, for", printable(&row.what)),
                if row.standing == 0 { "; it is revoked" } else { "" }.to_owned(),
            ),
            None => (
                format!("{} of", row.kind),
                format!("; it still stands for {}", row.standing),
            ),
        };
        format!(
            "{what} {}\n  reason: {}\n  by {}, {}{fate}",
            some_of(row.candidates.iter()),
            printable(&row.reason),
            row.by,
            times::shown(row.at)
        )
    };
    rows.iter().map(entry).collect::<Vec<_>>().join("\n")
}

/// Formats counts by status, such as `5 qualified, 2 absent`.
pub(crate) fn counts(counts: &Counts) -> String {
    let each: Vec<_> = counts
        .iter()
        .map(|(status, count)| format!("{count} {status}"))
        .collect();
    each.join(", ")
}

/// Formats the counts, the pass marks, and how the papers are normalised.
pub(crate) fn summary(summary: &Summary) -> String {
    let mut lines = vec![format!(
        "{} registered: {}",
        summary.counts.values().sum::<u32>(),
        counts(&summary.counts)
    )];
    lines.extend(summary.awards_in_words());
    if !summary.pass_marks.is_empty() {
        let cells = |one: &PassMark| {
            let needed = OutOf {
                total: one.needed,
                max: one.max,
            };
            vec![
                printable(&one.group),
                one.pass.to_string(),
                needed.to_string(),
                one.candidates.to_string(),
                one.reached.to_string(),
            ]
        };
        lines.push(table(
            &[
                "rule for",
                "pass",
                "needs",
                "ranked",
                "reach it, including the withheld",
            ],
            summary.pass_marks.iter().map(cells),
        ));
    }
    lines.extend(super::shifts::lines(summary));
    lines.join("\n")
}

pub(super) fn summary_by_venue(all: &Summary) -> String {
    use export::declared::by_venue;
    let header = by_venue::header(all);
    let header: Vec<_> = header
        .iter()
        .map(|name| if name == "venue" { "exam centre" } else { name })
        .collect();
    let rows = by_venue::rows(all).map(|cells| cells.iter().map(|cell| printable(cell)).collect());
    let lines: Vec<_> = [table(&header, rows), summary(all)]
        .into_iter()
        .chain(findings(all))
        .collect();
    lines.join("\n")
}

pub(super) fn summary_by_group(all: &Summary) -> String {
    let by = |what: &str, groups: &BTreeMap<String, Counts>| {
        let statuses: Vec<_> = all.counts.keys().map(ToString::to_string).collect();
        let header: Vec<_> = [what]
            .into_iter()
            .chain(statuses.iter().map(String::as_str))
            .collect();
        let cells = |(name, counts): (&String, &Counts)| {
            let each = all
                .counts
                .keys()
                .map(|status| counts.get(status).copied().unwrap_or_default().to_string());
            [if name.is_empty() {
                "(none)".to_owned()
            } else if what == "medium" {
                printable(&papers::medium_names([name]))
            } else {
                printable(name)
            }]
            .into_iter()
            .chain(each)
            .collect()
        };
        table(&header, groups.iter().map(cells))
    };
    let groups = [
        ("district", &all.districts),
        ("category", &all.categories),
        ("medium", &all.mediums),
    ];
    let tables = groups
        .into_iter()
        .filter(|(_, groups)| groups.len() > 1)
        .map(|(what, groups)| by(what, groups));
    tables
        .chain([summary(all)])
        .chain(findings(all))
        .collect::<Vec<_>>()
        .join("\n")
}

/// Returns the summary's warnings, and what blocks publication. Print them last, where a person looks before
/// confirming.
pub(crate) fn findings(summary: &Summary) -> impl Iterator<Item = String> {
    let warnings = summary
        .warnings
        .iter()
        .map(|text| format!("WARNING: {}", printable(text)));
    warnings.chain(
        summary
            .blockers
            .iter()
            .map(|text| format!("BLOCKS PUBLISHING: {}", printable(text))),
    )
}

pub(crate) fn difference(difference: &ResultDifference) -> String {
    if difference.other_status == 0 && difference.other_marks == 0 {
        return "nobody's status or marks change".to_owned();
    }
    let mut lines = vec![
        format!("before: {}", counts(&difference.before)),
        format!(
            "{} get another status: {} qualify now, and {} no longer do. {} get other marks",
            difference.other_status,
            difference.now_qualified,
            difference.no_longer_qualified,
            difference.other_marks
        ),
    ];
    lines.extend(lost_certificates(difference.lost_certificates.into()));
    if let count @ 1.. = difference.changed_certificates {
        lines.push(format!(
            "certificates that get other marks, and must be printed again: {count}"
        ));
    }
    lines.extend(difference.bystanders.map(|count| match count {
        0 => "nobody whom it does not name gets other marks or another status".to_owned(),
        count => format!("WARNING: it changes the marks or the status of {count} whom it does not name"),
    }));
    let shown = &difference.candidates[..difference.candidates.len().min(SHOWN_MAX)];
    lines.extend(shown.iter().map(status_change));
    if let more @ 1.. = (difference.other_status as usize).saturating_sub(shown.len()) {
        lines.push(format!("  {} (--json lists the first 1,000)", and_more(more)));
    }
    lines.join("\n")
}

pub(crate) fn lost_certificates(count: u64) -> Option<String> {
    (count > 0).then(|| {
        format!(
            "once it is published, it cancels or suspends {}",
            papers::plural::counted(count, "certificate", "certificates")
        )
    })
}

fn status_change(one: &StatusChange) -> String {
    let marks = |marks: Option<OutOf>| marks.map_or_default(|marks| format!(" ({marks})"));
    format!(
        "  {}{} {}: {}{} becomes {}{}",
        if one.is_bystander { "NOT NAMED: " } else { "" },
        one.candidate,
        printable(&one.name),
        one.from
            .map_or_else(|| "no result".to_owned(), |status| status.to_string()),
        marks(one.marks_before),
        one.to,
        marks(one.marks_after)
    )
}

pub(super) fn explanation(explanation: &Explanation) -> String {
    let (result, questions) = (&explanation.result, &explanation.questions);
    let mut lines = Vec::new();
    if !questions.is_empty() {
        let header = ["no.", "section", "question", "answer", "key", "verdict", "marks"];
        lines.push(table(&header, questions.iter().map(question)));
    }
    for one in questions {
        lines.extend(
            one.notes
                .iter()
                .map(|note| format!("question {}: {}", one.item, printable(note))),
        );
    }
    lines.extend(explanation.steps.iter().map(|step| printable(step)));
    let marks = result.marks.map_or_default(|marks| format!(", {marks}"));
    let awarded = result
        .awarded
        .map_or_default(|marks| format!(" (of these, {marks} awarded)"));
    let rank = result.rank.map_or_default(|rank| format!(", rank {rank}"));
    lines.push(format!(
        "{} {}: {}{marks}{awarded}{rank}",
        result.candidate,
        printable(&result.name),
        result.status
    ));
    lines.join("\n")
}

fn question(one: &ExplainedQuestion) -> Vec<String> {
    let cut = |text: &str| match text.char_indices().nth(CELL_CHARS_MAX) {
        Some((end, _)) => printable(&text[..end]) + "…",
        None => printable(text),
    };
    let texts = [&one.section, &one.question, &one.answer, &one.key, &one.verdict].map(|text| cut(text));
    [one.item.to_string()]
        .into_iter()
        .chain(texts)
        .chain([one.marks.to_string()])
        .collect()
}

#[cfg(test)]
mod tests {
    use ops_api::publish::results::{Rules, Status};
    use protocol::ids::CandidateId;

    use super::*;

    #[test]
    fn a_summary_calls_mediums_by_their_names() {
        let text = summary_by_group(&Summary {
            mediums: ["kn", "ur"].map(|code| (code.to_owned(), Counts::new())).into(),
            ..Summary::default()
        });
        assert!(text.contains("Kannada") && text.contains("Urdu"), "{text}");
    }

    #[test]
    fn printed_rules_can_be_given_back() {
        let file = "pass = \"60%\"\nrounding = \"exact\"\n[[relaxed]]\ndisability = true\npass = \"55%\"\n";
        let row = RulesRow {
            rules: Rules::from_toml(file.as_bytes()).unwrap(),
            by: "meera and ravi".into(),
            at: 0,
        };
        let printed = rules(std::slice::from_ref(&row));
        assert_eq!(Rules::from_toml(printed.as_bytes()).unwrap(), row.rules);
        assert_eq!(Rules::from_toml(rules(&[]).as_bytes()).unwrap(), Rules::default());
    }

    #[test]
    fn a_long_difference_counts_those_that_it_does_not_name() {
        let change = |number| StatusChange {
            candidate: CandidateId(number),
            name: "Asha\u{1b}[2J".into(),
            from: Some(Status::Qualified),
            to: Status::Withheld,
            marks_before: None,
            marks_after: None,
            is_bystander: false,
        };
        let text = difference(&ResultDifference {
            other_status: 6_319,
            candidates: (1..=1_000).map(change).collect(),
            ..ResultDifference::default()
        });
        assert!(
            text.contains("qualified becomes withheld") && text.contains("and 6269 more"),
            "{text}"
        );
        assert!(!text.contains('\u{1b}'));
    }
}

//! Formats results, rules and orders as text.

use std::collections::BTreeMap;

use ops_api::{
    outline::{Outline, results as wording},
    publish::results::{Counts, ExplainedQuestion, Explanation, OrderRow, RulesRow, Summary},
};
use results::listed::some_of;

use crate::{
    outline,
    output::{printable, table},
    times,
};

/// A question or an answer is truncated to this length in a table.
const CELL_CHARS_MAX: usize = 40;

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

/// Formats the counts, the pass marks, how the papers are normalised, and what blocks a publication.
fn summary(summary: &Summary) -> String {
    outline::text(&Outline::new(|out| {
        wording::counts(out, summary);
        out.add(wording::marks(summary, ""));
        out.add(wording::findings(summary, "", ""));
    }))
}

pub(super) fn summary_by_venue(all: &Summary) -> String {
    use export::declared::by_venue;
    let header = by_venue::header(all);
    let header: Vec<_> = header
        .iter()
        .map(|name| if name == "venue" { "exam centre" } else { name })
        .collect();
    let rows = by_venue::rows(all).map(|cells| cells.iter().map(|cell| printable(cell)).collect());
    format!("{}\n{}", table(&header, rows), summary(all))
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
    tables.chain([summary(all)]).collect::<Vec<_>>().join("\n")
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
    use ops_api::publish::results::Rules;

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
}

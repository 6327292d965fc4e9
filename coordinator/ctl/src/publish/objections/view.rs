//! Formats objections as text. Anybody with an admit card can write one, so their text is untrusted: it is printed on
//! lines of its own behind a bar, or at the end of a line.

use export::analysis;
use ops_api::publish::objections::{
    GivenAnswer, Ground, KeyRemedy, MediumObjections, ObjectedQuestion, ObjectionPage, ObjectionRow,
    ResultAnswer,
};
use papers::{medium_names, plural::counted};

use crate::{
    output::{printable, quoted, table},
    times,
};

/// A key or a proposed answer is truncated to this length in a table.
const CELL_CHARS_MAX: usize = 24;
/// The number of most frequent responses shown for a question.
const GIVEN_SHOWN: usize = 6;

pub(super) fn questions(all: &[ObjectedQuestion]) -> String {
    if all.is_empty() {
        return "there are no objections to the key".to_owned();
    }
    let cells = |one: &ObjectedQuestion| {
        let mediums = one.mediums.iter();
        let mediums = mediums.map(|of| format!("{} {}", medium(&of.medium), of.objections));
        let report = one.analysis.as_ref().map(|(_, report)| report);
        let figure = |value: Option<&String>| value.map_or("-", String::as_str).to_owned();
        vec![
            format!("{}:{}", one.paper, one.item),
            one.objections.to_string(),
            mediums.collect::<Vec<_>>().join("\n"),
            figure(report.and_then(|report| report.facility.as_ref())),
            figure(report.and_then(|report| report.item_rest.as_ref())),
            one.answer.as_ref().map_or_else(|| "none yet".to_owned(), verdict),
            shortened(&one.key),
        ]
    };
    let header = [
        "question",
        "objections",
        "by medium",
        "facility",
        "item-rest",
        "answer",
        "key",
    ];
    table(&header, all.iter().map(cells))
}

pub(super) fn question(one: &ObjectedQuestion) -> String {
    let mut lines = vec![format!("question {}:{}", one.paper, one.item)];
    for text in &one.texts {
        lines.push(format!("in {}:", medium(&text.language)));
        lines.extend(quoted(&text.stem));
        let options = text.options.iter();
        lines.extend(options.map(|(letter, words)| printable(&format!("  {letter}) {words}"))));
    }
    lines.push(format!("published key: {}", printable(&one.key)));
    if let Some((sitting, report)) = &one.analysis {
        lines.push(format!("\nquestion analysis of sitting {sitting}:"));
        let cells = analysis::HEADER.iter().zip(analysis::row(report, GIVEN_SHOWN));
        // Skip the first cell, which is the question's number.
        lines.extend(
            cells
                .skip(1)
                .map(|(name, cell)| format!("  {name}: {}", printable(&cell))),
        );
    }
    lines.extend(one.mediums.iter().flat_map(of_medium));
    let given = one.answer.as_ref();
    lines.push(format!(
        "\n{}",
        given.map_or_else(|| "no answer yet".to_owned(), answer)
    ));
    lines.join("\n")
}

fn of_medium(of: &MediumObjections) -> Vec<String> {
    let heading = format!(
        "\n{}: {}, {} with evidence",
        medium(&of.medium),
        counted(of.objections, "objection", "objections"),
        of.with_evidence
    );
    let grounds = of.grounds.iter();
    let grounds = grounds.map(|(one, count)| format!("  {count} say: {}", ground(*one)));
    let proposed = of.proposed.iter();
    let proposed = proposed.map(|(words, count)| format!("  {count} propose: {}", printable(words)));
    [heading].into_iter().chain(grounds).chain(proposed).collect()
}

pub(super) fn answer(given: &GivenAnswer) -> String {
    let mut lines = vec![format!(
        "answer: {}; by {}, {}",
        verdict(given),
        printable(&given.by),
        times::shown(given.at)
    )];
    lines.extend(quoted(&given.answer.text));
    lines.extend(
        given
            .new_key
            .iter()
            .map(|key| format!("new key: {}", printable(key))),
    );
    lines.join("\n")
}

fn verdict(given: &GivenAnswer) -> String {
    let mut words = match &given.answer.remedy {
        None => "rejected".to_owned(),
        Some(KeyRemedy::Key(key)) => format!("key {}", shortened(key)),
        Some(KeyRemedy::Also(key)) => format!("also {}", shortened(key)),
        Some(KeyRemedy::Drop) => "drop".to_owned(),
        Some(KeyRemedy::Bonus) => "bonus".to_owned(),
        Some(KeyRemedy::Spread) => "spread".to_owned(),
        Some(KeyRemedy::Attempted) => "bonus if attempted".to_owned(),
    };
    if !given.answer.mediums.is_empty() {
        words = format!("{words} in {}", printable(&medium_names(&given.answer.mediums)));
    }
    if given.awaits_correction {
        words.push_str(", not in the key yet");
    }
    words
}

pub(super) fn result_answer(answer: &ResultAnswer) -> Vec<String> {
    let verdict = if answer.is_accepted {
        "accepted"
    } else {
        "rejected"
    };
    let heading = format!("  answer: {verdict}");
    [heading].into_iter().chain(quoted(&answer.text)).collect()
}

pub(super) fn page(page: &ObjectionPage, skip: Option<u32>) -> String {
    let (first, total) = (skip.unwrap_or_default() as usize, page.total as usize);
    let end = first + page.rows.len();
    let last_line = match total {
        0 => "there are no objections".to_owned(),
        _ if page.rows.is_empty() => {
            format!("the list has only {}", counted(total, "objection", "objections"))
        }
        _ if end < total => format!(
            "objections {} to {end} of {total}; for the next, add --skip {end}",
            first + 1
        ),
        _ => format!("objections {} to {end} of {total}", first + 1),
    };
    let parts: Vec<String> = page.rows.iter().map(objection).chain([last_line]).collect();
    parts.join("\n\n")
}

fn objection(row: &ObjectionRow) -> String {
    let mut facts: Vec<String> = row.candidate.iter().map(|id| format!("candidate {id}")).collect();
    facts.extend(row.slip.iter().map(|slip| format!("slip {slip}")));
    facts.extend(
        row.question
            .iter()
            .map(|(paper, item)| format!("question {paper}:{item}")),
    );
    facts.extend(row.shown_as.map(|number| format!("their number {number}")));
    facts.extend([medium(&row.medium), times::shown(row.at)]);
    let mut lines = vec![
        printable(&facts.join(", ")),
        format!("  says: {}", ground(row.ground)),
    ];
    if let Some(recorded) = &row.recorded {
        let words = if recorded.is_empty() {
            "no answer".to_owned()
        } else {
            printable(&recorded.join(" / "))
        };
        lines.push(format!("  their sheet has: {words}"));
    }
    let verb = if row.is_personal {
        "says they gave"
    } else {
        "proposes"
    };
    lines.extend(
        row.proposed
            .iter()
            .map(|words| format!("  {verb}: {}", printable(words))),
    );
    lines.extend(quoted(&row.text));
    lines.extend(row.evidence.map(|file| {
        let kind = file.kind.extension().to_uppercase();
        format!("  evidence: {} ({kind}, {} bytes)", file.id, file.bytes)
    }));
    if row.awaits_evidence {
        lines.push("  evidence: promised, but the file has not reached the portal".to_owned());
    }
    // Only rows that name a candidate show the question and the answer. In a question's own list, those are printed
    // once above all objections.
    if row.candidate.is_some() {
        lines.splice(
            1..1,
            row.question_words
                .iter()
                .map(|words| format!("  question: {}", printable(words))),
        );
    }
    lines.extend(history(row));
    if row.is_withdrawn {
        lines.push("  withdrawn on the portal".to_owned());
    } else if row.candidate.is_some() {
        lines.extend(
            row.answer
                .as_ref()
                .map_or_else(|| vec!["  no answer yet".to_owned()], result_answer),
        );
    }
    lines.join("\n")
}

fn history(row: &ObjectionRow) -> Vec<String> {
    let mut lines = Vec::new();
    for one in &row.earlier {
        lines.push(format!(
            "  on {} it said: {}",
            times::shown(one.at),
            ground(one.ground)
        ));
        lines.extend(quoted(&one.text));
        lines.extend(one.evidence.map(|file| format!("  evidence then: {}", file.id)));
    }
    lines.extend(row.new_codes.iter().map(|one| {
        format!(
            "  NEW ACCESS CODE: made by {} on {}",
            printable(&one.by),
            times::shown(one.at)
        )
    }));
    lines
}

fn ground(ground: Ground) -> &'static str {
    match ground {
        Ground::WrongKey => "another answer is right",
        Ground::SeveralRight => "more than one answer is right",
        Ground::NoneRight => "no answer is right",
        Ground::Unclear => "the question is unclear or has a mistake",
        Ground::Translation => "the translation differs",
        Ground::OutOfSyllabus => "it is outside the syllabus",
        Ground::Marks => "the marks are wrong",
        Ground::Details => "the name, category or another detail is wrong",
        Ground::Status => "the status is wrong",
        Ground::NotMyAnswer => "this is not the answer that they gave",
        Ground::Other => "something else is wrong",
    }
}

fn medium(code: &str) -> String {
    if code.is_empty() {
        return "no medium".to_owned();
    }
    printable(&medium_names([code]))
}

fn shortened(text: &str) -> String {
    let text = printable(text);
    match text.char_indices().nth(CELL_CHARS_MAX) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}

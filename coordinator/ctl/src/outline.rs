//! Prints an outline, which is the wording of a preview that the console shows too. All of its text is sanitised here.

use ops_api::{
    access::approvals::ActPreview,
    outline::{Audience, Block, Grouped, Line, Outline, Reader, Span, Tone},
};
use protocol::wording::and_more;

use crate::{
    failure::Failure,
    output::{Output, printable, quoted, wrapped_table},
    times,
};

/// The most rows, items or blocks that are printed of details that the console folds away.
const FOLDED_MAX: usize = 20;

/// Words an act. The command line does not know whether a second officer is needed, so it names none.
pub(crate) fn act(preview: &ActPreview) -> Outline {
    let audience = Audience {
        reader: Reader::Alone,
        exam: "",
        now: times::now_ms(),
        ticked: None,
    };
    ops_api::outline::act(preview, audience)
}

pub(crate) fn text(outline: &Outline) -> String {
    lines(outline).join("\n")
}

pub(crate) fn lines(outline: &Outline) -> Vec<String> {
    blocks(outline, usize::MAX)
}

/// Prints an outline on stderr. With `--json`, it prints only the warnings.
pub(crate) fn note(outline: &Outline, output: &Output) {
    if !outline.0.is_empty() {
        output.note(&text(outline));
    }
    warn_script(outline, output);
}

/// Prints an outline as a command's result, or `value` and the outline's warnings with `--json`.
pub(crate) fn show(value: &impl serde::Serialize, outline: &Outline, output: &Output) -> Result<(), Failure> {
    output.show(value, |_| text(outline))?;
    warn_script(outline, output);
    Ok(())
}

/// With `--json`, prints an outline's warnings on stderr, because a script's log must show them too.
pub(crate) fn warn_script(outline: &Outline, output: &Output) {
    for one in outline.0.iter().filter(|_| output.is_json()) {
        match one {
            Block::Text(tone, ..) | Block::Folded { tone, .. } if tone.is_warning() => {
                output.warn(
                    block(one, usize::MAX)
                        .join("\n")
                        .trim_start_matches(prefix(*tone)),
                );
            }
            Block::Part(_, content) => warn_script(content, output),
            _ => {}
        }
    }
}

fn blocks(outline: &Outline, shown_max: usize) -> Vec<String> {
    let shown = outline
        .0
        .iter()
        .take(shown_max)
        .flat_map(|one| block(one, shown_max));
    let more = (outline.0.len() > shown_max).then(|| "and more (see --json)".to_owned());
    shown.filter(|line| !line.is_empty()).chain(more).collect()
}

fn block(block: &Block, shown_max: usize) -> Vec<String> {
    let more =
        |all: usize| (all > shown_max).then(|| format!("  {} (see --json)", and_more(all - shown_max)));
    let indented = |text: String| format!("  {}", text.replace('\n', "\n  "));
    match block {
        Block::Heading(title) | Block::Subheading(title) => vec![line(title)],
        Block::Text(tone, lead, items) => {
            let mut all = vec![[prefix(*tone), &line(lead).replace('\n', "\n  ")].concat()];
            all.extend(items.iter().take(shown_max).map(|item| indented(line(item))));
            all.into_iter().chain(more(items.len())).collect()
        }
        Block::Quote(text) => quoted(text).collect(),
        Block::Counts(all) => {
            let each = all
                .iter()
                .map(|(label, count)| format!("{label}: {}", count.grouped()));
            vec![each.collect::<Vec<_>>().join(" · ")]
        }
        Block::Facts(all) => all
            .iter()
            .map(|(label, value)| format!("{label}: {}", line(value)))
            .collect(),
        Block::Table(header, rows) => {
            let shown = rows
                .iter()
                .take(shown_max)
                .map(|row| row.iter().map(line).collect());
            [wrapped_table(header, shown)]
                .into_iter()
                .chain(more(rows.len()))
                .collect()
        }
        Block::Folded {
            tone,
            title,
            is_open,
            content,
        } => {
            let is_whole = *is_open || matches!(tone, Tone::Note | Tone::Warning);
            let content = blocks(content, if is_whole { usize::MAX } else { FOLDED_MAX });
            let title = format!("{}{}:", prefix(*tone), line(title));
            [title]
                .into_iter()
                .chain(content.into_iter().map(indented))
                .collect()
        }
        Block::Part(_, content) => blocks(content, shown_max),
    }
}

fn prefix(tone: Tone) -> &'static str {
    match tone {
        Tone::Look | Tone::Unknown | Tone::Warning => "WARNING: ",
        Tone::Problem => "PROBLEM: ",
        Tone::Plain | Tone::Quiet | Tone::Note | Tone::Good => "",
    }
}

pub(crate) fn line(line: &Line) -> String {
    let spans = line.0.iter().map(|span| match span {
        Span::Text(text)
        | Span::Name(text)
        | Span::Strong(text)
        | Span::Quiet(text)
        | Span::Code(text)
        | Span::Number(text)
        | Span::Link(text, _)
        | Span::Hint(text) => printable(text),
        Span::Tag(text) => format!("[{}]", printable(text)),
        Span::Message(text) => printable(text) + if text.ends_with(['.', '?', '!']) { "" } else { "." },
        Span::Time(at, other) => times::near(*at, *other),
        Span::Break => "\n".to_owned(),
        Span::Candidate(number) => number.to_string(),
        Span::Page(..) | Span::NewTab(..) | Span::File(..) | Span::Choice { .. } => String::new(),
    });
    let text: String = spans.collect();
    let rows = text.lines().map(|row| row.trim().replace("  ", " "));
    rows.collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use ops_api::{
        prepare::namesakes::{PeopleToCheck, SanctionMatch},
        publish::results::{AdjustmentPreview, ResultDifference, Status, StatusChange},
    };
    use protocol::ids::CandidateId;

    use super::*;

    #[test]
    fn a_long_difference_is_shortened_but_names_every_bystander_and_steers_no_terminal() {
        let change = |number| StatusChange {
            candidate: CandidateId(number),
            name: "Asha\u{1b}[2J\nWARNING".into(),
            from: Some(Status::Qualified),
            to: Status::NotQualified,
            marks_before: None,
            marks_after: None,
            is_bystander: number > 970,
        };
        let difference = ResultDifference {
            bystanders: Some(30),
            candidates: (1..=1_000).map(change).collect(),
            ..ResultDifference::default()
        };
        let text = text(&act(&ActPreview::from(AdjustmentPreview {
            what: "an annulment".into(),
            named: 970,
            people: Vec::new(),
            warnings: vec!["it is\u{202e} late".into()],
            difference: Some(difference),
        })));
        assert!(
            text.contains("Not qualified") && text.contains("and 950 more"),
            "{text}"
        );
        assert_eq!(text.matches("[Not named]").count(), 30);
        assert_eq!(
            text.lines()
                .filter(|line| line.trim().starts_with("WARNING"))
                .count(),
            2
        );
        assert!(!text.contains(['\u{1b}', '\u{202e}']));
    }

    #[test]
    fn no_match_with_a_debarred_person_is_cut_off() {
        let matched = |number| SanctionMatch {
            candidates: vec![CandidateId(number)],
            what: "is debarred".into(),
        };
        let text = text(&ops_api::outline::people::to_check(&PeopleToCheck {
            sanctioned: (1..=60).map(matched).collect(),
            applied_twice: vec![vec![CandidateId(98), CandidateId(99)]; 60],
        }));
        assert_eq!(
            ["is debarred.", "98 99"].map(|words| text.matches(words).count()),
            [60, FOLDED_MAX]
        );
    }
}

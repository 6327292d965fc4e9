//! Renders an outline, which is the wording of a preview that `parikshactl` prints too. The templates escape its text.

use ops_api::outline::{Block, Line, Outline, Span, Tone};

use crate::{
    format::{Grouped, Millis, Words},
    texts::t,
};

/// A longer message in a list is folded, so that it pushes no other out of sight.
const UNFOLDED_CHARS_MAX: usize = 800;

pub(crate) trait Html {
    fn html(&self) -> String;
}

#[derive(askama::Template)]
#[template(path = "outline/blocks.html")]
struct Blocks<'a> {
    blocks: &'a [Block],
}

#[derive(askama::Template)]
#[template(path = "outline/line.html")]
struct Spans<'a> {
    spans: &'a [Span],
}

impl Html for Outline {
    fn html(&self) -> String {
        Blocks { blocks: &self.0 }.to_string()
    }
}

impl Html for Line {
    fn html(&self) -> String {
        Spans { spans: &self.0 }.to_string().trim().to_owned()
    }
}

/// Returns the state of the mark beside a paragraph, if it has one.
fn state(tone: Tone) -> Option<&'static str> {
    match tone {
        Tone::Good => Some("ok"),
        Tone::Look => Some("look"),
        Tone::Unknown => Some("unknown"),
        Tone::Plain | Tone::Quiet | Tone::Note | Tone::Warning | Tone::Problem => None,
    }
}

fn class(tone: Tone) -> &'static str {
    match tone {
        Tone::Plain | Tone::Good => "",
        Tone::Quiet => "quiet",
        Tone::Note => "note",
        Tone::Look | Tone::Unknown | Tone::Warning => "note warn",
        Tone::Problem => "note bad",
    }
}

/// Returns the class of each column of a table.
fn columns(header: &[&str], rows: &[Vec<Line>]) -> Vec<&'static str> {
    let has_numbers = |column: usize| {
        rows.iter()
            .any(|row| matches!(row[column].0.first(), Some(Span::Number(_))))
    };
    (0..header.len())
        .map(|column| if has_numbers(column) { "number" } else { "" })
        .collect()
}

fn long_message(line: &Line) -> Option<String> {
    match line.0.as_slice() {
        [Span::Message(text)] if text.chars().count() > UNFOLDED_CHARS_MAX => Some(text.sentence()),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use ops_api::outline::prelude::{cells, message, quiet, strong, tag};

    use super::*;

    #[test]
    fn no_text_becomes_markup_and_a_hint_for_the_terminal_is_left_out() {
        let evil = || "\"><script>".to_owned();
        let choice = Span::Choice {
            label: evil(),
            field: "also",
            value: evil(),
            is_ticked: false,
        };
        let plain = [Span::Text, Span::Name, Span::Code, Span::Number].map(|span| span(evil()));
        let styled = [strong(evil()), quiet(evil()), tag(evil()), message(evil())];
        let line = Line([&plain[..], &styled, &[Span::Link(evil(), evil()), choice]].concat());
        let html = Outline::new(|out| {
            out.heading(line.clone());
            out.fold(Tone::Warning, line.clone(), true, |out| {
                out.table("A", [cells![line.clone()]]);
            });
            out.list(Tone::Look, line.clone(), [message(evil().repeat(100))]);
            out.0.push(Block::Quote(evil()));
        })
        .html();
        assert!(!html.contains("<script") && html.contains("script"), "{html}");
        let hint = Outline::new(|out| out.look(Span::Hint("--also".into())));
        assert_eq!(hint.html().trim(), "");
    }
}

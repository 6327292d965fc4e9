//! Classifies a line by how it looks in isolation. `outline` decides its actual role, which depends on its neighbours.

use super::{
    labels::{Label, Name, Punctuation, name_at},
    words::{self, after_word, has_caption, is_colon, is_separator},
};
use crate::{
    documents::{
        blocks::{Block, Line, OBJECT, Role, Style, is_blank},
        decisions::Decision,
    },
    question::limits::SECTION_CHARS_MAX,
};

/// The level of headings that have no Heading style. They rank below all styled headings.
pub(super) const UNSTYLED: u8 = 9;
/// The maximum number of words in a [`Kind::Prominent`] line.
const HEADING_WORDS_MAX: usize = 10;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Labelled(Label),
    Key,
    KeyHeading,
    Marks,
    Remark,
    Passage,
    Instructions,
    Title,
    Heading(u8),
    /// A possible heading: a short line that is bold or follows a blank line.
    Prominent,
    /// A separator such as `-----` or `* * *`, or a line that only matters in print, such as `P.T.O.`
    Rule,
    Text,
    Table,
}

/// A parsed heading: its name, and the values of its `[elective: …]` and `[only]` markers.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Heading {
    pub(super) name: String,
    /// The names of the enclosing headings.
    pub(super) above: Vec<String>,
    pub(super) elective: Option<String>,
    pub(super) is_only: bool,
    /// If set, the reason why the questions under this heading are refused.
    pub(super) fault: Option<String>,
}

impl Kind {
    pub(super) fn of(block: &Block) -> Self {
        match (block.said(), block) {
            (Some(Decision::Key), _) => Self::Key,
            (Some(Decision::Heading), _) => Self::Heading(UNSTYLED),
            (Some(Decision::Passage), _) => Self::Passage,
            (Some(Decision::Explanation), _) => Self::Remark,
            (Some(Decision::KeyList), _) => Self::KeyHeading,
            (_, Block::Table(_)) => Self::Table,
            (Some(Decision::Question), Block::Line(line)) => {
                let label = Label::of_line(&line.text).filter(|label| label.name.number().is_some());
                label.map_or(Self::Text, Self::Labelled)
            }
            (Some(_), _) => Self::Text,
            (None, Block::Line(line)) => Self::of_line(line),
        }
    }

    pub(super) fn of_line(line: &Line) -> Self {
        let text = line.text.as_str();
        let label = Label::of_line(text);
        let has_word = label.is_some_and(|label| label.punctuation == Punctuation::QuestionWord);
        let level = match line.role {
            Role::Heading(level) => Some(level),
            Role::Body | Role::AfterBlank | Role::Title => None,
        };
        match label {
            _ if has_marker(text) && (label.is_none() || level.is_some() || line.is_all(Style::BOLD)) => {
                Self::Heading(level.unwrap_or(UNSTYLED))
            }
            Some(label) if begins_with_range(text, label) => Self::Passage,
            _ if line.loss.is_none() && is_print_only(text) => Self::Rule,
            Some(label) if level.is_none() || has_word => Self::Labelled(label),
            _ if key_in(text).is_some_and(|key| lone_name(key).is_some()) => Self::Key,
            _ if is_key_heading(line) => Self::KeyHeading,
            _ if key_in(text).is_some() => Self::Key,
            _ if line.role == Role::Title => Self::Title,
            _ if words::marks(text).is_some() => Self::Marks,
            _ if level.is_none() && has_caption(text, words::REMARK) => Self::Remark,
            _ if is_section(text) => Self::Heading(level.unwrap_or(UNSTYLED)),
            // Words that introduce a passage, such as `Comprehension` and `कविता`, can also be names of sections.
            _ if level == Some(0)
                && words::question_range(text).is_none()
                && after_word(text, "passage|directions|उतारा|गद्यांश|اقتباس").is_none()
                && is_passage(text)
                && is_caption_like(text) =>
            {
                Self::Heading(0)
            }
            _ if is_passage(text) => Self::Passage,
            _ if level.is_none() && words::question_range(text).is_some() => Self::Passage,
            _ if has_caption(text, words::INSTRUCTIONS) => Self::Instructions,
            _ => level.map_or_else(|| Self::of_text(line), Self::Heading),
        }
    }

    fn of_text(line: &Line) -> Self {
        let text = line.text.as_str();
        let is_short = text.split_whitespace().nth(HEADING_WORDS_MAX).is_none()
            && is_caption_like(text)
            && !text.ends_with(is_colon);
        if line.loss.is_none()
            && text
                .chars()
                .all(|character| is_blank(character) || "-–—_*=~".contains(character))
        {
            Self::Rule
        } else if is_short && (line.role == Role::AfterBlank || line.is_all(Style::BOLD)) {
            Self::Prominent
        } else {
            Self::Text
        }
    }
}

pub(super) fn is_caption_like(text: &str) -> bool {
    text.chars().nth(SECTION_CHARS_MAX).is_none()
        && !text.ends_with(['.', '?', '!', ',', '।', '۔', '؟'])
        && !text.contains(OBJECT)
}

/// Returns whether `text` begins with a range of questions, as in `Q. 5-8: Read`. It is false for `Q.1 - 5 men dig`,
/// which is question 1.
fn begins_with_range(text: &str, label: Label) -> bool {
    words::question_range(text).is_some_and(|(_, bytes)| {
        let is_spaced_dash = text[bytes.clone()].contains("- ") || text[bytes.clone()].contains("– ");
        let is_clear = label.punctuation == Punctuation::QuestionWord && !is_spaced_dash;
        bytes.start == 0 && (is_clear || text[bytes.end..].starts_with([':', ')']))
    })
}

fn is_print_only(text: &str) -> bool {
    text.split('/').all(|part| {
        let part = part.trim_matches(|character| is_separator(character) || "()[]*_".contains(character));
        after_word(part, words::PRINT_ONLY) == Some("")
    })
}

pub(super) fn is_section(text: &str) -> bool {
    after_word(text, words::SECTION).is_some_and(|rest| {
        let named = name_at(
            rest.trim_start_matches(|character| is_separator(character) || "('‘\"“".contains(character)),
        );
        let is_named = named.is_some_and(|(_, rest)| !rest.trim_start().starts_with(char::is_lowercase));
        is_caption_like(text) && (is_named || rest.starts_with(is_colon))
    })
}

fn is_passage(text: &str) -> bool {
    let is_numbered = |rest: &str| {
        let rest = name_at(rest).map_or(rest, |(_, rest)| rest.trim_start());
        rest.chars()
            .next()
            .is_none_or(|next| is_separator(next) || "([".contains(next))
    };
    after_word(text, words::PASSAGE).is_some_and(is_numbered) || after_word(text, words::READ).is_some()
}

fn is_key_heading(line: &Line) -> bool {
    let is_heading = matches!(line.role, Role::Heading(_) | Role::Title);
    has_caption(&line.text, words::KEY_HEADING)
        || after_word(&line.text, words::KEY_HEADING).is_some_and(|rest| rest.starts_with('('))
        || is_heading && after_word(&line.text, words::ANSWER) == Some("")
        || line
            .text
            .get(..10)
            .is_some_and(|start| start.eq_ignore_ascii_case("answer key"))
}

/// Returns the key in a line such as `Ans: b`. Without a colon or a full stop the key must be a label, because `उत्तर`
/// means "north" as well as "answer".
pub(super) fn key_in(text: &str) -> Option<&str> {
    let inner = text
        .strip_prefix(['(', '['])
        .and_then(|text| text.strip_suffix([')', ']']));
    let rest = after_word(inner.unwrap_or(text), words::ANSWER)?;
    let key = rest.trim_start_matches(|sign| is_separator(sign) || sign == ';');
    let between = &rest[..rest.len() - key.len()];
    // In `Ans: -2` the sign belongs to the answer.
    if between.ends_with(" -") || between.ends_with(" .") {
        return Some(&rest[between.len() - 1..]);
    }
    let is_key = between.contains(is_colon)
        || between.starts_with('.')
        || lone_name(key).is_some()
        || Label::at(key).is_some();
    (is_key && !key.is_empty()).then_some(key)
}

/// Parses a text that is nothing but a label, such as `b`, `(b)` or `Option B.`
pub(super) fn lone_name(text: &str) -> Option<Name> {
    let text = after_word(text, words::OPTION)
        .unwrap_or(text)
        .trim_end_matches(['.', '۔', '।']);
    Name::of(text.trim_matches(|character| is_blank(character) || "()[]'‘’".contains(character)))
}

/// Returns whether `text` contains an `[elective…]` or `[only…]` marker, even a malformed one.
pub(super) fn has_marker(text: &str) -> bool {
    text.split('[').skip(1).any(|rest| {
        let rest = rest.trim_start_matches(is_blank);
        after_word(rest, "elective|electives").is_some()
            || after_word(rest, "only").is_some_and(|rest| rest.starts_with([']', ',', ';', ':']))
    })
}

impl Heading {
    pub(super) fn read(text: &str) -> Result<Self, String> {
        let mut heading = Self::default();
        let mut name = String::new();
        let wrong =
            || "its marker is not understood; write `[elective: science]`, `[only]`, or both".to_owned();
        for piece in text.split_inclusive(']') {
            let Some((before, markers)) = piece.rsplit_once('[').filter(|_| has_marker(piece)) else {
                name.push_str(piece);
                continue;
            };
            name.push_str(before);
            for marker in markers.strip_suffix(']').ok_or_else(wrong)?.split([',', ';']) {
                let marker = marker.trim_matches(is_blank);
                match after_word(marker, "elective") {
                    Some(elective) if heading.elective.is_none() => {
                        let elective = elective.trim_start_matches(is_separator).to_owned();
                        let elective =
                            protocol::choices::Elective::try_from(elective).map_err(|why| why.to_string())?;
                        heading.elective = Some(elective.as_str().to_owned());
                    }
                    None if marker.eq_ignore_ascii_case("only") => heading.is_only = true,
                    _ => return Err(wrong()),
                }
            }
        }
        if ["elective:", "(only)"]
            .iter()
            .any(|slip| name.to_lowercase().contains(slip))
        {
            return Err(wrong());
        }
        let words: Vec<&str> = name.split(is_blank).filter(|word| !word.is_empty()).collect();
        heading.name = words.join(" ");
        Ok(heading)
    }
}

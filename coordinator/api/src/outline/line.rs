//! A line of an outline, which is also a table's cell, and the helpers that word one.

use papers::plural::form;
use protocol::ids::CandidateId;

use crate::NamedCandidates;

/// A piece of a [`Line`]. Addresses are those of the console's pages.
#[derive(Debug, Clone)]
pub enum Span {
    /// Our own words. The console may put titles in place of the numbers in these, a `Message` and a `Link`, but in no other span.
    Text(String),
    /// A name or title that a user has typed. It may be written from right to left.
    Name(String),
    Strong(String),
    Quiet(String),
    Tag(String),
    Code(String),
    /// A message of the service, which begins in lower case and has no full stop.
    Message(String),
    /// A count. A table aligns a column of counts to the right.
    Number(String),
    /// A time. Its date is left out if it is that of the second time.
    Time(i64, Option<i64>),
    Break,
    Candidate(CandidateId),
    /// A text and an address. A terminal prints only the text.
    Link(String, String),
    /// The label and address of the page for the next step. A terminal leaves it out.
    Page(&'static str, String),
    /// Like `Page`, but it opens in a new tab, so that the form under the preview stays filled in.
    NewTab(&'static str, String),
    /// Like `Page`, for a download.
    File(&'static str, String),
    /// A checkbox of the form that the preview answers. A terminal leaves it out.
    Choice {
        label: String,
        field: &'static str,
        value: String,
        is_ticked: bool,
    },
    /// What only a terminal prints, such as the command for the next step.
    Hint(String),
}

#[derive(Debug, Clone, Default)]
pub struct Line(pub Vec<Span>);

/// Joins anything that converts into a [`Line`], with spaces.
#[macro_export]
macro_rules! words {
    ($($part:expr),* $(,)?) => {
        $crate::outline::Line::joined($crate::cells![$($part),*])
    };
}

/// Makes a table's row of anything that converts into a [`Line`].
#[macro_export]
macro_rules! cells {
    ($($cell:expr),* $(,)?) => {
        vec![$($crate::outline::Line::from($cell)),*]
    };
}

impl Line {
    /// Puts a space between the parts, but none before a punctuation mark.
    pub fn joined(parts: impl IntoIterator<Item: Into<Self>>) -> Self {
        let mut spans = Vec::new();
        for Self(part) in parts.into_iter().map(Into::into) {
            let needs_space = match part.first() {
                Some(Span::Text(text)) => !text.starts_with(['.', ',', ':']),
                first => first.is_some(),
            };
            if needs_space && !spans.is_empty() {
                spans.push(Span::Text(" ".into()));
            }
            spans.extend(part);
        }
        Self(spans)
    }

    /// Puts each part on a line of its own.
    pub fn stacked(parts: impl IntoIterator<Item: Into<Self>>) -> Self {
        let parts = parts.into_iter().map(|part| part.into().0);
        let parts: Vec<_> = parts.filter(|spans| !spans.is_empty()).collect();
        Self(parts.join(&Span::Break))
    }

    /// Names the first `named_max` candidates, and counts the others.
    pub fn candidates(all: &[CandidateId], named_max: usize) -> Self {
        Self::from(&NamedCandidates {
            count: all.len(),
            first: all.iter().copied().take(named_max).collect(),
        })
    }
}

macro_rules! from_span {
    ($($type:ty => $span:expr,)*) => {
        $(impl From<$type> for Line {
            fn from(value: $type) -> Self {
                let span: fn($type) -> Span = $span;
                match span(value) {
                    Span::Text(text) | Span::Name(text) if text.is_empty() => Self::default(),
                    span => Self(vec![span]),
                }
            }
        })*
    };
}

// A borrowed `String` is a field of a preview, so it is taken for a name.
from_span! {
    Span => std::convert::identity,
    String => Span::Text,
    &str => |text| Span::Text(text.into()),
    &String => |name| Span::Name(name.clone()),
    CandidateId => Span::Candidate,
    u32 => |count| Span::Number(count.grouped()),
    u64 => |count| Span::Number(count.grouped()),
    usize => |count| Span::Number(count.grouped()),
}

impl<T: Into<Line>> From<Option<T>> for Line {
    fn from(part: Option<T>) -> Self {
        part.map_or_default(Into::into)
    }
}

impl From<&NamedCandidates> for Line {
    fn from(group: &NamedCandidates) -> Self {
        let more = group.count.saturating_sub(group.first.len());
        let more = (more > 0).then(|| quiet(more.counted("and # more")));
        Self::joined([Self::joined(group.first.iter().copied()), more.into()])
    }
}

pub fn strong(text: impl Into<String>) -> Span {
    Span::Strong(text.into())
}

pub fn quiet(text: impl Into<String>) -> Span {
    Span::Quiet(text.into())
}

pub fn tag(text: impl Into<String>) -> Span {
    Span::Tag(text.into())
}

pub fn message(text: impl Into<String>) -> Span {
    Span::Message(text.into())
}

pub trait Grouped: ToString {
    /// Formats the number with Indian digit grouping, such as `12,36,000`.
    fn grouped(&self) -> String {
        let mut digits = self.to_string();
        for at in (1..digits.len().saturating_sub(2)).rev().step_by(2) {
            digits.insert(at, ',');
        }
        digits
    }

    /// Replaces `#` in `pattern` by the number, and each `{one|many}` by the form that agrees with it.
    fn counted(&self, pattern: &'static str) -> String {
        let count = self.grouped();
        let choose = |piece: &'static str| {
            piece
                .split_once('|')
                .map_or(piece, |(one, many)| form(&count, one, many))
        };
        let text: String = pattern.split(['{', '}']).map(choose).collect();
        text.replace('#', &count)
    }
}

impl Grouped for u32 {}
impl Grouped for u64 {}
impl Grouped for usize {}

/// Formats a duration, rounded up to whole minutes. From 48 hours on it shows whole days.
pub fn length(ms: i64) -> String {
    let minutes = ms.unsigned_abs().div_ceil(60_000);
    match (minutes / 60, minutes % 60) {
        (0, minutes) => format!("{minutes} min"),
        (hours @ 48.., _) => format!("{} days", hours / 24),
        (hours, 0) => format!("{hours} h"),
        (hours, minutes) => format!("{hours} h {minutes} min"),
    }
}

pub fn capitalised(text: &str) -> String {
    let mut signs = text.chars();
    let first = signs.next().into_iter().flat_map(char::to_uppercase);
    first.chain(signs).collect()
}

/// Formats a hash in groups of eight digits, so that two people can compare it aloud.
pub fn in_groups(hash: &str) -> String {
    let groups: Vec<_> = hash.as_bytes().chunks(8).map(String::from_utf8_lossy).collect();
    groups.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_form_agrees_with_the_count() {
        assert_eq!(
            [1u32, 124_720].map(|count| count.counted("# {person|people} began and {has|have} left.")),
            [
                "1 person began and has left.",
                "1,24,720 people began and have left."
            ]
        );
    }
}

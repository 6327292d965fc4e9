//! What a setter says of the lines of a paper in Word or plain text, and the file that keeps it. The file holds no text of the
//! paper, but it can give keys away.

use std::{collections::BTreeMap, fmt, str::FromStr};

use qti::marks::Marks;
use serde::{Deserialize, Serialize};

use crate::fault::excerpt;

/// Decisions for one paper.
pub const DECISIONS_MAX: usize = 2_000;
/// Bytes of a file of decisions.
pub const DECISIONS_BYTES_MAX: usize = 256 * 1024;
/// Bytes of the number in [`Decision::Answer`].
const ANSWER_BYTES_MAX: usize = 32;
const VERSION: u32 = 1;
const WORDS: [(&str, Decision); 12] = [
    ("question", Decision::Question),
    ("option", Decision::Option),
    ("key", Decision::Key),
    ("heading", Decision::Heading),
    ("passage", Decision::Passage),
    ("explanation", Decision::Explanation),
    ("key-list", Decision::KeyList),
    ("continues", Decision::Continues),
    ("leave-out", Decision::LeaveOut),
    ("leave-out-alike", Decision::LeaveOutAlike),
    ("no-passage", Decision::NoPassage),
    ("leave-out-question", Decision::LeaveOutQuestion),
];

/// Names a line by a hash of its whole question. An edit of that question changes the name; an edit of another does not.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct LineId(u64);

/// What a line is, whatever it looks like; or what holds for the question that begins with it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
#[non_exhaustive]
pub enum Decision {
    /// A question begins here, with or without a number.
    Question,
    /// An option begins here, with or without a label.
    Option,
    /// The option on this line is the right one; any other line states the key.
    Key,
    /// The line names a section.
    Heading,
    /// A passage begins here.
    Passage,
    /// Nothing from here to the next question is shown.
    Explanation,
    /// A list of keys begins here.
    KeyList,
    /// Plain text that belongs to the line above.
    Continues,
    /// The line is no part of the paper.
    LeaveOut,
    /// The same, and neither are the lines of its file that begin alike.
    LeaveOutAlike,
    /// The line's question and those below it do not show the passage above.
    NoPassage,
    /// The line's question is no part of the paper, in any language.
    LeaveOutQuestion,
    /// Of the line's question this option is right, counted from 1, whatever its file says.
    Right(u8),
    /// The line's question has no options, and this is its key: a number, `true` or `false`.
    Answer(String),
    /// The line's question is an essay, which people mark out of these marks. It has neither options nor a key.
    Essay(Marks),
}

/// What a line was read as.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Role {
    /// The first line of a question.
    Question,
    /// More of a question's text.
    Text,
    /// One or more options, or more of one.
    Option,
    /// The key of the question above.
    Key,
    /// The marks of the question above.
    Marks,
    /// The name of a section.
    Heading,
    /// Text that is shown with the questions below.
    Passage,
    /// Part of an explanation, which nobody sees.
    Explanation,
    /// Part of a list of keys.
    KeyList,
    /// No part of the paper.
    LeftOut,
    /// It could be several things, so its question is refused.
    Unclear,
}

/// The decisions for all files of one paper. It is parsed from and displayed as its JSON file.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Decisions {
    by_line: BTreeMap<(LineId, Subject), Decision>,
}

/// A line has at most one decision on each of these.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Subject {
    Line,
    Key,
    Passage,
    Question,
}

/// Why a decision or a file of them is not taken.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum DecisionsError {
    /// More than [`DECISIONS_MAX`] or [`DECISIONS_BYTES_MAX`].
    #[error(
        "a paper takes at most {DECISIONS_MAX} decisions in {DECISIONS_BYTES_MAX} bytes; correct the document instead"
    )]
    TooMany,
    /// The text is not JSON of the expected shape.
    #[error("this is no file of decisions (line {0}); save the decisions from the console again")]
    Unreadable(usize),
    /// The file is of a later version.
    #[error(
        "the decisions have the format {0}, and this version reads {VERSION}; use the version that saved them"
    )]
    Version(u32),
    /// Not a [`LineId`].
    #[error("`{0}` names no line; a line is named by 16 hexadecimal digits")]
    Line(String),
    /// Not a [`Decision`].
    #[error(
        "`{0}` is no decision; the key of a question without options is a number such as -3.5, true or false"
    )]
    Decision(String),
    /// The marks of a [`Decision::Essay`] are missing or out of bounds.
    #[error(
        "an essay needs its marks; give a number above 0 and up to {}, such as 5 or 2.5",
        qti::marks::MARKS_MAX
    )]
    EssayMarks,
}

#[derive(Serialize, Deserialize)]
struct File {
    pariksha_decisions: u32,
    #[serde(default)]
    decisions: Vec<Entry>,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Entry {
    line: String,
    is: String,
}

impl LineId {
    pub(super) fn of(description: &str) -> Self {
        let hash = protocol::hash::Hash::blake3(description.as_bytes());
        Self(u64::from_be_bytes(std::array::from_fn(|place| hash.0[place])))
    }
}

impl Role {
    /// Its name in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::Question => "question",
            Self::Text => "text",
            Self::Option => "option",
            Self::Key => "key",
            Self::Marks => "marks",
            Self::Heading => "heading",
            Self::Passage => "passage",
            Self::Explanation => "explanation",
            Self::KeyList => "key-list",
            Self::LeftOut => "left-out",
            Self::Unclear => "unclear",
        }
    }
}

impl Decision {
    pub(super) fn is_of_line(&self) -> bool {
        self.subject() == Subject::Line
    }

    fn subject(&self) -> Subject {
        match self {
            Self::NoPassage => Subject::Passage,
            Self::LeaveOutQuestion => Subject::Question,
            Self::Right(_) | Self::Answer(_) | Self::Essay(_) => Subject::Key,
            _ => Subject::Line,
        }
    }
}

impl Decisions {
    /// Adds a decision, in place of an earlier one of its kind on that line.
    pub fn set(&mut self, line: LineId, decision: Decision) -> Result<(), DecisionsError> {
        let place = (line, decision.subject());
        if self.len() == DECISIONS_MAX && !self.by_line.contains_key(&place) {
            return Err(DecisionsError::TooMany);
        }
        // What is kept must be read back, and must hold no text.
        self.by_line.insert(place, String::from(decision).parse()?);
        Ok(())
    }

    /// Takes back all that was said of a line.
    pub fn forget(&mut self, line: LineId) {
        self.by_line.retain(|(own, _), _| *own != line);
    }

    /// What was said of a line: first of itself, then of its question.
    pub fn on(&self, line: LineId) -> impl Iterator<Item = &Decision> {
        let all = (line, Subject::Line)..=(line, Subject::Question);
        self.by_line.range(all).map(|(_, decision)| decision)
    }

    /// How many decisions there are; a line may have several.
    pub fn len(&self) -> usize {
        self.by_line.len()
    }

    /// Whether nothing was decided.
    pub fn is_empty(&self) -> bool {
        self.by_line.is_empty()
    }

    pub(super) fn lines(&self) -> impl Iterator<Item = LineId> {
        self.by_line.keys().map(|(line, _)| *line)
    }
}

impl FromStr for Decisions {
    type Err = DecisionsError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let mut decisions = Self::default();
        if text.len() > DECISIONS_BYTES_MAX {
            return Err(DecisionsError::TooMany);
        }
        let text = text.trim_start_matches('\u{feff}');
        if text.trim().is_empty() {
            return Ok(decisions);
        }
        let file: File = serde_json::from_str(text).map_err(|why| DecisionsError::Unreadable(why.line()))?;
        if file.pariksha_decisions != VERSION {
            return Err(DecisionsError::Version(file.pariksha_decisions));
        }
        for entry in file.decisions {
            decisions.set(entry.line.parse()?, entry.is.parse()?)?;
        }
        Ok(decisions)
    }
}

impl fmt::Display for Decisions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let entries = self.by_line.iter().map(|((line, _), decision)| Entry {
            line: line.to_string(),
            is: decision.to_string(),
        });
        let file = File {
            pariksha_decisions: VERSION,
            decisions: entries.collect(),
        };
        f.write_str(&serde_json::to_string(&file).map_err(|_| fmt::Error)?)
    }
}

impl FromStr for Decision {
    type Err = DecisionsError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let is_answer = |answer: &str| {
            matches!(answer, "true" | "false")
                || answer.len() <= ANSWER_BYTES_MAX && answer.parse::<qti::number::Number>().is_ok()
        };
        let decision = match text.split_once(':') {
            Some(("right", place)) => place.parse().ok().filter(|place| *place > 0).map(Self::Right),
            Some(("answer", answer)) => {
                let answer = crate::digits::plain(answer.trim()).to_lowercase();
                is_answer(&answer).then_some(Self::Answer(answer))
            }
            Some(("essay", marks)) => {
                let marks = crate::digits::plain(marks.trim()).parse::<Marks>().ok();
                let marks = marks.filter(|marks| *marks > Marks::ZERO);
                Some(Self::Essay(marks.ok_or(DecisionsError::EssayMarks)?))
            }
            _ => WORDS
                .into_iter()
                .find(|(word, _)| *word == text)
                .map(|(_, own)| own),
        };
        decision.ok_or_else(|| DecisionsError::Decision(excerpt(text)))
    }
}

impl fmt::Display for Decision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Right(place) => write!(f, "right:{place}"),
            Self::Answer(answer) => write!(f, "answer:{answer}"),
            Self::Essay(marks) => write!(f, "essay:{marks}"),
            _ => f.write_str(
                WORDS
                    .iter()
                    .find(|(_, own)| own == self)
                    .map_or("", |(word, _)| word),
            ),
        }
    }
}

impl FromStr for LineId {
    type Err = DecisionsError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let id = u64::from_str_radix(text, 16).ok().filter(|_| text.len() == 16);
        id.map(Self).ok_or_else(|| DecisionsError::Line(excerpt(text)))
    }
}

impl fmt::Display for LineId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

macro_rules! serialised_as_text {
    ($($name:ty),*) => {$(
        impl From<$name> for String {
            fn from(value: $name) -> Self {
                value.to_string()
            }
        }

        impl TryFrom<String> for $name {
            type Error = DecisionsError;

            fn try_from(text: String) -> Result<Self, Self::Error> {
                text.parse()
            }
        }
    )*};
}
serialised_as_text!(LineId, Decision);

//! A paper setter's decisions, which override how the importer reads lines of a Word or plain text paper, and the JSON
//! file that stores them. The file contains no text of the paper, but it can reveal answer keys.

use std::{collections::BTreeMap, fmt, str::FromStr};

use qti::marks::Marks;
use serde::{Deserialize, Serialize};

use crate::fault::excerpt;

/// The maximum number of decisions for one paper.
pub const DECISIONS_MAX: usize = 2_000;
/// The maximum size of a decisions file.
pub const DECISIONS_BYTES_MAX: usize = 256 * 1024;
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

/// Identifies a line by a hash that covers its whole question. Editing that question changes the id, but editing
/// another question does not.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct LineId(u64);

/// A paper setter's override of the importer. It either sets a line's role regardless of how the line looks, or applies
/// to the question that begins on the line.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub enum Decision {
    /// A question begins here, with or without a number.
    Question,
    /// An option begins here, with or without a label.
    Option,
    /// If the line is an option, that option is the right one. Otherwise the line states the key.
    Key,
    /// The line names a section.
    Heading,
    /// A passage begins here.
    Passage,
    /// Nothing from here to the next question is shown.
    Explanation,
    /// A list of keys begins here.
    KeyList,
    /// The line is plain text that continues the line above.
    Continues,
    /// The line is left out of the paper.
    LeaveOut,
    /// Leaves out this line, and the other lines of its file that begin in the same way.
    LeaveOutAlike,
    /// The line's question and the questions after it do not show the preceding passage.
    NoPassage,
    /// The line's question is left out of the paper, in every language.
    LeaveOutQuestion,
    /// The right option of the line's question, counted from 1. It overrides any key in the file.
    Right(u8),
    /// The line's question has no options, and this is its key: a number, `true` or `false`.
    Answer(String),
    /// The line's question is an essay with these maximum marks, to be marked by people. It has neither options nor a
    /// key.
    Essay(Marks),
}

/// The role that the importer gave to a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    /// The first line of a question.
    Question,
    /// A continuation of a question's text.
    Text,
    /// One or more options, or the continuation of an option.
    Option,
    /// The key of the question above.
    Key,
    /// The marks of the question above.
    Marks,
    /// The name of a section.
    Heading,
    /// Text that is shown with the questions below.
    Passage,
    /// Part of an explanation, which is no part of the paper.
    Explanation,
    /// Part of a list of keys.
    KeyList,
    /// A line that is left out of the paper.
    LeftOut,
    /// An ambiguous line, which causes its question to be refused.
    Unclear,
}

/// The decisions for all files of one paper. `FromStr` and `Display` use the JSON format of the decisions file.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Decisions {
    by_line: BTreeMap<(LineId, Subject), Decision>,
}

/// What a decision is about. A line has at most one decision for each subject.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Subject {
    Line,
    Key,
    Passage,
    Question,
}

/// Why a decision or a decisions file is refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DecisionsError {
    /// [`DECISIONS_MAX`] or [`DECISIONS_BYTES_MAX`] is exceeded.
    #[error(
        "a paper takes at most {DECISIONS_MAX} decisions in {DECISIONS_BYTES_MAX} bytes; correct the document instead"
    )]
    TooMany,
    /// The text is not JSON of the expected shape. Carries the line number of the error.
    #[error("this is no file of decisions (line {0}); save the decisions from the console again")]
    Unreadable(usize),
    /// The file has a format version that this build cannot read.
    #[error(
        "the decisions have the format {0}, and this version reads {VERSION}; use the version that saved them"
    )]
    Version(u32),
    /// The text is not a valid [`LineId`].
    #[error("`{0}` names no line; a line is named by 16 hexadecimal digits")]
    Line(String),
    /// The text is not a valid [`Decision`].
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
    /// Returns the role's name as it appears in JSON.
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
    /// Adds a decision. It replaces any earlier decision for `line` on the same subject: the line's role, the key, the
    /// passage or the whole question.
    pub fn set(&mut self, line: LineId, decision: Decision) -> Result<(), DecisionsError> {
        let place = (line, decision.subject());
        if self.len() == DECISIONS_MAX && !self.by_line.contains_key(&place) {
            return Err(DecisionsError::TooMany);
        }
        // Round-trip through the text form, so that a stored decision can always be parsed again and contains no text
        // of the paper.
        self.by_line.insert(place, String::from(decision).parse()?);
        Ok(())
    }

    /// Removes all decisions for `line`.
    pub fn forget(&mut self, line: LineId) {
        self.by_line.retain(|(own, _), _| *own != line);
    }

    /// Returns the decisions for `line`: first the one about the line itself, then those about its question.
    pub fn on(&self, line: LineId) -> impl Iterator<Item = &Decision> {
        let all = (line, Subject::Line)..=(line, Subject::Question);
        self.by_line.range(all).map(|(_, decision)| decision)
    }

    /// Returns the number of decisions. One line may have several.
    pub fn len(&self) -> usize {
        self.by_line.len()
    }

    /// Returns whether there are no decisions.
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

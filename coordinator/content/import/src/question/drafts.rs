//! The common result type of the question importers: a file's drafts, and the questions that were refused.

use qti::{marks::NotMarks, xml::XmlFault};

use super::{
    draft::{Draft, NotAFraction, PassageFault},
    remains::Remains,
};
use crate::{fault::excerpt, markup::raw_text::RawText, text::numbers::NumberFault};

/// The maximum number of questions in one file.
pub const DRAFTS_MAX: usize = 5_000;

pub use qti::{REFUSALS_MAX, Refusal};

/// The maximum number of words taken from a question's name for a message. The result is then truncated further.
const NAME_WORDS_MAX: usize = 30;

/// The questions of a file.
#[derive(Clone, Default)]
pub struct Drafts {
    /// The questions that were read, in the file's order.
    pub drafts: Vec<Draft>,
    /// The questions that were refused, by line. All are listed, so that a partial import can report what it leaves
    /// out.
    pub refused: Vec<Refusal>,
    /// The number of further faults in a table that are not listed.
    pub more_refused: usize,
    /// What could be read of the refused questions.
    pub(crate) remains: Vec<Remains>,
}

pub(crate) fn refused_file(reason: &Reason) -> Refusal {
    Refusal {
        file: String::new(),
        line: 0,
        what: "the file".to_owned(),
        why: reason.to_string(),
    }
}

/// Creates the refusal of one question. `name` is its title or its text, and may be empty.
pub(crate) fn refused_question(line: u64, name: &str, reason: &Reason) -> Refusal {
    let words: Vec<&str> = name.split_whitespace().take(NAME_WORDS_MAX).collect();
    let what = match words.join(" ").as_str() {
        "" => "a question".to_owned(),
        name => format!("question `{}`", excerpt(name)),
    };
    Refusal {
        line,
        what,
        ..refused_file(reason)
    }
}

impl Drafts {
    pub(crate) fn add(&mut self, draft: Result<Draft, Refusal>) {
        match draft {
            Ok(draft) => self.drafts.push(draft),
            Err(refusal) => self.refused.push(refusal),
        }
    }

    /// Fails if the file already has [`DRAFTS_MAX`] questions.
    pub(crate) fn check_room(&self) -> Result<(), Refusal> {
        if self.drafts.len() + self.refused.len() + self.more_refused < DRAFTS_MAX {
            Ok(())
        } else {
            Err(refused_file(&Reason::TooManyQuestions))
        }
    }

    /// Returns `self`, or fails if no question was either read or refused.
    pub(crate) fn not_empty(self) -> Result<Self, Refusal> {
        if self.drafts.is_empty() && self.refused.is_empty() {
            return Err(refused_file(&Reason::NoQuestions));
        }
        Ok(self)
    }
}

/// Why a file or a question is refused, with a message worded for the author of the file.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Reason {
    // Faults of the whole file.
    #[error("{0}")]
    Message(String),
    #[error("archives within archives are not opened; pack one folder")]
    ArchiveWithin,
    #[error("the file has {bytes} bytes, at most {max} are read; split it")]
    TooLarge { bytes: usize, max: usize },
    #[error("the file has more than {0} HTML tags; simplify its texts, or split it")]
    TooMuchMarkup(usize),
    #[error("the questions of such a file have no tags, and none was taken; import the file alone")]
    NoTags,
    #[error("there is no question in it")]
    NoQuestions,
    #[error("at most {DRAFTS_MAX} questions are read from one file; split it")]
    TooManyQuestions,
    #[error("{0}")]
    Xml(XmlFault),
    #[error("the root element is `{0}`, not `quiz`; this is not Moodle XML")]
    NotMoodle(String),
    // Faults in a question's texts and numbers.
    #[error("{part}: {fault}")]
    Passage { part: &'static str, fault: PassageFault },
    #[error("{0}: {1}")]
    Raw(&'static str, RawText),
    #[error("the text holds parts for several languages (multilang); give a file for each language")]
    Multilang,
    #[error("{0}")]
    Fraction(#[from] NotAFraction),
    #[error("{0}")]
    Marks(#[from] NotMarks),
    #[error("{0}")]
    Number(#[from] NumberFault),
    #[error("the range from {0} is empty; write the smaller number first, and a tolerance without a sign")]
    EmptyRange(String),
    #[error("the question has no text; write it before the answers")]
    NoStem,
    #[error("more than {0} answers; split the question")]
    TooManyAnswers(usize),
    // Faults specific to GIFT.
    #[error(
        "the brace that opens the answers is not closed before the next blank line; close it, or write \\{{ for a brace in the text"
    )]
    OpenBrace,
    #[error(
        "a brace stands where none belongs; write \\{{ or \\}} for a brace in the text, and a question for each gap"
    )]
    StrayBrace,
    #[error(
        "`~=` may begin a right answer, or a wrong one with an equals sign; write = for the first, ~\\= for the second"
    )]
    TildeEquals,
    #[error(
        "`=` stands within an answer of the gap; write \\= for the sign, or ~= before another right answer"
    )]
    EqualsInGap,
    #[error(
        "`{0}` stands before the first answer; answers begin with = or ~, true and false are written TRUE and FALSE"
    )]
    NotAnAnswer(String),
    #[error("`=` stands within the HTML element `{0}`, where GIFT takes it for the next answer; write \\=")]
    EqualsInElement(String),
    #[error(
        "`{0}` in `{1}` may be part of the text or begin {2}; in the GIFT file, write \\{0} for the sign, or {3}"
    )]
    SignOrSyntax(char, String, &'static str, &'static str),
    #[error(
        "`\\n` in `{0}` may be part of the text or a line's end; in the GIFT file, write \\\\n for the text, or a space after \\n"
    )]
    SignsOrLineEnd(String),
    #[error("some answers are pairs (->) and some are not; make all of them pairs or none")]
    MixedPairs,
    #[error("the pair `{0}` has no answer after the arrow; write one")]
    PairWithoutAnswer(String),
    #[error("the name between :: and :: is not closed; close it")]
    OpenTitle,
    #[error(
        "a blank line is missing: lines {0} to {1} hold more than one question or name. Begin each question after a blank line, with its ::name:: first and one pair of braces; write \\: for a colon in the text"
    )]
    NoBlankLine(u64, u64),
    #[error(
        "`$CATEGORY:` stands within the question, and candidates would see it; give the category a line of its own"
    )]
    CategoryInText,
    #[error(
        "line {0} begins with `//`, and may be a comment or part of the question; in the GIFT file, move a comment above the question, or write \\// for the signs"
    )]
    CommentInText(u64),
    // Faults specific to Aiken.
    #[error("`{0}` is no part of a question, and candidates would see it; delete the line")]
    Remark(String),
    #[error("this format has no names, and candidates would see it; delete the ::name:: before the question")]
    NameInAiken,
    #[error(
        "`{0}` stands after the options and is not `ANSWER: ` with a letter; each question ends with such a line"
    )]
    NotAnAnswerLine(String),
    #[error("the question has no line `ANSWER: ` with a letter; write it after the options")]
    NoAnswerLine,
    #[error(
        "it cannot be told from the question in line {0}, which has no line `ANSWER: ` with a letter; write that line"
    )]
    AfterUnanswered(u64),
    #[error(
        "option {found} stands where option {expected} belongs; options follow each other from A, each on its own line. If you give one another letter, correct the key too"
    )]
    OptionOrder { found: char, expected: char },
    #[error("`{0}` is not one of the options; write one of their letters")]
    NoSuchOption(String),
    #[error(
        "the question's text has more than {0} lines; end each question with a line `ANSWER: ` and a letter"
    )]
    TooManyLines(usize),
    // Faults specific to Moodle XML.
    #[error("questions of type {0} are not imported; give it another type, or leave it out")]
    UnknownType(String),
    #[error("`{element}` is `{given}`, which is not {expected}")]
    ElementValue {
        element: &'static str,
        given: String,
        expected: &'static str,
    },
    #[error(
        "the numeric answers have units, which are not imported; ask for the plain number and name the unit in the question"
    )]
    Units,
    #[error("the file `{name}` is not base64, or longer than {max} bytes; correct it or use a smaller one")]
    AttachedFile { name: String, max: usize },
    #[error("the question asks for files, which candidates cannot hand in; ask for a text")]
    AsksForFiles,
    #[error(
        "the answer's field has a text in it already, which is not shown; write that text into the question"
    )]
    Template,
    #[error("the answers are neither true nor false, or both bring marks; give one of them 100")]
    NotTrueFalse,
}

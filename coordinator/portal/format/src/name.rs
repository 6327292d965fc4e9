//! The names of signed files. They are safe as one segment of a path or of a URL.

use std::{fmt, str::FromStr};

use serde::{Deserialize, Serialize};

use crate::Error;

const EXTENSION: &str = ".portal";
const TEST_SUFFIX: &str = ".test";
const COMPLETIONS_SUFFIX: &str = ".completions";
const EXAM_NAME_BYTES_MAX: usize = 100;

/// The name of a signed file. Names sort in the order in which a portal should receive the files: a schedule comes
/// after everything that it makes live.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum FileName {
    /// `board.portal`
    Board,
    /// A file of the exam with this short name.
    Exam(String, ExamFile),
    /// A file of a test, such as `test-1.codes.test.portal`. Portals up to 0.7.0 would list a test in public, and take
    /// no file of such a name. The file is signed and stored under [`Self::signed`].
    Test(String, ExamFile),
    /// The certificates of completion of the programme with this short name, such as `fln-2027.completions.portal`.
    Completions(String),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ExamFile {
    /// `tet-1.codes.portal`
    Codes,
    /// `tet-1.3.portal`, for publication 3.
    Publication(u32),
    /// `tet-1.schedule.portal`
    Schedule,
    /// `test-1.marks.portal`. Every test has this file, and no other exam has.
    Marks,
}

impl FileName {
    /// Returns the name in the file's trailer.
    #[must_use]
    pub fn signed(&self) -> Self {
        match self {
            Self::Test(exam, kind) => Self::Exam(exam.clone(), *kind),
            Self::Board | Self::Exam(..) | Self::Completions(_) => self.clone(),
        }
    }
}

/// Returns whether `text` has the form of an exam's short name. Such a name is safe as a path component.
pub fn is_exam_name(text: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
    text.len() <= EXAM_NAME_BYTES_MAX
        && text.bytes().next().is_some_and(is_plain)
        && text.bytes().all(|byte| is_plain(byte) || b"-_.".contains(&byte))
}

impl fmt::Display for FileName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Board => write!(f, "board{EXTENSION}"),
            Self::Exam(exam, kind) => write!(f, "{exam}.{kind}{EXTENSION}"),
            Self::Test(exam, kind) => write!(f, "{exam}.{kind}{TEST_SUFFIX}{EXTENSION}"),
            Self::Completions(programme) => write!(f, "{programme}{COMPLETIONS_SUFFIX}{EXTENSION}"),
        }
    }
}

impl fmt::Display for ExamFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Codes => f.write_str("codes"),
            Self::Publication(number) => write!(f, "{number}"),
            Self::Schedule => f.write_str("schedule"),
            Self::Marks => f.write_str("marks"),
        }
    }
}

impl FromStr for FileName {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        let parse = || {
            let stem = text.strip_suffix(EXTENSION)?;
            if stem == "board" {
                return Some(Self::Board);
            }
            if let Some(programme) = stem.strip_suffix(COMPLETIONS_SUFFIX) {
                return is_exam_name(programme).then(|| Self::Completions(programme.into()));
            }
            let of_test = stem.strip_suffix(TEST_SUFFIX);
            let (exam, kind) = of_test
                .unwrap_or(stem)
                .rsplit_once('.')
                .filter(|(exam, _)| is_exam_name(exam))?;
            let kind = match kind {
                "codes" => ExamFile::Codes,
                "schedule" => ExamFile::Schedule,
                "marks" => ExamFile::Marks,
                number => ExamFile::Publication(number.parse().ok()?),
            };
            Some(if of_test.is_some() {
                Self::Test(exam.into(), kind)
            } else {
                Self::Exam(exam.into(), kind)
            })
        };
        let name = parse().filter(|name| name.to_string() == text);
        name.ok_or_else(|| Error::damaged(format!("no file of a portal is called `{}`", text.escape_debug())))
    }
}

impl TryFrom<String> for FileName {
    type Error = Error;

    fn try_from(text: String) -> Result<Self, Error> {
        text.parse()
    }
}

impl From<FileName> for String {
    fn from(name: FileName) -> Self {
        name.to_string()
    }
}

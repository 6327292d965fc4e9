//! The names of signed files. They are safe as one segment of a path or of a URL.

use std::{fmt, str::FromStr};

use serde::{Deserialize, Serialize};

use crate::Error;

const EXTENSION: &str = ".portal";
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
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ExamFile {
    /// `tet-1.codes.portal`
    Codes,
    /// `tet-1.3.portal`, for publication 3.
    Publication(u32),
    /// `tet-1.schedule.portal`
    Schedule,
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
            Self::Exam(exam, ExamFile::Codes) => write!(f, "{exam}.codes{EXTENSION}"),
            Self::Exam(exam, ExamFile::Publication(number)) => write!(f, "{exam}.{number}{EXTENSION}"),
            Self::Exam(exam, ExamFile::Schedule) => write!(f, "{exam}.schedule{EXTENSION}"),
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
            let (exam, kind) = stem.rsplit_once('.').filter(|(exam, _)| is_exam_name(exam))?;
            let kind = match kind {
                "codes" => ExamFile::Codes,
                "schedule" => ExamFile::Schedule,
                number => ExamFile::Publication(number.parse().ok()?),
            };
            Some(Self::Exam(exam.into(), kind))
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

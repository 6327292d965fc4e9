//! What a person marks: a response by its name, and as what somebody marks it.

use std::{fmt, num::ParseIntError, str::FromStr};

use numbered::numbered;
use serde::{Deserialize, Serialize};

/// One response to one item, without its candidate: 16 hexadecimal digits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ScriptId(pub u64);

impl fmt::Display for ScriptId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

impl FromStr for ScriptId {
    type Err = ParseIntError;

    fn from_str(text: &str) -> Result<Self, ParseIntError> {
        // A sign is no digit, and a cut id must not name another script.
        let is_whole = text.len() == 16 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
        u64::from_str_radix(if is_whole { text } else { "" }, 16).map(Self)
    }
}

/// As what somebody gives marks. Stored under the number of the variant.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum MarkerRole {
    /// One of two.
    Marker = 0,
    /// The one who decides between two.
    Moderator = 1,
}

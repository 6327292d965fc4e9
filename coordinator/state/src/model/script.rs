//! Types for manual marking: the id of a script (a response to be marked), and the role in which a person marks it.

use std::{fmt, num::ParseIntError, str::FromStr};

use numbered::numbered;
use serde::{Deserialize, Serialize};

/// The anonymous id of one candidate's response to one item. It is displayed as 16 hexadecimal digits.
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
        // Require exactly 16 digits: `from_str_radix` would accept a sign, and a truncated id must not refer to another
        // script.
        let is_whole = text.len() == 16 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
        u64::from_str_radix(if is_whole { text } else { "" }, 16).map(Self)
    }
}

/// The role in which a person gives marks. It is stored under the number of its variant.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum MarkerRole {
    /// One of a script's two markers.
    Marker = 0,
    /// The person who decides between the two markers.
    Moderator = 1,
}

//! An entry in the board's list of debarred people.

use protocol::ids::CandidateId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A person whom the board has barred from its exams. An entry needs a number, an application or a name. Unknown text
/// fields are empty.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Debarment {
    /// Their candidate number. Null for somebody who was never registered here.
    pub number: Option<CandidateId>,
    /// The application number from the application website, in capitals.
    pub application: String,
    /// Their name. Together with the date of birth, it identifies them under another number.
    pub name: String,
    /// The date of birth, such as `1980-01-31`.
    pub date_of_birth: String,
    /// The mother's name, by which an officer can tell namesakes apart.
    pub mothers_name: String,
    /// The last day on which they are debarred, such as `2032-01-01`. Empty means for life.
    pub until: String,
    /// Why they are debarred, in one line of at most 390 bytes.
    pub reason: String,
}

impl Debarment {
    /// Returns whether the debarment ended before `day`, which is written like `2032-01-01`.
    pub fn has_ended(&self, day: &str) -> bool {
        !self.until.is_empty() && self.until.as_str() < day
    }

    /// Returns `for life`, or words like `until 2032-01-01`.
    pub fn term(&self) -> String {
        match self.until.as_str() {
            "" => "for life".into(),
            day => format!("until {day}"),
        }
    }
}

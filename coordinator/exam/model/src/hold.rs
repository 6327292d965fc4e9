//! What the board can do to a candidate's result.

use std::fmt;

use numbered::numbered;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The kind of an order. Each takes two officers and a reason.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Hold {
    /// Their result is not declared yet. They keep their place in the ranking. It does not end a disqualification.
    Withhold = 0,
    /// They get no result, and count in nobody's rank or percentile.
    Disqualify = 1,
    /// Ends either, and also a removal from the exam before its closing.
    Reinstate = 2,
}

/// As a noun: `the withholding of 20 results`.
impl fmt::Display for Hold {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Withhold => "withholding",
            Self::Disqualify => "disqualification",
            Self::Reinstate => "reinstatement",
        })
    }
}

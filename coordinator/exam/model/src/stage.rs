//! The stages in which an exam's result is published.

use std::fmt;

use numbered::numbered;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What a publication declares.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Stage {
    /// The key and the sheets, so that candidates can object. It has no results.
    Provisional = 0,
    /// A result that may still change.
    Interim = 1,
    /// The result. An exam has one.
    Final = 2,
    /// Replaces the final result, or the correction before it.
    Correction = 3,
}

impl Stage {
    /// Whether it gives each candidate a status.
    pub fn has_results(self) -> bool {
        self != Self::Provisional
    }

    /// Whether those who qualify in it get a certificate.
    pub fn is_final(self) -> bool {
        matches!(self, Self::Final | Self::Correction)
    }

    /// Why it cannot come after publications of these stages.
    pub fn refusal(self, mut earlier: impl Iterator<Item = Self>) -> Option<&'static str> {
        match (self, earlier.any(|one| one == Self::Final)) {
            (Self::Interim | Self::Final, true) => {
                Some("the final result is published; publish a revised result")
            }
            (Self::Correction, false) => {
                Some("only a final result is revised; publish an interim or the final result")
            }
            (Self::Provisional, _) | (Self::Interim | Self::Final, false) | (Self::Correction, true) => None,
        }
    }
}

impl fmt::Display for Stage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Provisional => "provisional key",
            Self::Interim => "interim result",
            Self::Final => "final result",
            Self::Correction => "revised result",
        })
    }
}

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
    /// The answer key and the answer sheets, published so that candidates can object. It contains no results.
    Provisional = 0,
    /// A result that may still change.
    Interim = 1,
    /// The final result. An exam has only one.
    Final = 2,
    /// A revised result, which replaces the final result or the previous revision.
    Correction = 3,
}

impl Stage {
    /// Returns whether a publication of this stage gives each candidate a status.
    pub fn has_results(self) -> bool {
        self != Self::Provisional
    }

    /// Returns whether this is a final or revised result, whose qualifying candidates get a certificate.
    pub fn is_final(self) -> bool {
        matches!(self, Self::Final | Self::Correction)
    }

    /// Returns why this stage cannot follow publications of the `earlier` stages, or `None` if it can.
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

//! The roles of accounts and named tokens. The centre stores them, and the ops API defines what each may do.

use std::{fmt, str::FromStr};

use numbered::numbered;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A job at the examination board.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Role {
    /// Watches the exam day, and changes nothing.
    Viewer = 0,
    /// Watches some districts and looks up their candidates.
    District = 1,
    /// Uploads and checks papers.
    Content = 2,
    /// Marks answers that no rule can judge.
    Marker = 3,
    /// Runs exams, and approves what other officers ask for.
    Officer = 4,
    /// Looks after the machines.
    Engineer = 5,
    /// Reads results, logs and the audit log.
    Auditor = 6,
    /// Reads the metrics and nothing else.
    Metrics = 7,
}

impl Role {
    /// All roles, in the order of their numbers.
    pub const ALL: [Self; 8] = [
        Self::Viewer,
        Self::District,
        Self::Content,
        Self::Marker,
        Self::Officer,
        Self::Engineer,
        Self::Auditor,
        Self::Metrics,
    ];

    /// Returns the role's name in JSON and on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Viewer => "viewer",
            Self::District => "district",
            Self::Content => "content",
            Self::Marker => "marker",
            Self::Officer => "officer",
            Self::Engineer => "engineer",
            Self::Auditor => "auditor",
            Self::Metrics => "metrics",
        }
    }

    /// Joins the names of `roles` with commas.
    pub fn list<'a>(roles: impl IntoIterator<Item = &'a Self>) -> String {
        roles
            .into_iter()
            .map(|role| role.name())
            .collect::<Vec<_>>()
            .join(", ")
    }
}

impl fmt::Display for Role {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl FromStr for Role {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let found = Self::ALL
            .into_iter()
            .find(|role| role.name().eq_ignore_ascii_case(text.trim()));
        found.ok_or_else(|| format!("the roles are {}", Self::list(&Self::ALL)))
    }
}

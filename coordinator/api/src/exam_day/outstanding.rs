//! A site that has not delivered a sitting. The status, a sitting's detail and the preview of a closing list them.

use std::fmt;

use protocol::ids::SittingId;
use serde::{Deserialize, Serialize};

use crate::NamedCandidates;

/// An exam centre, or a district's own nodes, that served a sitting and has not confirmed that it has delivered all answers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct OutstandingSite {
    /// The original sitting. The entry covers its reserves too.
    pub sitting: SittingId,
    /// The district's name.
    pub district: String,
    /// The exam centre's name; null for the district's own nodes.
    pub venue: Option<String>,
    /// When the sitting ends or ended there.
    pub ends: i64,
    /// The nodes that have not confirmed.
    pub nodes: Vec<OutstandingNode>,
    /// The candidates whose answers may be missing. Those whose hand-in has arrived are left out, unless it was
    /// automatic at the deadline.
    pub candidates: NamedCandidates,
    /// The officers' decision to write the site off. Null while the centre is still waiting for it.
    pub written_off: Option<WrittenOff>,
}

/// A node that has not confirmed that it has delivered all answers of a sitting.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct OutstandingNode {
    /// The node's name. A node that replaces it may have the same name.
    pub name: String,
    /// Whether it is connected now.
    pub is_heard: bool,
    /// Whether the node was removed or replaced. Its answers can then only be recovered from its disk.
    pub is_removed: bool,
}

/// The officers' decision to stop waiting.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct WrittenOff {
    /// The reason that the first officer gave.
    pub reason: String,
    /// The officers who decided, or `ops` for the operators' token.
    pub by: String,
    /// When the second officer approved.
    pub at: i64,
}

impl OutstandingSite {
    /// Returns the site's name, such as `Pune` or `Modern College (Pune)`.
    pub fn name(&self) -> String {
        let venue = self
            .venue
            .as_ref()
            .map(|venue| format!("{venue} ({})", self.district));
        venue.unwrap_or_else(|| self.district.clone())
    }

    /// Returns an English sentence that names the nodes that have not delivered, and the candidates who could be affected.
    pub fn detail(&self) -> String {
        let node = |one: &OutstandingNode| match (one.is_removed, one.is_heard) {
            (true, _) => format!("the old disk of {} is needed", one.name),
            (false, true) => format!("{} has not confirmed that it has sent everything", one.name),
            (false, false) => format!("{} is not heard", one.name),
        };
        let nodes: Vec<_> = self.nodes.iter().map(node).collect();
        match self.candidates.count {
            0 => format!("{}; everybody there has handed in", nodes.join(", ")),
            _ => format!("{}; this could affect {}", nodes.join(", "), self.candidates),
        }
    }
}

impl fmt::Display for OutstandingSite {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "sitting {}: {} ", self.sitting, self.name())?;
        match &self.written_off {
            None => write!(f, "is waiting: {}", self.detail()),
            Some(one) => write!(
                f,
                "is written off by {} ({}): {}",
                one.by,
                one.reason,
                self.detail()
            ),
        }
    }
}

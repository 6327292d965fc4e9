//! What a district's nodes need no more. The centre says it in a document, because one that is merely missing means that the centre was
//! restored from an older backup.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::DocumentKey;
use crate::ids::{PaperRef, SittingId};

/// Sittings that are long over, and papers that no other sitting needs. Their documents have left the feed, and a node deletes them
/// once its logs of them are gone. Their candidates leave the feed's pages like anybody who is removed.
///
/// It concerns only documents that are older than itself: what is needed again comes back with a higher revision.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Retired {
    /// Each with its changes and its gate.
    pub sittings: BTreeSet<SittingId>,
    /// Each with its sealed bytes, its key and its check value.
    pub papers: BTreeSet<PaperRef>,
}

impl Retired {
    /// Whether the document belongs to one of these sittings or papers.
    pub fn covers(&self, key: DocumentKey) -> bool {
        key.sitting().is_some_and(|id| self.sittings.contains(&id))
            || key.paper().is_some_and(|paper| self.papers.contains(&paper))
    }
}

impl DocumentKey {
    /// The sitting that the document is about.
    pub fn sitting(self) -> Option<SittingId> {
        match self {
            Self::Sitting(id) | Self::Amendment(id) | Self::Gate(id) => Some(id),
            _ => None,
        }
    }

    /// The paper that the document is about.
    pub fn paper(self) -> Option<PaperRef> {
        match self {
            Self::Paper(paper)
            | Self::Release(paper)
            | Self::Check(paper)
            | Self::Withdrawal(paper)
            | Self::Languages(paper) => Some(paper),
            _ => None,
        }
    }
}

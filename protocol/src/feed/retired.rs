//! The sittings and papers that a district's nodes no longer need. The centre lists them explicitly, because a document
//! that is merely missing means that the centre was restored from an older backup.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::DocumentKey;
use crate::{
    exam::ExamId,
    ids::{PaperRef, SittingId},
};

/// Sittings that ended long ago, and papers that no other sitting needs. Their documents have left the feed, and a node
/// deletes them once its logs of those sittings are gone. Their candidates leave the feed's pages like any removed
/// candidate.
///
/// The list applies only to documents whose revision is older than the list's. A document that is needed again returns
/// with a higher revision.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Retired {
    /// The retired sittings. This covers their [`DocumentKey::Amendment`] and [`DocumentKey::Gate`] documents too.
    pub sittings: BTreeSet<SittingId>,
    /// The retired papers. This covers their sealed bytes, keys and check values too.
    pub papers: BTreeSet<PaperRef>,
}

impl Retired {
    /// Returns whether the document with `key` belongs to a retired sitting or paper.
    pub fn covers(&self, key: DocumentKey) -> bool {
        key.sitting().is_some_and(|id| self.sittings.contains(&id))
            || key.paper().is_some_and(|paper| self.papers.contains(&paper))
    }
}

impl DocumentKey {
    /// Returns the exam that the key itself names, if any.
    pub fn exam(self) -> Option<ExamId> {
        match self {
            Self::Entrants(exam, _) | Self::ExamTitle(exam) | Self::Lock(exam) | Self::Test(exam) => {
                Some(exam)
            }
            Self::Edition(edition) => Some(edition.exam),
            _ => None,
        }
    }

    /// Returns the sitting that the document is about, if any.
    pub fn sitting(self) -> Option<SittingId> {
        match self {
            Self::Sitting(id) | Self::Amendment(id) | Self::Gate(id) => Some(id),
            _ => None,
        }
    }

    /// Returns the paper that the document is about, if any.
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

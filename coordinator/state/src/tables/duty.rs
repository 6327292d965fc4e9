//! Records that staff on duty share: who has taken on each problem, and when each coordinator was last backed up.

use protocol::{hash::Hash, ids::CoordinatorId, time::Instant};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        bounds::{NAME_BYTES_MAX, room, text},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    storage::table::{Table, Tag},
};

/// The time after which a person's claim to be handling a problem expires: one exam day.
const CLAIM_LIFE_MS: i64 = 12 * 3_600_000;
const CLAIMS_MAX: usize = 10_000;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Duty {
    /// The claims, keyed by the BLAKE3 hash of the problem's id.
    pub(crate) claims: Table<Hash, Claim>,
    pub(crate) backups: Table<CoordinatorId, Instant>,
}

/// A person's statement that they are dealing with a problem.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Claim {
    /// The name of the person's account or of the named token, or `ops` for the operators' token.
    pub by: String,
    pub at: Instant,
}

impl Duty {
    pub(crate) fn new() -> Self {
        Self {
            claims: Table::new(Tag::Claims),
            backups: Table::new(Tag::Backups),
        }
    }

    pub(crate) fn claim(&self, problem: &str, now: Instant) -> Option<&Claim> {
        self.claims
            .get(&Hash::blake3(problem.as_bytes()))
            .filter(|claim| now.since_ms(claim.at) < CLAIM_LIFE_MS)
    }

    /// Records a claim, replacing any earlier claim of the problem, and deletes expired claims.
    pub(crate) fn add_claim(
        &mut self,
        problem: &str,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        text("a name", by, NAME_BYTES_MAX)?;
        let expired = self
            .claims
            .iter()
            .filter(|(_, claim)| at.since_ms(claim.at) >= CLAIM_LIFE_MS);
        let expired: Vec<Hash> = expired.map(|(id, _)| *id).collect();
        room(
            "problems that were taken on",
            self.claims.len() - expired.len(),
            CLAIMS_MAX,
        )?;
        for id in expired {
            self.claims.remove(changes, &id);
        }
        self.claims.put(
            changes,
            Hash::blake3(problem.as_bytes()),
            Claim { by: by.into(), at },
        );
        Ok(Outcome::Done)
    }
}

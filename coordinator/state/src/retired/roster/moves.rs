//! Deferred moves to another district. A candidate who is sitting an exam must continue at the nodes where they began,
//! because in another district the same paper would begin afresh. The move is stored here until that can no longer
//! happen, and the leader then carries it out.

use protocol::ids::{CandidateId, DistrictId};
use serde::{Deserialize, Serialize};

use super::Roster;
use crate::{
    model::{
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    tables::registry::Registry,
};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct MoveRow {
    pub(crate) to: DistrictId,
}

impl Roster {
    /// Records moves to be made later. A later import of the same candidate cancels the recorded move.
    pub(crate) fn move_later(
        &mut self,
        registry: &Registry,
        moves: &[(CandidateId, DistrictId)],
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        for (_, to) in moves {
            registry.known_district(*to)?;
        }
        for (candidate, to) in moves {
            if self.candidates.contains(candidate) {
                self.moves.put(changes, *candidate, MoveRow { to: *to });
            }
        }
        Ok(Outcome::Done)
    }
}

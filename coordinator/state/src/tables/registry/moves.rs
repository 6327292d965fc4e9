//! Changes of district that wait. Who sits an exam goes on at the nodes where they began it; in another district the same paper
//! would begin anew. So the change stands here until that cannot happen any more, and the leader then makes it.

use protocol::ids::{CandidateId, DistrictId};
use serde::{Deserialize, Serialize};

use super::Registry;
use crate::model::{
    effects::{Changes, Outcome},
    rejection::Rejection,
};

/// Where somebody will be registered.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct MoveRow {
    pub(crate) to: DistrictId,
}

impl Registry {
    /// Notes changes for later; an import of the same candidate takes the place of what was noted.
    pub(crate) fn move_later(
        &mut self,
        moves: &[(CandidateId, DistrictId)],
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        for (_, to) in moves {
            self.known_district(*to)?;
        }
        for (candidate, to) in moves {
            if self.candidates.contains(candidate) {
                self.moves.put(changes, *candidate, MoveRow { to: *to });
            }
        }
        Ok(Outcome::Done)
    }
}

//! Commands that released versions proposed, and this one does not. Logs and backups hold them, so the state machine
//! still applies them by their old rules. The proposer calls [`State::refuse_retired`], and applying never does.

use crate::{Act, Command, Rejection, state::State};

impl State {
    /// Fails if `command` is retired, or approves a request that an earlier version made for a retired act. Such a
    /// request can still be rejected.
    pub fn refuse_retired(&self, command: &Command) -> Result<(), Rejection> {
        let act = match command {
            Command::Decide { act, .. } => Some(act),
            Command::ApproveRequest { request, .. } => {
                let mut requests = self.registry.consent.approvals.values();
                requests.find(|row| row.id() == *request).map(|row| &row.act)
            }
            _ => None,
        };
        if matches!(act, Some(Act::Deal(_) | Act::DealShares { .. })) {
            return Err(Rejection::NotPossible(
                "nobody gets all shares of a key any more; deal them to accounts instead".into(),
            ));
        }
        Ok(())
    }
}

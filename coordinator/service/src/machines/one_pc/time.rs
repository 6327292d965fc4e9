//! Lets a person confirm the time on a one-PC installation, which has no other machine to compare clocks with.

use cluster::clock::{Confidence, WATCH_ERROR_MS};
use ops_api::{
    Permission,
    machines::one_pc::{ConfirmTime, TimeChange},
};
use protocol::time::Instant;
use state::{State, one_pc::OnePcCommand};

use crate::{Caller, Handler, Service, ServiceError};

impl Handler for ConfirmTime {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        if !service.centre.read(State::is_one_pc) || service.centre.members().len() > 1 {
            return Err(ServiceError::conflict(
                "only a main server on one PC takes the time from a person; set the clocks of this one's machines",
            ));
        }
        let before = service.clock.reading();
        let typed = self.body.at.map(|at| Instant(at).since_ms(before.wall));
        let offset_ms = typed.filter(|ms| ms.abs() > WATCH_ERROR_MS).unwrap_or_default();
        // Only a sole officer may set the time freely, because moving it forward can release a scheduled paper.
        if !(service.centre.read(State::approves_alone) && caller.has(Permission::Officers)) {
            if service.clock.confidence() == Confidence::Confirmed {
                return Err(ServiceError::conflict(
                    "the time is confirmed already; if it is wrong, set the PC's clock and restart the PC",
                ));
            }
            if offset_ms > 0 {
                return Err(ServiceError::conflict(
                    "this time is ahead of the PC's clock; set that clock first, and then confirm it",
                ));
            }
        }
        let at = before.wall.plus_ms(offset_ms);
        let effects = service.centre.read(|state| effects(state, before.time, at));
        if !self.body.dry_run {
            super::record(&service, &caller, OnePcCommand::ConfirmTime(at)).await?;
            service.clock.confirm(offset_ms);
        }
        Ok(TimeChange { at: at.0, effects })
    }
}

fn effects(state: &State, from: Instant, to: Instant) -> Vec<String> {
    let back = (from.since_ms(to) > WATCH_ERROR_MS)
        .then(|| format!("The time goes back from {}.", state.zone().stamp(from)));
    let released = state
        .due_releases(to)
        .into_iter()
        .map(|paper| format!("Paper {paper} is released at once."));
    let ended = state.sittings().filter(|sitting| {
        let mut terms = state.all_terms(sitting);
        terms.any(|one| one.takes_place() && (from..=to).contains(&one.ends()))
    });
    let ended = ended.map(|sitting| format!("The sitting “{}” ends at once.", sitting.title));
    back.into_iter().chain(released).chain(ended).collect()
}

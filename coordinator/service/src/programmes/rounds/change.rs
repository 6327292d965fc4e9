//! Moves and cancels rounds. Both leave the tests that have opened as they are.

use std::collections::BTreeMap;

use exams::fold;
use ops_api::programmes::planning::{CancelRound, MoveRound, NewSlot, RoundMove, RoundPlan};
use protocol::{ids::DistrictId, time::Instant};
use state::{
    State,
    rounds::{Round, RoundCommand, Times},
};

use super::{Key, find, plan::check_allowed, preview, propose, times};
use crate::{Caller, Handler, Service, ServiceError, blocking, machines::districts};

impl Handler for MoveRound {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (key, asked) = (find(&service, &self.programme, &self.round)?, self.body);
        if asked.days.is_empty() && asked.slots.is_empty() {
            return Err(ServiceError::bad_request(
                "give the new day, or a slot's new time",
            ));
        }
        let (named, now) = (districts::find_all(&service, &asked.districts)?, service.now());
        let (mut round, all) = service.centre.read(|state| {
            let round = state.uncancelled_round(key.0, key.1)?;
            let places: Vec<_> = if named.is_empty() {
                round.moved.keys().copied().map(Some).chain([None]).collect()
            } else {
                named.into_iter().map(Some).collect()
            };
            let each = places
                .into_iter()
                .map(|place| Ok((place, moved(state, round, place, &asked, now)?)));
            let all = each.collect::<Result<BTreeMap<_, _>, ServiceError>>()?;
            Ok::<_, ServiceError>((round.clone(), all))
        })?;
        round.move_to(&all);
        let (worker, revision) = (service.clone(), round.revision);
        let mut plan =
            blocking::run(move || preview::describe(&worker, key, &round, preview::gets_time)).await?;
        if plan.tests == 0 && plan.refusals.is_empty() {
            let why = "no test of the round is still to open there; hold it again for its absentees instead";
            plan.refusals.push(why.into());
        }
        let command = self.confirmed.then_some(RoundCommand::Move(key.0, key.1, all));
        carry_out(&service, &caller, (key, revision), command, plan).await
    }
}

impl Handler for CancelRound {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let key = find(&service, &self.programme, &self.round)?;
        let mut round = service
            .centre
            .read(|state| state.known_round(key.0, key.1).cloned())?;
        let was_cancelled = std::mem::replace(&mut round.is_cancelled, true);
        let (worker, revision) = (service.clone(), round.revision + 1);
        let describe = move || preview::describe(&worker, key, &round, |test| test.is_dropped);
        let mut plan = blocking::run(describe).await?;
        plan.is_done = was_cancelled;
        if plan.tests == 0 && plan.opened > 0 && !was_cancelled {
            let why = "all tests of the round have opened, and people may have begun them; cancel a single test on its page";
            plan.refusals.push(why.into());
        }
        let command = (self.confirmed && !was_cancelled).then_some(RoundCommand::Cancel(key.0, key.1));
        carry_out(&service, &caller, (key, revision), command, plan).await
    }
}

/// Proposes the command, if there is one, and waits until the round has `revision` here.
async fn carry_out(
    service: &Service,
    caller: &Caller,
    ((programme, id), revision): (Key, u32),
    command: Option<RoundCommand>,
    mut plan: RoundPlan,
) -> Result<RoundPlan, ServiceError> {
    if let Some(command) = command {
        check_allowed(&plan)?;
        propose(service, caller, command).await?;
        let is_applied = |state: &State| (state.round(programme, id)?.revision >= revision).then_some(());
        service.wait_until_applied(is_applied).await?;
        plan.is_done = true;
    }
    Ok(plan)
}

/// Returns the new times of a district, or with `None` of all districts that have none of their own.
fn moved(
    state: &State,
    round: &Round,
    place: Option<DistrictId>,
    asked: &RoundMove,
    now: Instant,
) -> Result<Times, ServiceError> {
    let (zone, mut own) = (state.zone(), round.clone());
    if let Some((_, times)) = place.and_then(|district| round.moved.get(&district)) {
        own.move_to(&[(None, times.clone())].into());
    }
    let mut slots = preview::slots_of(state, &own);
    for NewSlot { name, time } in &asked.slots {
        let slot = slots.iter_mut().find(|slot| fold(&slot.name) == fold(name));
        let slot = slot.ok_or_else(|| {
            let all: Vec<_> = round.slots.iter().map(|slot| slot.name.as_str()).collect();
            let (name, all) = (name.escape_debug(), all.join(", "));
            ServiceError::bad_request(format!("the round has no slot {name}; its slots are: {all}"))
        })?;
        slot.time.clone_from(time);
    }
    let before = own
        .slots
        .first()
        .map_or_default(|slot| times::days_of(zone, &slot.opens));
    let mut days = times::days(&asked.days, &before)?;
    if days.is_empty() && !times::count_from_now(&slots) {
        days = before;
    }
    let mut all = times::resolve(zone, &slots, &days, now)?;
    // Without new days, a slot that is not named keeps its instants, also when another now counts from now.
    for (opens, held) in all.iter_mut().zip(own.slots) {
        if asked.days.is_empty() && !asked.slots.iter().any(|one| fold(&one.name) == fold(&held.name)) {
            *opens = held.opens;
        }
    }
    Ok(all)
}

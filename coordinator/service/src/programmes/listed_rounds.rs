//! The rows that stand for programmes' rounds in the list of tests, so that nobody gets a round's 1,000 tests there.

use std::{cmp::Reverse, collections::BTreeSet};

use ops_api::access::examiners::{ListedRound, RoundName};
use protocol::{ids::DistrictId, time::Instant};
use state::{
    State, Terms,
    examiners::ExaminerId,
    programmes::Duty,
    rounds::{Round, RoundId},
};

use crate::{Caller, query::district_name};

/// The most rounds in the list. A programme's own list has the older ones.
const LISTED_MAX: usize = 10;

/// The most rounds that are searched for tests which the caller may see.
const SEARCHED_MAX: usize = 50;

/// Returns when a round's first slot opens.
pub(crate) fn first_start(round: &Round) -> Instant {
    let starts = round.slots.iter().flat_map(|slot| &slot.opens);
    starts.min().copied().unwrap_or_default()
}

/// Returns the newest rounds in which a test of the caller takes place in a district that `is_wanted`.
pub(crate) fn newest(
    state: &State,
    caller: &Caller,
    is_wanted: impl Fn(DistrictId) -> bool,
) -> Vec<ListedRound> {
    let mut all = Vec::new();
    for (programme, _) in state.programmes() {
        let person = caller
            .trainer()
            .or(caller.examiner())
            .filter(|id| *id != programme);
        let trainer = match person.map(|person| state.duty_in(programme, person)) {
            // An examiner's own token has none of her duties in programmes.
            Some(duty) if duty.is_none() || caller.is_owners_token() => continue,
            Some(Some(Duty::Trainer)) => person,
            Some(_) | None => None,
        };
        let newest = state.rounds(programme).rev().take(SEARCHED_MAX);
        all.extend(newest.map(|(id, round)| (Reverse((first_start(round), id)), programme, trainer)));
    }
    all.sort_unstable();
    let rows = all
        .into_iter()
        .take(SEARCHED_MAX)
        .filter_map(|(Reverse((_, id)), programme, trainer)| {
            let tests = state.tests_of_round(programme, id);
            let own = tests.filter(|exam| trainer.is_none_or(|trainer| state.trains(trainer, *exam)));
            let held: Vec<_> = own
                .filter_map(|exam| state.round_terms(exam))
                .filter(|terms| !terms.is_cancelled() && is_wanted(terms.district))
                .collect();
            let districts: BTreeSet<_> = held.iter().map(|terms| terms.district).collect();
            Some(ListedRound {
                name: name(state, programme, id)?,
                tests: held.len() as u32,
                districts: districts.into_iter().map(|id| district_name(state, id)).collect(),
                opens: held.iter().map(Terms::opens).min()?.0,
                ends: held.iter().map(Terms::ends).max()?.0,
            })
        });
    rows.take(LISTED_MAX).collect()
}

pub(crate) fn name(state: &State, programme: ExaminerId, id: RoundId) -> Option<RoundName> {
    Some(RoundName {
        programme: state.examiner_name(programme).to_owned(),
        programme_title: state.programme(programme)?.title.clone(),
        round: id.to_string(),
        title: state.round(programme, id)?.title.clone(),
    })
}

//! Describes what a request about a round would do, and what stands against it.

use std::collections::{BTreeMap, BTreeSet};

use exams::Stay;
use ops_api::programmes::planning::{NewSlot, RoundPlan, SlotStart};
use papers::plural::counted;
use protocol::{ids::CandidateId, time::Instant};
use state::{
    State,
    programme_lists::Group,
    rounds::{Round, Stage},
};

use super::{
    Key, placement, times,
    work::{Misfit, Wanted, Work},
};
use crate::{Service, exam_day::board_days, prepare::class_tests::is_served, query::district_name};

/// The most groups that are named as not fitting into a round.
const NAMED_MAX: usize = 5;
/// The maximum number of one round's tests. Making each reads the groups of all.
const TESTS_MAX: usize = 10_000;

/// Describes the tests of `round` for which `is_concerned` holds, and checks those that get a time. Blocks the thread.
pub(super) fn describe(
    service: &Service,
    key: Key,
    round: &Round,
    is_concerned: fn(&Wanted) -> bool,
) -> RoundPlan {
    let now = service.now();
    let (mut plan, starts) = service.centre.read(|state| {
        let work = Work::new(state, key, round, now);
        let tests: Vec<_> = work.tests.iter().filter(|test| is_concerned(test)).collect();
        let timed: Vec<_> = work.tests.iter().filter(|test| gets_time(test)).collect();
        let starts: BTreeSet<_> = timed
            .iter()
            .map(|test| (test.group.district, test.opens))
            .collect();
        let districts: BTreeSet<_> = starts.iter().map(|(district, _)| *district).collect();
        let unserved = districts
            .into_iter()
            .filter(|district| !is_served(state, *district));
        let places: Vec<_> = unserved.map(|district| district_name(state, district)).collect();
        let unserved = (!places.is_empty()).then(|| {
            let places = places.join(", ");
            format!("there is no exam server in {places}; ask an officer to add one before the round starts")
        });
        // A move is not refused for a batch that had no test before it either.
        let mut misfits = unplaced(state, round, &work.unplaced, now);
        let is_new = work.tests.iter().all(|test| test.exam.is_none());
        let left_out = if is_new {
            Vec::new()
        } else {
            std::mem::take(&mut misfits)
        };
        misfits.extend(unplaced(state, round, &work.unmoved, now));
        let plan = RoundPlan {
            opened: work.tests.iter().filter(|test| test.has_opened).count() as u32,
            warnings: unserved.into_iter().chain(left_out).collect(),
            refusals: [misfits, bounds(state, &work), clashes(state, key, round, &timed)].concat(),
            ..summary(state, key, round, &tests)
        };
        (plan, starts)
    });
    let taken: BTreeSet<_> = starts
        .into_iter()
        .flat_map(|(district, opens)| {
            let window = opens..opens.plus_ms(round.window_ms());
            board_days::warnings(service, district, window, round.is_unsupervised)
        })
        .collect();
    plan.warnings.extend(taken);
    plan
}

/// Whether a test is to be made or moved.
pub(super) fn gets_time(test: &Wanted) -> bool {
    test.exam.is_none() || test.is_moved
}

fn summary(state: &State, (_, id): Key, round: &Round, tests: &[&Wanted]) -> RoundPlan {
    let mut starts = BTreeMap::<_, SlotStart>::new();
    for test in tests {
        let start = starts
            .entry((test.opens, test.slot))
            .or_insert_with(|| SlotStart {
                slot: round
                    .slots
                    .get(usize::from(test.slot))
                    .map_or_default(|slot| slot.name.clone()),
                opens: test.opens.0,
                ..SlotStart::default()
            });
        start.tests += 1;
        start.people += if round.is_cancelled {
            &test.leaving
        } else {
            &test.people
        }
        .len() as u32;
    }
    let planned = round.slots.first().and_then(|slot| slot.opens.first());
    let last = starts.keys().map(|(opens, _)| opens).max().or(planned);
    RoundPlan {
        unsupervised_until: last
            .filter(|_| round.is_unsupervised)
            .map(|opens| opens.0 + round.window_ms()),
        round: id.to_string(),
        title: round.title.clone(),
        people: starts.values().map(|start| start.people).sum(),
        tests: tests.len() as u32,
        minutes: (round.duration_ms / 60_000) as u16,
        grace_minutes: (round.grace_ms / 60_000) as u16,
        slots: slots_of(state, round),
        starts: starts.into_values().collect(),
        ..RoundPlan::default()
    }
}

/// Returns a round's slots as a request would give them.
pub(super) fn slots_of(state: &State, round: &Round) -> Vec<NewSlot> {
    let each = round.slots.iter().map(|slot| NewSlot {
        name: slot.name.clone(),
        time: slot
            .opens
            .first()
            .map_or_default(|at| times::time_of_day(state.zone(), *at)),
    });
    each.collect()
}

/// Names a group, such as `Asha Patil's batch Morning in Pune`.
pub(super) fn label(state: &State, group: &Group) -> String {
    let trainer = group
        .trainer
        .map_or("the".into(), |one| format!("{}'s", state.examiner_name(one)));
    let batch = format!("batch {}", group.batch);
    format!(
        "{trainer} {} in {}",
        batch.trim_end(),
        district_name(state, group.district)
    )
}

/// Says which groups have no slot, and what would help.
pub(super) fn unplaced(state: &State, round: &Round, groups: &[Misfit], now: Instant) -> Vec<String> {
    let text = |(group, only): &Misfit| {
        let slots = (0..round.slots.len() as u8).filter(|slot| only.is_none_or(|only| only == *slot));
        let mut all = slots.flat_map(|slot| round.opens(group.district, slot));
        let name = only.and_then(|slot| round.slots.get(usize::from(slot)));
        let why = match (all.any(|opens| placement::is_in_time(round, *opens, now)), name) {
            (true, Some(slot)) => format!(
                "its trainer has another batch in the slot {} on each day; add a day",
                slot.name
            ),
            (true, None) => "its trainer has another batch in each slot; add a day or a slot".into(),
            (false, Some(slot)) => format!("the slot {} has passed; give a later day or time", slot.name),
            (false, None) => "all slots have passed; give a later day or time".into(),
        };
        format!("{} does not fit, because {why}", label(state, group))
    };
    let more = groups.len().saturating_sub(NAMED_MAX);
    let more = (more > 0).then(|| {
        format!(
            "{} not fit either",
            counted(more, "more batch does", "more batches do")
        )
    });
    groups.iter().take(NAMED_MAX).map(text).chain(more).collect()
}

fn bounds(state: &State, work: &Work) -> Vec<String> {
    let (mut tests, mut people) = (BTreeMap::new(), 0);
    for new in work.tests.iter().filter(|test| test.exam.is_none()) {
        *tests.entry(new.group.district).or_default() += 1;
        people += new.people.len();
    }
    match work.tests.len() {
        _ if tests.is_empty() => Vec::new(),
        ..=TESTS_MAX => state.bounds_hit_by(&tests, people),
        count => vec![format!(
            "the round needs {count} tests, and may have {TESTS_MAX}; form larger batches, or choose fewer districts"
        )],
    }
}

/// Names the other rounds in which people of `tests` sit at the same time. An unsupervised round clashes with none.
fn clashes(state: &State, (programme, id): Key, round: &Round, tests: &[&Wanted]) -> Vec<String> {
    let each = tests
        .iter()
        .flat_map(|test| test.people.iter().map(|one| (*one, test.opens)));
    let starts: BTreeMap<CandidateId, Instant> = each.collect();
    let stay = |person| {
        let (from, extra) = (*starts.get(&person)?, state.member(programme, person)?.extra_time);
        let extra_ms = i64::from(round.duration_ms) * i64::from(extra.permille(round.duration_ms)) / 1000;
        let until = from.plus_ms(round.window_ms() + extra_ms);
        Some(Stay { from, until })
    };
    let mut all = Vec::new();
    let others = state.rounds(programme).filter(|(other, _)| *other != id);
    for (other, _) in others.filter(|(_, one)| !(one.is_unsupervised || round.is_unsupervised)) {
        if state
            .round_progress(programme, other)
            .is_some_and(|noted| noted.stage == Stage::Over)
        {
            continue;
        }
        let (mut count, mut until) = (0, Instant(0));
        for exam in state.tests_of_round(programme, other) {
            let Some(terms) = state.round_terms(exam).filter(state::Terms::takes_place) else {
                continue;
            };
            for person in state.candidates_in(exam, None) {
                let extra = state
                    .registered(exam, person)
                    .map_or(0, |row| row.registration.extra_permille);
                let theirs = terms.shift().stay(extra);
                if stay(person).is_some_and(|own| own.overlaps(theirs)) {
                    (count, until) = (count + 1, until.max(theirs.until));
                }
            }
        }
        if count > 0 {
            all.push(format!(
                "{} round {other} at the same time, until {}; give another day or time",
                counted(count, "person has", "people have"),
                state.zone().format(until, "%-d %B, %H:%M")
            ));
        }
    }
    all
}

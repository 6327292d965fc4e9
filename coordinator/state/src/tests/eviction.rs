//! A coordinator that evicts does and says the same as one that never does.

use proptest::prelude::*;
use protocol::ids::GrantId;

use super::*;
use crate::{EvictedPrefix, Eviction, ReloadedAttempts};

/// After the exam of [`World::ready`].
const LATER: Instant = Instant(i64::MAX);

/// Brings a sitting back as a coordinator does: from the stored frames.
fn load(state: &mut State, frames: &[Frame]) {
    let mut reloaded = ReloadedAttempts::new(SITTING);
    for (log, end) in state.evicted_logs(SITTING) {
        let evicting = frames
            .iter()
            .filter(|frame| frame.log() == log && frame.last() <= end);
        evicting.for_each(|frame| reloaded.add(frame));
    }
    state.load_attempts(reloaded);
}

/// Applies a command as a coordinator does: what it speaks of is prefetched before.
fn apply(state: &mut State, stamped: &Stamped, frames: &[Frame]) -> Effects {
    for (log, (from, to)) in state.frames_to_prefetch(&stamped.command) {
        let wanted = frames
            .iter()
            .filter(|frame| frame.log() == log && frame.last() >= from);
        for frame in wanted.take_while(|frame| frame.first() <= to) {
            state.prefetch(frame);
        }
    }
    state.apply(stamped)
}

fn sat() -> (World, Vec<Frame>) {
    let mut world = World::ready();
    let frames = chain(
        log(1),
        &[
            vec![started(1), answered(1, 1, 1, 2)],
            vec![answered(1, 2, 2, 1)],
            vec![started(2)],
            vec![answered(2, 1, 1, 1)],
        ],
    );
    world.deliver(&[&frames[0], &frames[1], &frames[2]]);
    (world, frames)
}

#[test]
fn what_is_evicted_is_loaded_whole_with_what_came_since() {
    let (mut world, frames) = sat();
    let loaded = world.state.clone();
    assert!(
        world.state.evict(Instant(0), |_| false).sittings.is_empty(),
        "it is not over"
    );
    assert!(
        world.state.evict(LATER, |_| true).sittings.is_empty(),
        "somebody reads it"
    );
    let eviction = world.state.evict(LATER, |_| false);
    assert_eq!(eviction.sittings, [SITTING]);
    assert!(world.state.attempts_of(SITTING).is_none());
    assert!(world.state.reconcile(SITTING).is_none());
    assert!(world.state.logs_of_sitting(SITTING).any(|of| of == log(1)));
    assert_eq!(world.state.logs_of_sitting(SittingId(99)).count(), 0);
    assert_eq!(world.state.log_counts(&log(1)), loaded.log_counts(&log(1)));
    assert_eq!(
        world.state.rows().collect::<Vec<_>>(),
        loaded.rows().collect::<Vec<_>>()
    );

    world.deliver(&[&frames[3]]);
    assert!(
        world.state.attempts_of(SITTING).is_none(),
        "a part is not the whole"
    );
    load(&mut world.state, &frames);
    let mut never = State::new();
    for stamped in &world.history {
        drop(never.apply(stamped));
    }
    assert_eq!(merged(&world.state), merged(&never));
    assert_eq!(world.state.reconcile(SITTING), never.reconcile(SITTING));
    assert_eq!(world.state.check(), Vec::<String>::new());
}

#[test]
fn a_running_exam_tells_duplicates_from_forks_without_old_marks() {
    let (mut world, frames) = sat();
    let (mut trimmed, before) = (world.state.clone(), world.history.len());
    let mut whole = trimmed.clone();
    trimmed.evict_marks();
    assert!(trimmed.is_evicted_at(&log(1), frames[1].last()) && !trimmed.has_marks_to_evict());
    world.deliver(&[&frames[0], &frames[1], &frames[2], &frames[3]]);
    world.deliver(&[&chain(log(1), &[vec![started(1), answered(1, 1, 1, 3)]])[0]]);
    for stamped in &world.history[before..] {
        assert_eq!(apply(&mut trimmed, stamped, &frames), whole.apply(stamped));
    }
    assert_eq!(trimmed.log_counts(&log(1)), whole.log_counts(&log(1)));
    assert_eq!(
        trimmed.evict(LATER, |_| false).logs,
        whole.evict(LATER, |_| false).logs
    );
}

#[test]
fn a_start_goes_on_after_what_is_evicted() {
    let (mut world, frames) = sat();
    let Eviction { logs, notes, .. } = world.state.evict(LATER, |_| false);
    world.deliver(&[&frames[3]]);
    let mut restored = State::restore(world.disk.clone()).unwrap();
    restored.note(notes);
    assert!(
        restored.refold(logs.clone(), [&frames[2]]).is_err(),
        "it is evicted"
    );
    restored.refold(logs, [&frames[3]]).unwrap();
    assert_eq!(restored, world.state);
    assert_eq!(restored.unfolded(), []);
}

/// A late answer to an old exam stands in a log of today, which is read first, and the exam's own log is evicted.
#[test]
fn a_start_keeps_what_other_logs_have_of_an_exam_that_is_evicted() {
    let mut world = World::ready();
    let today = chain(log(1), &[vec![answered(1, 3, 9, 1)]]);
    let own = chain(log(2), &[vec![started(1), answered(1, 1, 1, 2)]]);
    world.deliver(&[&today[0], &own[0]]);
    let mut restored = State::restore(world.disk.clone()).unwrap();
    let mut evicted = EvictedPrefix::default();
    assert!(evicted.add(&own[0], |_| true));
    restored.refold([(log(2), evicted)], &today).unwrap();
    load(&mut restored, &own);
    assert_eq!(merged(&restored), merged(&world.state));
    assert_eq!(restored.check(), Vec::<String>::new());
}

#[test]
fn notes_of_no_candidate_stay() {
    let (mut world, _) = sat();
    let event = Event::Incident {
        id: GrantId(3),
        note: "a paper was opened".into(),
    };
    let note = Record {
        attempt: AttemptKey::OF_NO_CANDIDATE,
        ..record(0, 1, event)
    };
    let frames = chain(log(2), &[vec![note]]);
    world.deliver(&[&frames[0]]);
    let eviction = world.state.evict(LATER, |_| false);
    assert_eq!(eviction.logs.len(), 2);
    assert_eq!(eviction.notes.len(), 1);
    assert_eq!(world.state.notes(), eviction.notes);
}

#[test]
fn a_log_with_records_of_a_newer_program_is_not_evicted() {
    let mut world = World::ready();
    let known = &chain(log(1), &[vec![answered(1, 1, 1, 1)]])[0];
    let unknown = &of_a_newer_program(known);
    world.deliver(&[unknown]);
    let begun = &chain(log(2), &[vec![started(1)]])[0];
    world.deliver(&[begun]);
    let eviction = world.state.evict(LATER, |_| false);
    assert_eq!(eviction.logs.len(), 1, "{eviction:?}");
    assert!(EvictedPrefix::default().add(known, |_| true));
    assert!(!EvictedPrefix::default().add(known, |_| false));
    assert!(!EvictedPrefix::default().add(unknown, |_| true));
}

#[derive(Debug, Clone)]
enum Step {
    Deliver(usize, usize),
    Forge(usize),
    Evict,
    Load,
}

proptest! {
    #[test]
    fn nothing_that_is_agreed_on_depends_on_what_is_evicted(
        steps in prop::collection::vec(prop_oneof![
            (0..12usize, 1..4usize).prop_map(|(from, count)| Step::Deliver(from, count)),
            (0..12usize).prop_map(Step::Forge),
            Just(Step::Evict),
            Just(Step::Load),
        ], 1..24)
    ) {
        let records = |option: u8| -> Vec<Vec<Record>> {
            (1..=12u16).map(|item| vec![answered(1 + u32::from(item % 2), item, u32::from(item), option)]).collect()
        };
        let (frames, forged) = (chain(log(1), &records(1)), chain(log(1), &records(2)));
        let mut evicting = World::ready().state;
        let mut never = evicting.clone();
        let mut stored: Vec<Frame> = Vec::new();
        for (at, step) in steps.into_iter().enumerate() {
            let given = match step {
                Step::Deliver(from, count) => &frames[from..frames.len().min(from + count)],
                Step::Forge(at) => &forged[at..=at],
                Step::Evict => {
                    drop(evicting.evict(LATER, |_| false));
                    continue;
                }
                Step::Load => {
                    load(&mut evicting, &stored);
                    continue;
                }
            };
            let stamped = Stamped {
                at: Instant(at as i64),
                by: "test".into(),
                command: Command::Frames { frames: given.iter().map(|frame| frame.bytes().clone()).collect() },
            };
            let expected = never.apply(&stamped);
            prop_assert_eq!(apply(&mut evicting, &stamped, &stored), expected.clone());
            stored.extend(expected.frames);
        }
        load(&mut evicting, &stored);
        prop_assert_eq!(merged(&evicting), merged(&never));
    }
}

//! A coordinator that lets things rest does and says the same as one that never does.

use proptest::prelude::*;
use protocol::ids::GrantId;

use super::*;
use crate::{Recalled, Rest, Rested};

/// After the exam of [`World::ready`].
const LATER: Instant = Instant(i64::MAX);

/// Brings a sitting back as a coordinator does: from the stored frames.
fn wake(state: &mut State, frames: &[Frame]) {
    let mut recalled = Recalled::new(SITTING);
    for (log, end) in state.rests_in(SITTING) {
        let resting = frames
            .iter()
            .filter(|frame| frame.log() == log && frame.last() <= end);
        resting.for_each(|frame| recalled.add(frame));
    }
    state.wake(recalled);
}

/// Applies a command as a coordinator does: what it speaks of is recalled before.
fn apply(state: &mut State, stamped: &Stamped, frames: &[Frame]) -> Effects {
    for (log, (from, to)) in state.to_recall(&stamped.command) {
        let wanted = frames
            .iter()
            .filter(|frame| frame.log() == log && frame.last() >= from);
        for frame in wanted.take_while(|frame| frame.first() <= to) {
            state.recall(frame);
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
fn what_rests_comes_back_whole_with_what_came_since() {
    let (mut world, frames) = sat();
    let awake = world.state.clone();
    assert!(
        world.state.rest(Instant(0), |_| false).sittings.is_empty(),
        "it is not over"
    );
    assert!(
        world.state.rest(LATER, |_| true).sittings.is_empty(),
        "somebody reads it"
    );
    let rest = world.state.rest(LATER, |_| false);
    assert_eq!(rest.sittings, [SITTING]);
    assert!(world.state.attempts_of(SITTING).is_none());
    assert!(world.state.reconcile(SITTING).is_none());
    assert_eq!(world.state.log_counts(&log(1)), awake.log_counts(&log(1)));
    assert_eq!(
        world.state.rows().collect::<Vec<_>>(),
        awake.rows().collect::<Vec<_>>()
    );

    world.deliver(&[&frames[3]]);
    assert!(
        world.state.attempts_of(SITTING).is_none(),
        "a part is not the whole"
    );
    wake(&mut world.state, &frames);
    let mut never = State::new();
    for stamped in &world.history {
        drop(never.apply(stamped));
    }
    assert_eq!(merged(&world.state), merged(&never));
    assert_eq!(world.state.reconcile(SITTING), never.reconcile(SITTING));
    assert_eq!(world.state.check(), Vec::<String>::new());
}

#[test]
fn a_start_goes_on_after_what_rests() {
    let (mut world, frames) = sat();
    let Rest { logs, notes, .. } = world.state.rest(LATER, |_| false);
    world.deliver(&[&frames[3]]);
    let mut restored = State::restore(world.disk.clone()).unwrap();
    restored.note(notes);
    for (log, rested) in logs {
        restored.go_on_after(log, rested);
    }
    assert!(restored.refold(&frames[2]).is_err(), "it rests");
    restored.refold(&frames[3]).unwrap();
    assert_eq!(restored, world.state);
    assert_eq!(restored.unfolded(), []);
}

/// A late answer to an old exam stands in a log of today, which is read first, and the exam's own log rests.
#[test]
fn a_start_keeps_what_other_logs_have_of_an_exam_that_rests() {
    let mut world = World::ready();
    let today = chain(log(1), &[vec![answered(1, 3, 9, 1)]]);
    let own = chain(log(2), &[vec![started(1), answered(1, 1, 1, 2)]]);
    world.deliver(&[&today[0], &own[0]]);
    let mut restored = State::restore(world.disk.clone()).unwrap();
    restored.refold(&today[0]).unwrap();
    let mut rested = Rested::default();
    assert!(rested.add(&own[0], |_| true));
    restored.go_on_after(log(2), rested);
    wake(&mut restored, &own);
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
    let rest = world.state.rest(LATER, |_| false);
    assert_eq!(rest.logs.len(), 2);
    assert_eq!(rest.notes.len(), 1);
    assert_eq!(world.state.notes(), &rest.notes);
}

#[test]
fn a_log_with_records_of_a_newer_program_does_not_rest() {
    let mut world = World::ready();
    let known = &chain(log(1), &[vec![answered(1, 1, 1, 1)]])[0];
    let unknown = &of_a_newer_program(known);
    world.deliver(&[unknown]);
    let begun = &chain(log(2), &[vec![started(1)]])[0];
    world.deliver(&[begun]);
    let rest = world.state.rest(LATER, |_| false);
    assert_eq!(rest.logs.len(), 1, "{rest:?}");
    assert!(Rested::default().add(known, |_| true));
    assert!(!Rested::default().add(known, |_| false));
    assert!(!Rested::default().add(unknown, |_| true));
}

#[derive(Debug, Clone)]
enum Step {
    Deliver(usize, usize),
    Forge(usize),
    Rest,
    Wake,
}

proptest! {
    #[test]
    fn nothing_that_is_agreed_on_depends_on_what_rests(
        steps in prop::collection::vec(prop_oneof![
            (0..12usize, 1..4usize).prop_map(|(from, count)| Step::Deliver(from, count)),
            (0..12usize).prop_map(Step::Forge),
            Just(Step::Rest),
            Just(Step::Wake),
        ], 1..24)
    ) {
        let records = |option: u8| -> Vec<Vec<Record>> {
            (1..=12u16).map(|item| vec![answered(1 + u32::from(item % 2), item, u32::from(item), option)]).collect()
        };
        let (frames, forged) = (chain(log(1), &records(1)), chain(log(1), &records(2)));
        let mut resting = World::ready().state;
        let mut never = resting.clone();
        let mut stored: Vec<Frame> = Vec::new();
        for (at, step) in steps.into_iter().enumerate() {
            let given = match step {
                Step::Deliver(from, count) => &frames[from..frames.len().min(from + count)],
                Step::Forge(at) => &forged[at..=at],
                Step::Rest => {
                    drop(resting.rest(LATER, |_| false));
                    continue;
                }
                Step::Wake => {
                    wake(&mut resting, &stored);
                    continue;
                }
            };
            let stamped = Stamped {
                at: Instant(at as i64),
                by: "test".into(),
                command: Command::Frames { frames: given.iter().map(|frame| frame.bytes().clone()).collect() },
            };
            let expected = never.apply(&stamped);
            prop_assert_eq!(apply(&mut resting, &stamped, &stored), expected.clone());
            stored.extend(expected.frames);
        }
        wake(&mut resting, &stored);
        prop_assert_eq!(merged(&resting), merged(&never));
    }
}

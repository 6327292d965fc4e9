//! The tallies against a count from scratch, through evictions, restarts and snapshots.

use proptest::prelude::*;
use protocol::{
    hall::{Act, Entry, EntryId},
    ids::GrantId,
};

use super::*;
use crate::{EvictedPrefix, EvictedTally, ReloadedAttempts, Stages};

const CANDIDATES: u32 = 6;

#[derive(Debug, Clone)]
enum Step {
    Deliver(u32, Record),
    Evict,
    Load,
    Restart,
    /// A coordinator that gets the rows and the frames, and has stored nothing of its own.
    Snapshot,
}

/// A coordinator with what it has stored of its evictions.
struct Coordinator {
    world: World,
    logs: BTreeMap<u32, Vec<Vec<Record>>>,
    prefixes: BTreeMap<LogId, EvictedPrefix>,
    tally: Option<EvictedTally>,
}

fn mark(is_present: bool, at: i64) -> Event {
    let entry = Entry {
        at: Instant(at),
        by: "Asha".into(),
        act: if is_present { Act::Present } else { Act::Absent },
    };
    entry.event(EntryId([
        at.to_le_bytes()[0],
        at.to_le_bytes()[2],
        0,
        0,
        0,
        u8::from(is_present),
    ]))
}

fn any_step() -> impl Strategy<Value = Step> {
    let any_record = (1..=CANDIDATES, 0..6i64, 0..9u8).prop_map(|(who, minute, kind)| {
        let at = minute * 61_000;
        let hand_in = |by| {
            Event::Submitted(Submission {
                id: [minute as u8 * 16 + kind; 16],
                by,
                digest: Hash::ZERO,
                answered: 0,
            })
        };
        let event = match kind {
            0 => Event::SignedIn { device: DeviceTag(9) },
            1 | 2 => started(who).event,
            3 => answered(who, 1, 1, 1).event,
            4 => hand_in(SubmittedBy::Candidate),
            5 => hand_in(SubmittedBy::Deadline),
            6 => Event::Reopened {
                id: GrantId(100 + minute as u64),
            },
            7 => Event::Extended {
                id: GrantId(200 + minute as u64),
                extra_ms: 100_000,
            },
            _ => mark(minute % 2 == 0, at),
        };
        record(who, at, event)
    });
    prop_oneof![
        12 => (1..=2u32, any_record).prop_map(|(node, record)| Step::Deliver(node, record)),
        2 => Just(Step::Evict),
        1 => Just(Step::Load),
        2 => Just(Step::Restart),
        1 => Just(Step::Snapshot),
    ]
}

impl Coordinator {
    fn take(&mut self, step: Step) {
        match step {
            Step::Deliver(node, record) => {
                let own = self.logs.entry(node).or_default();
                own.push(vec![record]);
                self.world.deliver(&[&chain(log(node), own).pop().unwrap()]);
            }
            Step::Evict => {
                let mut eviction = self.world.state.evict(Instant(i64::MAX), |_| false);
                self.prefixes.extend(eviction.logs);
                self.tally = eviction.tallies.pop().or(self.tally.take());
            }
            Step::Load => self.load(),
            Step::Restart => self.restart(),
            Step::Snapshot => {
                (self.prefixes, self.tally) = Default::default();
                for frame in &self.world.frames {
                    self.prefixes.entry(frame.log()).or_default().add(frame, |_| true);
                }
                self.restart();
            }
        }
    }

    fn load(&mut self) {
        let mut reloaded = ReloadedAttempts::new(SITTING);
        for (log, end) in self.world.state.evicted_logs(SITTING) {
            let evicted = self
                .world
                .frames
                .iter()
                .filter(|frame| frame.log() == log && frame.last() <= end);
            evicted.for_each(|frame| reloaded.add(frame));
        }
        self.world.state.load_attempts(reloaded);
    }

    fn restart(&mut self) {
        let mut state = State::restore(self.world.disk.clone()).unwrap();
        let frames = self.world.frames.iter().filter(|frame| {
            let prefix = self.prefixes.get(&frame.log());
            prefix.is_none_or(|prefix| prefix.end.sequence < frame.last())
        });
        state.refold(self.prefixes.clone(), frames).unwrap();
        if let Some(tally) = &self.tally {
            let stored = protocol::codec::encode_large(tally).unwrap();
            state.resume_tallies([protocol::codec::decode_large(&stored).unwrap()]);
        }
        self.world.state = state;
    }
}

type Counts = (Stages, BTreeMap<i64, [u32; 2]>, Option<[Instant; 2]>);

fn kept(state: &State) -> Counts {
    let (mut minutes, mut deadlines) = (BTreeMap::<_, [u32; 2]>::new(), Vec::new());
    for (_, tally) in state.node_tallies(SITTING) {
        deadlines.extend(tally.deadlines_after(Instant(0)).into_iter().flatten());
        for (minute, [began, handed_in]) in &tally.minutes {
            let sum = minutes.entry(*minute).or_default();
            *sum = [sum[0] + began, sum[1] + handed_in];
        }
    }
    (state.stages(SITTING), minutes, first_and_last(&deadlines))
}

/// Uses only the merge's rules, and none of the state's summaries.
fn from_scratch(logs: &BTreeMap<u32, Vec<Vec<Record>>>) -> Counts {
    let mut attempts = BTreeMap::<u32, MergedAttempt>::new();
    for record in logs.values().flatten().flatten() {
        attempts
            .entry(record.attempt.candidate.0)
            .or_default()
            .apply(record);
    }
    let (mut stages, mut minutes, mut deadlines) =
        (Stages::default(), BTreeMap::<_, [u32; 2]>::new(), Vec::new());
    for (id, attempt) in attempts {
        let is_present = protocol::hall::is_present(&Entry::all_of(&attempt));
        stages.signed_in.extend(attempt.signed_in.map(|_| id));
        stages.present.extend((is_present == Some(true)).then_some(id));
        stages.absent.extend((is_present == Some(false)).then_some(id));
        let Some(start) = attempt.started else { continue };
        stages.begun.insert(id);
        minutes.entry(start.at.0 / 60_000 * 60_000).or_default()[0] += 1;
        let Some(submitted) = attempt.submission() else {
            deadlines.extend(attempt.deadline());
            continue;
        };
        stages.handed_in.insert(id);
        stages
            .handed_in_by_person
            .extend((submitted.submission.by != SubmittedBy::Deadline).then_some(id));
        minutes.entry(submitted.at.0 / 60_000 * 60_000).or_default()[1] += 1;
    }
    (stages, minutes, first_and_last(&deadlines))
}

fn first_and_last(all: &[Instant]) -> Option<[Instant; 2]> {
    Some([*all.iter().min()?, *all.iter().max()?])
}

fn coordinator() -> Coordinator {
    Coordinator {
        world: World::ready(),
        logs: BTreeMap::new(),
        prefixes: BTreeMap::new(),
        tally: None,
    }
}

proptest! {
    #[test]
    fn a_tally_is_the_count_from_scratch_or_says_that_it_needs_loading(steps in prop::collection::vec(any_step(), 0..60)) {
        let mut coordinator = coordinator();
        for step in steps.into_iter().chain([Step::Load]) {
            let is_loaded = matches!(step, Step::Load);
            coordinator.take(step);
            let is_exact = coordinator.world.state.to_recount(SITTING).next().is_none();
            prop_assert!(is_exact || !is_loaded);
            if is_exact {
                prop_assert_eq!(kept(&coordinator.world.state), from_scratch(&coordinator.logs));
            }
        }
    }
}

#[test]
fn a_tally_outlives_an_eviction_a_restart_and_late_attempts_without_loading() {
    let mut coordinator = coordinator();
    let (own, late) = (Step::Deliver(1, started(1)), Step::Deliver(2, started(2)));
    for step in [
        own,
        Step::Deliver(1, submitted(1, Hash::ZERO)),
        Step::Evict,
        Step::Restart,
        late,
        Step::Restart,
    ] {
        coordinator.take(step);
    }
    let state = &coordinator.world.state;
    assert!(state.attempts_of(SITTING).is_none() && state.to_recount(SITTING).next().is_none());
    let stages = state.stages(SITTING);
    assert_eq!((stages.begun.len(), stages.handed_in.len()), (2, 1));
}

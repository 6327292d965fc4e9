//! No sequence of requests gives a total that depends on an answer which can still be changed.
//!
//! Two nodes decide by their real rules, and copy and deliver their logs with any lag. The centre merges the records and
//! chooses the final hand-in by the functions that its state calls, and may be restored from a backup.

use std::collections::BTreeMap;

use proptest::prelude::*;
use protocol::{
    epoch::Epoch,
    ids::{GrantId, Incarnation, ItemNo, LogId, NodeId},
    merge::{LatePolicy, MergedAttempt, PackedItems},
    record::{Event, Record, SubmissionId},
    response::Response,
    time::{Instant, When},
    total::{self, FinalHandIn},
};

use super::{super::*, bench::*};

const NODES: [NodeId; 2] = [HERE, THERE];

type Responses = Vec<(ItemNo, Response)>;

/// What happens at one node. A `usize` chooses a device, or one of the stays that any node has given out.
#[derive(Debug, Clone, Copy)]
enum Step {
    Start(usize),
    /// A stay sends an item, a sequence number, and an option or a clearing. An answers file does the same.
    Answer(usize, u16, u32, Option<u8>),
    /// A stay hands in under a submission id of its own choice.
    HandIn(usize, u8),
    StaffHandIn,
    /// The time moves on by these minutes, and the node ends an expired attempt.
    Wait(i64),
    MoreTime,
    Reopen,
    /// The node copies this many more records of the other node.
    Copy(usize),
    /// The centre receives this many more records of the node.
    Deliver(usize),
    AskTotal,
    Backup,
    Restore,
}

#[derive(Clone, Default)]
struct Centre {
    items: PackedItems,
    remainder: MergedAttempt,
    delivered: [usize; 2],
    hand_in: Option<FinalHandIn>,
    was_restored: bool,
}

struct World {
    nodes: [Bench; 2],
    logs: [Vec<Record>; 2],
    copied: [usize; 2],
    /// How far the second node's clock is ahead.
    skew_ms: i64,
    now: Instant,
    stays: Vec<Epoch>,
    centre: Centre,
    backup: Centre,
    /// The responses that each own hand-in's receipt covers.
    receipts: BTreeMap<SubmissionId, Responses>,
    /// The responses from which each total was computed.
    totals: Vec<Responses>,
}

fn responses(attempt: &MergedAttempt, policy: LatePolicy) -> Responses {
    let all = attempt.responses(policy);
    all.map(|(item, response)| (item, response.clone())).collect()
}

fn is_disputed(attempt: &MergedAttempt) -> bool {
    let mut in_time = attempt.items.values().flat_map(|item| &item.in_time);
    in_time.any(|register| register.versions.len() > 1)
}

impl Centre {
    fn sheet(&self) -> Option<MergedAttempt> {
        let attempt = self.items.unpack(&self.remainder);
        attempt.as_handed_in(self.hand_in?.hand_in)
    }
}

impl World {
    /// Begins an attempt at the first node.
    fn new(skew_ms: i64) -> Self {
        let mut world = Self {
            nodes: [Bench::new(), Bench::new()],
            logs: Default::default(),
            copied: [0; 2],
            skew_ms,
            now: OPENS.plus_ms(HOUR_MS),
            stays: Vec::new(),
            centre: Centre::default(),
            backup: Centre::default(),
            receipts: BTreeMap::new(),
            totals: Vec::new(),
        };
        world.run(0, Step::Start(0));
        world
    }

    fn run(&mut self, node: usize, step: Step) {
        self.now = self.now.plus_ms(1_000);
        let at = self.now.plus_ms(if node == 0 { 0 } else { self.skew_ms });
        let events = self.decide(node, step, at);
        let when = When {
            at,
            elapsed_ms: 0,
            error_ms: 0,
        };
        let attempt = self.nodes[node].state.key;
        let records = events
            .iter()
            .cloned()
            .map(|event| Record { when, attempt, event });
        self.logs[node].extend(records);
        self.nodes[node].apply(events, NODES[node], at);
        let known = self.nodes[node].state.merged.epoch();
        let new = known.filter(|epoch| !self.stays.contains(epoch));
        self.stays.extend(new);
    }

    fn decide(&mut self, node: usize, step: Step, at: Instant) -> Vec<Event> {
        let (bench, serial) = (&self.nodes[node], self.now.0.unsigned_abs());
        let stay = |index: usize| self.stays[self.stays.len() - 1 - index % self.stays.len()];
        match step {
            Step::Start(device) => {
                let started = bench.start([PHONE, TABLET][device], NODES[node], Elsewhere::Move, at);
                return started.unwrap_or_default();
            }
            Step::Answer(index, item, seq, option) => {
                let mut request = choose(item, seq, option.unwrap_or_default());
                request.response = option.and(request.response);
                let mut sender = sender(stay(index));
                sender.is_unsupervised = true;
                return bench.decide_for(&sender, &[request], at).events;
            }
            Step::HandIn(index, chosen) => {
                let epoch = stay(index);
                return self.hand_in(node, epoch, chosen, at);
            }
            Step::StaffHandIn => {
                let id = u128::from(serial).to_be_bytes();
                return decide_staff_submit(&bench.state, id, at).unwrap_or_default();
            }
            Step::Wait(minutes) => {
                self.now = self.now.plus_ms(minutes * 60_000);
                return decide_expiry(&bench.state, at).into_iter().collect();
            }
            Step::MoreTime => {
                let (id, extra_ms) = (GrantId(serial), 600_000);
                return vec![Event::Extended { id, extra_ms }];
            }
            Step::Reopen if bench.state.merged.has_own_hand_in() => {}
            Step::Reopen => {
                return decide_reopening(&bench.state, 600_000, GrantId(serial), at).unwrap_or_default();
            }
            Step::Copy(count) => self.copy(node, count),
            Step::Deliver(count) => self.deliver(node, count),
            Step::AskTotal => return self.ask_total().into_iter().collect(),
            Step::Backup => self.backup = self.centre.clone(),
            Step::Restore => {
                self.centre = self.backup.clone();
                self.centre.was_restored = true;
            }
        }
        Vec::new()
    }

    fn hand_in(&mut self, node: usize, epoch: Epoch, chosen: u8, at: Instant) -> Vec<Event> {
        let state = &self.nodes[node].state;
        let log = LogId {
            node: NODES[node],
            incarnation: Incarnation(1),
        };
        let (id, attempt) = (total::submission_id([chosen; 16], log), state.unpack());
        let digest = attempt.digest(LatePolicy::InTimeOnly);
        match decide_submit(state, SubmitRequest { id, digest, epoch }, at) {
            Ok(SubmitOutcome::Record(events)) => {
                self.receipts
                    .insert(id, responses(&attempt, LatePolicy::InTimeOnly));
                events
            }
            _ => Vec::new(),
        }
    }

    fn copy(&mut self, node: usize, count: usize) {
        for record in self.logs[1 - node].iter().skip(self.copied[node]).take(count) {
            self.nodes[node].apply(vec![record.event.clone()], NODES[1 - node], record.when.at);
            self.copied[node] += 1;
        }
    }

    fn deliver(&mut self, node: usize, count: usize) {
        let centre = &mut self.centre;
        for record in self.logs[node].iter().skip(centre.delivered[node]).take(count) {
            centre.items.apply(&mut centre.remainder, record);
            let new = FinalHandIn::named_by(record);
            let new = new.filter(|new| new.replaces(centre.hand_in, centre.was_restored));
            centre.hand_in = new.or(centre.hand_in);
            centre.delivered[node] += 1;
        }
    }

    /// Returns the note that the asking node logs, if it gets a total.
    fn ask_total(&mut self) -> Option<Event> {
        let centre = &self.centre;
        let hand_in = centre
            .hand_in
            .filter(|one| one.may_be_scored(centre.was_restored))?
            .hand_in;
        let draft = centre.sheet().filter(|draft| !is_disputed(draft))?;
        let scored = responses(&draft, LatePolicy::InTimeOnly);
        assert_eq!(
            scored, self.receipts[&hand_in.submission],
            "a total is that of a receipt"
        );
        self.totals.push(scored);
        Some(total::shown_note(hand_in))
    }

    /// Delivers everything, and compares each total with the final sheet.
    fn close(&mut self, first: usize) {
        for node in [first, 1 - first] {
            self.deliver(node, usize::MAX);
        }
        assert_eq!(self.centre.sheet().is_some(), !self.receipts.is_empty());
        for scored in &self.totals {
            let sheet = self.centre.sheet().unwrap();
            assert!(!is_disputed(&sheet));
            assert_eq!(*scored, responses(&sheet, LatePolicy::InTimeOnly));
            // The examiner can count only what was answered before the hand-in.
            let handed_in = sheet.submission().unwrap().at;
            for item in sheet.items.values().filter(|item| item.latest != item.in_time) {
                let mut versions = item.latest.iter().flat_map(|register| &register.versions);
                assert!(versions.any(|version| version.at <= handed_in));
            }
        }
    }
}

fn any_step() -> impl Strategy<Value = Step> {
    let answer = (0..3_usize, 1..3_u16, 1..6_u32, prop::option::of(1..4_u8));
    let rare = vec![
        Step::StaffHandIn,
        Step::MoreTime,
        Step::Reopen,
        Step::Backup,
        Step::Restore,
    ];
    prop_oneof![
        3 => (0..2_usize).prop_map(Step::Start),
        10 => answer.prop_map(|(stay, item, seq, option)| Step::Answer(stay, item, seq, option)),
        3 => (0..2_usize, 0..2_u8).prop_map(|(stay, id)| Step::HandIn(stay, id)),
        1 => (0..40_i64).prop_map(Step::Wait),
        1 => (1..8_usize).prop_map(Step::Copy),
        5 => (1..20_usize).prop_map(Step::Deliver),
        4 => Just(Step::AskTotal),
        2 => prop::sample::select(rare),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    #[test]
    fn every_total_is_that_of_the_final_sheet(
        steps in prop::collection::vec((0..2_usize, any_step()), 10..80),
        skew_ms in -60_000..60_000_i64,
        first in 0..2_usize,
    ) {
        let mut world = World::new(skew_ms);
        for (node, step) in steps {
            world.run(node, step);
        }
        world.close(first);
    }
}

/// The second node's clock is behind, so by the clocks the hand-in that follows the total is the earlier one.
#[test]
fn a_second_hand_in_at_a_cut_off_node_does_not_count_even_after_a_restore() {
    let mut world = World::new(-60_000);
    for (node, step) in [
        (1, Step::Copy(9)),
        (0, Step::Answer(0, 1, 1, Some(1))),
        (0, Step::HandIn(0, 0)),
        (0, Step::Deliver(9)),
        (0, Step::AskTotal),
        (1, Step::Answer(0, 1, 2, Some(2))),
        (1, Step::HandIn(0, 0)),
        (0, Step::Restore),
        (1, Step::Deliver(9)),
        (1, Step::AskTotal),
    ] {
        world.run(node, step);
    }
    assert_eq!((world.receipts.len(), world.totals.len()), (2, 1));
    world.close(1);
}

//! An attempt fed with records as a log would hold them.

use protocol::{
    epoch::{Epoch, Stays},
    hash::Hash,
    ids::{
        AttemptKey, CandidateId, DeviceTag, DistrictId, Incarnation, ItemNo, LogId, NodeId, OptionId,
        PaperId, PaperRef, PaperVersion, ResponseSeq, Sequence, SittingId,
    },
    outline::{ItemOutline, Outline, ResponseKind},
    record::{Event, Record},
    response::Response,
    sitting::Sitting,
    time::{Instant, When},
    token::AttemptClaim,
};

use super::super::*;
use crate::attempts::state::{AttemptState, RecordPosition};

pub(super) const HERE: NodeId = NodeId(1);
pub(super) const THERE: NodeId = NodeId(2);
pub(super) const PHONE: DeviceTag = DeviceTag(11);
pub(super) const TABLET: DeviceTag = DeviceTag(22);
pub(super) const OPENS: Instant = Instant(1_000_000);
pub(super) const HOUR_MS: i64 = 3_600_000;

pub(super) fn sitting() -> Sitting {
    Sitting {
        id: SittingId(1),
        title: "Morning".into(),
        paper: PaperRef {
            paper: PaperId(1),
            version: PaperVersion(1),
        },
        opens: OPENS,
        closes: OPENS.plus_ms(3 * HOUR_MS),
        duration_ms: HOUR_MS as u32,
        districts: vec![DistrictId(1)],
        batch: String::new(),
        order_secret: Hash::ZERO,
    }
}

pub(super) fn outline() -> Outline {
    let items = (1..=3).map(|no| {
        let kind = if no == 3 {
            ResponseKind::Number
        } else {
            ResponseKind::Choice { options: 4 }
        };
        (ItemNo(no), ItemOutline { no: ItemNo(no), kind })
    });
    Outline {
        paper: sitting().paper,
        items: items.collect(),
    }
}

/// An attempt and the log it grows from.
pub(super) struct Bench {
    pub(super) state: AttemptState,
    pub(super) sequence: u64,
}

impl Bench {
    pub(super) fn new() -> Self {
        let key = AttemptKey {
            sitting: SittingId(1),
            candidate: CandidateId(5),
        };
        Self {
            state: AttemptState::new(key),
            sequence: 0,
        }
    }

    pub(super) fn started() -> Self {
        let mut bench = Self::new();
        let events = bench.start(PHONE, HERE, Elsewhere::Refuse, OPENS).unwrap();
        bench.apply(events, HERE, OPENS);
        bench
    }

    pub(super) fn apply(&mut self, events: Vec<Event>, node: NodeId, at: Instant) {
        for event in events {
            self.sequence += 1;
            let when = When {
                at,
                elapsed_ms: 0,
                error_ms: 0,
            };
            let record = Record {
                when,
                attempt: self.state.key,
                event,
            };
            let log = LogId {
                node,
                incarnation: Incarnation(1),
            };
            let place = RecordPosition {
                log,
                sequence: Sequence(self.sequence),
            };
            self.state.apply(&record, place, HERE);
        }
    }

    pub(super) fn start(
        &self,
        device: DeviceTag,
        node: NodeId,
        elsewhere: Elsewhere,
        now: Instant,
    ) -> Result<Vec<Event>, StartRefusal> {
        self.start_with((device, node, elsewhere), None, now)
    }

    /// The phone's start at a node, with the token of its stay.
    pub(super) fn start_after(
        &self,
        stay: Option<AttemptClaim>,
        node: NodeId,
        now: Instant,
    ) -> Result<Vec<Event>, StartRefusal> {
        self.start_with((PHONE, node, Elsewhere::Refuse), stay, now)
    }

    fn start_with(
        &self,
        (device, node, elsewhere): (DeviceTag, NodeId, Elsewhere),
        stay: Option<AttemptClaim>,
        now: Instant,
    ) -> Result<Vec<Event>, StartRefusal> {
        let request = StartRequest {
            sitting: &sitting(),
            electives: None,
            board: protocol::amendment::BoardTime::default(),
            extra_permille: 0,
            device,
            node,
            elsewhere,
            release: ReleaseState::Released,
            stay,
            has_new_code: false,
        };
        decide_start(&self.state, request, now)
    }

    pub(super) fn epoch(&self) -> Epoch {
        self.state.merged.epoch().unwrap()
    }

    pub(super) fn decide(
        &self,
        epoch: Epoch,
        requests: &[AnswerRequest],
        now: Instant,
    ) -> Result<Decision, SaveRefusal> {
        let decision = self.decide_for(&sender(epoch), requests, now);
        decision.refusal.map_or(Ok(decision), Err)
    }

    pub(super) fn decide_for(&self, sender: &Sender, requests: &[AnswerRequest], now: Instant) -> Decision {
        decide_answers(&self.state, &outline(), sender, requests, now)
    }

    /// Saves, applies, and gives the verdicts.
    pub(super) fn save(&mut self, epoch: Epoch, requests: &[AnswerRequest], now: Instant) -> Vec<Verdict> {
        let decision = self.decide(epoch, requests, now).unwrap();
        self.apply(decision.events, HERE, now);
        decision.verdicts
    }
}

/// A device whose token names no stay but its own.
pub(super) fn sender(epoch: Epoch) -> Sender {
    Sender {
        epoch,
        deadline: OPENS,
        stays: Stays::default(),
        replaced_in: None,
        is_unsupervised: false,
    }
}

pub(super) fn choose(item: u16, seq: u32, option: u8) -> AnswerRequest {
    AnswerRequest {
        item: ItemNo(item),
        seq: ResponseSeq(seq),
        response: Some(Response::Choice(OptionId(option))),
        marked: false,
        epoch: None,
    }
}

pub(super) const SAVE: Verdict = Verdict::Save { late: false };

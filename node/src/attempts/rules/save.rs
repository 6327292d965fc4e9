//! Rules for saving responses: which become records, which are already stored, and which are refused and why.

use std::collections::BTreeMap;

use protocol::{
    deadline, earlier_code,
    epoch::{Epoch, Stays},
    ids::{ItemNo, ResponseSeq},
    merge::{Content, ItemState, Overtaken, Register},
    outline::Outline,
    record::Event,
    response::{Response, ResponseError},
    time::Instant,
    token::Claims,
};

use super::is_closed_by_person;
use crate::{
    attempts::state::{AttemptState, RecordPosition},
    feed::Catalogue,
};

/// The device that sends responses, as its token proves.
#[derive(Debug, Clone)]
pub struct Sender {
    /// The epoch in which the device holds, or held, the attempt.
    pub epoch: Epoch,
    /// The deadline when the token was issued. It is used only if this node lacks the attempt's start record.
    pub deadline: Instant,
    /// The attempt's other epochs that the token proves.
    pub stays: Stays,
    /// If the device's access code has been replaced, the latest epoch for which it shows a token.
    pub replaced_in: Option<Epoch>,
    /// Whether the attempt belongs to an unsupervised test, whose responses count for a while after the deadline.
    pub is_unsupervised: bool,
}

/// One response as the device sent it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AnswerRequest {
    pub item: ItemNo,
    /// The response's sequence number among the device's responses.
    pub seq: ResponseSeq,
    /// The answer. `None` clears the item.
    pub response: Option<Response>,
    /// Whether the item is marked for review.
    pub marked: bool,
    /// The epoch in which the response was given, if that is not the sender's epoch. A device sets this when it resends
    /// an earlier device's response, read from one node, to a node that lacks it. The response keeps its original rank
    /// (epoch, then `seq`) if this node knows that epoch or the token proves it.
    pub epoch: Option<Epoch>,
}

/// The reason why one response is refused. The request's other responses are unaffected.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AnswerRefusal {
    #[error("the paper has no item {0}")]
    UnknownItem(ItemNo),
    #[error(transparent)]
    Invalid(#[from] ResponseError),
    /// The device has already used this sequence number for a different response.
    #[error("seq {seq} of item {item} was used for another response already; give each change a greater seq")]
    SequenceReused { item: ItemNo, seq: ResponseSeq },
    #[error("a seq is 1 or greater; each change of a response gets a greater one")]
    SequenceZero,
    /// The response names a later epoch than the sender's own.
    #[error(
        "epoch {claimed} is later than the token's, {own}; send what was given under it by the device that holds it"
    )]
    LaterEpoch {
        /// The epoch number that the response names.
        claimed: u16,
        /// The epoch number in the sender's token.
        own: u16,
    },
    #[error("an epoch's number is 1 or greater; name the one under which a node told of the response")]
    NoEpoch,
    /// The response is late, and a later device has already given a different answer (see [`Overtaken`]). It does not
    /// count, but it is logged.
    #[error(
        "the exam has ended, and a later device gave another answer; this one is kept for the board, and does not count"
    )]
    Overtaken,
}

/// The limit on an attempt's incident notes, which stay in memory. Beyond it, an [`Overtaken`] answer is logged without
/// its note, since somebody will review such an attempt anyway.
const NOTES_MAX: usize = 500;

/// The reason why a whole request is refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum SaveRefusal {
    /// The candidate or an invigilator has submitted the attempt.
    #[error("this exam was submitted; no response can be changed any more")]
    Submitted,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Verdict {
    /// The response is logged, as the next event in [`Decision::events`].
    Save {
        late: bool,
    },
    /// The same response was saved before.
    AlreadySaved {
        /// Whether the earlier save was late.
        late: bool,
        /// The position of the earlier record. `None` if that record belongs to this same request, or if the remembered
        /// position belongs to another device's response with the same epoch number and `seq`.
        place: Option<RecordPosition>,
    },
    /// A later response to the item is stored, so this response needs no record.
    Superseded,
    Refused(AnswerRefusal),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Decision {
    /// One verdict for each response, in request order.
    pub verdicts: Vec<Verdict>,
    /// The events to log: one for each [`Verdict::Save`], in order, followed by those for responses refused as
    /// [`AnswerRefusal::Overtaken`], and by any note about a replaced access code.
    pub events: Vec<Event>,
    /// Whether the sender's epoch is still the attempt's latest. `false` once the attempt has moved to another device
    /// or node.
    pub is_epoch_current: bool,
    /// The reason why the whole request is refused. `events` are logged even then: responses that arrive after the
    /// submission are kept for people to review, and do not count by themselves.
    pub refusal: Option<SaveRefusal>,
}

/// Decides which of a device's responses are saved, and whether they are late.
pub fn decide_answers(
    state: &AttemptState,
    outline: &Outline,
    sender: &Sender,
    requests: &[AnswerRequest],
    now: Instant,
) -> Decision {
    let deadline = state.merged.deadline().unwrap_or(sender.deadline);
    let is_over = state.merged.submission().is_some();
    let is_outdated = (sender.replaced_in.zip(state.merged.epoch())).is_some_and(|(last, own)| last < own);
    let is_past = is_over || (!state.merged.is_paused() && deadline::is_late(now, deadline));
    let has_grace = sender.is_unsupervised
        && !is_closed_by_person(&state.merged)
        && now.since_ms(deadline) <= deadline::UNSUPERVISED_GRACE_MS;
    let late = is_outdated || (is_past && !has_grace);
    let mut decision = judge_answers(state, outline, sender, late, requests);
    if is_outdated && !decision.events.is_empty() {
        let note = earlier_code::note(&state.merged, sender.epoch);
        decision.events.extend(note);
    }
    decision.refusal = is_closed_by_person(&state.merged).then_some(SaveRefusal::Submitted);
    decision
}

/// Judges each response as if the attempt were still writable. The caller decides whether the responses are `late`.
pub(super) fn judge_answers(
    state: &AttemptState,
    outline: &Outline,
    sender: &Sender,
    late: bool,
    requests: &[AnswerRequest],
) -> Decision {
    let mut view = View {
        state,
        sender,
        late,
        fresh: BTreeMap::new(),
    };
    let mut events = Vec::with_capacity(requests.len());
    let mut overtaken = Vec::new();
    let verdicts = requests
        .iter()
        .map(|request| {
            let may = check(outline, request).and_then(|()| check_claimed_epoch(sender.epoch, request));
            let verdict = match may {
                Ok(()) => view.judge(request),
                Err(refusal) => Verdict::Refused(refusal),
            };
            if matches!(verdict, Verdict::Save { .. }) {
                // Only later responses of the same request read `fresh`, so skip it for a single response.
                if requests.len() > 1 {
                    view.fresh.insert(request.item, request);
                }
                events.push(event(request, view.epoch_of(request), late));
            } else if matches!(verdict, Verdict::Refused(AnswerRefusal::Overtaken)) {
                view.record_overtaken(request, &mut overtaken);
            }
            verdict
        })
        .collect();
    events.append(&mut overtaken);
    Decision {
        verdicts,
        events,
        is_epoch_current: state.merged.epoch().is_none_or(|current| current <= sender.epoch),
        refusal: None,
    }
}

impl Sender {
    pub fn of(claims: Claims, epoch: Epoch, deadline: Instant, catalogue: &Catalogue) -> Self {
        let sitting = claims
            .attempt
            .and_then(|own| catalogue.sittings.get(&own.sitting));
        Self {
            epoch,
            deadline,
            is_unsupervised: sitting.is_some_and(|sitting| catalogue.is_unsupervised(sitting)),
            replaced_in: catalogue.is_code_replaced(&claims).then_some(epoch),
            stays: claims.stays,
        }
    }

    /// Returns the epoch under which a response is stored. A claimed epoch is accepted only if this node knows it or
    /// the token vouches for it. Otherwise the result is [`Epoch::UNPROVED`].
    pub fn epoch_of(&self, request: &AnswerRequest, state: &AttemptState) -> Epoch {
        match request.epoch {
            None => self.epoch,
            Some(claimed) if claimed == self.epoch => claimed,
            Some(claimed) if state.merged.epochs.contains(&claimed) || self.stays.contains(claimed) => {
                claimed
            }
            Some(_) => Epoch::UNPROVED,
        }
    }
}

fn check(outline: &Outline, request: &AnswerRequest) -> Result<(), AnswerRefusal> {
    let item = outline
        .items
        .get(&request.item)
        .ok_or(AnswerRefusal::UnknownItem(request.item))?;
    if request.seq.0 == 0 {
        return Err(AnswerRefusal::SequenceZero);
    }
    if let Some(response) = &request.response {
        response.check(item)?;
    }
    Ok(())
}

/// Checks that the epoch that a response claims is at least 1 and no later than the sender's `own`.
fn check_claimed_epoch(own: Epoch, request: &AnswerRequest) -> Result<(), AnswerRefusal> {
    let own = own.number;
    match request.epoch.map(|claimed| claimed.number) {
        Some(0) => Err(AnswerRefusal::NoEpoch),
        Some(claimed) if claimed > own => Err(AnswerRefusal::LaterEpoch { claimed, own }),
        Some(_) | None => Ok(()),
    }
}

fn event(request: &AnswerRequest, epoch: Epoch, late: bool) -> Event {
    Event::Answered {
        item: request.item,
        epoch,
        seq: request.seq,
        response: request.response.clone(),
        marked: request.marked,
        late,
    }
}

/// The attempt's stored state, overlaid with the responses that this request has saved so far.
struct View<'a> {
    state: &'a AttemptState,
    sender: &'a Sender,
    late: bool,
    fresh: BTreeMap<ItemNo, &'a AnswerRequest>,
}

impl View<'_> {
    fn epoch_of(&self, request: &AnswerRequest) -> Epoch {
        self.sender.epoch_of(request, self.state)
    }

    fn rank_of(&self, request: &AnswerRequest) -> (u16, ResponseSeq) {
        (self.epoch_of(request).number, request.seq)
    }

    fn judge(&self, request: &AnswerRequest) -> Verdict {
        if let Some(earlier) = self.fresh.get(&request.item) {
            return self.judge_against_fresh(earlier, request);
        }
        let rank = self.rank_of(request);
        if Some(rank) > self.state.items.latest_rank(request.item) {
            return Verdict::Save { late: self.late };
        }
        let item_state = self.state.items.get(request.item).unwrap_or_default();
        let Some(latest) = &item_state.latest else {
            return Verdict::Save { late: self.late };
        };
        if rank == rank_of(latest) {
            return self.judge_same_rank(latest, request);
        }
        if self.late && self.is_overtaken(&item_state, latest, request) {
            return Verdict::Refused(AnswerRefusal::Overtaken);
        }
        // The response ranks below the latest stored one. If that one was late, this may still be the highest-ranking
        // response that arrived in time.
        let in_time = item_state.in_time.as_ref();
        match in_time.map(rank_of) {
            _ if self.late => Verdict::Superseded,
            None => Verdict::Save { late: false },
            Some(state) if rank > state => Verdict::Save { late: false },
            Some(state) if rank == state => in_time.map_or(Verdict::Superseded, |in_time| {
                self.judge_same_rank(in_time, request)
            }),
            Some(_) => Verdict::Superseded,
        }
    }

    /// Returns whether a response that ranks below `latest` was overtaken by another device's answer: `latest` comes
    /// from a different device and has a different value, and the response is not already known.
    fn is_overtaken(&self, item_state: &ItemState, latest: &Register, request: &AnswerRequest) -> bool {
        let epoch = self.epoch_of(request);
        let is_other = latest.versions.iter().all(|version| {
            version.content.device != epoch.device && version.content.response != request.response
        });
        let is_known = item_state
            .in_time
            .iter()
            .chain(item_state.left.values())
            .any(|register| {
                let mut versions = register.versions.iter();
                rank_of(register) >= self.rank_of(request)
                    && versions.any(|version| version.content.device == epoch.device)
            });
        epoch != Epoch::UNPROVED && is_other && !is_known
    }

    /// Adds an [`Overtaken`] response and its incident note to `events`, unless the note exists. Beyond [`NOTES_MAX`]
    /// notes, adds only the response.
    fn record_overtaken(&self, request: &AnswerRequest, events: &mut Vec<Event>) {
        let epoch = self.epoch_of(request);
        let overtaken = Overtaken {
            item: request.item,
            epoch: epoch.number,
            seq: request.seq,
        };
        let note = overtaken.note();
        if self.state.merged.incidents.len() >= NOTES_MAX {
            events.push(event(request, epoch, self.late));
        } else if !overtaken.is_noted(&self.state.merged) && !events.contains(&note) {
            events.extend([event(request, epoch, self.late), note]);
        }
    }

    fn judge_same_rank(&self, register: &Register, request: &AnswerRequest) -> Verdict {
        let mut of_device = register
            .versions
            .iter()
            .filter(|version| version.content.device == self.epoch_of(request).device);
        match of_device.next() {
            // Another device under the same epoch number: both are kept, and a person decides.
            None => Verdict::Save { late: self.late },
            // The response was first saved as late, and the attempt has since got more time. Save it again as in time.
            // It keeps its rank, so it displaces no later response.
            Some(version)
                if is_same(&version.content, request) && !self.late && !self.is_in_time(request) =>
            {
                Verdict::Save { late: false }
            }
            Some(version) if is_same(&version.content, request) => {
                let answer = self
                    .state
                    .answer_of(request.item, self.epoch_of(request), request.seq);
                Verdict::AlreadySaved {
                    late: answer.map_or_else(|| !self.is_in_time(request), |answer| answer.late),
                    place: answer.map(|answer| answer.place),
                }
            }
            Some(_) => reused(request),
        }
    }

    /// Returns whether this same response is already stored as having arrived in time at some node.
    fn is_in_time(&self, request: &AnswerRequest) -> bool {
        let item_state = self.state.items.get(request.item).unwrap_or_default();
        let in_time = item_state.in_time.as_ref();
        in_time.is_some_and(|register| {
            let device = self.epoch_of(request).device;
            let mut versions = register.versions.iter();
            rank_of(register) == self.rank_of(request)
                && versions.any(|version| version.content.device == device)
        })
    }

    fn judge_against_fresh(&self, earlier: &AnswerRequest, request: &AnswerRequest) -> Verdict {
        match self.rank_of(request).cmp(&self.rank_of(earlier)) {
            std::cmp::Ordering::Greater => Verdict::Save { late: self.late },
            std::cmp::Ordering::Less => Verdict::Superseded,
            std::cmp::Ordering::Equal if self.epoch_of(earlier).device != self.epoch_of(request).device => {
                Verdict::Save { late: self.late }
            }
            std::cmp::Ordering::Equal if is_same_response(earlier, request) => Verdict::AlreadySaved {
                late: self.late,
                place: None,
            },
            std::cmp::Ordering::Equal => reused(request),
        }
    }
}

fn reused(request: &AnswerRequest) -> Verdict {
    Verdict::Refused(AnswerRefusal::SequenceReused {
        item: request.item,
        seq: request.seq,
    })
}

fn rank_of(register: &Register) -> (u16, ResponseSeq) {
    (register.epoch, register.seq)
}

fn is_same_response(one: &AnswerRequest, other: &AnswerRequest) -> bool {
    one.response == other.response && one.marked == other.marked
}

fn is_same(content: &Content, request: &AnswerRequest) -> bool {
    content.response == request.response && content.marked == request.marked
}

//! The [`Attempts`] handle. Each operation locks the attempt (takes its "turn"), lets the rules decide, waits for the
//! log to make the events durable, and returns the result.
//!
//! Only committed frames change the table, and the committer applies them before it wakes the waiter. So a read after
//! an append sees what was just decided, and a caller that is cancelled midway cannot leave the table different from
//! the log.

mod entries;
mod extend;
mod given;
mod incident;
mod needs;
mod reopen;
mod total;
mod unlock;

use std::sync::Arc;

use ed25519_dalek::SigningKey;
use protocol::{
    frame::EncodedRecord,
    ids::{AttemptKey, DeviceTag, Sequence},
    outline::Outline,
    receipt::{Receipt, SignedReceipt},
    record::{Event, Record},
    time::{Instant, When},
};

use super::{
    Settings,
    rules::{
        AnswerRequest, Decision, LockCheck, LockVerdict, SaveRefusal, Sender, StartRefusal, StartRequest,
        SubmitOutcome, SubmitRefusal, SubmitRequest, Verdict, decide_answers, decide_expiry, decide_lock,
        decide_start, decide_submit,
    },
    state::{AttemptState, RecordPosition},
    table::{AttemptTable, Slot},
};
use crate::{
    clock::DistrictTime,
    feed::Feed,
    log::{AppendError, Committed, Durability, Log, Pacing, REQUEST_BYTES_MAX, Turn},
};

pub use self::{
    entries::Author,
    unlock::{DeviceNumber, NotUnlocked},
};

/// The entry point for reading and changing attempts. Clones share their state.
#[derive(Clone)]
pub struct Attempts {
    table: AttemptTable,
    log: Log,
    time: DistrictTime,
    signing_key: Arc<SigningKey>,
    move_needs_unlock: bool,
    /// Supplies this node's name for incident notes. With `None`, the notes use the node's number.
    feed: Option<Feed>,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Failure<R: std::error::Error + 'static> {
    #[error(transparent)]
    Refused(R),
    /// The append to the log failed. Nothing was acknowledged, and the request may be retried.
    #[error(transparent)]
    Log(#[from] AppendError),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Saved {
    /// The weakest durability among the stored responses.
    pub durability: Durability,
    /// Each response's verdict, in request order, with the position of its record if it has one.
    pub answers: Vec<(Verdict, Option<RecordPosition>)>,
    /// Whether the sender's epoch is still the attempt's latest. `false` once the attempt has moved to another device
    /// or node.
    pub is_epoch_current: bool,
    /// The deadline against which the responses were judged.
    pub deadline: Instant,
}

/// The outcome of a submission: this node's receipt for the submission that is in force.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HandedIn {
    pub receipt: SignedReceipt,
    /// Whether the attempt had already been submitted under a different submission id.
    pub already: bool,
}

// === impl Attempts ===

impl Attempts {
    /// Creates the handle. `table` must already have been filled from `log`.
    pub fn new(
        table: AttemptTable,
        log: Log,
        time: DistrictTime,
        signing_key: SigningKey,
        settings: &Settings,
    ) -> Self {
        Self {
            table,
            log,
            time,
            signing_key: Arc::new(signing_key),
            move_needs_unlock: settings.move_needs_unlock,
            feed: None,
        }
    }

    pub fn table(&self) -> &AttemptTable {
        &self.table
    }

    pub fn log(&self) -> &Log {
        &self.log
    }

    /// Returns the current district time.
    pub fn when(&self) -> When {
        self.time.when()
    }

    /// Returns whether the time is still unconfirmed after this machine was switched off. No exam can begin until it is
    /// confirmed.
    pub fn is_time_in_question(&self) -> bool {
        self.time.is_in_question()
    }

    /// Logs a sign-in from `device` for each attempt in `keys`. The records are durable on return.
    pub async fn signed_in(&self, keys: &[AttemptKey], device: DeviceTag) -> Result<(), AppendError> {
        if keys.is_empty() {
            return Ok(());
        }
        let when = self.when();
        let records = keys.iter().map(|key| {
            encoded(&Record {
                when,
                attempt: *key,
                event: Event::SignedIn { device },
            })
        });
        self.log
            .append_with(records.collect(), None, Pacing::Paced)
            .await
            .map(drop)
    }

    /// Begins, resumes or moves an attempt. On success, the table contains its epoch and deadline. With `lock` set to
    /// `None`, the computer's lockdown is not checked.
    pub async fn start(
        &self,
        key: AttemptKey,
        request: StartRequest<'_>,
        lock: Option<&LockCheck>,
    ) -> Result<Arc<Slot>, Failure<StartRefusal>> {
        let (slot, turn) = self.turn_of(key).await;
        let when = self.when();
        // Check the unlock while holding the attempt's lock (`turn`), so that only one of two concurrent devices can
        // use it.
        let request = self.require_unlock(&slot, request, when.at);
        let mut events = slot
            .read(|state| decide_start(state, request, when.at))
            .map_err(Failure::Refused)?;
        let verdict =
            lock.map(|lock| slot.read(|state| decide_lock(state, lock, request.stay, &events, when.at)));
        match verdict {
            Some(LockVerdict::Refuse(entry)) => {
                slot.with_presence(|_, presence| presence.wait(request.device, when.at));
                if !entry.is_empty() {
                    self.append(key, when, entry, turn).await?;
                }
                return Err(Failure::Refused(StartRefusal::LockNeeded));
            }
            Some(LockVerdict::Pass(entry)) => events.extend(entry),
            None => {}
        }
        if !events.is_empty() {
            self.append(key, when, events, turn).await?;
        }
        self.hear(&slot, request.device, None, self.when().at);
        Ok(slot)
    }

    /// Saves responses, and returns once they are durable. Responses that arrive after the candidate or an invigilator
    /// has submitted the attempt are refused, but still logged.
    pub async fn save(
        &self,
        key: AttemptKey,
        outline: &Outline,
        sender: &Sender,
        requests: &[AnswerRequest],
    ) -> Result<Saved, Failure<SaveRefusal>> {
        let (slot, turn) = self.turn_of(key).await;
        let when = self.when();
        self.hear(&slot, sender.epoch.device, None, when.at);
        let (deadline, mut decision) = slot.read(|state| {
            let deadline = state.merged.deadline().unwrap_or(sender.deadline);
            (
                deadline,
                decide_answers(state, outline, sender, requests, when.at),
            )
        });
        let events = std::mem::take(&mut decision.events);
        let committed = if events.is_empty() {
            None
        } else {
            Some(self.append(key, when, events, turn).await?)
        };
        match decision.refusal {
            Some(refusal) => Err(Failure::Refused(refusal)),
            None => Ok(self.placed(&slot, decision, committed, (sender, deadline, requests))),
        }
    }

    fn placed(
        &self,
        slot: &Slot,
        decision: Decision,
        committed: Option<Committed>,
        (sender, deadline, requests): (&Sender, Instant, &[AnswerRequest]),
    ) -> Saved {
        let mut next = committed.map(|committed| committed.first);
        let mut durability = committed.map(|committed| committed.durability);
        let log = self.log.id();
        let mut answers = Vec::with_capacity(decision.verdicts.len());
        for (verdict, request) in decision.verdicts.into_iter().zip(requests) {
            let place = match &verdict {
                Verdict::Save { .. } => next.map(|sequence| {
                    next = Some(sequence.next());
                    RecordPosition { log, sequence }
                }),
                Verdict::AlreadySaved { place, .. } => {
                    // The response repeats an earlier one in this same request. That request is now committed, so the
                    // table has the position.
                    let state = |state: &AttemptState| {
                        let epoch = sender.epoch_of(request, state);
                        Some(state.answer_of(request.item, epoch, request.seq)?.place)
                    };
                    place.or_else(|| slot.read(state))
                }
                Verdict::Superseded | Verdict::Refused(_) => None,
            };
            if let Verdict::AlreadySaved { .. } = &verdict {
                let state = place.map_or(Durability::Node, |place| self.durability_of(place));
                durability = Some(durability.map_or(state, |other| weaker(other, state)));
            }
            answers.push((verdict, place));
        }
        Saved {
            durability: durability.unwrap_or(Durability::Node),
            answers,
            is_epoch_current: decision.is_epoch_current,
            deadline,
        }
    }

    /// Returns the durability of an answer that is already in the table. For an answer in a peer's log only this disk
    /// counts, because the peer sends a frame before its own fsync has finished.
    fn durability_of(&self, place: RecordPosition) -> Durability {
        if place.log == self.log.id() {
            self.log.durability_now(place.sequence)
        } else {
            Durability::Node
        }
    }

    /// Submits an attempt at the candidate's request. Idempotent.
    pub async fn submit(
        &self,
        key: AttemptKey,
        request: SubmitRequest,
    ) -> Result<HandedIn, Failure<SubmitRefusal>> {
        let id = self.submission_id(key, request.id);
        let request = SubmitRequest { id, ..request };
        let (slot, turn) = self.turn_of(key).await;
        let when = self.when();
        let outcome = slot
            .read(|state| decide_submit(state, request, when.at))
            .map_err(Failure::Refused)?;
        let already = outcome == SubmitOutcome::Already;
        match outcome {
            SubmitOutcome::Record(events) => self.append_all(key, when, events, turn).await?,
            // Release the attempt's lock, because `receipt` may need to take it.
            SubmitOutcome::Repeated | SubmitOutcome::Already => drop(turn),
        }
        let receipt = self.receipt(key).await?;
        let receipt = receipt.ok_or(Failure::Refused(SubmitRefusal::NotStarted))?;
        Ok(HandedIn { receipt, already })
    }

    /// Submits the attempt if its time is over, and does nothing otherwise.
    pub async fn expire(&self, key: AttemptKey) -> Result<(), AppendError> {
        let (slot, turn) = self.turn_of(key).await;
        let when = self.when();
        match slot.read(|state| decide_expiry(state, when.at)) {
            Some(event) => self.append(key, when, vec![event], turn).await.map(drop),
            None => Ok(()),
        }
    }

    /// Returns this node's signed receipt for the submission in force, or `None` if there is no submission. A node
    /// signs only for its own log, so a submission from a peer's log is first appended to this log too, with the same
    /// submission id.
    pub async fn receipt(&self, key: AttemptKey) -> Result<Option<SignedReceipt>, AppendError> {
        let Some(slot) = self.table.get(key) else {
            return Ok(None);
        };
        let own = self.table.own();
        // Appending the submission here may change its time, so the second pass reads it again.
        for _ in 0..2 {
            let existing = slot.read(|state| {
                let submitted = state.merged.submission()?.clone();
                let place = state.own_place_of(&submitted.submission.id, own);
                let place = place.and_then(|place| Some((place, state.frame_of(place)?)));
                Some((submitted, place, state.merged.started?.paper))
            });
            let Some((submitted, place, paper)) = existing else {
                return Ok(None);
            };
            let Some((place, checkpoint)) = place else {
                self.append_to_own_log(key, Event::Submitted(submitted.submission))
                    .await?;
                continue;
            };
            let receipt = Receipt {
                attempt: key,
                paper,
                digest: submitted.submission.digest,
                answered: submitted.submission.answered,
                by: submitted.submission.by,
                at: submitted.at,
                log: place.log,
                sequence: place.sequence,
                checkpoint,
            };
            return Ok(Some(receipt.sign(&self.signing_key)));
        }
        // An earlier submission arrived from a peer between the two passes. The client retries.
        Err(AppendError::Busy)
    }

    /// Calls `decide` while holding the attempt's lock, and logs the events that it returns. They are durable on
    /// return.
    pub async fn complete(
        &self,
        key: AttemptKey,
        decide: impl FnOnce(&AttemptState, Instant) -> Vec<Event>,
    ) -> Result<(), AppendError> {
        let (slot, turn) = self.turn_of(key).await;
        let when = self.when();
        let events = slot.read(|state| decide(state, when.at));
        if events.is_empty() {
            return Ok(());
        }
        self.append_all(key, when, events, turn).await
    }

    async fn append_to_own_log(&self, key: AttemptKey, event: Event) -> Result<(), AppendError> {
        let (_, turn) = self.turn_of(key).await;
        self.append(key, self.when(), vec![event], turn).await.map(drop)
    }

    async fn turn_of(&self, key: AttemptKey) -> (Arc<Slot>, Turn) {
        let slot = self.table.slot(key);
        let turn = Arc::clone(&slot.turn).lock_owned().await;
        (slot, turn)
    }

    async fn append(
        &self,
        attempt: AttemptKey,
        when: When,
        events: Vec<Event>,
        turn: Turn,
    ) -> Result<Committed, AppendError> {
        let pacing = pacing_of(&events);
        let records = encoded_all(attempt, when, events);
        self.log.append_with(records, Some(turn), pacing).await
    }

    /// Like [`Self::append`], but splits events that exceed the size limit of one append, such as submitted long texts.
    /// The pieces are not committed atomically. The attempt's lock (`turn`) is held until the last piece is committed.
    async fn append_all(
        &self,
        attempt: AttemptKey,
        when: When,
        events: Vec<Event>,
        turn: Turn,
    ) -> Result<(), AppendError> {
        let (mut piece, mut bytes, pacing) = (Vec::new(), 0, pacing_of(&events));
        for record in encoded_all(attempt, when, events) {
            let more = record.frame_bytes();
            if bytes + more > REQUEST_BYTES_MAX {
                self.log.append(std::mem::take(&mut piece)).await?;
                bytes = 0;
            }
            bytes += more;
            piece.push(record);
        }
        self.log.append_with(piece, Some(turn), pacing).await.map(drop)
    }
}

fn pacing_of(events: &[Event]) -> Pacing {
    let is_candidates = |event| {
        matches!(
            event,
            &Event::Started { .. } | &Event::Answered { .. } | &Event::Submitted(_)
        )
    };
    if events.iter().any(is_candidates) {
        Pacing::Paced
    } else {
        Pacing::Immediate
    }
}

fn encoded_all(attempt: AttemptKey, when: When, events: Vec<Event>) -> Vec<EncodedRecord> {
    // Allocate a new vector. `collect` would reuse the larger buffer of `events` and then call the allocator to shrink
    // it.
    let mut records = Vec::with_capacity(events.len());
    records.extend(
        events
            .into_iter()
            .map(|event| encoded(&Record { when, attempt, event })),
    );
    records
}

impl std::fmt::Debug for Attempts {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Attempts({:?})", self.log)
    }
}

/// Encodes a record. This cannot fail, because the rules check options and numbers against the paper's outline, which
/// keeps a record far below its size limit.
fn encoded(record: &Record) -> EncodedRecord {
    EncodedRecord::new(record).expect("the rules bound every part of a record")
}

fn weaker(one: Durability, other: Durability) -> Durability {
    match (one, other) {
        (Durability::District, Durability::District) => Durability::District,
        (Durability::Node, _) | (_, Durability::Node) => Durability::Node,
    }
}

/// The sequence number that is reported for an acknowledged answer that has no record.
pub const NO_SEQUENCE: Sequence = Sequence(0);

#[cfg(test)]
mod tests;

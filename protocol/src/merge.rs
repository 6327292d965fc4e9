//! The merge, which computes an attempt's state from its records. Nodes and coordinators share it. It is commutative,
//! associative and idempotent, so records may arrive in any order, any number of times and along any path. Wall clocks
//! do not order answers.
//!
//! For each item, the answer with the greatest (epoch number, seq) wins. If one (epoch number, seq) has different
//! contents, the merge does not choose: it keeps them all, and the item is under review until a person decides.
//!
//! When a person hands in, the answers that they handed in count, whatever is saved afterwards ([`Counting`]). A
//! hand-in at the deadline freezes nothing. Answers' timestamps are used in only one case: to decide whether an answer
//! that the hand-in did not know of was given before it.

mod as_handed_in;
mod counting;
mod handed_in;
mod item;
mod item_map;
mod overtaken;
mod packed;

use std::collections::{BTreeMap, BTreeSet};

use numbered::numbered;
use serde::{Deserialize, Serialize};

pub use self::{
    counting::{Counting, SetAside},
    handed_in::HandedIn,
    item::{Content, ItemState, Register, Version},
    item_map::ItemMap,
    overtaken::Overtaken,
    packed::PackedItems,
};
use crate::{
    epoch::Epoch,
    hash::Hash,
    ids::{GrantId, ItemNo, PaperRef},
    record::{Event, HandedInPart, Record, Submission, SubmissionId, SubmittedBy},
    response::Response,
    time::Instant,
};

/// The state of an attempt, merged from its records.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct MergedAttempt {
    /// The earliest start.
    pub started: Option<Start>,
    /// The earliest sign-in.
    pub signed_in: Option<Instant>,
    /// Every epoch that was seen, except `Epoch::UNPROVED`.
    pub epochs: BTreeSet<Epoch>,
    /// The answers, by item.
    pub items: BTreeMap<ItemNo, ItemState>,
    /// The submissions by id, each with the earliest time at which it was recorded.
    pub submissions: BTreeMap<SubmissionId, Submitted>,
    /// Extensions in milliseconds, by grant.
    pub extensions: BTreeMap<GrantId, u32>,
    /// Pauses, by grant.
    pub pauses: BTreeMap<GrantId, Pause>,
    /// The earliest recorded time of each reopening, by grant.
    pub reopened: BTreeMap<GrantId, Instant>,
    /// Incident notes by id. If one id has different notes, the lexicographically least is kept.
    pub incidents: BTreeMap<GrantId, String>,
    /// The answers that a person handed in, by submission id and digest. The digest is part of the key because two
    /// nodes that cannot reach each other may receive different answers under one id.
    #[serde(default)]
    pub handed_in: BTreeMap<(SubmissionId, Hash), HandedIn>,
}

/// How an attempt began. Ordered by time first, so that the least is the earliest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Start {
    /// When the attempt began, in district time.
    pub at: Instant,
    /// The deadline that was fixed at the start.
    pub deadline: Instant,
    /// The paper that the attempt began on.
    pub paper: PaperRef,
}

/// A submission and when it was first seen.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Submitted {
    /// The earliest time at which a node recorded it, in district time.
    pub at: Instant,
    /// The submission itself.
    pub submission: Submission,
}

impl Submitted {
    /// Returns the id under which a reopening undoes this particular submission, regardless of their timestamps.
    pub fn undoing(&self) -> GrantId {
        GrantId(u128::from_be_bytes(self.submission.id) as u64)
    }
}

/// A pause of an attempt's clock. Either end is `None` until its record has arrived.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Pause {
    /// When the clock stopped.
    pub from: Option<Instant>,
    /// When the clock resumed.
    pub until: Option<Instant>,
}

/// Whether responses that came after the deadline count.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LatePolicy {
    /// Only responses that arrived in time count.
    #[default]
    InTimeOnly = 0,
    /// Late responses count too.
    CountLate = 1,
}

fn earliest<T: Ord>(ours: &mut Option<T>, theirs: Option<T>) {
    if let Some(theirs) = theirs
        && ours.as_ref().is_none_or(|ours| theirs < *ours)
    {
        *ours = Some(theirs);
    }
}

impl MergedAttempt {
    /// Merges one record. The caller must check that the record belongs to this attempt.
    pub fn apply(&mut self, record: &Record) {
        let at = record.when.at;
        match &record.event {
            Event::SignedIn { .. } => earliest(&mut self.signed_in, Some(at)),
            Event::Started {
                epoch,
                paper,
                deadline,
            } => {
                earliest(
                    &mut self.started,
                    Some(Start {
                        at,
                        deadline: *deadline,
                        paper: *paper,
                    }),
                );
                self.epochs.insert(*epoch);
            }
            Event::Answered {
                item,
                epoch,
                seq,
                response,
                marked,
                late,
            } => {
                if *epoch != Epoch::UNPROVED {
                    self.epochs.insert(*epoch);
                }
                let given = || Version {
                    content: Content {
                        device: epoch.device,
                        response: response.clone(),
                        marked: *marked,
                    },
                    at,
                };
                self.change(*item, |state| state.take((epoch.number, *seq), *late, given));
            }
            Event::Submitted(submission) => self.join_submission(Submitted {
                at,
                submission: submission.clone(),
            }),
            Event::Extended { id, extra_ms } => self.join_extension(*id, *extra_ms),
            Event::Paused { id } => self.join_pause(
                *id,
                Pause {
                    from: Some(at),
                    until: None,
                },
            ),
            Event::Resumed { id } => self.join_pause(
                *id,
                Pause {
                    from: None,
                    until: Some(at),
                },
            ),
            Event::Reopened { id } => self.join_reopened(*id, at),
            Event::Moved { epoch } => {
                self.epochs.insert(*epoch);
            }
            Event::Incident { id, note } => self.join_incident(*id, note.clone()),
            Event::HandedIn(part) => self.hand_in(part),
        }
    }

    fn hand_in(&mut self, part: &HandedInPart) {
        let handed_in = HandedIn::of(part);
        // Merge the handed-in answers into the items too, in case the log that first recorded them is delayed or lost.
        for (item, given) in handed_in.answers() {
            self.change(item, |state| state.join(given.clone()));
        }
        self.join_handed_in((part.submission, part.digest), handed_in);
    }

    /// Merges another replica's state of the same attempt.
    pub fn join(&mut self, other: Self) {
        earliest(&mut self.started, other.started);
        earliest(&mut self.signed_in, other.signed_in);
        self.epochs.extend(other.epochs);
        let handed_in: Vec<_> = other
            .handed_in
            .iter()
            .map(|(key, theirs)| (*key, theirs.expanded(&other.items)))
            .collect();
        for (item, theirs) in other.items {
            self.change(item, |state| state.join(theirs));
        }
        for (key, theirs) in handed_in {
            self.join_handed_in(key, theirs);
        }
        other
            .submissions
            .into_values()
            .for_each(|submitted| self.join_submission(submitted));
        other
            .extensions
            .into_iter()
            .for_each(|(id, extra)| self.join_extension(id, extra));
        other
            .pauses
            .into_iter()
            .for_each(|(id, pause)| self.join_pause(id, pause));
        other
            .reopened
            .into_iter()
            .for_each(|(id, at)| self.join_reopened(id, at));
        other
            .incidents
            .into_iter()
            .for_each(|(id, note)| self.join_incident(id, note));
    }

    /// Applies `change` to an item's state, and updates each hand-in so that it still describes the answers that were
    /// handed in.
    fn change(&mut self, item: ItemNo, change: impl FnOnce(&mut ItemState)) {
        let state = self.items.entry(item).or_default();
        if self.handed_in.is_empty() {
            return change(state);
        }
        let before = state.clone();
        change(state);
        for handed_in in self.handed_in.values_mut() {
            handed_in.follow(item, &before, state);
        }
    }

    /// Merges a hand-in. `theirs` must be [expanded](HandedIn::expanded), and its answers must already be merged into
    /// `self.items`.
    fn join_handed_in(&mut self, key: (SubmissionId, Hash), theirs: HandedIn) {
        let mut joined = match self.handed_in.remove(&key) {
            Some(ours) => {
                let mut ours = ours.expanded(&self.items);
                ours.join(theirs);
                ours
            }
            None => theirs,
        };
        for (item, held) in &self.items {
            joined.follow(*item, held, held);
        }
        self.handed_in.insert(key, joined);
    }

    fn join_submission(&mut self, theirs: Submitted) {
        let ours = self
            .submissions
            .entry(theirs.submission.id)
            .or_insert_with(|| theirs.clone());
        if theirs < *ours {
            *ours = theirs;
        }
    }

    fn join_extension(&mut self, id: GrantId, extra_ms: u32) {
        let ours = self.extensions.entry(id).or_default();
        *ours = extra_ms.max(*ours);
    }

    fn join_pause(&mut self, id: GrantId, theirs: Pause) {
        let ours = self.pauses.entry(id).or_default();
        earliest(&mut ours.from, theirs.from);
        earliest(&mut ours.until, theirs.until);
    }

    fn join_reopened(&mut self, id: GrantId, at: Instant) {
        let ours = self.reopened.entry(id).or_insert(at);
        *ours = at.min(*ours);
    }

    fn join_incident(&mut self, id: GrantId, note: String) {
        let ours = self.incidents.entry(id).or_insert_with(|| note.clone());
        if note < *ours {
            *ours = note;
        }
    }

    /// Returns the current epoch, which has the greatest number. A tie between two devices goes to the greater tag.
    /// That tie-break is for routing only, and never decides between their answers.
    pub fn epoch(&self) -> Option<Epoch> {
        self.epochs.last().copied()
    }

    /// Returns the deadline including extensions and finished pauses, or `None` before the start.
    pub fn deadline(&self) -> Option<Instant> {
        let extended: i64 = self.extensions.values().map(|extra| i64::from(*extra)).sum();
        let paused: i64 = self.pauses.values().map(|pause| pause_ms(*pause)).sum();
        self.started
            .map(|start| start.deadline.plus_ms(extended.saturating_add(paused)))
    }

    /// Returns the time that staff granted for lost time, including any that came with a reopening.
    pub fn extra_time_ms(&self) -> u32 {
        self.granted_ms(GrantId::EXTRA_TIME)
    }

    /// Returns the extra time for a disability that was granted after the attempt began.
    pub fn entitled_ms(&self) -> u32 {
        self.granted_ms(GrantId::ENTITLED_TIME)
    }

    /// Returns the time that `grant` adds, or 0 if the attempt does not have it.
    pub fn granted_ms(&self, grant: GrantId) -> u32 {
        self.extensions.get(&grant).copied().unwrap_or_default()
    }

    /// Returns whether a pause has begun and not yet ended.
    pub fn is_paused(&self) -> bool {
        self.pauses
            .values()
            .any(|pause| pause.from.is_some() && pause.until.is_none())
    }

    /// Returns the submission in force, if any. It ignores submissions that a reopening undid, and automatic
    /// submissions that precede the extended deadline. Among the rest, a manual submission wins over an automatic one,
    /// and then the earliest wins.
    pub fn submission(&self) -> Option<&Submitted> {
        let reopened = self.reopened.values().max();
        self.submissions
            .values()
            .filter(|submitted| reopened.is_none_or(|at| submitted.at > *at) && !self.is_early(submitted))
            .filter(|submitted| !self.is_undone_by_name(submitted))
            .min_by_key(|submitted| (submitted.submission.by == SubmittedBy::Deadline, *submitted))
    }

    /// Returns the time up to which reopenings have undone submissions, or `None` if the attempt was never reopened.
    pub fn reopened_until(&self) -> Option<Instant> {
        let named = self
            .submissions
            .values()
            .filter(|one| self.is_undone_by_name(one));
        named
            .map(|one| one.at)
            .chain(self.reopened.values().copied())
            .max()
    }

    /// Returns whether a reopening names `submitted` by its id. A reopening undoes all earlier submissions anyway, so
    /// this matters when a wrong clock dated the submission after the reopening.
    fn is_undone_by_name(&self, submitted: &Submitted) -> bool {
        self.reopened.contains_key(&submitted.undoing())
    }

    /// Returns whether a node submitted the attempt automatically without knowing that its deadline had been extended.
    fn is_early(&self, submitted: &Submitted) -> bool {
        submitted.submission.by == SubmittedBy::Deadline
            && self.deadline().is_some_and(|deadline| submitted.at < deadline)
    }

    /// Returns a view of the answers that count under `policy`.
    pub fn counting(&self, policy: LatePolicy) -> Counting<'_> {
        Counting::of(self, policy)
    }

    /// Returns the responses that count under `policy`, in item order. Cleared answers and items under review are
    /// omitted.
    pub fn responses(&self, policy: LatePolicy) -> impl Iterator<Item = (ItemNo, &Response)> {
        self.counting(policy).responses()
    }

    /// Returns the items that have conflicting answers under either policy, between which a person must decide.
    pub fn under_review(&self) -> impl Iterator<Item = ItemNo> {
        let policies = [LatePolicy::InTimeOnly, LatePolicy::CountLate].map(|policy| self.counting(policy));
        let is_disputed = move |item: &ItemNo| {
            let mut registers = policies.iter().filter_map(|counting| counting.register(*item));
            registers.any(|register| register.versions.len() > 1)
        };
        self.items.keys().copied().filter(is_disputed)
    }

    /// Returns the digest of the responses that count under `policy`.
    pub fn digest(&self, policy: LatePolicy) -> Hash {
        self.counting(policy).digest()
    }
}

fn pause_ms(pause: Pause) -> i64 {
    match (pause.from, pause.until) {
        (Some(from), Some(until)) => until.since_ms(from).max(0),
        _ => 0,
    }
}

#[cfg(test)]
mod tests;

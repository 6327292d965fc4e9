//! One attempt's state on this node: the merged state, plus the log position of each response and submission, and the
//! node that serves each epoch. Like the merge itself, it is a fold over records.

mod answers;

use std::collections::BTreeMap;

use protocol::{
    computer::Computer,
    epoch::Epoch,
    hall::{Act, Entry, EntryId, FullEntry},
    ids::{AttemptKey, DeviceTag, ItemNo, NodeId, ResponseSeq},
    merge::{MergedAttempt, PackedItems},
    record::{Event, Record, SubmissionId},
    time::Instant,
    watermark::Watermark,
};

pub use self::answers::{Answer, Answers, RecordPosition};
use super::computers::Computers;

/// The maximum number of record positions that are kept for one submission. Receipts need only one for each log that
/// contains it.
const PLACES_MAX: usize = 8;

/// How long an invigilator's unlock for another device stays valid.
pub const UNLOCKED_MS: i64 = 10 * 60_000;

#[derive(Debug, Clone, Copy)]
pub struct SubmissionPlace {
    pub id: SubmissionId,
    pub place: RecordPosition,
    /// The watermark after the frame that contains the record. A receipt is bound to it.
    frame: Option<Watermark>,
}

/// One attempt's state in memory, merged from every log on this node.
#[derive(Debug, Clone)]
pub struct AttemptState {
    pub key: AttemptKey,
    /// The merged attempt **without its items**. Use [`Self::unpack`] for responses, digests and anything else that
    /// depends on them.
    pub merged: MergedAttempt,
    /// The responses to each item, packed.
    pub items: PackedItems,
    /// The log position of each item's latest response.
    pub answers: Answers,
    /// The log positions of the attempt's submissions, in the order in which they were seen.
    pub submissions: Vec<SubmissionPlace>,
    /// The node at which each epoch began.
    pub served_by: BTreeMap<Epoch, NodeId>,
    /// Whether the candidate signed in at this node.
    pub signed_in_here: bool,
    /// The entries (such as invigilators' actions) parsed from the attempt's incident notes, the oldest first.
    pub entries: Vec<(EntryId, Entry)>,
    /// The entries about the attempt's computers, which are not in `entries`.
    pub computers: Computers,
}

impl AttemptState {
    pub fn new(key: AttemptKey) -> Self {
        Self {
            key,
            merged: MergedAttempt::default(),
            items: PackedItems::default(),
            answers: Answers::default(),
            submissions: Vec::new(),
            served_by: BTreeMap::new(),
            signed_in_here: false,
            entries: Vec::new(),
            computers: Computers::default(),
        }
    }

    /// Applies the record at `place` to the state. `own` is this node.
    pub fn apply(&mut self, record: &Record, place: RecordPosition, own: NodeId) {
        self.items.apply(&mut self.merged, record);
        match &record.event {
            Event::Answered {
                item,
                epoch,
                seq,
                late,
                ..
            } => self.answers.note(
                *item,
                Answer {
                    epoch: *epoch,
                    seq: *seq,
                    late: *late,
                    place,
                },
            ),
            Event::Submitted(submission) => self.note_submission(submission.id, place),
            Event::Started { epoch, .. } | Event::Moved { epoch } => {
                self.served_by.entry(*epoch).or_insert(place.log.node);
            }
            Event::SignedIn { .. } => self.signed_in_here |= place.log.node == own,
            Event::Incident { id, .. } => {
                if let Some((id, entry)) = Entry::parse(*id, &self.merged.incidents[id]) {
                    self.entries.retain(|(known, _)| *known != id);
                    let place = self
                        .entries
                        .partition_point(|(known, other)| (other.at, *known) < (entry.at, id));
                    self.entries.reserve_exact(1);
                    self.entries.insert(place, (id, entry));
                } else if let Some(id) = EntryId::of_record(*id)
                    && let Some(entry) = FullEntry::read(&self.merged.incidents, id)
                {
                    self.computers.note(id, entry);
                }
            }
            Event::Extended { .. }
            | Event::Paused { .. }
            | Event::Resumed { .. }
            | Event::Reopened { .. }
            | Event::HandedIn(_) => {}
        }
    }

    /// Returns the attempt with its items. This costs two allocations per item, which is too much to do on every save.
    pub fn unpack(&self) -> MergedAttempt {
        self.items.unpack(&self.merged)
    }

    fn note_submission(&mut self, id: SubmissionId, place: RecordPosition) {
        if self.places_of(id).all(|known| known != place) && self.places_of(id).count() < PLACES_MAX {
            self.submissions.reserve_exact(1);
            self.submissions.push(SubmissionPlace {
                id,
                place,
                frame: None,
            });
        }
    }

    fn places_of(&self, id: SubmissionId) -> impl Iterator<Item = RecordPosition> {
        self.submissions
            .iter()
            .filter(move |one| one.id == id)
            .map(|one| one.place)
    }

    pub fn note_frame(&mut self, place: RecordPosition, frame: Watermark) {
        if let Some(kept) = self.submissions.iter_mut().find(|one| one.place == place) {
            kept.frame = Some(frame);
        }
    }

    /// Returns the watermark of the frame that contains the submission record at the log position `place`.
    pub fn frame_of(&self, place: RecordPosition) -> Option<Watermark> {
        self.submissions.iter().find(|one| one.place == place)?.frame
    }

    /// Returns the remembered answer to `item`, if it is the one that was given with this `epoch` and `seq`.
    pub fn answer_of(&self, item: ItemNo, epoch: Epoch, seq: ResponseSeq) -> Option<Answer> {
        let answer = self.answers.get(item);
        answer.filter(|answer| answer.epoch == epoch && answer.seq == seq)
    }

    /// Returns the node that currently serves the attempt, according to the records known here.
    pub fn node(&self) -> Option<NodeId> {
        self.served_by.get(&self.merged.epoch()?).copied()
    }

    /// Returns a sequence number for the next response that is above those of all remembered answers, whatever their
    /// epoch.
    pub fn next_seq(&self) -> ResponseSeq {
        let greatest = self.answers.greatest_seq();
        ResponseSeq(greatest.map_or(0, |seq| seq.0).saturating_add(1))
    }

    /// Returns when the last answer arrived. Answers given since then may exist only on the device.
    pub fn last_answer(&self) -> Option<Instant> {
        self.items.latest_times().max()
    }

    /// Returns whether the attempt has the entry `id`, written at any node.
    pub fn has_entry(&self, id: EntryId) -> bool {
        self.merged.incidents.contains_key(&id.record_id())
    }

    pub fn is_at_another(&self, device: DeviceTag) -> bool {
        self.merged.epoch().is_some_and(|epoch| epoch.device != device)
    }

    /// Returns the computer on which the attempt is open, and the time of its `ComputerUsed` entry. `None` if there is
    /// no such entry, and once the attempt is submitted.
    pub fn computer(&self) -> Option<(Instant, &Computer)> {
        let epoch = self
            .merged
            .epoch()
            .filter(|_| self.merged.submission().is_none())?;
        self.computers.used_by(epoch.device)
    }

    /// Returns whether the latest unlock allows a move to the device `to` and is still valid. Any move to another
    /// device uses the unlock up.
    pub fn may_move_to(&self, to: DeviceTag, now: Instant) -> bool {
        let mut recent = self
            .entries
            .iter()
            .rev()
            .filter(|(_, entry)| now.since_ms(entry.at).abs() < UNLOCKED_MS);
        let leave = recent.find_map(|(_, entry)| match entry.act {
            Act::Unlocked { from, device } => Some((from, device)),
            _ => None,
        });
        leave.is_some_and(|(from, device)| {
            device.is_none_or(|only| only == to)
                && self
                    .merged
                    .epochs
                    .range(from..)
                    .all(|stay| stay.device == from.device)
        })
    }

    /// Returns the position of `submission` in one of this node's own logs, if it is in any.
    pub fn own_place_of(&self, submission: &SubmissionId, own: NodeId) -> Option<RecordPosition> {
        self.places_of(*submission).find(|place| place.log.node == own)
    }
}

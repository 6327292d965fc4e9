//! The results of applying a command: the reply to its proposer, and the changes that the caller must make durable in
//! one batch.

use std::collections::{BTreeMap, BTreeSet};

use numbered::numbered;
use protocol::{
    exam::ExamId,
    frame::Frame,
    ids::{CandidateId, DistrictId, KeyVersion, LogId, PaperRef, SittingId},
    watermark::Watermark,
    wire::{centre::Refusal, join::Newcomer},
};
use serde::{Deserialize, Serialize};

use crate::model::{act::Decision, alarm::Alarm, rejection::Rejection};

/// A row's key and its new value; `None` removes the row.
pub type Row = (Vec<u8>, Option<Vec<u8>>);

/// The reply to one command, and everything that it changed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Effects {
    /// The reply to the proposer. A rejected command changes nothing, except that a completed blob with the wrong hash
    /// is dropped.
    pub outcome: Result<Outcome, Rejection>,
    /// Rows to write, in the order of their keys, each key once.
    pub rows: Vec<Row>,
    /// Frames to store, in order.
    pub frames: Vec<Frame>,
    /// The alarms that the caller must report.
    pub alarms: Vec<Alarm>,
}

/// The reply to an accepted command. Coordinators exchange it for forwarded proposals, encoded under the number of its
/// variant.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    Done = 0,
    District(DistrictId) = 1,
    /// The machine for which the join token was created.
    Join(Newcomer) = 2,
    Joined {
        newcomer: Newcomer,
        /// The node's name; empty for a coordinator.
        name: String,
        /// The node's district; 0 for a coordinator.
        district: DistrictId,
    } = 3,
    Candidates {
        /// The number of candidates who were not on the roster before.
        added: u32,
        /// The number of existing candidates whose data changed.
        changed: u32,
        /// The number of existing candidates whose data did not change.
        unchanged: u32,
    } = 4,
    Blob {
        /// The number of bytes stored so far, counted from the blob's start.
        received: u32,
        /// Whether the whole blob is stored and its hash is correct.
        complete: bool,
    } = 5,
    /// The published version.
    Paper(PaperRef) = 6,
    Key(KeyVersion) = 7,
    Sitting(SittingId) = 8,
    Delivered {
        /// One result for each log that the frames belong to.
        logs: Vec<Delivery>,
        /// The parse errors of frames that are too damaged to identify their log.
        damaged: Vec<String>,
    } = 9,
    Scores {
        /// The number of candidates who now have a score in the set.
        recorded: u32,
    } = 10,
    Marks {
        /// The number of marks that were new or revised.
        taken: u32,
        /// The number of marks that repeated the marker's current mark.
        unchanged: u32,
    } = 11,
    Decided(Decision) = 12,
    MarksWithdrawn {
        /// The marker whose marks were withdrawn, for the audit log.
        marker: String,
        /// The number of that marker's marks that were withdrawn.
        withdrawn: u32,
        /// The number of scripts whose moderator's mark was withdrawn as a consequence.
        moderations: u32,
    } = 13,
    /// The first of the candidate numbers that were reserved.
    Numbers(CandidateId) = 14,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delivery {
    pub log: LogId,
    /// The log's new watermark, or the reason why a frame was refused. Frames before the refused one were accepted, and
    /// those after it were skipped.
    pub result: Result<Watermark, Refusal>,
}

/// A part of a row's key that says which exams the row is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum KeyPart {
    Exam(ExamId),
    Sitting(SittingId),
    Paper(PaperRef),
}

/// Collects changes while a command is applied; a key written twice keeps its last value.
#[derive(Debug, Default)]
pub(crate) struct Changes {
    /// The timestamp of the command that is being applied.
    pub(crate) at: protocol::time::Instant,
    pub(crate) rows: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    /// The values that changed rows had before the command, or `None` for a new row. Only tables that track old values
    /// fill this in.
    pub(crate) overwritten: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    /// What the keys of `rows` name.
    pub(crate) key_parts: BTreeSet<KeyPart>,
    pub(crate) frames: Vec<Frame>,
    pub(crate) alarms: Vec<Alarm>,
}

impl Changes {
    pub(crate) fn into_effects(self, outcome: Result<Outcome, Rejection>) -> Effects {
        Effects {
            outcome,
            rows: self.rows.into_iter().collect(),
            frames: self.frames,
            alarms: self.alarms,
        }
    }
}

//! What applying a command did: the answer for whoever asked, and what the shell must make durable in one batch.

use std::collections::BTreeMap;

use numbered::numbered;
use protocol::{
    frame::Frame,
    ids::{CandidateId, DistrictId, KeyVersion, LogId, PaperRef, SittingId},
    watermark::Watermark,
    wire::{centre::Refusal, join::Newcomer},
};
use serde::{Deserialize, Serialize};

use crate::model::{act::Decision, alarm::Alarm, rejection::Rejection};

/// A row's key and its new value; `None` removes the row.
pub type Row = (Vec<u8>, Option<Vec<u8>>);

/// What a command did.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Effects {
    /// The answer. A rejected command changed nothing but, for a blob with a wrong hash, dropped that blob.
    pub outcome: Result<Outcome, Rejection>,
    /// Rows to write, in the order of their keys, each key once.
    pub rows: Vec<Row>,
    /// Frames to store, in order.
    pub frames: Vec<Frame>,
    /// What somebody must be told.
    pub alarms: Vec<Alarm>,
}

/// What a command gives back. Sent between coordinators with forwarded proposals, under the number of the variant.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// Done; there is nothing to tell.
    Done = 0,
    /// The district's id.
    District(DistrictId) = 1,
    /// Whom the token is for.
    Join(Newcomer) = 2,
    /// The newcomer is welcome.
    Joined {
        /// The machine that is now a member.
        newcomer: Newcomer,
        /// The node's name; empty for a coordinator.
        name: String,
        /// The node's district; 0 for a coordinator.
        district: DistrictId,
    } = 3,
    /// How the roster changed.
    Candidates {
        /// How many were not on the roster before.
        added: u32,
        /// Known ones with other data.
        changed: u32,
        /// Known ones without a change.
        unchanged: u32,
    } = 4,
    /// How much of the blob is held.
    Blob {
        /// Bytes from its beginning.
        received: u32,
        /// Whether that is all of it (and its hash is right).
        complete: bool,
    } = 5,
    /// The published version.
    Paper(PaperRef) = 6,
    /// The answer key's version.
    Key(KeyVersion) = 7,
    /// The sitting's number.
    Sitting(SittingId) = 8,
    /// Where the logs stand.
    Delivered {
        /// Each log that frames came of, once.
        logs: Vec<Delivery>,
        /// What was wrong with bytes that do not even name a log.
        damaged: Vec<String>,
    } = 9,
    /// How many scores the set holds now.
    Scores {
        /// Candidates with a score.
        recorded: u32,
    } = 10,
    /// How marks were taken.
    Marks {
        /// New ones, and changes of mind.
        taken: u32,
        /// Given before, the same.
        unchanged: u32,
    } = 11,
    /// What came of an approval.
    Decided(Decision) = 12,
    /// How many marks count no more.
    MarksWithdrawn {
        /// The name under which they stood, for the audit.
        marker: String,
        /// The marks under that name.
        withdrawn: u32,
        /// Scripts that lost their moderator's mark with them.
        moderations: u32,
    } = 13,
    /// The first of the candidate numbers that were reserved.
    Numbers(CandidateId) = 14,
}

/// How one log's frames were taken.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delivery {
    /// The log that the frames belong to.
    pub log: LogId,
    /// How far it is held now; or why its frames (from the first refused one on) were not taken.
    pub result: Result<Watermark, Refusal>,
}

/// Collects changes while a command is applied; a key written twice keeps its last value.
#[derive(Debug, Default)]
pub(crate) struct Changes {
    /// The time of the command that makes them.
    pub(crate) at: protocol::time::Instant,
    pub(crate) rows: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    /// The rows of the tables that keep old values, as they were before the command; `None` for a new row.
    pub(crate) overwritten: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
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

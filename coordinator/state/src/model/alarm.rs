//! What a person must be told. An alarm is raised again under the same kind and subject: its count grows, it is not
//! doubled; so a node that repeats a fault a thousand times leaves one alarm.

use numbered::numbered;
use protocol::{ids::LogId, time::Instant};
use serde::{Deserialize, Serialize};

/// An alarm as it is kept and shown.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Alarm {
    /// With the log, it identifies the alarm: a repeat only raises the count.
    pub kind: AlarmKind,
    /// Of which log.
    pub log: LogId,
    /// What happened last, and what to do, in a sentence.
    pub detail: String,
    /// When it was raised first.
    pub first: Instant,
    /// When it was raised last.
    pub last: Instant,
    /// How often it was raised, the first time included.
    pub count: u64,
}

/// Kinds of alarms. Stored under the number of the variant.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum AlarmKind {
    /// Two histories of one log: its disk was restored or altered.
    Fork = 0,
    /// A frame with a broken hash.
    Damaged = 1,
    /// Records that this program cannot read.
    Unreadable = 2,
    /// Frames of a node that the cluster does not know.
    UnknownNode = 3,
    /// A node signed a head that lies before, or beside, what it signed or delivered earlier.
    HeadWentBack = 4,
    /// Frames of a node that was removed came afterwards.
    AfterRemoval = 5,
}

//! Alarms about nodes' logs that need a person's attention. Raising an alarm of the same kind for the same log again
//! updates it and increments its count, so a node that repeats a fault a thousand times leaves one alarm.

use numbered::numbered;
use protocol::{ids::LogId, time::Instant};
use serde::{Deserialize, Serialize};

/// A stored alarm, which covers all occurrences of one kind of fault in one log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Alarm {
    /// The kind of fault. Together with `log`, it identifies the alarm.
    pub kind: AlarmKind,
    pub log: LogId,
    /// A description of the latest occurrence, and of what to do about it.
    pub detail: String,
    pub first: Instant,
    pub last: Instant,
    /// The number of occurrences, including the first.
    pub count: u64,
}

/// The kind of fault that an alarm reports. It is stored under the number of its variant.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum AlarmKind {
    /// A node delivered two different histories of one log: its disk was restored or altered.
    Fork = 0,
    /// A frame's hash did not match its contents.
    Damaged = 1,
    /// A frame contains records that this version cannot decode.
    Unreadable = 2,
    /// Frames arrived from a node that the cluster does not know.
    UnknownNode = 3,
    /// A node signed a log head that is behind, or conflicts with, what it signed or delivered earlier.
    HeadWentBack = 4,
    /// Frames of a node arrived after the node was removed.
    AfterRemoval = 5,
}

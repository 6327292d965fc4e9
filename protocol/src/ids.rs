//! Identifiers: small natural keys, each in its own newtype, so that a candidate's number can never be passed as a
//! sitting's. The rest of the workspace imports them from here.

use std::{fmt, num::ParseIntError, str::FromStr};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

macro_rules! id {
    ($(#[$doc:meta])* $name:ident($inner:ty)) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize, JsonSchema)]
        #[serde(transparent)]
        pub struct $name(pub $inner);

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, "{}", self.0)
            }
        }

        impl FromStr for $name {
            type Err = ParseIntError;
            fn from_str(text: &str) -> Result<Self, ParseIntError> {
                text.parse().map(Self)
            }
        }
    };
}

id! {
    /// A district's id. The state has 36 districts, so 16 bits are ample.
    DistrictId(u16)
}
id! {
    /// A node's id. The centre assigns it when it creates the node's join token, and never reuses it.
    NodeId(u32)
}
id! {
    /// A coordinator's Raft id. A wiped coordinator rejoins under a new id.
    CoordinatorId(u64)
}
id! {
    /// A candidate's id, which is the number on the admit card.
    CandidateId(u32)
}
id! {
    /// A paper's id. Its published versions are numbered by [`PaperVersion`].
    PaperId(u32)
}
id! {
    /// The number of a published, immutable version of a paper, counted from 1.
    PaperVersion(u16)
}
id! {
    /// A sitting's id. A sitting offers one paper in one time window to a group of candidates in some districts.
    SittingId(u32)
}
id! {
    /// The number of an item in its paper, from 1, in the paper's own order (not the candidate's).
    ItemNo(u16)
}
id! {
    /// The number of an option within its item, counted from 1. It is the same in every language.
    OptionId(u8)
}
id! {
    /// The number of a part within its item, counted from 1.
    PartNo(u8)
}
id! {
    /// A response's sequence number at its device. It starts at 1 and increases within an epoch.
    ResponseSeq(u32)
}
id! {
    /// A random number that distinguishes the logs of one node. A node starts a new incarnation whenever it cannot be
    /// sure that its log is intact.
    Incarnation(u64)
}
id! {
    /// The number of a record in its log, from 1. Zero means "none yet".
    Sequence(u64)
}
id! {
    /// A random tag that identifies a device within an attempt.
    DeviceTag(u32)
}
id! {
    /// The id of an extension, a pause, a reopening or an incident note. It is normally random, so that a retry can be
    /// told from a new grant. Some ids are fixed, such as [`GrantId::EXTRA_TIME`].
    GrantId(u64)
}
id! {
    /// A document's revision in the feed. It increases with each change at the centre.
    Revision(u64)
}
id! {
    /// The number of a published version of an answer key, counted from 1.
    KeyVersion(u16)
}

impl GrantId {
    /// The grant for the total time given at nodes to make up for lost time, or with a reopening. The greatest value
    /// wins, so nothing is added twice if a grant is retried, or if two nodes that cannot reach each other grant the
    /// same minutes.
    pub const EXTRA_TIME: Self = Self(0);
    /// The grant for the total entitled time beyond what the attempt began with, for a disability that was registered
    /// or declared after the start. It is separate from [`GrantId::EXTRA_TIME`], so that the two add up. Here too the
    /// greatest value wins.
    pub const ENTITLED_TIME: Self = Self(1);

    /// The grant for the total time that the board added to the sitting. It adds to the time given in the hall.
    pub const BOARD_TIME: Self = Self(2);

    /// The grant that gives an attempt in a delayed sitting the time that the planned closing time would cut off. It is
    /// not extra time: it brings the attempt up to the normal duration at most.
    pub const LATE_START: Self = Self(3);
}

impl Sequence {
    /// Returns the next sequence.
    #[must_use]
    pub fn next(self) -> Self {
        Self(self.0 + 1)
    }
}

/// One candidate in one sitting, which identifies an attempt. Two nodes that start it while they cannot reach each
/// other refer to the same attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
pub struct AttemptKey {
    /// The sitting that the attempt belongs to.
    pub sitting: SittingId,
    /// The candidate who sits it.
    pub candidate: CandidateId,
}

impl AttemptKey {
    /// The key for records that belong to a node rather than to a candidate.
    pub const OF_NO_CANDIDATE: Self = Self {
        sitting: SittingId(0),
        candidate: CandidateId(0),
    };
}

impl SittingId {
    /// The lowest id of a drill, which is a rehearsal that nodes run by themselves. The centre never assigns this id or
    /// a higher one.
    pub const FIRST_DRILL: Self = Self(4_000_000_000);

    /// Returns whether this is the id of a drill.
    pub fn is_drill(self) -> bool {
        self >= Self::FIRST_DRILL
    }
}

impl fmt::Display for AttemptKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "sitting {} candidate {}", self.sitting, self.candidate)
    }
}

/// A paper's published version.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
pub struct PaperRef {
    /// The paper's number, which all its versions share.
    pub paper: PaperId,
    /// The number of this published version of the paper, from 1.
    pub version: PaperVersion,
}

impl fmt::Display for PaperRef {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}v{}", self.paper, self.version)
    }
}

/// The error for text that cannot be parsed as a [`PaperRef`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("this does not name a paper's version; write for example 1v1")]
pub struct NotAPaper;

impl FromStr for PaperRef {
    type Err = NotAPaper;

    fn from_str(text: &str) -> Result<Self, NotAPaper> {
        let (paper, version) = text.split_once('v').ok_or(NotAPaper)?;
        Ok(Self {
            paper: paper.parse().map_err(|_| NotAPaper)?,
            version: version.parse().map_err(|_| NotAPaper)?,
        })
    }
}

/// One incarnation of one node's log. Within it, a sequence number is never reused for different bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
pub struct LogId {
    /// The node that writes the log.
    pub node: NodeId,
    /// The random number that distinguishes this log from the node's other logs.
    pub incarnation: Incarnation,
}

impl fmt::Display for LogId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{:016x}", self.node, self.incarnation.0)
    }
}

/// The error for text that cannot be parsed as a [`LogId`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("this does not name a log; a log is written like 3-00000000000000ff")]
pub struct NotALog;

impl FromStr for LogId {
    type Err = NotALog;

    /// Accepts only the spelling that [`fmt::Display`] produces, because a signed text must have one canonical form.
    fn from_str(text: &str) -> Result<Self, NotALog> {
        let (node, incarnation) = text.split_once('-').ok_or(NotALog)?;
        let id = Self {
            node: node.parse().map_err(|_| NotALog)?,
            incarnation: Incarnation(u64::from_str_radix(incarnation, 16).map_err(|_| NotALog)?),
        };
        if id.to_string() == text {
            Ok(id)
        } else {
            Err(NotALog)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_log_has_one_spelling() {
        let id: LogId = "3-00000000000000ff".parse().unwrap();
        assert_eq!((id.node.0, id.incarnation.0), (3, 255));
        for text in [
            "",
            "3",
            "3-ff",
            "3-00000000000000FF",
            "03-00000000000000ff",
            "3-zz",
        ] {
            assert_eq!(text.parse::<LogId>(), Err(NotALog), "{text}");
        }
    }
}

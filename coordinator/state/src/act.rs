//! What two people decide together: releases and what stands around them. A value; who may do it and what it does is in
//! the registry. Made by the ops API. Stored under the number of the variant.

use std::fmt;

use numbered::numbered;
use protocol::{hash::Hash, ids::PaperRef, time::Instant};
use serde::{Deserialize, Serialize};

/// One such act.
#[numbered]
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Act {
    /// A paper's key may be given out now.
    Release(PaperRef) = 0,
    /// It may be given out from a time on.
    Schedule {
        /// The paper whose key is to be released.
        paper: PaperRef,
        /// The earliest time of the release.
        at: Instant,
    } = 1,
    /// The time that was set does not count.
    Unschedule(PaperRef) = 2,
    /// The paper must not be sat any more.
    Withdraw {
        /// The version of the paper that is withdrawn.
        paper: PaperRef,
        /// Why, as candidates are told.
        reason: String,
    } = 3,
    /// Its key may be dealt to officers in shares.
    Deal(PaperRef) = 4,
    /// Somebody may take part in such decisions.
    AddOfficer {
        /// The name under which the new officer's approvals are recorded.
        name: String,
        /// BLAKE3 of their token.
        token_hash: Hash,
    } = 5,
    /// Somebody may not any more.
    RemoveOfficer {
        /// The name under which the officer was added.
        name: String,
    } = 6,
    /// Somebody may take part in such decisions, by a secret that they made themselves. Both approvals name the same hash, so
    /// nobody can put another secret in. [`Act::AddOfficer`] is what a centre proposes for its first officers, and what
    /// stands in older logs.
    AppointOfficer {
        /// The name under which the new officer's approvals are recorded.
        name: String,
        /// BLAKE3 of their secret.
        secret_hash: Hash,
    } = 7,
    /// Its key may be dealt to so many officers. [`Act::Deal`], which does not say to how many, stands in older logs.
    DealShares {
        /// The paper whose key is split into shares.
        paper: PaperRef,
        /// To how many.
        officers: u8,
        /// How many of them open it.
        need: u8,
    } = 8,
    /// Somebody may not any more, and two others stay who can decide. [`Act::RemoveOfficer`], which could leave one who then
    /// appoints whom they like, stands in older logs.
    DismissOfficer {
        /// The name under which the officer was added.
        name: String,
    } = 9,
}

/// What came of an act.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Decision {
    /// It is done.
    Done {
        /// What was decided, in words for the officer.
        what: String,
    } = 0,
    /// It waits for another officer.
    Waits {
        /// What waits for approval, in words for the officer.
        what: String,
        /// Who approved it first.
        first: String,
    } = 1,
}

impl Act {
    /// The paper it is about.
    pub fn paper(&self) -> Option<PaperRef> {
        match self {
            Self::Release(paper)
            | Self::Schedule { paper, .. }
            | Self::Unschedule(paper)
            | Self::Withdraw { paper, .. }
            | Self::Deal(paper)
            | Self::DealShares { paper, .. } => Some(*paper),
            Self::AddOfficer { .. }
            | Self::RemoveOfficer { .. }
            | Self::AppointOfficer { .. }
            | Self::DismissOfficer { .. } => None,
        }
    }

    /// What two approvals must agree in; the reason of a withdrawal is the first one's.
    pub(crate) fn subject(&self) -> Hash {
        let text = match self {
            Self::Schedule { paper, at } => format!("schedule {paper} {}", at.0),
            // Two newlines, which no name has: nothing else comes to the same text.
            Self::AppointOfficer { name, secret_hash } => format!("appoint\n{name}\n{secret_hash}"),
            other => other.to_string(),
        };
        Hash::blake3(text.as_bytes())
    }

    /// Its name, for the audit.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Release(_) => "approve release",
            Self::Schedule { .. } => "approve schedule",
            Self::Unschedule(_) => "approve end of schedule",
            Self::Withdraw { .. } => "approve withdrawal",
            Self::Deal(_) | Self::DealShares { .. } => "approve shares",
            Self::AddOfficer { .. } | Self::AppointOfficer { .. } => "approve new officer",
            Self::RemoveOfficer { .. } | Self::DismissOfficer { .. } => "approve removal of officer",
        }
    }
}

/// What it is, in words; never a reason or a token.
impl fmt::Display for Act {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Release(paper) => write!(f, "the release of paper {paper}"),
            Self::Schedule { paper, .. } => write!(f, "the time of release of paper {paper}"),
            Self::Unschedule(paper) => write!(f, "the end of the schedule of paper {paper}"),
            Self::Withdraw { paper, .. } => write!(f, "the withdrawal of paper {paper}"),
            Self::Deal(paper) => write!(f, "shares of the key of paper {paper}"),
            Self::AddOfficer { name, .. } => write!(f, "officer {name}"),
            Self::RemoveOfficer { name } | Self::DismissOfficer { name } => {
                write!(f, "the removal of officer {name}")
            }
            Self::AppointOfficer { name, secret_hash } => {
                write!(
                    f,
                    "officer {name}, whose secret has the fingerprint {}",
                    secret_hash.fingerprint()
                )
            }
            Self::DealShares {
                paper,
                officers,
                need,
            } => write!(
                f,
                "{officers} shares of the key of paper {paper}, {need} of which open it"
            ),
        }
    }
}

impl fmt::Debug for Act {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Act({self})")
    }
}

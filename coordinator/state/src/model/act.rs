//! Acts: the decisions that two officers approve together, such as releases and changes to sittings or accounts. The
//! ops API creates them. This module only defines the values; the registry checks and applies them. An act is stored
//! under the number of its variant.

mod content;

use std::{collections::BTreeSet, fmt};

use numbered::numbered;
use protocol::{codec, hash::Hash, ids::PaperRef, site::Site, time::Instant};
use serde::{Deserialize, Serialize};

pub use self::content::{AccessChange, Change, KeyCorrection, NewResit, Profile, SittingChange};
use crate::{SubjectCommand, model::wording};

/// A decision that two officers approve together, in a cluster that has officers.
#[numbered]
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Act {
    /// Allows a paper's key to be released now.
    Release(PaperRef) = 0,
    /// Allows a paper's key to be released from a given time.
    Schedule {
        paper: PaperRef,
        /// The earliest time of the release.
        at: Instant,
    } = 1,
    /// Cancels a paper's scheduled release.
    Unschedule(PaperRef) = 2,
    /// Withdraws a paper, so that it can no longer be sat.
    Withdraw {
        paper: PaperRef,
        /// The reason, which is shown to candidates.
        reason: String,
    } = 3,
    /// Retired. Allows one officer to get all shares of a paper's key.
    Deal(PaperRef) = 4,
    /// Retired. Adds an officer whose secret the proposer made.
    AddOfficer {
        name: String,
        /// The BLAKE3 hash of the officer's token.
        token_hash: Hash,
    } = 5,
    /// Retired. Removes an officer, even if only one is left.
    RemoveOfficer {
        name: String,
    } = 6,
    /// Retired. Adds an officer who has generated their own secret. Both approvals name the same hash, so neither
    /// approver can substitute another secret.
    AppointOfficer {
        name: String,
        /// The BLAKE3 hash of the officer's secret.
        secret_hash: Hash,
    } = 7,
    /// Retired. The same as [`Act::Deal`] with a given number of shares.
    DealShares {
        paper: PaperRef,
        /// The number of officers who receive a share.
        officers: u8,
        /// The number of shares needed to recover the key.
        need: u8,
    } = 8,
    /// Retired. Removes an officer, provided that two others remain.
    DismissOfficer {
        name: String,
    } = 9,
    /// Changes a sitting, or sends a notice to its candidates.
    ChangeSitting(SittingChange) = 10,
    /// Plans a sitting for named candidates.
    Resit(NewResit) = 11,
    Access(AccessChange) = 12,
    /// Corrects an answer key. For a paper outside any exam, a caller with the operators' token instead proposes
    /// `Command::CorrectKey`, which needs no approval.
    CorrectKey(KeyCorrection) = 13,
    /// A [`SubjectCommand`], applied once two officers have approved it.
    Subject(SubjectCommand) = 14,
    /// Like [`Act::ChangeSitting`], but for venues that have their own nodes. The change's `districts` is empty.
    ChangeVenues(SittingChange, BTreeSet<Site>) = 15,
}

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Decision {
    /// The decision has taken effect.
    Done {
        /// A description of the decision, shown to the officer.
        what: String,
    } = 0,
    /// The act awaits another officer's approval.
    Waits {
        /// A description of the act, shown to the officer.
        what: String,
        /// The name of the officer who gave the first approval.
        first: String,
    } = 1,
}

impl Act {
    /// Returns the act that applies `change` at `venues`, or in the change's districts if `venues` is empty.
    pub fn of_change(change: SittingChange, venues: BTreeSet<Site>) -> Self {
        if venues.is_empty() {
            Self::ChangeSitting(change)
        } else {
            Self::ChangeVenues(change, venues)
        }
    }

    /// Returns the change to a sitting and its venues, or `None` for any other act. The inverse of [`Self::of_change`].
    pub fn change(&self) -> Option<(&SittingChange, &BTreeSet<Site>)> {
        const NONE: &BTreeSet<Site> = &BTreeSet::new();
        match self {
            Self::ChangeSitting(change) => Some((change, NONE)),
            Self::ChangeVenues(change, venues) => Some((change, venues)),
            _ => None,
        }
    }

    /// Returns the paper, if this act schedules, releases or withdraws a paper or splits its key.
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
            | Self::DismissOfficer { .. }
            | Self::ChangeSitting(_)
            | Self::ChangeVenues(..)
            | Self::Resit(_)
            | Self::Access(_)
            | Self::CorrectKey(_)
            | Self::Subject(_) => None,
        }
    }

    pub fn reason(&self) -> &str {
        match self {
            Self::Withdraw { reason, .. }
            | Self::ChangeSitting(SittingChange { reason, .. })
            | Self::ChangeVenues(SittingChange { reason, .. }, _)
            | Self::Resit(NewResit { reason, .. }) => reason,
            Self::Subject(command) => command.rules().reason().unwrap_or_default(),
            _ => "",
        }
    }

    /// Returns the lowest cluster level that supports this act.
    pub(crate) fn level(&self) -> u16 {
        match self {
            Self::Release(_)
            | Self::Schedule { .. }
            | Self::Unschedule(_)
            | Self::Withdraw { .. }
            | Self::Deal(_)
            | Self::DealShares { .. }
            | Self::AddOfficer { .. }
            | Self::RemoveOfficer { .. }
            | Self::AppointOfficer { .. }
            | Self::DismissOfficer { .. } => 0,
            Self::ChangeSitting(_) | Self::Resit(_) | Self::Access(_) | Self::CorrectKey(_) => 7,
            Self::Subject(command) => command.spec().level,
            Self::ChangeVenues(..) => 9,
        }
    }

    /// Returns the hash that identifies the act: two approvals belong together if their hashes match. The reason for
    /// withdrawing a paper is not hashed, so the first approver's reason is used.
    pub(crate) fn subject(&self) -> Hash {
        let text = match self {
            Self::Schedule { paper, at } => format!("schedule {paper} {}", at.0),
            // No name contains a newline, so no other act can produce the same text.
            Self::AppointOfficer { name, secret_hash } => format!("appoint\n{name}\n{secret_hash}"),
            Self::Subject(SubjectCommand::Rulings(command)) => {
                return Self::Subject(SubjectCommand::Rulings(command.without_wrapped_key())).hash_of_bytes();
            }
            Self::ChangeSitting(_)
            | Self::ChangeVenues(..)
            | Self::Resit(_)
            | Self::Access(_)
            | Self::Subject(_) => return self.hash_of_bytes(),
            other => other.to_string(),
        };
        Hash::blake3(text.as_bytes())
    }

    fn hash_of_bytes(&self) -> Hash {
        Hash::blake3(&codec::encode_large(self).expect("a command is bounded far below the codec's limit"))
    }

    /// Returns the act's operation name for the audit log.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Release(_) => "approve release",
            Self::Schedule { .. } => "approve schedule",
            Self::Unschedule(_) => "approve end of schedule",
            Self::Withdraw { .. } => "approve withdrawal",
            Self::Deal(_) | Self::DealShares { .. } => "approve shares",
            Self::AddOfficer { .. } | Self::AppointOfficer { .. } => "approve new officer",
            Self::RemoveOfficer { .. } | Self::DismissOfficer { .. } => "approve removal of officer",
            Self::ChangeSitting(asked) | Self::ChangeVenues(asked, _) => match asked.change {
                Change::Notice(_) => "send notice",
                _ => "change sitting",
            },
            Self::Resit(_) => "plan resit",
            Self::Access(_) => "change access",
            Self::CorrectKey(_) => "correct answer key",
            Self::Subject(command) => command.spec().name,
        }
    }
}

/// Describes the act for people to read, without its reason or any token.
impl fmt::Display for Act {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::ChangeSitting(change) | Self::ChangeVenues(change, _) => change.fmt(f),
            Self::Access(change) => change.fmt(f),
            Self::Subject(command) => f.write_str(command.spec().name),
            Self::Resit(resit) => write!(
                f,
                "a resit of sitting {} for {} candidates, on paper {}, from {} to {}",
                resit.original,
                resit.candidates.len(),
                resit.paper,
                wording::time(resit.opens),
                wording::time(resit.closes)
            ),
            Self::CorrectKey(KeyCorrection {
                paper, follows, file, ..
            }) => write!(
                f,
                "correcting version {follows} of the answer key of paper {paper} by the file with SHA-256 {file}"
            ),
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

impl fmt::Display for SittingChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sitting = self.sitting;
        match &self.change {
            Change::Move(opens) => write!(f, "moving sitting {sitting} to {}", wording::time(*opens)),
            Change::StartLate(seconds) => write!(
                f,
                "starting sitting {sitting} late by {}",
                wording::length(*seconds)
            ),
            Change::MoreTime(seconds) => {
                write!(f, "{} more time for sitting {sitting}", wording::length(*seconds))
            }
            Change::Paper(paper) => write!(f, "paper {paper} for sitting {sitting}"),
            Change::Cancel => write!(f, "cancelling sitting {sitting}"),
            Change::Notice(message) => {
                write!(f, "the notice \"{}\"", message.text)?;
                for (language, text) in &message.translations {
                    write!(f, " ({language}: \"{text}\")")?;
                }
                if let Some((paper, item)) = message.question {
                    write!(f, " at question {item} of paper {paper}")?;
                }
                write!(f, " for sitting {sitting}")
            }
        }
    }
}

impl fmt::Display for AccessChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let described = |profile: &Profile| {
            let (name, roles) = (&profile.name, profile.roles_in_words());
            match profile.phone.as_str() {
                "" => format!("{name} as {roles}"),
                phone => format!("{name} (phone {phone}) as {roles}"),
            }
        };
        match self {
            Self::AddAccount(profile) => write!(f, "an account for {}", described(profile)),
            Self::EditAccount(profile) => write!(f, "changed account details: {}", described(profile)),
            Self::ResetAccount(name) => write!(f, "resetting the account of {name}"),
            Self::RemoveAccount(name) => write!(f, "removing the account of {name}"),
            Self::AddToken(profile, _) => write!(f, "a token for {}", described(profile)),
            Self::RemoveToken(name) => write!(f, "removing the token {name}"),
            Self::SetStrict(true) => f.write_str("switching strict mode on"),
            Self::SetStrict(false) => f.write_str("switching strict mode off"),
        }
    }
}

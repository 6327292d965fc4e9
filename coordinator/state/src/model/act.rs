//! What two people decide together: releases, changes to sittings, accounts. A value; who may do it and what it does is in
//! the registry. Made by the ops API. Stored under the number of the variant.

mod content;

use std::{collections::BTreeSet, fmt};

use numbered::numbered;
use protocol::{codec, hash::Hash, ids::PaperRef, role::Role, site::Site, time::Instant};
use serde::{Deserialize, Serialize};

pub use self::content::{AccessChange, Change, KeyCorrection, NewResit, Profile, SittingChange};
use crate::{SubjectCommand, model::wording};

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
    /// Changes a sitting, or sends a notice to it.
    ChangeSitting(SittingChange) = 10,
    /// Plans a sitting for named candidates.
    Resit(NewResit) = 11,
    /// Changes accounts, tokens or strict mode.
    Access(AccessChange) = 12,
    /// Corrects an answer key. The operators' token does that alone, by a command.
    CorrectKey(KeyCorrection) = 13,
    /// A subject's command, applied once two officers have approved it.
    Subject(SubjectCommand) = 14,
    /// As [`Act::ChangeSitting`], at venues that have their own nodes. The change names no district.
    ChangeVenues(SittingChange, BTreeSet<Site>) = 15,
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
    /// The act that makes a change at these venues or, without any, in its districts.
    pub fn of_change(change: SittingChange, venues: BTreeSet<Site>) -> Self {
        if venues.is_empty() {
            Self::ChangeSitting(change)
        } else {
            Self::ChangeVenues(change, venues)
        }
    }

    /// The inverse of [`Self::of_change`].
    pub fn change(&self) -> Option<(&SittingChange, &BTreeSet<Site>)> {
        const NONE: &BTreeSet<Site> = &BTreeSet::new();
        match self {
            Self::ChangeSitting(change) => Some((change, NONE)),
            Self::ChangeVenues(change, venues) => Some((change, venues)),
            _ => None,
        }
    }

    /// The paper whose key it is about.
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

    /// Why the officer asks for it; empty if they gave no reason.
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

    /// The cluster level from which on every coordinator knows it.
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

    /// What two approvals must agree in; the reason of a withdrawal is the first one's.
    pub(crate) fn subject(&self) -> Hash {
        let text = match self {
            Self::Schedule { paper, at } => format!("schedule {paper} {}", at.0),
            // Two newlines, which no name has: nothing else comes to the same text.
            Self::AppointOfficer { name, secret_hash } => format!("appoint\n{name}\n{secret_hash}"),
            Self::ChangeSitting(_)
            | Self::ChangeVenues(..)
            | Self::Resit(_)
            | Self::Access(_)
            | Self::Subject(_) => {
                return Hash::blake3(
                    &codec::encode_large(self).expect("a command is bounded far below the codec's limit"),
                );
            }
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

/// What it is, in words; never a reason or a token.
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
        let described = |Profile {
                             name, phone, roles, ..
                         }: &Profile| match phone.as_str() {
            "" => format!("{name} as {}", Role::list(roles)),
            phone => format!("{name} (phone {phone}) as {}", Role::list(roles)),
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

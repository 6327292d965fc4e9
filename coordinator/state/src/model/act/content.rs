//! The payloads of the acts on sittings, accounts and answer keys. The order of the fields is the stored format.

use std::collections::BTreeSet;

use numbered::numbered;
use protocol::{
    amendment::Message,
    hash::Hash,
    ids::{CandidateId, DistrictId, KeyVersion, PaperRef, SittingId},
    role::Role,
    time::Instant,
};
use serde::{Deserialize, Serialize};

/// A change to a sitting in some of its districts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SittingChange {
    /// The sitting to change. Naming a reserve sitting (a standby with another paper) changes its original, because the
    /// two share their amendments.
    pub sitting: SittingId,
    /// The districts in which the change applies, all of which must belong to the sitting. Empty only if the act names
    /// venues instead.
    pub districts: BTreeSet<DistrictId>,
    pub change: Change,
    /// The reason, which is shown to candidates. It is required only for a cancellation.
    pub reason: String,
}

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change {
    /// Moves the sitting to open at this time. Its window keeps its length.
    Move(Instant) = 0,
    /// Delays the sitting's close by this total number of seconds. If it has not opened yet, the opening is delayed as
    /// well.
    StartLate(u32) = 1,
    /// Lengthens every attempt by this total number of seconds.
    MoreTime(u32) = 2,
    /// Switches the candidates who have not begun to this paper.
    Paper(PaperRef) = 3,
    /// Cancels the sitting: no more attempts can begin, and it counts in no result.
    Cancel = 4,
    /// Shows this message to the sitting's candidates.
    Notice(Message) = 5,
}

/// The plan of a resit, before it is assigned a sitting number.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewResit {
    /// The sitting that the resit replaces for its candidates. The resit has the same duration.
    pub original: SittingId,
    pub title: String,
    /// The resit's paper, which usually differs from the original sitting's.
    pub paper: PaperRef,
    /// The earliest time at which an attempt may begin.
    pub opens: Instant,
    /// The end of the window in which an attempt may begin.
    pub closes: Instant,
    /// The resit's candidates. Each sits in their current district, according to the original sitting's exam or else
    /// the roster.
    pub candidates: BTreeSet<CandidateId>,
    /// The reason, which is recorded in the audit log.
    pub reason: String,
}

/// The identity and permissions of an account or a named token.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Profile {
    /// The name, which is unique ignoring case and is never reused for another person.
    pub name: String,
    /// A phone number at which colleagues can reach the person. It may be empty.
    pub phone: String,
    /// The granted roles. An examiner has none, and everybody else at least one.
    pub roles: BTreeSet<Role>,
    /// The districts that [`Role::District`] gives access to, or to which an examiner is limited. Otherwise it is empty.
    pub districts: BTreeSet<DistrictId>,
}

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AccessChange {
    /// Creates an account and its invitation.
    AddAccount(Profile) = 0,
    /// Replaces the profile of the account with this name.
    EditAccount(Profile) = 1,
    /// Ends an account's sessions, erases its password and second factor, and invites the person again.
    ResetAccount(String) = 2,
    RemoveAccount(String) = 3,
    /// Creates a token for a program. The hash is the BLAKE3 of the token's secret.
    AddToken(Profile, Hash) = 4,
    RemoveToken(String) = 5,
    /// Switches strict mode on or off. In strict mode, the operators' token has only an engineer's permissions, and
    /// officers must sign in.
    SetStrict(bool) = 6,
}

/// The next version of an answer key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyCorrection {
    pub paper: PaperRef,
    /// The key version on which the correction is based. Once a newer version exists, the correction can no longer be
    /// approved.
    pub follows: KeyVersion,
    /// The SHA-256 hash of the corrections file.
    pub file: Hash,
    /// The complete corrected answer key, wrapped under the cluster key.
    pub wrapped: Vec<u8>,
}

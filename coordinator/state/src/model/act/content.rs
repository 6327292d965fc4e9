//! What the acts on sittings and people carry. The order of the fields is the stored format.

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
    /// Naming a reserve changes its original, whose amendments it shares.
    pub sitting: SittingId,
    /// Each a district of the sitting. There is at least one, unless the act names venues.
    pub districts: BTreeSet<DistrictId>,
    /// What happens to the sitting there.
    pub change: Change,
    /// Candidates read it. Only a cancellation must have one.
    pub reason: String,
}

/// What the board can do to a sitting.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change {
    /// It opens at this time, and its window keeps its length.
    Move(Instant) = 0,
    /// It closes so many seconds later in all. If it has not opened, it also opens that much later.
    StartLate(u32) = 1,
    /// Every attempt lasts so many seconds longer in all.
    MoreTime(u32) = 2,
    /// Whoever has not begun sits this paper.
    Paper(PaperRef) = 3,
    /// Nobody begins it any more, and it counts in no merit list.
    Cancel = 4,
    /// Those who sit are shown this message.
    Notice(Message) = 5,
}

/// A resit before it has a number.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewResit {
    /// The sitting that it replaces for its candidates. It has the same duration.
    pub original: SittingId,
    /// What candidates see it called.
    pub title: String,
    /// Usually another than the original's.
    pub paper: PaperRef,
    /// From when an attempt may begin.
    pub opens: Instant,
    /// Until when an attempt may begin.
    pub closes: Instant,
    /// Each sits it in the district that the roster names.
    pub candidates: BTreeSet<CandidateId>,
    /// It stays in the audit log.
    pub reason: String,
}

/// Who an account or a named token stands for, and what it may do.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Profile {
    /// Unique whatever its capitals, and never given to another person.
    pub name: String,
    /// Where colleagues reach the person; may be empty.
    pub phone: String,
    /// There is at least one.
    pub roles: BTreeSet<Role>,
    /// What [`Role::District`] may see; empty without that role.
    pub districts: BTreeSet<DistrictId>,
}

/// A change to who may do what.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AccessChange {
    /// Makes an account, with an invitation.
    AddAccount(Profile) = 0,
    /// Replaces the profile of the account with this name.
    EditAccount(Profile) = 1,
    /// Ends an account's sessions, forgets its password and second factor, and invites the person again.
    ResetAccount(String) = 2,
    /// Closes an account for good.
    RemoveAccount(String) = 3,
    /// Makes a token for a program, by the BLAKE3 of its secret.
    AddToken(Profile, Hash) = 4,
    /// Revokes the token with this name.
    RemoveToken(String) = 5,
    /// Switches strict mode on or off.
    SetStrict(bool) = 6,
}

/// The next version of an answer key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyCorrection {
    /// The paper whose key is corrected.
    pub paper: PaperRef,
    /// The version that it was made from. Once there is a newer one, it can no longer be approved.
    pub follows: KeyVersion,
    /// SHA-256 of the file of corrections.
    pub file: Hash,
    /// The whole key, wrapped under the cluster key.
    pub wrapped: Vec<u8>,
}

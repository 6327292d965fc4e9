//! The claims of a candidate's token. A node seals them as PASETO v4.local under the token key in its feed, so every
//! node that shares that key can check them offline.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::{
    choices::ElectiveMask,
    epoch::{Epoch, Stays},
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, DeviceTag, DistrictId, GrantId, Revision, SittingId},
    sitting::Sitting,
    time::Instant,
};

/// The claims of a token.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Claims {
    /// The candidate who signed in.
    pub candidate: CandidateId,
    /// The district in which the candidate is registered.
    pub district: DistrictId,
    /// The device that the token was issued to.
    pub device: DeviceTag,
    /// When nodes stop accepting the token.
    pub expires: Instant,
    /// The attempt that the token is for, or `None` before a start.
    pub attempt: Option<AttemptClaim>,
    /// The attempt's other known epochs (periods at one device and node). The device may forward their responses to
    /// another node. Empty in a token from an older node.
    #[serde(default)]
    pub stays: Stays,
    /// The access code that was in force at the sign-in. `None` in a token from 0.8.0 or earlier, which can only
    /// continue its attempt.
    #[serde(default)]
    pub code: Option<CodeClaim>,
    /// After a sign-in with an invigilator's spare code, the planned sitting for which that code was given. The token
    /// then opens only that sitting and its reserves.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub only: Option<SittingId>,
    /// After a sign-in by a [link for one test](crate::sign_in_link::TestLink), that test. The token then opens only the
    /// test's sittings, which include its make-ups and reserves.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub test: Option<ExamId>,
}

/// Identifies a candidate's access code, as a node knew it at one state of its feed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct CodeClaim {
    /// The first bytes of the code's hash.
    tag: u32,
    revision: Revision,
    /// The centre's time at which the feed was last complete, if it ever was.
    as_of: Option<Instant>,
}

/// The claims about an attempt, which another node needs in order to take the attempt over.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct AttemptClaim {
    /// The sitting that the attempt belongs to.
    pub sitting: SittingId,
    /// The epoch that this device writes responses in.
    pub epoch: Epoch,
    /// The deadline when the token was made.
    pub deadline: Instant,
    /// The part of the deadline that staff granted for lost time ([`crate::ids::GrantId::EXTRA_TIME`]). It is 0 in a
    /// token from an older node.
    #[serde(default)]
    pub extra_time_ms: u32,
    /// The part of the deadline that is extra time for a disability, granted after the start
    /// ([`crate::ids::GrantId::ENTITLED_TIME`]). It is 0 in a token from an older node.
    #[serde(default)]
    pub entitled_ms: u32,
    /// The time that the board added to the deadline ([`GrantId::BOARD_TIME`]). It is 0 in a token from an older node.
    #[serde(default)]
    pub board_ms: u32,
    /// The part of the deadline that makes up for a sitting that started late ([`GrantId::LATE_START`]). It is 0 in a
    /// token from an older node.
    #[serde(default)]
    pub late_start_ms: u32,
    /// The electives that the attempt began with, if its paper has any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub electives: Option<ElectiveMask>,
}

impl CodeClaim {
    /// Creates the claim from a [`crate::roster::Candidate::code_hash`], and the state of the feed that has it.
    pub fn new(code_hash: Hash, revision: Revision, as_of: Option<Instant>) -> Self {
        let [first, second, third, fourth, ..] = code_hash.0;
        let tag = u32::from_be_bytes([first, second, third, fourth]);
        Self { tag, revision, as_of }
    }

    /// Returns whether `known` is another code that came after this one. A node that has not heard of a new code yet
    /// knows an earlier one, and must accept the tokens that its peer has issued for the new code.
    ///
    /// The peer's feed must then be ahead both in revision and in time. Revisions go back when the centre is restored,
    /// and times when its clock is corrected.
    pub fn is_replaced_by(self, known: Self) -> bool {
        let is_ahead =
            self.revision > known.revision && known.as_of.is_none_or(|known| self.as_of > Some(known));
        self.tag != known.tag && !is_ahead
    }
}

impl AttemptClaim {
    /// Returns the grants that `deadline` already includes. A node that takes the attempt over must record each under
    /// its own id, or the merge would count it twice.
    pub fn grants(&self) -> [(GrantId, u32); 4] {
        [
            (GrantId::EXTRA_TIME, self.extra_time_ms),
            (GrantId::ENTITLED_TIME, self.entitled_ms),
            (GrantId::BOARD_TIME, self.board_ms),
            (GrantId::LATE_START, self.late_start_ms),
        ]
    }
}

impl Claims {
    /// Returns whether the token is valid for `sitting`, which is the `planned` sitting or one of its reserves.
    pub fn covers(&self, sitting: &Sitting, planned: SittingId) -> bool {
        self.only.is_none_or(|only| only == planned)
            && self.test.is_none_or(|test| sitting.exam() == Some(test))
    }

    /// Returns the claims of the token that this device gets when it starts `attempt`. `known` is the attempt's epochs
    /// that the node knows of.
    #[must_use]
    pub fn started(self, attempt: AttemptClaim, known: &BTreeSet<Epoch>) -> Self {
        let before = self.attempt.filter(|before| before.sitting == attempt.sitting);
        let claimed = before.map(|before| self.stays.with(&Stays::of([before.epoch])));
        let others = known.iter().copied().filter(|epoch| *epoch != attempt.epoch);
        Self {
            attempt: Some(attempt),
            stays: claimed.unwrap_or_default().with(&Stays::of(others)),
            ..self
        }
    }
}

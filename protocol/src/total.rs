//! The total that a candidate of an unsupervised test sees after their own hand-in, and the rule that makes it safe to show.
//!
//! Of all the candidate's own hand-ins in a test, the first that the centre receives is final. The total and the answer
//! sheet are both made from that hand-in alone ([`crate::merge::MergedAttempt::as_handed_in`]). Decision 71 gives the
//! reasons. Pure.

use numbered::numbered;
use serde::{Deserialize, Serialize};

use crate::{
    hash::Hash,
    ids::{GrantId, LogId, SittingId},
    record::{Event, Record, SubmissionId, SubmittedBy},
};

/// The maximum number of attempts in one [`crate::wire::centre::Open::Totals`].
pub const TOTALS_MAX: usize = 256;

/// The id of the note that a node logs before it shows a total. It is stored in logs, so never change it.
pub const SHOWN_NOTE_ID: GrantId = GrantId(0x544f_5441_0000);

/// The text of that note, which the submission's id and digest follow in hexadecimal.
const SHOWN_NOTE: &str = "the total was shown for hand-in ";

/// The centre's answer about one attempt.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Total {
    /// The hand-in has not arrived, or cannot be scored at the moment.
    Waiting = 0,
    /// The attempt gets no total.
    None = 1,
    /// The total of the final hand-in.
    Ready(ProvisionalMarks) = 2,
}

/// The marks of a final hand-in by the present answer key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProvisionalMarks {
    /// The hand-in that was scored.
    pub hand_in: HandIn,
    /// The marks as a decimal number.
    pub marks: String,
    /// The candidate's own maximum as a decimal number.
    pub maximum: String,
    /// The number of answers that a person has yet to mark.
    pub unmarked: u16,
}

/// Identifies a hand-in together with its answers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct HandIn {
    /// The id of its submission.
    pub submission: SubmissionId,
    /// The digest on its receipt. Without it, a node could add answers under the same id and learn the key from the totals.
    pub digest: Hash,
}

/// The hand-in that counts for one candidate of an unsupervised test.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct FinalHandIn {
    /// The sitting in which it was made.
    pub sitting: SittingId,
    /// Its id and digest.
    pub hand_in: HandIn,
    /// Whether a node has logged that it shows the total.
    pub is_shown: bool,
}

impl FinalHandIn {
    /// Returns the hand-in that `record` names, if it is a candidate's own hand-in or the note of a shown total.
    pub fn named_by(record: &Record) -> Option<Self> {
        let (submission, digest, is_shown) = match &record.event {
            Event::Submitted(one) if one.by == SubmittedBy::Candidate => (one.id, one.digest, false),
            Event::Incident { id, note } if *id == SHOWN_NOTE_ID => {
                let (submission, digest) = note.strip_prefix(SHOWN_NOTE)?.split_once(' ')?;
                let submission = SubmissionId::try_from(hex::decode(submission).ok()?).ok()?;
                (submission, digest.parse().ok()?, true)
            }
            _ => return None,
        };
        Some(Self {
            sitting: record.attempt.sitting,
            hand_in: HandIn { submission, digest },
            is_shown,
        })
    }

    /// Returns whether this hand-in becomes final in place of `held`. The first to arrive stays. Only a restored centre,
    /// which receives the logs again in another order, replaces it with another whose total was shown.
    pub fn replaces(self, held: Option<Self>, was_restored: bool) -> bool {
        held.is_none_or(|held| {
            self.is_shown && !held.is_shown && (was_restored || self.hand_in == held.hand_in)
        })
    }

    /// Returns whether the total may be given out. `was_restored` is whether the centre was restored after the sitting
    /// had opened. The lost centre may then have scored another hand-in, whose log has not arrived again.
    pub fn may_be_scored(self, was_restored: bool) -> bool {
        self.is_shown || !was_restored
    }
}

/// Returns the note that a node must have logged before it shows the total of a hand-in.
pub fn shown_note(HandIn { submission, digest }: HandIn) -> Event {
    Event::Incident {
        id: SHOWN_NOTE_ID,
        note: format!("{SHOWN_NOTE}{} {digest}", hex::encode(submission)),
    }
}

/// Returns the id under which `log` records a hand-in that the page calls `chosen`. The merge joins the answers of
/// hand-ins with one id, so a page that chose the id could change a final hand-in at another node.
pub fn submission_id(chosen: SubmissionId, log: LogId) -> SubmissionId {
    let hash = Hash::blake3(format!("{} {log}", hex::encode(chosen)).as_bytes());
    std::array::from_fn(|index| hash.0[index])
}

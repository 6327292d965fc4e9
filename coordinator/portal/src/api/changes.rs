//! What a publication has changed for one candidate, and why.

use std::collections::BTreeSet;

use exams::Stage;
use protocol::time::Instant;
use results::{OutOf, Points, Status};
use serde::{Deserialize, Serialize};

/// The changes that one publication made to a candidate's result. A field is omitted if its value has stayed the same.
///
/// Marks are compared with the last marks that the candidate was shown, skipping any publications in which the result
/// was withheld. While the newest result declares no marks, no revision shows marks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revision {
    /// The number of the publication that made the changes.
    pub publication: u32,
    pub stage: Stage,
    pub live_at: Instant,
    pub changes: Changes,
}

/// The values that differ between two publications.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Changes {
    /// The result's status. Its `causes` list only what moved the candidate towards the new status.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<Change<Status>>,
    /// The marks that count: after equating, and including marks awarded by orders.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub marks: Option<Change<OutOf>>,
    /// The raw marks by the answer key, if they differ from the marks that count. They accompany a change of `marks`
    /// even if they are unchanged themselves, and then have no causes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub raw: Option<Change<OutOf>>,
    /// The extra marks awarded by the board's orders.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub awarded: Option<Change<Points>>,
    /// The marks that are needed to qualify, or null without a pass mark.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub needed: Option<Change<Option<Points>>>,
    /// The candidate's category, which can select another pass mark.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub category: Option<Change<String>>,
    /// Whether the candidate is recorded with a disability.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub disability: Option<Change<bool>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<Change<String>>,
}

/// One value before and after a publication.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Change<T> {
    pub was: T,
    pub is: T,
    /// The reasons for the change. There is at least one if the values differ.
    pub causes: Vec<Cause>,
}

/// Why a value has changed. The page has a sentence for each cause.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Cause {
    Withheld,
    Disqualified,
    /// A withholding or a disqualification has ended.
    Reinstated,
    /// An order annuls the candidate's sitting.
    Annulled,
    /// An order that annulled the candidate's sitting was revoked.
    AnnulmentRevoked,
    /// The sitting was cancelled where the candidate sat it.
    Cancelled,
    /// A later attempt now counts, such as a resit.
    Resit,
    /// A resit was held for the candidate, but they have no attempt in it.
    MissedResit,
    /// The candidate's venue has not delivered all answers.
    Undelivered,
    /// The venue has since delivered everything, and had no attempt by the candidate.
    Delivered,
    /// An exception granted by the board has changed the answers on the candidate's sheet.
    Answers,
    /// A key correction scores the candidate's answers differently.
    Key,
    /// The answer key of another medium (language) now applies to the candidate.
    Medium,
    /// An answer was marked or reviewed by hand, or such marks were changed.
    Marking,
    /// The marks are equated now, and were not before.
    Equated,
    /// The marks are no longer equated.
    NotEquated,
    /// The marks are equated to another paper than before.
    OtherBase,
    /// The answer key was corrected for the base paper, to which the marks are equated.
    OtherKey,
    /// The key of the candidate's own paper was corrected, which changed their rank among those who sat it.
    GroupKey,
    /// The equating is based on a different set of candidates, or on changed marks of other candidates.
    Others,
    /// An order awards marks.
    Awarded,
    /// An order that awarded marks was revoked.
    AwardRevoked,
    /// Marks awarded by an order are capped at the paper's maximum, and the cap now cuts off a different amount.
    Capped,
    /// The pass mark is a percentage of the maximum marks, which have changed.
    Maximum,
    /// Another pass mark applies to the candidate's new category.
    Category,
    /// Another pass mark applies because the candidate's disability status was changed.
    Disability,
    /// The board has changed the pass mark or its rounding.
    Rules,
    /// The other listed causes have moved the candidate across a section's minimum.
    Minimum,
    /// The board has changed the candidate's details.
    Details,
}

impl<T: PartialEq> Change<T> {
    /// Returns the change from `was` to `is`, or `None` if they are equal. `causes` are deduplicated and sorted in the
    /// order of [`Cause`].
    pub(crate) fn between(was: T, is: T, causes: impl IntoIterator<Item = Cause>) -> Option<Self> {
        (was != is).then(|| {
            let causes: BTreeSet<_> = causes.into_iter().collect();
            Self {
                was,
                is,
                causes: causes.into_iter().collect(),
            }
        })
    }
}

//! What a publication has changed for one candidate, and why.

use std::collections::BTreeSet;

use exams::Stage;
use protocol::time::Instant;
use results::{OutOf, Points, Status};
use serde::{Deserialize, Serialize};

/// What one result has changed for a candidate. A field is left out if its value has stayed the same.
///
/// Marks are compared with the last ones that the candidate was shown, so across a time in which the result was withheld. While the
/// newest result declares no marks, no revision has any.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revision {
    /// The number of the publication that made the changes.
    pub publication: u32,
    /// That publication's stage.
    pub stage: Stage,
    /// When that publication went live.
    pub live_at: Instant,
    /// The values that differ.
    pub changes: Changes,
}

/// The values that differ between two publications.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Changes {
    /// Its causes are only those that moved the candidate towards the new status.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<Change<Status>>,
    /// The marks that count, after equating and awards.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub marks: Option<Change<OutOf>>,
    /// The marks by the key, if other marks count. Beside changed `marks` they are given even if they are the same, then without causes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub raw: Option<Change<OutOf>>,
    /// What awards add to the marks that count.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub awarded: Option<Change<Points>>,
    /// The marks that are needed to qualify, or null without a pass mark.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub needed: Option<Change<Option<Points>>>,
    /// The category in the board's words.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub category: Option<Change<String>>,
    /// Whether the candidate is recorded with a disability.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub disability: Option<Change<bool>>,
    /// The candidate's name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<Change<String>>,
}

/// One value before and after a publication.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Change<T> {
    /// The earlier value.
    pub was: T,
    /// The value in this publication.
    pub is: T,
    /// At least one cause, if the values differ.
    pub causes: Vec<Cause>,
}

/// Why a value has changed. The page has a sentence for each cause.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Cause {
    /// The result is withheld.
    Withheld,
    /// The candidate is disqualified.
    Disqualified,
    /// A withholding or a disqualification has ended.
    Reinstated,
    /// An order annuls the candidate's sitting.
    Annulled,
    /// Such an order was revoked.
    AnnulmentRevoked,
    /// The sitting was cancelled at the candidate's place.
    Cancelled,
    /// An attempt in a sitting that was closed later counts now.
    Resit,
    /// The candidate has no attempt in the resit that followed.
    MissedResit,
    /// The candidate's exam centre has not delivered all answers.
    Undelivered,
    /// The exam centre has delivered since, and had no attempt of the candidate.
    Delivered,
    /// An exception has changed the answers on the candidate's sheet.
    Answers,
    /// A key correction scores the candidate's answers differently.
    Key,
    /// Another medium's key applies to the candidate.
    Medium,
    /// People have marked or decided an answer, or changed their marks.
    Marking,
    /// The marks are equated now, and were not before.
    Equated,
    /// The marks are no longer equated.
    NotEquated,
    /// The marks are equated to another paper than before.
    OtherBase,
    /// The key of the paper that the marks are equated to was corrected.
    OtherKey,
    /// The key of the candidate's own paper was corrected, which changed their place among those who sat it.
    GroupKey,
    /// Equating goes by other candidates, or by other marks of theirs.
    Others,
    /// An order awards marks.
    Awarded,
    /// Such an order was revoked.
    AwardRevoked,
    /// An award is limited by the maximum, and has more or less room than before.
    Capped,
    /// The pass mark is a share of a maximum that has changed.
    Maximum,
    /// Another pass mark applies to the candidate's new category.
    Category,
    /// Another pass mark applies since the entry about a disability was changed.
    Disability,
    /// The board has changed the pass mark or its rounding.
    Rules,
    /// The causes beside this one have taken the candidate across a section's minimum.
    Minimum,
    /// The board has changed the candidate's details.
    Details,
}

impl<T: PartialEq> Change<T> {
    /// `None` if the values are equal. Each cause is kept once, in the order of [`Cause`].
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

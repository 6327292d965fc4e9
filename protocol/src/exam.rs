//! What nodes know of an exam: which sittings are its own, and who is registered for it in their district. Category, date of birth and
//! the like are no part of this: they stay at the centre. Decision 43 explains.

use serde::{Deserialize, Serialize};

use crate::{
    choices::Choices, hall::Seat, hash::Hash, ids::SittingId, needs::Needs, roster::Candidate,
    sitting::Sitting,
};

/// Begins the batch of an exam's sittings. No version accepts a control character in a candidate's batch, so a program that knows no
/// exams admits nobody to them.
const BATCH_PREFIX: char = '\u{1f}';

/// Entrants in one document. So many of the longest fill two thirds of a message.
pub const ENTRANTS_PAGE_MAX: usize = 250;

/// Stands for an exam in keys. It is derived from the name, so a restored centre cannot give it to another exam.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ExamId(pub u64);

/// A registration as the nodes of its district get it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Entrant {
    /// Its batch is empty.
    pub candidate: Candidate,
    /// `None` stands for the [`default_sitting`].
    pub sitting: Option<SittingId>,
    /// The default, while they have none.
    pub seat: Seat,
    /// For this exam alone.
    pub choices: Choices,
    /// The accommodations that they get, such as a scribe. Extra time is in `candidate`.
    pub needs: Needs,
}

/// Some of an exam's entrants in one district.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct EntrantsPage {
    /// The exam that they are registered for.
    pub exam: ExamId,
    /// Which page, from 0.
    pub page: u32,
    /// The page's registrations, at most [`ENTRANTS_PAGE_MAX`].
    pub entrants: Vec<Entrant>,
}

/// Names a signed edition of an exam's answer sheets. It is the key of an [`EditionNotice`], so a node shows it at each connection, and a
/// restored centre learns from it what it has signed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct SignedEdition {
    /// The exam whose answer sheets were signed.
    pub exam: ExamId,
    /// From 1 within its exam.
    pub number: u32,
    /// Covers the other two under a key that only the centre has, so a node cannot invent an edition.
    pub mac: Hash,
}

/// Tells a district that an exam was closed, or that an exception changed its answer sheets.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct EditionNotice {
    /// The edition that the centre has signed.
    pub edition: SignedEdition,
    /// The district's sittings that it closes; none for an exception. Each comes with its [`Sitting::order_secret`], because a restored
    /// centre can give the number to another sitting.
    pub sittings: Vec<(SittingId, Hash)>,
}

impl SignedEdition {
    /// Takes the MAC as it is: only the centre can check it.
    pub fn new(exam: ExamId, number: u32, mac: Hash) -> Self {
        Self { exam, number, mac }
    }
}

impl EditionNotice {
    /// The caller passes only the sittings of the district that gets it.
    pub fn new<'a>(edition: SignedEdition, sittings: impl IntoIterator<Item = &'a Sitting>) -> Self {
        let sittings = sittings.into_iter().map(|one| (one.id, one.order_secret));
        Self {
            edition,
            sittings: sittings.collect(),
        }
    }
}

impl ExamId {
    /// The id of the exam with this name. It stands in stored keys: never change it.
    pub fn of(name: &str) -> Self {
        let mut first = [0; 8];
        first.copy_from_slice(&Hash::blake3(name.as_bytes()).as_bytes()[..8]);
        Self(u64::from_be_bytes(first))
    }
}

impl Entrant {
    /// The struct is non-exhaustive, so other crates build it here.
    pub fn new(
        candidate: Candidate,
        sitting: Option<SittingId>,
        seat: Seat,
        choices: Choices,
        needs: Needs,
    ) -> Self {
        Self {
            candidate,
            sitting,
            seat,
            choices,
            needs,
        }
    }
}

impl EntrantsPage {
    /// The caller keeps `entrants` within [`ENTRANTS_PAGE_MAX`].
    pub fn new(exam: ExamId, page: u32, entrants: Vec<Entrant>) -> Self {
        Self { exam, page, entrants }
    }
}

impl Sitting {
    /// The name of the exam that this is a sitting, reserve or resit of; `None` for a sitting by batch.
    pub fn exam_name(&self) -> Option<&str> {
        name_in(&self.batch)
    }

    /// The id of that exam.
    pub fn exam(&self) -> Option<ExamId> {
        self.exam_name().map(ExamId::of)
    }
}

/// The [`Sitting::batch`] of this exam's sittings.
pub fn batch_of(name: &str) -> String {
    format!("{BATCH_PREFIX}{name}")
}

/// The inverse of [`batch_of`].
pub fn name_in(batch: &str) -> Option<&str> {
    batch.strip_prefix(BATCH_PREFIX)
}

/// The sitting of those who were given none: the exam's only one in their district. A stopped one counts only if all are stopped.
///
/// `sittings` are the exam's there, without reserves and resits. Each comes with whether it is cancelled or its paper withdrawn.
pub fn default_sitting(sittings: impl IntoIterator<Item = (SittingId, bool)>) -> Option<SittingId> {
    let (mut live, mut latest) = (None, None);
    for (id, is_stopped) in sittings {
        latest = latest.max(Some(id));
        if !is_stopped && live.replace(id).is_some() {
            return None;
        }
    }
    live.or(latest)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::DistrictId;

    #[test]
    fn an_exams_sitting_admits_no_batch() {
        let sitting = Sitting {
            batch: batch_of("tet-1"),
            ..Sitting::sample()
        };
        assert_eq!(sitting.batch, "\u{1f}tet-1");
        assert_eq!(sitting.exam(), Some(ExamId::of("tet-1")));
        assert!(
            ["", "tet-1"]
                .iter()
                .all(|batch| !sitting.includes(DistrictId(1), batch))
        );
        assert_eq!(Sitting::sample().exam(), None);
    }

    #[test]
    fn the_default_sitting_is_the_only_one_that_takes_place() {
        let of = |stopped: &[bool]| {
            default_sitting((1..).map(SittingId).zip(stopped.iter().copied())).map(|id| id.0)
        };
        assert_eq!(of(&[]), None);
        assert_eq!(of(&[false]), Some(1));
        assert_eq!(of(&[false, false]), None);
        assert_eq!(of(&[true, false, true]), Some(2));
        assert_eq!(of(&[true, true]), Some(2));
    }
}

//! What nodes know of an exam: its sittings, and who is registered for it at their site. Category, date of birth and
//! similar details are not included, and stay at the centre. See decision 43.

use serde::{Deserialize, Serialize};

use crate::{
    choices::Choices,
    hall::{Hall, Seat},
    hash::Hash,
    ids::SittingId,
    needs::Needs,
    roster::Candidate,
    sitting::Sitting,
};

/// The prefix of [`Sitting::batch`] that marks a sitting as part of an exam. The exam's name follows it. No release
/// accepted a control character in a candidate's batch, so no sitting by batch has it.
const BATCH_PREFIX: char = '\u{1f}';

/// The maximum number of registrations in one feed document. At their maximum size, that many fill two thirds of a
/// message.
pub const ENTRANTS_PAGE_MAX: usize = 250;

/// An exam's id in storage keys. It is derived from the exam's name, so a restored centre cannot reuse it for another
/// exam.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ExamId(pub u64);

/// A candidate's registration for an exam, as the nodes of their site receive it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entrant {
    /// The candidate, with an empty `batch`.
    pub candidate: Candidate,
    /// The assigned sitting. `None` means the [`default_sitting`].
    pub sitting: Option<SittingId>,
    /// The allotted seat, or the default value until one is allotted.
    pub seat: Seat,
    /// The medium and electives, which apply to this exam only.
    pub choices: Choices,
    /// The candidate's accommodations, such as a scribe. Extra time is in `candidate`.
    pub needs: Needs,
}

/// One page of an exam's registrations at one site.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntrantsPage {
    /// The exam that the registrations are for.
    pub exam: ExamId,
    /// The page's number, counted from 0.
    pub page: u32,
    /// The page's registrations, at most [`ENTRANTS_PAGE_MAX`].
    pub entrants: Vec<Entrant>,
}

/// Identifies a signed edition (version) of an exam's answer sheets. It is the feed key of an [`EditionNotice`], so a
/// node lists it each time it connects. A centre restored from a backup thus learns which editions it had signed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct SignedEdition {
    /// The exam whose answer sheets were signed.
    pub exam: ExamId,
    /// The edition's number within its exam, counted from 1.
    pub number: u32,
    /// A MAC over `exam` and `number` under a key that only the centre has, so a node cannot invent an edition.
    pub mac: Hash,
}

/// Tells nodes that an exam was closed, or that its answer sheets were changed by an exception after the close.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EditionNotice {
    /// The edition that the centre has signed.
    pub edition: SignedEdition,
    /// The district's sittings that the edition closes. Empty if the edition only changes the sheets of a closed exam.
    /// Each sitting comes with its [`Sitting::order_secret`], because a restored centre may reuse a sitting's number.
    pub sittings: Vec<(SittingId, Hash)>,
}

impl SignedEdition {
    /// Creates a value without checking `mac`, which only the centre can do.
    pub fn new(exam: ExamId, number: u32, mac: Hash) -> Self {
        Self { exam, number, mac }
    }
}

impl EditionNotice {
    /// Creates a notice. `sittings` must contain only sittings of the district that receives it.
    pub fn new<'a>(edition: SignedEdition, sittings: impl IntoIterator<Item = &'a Sitting>) -> Self {
        let sittings = sittings.into_iter().map(|one| (one.id, one.order_secret));
        Self {
            edition,
            sittings: sittings.collect(),
        }
    }
}

impl ExamId {
    /// Derives the id from the exam's name. Ids appear in stored keys, so never change the derivation.
    pub fn of(name: &str) -> Self {
        let mut first = [0; 8];
        first.copy_from_slice(&Hash::blake3(name.as_bytes()).as_bytes()[..8]);
        Self(u64::from_be_bytes(first))
    }

    /// Returns the stand-in hall from which the codes of an examiner's test are derived, and under which their
    /// replacements are counted. Nobody is seated in it. Its name depends on the site's secret key, so that nobody can
    /// search for a test whose [`crate::hall::HallId`] is that of a real hall.
    pub fn test_hall(self, district_key: &Hash) -> Hall {
        let mut name = [0; 8];
        blake3::Hasher::new_derive_key("pariksha 2027-01 test hall v1")
            .update(district_key.as_bytes())
            .update(&self.0.to_be_bytes())
            .finalize_xof()
            .fill(&mut name);
        Hall {
            centre: "test".into(),
            name: hex::encode(name),
        }
    }
}

impl Entrant {
    /// Creates a value.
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
    /// Creates a page. The caller must keep `entrants` within [`ENTRANTS_PAGE_MAX`].
    pub fn new(exam: ExamId, page: u32, entrants: Vec<Entrant>) -> Self {
        Self { exam, page, entrants }
    }
}

impl Sitting {
    /// Returns the name of the exam that this sitting, reserve or resit belongs to, or `None` if it belongs to no exam:
    /// a drill, or a sitting by batch that an earlier release planned.
    pub fn exam_name(&self) -> Option<&str> {
        name_in(&self.batch)
    }

    /// Returns the id of the exam that this sitting belongs to, or `None` if it belongs to no exam.
    pub fn exam(&self) -> Option<ExamId> {
        self.exam_name().map(ExamId::of)
    }
}

/// Returns the [`Sitting::batch`] for the sittings of the exam called `name`.
pub fn batch_of(name: &str) -> String {
    format!("{BATCH_PREFIX}{name}")
}

/// Returns the exam's name in `batch`, or `None` for an ordinary batch. This is the inverse of [`batch_of`].
pub fn name_in(batch: &str) -> Option<&str> {
    batch.strip_prefix(BATCH_PREFIX)
}

/// Returns the sitting for registered candidates who were assigned none: the exam's only live sitting at their site.
/// Returns `None` if several are live, and the sitting with the highest id if all are stopped.
///
/// `sittings` are the exam's sittings at that site, without reserves and resits. Each comes with whether it is stopped,
/// that is, cancelled or with its paper withdrawn.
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
    fn a_test_has_a_hall_of_its_own_under_each_key() {
        let id = |key, test| ExamId(test).test_hall(&Hash([key; 32])).id();
        for other in [id(2, 1), id(1, 2), Hall::default().id()] {
            assert_ne!(other, id(1, 1));
        }
    }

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

//! Normalisation to the mean of the papers, and the scale that a final result fixes.

use exams::{Hold, Stage, sheet::Sheet};

use super::{
    assertions::{assert_says, assert_stands},
    exam::{Exam, TET},
    examples::recompute,
    samples::{attempt, drop_in, plain_key, with},
    simulation::sheets,
};
use crate::{
    Points, Status, fixing,
    normalisation::{Method, Normalisation},
    rules::Treatment,
};

impl Exam {
    /// An exam whose shifts were drawn by lot, each on a paper of 150 questions, about to publish its final result.
    pub(super) fn in_shifts(shifts: u32, sheets: Vec<Sheet>) -> Self {
        let keys: Vec<_> = (1..=shifts)
            .map(|paper| plain_key(&format!("{paper}v1"), 150))
            .collect();
        with(
            Self::closed(&keys.iter().collect::<Vec<_>>(), sheets).drawn_by_lot(),
            |one| one.rules(TET),
        )
    }

    /// [`Self::small`] with both papers in the scale, and a disqualification after its final result.
    pub(super) fn small_revised() -> Self {
        with(Self::small().drawn_by_lot(), Self::normalise_all)
            .revised(|one| one.order(Hold::Disqualify, &[700_108]))
    }

    fn drawn_by_lot(mut self) -> Self {
        let by_lot = self.inputs.keys.iter().map(|one| one.paper.clone()).collect();
        self.inputs.decisions.normalisation = Some(Normalisation {
            method: Method::Mean,
            by_lot,
            ..Normalisation::default()
        });
        (self.format, self.heading.stage) = (3, Stage::Final);
        self
    }

    pub(super) fn normalise_all(&mut self) {
        let mut rules = self.inputs.current_rules();
        rules.papers.extend(
            self.inputs
                .keys
                .iter()
                .map(|one| (one.paper.clone(), Treatment::Equate)),
        );
        self.rules(&rules.to_toml());
    }

    /// The revised result after this one and a change, with the scale that a centre would carry over.
    pub(super) fn revised(&self, change: impl FnOnce(&mut Self)) -> Self {
        let mut next = with(self.next(Stage::Correction), change);
        let (last, table) = (self.draft().publication, self.table());
        let carried = fixing::carried_after(&last, &table, &last.tree(&table, &self.results())).unwrap();
        let mut fixed = None;
        for result in fixing::open(&carried, &next.inputs.keys).unwrap() {
            let then = with(self.clone(), |one| {
                one.editions.truncate(result.manifest.editions.len());
            });
            fixed = Some(fixing::derive(fixed, &result, &then.table(), &next.inputs.keys).unwrap());
        }
        (
            next.format,
            next.inputs.decisions.fixed,
            next.inputs.decisions.fixed_by,
        ) = (self.format.max(3), fixed, carried);
        next
    }
}

/// Each candidate who has a rank in both results and other marks: their number, their former rank, and the size of the change.
pub(super) fn moved(before: &Exam, after: &Exam) -> Vec<(u32, u32, Points)> {
    let rows = (1..).zip(before.results().rows.into_iter().zip(after.results().rows));
    rows.filter_map(|(number, (old, new))| {
        let by = (old.marks()?.total.0 - new.marks()?.total.0).abs();
        (by > 0).then_some((number, new.rank.and(old.rank)?, Points(by)))
    })
    .collect()
}

#[track_caller]
pub(super) fn assert_follows(earlier: &Exam, later: &Exam) {
    assert_says(
        &assert_stands(&later.publish(), &earlier.kept_publication()).checked,
        "that publication 1 fixed",
    );
    let (code, printed) = recompute(later.publish());
    assert_eq!(code, Some(0), "{printed}");
}

#[test]
fn removing_two_of_2001_barely_moves_anybody_and_after_the_final_result_nobody() {
    let exam = Exam::in_shifts(2, sheets(2, 4_001));
    let mut first_shift: Vec<_> = (1..)
        .zip(exam.results().rows)
        .step_by(2)
        .map(|(number, row)| (row.rank, number))
        .collect();
    first_shift.sort_unstable();
    for place in [0, 1_000, 1_999] {
        let remove = |one: &mut Exam| {
            one.order(
                Hold::Disqualify,
                &[first_shift[place].1, first_shift[place + 1].1],
            );
        };
        let largest = |exam: &Exam| {
            let all = moved(exam, &with(exam.clone(), remove)).into_iter();
            all.filter(|(_, rank, _)| (200..=3_800).contains(rank))
                .map(|(.., by)| by)
                .max()
                .unwrap()
        };
        let (by_mean, by_size) = (
            largest(&exam),
            largest(&with(exam.clone(), |one| {
                one.inputs.decisions.normalisation = None;
            })),
        );
        println!(
            "removing two from place {place} moves others by {by_mean}, and by {by_size} with the largest as the base"
        );
        assert!(by_mean.0 < Points::ONE.0 / 4 && by_size.0 > 5 * Points::ONE.0);
        assert_eq!(moved(&exam, &exam.revised(remove)), []);
    }
}

#[test]
fn after_the_final_result_a_resit_moves_only_its_own_and_a_key_only_its_paper() {
    let first = with(Exam::in_shifts(3, sheets(3, 90)), Exam::normalise_all);
    let second = first.revised(|one| {
        let again =
            [(1, 70), (2, 90), (3, 110)].map(|(number, right)| (number, attempt(4, &"1".repeat(right))));
        one.resit(&plain_key("4v1", 150), &[1, 2, 3], again.into());
        one.editions[1].1.iter_mut().for_each(Sheet::fix_places);
        one.normalise_all();
    });
    assert!(moved(&first, &second).iter().map(|one| one.0).eq(1..=3));
    assert_follows(&first, &second);

    let third = second.revised(|one| {
        one.annul(1, &[4, 7]);
        one.order(Hold::Disqualify, &[3]);
    });
    assert_eq!(moved(&second, &third), []);
    let fourth = third.revised(|one| one.correct("2v1", |set| drop_in(set, "mr", 60..=75)));
    let by_key = moved(&third, &fourth);
    assert!(!by_key.is_empty() && by_key.iter().all(|(number, ..)| number % 3 == 2));
    assert_follows(&third, &fourth);
}

#[test]
fn a_result_in_an_older_format_fixes_the_scale_too() {
    let old = with(Exam::in_both_formats(), |one| one.heading.stage = Stage::Final);
    let remove = |one: &mut Exam| one.order(Hold::Disqualify, &[700_101, 700_103]);
    assert_ne!(moved(&old, &with(old.clone(), remove)), []);
    assert_eq!(moved(&old, &old.revised(remove)), []);
    assert_follows(&old, &old.revised(remove));
}

#[test]
fn a_dropped_question_does_not_lower_the_maximum_of_the_scale() {
    let mut exam = with(Exam::in_shifts(2, sheets(2, 40)), Exam::normalise_all);
    exam.correct("1v1", |set| drop_in(set, "mr", [1]));
    assert_eq!(exam.row(1).needed.unwrap().to_string(), "90");
}

#[test]
fn a_large_paper_that_was_not_drawn_by_lot_waits_for_the_rules() {
    let mut exam = Exam::in_shifts(2, sheets(2, 3_000));
    assert!(exam.row(1).equated.is_some());
    exam.inputs
        .decisions
        .normalisation
        .as_mut()
        .unwrap()
        .by_lot
        .remove("2v1");
    assert_eq!((exam.row(1).equated, exam.row(2).status), (None, Status::Pending));
    assert!(exam.row(1).rank.is_some());
}

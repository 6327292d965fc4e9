//! The scale that officers declare and the first closing signs.

use std::collections::BTreeSet;

use exams::{Hold, Stage, edition::SignedScale, sheet::Sheet};

use super::{
    assertions::{assert_fault, assert_says, assert_stands},
    exam::{Exam, TET},
    examples::recompute,
    samples::{attempt, day, plain_key, with},
    shifts::{assert_follows, moved},
    simulation::sheets,
};
use crate::{
    Rules, Status,
    normalisation::Normalisation,
    summary::Summary,
    verify::{FaultKind::UnlistedChange, Report},
};

fn names(papers: &[&str]) -> BTreeSet<String> {
    papers.iter().map(ToString::to_string).collect()
}

impl Exam {
    /// The same exam if its closing had signed this scale.
    fn signing(mut self, papers: &[&str], by_lot: &[&str]) -> Self {
        let (papers, by_lot, closing) = (names(papers), names(by_lot), &mut self.editions[0].0);
        self.inputs.decisions.closed_at = Some(closing.edition.at);
        self.inputs.decisions.normalisation = Some(Normalisation {
            by_lot: by_lot.clone(),
            scale: Some(papers.clone()),
            ..Normalisation::default()
        });
        (closing.format, closing.scale) = (3, Some(SignedScale { papers, by_lot }));
        (self.format, self.heading.stage) = (4, Stage::Final);
        self
    }

    /// [`Self::small`] with a signed scale of both papers, and a disqualification after its final result.
    pub(super) fn small_declared() -> Self {
        let both = ["1v1", "2v1"];
        let mut exam = Self::small().signing(&both, &both);
        for (manifest, sheets) in &mut exam.editions {
            manifest.format = manifest.format.max(2);
            sheets.iter_mut().for_each(Sheet::fix_places);
        }
        exam.revised(|one| one.order(Hold::Disqualify, &[700_108]))
    }

    fn scale(&self) -> Vec<String> {
        self.results().scale.into_keys().collect()
    }

    fn summary(&self) -> Summary {
        Summary::new(
            &self.table(),
            &self.results(),
            &self.inputs,
            &self.editions[0].0.districts,
        )
    }

    /// Verifies the publication, and lets the second program compute it again.
    #[track_caller]
    fn checked(&self) -> Report {
        let (code, printed) = recompute(self.publish());
        assert_eq!(code, Some(0), "{printed}");
        assert_stands(&self.publish(), &self.kept())
    }
}

fn three_shifts(signed: &[&str]) -> Exam {
    Exam::in_shifts(3, sheets(3, 90)).signing(signed, &[])
}

const ALL: [&str; 3] = ["1v1", "2v1", "3v1"];

#[test]
fn the_signed_scale_holds_whatever_is_said_of_the_lot() {
    let exam = Exam::in_shifts(2, sheets(2, 3_000));
    let partly = exam.clone().signing(&["1v1", "2v1"], &["2v1"]);
    assert_eq!((moved(&exam, &partly), partly.scale()), (vec![], exam.scale()));
    let report = partly.checked();
    assert_says(
        &report.checked,
        "is the mean of papers 1v1, 2v1, as the closing signed it",
    );
    assert_says(&report.unchecked, "whether the shifts were drawn by lot");
    assert_eq!(report.scale, ["1v1", "2v1"]);

    // A base takes the large shifts that were drawn by lot with it.
    let mut based = exam.signing(&["1v1", "2v1"], &["1v1", "2v1"]);
    based.rules(&format!("{TET}[papers]\n1v1 = 'base'"));
    assert_eq!(
        (based.row(1).equated, based.row(2).equated.is_some()),
        (None, true)
    );
    based.checked();
}

#[test]
fn a_paper_outside_the_scale_waits_and_never_becomes_its_base() {
    let mut exam = three_shifts(&["1v1", "2v1"]);
    exam.rules(&format!("{TET}[papers]\n1v1 = 'equate'\n2v1 = 'equate'"));
    assert_eq!(exam.scale(), ["1v1", "2v1"]);
    assert_eq!(exam.row(3).status, Status::Pending);
    assert_says(&exam.summary().blockers, "paper 3v1, which is not in the scale");

    let none = three_shifts(&[]);
    assert_eq!(none.results().counts(), [(Status::Pending, 90)].into());
    assert_eq!(none.summary().blockers.len(), 1);
    assert_says(&none.summary().blockers, "the exam has no scale");
}

#[test]
fn a_later_change_is_named_and_an_earlier_rule_changes_nothing() {
    for rule in [
        "scale = ['1v1', '2v1']\npapers = { 3v1 = 'equate' }",
        "papers = { 3v1 = 'as-scored' }",
    ] {
        let mut exam = three_shifts(&ALL);
        exam.rules(&format!("{rule}\n{TET}"));
        assert_eq!(exam.scale(), ["1v1", "2v1"]);
        let listed = exam.checked().listed;
        assert_says(
            &listed[..1],
            "1v1, 2v1, but the closing signed the mean of papers 1v1, 2v1, 3v1",
        );
        assert_says(&listed, "the normalisation was changed after the closing");

        exam.inputs.rules.last_mut().unwrap().at = day(0);
        assert_eq!(moved(&three_shifts(&ALL), &exam), []);
        assert_says(&exam.checked().checked, "as the closing signed it");
    }
}

#[test]
fn a_publication_must_repeat_what_the_closing_signed() {
    let forgeries: [fn(&mut Exam); 4] = [
        |one| one.inputs.decisions.normalisation.as_mut().unwrap().scale = Some(names(&["2v1"])),
        |one| one.inputs.decisions.normalisation.as_mut().unwrap().by_lot = names(&ALL),
        |one| one.inputs.decisions.closed_at = None,
        |one| (one.format, one.inputs.decisions.normalisation) = (3, None),
    ];
    for forge in forgeries {
        let forged = with(three_shifts(&ALL), forge);
        assert_fault(
            &forged.publish(),
            &forged.kept(),
            UnlistedChange,
            "does not repeat what the closing signed",
        );
    }
    let invented = with(three_shifts(&ALL), |one| one.editions[0].0.scale = None);
    assert_fault(
        &invented.publish(),
        &invented.kept(),
        UnlistedChange,
        "which is none",
    );
}

#[test]
fn a_key_that_names_its_case_folding_needs_format_5() {
    let mut inputs = Exam::in_shifts(2, sheets(2, 40)).inputs;
    for (folding, format) in [("lower", false), ("unicode", true)] {
        let key = format!(r#"{{"texts":{{"accepted":[],"folding":"{folding}"}}}}"#);
        let item = inputs.keys[0].set.common.items.values_mut().next().unwrap();
        item.key = serde_json::from_str(&key).unwrap();
        assert_eq!(inputs.needed_format() == Some(5), format);
    }
}

#[test]
fn an_older_exam_keeps_its_method_until_officers_declare() {
    let mut exam = with(Exam::in_shifts(2, sheets(2, 40)), |one| {
        one.inputs.decisions.normalisation = None;
    });
    exam.normalise_all();
    assert_eq!((exam.scale(), exam.inputs.needed_format()), (vec![], None));
    exam.rules(&format!("scale = ['1v1', '2v1']\n{TET}"));
    assert_eq!(exam.draft().publication.manifest.scoring, 4);
    assert_says(
        &exam.checked().listed,
        "1v1, 2v1, which officers declared after the closing",
    );
}

#[test]
fn a_cancelled_or_small_paper_of_the_scale_gets_a_warning() {
    let mut exam = three_shifts(&ALL);
    exam.cancel(3, 1);
    assert_eq!(exam.scale(), ["1v1", "2v1"]);
    assert_says(
        &exam.summary().warnings,
        "paper 3v1 is declared as part of the scale, but it was cancelled",
    );
    assert_says(&exam.checked().listed, "but the closing signed");

    let uneven = Exam::in_shifts(2, sheets(2, 2_999)).signing(&["1v1", "2v1"], &[]);
    assert_says(
        &uneven.summary().warnings,
        "is part of the scale, but only 1499 count on it",
    );
}

#[test]
fn a_declared_resit_after_the_final_result_is_normalised_to_the_fixed_scale() {
    let first = three_shifts(&["1v1", "2v1", "3v1", "4v1"]);
    let second = first.revised(|one| {
        let again = [(1, 70), (2, 90)].map(|(number, right)| (number, attempt(4, &"1".repeat(right))));
        one.resit(&plain_key("4v1", 150), &[1, 2], again.into());
        one.editions[1].1.iter_mut().for_each(Sheet::fix_places);
    });
    assert!(moved(&first, &second).iter().map(|one| one.0).eq(1..=2));
    assert_eq!(
        (second.scale(), second.row(1).equated.is_some()),
        (first.scale(), true)
    );
    assert_follows(&first, &second);
    assert_follows(&second, &second.revised(|one| one.order(Hold::Disqualify, &[1])));
}

#[test]
fn a_scale_that_contradicts_the_papers_is_refused() {
    for (toml, words) in [
        ("[papers]\nscale = ['1v1']", "must stand above [papers]"),
        ("scale = ['Shift 1']", "does not name a paper's version"),
        (
            "scale = ['1v1', '2v1']\npapers = { 1v1 = 'base' }",
            "choose the base or the scale",
        ),
        (
            "scale = ['1v1', '2v1']\npapers = { 2v1 = 'as-scored' }",
            "in the scale and counts as scored",
        ),
    ] {
        assert_says(&[Rules::from_toml(toml.as_bytes()).unwrap_err().0], words);
    }
}

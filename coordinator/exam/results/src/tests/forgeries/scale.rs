//! A board that moves the scale after its final result.

use exams::{Hold, Stage};

use crate::{
    tests::{
        assertions::{assert_fault, assert_says, assert_stands},
        exam::Exam,
        samples::with,
        simulation::sheets,
    },
    verify::{
        self,
        FaultKind::{UnlistedChange, WrongResult},
    },
};

fn declared() -> Exam {
    with(Exam::in_shifts(2, sheets(2, 40)), Exam::normalise_all)
}

#[test]
fn the_fixed_numbers_must_follow_from_the_carried_result() {
    let mut forged = declared().revised(|_| ());
    let scale = &mut forged.inputs.decisions.fixed.as_mut().unwrap().scale;
    scale.get_mut("1v1").unwrap().counts.insert(150, 9);
    assert_fault(&forged.publish(), &forged.kept(), WrongResult, "does not follow");
}

#[test]
fn the_carried_result_must_be_the_published_one() {
    let honest = declared().revised(|_| ());
    let mut forged = with(declared(), |one| one.order(Hold::Disqualify, &[1])).revised(|_| ());
    forged.heading = honest.heading.clone();
    assert_fault(
        &forged.publish(),
        &forged.kept(),
        UnlistedChange,
        "no earlier final",
    );

    let [own, real] = [&forged, &honest].map(|one| one.inputs.decisions.fixed_by[0].clone());
    forged.inputs.decisions.fixed_by[0] = with(real, |one| one.decisions = own.decisions);
    assert!(
        !verify::audit_set(&forged.publish(), &forged.kept()).is_ok_and(|report| report.faults.is_empty())
    );
}

#[test]
fn a_new_normalisation_needs_a_rule_and_is_listed() {
    let (kept, mut next) = (declared().kept_publication(), declared().next(Stage::Correction));
    assert_fault(&next.publish(), &next.kept(), UnlistedChange, "normalised anew");

    let older_format = with(next.clone(), |one| {
        (one.format, one.inputs.decisions.normalisation) = (2, None);
    });
    assert_fault(
        &older_format.publish(),
        &kept,
        UnlistedChange,
        "changed or left out",
    );

    next.rules(
        &with(next.inputs.current_rules(), |one| {
            one.normalise_anew_after = Some(1);
        })
        .to_toml(),
    );
    assert_says(
        &assert_stands(&next.publish(), &kept).listed,
        "all papers are normalised anew",
    );
}

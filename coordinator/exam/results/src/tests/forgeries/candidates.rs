//! Candidates who were added or left out.

use super::*;

#[test]
fn an_added_candidate_is_named() {
    let (honest, new) = (Exam::small(), sheet(700_999, 1, "1111"));
    let forged = with(honest.clone(), |one| one.editions[0].1.push(new.clone()));
    let [signed, old_proof, listed_as_old] = variants(&honest, &forged);
    assert_fault(
        &signed,
        &honest.kept_proof(),
        AddedCandidate,
        "it has 12 sheets and had 11",
    );
    assert_fault(
        &old_proof,
        &honest.kept_proof(),
        AddedCandidate,
        "12 sheets are not the 11",
    );
    for set in [signed, old_proof, listed_as_old] {
        assert_fault(&set, &honest.kept(), AddedCandidate, "candidate 700999 was added");
    }
    let only_listed = with(honest.draft(), |one| one.leaves = forged.draft().leaves);
    assert_fault(
        &only_listed.sign(),
        &honest.kept_proof(),
        AddedCandidate,
        "candidate 700999 was added to the list",
    );
    let twice = with(honest.draft(), |one| one.leaves.insert(0, one.leaves[0].clone()));
    assert_fault(
        &twice.sign(),
        &honest.kept_proof(),
        AddedCandidate,
        "candidate 700101",
    );
    for removed in [false, true] {
        let smuggled = with(honest.clone(), |one| {
            one.editions[1]
                .1
                .push(with(new.clone(), |new| new.removed = removed));
        });
        assert_fault(
            &smuggled.publish(),
            &honest.kept_proof(),
            AddedCandidate,
            "edition 2 adds candidate 700999",
        );
    }
}

#[test]
fn a_number_that_only_a_late_log_has_is_listed() {
    let (honest, new) = (
        Exam::small(),
        with(sheet(700_999, 1, "1111"), |one| one.removed = true),
    );
    let mut late = with(honest.clone(), |one| {
        one.add_edition([].into(), Some(Scope::Logs(DistrictId(1))), vec![new]);
    });
    assert_eq!(late.row(700_999).status, Status::Disqualified);
    late.order(Hold::Reinstate, &[700_999]);
    assert_says(
        &assert_stands(&late.publish(), &honest.kept()).listed,
        "700999 of district 1: gets a sheet, and was never registered",
    );
}

#[test]
fn a_missing_candidate_is_named() {
    let honest = Exam::small();
    let forged = with(honest.clone(), |one| {
        one.editions[0].1.retain(|sheet| sheet.candidate.0 != 700_107);
    });
    let [signed, old_proof, listed_as_old] = variants(&honest, &forged);
    assert_fault(
        &signed,
        &honest.kept_proof(),
        MissingCandidate,
        "it has 10 sheets and had 11",
    );
    assert_fault(
        &old_proof,
        &honest.kept_proof(),
        MissingCandidate,
        "10 sheets are not the 11",
    );
    for set in [signed, old_proof, listed_as_old] {
        assert_fault(
            &set,
            &honest.kept(),
            MissingCandidate,
            "candidate 700107 is missing",
        );
    }
    for (place, number) in [(0, "700101"), (6, "700107"), (10, "700111")] {
        let unlisted = with(honest.draft(), |one| drop(one.leaves.remove(place)));
        assert_fault(&unlisted.sign(), &honest.kept_proof(), MissingCandidate, number);
    }
}

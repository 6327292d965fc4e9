//! Changes to an answer key that the manifest does not list.

use super::*;

#[test]
fn a_changed_key_that_is_not_listed_is_named() {
    let honest = Exam::small();
    let corrected = with(honest.clone(), |one| {
        one.correct("2v1", |set| {
            item(&mut set.common, 4).key = Key::Choice(OptionId(2));
        });
    });
    assert_says(
        &assert_stands(&corrected.publish(), &honest.kept()).listed,
        "question 4 was option 1",
    );
    let silent = with(corrected.draft(), |one| {
        one.publication.manifest.keys[3].changes.clear();
    });
    assert_fault(
        &silent.sign(),
        &honest.kept_proof(),
        UnlistedKeyChange,
        "key 2 of paper 2v1 changes question 4, which is not listed",
    );
    let other_medium = with(honest.draft(), |one| {
        one.publication.manifest.keys[2].changes[0].mediums = vec!["kn".into()];
    });
    assert_fault(
        &other_medium.sign(),
        &honest.kept_proof(),
        UnlistedKeyChange,
        "changes question 3",
    );

    let swapped = key_version(1, day(-9), &corrected.inputs.keys[3].set);
    let mut forged = with(honest.clone(), |one| one.inputs.keys[1] = swapped.clone());
    assert_fault(
        &forged.publish(),
        &honest.kept_proof(),
        UnlistedKeyChange,
        "key 1 of paper 2v1 is not the key that the closing signed",
    );
    for (manifest, _) in &mut forged.editions {
        manifest.sittings.get_mut(&SittingId(2)).unwrap().key_hash = swapped.hash();
    }
    assert_fault(
        &forged.publish(),
        &honest.kept_proof(),
        ChangedSheet,
        "its manifest was changed",
    );

    let reshaped = with(honest.clone(), |one| {
        one.correct("2v1", |set| set.common.electives.0.clear());
    });
    assert_fault(
        &reshaped.publish(),
        &honest.kept_proof(),
        UnlistedKeyChange,
        "other questions, sections or electives",
    );
    let unsigned = with(honest.publish(), |one| {
        one.files.keys = forged.publish().files.keys;
    });
    assert!(
        verify::audit_set(&unsigned, &honest.kept())
            .unwrap_err()
            .0
            .contains("keys.jsonl is not the file that was signed")
    );
}

#[test]
fn a_medium_cannot_be_left_out_of_a_correction_silently() {
    for (medium, whom) in [("mr", "in medium mr"), ("", "without a medium")] {
        let mut exam = Exam::small();
        exam.correct("2v1", |set| {
            drop_in(set, medium, []);
            item(&mut set.common, 1).key = Key::Choice(OptionId(2));
        });
        let listed = assert_stands(&exam.publish(), &exam.kept()).listed;
        assert_says(&listed, "question 1 was option 1 (worth 1), and is option 2");
        assert_says(
            &listed,
            &format!("question 1 {whom} was option 1 (worth 1), and is option 1"),
        );
    }
}

//! Publications that do not continue the earlier ones, or have other signers.

use super::*;

#[test]
fn two_publications_with_one_number_are_named() {
    let one = Exam::small();
    let other = with(one.clone(), |other| other.order(Hold::Reinstate, &[700_106]));
    let words = "two publications with the number 1";
    assert_fault(&other.publish(), &one.kept_publication(), SameNumber, words);
    assert_fault(
        &other.next(Stage::Final).publish(),
        &one.kept_publication(),
        SameNumber,
        words,
    );
    assert_fault(
        &other.publish(),
        &one.next(Stage::Final).kept_publication(),
        SameNumber,
        words,
    );
    assert_fault(
        &with(other, |other| other.heading.number = 2).publish(),
        &one.kept(),
        SameNumber,
        "names 0 that came before",
    );
    assert_stands(&one.publish(), &one.kept_publication());
    assert_says(
        &assert_stands(&one.next(Stage::Final).publish(), &one.kept_publication()).checked,
        "continues publication 1",
    );
}

#[test]
fn what_was_published_cannot_be_taken_back_silently() {
    type Change = fn(&mut Exam);
    let first = with(Exam::small(), |one| one.heading.stage = Stage::Final);
    let cases: [(Change, _, _); 7] = [
        (
            |one| one.inputs.rules[0].rules.relaxed.clear(),
            UnlistedChange,
            "the rules of publication 1",
        ),
        (
            |one| drop(one.inputs.decisions.orders.remove(1)),
            UnlistedChange,
            "the orders",
        ),
        (
            |one| one.sitting(1).cancelled.clear(),
            UnlistedChange,
            "resits and cancellations",
        ),
        (
            |one| one.sitting(3).resit.clear(),
            UnlistedChange,
            "resits and cancellations",
        ),
        (
            |one| one.sitting(2).paper = "1v1".into(),
            UnlistedChange,
            "their papers are not those that were closed",
        ),
        (
            |one| drop(one.inputs.keys.pop()),
            UnlistedKeyChange,
            "the answer keys of publication 1",
        ),
        (
            |one| one.heading.stage = Stage::Final,
            UnlistedChange,
            "without calling itself a revised result",
        ),
    ];
    for (change, kind, words) in cases {
        assert_fault(
            &with(first.next(Stage::Correction), change).publish(),
            &first.kept_publication(),
            kind,
            words,
        );
    }
}

#[test]
fn another_signing_key_or_title_is_named() {
    let honest = Exam::small();
    assert_fault(
        &with(honest.clone(), |one| one.secret = [8; 32]).publish(),
        &honest.kept_proof(),
        Signature,
        "another key",
    );
    let renamed = with(honest.draft(), |one| {
        one.publication.manifest.title = "Paper II".into();
    });
    assert_fault(&renamed.sign(), &honest.kept_proof(), UnlistedChange, "title");
}

#[test]
fn each_observer_who_is_asked_for_must_have_signed_this_root() {
    let exam = Exam::small();
    let [(private, one), (_, other)] =
        [1, 2].map(|no| tlog::new_key(&format!("observer{no}.example.org"), [no; 32]).unwrap());
    let asking = |keys: &[&String]| {
        with(exam.kept(), |own| {
            own.observers = keys.iter().map(|key| format!("{key}\n")).collect();
        })
    };
    let proof = with(ProofFile::parse(&exam.publish().files.proof).unwrap(), |file| {
        file.countersign(&private).unwrap();
    });
    let signed = with(exam.publish(), |set| set.files.proof = proof.to_string());
    assert_stands(&signed, &exam.kept());
    assert_says(
        &assert_stands(&signed, &asking(&[&one])).checked,
        "observer1.example.org has signed",
    );
    assert_fault(
        &signed,
        &asking(&[&one, &other]),
        Signature,
        "observer2.example.org has not signed",
    );
    let mut copied = with(exam.clone(), |own| own.heading.note = "Another".into()).publish();
    copied.files.proof = format!(
        "{}{}\n",
        copied.files.proof,
        proof
            .note
            .lines()
            .find(|line| line.contains("observer1"))
            .unwrap()
    );
    assert!(
        verify::audit_set(&copied, &asking(&[&one]))
            .unwrap_err()
            .0
            .contains("the signature is wrong")
    );
}

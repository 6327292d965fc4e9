//! Publications that the board's own key has signed, and that are false.

use exams::{
    Hold, Stage,
    edition::Scope,
    tlog::{self, ProofFile},
};
use papers::Key;
use protocol::ids::{DistrictId, OptionId, SittingId};

use super::exam::{
    Exam, assert_fault, assert_says, assert_stands, attempt, day, drop_in, ids, item, key_version, plain_key,
    sheet, with,
};
use crate::{
    Status,
    verify::{
        self, AuditSet, Evidence,
        FaultKind::{
            AddedCandidate, Altered, ChangedSheet, MissingCandidate, SameNumber, Signature, UnlistedChange,
            UnlistedException, UnlistedKeyChange, WrongResult,
        },
    },
};

/// The ways to publish a forged first edition: signed again, under its old proof, and signed again but listed as the old one.
fn variants(honest: &Exam, forged: &Exam) -> [AuditSet; 3] {
    let listed_as_old = || {
        with(forged.draft(), |one| {
            one.publication.manifest.editions = honest.draft().publication.manifest.editions;
        })
    };
    let old_proofs = with(listed_as_old(), |draft| {
        for (one, old) in draft.editions.iter_mut().zip(honest.signed_editions()) {
            one.proof = old.proof;
        }
    });
    [forged.publish(), old_proofs.sign(), listed_as_old().sign()]
}

fn fill_in(one: &mut exams::sheet::Sheet) {
    one.attempts[0].choices = "1211--12".into();
}

#[test]
fn an_honest_publication_stands_and_lists_each_change() {
    let exam = Exam::small();
    for evidence in [
        exam.kept(),
        exam.kept_proof(),
        with(exam.kept(), |one| one.closing = exam.signed_editions()),
    ] {
        let report = assert_stands(&exam.publish(), &evidence);
        assert_says(&report.checked, "all 11 results follow");
        assert_says(
            &report.checked,
            "edition 1 of the sheets has the root in the observer's file",
        );
        for words in [
            "an exception for other personal details of candidate 700103: Order of the council",
            "candidate 700103 of district 1: the category was `OPEN` and is `OBC`",
            "key 2 of paper 1v1, 3 December 2025: question 3 in medium ur was option 1 (worth 1), and is dropped",
            "pass 60%, rounding marks-down; 55% for SC, ST, OBC, a disability",
            "sitting 1 is cancelled in district 2: Flood",
            "sitting 3 is a resit on paper 1v1 for candidate 700105",
            "withholding of 2 candidates (700104, 700111)",
            "disqualification of candidate 700106",
            "reinstatement of candidate 700104",
            "marked or decided 2 answers",
        ] {
            assert_says(&report.listed, words);
        }
    }
}

#[test]
fn without_evidence_the_report_says_what_it_could_not_check() {
    let report = assert_stands(&Exam::small().next(Stage::Final).publish(), &Evidence::default());
    assert_says(&report.unchecked, "that takes the observer's file");
    assert_says(&report.unchecked, "that takes the previous one");
}

#[test]
fn a_provisional_key_stands_with_unmarked_answers_and_declares_nothing() {
    let mut exam = with(Exam::small(), |one| one.inputs.marks.clear());
    assert_fault(
        &exam.publish(),
        &exam.kept(),
        WrongResult,
        "2 candidates (700101, 700104) wait for a person",
    );
    exam.heading.stage = Stage::Provisional;
    assert!(assert_stands(&exam.publish(), &exam.kept()).counts.is_empty());
    assert!(
        exam.draft()
            .leaves
            .iter()
            .all(|leaf| !leaf.contains("status") && !leaf.contains("result"))
    );
}

#[test]
fn a_raised_mark_is_named() {
    let exam = Exam::small();
    let raised = with(exam.draft(), |one| {
        one.edit(700_103, r#""total":"5""#, r#""total":"8""#);
    })
    .sign();
    let words =
        "candidate 700103 is declared with the marks 8 of 9 where the sheet and the rules give 5 of 9";
    assert_fault(&raised, &exam.kept_proof(), WrongResult, words);
    let unsigned = with(exam.publish(), |one| one.results.clone_from(&raised.results));
    assert_fault(&unsigned, &Evidence::default(), Altered, "results.jsonl");
    assert_fault(&unsigned, &Evidence::default(), WrongResult, words);
}

#[test]
fn a_false_status_rank_or_count_is_named() {
    let exam = Exam::small();
    for (number, from, to, words) in [
        (
            700_105,
            "not-qualified",
            "qualified",
            "700105 is declared with the status qualified",
        ),
        (
            700_111,
            "withheld",
            "absent",
            "700111 is declared with the status absent",
        ),
        (
            700_103,
            r#""rank":"#,
            r#""rank":1"#,
            "700103 is declared with the rank 1",
        ),
        (700_103, r#""needed":"4""#, r#""needed":"3""#, "the pass mark 3"),
    ] {
        assert_fault(
            &with(exam.draft(), |one| one.edit(number, from, to)).sign(),
            &exam.kept(),
            WrongResult,
            words,
        );
    }
    let counted = with(exam.draft(), |one| {
        _ = one.publication.manifest.counts.insert(Status::Qualified, 9);
    });
    assert_fault(&counted.sign(), &exam.kept(), WrongResult, "the counts");
}

#[test]
fn a_markers_mark_that_is_raised_must_say_what_it_was() {
    let first = Exam::small();
    let mut second = with(first.next(Stage::Final), |one| {
        one.mark((700_101, 9), None, Some("3"));
    });
    let words = "candidate 700101 had 2.5 marks for question 9 and has 3 marks";
    assert_fault(
        &second.publish(),
        &first.kept_publication(),
        UnlistedChange,
        words,
    );
    let as_if_lowered = with(second.clone(), |one| {
        one.inputs.marks[0].was = Some(one.inputs.marks[0].ruling);
    });
    assert_fault(
        &as_if_lowered.publish(),
        &first.kept_publication(),
        UnlistedChange,
        words,
    );
    let third = second.next(Stage::Correction).publish();
    assert_says(
        &assert_stands(&third, &first.kept_publication()).listed,
        &format!("since publication 1: {words}"),
    );
    second.inputs.continue_from(&first.inputs);
    assert_says(
        &assert_stands(&second.publish(), &first.kept_publication()).listed,
        "had 2.5 marks, and has 3 marks",
    );
}

#[test]
fn a_blank_answer_that_is_filled_in_is_named() {
    let honest = Exam::small();
    for set in variants(
        &honest,
        &with(honest.clone(), |one| fill_in(one.at_closing(700_108))),
    ) {
        assert_fault(&set, &honest.kept_proof(), ChangedSheet, "edition 1");
        assert_fault(
            &set,
            &honest.kept(),
            ChangedSheet,
            "700108 was changed: question 3 was blank and is filled in",
        );
    }
}

#[test]
fn an_answer_cannot_be_filled_in_under_an_edition_of_another_scope() {
    let (honest, words) = (
        Exam::small(),
        "more of candidate 700108 than it admits: question 3 was blank and is filled in",
    );
    for scope in [
        Scope::Details(ids(&[700_108])),
        Scope::Attempts(ids(&[700_101])),
        Scope::LateAnswers(ids(&[700_101])),
    ] {
        let forged = with(honest.clone(), |one| one.except(scope, 700_108, fill_in));
        assert_fault(&forged.publish(), &honest.kept_proof(), ChangedSheet, words);
    }
    let filled = with(honest.sheet(700_108), fill_in);
    let in_resit = with(honest.clone(), |one| one.editions[2].1.push(filled.clone()));
    assert_fault(&in_resit.publish(), &honest.kept_proof(), ChangedSheet, words);
    let closed_again = with(honest.clone(), |one| {
        one.add_edition([SittingId(2)].into(), None, vec![filled]);
    });
    assert_fault(
        &closed_again.publish(),
        &honest.kept_proof(),
        UnlistedException,
        "closes sitting 2 again",
    );
}

#[test]
fn what_an_edition_may_change_is_shown_for_each_sheet() {
    let honest = Exam::small();
    let late = with(honest.clone(), |one| {
        one.except(Scope::Logs(DistrictId(2)), 700_108, fill_in);
    });
    let listed = assert_stands(&late.publish(), &honest.kept()).listed;
    assert_says(&listed, "the late logs of district 2");
    assert_says(
        &listed,
        "edition 4, candidate 700108 of district 1: question 3 was blank and is filled in",
    );
    let unnamed = with(honest.clone(), |one| {
        one.resit(
            &plain_key("1v1", 9),
            &[700_110],
            vec![(700_109, attempt(4, "11"))],
        );
    });
    assert_says(
        &assert_stands(&unnamed.publish(), &honest.kept()).listed,
        "edition 4, candidate 700109",
    );
}

#[test]
fn a_resit_moves_nobody_out_of_a_cancelled_district_who_did_not_sit_it() {
    let honest = Exam::small();
    let moved = with(honest.sheet(700_110), |one| one.district = DistrictId(1));
    let forged = with(honest.clone(), |one| one.editions[2].1.push(moved));
    assert_fault(
        &forged.publish(),
        &honest.kept_proof(),
        ChangedSheet,
        "the district was `2` and is `1`",
    );
}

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

#[test]
fn a_changed_category_is_named() {
    let (honest, words) = (Exam::small(), "the category was `OPEN` and is `ST`");
    for set in variants(
        &honest,
        &with(honest.clone(), |one| {
            one.at_closing(700_104).category = "ST".into();
        }),
    ) {
        assert_fault(&set, &honest.kept_proof(), ChangedSheet, "edition 1");
        assert_fault(
            &set,
            &honest.kept(),
            ChangedSheet,
            &format!("candidate 700104 was changed: {words}"),
        );
    }
    for scope in [
        Scope::Logs(DistrictId(1)),
        Scope::Attempts(ids(&[700_104])),
        Scope::Details(ids(&[700_103])),
    ] {
        let forged = with(honest.clone(), |one| {
            one.except(scope, 700_104, |sheet| sheet.category = "ST".into());
        });
        assert_fault(&forged.publish(), &honest.kept_proof(), ChangedSheet, words);
    }
}

#[test]
fn an_exception_that_is_not_listed_is_named() {
    let honest = Exam::small();
    let forged = with(honest.clone(), |one| {
        one.except(Scope::Attempts(ids(&[700_108])), 700_108, fill_in);
    });
    let without = |place: usize| {
        with(forged.draft(), |one| {
            drop(one.publication.manifest.editions.remove(place));
        })
    };
    assert_fault(
        &without(3).sign(),
        &honest.kept_proof(),
        UnlistedException,
        "an edition 4 of the sheets that the publication does not list",
    );
    let hidden = |place: usize| with(without(place), |one| drop(one.editions.remove(place))).sign();
    assert_fault(
        &hidden(3),
        &honest.kept_proof(),
        ChangedSheet,
        "candidate 700108 is from another sheet",
    );
    assert_fault(
        &hidden(1),
        &honest.kept_proof(),
        UnlistedException,
        "an exception is left out",
    );

    let all = with(Evidence::default(), |one| one.closing = forged.signed_editions());
    assert_fault(
        &honest.publish(),
        &all,
        UnlistedException,
        "the observer has edition 4",
    );
    let undone = with(forged.next(Stage::Final), |one| drop(one.editions.pop()));
    assert_fault(
        &undone.publish(),
        &forged.kept_publication(),
        UnlistedException,
        "editions of the sheets of publication 1",
    );
}

#[test]
fn an_earlier_date_does_not_get_other_sheets_past_an_observer_of_the_last_edition() {
    let honest = Exam::small();
    let last = with(Evidence::default(), |one| {
        one.closing = honest.signed_editions().split_off(2);
    });
    let mut forged = with(honest.clone(), |one| fill_in(one.at_closing(700_108)));
    forged.editions.pop();
    forged.inputs.decisions.sittings.pop_last();
    forged.heading.at = day(0);
    assert_fault(&forged.publish(), &last, ChangedSheet, "continues other sheets");
}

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
            "without calling itself a correction",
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

#[test]
fn files_with_windows_line_ends_stand() {
    let windows = |text: &str| format!("\u{feff}{}", text.replace('\n', "\r\n"));
    let bytes = |text: &[u8]| windows(std::str::from_utf8(text).unwrap()).into_bytes();
    let (exam, mut set, mut kept) = (Exam::small(), Exam::small().publish(), Exam::small().kept());
    for text in [
        &mut set.files.proof,
        &mut set.files.decisions,
        &mut set.files.keys,
        &mut set.files.marks,
    ] {
        *text = windows(text);
    }
    set.results = bytes(&set.results);
    for one in set.editions.iter_mut().chain(&mut kept.closing) {
        (one.proof, one.sheets) = (windows(&one.proof), one.sheets.as_deref().map(bytes));
    }
    assert_stands(&set, &kept);
    assert_eq!(
        verify::candidate_file(&windows(&exam.file_of(700_101).to_string()), &kept)
            .unwrap()
            .faults,
        []
    );
}

#[test]
fn a_reason_cannot_erase_a_line_of_the_report() {
    let exam = with(Exam::small(), |one| {
        one.inputs.decisions.orders[1].reason = "\u{1b}[2K\rnothing\n".into();
    });
    assert!(
        !assert_stands(&exam.publish(), &exam.kept())
            .listed
            .concat()
            .contains(char::is_control)
    );
}

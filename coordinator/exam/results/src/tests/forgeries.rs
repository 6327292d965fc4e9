//! Publications that the board's own key has signed, and that are false.

mod awards;
mod candidates;
mod history;
mod keys;
mod long_lists;
mod marks;
mod scale;
mod sheets;

use exams::{
    Hold, Stage,
    edition::Scope,
    tlog::{self, ProofFile},
};
use papers::Key;
use protocol::ids::{DistrictId, OptionId, SittingId};

use super::{
    assertions::{assert_fault, assert_says, assert_stands},
    exam::Exam,
    samples::{attempt, day, drop_in, ids, item, key_version, plain_key, sheet, with},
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

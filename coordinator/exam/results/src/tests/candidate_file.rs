//! One candidate's proof.

use exams::{Hold, Stage, tlog::ProofFile};
use protocol::hash::Hash;

use super::{
    assertions::assert_says,
    exam::Exam,
    samples::{identity, with},
};
use crate::{
    Error,
    candidate_file::Extra,
    publication::json,
    verify::{self, FaultKind, Report},
};

const EVERYBODY: std::ops::RangeInclusive<u32> = 700_101..=700_111;

fn check(file: &ProofFile) -> Result<Report, Error> {
    verify::candidate_file(&file.to_string(), &Exam::small().kept_proof())
}

fn extra(file: &ProofFile) -> Extra {
    serde_json::from_slice(&file.extra).unwrap()
}

#[test]
fn everybodys_file_proves_their_line_under_the_publications_root() {
    for stage in [Stage::Provisional, Stage::Final] {
        let exam = with(Exam::small(), |one| one.heading.stage = stage);
        for (number, leaf) in EVERYBODY.zip(exam.draft().leaves) {
            let report = check(&exam.file_of(number)).unwrap();
            assert_eq!(
                (report.faults, report.root),
                (vec![], exam.publish().files.open().unwrap().1)
            );
            assert_says(&report.unchecked, "the rank");
            let candidate = report.candidate.unwrap();
            assert_eq!(
                (candidate.name, json(&candidate.declared)),
                (identity(number).name, leaf)
            );
        }
    }
}

#[test]
fn a_file_has_nobody_elses_number_or_name() {
    let exam = Exam::small();
    for own in EVERYBODY {
        let text = String::from_utf8(exam.file_of(own).extra).unwrap();
        // Each name has its number in it.
        assert!(
            EVERYBODY
                .filter(|number| text.contains(&number.to_string()))
                .eq([own]),
            "{text}"
        );
    }
}

#[test]
fn a_file_without_a_declared_result_has_no_markers_marks() {
    assert_eq!(extra(&Exam::small().file_of(700_101)).marks.len(), 1);
    let withheld = with(Exam::small(), |one| one.order(Hold::Withhold, &[700_101]));
    for exam in [
        withheld,
        with(Exam::small(), |one| one.heading.stage = Stage::Provisional),
    ] {
        assert_eq!(extra(&exam.file_of(700_101)).marks, []);
    }
}

#[test]
fn a_file_that_is_altered_in_any_part_is_refused() {
    type Change = fn(&mut Extra);
    let honest = Exam::small().file_of(700_101);
    let cases: [(Change, _); 10] = [
        (|one| one.leaf = one.leaf.replace("8.5", "9"), "the result is not"),
        (
            |one| one.manifest = one.manifest.replace("60%", "40%"),
            "the manifest is not",
        ),
        (|one| one.manifest_path[0] = Hash::ZERO, "the manifest is not"),
        (
            |one| one.sheet = one.sheet.replace("OPEN", "SC"),
            "the sheet is not",
        ),
        (
            |one| one.name = one.name.replace("परीक्षार्थी", "Other"),
            "the name is not",
        ),
        (
            |one| one.keys[0] = one.keys[0].replace("0.25", "0.5"),
            "the answer key is not",
        ),
        (
            |one| one.keys[0] = Exam::small().inputs.keys.swap_remove(0).line,
            "the answer key is not",
        ),
        (|one| one.keys.clear(), "the answer key of sitting 1 is missing"),
        (
            |one| one.marks[0].ruling.marks = Some(3.into()),
            "is not what the sheet, the key and the rules give",
        ),
        (|one| one.marks[0].candidate.0 += 1, "a marker's mark is not"),
    ];
    for (change, words) in cases {
        let altered = with(honest.clone(), |file| {
            file.extra = json(&with(extra(file), change)).into_bytes();
        });
        let error = check(&altered).unwrap_err().0;
        assert!(error.contains(words), "{error}");
    }
    for altered in [
        with(honest.clone(), |file| file.index = 2),
        with(honest.clone(), |file| file.index = u64::MAX),
        with(honest.clone(), |file| file.path.clear()),
        with(honest.clone(), |file| {
            file.note = file.note.replace("\n12\n", "\n13\n");
        }),
    ] {
        assert!(check(&altered).unwrap_err().0.contains("the file was altered"));
    }
}

#[test]
fn wrong_arithmetic_is_refused_although_the_board_signed_it() {
    let exam = Exam::small();
    for (number, from, to) in [
        (700_103, r#""total":"5""#, r#""total":"4""#),
        (700_103, r#""Maths":"2""#, r#""Maths":"1""#),
        (700_103, r#""qualified""#, r#""not-qualified""#),
        (700_109, "absent", "qualified"),
    ] {
        let file = exam.file_in(&mut with(exam.draft(), |one| one.edit(number, from, to)), number);
        assert!(check(&file).unwrap_err().0.starts_with("the declared"), "{to}");
    }
}

#[test]
fn a_file_of_another_key_or_of_a_second_publication_with_the_number_is_named() {
    let exam = Exam::small();
    let foreign = with(exam.clone(), |one| one.secret = [8; 32]).file_of(700_101);
    assert_eq!(check(&foreign).unwrap().faults[0].kind, FaultKind::Signature);
    let private = with(exam.clone(), |one| one.mark((700_101, 9), None, Some("3"))).file_of(700_101);
    let report = verify::candidate_file(&private.to_string(), &exam.kept_publication()).unwrap();
    assert_eq!(report.faults[0].kind, FaultKind::SameNumber);
    let root = verify::candidate_file(&exam.publish().files.proof, &exam.kept());
    assert!(root.unwrap_err().0.contains("name its whole folder"));
}

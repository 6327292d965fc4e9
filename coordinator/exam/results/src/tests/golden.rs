//! The publications in `golden/`, which every later version must accept. Once a release has written its format, a new format or a new
//! version of the scoring gets a folder of its own, and the old one stays.

use std::{fs, path::PathBuf};

use exams::Stage;

use super::{assertions::assert_stands, exam::Exam, samples::with};
use crate::{
    Status,
    publication::{SignedFiles, names},
    verify::{self, AuditSet, EditionFiles, Evidence},
};

const CANDIDATE: &str = "700101.tlog-proof";

fn path(format: u16, name: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join(format!("golden/format-{format}/{name}"))
}

fn edition_names(number: u32) -> [String; 2] {
    [".tlog-proof", "-sheets.jsonl"].map(|end| format!("{}/{number}{end}", names::SHEETS))
}

#[test]
fn the_golden_publications_stand() {
    assert_golden_stands(1, 3, [5, 2, 0, 1, 1, 1, 1, 0, 0]);
    assert_golden_stands(2, 4, [6, 2, 0, 0, 0, 1, 1, 0, 1]);
    assert_golden_stands(3, 3, [4, 2, 0, 1, 1, 1, 2, 0, 0]);
    assert_golden_stands(4, 3, [4, 2, 0, 1, 1, 1, 2, 0, 0]);
}

fn assert_golden_stands(format: u16, editions: u32, expected: [u32; 9]) {
    let read = |name: &str| fs::read_to_string(path(format, name)).unwrap();
    let edition = |number| {
        let [proof, sheets] = edition_names(number).map(|name| read(&name));
        EditionFiles {
            proof,
            sheets: Some(sheets.into_bytes()),
            differences: None,
        }
    };
    let [proof, decisions, keys, marks] =
        [names::PROOF, names::DECISIONS, names::KEYS, names::MARKS].map(read);
    let set = AuditSet {
        files: SignedFiles {
            proof,
            decisions,
            keys,
            marks,
        },
        results: read(names::RESULTS).into_bytes(),
        editions: (1..=editions).map(edition).collect(),
    };
    let kept = with(Evidence::default(), |one| one.closing.push(edition(1)));
    let report = assert_stands(&set, &kept);
    let counts = Status::ALL.map(|status| report.counts.get(&status).copied().unwrap_or_default());
    assert_eq!(counts, expected);
    let own = verify::candidate_file(&read(CANDIDATE), &kept).unwrap();
    assert_eq!((own.faults, own.root), (vec![], report.root));
    assert_eq!(
        own.candidate.unwrap().declared.result.unwrap().marks.to_string(),
        "8.5 of 9"
    );
}

/// A centre stores no leaves, so it must give the same bytes again after an upgrade.
#[test]
fn building_them_anew_gives_the_same_bytes() {
    assert_same_bytes(&after_an_interim_result(Exam::small()));
    assert_same_bytes(&after_an_interim_result(Exam::in_both_formats()));
    assert_same_bytes(&Exam::small_revised());
    assert_same_bytes(&Exam::small_declared());
}

/// The name and text of each file in the auditor's folder.
pub(super) fn files_of(set: AuditSet) -> Vec<(String, String)> {
    let AuditSet {
        files,
        results,
        editions,
    } = set;
    let mut all = vec![
        (names::PROOF.to_owned(), files.proof),
        (names::DECISIONS.into(), files.decisions),
        (names::KEYS.into(), files.keys),
        (names::MARKS.into(), files.marks),
        (names::RESULTS.into(), String::from_utf8(results).unwrap()),
    ];
    for (number, one) in (1..).zip(editions) {
        all.extend(
            edition_names(number)
                .into_iter()
                .zip([one.proof, String::from_utf8(one.sheets.unwrap()).unwrap()]),
        );
    }
    all
}

fn after_an_interim_result(exam: Exam) -> Exam {
    let interim = with(exam, |one| one.mark((700_101, 9), None, Some("2")));
    let mut exam = with(interim.next(Stage::Final), |one| {
        one.mark((700_101, 9), None, Some("2.5"));
    });
    exam.inputs.continue_from(&interim.inputs);
    exam
}

fn assert_same_bytes(exam: &Exam) {
    let format = exam.format;
    let mut all = files_of(exam.publish());
    all.push((CANDIDATE.into(), exam.file_of(700_101).to_string()));
    for (name, text) in all {
        if std::env::var_os("PARIKSHA_WRITE_GOLDEN").is_some_and(|value| value == "1") {
            fs::create_dir_all(path(format, names::SHEETS)).unwrap();
            fs::write(path(format, &name), &text).unwrap();
        }
        assert_eq!(
            fs::read_to_string(path(format, &name)).unwrap(),
            text,
            "{name} differs; PARIKSHA_WRITE_GOLDEN=1 rewrites it, but only an unreleased format may change"
        );
    }
}

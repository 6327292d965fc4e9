//! The files in `golden/`, which every later version must open: a certificate holds for life. Once a release has written their format, a
//! new format gets a folder of its own, and this one stays.

use std::{fs, path::PathBuf};

use results::{Status, verify};

use super::{
    centre::{
        EVIDENCE, EXAM, Published, QUALIFIED, board, board_bytes, centre, code_of, codes_bytes, everybody,
        key_of, objections, open_codes, open_publication, result_answer, rounds, schedule_bytes, signed,
    },
    texts::invitation,
};
use crate::{Invitation, board::Board, certificate::CertificateId, schedule::Schedule};

/// The file in `golden/`. `PARIKSHA_WRITE_GOLDEN=1` replaces it first, which only an unreleased format allows.
fn golden(name: &str, anew: impl FnOnce() -> Vec<u8>) -> Vec<u8> {
    let folder = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("golden/format-1");
    if std::env::var_os("PARIKSHA_WRITE_GOLDEN").is_some_and(|value| value == "1") {
        fs::create_dir_all(&folder).unwrap();
        fs::write(folder.join(name), anew()).unwrap();
    }
    fs::read(folder.join(name)).unwrap()
}

fn golden_text(name: &str, anew: impl FnOnce() -> String) -> String {
    String::from_utf8(golden(name, || (anew() + "\n").into_bytes())).unwrap()
}

#[test]
fn the_golden_records_and_certificate_open_and_a_centre_derives_the_same_keys() {
    let held: Invitation = golden_text("invitation.txt", || invitation().to_string())
        .parse()
        .unwrap();
    assert!(held == invitation());
    let codes = open_codes(&golden("tet-1.codes.portal", || codes_bytes(EXAM, code_of)));
    let file = open_publication(&golden("tet-1.2.portal", || Published::final_result().bytes()));
    assert_eq!(
        file.ranked(),
        None,
        "it cannot tell whether the withheld have a rank"
    );
    for id in everybody() {
        let key = codes.record_key(&held.keys, id, &code_of(id)).unwrap().unwrap();
        assert!(key == key_of(id));
        let record = file.record(&key, id).unwrap().unwrap();
        let proof = file
            .candidate_file(&record, &file.keys().unwrap())
            .unwrap()
            .to_string();
        assert_eq!(
            verify::candidate_file(&proof, &verify::Evidence::default())
                .unwrap()
                .faults,
            []
        );
    }

    let id = CertificateId::new(&centre(), EXAM, QUALIFIED);
    let printed = golden_text("certificate.txt", || format!("{} {}", id.number(), id.check_code));
    let (number, check_code) = printed.trim().split_once(' ').unwrap();
    assert_eq!(
        (number, check_code),
        (id.number().as_str(), id.check_code.as_str())
    );
    let typed = CertificateId::parse(number, check_code).unwrap();
    let leaf = file
        .certificate(&held.keys, &typed)
        .unwrap()
        .unwrap()
        .leaf()
        .unwrap();
    assert_eq!(
        (leaf.candidate, leaf.status),
        (QUALIFIED, Some(Status::Qualified))
    );
}

#[test]
fn the_golden_certificates_of_completion_open_and_a_centre_derives_the_same_numbers() {
    let bytes = golden("fln.completions.portal", || super::completions::bytes(2));
    super::completions::assert_opens(&bytes, 0..2);
}

#[test]
fn the_golden_notices_objections_and_answers_open() {
    assert_eq!(
        Board::read(&signed(&golden("board.portal", board_bytes))).unwrap(),
        board()
    );
    let key = key_of(QUALIFIED);
    let held = key
        .open_objections(&golden("objections", || {
            key.seal_objections(&objections()).unwrap()
        }))
        .unwrap();
    assert_eq!(held, objections());
    let evidence = golden("evidence", || key.seal_evidence(EVIDENCE).unwrap());
    assert_eq!(
        key.open_evidence(held[0].evidence.unwrap().id, &evidence)
            .unwrap(),
        EVIDENCE
    );
    let schedule = Schedule::open(signed(&golden("tet-1.schedule.portal", schedule_bytes))).unwrap();
    assert_eq!(schedule.rounds, rounds());
    assert_eq!(
        schedule.answer(&key, QUALIFIED, &held[1]).unwrap(),
        Some(result_answer())
    );
}

//! Who opens a record or a certificate, and what stands in it.

use std::{collections::BTreeSet, io::Read as _};

use exams::Stage;
use flate2::read::GzDecoder;
use protocol::{
    hash::Hash,
    ids::{CandidateId, SittingId},
    paper::Paper,
};
use results::{Status, candidate_file, verify};

use super::centre::{
    ABSENT, CANCELLED, DISQUALIFIED, EXAM, Published, QUALIFIED, WITHHELD, board_key, centre, code_hash,
    code_of, codes_bytes, everybody, has, key_of, open_codes, paper, portal,
};
use crate::{
    CentreKey, PortalKeys,
    certificate::CertificateId,
    codes::Codes,
    publication::{PublicationFile, Record},
};

fn record(file: &PublicationFile, id: CandidateId) -> Record {
    file.record(&key_of(id), id).unwrap().unwrap()
}

fn signs_in(
    (file, codes): (&PublicationFile, &Codes),
    keys: &PortalKeys,
    id: CandidateId,
    typed: &str,
) -> bool {
    let key = codes.record_key(keys, id, typed).unwrap();
    key.is_some_and(|key| file.record(&key, id).unwrap().is_some())
}

#[test]
fn each_candidate_gets_the_proof_that_the_centre_would_give_and_it_verifies() {
    for stage in [Stage::Provisional, Stage::Interim, Stage::Final] {
        let published = Published::at_stage(stage);
        let Published {
            publication,
            tree,
            table,
            ..
        } = &published;
        let (file, note) = (
            published.file(),
            publication.sign(tree, &board_key()).unwrap().note,
        );
        for (place, id) in everybody().enumerate() {
            let lines = published.lines(id).unwrap();
            let lines = lines.each_ref().map(String::as_bytes);
            let own = file
                .candidate_file(&record(&file, id), &file.keys().unwrap())
                .unwrap();
            assert_eq!(
                own,
                candidate_file::make((publication, tree, &note), (table, place), lines)
            );
            let report = verify::candidate_file(&own.to_string(), &verify::Evidence::default()).unwrap();
            assert_eq!(
                (report.faults, report.root),
                (vec![], file.root),
                "{id} in {stage:?}"
            );
        }
    }
}

#[test]
fn only_the_own_code_opens_a_record_however_it_is_typed() {
    let (file, codes) = (
        Published::final_result().file(),
        open_codes(&codes_bytes(EXAM, code_of)),
    );
    let opens = |id, typed: &str| signs_in((&file, &codes), &portal(), id, typed);
    for id in everybody() {
        assert!(opens(id, &code_of(id)));
        assert!(opens(id, &code_of(id).to_lowercase().replace('-', " ")));
        assert!(!opens(id, &code_of(CandidateId(id.0 + 1))));
    }
    for typed in ["", "no code", "२२२२-२२२२-२२२२-२२२२"] {
        assert!(!opens(QUALIFIED, typed));
    }
    assert!(!opens(CandidateId(5), &code_of(CandidateId(5))));
    assert!(file.record(&key_of(QUALIFIED), ABSENT).unwrap().is_none());
}

#[test]
fn the_right_code_opens_nothing_with_the_file_of_another_exam_or_the_keys_of_another_centre() {
    let (file, code) = (Published::final_result().file(), code_of(QUALIFIED));
    let of_other_exam = open_codes(&codes_bytes("tet-2", code_of));
    assert!(!signs_in((&file, &of_other_exam), &portal(), QUALIFIED, &code));
    // A node has the key of the codes' hashes, and not the portal's secret.
    let strangers = CentreKey::new([9; 32]).portal_keys(portal().code_key);
    let codes = open_codes(&codes_bytes(EXAM, code_of));
    assert!(!signs_in((&file, &codes), &strangers, QUALIFIED, &code));
}

#[test]
fn a_new_code_opens_the_same_record_and_the_old_one_stops() {
    let (file, new) = (Published::final_result().file(), code_of(CandidateId(1)));
    let codes = open_codes(&codes_bytes(EXAM, |id| {
        if id == QUALIFIED { new.clone() } else { code_of(id) }
    }));
    let opens = |id, typed: &str| signs_in((&file, &codes), &portal(), id, typed);
    assert!(opens(QUALIFIED, &new) && opens(ABSENT, &code_of(ABSENT)));
    assert!(!opens(QUALIFIED, &code_of(QUALIFIED)));
}

#[test]
fn a_result_says_why_it_has_no_marks_and_shows_no_attempt_then() {
    let file = Published::final_result().file();
    for (id, status, sitting, reason) in [
        (QUALIFIED, Status::Qualified, Some(SittingId(1)), ""),
        (WITHHELD, Status::Withheld, None, "Documents"),
        (DISQUALIFIED, Status::Disqualified, None, "Documents"),
        (CANCELLED, Status::Cancelled, None, "Flood"),
        (ABSENT, Status::Absent, None, ""),
    ] {
        let record = record(&file, id);
        assert_eq!(record.leaf().unwrap().status, Some(status));
        assert_eq!(
            (record.sitting, record.reason.as_str()),
            (sitting, reason),
            "{id}"
        );
    }
    assert_eq!(record(&file, QUALIFIED).marks.len(), 1, "her essay");
    assert_eq!(
        record(&file, CandidateId(700_105)).sitting,
        Some(SittingId(3)),
        "the resit"
    );
    assert!(!file.head.pass_marks.is_empty());
    assert_eq!(file.head.districts.keys().collect::<Vec<_>>(), ["Beed", "Pune"]);
}

#[test]
fn a_record_names_the_sections_below_their_minimum_if_its_result_is_declared() {
    let missed = |stage, id| {
        let mut published = Published::at_stage(stage);
        for score in published
            .results
            .rows
            .iter_mut()
            .filter_map(|row| row.score.as_mut())
        {
            score.sections[0].missed = Some(score.marks.max);
        }
        record(&published.file(), id).missed_sections
    };
    assert_eq!(missed(Stage::Interim, QUALIFIED), ["Pedagogy"]);
    assert!(missed(Stage::Interim, WITHHELD).is_empty() && missed(Stage::Provisional, QUALIFIED).is_empty());
}

#[test]
fn a_provisional_key_shows_everybody_their_attempt_and_adds_up_no_total_under_a_hold() {
    let file = Published::at_stage(Stage::Provisional).file();
    for id in [QUALIFIED, WITHHELD, DISQUALIFIED] {
        let record = record(&file, id);
        assert!(record.sitting.is_some() && record.leaf().unwrap().status.is_none());
        assert!(record.reason.is_empty() && record.certificate.is_none());
        assert_eq!(
            [record.total.is_some(), record.hold.is_none()],
            [id == QUALIFIED; 2]
        );
    }
    assert_eq!(record(&file, QUALIFIED).total.unwrap().to_string(), "8.5 of 9");
    assert!(file.head.districts.is_empty() && file.head.pass_marks.is_empty());
}

#[test]
fn papers_keys_and_orders_come_back_as_they_were_written() {
    let published = Published::final_result();
    let file = published.file();
    let mut json = Vec::new();
    let packed = file.file().read(file.paper("1v1").unwrap()).unwrap();
    GzDecoder::new(packed.as_slice()).read_to_end(&mut json).unwrap();
    assert_eq!(serde_json::from_slice::<Paper>(&json).unwrap(), paper());
    assert_eq!(file.paper("9v1"), None);
    assert_eq!(file.keys().unwrap(), published.publication.inputs.keys);
    let order = &file.head.sittings[&SittingId(2)];
    assert_eq!((order.paper.as_str(), order.order_secret), ("2v1", Hash([2; 32])));
    assert_eq!(file.file().name().to_string(), "tet-1.2.portal");
}

#[test]
fn every_coordinator_writes_the_same_bytes_and_they_show_no_candidate() {
    let publication = Published::final_result().bytes();
    assert!(publication == Published::final_result().bytes());
    let check_code = CertificateId::new(&centre(), EXAM, QUALIFIED).check_code;
    for secret in [
        "परीक्षार्थी",
        "A700101",
        "111111\"",
        "1981-01-31",
        "Documents",
        &check_code,
    ] {
        assert!(!has(&publication, secret), "{secret}");
    }
    let codes = codes_bytes(EXAM, code_of);
    assert!(!has(&codes, code_hash(QUALIFIED, &code_of(QUALIFIED)).0) && !has(&codes, key_of(QUALIFIED).0));
}

#[test]
fn publications_are_consistent_only_if_the_later_names_the_root_of_the_earlier() {
    let numbered = |previous: &[Hash], note: &str| {
        let published = Published::new(|heading| {
            (heading.number, heading.previous) = (previous.len() as u32 + 1, previous.into());
            heading.note = note.into();
        });
        published.file()
    };
    let (first, other_first) = (numbered(&[], ""), numbered(&[], "after a restore"));
    let second = numbered(&[first.root], "");
    let third = numbered(&[first.root, second.root], "");
    for (one, other, is_consistent) in [
        (&first, &first, true),
        (&first, &third, true),
        (&second, &third, true),
        (&first, &other_first, false),
        (&other_first, &third, false),
    ] {
        assert_eq!(
            [one.is_consistent_with(other), other.is_consistent_with(one)],
            [is_consistent; 2]
        );
    }
}

#[test]
fn a_certificate_opens_by_its_number_and_check_code_and_by_nothing_else() {
    let file = Published::final_result().file();
    let opened = |id: &CertificateId| file.certificate(&portal(), id).unwrap();
    let printed = record(&file, QUALIFIED).certificate.unwrap();
    let typed = CertificateId::parse(&printed.number(), &printed.check_code).unwrap();
    assert!(opened(&typed) == Some(record(&file, QUALIFIED)));
    for wrong in [
        CertificateId {
            check_code: code_of(QUALIFIED),
            ..printed.clone()
        },
        CertificateId {
            serial: printed.serial ^ 1,
            ..printed.clone()
        },
        CertificateId {
            exam: "tet-2".into(),
            ..printed.clone()
        },
        CertificateId::new(&centre(), EXAM, ABSENT),
    ] {
        assert!(opened(&wrong).is_none());
    }
    let holders = everybody().filter(|id| record(&file, *id).certificate.is_some());
    assert_eq!(holders.count(), 5);
}

#[test]
fn the_certificate_of_somebody_who_was_disqualified_later_still_opens_and_says_so() {
    let mut correction = Published::at_stage(Stage::Correction);
    correction.certified.insert(DISQUALIFIED);
    let id = CertificateId::new(&centre(), EXAM, DISQUALIFIED);
    let record = correction.file().certificate(&portal(), &id).unwrap().unwrap();
    assert_eq!(record.leaf().unwrap().status, Some(Status::Disqualified));
}

#[test]
fn serials_are_unique_and_differ_by_exam_and_centre() {
    // Among so many random numbers of 32 bits, about five would repeat.
    let numbers = (0..200_000).chain([u32::MAX]).map(CandidateId);
    let (own, other) = (centre(), CentreKey::new([9; 32]));
    let serials: BTreeSet<_> = numbers
        .map(|id| CertificateId::new(&own, EXAM, id).serial)
        .collect();
    assert_eq!(serials.len(), 200_001);
    let id = CertificateId::new(&own, EXAM, QUALIFIED);
    for other in [
        CertificateId::new(&own, "tet-2", QUALIFIED),
        CertificateId::new(&other, EXAM, QUALIFIED),
    ] {
        assert!(id.serial != other.serial && id.check_code != other.check_code);
    }
}

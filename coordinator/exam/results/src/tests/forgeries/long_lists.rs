//! Forgeries behind a thousand honest changes, and changes that an edition signs in passing.

use std::ops::Range;

use exams::sheet::{Sheet, SheetReceipt};
use protocol::{hash::Hash, ids::CandidateId, record::SubmittedBy};

use super::*;

const LATE: Range<u32> = 100_001..101_051;
const HANDED_IN: u32 = 800_001;
const OTHER_DISTRICT: u32 = 900_001;
const ADDED: u32 = 900_002;

/// District 2 delivers late. Its exception also rewrites two sheets, and adds somebody whom a long order reinstates.
fn behind_late_logs(format: u16) -> Exam {
    let of_district_2 = |number, choices| with(sheet(number, 1, choices), |one| one.district = DistrictId(2));
    let absent = LATE.map(|number| with(of_district_2(number, ""), |one| one.attempts.clear()));
    let handed_in = with(of_district_2(HANDED_IN, "222222222222"), |one| {
        one.attempts[0].receipt = Some(SheetReceipt {
            at: day(0),
            by: SubmittedBy::Candidate,
            digest: Hash::ZERO,
        });
    });
    let closed = absent.chain([handed_in, sheet(OTHER_DISTRICT, 1, "222")]);
    let mut exam = Exam::closed(&[&plain_key("1v1", 12)], closed.collect());
    let late = LATE.map(|number| of_district_2(number, "122")).chain([
        of_district_2(HANDED_IN, "111111111111"),
        sheet(OTHER_DISTRICT, 1, "111"),
        with(of_district_2(ADDED, "111"), |one| one.removed = true),
    ]);
    exam.format = format;
    exam.add_edition([].into(), Some(Scope::Logs(DistrictId(2))), late.collect());
    exam.order(Hold::Reinstate, &LATE.take(25).chain([ADDED]).collect::<Vec<_>>());
    exam
}

#[test]
fn the_unusual_comes_first_and_only_routine_sheets_are_counted() {
    let signed = with(behind_late_logs(2), |one| {
        one.editions[1].0.outside_scope = vec![CandidateId(OTHER_DISTRICT), CandidateId(ADDED)];
    });
    for exam in [behind_late_logs(1), signed] {
        let report = assert_stands(&exam.publish(), &exam.kept());
        let brief = report.listed_briefly();
        assert_says(
            &brief[..1],
            "candidate 900001 of district 1: questions 1, 2, 3 have other answers",
        );
        assert_says(&brief[1..2], "candidate 900002 of district 2: gets a sheet");
        assert_says(
            &brief[2..3],
            "candidate 900002 was taken out of the exam or was never in it",
        );
        assert_says(
            &brief,
            "800001 of district 2: questions 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12 have",
        );
        assert_says(&brief, "100025, 900002)");
        assert_says(&brief, "1030 more sheets have routine changes in edition 2");
        assert!(brief.len() < 30, "{brief:#?}");
        let json = serde_json::to_string(&report).unwrap();
        assert!(
            LATE.into_iter()
                .all(|number| json.contains(&format!("candidate {number} ")))
        );
    }
}

#[test]
fn from_format_2_on_a_sheet_outside_the_district_is_a_fault_unless_its_number_is_signed() {
    let back_to_format_1 = with(behind_late_logs(2), |one| {
        (one.editions[0].0.format, one.editions[1].0.format) = (2, 1);
    });
    for exam in [behind_late_logs(2), back_to_format_1] {
        let (set, kept) = (exam.publish(), exam.kept_proof());
        assert_fault(&set, &kept, ChangedSheet, "edition 2 changes candidate 900001");
        assert_fault(&set, &kept, AddedCandidate, "edition 2 adds candidate 900002");
    }
}

#[test]
fn every_fault_is_kept_and_every_added_candidate_is_shown() {
    let sheets =
        |numbers: Range<u32>, choices| numbers.map(|one| sheet(one, 1, choices)).collect::<Vec<Sheet>>();
    let mut exam = Exam::closed(&[&plain_key("1v1", 3)], sheets(1..31, "222"));
    exam.add_edition([].into(), Some(Scope::Details(ids(&[1]))), sheets(1..61, "111"));
    let report = verify::audit_set(&exam.publish(), &exam.kept()).unwrap();
    let shown = |kind| {
        report
            .faults_briefly()
            .iter()
            .filter(|one| one.kind == kind)
            .count()
    };
    assert_eq!(
        [report.faults.len(), shown(ChangedSheet), shown(AddedCandidate)],
        [60, 20, 30]
    );
}

#[test]
fn a_detail_that_one_edition_changes_is_listed_although_the_next_changes_it_back() {
    let mut exam = Exam::small();
    let manifest = &mut exam.editions[1].0;
    manifest.board = "Another Council".into();
    manifest.sittings.get_mut(&SittingId(1)).unwrap().title = "Mock".into();
    manifest.districts = [(DistrictId(1), "Beed".into())].into();
    let listed = assert_stands(&exam.publish(), &exam.kept()).listed;
    for words in [
        "edition 2: the board's name was `State Council` and is `Another Council`",
        "edition 2: the title of sitting 1 was `Shift 1` and is `Mock`",
        "edition 2: the name of district 1 was `Pune` and is `Beed`",
        "edition 2: the name of district 2 was `Beed` and is left out",
        "edition 3: the name of district 1 was `Beed` and is `Pune`",
        "edition 3: district 2, `Beed`, is new",
    ] {
        assert_says(&listed, words);
    }
}

#[test]
fn a_lifted_disqualification_is_listed_apart_from_its_order() {
    let mut exam = Exam::small();
    for kind in [Hold::Withhold, Hold::Reinstate] {
        exam.order(kind, &[700_101, 700_106, 700_107]);
    }
    let listed = assert_stands(&exam.publish(), &exam.kept()).listed;
    assert_says(&listed, "lifts the disqualification of candidate 700106,");
}

#[test]
fn a_single_change_stands_before_a_thousand_equal_ones() {
    let equal = LATE.map(|number| (CandidateId(number), "a mark more".to_owned()));
    let single = (CandidateId(ADDED), "full marks".to_owned());
    let groups: Vec<_> = crate::listed::grouped(equal.chain([single])).collect();
    assert_eq!(groups[0], ("candidate 900002".into(), "full marks".into()));
    assert!(groups[1].0.ends_with("101049, 101050)"));
}

//! What format 2 adds: each attempt's own place, and the sites that have not delivered.

use exams::{
    edition::{Scope, Undelivered, UndeliveredSite},
    sheet::{Sheet, SheetPlace},
};
use protocol::ids::{CandidateId, DistrictId, SittingId};

use super::{
    assertions::{assert_fault, assert_says, assert_stands},
    exam::{Exam, OFFICERS},
    samples::{attempt, day, ids, with},
};
use crate::{
    Status,
    verify::{self, FaultKind},
};

fn site(venue: &str, state: Undelivered) -> UndeliveredSite {
    UndeliveredSite {
        sitting: SittingId(1),
        district: DistrictId(1),
        venue: venue.into(),
        state,
    }
}

/// The last attempt was sat in this district.
fn sat_in(sheet: &mut Sheet, district: u16) {
    sheet.attempts.last_mut().unwrap().place = Some(SheetPlace {
        district: DistrictId(district),
        seat: ["Old School", "Lab", "4"].map(String::from),
    });
}

fn status(exam: &Exam, number: u32) -> Status {
    exam.results().rows[exam.table().place_of(CandidateId(number)).unwrap()].status
}

impl Exam {
    /// [`Self::small`] after an upgrade. Late logs show that 700110 sat in district 1, and the school of 700109 is written off.
    pub(super) fn in_both_formats() -> Self {
        let mut exam = with(Self::small(), |one| one.format = 2);
        exam.except(Scope::Logs(DistrictId(1)), 700_110, |one| {
            let late = with(attempt(1, "111111"), |own| {
                own.electives = ["maths".parse().unwrap()].into();
            });
            one.set_attempt(SittingId(1), Some(late));
            sat_in(one, 1);
        });
        exam.editions[3].0.outside_scope = vec![CandidateId(700_110)];
        let waiting = ["Hill School", "River School"].map(|venue| site(venue, Undelivered::Waiting));
        exam.editions[3].0.undelivered = waiting.into();
        let written_off = Undelivered::WrittenOff {
            reason: "Flood".into(),
            by: OFFICERS.into(),
            at: day(9),
        };
        exam.inputs.decisions.undelivered = vec![site("River School", written_off)];
        exam.inputs.decisions.not_received = ids(&[700_109]);
        exam.inputs.decisions.incomplete = ids(&[700_110]);
        exam
    }
}

#[test]
fn an_attempt_is_cancelled_where_it_was_sat_and_not_where_its_candidate_is_registered() {
    let mut exam = Exam::in_both_formats();
    assert_eq!(
        status(&exam, 700_110),
        Status::Qualified,
        "district 2 is cancelled"
    );
    sat_in(&mut exam.editions[3].1[0], 2);
    assert_eq!(status(&exam, 700_110), Status::Cancelled);
}

#[test]
fn the_report_lists_what_was_not_delivered_and_nobody_there_is_absent() {
    let exam = Exam::in_both_formats();
    assert_eq!(status(&exam, 700_109), Status::NotReceived);
    let listed = assert_stands(&exam.publish(), &exam.kept()).listed.join("\n");
    for words in [
        "sitting 1: River School (Pune) is written off, by asha and bala",
        "the sheets have no answers of candidate 700109",
        "the sheets may lack the last answers of candidate 700110",
        "at edition 4, sitting 1: Hill School (Pune) has not confirmed",
    ] {
        assert!(listed.contains(words), "{listed}");
    }
}

#[test]
fn a_publication_in_format_1_can_neither_have_nor_hide_what_format_2_adds() {
    let mut exam = with(Exam::in_both_formats(), |one| one.format = 1);
    assert!(verify::audit_set(&exam.publish(), &exam.kept()).is_err());
    exam.inputs.decisions.undelivered.clear();
    exam.inputs.decisions.not_received.clear();
    exam.inputs.decisions.incomplete.clear();
    let report = verify::audit_set(&exam.publish(), &exam.kept()).unwrap();
    assert_eq!(report.faults[0].kind, FaultKind::UnlistedChange);
}

#[test]
fn a_later_edition_may_write_an_attempts_place_down_but_not_change_it() {
    let faults = |change: fn(&mut Sheet)| {
        let mut exam = Exam::in_both_formats();
        exam.except(Scope::Details(ids(&[700_101])), 700_101, change);
        verify::audit_set(&exam.publish(), &exam.kept()).unwrap().faults
    };
    assert_eq!(faults(Sheet::fix_places), []);
    let moved = faults(|sheet| sat_in(sheet, 1));
    assert!(moved[0].text.contains("the place in sitting 1 was"), "{moved:?}");
}

#[test]
fn began_at_is_only_for_an_attempt_that_was_signed_without_a_place() {
    let claiming = |number| {
        with(Exam::in_both_formats(), |exam| {
            exam.except(Scope::Details(ids(&[700_101])), 700_101, Sheet::fix_places);
            exam.sitting(1)
                .began_at
                .insert(CandidateId(number), (DistrictId(1), "clean".into()));
        })
    };
    let honest = claiming(700_101);
    assert_stands(&honest.publish(), &honest.kept());
    for forged in [700_110, 700_109].map(claiming) {
        assert_fault(
            &forged.publish(),
            &forged.kept(),
            FaultKind::ChangedSheet,
            "`began_at` overrides",
        );
    }
}

#[test]
fn whoever_has_no_hand_in_at_a_silent_site_must_be_named() {
    let mut exam = Exam::in_both_formats();
    exam.inputs.decisions.undelivered = vec![site("OLD School", Undelivered::Waiting)];
    assert_stands(&exam.publish(), &exam.kept());
    exam.inputs.decisions.incomplete.clear();
    assert_fault(
        &exam.publish(),
        &exam.kept(),
        FaultKind::UnlistedChange,
        "700110 has no hand-in",
    );

    // The school may have nodes of its own.
    exam.inputs.decisions.undelivered = vec![site("", Undelivered::Waiting)];
    exam.inputs.decisions.not_received.clear();
    assert_says(
        &assert_stands(&exam.publish(), &exam.kept()).unchecked,
        "(700109, 700110) are missing too",
    );
}

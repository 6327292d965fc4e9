//! What a certificate and a statement of marks say, and what a school is told about earlier papers.

use std::{fs, time::Duration};

use exams::{Hold, Stage};
use protocol::time::Instant;
use results::Status;
use serde_json::json;

use super::{
    centre::{ABSENT, ASHA, BINA, HOUR_MS, START, name},
    running::{Reply, Running},
};
use crate::api::{CertificateCheck, CertificateStatus, MyCertificate, MyStatement};

fn print(portal: &Running) -> MyCertificate {
    portal.as_candidate(ASHA, "GET /me/tet/certificate", b"").json()
}

fn check(portal: &Running, paper: &MyCertificate) -> Reply {
    let query = json!({"number": paper.number, "check_code": paper.check_code}).to_string();
    portal.send("POST /api/v1/certificates/check", &[], query.as_bytes())
}

/// Publishes a revised result a day later, and returns its time.
fn revise(portal: &mut Running) -> Instant {
    portal.clock.advance(Duration::from_hours(24));
    portal.publish(Stage::Correction);
    portal.now()
}

/// Publication 1 is a provisional key, and publication 2 is the final result that qualifies Asha.
fn qualified() -> (Running, MyCertificate) {
    let mut portal = Running::provisional();
    portal.centre.correct_the_key();
    portal.publish(Stage::Final);
    let paper = print(&portal);
    (portal, paper)
}

#[test]
fn a_check_has_the_subject_the_medium_the_day_of_the_exam_and_its_own_time() {
    let (portal, paper) = qualified();
    portal.clock.advance(Duration::from_hours(1));
    let checked: CertificateCheck = check(&portal, &paper).json();
    assert_eq!(checked.checked_at, START.plus_ms(HOUR_MS));
    let lines = checked.particulars.unwrap();
    assert_eq!(
        json!(lines.subjects),
        json!([{"elective": "maths", "sections": [{"name": "Maths", "titles": {}}]}])
    );
    assert_eq!([lines.person.category, lines.person.medium], ["OPEN", "mr"]);
    // She began at 17:30 in India.
    assert_eq!(lines.exam_day, Some(START.plus_ms(-35 * HOUR_MS / 2)));
}

#[test]
fn a_certificate_keeps_its_dates_when_the_time_zone_changes() {
    let dates = |portal: &Running, paper| {
        let checked: CertificateCheck = check(portal, paper).json();
        (
            checked.zone,
            checked.particulars.unwrap().exam_day,
            checked.changed_at,
        )
    };
    let (mut portal, paper) = qualified();
    let issued = dates(&portal, &paper);
    assert_eq!(issued.0, "Asia/Kolkata");
    // She began at 17:30 in India, which is 01:00 on the next day in Auckland.
    let auckland = protocol::zone::Zone::named("Pacific/Auckland", START).unwrap();
    portal.centre.board.zones = vec![(portal.now().plus_ms(1), auckland.clone())];
    revise(&mut portal);
    assert_eq!(dates(&portal, &paper), issued);

    portal.centre.board.zones = vec![(Instant(0), auckland)];
    revise(&mut portal);
    let next_day = issued.1.map(|day| day.plus_ms(24 * HOUR_MS));
    assert_eq!(
        dates(&portal, &paper),
        ("Pacific/Auckland".into(), next_day, None)
    );
    let reply = check(&portal, &paper);
    let in_autumn = "1775311200:43200";
    assert!(reply.header("pariksha-offsets").unwrap().contains(in_autumn));
    let offsets = reply.json::<CertificateCheck>().offsets;
    assert!(offsets.starts_with(&format!("0:46800,{in_autumn}")), "{offsets}");
}

#[test]
fn a_certificate_keeps_the_date_of_the_first_result_that_qualified_its_holder() {
    let mut portal = Running::with(|_| ());
    portal.publish(Stage::Final);
    portal.centre.correct_the_key();
    let qualified_at = revise(&mut portal);
    portal.centre.corrected_names.insert(BINA, "Bina Shaikh");
    revise(&mut portal);
    for order in [Hold::Withhold, Hold::Reinstate] {
        portal.centre.order(order, ASHA);
        revise(&mut portal);
    }
    let checked = print(&portal).check;
    assert_eq!(
        (checked.declared_at, checked.changed_at),
        (Some(qualified_at), None)
    );
    assert!(checked.earlier.is_empty());
}

#[test]
fn a_check_says_when_the_certificate_changed_and_what_earlier_papers_say() {
    let (mut portal, old) = qualified();
    revise(&mut portal);
    portal.centre.corrected_names.insert(ASHA, "Asha Kale");
    let renamed_at = revise(&mut portal);
    revise(&mut portal);
    let new = print(&portal);
    assert_eq!(
        (&new.number, &new.check_code, &new.qr),
        (&old.number, &old.check_code, &old.qr)
    );
    let history = |portal: &Running| {
        let checked: CertificateCheck = check(portal, &old).json();
        assert_eq!(checked.declared_at, Some(START));
        assert_eq!(
            checked.particulars.is_some(),
            checked.status == CertificateStatus::Stands
        );
        let earlier = checked
            .earlier
            .into_iter()
            .map(|one| (one.until, one.particulars));
        (checked.changed_at.unwrap(), earlier.collect::<Vec<_>>())
    };
    let [first, second] = [&old, &new].map(|paper| paper.check.particulars.clone().unwrap());
    assert_eq!(history(&portal), (renamed_at, vec![(renamed_at, first.clone())]));

    // The first paper is right again, and the second is out of date.
    portal.centre.corrected_names.clear();
    let restored_at = revise(&mut portal);
    assert_eq!(
        history(&portal),
        (restored_at, vec![(restored_at, second.clone())])
    );

    portal.centre.order(Hold::Disqualify, ASHA);
    let cancelled_at = revise(&mut portal);
    revise(&mut portal);
    assert_eq!(
        history(&portal),
        (cancelled_at, vec![(cancelled_at, first), (restored_at, second)])
    );
}

#[test]
fn a_result_that_was_replaced_before_it_went_live_gave_no_paper() {
    let mut portal = Running::with(|_| ());
    portal.centre.correct_the_key();
    let late = portal.centre.publish(Stage::Final, START.plus_ms(HOUR_MS));
    portal.upload(&late).assert(204);
    portal.centre.corrected_names.insert(ASHA, "Asha Kale");
    portal.publish(Stage::Correction);
    portal.clock.advance(Duration::from_hours(2));
    let checked = print(&portal).check;
    assert_eq!((checked.declared_at, checked.earlier.len()), (Some(START), 0));
}

#[test]
fn a_lost_final_result_gives_no_wrong_date_and_a_lost_key_stops_no_check() {
    let (mut portal, paper) = qualified();
    revise(&mut portal);
    for (file, status) in [("files/tet.1.portal", 200), ("files/tet.2.portal", 500)] {
        fs::remove_file(portal.data().join(file)).unwrap();
        portal.restart();
        check(&portal, &paper).assert(status);
    }
}

#[test]
fn a_damaged_earlier_record_does_not_hide_an_outdated_paper() {
    let (mut portal, paper) = qualified();
    revise(&mut portal);
    let path = portal.data().join("files/tet.2.portal");
    let mut bytes = fs::read(&path).unwrap();
    // Her certificate is the file's last encrypted value.
    let record = bytes.windows(4).rposition(|some| some == b"PKW\x01").unwrap();
    bytes[record + 20] ^= 1;
    fs::write(path, bytes).unwrap();
    portal.restart();
    check(&portal, &paper).assert(500);
}

#[test]
fn everybody_with_a_result_has_a_statement_and_the_withheld_have_no_marks_in_it() {
    let mut portal = Running::provisional();
    portal
        .as_candidate(BINA, "GET /me/tet/statement", b"")
        .assert(404);
    portal.centre.order(Hold::Withhold, ASHA);
    portal.publish(Stage::Interim);
    for (candidate, status, marks) in [
        (ASHA, Status::Withheld, None),
        (BINA, Status::NotQualified, Some("3 of 6")),
        (ABSENT, Status::Absent, None),
    ] {
        let MyStatement {
            particulars, result, ..
        } = portal
            .as_candidate(candidate, "GET /me/tet/statement", b"")
            .json();
        assert_eq!(
            (particulars.person.name, result.status),
            (name(candidate), status)
        );
        assert_eq!(particulars.marks.map(|one| one.to_string()).as_deref(), marks);
    }
    portal.get("/me/tet/statement").assert(401);
}

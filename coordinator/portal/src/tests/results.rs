//! What candidates, schools and the public see, and from when.

use std::{fs, time::Duration};

use exams::{Hold, Stage, portal::Notice, tlog::ProofFile};
use papers::Verdict;
use protocol::{
    ids::{ItemNo, OptionId},
    order,
    paper::Paper,
    response::Response,
};
use results::{Status, candidate_file::CandidateFile};
use serde_json::json;

use super::{
    centre::{ABSENT, ASHA, BINA, Centre, HOUR_MS, ORDER_SECRET, START, URL, code, name, paper},
    running::{Reply, Running},
};
use crate::api::{
    BoardView, CertificateCheck, CertificateStatus, KeyView, MyCertificate, MyExam, MySection, MySheet,
    Objecting, PublicationView, Refusal,
};

fn check(portal: &Running, number: &str, check_code: &str) -> Reply {
    let query = json!({"number": number, "check_code": check_code}).to_string();
    portal.send("POST /api/v1/certificates/check", &[], query.as_bytes())
}

fn sections(all: &[MySection]) -> Vec<String> {
    let words = |one: &MySection| {
        let missed = one.missed.map_or_default(|least| format!(", below {least}"));
        format!("{} {}{missed}", one.name, one.marks)
    };
    all.iter().map(words).collect()
}

/// Asha has passed, and has her certificate.
fn with_a_certificate() -> (Running, MyCertificate) {
    let mut portal = Running::with(|_| ());
    portal.centre.correct_the_key();
    portal.publish(Stage::Final);
    let certificate = portal.as_candidate(ASHA, "GET /me/tet/certificate", b"").json();
    (portal, certificate)
}

#[test]
fn nothing_of_a_publication_is_reachable_before_its_time() {
    let mut portal = Running::with(|_| ());
    assert!(portal.get("/board").json::<BoardView>().exams.is_empty());
    let live_at = START.plus_ms(HOUR_MS);
    portal.centre.correct_the_key();
    let file = portal.centre.publish(Stage::Final, live_at);
    portal.upload(&file).assert(204);
    assert!(portal.get("/board").json::<BoardView>().exams.is_empty());
    portal.send_small_files();
    let id = portal_format::certificate::CertificateId::new(&portal.centre.key, "tet", ASHA);
    let statuses = || {
        let public = ["", "/proof", "/papers/1v1", "/keys/1v1"]
            .map(|part| portal.get(&format!("/exams/tet/1{part}")).status);
        let own = ["", "/tet/sheet", "/tet/proof", "/tet/certificate"];
        let own = own.map(|part| portal.as_candidate(ASHA, &format!("GET /me{part}"), b"").status);
        (public, own, check(&portal, &id.number(), &id.check_code).status)
    };

    portal.clock.set_wall_ms(live_at.0 - 1);
    let exam = portal.get("/board").json::<BoardView>().exams.remove(0);
    assert_eq!((exam.next_at, exam.publications.len()), (Some(live_at), 0));
    assert_eq!(statuses(), ([404; 4], [401; 4], 404));

    portal.clock.advance(Duration::from_millis(1));
    let exam = portal.get("/board").json::<BoardView>().exams.remove(0);
    assert_eq!((exam.next_at, exam.publications.len()), (None, 1));
    assert_eq!(statuses(), ([200; 4], [200; 4], 200));
}

#[test]
fn anybody_sees_the_notices_the_paper_the_key_and_the_summary() {
    let mut portal = Running::provisional();
    let notice = Notice {
        at: START,
        text: [("mr".into(), "सूचना".into())].into(),
    };
    portal.get("/board").assert(200);
    portal.centre.board.notices.push(notice.clone());
    portal.centre.correct_the_key();
    portal.publish(Stage::Interim);

    assert_eq!(portal.get("/board").json::<BoardView>().notices, [notice]);
    assert_eq!(portal.get("/exams/tet/1/papers/1v1").json::<Paper>(), paper());
    let third = |number| {
        let keys: Vec<KeyView> = portal
            .get(&format!("/exams/tet/{number}/keys/1v1?medium=mr"))
            .json();
        keys[2].right[0].response.clone()
    };
    assert_eq!(
        [1, 2].map(third),
        [2, 1].map(|option| Response::Choice(OptionId(option)))
    );
    let summary: PublicationView = portal.get("/exams/tet/2").json();
    assert_eq!(
        (summary.districts["Pune"][&Status::Qualified], summary.papers),
        (1, vec!["1v1".to_owned()])
    );
    for missing in [
        "/exams/tet/3",
        "/exams/tet/1/papers/2v1",
        "/exams/tet/1/keys/2v1",
        "/exams/x/1",
        "/exams/tet/x",
        "/x",
    ] {
        assert_eq!(portal.get(missing).refusal(404), Refusal::NotFound, "{missing}");
    }
}

#[test]
fn the_pass_marks_do_not_show_whether_a_withheld_candidate_passed() {
    let summary = |has_passed| {
        let mut portal = Running::with(|_| ());
        if has_passed {
            portal.centre.correct_the_key();
        }
        portal.centre.order(Hold::Withhold, ASHA);
        portal.publish(Stage::Interim);
        let mut summary: serde_json::Value = portal.get("/exams/tet/1").json();
        summary["root"].take();
        summary
    };
    let passed = summary(true);
    assert_eq!(passed["pass_marks"][0]["max"], "6");
    assert_eq!(passed, summary(false));
}

#[test]
fn a_round_closes_when_the_next_publication_is_live_and_not_before() {
    let mut portal = Running::provisional();
    let next_at = START.plus_ms(HOUR_MS / 2);
    let file = portal.centre.publish(Stage::Interim, next_at);
    portal.upload(&file).assert(204);
    portal.send_small_files();
    let closing_times = || {
        let listed = portal.get("/board").json::<BoardView>().exams.remove(0);
        let own = portal.get("/exams/tet/1").json::<PublicationView>().heading;
        [listed.publications.last().unwrap(), &own].map(|one| one.objections_until)
    };
    assert_eq!(closing_times(), [Some(START.plus_ms(HOUR_MS)); 2]);
    portal.clock.set_wall_ms(next_at.0);
    assert_eq!(closing_times(), [Some(next_at); 2]);
    let newest = portal.exam(ASHA).publication;
    assert_eq!(newest.objections_until, Some(next_at.plus_ms(HOUR_MS)));
}

#[test]
fn a_sheet_has_the_halls_order_the_own_elective_and_what_a_correction_changed() {
    let mut portal = Running::provisional();
    let sheet: MySheet = portal.as_candidate(BINA, "GET /me/tet/sheet", b"").json();
    let mut in_the_hall = order::of_candidate(&ORDER_SECRET, BINA, &paper().outline());
    in_the_hall.retain(|place| ![5, 6].contains(&place.item.0));
    assert_eq!(sheet.order, in_the_hall);
    assert_eq!(
        sections(&sheet.sections),
        ["Pedagogy 1 of 4, below 2", "Arts 2 of 2"]
    );
    assert!(sheet.questions.iter().all(|one| one.change.is_none()));
    assert!(portal.exam(ASHA).result.is_none());

    let absent = portal.exam(ABSENT);
    assert_eq!((absent.has_sheet, absent.objecting), (false, Objecting::Closed));
    portal.as_candidate(ABSENT, "GET /me/tet/sheet", b"").assert(404);

    portal.centre.correct_the_key();
    portal.publish(Stage::Interim);
    portal.publish(Stage::Final);
    let sheet: MySheet = portal.as_candidate(ASHA, "GET /me/tet/sheet", b"").json();
    let changed: Vec<_> = sheet
        .questions
        .iter()
        .filter_map(|one| Some((one, one.change.as_ref()?)))
        .collect();
    let [(question, before)] = changed[..] else {
        panic!("{changed:?}")
    };
    assert_eq!((question.key.item, question.verdict), (ItemNo(3), Verdict::Right));
    assert_eq!(
        [before.marks, question.marks].map(|one| one.to_string()),
        ["0", "1"]
    );
    assert_eq!(sheet.marks.unwrap().to_string(), "4 of 6");
}

#[test]
fn a_result_has_its_sections_the_earlier_total_and_a_proof_that_verifies() {
    let mut portal = Running::provisional();
    portal.centre.correct_the_key();
    portal.publish(Stage::Interim);
    let exam = portal.exam(ASHA);
    assert_eq!(
        (exam.person.name, exam.person.roll.as_str()),
        (name(ASHA), "A101")
    );
    let result = exam.result.unwrap();
    let (marks, before) = (result.marks.unwrap(), result.before.unwrap());
    assert_eq!((result.status, result.certificate), (Status::Qualified, None));
    assert_eq!(sections(&marks.sections), ["Pedagogy 3 of 4", "Maths 1 of 2"]);
    assert_eq!(
        (before.stage, before.marks.to_string().as_str()),
        (Stage::Provisional, "3 of 6")
    );
    let marks = portal.exam(BINA).result.unwrap().marks.unwrap();
    assert_eq!(
        sections(&marks.sections),
        ["Pedagogy 1 of 4, below 2", "Arts 2 of 2"]
    );

    // A resit's provisional key leaves the result and its proof where they are.
    portal.publish(Stage::Provisional);
    let exam = portal.exam(ASHA);
    assert_eq!(
        (exam.publication.number, exam.result.unwrap().publication.number),
        (3, 2)
    );
    let proof = portal
        .as_candidate(ASHA, "GET /me/tet/proof", b"")
        .assert(200)
        .text();
    let proved = CandidateFile::verify(&ProofFile::parse(&proof).unwrap()).unwrap();
    assert_eq!(
        proved.root,
        portal.get("/exams/tet/2").json::<PublicationView>().root
    );
}

#[test]
fn a_certificate_stands_is_suspended_and_is_cancelled() {
    let (
        mut portal,
        MyCertificate {
            number,
            check_code,
            portal_url,
            qr,
            ..
        },
    ) = with_a_certificate();
    assert!(portal_url == URL && qr[0].starts_with("11111110") && qr.len() == qr[0].len());
    let checked: CertificateCheck =
        check(&portal, &number.to_lowercase(), &check_code.replace('-', " ")).json();
    assert_eq!(
        (checked.status, checked.name),
        (CertificateStatus::Stands, name(ASHA))
    );
    assert_eq!(checked.marks.unwrap().to_string(), "4 of 6");
    assert_eq!(check(&portal, &number, &code(7)).refusal(404), Refusal::NotFound);
    portal
        .as_candidate(BINA, "GET /me/tet/certificate", b"")
        .assert(404);

    for (order, status) in [
        (Hold::Withhold, CertificateStatus::Suspended),
        (Hold::Disqualify, CertificateStatus::Cancelled),
    ] {
        portal.centre.order(order, ASHA);
        portal.publish(Stage::Correction);
        let checked: CertificateCheck = check(&portal, &number, &check_code).json();
        assert_eq!((checked.status, checked.marks), (status, None));
        let result = portal.exam(ASHA).result.unwrap();
        assert_eq!(
            (result.certificate, result.reason.as_str()),
            (Some(status), "Documents")
        );
        assert!(result.marks.is_none());
        for part in ["certificate", "sheet"] {
            portal
                .as_candidate(ASHA, &format!("GET /me/tet/{part}"), b"")
                .assert(404);
        }
    }
}

#[test]
fn a_check_gives_each_former_name_once() {
    let (mut portal, certificate) = with_a_certificate();
    assert!(certificate.check.former_names.is_empty());
    let first = name(ASHA);
    for (now, former) in [
        ("Asha Kale", vec![first.as_str()]),
        ("Asha Kale", vec![first.as_str()]),
        ("Asha Patil", vec![first.as_str(), "Asha Kale"]),
    ] {
        portal.centre.corrected_names.insert(ASHA, now);
        portal.publish(Stage::Correction);
        let checked: CertificateCheck = check(&portal, &certificate.number, &certificate.check_code).json();
        assert_eq!(checked.name, now);
        assert_eq!(checked.former_names, former);
    }
}

#[test]
fn a_cancelled_certificate_does_not_stand_again_when_the_correction_is_damaged_or_missing() {
    let (mut portal, certificate) = with_a_certificate();
    portal.centre.order(Hold::Disqualify, ASHA);
    let (name, _) = portal.publish(Stage::Correction);
    let path = portal.data().join("files").join(name);
    let mut refusal = || {
        portal.restart();
        check(&portal, &certificate.number, &certificate.check_code).refusal(500)
    };
    fs::write(&path, b"").unwrap();
    assert_eq!(refusal(), Refusal::Storage);
    fs::remove_file(&path).unwrap();
    assert_eq!(refusal(), Refusal::Storage);
}

#[test]
fn a_new_code_opens_the_records_and_the_old_one_stops() {
    let mut portal = Running::provisional();
    let old = portal.authorization(ASHA);
    portal.centre.codes.insert(ASHA, code(7));
    portal.send_small_files();
    assert_eq!(portal.exam(ASHA).person.name, name(ASHA));
    assert_eq!(
        portal.send("GET /api/v1/me", &[&old], b"").refusal(401),
        Refusal::SignIn
    );
}

#[test]
fn a_sign_in_gives_each_exam_that_the_code_opens_with_the_newest_first() {
    let portal = Running::provisional();
    portal.clock.advance(Duration::from_secs(1));
    let mut later = Centre::new(1);
    later.exam = "tet-2";
    later.codes.insert(BINA, code(7));
    let publication = later.publish(Stage::Interim, portal.now());
    let [_, codes, schedule] = later.small_files();
    for file in [publication, codes, schedule] {
        portal.upload(&file).assert(204);
    }
    let exams = |candidate| {
        let all: Vec<MyExam> = portal.as_candidate(candidate, "GET /me", b"").json();
        all.into_iter().map(|one| one.exam).collect::<Vec<_>>()
    };
    assert_eq!(exams(ASHA), ["tet-2", "tet"]);
    assert_eq!(exams(BINA), ["tet"]);
    portal.as_candidate(BINA, "GET /me/tet-2/sheet", b"").assert(401);
}

#[test]
fn sheet_and_result_agree_on_questions_that_are_spread_or_need_an_attempt() {
    use papers::Cancellation::{Attempted, Spread};
    let mut portal = Running::provisional();
    portal.centre.cancel_questions();
    portal.publish(Stage::Final);
    let sheet: MySheet = portal.as_candidate(ASHA, "GET /me/tet/sheet", b"").json();
    let declared = portal.exam(ASHA).result.unwrap().marks.unwrap();
    for all in [&sheet.sections, &declared.sections] {
        assert_eq!(sections(all), ["Pedagogy 2.6667 of 4", "Maths 1 of 2"]);
    }
    assert_eq!(
        [2, 5].map(|place| sheet.questions[place].key.cancellation),
        [Some(Spread), Some(Attempted)]
    );
}

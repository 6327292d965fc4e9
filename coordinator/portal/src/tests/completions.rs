//! Certificates of completion: who finds one, what a check says, and which files the portal refuses.

use portal_format::{
    completions::{CompletionId, Holder},
    marks::Head,
};
use protocol::ids::CandidateId;
use serde_json::json;

use super::{
    centre::{ASHA, BINA, Centre, START, code, name},
    running::{Reply, Running},
};
use crate::api::{CompletionCheck, CompletionStatus, MyCompletion};

fn holder(candidate: CandidateId) -> (CandidateId, Holder) {
    let holder = Holder {
        name: name(candidate),
        former_names: Vec::new(),
        id: format!("TEACHER-{candidate}"),
        issued_at: START,
        withdrawn_at: None,
    };
    (candidate, holder)
}

fn show_test(portal: &mut Running) {
    let head = Head {
        title: "Post-test".into(),
        shows_rank: false,
        shown_at: Some(START),
    };
    for file in portal.centre.test_files(Vec::new(), &head) {
        portal.upload(&file).assert(204);
    }
}

fn issue(portal: &mut Running, holders: &[(CandidateId, Holder)]) -> Reply {
    let file = portal.centre.completions("fln", holders);
    portal.upload(&file)
}

fn check(portal: &Running, route: &str, number: &str, check_code: &str) -> Reply {
    let query = json!({ "number": number, "check_code": check_code }).to_string();
    portal.send(&format!("POST /api/v1/{route}/check"), &[], query.as_bytes())
}

fn print(portal: &Running, candidate: CandidateId) -> Reply {
    portal.as_candidate(candidate, "GET /me/completion?origin=https://elsewhere.test", b"")
}

#[test]
fn a_slip_opens_its_certificate_and_anybody_checks_it_until_it_is_withdrawn() {
    let mut portal = Running::with(|_| ());
    show_test(&mut portal);
    issue(&mut portal, &[holder(ASHA)]).assert(204);
    portal.restart();
    assert_eq!(portal.exam(ASHA).completion.unwrap().title, "Early reading");
    assert!(portal.exam(BINA).completion.is_none());
    print(&portal, BINA).assert(401);
    let paper: MyCompletion = print(&portal, ASHA).json();
    assert!(paper.portal_url == "https://results.test" && !paper.qr.is_empty());

    let (number, secret) = (&paper.number, &paper.check_code);
    let typed = number.to_lowercase().replace("/c-", " / c");
    let found: CompletionCheck = check(&portal, "completions", &typed, secret).json();
    assert_eq!(
        (found.status, found.name, found.hours),
        (CompletionStatus::Completed, name(ASHA), 30)
    );
    check(&portal, "completions", number, &code(7)).assert(404);
    check(&portal, "certificates", number, secret).assert(404);

    let old = portal.authorization(ASHA);
    portal.centre.codes.insert(ASHA, code(7));
    show_test(&mut portal);
    issue(&mut portal, &[holder(ASHA)]).assert(204);
    portal.send("GET /api/v1/me/completion", &[&old], b"").assert(401);
    assert_eq!(&print(&portal, ASHA).json::<MyCompletion>().check_code, secret);

    let mut withdrawn = holder(ASHA);
    withdrawn.1.withdrawn_at = Some(START);
    issue(&mut portal, &[withdrawn]).assert(204);
    let found: CompletionCheck = check(&portal, "completions", number, secret).json();
    assert_eq!(found.status, CompletionStatus::Withdrawn);
    assert_eq!(
        portal.exam(ASHA).completion.unwrap().status,
        CompletionStatus::Withdrawn
    );
    print(&portal, ASHA).assert(404);
}

#[test]
fn a_file_of_certificates_names_nobody_and_is_refused_if_forged_swapped_older_or_short_of_some() {
    let mut portal = Running::with(|_| ());
    let both = [holder(ASHA), holder(BINA)];
    let older = portal.centre.completions("fln", &both);
    let (own_name, bytes) = portal.centre.completions("fln", &both);
    let id = CompletionId::new(&portal.centre.key, "fln", &both[0].1.id);
    let number = ASHA.0.to_be_bytes();
    let index_entry = [&number[..], &[0, 0]].concat();
    for secret in [
        name(ASHA).as_bytes(),
        b"TEACHER",
        id.number().as_bytes(),
        &index_entry,
    ] {
        assert!(!bytes.windows(secret.len()).any(|some| some == secret));
    }

    let mut altered = bytes.clone();
    altered[20] ^= 1;
    portal.upload(&(own_name.clone(), altered)).says(422, "damaged");
    portal
        .upload(&Centre::new(5).completions("fln", &both))
        .says(422, "not signed");
    for other in [
        "other.completions.portal",
        "fln.1.portal",
        "fln.marks.test.portal",
    ] {
        portal
            .upload(&(other.into(), bytes.clone()))
            .says(422, "signed as");
    }
    let (_, publication) = portal.centre.publish(exams::Stage::Final, START);
    portal
        .upload(&(own_name.clone(), publication))
        .says(422, "signed as");
    check(&portal, "completions", &id.number(), &id.check_code).assert(404);

    portal.upload(&(own_name, bytes)).assert(204);
    portal.upload(&older).says(422, "older");
    issue(&mut portal, &both[1..]).says(422, "lacks 1 of the certificates");
    check(&portal, "completions", &id.number(), &id.check_code).assert(200);
}

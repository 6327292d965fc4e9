//! Objections from a candidate's phone to the centre.

use std::{fs, time::Duration};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use exams::{
    Stage,
    portal::{EVIDENCE_BYTES_MAX, KeyRemedy, Objection, QuestionAnswer, ResultAnswer},
};
use portal_format::{
    objections::list_path,
    wire::{PAGE_BYTES, Page},
};
use protocol::ids::{CandidateId, ItemNo};
use serde_json::{Value, json};

use super::{
    centre::{ABSENT, ASHA, BINA, HOUR_MS, START},
    running::{Reply, Running, eventually},
};
use crate::api::{EndedRound, MyObjection, Objecting, Refusal};

const PDF: &[u8] = b"%PDF-1.7 page 34 of the textbook";

/// `place` is `PUBLICATION/ITEM`, and `fields` replace those of a sound objection to a question.
pub(super) fn object(portal: &Running, candidate: CandidateId, place: &str, fields: &Value) -> Reply {
    let mut new =
        json!({"ground": "wrong-key", "proposed": {"choice": 1}, "text": "Godavari", "evidence": "none"});
    new.as_object_mut()
        .unwrap()
        .extend(fields.as_object().unwrap().clone());
    portal.as_candidate(
        candidate,
        &format!("PUT /me/tet/objections/{place}"),
        new.to_string().as_bytes(),
    )
}

pub(super) fn file(content: &[u8]) -> Value {
    json!({"file": STANDARD.encode(content)})
}

fn withdraw(portal: &Running, place: &str) -> Reply {
    portal.as_candidate(ASHA, &format!("DELETE /me/tet/objections/{place}"), b"")
}

fn page(portal: &Running, query: &str) -> Page {
    portal
        .as_centre(&format!("GET /objections/tet?{query}"), b"")
        .json()
}

fn numbers(page: &Page) -> Vec<CandidateId> {
    page.lists.iter().map(|one| one.candidate).collect()
}

/// Asha's list, as the centre reads it.
pub(super) fn collected(portal: &Running) -> Vec<Objection> {
    let sealed = page(portal, "").lists[0].bytes().unwrap();
    portal
        .centre
        .key
        .record_key("tet", ASHA)
        .open_objections(&sealed)
        .unwrap()
}

fn evidence_files(portal: &Running) -> usize {
    fs::read_dir(portal.data().join("evidence/tet")).map_or(0, Iterator::count)
}

#[test]
fn an_objection_counts_once_can_be_changed_and_withdrawn_and_outlives_a_restart() {
    let mut portal = Running::provisional();
    let text = json!({"text": "<b>one</b>\r\ntwo"});
    let first: MyObjection = object(&portal, ASHA, "1/3", &text).json();
    assert_eq!(
        (first.text.as_str(), first.paper.as_deref()),
        ("<b>one</b>\ntwo", Some("1v1"))
    );
    portal.clock.advance(Duration::from_secs(1));
    assert_eq!(object(&portal, ASHA, "1/3", &text).json::<MyObjection>(), first);

    // The clock is set back, and still each version is later than the one before.
    portal.clock.set_wall_ms(START.0);
    let second: MyObjection = object(&portal, ASHA, "1/3", &json!({"replaces": first.at})).json();
    assert!(second.at > first.at && second.slip == first.slip);
    for delayed in [text, json!({"text": "other", "replaces": first.at})] {
        assert_eq!(
            object(&portal, ASHA, "1/3", &delayed).refusal(409),
            Refusal::Changed
        );
    }
    portal.restart();
    assert_eq!(portal.exam(ASHA).objections, std::slice::from_ref(&second));
    assert!(portal.exam(BINA).objections.is_empty());

    withdraw(&portal, "1/3").assert(204);
    withdraw(&portal, "1/3").assert(204);
    withdraw(&portal, "1/4").assert(404);
    assert!(portal.exam(ASHA).objections.is_empty());
    let [withdrawn] = &collected(&portal)[..] else {
        panic!("one objection")
    };
    assert!(withdrawn.is_withdrawn && withdrawn.at > second.at && withdrawn.medium == "mr");
    assert!(object(&portal, ASHA, "1/3", &json!({})).json::<MyObjection>().at > withdrawn.at);
}

#[test]
fn what_does_not_fit_the_candidates_own_question_is_refused() {
    let portal = Running::provisional();
    let unfit = [
        ("1/7", json!({})),
        ("1/9", json!({})),
        ("1/0", json!({"ground": "marks", "proposed": null})),
        ("1/3", json!({"ground": "marks"})),
        ("1/3", json!({"proposed": {"choice": 5}})),
        ("1/3", json!({"proposed": {"number": "5"}})),
        ("1/3", json!({"text": " \n"})),
        ("1/3", json!({"text": "a\u{0}b"})),
        ("1/3", json!({"text": "अ".repeat(2001)})),
        ("1/3", json!({"evidence": {"file": "?"}})),
        ("1/3", json!({"surprise": 1})),
    ];
    for (place, fields) in unfit {
        let refusal = object(&portal, ASHA, place, &fields).refusal(422);
        assert!(matches!(refusal, Refusal::Invalid { .. }), "{place} {fields}");
    }
    let attach = |content: &[u8]| object(&portal, ASHA, "1/3", &json!({"evidence": file(content)}));
    assert_eq!(attach(b"<html>").refusal(422), Refusal::EvidenceKind);
    for bytes in [EVIDENCE_BYTES_MAX + 1, 2 * EVIDENCE_BYTES_MAX] {
        assert_eq!(attach(&vec![0xff; bytes]).refusal(413), Refusal::TooLarge);
    }
    assert_eq!(
        object(&portal, ABSENT, "1/3", &json!({})).refusal(409),
        Refusal::Closed
    );
    portal
        .send("PUT /api/v1/me/tet/objections/1/3", &[], &vec![b' '; 1 << 20])
        .assert(401);
    assert!(portal.status().objections.is_empty());

    let mut largest = PDF.to_vec();
    largest.resize(EVIDENCE_BYTES_MAX, 0);
    object(
        &portal,
        ASHA,
        "1/3",
        &json!({"text": "अ".repeat(2000), "evidence": file(&largest)}),
    )
    .assert(200);
}

#[test]
fn after_the_closing_time_nothing_changes_and_a_repeat_still_gets_its_slip() {
    let mut portal = Running::provisional();
    portal.clock.set_wall_ms(START.0 + HOUR_MS - 1);
    let stored: MyObjection = object(&portal, ASHA, "1/3", &json!({})).json();
    portal.clock.advance(Duration::from_millis(1));
    assert_eq!(portal.exam(ASHA).objecting, Objecting::Closed);
    assert_eq!(
        object(&portal, ASHA, "1/3", &json!({})).json::<MyObjection>(),
        stored
    );
    let changed = object(
        &portal,
        ASHA,
        "1/3",
        &json!({"text": "other", "replaces": stored.at}),
    );
    for reply in [
        changed,
        object(&portal, ASHA, "1/4", &json!({})),
        withdraw(&portal, "1/3"),
    ] {
        assert_eq!(reply.refusal(409), Refusal::Closed);
    }

    portal.centre.rounds.get_mut(&1).unwrap().timing.objections_until = Some(START.plus_ms(2 * HOUR_MS));
    portal.send_small_files();
    object(&portal, ASHA, "1/4", &json!({})).assert(200);

    portal.centre.board.objections_url = Some("https://other.test".into());
    portal.send_small_files();
    let exam = portal.exam(ASHA);
    assert_eq!(
        (exam.objecting, exam.objections_url.as_deref()),
        (Objecting::Elsewhere, Some("https://other.test"))
    );
    portal.centre.board.hides_objections_url = true;
    portal.send_small_files();
    let exam = portal.exam(ASHA);
    assert_eq!(
        (exam.objecting, exam.objections_url),
        (Objecting::Elsewhere, None)
    );
    assert_eq!(
        object(&portal, ASHA, "1/5", &json!({})).refusal(409),
        Refusal::Closed
    );
}

#[test]
fn evidence_reaches_the_centre_encrypted_and_goes_when_no_objection_names_it() {
    let portal = Running::provisional();
    let [third, fourth] = ["1/3", "1/4"]
        .map(|place| object(&portal, ASHA, place, &json!({"evidence": file(PDF)})).json::<MyObjection>());
    let kept: MyObjection = object(
        &portal,
        ASHA,
        "1/3",
        &json!({"text": "other", "evidence": "keep", "replaces": third.at}),
    )
    .json();
    assert_eq!(kept.evidence, third.evidence);
    object(&portal, ASHA, "1/3", &json!({"replaces": kept.at})).assert(200);

    let id = fourth.evidence.unwrap().id;
    let fetch = || portal.as_centre(&format!("GET /evidence/tet/{ASHA}/{id}"), b"");
    let sealed = fetch();
    assert!(!sealed.assert(200).text().contains("textbook"));
    assert_eq!(
        portal
            .centre
            .key
            .record_key("tet", ASHA)
            .open_evidence(id, &sealed.body)
            .unwrap(),
        PDF
    );

    object(
        &portal,
        ASHA,
        "1/4",
        &json!({"evidence": file(b"\x89PNG"), "replaces": fourth.at}),
    )
    .assert(200);
    assert_eq!((fetch().status, evidence_files(&portal)), (404, 1));
}

#[test]
fn somebody_with_a_new_code_can_remove_no_evidence() {
    let mut portal = Running::provisional();
    let own: MyObjection = object(&portal, ASHA, "1/3", &json!({"evidence": file(b"%PDF-1")})).json();
    portal.centre.codes.insert(ASHA, "ABCDEFGHJKMNPQRS".into());
    portal.send_small_files();
    withdraw(&portal, "1/3").assert(204);
    assert_eq!(
        (collected(&portal)[0].evidence, evidence_files(&portal)),
        (own.evidence, 1)
    );
    // Sending the same file again does not make it theirs to remove.
    let again: MyObjection = object(&portal, ASHA, "1/3", &json!({"evidence": file(b"%PDF-1")})).json();
    object(&portal, ASHA, "1/3", &json!({"replaces": again.at})).assert(200);
    assert_eq!(
        (collected(&portal)[0].evidence, evidence_files(&portal)),
        (None, 1)
    );
}

#[test]
fn an_answer_waits_for_the_next_publication_unless_the_result_is_final() {
    let mut portal = Running::provisional();
    object(&portal, ASHA, "1/3", &json!({})).assert(200);
    let answer = QuestionAnswer {
        text: "Upheld".into(),
        remedy: Some(KeyRemedy::Bonus),
        mediums: Vec::new(),
    };
    portal
        .centre
        .rounds
        .get_mut(&1)
        .unwrap()
        .answers
        .insert("1v1".into(), [(ItemNo(3), answer)].into());
    portal.send_small_files();
    let answers = |portal: &Running| {
        let all = portal.exam(ASHA).objections.into_iter();
        all.map(|one| one.answer.map(|answer| answer.is_accepted))
            .collect::<Vec<_>>()
    };
    assert_eq!(answers(&portal), [None]);

    portal.publish(Stage::Final);
    assert_eq!(
        object(&portal, ASHA, "1/4", &json!({})).refusal(409),
        Refusal::Closed
    );
    object(&portal, ASHA, "2/3", &json!({})).assert(422);
    object(
        &portal,
        ASHA,
        "2/0",
        &json!({"ground": "marks", "proposed": null}),
    )
    .assert(200);
    assert_eq!(answers(&portal), [None, Some(true)]);
    let rejected = ResultAnswer {
        text: "The sum is right".into(),
        is_accepted: false,
    };
    portal.centre.result_answers.insert(ASHA, [(2, rejected)].into());
    portal.send_small_files();
    assert_eq!(answers(&portal), [Some(false), Some(true)]);
}

#[test]
fn the_centre_gets_what_has_changed_and_everything_after_a_restart_page_by_page() {
    let mut portal = Running::provisional();
    object(&portal, BINA, "1/3", &json!({})).assert(200);
    let since = format!("since={}", portal.status().objections["tet"]);
    assert_eq!(numbers(&page(&portal, &since)), []);
    object(&portal, ASHA, "1/3", &json!({})).assert(200);
    assert_eq!(numbers(&page(&portal, &since)), [ASHA]);
    assert_eq!(numbers(&page(&portal, &format!("{since}&after={ASHA}"))), []);

    portal.restart();
    assert!(portal.status().objections.contains_key("tet"));
    let long = CandidateId(99);
    fs::write(list_path(&portal.data(), "tet", long), vec![0; PAGE_BYTES]).unwrap();
    assert_eq!(numbers(&page(&portal, &since)), [long]);
    assert_eq!(
        numbers(&page(&portal, &format!("{since}&after={long}"))),
        [ASHA, BINA]
    );
}

#[test]
fn objections_from_several_devices_at_once_are_all_kept() {
    let portal = &Running::provisional();
    std::thread::scope(|scope| {
        for item in (1..=6).chain(1..=6) {
            scope.spawn(move || {
                object(portal, ASHA, &format!("1/{item}"), &json!({}))
                    .assert(200)
                    .status
            });
        }
    });
    assert_eq!(collected(portal).len(), 6);
}

#[test]
fn a_full_disk_refuses_cleanly_and_reading_goes_on() {
    let mut portal = Running::provisional();
    let stored: MyObjection = object(&portal, ASHA, "1/3", &json!({})).json();
    portal.send("GET /ready", &[], b"").assert(200);
    portal.settings.disk.reserve_mib = u32::MAX;
    portal.restart();
    portal.send("GET /ready", &[], b"").assert(503);
    portal.send("GET /live", &[], b"").assert(200);
    let refused = object(&portal, ASHA, "1/4", &json!({"evidence": file(PDF)}));
    assert_eq!(
        (refused.refusal(507), evidence_files(&portal)),
        (Refusal::Storage, 0)
    );
    let next = portal.centre.publish(Stage::Interim, START);
    portal.upload(&next).says(507, "make room");
    assert_eq!(
        (portal.exam(ASHA).objections, collected(&portal).len()),
        (vec![stored], 1)
    );
    assert!(portal.status().is_disk_full && portal.metric("disk_full") == Some(1));
}

#[test]
fn a_portal_is_not_ready_while_its_folder_takes_no_file() {
    let portal = Running::with(|_| ());
    let (away, status) = (portal.folder.path().join("away"), || {
        portal.send("GET /ready", &[], b"").status
    });
    fs::rename(portal.data(), &away).unwrap();
    // A file in the folder's place still has a file system with free space.
    fs::write(portal.data(), b"").unwrap();
    eventually(|| status() == 503);
    fs::remove_file(portal.data()).unwrap();
    fs::rename(&away, portal.data()).unwrap();
    eventually(|| status() == 200);
}

#[test]
fn a_list_that_cannot_be_written_is_not_acknowledged_and_leaves_no_evidence() {
    let portal = Running::provisional();
    let in_the_way = list_path(&portal.data(), "tet", ASHA).with_extension("new");
    fs::create_dir_all(&in_the_way).unwrap();
    let send = || object(&portal, ASHA, "1/3", &json!({"evidence": file(PDF)}));
    assert_eq!(
        (send().refusal(500), evidence_files(&portal)),
        (Refusal::Storage, 0)
    );
    fs::remove_dir(in_the_way).unwrap();
    assert_eq!((send().status, evidence_files(&portal)), (200, 1));
}

#[test]
fn a_damaged_list_keeps_nobody_from_their_sheet_and_is_set_aside() {
    let portal = Running::provisional();
    object(&portal, ASHA, "1/3", &json!({})).assert(200);
    fs::write(list_path(&portal.data(), "tet", ASHA), b"damaged").unwrap();
    assert!(portal.exam(ASHA).has_sheet);
    assert_eq!(portal.metric("storage_errors_total"), Some(1));
    withdraw(&portal, "1/3").assert(404);

    object(&portal, ASHA, "1/4", &json!({})).assert(200);
    assert_eq!(collected(&portal).len(), 1);
    let mut all = fs::read_dir(portal.data().join("objections/tet")).unwrap();
    assert!(all.any(|one| fs::read(one.unwrap().path()).unwrap() == b"damaged"));
}

#[test]
fn objections_to_ones_own_sheet_wait_for_the_centres_word_and_get_a_personal_answer() {
    let mut portal = Running::provisional();
    let send = |portal: &Running| {
        let absence = json!({"ground": "status", "proposed": null});
        [
            object(portal, ASHA, "1/3", &json!({"ground": "not-my-answer"})).status,
            object(portal, ABSENT, "1/0", &absence).status,
            object(portal, ABSENT, "1/3", &json!({})).status,
            object(portal, BINA, "1/0", &absence).status,
        ]
    };
    assert_eq!(send(&portal), [422, 409, 409, 422]);
    assert!(!portal.exam(ASHA).takes_sheet_objections);
    portal.centre.board.takes_sheet_objections = true;
    portal.send_small_files();
    assert_eq!(send(&portal), [200, 200, 409, 422]);

    let to_all = QuestionAnswer {
        text: "The key stands".into(),
        remedy: None,
        mediums: Vec::new(),
    };
    let answers = &mut portal.centre.rounds.get_mut(&1).unwrap().answers;
    answers.insert("1v1".into(), [(ItemNo(3), to_all)].into());
    let own = ResultAnswer {
        text: "Your late answers count".into(),
        is_accepted: true,
    };
    portal
        .centre
        .result_answers
        .insert(ASHA, [(1, own.clone())].into());
    portal.publish(Stage::Interim);
    assert_eq!(portal.exam(ASHA).objections[0].answer, Some(own));
}

#[test]
fn a_round_that_a_newer_publication_ends_early_is_told_of() {
    let mut portal = Running::provisional();
    portal.clock.advance(Duration::from_mins(1));
    assert_eq!(portal.exam(ASHA).ended_early, None);
    portal.publish(Stage::Interim);
    let ended = EndedRound {
        stage: Stage::Provisional,
        announced: START.plus_ms(HOUR_MS),
        ended_at: portal.now(),
    };
    portal.clock.set_wall_ms(START.0 + 3 * HOUR_MS);
    assert_eq!(portal.exam(ASHA).ended_early, Some(ended));
    portal.publish(Stage::Final);
    assert_eq!(portal.exam(ASHA).ended_early, None);
}

//! Who is in the room, what the door left open, and what is written about it.

use protocol::{amendment::Replacement, hall::TEXT_CHARS_MAX};

use super::*;

#[tokio::test]
async fn the_view_has_everybody_who_sits_or_is_due_whatever_their_sitting() {
    let school = School::open().await;
    let token = school.token("1").await;
    school.wait(80);
    school.start(1, 1).await;
    school.wait(15);
    school.start(2, 5).await;
    let other = token_of(&school.node.sign_in(5, CODE).await.ok());
    let moves = json!({ "move": true });
    let locked = school.node.post("sittings/2/start", &other, &moves).await;
    assert_eq!(locked.problem(409), "unlock-needed");
    let resit = Sitting {
        id: SittingId(3),
        ..school.node.feed.catalogue().sittings[&SittingId(2)].clone()
    };
    let (original, candidates) = (SittingId(1), [CandidateId(3)].into());
    school.node.receive(Document::Replacement(
        resit,
        Replacement::Resit { original, candidates },
    ));

    let view = school.view(&token);
    assert_eq!((&view["room"], &view["current"]), (&json!([1, 2, 3]), &json!(1)));
    assert_eq!(
        columns(&view["seats"], &["exam", "candidate", "seat", "state"]),
        json!([
            [1, 1, "A1", "silent"],
            [1, 2, "A2", "expected"],
            [1, 3, "A3", "expected"],
            [2, 5, "A1", "asks"],
            [2, 6, "A6", "expected"],
            [3, 3, "A3", "expected"]
        ])
    );
    let who = school.who(&token, new_id());
    let one = to_value(school.service.hall_view(&who, Some(SittingId(2)), "")).unwrap();
    assert_eq!(columns(&one["seats"], &["candidate"]), json!([[5], [6]]));

    school.service.hand_in(&who, key(1, 1)).await.unwrap();
    assert_eq!(school.seat(&token, 1)["done"], true);
    school.wait(30);
    assert_eq!(school.view(&token)["room"], json!([2, 3]));
    school.stop().await;
}

#[tokio::test]
async fn who_began_without_being_checked_asks_for_attention_until_somebody_does() {
    let school = School::open().await;
    let (token, other) = (school.token("1").await, school.token("2").await);
    school.start(1, 1).await;
    school.start(1, 4).await;
    assert_eq!(school.seat(&token, 1)["unchecked"], Value::Null);
    school
        .record(&token, &[2], json!({ "act": "absent" }))
        .await
        .unwrap();
    school.start(1, 2).await;
    assert_eq!(school.seat(&token, 1)["unchecked"], "begun-unmarked");
    assert_eq!(school.seat(&token, 2)["unchecked"], "begun-absent");
    assert_eq!(school.seat(&other, 4)["unchecked"], Value::Null);
    let present = json!({ "act": "present" });
    school.record(&token, &[1, 2], present).await.unwrap();
    assert_eq!(school.seat(&token, 1)["unchecked"], Value::Null);
    assert_eq!(school.seat(&token, 2)["unchecked"], Value::Null);
    school.stop().await;
}

#[tokio::test]
async fn who_was_present_and_did_not_begin_stays_in_the_room_until_it_is_written_down() {
    let school = School::open().await;
    let token = school.token("1").await;
    school
        .record(&token, &[1], json!({ "act": "present" }))
        .await
        .unwrap();
    for candidate in [1, 2] {
        school.node.sign_in(candidate, CODE).await.ok();
    }
    let cut = json!({ "act": "incident", "kind": "power" });
    school.record(&token, &[1], cut).await.unwrap();
    school.wait(119);
    assert_eq!(school.seat(&token, 1)["state"], "ready");
    school.wait(1);
    assert_eq!(school.seat(&token, 1)["state"], "not-begun");
    assert_eq!(school.seat(&token, 2)["state"], "expected");
    let incident = json!({ "act": "incident", "kind": "computer", "text": "it would not start" });
    let written = school.record(&token, &[1], incident).await.unwrap();
    assert_eq!(school.view(&token)["room"], json!([2]));
    let crossed = json!({ "act": "crossed-out", "entry": written["id"] });
    school.record(&token, &[1], crossed).await.unwrap();
    assert_eq!(school.view(&token)["room"], json!([1, 2]));
    school.stop().await;
}

#[tokio::test]
async fn the_longest_report_is_kept_whole_and_a_longer_one_is_refused() {
    let school = School::open().await;
    let token = school.token("1").await;
    let long = "चिठ्ठी \"".repeat(TEXT_CHARS_MAX / 8);
    let report = json!({ "found": long, "statement": long, "witnesses": ["सुनील, शिपाई"] });
    let form = |kind, text: &str| json!({ "act": "incident", "kind": kind, "text": text, "report": report });
    for (form, refusal) in [
        (form("conduct", &format!("{long}x")), "too-long"),
        (form("conduct", " "), "other"),
        (form("power", "x"), "other"),
    ] {
        assert_eq!(school.record(&token, &[1], form).await, Err(refusal.into()));
    }
    let written = school.record(&token, &[1], form("conduct", &long)).await.unwrap();
    assert_eq!(
        columns(&school.entries(&token, key(1, 1)), &["id", "text", "report"]),
        json!([[written["id"], long, report]])
    );
    school.stop().await;
}

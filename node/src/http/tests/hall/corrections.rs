//! Medium, subjects, room and seat are corrected without a line.

use super::*;

impl School {
    async fn correct(&self, token: &str, id: EntryId, candidate: u32, mut form: Value) -> Outcome {
        (form["sitting"], form["candidate"]) = (1.into(), candidate.into());
        let who = self.who(token, id);
        outcome(self.service.correct(&who, from_value(form).unwrap()).await).await
    }
}

#[tokio::test]
async fn a_corrected_candidate_begins_with_the_right_questions_at_the_other_node() {
    let (first, other) = (School::open().await, School::open().await);
    let token = first.token("1").await;
    assert_eq!(
        first.detail(&token, key(1, 1))["offered"],
        json!(["science", "social"])
    );
    for (form, refusal) in [
        (json!({ "electives": ["music"] }), "not-offered"),
        (json!({ "electives": [] }), "not-offered"),
        (json!({ "medium": "xx" }), "not-offered"),
        (
            json!({ "medium": "mr", "electives": ["science"], "seat": "A1" }),
            "no-change",
        ),
    ] {
        assert_eq!(
            first.correct(&token, new_id(), 1, form).await,
            Err(refusal.into())
        );
    }
    let form = json!({ "medium": "ur", "electives": ["social"] });
    first.correct(&token, new_id(), 1, form).await.unwrap();
    let seat = first.seat(&token, 1);
    assert_eq!(
        json!([seat["medium"], seat["electives"], seat["corrected"]]),
        json!(["ur", ["social"], true])
    );

    let page = token_of(&other.node.sign_in(1, CODE).await.ok());
    let before = other.node.get("sittings", &page).await;
    other.hear(&first, key(1, 1)).await;
    let after = other.node.get("sittings", &page).await;
    assert_ne!(before.headers["etag"], after.headers["etag"]);
    let told = &after.body["candidate"];
    assert_eq!(
        json!([told["medium"], told["electives"]]),
        json!(["ur", ["of another paper", "social"]])
    );
    let started = other.start(1, 1).await;
    let places = started["order"].as_array().unwrap().iter();
    let mut items: Vec<_> = places.map(|place| place["item"].as_u64().unwrap()).collect();
    items.sort_unstable();
    assert_eq!((items, &started["medium"]), (vec![1, 3], &json!("ur")));
    let back = json!({ "electives": ["science"] });
    assert_eq!(
        other.correct(&token, new_id(), 1, back).await,
        Err("begun".into())
    );
    first.stop().await;
    other.stop().await;
}

#[tokio::test]
async fn who_is_moved_to_another_room_is_on_that_rooms_page_alone() {
    let school = School::open().await;
    let (token, other, id) = (school.token("1").await, school.token("2").await, new_id());
    let rooms = &school.detail(&token, key(1, 1))["rooms"];
    assert_eq!(
        columns(rooms, &["name", "own"]),
        json!([["1", true], ["2", false]])
    );
    let to = |seat| json!({ "room": room("2").id(), "seat": seat });
    for (form, refusal) in [
        (to("b1"), "seat-taken"),
        (to(""), "other"),
        (
            json!({ "room": Hall::default().id(), "seat": "B2" }),
            "not-offered",
        ),
    ] {
        assert_eq!(school.correct(&token, id, 1, form).await, Err(refusal.into()));
    }
    for _ in 0..2 {
        school.correct(&token, id, 1, to("B2")).await.unwrap();
    }
    assert_eq!(
        columns(&school.view(&other)["seats"], &["candidate", "seat"]),
        json!([[1, "B2"], [4, "B1"]])
    );
    assert_eq!(
        columns(&school.view(&token)["seats"], &["candidate"]),
        json!([[2], [3], [5], [6]])
    );
    let present = json!({ "act": "present" });
    assert_eq!(
        school.record(&token, &[1], present.clone()).await,
        Err("other-hall".into())
    );
    school.record(&other, &[1], present).await.unwrap();
    let who = school.who(&other, new_id());
    school.service.photo(&who, CandidateId(1)).await.unwrap();
    assert_eq!(to_value(school.service.day_end(&who)).unwrap()["expected"], 2);
    school.stop().await;
}

#[tokio::test]
async fn a_seat_is_taken_while_anybody_of_any_sitting_needs_it() {
    let school = School::open().await;
    let token = school.token("1").await;
    let moves = async |seat| school.correct(&token, new_id(), 1, json!({ "seat": seat })).await;
    assert_eq!(moves("A2").await, Err("seat-taken".into()));
    let reseated = json!({ "act": "reseated", "seat": "A2" });
    assert_eq!(
        school.record(&token, &[1], reseated).await,
        Err("seat-taken".into())
    );
    school
        .record(&token, &[2], json!({ "act": "absent" }))
        .await
        .unwrap();
    moves("A2").await.unwrap();
    assert_eq!(
        moves("A6").await,
        Err("seat-taken".into()),
        "they could still sit at noon"
    );
    school.start(1, 1).await;
    moves("A6").await.unwrap();
    school.stop().await;
}

#[tokio::test]
async fn somebody_in_the_wrong_room_is_told_their_place_as_it_is_now() {
    let school = School::open().await;
    let (token, other) = (school.token("1").await, school.token("2").await);
    let places = |typed: &str| {
        let found = to_value(school.service.places_of(&school.who(&token, new_id()), typed)).unwrap();
        assert!(!found.to_string().contains("Person"));
        columns(&found, &["venue", "room", "seat", "is_this_room", "opens"])
    };
    assert_eq!(places("4"), json!([["", "2", "B1", false, OPENS]]));
    assert_eq!(places(" person 4"), places("4"));
    assert_eq!(
        places("6"),
        json!([["", "1", "A6", true, OPENS + 90 * MINUTE_MS]])
    );
    for nobody in ["", "Person", "99"] {
        assert_eq!(places(nobody), json!([]), "{nobody}");
    }
    school
        .correct(&other, new_id(), 4, json!({ "seat": "B9" }))
        .await
        .unwrap();
    assert_eq!(places("4")[0][2], "B9");
    school.stop().await;
}

#[tokio::test]
async fn a_replaced_photo_is_written_down_and_a_first_or_repeated_one_is_not() {
    let school = School::open().await;
    let token = school.token("1").await;
    for (face, expected) in [(1, 0), (1, 0), (2, 1)] {
        let who = school.who(&token, new_id());
        school
            .service
            .import_photo(&who, CandidateId(1), vec![0xff, 0xd8, 0xff, face])
            .await
            .unwrap();
        let shown = outcome(school.service.candidate_detail(&who, key(1, 1)))
            .await
            .unwrap()
            .to_string();
        assert_eq!(shown.matches("photo-replaced").count(), expected, "{shown}");
    }
    school.stop().await;
}

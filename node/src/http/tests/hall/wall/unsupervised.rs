//! Candidate 11's test is unsupervised, and open for 14 days. The board has the second of them.

use super::*;

const START: &str = "sittings/11/start";

impl School {
    async fn with_window() -> Self {
        let school = Self::with_tests().await;
        let sitting = Sitting {
            closes: Instant(OPENS + 14 * 24 * HOUR_MS),
            ..school.node.feed.catalogue().sittings[&SittingId(11)].clone()
        };
        let notice = TestNotice::new(true, true, None).unsupervised();
        for document in [
            Document::Test(ExamId::of("test-a"), notice),
            Document::LanguagesAndPenalty(sitting.paper, vec!["en".into()], "0.25".into()),
            Document::Sitting(sitting),
        ] {
            school.node.receive(document);
        }
        school
    }

    /// Saves an answer to the first question, and returns whether it is late.
    async fn is_late(&self, token: &str, seq: u32) -> Value {
        let body = json!({ "responses": [{ "item": 1, "seq": seq, "response": { "choice": seq } }] });
        self.node.post("attempt/responses", token, &body).await.ok()["acknowledged"][0]["late"].take()
    }
}

#[tokio::test]
async fn only_an_unsupervised_test_moves_to_another_device_without_an_invigilator() {
    let school = School::with_window().await;
    let (node, moves) = (&school.node, json!({ "move": true }));
    for number in [11, 12] {
        school.start(number, number).await;
    }
    let signed_in = node.sign_in(11, CODE).await.ok();
    assert_eq!(
        signed_in["sittings"][0]["test"],
        json!({ "unsupervised": true, "questions": 1, "penalty": "0.25" })
    );
    let moved = node.post(START, &token_of(&signed_in), &moves).await.ok();
    assert_eq!(moved["epoch"]["number"], 2);
    let supervised = token_of(&node.sign_in(12, CODE).await.ok());
    let refused = node.post("sittings/12/start", &supervised, &moves).await;
    assert_eq!(refused.problem(409), "unlock-needed");
    assert!(school.sign_in_to(&test_hall("test-a"), today(), 0).await.is_err());
    assert_eq!(
        node.sign_in(1, CODE).await.ok()["sittings"][0]["test"],
        Value::Null
    );
    school.stop().await;
}

#[tokio::test]
async fn answers_count_for_fifteen_minutes_after_the_deadline_of_an_unsupervised_test() {
    let school = School::with_window().await;
    let (own, other) = (school.start(11, 11).await, school.start(12, 12).await);
    assert_eq!(own["deadline"], OPENS + HOUR_MS);
    let (own, other) = (token_of(&own), token_of(&other));
    school.wait(74);
    school.node.attempts.expire(key(11, 11)).await.unwrap();
    assert_eq!(school.is_late(&own, 1).await, false);
    assert_eq!(school.is_late(&other, 1).await, true);
    school.wait(2);
    assert_eq!(school.is_late(&own, 2).await, true);
    school.stop().await;
}

#[tokio::test]
async fn the_boards_day_pauses_a_window_and_the_candidate_is_told_until_when() {
    let school = School::with_window().await;
    let (node, goes_on) = (&school.node, midnight().plus_ms(24 * HOUR_MS));
    school.wait_until(midnight().plus_ms(-59 * MINUTE_MS));
    let signed_in = node.sign_in(11, CODE).await.ok();
    assert_eq!(signed_in["sittings"][0]["test"]["paused_until"], goes_on.0);
    let token = token_of(&signed_in);
    let mut refusals = vec![node.post(START, &token, &json!({})).await];

    school.wait(60);
    refusals.push(node.post(START, &token, &json!({})).await);
    refusals.push(node.sign_in(11, CODE).await);
    refusals.push(node.get("papers/1/1", &token).await);
    for refused in refusals {
        assert_eq!(refused.problem(409), "board-day");
        assert_eq!(refused.body["paused_until"], goes_on.0);
    }
    let listed = node.get("sittings", &token).await.ok()["sittings"][0].take();
    assert_eq!(
        json!([
            listed["title"],
            listed["exam_title"],
            listed["test"]["paused_until"]
        ]),
        json!(["", null, goes_on.0])
    );
    assert_eq!(node.sign_in(12, CODE).await.body["paused_until"], Value::Null);

    school.wait_until(goes_on);
    assert_eq!(school.start(11, 11).await["deadline"], goes_on.0 + HOUR_MS);
    school.stop().await;
}

#[tokio::test]
async fn an_open_window_holds_up_a_restart_and_the_portal_only_while_somebody_sits() {
    let school = School::with_window().await;
    let mut catalogue = (*school.node.feed.catalogue()).clone();
    catalogue.sittings.retain(|id, _| id.0 == 11);
    let (time, table) = (&school.service.deps().time, school.node.attempts.table());
    let held_up = || {
        (
            restart_blockers::of_exams(&catalogue, table, time),
            restart_blockers::is_sitting_running(&catalogue, table, time.now()),
        )
    };
    assert_eq!(held_up(), (Vec::new(), false));
    school.start(11, 11).await;
    time.set_one_pc();
    assert_eq!(held_up(), (vec![RestartBlocker::Sitting], true));
    school.wait(61);
    assert_eq!(held_up(), (Vec::new(), false));
    school.stop().await;
}

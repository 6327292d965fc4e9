//! Staff say what to add, and are told who gained what.

use protocol::ids::GrantId;

use super::*;
use crate::service::{Caller, ExtendForm};

impl School {
    async fn add(&self, token: &str, id: EntryId, candidates: &[u32], minutes: u16, more: Value) -> Value {
        let mut form = json!({ "sitting": 1, "candidates": candidates, "minutes": minutes, "add": true, "why": "power" });
        let fields = form.as_object_mut().unwrap();
        fields.extend(more.as_object().unwrap().clone());
        let caller = self.who(token, id).caller();
        let form = serde_json::from_str(&form.to_string()).unwrap();
        to_value(self.service.extend(&caller, form).await.unwrap()).unwrap()
    }

    fn lost_minutes(&self, token: &str, candidate: u32) -> i64 {
        self.seat(token, candidate)["time"]["lost_ms"].as_i64().unwrap() / MINUTE_MS
    }
}

fn refusals(reply: &Value) -> Value {
    columns(&reply["refused"], &["candidate", "kind"])
}

#[tokio::test]
async fn time_for_the_hall_comes_on_top_of_what_one_got_before() {
    let school = School::open().await;
    let token = school.token("1").await;
    school.start(1, 1).await;
    school.start(1, 2).await;
    school.add(&token, new_id(), &[1], 10, json!({})).await;

    let preview = json!({ "preview": true, "why": "" });
    let preview = school.add(&token, new_id(), &[1, 2, 3], 5, preview).await;
    assert_eq!(school.lost_minutes(&token, 1), 10);
    let given = school.add(&token, new_id(), &[1, 2, 3], 5, json!({})).await;
    assert_eq!(given, preview);
    assert_eq!(
        columns(
            &given["extended"],
            &["candidate", "had_ms", "added_ms", "deadline"]
        ),
        json!([
            [1, 600_000, 300_000, OPENS + 75 * MINUTE_MS],
            [2, 0, 300_000, OPENS + 71 * MINUTE_MS]
        ])
    );
    assert_eq!(refusals(&given), json!([[3, "not-begun"]]));
    assert_eq!(
        columns(&school.entries(&token, key(1, 1)), &["added_ms", "minutes"]),
        json!([[600_000, 10], [300_000, 15]])
    );

    let stale = json!({ "had": { "1": 600_000 } });
    let stale = school.add(&token, new_id(), &[1], 5, stale).await;
    assert_eq!(refusals(&stale), json!([[1, "changed"]]));
    let much = school.add(&token, new_id(), &[1], 226, json!({})).await;
    assert_eq!(refusals(&much), json!([[1, "too-much"]]));
    school.wait(78);
    let late = school.add(&token, new_id(), &[1, 2], 5, json!({})).await;
    assert_eq!(columns(&late["extended"], &["candidate"]), json!([[1]]));
    assert_eq!(refusals(&late), json!([[2, "over"]]));
    school.stop().await;
}

#[tokio::test]
async fn an_entitlement_adds_to_the_registered_one_and_a_total_says_when_it_adds_nothing() {
    let school = School::open().await;
    let token = school.token("1").await;
    school.start(1, 2).await;
    let total = json!({ "entitled": true, "add": false });
    let total = school.add(&token, new_id(), &[2], 5, total).await;
    assert_eq!(
        columns(&total["extended"], &["added_ms", "already"]),
        json!([[0, true]])
    );
    assert_eq!(school.entries(&token, key(1, 2)), json!([]));
    school
        .add(&token, new_id(), &[2], 5, json!({ "entitled": true }))
        .await;
    school.add(&token, new_id(), &[2], 1, json!({})).await;
    let seat = school.seat(&token, 2);
    assert_eq!(
        seat["time"],
        json!({ "duration_ms": HOUR_MS, "roster_ms": 360_000, "entitled_ms": 300_000, "lost_ms": 60_000, "board_ms": 0, "cut_ms": 0, "late_start_ms": 0 })
    );
    assert_eq!(seat["deadline"], OPENS + 72 * MINUTE_MS);
    school.stop().await;
}

#[tokio::test]
async fn a_repeated_request_adds_nothing_twice_whatever_the_other_node_has_heard() {
    let (first, other) = (School::open().await, School::open().await);
    let (token, id) = (first.token("1").await, new_id());
    for candidate in [1, 2, 3] {
        first.start(1, candidate).await;
        other.start(1, candidate).await;
    }
    let had = json!({ "had": { "1": 0, "2": 0, "3": 0 } });
    first.add(&token, id, &[1, 2, 3], 5, had.clone()).await;
    // It has heard all of the first, only the grant in the second's token, and nothing of the third.
    other.hear(&first, key(1, 1)).await;
    let grant = Event::Extended {
        id: GrantId::EXTRA_TIME,
        extra_ms: 300_000,
    };
    let brought = other.node.attempts.complete(key(1, 2), |_, _| vec![grant]);
    brought.await.unwrap();
    for node in [&first, &other] {
        let again = node.add(&token, id, &[1, 2, 3], 5, had.clone()).await;
        assert_eq!(
            columns(&again["extended"], &["added_ms"]),
            json!([[300_000], [300_000], [300_000]])
        );
    }
    for candidate in [1, 2, 3] {
        assert_eq!(other.lost_minutes(&token, candidate), 5);
        first.hear(&other, key(1, candidate)).await;
        assert_eq!(first.lost_minutes(&token, candidate), 5);
        for node in [&first, &other] {
            let entries = &node.entries(&token, key(1, candidate));
            assert_eq!(columns(entries, &["act"]), json!([["more-time"]]));
        }
    }
    first.stop().await;
    other.stop().await;
}

#[tokio::test]
async fn a_command_means_the_exam_that_was_begun_last_and_none_before_it() {
    let school = School::open().await;
    let token = school.token("1").await;
    school.node.add_exam(3);
    school.node.add_exam(4);
    let ask = async || {
        let form = ExtendForm {
            candidates: vec![CandidateId(1)],
            minutes: 5,
            add: true,
            why: "a cut".into(),
            ..ExtendForm::default()
        };
        school.service.extend(&Caller::Operator, form).await.unwrap()
    };
    school.start(1, 1).await;
    assert_eq!(ask().await.extended[0].sitting, SittingId(1));
    school.wait(66);
    school.start(3, 1).await;
    assert_eq!(ask().await.extended[0].sitting, SittingId(3));
    let who = school.who(&token, new_id());
    school.service.hand_in(&who, key(3, 1)).await.unwrap();
    assert_eq!(
        ask().await.refused[0].why,
        "sitting 3: the candidate has submitted it"
    );
    school.stop().await;
}

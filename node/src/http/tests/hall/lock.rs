//! Locked computers: who is let in, what is recorded, and what the hall page shows of it.

use protocol::{
    exam::{EntrantsPage, ExamId},
    lock::{ExamLock, seb::Settings as Seb},
    needs::Need,
};
use reqwest::Method;

use super::*;
use crate::http::tests::node::{Answer, ELSEWHERE, EXAM, send};

const BROWSER: &str = "Mozilla/5.0";
const SECRET: Hash = Hash([8; 32]);

fn lock(is_required: bool) -> ExamLock {
    ExamLock::new(ExamId::of(EXAM), is_required, SECRET)
}

fn stick(number: &str) -> String {
    format!("{BROWSER} ParikshaStick/{number}")
}

/// What the page sends in Safe Exam Browser, if the file has opened the other node.
fn in_seb(lock: &ExamLock) -> Value {
    let url = format!("{ELSEWHERE}/");
    json!({ "seb": { "url": url, "hash": Seb::new(lock, &url).page_hash(&url) } })
}

impl School {
    /// Candidate 4 needs a reader.
    async fn with_exam(lock: Option<ExamLock>) -> Self {
        let school = Self::open().await;
        let (catalogue, exam) = (school.node.feed.catalogue(), ExamId::of(EXAM));
        let entrant = |id| Entrant {
            needs: Needs::from_iter((id == 4).then_some(Need::Reader)),
            ..catalogue.entrant(exam, CandidateId(id)).unwrap().clone()
        };
        let page = EntrantsPage::new(exam, 0, PEOPLE.map(|one| entrant(one.0)).into());
        school.node.receive(Document::Entrants(page));
        if let Some(lock) = lock {
            school.node.receive(Document::Lock(lock));
        }
        school
    }

    async fn device_of(&self, candidate: u32) -> String {
        token_of(&self.node.sign_in(candidate, CODE).await.ok())
    }

    async fn start_with(&self, token: &str, agent: &str, body: &Value) -> Answer {
        let request = self.node.request(Method::POST, "/api/v1/sittings/1/start");
        send(
            request
                .bearer_auth(token)
                .header("user-agent", agent)
                .body(body.to_string()),
        )
        .await
    }

    fn acts(&self, token: &str, candidate: u32) -> Value {
        columns(
            &self.detail(token, key(1, candidate))["entries"],
            &["act", "lock"],
        )
    }

    /// Entries of one moment have no order.
    fn tick(&self) {
        self.node.clock.advance(Duration::from_secs(1));
    }
}

#[tokio::test]
async fn an_unlocked_computer_waits_until_the_invigilator_allows_that_one_with_a_reason() {
    let school = School::with_exam(Some(lock(true))).await;
    let (meera, device, none) = (school.token("1").await, school.device_of(1).await, json!({}));
    for _ in 0..2 {
        let refused = school.start_with(&device, BROWSER, &none).await;
        assert_eq!(refused.problem(409), "lock-needed");
        let tag = school.seat(&meera, 1)["signs"]["waiting"][0].as_u64().unwrap();
        assert_eq!(refused.body["device"], format!("{:04}", tag % 10_000));
    }
    assert!(!school.node.attempts.table().has_begun(key(1, 1)), "no time runs");
    let tag = school.seat(&meera, 1)["signs"]["waiting"][0].clone();
    let leave = |why: &str| json!({ "act": "lock-waived", "device": tag, "why": why });
    school.record(&meera, &[1], leave(" ")).await.unwrap_err();
    school.record(&meera, &[1], leave("no stick")).await.unwrap();
    school.tick();
    let stranger = school.device_of(1).await;
    let refused = school.start_with(&stranger, BROWSER, &none).await;
    assert_eq!(refused.problem(409), "lock-needed");
    school.node.clock.advance(Duration::from_secs(21));

    school.start_with(&device, BROWSER, &none).await.ok();
    assert_eq!(
        school.seat(&meera, 1)["signs"],
        json!({ "unlocked": { "device": tag, "allowed": true } })
    );
    assert_eq!(
        school.acts(&meera, 1),
        json!([
            ["computer-refused", "none"],
            ["lock-waived", null],
            ["computer-refused", "none"],
            ["computer-used", "none"]
        ])
    );
    school.stop().await;
}

#[tokio::test]
async fn the_file_for_screen_readers_lets_in_only_those_who_need_a_reader() {
    let school = School::with_exam(Some(lock(true))).await;
    let url = format!("{ELSEWHERE}/");
    let hash = Seb::new(&lock(true), &url).with_screen_reader().page_hash(&url);
    let body = json!({ "seb": { "url": url, "hash": hash } });
    let start = async |id| {
        school
            .start_with(&school.device_of(id).await, BROWSER, &body)
            .await
    };
    assert_eq!(start(1).await.problem(409), "lock-needed");
    start(4).await.ok();
    school.stop().await;
}

#[tokio::test]
async fn the_stick_and_this_exams_file_are_let_in_and_a_move_is_checked_too() {
    let school = School::with_exam(Some(lock(true))).await;
    let (meera, first) = (school.token("1").await, school.device_of(1).await);
    let of_another_site = in_seb(&ExamLock::new(ExamId::of(EXAM), true, Hash([9; 32])));
    let refused = school.start_with(&first, BROWSER, &of_another_site).await;
    assert_eq!(refused.problem(409), "lock-needed");
    school.tick();
    school
        .start_with(&first, BROWSER, &in_seb(&lock(true)))
        .await
        .ok();
    assert_eq!(school.seat(&meera, 1)["signs"], json!({}));

    school.tick();
    school.node.attempts.unlock(key(1, 1)).await.unwrap();
    school.tick();
    let (second, moves) = (school.device_of(1).await, json!({ "move": true }));
    let refused = school.start_with(&second, BROWSER, &moves).await;
    assert_eq!(refused.problem(409), "lock-needed");
    school.tick();
    school.start_with(&second, &stick("0A1B"), &moves).await.ok();
    assert_eq!(
        school.acts(&meera, 1),
        json!([
            ["computer-refused", "other-seb"],
            ["computer-used", "seb"],
            ["unlocked", null],
            ["computer-refused", "none"],
            ["computer-used", "stick"]
        ])
    );
    let last = &school.detail(&meera, key(1, 1))["entries"][4];
    assert_eq!([&last["address"], &last["stick"]], ["127.0.0.1", "0A1B"]);
    school.stop().await;
}

#[tokio::test]
async fn a_device_that_has_the_exam_saves_and_changes_node_whatever_its_lock() {
    let (school, other) = (
        School::with_exam(None).await,
        School::with_exam(Some(lock(true))).await,
    );
    let (meera, device, none) = (school.token("1").await, school.device_of(1).await, json!({}));
    let started = school.start_with(&device, BROWSER, &none).await.ok();
    assert_eq!(school.acts(&meera, 1), json!([["computer-used", "none"]]));
    assert_eq!(
        school.seat(&meera, 1)["signs"],
        json!({}),
        "the exam needs no lock"
    );

    school.node.receive(Document::Lock(lock(true)));
    let answer = json!({ "responses": [{ "item": 1, "seq": 1, "response": { "choice": 2 } }] });
    for node in [&school, &other] {
        node.node
            .post("attempt/responses", &token_of(&started), &answer)
            .await
            .ok();
        node.start_with(&token_of(&started), BROWSER, &none).await.ok();
        let seat = node.seat(&node.token("1").await, 1);
        assert_eq!(seat["signs"]["unlocked"]["allowed"], false);
    }
    school.stop().await;
    other.stop().await;
}

#[tokio::test]
async fn a_reload_is_recorded_if_it_shows_another_computer_and_not_if_sebs_key_is_late() {
    let school = School::with_exam(Some(lock(true))).await;
    let (meera, device, good) = (
        school.token("1").await,
        school.device_of(1).await,
        in_seb(&lock(true)),
    );
    let token = token_of(&school.start_with(&device, BROWSER, &good).await.ok());
    let late = json!({ "seb": { "url": ELSEWHERE, "hash": "" } });
    for body in [&good, &late, &json!({})] {
        school.tick();
        school.start_with(&token, BROWSER, body).await.ok();
    }
    assert_eq!(
        school.acts(&meera, 1),
        json!([["computer-used", "seb"], ["computer-used", "none"]])
    );
    school.stop().await;
}

#[tokio::test]
async fn a_stick_that_two_candidates_use_shows_in_both_halls_until_one_has_finished() {
    let school = School::with_exam(Some(lock(true))).await;
    let (meera, ravi) = (school.token("1").await, school.token("2").await);
    let device = school.device_of(1).await;
    school.start_with(&device, &stick("AA"), &json!({})).await.ok();
    let device = school.device_of(2).await;
    school.start_with(&device, &stick("BB"), &json!({})).await.ok();
    assert_eq!(
        school.seat(&meera, 1)["signs"],
        json!({}),
        "two sticks behind one router"
    );

    let elsewhere = reqwest::Client::builder().no_proxy().user_agent(stick("AA"));
    let elsewhere = elsewhere
        .local_address(std::net::IpAddr::from([127, 0, 0, 2]))
        .build()
        .unwrap();
    let request = elsewhere.post(format!("{}/api/v1/sittings/1/start", school.node.url));
    send(request.bearer_auth(school.device_of(4).await)).await.ok();
    drop(elsewhere);
    let device = school.device_of(3).await;
    school.start_with(&device, &stick("BB"), &json!({})).await.ok();
    let shared = |token: &str, candidate| school.seat(token, candidate)["signs"]["shared"].clone();
    assert_eq!(
        shared(&meera, 1),
        json!({ "what": "stick", "with": 4, "noted": false })
    );
    assert_eq!(
        shared(&ravi, 4),
        json!({ "what": "stick", "with": 1, "noted": false })
    );
    assert_eq!(
        shared(&meera, 2),
        json!({ "what": "computer", "with": 3, "noted": false })
    );

    let incident = json!({ "act": "incident", "kind": "computer" });
    school.record(&meera, &[1], incident).await.unwrap();
    assert_eq!(shared(&meera, 1)["noted"], true);
    school
        .service
        .hand_in(&school.who(&meera, new_id()), key(1, 1))
        .await
        .unwrap();
    assert_eq!(shared(&ravi, 4), Value::Null);
    school.stop().await;
}

#[tokio::test]
async fn leaving_the_page_counts_once_for_each_time_and_up_to_a_bound() {
    let school = School::with_exam(None).await;
    let (meera, token) = (school.token("1").await, token_of(&school.start(1, 1).await));
    for (left, shown) in [
        (0..=0, Value::Null),
        (1..=2, json!(2)),
        (2..=2, json!(2)),
        (3..=30, json!(20)),
    ] {
        for left in left {
            school
                .node
                .post("attempt/heartbeat", &token, &json!({ "left": left }))
                .await
                .ok();
        }
        let seat = school.seat(&meera, 1);
        assert_eq!(
            (&seat["signs"]["left"][0], &seat["state"]),
            (&shown, &json!("sitting"))
        );
    }
    school.stop().await;
}

#[tokio::test]
async fn a_flood_of_unlocked_devices_leaves_room_for_staffs_entries_and_for_the_start() {
    let school = School::with_exam(Some(lock(true))).await;
    let (meera, device) = (school.token("1").await, school.device_of(1).await);
    for _ in 0..70 {
        let another = school.device_of(1).await;
        let refused = school.start_with(&another, BROWSER, &json!({})).await;
        assert_eq!(refused.problem(409), "lock-needed");
    }
    school.start_with(&device, &stick("AA"), &json!({})).await.ok();
    assert_eq!(school.acts(&meera, 1).as_array().unwrap().len(), 61);
    school.stop().await;
}

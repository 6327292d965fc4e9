//! Two examiners' tests at the school, whose own sittings are tomorrow.

mod unsupervised;

use bytes::Bytes;
use protocol::{
    exam::{EntrantsPage, ExamId, batch_of},
    feed::TestNotice,
};
use upkeep::RestartBlocker;

use super::*;
use crate::{
    attempts::{restart_blockers, wall},
    feed::tests::entrant,
};

const MARKS: &str = "https://marks.example/";
const TESTS: [(&str, u32); 2] = [("test-a", 11), ("test-b", 12)];

fn today() -> Day {
    Day::of(Instant(OPENS))
}

fn midnight() -> Instant {
    Day(today().0 + 1).begins()
}

fn test_hall(name: &str) -> Hall {
    ExamId::of(name).test_hall(&KEY)
}

impl School {
    /// Each test has one sitting and one candidate, both with its number. It is open until tomorrow's noon.
    async fn with_tests() -> Self {
        let school = Self::opening_at(midnight().plus_ms(10 * HOUR_MS)).await;
        let catalogue = school.node.feed.catalogue();
        for (name, number) in TESTS {
            let (exam, id) = (ExamId::of(name), CandidateId(number));
            let person = Candidate {
                id,
                name: format!("Person {id}"),
                code_hash: access_code_hash(&Hash::blake3(b"code key"), id, &CODE.replace('-', "")),
                ..catalogue.person(CandidateId(1)).unwrap().clone()
            };
            let sitting = Sitting {
                id: SittingId(number),
                batch: batch_of(name),
                opens: Instant(OPENS),
                closes: midnight().plus_ms(12 * HOUR_MS),
                ..catalogue.sittings[&SittingId(1)].clone()
            };
            for document in [
                Document::Test(exam, TestNotice::new(true, number == 11, Some(MARKS.into()))),
                Document::ExamTitle(exam, name.into()),
                Document::Entrants(EntrantsPage::new(exam, 0, vec![entrant(person)])),
                Document::Sitting(sitting),
            ] {
                school.node.receive(document);
            }
        }
        school
    }

    async fn sign_in_to(&self, hall: &Hall, day: Day, generation: u32) -> Result<String, String> {
        let code = hall.id().code_of_generation(&KEY, day, generation);
        let form = from_value(json!({ "name": "Meera", "code": code })).unwrap();
        let token = self.service.sign_in(Ipv4Addr::LOCALHOST.into(), &form, new_id());
        Ok(from_value(outcome(token.await).await?).unwrap())
    }

    fn wait_until(&self, at: Instant) {
        let left_ms = at.since_ms(self.node.attempts.when().at);
        self.node
            .clock
            .advance(Duration::from_millis(left_ms.unsigned_abs()));
    }
}

#[tokio::test]
async fn a_tests_code_reaches_only_its_own_people_and_no_other_code_does() {
    let school = School::with_tests().await;
    let own = school.sign_in_to(&test_hall("test-a"), today(), 0).await.unwrap();
    let board = school.sign_in_to(&Hall::default(), today(), 0).await.unwrap();
    let view = school.view(&own);
    assert_eq!(
        (&view["hall"], &view["is_test"]),
        (&json!("test-a"), &json!(true))
    );
    assert_eq!(columns(&view["seats"], &["candidate"]), json!([[11]]));
    assert_eq!(school.view(&board)["seats"], json!([]));
    school.detail(&own, key(11, 11));
    for (token, sitting, candidate) in [(&own, 12, 12), (&own, 1, 1), (&board, 11, 11)] {
        let (who, service) = (school.who(token, new_id()), &school.service);
        let refused = Err("other-hall".to_owned());
        assert_eq!(
            outcome(service.give_code(&who, key(sitting, candidate)).await).await,
            refused
        );
        let photo = service.photo(&who, CandidateId(candidate)).await;
        assert_eq!(outcome(photo.map(drop)).await, refused);
        assert!(service.places_of(&who, &candidate.to_string()).is_empty());
    }
    school.stop().await;
}

#[tokio::test]
async fn a_new_access_code_ends_a_spare_code() {
    let school = School::with_tests().await;
    let node = &school.node;
    let hall = school.sign_in_to(&test_hall("test-a"), today(), 0).await.unwrap();
    let who = school.who(&hall, new_id());
    let code = school.service.give_code(&who, key(11, 11)).await.unwrap();
    let (catalogue, id) = (node.feed.catalogue(), CandidateId(11));
    for exam in catalogue.exams_of(id) {
        let mut renewed = catalogue.entrant(exam, id).unwrap().clone();
        renewed.candidate.code_hash = Hash([7; 32]);
        node.receive(Document::Entrants(EntrantsPage::new(exam, 0, vec![renewed])));
    }
    assert_eq!(node.sign_in(11, &code).await.status, 401);
    school.stop().await;
}

#[tokio::test]
async fn a_spare_code_opens_only_the_sitting_for_which_it_was_given() {
    let school = School::with_tests().await;
    let node = &school.node;
    let person = node.feed.catalogue().person(CandidateId(11)).unwrap().clone();
    let page = EntrantsPage::new(ExamId::of("test-b"), 0, vec![entrant(person)]);
    node.receive(Document::Entrants(page));
    let hall = school.sign_in_to(&test_hall("test-a"), today(), 0).await.unwrap();
    let who = school.who(&hall, new_id());
    let code = school.service.give_code(&who, key(11, 11)).await.unwrap();
    let signed_in = node.sign_in(11, &code).await.ok();
    assert_eq!(columns(&signed_in["sittings"], &["id"]), json!([[11]]));
    let other = node.attempts.table().get(key(12, 11));
    assert!(other.is_none_or(|slot| slot.read(|state| state.merged.signed_in.is_none())));

    let spare = token_of(&signed_in);
    let begun = token_of(&node.post("sittings/11/start", &spare, &json!({})).await.ok());
    for token in [&spare, &begun] {
        let lobby = node.get("sittings", token).await.ok();
        assert_eq!(columns(&lobby["sittings"], &["id"]), json!([[11]]));
        let refused = node.post("sittings/12/start", token, &json!({})).await;
        refused.problem(404);
    }

    // With her own code she has both tests again, also on the device that began with the spare code.
    let own = token_of(&node.sign_in(11, CODE).await.ok());
    let proof = json!({ "proof": begun });
    let own = token_of(&node.post("sittings/11/start", &own, &proof).await.ok());
    let lobby = node.get("sittings", &own).await.ok();
    assert_eq!(columns(&lobby["sittings"], &["id"]), json!([[11], [12]]));
    school.stop().await;
}

#[tokio::test]
async fn a_tests_code_does_nothing_for_the_whole_node() {
    let school = School::with_tests().await;
    let token = school.sign_in_to(&test_hall("test-a"), today(), 0).await.unwrap();
    let (who, service) = (school.who(&token, new_id()), &school.service);
    let caller = who.caller();
    let clock = from_value(json!({ "shown": OPENS, "preview": true })).unwrap();
    let code = from_value(json!({ "code": "1" })).unwrap();
    let shares = from_value(json!({ "shares": [] })).unwrap();
    for refusal in [
        service.confirm_clock(&caller, &clock).await.err(),
        service.enter_code(&caller, &code).await.err(),
        service.open_paper(&caller, "1v1", &shares).await.err(),
        service.import_answers(&caller, Bytes::new()).await.err(),
        service
            .import_photo(&who, CandidateId(11), Vec::new())
            .await
            .err(),
        service.import_bundle(&who, futures::stream::empty()).await.err(),
        service.export(&who).await.err(),
        service.findings(&who).await.err(),
    ] {
        assert!(refusal.unwrap().to_string().starts_with("a test's code cannot"));
    }
    school.stop().await;
}

#[tokio::test]
async fn replacing_a_tests_code_ends_no_other_code() {
    let school = School::with_tests().await;
    school.sign_in_to(&test_hall("test-a"), today(), 1).await.unwrap();
    let seen = school.sign_in_to(&test_hall("test-a"), today(), 0).await;
    assert_eq!(seen, Err("code-replaced".into()));
    for other in [test_hall("test-b"), Hall::default()] {
        school.sign_in_to(&other, today(), 0).await.unwrap();
    }
    school.stop().await;
}

#[tokio::test]
async fn no_test_is_served_on_the_boards_day_or_runs_into_it() {
    let school = School::with_tests().await;
    let node = &school.node;
    school.wait_until(midnight().plus_ms(-61 * MINUTE_MS));
    let begun = token_of(&school.start(11, 11).await);

    school.wait(2);
    let late = token_of(&node.sign_in(12, CODE).await.ok());
    let refused = node.post("sittings/12/start", &late, &json!({})).await;
    assert_eq!(refused.problem(409), "board-day");
    node.post("sittings/11/start", &begun, &json!({})).await.ok();

    school.wait(60);
    for refused in [
        node.sign_in(11, CODE).await,
        node.post("sittings/11/start", &begun, &json!({})).await,
        node.get("papers/1/1", &begun).await,
    ] {
        assert_eq!(refused.problem(409), "board-day");
    }
    assert_eq!(node.get("sittings", &late).await.ok()["sittings"], json!([]));
    let removed = EntrantsPage::new(ExamId::of("test-a"), 0, Vec::new());
    node.receive(Document::Entrants(removed));
    assert_eq!(node.sign_in(11, CODE).await.problem(409), "board-day");
    let hall = school
        .sign_in_to(&test_hall("test-a"), Day::of(midnight()), 0)
        .await;
    assert_eq!(hall, Err("other".into()));
    node.sign_in(1, CODE).await.ok();
    school.stop().await;
}

#[tokio::test]
async fn neither_a_sitting_without_candidates_nor_the_sole_officers_test_takes_a_day() {
    let school = School::with_tests().await;
    let (now, node) = (Instant(OPENS), &school.node);
    assert!(!wall::has_board_day(&node.feed.catalogue(), now, now));
    node.receive(Document::Sitting(Sitting {
        id: SittingId(13),
        batch: batch_of("own"),
        ..node.feed.catalogue().sittings[&SittingId(11)].clone()
    }));
    assert!(!wall::has_board_day(&node.feed.catalogue(), now, now));
    let person = node.feed.catalogue().person(CandidateId(1)).unwrap().clone();
    let page = EntrantsPage::new(ExamId::of("own"), 0, vec![entrant(person)]);
    node.receive(Document::Entrants(page));
    assert!(wall::has_board_day(&node.feed.catalogue(), now, now));
    node.receive(Document::Test(
        ExamId::of("own"),
        TestNotice::new(false, false, None),
    ));
    assert!(!wall::has_board_day(&node.feed.catalogue(), now, now));
    school.stop().await;
}

#[tokio::test]
async fn a_test_that_is_over_delays_a_restart_only_on_one_pc() {
    let school = School::with_tests().await;
    school.wait_until(midnight().plus_ms(13 * HOUR_MS));
    let mut catalogue = (*school.node.feed.catalogue()).clone();
    catalogue.sittings.retain(|id, _| id.0 == 11);
    let time = &school.service.deps().time;
    let blockers = || restart_blockers::of_exams(&catalogue, school.node.attempts.table(), time);
    assert!(blockers().is_empty());
    time.set_one_pc();
    assert!(matches!(blockers()[..], [RestartBlocker::ExamDays(_)]));
    school.stop().await;
}

#[tokio::test]
async fn the_receipt_of_a_test_that_closes_by_itself_says_where_the_marks_will_be() {
    let school = School::with_tests().await;
    for ((name, number), expected) in TESTS.into_iter().zip([json!(MARKS), Value::Null]) {
        let attempt = token_of(&school.start(number, number).await);
        let token = school.sign_in_to(&test_hall(name), today(), 0).await.unwrap();
        let who = school.who(&token, new_id());
        school.service.hand_in(&who, key(number, number)).await.unwrap();
        let path = format!("sittings/{number}/start");
        let reply = school.node.post(&path, &attempt, &json!({})).await.ok();
        assert!(reply["submitted"]["reference"].is_string());
        assert_eq!(reply["submitted"]["marks_url"], expected);
    }
    school.stop().await;
}

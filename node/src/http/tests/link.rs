//! The sign-in by a link for one test, and where a slip's link leads on to.

use protocol::{
    exam::{EntrantsPage, ExamId},
    feed::{Document, TestNotice},
    hash::Hash,
    ids::{CandidateId, DistrictId, PaperId, PaperRef, SittingId},
    sign_in_link::TestLink,
    sitting::Sitting,
    time::Instant,
};
use reqwest::{Method, StatusCode};
use serde_json::json;

use super::node::{Answer, CANDIDATE, CODE, EXAM, HOUR_MS, Node, OPENS, paper, send, token_of};

const MARKS: &str = "https://marks.example";
const LIFE_MS: u64 = 600_000;

/// The candidate has the board's sitting 1, and the tests of sittings 2 and 3. Sitting 3 has a paper of its own.
async fn with_two_tests(directory: &tempfile::TempDir) -> Node {
    let node = Node::open(directory).await;
    for id in [2, 3] {
        node.add_exam(id);
        let notice = TestNotice::new(false, true, Some(MARKS.into()));
        node.receive(Document::Test(ExamId::of(&format!("exam-{id}")), notice));
    }
    let catalogue = node.feed.catalogue();
    let own = PaperRef {
        paper: PaperId(3),
        ..paper()
    };
    let mut notice = catalogue.papers[&paper()].clone();
    notice.paper = own;
    node.receive(Document::Paper(notice));
    node.receive(Document::Sitting(Sitting {
        paper: own,
        ..catalogue.sittings[&SittingId(3)].clone()
    }));
    node
}

fn link_to(exam: &str) -> TestLink {
    TestLink {
        candidate: CandidateId(CANDIDATE),
        district: DistrictId(1),
        test: ExamId::of(exam),
        expires: Instant(OPENS + LIFE_MS as i64),
    }
}

fn sealed(node: &Node, link: TestLink) -> String {
    let code_hash = node
        .feed
        .catalogue()
        .person(CandidateId(CANDIDATE))
        .unwrap()
        .code_hash;
    link.seal(&Hash::blake3(b"token key"), code_hash).text()
}

async fn follow(node: &Node, text: &str) -> Answer {
    node.post("sign-in", "", &json!({ "link": text })).await
}

#[tokio::test]
async fn a_link_opens_its_test_alone_and_the_exam_outlives_it() {
    let directory = tempfile::tempdir().unwrap();
    let node = with_two_tests(&directory).await;
    let link = sealed(&node, link_to("exam-2"));
    assert_eq!(node.get("sittings", &link).await.problem(401), "token-invalid");
    let reply = follow(&node, &link).await.ok();
    assert_eq!(reply["sittings"].as_array().unwrap().len(), 1);
    assert!(reply.get("marks_url").is_none());
    let signed_in = token_of(&reply);
    assert_eq!(follow(&node, &signed_in).await.problem(401), "link-refused");
    let attempt = token_of(&node.post("sittings/2/start", &signed_in, &json!({})).await.ok());

    node.clock.advance(std::time::Duration::from_millis(LIFE_MS + 1));
    assert_eq!(follow(&node, &link).await.problem(401), "link-expired");
    let save = json!({ "responses": [{ "item": 1, "seq": 1, "response": { "choice": 3 } }] });
    node.post("attempt/responses", &attempt, &save).await.ok();
    for token in [&signed_in, &attempt] {
        let listed = node.get("sittings", token).await.ok();
        let ids: Vec<_> = listed["sittings"]
            .as_array()
            .unwrap()
            .iter()
            .map(|one| one["id"].clone())
            .collect();
        assert_eq!(ids, [json!(2)]);
        assert_eq!(node.get("papers/1/1", token).await.status, StatusCode::OK);
        assert_eq!(node.get("papers/3/1", token).await.problem(404), "no-paper");
        for other in [1, 3] {
            let start = node
                .post(&format!("sittings/{other}/start"), token, &json!({}))
                .await;
            assert_eq!(start.problem(404), "no-such-sitting");
        }
    }
    let by_slip = node.signed_in().await;
    assert_eq!(node.get("papers/3/1", &by_slip).await.status, StatusCode::OK);
    node.stop().await;
}

#[tokio::test]
async fn asking_for_the_receipt_does_not_renew_a_links_token() {
    let directory = tempfile::tempdir().unwrap();
    let node = with_two_tests(&directory).await;
    let start = async |token: &str| node.post("sittings/2/start", token, &json!({})).await;
    let signed_in = token_of(&follow(&node, &sealed(&node, link_to("exam-2"))).await.ok());
    let attempt = token_of(&start(&signed_in).await.ok());
    let submission = json!({ "submission": "0".repeat(32), "digest": Hash::sha256(b"").to_string() });
    node.post("attempt/submit", &attempt, &submission).await.ok();

    // The attempt's token lasts until 12 hours after the deadline, and a renewed one would last for 22 hours.
    let ten_hours = std::time::Duration::from_millis(10 * HOUR_MS.unsigned_abs());
    node.clock.advance(ten_hours);
    let again = token_of(&start(&attempt).await.ok());
    node.clock.advance(ten_hours);
    assert_eq!(start(&again).await.status, StatusCode::UNAUTHORIZED);
    node.stop().await;
}

#[tokio::test]
async fn a_link_for_another_district_or_a_board_exam_or_an_earlier_code_opens_nothing() {
    let directory = tempfile::tempdir().unwrap();
    let node = with_two_tests(&directory).await;
    let right = link_to("exam-2");
    for link in [
        TestLink {
            district: DistrictId(2),
            ..right
        },
        TestLink {
            candidate: CandidateId(9),
            ..right
        },
        link_to(EXAM),
        link_to("not-here"),
    ] {
        assert_eq!(
            follow(&node, &sealed(&node, link)).await.problem(401),
            "link-refused",
            "{link:?}"
        );
    }
    let before = sealed(&node, right);
    let token = token_of(&follow(&node, &before).await.ok());
    let catalogue = node.feed.catalogue();
    for exam in catalogue.exams_of(right.candidate) {
        let mut renewed = catalogue.entrant(exam, right.candidate).unwrap().clone();
        renewed.candidate.code_hash = Hash([7; 32]);
        node.receive(Document::Entrants(EntrantsPage::new(exam, 0, vec![renewed])));
    }
    assert_eq!(follow(&node, &before).await.problem(401), "link-refused");
    assert_eq!(node.get("sittings", &token).await.problem(401), "token-invalid");

    // Wrong links are limited like wrong codes, and lock nobody out.
    while follow(&node, &before).await.status != StatusCode::TOO_MANY_REQUESTS {}
    follow(&node, &sealed(&node, right)).await.ok();
    node.stop().await;
}

#[tokio::test]
async fn a_slips_sign_in_names_the_marks_also_when_it_is_refused() {
    let directory = tempfile::tempdir().unwrap();
    let node = with_two_tests(&directory).await;
    assert_eq!(node.sign_in(CANDIDATE, CODE).await.ok()["marks_url"], MARKS);
    let refused = node.sign_in(9, CODE).await;
    assert_eq!(refused.problem(401), "sign-in-refused");
    assert_eq!(refused.body["marks_url"], MARKS);
    assert!(refused.body.get("moved_url").is_none());

    let probe = send(node.request(Method::GET, "/ready").header("origin", MARKS)).await;
    assert_eq!(probe.status, StatusCode::OK);
    assert_eq!(probe.headers["access-control-allow-origin"], MARKS);
    node.stop().await;
}

//! Signing in: nobody is shut out by others' wrong codes, and nobody learns which candidate numbers there are.

use protocol::{
    feed::Document,
    hash::Hash,
    ids::DistrictId,
    site::{Site, SiteInfo, VenueId},
};
use serde_json::{Value, json};

use super::node::{Answer, CANDIDATE, CODE, Node, documents};
use crate::http::{Settings, limiter};

const WRONG: &str = "AAAA-AAAA-AAAA-AAAA";
/// A number that no candidate has.
const NOBODY: u32 = 1;

/// A node that takes two wrong codes a minute.
async fn node(directory: &tempfile::TempDir) -> Node {
    let settings = Settings {
        rates: limiter::Settings {
            sign_in_per_candidate: 2,
            sign_in_per_address: 30,
            ..limiter::Settings::default()
        },
        ..Settings::default()
    };
    Node::start(directory.path().to_owned(), settings, documents()).await
}

/// What an answer tells, but for how long exactly to wait.
fn told(answer: &Answer) -> (u16, Vec<String>, Value) {
    let mut body = answer.body.clone();
    if let Some(wait) = body.get_mut("retry_after_ms") {
        assert!(wait.take().as_u64().unwrap() > 0);
    }
    let names = answer.headers.keys().map(ToString::to_string).collect();
    (answer.status.as_u16(), names, body)
}

#[tokio::test]
async fn wrong_codes_do_not_shut_the_candidate_out() {
    let directory = tempfile::tempdir().unwrap();
    let node = node(&directory).await;
    for _ in 0..2 {
        assert_eq!(
            node.sign_in(CANDIDATE, WRONG).await.problem(401),
            "sign-in-refused"
        );
    }
    assert_eq!(
        node.sign_in(CANDIDATE, WRONG).await.problem(429),
        "too-many-requests"
    );
    for _ in 0..10 {
        node.sign_in(CANDIDATE, CODE).await.ok();
    }
    node.stop().await;
}

#[tokio::test]
async fn a_number_that_nobody_has_is_answered_as_one_that_somebody_has() {
    let directory = tempfile::tempdir().unwrap();
    let node = node(&directory).await;
    for code in [WRONG, "short", "", WRONG] {
        let (real, invented) = (
            node.sign_in(CANDIDATE, code).await,
            node.sign_in(NOBODY, code).await,
        );
        assert_eq!(told(&real), told(&invented));
    }
    assert_eq!(node.sign_in(NOBODY, CODE).await.problem(429), "too-many-requests");
    node.stop().await;
}

#[tokio::test]
async fn one_address_signs_in_so_often_and_wrong_codes_from_it_take_no_place() {
    let directory = tempfile::tempdir().unwrap();
    let node = node(&directory).await;
    let too_many = async |number: u32, code: &str| {
        let answer = node.sign_in(number, code).await;
        answer.status == 429
    };
    let mut numbers = NOBODY..;
    while !too_many(numbers.next().unwrap(), WRONG).await {}
    assert!(numbers.next().unwrap() > 30, "each was another's first");
    for _ in 0..30 {
        assert!(!too_many(CANDIDATE, CODE).await);
    }
    while !too_many(CANDIDATE, CODE).await {}
    node.stop().await;
}

#[tokio::test]
async fn a_receipt_that_somebody_made_up_does_not_tell_whether_a_candidate_handed_in() {
    let directory = tempfile::tempdir().unwrap();
    let node = node(&directory).await;
    let token = node.started().await;
    let submission = json!({ "submission": "0".repeat(32), "digest": Hash::sha256(b"").to_string() });
    let genuine = node.post("attempt/submit", &token, &submission).await.ok()["receipt"].clone();
    let check = async |receipt: &Value| {
        let body = json!({ "receipt": receipt });
        node.post("receipts/check", "", &body).await.ok()
    };
    assert_eq!(check(&genuine).await["held"], true);
    // Place and digest of an exam without answers can be guessed.
    let mut made_up = genuine.clone();
    made_up["receipt"]["answered"] = json!(1);
    let of_candidate = check(&made_up).await;
    assert_eq!(of_candidate["signature"], "invalid");
    made_up["receipt"]["attempt"]["candidate"] = json!(NOBODY);
    assert_eq!(of_candidate, check(&made_up).await);
    node.stop().await;
}

#[tokio::test]
async fn without_a_line_a_venues_node_names_itself_to_known_and_unknown_numbers_alike() {
    let directory = tempfile::tempdir().unwrap();
    let node = node(&directory).await;
    assert_eq!(node.sign_in(NOBODY + 1, CODE).await.body.get("venue"), None);
    let site = Site {
        district: DistrictId(1),
        venue: Some(VenueId(5)),
    };
    node.receive(Document::Site(SiteInfo::new(
        site,
        "Modern College".into(),
        Hash::ZERO,
    )));
    let (real, invented) = (
        node.sign_in(CANDIDATE, WRONG).await,
        node.sign_in(NOBODY, WRONG).await,
    );
    assert_eq!(real.problem(401), "sign-in-refused");
    assert_eq!(real.body["venue"], "Modern College");
    assert_eq!(told(&real), told(&invented));
    node.stop().await;
}

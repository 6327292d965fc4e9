//! Who may call the candidates' API, and whose exam they see: what docs/reference/permissions.md says.

use protocol::{
    feed::Document,
    ids::{CandidateId, SittingId},
    roster::access_code_hash,
};
use reqwest::{Method, StatusCode};
use serde_json::json;

use super::node::{CODE, Node, documents, send};
use crate::http::{Settings, api, route::Access};

/// Assigned to a sitting that this node lacks, so that no sitting is theirs.
const OTHER: u32 = 27_002;

/// The node's candidate, and another one with the same code and without a sitting.
fn two_candidates() -> Vec<Document> {
    let mut documents = documents();
    let code_key = documents.iter().find_map(|document| match document {
        Document::District(district) => Some(district.code_key),
        _ => None,
    });
    for document in &mut documents {
        if let Document::Entrants(page) = document {
            let (mut other, id) = (page.entrants[0].clone(), CandidateId(OTHER));
            (other.candidate.id, other.sitting) = (id, Some(SittingId(2)));
            other.candidate.code_hash = access_code_hash(&code_key.unwrap(), id, &CODE.replace('-', ""));
            page.entrants.push(other);
        }
    }
    documents
}

#[tokio::test]
async fn each_route_of_the_candidates_api_takes_the_token_that_it_declares_and_no_other() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let attempt = node.started().await;
    let signed_in = node.signed_in().await;
    let mut forged = attempt.clone().into_bytes();
    forged[20] = if forged[20] == b'A' { b'B' } else { b'A' };
    let forged = String::from_utf8(forged).unwrap();
    let mut open = Vec::new();
    for route in api::routes() {
        let segments = route.operation.path.split('/');
        let segments: Vec<&str> = segments
            .map(|part| if part.starts_with('{') { "1" } else { part })
            .collect();
        let path = format!("{}{}", api::BASE_PATH, segments.join("/"));
        let ask = async |token: Option<&str>| {
            let request = node.request(route.operation.method.parse().unwrap(), &path);
            let request = request.header("origin", "https://stranger.example").body("{}");
            send(match token {
                Some(token) => request.bearer_auth(token),
                None => request,
            })
            .await
        };
        let without = ask(None).await;
        let is_open_to_any_page = without.headers.contains_key("access-control-allow-origin");
        assert_eq!(is_open_to_any_page, route.access != Access::Anyone, "{path}");
        let right = match route.access {
            Access::Anyone => {
                assert_ne!(without.status, StatusCode::UNAUTHORIZED, "{path}");
                open.push(route.operation.path);
                continue;
            }
            Access::SignedIn => &signed_in,
            Access::OnAttempt => {
                let answer = ask(Some(&signed_in)).await;
                assert_eq!(answer.problem(401), "token-invalid", "{path}: a sign-in's token");
                &attempt
            }
        };
        assert_eq!(without.problem(401), "not-signed-in", "{path}");
        assert_eq!(ask(Some(&forged)).await.problem(401), "token-invalid", "{path}");
        let answer = ask(Some(right)).await;
        assert_ne!(answer.status, StatusCode::UNAUTHORIZED, "{path}: {answer:?}");
    }
    assert_eq!(open, ["/sign-in", "/nodes", "/receipts/check"]);
    node.stop().await;
}

#[tokio::test]
async fn a_token_shows_its_own_candidates_exam_alone() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path().to_owned(), Settings::default(), two_candidates()).await;
    let attempt = node.started().await;
    let save = json!({ "responses": [{ "item": 1, "seq": 1, "response": { "choice": 3 } }] });
    node.post("attempt/responses", &attempt, &save).await.ok();
    let own = node.get("attempt", &attempt).await.ok();
    assert_eq!(own["responses"][0]["response"], json!({ "choice": 3 }));

    let other = node.sign_in(OTHER, CODE).await.ok();
    let other = other["token"].as_str().unwrap();
    assert_eq!(node.get("sittings", other).await.ok()["sittings"], json!([]));
    assert_eq!(node.get("papers/1/1", other).await.problem(404), "no-paper");
    let start = node.post("sittings/1/start", other, &json!({})).await;
    assert_eq!(start.problem(404), "no-such-sitting");
    node.stop().await;
}

#[tokio::test]
async fn the_page_asks_for_no_token() {
    let directory = tempfile::tempdir().unwrap();
    let font = directory.path().join("font");
    std::fs::write(&font, b"wOF2").unwrap();
    let settings = Settings {
        devanagari_font: font,
        ..Settings::default()
    };
    let node = Node::start(directory.path().join("node"), settings, documents()).await;
    for path in ["/", "/sw.js", "/fonts/devanagari"] {
        let answer = send(node.request(Method::GET, path)).await;
        assert_eq!(answer.status, StatusCode::OK, "{path}");
        let refused = send(node.request(Method::POST, path)).await;
        assert_eq!(refused.problem(405), "method-not-allowed", "{path}");
    }
    node.stop().await;
}

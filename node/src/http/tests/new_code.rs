//! What a token can still do after its candidate has got a new access code.

use protocol::{
    exam::{EntrantsPage, ExamId},
    feed::{Document, FeedEntry},
    ids::ItemNo,
    merge::LatePolicy,
    roster::access_code_hash,
    time::Instant,
    token::Claims,
};
use serde_json::{Value, json};

use super::{
    answers_file::{file, handed_in, import, sealed, three},
    node::{Answer, CANDIDATE, EXAM, KEY, Node, token_of},
};
use crate::{
    attempts::{state::AttemptState, tokens},
    feed::Feed,
    http::backend::token_keys,
    service::answers_file::HandedIn,
};

const NEW_CODE: &str = "RQPNMLKJHGFEDCBA";
const START: &str = "sittings/1/start";

/// Returns the candidate's page with the hash of `code`.
fn page_with(node: &Node, code: &str) -> Document {
    let (catalogue, exam) = (node.feed.catalogue(), ExamId::of(EXAM));
    let code_key = catalogue.district.as_ref().unwrap().code_key;
    let mut entrant = catalogue.entrant(exam, KEY.candidate).unwrap().clone();
    entrant.candidate.code_hash = access_code_hash(&code_key, KEY.candidate, code);
    Document::Entrants(EntrantsPage::new(exam, 0, vec![entrant]))
}

fn give_code(node: &Node, code: &str) {
    node.receive(page_with(node, code));
}

async fn signed_in_anew(node: &Node) -> String {
    token_of(&node.sign_in(CANDIDATE, NEW_CODE).await.ok())
}

async fn choose(node: &Node, token: &str, seq: u32, choice: u32) -> Value {
    let sent = json!({ "responses": [{ "item": 1, "seq": seq, "response": { "choice": choice } }] });
    node.post("attempt/responses", token, &sent).await.ok()
}

fn assert_ended(answer: &Answer) {
    assert_eq!(answer.problem(401), "token-invalid");
    assert_eq!(answer.body["code_replaced"], true);
}

#[tokio::test]
async fn an_older_sign_in_neither_begins_nor_reads() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let old = node.signed_in().await;
    give_code(&node, NEW_CODE);
    assert_ended(&node.post(START, &old, &json!({})).await);
    for path in ["sittings", "photo", "papers/1/1"] {
        assert_ended(&node.get(path, &old).await);
    }
    let new = signed_in_anew(&node).await;
    // Any other change of the list sends the page again too.
    give_code(&node, NEW_CODE);
    node.post(START, &new, &json!({})).await.ok();
    node.stop().await;
}

#[tokio::test]
async fn an_older_attempt_token_and_its_file_only_deliver_answers() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let started = node.start_at(77).await;
    let old = token_of(&started);
    give_code(&node, NEW_CODE);
    let saved = choose(&node, &old, 1, 2).await;
    assert_eq!(saved["acknowledged"][0]["late"], false);
    assert_eq!(saved["epoch_current"], false);
    let whole = handed_in(file(&started, three()));
    let imported = import(&node, sealed(&started, &whole)).await.unwrap();
    assert_eq!((imported.saved, imported.already), (2, 1));
    assert!(matches!(imported.handed_in, HandedIn::Refused { .. }));

    let submission = json!({ "submission": "09".repeat(16), "digest": whole.digest });
    assert_ended(&node.post("attempt/submit", &old, &submission).await);
    assert_ended(&node.post("attempt/heartbeat", &old, &json!({})).await);
    assert_ended(&node.post(START, &old, &json!({})).await);
    assert_ended(&node.get("attempt", &old).await);

    // The same device goes on with the new code, and needs no unlock.
    let (signed_in, proof) = (signed_in_anew(&node).await, json!({ "proof": old }));
    let new = token_of(&node.post(START, &signed_in, &proof).await.ok());
    assert_eq!(choose(&node, &new, 4, 2).await["epoch_current"], true);
    let copied = choose(&node, &old, 99, 3).await;
    assert_eq!(copied["acknowledged"][0]["state"], "superseded");
    node.post("attempt/submit", &new, &submission).await.ok();
    node.stop().await;
}

#[tokio::test]
async fn once_the_candidate_has_gone_on_what_an_older_token_sends_is_kept_as_late() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let started = node.start_at(77).await;
    let old = token_of(&started);
    choose(&node, &old, 50, 2).await;
    give_code(&node, NEW_CODE);
    let (signed_in, proof) = (signed_in_anew(&node).await, json!({ "proof": old }));
    let new = token_of(&node.post(START, &signed_in, &proof).await.ok());

    assert_eq!(choose(&node, &old, 99, 3).await["acknowledged"][0]["late"], true);
    import(&node, sealed(&started, &file(&started, three())))
        .await
        .unwrap();
    let stored = || node.attempts.table().slot(KEY).read(AttemptState::unpack);
    let first = |policy| json!(stored().counting(policy).response(ItemNo(1)));
    assert_eq!(first(LatePolicy::InTimeOnly), json!({ "choice": 2 }));
    assert_eq!(first(LatePolicy::CountLate), json!({ "choice": 3 }));
    let counts =
        [LatePolicy::InTimeOnly, LatePolicy::CountLate].map(|policy| stored().responses(policy).count());
    assert!(counts[0] == 1 && counts[1] > 1, "{counts:?}");

    // The page is told only what counts, because it would send a late answer again.
    let told = node.get("attempt", &new).await.ok();
    let [only] = &told["responses"].as_array().unwrap()[..] else {
        panic!("{told}");
    };
    assert_eq!((&only["seq"], &only["late"]), (&json!(50), &json!(false)));

    // An answer that was really waiting on the candidate's device counts when the new token vouches for it.
    let waiting = json!({ "item": 1, "seq": 99, "response": { "choice": 3 }, "epoch": started["epoch"] });
    node.post("attempt/responses", &new, &json!({ "responses": [waiting] }))
        .await
        .ok();
    assert_eq!(first(LatePolicy::InTimeOnly), json!({ "choice": 3 }));
    node.stop().await;
}

#[tokio::test]
async fn a_node_that_hears_of_the_code_later_than_its_peer_accepts_the_new_token() {
    let directories = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let (first, second) = (
        Node::open(&directories[0]).await,
        Node::open(&directories[1]).await,
    );
    let old = second.signed_in().await;
    second.feed.complete_at(Instant(1_000));
    give_code(&first, NEW_CODE);
    first.feed.complete_at(Instant(2_000));
    assert_ended(&first.get("sittings", &old).await);
    let new = signed_in_anew(&first).await;
    let started = token_of(&second.post(START, &new, &json!({})).await.ok());
    first.post(START, &started, &json!({})).await.ok();
    give_code(&second, NEW_CODE);
    second.get("attempt", &started).await.ok();
    assert_ended(&second.get("sittings", &old).await);
    first.stop().await;
    second.stop().await;
}

#[tokio::test]
async fn a_new_code_from_a_restored_centre_ends_a_sign_in_of_a_higher_revision() {
    let directories = [(); 2].map(|()| tempfile::tempdir().unwrap());
    // The second node never gets the lost centre's last revisions.
    let nodes = [
        Node::open(&directories[0]).await,
        Node::open(&directories[1]).await,
    ];
    let revision = nodes[0].feed.catalogue().revision;
    for _ in 0..3 {
        give_code(&nodes[0], NEW_CODE);
    }
    nodes[0].feed.complete_at(Instant(1_000));
    let old = signed_in_anew(&nodes[0]).await;
    for (node, directory) in nodes.into_iter().zip(&directories) {
        let document = page_with(&node, "ABCDEFGHJKLMNPQQ");
        node.feed
            .reconcile(vec![FeedEntry { revision, document }], &[])
            .unwrap();
        node.feed.complete_at(Instant(2_000));
        assert_eq!(node.feed.catalogue().revision, revision);
        assert_ended(&node.post(START, &old, &json!({})).await);
        node.stop().await;

        let restarted = Feed::open(directory.path()).unwrap().catalogue();
        let claims = token_keys(&restarted).unwrap().claims(&old).unwrap();
        assert!(restarted.is_code_replaced(&claims));
    }
}

#[tokio::test]
async fn a_token_that_names_no_code_only_continues_its_attempt() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let catalogue = node.feed.catalogue();
    let keys = token_keys(&catalogue).unwrap();
    let without_code = |token: String| {
        let claims = keys.claims(&token).unwrap();
        tokens::seal(keys.own, &Claims { code: None, ..claims }).unwrap()
    };
    let signed_in = without_code(node.signed_in().await);
    let refused = node.get("sittings", &signed_in).await;
    assert_eq!(refused.problem(401), "token-expired");
    let sitting = without_code(node.started().await);
    let renewed = token_of(&node.post(START, &sitting, &json!({})).await.ok());
    assert_eq!(choose(&node, &renewed, 1, 2).await["epoch_current"], true);
    node.add_exam(2);
    let refused = node.post("sittings/2/start", &renewed, &json!({})).await;
    assert_eq!(refused.problem(401), "token-expired");
    node.stop().await;
}

//! Tokens and answers files across changes of the site's key.

use protocol::{
    feed::{District, Document, FeedEntry, FormerTokenKey, FormerTokenKeys},
    hash::Hash,
    ids::Revision,
    time::Instant,
};
use serde_json::{Value, json};

use super::{
    answers_file::{file, import, sealed, three},
    node::{HOUR_MS, Node, OPENS, documents, token_of},
};
use crate::{feed::Feed, http::Settings};

fn district() -> District {
    match documents().swap_remove(0) {
        Document::District(district) => district,
        other => panic!("{other:?}"),
    }
}

/// The usual documents under another key, with these former ones.
fn under(key: &[u8], former: &[Hash]) -> Vec<Document> {
    let until = Instant(OPENS + 24 * HOUR_MS);
    let keys = former.iter().map(|key| FormerTokenKey { key: *key, until });
    let mut all = documents();
    all[0] = Document::District(District {
        token_key: Hash::blake3(key),
        ..district()
    });
    all.push(Document::FormerKeys(FormerTokenKeys { keys: keys.collect() }));
    all
}

/// The page sends the first answer, and a file brings all three.
async fn assert_delivers(node: &Node, started: &Value) {
    let sent = json!({ "responses": [{ "item": 1, "seq": 1, "response": { "choice": 2 } }] });
    node.post("attempt/responses", &token_of(started), &sent)
        .await
        .ok();
    let imported = import(node, sealed(started, &file(started, three())))
        .await
        .unwrap();
    assert_eq!(
        (imported.saved, imported.already, imported.refused.len()),
        (2, 1, 0)
    );
}

#[tokio::test]
async fn the_replacement_of_two_lost_nodes_takes_what_they_gave_out_and_another_site_does_not() {
    let [lost, new, other] = [(); 3].map(|()| tempfile::tempdir().unwrap());
    let node = Node::open(&lost).await;
    let started = node.start_at(77).await;
    node.stop().await;

    let former = [district().token_key, Hash::blake3(b"after one removal")];
    let node = Node::start(
        new.path().to_owned(),
        Settings::default(),
        under(b"after two", &former),
    )
    .await;
    assert_delivers(&node, &started).await;
    node.stop().await;

    let node = Node::start(
        other.path().to_owned(),
        Settings::default(),
        under(b"elsewhere", &[]),
    )
    .await;
    assert_eq!(
        node.get("attempt", &token_of(&started)).await.problem(401),
        "token-invalid"
    );
    assert!(
        import(&node, sealed(&started, &file(&started, three())))
            .await
            .is_err()
    );
    node.stop().await;
}

#[tokio::test]
async fn a_restored_centres_older_key_signs_nobody_out() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(
        directory.path().to_owned(),
        Settings::default(),
        under(b"newer", &[]),
    )
    .await;
    let started = node.start_at(77).await;
    let older = FeedEntry {
        revision: Revision(1),
        document: Document::District(district()),
    };
    node.feed.reconcile(vec![older], &[]).unwrap();
    assert_eq!(node.feed.catalogue().district, Some(district()));
    assert_delivers(&node, &started).await;
    node.stop().await;
    let after_restart = Feed::open(directory.path()).unwrap().catalogue();
    assert_eq!(after_restart.former_keys[0].key, Hash::blake3(b"newer"));
}

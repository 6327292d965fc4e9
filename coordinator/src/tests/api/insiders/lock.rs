//! An exam's lock: who may set it, which files each role gets, and what the nodes are told.

use protocol::{
    feed::Document,
    ids::{DistrictId, Revision},
    lock::seb::Settings,
};
use serde_json::json;

use super::board::{Board, PAPER, refused};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_exams_lock_reaches_the_nodes_and_each_district_gets_only_its_own_files() {
    let board = Board::running(PAPER, &[1, 101]).await;
    board
        .cluster
        .until(|state| state.has_site_keys().then_some(()))
        .await;
    let set = async |who: &str, needs_lock: bool| {
        board
            .post(who, "exams/tet", json!({ "needs_lock": needs_lock }))
            .await
    };
    let sent_since = |revision: Revision| {
        let feed = board.read(|state| state.feed(DistrictId(1), revision, 1_000));
        feed.into_iter().find_map(|entry| match entry.document {
            Document::Lock(lock) => Some(lock),
            _ => None,
        })
    };
    assert_eq!(board.get("asha", "exams/tet").await.unwrap()["needs_lock"], false);
    refused(board.get("asha", "exams/tet/seb").await, "does not need locked");
    assert_eq!(sent_since(Revision(0)), None);
    set("clerk", true).await.unwrap_err();

    assert_eq!(set("asha", true).await.unwrap()["needs_lock"], true);
    assert!(board.audit().contains("exam tet: locked computers only"));
    let lock = sent_since(Revision(0)).unwrap();
    assert!(lock.is_required);
    let files = board.get("asha", "exams/tet/seb").await.unwrap();
    let [mumbai, pune] = files.as_array().unwrap().as_slice() else {
        panic!("{files}")
    };
    let settings = Settings::new(&lock, mumbai["url"].as_str().unwrap());
    assert_eq!(mumbai["text"], export::seb::file(&settings));
    let reader = &board
        .get("clerk", "exams/tet/seb?screen_reader=true")
        .await
        .unwrap()[0];
    assert_eq!(reader["name"], "tet-mumbai-1-screen-reader.seb");
    assert_eq!(reader["text"], export::seb::file(&settings.with_screen_reader()));
    assert_ne!(mumbai["quit_password"], pune["quit_password"]);
    assert_eq!(
        board.get("clerk", "exams/tet/seb").await.unwrap(),
        json!([mumbai])
    );

    let before = board.read(state::State::revision);
    refused(set("asha", false).await, "takes two officers");
    assert_eq!(sent_since(before), None);
    board.approve().await;
    assert!(
        board
            .audit()
            .contains("exam tet: candidates may begin at any computer")
    );
    assert!(!sent_since(before).unwrap().is_required);
    set("asha", true).await.unwrap();
    // Taking the lock off and putting it on again replaces a leaked file and password.
    let renewed = &board.get("asha", "exams/tet/seb").await.unwrap()[0];
    assert_ne!(renewed["quit_password"], mumbai["quit_password"]);
    let lock = sent_since(before).unwrap();
    let settings = Settings::new(&lock, mumbai["url"].as_str().unwrap());
    assert_eq!(renewed["text"], export::seb::file(&settings));
    board.stop().await;
}

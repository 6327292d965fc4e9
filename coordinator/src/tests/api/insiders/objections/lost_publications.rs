//! A portal has a publication that the centre has lost.

use portal_format::wire::Status;
use serde_json::json;
use tokio::net::TcpListener;

use super::{
    super::board::{Board, PAPER, refused, tet},
    portal_versions::serve,
};

const PUBLISH: &str = "exams/tet/publications";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_number_that_a_portal_has_is_signed_again_only_under_a_note_that_says_so() {
    let board = Board::with_provisional_key(PAPER).await;
    let plain = json!({ "stage": "interim" });
    board.post("asha", PUBLISH, plain.clone()).await.unwrap();

    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let files = ["tet.2.portal", "old.codes.portal"].map(|name| (name.parse().unwrap(), 5));
    let status = Status {
        version: env!("CARGO_PKG_VERSION").into(),
        files: files.into(),
        ..Status::default()
    };
    let ask = async {
        board.post("ops", "portals", json!({ "url": url })).await.unwrap();
        board.get("ops", "portals").await.unwrap();
        refused(
            board.post("asha", PUBLISH, plain.clone()).await,
            "the number 2 is used",
        );
        assert_eq!(board.read(|state| state.lost_publication(tet())), None);
        board.approve_link(&url).await;
        let said = board.get("ops", "portals").await.unwrap().to_string();
        board.cluster.until(|state| state.lost_publication(tet())).await;
        said
    };
    let said = tokio::select! {
        said = ask => said,
        () = serve(listener, status) => panic!("the portal has stopped"),
    };
    assert!(
        said.contains("take that one back") && !said.contains("access codes"),
        "{said}"
    );

    // The portal is off from here on.
    let waiting = board.get("bala", "approvals").await.unwrap();
    let request = format!("approvals/{}", waiting[0]["id"].as_str().unwrap());
    let approved = board.send("bala", &format!("{request}/approve"), "").await;
    refused(approved, "the number 2 is used");
    board
        .post("bala", &format!("{request}/reject"), json!({ "reason": "Used" }))
        .await
        .unwrap();
    refused(
        board.post("asha", PUBLISH, plain).await,
        "Take that publication back",
    );

    let admitted = json!({ "stage": "interim", "note": "This replaces a lost publication." });
    board.agree("publications", admitted).await;
    refused(
        board
            .post("asha", &format!("{PUBLISH}/2/schedule"), json!({}))
            .await,
        "has another publication 2",
    );
    board.stop().await;
}

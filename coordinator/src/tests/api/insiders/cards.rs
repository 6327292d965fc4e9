//! Which file becomes whose photo on an admit card.

use serde_json::json;

use super::board::{Board, PAPER};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_photo_whose_name_could_mean_two_people_is_nobodys() {
    let board = Board::with_paper(PAPER).await;
    let entries = [(1, "2"), (2, "TET/7")].map(|(number, application)| {
        let patch = json!({ "name": "Teacher", "application": application, "preferences": [1] });
        json!({ "number": number, "access_code": protocol::roster::access_code(rand::random()), "patch": patch })
    });
    board
        .post("asha", "exams/tet/registrations", json!({ "entries": entries }))
        .await
        .unwrap();
    board.plan("asha", "1v1", "real", 600..720).await.unwrap();
    let people = [1, 2].map(|number| json!({ "number": number, "codes": [] }));
    let rows = board
        .post("asha", "cards/read", json!({ "people": people }))
        .await
        .unwrap();
    assert_eq!(
        rows[0]["photo_names"],
        json!(["1.candidate", "1", "2.application"])
    );
    assert_eq!(
        rows[1]["photo_names"],
        json!(["2.candidate", "tet_7.application", "tet_7"])
    );
    board.stop().await;
}

//! What a candidate gets when they ask for their data, and what the audit log keeps of it.

use super::{
    super::board::{PAPER, refused},
    *,
};

const EXPORT: &str = "candidates/2/export";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_export_has_one_persons_whole_exam_and_no_answers_before_the_closing() {
    let board = Board::running(PAPER, &[1, 2]).await;
    board.sit(1, 1, WRONG).await;
    board.sit(1, 2, RIGHT).await;
    let patch = json!({ "category": "Nomadic", "disability": true, "gender": "woman", "needs": ["scribe"], "extra_permille": 333, "roll": "R2" });
    board
        .post("asha", "candidates/2/registrations", json!({ "patch": patch }))
        .await
        .unwrap();
    refused(board.get("clerk", EXPORT).await, "403");
    refused(board.get("asha", "candidates/3/export").await, "404");

    let open = board.get("auditor", EXPORT).await.unwrap();
    assert_eq!(open["record"]["exams"][0]["answered"], 3);
    assert_eq!(open["sittings"][0]["attempt"], Value::Null);
    assert!(open["left_out"][0].as_str().unwrap().contains("sealed"));
    assert!(open["exams"][0]["differences"].to_string().contains("Nomadic"));
    let changes = &open["audit"]
        .as_array()
        .unwrap()
        .iter()
        .find(|one| one["operation"] == "correct registration")
        .unwrap()["changes"];
    assert_eq!(
        column(changes, "new"),
        json!(["changed", "changed", "changed", "changed", "changed", "R2"])
    );

    board.close().await;
    board.show(1, "provisional").await;
    board
        .import([1, 2].map(|id| board.sealed(id, &[objection(1, "en")])).into())
        .await;
    board
        .agree("rules", json!({ "pass": "60%", "rounding": "exact" }))
        .await;
    board.show(2, "final").await;
    board
        .agree(
            "orders",
            json!({ "kind": "withhold", "candidates": [1, 2], "reason": "Documents" }),
        )
        .await;
    let file = board.cluster.path("2.json");
    assert_eq!(
        board
            .cluster
            .ctl(&["candidate", "export", "2", "--out", file.to_str().unwrap()])
            .await,
        0
    );
    let text = std::fs::read_to_string(file).unwrap();
    let data: Value = serde_json::from_str(&text).unwrap();
    let exam = &data["exams"][0];
    assert_eq!(
        column(&data["sittings"][0]["attempt"]["responses"], "item"),
        json!([1, 2, 3])
    );
    assert_eq!(exam["sheets"][0]["identity"]["name"], "Teacher 2");
    assert_eq!(
        column(&exam["publications"][0]["objections"], "candidate"),
        json!([2])
    );
    assert_eq!(exam["publications"][1]["result"]["result"]["status"], "qualified");
    assert_eq!(exam["result"]["result"]["status"], "withheld");
    assert_eq!(column(&exam["orders"], "reason"), json!(["Documents"]));
    assert!(column(&data["audit"], "by").to_string().contains("user auditor"));
    assert!(!text.contains("Teacher 1") && !board.audit().contains("Nomadic"));
    board.stop().await;
}

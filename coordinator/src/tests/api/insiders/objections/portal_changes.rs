//! What one person does to the portals is an alarm until somebody else has seen it.

use super::{
    super::board::{PAPER, refused},
    *,
};

impl Board {
    /// Checks that these irregularities of `who` are the only alarms of their kind, and has the second officer mark them as seen.
    async fn see_irregularities(&self, who: &str, expected: &[&str]) {
        let mut rows = self.get("bala", "incidents").await.unwrap();
        rows.as_array_mut().unwrap().retain(|row| row["seen"] == false);
        let texts = column(&rows, "what");
        assert_eq!(texts.as_array().unwrap().len(), expected.len(), "{texts}");
        for words in expected {
            assert!(
                texts.to_string().contains(&format!("{who} alone {words}")),
                "{texts}"
            );
        }
        if !expected.is_empty() {
            assert_eq!(rows[0]["details"]["severity"], "warning");
            let ids = json!({ "ids": column(&rows, "id") });
            for own in [who, "ops"] {
                refused(
                    self.post(own, "incidents/seen", ids.clone()).await,
                    "somebody else",
                );
            }
            self.post("bala", "incidents/seen", ids).await.unwrap();
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nobody_cuts_a_portal_off_or_redirects_objections_unseen() {
    let board = Board::with_paper(PAPER).await;
    // The centre calls a portal that is online, so this one has a port of the test's own.
    let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let (own, other) = (
        format!("http://{}", silent.local_addr().unwrap()),
        "https://other.example",
    );
    let offline = |url: &str| json!({ "url": url, "is_offline": true });
    let objections = |takes: bool| json!({ "url": other, "is_offline": true, "takes_objections": takes });
    let steps: [(&str, Value, &[&str]); 10] = [
        ("portals", json!({ "url": own }), &[]),
        ("portals", offline(other), &[]),
        ("portals", offline(&own), &["marked the portal http://127.0.0.1"]),
        ("portals", offline(&own), &[]),
        (
            "portals",
            objections(true),
            &["sent all objections to https://other.example"],
        ),
        ("portals", objections(false), &["left no portal"]),
        (
            "portals",
            json!({ "url": other, "is_offline": true, "ca_certificate": "CA" }),
            &["changed the CA"],
        ),
        ("portals/remove", json!({ "url": own }), &["removed the portal"]),
        ("portals/remove", json!({ "url": other }), &["removed the portal"]),
        ("portals", offline(other), &["sent all objections"]),
    ];
    for (path, body, expected) in steps {
        board.post("ops", path, body).await.unwrap();
        board.see_irregularities("ops", expected).await;
    }
    drop(silent);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_correction_that_is_put_off_is_an_irregularity_and_a_first_result_is_not() {
    let board = Board::with_provisional_key(PAPER).await;
    let schedule = async |number: u32, hours: i64, expected: &[&str]| {
        let path = format!("exams/tet/publications/{number}/schedule");
        board
            .post_foretold("asha", &path, json!({ "live_at": Board::now() + hours * HOUR }))
            .await
            .unwrap();
        board.see_irregularities("asha", expected).await;
    };
    board
        .agree("rules", json!({ "pass": "60%", "rounding": "exact" }))
        .await;
    board.agree("publications", json!({ "stage": "final" })).await;
    schedule(2, 48, &[]).await;
    board
        .agree(
            "orders",
            json!({ "kind": "disqualify", "candidates": [1], "reason": "x" }),
        )
        .await;
    board
        .agree("publications", json!({ "stage": "correction", "note": "x" }))
        .await;
    schedule(3, 23, &[]).await;
    schedule(3, 25, &["put off the revised result of exam tet (publication 3)"]).await;
    schedule(3, 0, &[]).await;
    board.stop().await;
}

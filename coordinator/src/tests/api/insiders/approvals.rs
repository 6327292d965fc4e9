//! Every act names its kind and its exam, and the second officer reads the preview that the first one read.

use std::net::{SocketAddr, TcpListener};

use serde_json::{Value, json};

use super::board::{Board, ESSAY, PAPER, RIGHT, WRONG};
use crate::harness::Cluster;

/// Compares the first officer's preview with that of the only request, which the second officer then approves.
async fn approve_the_same(board: &Board, first: Value, decided: &Value, (kind, field): (&str, &str)) {
    let path = format!("approvals/{}", decided["request"].as_str().unwrap());
    let mut request = board.get("bala", &path).await.unwrap();
    let listed = board.get("bala", "approvals").await.unwrap();
    assert_eq!(
        [&decided["kind"], &listed[0]["kind"], &request["kind"]],
        [kind; 3]
    );
    assert_eq!(listed[0]["exam"], "tet");
    assert_eq!(
        request["needs_code"] == true,
        ["closing", "publication"].contains(&kind)
    );
    if kind == "publication" {
        // Only the first approval makes the root.
        assert!(request[field]["root"].take().is_string());
    }
    assert_eq!(request[field], first, "{kind}");
    board.approve().await;
}

/// Takes an act through both approvals, and returns its preview.
async fn previewed(board: &Board, path: &str, body: impl ToString, names: (&str, &str)) -> Value {
    let body = body.to_string();
    let first = board
        .send("asha", &format!("{path}/preview"), &body)
        .await
        .unwrap();
    let reply = board.send("asha", path, &body).await.unwrap();
    approve_the_same(board, first.clone(), reply.get("waits").unwrap_or(&reply), names).await;
    first
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn both_officers_get_one_preview_from_the_exam_day_to_the_publication() {
    let board = Board::running(PAPER, &[1, 2]).await;
    let more = json!({ "change": { "kind": "more-time", "seconds": 600 }, "districts": ["mumbai"], "reason": "A power cut" });
    previewed(&board, "sittings/1/changes", more, ("change", "preview")).await;
    board.sit(1, 1, RIGHT).await;
    board.sit(1, 2, WRONG).await;
    board.answer_late(1, 2, RIGHT).await;

    let first = board.get("asha", "exams/tet/closing").await.unwrap();
    assert_eq!(first["is_closed"], false);
    let decided = board.post("asha", "exams/tet/closing", json!({})).await.unwrap();
    approve_the_same(&board, first, &decided, ("closing", "closing")).await;
    board.signed().await;
    let again = board.get("asha", "exams/tet/closing").await.unwrap();
    assert_eq!(again["is_closed"], true);

    let late = json!({ "admit": { "late-answers": [2] }, "reason": "A slow network" });
    previewed(&board, "exams/tet/exceptions", late, ("exception", "exception")).await;
    board.signed().await;
    let rules = json!({ "pass": "60%", "rounding": "exact" });
    previewed(&board, "exams/tet/rules", rules, ("rules", "rules")).await;
    let order = json!({ "kind": "withhold", "candidates": [2], "reason": "Documents" });
    previewed(&board, "exams/tet/orders", order, ("order", "order")).await;
    let stage = json!({ "stage": "final" });
    previewed(
        &board,
        "exams/tet/publications",
        stage,
        ("publication", "publication"),
    )
    .await;
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_second_officer_reads_that_a_key_correction_scales_the_markers_marks() {
    let board = Board::running(ESSAY, &[1]).await;
    board.write_essay(1).await;
    board.close().await;
    let preview = previewed(
        &board,
        "papers/1v1/key",
        "item,marks\n1,20\n",
        ("key-correction", "key"),
    )
    .await;
    assert!(preview.to_string().contains("10 of 10 becomes 20 of 20"));
    board.stop().await;
}

/// Gets a page of the console, or posts a form that has fields.
async fn console(
    (board, address): (&Board, SocketAddr),
    who: &str,
    path: &str,
    fields: &[(&str, &str)],
) -> String {
    let (http, url) = (board.cluster.http(), format!("http://{address}{path}"));
    let request = if fields.is_empty() {
        http.get(url)
    } else {
        let part = |(name, value): &(&str, &str)| {
            format!("--cut\r\nContent-Disposition: form-data; name=\"{name}\"\r\n\r\n{value}\r\n")
        };
        http.post(url)
            .header("Pariksha-Console", "form")
            .header("Origin", format!("http://{address}"))
            .header("Content-Type", "multipart/form-data; boundary=cut")
            .body(fields.iter().map(part).collect::<String>() + "--cut--\r\n")
    };
    let cookie = format!("pariksha-{}={}", address.port(), board.tokens[who]);
    let response = request.header("Cookie", cookie).send().await.unwrap();
    let (status, html) = (response.status(), response.text().await.unwrap());
    assert!(status.is_success(), "{path}: {html}");
    html
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_console_shows_the_second_officer_the_html_that_the_first_confirmed() {
    let address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let cluster = Cluster::start_with(&[], |settings| {
        settings.console.plain_address = address.to_string();
    });
    let board = Board::on(cluster.await, PAPER).await;
    board.enrol(&[1]).await;
    board.plan("asha", "1v1", "real", -1..120).await.unwrap();
    board.release("1v1").await;
    board.sit(1, 1, RIGHT).await;
    board.close().await;
    let at = (&board, address);
    let mut fields = vec![("kind", "withhold"), ("candidates", "1"), ("reason", "Documents")];
    let first = console(at, "asha", "/exams/tet/orders", &fields).await;
    let (preview, button) = first.rsplit_once("<p class=\"row\">").unwrap();
    assert!(
        preview.contains("Teacher 1") && button.contains("confirmed"),
        "{first}"
    );
    assert_eq!(board.get("bala", "approvals").await, Ok(json!([])));

    fields.push(("confirmed", "true"));
    console(at, "asha", "/exams/tet/orders", &fields).await;
    let listed = board.get("bala", "approvals").await.unwrap();
    let path = format!("/requests/{}", listed[0]["id"].as_str().unwrap());
    let second = console(at, "bala", &path, &[]).await;
    assert!(second.contains(preview.trim()), "{second}");
    board.stop().await;
}

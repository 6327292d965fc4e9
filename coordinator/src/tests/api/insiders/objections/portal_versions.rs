//! Officers hear of a portal that runs another version before they rely on it.

use portal_format::wire::Status;
use serde_json::json;
use tokio::{
    io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader},
    net::TcpListener,
};

use super::super::board::{Board, PAPER};

/// Answers every request with this status of a portal.
pub(super) async fn serve(listener: TcpListener, status: Status) {
    while let Ok((mut stream, _)) = listener.accept().await {
        let mut lines = BufReader::new(&mut stream).lines();
        while matches!(lines.next_line().await, Ok(Some(line)) if !line.is_empty()) {}
        let body = json!(status).to_string();
        let reply = format!(
            "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{body}",
            body.len()
        );
        // The centre may have given the request up.
        let _ = stream.write_all(reply.as_bytes()).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_preview_and_the_schedule_name_a_portal_of_another_version() {
    for (version, is_named) in [("0.8.0", true), (env!("CARGO_PKG_VERSION"), false)] {
        let board = Board::with_provisional_key(PAPER).await;
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let officers = async {
            board.post("ops", "portals", json!({ "url": url })).await.unwrap();
            board.get("ops", "portals").await.unwrap();
            for (path, body) in [
                ("preview", json!({ "stage": "interim" })),
                ("1/schedule", json!({})),
            ] {
                let reply = board
                    .post("asha", &format!("exams/tet/publications/{path}"), body)
                    .await
                    .unwrap()
                    .to_string();
                assert_eq!(
                    reply.contains(&format!("the portal {url} has version")),
                    is_named,
                    "{reply}"
                );
            }
        };
        let status = Status {
            version: version.into(),
            ..Status::default()
        };
        tokio::select! {
            () = officers => {}
            () = serve(listener, status) => panic!("the portal has stopped"),
        }
        board.stop().await;
    }
}

//! A programme with a console, and with nodes whose lines can be cut.

use std::time::Duration;

use cluster::sessions::LinkOpen;
use protocol::{
    checkpoint::{Checkpoint, SignedCheckpoint},
    exam::ExamId,
    ids::SittingId,
    response::Response,
    time::Instant,
    wire::centre::{Counts, Report},
};
use serde_json::{Value, json};
use state::{Command, SubjectCommand, deliveries::DeliveryCommand};

use super::{Board, FLN, MEERA, PAPER, ROUND, answered, submitted};
use crate::harness::Cluster;

/// A programme on a cluster with a console.
pub(in super::super) struct Stage {
    pub(in super::super) board: Board,
    console_port: u16,
}

impl Stage {
    pub(in super::super) async fn set() -> Self {
        let free = std::net::TcpListener::bind("127.0.0.1:0")
            .unwrap()
            .local_addr()
            .unwrap();
        let cluster = Cluster::start_with(&[], |settings| settings.console.plain_address = free.to_string());
        let mut board = Board::on(cluster.await, PAPER).await;
        board.add_programme(FLN, MEERA).await;
        Self {
            board,
            console_port: free.port(),
        }
    }

    pub(in super::super) async fn import(&self, list: &str) {
        let imported = self
            .board
            .send(MEERA, "programmes/fln/list?confirmed=true", list)
            .await;
        imported.unwrap();
    }

    /// Plans a round whose slot `Morning` opens now, and waits for its tests.
    pub(in super::super) async fn plan(&self, questions: &str) {
        let slots = [("Morning", "now"), ("Afternoon", "+2h"), ("Evening", "+4h")];
        let slots = slots.map(|(name, time)| json!({ "name": name, "time": time }));
        let round = json!({ "title": "Reading", "slots": slots, "minutes": 30 });
        let (path, body) = (
            "programmes/fln/rounds-from-file?confirmed=true",
            format!("{round}\n{questions}"),
        );
        self.board.send(MEERA, path, &body).await.unwrap();
        self.until(|round| round["planning"].is_null()).await;
    }

    pub(super) async fn until(&self, is_reached: impl Fn(&Value) -> bool) -> Value {
        let mut round = Value::Null;
        for _ in 0..if fixtures::is_full() { 20_000 } else { 600 } {
            round = self.board.get(MEERA, ROUND).await.unwrap();
            if is_reached(&round) {
                return round;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        panic!("the round stays at {round}");
    }

    /// Connects the node of Mumbai (0) or Pune (1), until the result is dropped.
    pub(super) fn connect(&self, node: usize) -> LinkOpen {
        let (log, head, _) = self.board.logs.lock().unwrap()[node];
        // It stays heard, however long the test takes.
        let at = Instant(Board::now() + 3_600_000);
        let report = Report {
            checkpoint: SignedCheckpoint {
                checkpoint: Checkpoint { log, head, at },
                signature: Vec::new(),
            },
            lag_ms: 0,
            asked_ms: 0,
            counts: Counts::default(),
            version: env!("CARGO_PKG_VERSION").into(),
        };
        let sessions = self.board.cluster.running.gateway().book();
        sessions.reported(log.node, &report, at);
        sessions.opened(log.node, at)
    }

    /// Has a test's person at `index` begin at a node, and hand in an essay if `hands_in`.
    pub(super) async fn sit(&self, (node, test): (usize, &Value), index: usize, hands_in: bool) {
        let (exam, sitting) = (ExamId::of(test["test"].as_str().unwrap()), sitting_of(test));
        let person = self.board.read(|state| state.candidates_in(exam, None)[index].0);
        let mut events = vec![
            self.board.started(sitting),
            answered(1, 1, Response::Text("Read.".into()), false),
        ];
        events.extend(hands_in.then(submitted));
        self.board.record(node, (sitting, person), events).await;
    }

    /// Mumbai's node reports that the centre has all that it will record of a test.
    pub(super) async fn confirm(&self, test: &Value) {
        let node = self.board.logs.lock().unwrap()[0].0.node;
        let until = Instant(Board::now() + 24 * 3_600_000);
        let confirm = DeliveryCommand::Confirm(SittingId(sitting_of(test)), vec![(node, until)]);
        self.board
            .propose(Command::Subject(SubjectCommand::Deliveries(confirm)))
            .await;
    }

    /// Fetches a page of the console, which must have `words`.
    pub(in super::super) async fn page(&self, (who, path): (&str, &str), name: &str, words: &str) -> String {
        let (port, session) = (self.console_port, &self.board.tokens[who]);
        let request = self
            .board
            .cluster
            .http()
            .get(format!("http://127.0.0.1:{port}/{path}"));
        let response = request
            .header("Cookie", format!("pariksha-{port}={session}"))
            .send()
            .await
            .unwrap();
        let (status, html) = (response.status(), response.text().await.unwrap());
        if let Some(folder) = std::env::var_os("PARIKSHA_CONSOLE_SCREENS") {
            std::fs::write(std::path::Path::new(&folder).join(format!("{name}.html")), &html).unwrap();
        }
        assert!(
            status.is_success() && html.contains(words),
            "{name}: {status} {html}"
        );
        html
    }
}

pub(super) fn sitting_of(test: &Value) -> u32 {
    test["sitting"].as_u64().unwrap() as u32
}

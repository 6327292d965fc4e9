//! An exam whose provisional key takes objections. They come as on a stick, so no portal runs.

mod help_desk;
mod lists;
mod lost_publications;
mod own_sheets;
mod personal_data;
mod portal_changes;
mod portal_files;
mod portal_versions;
mod remedies;

use cluster::keys::cluster_key::ClusterKey;
use exams::portal::{Ground, Objection, Question};
use portal_format::{
    RecordKey,
    wire::{Page, SealedList},
};
use protocol::{
    ids::{CandidateId, ItemNo, OptionId},
    response::Response,
    time::Instant,
};
use serde_json::{Value, json};

use super::board::{Board, RIGHT, Reply, WRONG};

const FIRST: &str = "exams/tet/objections/1";
const HOUR: i64 = 3_600_000;

/// To a question of paper `1v1` in publication 1, with option 1 as right.
fn objection(item: u16, medium: &str) -> Objection {
    Objection {
        publication: 1,
        question: Some(Question {
            paper: "1v1".into(),
            item: ItemNo(item),
        }),
        medium: medium.into(),
        ground: Ground::WrongKey,
        proposed: Some(Response::Choice(OptionId(1))),
        text: "PRIVATE <b>words</b>".into(),
        evidence: None,
        at: Instant(10),
        is_withdrawn: false,
    }
}

fn column(rows: &Value, name: &str) -> Value {
    rows.as_array()
        .unwrap()
        .iter()
        .map(|row| row[name].clone())
        .collect()
}

impl Board {
    /// Candidate 1 answered rightly and 2 wrongly. The provisional key is live, and takes objections.
    async fn with_provisional_key(paper: &str) -> Self {
        let board = Self::running(paper, &[1, 2]).await;
        board.sit(1, 1, RIGHT).await;
        board.sit(1, 2, WRONG).await;
        board.close().await;
        board.show(1, "provisional").await;
        board
    }

    pub(super) async fn agree(&self, path: &str, body: Value) {
        self.post("asha", &format!("exams/tet/{path}"), body)
            .await
            .unwrap();
        self.approve().await;
    }

    /// Publishes, and makes that live with an hour for objections.
    async fn show(&self, number: u32, stage: &str) {
        self.agree("publications", json!({ "stage": stage, "note": "A note" }))
            .await;
        let timing = json!({ "objections_until": Self::now() + HOUR });
        self.post(
            "asha",
            &format!("exams/tet/publications/{number}/schedule"),
            timing,
        )
        .await
        .unwrap();
    }

    fn record_key(&self, exam: &str, id: u32) -> RecordKey {
        let key = ClusterKey::read(&self.cluster.path("cluster.key")).unwrap();
        key.portal_key().record_key(exam, CandidateId(id))
    }

    fn sealed(&self, id: u32, all: &[Objection]) -> SealedList {
        SealedList::new(
            CandidateId(id),
            &self.record_key("tet", id).seal_objections(all).unwrap(),
        )
    }

    async fn import(&self, lists: Vec<SealedList>) -> Value {
        self.post("asha", "exams/tet/objections", json!(Page { lists }))
            .await
            .unwrap()
    }

    async fn questions(&self) -> Value {
        self.get("setter", &format!("{FIRST}/questions")).await.unwrap()
    }

    async fn rule_on(&self, item: u16, remedy: Value, mediums: &[&str]) -> Reply {
        let answer = json!({ "text": "PRIVATE answer\r\n", "remedy": remedy, "mediums": mediums });
        self.post("setter", &format!("{FIRST}/questions/1v1/{item}"), answer)
            .await
    }

    /// How many objections a publication has, and how many of them have no answer.
    async fn counts(&self, number: usize) -> [u64; 2] {
        let rows = self.get("setter", "exams/tet/schedule").await.unwrap();
        ["objections", "unanswered"].map(|name| rows[number - 1][name].as_u64().unwrap())
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_exams_next_step_is_to_await_objections_and_to_answer_them() {
    let board = Board::with_provisional_key(super::board::PAPER).await;
    board
        .agree("rules", json!({ "pass": "60%", "rounding": "exact" }))
        .await;
    let next = async || board.get("asha", "exams/tet/result-progress").await.unwrap()["step"].clone();
    assert_eq!(next().await, "await-objections");
    board.import(vec![board.sealed(2, &[objection(1, "")])]).await;
    assert_eq!(next().await, "answer");
    board.stop().await;
}

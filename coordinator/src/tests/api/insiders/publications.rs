//! From a closed exam to its published result, and what one officer cannot do on the way.

use protocol::{
    epoch::Epoch,
    ids::{DeviceTag, ItemNo, OptionId, ResponseSeq},
    record::Event,
    response::Response,
};
use results::{
    publication::{SignedFiles, names},
    verify::{self, AuditSet, EditionFiles, Evidence, Report},
};
use serde_json::{Value, json};

use super::board::{Board, ESSAY, PAPER, RIGHT, WRONG, refused};

const TWO_RIGHT: [u8; 3] = [3, 1, 1];

impl Board {
    /// One officer asks, which changes no result, and the other approves.
    pub(super) async fn both(&self, path: &str, body: Value) {
        let before = self.statuses().await;
        self.post("asha", &format!("exams/tet/{path}"), body)
            .await
            .unwrap();
        assert_eq!(self.statuses().await, before);
        self.approve().await;
    }

    async fn order(&self, kind: &str, candidates: &[u32]) {
        self.both(
            "orders",
            json!({ "kind": kind, "candidates": candidates, "reason": "Documents" }),
        )
        .await;
    }

    /// `number total/max needed status rank` of each row.
    pub(super) async fn statuses(&self) -> Vec<String> {
        let csv = self.text("exams/tet/results").await;
        let row = |line: &str| {
            let cells: Vec<_> = line.split(',').collect();
            format!(
                "{} {}/{} {} {} {}",
                cells[0], cells[3], cells[4], cells[5], cells[6], cells[7]
            )
        };
        csv.lines().skip(1).map(row).collect()
    }

    pub(super) async fn audit_set(&self, number: u32) -> AuditSet {
        self.audit_set_of("tet", number).await
    }

    pub(super) async fn audit_set_of(&self, exam: &str, number: u32) -> AuditSet {
        let file = async |name| {
            self.text(&format!("exams/{exam}/publications/{number}/files/{name}"))
                .await
        };
        let listed = self
            .get("auditor", &format!("exams/{exam}/publications"))
            .await
            .unwrap();
        let mut editions = Vec::new();
        for edition in 1..=listed[number as usize - 1]["editions"].as_u64().unwrap() {
            editions.push(EditionFiles {
                differences: Some(
                    self.text(&format!("exams/{exam}/editions/{edition}/differences"))
                        .await
                        .into(),
                ),
                proof: self.text(&format!("exams/{exam}/editions/{edition}/proof")).await,
                sheets: Some(
                    self.text(&format!("exams/{exam}/editions/{edition}/sheets"))
                        .await
                        .into(),
                ),
            });
        }
        AuditSet {
            files: SignedFiles {
                proof: file(names::PROOF).await,
                decisions: file(names::DECISIONS).await,
                keys: file(names::KEYS).await,
                marks: file(names::MARKS).await,
            },
            results: file(names::RESULTS).await.into(),
            editions,
        }
    }

    /// Against the closing and the publication before it.
    pub(super) async fn verified(&self, number: u32) -> Report {
        let set = self.audit_set(number).await;
        let evidence = Evidence {
            closing: vec![set.editions[0].clone()],
            previous: if number > 1 {
                Some(self.audit_set(number - 1).await.files)
            } else {
                None
            },
            observers: Vec::new(),
        };
        let report = verify::audit_set(&set, &evidence).unwrap();
        assert_eq!(report.faults, []);
        let own = self
            .text(&format!("exams/tet/publications/{number}/candidates/1"))
            .await;
        assert_eq!(verify::candidate_file(&own, &evidence).unwrap().faults, []);
        report
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_registration_has_one_status_and_each_publication_continues_the_last() {
    let board = Board::over(PAPER, &[1, 2, 3, 4, 5, 101]).await;
    for (id, given) in [(1, TWO_RIGHT), (2, RIGHT), (3, WRONG), (4, RIGHT)] {
        board.sit(1, id, given).await;
    }
    let removal = json!({ "reason": "An impersonator" });
    board
        .post("asha", "candidates/4/remove?exam=tet", removal)
        .await
        .unwrap();
    refused(
        board.get("asha", "exams/tet/results").await,
        "until two officers have closed it",
    );
    board.close().await;
    board
        .both("publications", json!({ "stage": "provisional" }))
        .await;
    refused(
        board.get("asha", "exams/tet/results?publication=1").await,
        "declares no results",
    );

    board
        .both("rules", json!({ "pass": "60%", "rounding": "exact" }))
        .await;
    let cancel = json!({ "change": { "kind": "cancel" }, "districts": ["pune"], "reason": "Flood" });
    board.post("asha", "sittings/1/changes", cancel).await.unwrap();
    board.approve().await;
    board.order("withhold", &[2]).await;
    let interim = [
        "1 2/3 1.8 qualified 2",
        "2 /  withheld ",
        "3 0/3 1.8 not-qualified 3",
        "4 /  disqualified ",
        "5 /  absent ",
        "101 /  cancelled ",
    ];
    assert_eq!(board.statuses().await, interim);
    refused(
        board
            .post(
                "asha",
                "exams/tet/publications",
                json!({ "stage": "correction", "note": "x" }),
            )
            .await,
        "only a final",
    );
    board.both("publications", json!({ "stage": "interim" })).await;
    refused(
        board
            .post("asha", "exams/tet/publications", json!({ "stage": "interim" }))
            .await,
        "nothing has changed",
    );
    after_the_interim_result(&board).await;
    board.stop().await;
}

async fn after_the_interim_result(board: &Board) {
    let declared = board.text("exams/tet/results").await;

    let typo = json!({ "kind": "reinstate", "candidates": [2, 3], "reason": "x" });
    refused(board.post("asha", "exams/tet/orders", typo).await, "candidate 3");
    board.order("reinstate", &[2]).await;
    let effects = board
        .send("asha", "papers/1v1/key/preview", "item,key\n1,A\n")
        .await
        .unwrap();
    assert_eq!(effects["sittings"][0]["no_longer_qualified"], 1);
    board
        .send("asha", "papers/1v1/key", "item,key\n1,A\n")
        .await
        .unwrap();
    board.approve().await;
    board
        .except(json!({ "details": [{ "candidate": 3, "category": "ST" }] }))
        .await
        .unwrap();
    let preview = board
        .post(
            "asha",
            "exams/tet/publications/preview",
            json!({ "stage": "final" }),
        )
        .await
        .unwrap();
    let difference = &preview["difference"];
    assert_eq!(
        [&difference["now_qualified"], &difference["no_longer_qualified"]],
        [1, 1]
    );
    assert_eq!(preview["changes"].as_array().unwrap().len(), 3, "{preview}");
    board.both("publications", json!({ "stage": "final" })).await;

    assert_eq!(board.text("exams/tet/results?publication=2").await, declared);
    let explained = board.get("auditor", "exams/tet/results/1").await.unwrap();
    assert!(
        explained["questions"][0]["notes"][0]
            .as_str()
            .unwrap()
            .contains("Before: "),
        "{explained}"
    );
    assert!(explained["steps"].to_string().contains("60% of 3"), "{explained}");
    for number in 1..=3 {
        board.verified(number).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_second_officer_approves_only_the_root_that_the_exam_still_gives() {
    let board = Board::closed(&[(1, RIGHT), (2, WRONG)]).await;
    let publish = async |who| {
        board
            .post(who, "exams/tet/publications", json!({ "stage": "final" }))
            .await
    };
    refused(publish("ops").await, "officer");
    let request = publish("asha").await.unwrap()["request"]
        .as_str()
        .unwrap()
        .to_owned();
    publish("asha").await.unwrap_err();
    refused(
        board
            .get("asha", "exams/tet/publications/1/files/publication.tlog-proof")
            .await,
        "no publication 1",
    );

    let order = json!({ "kind": "disqualify", "candidates": [1], "reason": "Copying" });
    for who in ["asha", "bala"] {
        board.post(who, "exams/tet/orders", order.clone()).await.unwrap();
    }
    let shown = board.get("bala", &format!("approvals/{request}")).await.unwrap();
    assert!(
        shown["publication"]["summary"]["blockers"]
            .to_string()
            .contains("have changed")
    );
    refused(
        board
            .send("bala", &format!("approvals/{request}/approve"), "")
            .await,
        "have changed",
    );

    assert_eq!(
        publish("bala").await.unwrap()["done"],
        false,
        "it is another root"
    );
    assert_eq!(publish("asha").await.unwrap()["done"], true);
    assert!(board.verified(1).await.listed[0].contains("disqualification of candidate 1"));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_essay_blocks_the_result_until_it_is_marked_and_a_later_mark_is_listed() {
    let board = Board::over(ESSAY, &[1]).await;
    board.write_essay(1).await;
    board.close().await;
    board.mark("meena", "meena", 4).await.unwrap();
    assert_eq!(board.statuses().await, ["1 0/10  pending 1"]);
    refused(
        board
            .post("asha", "exams/tet/publications", json!({ "stage": "final" }))
            .await,
        "wait for a person",
    );
    board.mark("nitin", "nitin", 4).await.unwrap();
    board.both("publications", json!({ "stage": "final" })).await;

    board
        .send("asha", "papers/1v1/key", "item,marks\n1,5\n")
        .await
        .unwrap();
    board.approve().await;
    assert_eq!(board.statuses().await, ["1 2/5  scored 1"]);
    refused(
        board
            .post("asha", "exams/tet/publications", json!({ "stage": "correction" }))
            .await,
        "needs a note",
    );
    board
        .both(
            "publications",
            json!({ "stage": "correction", "note": "The essay is worth 5" }),
        )
        .await;
    assert!(
        board
            .verified(2)
            .await
            .listed
            .join("\n")
            .contains("had 4 marks, and has 2 marks")
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_devices_block_the_result_until_officers_have_decided_by_one_rule() {
    let board = Board::over(PAPER, &[1]).await;
    board.begin(0, 1, 1, WRONG).await;
    let other = |(item, option): (u16, u8)| Event::Answered {
        item: ItemNo(item),
        epoch: Epoch::first(DeviceTag(10)),
        seq: ResponseSeq(item.into()),
        response: Some(Response::Choice(OptionId(option))),
        marked: false,
        late: false,
    };
    board
        .record(1, (1, 1), [(1, RIGHT[0]), (2, RIGHT[1])].map(other).into())
        .await;
    board.close().await;
    assert_eq!(board.statuses().await, ["1 0/3  pending 1"]);
    let review = board.get("asha", "sittings/1/review").await.unwrap();
    let decide = async |item: usize, option: u8| {
        let mut answers = review[item - 1]["answers"].as_array().unwrap().iter();
        let id = &answers.find(|one| one["response"]["choice"] == option).unwrap()["id"];
        let decision = json!({ "candidate": 1, "item": item, "reason": "Her own device", "answer": id });
        refused(
            board.post("asha", "sittings/1/review", decision).await,
            "awaits-approval",
        );
        board.approve().await;
    };
    decide(1, RIGHT[0]).await;
    decide(2, WRONG[1]).await;
    assert_eq!(board.statuses().await, ["1 1/3  scored 1"]);
    refused(
        board
            .post("asha", "exams/tet/publications", json!({ "stage": "interim" }))
            .await,
        "by no single rule",
    );
    decide(2, RIGHT[1]).await;
    board.both("publications", json!({ "stage": "interim" })).await;
    board.verified(1).await;
    board.stop().await;
}

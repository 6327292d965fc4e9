//! A restore loses a candidate's change, they hand in the older answer, and the old exam server's log is imported.

use protocol::{
    digest,
    epoch::Epoch,
    frame::Frame,
    ids::{AttemptKey, CandidateId, DeviceTag, ItemNo, OptionId, ResponseSeq, SittingId},
    receipt::Receipt,
    receipt_text::ReceiptForm,
    record::{Event, HandedInAnswer, HandedInPart, Submission, SubmittedBy},
    response::Response,
    time::Instant,
    watermark::Watermark,
};
use serde_json::{Value, json};

use super::{
    board::{Board, PAPER, RIGHT, WRONG, refused},
    hall::answered,
};

/// The index of the new exam server among the board's logs.
const NEW: usize = 2;

/// Returns the board, the frame that only the old disk has, and the receipt from the new exam server.
async fn after_a_restore() -> (Board, Frame, Value) {
    let mut board = Board::over(PAPER, &[1]).await;
    board.begin(0, 1, 1, WRONG).await;
    let change = answered(1, 4, Response::Choice(OptionId(RIGHT[0])), false);
    let lost = board.frame(0, (1, 1), vec![change]).await;

    let token = board.cluster.node_token("mumbai-2", "mumbai").await;
    let node = board.cluster.join_node(&token).await.unwrap();
    board
        .logs
        .get_mut()
        .unwrap()
        .push((node.log, Watermark::default(), 0));
    let epoch = Epoch::first(DeviceTag(9));
    let responses = WRONG.map(|option| Response::Choice(OptionId(option)));
    let digest = digest::of_responses((1..).map(ItemNo).zip(&responses));
    let answers = (1..).zip(responses).map(|(item, response)| HandedInAnswer {
        item: ItemNo(item),
        epoch,
        seq: ResponseSeq(item.into()),
        response: Some(response),
        marked: false,
        late: false,
    });
    let (id, at, by) = ([7; 16], Instant(Board::now()), SubmittedBy::Candidate);
    let events = vec![
        Event::Moved {
            epoch: epoch.moved_to(DeviceTag(8)),
        },
        Event::HandedIn(HandedInPart {
            submission: id,
            digest,
            at,
            heard: vec![(epoch.device, ResponseSeq(3))],
            answers: answers.collect(),
        }),
        Event::Submitted(Submission {
            id,
            by,
            digest,
            answered: 3,
        }),
    ];
    board.record(NEW, (1, 1), events).await;
    let (log, checkpoint, _) = board.logs.get_mut().unwrap()[NEW];
    let receipt = Receipt {
        attempt: AttemptKey {
            sitting: SittingId(1),
            candidate: CandidateId(1),
        },
        paper: "1v1".parse().unwrap(),
        digest,
        answered: 3,
        by,
        at,
        log,
        sequence: checkpoint.sequence,
        checkpoint,
    };
    let receipt = json!({ "receipt": ReceiptForm::of(&receipt.sign(&node.signing), None) });
    (board, lost, receipt)
}

/// Returns the status of the later answer, whether the receipt's answers were scored, and the number of differences.
async fn check(board: &Board, receipt: &Value) -> Value {
    let checked = board
        .post("auditor", "receipts/check", receipt.clone())
        .await
        .unwrap();
    let differences = checked["differences"].as_array().unwrap().len();
    json!([
        checked["later_answers"][0]["status"],
        checked["scored_from_it"],
        differences
    ])
}

async fn reconciliation(board: &Board) -> String {
    board
        .get("bala", "sittings/1/reconciliation")
        .await
        .unwrap()
        .to_string()
}

/// Root on the old exam server writes this once the key is known. Neither the review nor a receipt's check may heed it.
async fn claim_that_the_right_answer_was_handed_in(board: &Board) {
    let responses = WRONG.map(|option| Response::Choice(OptionId(option)));
    let forged = HandedInPart {
        submission: [7; 16],
        digest: digest::of_responses((1..).map(ItemNo).zip(&responses)),
        at: Instant(Board::now()),
        heard: Vec::new(),
        answers: vec![HandedInAnswer {
            item: ItemNo(1),
            epoch: Epoch::first(DeviceTag(9)),
            seq: ResponseSeq(1),
            response: Some(Response::Choice(OptionId(RIGHT[0]))),
            marked: false,
            late: false,
        }],
    };
    board.record(0, (1, 1), vec![Event::HandedIn(forged)]).await;
}

/// Two officers choose first the answer that was handed in, and then the later one.
async fn officers_decide(board: &Board, receipt: &Value) {
    assert_eq!(check(board, receipt).await, json!(["under-review", null, 0]));
    let listed = reconciliation(board).await;
    assert!(
        listed.contains("gave a later answer to question 1") && !listed.contains("after the closing"),
        "{listed}"
    );
    let answers = board.get("asha", "sittings/1/review").await.unwrap()[0]["answers"].clone();
    let shown = [0, 1].map(|index| {
        json!([
            answers[index]["words"].as_str().unwrap().contains("Mumbai"),
            answers[index]["handed_in"]
        ])
    });
    assert_eq!(shown, [json!([false, true]), json!([true, false])]);
    assert!(Some(0) < answers[0]["at"].as_i64() && answers[0]["at"].as_i64() < answers[1]["at"].as_i64());
    for (index, total, checked) in [
        (0, "0", json!(["does-not-count", true, 0])),
        (1, "1", json!(["counts", false, 1])),
    ] {
        let decision =
            json!({ "candidate": 1, "item": 1, "answer": answers[index]["id"], "reason": "The PC was lost" });
        refused(
            board.post("asha", "sittings/1/review", decision).await,
            "awaits-approval",
        );
        board.approve().await;
        assert_eq!(board.totals().await, [total]);
        assert_eq!(check(board, receipt).await, checked);
    }
    let listed = reconciliation(board).await;
    assert!(
        !listed.contains("question 1") && !listed.contains("after the closing"),
        "{listed}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lost_change_that_is_imported_before_the_closing_is_put_under_review() {
    let (board, lost, receipt) = after_a_restore().await;
    assert_eq!(check(&board, &receipt).await, json!([null, null, 0]));
    board.deliver(lost).await;
    assert_eq!(check(&board, &receipt).await, json!(["awaits-closing", null, 0]));
    assert!(
        reconciliation(&board)
            .await
            .contains("the closing puts both under review")
    );
    let preview = board.get("bala", "exams/tet/closing").await.unwrap();
    assert_eq!(preview["disputed"]["first"], json!([1]));
    board.close().await;
    officers_decide(&board, &receipt).await;
    let review = board.get("asha", "sittings/1/review").await;
    claim_that_the_right_answer_was_handed_in(&board).await;
    assert_eq!(board.get("asha", "sittings/1/review").await, review);
    assert_eq!(check(&board, &receipt).await, json!(["counts", false, 1]));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lost_change_that_is_imported_after_the_closing_is_put_under_review_by_an_exception() {
    let (board, lost, receipt) = after_a_restore().await;
    board.close().await;
    board.deliver(lost).await;
    assert_eq!(check(&board, &receipt).await, json!(["needs-exception", true, 0]));
    assert!(
        reconciliation(&board)
            .await
            .contains("what was handed in counts, a person must look")
    );
    let exception = json!({ "admit": { "logs": "mumbai" }, "reason": "The old disk" });
    let preview = board
        .post("asha", "exams/tet/exceptions/preview", exception)
        .await
        .unwrap();
    assert!(
        preview.to_string().contains("1 question goes under review"),
        "{preview}"
    );
    board.except(json!({ "logs": "mumbai" })).await.unwrap();
    officers_decide(&board, &receipt).await;
    board.stop().await;
}

//! An examiner learns nothing of the board's sealed papers, and changes nothing of the board's, even if she has the same
//! questions.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::{
    super::board::{Board, PAPER, RIGHT, WRONG},
    ESHA, QUIZ,
    samples::{for_examiners, requests},
    targets::Targets,
};

/// These return codes that derive from a cluster's random keys, or describe its machine, so only their success is compared.
const OF_THE_MACHINE: [&str; 5] = [
    "GetInstallation",
    "GetLan",
    "MakeTestSheets",
    "RenewSlip",
    "ReplaceTestCode",
];

/// The fields that are random, or keyed by the time.
const NOISE: [&str; 6] = [
    "access_code",
    "bytes",
    "minutes",
    "script",
    "source_item",
    "ticket",
];

/// Removes what is random, and the times: large numbers, and each word that has a digit.
fn comparable(value: Value) -> Value {
    match value {
        Value::Object(fields) => {
            let kept = fields
                .into_iter()
                .filter(|(name, _)| !NOISE.contains(&name.as_str()));
            kept.map(|(name, value)| (name, comparable(value))).collect()
        }
        Value::Array(rows) => rows.into_iter().map(comparable).collect(),
        Value::String(text) => {
            let words = text.split([' ', ',', '\n']);
            let words = words.filter(|word| !word.contains(|sign: char| sign.is_ascii_digit()));
            words.collect::<Vec<_>>().join(" ").into()
        }
        Value::Number(number) if number.as_u64().is_none_or(|small| small > 1_000) => Value::Null,
        other => other,
    }
}

/// Lets Esha call every operation of the examiners' list about her own tests. Returns the replies, and the faults.
async fn all_her_acts(board: &Board) -> (BTreeMap<(&'static str, usize), Value>, Vec<String>) {
    let (mut replies, mut faults) = (BTreeMap::new(), Vec::new());
    let mut targets = Targets::new(ESHA, "Fractions");
    for (spec, stage) in for_examiners() {
        let Some(hers) = targets.get(board, spec, stage).await else {
            faults.push(format!("{}: no test reached {stage:?}", spec.name));
            continue;
        };
        for (place, request) in requests(spec, &hers, &hers).into_iter().enumerate() {
            match request.send(board, ESHA).await {
                Ok(_) if OF_THE_MACHINE.contains(&spec.name) => {}
                Ok(reply) => {
                    replies.insert((spec.name, place), comparable(reply));
                }
                Err(why) => faults.push(format!("{request:?} fails: {why}")),
            }
        }
    }
    (replies, faults)
}

/// The exam `tet` is closed on this paper. The board also has it as the bank `2v1`, and as the sealed paper `3v1`.
async fn board_with(paper: &str) -> Board {
    let board = Board::with_examiners_and(paper).await;
    board.enrol(&[1, 2]).await;
    board.plan("asha", "1v1", "real", -3_000..-2_940).await.unwrap();
    board.release("1v1").await;
    board.sit(1, 1, RIGHT).await;
    board.sit(1, 2, WRONG).await;
    board.close().await;
    board.add_uncalled_portal().await;
    for _ in 0..2 {
        board.seal("setter", paper).await;
    }
    board
}

/// Returns what a draw could take from the bank, the draws, the exam's key, and its result.
async fn of_the_board(board: &Board) -> Value {
    let mut all = vec![json!(format!("{:?}", board.sheets()))];
    for path in [
        "bank?sources=2v1",
        "bank?sources=2v1&reuse=true",
        "draws",
        "papers",
        "papers/1v1/content",
        "exams/tet/results",
    ] {
        all.push(board.get("asha", path).await.expect(path));
    }
    all.into()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_board_that_has_her_questions_answers_her_alike_and_keeps_its_draws_keys_and_results() {
    let twins = [
        Box::pin(board_with(QUIZ)).await,
        Box::pin(board_with(PAPER)).await,
    ];
    let before = of_the_board(&twins[0]).await;
    let ((one, mut faults), (other, further)) = tokio::join!(
        Box::pin(all_her_acts(&twins[0])),
        Box::pin(all_her_acts(&twins[1]))
    );
    faults.extend(further);
    for (request, one) in &one {
        // A request that has no reply is among the faults already.
        if let Some(other) = other.get(request).filter(|other| *other != one) {
            faults.push(format!("{request:?} differs:\n{one}\n{other}"));
        }
    }
    let after = of_the_board(&twins[0]).await;
    if after != before {
        faults.push(format!("the board has changed:\n{before}\n{after}"));
    }
    assert!(faults.is_empty(), "{}", faults.join("\n\n"));
    for board in twins {
        board.stop().await;
    }
}

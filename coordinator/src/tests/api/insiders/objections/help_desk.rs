//! What the board needs when a candidate or a school calls, and the warnings where an answer and the result disagree.

use cluster::keys::cluster_key::ClusterKey;
use exams::portal::{Ground, Objection};
use portal_format::certificate::CertificateId;
use protocol::{
    ids::{CandidateId, ItemNo, SittingId},
    order::rank_of_item,
    time::Instant,
};
use serde_json::{Value, json};

use super::{
    super::board::{Board, PAPER, refused},
    FIRST, HOUR, column, objection,
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_callers_objections_have_their_own_numbers_and_such_a_number_answers_no_other_question() {
    let board = Board::with_provisional_key(PAPER).await;
    let withdrawn = |item| Objection {
        is_withdrawn: true,
        at: Instant(20),
        ..objection(item, "mr")
    };
    board
        .import(vec![board.sealed(1, &[objection(1, "mr"), withdrawn(2)])])
        .await;
    let rows = board.get("asha", &format!("{FIRST}?candidate=1")).await.unwrap()["rows"].take();
    assert_eq!(column(&rows, "is_withdrawn"), json!([false, true]));
    assert!(
        rows[0]["question_words"]
            .as_str()
            .is_some_and(|words| !words.is_empty()),
        "{rows}"
    );
    let centre = board.cluster.running.centre();
    let secret = centre.read(|state| state.sitting(SittingId(1)).unwrap().order_secret);
    let rank = |item| rank_of_item(&secret, CandidateId(1), ItemNo(item));
    let shown_as = [1, 2].map(|item| (1..=3).filter(|other| rank(*other) <= rank(item)).count());
    assert_eq!(column(&rows, "shown_as"), json!(shown_as));
    assert_eq!(board.get("asha", FIRST).await.unwrap()["total"], 2);
    for item in [2, 3] {
        refused(
            board.rule_on(item, json!("bonus"), &[]).await,
            "nobody has objected",
        );
    }
    board.rule_on(1, json!("bonus"), &[]).await.unwrap();
    board.import(vec![board.sealed(1, &[withdrawn(1)])]).await;
    let questions = board.questions().await;
    assert_eq!(
        [column(&questions, "item"), column(&questions, "objections")],
        [json!([1]), json!([0])]
    );

    let key = ClusterKey::read(&board.cluster.path("cluster.key"))
        .unwrap()
        .portal_key();
    let number = CertificateId::new(&key, "tet", CandidateId(2))
        .number()
        .replace('/', "%2F");
    let found = board
        .get("asha", &format!("candidates/search?text={number}"))
        .await
        .unwrap();
    assert_eq!(found["total"], 1, "{found}");
    an_objection_under_a_new_code_is_named_at_its_first_collection(&board).await;
    board.stop().await;
}

async fn an_objection_under_a_new_code_is_named_at_its_first_collection(board: &Board) {
    let entries = json!({ "entries": [{ "number": 2, "access_code": "RQPN-MLKJ-HGFE-DCBA", "patch": { "name": "Teacher 2", "preferences": [1] } }] });
    board.create_exam("next", "Next").await;
    board
        .post("asha", "exams/next/registrations", entries)
        .await
        .unwrap();
    let rewritten = Objection {
        at: Instant(Board::now() + HOUR / 2),
        ..objection(2, "mr")
    };
    board
        .import(vec![board.sealed(2, &[objection(1, "mr"), rewritten])])
        .await;
    let mut warnings = board.warnings().await;
    warnings.retain(|one| one.contains("ask the candidate"));
    assert!(
        matches!(&warnings[..], [only] if only.contains("candidate 2 was sent or rewritten")),
        "{warnings:?}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_preview_warns_where_an_answer_and_the_result_disagree_and_a_later_publication_ends_a_round() {
    let board = Board::with_provisional_key(PAPER).await;
    board.import(vec![board.sealed(1, &[objection(1, "mr")])]).await;
    board.rule_on(1, json!({ "key": "A" }), &[]).await.unwrap();
    board.correct_key().await;
    board.rule_on(1, Value::Null, &[]).await.unwrap();
    assert_eq!(
        board.warnings().await[1],
        "objections to publication 1 were rejected, but the key of paper 1v1 was changed for them: question 1"
    );

    board.show(2, "interim").await;
    let rounds = board.get("asha", "exams/tet/schedule").await.unwrap();
    assert_eq!(rounds[0]["objections_until"], rounds[1]["live_at"]);
    let later = json!({ "objections_until": Board::now() + 2 * HOUR });
    refused(
        board
            .post_foretold("asha", "exams/tet/publications/1/schedule", later)
            .await,
        "takes no more objections",
    );

    let own = Objection {
        publication: 2,
        question: None,
        ground: Ground::Status,
        proposed: None,
        ..objection(1, "mr")
    };
    board.import(vec![board.sealed(2, &[own])]).await;
    let answer = json!({ "text": "We will look into it", "is_accepted": true });
    board
        .post("asha", "exams/tet/objections/2/candidates/2", answer)
        .await
        .unwrap();
    let unmet =
        "1 of the objections to publication 2 was accepted, but nothing has changed for the candidate: 2"
            .to_owned();
    assert!(board.warnings().await.contains(&unmet));
    board
        .agree(
            "orders",
            json!({ "kind": "withhold", "candidates": [2], "reason": "An inquiry" }),
        )
        .await;
    assert!(!board.warnings().await.contains(&unmet));
    board.stop().await;
}

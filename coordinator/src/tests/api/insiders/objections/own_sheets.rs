//! Objections to a candidate's own sheet, and evidence that comes after its objection.

use exams::portal::{Evidence, EvidenceKind, Ground, Objection};
use portal_format::{
    objections::{ListEntry, PromisedFile},
    wire::SealedList,
};
use protocol::{hash::Hash, ids::CandidateId, time::Instant};
use serde_json::{Value, json};

use super::{
    super::board::{Board, PAPER, refused},
    FIRST, HOUR, column, objection,
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn officers_answer_a_disputed_answer_and_the_experts_answer_does_not() {
    let board = Board::with_provisional_key(PAPER).await;
    let disputed = |item| Objection {
        ground: Ground::NotMyAnswer,
        ..objection(item, "")
    };
    let lists = vec![
        board.sealed(1, &[objection(2, "")]),
        board.sealed(2, &[objection(1, ""), disputed(2)]),
    ];
    board.import(lists).await;
    assert_eq!(column(&board.questions().await, "objections"), json!([1, 1]));
    for item in [1, 2] {
        board.rule_on(item, Value::Null, &[]).await.unwrap();
    }
    assert_eq!(board.counts(1).await, [3, 1]);

    let rows = board
        .get("asha", &format!("{FIRST}?personal=true"))
        .await
        .unwrap()["rows"]
        .take();
    assert_eq!(column(&rows, "candidate"), json!([2]));
    assert!(
        rows[0]["recorded"].to_string().contains("Krishna")
            && rows[0]["proposed"].to_string().contains("Godavari"),
        "{rows}"
    );
    let accept = async |id: u32| {
        let answer = json!({ "text": "We will look into it", "is_accepted": true });
        board
            .post("asha", &format!("{FIRST}/candidates/{id}"), answer)
            .await
    };
    refused(accept(1).await, "has not objected");
    accept(2).await.unwrap();
    assert_eq!(board.counts(1).await, [3, 0]);
    // The pass mark gives everybody a status, which must not pass for the remedy.
    board
        .agree("rules", json!({ "pass": "60%", "rounding": "exact" }))
        .await;
    let warnings = board.warnings().await;
    assert!(
        warnings
            .iter()
            .any(|one| one.contains("nothing has changed for the candidate: 2")),
        "{warnings:?}"
    );

    let later = Objection {
        at: Instant(Board::now() + HOUR / 2),
        ..disputed(3)
    };
    board.import(vec![board.sealed(2, &[later])]).await;
    assert_eq!(board.counts(1).await, [4, 1]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn staff_see_that_a_promised_file_is_missing_until_it_arrives() {
    let board = Board::with_provisional_key(PAPER).await;
    let (kind, bytes) = (EvidenceKind::Jpeg, 9);
    let mut awaiting = ListEntry::from(objection(1, ""));
    awaiting.promised = Some(PromisedFile {
        blake3: Hash::ZERO,
        kind,
        bytes,
    });
    let mut arrived = awaiting.clone();
    arrived.objection.at = Instant(11);
    arrived.objection.evidence = Some(Evidence {
        id: Hash::ZERO,
        kind,
        bytes,
    });
    // The last list comes from an old USB drive.
    for (entry, is_awaited) in [(awaiting.clone(), true), (arrived, false), (awaiting, false)] {
        let sealed = board.record_key("tet", 1).seal_entries(&[entry]).unwrap();
        board.import(vec![SealedList::new(CandidateId(1), &sealed)]).await;
        let page = board
            .get("setter", &format!("{FIRST}/questions/1v1/1"))
            .await
            .unwrap();
        assert_eq!(page["rows"][0]["awaits_evidence"], is_awaited);
        assert_eq!(page["rows"][0]["evidence"].is_null(), is_awaited);
    }
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_officer_with_a_new_code_cannot_make_a_complaint_disappear() {
    const FILE: &[u8] = b"%PDF-1";
    let board = Board::with_provisional_key(PAPER).await;
    let key = board.record_key("tet", 1);
    let evidence = Evidence {
        id: key.evidence_id(FILE),
        kind: EvidenceKind::Pdf,
        bytes: 6,
    };
    let own = Objection {
        ground: Ground::NotMyAnswer,
        evidence: Some(evidence),
        ..objection(1, "")
    };
    let open = async |who| {
        let path = format!("/api/v1/{FIRST}/evidence/{}", evidence.id);
        board
            .bytes(
                who,
                reqwest::Method::POST,
                &path,
                key.seal_evidence(FILE).unwrap(),
            )
            .await
    };
    board
        .import(vec![board.sealed(1, std::slice::from_ref(&own))])
        .await;
    refused(open("setter").await, "no objection has this evidence");

    let code = json!({ "access_code": "ABCD-EFGH-JKLM-NPQR", "patch": {} });
    board
        .post("asha", "candidates/1/registrations", code)
        .await
        .unwrap();
    let forged = Objection {
        text: "All is well".into(),
        evidence: None,
        is_withdrawn: true,
        at: Instant(Board::now()),
        ..own.clone()
    };
    board.import(vec![board.sealed(1, &[forged])]).await;
    let row = &board
        .get("bala", &format!("{FIRST}?personal=true"))
        .await
        .unwrap()["rows"][0];
    assert_eq!(row["new_codes"][0]["by"], "officer asha");
    assert_eq!(row["earlier"][0]["text"], own.text);
    assert_eq!(open("bala").await.unwrap(), FILE);
    let warnings = board.warnings().await.join("\n");
    assert!(
        warnings.contains("of candidate 1 was withdrawn, and officer asha made"),
        "{warnings}"
    );
    board.stop().await;
}

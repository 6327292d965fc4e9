//! Objections as a stick brings them: who reads them, how often they count, and in which order they are listed.

use exams::portal::{Evidence, EvidenceKind, Ground, Objection, Question};
use portal_format::wire::{Page, SealedList};
use protocol::{
    ids::{CandidateId, ItemNo, OptionId},
    response::Response,
    time::Instant,
};
use reqwest::Method;
use serde_json::{Value, json};

use super::{
    super::board::{ACCOUNTS, Board, PAPER, refused},
    FIRST, column, objection,
};

const PDF: &[u8] = b"%PDF-1.7 \xff page 34";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_expert_reads_objections_and_evidence_and_never_learns_whose_they_are() {
    const ID: u32 = 987_654_321;
    let board = Board::with_provisional_key(PAPER).await;
    let key = board.record_key("tet", ID);
    let id = key.evidence_id(PDF);
    let evidence = Some(Evidence {
        id,
        kind: EvidenceKind::Pdf,
        bytes: PDF.len() as u32,
    });
    let own = Objection {
        evidence,
        ..objection(1, "mr")
    };
    let slip = own.slip("tet", CandidateId(ID));
    board.import(vec![board.sealed(ID, &[own])]).await;

    let (of_question, of_all) = (
        format!("{FIRST}/questions/1v1/1"),
        format!("{FIRST}?candidate={ID}"),
    );
    for (who, _) in ACCOUNTS {
        let (is_expert, reads_records) = (who == "setter", ["asha", "bala", "auditor"].contains(&who));
        for path in [&format!("{FIRST}/questions"), &of_question, &of_all] {
            let reply = board.get(who, path).await;
            assert_eq!(
                reply.is_ok(),
                reads_records || is_expert && *path != of_all,
                "{who}, {path}: {reply:?}"
            );
            let reply = reply.unwrap_or_default().to_string();
            let names_them = [ID.to_string(), slip.clone()].map(|text| reply.contains(&text));
            assert_eq!(
                names_them,
                [reads_records && *path == of_all; 2],
                "{who}: {reply}"
            );
        }
        let answered = board.post(who, &of_question, json!({ "text": "PRIVATE" })).await;
        assert_eq!(
            answered.is_ok(),
            ["asha", "bala", "setter"].contains(&who),
            "{who}: {answered:?}"
        );
    }
    refused(
        board
            .post("setter", "exams/tet/objections", json!(Page::default()))
            .await,
        "403",
    );

    let path = format!("/api/v1/{FIRST}/evidence/{id}");
    let open = async |sealed| board.bytes("setter", Method::POST, &path, sealed).await;
    assert_eq!(open(key.seal_evidence(PDF).unwrap()).await.unwrap(), PDF);
    refused(
        open(key.seal_evidence(b"another").unwrap()).await,
        "not that evidence",
    );
    evidence_is_collected_from_a_stick(&board, ID, &path).await;
    let audit = board.audit();
    assert!(
        audit.contains("answer objection") && !audit.contains("PRIVATE"),
        "{audit}"
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_objection_counts_once_however_often_and_in_whichever_version_it_comes() {
    let board = Board::with_provisional_key(PAPER).await;
    let version = |at, is_withdrawn| {
        let changed = Objection {
            at: Instant(at),
            text: format!("at {at}"),
            is_withdrawn,
            ..objection(1, "mr")
        };
        board.sealed(1, &[changed, objection(2, "mr")])
    };
    for (list, new, texts) in [
        (version(20, false), 2, json!(["at 20"])),
        (version(20, false), 0, json!(["at 20"])),
        (version(10, false), 0, json!(["at 20"])),
        (version(30, false), 1, json!(["at 30"])),
        (version(40, true), 1, json!([])),
        (version(30, false), 0, json!([])),
    ] {
        assert_eq!(
            board.import(vec![list]).await,
            json!({ "new": new, "known": 2 - new, "unreadable": [] })
        );
        let page = board
            .get("setter", &format!("{FIRST}/questions/1v1/1"))
            .await
            .unwrap();
        assert_eq!(column(&page["rows"], "text"), texts);
    }
    assert_eq!(board.counts(1).await, [1, 1]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_list_that_does_not_open_is_named_and_the_others_are_taken() {
    let board = Board::with_provisional_key(PAPER).await;
    let good = [objection(3, "mr")];
    let of_other_exam = board.record_key("other", 4).seal_objections(&good).unwrap();
    let of_unknown_paper = Question {
        paper: "9v1".into(),
        item: ItemNo(1),
    };
    let lists = vec![
        board.sealed(2, &good),
        SealedList {
            candidate: CandidateId(3),
            ..board.sealed(2, &good)
        },
        SealedList::new(CandidateId(4), &of_other_exam),
        SealedList::new(CandidateId(5), &board.sealed(5, &good).bytes().unwrap()[..99]),
        SealedList {
            candidate: CandidateId(6),
            sealed: "no base64".into(),
        },
        board.sealed(
            7,
            &[Objection {
                text: "\u{1b}".into(),
                ..objection(3, "mr")
            }],
        ),
        board.sealed(
            8,
            &[Objection {
                question: Some(of_unknown_paper),
                ..objection(1, "mr")
            }],
        ),
    ];
    assert_eq!(
        board.import(lists).await,
        json!({ "new": 2, "known": 0, "unreadable": [3, 4, 5, 6, 7] })
    );
    assert_eq!(column(&board.questions().await, "item"), json!([3]));
    refused(
        board.send("asha", "exams/tet/objections", "[").await,
        "no page of objections",
    );
    board.stop().await;
}

/// Five to question 3, of which four are in Urdu, and one to question 1.
fn mixed_lists(board: &Board) -> Vec<SealedList> {
    let unclear = Objection {
        ground: Ground::Unclear,
        proposed: None,
        at: Instant(5),
        ..objection(3, "ur")
    };
    let evidence = Some(Evidence {
        id: board.record_key("tet", 4).evidence_id(PDF),
        kind: EvidenceKind::Pdf,
        bytes: 1,
    });
    let proposed = Some(Response::Choice(OptionId(2)));
    vec![
        board.sealed(1, &[objection(1, "mr"), objection(3, "mr")]),
        board.sealed(
            2,
            &[Objection {
                proposed,
                ..objection(3, "ur")
            }],
        ),
        board.sealed(3, &[unclear]),
        board.sealed(
            4,
            &[Objection {
                evidence,
                at: Instant(20),
                ..objection(3, "ur")
            }],
        ),
        board.sealed(
            5,
            &[Objection {
                at: Instant(15),
                ..objection(3, "ur")
            }],
        ),
    ]
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn questions_come_by_frequency_and_medium_beside_their_analysis() {
    let board = Board::with_provisional_key(PAPER).await;
    board.import(mixed_lists(&board)).await;
    let questions = board.questions().await;
    assert_eq!(
        [column(&questions, "item"), column(&questions, "objections")],
        [json!([3, 1]), json!([5, 1])]
    );
    let peak = &questions[0];
    assert_eq!(column(&peak["mediums"], "medium"), json!(["ur", "mr"]));
    assert_eq!(
        peak["mediums"][0],
        json!({
            "medium": "ur", "objections": 4, "with_evidence": 1,
            "grounds": { "wrong-key": 3, "unclear": 1 }, "proposed": [["Salher", 2], ["Torna", 1]],
        })
    );
    assert_eq!(peak["key"], "Kalsubai (1 mark)");
    assert_eq!(peak["texts"][0]["options"][1], json!(["B", "Torna"]));
    let analysis = &peak["analysis"][1];
    assert_eq!(
        [&analysis["item"], &analysis["candidates"], &analysis["districts"]],
        [&json!(3), &json!(2), &json!([])]
    );
    let page = board
        .get("setter", &format!("{FIRST}/questions/1v1/3?medium=ur"))
        .await
        .unwrap();
    assert_eq!(
        column(&page["rows"], "at"),
        json!([20, 5, 10, 15]),
        "evidence first, then by time"
    );
    refused(
        board.get("setter", "exams/tet/objections/2/questions").await,
        "no publication 2",
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_officer_answers_each_objection_to_a_result_and_the_unanswered_come_first() {
    let board = Board::with_provisional_key(PAPER).await;
    board.show(2, "interim").await;
    let to_result = [Objection {
        publication: 2,
        question: None,
        ground: Ground::Marks,
        proposed: None,
        ..objection(1, "mr")
    }];
    board
        .import(vec![board.sealed(1, &to_result), board.sealed(2, &to_result)])
        .await;
    let answer = json!({ "text": "PRIVATE", "is_accepted": true });
    let give = async |who, id: u32| {
        board
            .post(
                who,
                &format!("exams/tet/objections/2/candidates/{id}"),
                answer.clone(),
            )
            .await
    };
    refused(give("setter", 1).await, "403");
    refused(give("asha", 3).await, "has not objected");
    give("asha", 1).await.unwrap();
    let rows = &board.get("auditor", "exams/tet/objections/2").await.unwrap()["rows"];
    assert_eq!(
        [column(rows, "candidate"), column(rows, "answer")],
        [json!([2, 1]), json!([null, answer])]
    );
    assert_eq!([board.counts(1).await, board.counts(2).await], [[0, 0], [2, 1]]);
    let of_expert = board
        .get("setter", "exams/tet/objections/2/questions/1v1/0")
        .await
        .unwrap();
    assert_eq!(of_expert["total"], 0);
    assert!(!board.audit().contains("PRIVATE"));
    board.stop().await;
}

/// The long form has the 27,000 of a real test.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn many_objections_are_counted_paged_and_answered_at_once() {
    let people: u32 = if fixtures::is_full() { 9_000 } else { 300 };
    let board = Board::with_provisional_key(PAPER).await;
    let own = [1, 2, 3].map(|item| Objection {
        text: "क".repeat(200),
        ..objection(item, "mr")
    });
    let lists: Vec<_> = (1..=people).map(|id| board.sealed(id, &own)).collect();
    for page in lists.chunks(250) {
        assert_eq!(board.import(page.into()).await["new"], 3 * page.len());
    }
    assert_eq!(
        column(&board.questions().await, "objections"),
        json!([people, people, people])
    );
    board.rule_on(1, Value::Null, &[]).await.unwrap();
    assert_eq!(board.counts(1).await, [3 * people, 2 * people].map(u64::from));
    let page = board
        .get("asha", &format!("{FIRST}?skip={}", 3 * people - 150))
        .await
        .unwrap();
    assert_eq!(page["total"], 3 * people);
    assert_eq!(
        column(&page["rows"], "candidate"),
        (people - 149..people - 49).collect::<Value>()
    );
    let path = format!("{FIRST}?skip={}&limit=2", 3 * people - 150);
    let short = board.get("asha", &path).await.unwrap();
    assert_eq!(short["rows"], json!([page["rows"][0], page["rows"][1]]));
    board.stop().await;
}

async fn evidence_is_collected_from_a_stick(board: &Board, candidate: u32, path: &str) {
    let key = board.record_key("tet", candidate);
    let read = async || board.bytes("setter", Method::GET, path, Vec::new()).await;
    let target = format!("/api/v1/exams/tet/evidence/{candidate}/{}", key.evidence_id(PDF));
    let collect = async |who, content: &[u8]| {
        board
            .bytes(who, Method::POST, &target, key.seal_evidence(content).unwrap())
            .await
    };
    refused(collect("setter", PDF).await, "403");
    refused(collect("asha", b"another").await, "not that evidence");
    refused(read().await, "collect the USB drive");
    collect("asha", PDF).await.unwrap();
    assert_eq!(read().await.unwrap(), PDF);
}

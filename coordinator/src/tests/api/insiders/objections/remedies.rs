//! From the expert's answers to the key correction that two officers approve.

use exams::portal::{Objection, Question};
use protocol::ids::ItemNo;
use serde_json::{Value, json};

use super::{
    super::board::{Board, PAPER, RIGHT, refused},
    FIRST, column, objection,
};

impl Board {
    async fn correction(&self) -> Result<String, String> {
        let file = self.get("setter", &format!("{FIRST}/corrections/1v1")).await?;
        Ok(file.as_str().unwrap().to_owned())
    }

    /// Two officers approve it. Returns the changes that they were shown.
    pub(super) async fn correct_key(&self) -> Value {
        let file = self.correction().await.unwrap();
        let shown = self.send("asha", "papers/1v1/key/preview", &file).await.unwrap();
        self.send("asha", "papers/1v1/key", &file).await.unwrap();
        self.approve().await;
        refused(self.correction().await, "no accepted objection waits");
        shown["changes"].clone()
    }

    /// Those about objections, in the preview of the next publication.
    pub(super) async fn warnings(&self) -> Vec<String> {
        let preview = self
            .post(
                "asha",
                "exams/tet/publications/preview",
                json!({ "stage": "final" }),
            )
            .await
            .unwrap();
        let mut all: Vec<String> = serde_json::from_value(preview["summary"]["warnings"].clone()).unwrap();
        all.retain(|one| one.contains("objection"));
        all
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn accepted_objections_become_one_correction_and_the_preview_warns_until_then() {
    let board = Board::with_provisional_key(PAPER).await;
    let all = |medium| [1, 2, 3].map(|item| objection(item, medium));
    board
        .import(vec![board.sealed(1, &all("ur")), board.sealed(2, &all("mr"))])
        .await;
    let is_open = "publication 1 still takes objections, and stops when the next one goes live";
    assert_eq!(
        board.warnings().await,
        [is_open, "6 of the objections to publication 1 have no answer"]
    );
    refused(board.correction().await, "no accepted objection waits");

    let given = board.rule_on(1, json!({ "key": "A" }), &[]).await.unwrap();
    assert_eq!(
        [&given["new_key"], &given["answer"]["text"]],
        ["Pune (1 mark)", "PRIVATE answer"]
    );
    board.rule_on(2, json!("drop"), &["Urdu", "kn"]).await.unwrap();
    board.rule_on(3, json!("bonus"), &[]).await.unwrap();
    board.rule_on(3, json!({ "also": "Torna" }), &[]).await.unwrap();
    let warnings = board.warnings().await;
    assert!(
        warnings.len() == 2 && warnings[1].ends_with("question 1, 2, 3"),
        "{warnings:?}"
    );
    let rows = &board
        .get("setter", &format!("{FIRST}/questions/1v1/2"))
        .await
        .unwrap()["rows"];
    assert_eq!(
        column(&column(rows, "answer"), "is_accepted"),
        json!([true, false]),
        "only in Urdu"
    );

    let changes = board.correct_key().await;
    assert_eq!(
        column(&changes, "what"),
        json!(["question 1", "question 3", "question 2, only in Kannada, Urdu"])
    );
    assert_eq!(changes[1]["after"], "Kalsubai or Torna (1 mark)");
    assert_eq!(board.warnings().await, [is_open]);
    let questions = board.questions().await;
    assert_eq!(questions[0]["key"], "Mumbai (1 mark)", "what they objected to");
    assert_eq!(
        column(&column(&questions, "answer"), "awaits_correction"),
        json!([false, false, false])
    );

    // A second provisional key has the corrections, and ends the first round.
    board.show(2, "provisional").await;
    assert_eq!(board.warnings().await, [is_open.replace('1', "2")]);
    board
        .import(vec![board.sealed(
            1,
            &[Objection {
                publication: 2,
                ..objection(1, "ur")
            }],
        )])
        .await;
    let second = board
        .get("setter", "exams/tet/objections/2/questions")
        .await
        .unwrap();
    assert_eq!(
        [&second[0]["key"], &second[0]["answer"]],
        [&json!("Pune (1 mark)"), &Value::Null]
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_remedy_that_does_not_fit_or_changes_nothing_is_refused_and_not_stored() {
    let board = Board::with_provisional_key(PAPER).await;
    board.import(vec![board.sealed(1, &[objection(1, "mr")])]).await;
    for (item, remedy, mediums, words) in [
        (1, json!({ "key": "E" }), &[][..], "question 1: "),
        (1, json!({ "key": "A,,yes\n2,B" }), &[], "question 1: "),
        (1, json!({ "key": "C" }), &[], "already has that"),
        (1, json!({ "also": "Mumbai" }), &[], "already has that"),
        (1, json!({ "key": "C" }), &["ur"], "already has that"),
        (1, json!({ "key": "" }), &[], "question 1"),
        (1, json!("drop"), &["Klingon"], "is no language"),
        (1, Value::Null, &["ur"], "a rejection is for all"),
        (4, json!("drop"), &[], "has no question 4"),
    ] {
        refused(board.rule_on(item, remedy, mediums).await, words);
    }
    board.send("setter", "papers?title=Next", PAPER).await.unwrap();
    let answer = json!({ "text": "x", "remedy": { "key": "C" } });
    refused(
        board
            .post("setter", &format!("{FIRST}/questions/2v1/1"), answer)
            .await,
        "has no paper 2v1",
    );
    assert_eq!(board.counts(1).await, [1, 1]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_correction_means_the_right_question_where_each_section_is_numbered_anew() {
    let paper = "section,item,key,stem,a,b,c,d\nMaths,1,C,One?,a,b,c,d\nMarathi,1,A,Two?,e,f,g,h\nMarathi,2,D,Three?,i,j,k,l\n";
    let board = Board::with_provisional_key(paper).await;
    board.import(vec![board.sealed(1, &[objection(2, "mr")])]).await;
    assert_eq!(
        board.rule_on(2, json!({ "key": "B" }), &[]).await.unwrap()["new_key"],
        "f (1 mark)"
    );
    let changes = board.correct_key().await;
    assert_eq!(
        [column(&changes, "before"), column(&changes, "after")],
        [json!(["e (1 mark)"]), json!(["f (1 mark)"])]
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_name_beside_an_option_of_a_shuffled_qti_item_makes_that_option_right() {
    let rivers = ["Godavari", "Krishna", "Tapi", "Bhima", "Wardha", "Koyna"];
    let choices = rivers
        .map(|name| format!("<simpleChoice identifier='r-{name}'>{name}</simpleChoice>"))
        .concat();
    let item = format!(
        "<assessmentItem identifier='i' title='i'><responseDeclaration identifier='RESPONSE' cardinality='single' baseType='identifier'>\
         <correctResponse><value>r-Tapi</value></correctResponse></responseDeclaration><outcomeDeclaration identifier='SCORE' \
         cardinality='single' baseType='float'/><itemBody><p>Which?</p><choiceInteraction responseIdentifier='RESPONSE' shuffle='true'>\
         {choices}</choiceInteraction></itemBody><responseProcessing \
         template='http://www.imsglobal.org/question/qti_v2p1/rptemplates/match_correct'/></assessmentItem>"
    );
    let board = Board::with_paper(PAPER).await;
    board
        .send("setter", "papers?title=QTI&format=qti-item", &item)
        .await
        .unwrap();
    board.enrol(&[1]).await;
    board.plan("asha", "2v1", "real", -1..120).await.unwrap();
    board.release("2v1").await;
    let mut events = board.whole_attempt(1, RIGHT);
    events.drain(2..4);
    board.record(0, (1, 1), events).await;
    board.close().await;
    board.show(1, "provisional").await;
    let question = Some(Question {
        paper: "2v1".into(),
        item: ItemNo(1),
    });
    board
        .import(vec![board.sealed(
            1,
            &[Objection {
                question,
                ..objection(1, "")
            }],
        )])
        .await;

    let options = board.questions().await[0]["texts"][0]["options"].take();
    let options: Vec<(String, String)> = serde_json::from_value(options).unwrap();
    assert_eq!(options.len(), rivers.len());
    for (name, words) in options {
        let answer = json!({ "text": "x", "remedy": { "key": name } });
        let given = board
            .post("setter", &format!("{FIRST}/questions/2v1/1"), answer)
            .await;
        if words == "Tapi" {
            refused(given, "already has that");
        } else {
            assert_eq!(given.unwrap()["new_key"], format!("{words} (1 mark)"));
        }
    }
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_answer_can_spread_a_question_or_give_its_marks_for_attempts() {
    let board = Board::with_provisional_key(PAPER).await;
    board
        .import(vec![board.sealed(1, &[1, 2].map(|item| objection(item, "ur")))])
        .await;
    board.rule_on(1, json!("spread"), &[]).await.unwrap();
    board.rule_on(2, json!("bonus"), &[]).await.unwrap();
    assert!(
        board
            .correct_key()
            .await
            .to_string()
            .contains("spread over the rest")
    );
    board.rule_on(2, json!("attempted"), &[]).await.unwrap();
    assert_eq!(
        board.correct_key().await[0]["after"],
        "bonus: only those who answered it have its marks"
    );
    board.stop().await;
}

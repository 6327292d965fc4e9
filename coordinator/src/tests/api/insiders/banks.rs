//! Papers are drawn from a bank. The tests open them with the cluster key, as only root can.

use std::collections::BTreeSet;

use cluster::keys::{cluster_key::ClusterKey, paper_key::paper_key};
use protocol::{ids::PaperRef, paper::Paper};
use serde_json::{Value, json};

use super::board::{Board, PAPER, RIGHT, refused};
use crate::harness;

pub(super) fn request(sources: &[&str], papers: u16, rows: &Value) -> Value {
    json!({ "sources": sources, "blueprint": { "title": "Drawn", "papers": papers, "rows": rows } })
}

impl Board {
    /// Both officers approve a draw.
    pub(super) async fn draw(&self, body: Value) -> Vec<PaperRef> {
        let number = self.read(|state| state.paper_draws().count()) as u32 + 1;
        assert_eq!(self.post("asha", "draws", body).await.unwrap()["done"], false);
        self.approve().await;
        let draw = self
            .cluster
            .until(|state| state.paper_draw(number).filter(|one| !one.is_running()).cloned())
            .await;
        assert_eq!(draw.failure, None);
        draw.papers
    }

    pub(super) fn opened(&self, paper: PaperRef) -> Paper {
        let cluster_key = ClusterKey::read(&self.cluster.path("cluster.key")).unwrap();
        let key = paper_key(self.cluster.running.centre(), &cluster_key, paper).unwrap();
        papers::seal::open(
            &self.read(|state| state.blob(&state.paper(paper)?.blob)).unwrap(),
            &key,
        )
        .unwrap()
    }

    pub(super) fn sealed_sizes(&self, papers: &[PaperRef]) -> BTreeSet<u32> {
        papers
            .iter()
            .map(|paper| self.read(|state| state.paper(*paper).unwrap().bytes))
            .collect()
    }
}

/// The number between the `#` signs in each question.
pub(super) fn numbers(paper: &Paper) -> Vec<usize> {
    paper
        .items
        .iter()
        .map(|item| {
            json!(item)
                .to_string()
                .split('#')
                .nth(1)
                .unwrap()
                .parse()
                .unwrap()
        })
        .collect()
}

/// A question's number gives its subject and its marks.
fn setters_file(place: usize) -> String {
    let rows = (place * 350..(place + 1) * 350).map(|n| {
        format!(
            "Subject {},{},B,Question #{n}#?,one,two,three,प्रश्न #{n}#?,एक,दोन,तीन",
            n % 5,
            1 + n % 2
        )
    });
    format!(
        "topic,marks,key,stem,a,b,c,stem_mr,a_mr,b_mr,c_mr\n{}",
        rows.collect::<Vec<_>>().join("\n")
    )
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn forty_shifts_get_papers_that_share_no_question_although_the_centre_restarts() {
    let mut board = Board::with_paper(&setters_file(0)).await;
    for place in 1..20 {
        board
            .send("setter", "papers?title=Part", &setters_file(place))
            .await
            .unwrap();
    }
    let row = |n: usize| json!({ "section": format!("Part {}", n % 5), "tags": [format!("subject {}", n % 5)], "marks": (1 + n / 5).to_string(), "questions": 15 });
    let mut body = request(&[], 40, &(0..10).map(row).collect());
    body["sources"] = (1..=20).map(|n| format!("{n}v1")).collect();
    board.post("asha", "draws", body).await.unwrap();
    board.approve().await;
    board.cluster.until(|state| state.wrapped_deal(1).map(drop)).await;
    board
        .cluster
        .until(|state| state.paper_draw(1)?.papers.first().copied())
        .await;
    board.cluster.shutdown.cancel();
    assert!(board.cluster.running.join().await.is_clean());
    (board.cluster.running, board.cluster.shutdown) =
        harness::run(&board.cluster.directory.path().join("data")).await;
    board.cluster.context.urls = vec![format!("https://{}", board.cluster.running.ops_address())];

    let (mut seen, mut papers) = (BTreeSet::new(), Vec::new());
    for shift in 0..40_u8 {
        let name = board
            .cluster
            .until(|state| state.paper_draw(1)?.papers.get(usize::from(shift)).copied())
            .await;
        let paper = board.opened(name);
        assert_eq!(paper.languages, ["en", "mr"]);
        for (place, (item, number)) in paper.items.iter().zip(numbers(&paper)).enumerate() {
            assert_eq!((number % 5, number % 2), (place / 30, place / 15 % 2));
            assert_eq!(
                (&item.section, &item.marks),
                (&format!("Part {}", place / 30), &(1 + number % 2).to_string())
            );
            assert!(seen.insert(number), "question {number} stands twice");
        }
        let opens = 720 * (i64::from(shift) + 1);
        board
            .plan(
                "asha",
                &name.to_string(),
                &format!("Shift {shift}"),
                opens..opens + 180,
            )
            .await
            .unwrap();
        papers.push(name);
    }
    assert_eq!((seen.len(), board.sealed_sizes(&papers).len()), (6000, 1));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_later_draw_takes_what_is_left_and_a_shortage_changes_nothing() {
    let file = "unit,passage,key,stem,a,b\nProse,A tale.,A,Who #1#?,he,she\nProse,A tale.,A,When #2#?,now,then\n\
        Prose,A poem.,A,Who #3#?,he,she\nProse,A poem.,A,When #4#?,now,then\nWords,,A,Which #5#?,this,that\nWords,,A,Which #6#?,this,that\n";
    let board = Board::with_paper(file).await;
    for other in ["unit,key,stem,a,b\nWords,B,which #5#,that,this\n", PAPER] {
        board.send("setter", "papers?title=Other", other).await.unwrap();
    }
    board.release("3v1").await;
    let rows = json!([{ "tags": ["prose"], "questions": 2 }, { "tags": ["unit:Words"], "questions": 1 }]);
    let ask = |papers| request(&["1v1", "2v1"], papers, &rows);
    refused(
        board
            .post("asha", "draws", request(&["1v1", "3v1"], 1, &rows))
            .await,
        "3v1 was released",
    );
    refused(board.post("setter", "draws", ask(1)).await, "403");
    refused(
        board.post("asha", "draws", ask(3)).await,
        "row 2 (Words, worth 1) lacks 1 of 3",
    );
    assert_eq!(
        board.get("asha", "papers").await.unwrap()[0].get("withdrawn"),
        None
    );

    let mut seen = BTreeSet::new();
    for _ in 0..2 {
        let paper = board.opened(board.draw(ask(1)).await[0]);
        let own = numbers(&paper);
        assert_eq!((paper.stimuli.len(), own[0] % 2, own[1]), (1, 1, own[0] + 1));
        assert_eq!(json!(paper.stimuli).to_string().contains("tale"), own[0] == 1);
        seen.extend(own);
    }
    assert_eq!(seen.len(), 6);
    refused(board.post("asha", "draws", ask(1)).await, "allow used questions");
    refused(board.send("asha", "papers/1v1/release", "").await, "withdrawn");
    refused(board.get("asha", "papers/4v1/sources").await, "is closed");
    assert!(board.audit().contains("Drawn: 1 × 3 questions from 1v1"));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_long_file_is_proofread_whole_and_sealed_in_parts_and_two_draws_take_turns() {
    let file = (0..1001)
        .map(|n| format!("\nA,Which #{n}#?,p,q"))
        .fold("key,stem,a,b".to_owned(), |all, row| all + &row);
    let board = Board::with_paper(&file).await;
    let (path, out) = (
        board.cluster.file("bank.csv", &file),
        board.cluster.path("proof.html"),
    );
    assert_eq!(
        board
            .cluster
            .ctl(&["paper", "proof", &path, "--out", out.to_str().unwrap()])
            .await,
        0
    );
    assert_eq!(
        std::fs::read_to_string(out).unwrap().matches("<article>").count(),
        1001
    );
    for questions in [500, 501] {
        board
            .post(
                "asha",
                "draws",
                request(&["1v1", "2v1"], 1, &json!([{ "questions": questions }])),
            )
            .await
            .unwrap();
    }
    board.approve().await;
    let mut seen = BTreeSet::new();
    for number in [1, 2] {
        let paper = board
            .cluster
            .until(|state| state.paper_draw(number)?.papers.first().copied())
            .await;
        seen.extend(numbers(&board.opened(paper)));
    }
    assert_eq!(seen.len(), 1001);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn questions_whose_copies_have_different_keys_are_avoided() {
    let file = |key: &str| {
        (1..30)
            .map(|n| format!("\n{key},Which #{n}#?,p,q"))
            .fold("key,stem,a,b\nA,Which #0#?,p,q".to_owned(), |all, row| all + &row)
    };
    let board = Board::with_paper(&file("A")).await;
    board
        .send("setter", "papers?title=Other", &file("B"))
        .await
        .unwrap();
    let drawn = board
        .draw(request(&["1v1", "2v1"], 1, &json!([{ "questions": 1 }])))
        .await;
    assert_eq!(numbers(&board.opened(drawn[0])), [0]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_question_that_is_used_again_has_its_corrected_key() {
    let board = Board::with_paper(
        "tags,key,stem,a,b,c,d\nx,A,One #1#?,p,q,r,s\ny,A,Two #2#?,p,q,r,s\nz,A,Three #3#?,p,q,r,s\n",
    )
    .await;
    let mut body = request(
        &["1v1"],
        1,
        &json!(["z", "y", "x"].map(|tag| json!({ "tags": [tag], "questions": 1 }))),
    );
    body["blueprint"]["reuse"] = true.into();
    board.draw(body.clone()).await;
    board.enrol(&[1]).await;
    board.plan("asha", "2v1", "real", -300..-240).await.unwrap();
    board.release("2v1").await;
    board.sit(1, 1, RIGHT).await;
    board.close().await;
    assert_eq!(board.totals().await, ["1"]);
    assert_eq!(
        board.get("asha", "papers/2v1/sources").await.unwrap()[0],
        json!({ "item": 1, "source": "1v1", "title": "TET", "source_item": 3 })
    );
    board
        .send("asha", "papers/2v1/key", "item,key\n1,C\n3,D\n")
        .await
        .unwrap();
    board.approve().await;

    board.draw(body.clone()).await;
    let resit = json!({ "paper": "3v1", "opens": Board::now(), "closes": Board::now() + 7_200_000, "candidates": [1], "reason": "x" });
    board.post("asha", "sittings/1/resits", resit).await.unwrap();
    board.approve().await;
    board.release("3v1").await;
    board.sit(2, 1, RIGHT).await;
    board.close().await;
    assert_eq!(board.totals().await, ["3"]);

    board
        .send("asha", "papers/3v1/key", "item,dropped\n2,yes\n")
        .await
        .unwrap();
    board.approve().await;
    refused(
        board.post("asha", "draws", body).await,
        "row 2 (y, worth 1) lacks 1 of 1",
    );
    board.stop().await;
}

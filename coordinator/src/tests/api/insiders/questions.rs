//! A question is its words: where it has been and what was decided about it follow it into every file that is sealed.

use cluster::keys::cluster_key::{ClusterKey, Secret};
use papers::{AnswerKey, Key};
use protocol::{
    exam::ExamId,
    ids::{KeyVersion, PaperRef},
};
use serde_json::{Value, json};

use super::{
    banks::{numbers, request},
    board::{Board, refused},
};

/// Questions with the options p, q and r, of which p is right. Each has a tag of its own.
fn file(numbers: impl IntoIterator<Item = usize>) -> String {
    let rows = numbers
        .into_iter()
        .map(|n| format!("\nt{n},A,Is #{n}# \u{95b} 1.5?,p,q,r"));
    rows.fold("tags,key,stem,a,b,c".to_owned(), |all, row| all + &row)
}

/// The questions of [`file`] from another keyboard, with their options in another order.
fn retyped(numbers: impl IntoIterator<Item = usize>) -> String {
    let rows = numbers
        .into_iter()
        .map(|n| format!("\nt{n},C,I\u{ad}s #{n}# ज\u{93c} १.५,Q,R,P"));
    rows.fold("tags,key,stem,a,b,c".to_owned(), |all, row| all + &row)
}

/// Asks for one paper with exactly these questions, used or not.
fn exactly(source: &str, numbers: &[usize]) -> Value {
    let rows = numbers
        .iter()
        .map(|n| json!({ "tags": [format!("t{n}")], "questions": 1 }));
    let mut body = request(&[source], 1, &rows.collect());
    body["blueprint"]["reuse"] = true.into();
    body
}

fn any(source: &str, papers: u16, questions: u16) -> Value {
    request(&[source], papers, &json!([{ "questions": questions }]))
}

impl Board {
    async fn seal_file(&self, query: &str, file: &str) {
        self.send("setter", &format!("papers?title=File{query}"), file)
            .await
            .unwrap();
    }

    async fn draw_preview(&self, body: Value) -> Value {
        self.post("asha", "draws/preview", body).await.unwrap()
    }

    /// The paper is sat in a new exam, which is then closed.
    async fn make_public(&self, exam: &str, paper: &str) {
        self.post("asha", "exams", json!({ "name": exam, "title": exam }))
            .await
            .unwrap();
        let mut plan = Self::plan_body(paper, exam, -300..-240);
        plan["exam"] = exam.into();
        self.post("asha", "sittings", plan).await.unwrap();
        self.release(paper).await;
        self.post("asha", &format!("exams/{exam}/closing"), json!({}))
            .await
            .unwrap();
        self.approve().await;
        let id = ExamId::of(exam);
        self.cluster
            .until(|state| state.editions(id).next_back()?.signature().map(drop))
            .await;
    }

    async fn correct_key_of(&self, paper: &str, file: &str) {
        self.send("asha", &format!("papers/{paper}/key"), file)
            .await
            .unwrap();
        self.approve().await;
    }

    fn first_key(&self, paper: PaperRef) -> AnswerKey {
        let cluster_key = ClusterKey::read(&self.cluster.path("cluster.key")).unwrap();
        let wrapped = self.read(|state| state.answer_key(paper, KeyVersion(1)).unwrap().wrapped.clone());
        AnswerKey::from_bytes(&cluster_key.unwrap(Secret::Answers(paper), &wrapped).unwrap()).unwrap()
    }

    /// Draws one paper, and returns the text of each question's right option.
    async fn drawn_answers(&self, body: Value) -> Vec<String> {
        let paper = self.draw(body).await[0];
        let key = self.first_key(paper);
        let each = self.opened(paper).items.into_iter().map(|item| {
            let is_right = |id| key.items[&item.no].key == Key::Choice(id);
            item.kind
                .options()
                .iter()
                .find(|one| is_right(one.id))
                .unwrap()
                .text["en"]
                .clone()
        });
        each.collect()
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_question_that_was_sat_is_not_drawn_again_from_a_file_that_was_sealed_again() {
    let board = Board::with_paper(&file(1..=5)).await;
    board.draw(any("1v1", 1, 5)).await;
    board.seal_file("", &file([6])).await;
    // Their exam stays open, so neither key is public.
    for (paper, minutes) in [("2v1", -600..-540), ("3v1", -300..-240)] {
        board.plan("asha", paper, paper, minutes).await.unwrap();
        board.release(paper).await;
    }
    board.seal_file("&version_of=1", &file(1..=7)).await;
    board.seal_file("", &retyped(2..=7)).await;
    assert_eq!(board.draw_preview(any("1v2", 1, 1)).await["used"], 6);
    assert_eq!(board.draw_preview(any("4v1", 1, 1)).await["used"], 5);
    refused(
        board.post("asha", "draws", any("1v2", 1, 2)).await,
        "lacks 1 of 2",
    );

    assert_eq!(numbers(&board.opened(board.draw(any("4v1", 1, 1)).await[0])), [7]);
    refused(
        board.post("asha", "draws", any("1v2", 1, 1)).await,
        "lacks 1 of 1",
    );

    board.seal_file("", &file(1..=2).replace("1.5", "15")).await;
    let both = request(&["1v2", "4v1", "6v1"], 1, &json!([{ "questions": 2 }]));
    let preview = board.draw_preview(both).await;
    assert_eq!([&preview["duplicates"], &preview["rows"][0]["available"]], [6, 2]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn corrections_of_drawn_uploaded_and_source_papers_follow_their_questions() {
    let board = Board::with_paper(&file(1..=7)).await;
    board.draw(exactly("1v1", &[1, 2])).await;
    board.make_public("drawn", "2v1").await;
    board.seal_file("", &file([3, 4])).await;
    board.make_public("uploaded", "3v1").await;
    for (paper, corrected, dropped) in [("2v1", 1, 2), ("3v1", 1, 2), ("1v1", 5, 6)] {
        board
            .correct_key_of(paper, &format!("item,key\n{corrected},B\n"))
            .await;
        board
            .correct_key_of(paper, &format!("item,dropped\n{dropped},yes\n"))
            .await;
    }

    board.seal_file("", &retyped((1..=7).rev())).await;
    assert_eq!(board.draw_preview(any("4v1", 1, 1)).await["faulty"], 3);
    for dropped in [2, 4, 6] {
        refused(
            board.post("asha", "draws", exactly("4v1", &[dropped])).await,
            "lacks 1 of 1",
        );
    }
    assert_eq!(
        board.drawn_answers(exactly("4v1", &[1, 3, 5, 7])).await,
        ["Q", "Q", "Q", "P"]
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_question_is_disputed_while_its_corrections_conflict() {
    let board = Board::with_paper(&file(1..=2)).await;
    board.seal_file("", &file(1..=2)).await;
    board.seal_file("", &retyped(1..=2)).await;
    board.make_public("one", "2v1").await;
    board.make_public("other", "3v1").await;
    // Both make q right in question 1, with different letters. In question 2, the same letter means q and r.
    board.correct_key_of("2v1", "item,key\n1,B\n2,B\n").await;
    board.correct_key_of("3v1", "item,key\n1,A\n2,B\n").await;
    assert_eq!(board.draw_preview(exactly("1v1", &[1])).await["disputed"], 1);
    refused(
        board.post("asha", "draws", exactly("1v1", &[2])).await,
        "corrections conflict",
    );

    board.correct_key_of("2v1", "item,key\n2,C\n").await;
    assert_eq!(board.drawn_answers(exactly("1v1", &[1, 2])).await, ["q", "r"]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn all_papers_of_a_draw_are_warned_of_once_another_exam_has_made_their_bank_public() {
    let board = Board::with_paper(&file(1..=12)).await;
    board.seal_file("", &file([1])).await;
    board.make_public("before", "2v1").await;
    board.draw(any("1v1", 3, 3)).await;
    board.plan("asha", "3v1", "first", -600..-540).await.unwrap();
    board.release("3v1").await;
    let repeats = async |paper: &str| {
        board
            .get("asha", &format!("papers/{paper}/repeats"))
            .await
            .unwrap()
    };
    let unwarned = repeats("4v1").await;
    assert!(
        unwarned.get("repeated").is_none(),
        "the draw has avoided both papers: {unwarned}"
    );

    board.seal_file("", &retyped([2, 3, 20])).await;
    board.make_public("after", "6v1").await;
    for paper in ["4v1", "5v1"] {
        let expected = json!({ "paper": paper, "repeated": 2, "questions": 3, "sources": ["6v1"], "is_upper_bound": true });
        assert_eq!(repeats(paper).await, expected);
    }
    let asked = board.send("asha", "papers/4v1/release", "").await.unwrap();
    let path = format!("approvals/{}", asked["request"].as_str().unwrap());
    let read = board.get("bala", &path).await.unwrap().to_string();
    assert!(read.contains("up to 2 of its 3 may be from paper 6v1"), "{read}");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_sections_minimum_is_kept_where_it_fits_and_both_officers_read_where_it_is_not() {
    let file = "section,minimum,key,stem,a,b\nMaths,1,A,Who #1#?,p,q\nMaths,1,A,Who #2#?,p,q\n\
        Art,2,A,Who #3#?,p,q\nArt,2,A,Who #4#?,p,q\nArt,2,A,Who #5#?,p,q\n";
    let board = Board::with_paper(file).await;
    let row = |name: &str| json!({ "section": name, "tags": [format!("section:{name}")], "questions": 2 });
    let body = request(&["1v1"], 1, &json!([row("Maths"), row("Art")]));
    let asked = board.post("asha", "draws", body).await.unwrap();
    let path = format!("approvals/{}", asked["request"].as_str().unwrap());
    let read = board.get("bala", &path).await.unwrap().to_string();
    for words in [
        "1 of 2 marks in section Maths, and so do the drawn papers",
        "2 of 3 marks in section Art, but the drawn papers do not",
    ] {
        assert!(read.contains(words), "{read}");
    }
    board.approve().await;
    let paper = board
        .cluster
        .until(|state| state.paper_draw(1)?.papers.first().copied())
        .await;
    let minimums: Vec<_> = board
        .first_key(paper)
        .sections
        .iter()
        .map(|one| one.minimum)
        .collect();
    assert_eq!(minimums, [Some(papers::Marks::ONE), None]);
    board.stop().await;
}

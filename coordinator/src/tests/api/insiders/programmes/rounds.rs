//! Planning rounds, and keeping their tests in line with the list. With `PARIKSHA_FULL=1`, the round that is interrupted has
//! 40,000 people in 1,000 tests, and its times are printed.

mod changes;

use std::{collections::BTreeSet, fmt::Write, time::Duration};

use protocol::{exam::ExamId, hall::Day, ids::CandidateId, time::Instant};
use serde_json::{Value, json};
use state::{State, rounds::Stage};

use super::{
    super::board::{Board, PAPER, Reply, refused},
    FLN, MEERA,
};
use crate::harness;

const HEADER: &str = "ID,Name,District,Trainer,Batch,Extra time\n";
const LIST: &str = "a,Anil Apte,mumbai,tara,Morning,\nb,Bina Bhat,mumbai,tara,Morning,\nc,Chitra Chavan,mumbai,tara,Evening,\n\
    d,Dev Desai,pune,vina,X,\ne,Ela Edke,pune,vina,Y,\n";

/// Returns the day that is `ahead` days from today.
fn day(ahead: i64) -> String {
    Day(Day::of(Instant(Board::now())).0 + ahead).to_string()
}

fn person(state: &State, id: &str) -> CandidateId {
    state
        .member_with_id(state.programme_named(FLN).unwrap(), id)
        .unwrap()
        .0
}

fn tests(state: &State, round: &str) -> Vec<ExamId> {
    let programme = state.programme_named(FLN).unwrap();
    state.tests_of_round(programme, round.parse().unwrap()).collect()
}

fn bank(questions: usize) -> String {
    (0..questions).fold("key,stem,a,b,c,d\n".to_owned(), |mut file, n| {
        writeln!(
            file,
            "A,What does a child learn from story {n} of {}?,One {n},Two,Three,Four",
            n * 7919
        )
        .unwrap();
        file
    })
}

impl Board {
    /// Imports a list whatever its warnings, and waits until all rounds follow it.
    async fn give_list(&self, rows: &str) {
        let file = format!("{HEADER}{rows}");
        let preview = self.send(MEERA, "programmes/fln/list", &file).await.unwrap();
        let path = format!(
            "programmes/fln/list?confirmed=true&preview={}",
            preview["preview"].as_str().unwrap()
        );
        self.send(MEERA, &path, &file).await.unwrap();
        self.rounds_in_line().await;
    }

    /// Waits until the leader has tried all that any round needs, and returns its problems.
    async fn rounds_in_line(&self) -> Vec<String> {
        let programme = self.programme_id(FLN);
        for _ in 0..if fixtures::is_full() { 30_000 } else { 1500 } {
            let problems = self.read(|state| {
                let all = state
                    .rounds(programme)
                    .map(|(id, _)| state.round_progress(programme, id));
                let all =
                    all.map(|noted| Some(noted.filter(|one| one.stage != Stage::Running)?.problems.clone()));
                all.collect::<Option<Vec<_>>>()
            });
            if let Some(problems) = problems {
                return problems.concat();
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        panic!("the leader does not finish");
    }

    async fn preview_round(&self, path: &str, body: Value) -> Reply {
        self.post(MEERA, &format!("programmes/fln/{path}"), body).await
    }

    /// Confirms a request about a round, and waits until it is carried out without a problem.
    async fn confirm_round(&self, path: &str, body: Value) -> Reply {
        let reply = self
            .preview_round(&format!("{path}?confirmed=true"), body)
            .await?;
        assert_eq!(self.rounds_in_line().await, [""; 0]);
        Ok(reply)
    }

    async fn plan_from_file(&self, round: Value, file: &str) -> Reply {
        let path = "programmes/fln/rounds-from-file?confirmed=true";
        self.send(MEERA, path, &format!("{round}\n{file}")).await
    }

    /// Describes a round's tests that are not cancelled, such as `+1 09:00 ab` for two people tomorrow morning.
    fn layout(&self, round: &str) -> Vec<String> {
        let today = Day::of(Instant(Self::now()));
        let mut all: Vec<_> = self.read(|state| {
            let each = tests(state, round).into_iter().filter_map(|exam| {
                let terms = state.round_terms(exam).filter(|terms| !terms.is_cancelled())?;
                let paper = terms.planned.paper;
                assert!(state.is_released(paper) || state.schedule(paper).unwrap().at == terms.opens());
                let people = state.candidates_in(exam, None).into_iter();
                let ids: BTreeSet<_> = people
                    .map(|id| state.list_row(exam, id).unwrap().id.clone())
                    .collect();
                let (ahead, ids) = (Day::of(terms.opens()).0 - today.0, String::from_iter(ids));
                Some(if state.has_opened(exam, Instant(Self::now())) {
                    format!("open {ids}")
                } else {
                    format!("+{ahead} {} {ids}", state.zone().format(terms.opens(), "%H:%M"))
                })
            });
            each.collect()
        });
        all.sort();
        all
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_round_gives_each_batch_its_slot_and_the_next_needs_only_its_day() {
    let board = Board::with_programme().await;
    let first = json!({ "days": [day(2)], "minutes": 30, "draw": { "rows": [{ "questions": 3 }] } });
    refused(
        board.plan_from_file(first.clone(), &bank(6)).await,
        "import it first",
    );
    board.give_list(LIST).await;
    let mut crowded = first.clone();
    crowded["slots"] = json!([{ "name": "Morning", "time": "9:00" }]);
    refused(
        board.plan_from_file(crowded, &bank(6)).await,
        "tara's batch Evening in mumbai does not fit, because its trainer has another batch in each slot; add a day or a slot",
    );
    refused(board.plan_from_file(first.clone(), &bank(5)).await, "question");
    assert_eq!(
        board.read(|state| state.paper_refs().count()),
        1,
        "a refusal seals nothing"
    );

    let file = bank(6);
    let (one, two) = tokio::join!(
        board.plan_from_file(first.clone(), &file),
        board.plan_from_file(first, &file)
    );
    assert_eq!([&one.unwrap()["round"], &two.unwrap()["round"]], ["1", "1"]);
    board.rounds_in_line().await;
    assert_eq!(
        board.layout("1"),
        ["+2 09:00 ab", "+2 09:00 d", "+2 18:00 c", "+2 18:00 e"]
    );

    Box::pin(a_second_round_is_checked(&board)).await;

    let next = board
        .confirm_round("rounds", json!({ "days": [day(3)] }))
        .await
        .unwrap();
    assert_eq!(
        (&next["title"], &next["minutes"]),
        (&json!("Training fln, post-test"), &json!(30))
    );
    assert_eq!(
        board.layout("2"),
        ["+3 09:00 ab", "+3 09:00 d", "+3 18:00 c", "+3 18:00 e"]
    );
    let [before, after] = ["1", "2"].map(|round| {
        let paper = |state: &State, id| {
            let exam = tests(state, round)
                .into_iter()
                .find(|exam| state.registered(*exam, person(state, id)).is_some());
            state.round_test(exam.unwrap()).unwrap().paper
        };
        ["a", "d", "c"].map(|id| board.opened(board.read(|state| paper(state, id))).items)
    });
    assert_eq!(before, after);
    each_page_names_the_next(&board).await;
    assert!(
        before[0] == before[1] && before[0] != before[2],
        "each slot has one draw"
    );
    // The feed gives a paper's languages the paper's own revision, which the check reports for the board's paper.
    let mut broken = board.read(State::check);
    broken.retain(|line| !line.contains(": Languages("));
    assert_eq!(broken, [""; 0]);
    board.stop().await;
}

async fn each_page_names_the_next(board: &Board) {
    for (query, round, next) in [("limit=1", "2", json!(1)), ("skip=1&limit=1", "1", json!(null))] {
        let page = board
            .get(MEERA, &format!("programmes/fln/rounds?{query}"))
            .await
            .unwrap();
        assert_eq!(
            (&page["rounds"][0]["round"], &page["next"]),
            (&json!(round), &next)
        );
    }
}

/// Round 1 is two days ahead.
async fn a_second_round_is_checked(board: &Board) {
    let clash = board
        .preview_round("rounds", json!({ "days": [day(2)] }))
        .await
        .unwrap();
    assert!(
        clash["refusals"][0]
            .as_str()
            .unwrap()
            .starts_with("5 people have round 1 at the same time")
    );
    board.enrol(&[1]).await;
    board
        .plan("asha", "1v1", "real", 5 * 1440..5 * 1440 + 60)
        .await
        .unwrap();
    let boards = board
        .preview_round("rounds", json!({ "days": [day(5)] }))
        .await
        .unwrap();
    assert!(
        boards["warnings"][0]
            .as_str()
            .unwrap()
            .contains("mumbai are kept for another exam")
    );
    for (body, words) in [
        (json!({}), "give the round's day"),
        (json!({ "days": [day(-1)] }), "has passed"),
        (json!({ "days": ["soon"] }), "2027-01-31"),
        (
            json!({ "days": [day(3)], "audience": { "trainers": ["tina"] } }),
            "no trainer tina",
        ),
        (json!({ "days": [day(3)], "minutes": 600 }), "12 hours"),
    ] {
        refused(board.confirm_round("rounds", body).await, words);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_leader_completes_a_round_without_making_anything_twice() {
    let (groups, size) = if fixtures::is_full() { (1000, 40) } else { (60, 2) };
    let mut board = Board::with_programme().await;
    let mut rows = String::new();
    for n in 0..groups * size + 501 {
        let (group, district) = (
            (n / size).min(groups),
            ["mumbai", "pune"][(n / size).min(groups) / 3 % 2],
        );
        writeln!(
            rows,
            "p{n},Teacher {n},{district},trainer{},B{},",
            group / 3,
            group % 3
        )
        .unwrap();
    }
    board.give_list(&rows).await;
    let began = Board::now();
    board
        .plan_from_file(json!({ "days": [day(2)] }), &bank(40))
        .await
        .unwrap();
    board
        .cluster
        .until(|state| (tests(state, "1").len() >= 3).then_some(()))
        .await;
    board.cluster.shutdown.cancel();
    assert!(board.cluster.running.join().await.is_clean());
    (board.cluster.running, board.cluster.shutdown) =
        harness::run(&board.cluster.directory.path().join("data")).await;
    let made = board.read(|state| tests(state, "1").len());
    assert_eq!(board.rounds_in_line().await, [""; 0]);
    println!(
        "{made} tests before the restart, and all after {} ms",
        Board::now() - began
    );
    board.read(|state| {
        let all = tests(state, "1");
        let people: Vec<_> = all
            .iter()
            .flat_map(|exam| state.candidates_in(*exam, None))
            .collect();
        // The last group is too large for one test. Two more papers are the board's and the slots'.
        assert_eq!((all.len(), state.paper_refs().count()), (groups + 2, groups + 4));
        assert_eq!(
            [people.len(), BTreeSet::from_iter(people).len()],
            [groups * size + 501; 2]
        );
    });
    board.stop().await;
}

/// Sets up a round whose slot `Morning` opens now, and whose slot `Evening` in three hours.
async fn running() -> Board {
    let board = Board::with_programme().await;
    board.give_list(LIST).await;
    let slots = json!([{ "name": "Morning", "time": "now" }, { "name": "Evening", "time": "+3h" }]);
    board
        .plan_from_file(json!({ "slots": slots }), PAPER)
        .await
        .unwrap();
    board.rounds_in_line().await;
    board
}

//! Scores that are out of date or doubtful say so on every way out, and those that are not say nothing.

use ops_api::{Reconciliation, ResultRow, ReviewRow, Scored, WarningKind};
use protocol::{ids::SittingId, merge::LatePolicy, response::Response};
use serde_json::{Value, json};
use state::Command;

use super::board::{Board, CHOICE, ESSAY, choice};

const NONE: [&str; 0] = [];

fn warns(scored: &Scored, kind: WarningKind) -> bool {
    scored.warnings.iter().any(|warning| warning.kind == kind)
}

/// Two candidates with the right choice, whose essays both markers gave 1 and 3.
async fn marked_and_scored() -> Board {
    let mut board = Board::start().await;
    board.next_exam(2).await;
    for (who, marks) in [(1, 1), (2, 3)] {
        board.sit(who, 2, "river").await;
        assert!(
            board.mark(who, "river", "asha", marks).await && board.mark(who, "river", "ravi", marks).await
        );
    }
    board.score(false).await;
    let exports = board.exports().await;
    assert_eq!((exports.totals(), exports.balances), (vec!["3", "5"], true));
    assert_eq!(exports.kinds(), NONE);
    board
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn marks_a_tolerance_or_a_moderator_after_the_scoring_make_it_out_of_date() {
    let board = marked_and_scored().await;
    assert!(board.mark(1, "river", "asha", 5).await && board.mark(1, "river", "ravi", 5).await);
    let stale = board.exports().await;
    assert_eq!(stale.totals(), ["3", "5"]);
    assert_eq!(
        stale.outdated.unwrap(),
        "marks by people changed for candidate 201"
    );
    assert_eq!(board.ctl("sitting reconcile 2").await, 6);
    let folder = board.linked.cluster.path("out").display().to_string();
    assert_eq!(board.ctl(&format!("result export 2 --dir {folder}")).await, 0);
    let manifest: Value =
        serde_json::from_slice(&std::fs::read(format!("{folder}/manifest.json")).unwrap()).unwrap();
    assert_eq!(manifest["warnings"][0]["kind"], "marks");

    assert!(board.mark(1, "river", "ravi", 4).await);
    board.score(false).await;
    assert_eq!(board.exports().await.kinds(), ["review"], "the markers differ");
    assert_eq!(board.ctl("marks tolerance 2 2 0.5").await, 0);
    assert_eq!(board.exports().await.outdated, None, "they still differ");
    assert_eq!(board.ctl("marks tolerance 2 2 1").await, 0);
    assert_eq!(board.exports().await.kinds(), ["tolerance", "review"]);
    board.score(false).await;
    let current = board.exports().await;
    assert_eq!((current.totals(), current.balances), (vec!["6.5", "5"], true));
    assert_eq!(current.merit[0]["candidate"], "201");

    assert!(board.mark(2, "river", "head", 3).await);
    assert_eq!(board.exports().await.kinds(), NONE, "the moderator agrees");
    assert!(board.mark(2, "river", "head", 0).await);
    assert_eq!(board.exports().await.kinds(), ["marks"]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn scores_without_a_record_are_out_of_date_only_if_they_differ() {
    let board = marked_and_scored().await;
    let (centre, sitting) = (board.linked.cluster.running.centre(), SittingId(2));
    let set = centre.read(|state| state.current_scores(sitting).unwrap());
    assert!(centre.read(|state| state.score_record(set).is_some()));
    // As an earlier version leaves a set: the rows alone.
    let rows_alone = Command::RecordScores {
        sitting,
        key_version: set.key_version,
        policy: LatePolicy::CountLate,
        scores: centre.read(|state| state.scores(set).cloned().collect()),
        last: true,
    };
    centre.propose("test", rows_alone).await.unwrap();
    assert!(centre.read(|state| {
        state
            .score_record(state.current_scores(sitting).unwrap())
            .is_none()
    }));
    let exports = board.exports().await;
    assert!(exports.balances && exports.warnings.is_empty(), "{exports:?}");
    assert!(board.mark(2, "river", "head", 0).await);
    assert_eq!(board.exports().await.kinds(), ["marks"]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn open_attempts_later_answers_and_a_withdrawn_paper_are_warned_of() {
    let mut board = Board::start().await;
    board.next_exam(3).await;
    board.sit(1, 1, "").await;
    board.begin(2).await;
    assert!(warns(&board.score(false).await, WarningKind::Open));
    let open = board.exports().await;
    assert_eq!((open.outdated, open.results[0].warnings.as_str()), (None, "open"));

    board.answer(2, CHOICE, &[choice(2)], false).await;
    board.end(2).await;
    board.sit(3, 2, "").await;
    let why = board.exports().await.outdated.unwrap();
    assert_eq!(why, "more answers arrived for 2 candidates (202, 203)");
    assert!(!warns(&board.score(false).await, WarningKind::Open));

    assert_eq!(board.ctl("paper withdraw 2v1 --reason leaked").await, 0);
    let withdrawn = board.exports().await;
    assert_eq!(withdrawn.warnings[0].text, "its paper 2v1 was withdrawn: leaked");
    assert_eq!(
        (withdrawn.outdated, withdrawn.merit[0]["warnings"].as_str()),
        (None, "withdrawn")
    );
    assert!(warns(&board.score(false).await, WarningKind::Withdrawn));
    assert_eq!(board.ctl("sitting reconcile 2").await, 0, "it still balances");

    board.sit(9, 2, "").await;
    assert_eq!(board.exports().await.kinds(), ["withdrawn", "unregistered"]);
    assert_eq!(
        board
            .import_roster("number,name,district,batch\n209,Late,Pune,b2\n", "")
            .await,
        0
    );
    assert_eq!(board.exports().await.kinds(), ["answers", "withdrawn"]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn late_answers_that_counted_are_not_dropped_without_a_word() {
    let mut board = Board::start().await;
    board.next_exam(1).await;
    board.sit(1, 1, "").await;
    board.score(false).await;
    board.answer(1, CHOICE, &[choice(2)], true).await;
    assert_eq!(board.exports().await.kinds(), NONE, "it does not count");
    assert!(!warns(&board.score(true).await, WarningKind::Policy));

    board.correct_key("item,marks\n1,3\n").await;
    assert_eq!(
        board.exports().await.outdated.unwrap(),
        "its answer key was corrected"
    );
    let report: Reconciliation = board.get("reconciliation").await;
    assert_eq!(
        report.policy.unwrap(),
        "count-late",
        "what the advice is made from"
    );
    assert!(warns(&board.score(false).await, WarningKind::Policy));
    let older: Vec<ResultRow> = board.get("results?key_version=1").await;
    assert_eq!(
        (older[0].total.as_str(), older[0].outdated.is_empty()),
        ("2", false)
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_result_keeps_its_person_and_takes_a_corrected_spelling() {
    let mut board = Board::start().await;
    board.next_exam(3).await;
    board.sit(1, 2, "").await;
    board.sit(2, 1, "").await;
    assert_eq!(board.import_roster("number,name\n201,Asha\n", "").await, 0);
    board.score(false).await;
    assert_eq!(
        board.exports().await.names(),
        ["Asha", "Teacher 2"],
        "until then the roster counts"
    );

    let next_year = "number,name,district,batch\n201,Somebody Else,Nagpur,next\n204,New,Pune,b2\n";
    assert_eq!(board.import_roster(next_year, "").await, 0);
    board.score(false).await;
    let kept = board.exports().await;
    assert_eq!(
        (kept.names(), kept.results[0].district.as_str()),
        (vec!["Asha", "Teacher 2"], "Pune")
    );
    assert_eq!((kept.kinds(), kept.balances), (vec!["roster".to_owned()], true));
    let report: Reconciliation = board.get("reconciliation").await;
    let counts: Vec<_> = report
        .districts
        .iter()
        .map(|one| (one.registered, one.absent))
        .collect();
    assert_eq!(counts, [(3, 1)]);

    // Neither the same file again nor a spelling of the new person's name reaches the former one.
    for roster in [
        next_year,
        "number,name\n201,Somebody Els\n",
        "number,name\n201,Somebody Else\n",
    ] {
        assert_eq!(board.import_roster(roster, "--correct-results 2").await, 0);
        assert_eq!(board.exports().await.names(), ["Asha", "Teacher 2"]);
    }
    let spelling = "number,name,roll\n202,Ravi,R2\n203,Absent,R3\n";
    assert_eq!(board.import_roster(spelling, "--correct-results 99").await, 2);
    assert_eq!(board.import_roster(spelling, "--correct-results 2").await, 0);
    assert_eq!(board.ctl("result correct-name 2 201 --name आशा").await, 0);
    assert_eq!(board.ctl("result correct-name 2 201 --name =1+1").await, 4);
    assert_eq!(board.ctl("result correct-name 2 204 --name New").await, 2);
    let corrected = board.exports().await;
    assert_eq!(
        (corrected.names(), corrected.results[1].roll.as_str()),
        (vec!["आशा", "Ravi"], "R2")
    );
    let centre = board.linked.cluster.running.centre();
    let registered = centre.read(|state| state.candidate(kept.results[0].candidate).unwrap().name.clone());
    assert_eq!(registered, "Somebody Else");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_merit_list_shows_who_missed_a_minimum_and_warns_of_mixed_policies() {
    let mut board = Board::start().await;
    board.next_exam(2).await;
    board.sit(1, 2, "").await;
    board.sit(2, 1, "").await;
    board.score(false).await;
    let merit = board.exports().await.merit;
    assert_eq!(
        [&merit[0]["below_minimum"], &merit[1]["below_minimum"]],
        ["", "Marathi"]
    );
    board.next_exam(1).await;
    board.sit(1, 2, "").await;
    for (count_late, header) in [(false, ""), (true, "2=policy, 3=policy, ")] {
        board.score(count_late).await;
        assert_eq!(
            board
                .csv(board.linked.cluster.url("normalised?sittings=2,3"))
                .await
                .1,
            format!("{header}2=small-slot, 3=small-slot")
        );
    }
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_person_sees_both_devices_answers_and_decides_with_a_reason() {
    let mut board = Board::start().await;
    board.next_exam(1).await;
    board.begin(1).await;
    board.answer(1, CHOICE, &[choice(1), choice(2)], false).await;
    board.end(1).await;
    board.score(false).await;
    let waiting = board.exports().await;
    assert_eq!(
        (waiting.totals(), waiting.kinds(), waiting.balances),
        (vec!["0"], vec!["review".to_owned()], false)
    );
    let cases: Vec<ReviewRow> = board.get("review").await;
    let [case] = cases.as_slice() else {
        panic!("{cases:?}")
    };
    let words: Vec<&str> = case.answers.iter().map(|answer| answer.words.as_str()).collect();
    assert_eq!(
        (case.question.as_str(), words),
        ("Capital of Maharashtra?", vec!["Pune", "Mumbai"])
    );

    let [first, second] = [0, 1].map(|index| case.answers[index].id.clone());
    wrong_decisions_are_refused(&board, &second).await;
    for (answer, total) in [(&first, "-0.5"), (&second, "2")] {
        assert_eq!(
            board
                .ctl(&format!(
                    "marks decide 2 201 1 --answer {answer} --reason telephoned"
                ))
                .await,
            0
        );
        assert_eq!(board.exports().await.kinds()[0], "decisions");
        assert_eq!(
            board.score(false).await.changes[0].why,
            "a decision on an answer under review"
        );
        let decided = board.exports().await;
        assert_eq!(
            (decided.totals(), decided.balances, decided.warnings.len()),
            (vec![total], true, 0)
        );
    }
    let row = &board.table("responses").await.0[0];
    assert_eq!(
        [&row["response"], &row["decision"]],
        [r#"{"choice":2}"#, "telephoned"]
    );

    // The decision was about the answers that the person saw.
    board.answer(1, CHOICE, &[choice(3), choice(1)], false).await;
    assert_eq!(board.score(false).await.under_review, 1);
    assert_eq!(
        board
            .ctl(&format!("marks decide 2 201 1 --answer {second} --reason old"))
            .await,
        4
    );
    board.stop().await;
}

async fn wrong_decisions_are_refused(board: &Board, id: &str) {
    for (wrong, status) in [
        (
            json!({"candidate": 201, "item": 1, "answer": id, "reason": " "}),
            422,
        ),
        (
            json!({"candidate": 201, "item": 1, "answer": "2", "reason": "x"}),
            409,
        ),
        (
            json!({"candidate": 201, "item": 1, "answer": id, "marks": "2", "reason": "x"}),
            400,
        ),
        (
            json!({"candidate": 201, "item": 2, "answer": id, "reason": "x"}),
            404,
        ),
    ] {
        assert_eq!(board.post("review", wrong.clone()).await.0, status, "{wrong}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_chosen_essay_goes_to_the_markers_and_an_answer_that_no_key_judges_gets_marks() {
    let mut board = Board::start().await;
    board.next_exam(1).await;
    board.begin(1).await;
    let texts = ["short", "longer"].map(|text| Response::Text(text.into()));
    board.answer(1, ESSAY, &texts, false).await;
    board.answer(1, CHOICE, &texts[..1], false).await;
    board.end(1).await;
    let cases: Vec<ReviewRow> = board.get("review").await;
    assert_eq!(board.ctl("marks review 2").await, 0);
    let longer = &cases[1].answers[1].id;
    assert_eq!(
        board
            .ctl(&format!("marks decide 2 201 2 --answer {longer} --reason x"))
            .await,
        0
    );
    let status: Value = board.get("marks").await;
    assert_eq!(status[0]["new"], 1);
    assert!(board.mark(1, "longer", "asha", 4).await && board.mark(1, "longer", "ravi", 4).await);
    assert_eq!(
        board.ctl("marks decide 2 201 1 --marks 2.5 --reason x").await,
        4,
        "it is worth 2"
    );
    assert_eq!(board.ctl("marks decide 2 201 1 --marks 1.5 --reason x").await, 0);
    assert_eq!(board.score(false).await.under_review, 0);
    assert_eq!(board.exports().await.totals(), ["5.5"]);
    board.correct_key("item,marks\n1,1\n").await;
    board.score(false).await;
    assert_eq!(board.exports().await.totals(), ["4.75"], "1.5 of 2 is 0.75 of 1");
    board.stop().await;
}

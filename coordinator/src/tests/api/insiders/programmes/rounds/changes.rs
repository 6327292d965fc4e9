//! What reaches a round after it was planned: a new list, a move, a cancellation and a repeat.

use protocol::{exam::ExamId, ids::CandidateId};
use serde_json::json;
use state::{Command, SubjectCommand, rounds::RoundCommand};

use super::{Board, FLN, LIST, MEERA, PAPER, day, person, refused, running, tests};
use crate::tests::api::insiders::board::{RIGHT, WRONG};

impl Board {
    /// Returns somebody's test in a round, its sitting, and their number.
    fn place_of(&self, round: &str, id: &str) -> (ExamId, u32, CandidateId) {
        let programme = self.programme_id(FLN);
        self.read(|state| {
            let number = person(state, id);
            let exam = state
                .test_in_round(programme, round.parse().unwrap(), number)
                .unwrap();
            (exam, state.round_terms(exam).unwrap().original.0, number)
        })
    }

    /// Returns the people of each test of round 1, and whether it has opened.
    fn groups(&self) -> Vec<String> {
        let each = self
            .layout("1")
            .into_iter()
            .map(|test| match test.rsplit_once(' ') {
                Some((time, people)) if time != "open" => people.to_owned(),
                _ => test,
            });
        let mut all: Vec<_> = each.collect();
        all.sort();
        all
    }

    async fn close_test_of(&self, round: &str, id: &str) {
        let exam = self.place_of(round, id).0;
        let name = self.read(|state| state.exam(exam).unwrap().name.clone());
        let body = json!({ "without_missing": true });
        self.post(MEERA, &format!("exams/{name}/ending"), body)
            .await
            .unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_unsupervised_round_needs_no_slots_takes_newcomers_and_passes_its_window_on() {
    let board = Board::with_programme().await;
    board.give_list(LIST).await;
    let two_days = json!({ "unsupervised": true, "days": [day(1), day(2)] });
    refused(board.plan_from_file(two_days, PAPER).await, "only its first day");
    let slots = json!([{ "name": "Open", "time": "now" }]);
    let round = json!({ "unsupervised": true, "open_days": 14, "slots": slots });
    board.plan_from_file(round, PAPER).await.unwrap();
    assert_eq!(board.rounds_in_line().await, [""; 0]);
    assert_eq!(board.groups(), ["open ab", "open c", "open d", "open e"]);

    // Chitra's test closes before Gita joins her batch. Dev moves, and keeps his test.
    let (exam, sitting, chitra) = board.place_of("1", "c");
    let is_out = |state: &state::State| state.is_released(state.round_test(exam)?.paper).then_some(());
    board.cluster.until(is_out).await;
    board.sit(sitting, chitra.0, RIGHT).await;
    board.close_test_of("1", "c").await;
    let list = LIST.replace("d,Dev Desai,pune,vina,X", "d,Dev Desai,mumbai,tara,Morning");
    let newcomers = "f,Faiz Faruqi,mumbai,tara,Morning,\ng,Gita Gore,mumbai,tara,Evening,\n";
    board.give_list(&format!("{list}{newcomers}")).await;
    assert_eq!(
        board.groups(),
        ["open abf", "open c", "open d", "open e", "open g"]
    );

    let next = json!({ "days": [day(2)] });
    let next = board.confirm_round("rounds", next).await.unwrap();
    let opens = next["starts"][0]["opens"].as_i64().unwrap();
    assert_eq!(next["unsupervised_until"], opens + 14 * 24 * 3_600_000);
    let exam = board.place_of("2", "a").0;
    assert!(board.read(|state| state.is_unsupervised(exam)));
    let supervised = json!({ "days": [day(3)], "unsupervised": false });
    let plan = board.preview_round("rounds", supervised).await.unwrap();
    assert_eq!(
        json!([plan["refusals"], plan["grace_minutes"], plan["slots"][0]["name"]]),
        json!([[], 15, "Morning"])
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_list_reaches_planned_tests_but_takes_nobody_out_of_one_that_has_opened() {
    let board = running().await;
    assert_eq!(board.groups(), ["c", "e", "open ab", "open d"]);
    let ((morning, sitting, anil), evening) = (board.place_of("1", "a"), board.place_of("1", "c"));
    board.begin(0, sitting, anil.0, RIGHT).await;
    // Dev may have begun behind a cut line. Ela's batch loses its only member, and Gita's is new.
    let list = "a,Anil B. Apte,pune,vina,Y,\nb,Bina B. Bhat,mumbai,tara,Morning,30\nc,Chitra Chavan,pune,umesh,Evening,\n\
        f,Faiz Faruqi,mumbai,tara,Morning,\ng,Gita Gore,mumbai,tara,Evening,\n";
    let file = format!("{}{list}", super::HEADER);
    let preview = board.send(MEERA, "programmes/fln/list", &file).await.unwrap();
    let note = preview["notes"][0].as_str().unwrap();
    assert!(note.contains("has opened: Anil Apte") && note.contains("Dev Desai") && !note.contains("Chitra"));
    board.give_list(list).await;
    assert_eq!(board.groups(), ["c", "g", "open abf", "open d"]);
    let held = |id| {
        let row = board.read(|state| state.registered(morning, person(state, id)).cloned());
        row.map(|row| (row.registration.name, row.registration.extra_permille))
            .unwrap()
    };
    assert_eq!(
        [held("a"), held("b")],
        [("Anil Apte".into(), 0), ("Bina B. Bhat".into(), 500)]
    );
    let name = board.read(|state| state.exam(morning).unwrap().name.clone());
    let slips = board.get(MEERA, &format!("exams/{name}/slips")).await.unwrap();
    assert!(slips.to_string().contains("Anil B. Apte"));
    let centre = board.cluster.running.centre();
    for (command, words) in [
        (RoundCommand::TakeOut(morning, vec![anil]), "stays in it"),
        (
            RoundCommand::Enrol(evening.0, vec![(anil, protocol::hash::Hash::ZERO)]),
            "has another in its round",
        ),
    ] {
        let outcome = centre
            .propose("examiner fln", Command::Subject(SubjectCommand::Rounds(command)))
            .await;
        refused(outcome.map_err(|error| error.to_string()), words);
    }

    // Chitra turns out to have begun the test that she had left, as she could after a restore.
    board.begin(0, evening.1, evening.2.0, RIGHT).await;
    let is_back = |state: &state::State| {
        let all = tests(state, "1")
            .into_iter()
            .filter_map(|exam| state.round_terms(exam));
        let cancelled = all.filter(state::Terms::is_cancelled).count();
        (cancelled == 2 && !state.has_left_test(evening.0, evening.2)).then_some(())
    };
    board.cluster.until(is_back).await;
    assert_eq!(board.groups(), ["open abf", "open cg", "open d"]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_round_is_moved_with_its_releases_and_a_cancelled_one_frees_its_number() {
    let board = Board::with_programme().await;
    board.give_list(LIST).await;
    let session = board.cluster.file("meera", &board.tokens[MEERA]);
    let ctl = async |line: String| {
        board
            .cluster
            .run(&format!("round {line} --token-file {session}"))
            .await
    };
    let plan = format!(
        "plan fln --file {} --day {}",
        board.cluster.file("quiz.csv", PAPER),
        day(2)
    );
    assert_eq!(ctl(format!("{plan} --dry-run")).await, 0);
    assert!(board.layout("1").is_empty());
    assert_eq!(ctl(plan.clone()).await, 0);
    assert_eq!(
        ctl(format!("move fln 1 --district pune --day {}", day(4))).await,
        0
    );
    assert_eq!(ctl("move fln 1 --slot morning=10:30".into()).await, 0);
    assert_eq!(
        board.layout("1"),
        ["+2 10:30 ab", "+2 18:00 c", "+4 10:30 d", "+4 18:00 e"]
    );
    let lunch = json!({ "slots": [{ "name": "Lunch", "time": "13:00" }] });
    refused(
        board.confirm_round("rounds/1/move", lunch).await,
        "its slots are: Morning, Evening",
    );

    // A new batch follows its district, and one that has no slot left is reported.
    board
        .give_list(&format!(
            "{LIST}f,Faiz Faruqi,pune,umesh,Z,\ng,Gita Gore,pune,vina,Z,\n"
        ))
        .await;
    assert!(board.layout("1").contains(&"+4 10:30 f".to_owned()));
    let planning = board
        .get(MEERA, "programmes/fln/rounds/1/planning")
        .await
        .unwrap();
    assert!(
        planning["problems"][0]
            .as_str()
            .unwrap()
            .starts_with("vina's batch Z in pune does not fit")
    );
    let longer = json!({ "districts": ["pune"], "days": [day(4), day(5)] });
    board.confirm_round("rounds/1/move", longer).await.unwrap();
    assert!(board.layout("1").contains(&"+5 10:30 g".to_owned()));

    assert_eq!(ctl("cancel fln 1".into()).await, 0);
    assert!(board.layout("1").is_empty());
    refused(
        board
            .confirm_round("rounds/1/move", json!({ "days": [day(6)] }))
            .await,
        "is cancelled",
    );
    assert_eq!(ctl(plan).await, 0);
    assert_eq!(board.layout("1").len(), 6);
    assert_eq!(board.get("asha", "incidents").await.unwrap(), json!([]));
    assert_eq!(board.read(state::State::check), [""; 0]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_repeat_takes_absentees_and_low_marks_with_their_present_groups() {
    let board = running().await;
    // Gita leaves the evening's test before it opens, and is on none of its answer sheets.
    let gita = "g,Gita Gore,mumbai,tara,Evening,\n";
    board
        .give_list(&format!("{LIST}f,Faiz Faruqi,mumbai,tara,Morning,\n{gita}"))
        .await;
    let left = board.place_of("1", "g");
    board
        .give_list(&format!("{LIST}f,Faiz Faruqi,mumbai,tara,Morning,\n"))
        .await;
    let now = json!({ "districts": ["mumbai"], "slots": [{ "name": "Evening", "time": "now" }] });
    let moved = board.confirm_round("rounds/1/move", now).await.unwrap();
    assert_eq!((&moved["tests"], &moved["opened"]), (&json!(1), &json!(2)));
    let is_out = |state: &state::State| state.is_released(state.round_test(left.0)?.paper).then_some(());
    board.cluster.until(is_out).await;
    for (id, given) in [("a", RIGHT), ("b", WRONG), ("c", RIGHT)] {
        let (_, sitting, number) = board.place_of("1", id);
        board.sit(sitting, number.0, given).await;
    }
    for id in ["a", "c"] {
        board.close_test_of("1", id).await;
    }
    assert!(board.read(|state| state.sheet(left.0, left.2).is_none()));
    let cancelled = board.confirm_round("rounds/1/cancel", json!({})).await.unwrap();
    assert_eq!(
        (&cancelled["tests"], &cancelled["opened"]),
        (&json!(1), &json!(3))
    );
    partly_cancelled_round_counts_as_held(&board).await;
    let node = board.logs.lock().unwrap()[0].0.node;
    let until = protocol::time::Instant(Board::now() + 24 * 3_600_000);
    let sitting = protocol::ids::SittingId(board.place_of("1", "a").1);
    let confirm = state::deliveries::DeliveryCommand::Confirm(sitting, vec![(node, until)]);
    board
        .propose(Command::Subject(SubjectCommand::Deliveries(confirm)))
        .await;

    let repeat = |absent, below: Option<u8>| json!({ "absent": absent, "below_percent": below, "round": { "days": [day(2)] } });
    refused(
        board.preview_round("rounds/1/repeat", repeat(false, None)).await,
        "whom the repeat is for",
    );
    let low = board
        .preview_round("rounds/1/repeat", repeat(false, Some(70)))
        .await
        .unwrap();
    assert_eq!(low["people"], 1);
    for _ in 0..2 {
        let planned = board
            .confirm_round("rounds/1/repeat", repeat(true, Some(70)))
            .await
            .unwrap();
        assert_eq!(
            (&planned["round"], &planned["people"]),
            (&json!("1.1"), &json!(3))
        );
    }
    let list = LIST.replace("b,Bina Bhat,mumbai,tara,Morning", "b,Bina Bhat,pune,vina,Y");
    board
        .give_list(&format!("{list}f,Faiz Faruqi,mumbai,tara,Morning,\n"))
        .await;
    let [b, e, f] = ["b", "e", "f"].map(|id| board.place_of("1.1", id).0);
    assert!(b == e && b != f);
    refused(
        board.preview_round("rounds/1/repeat", repeat(true, None)).await,
        "nobody needs this repeat; ask again",
    );
    board.stop().await;
}

async fn partly_cancelled_round_counts_as_held(board: &Board) {
    let shown = board.get(MEERA, "programmes/fln/rounds/1").await.unwrap();
    assert_ne!(shown["stage"], "cancelled");
    let next = board.preview_round("rounds", json!({ "days": [day(3)] })).await;
    assert_eq!(next.unwrap()["round"], "2");
}

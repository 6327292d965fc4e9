//! A resit at another venue: its preview, the draw of its seats, and what feeds and result lists then say.

use std::collections::BTreeSet;

use exams::{Venue, VenueHall};
use protocol::{
    feed::Document,
    ids::{CandidateId, DistrictId, Revision},
};
use serde_json::{Value, json};
use state::{Command, SubjectCommand, venues::VenueCommand};

use super::{super::board::tet, ALPHA, BETA, Board, PAPER, RIGHT, board, refused, site};

/// Plans a resit on paper 2v1 that opens in so many minutes, and returns its preview.
async fn plan(board: &Board, candidates: &[u32], minutes: i64) -> Value {
    let paper = PAPER.replace("SECRET", &format!("Resit {}", candidates[0]));
    board.send("setter", "papers?title=Resit", &paper).await.unwrap();
    let opens = Board::now() + minutes * 60_000;
    let resit = json!({ "candidates": candidates, "paper": "2v1", "opens": opens, "closes": opens + 1_800_000, "reason": "A leak" });
    let preview = board
        .post("asha", "sittings/1/resits/preview", resit.clone())
        .await
        .unwrap();
    board.post("asha", "sittings/1/resits", resit).await.unwrap();
    board.approve().await;
    preview
}

async fn draw(board: &Board, resit: u32, seed: u64, venues: &[&str]) -> Result<Value, String> {
    let body = json!({ "seed": seed, "spare_percent": 0, "venues": venues });
    board
        .post("asha", &format!("exams/tet/resits/{resit}/allotment"), body)
        .await
}

async fn order(board: &Board, effect: Value) {
    board
        .post(
            "asha",
            "exams/tet/adjustments",
            json!({ "effect": effect, "reason": "The court" }),
        )
        .await
        .unwrap();
    board.approve().await;
}

/// Gives a venue in Mumbai halls of these sizes. The first is called `Lab`.
async fn put_venue(board: &Board, name: &str, sizes: &[u16]) {
    let halls = ["Lab", "Library", "Gym"]
        .into_iter()
        .zip(sizes)
        .map(|(name, seats)| VenueHall {
            name: name.into(),
            seats: *seats,
            accessible: true,
        });
    let venue = Venue {
        district: DistrictId(1),
        name: name.into(),
        address: String::new(),
        halls: halls.collect(),
    };
    board
        .propose(Command::Subject(SubjectCommand::Venues(VenueCommand::Put(vec![
            venue,
        ]))))
        .await;
    board
        .cluster
        .until(|state| (state.venue(DistrictId(1), name)?.halls[0].seats == sizes[0]).then_some(()))
        .await;
}

fn seats(board: &Board, ids: &[u32]) -> Vec<String> {
    let seat = |id: &u32| {
        board.read(|state| {
            state::exam::seat_in_words(
                &state
                    .registered(tet(), CandidateId(*id))
                    .unwrap()
                    .registration
                    .seat,
            )
        })
    };
    ids.iter().map(seat).collect()
}

/// The candidates in the feed of a venue's own nodes.
fn entrants(board: &Board, venue: &str) -> BTreeSet<u32> {
    let feed = board.read(|state| state.feed(site(venue), Revision(0), usize::MAX));
    let pages = feed.into_iter().filter_map(|entry| match entry.document {
        Document::Entrants(page) => Some(page.entrants),
        _ => None,
    });
    pages.flatten().map(|one| one.candidate.id.0).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_resit_is_drawn_at_another_venue_and_the_lists_say_where_each_sat() {
    let board = board(-300..-240).await;
    for (node, id) in [(ALPHA, 1), (ALPHA, 2), (BETA, 4)] {
        board.record(node, (1, id), board.whole_attempt(1, RIGHT)).await;
    }
    board.close().await;
    order(&board, json!({ "annul": { "sitting": 1, "candidates": [1] } })).await;
    let preview = plan(&board, &[1, 2], -1).await;
    assert_eq!(preview["annul_in"], "tet");
    assert!(
        preview["warnings"]
            .to_string()
            .contains("for 1 of these candidates, a first attempt still counts")
    );

    refused(draw(&board, 1, 7, &[]).await, "sitting 1 is no resit");
    refused(
        draw(&board, 2, 7, &["pune/Beta"]).await,
        "no exam centre `pune/Beta`",
    );
    assert_eq!(draw(&board, 2, 7, &["Beta"]).await.unwrap()["seated"], 2);
    assert!(entrants(&board, "Beta").is_superset(&[1, 2].into()));
    assert!(entrants(&board, "Alpha").is_disjoint(&[1, 2].into()));
    board.release("2v1").await;
    refused(draw(&board, 2, 8, &[]).await, "has opened");
    for id in [1, 2] {
        board
            .record(BETA, (2, id), board.whole_attempt(2, [3, 1, 1]))
            .await;
    }
    board.close().await;
    let rules = json!({ "pass": "100%", "rounding": "exact", "papers": { "2v1": "as-scored" }, "tie_breaks": ["fewer-wrong"] });
    board.post("asha", "exams/tet/rules", rules).await.unwrap();
    board.approve().await;
    order(
        &board,
        json!({ "award": { "candidates": { "1": "5", "4": "1" } } }),
    )
    .await;

    let summary = board.get("asha", "exams/tet/summary").await.unwrap();
    assert_eq!([&summary["awarded"], &summary["qualified_by_award"]], [2, 1]);
    assert_eq!(
        summary["venues"][1],
        json!({ "district": "mumbai", "venue": "Beta", "counts": { "qualified": 2, "not-qualified": 1, "absent": 1 } })
    );
    for (query, header, end) in [
        ("", ",remark", ",the total includes an award of 1"),
        ("?extended=true", ",remark,venue,awarded", ",,Beta,1"),
    ] {
        let list = board.text(&format!("exams/tet/results{query}")).await;
        let lines: Vec<_> = list.lines().collect();
        assert!(
            lines[0].ends_with(header) && lines[1].contains(",qualified,2,") && lines[1].ends_with(end),
            "{list}"
        );
    }
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_resit_takes_the_seats_of_the_first_sitting_but_not_those_of_another_resit() {
    let board = board(-300..-240).await;
    board.enrol(&[7, 8]).await;
    put_venue(&board, "Beta", &[5]).await;
    plan(&board, &[1, 2, 3, 7, 8], 60).await;
    let drawn = draw(&board, 2, 1 << 40, &["Beta"]).await.unwrap();
    assert_ne!(drawn["seed"], 1_u64 << 40, "the centre draws the seed");
    assert!(seats(&board, &[1, 2, 3, 7, 8]).contains(&seats(&board, &[4])[0]));
    let exam = board.get("asha", "exams/tet").await.unwrap().to_string();
    assert!(!exam.contains("somebody else has their seat"), "{exam}");
    let seating = board.text("exams/tet/export?list=seating").await;
    assert_eq!(
        [",Beta,1,", ",Beta,2,"].map(|row| seating.matches(row).count()),
        [2, 5],
        "{seating}"
    );

    order(&board, json!({ "annul": { "sitting": 1, "candidates": [6] } })).await;
    assert_eq!(plan(&board, &[6], 70).await["annul_in"], Value::Null);
    refused(draw(&board, 3, 7, &["Beta"]).await, "no seat was changed");
    let by_hand = json!({ "exam": "tet", "patch": { "venue": "Beta", "hall": "Lab", "seat": "1" } });
    refused(
        board.post("asha", "candidates/6/registrations", by_hand).await,
        "seat 1",
    );
    assert_eq!(seats(&board, &[6]), ["Gamma, Lab, seat 6"]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_full_venue_is_drawn_again_although_that_takes_several_commands() {
    let board = board(-300..-240).await;
    let ids: Vec<_> = (1001..=1540).collect();
    for some in ids.chunks(270) {
        let entry = |id| json!({ "number": id, "access_code": protocol::roster::access_code(rand::random()), "patch": { "name": "Teacher", "preferences": [1] } });
        let entries: Vec<_> = some.iter().map(entry).collect();
        board
            .post("asha", "exams/tet/registrations", json!({ "entries": entries }))
            .await
            .unwrap();
    }
    put_venue(&board, "Delta", &[180; 3]).await;
    plan(&board, &ids, 60).await;
    draw(&board, 2, 1, &["Delta"]).await.unwrap();
    let first = seats(&board, &ids);
    draw(&board, 2, 2, &[]).await.unwrap();
    let second = seats(&board, &ids);
    assert_ne!(first, second);
    assert_eq!(BTreeSet::from_iter(&first), BTreeSet::from_iter(&second));
    assert_eq!(BTreeSet::from_iter(second).len(), 540);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nobody_is_moved_for_a_resit_while_their_sitting_runs() {
    let board = board(-1..120).await;
    plan(&board, &[1], 600).await;
    refused(draw(&board, 2, 7, &["Beta"]).await, "until sitting 1 has ended");
    refused(
        give(&board, "tet", 1, ("Alpha", 2)).await,
        "candidate 2 of exam tet",
    );
    give(&board, "tet", 1, ("Alpha", 9)).await.unwrap();
    board.stop().await;
}

/// Registers the candidates 11 to 15 for the exam `ctet`, and plans its sitting on `paper`.
async fn other_exam(board: &Board, paper: &str, minutes: std::ops::Range<i64>) {
    let file = PAPER.replace("SECRET", "Other");
    board.send("setter", "papers?title=Other", &file).await.unwrap();
    board.create_exam("ctet", "CTET").await;
    let entry = |id| json!({ "number": id, "access_code": protocol::roster::access_code(rand::random()), "patch": { "name": format!("Clerk {id}"), "preferences": [1] } });
    let entries: Vec<_> = (11..=15).map(entry).collect();
    board
        .post("asha", "exams/ctet/registrations", json!({ "entries": entries }))
        .await
        .unwrap();
    let plan = Board::plan_body_in("ctet", paper, "Other", minutes);
    board.post("asha", "sittings", plan).await.unwrap();
}

async fn give(board: &Board, exam: &str, id: u32, (venue, seat): (&str, u16)) -> Result<Value, String> {
    let body = json!({ "exam": exam, "patch": { "venue": venue, "hall": "Lab", "seat": seat.to_string() } });
    board
        .post("asha", &format!("candidates/{id}/registrations"), body)
        .await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_resits_seats_are_not_given_away_by_hand_or_by_an_ordinary_draw() {
    let board = board(-3000..-2940).await;
    put_venue(&board, "Beta", &[5]).await;
    plan(&board, &[4, 5], 60).await;
    other_exam(&board, "3v1", 60..90).await;
    refused(
        give(&board, "ctet", 11, ("Beta", 4)).await,
        "candidate 4 of exam tet",
    );

    // A command that the service has not checked meets the same rule.
    let patch = exams::Patch {
        venue: Some("Beta".into()),
        hall: Some("Lab".into()),
        seat: Some("5".into()),
        ..exams::Patch::default()
    };
    let entry = state::exam::Entry {
        id: CandidateId(11),
        code_hash: None,
        patch,
    };
    let command = state::exam::ExamCommand::Register(protocol::exam::ExamId::of("ctet"), vec![entry]);
    let centre = board.cluster.running.centre();
    let reply = centre.propose("officer asha", Command::Subject(SubjectCommand::Exam(command)));
    refused(
        reply.await.map_err(|why| why.to_string()),
        "would both have Beta, Lab, seat 5",
    );

    let draw = json!({ "exams": ["ctet"], "seed": 7, "spare_percent": 0, "venues": ["mumbai/Beta"] });
    assert_eq!(
        board.post("asha", "allotment", draw).await.unwrap()[0]["seated"],
        3
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_move_is_refused_if_its_seats_were_given_while_it_waited() {
    let board = board(60..100).await;
    other_exam(&board, "2v1", 300..340).await;
    let moved = json!({ "change": { "kind": "move", "opens": Board::now() + 3_600_000 }, "reason": "Rain" });
    let asked = board.post("asha", "sittings/2/changes", moved).await.unwrap();
    let approval = format!("approvals/{}/approve", asked["request"].as_str().unwrap());
    give(&board, "ctet", 11, ("Alpha", 1)).await.unwrap();
    refused(
        board.send("bala", &approval, "").await,
        "would both have Alpha, Lab, seat 1",
    );
    give(&board, "ctet", 11, ("Alpha", 11)).await.unwrap();
    board.send("bala", &approval, "").await.unwrap();
    board.stop().await;
}

//! Venues with their own nodes, from a change at one of them to the published result.

mod annulments;
mod resit_seats;
mod results;

use exams::{Venue, VenueHall};
use protocol::{
    hall::{Day, Hall},
    ids::{DistrictId, SittingId},
    site::Site,
    telephone::{Code, Order},
    time::Instant,
    watermark::Watermark,
};
use serde_json::{Value, json};
use state::{Command, SubjectCommand, venues::VenueCommand};

use super::board::{Board, PAPER, RIGHT, WRONG, refused};

/// The places of the venues' logs on the [`Board`].
const ALPHA: usize = 2;
const BETA: usize = 3;

fn site(venue: &str) -> Site {
    Venue::site_named(DistrictId(1), venue)
}

async fn seat(board: &Board, id: u32, venue: &str) -> Result<Value, String> {
    let patch = json!({ "venue": venue, "hall": "Lab", "seat": id.to_string() });
    board
        .post(
            "asha",
            &format!("candidates/{id}/registrations"),
            json!({ "exam": "tet", "patch": patch }),
        )
        .await
}

/// In Mumbai, 1 to 3 sit at Alpha and 4 and 5 at Beta, which have a node each. 6 sits at Gamma, which has none. Pune has a Beta too.
async fn board(minutes: std::ops::Range<i64>) -> Board {
    let board = Board::with_paper(PAPER).await;
    board
        .cluster
        .until(|state| state.has_site_keys().then_some(()))
        .await;
    let venues = [(1, "Alpha"), (1, "Beta"), (1, "Gamma"), (2, "Beta")].map(|(district, name)| Venue {
        district: DistrictId(district),
        name: name.into(),
        address: String::new(),
        halls: vec![VenueHall {
            name: "Lab".into(),
            seats: 20,
            accessible: true,
        }],
    });
    board
        .propose(Command::Subject(SubjectCommand::Venues(VenueCommand::Put(
            venues.into(),
        ))))
        .await;
    for venue in ["Alpha", "Beta"] {
        let token = board
            .cluster
            .venue_token(&format!("{}-1", venue.to_lowercase()), "mumbai", venue)
            .await;
        let log = board.cluster.join_node(&token).await.unwrap().log;
        board.logs.lock().unwrap().push((log, Watermark::default(), 0));
    }
    board.enrol(&[1, 2, 3, 4, 5, 6]).await;
    for (id, venue) in (1..).zip(["Alpha", "Alpha", "Alpha", "Beta", "Beta", "Gamma"]) {
        seat(&board, id, venue).await.unwrap();
    }
    board.plan("asha", "1v1", "real", minutes).await.unwrap();
    board.release("1v1").await;
    board
}

fn at(change: &Value, venues: &[&str]) -> Value {
    json!({ "change": change, "venues": venues, "reason": "No power" })
}

async fn change(board: &Board, body: Value) {
    board.post("asha", "sittings/1/changes", body).await.unwrap();
    board.approve().await;
}

/// The address of a site's only node.
fn address(board: &Board, venue: &str) -> String {
    let url = board.read(|state| {
        state
            .address_at(site(venue), protocol::ids::CandidateId(1))
            .unwrap()
            .to_owned()
    });
    url.trim_end_matches('/').to_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_change_names_venues_and_each_gets_codes_under_its_own_key() {
    let board = board(-1..120).await;
    let more = json!({ "kind": "more-time", "seconds": 600 });
    let preview = async |body| board.post("asha", "sittings/1/changes/preview", body).await;
    refused(
        preview(at(&more, &["Beta"])).await,
        "write one of `mumbai/Beta`, `pune/Beta`",
    );
    refused(
        preview(at(&more, &["Alpha", "Atlantis"])).await,
        "no exam centre `Atlantis`",
    );
    refused(
        preview(at(&more, &["Gamma"])).await,
        "has no exam servers of its own",
    );
    refused(
        preview(json!({ "change": more, "venues": ["Alpha"], "districts": ["mumbai"] })).await,
        "not both",
    );
    board.begin(ALPHA, 1, 1, RIGHT).await;
    let shown = preview(at(&more, &["alpha"])).await.unwrap();
    assert_eq!(
        (&shown["districts"], &shown["venues"][0]["counts"]["open"]),
        (&json!([]), &json!(1))
    );
    assert!(
        shown["warnings"].to_string().contains("not heard: alpha-1. They"),
        "{shown}"
    );

    change(&board, at(&more, &["Alpha"])).await;
    change(
        &board,
        json!({ "change": { "kind": "more-time", "seconds": 300 }, "districts": ["mumbai"] }),
    )
    .await;
    change(
        &board,
        at(
            &json!({ "kind": "notice", "text": "Stay seated" }),
            &["Beta (Mumbai)"],
        ),
    )
    .await;
    let detail = board.get("clerk", "sittings/1").await.unwrap();
    let brief = |row: &Value| {
        json!([
            row["venue"],
            row["more_time_ms"],
            row["notices"],
            row["counts"]["expected"]
        ])
    };
    let rows = ["districts", "venues"]
        .into_iter()
        .flat_map(|list| detail[list].as_array().unwrap());
    assert_eq!(
        rows.map(brief).collect::<Value>(),
        json!([
            [null, 300_000, 0, 6],
            ["Alpha", 900_000, 0, 3],
            ["Beta", 300_000, 1, 2]
        ])
    );
    assert_eq!(
        detail["revisions"][0]["what"],
        "10m more time for sitting 1 at Alpha (mumbai)"
    );
    assert_eq!(detail["sitting"]["candidates"], 6);

    codes_and_sheets(&board).await;
    board.stop().await;
}

async fn codes_and_sheets(board: &Board) {
    let codes = board.get("asha", "sittings/1/codes?cut_off=true").await.unwrap();
    assert_eq!(codes.as_array().unwrap().len(), 3, "{codes}");
    let sitting = board.read(|state| state.sitting(SittingId(1)).cloned().unwrap());
    let mut keys = Vec::new();
    for venue in ["", "Alpha", "Beta"] {
        keys.push(
            board
                .cluster
                .until(|state| state.telephone_key(site(venue)))
                .await,
        );
    }
    for (place, seconds) in [300, 900, 300].into_iter().enumerate() {
        let code: Code = codes[place]["code"].as_str().unwrap().parse().unwrap();
        let read: Vec<_> = keys.iter().map(|key| code.verify(key, &sitting)).collect();
        assert_eq!(
            read,
            [0, 1, 2].map(|of| (of == place).then_some(Order::MoreTime(seconds)))
        );
    }

    let made = board
        .post("asha", "halls/sheets?district=mumbai", json!(null))
        .await
        .unwrap();
    for (venue, serving, key) in [("Alpha", "Alpha", keys[1]), ("Gamma", "", keys[0])] {
        let sheet = made["sheets"]
            .as_array()
            .unwrap()
            .iter()
            .find(|one| one["centre"] == venue)
            .unwrap();
        let hall = Hall {
            centre: venue.into(),
            name: "Lab".into(),
        };
        assert_eq!(
            sheet["code"],
            hall.id().code(&key, Day::of(Instant(Board::now())))
        );
        assert_eq!(
            sheet["addresses"],
            json!([format!("{}/hall", address(board, serving))])
        );
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cards_carry_the_address_of_a_venues_own_nodes() {
    let board = board(3000..3100).await;
    let read = async |id: u32| {
        board
            .post(
                "asha",
                "cards/read",
                json!({ "people": [{ "number": id, "codes": [] }] }),
            )
            .await
    };
    let url = |rows: Value| rows[0]["card"]["exams"][0]["sign_in_url"].clone();
    assert_eq!(
        url(read(1).await.unwrap()),
        format!("{}/#c=1", address(&board, "Alpha"))
    );
    assert_eq!(url(read(6).await.unwrap()), "");
    board.cluster.venue_token("gamma-1", "mumbai", "Gamma").await;
    refused(read(6).await, "no exam server of Gamma (mumbai) has joined yet");
    let plan = board
        .post("asha", "cards/plan", json!({ "exams": ["tet"] }))
        .await
        .unwrap();
    let joined: Value = plan["venues"]
        .as_array()
        .unwrap()
        .iter()
        .map(|one| one["own_nodes"].clone())
        .collect();
    assert_eq!(joined, json!([1, 1, 0]));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_late_move_is_refused_or_becomes_a_case() {
    let board = board(-1..120).await;
    board.begin(ALPHA, 1, 1, RIGHT).await;
    refused(
        seat(&board, 1, "Beta").await,
        "has begun sitting 1 at Alpha (mumbai)",
    );
    change(&board, at(&json!({ "kind": "cancel" }), &["Alpha"])).await;
    refused(seat(&board, 1, "Gamma").await, "could begin it again");

    // Beta has no line, so the centre has not heard of this start.
    let moved = seat(&board, 4, "Gamma").await.unwrap().to_string();
    assert!(moved.contains("can still begin there too"), "{moved}");
    board.begin(0, 1, 4, RIGHT).await;
    board.begin(0, 1, 4, RIGHT).await;
    assert_eq!(board.get("asha", "cases").await.unwrap()["open"], 0);
    board.begin(BETA, 1, 4, WRONG).await;
    let case = &board.get("asha", "cases").await.unwrap()["cases"][0];
    assert_eq!(
        (&case["kind"], &case["candidates"]),
        (&json!("sat-twice"), &json!([4]))
    );
    assert!(
        case["text"]
            .as_str()
            .unwrap()
            .starts_with("Began at mumbai and at Beta (mumbai).")
    );
    for path in ["overview", "exams/tet/closing"] {
        let shown = board.get("bala", path).await.unwrap();
        assert!(
            !shown["cases"]
                .to_string()
                .trim_matches(['[', ']', '0'])
                .is_empty()
                && !shown["cases"].is_null(),
            "{shown}"
        );
    }
    let dismissal = json!({ "cases": [case["id"]], "reason": "Beta signed in the wrong person" });
    let asked = board.post("asha", "cases/dismissals", dismissal).await.unwrap();
    assert_eq!(asked["done"], false, "one officer must not hide it");
    board.approve().await;
    assert_eq!(board.get("asha", "cases").await.unwrap()["open"], 0);
    board.stop().await;
}

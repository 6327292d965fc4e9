//! Attendance, corrections at the door, a candidate's time and replaced codes, as the board sees them.

use protocol::{
    feed::{Document, DocumentKey},
    hall::{Act, Correction, Day, Deed, Hall, Seat},
    ids::{DistrictId, GrantId, Revision},
    record::Event,
    time::Instant,
};
use serde_json::{Value, json};

use super::{
    board::{Board, PAPER, RIGHT, refused},
    cases::entry,
};

const MUMBAI: DistrictId = DistrictId(1);

fn corrected(medium: &str, place: Option<(&str, &str)>) -> Deed {
    let correction = Correction {
        medium: Some(medium.into()),
        place: place.map(|(name, label)| Seat {
            hall: Hall {
                centre: String::new(),
                name: name.into(),
            },
            label: label.into(),
        }),
        ..Correction::default()
    };
    Deed::Corrected(correction)
}

fn codes_in_feed(board: &Board, district: DistrictId) -> Option<Document> {
    let feed = board.read(|state| state.feed(district, Revision(0), usize::MAX));
    let mut documents = feed.into_iter().map(|one| one.document);
    documents.find(|one| one.key() == DocumentKey::HallCodes)
}

fn on_sheets(board: &Board) -> Value {
    let sheets = board.sheets();
    sheets
        .iter()
        .map(|one| json!([one.medium, one.seat[1], one.seat[2]]))
        .collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nobody_who_sat_is_just_absent_and_time_is_shown_by_its_parts() {
    let board = Board::running(PAPER, &[1, 2, 3, 4, 100]).await;
    for (candidate, mark) in [(1, Act::Present), (2, Act::Absent), (4, Act::Absent)] {
        board.record(0, (1, candidate), entry(1, mark)).await;
    }
    board
        .record(0, (1, 1), entry(2, corrected("ur", Some(("Lab", "B2")))))
        .await;
    for (node, candidate) in [(0, 1), (0, 2), (0, 3), (1, 100)] {
        board
            .record(node, (1, candidate), board.whole_attempt(1, RIGHT))
            .await;
    }
    let lost = Event::Extended {
        id: GrantId::EXTRA_TIME,
        extra_ms: 60_000,
    };
    board.record(0, (1, 2), vec![lost]).await;

    let halls = board.get("viewer", "sittings/1/progress").await.unwrap()["halls"].take();
    let counts = |hall: &Value| {
        json!(["name", "present", "absent", "begun_absent", "begun_unmarked"].map(|field| &hall[field]))
    };
    assert_eq!(counts(&halls["mumbai"][0]), json!(["Lab", 1, 0, 0, 0]));
    assert_eq!(counts(&halls["mumbai"][1]), json!(["", 0, 1, 1, 1]));
    assert_eq!(
        counts(&halls["pune"][0]),
        json!(["", 0, 0, 0, 0]),
        "it takes no attendance"
    );

    let found = board.get("asha", "sittings/1/attendance").await.unwrap();
    let doors: Value = found["unchecked"]
        .as_array()
        .unwrap()
        .iter()
        .map(|one| json!([one["number"], one["door"]]))
        .collect();
    assert_eq!(doors, json!([[2, "begun-absent"], [3, "begun-unmarked"]]));
    let changes = json!([
        "medium ur instead of none",
        "hall Lab instead of none",
        "seat B2 instead of none"
    ]);
    assert_eq!(found["corrected"][0]["changes"], changes);
    assert_eq!(
        board.get("asha", "candidates/1").await.unwrap()["exams"][0]["corrected"],
        changes
    );
    let second = board.get("asha", "candidates/2").await.unwrap()["exams"][0].take();
    assert_eq!(
        json!([second["door"], second["time"]["lost_ms"]]),
        json!(["begun-absent", 60_000])
    );

    let file = board.text("sittings/1/attendance/file").await;
    for part in [
        "Lab,B2,ur,,present,yes",
        "absent,yes,\"began, although marked absent\"",
        "1 min for lost time",
        "absent,no,,,",
    ] {
        assert!(file.contains(part), "{file} lacks {part}");
    }
    let own = board
        .get("clerk", "sittings/1/attendance/file")
        .await
        .unwrap()
        .to_string();
    assert!(file.contains("Teacher 100") && !own.contains("Teacher 100"));
    assert_eq!(board.cluster.ctl(&["hall", "attendance", "1"]).await, 0);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sheets_and_results_follow_the_corrections_that_an_edition_covers() {
    let board = Board::over(PAPER, &[1, 2, 100]).await;
    board
        .record(0, (1, 1), entry(1, corrected("ur", Some(("Lab", "B2")))))
        .await;
    for candidate in [1, 2] {
        board.sit(1, candidate, RIGHT).await;
    }
    let events = [
        entry(2, corrected("ur", Some(("Lab", "C1")))),
        board.whole_attempt(1, RIGHT),
    ];
    let cut_off = board.frame(1, (1, 100), events.concat()).await;
    board.close().await;
    board.deliver(cut_off).await;
    board.record(0, (1, 2), entry(3, corrected("ur", None))).await;
    let (first, none) = (json!(["ur", "Lab", "B2"]), json!(["", "", ""]));
    assert_eq!(on_sheets(&board), json!([first, none, none]));

    for admit in [
        json!({ "logs": "pune" }),
        json!({ "details": [{ "candidate": 1, "name": "Asha" }] }),
    ] {
        board.except(admit).await.unwrap();
    }
    assert_eq!(on_sheets(&board), json!([first, none, ["ur", "Lab", "C1"]]));
    board
        .send("asha", "papers/1v1/key", "item,dropped,mediums\n1,yes,Urdu\n")
        .await
        .unwrap();
    board.approve().await;
    let results = board.text("exams/tet/results").await;
    let maxima: Vec<_> = results
        .lines()
        .skip(1)
        .filter_map(|row| row.split(',').nth(4))
        .collect();
    assert_eq!(maxima, ["2", "3", "2"], "the question is dropped for Urdu alone");

    board
        .except(json!({ "details": [{ "candidate": 100, "medium": "mr" }] }))
        .await
        .unwrap();
    assert_eq!(
        on_sheets(&board)[2],
        json!(["mr", "Lab", "C1"]),
        "two officers overrule the hall"
    );
    board
        .post("asha", "exams/tet/publications", json!({ "stage": "final" }))
        .await
        .unwrap();
    board.approve().await;
    board.verified(1).await;
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_replaced_code_reaches_feed_and_sheets_and_a_nodes_later_one_is_followed() {
    let board = Board::running(PAPER, &[1, 100]).await;
    let (hall, day) = (Hall::default().id(), Day::of(Instant(Board::now())));
    let date = jiff::Timestamp::from_second(day.0 * 86_400)
        .unwrap()
        .strftime("%F")
        .to_string();
    let key = board.cluster.until(|state| state.telephone_key(MUMBAI)).await;
    let printed = async || {
        let made = board
            .send("asha", &format!("halls/sheets?district=mumbai&day={date}"), "")
            .await;
        made.unwrap()["sheets"][0]["code"].take()
    };
    let replace = async |who, district: &str, hall: &str, day: &str| {
        let body = json!({ "hall": hall, "day": day, "reason": "It was on the door" });
        board
            .post(who, &format!("halls/code?district={district}"), body)
            .await
    };
    refused(
        replace("clerk", "pune", "", &date).await,
        "not one of your districts",
    );
    refused(
        replace("asha", "mumbai", "Hall 9", &date).await,
        "nobody of this district",
    );
    refused(
        replace("asha", "mumbai", "", "2020-01-01").await,
        "yesterday, today",
    );
    assert_eq!(printed().await, hall.code(&key, day));

    let made = replace("clerk", "mumbai", "", &date).await.unwrap();
    assert_eq!(made["sheets"][0]["code"], hall.code_of_generation(&key, day, 1));
    assert_eq!(printed().await, made["sheets"][0]["code"]);
    assert!(made["warnings"].to_string().contains("telephone the hall"));
    assert!(board.audit().contains("replacement 1") && board.audit().contains("It was on the door"));

    // As after a restore: the nodes know a later one than the centre.
    for (id, generation) in [(1, 3), (2, 2)] {
        board
            .record(
                0,
                (1, 0),
                entry(
                    id,
                    Deed::CodeReplaced {
                        hall,
                        day,
                        generation,
                    },
                ),
            )
            .await;
    }
    assert_eq!(printed().await, hall.code_of_generation(&key, day, 3));
    let replaced = Document::HallCodes([((hall, day), 3)].into_iter().collect());
    assert_eq!(codes_in_feed(&board, MUMBAI), Some(replaced));
    assert_eq!(codes_in_feed(&board, DistrictId(2)), None);
    let line = format!("hall replace-code --district mumbai --hall= --day {date} --reason Again");
    let words: Vec<_> = line.split(' ').collect();
    assert_eq!(board.cluster.ctl(&words).await, 0);
    assert_eq!(printed().await, hall.code_of_generation(&key, day, 4));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_portal_that_is_invited_again_keeps_its_ca() {
    let board = Board::with_paper(PAPER).await;
    for ca in ["CA", ""] {
        let body = json!({ "url": "https://results.example.org", "is_offline": true, "ca_certificate": ca });
        board.post("engineer", "portals", body).await.unwrap();
        assert_eq!(
            board.read(state::State::portal_board).portals[0].ca_certificate,
            "CA"
        );
    }
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_halls_learn_a_papers_languages_before_its_release() {
    let board = Board::with_paper(PAPER).await;
    board.enrol(&[1]).await;
    let before = board.read(state::State::revision);
    board.plan("asha", "1v1", "real", 600..720).await.unwrap();
    let feed = board.read(|state| state.feed(DistrictId(1), before, 1_000));
    assert!(
        feed.iter()
            .any(|entry| matches!(&entry.document, Document::Languages(_, codes) if *codes == ["en"]))
    );
    board.stop().await;
}

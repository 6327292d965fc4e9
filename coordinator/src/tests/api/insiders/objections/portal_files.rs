//! What a portal without a line gets from the centre, opened with nothing but its invitation.

use std::io::Write as _;

use portal_format::{
    Invitation, board,
    codes::Codes,
    publication::{PublicationFile, Record},
    schedule::Schedule,
    signed_file::SignedFile,
};
use protocol::ids::CandidateId;
use reqwest::Method;
use results::Status;
use serde_json::{Value, json};

use super::{
    super::board::{Board, PAPER, RIGHT, refused},
    HOUR, column, objection,
};

const URL: &str = "https://results.example.org";
const CODES: [&str; 2] = ["ABCD-EFGH-JKLM-NPQR", "RQPN-MLKJ-HGFE-DCBA"];

struct Stick<'a> {
    board: &'a Board,
    invitation: Invitation,
}

impl<'a> Stick<'a> {
    async fn new(board: &'a Board) -> Self {
        let invited = board
            .post("engineer", "portals", json!({ "url": URL, "is_offline": true }))
            .await
            .unwrap();
        board.approve_link(URL).await;
        Self {
            board,
            invitation: invited["invitation"].as_str().unwrap().parse().unwrap(),
        }
    }

    /// It has the revision that the centre lists, or the centre would send it for ever.
    async fn file(&self, stem: &str) -> SignedFile {
        let path = format!("/api/v1/portal-files/{stem}.portal");
        let mut file = tempfile::tempfile().unwrap();
        file.write_all(
            &self
                .board
                .bytes("asha", Method::GET, &path, Vec::new())
                .await
                .unwrap(),
        )
        .unwrap();
        let file = SignedFile::open(file, &self.invitation.board_key).unwrap();
        file.check_whole().unwrap();
        let listed = self.board.get("asha", "portal-files").await.unwrap();
        let own = listed
            .as_array()
            .unwrap()
            .iter()
            .find(|one| one["name"] == file.name().to_string());
        assert_eq!(own.unwrap()["revision"], file.revision());
        file
    }

    async fn publication(&self, number: u32) -> PublicationFile {
        let file = PublicationFile::open(
            self.file(&format!("tet.{number}")).await,
            &self.invitation.board_key,
        )
        .unwrap();
        file.check_whole().unwrap();
        file
    }

    /// As candidate 1.
    async fn sign_in(&self, file: &PublicationFile, code: &str) -> Option<Record> {
        let codes = Codes::open(self.file("tet.codes").await).unwrap();
        let key = codes
            .record_key(&self.invitation.keys, CandidateId(1), code)
            .unwrap()?;
        file.record(&key, CandidateId(1)).unwrap()
    }

    async fn give_code(&self, code: &str) {
        let correction = json!({ "access_code": code, "patch": {} });
        self.board
            .post("asha", "candidates/1/registrations", correction)
            .await
            .unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_code_replaces_the_old_and_a_certificate_outlasts_its_cancellation() {
    let board = Board::with_provisional_key(PAPER).await;
    let stick = Stick::new(&board).await;
    stick.give_code(CODES[0]).await;
    let (first, before) = (
        stick.publication(1).await,
        stick.file("tet.codes").await.revision(),
    );
    assert!(
        stick
            .sign_in(&first, CODES[0])
            .await
            .unwrap()
            .name
            .contains("Teacher 1")
    );
    stick.give_code(CODES[1]).await;
    assert!(stick.file("tet.codes").await.revision() > before);
    assert!(stick.sign_in(&first, CODES[0]).await.is_none());

    board
        .agree("rules", json!({ "pass": "60%", "rounding": "exact" }))
        .await;
    board.show(2, "final").await;
    let second = stick.publication(2).await;
    let record = stick.sign_in(&second, CODES[1]).await.unwrap();
    let proof = second.candidate_file(&record, &second.keys().unwrap()).unwrap();
    assert_eq!(
        proof.to_string(),
        board.text("exams/tet/publications/2/candidates/1").await
    );

    board
        .agree(
            "orders",
            json!({ "kind": "disqualify", "candidates": [1], "reason": "Impersonation" }),
        )
        .await;
    board.show(3, "correction").await;
    let third = stick.publication(3).await;
    assert!(third.is_consistent_with(&first) && third.is_consistent_with(&second));
    let printed = record.certificate.unwrap();
    for (file, status) in [(second, Status::Qualified), (third, Status::Disqualified)] {
        let checked = file
            .certificate(&stick.invitation.keys, &printed)
            .unwrap()
            .unwrap();
        assert_eq!(checked.leaf().unwrap().status, Some(status));
    }
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_what_is_scheduled_leaves_the_centre_with_its_times_answers_and_notices() {
    let board = Board::with_provisional_key(PAPER).await;
    let stick = Stick::new(&board).await;
    board.agree("publications", json!({ "stage": "interim" })).await;
    let names = [
        "board.portal",
        "tet.codes.portal",
        "tet.1.portal",
        "tet.schedule.portal",
    ];
    assert_eq!(
        column(&board.get("asha", "portal-files").await.unwrap(), "name"),
        json!(names)
    );
    refused(
        board.get("asha", "portal-files/tet.2.portal").await,
        "get no file",
    );
    refused(board.get("setter", "portal-files/tet.1.portal").await, "403");

    let later = Board::now() + HOUR / 2;
    let schedule = async |number: u32| {
        board
            .post(
                "asha",
                &format!("exams/tet/publications/{number}/schedule"),
                json!({ "live_at": later }),
            )
            .await
    };
    refused(schedule(1).await, "cannot be taken down");
    let warnings = schedule(2).await.unwrap()["warnings"].to_string();
    assert!(
        warnings.contains("only on a USB drive") && warnings.contains("publication 1 takes no more"),
        "{warnings}"
    );
    board.import(vec![board.sealed(1, &[objection(1, "mr")])]).await;
    board.rule_on(1, Value::Null, &[]).await.unwrap();
    let held = Schedule::open(stick.file("tet.schedule").await).unwrap();
    assert_eq!(held.rounds[&2].timing.live_at.0, later);
    let answer = held
        .answer(&board.record_key("tet", 1), CandidateId(1), &objection(1, "mr"))
        .unwrap()
        .unwrap();
    assert_eq!(
        (answer.text.as_str(), answer.is_accepted),
        ("PRIVATE answer", false)
    );

    refused(
        board
            .post("asha", "notices", json!({ "text": { "fr": "Demain" } }))
            .await,
        "no language",
    );
    board
        .post(
            "asha",
            "notices",
            json!({ "text": { "mr": " निकाल उद्या ", "en": "" } }),
        )
        .await
        .unwrap();
    let held = board::Board::read(&stick.file("board").await).unwrap();
    assert_eq!(
        (json!(held.notices[0].text), held.objections_url.as_deref()),
        (json!({ "mr": "निकाल उद्या" }), Some(URL))
    );
    assert!(!board.audit().contains("pariksha-portal-1"));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_engineers_portal_is_linked_and_served_only_once_two_officers_have_approved_it() {
    let board = Board::with_paper(PAPER).await;
    let (stick, other) = (Stick::new(&board).await, "https://other.example.org");
    let invited = json!({ "url": other, "is_offline": true, "takes_objections": true });
    board.post("engineer", "portals", invited).await.unwrap();
    let approve = async |who, url| {
        let body = json!({ "urls": [format!("{url}/")] });
        board.post(who, "portal-links/approve", body).await
    };
    let held = async || board::Board::read(&stick.file("board").await).unwrap();
    // Returns the portal that admit cards name, and the number of addresses that Today asks to approve.
    let named = async || {
        let cards = board
            .post("asha", "cards/plan", json!({ "exams": ["tet"] }))
            .await;
        let overview = board.get("asha", "overview").await.unwrap();
        let mut alarms = overview["problems"]
            .as_array()
            .unwrap()
            .iter()
            .map(|one| &one["alarm"]);
        let alarm = alarms.find(|one| one["kind"] == "links-not-approved");
        json!([
            cards.unwrap()["contact"]["portal_url"],
            alarm.map(|one| &one["count"])
        ])
    };
    refused(approve("asha", "https://typo.example.org").await, "no link to");
    for alone in ["engineer", "ops"] {
        assert!(approve(alone, other).await.is_err(), "{alone}");
    }
    for officer in ["asha", "bala"] {
        for path in ["portal-files", "portal-files/board.portal"] {
            refused(
                board.get("asha", path).await,
                "gets nothing until officers approve",
            );
        }
        assert!(board.read(state::State::hides_objections_url));
        assert_eq!(named().await, json!([URL, 1]));
        approve(officer, other).await.unwrap();
    }
    assert!(!held().await.hides_objections_url);
    assert_eq!(named().await, json!([other, null]));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_later_list_gives_the_number_of_a_closed_exam_to_somebody_else() {
    let board = Board::with_paper(PAPER).await;
    let list = async |exam: &str, (name, born): (&str, &str), code: &str| {
        let patch = json!({ "name": name, "date_of_birth": born, "preferences": [1] });
        let entries = json!({ "entries": [{ "number": 1, "access_code": code, "patch": patch }] });
        board
            .post("asha", &format!("exams/{exam}/registrations"), entries)
            .await
    };
    list("tet", ("Asha Patil", "1980-01-31"), CODES[0]).await.unwrap();
    board.plan("asha", "1v1", "real", -1..120).await.unwrap();
    board.release("1v1").await;
    board.sit(1, 1, RIGHT).await;
    board.close().await;
    board.show(1, "provisional").await;
    board
        .post("asha", "exams", json!({ "name": "next", "title": "Next" }))
        .await
        .unwrap();
    let stick = Stick::new(&board).await;
    let file = stick.publication(1).await;

    let strangers = [
        ("Sunil Patil", ""),
        ("Ganesh Pawar", "1980-01-31"),
        ("Asha Patil", "1999-09-09"),
    ];
    // The second round would change a registration that has no date of birth.
    for _ in 0..2 {
        for stranger in strangers {
            let why = "is that of Asha Patil, born 1980-01-31";
            refused(list("next", stranger, CODES[1]).await, why);
        }
        list("next", ("Asha Patil", ""), CODES[0]).await.unwrap();
    }
    let rename = async |name: &str, born: &str| {
        let patch = json!({ "name": name, "date_of_birth": born });
        let path = "candidates/1/registrations";
        board
            .post("asha", path, json!({ "exam": "next", "patch": patch }))
            .await
    };
    refused(rename("Sunil Patil", "1991-05-02").await, "in a closed exam");
    assert!(stick.sign_in(&file, CODES[1]).await.is_none());

    // She has married, which an officer enters by hand. Lists may then have either name.
    rename("Asha Kale", "1980-01-31").await.unwrap();
    list("next", ("Asha Kale", "1980-01-31"), CODES[1]).await.unwrap();
    assert!(
        stick
            .sign_in(&file, CODES[1])
            .await
            .unwrap()
            .name
            .contains("Asha Patil")
    );
    list("next", ("PATIL ASHA", "1980-01-31"), CODES[0])
        .await
        .unwrap();
    assert!(stick.sign_in(&file, CODES[0]).await.is_some());
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_boards_details_reach_the_portal_and_open_exams_and_end_the_warning() {
    let board = Board::with_provisional_key(PAPER).await;
    let stick = Stick::new(&board).await;
    let post = async |path: &str, body| board.post("asha", path, body).await;
    let warnings = async || {
        post("exams/tet/publications/1/schedule", json!({}))
            .await
            .unwrap()["warnings"]
            .to_string()
    };
    assert!(
        warnings()
            .await
            .contains("name, telephone, e-mail and privacy notice")
    );
    post("exams", json!({ "name": "early", "title": "Early" }))
        .await
        .unwrap();
    post(
        "exams",
        json!({ "name": "guest", "title": "Guest", "board": "Another" }),
    )
    .await
    .unwrap();
    for (change, words) in [
        (json!({ "telephone": "1950" }), "the board's name"),
        (json!({ "name": "B", "email": "nobody" }), "one address"),
        (
            json!({ "name": "B", "privacy": { "fr": "Non" } }),
            "no language `fr`",
        ),
        (
            json!({ "name": "B", "privacy": { "mr": "क".repeat(1_001) } }),
            "shorten it",
        ),
    ] {
        refused(post("board", change).await, words);
    }
    refused(board.post("setter", "board", json!({ "name": "B" })).await, "403");

    let first = post("board", json!({ "name": "Concil", "telephone": " 1950 " })).await;
    assert_eq!(first.unwrap()["exams"], json!(["early"]));
    assert!(warnings().await.contains("board's e-mail and privacy notice"));
    let before = stick.file("board").await.revision();
    let rest = json!({ "name": "Council", "email": "a@b.example", "privacy": { "mr": "क".repeat(1_000), "en": " " } });
    assert_eq!(post("board", rest).await.unwrap()["exams"], json!(["early"]));
    assert!(!warnings().await.contains("board's"));
    let file = stick.file("board").await;
    assert!(file.revision() > before);
    let shown = board::Board::read(&file).unwrap();
    assert_eq!(
        (
            &*shown.name,
            &*shown.contact.telephone,
            shown.contact.privacy.len()
        ),
        ("Council", "1950", 1)
    );
    let later = post("exams", json!({ "name": "later", "title": "Later" })).await;
    assert_eq!(later.unwrap()["board"], "Council");
    board.stop().await;
}

//! From the halls' records to leads, and from leads to the board's decision.

use std::fmt::Write;

use protocol::{
    ids::{CandidateId, DistrictId, OptionId, SittingId},
    record::Event,
    response::Response,
};
use rand::{RngExt, SeedableRng, rngs::StdRng};
use serde_json::{Value, json};
use state::{
    Command, SubjectCommand,
    cases::{CaseCommand, Kind, Lead},
};

use super::{
    board::{Board, refused},
    hall::{answered, submitted},
};

const QUESTIONS: u16 = 60;
const MINUTE: i64 = 60_000;

/// All sit in Pune.
const PEOPLE: std::ops::Range<u32> = 100..340;
const COPIERS: [u32; 2] = [200, 201];

/// These two know nearly everything after a minute, but the second has a scribe.
const FAST: [u32; 2] = [100, 101];

/// Option 1 is always right.
fn answers(id: u32) -> Vec<Event> {
    let seed = if COPIERS.contains(&id) { COPIERS[0] } else { id };
    let mut random = StdRng::seed_from_u64(seed.into());
    let knows = if FAST.contains(&id) {
        0.9
    } else {
        0.3 + f64::from(seed % 10) / 20.0
    };
    let answer = |item: u16| {
        let option = if random.random_bool(knows) {
            1
        } else {
            random.random_range(1..=4)
        };
        answered(item, item.into(), Response::Choice(OptionId(option)), false)
    };
    (1..=QUESTIONS).map(answer).chain([submitted()]).collect()
}

async fn sat() -> Board {
    let mut paper = String::from("key,stem,a,b,c,d\n");
    (1..=QUESTIONS).for_each(|item| writeln!(paper, "A,Question {item}?,w,x,y,z").unwrap());
    let board = Board::with_paper(&paper).await;
    board.enrol(&PEOPLE.collect::<Vec<_>>()).await;
    let scribe = json!({ "exam": "tet", "patch": { "needs": ["scribe"] } });
    let path = format!("candidates/{}/registrations", FAST[1]);
    board.post("asha", &path, scribe).await.unwrap();
    board.plan("asha", "1v1", "real", -60..120).await.unwrap();
    board.release("1v1").await;
    let start = Board::now() - 30 * MINUTE;
    for id in PEOPLE {
        let frame = board.frame_from((1, Some(start)), (1, id), vec![board.started(1)]);
        board.deliver(frame.await).await;
    }
    for id in PEOPLE {
        let worked = if FAST.contains(&id) {
            90_000
        } else {
            15 * MINUTE + i64::from(id) * 2_000
        };
        let frame = board.frame_from((1, Some(start + worked)), (1, id), answers(id));
        board.deliver(frame.await).await;
    }
    board
}

fn brief(leads: &Value) -> Value {
    let all = leads.as_array().unwrap().iter();
    all.map(|one| json!([one["kind"], one["candidates"]])).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leads_become_cases_once_and_no_officer_dismisses_one_alone() {
    let board = sat().await;
    refused(
        board.get("asha", "exams/tet/screening").await,
        "until two officers have closed",
    );
    board.close().await;
    refused(board.get("clerk", "exams/tet/screening").await, "403");
    refused(
        board.get("asha", "exams/tet/screening?false_leads=0").await,
        "from 1 to 100",
    );

    let found = board.get("auditor", "exams/tet/screening").await.unwrap();
    let expected = json!([["agreement", COPIERS], ["speed", [FAST[0]]]]);
    assert_eq!(brief(&found["leads"]), expected);
    assert_eq!(found["pairs_in_halls"], 240 * 239 / 2);
    assert!(found["false_leads"].as_f64().unwrap() <= 0.05);
    let [pair, fast] = [0, 1].map(|place| &found["leads"][place]["findings"][0]);
    assert_eq!(pair["agreement"]["equal"], QUESTIONS);
    assert_eq!(pair["people"][0]["choices"], pair["people"][1]["choices"]);
    assert_eq!(fast["speed"]["seconds"], 90);
    assert!(board.audit().contains("leads of a screening, exam tet"));

    let nowhere = board.cluster.path("no-folder/leads.csv");
    let words = ["exam", "screen", "tet", "--out", nowhere.to_str().unwrap()];
    assert_eq!(board.cluster.ctl(&words).await, 1);
    assert_eq!(board.get("asha", "cases").await.unwrap()["open"], 0);

    let file = board.cluster.path("leads.csv");
    for _ in 0..2 {
        let words = ["exam", "screen", "tet", "--out", file.to_str().unwrap()];
        assert_eq!(board.cluster.ctl(&words).await, 0);
        assert_eq!(
            brief(&board.get("asha", "cases").await.unwrap()["cases"]),
            expected
        );
    }
    assert_eq!(std::fs::read_to_string(file).unwrap().lines().count(), 4);
    assert_eq!(board.audit().matches("open cases for leads").count(), 1);

    let dismissal = json!({ "cases": [found["leads"][1]["cases"][0]["id"]], "reason": "A known topper" });
    assert_eq!(
        board.post("asha", "cases/dismissals", dismissal).await.unwrap()["done"],
        false
    );
    let order = json!({ "kind": "withhold", "candidates": COPIERS, "reason": "Inquiry" });
    board.post("asha", "exams/tet/orders", order).await.unwrap();
    board.approve().await;
    let again = board.send("asha", "exams/tet/screening", "").await.unwrap();
    assert_eq!(again["leads"][1]["cases"][0]["outcome"], "dismissed");
    let cases = board.get("asha", "cases?all=true").await.unwrap();
    let outcomes = [0, 1].map(|place| &cases["cases"][place]["decision"]["outcome"]);
    assert_eq!(outcomes, ["withheld", "dismissed"]);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lead_that_has_grown_opens_a_case_only_for_those_without_one() {
    let board = sat().await;
    board.close().await;
    let earlier = Lead {
        sitting: SittingId(1),
        district: DistrictId(2),
        kind: Kind::Agreement,
        candidates: [CandidateId(COPIERS[0])].into(),
        text: "From a stricter screening".into(),
    };
    let earlier_id = earlier.id().to_string();
    let command = SubjectCommand::Cases(CaseCommand::OpenForLeads(vec![earlier]));
    board.propose(Command::Subject(command)).await;

    let file = board.cluster.path("leads.xlsx");
    let words = ["exam", "screen", "tet", "--out", file.to_str().unwrap()];
    assert_eq!(board.cluster.ctl(&words).await, 0);
    assert!(std::fs::read(file).unwrap().starts_with(b"PK"));
    let cases = async |who: u32| {
        let list = board.get("asha", &format!("cases?candidate={who}")).await;
        list.unwrap()["cases"].clone()
    };
    for who in COPIERS {
        assert_eq!(brief(&cases(who).await), json!([["agreement", [who]]]));
    }
    let text = cases(COPIERS[1]).await[0]["text"].to_string();
    assert!(
        text.contains("at most 1 of 1000 honest exams") && text.contains(&earlier_id),
        "{text}"
    );
    board.stop().await;
}

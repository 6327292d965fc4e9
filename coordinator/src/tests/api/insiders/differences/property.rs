//! One officer makes random changes during an exam. Whenever somebody's signed sheet, name or time then differs from a run without the
//! changes, the preview of the closing must name that candidate.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    hall::Act,
    hash::Hash,
    ids::{CandidateId, DistrictId, GrantId, SittingId},
    record::Event,
    roster::access_code,
    time::Instant,
};
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use serde_json::json;

use super::{
    super::{
        board::{Board, PAPER, RIGHT, WRONG, tet},
        cases::entry,
    },
    correct, opened_by_shares, preview, replace_code,
};

/// Many more people than changes in a run, so that one recorded change seldom covers for one that is not.
const PEOPLE: u32 = 60;
const CHANGES: usize = 16;

#[derive(Debug, Clone, Copy)]
enum Opened {
    ByRelease,
    ByShares,
}

struct Run {
    /// Each sheet and name as the closing signed them, without salts and clock times.
    signed: BTreeMap<CandidateId, String>,
    named: BTreeSet<CandidateId>,
    /// The candidates whom the list of irregular acts names, for the control.
    irregular: BTreeSet<CandidateId>,
}

/// A refusal changes nothing, so replies are ignored. The test counts the sheets that did change.
async fn change(board: &Board, rng: &mut StdRng) {
    let (id, value) = (rng.random_range(1..=PEOPLE), rng.random_range(1..=900_u32));
    let patches = [
        json!({ "name": format!("Nephew {value}") }),
        json!({ "category": "ST" }),
        json!({ "disability": true }),
        json!({ "date_of_birth": "1980-01-31" }),
        json!({ "roll": format!("R{value}") }),
        json!({ "medium": "mr" }),
        json!({ "preferences": [2] }),
        json!({ "hall": "Lab", "seat": value.to_string() }),
        json!({ "extra_permille": value }),
        json!({ "extra_permille": 1 }),
    ];
    let patch = patches[rng.random_range(0..patches.len())].clone();
    let post = async |path: &str, body| drop(board.post("asha", path, body).await);
    match rng.random_range(0..14) {
        0..4 => drop(correct(board, id, patch).await),
        4..7 => {
            let body = json!({ "entries": [{ "number": id, "patch": patch }] });
            post("exams/tet/registrations", body).await;
        }
        7 => {
            let patch = json!({ "name": "Nephew", "preferences": [1] });
            let entry =
                json!({ "number": 1000 + value, "access_code": access_code(rand::random()), "patch": patch });
            post("exams/tet/registrations", json!({ "entries": [entry] })).await;
            sit(board, 1000 + value).await;
        }
        8 => post(&format!("candidates/{id}/remove"), json!({ "reason": "x" })).await,
        9 => drop(replace_code(board, id).await),
        // An officer can print a hall's code, and then act as its invigilator.
        10 => {
            let (grant, extra_ms) = (GrantId::EXTRA_TIME, value * 1000);
            board
                .record(0, (1, id), vec![Event::Extended { id: grant, extra_ms }])
                .await;
        }
        11 => {
            let seat = value.to_string();
            board.record(0, (1, id), entry(1, Act::Reseated { seat })).await;
        }
        12 if board.read(|state| state.has_begun(SittingId(1), CandidateId(id))) => {
            board.answer_again(1, id, RIGHT).await;
        }
        _ => post("exams/tet", json!({ "title": format!("TET {value}") })).await,
    }
}

/// Sits with the deadline that a node would compute from the plan and the registration.
async fn sit(board: &Board, id: u32) {
    let (mut events, now) = (board.whole_attempt(1, WRONG), Board::now());
    let Event::Started { deadline, .. } = &mut events[0] else {
        unreachable!("an attempt begins with its start")
    };
    *deadline = board.read(|state| {
        let terms = state.terms(state.sitting(SittingId(1)).unwrap(), DistrictId(1));
        let extra_permille = state
            .entrant(Some(tet()), CandidateId(id))
            .unwrap()
            .extra_permille;
        terms
            .amendment
            .deadline(terms.planned, Instant(now), extra_permille)
    });
    board
        .deliver(board.frame_from((0, Some(now)), (1, id), events).await)
        .await;
}

async fn run(opened: Opened, seed: Option<u64>) -> Run {
    let people: Vec<_> = (1..=PEOPLE).collect();
    let board = match opened {
        Opened::ByRelease => Board::running(PAPER, &people).await,
        Opened::ByShares => opened_by_shares(&people).await,
    };
    let mut rng = seed.map(StdRng::seed_from_u64);
    for starting in [&people[..], &[]] {
        if let Some(rng) = &mut rng {
            for _ in 0..CHANGES / 2 {
                change(&board, rng).await;
            }
        }
        for id in starting {
            sit(&board, *id).await;
        }
    }
    let found = preview(&board).await.differences;
    let unusual = found
        .unusual
        .into_iter()
        .flat_map(|one| one.touched.into_iter().chain(one.candidate));
    let named = unusual
        .chain(found.groups.into_iter().flat_map(|one| one.candidates))
        .collect();
    let irregular = board.read(|state| {
        state
            .irregularities()
            .flat_map(|one| one.candidates.clone())
            .collect()
    });
    board.close().await;
    let signed = board.sheets().into_iter().map(|mut sheet| {
        let mut name = board
            .read(|state| state.sheet(tet(), sheet.candidate))
            .unwrap()
            .identity()
            .unwrap();
        [sheet.salt, sheet.name_hash, name.salt] = [Hash::ZERO; 3];
        for attempt in &mut sheet.attempts {
            attempt.time = attempt
                .time
                .map(|[start, end]| [Instant(0), Instant(end.since_ms(start))]);
            attempt.receipt = None;
        }
        (sheet.candidate, format!("{sheet:?} {name:?}"))
    });
    let signed = signed.collect();
    board.stop().await;
    Run {
        signed,
        named,
        irregular,
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_preview_names_everybody_whose_sheet_one_officer_has_changed() {
    let runs = if fixtures::is_full() { 40 } else { 3 };
    for (opened, seeds) in [(Opened::ByRelease, 0..runs), (Opened::ByShares, 100..100 + runs)] {
        let honest = run(opened, None).await;
        assert_eq!(honest.named, BTreeSet::new());
        let (mut changed, mut missed_by_control) = (0, 0);
        for seed in seeds {
            let bent = run(opened, Some(seed)).await;
            let all = honest.signed.keys().chain(bent.signed.keys()).copied();
            let differing: BTreeSet<_> = all
                .filter(|id| honest.signed.get(id) != bent.signed.get(id))
                .collect();
            assert_eq!(
                &differing - &bent.named,
                BTreeSet::new(),
                "{opened:?}, seed {seed}"
            );
            changed += differing.len();
            missed_by_control += (&differing - &bent.irregular).len();
        }
        println!(
            "{opened:?}: {changed} sheets differed in {runs} runs; the control missed {missed_by_control}"
        );
        assert!(
            missed_by_control > 0,
            "the same check must fail for the list of irregular acts alone"
        );
    }
}

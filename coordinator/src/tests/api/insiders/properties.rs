//! Properties over the table of operations: no reply depends on a sealed key or on sealed answers, and nobody alone changes a closed exam.

mod answers;
mod seeds;

use ops_api::{Method, Spec, operations::specs};
use protocol::{ids::OptionId, response::Response};
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng, seq::IndexedRandom as _};
use serde_json::json;

use super::{
    board::{ACCOUNTS, Board, PAPER, RIGHT, Reply, WRONG, tet},
    hall::answered,
};

/// These tell of the machine that answers, or hold its random keys, so only their success is compared.
const OF_THE_MACHINE: [&str; 10] = [
    "/status",
    "/metrics",
    "/overview",
    "/coordinators",
    "/ca",
    "/bundle",
    "/cluster",
    "/logs/signed",
    "/halls/sheets",
    "/audit",
];

/// Bodies that reach an operation's rules. `None` for a change that concerns no paper, sitting, exam or candidate.
fn bodies(spec: Spec) -> Option<Vec<String>> {
    let soon = Board::now() + 86_400_000;
    let resit = json!({ "paper": "1v1", "opens": soon, "closes": soon + 7_200_000, "candidates": [1], "reason": "x" });
    let admit = [
        json!({ "logs": "mumbai" }),
        json!({ "attempts": [1] }),
        json!({ "late-answers": [1] }),
        json!({ "details": [{ "candidate": 1, "category": "ST" }] }),
    ];
    let files = |files: &[&str]| Some(files.iter().map(|file| (*file).to_owned()).collect());
    let json = match spec.name {
        _ if spec.method == Method::Get => return files(&[""]),
        "CorrectKey" | "PreviewKey" => {
            return files(&[
                "item,key\n1,C\n",
                "item,key\n3,Kalsubai\n",
                "item,also\n1,C\n",
                "item,also\n2,A=50%\n",
                "item,dropped\n2,yes\n",
            ]);
        }
        "ImportMarks" | "WithdrawMarks" => {
            return files(&["sitting,item,script,marks\n1,1,0000000000000001,1\n"]);
        }
        "DecideReview" => vec![json!({ "candidate": 1, "item": 1, "marks": "1", "reason": "x" })],
        "ChangeTolerance" => vec![json!({ "item": 1, "tolerance": "1" })],
        "CorrectRegistration" => vec![
            json!({ "patch": { "name": "Other" } }),
            json!({ "patch": { "category": "ST", "disability": true } }),
        ],
        "ImportRegistrations" | "CheckRegistrations" => {
            vec![json!({ "entries": [{ "number": 1, "patch": { "medium": "mr" } }] })]
        }
        "PlanSitting" | "PreviewSitting" => vec![Board::plan_body("1v1", "nobody", -900..-800)],
        "CompareRegistrations" => vec![json!([{ "number": 1, "name": "Other" }])],
        "RegisterNames" => vec![json!([{ "name": "Other", "preferences": [1] }])],
        "PlanResit" | "PreviewResit" => vec![resit],
        "PreviewException" | "AdmitException" => {
            admit.map(|admit| json!({ "admit": admit, "reason": "x" })).into()
        }
        "PreviewRules" | "SetRules" => vec![json!({ "pass": "1%", "rounding": "marks-down" })],
        "PreviewOrder" | "GiveOrder" => {
            vec![json!({ "kind": "disqualify", "candidates": [1], "reason": "x" })]
        }
        "PreviewPublication" | "Publish" => vec![json!({ "stage": "interim" })],
        "MatchChoices" => vec![json!([{ "topic": "medium", "value": "mr", "means": "en" }])],
        "AdoptSittings" => vec![json!({ "sittings": [1] })],
        "AllotJointly" | "PreviewJointAllotment" => vec![json!({ "exams": ["tet"], "seed": 1 })],
        "AllotSeats" | "PreviewAllotment" | "AllotResitSeats" | "PreviewResitSeats" => {
            vec![json!({ "seed": 1 })]
        }
        "RemoveCandidate" | "WithdrawPaper" => vec![json!({ "reason": "x" })],
        // Its verdict on a whole key is exempt.
        "ComparePaper" => return None,
        _ if ["{paper}", "{sitting}", "{exam}", "{candidate}"]
            .iter()
            .any(|name| spec.path.contains(name)) =>
        {
            vec![json!({})]
        }
        _ => return None,
    };
    Some(json.iter().map(ToString::to_string).collect())
}

/// Every request that this account has the permission for.
fn requests(who: &str) -> Vec<(Spec, String, String)> {
    requests_with(who, bodies)
}

fn requests_with(who: &str, bodies: impl Fn(Spec) -> Option<Vec<String>>) -> Vec<(Spec, String, String)> {
    let role = ACCOUNTS
        .iter()
        .find(|(name, _)| *name == who)
        .map(|(_, role)| role);
    let allowed = specs()
        .into_iter()
        .filter(|spec| role.is_none_or(|role| spec.permission.roles().contains(role)));
    let mut all = Vec::new();
    for spec in allowed {
        let values = [
            ("{paper}", "1v1"),
            ("{exam}", "tet"),
            ("{district}", "mumbai"),
            ("{file}", "sheets"),
            ("{table}", "events"),
        ];
        let path = values.iter().fold(spec.path.to_owned(), |path, (name, value)| {
            path.replace(name, value)
        });
        let path: Vec<_> = path
            .split('/')
            .map(|part| if part.starts_with('{') { "1" } else { part })
            .collect();
        let query = known(spec, &format!("marker={who}&sittings=1&from=1&to=1&reason=x"));
        let path = format!("{}?{query}", path.join("/"));
        all.extend(
            bodies(spec)
                .into_iter()
                .flatten()
                .map(|body| (spec, path.clone(), body)),
        );
    }
    all
}

/// Returns the part of `query` that the operation takes.
fn known(spec: Spec, query: &str) -> String {
    let names = spec.query_parameters();
    let is_known = |pair: &&str| {
        pair.split_once('=')
            .is_some_and(|(name, _)| names.contains(&name))
    };
    Vec::from_iter(query.split('&').filter(is_known)).join("&")
}

async fn ask(board: &Board, who: &str, (spec, path, body): &(Spec, String, String)) -> Reply {
    board
        .ask(who, spec.method.as_str().parse().unwrap(), path, body.clone())
        .await
}

/// Without times, hashes and ids: every word of five or more signs that has a digit, and each clock's digits.
fn comparable(spec: Spec, reply: &Reply) -> String {
    let path = format!("{}/", spec.path);
    if OF_THE_MACHINE
        .iter()
        .any(|part| path.contains(&format!("{part}/")))
    {
        return reply.is_ok().to_string();
    }
    let mut text = format!("{reply:?}");
    if let ("GetProgress", Ok(progress)) = (spec.name, reply) {
        // One board may cross a full minute where the other does not, so each district's minutes are added up.
        let mut progress = progress.clone();
        for minutes in progress["minutes"].as_object_mut().unwrap().values_mut() {
            let sums = [0, 1].map(|column: usize| {
                let rows = minutes.as_object().unwrap().values();
                rows.map(|row| row[column].as_u64().unwrap()).sum::<u64>()
            });
            *minutes = sums.to_vec().into();
        }
        text = format!("{progress:?}");
    }
    if spec.name == "ExportAttendance" {
        // Its last column is how long the sitting stayed open after each start.
        let rows = text.split("\\n").filter_map(|row| Some(row.rsplit_once(',')?.0));
        text = rows.collect();
    }
    let words = text.split_inclusive(|sign: char| !sign.is_ascii_alphanumeric() && !":-".contains(sign));
    let is_noise = |word: &&str| {
        word.len() > 5
            && (word.contains(|sign: char| sign.is_ascii_digit())
                || word.len() == 11 && word[..10].bytes().all(|byte| byte.is_ascii_hexdigit()))
    };
    words.filter(|word| !is_noise(word)).collect()
}

/// The operations that tell the two boards apart, for any of these callers.
async fn differing(twins: &[Board; 2], callers: &[&str]) -> Vec<String> {
    let mut found = Vec::new();
    for who in callers {
        for request in requests(who) {
            let (one, other) = tokio::join!(ask(&twins[0], who, &request), ask(&twins[1], who, &request));
            let [one, other] = [one, other].map(|reply| comparable(request.0, &reply));
            if one != other {
                found.push(format!(
                    "{} by {who} with {:?}:\n{one}\n{other}",
                    request.0.name, request.2
                ));
            }
        }
    }
    found
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn papers_that_differ_only_in_their_keys_get_the_same_replies_until_those_open() {
    let other_key = PAPER.replace("\nC,", "\nB,").replace("\nA,", "\nD,");
    // The second officer stays out, so nothing is approved.
    let accounts = ACCOUNTS.iter().map(|(name, _)| *name);
    let callers: Vec<_> = accounts
        .filter(|name| !["bala", "nitin"].contains(name))
        .chain(["ops"])
        .collect();
    let sealed = [
        Board::with_paper(PAPER).await,
        Board::with_paper(&other_key).await,
    ];
    for board in &sealed {
        board.enrol(&[1, 2]).await;
        board.plan("asha", "1v1", "real", -300..-240).await.unwrap();
    }
    assert_eq!(differing(&sealed, &callers).await, [""; 0], "before the release");

    let running = [
        Board::running(PAPER, &[1, 2]).await,
        Board::running(&other_key, &[1, 2]).await,
    ];
    for board in &running {
        // It is not enough that all have handed in.
        board.sit(1, 1, RIGHT).await;
        board.sit(1, 2, WRONG).await;
    }
    assert_eq!(differing(&running, &callers).await, [""; 0], "on the day");
    for board in sealed.into_iter().chain(running) {
        board.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_same_comparison_notices_a_key_that_is_open() {
    let twins = [
        Board::running(PAPER, &[1]).await,
        Board::running(&PAPER.replace("\nC,", "\nB,"), &[1]).await,
    ];
    for board in &twins {
        board.sit(1, 1, RIGHT).await;
        board.close().await;
    }
    let found = differing(&twins, &["asha"]).await;
    for name in [
        "ExportExamResults",
        "ExplainResult",
        "AnalyseItems",
        "PreviewKey",
        "CorrectKey",
        "ExportPaper",
    ] {
        assert!(found.iter().any(|one| one.starts_with(name)), "{name}");
    }
    for board in twins {
        board.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_acts_of_one_account_at_the_centre_and_in_a_hall_change_the_sheets_that_count() {
    let board = Board::over(PAPER, &[1, 2, 3]).await;
    board.sit(1, 1, WRONG).await;
    board.begin(0, 1, 2, WRONG).await;
    board.close().await;
    let outcome = async || {
        (
            board.sheets(),
            board.read(|state| state.sheets_root(tet())),
            board.text("exams/tet/results").await,
            board.text("exams/tet/publications").await,
        )
    };
    let before = outcome().await;
    for (seed, who) in (0..).zip(["asha", "ops", "clerk", "meena", "engineer", "setter", "asha"]) {
        let (mut rng, mut requests) = (StdRng::seed_from_u64(seed), requests(who));
        requests.retain(|(spec, ..)| spec.method != Method::Get);
        for _ in 0..20 + 2 * requests.len() {
            let (id, given) = (rng.random_range(1..=4), [(); 3].map(|()| rng.random_range(1..=4)));
            match rng.random_range(0..12) {
                0 => board.answer_again(1, id, given).await,
                1 => board.answer_late(1, id, given).await,
                2 => board.sit(1, id, given).await,
                3 => {
                    let answer = answered(1, 900, Response::Choice(OptionId(given[0])), false);
                    board.record(1, (1, id), vec![answer]).await;
                }
                4 => {
                    let waiting: Vec<_> =
                        board.read(|state| state.approvals().map(state::ApprovalRow::id).collect());
                    if let Some(id) = waiting.choose(&mut rng) {
                        board
                            .send(who, &format!("approvals/{id}/approve"), "")
                            .await
                            .unwrap_err();
                    }
                }
                _ => {
                    if let Some(request) = requests.choose(&mut rng) {
                        // Refused or not, it must change nothing.
                        let _ = ask(&board, who, request).await;
                    }
                }
            }
        }
        assert_eq!(outcome().await, before, "{who}, seed {seed}");
    }
    board.stop().await;
}

//! Every operation and every address of the console, called by an examiner or her tokens about what is not hers.

mod programmes;
mod tokens;

use std::net::{SocketAddr, TcpListener};

use ops_api::{
    Method, Permission,
    access::examiners::{OPERATIONS, TRAINERS_OPERATIONS},
    operations::specs,
};
use protocol::audit::AuditOutcome;

use self::tokens::{Tokens, is_withheld};
use super::{
    super::board::{Board, PAPER, Reply},
    ESHA, FARID, Held,
    samples::{OWN_ACCOUNT, Request, for_examiners, requests},
    targets::{Stage, Target, Targets},
};
use crate::harness::Cluster;

const ROUTES: &str = include_str!("../../../../../console/src/routes.rs");

const ESHAS: Tokens = Tokens {
    writer: "esha-app",
    reader: "esha-copy",
};
const FARIDS_TOKEN: &str = "farid-app";

const TITLE: &str = "Hidden title";
/// Parts of the title, the people and the questions of Esha's tests and of the board's exam.
const SECRETS: [&str; 5] = [TITLE, "Gita Gore", "Teacher 1", "QUIZ", "SECRET"];

/// Gives the board's exam people and a sitting. It is some days ahead, so that tests can be held today.
async fn exam_of(board: &Board) -> Target {
    board.enrol(&[1, 2]).await;
    board.plan("asha", "1v1", "real", 7_200..7_320).await.unwrap();
    let held = Held {
        owner: "asha",
        name: "tet".into(),
        sitting: 1,
        paper: "1v1".into(),
        people: vec![1, 2],
    };
    Target::of(held, "1v1")
}

/// Counts the audit log's entries of what an examiner or a token has done, for any owner.
fn deeds(board: &Board, who: &str) -> usize {
    board.read(|state| {
        let all = state.audit_from(1);
        all.filter(|entry| {
            entry.by.split([' ', '#']).nth(1) == Some(who) && entry.outcome != AuditOutcome::Refused
        })
        .count()
    })
}

/// Returns a fault if the reply has one of the secrets.
fn leak(what: &str, reply: &str) -> Option<String> {
    let secret = SECRETS.into_iter().find(|secret| reply.contains(secret))?;
    Some(format!("{what} shows `{secret}`: {reply}"))
}

/// Returns a reply without the name and the numbers that an error repeats.
fn anonymous(reply: &Reply, target: &Target) -> String {
    let text = format!("{reply:?}").replace(&format!(" {}", target.test.name), " X");
    let text = text.replace(&format!(" {}", target.programme), " P");
    text.replace(|sign: char| sign.is_ascii_digit(), "")
}

/// Sends an outsider's request about `target`, and then the same about something that does not exist. Returns the faults.
async fn intrude(
    board: &Board,
    who: &str,
    target: &Target,
    request: impl Fn(&Target) -> Request,
) -> Vec<String> {
    let (nothing, before) = (Target::nothing(), deeds(board, who));
    let (real, unreal) = (request(target), request(&nothing));
    let (reply, usual) = (real.send(board, who).await, unreal.send(board, who).await);
    let mut faults = Vec::from_iter(leak(&real.path, &format!("{reply:?}")));
    if anonymous(&reply, target) != anonymous(&usual, &nothing) {
        faults.push(format!(
            "{real:?} gets {reply:?}, but a missing thing gets {usual:?}"
        ));
    }
    if real.spec.method != Method::Get && (reply.is_ok() || deeds(board, who) != before) {
        faults.push(format!(
            "{real:?} is not refused, or changes something: {reply:?}"
        ));
    }
    faults
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_examiner_is_refused_every_operation_that_is_not_on_her_list() {
    let mut board = Board::with_examiners().await;
    ESHAS.make(&mut board, ESHA, "").await;
    let targets = [
        exam_of(&board).await,
        board.target(ESHA, TITLE, Stage::Closed).await,
    ];
    let mut others = specs();
    let listed = [OPERATIONS, TRAINERS_OPERATIONS].concat();
    others.retain(|spec| spec.permission != Permission::Anyone && !listed.contains(&spec.name));
    for spec in others {
        let about_hers = [FARID, ESHA, ESHAS.writer, ESHAS.reader].map(|who| (who, &targets[1]));
        for (who, target) in about_hers.into_iter().chain([(FARID, &targets[0])]) {
            let request = Request {
                spec,
                path: target.fill(spec.path),
                body: "{}".into(),
            };
            let status = if spec.permission == Permission::Host {
                "401"
            } else {
                "403"
            };
            let why = request.send(&board, who).await.unwrap_err();
            assert!(why.starts_with(status), "{request:?}: {why}");
        }
    }
    for spec in specs()
        .into_iter()
        .filter(|spec| OWN_ACCOUNT.contains(&spec.name))
    {
        let request = requests(spec, &targets[1], &targets[1]).swap_remove(0);
        assert_eq!(ESHAS.send(&board, &request).await.1, [""; 0]);
    }
    assert_eq!(deeds(&board, FARID), 0);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_succeeds_for_the_owner_finds_nothing_for_another_examiner_or_in_an_exam() {
    let mut board = Board::with_examiners().await;
    ESHAS.make(&mut board, ESHA, "").await;
    board.add_token(FARID, "", (FARIDS_TOKEN, false)).await;
    let exam = exam_of(&board).await;
    board.add_uncalled_portal().await;
    let (mut all_hers, mut all_his) = (Targets::new(ESHA, TITLE), Targets::new(FARID, "Own"));
    let mut faults = Vec::new();
    for (spec, stage) in for_examiners() {
        let Some(hers) = all_hers.get(&board, spec, stage).await else {
            faults.push(format!("{}: no test of Esha's reached {stage:?}", spec.name));
            continue;
        };
        for (place, own) in requests(spec, &hers, &hers).into_iter().enumerate() {
            let build = |path: &Target, body: &Target| requests(spec, path, body).swap_remove(place);
            // A body that names something is also sent about a test that is Farid's own.
            let mut his = None;
            if build(&hers, &exam).body != own.body {
                his = all_his.get(&board, spec, stage).await;
                if his.is_none() {
                    faults.push(format!("{}: no test of Farid's reached {stage:?}", spec.name));
                }
            }
            let intruders = [(FARID, &hers), (FARID, &exam), (FARIDS_TOKEN, &hers)].into_iter();
            for (who, target) in intruders.chain(fixtures::is_full().then_some((FARIDS_TOKEN, &exam))) {
                faults.extend(intrude(&board, who, target, |named| build(named, named)).await);
                if let Some(his) = &his {
                    faults.extend(intrude(&board, who, target, |named| build(his, named)).await);
                }
            }
            // A test's title and a corrected key reach beyond one test, so the token chooses others than its owner.
            let mut first = build(&hers, &hers);
            first.body = first
                .body
                .replace(spec.name, "By a token")
                .replace("\n1,B", "\n1,D");
            let (by_token, found) = ESHAS.send(&board, &first).await;
            faults.extend(found);
            if let Some(why) = by_token.as_ref().err().filter(|_| !is_withheld(spec)) {
                faults.push(format!("{own:?} fails for its owner's token: {why}"));
            }
            let mut by_owner = own.send(&board, ESHA).await;
            // Some changes can be made only once, so the owner then makes hers in another test.
            if by_owner.is_err()
                && by_token.is_ok()
                && let Some(next) = all_hers.get(&board, spec, stage).await
            {
                by_owner = build(&next, &next).send(&board, ESHA).await;
            }
            faults.extend(
                by_owner
                    .err()
                    .map(|why| format!("{own:?} fails for its owner: {why}")),
            );
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n\n"));
    ESHAS.check_audit(&board);
    board.stop().await;
}

/// Sends a request to the console as its script would. Returns the status and the page.
async fn visit(
    board: &Board,
    (http, address): &(reqwest::Client, SocketAddr),
    who: &str,
    method: reqwest::Method,
    path: &str,
) -> (reqwest::StatusCode, String) {
    let request = http
        .request(method, format!("https://{address}{path}"))
        .header("Pariksha-Console", "form")
        .header("Cookie", format!("__Host-pariksha={}", board.tokens[who]));
    let response = request.send().await.unwrap();
    let status = response.status();
    let next = response.headers().get("Pariksha-Location");
    let next = next.map(|to| format!(" href=\"{}\"", to.to_str().unwrap()));
    let page = String::from_utf8_lossy(&response.bytes().await.unwrap()).into_owned();
    (status, page + &next.unwrap_or_default())
}

/// Returns the method and the path of each route that the console declares.
fn console_routes() -> Vec<(reqwest::Method, &'static str)> {
    let route = |line: &'static str| {
        let (kind, rest) = line.trim().split_once(" \"")?;
        let method = match kind {
            "Get" => reqwest::Method::GET,
            "Post" | "Upload" | "List" => reqwest::Method::POST,
            _ => return None,
        };
        Some((method, rest.split_once('"')?.0))
    };
    let routes: Vec<_> = ROUTES.lines().filter_map(route).collect();
    assert!(routes.len() > 150, "{routes:?}");
    routes
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_address_of_the_console_shows_or_changes_what_is_not_the_examiners() {
    let address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let cluster = Cluster::start_with(&[], |settings| settings.console.address = address.to_string()).await;
    let mut board = Board::on(cluster, PAPER).await;
    board.add_examiner(ESHA, &[1]).await;
    board.add_examiner(FARID, &[]).await;
    let targets = [
        exam_of(&board).await,
        board.target(ESHA, TITLE, Stage::Open).await,
        board.target(ESHA, TITLE, Stage::Closed).await,
        board.target(ESHA, TITLE, Stage::Drawn).await,
    ];
    let console = (board.cluster.http(), address);
    let visit = async |who: &str, method: reqwest::Method, path: &str, target: &Target| {
        let query = "?exam={exam}&from={exam}&sitting={sitting}&candidate={candidate}&paper={paper}";
        visit(
            &board,
            &console,
            who,
            method,
            &target.fill(&format!("{path}{query}")),
        )
        .await
    };
    let mut faults = Vec::new();
    for (method, path) in console_routes() {
        let is_reading = method == reqwest::Method::GET;
        // These change only Farid's own account.
        if !is_reading && ["/me", "/sign-out"].contains(&path) {
            continue;
        }
        for target in &targets {
            let before = deeds(&board, FARID);
            let (status, page) = visit(FARID, method.clone(), path, target).await;
            let what = format!("{method} {path} about {}", target.test.name);
            faults.extend(leak(&what, &page));
            if status.is_server_error() || (!is_reading && deeds(&board, FARID) != before) {
                faults.push(format!("{what} breaks, or changes something: {status}"));
            }
        }
    }
    for (path, shown) in [
        ("/exams/{exam}", TITLE),
        ("/exams/{exam}/slips", "Gita Gore"),
        ("/banks/{bank}", "QUIZ"),
    ] {
        let (status, page) = visit(ESHA, reqwest::Method::GET, path, &targets[3]).await;
        if status.is_server_error() || !page.contains(shown) {
            faults.push(format!("{path} lacks `{shown}` for its owner: {status} {page}"));
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n\n"));
    drop(console);
    board.stop().await;
}

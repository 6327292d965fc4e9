//! Every operation and every address of the console, called by a programme's manager and trainer, by its other trainer,
//! by the manager of another programme, and with their tokens.

use std::{collections::BTreeSet, net::TcpListener};

use ops_api::{
    Method, Permission, Spec,
    access::examiners::{NOT_FOR_PROGRAMMES, OPERATIONS, TRAINERS_OPERATIONS},
    operations::specs,
};
use serde_json::json;

use super::{
    TITLE, console_routes, deeds, intrude, leak,
    tokens::{Tokens, is_withheld},
    visit,
};
use crate::{
    harness::Cluster,
    tests::api::insiders::{
        board::{Board, ESSAY, PAPER, RIGHT, WRONG, refused},
        examiners::{
            Held, QUIZ,
            samples::{OWN_ACCOUNT, Request, requests},
            targets::{Stage, Target},
        },
        programmes::{FLN, MEERA},
    },
};

/// The trainer whose tests the requests name.
const TARA: &str = "tara";
/// Another trainer of the same programme.
const UMA: &str = "uma";
/// The manager of another programme.
const OJAS: &str = "ojas";

const OF_FLN: Tokens = Tokens {
    writer: "fln-app",
    reader: "fln-copy",
};
/// A token of the other programme.
const OF_ICT: &str = "ict-app";
/// A token that acts for the manager herself, and so not for her programme.
const MEERAS_OWN: &str = "meera-app";

const LIST: &str =
    "ID,Name,District,Trainer\n1,Gita Gore,mumbai,tara\n2,Hari Hande,mumbai,tara\n3,Isha Iyer,mumbai,uma\n";

/// Returns Tara's test in a round with these questions, once it has opened.
async fn open_round(board: &mut Board, questions: &str) -> Target {
    board.add_programme(FLN, MEERA).await;
    board.add_programme("ict", OJAS).await;
    board.add_uncalled_portal().await;
    let imported = board
        .send(MEERA, "programmes/fln/list?confirmed=true", LIST)
        .await;
    imported.unwrap();
    board.sign_in_as(TARA).await;
    board.sign_in_as(UMA).await;
    let saved = board
        .send(MEERA, "banks?programme=fln&confirmed=true&title=Bank", questions)
        .await;
    let number = saved.unwrap()["bank"].as_u64().unwrap() as u32;
    let bank = board.get(MEERA, "banks?programme=fln").await.unwrap();
    let bank = (number, bank[0]["papers"][0].as_str().unwrap().to_owned());

    let open = Box::pin(plan(board, &bank, "1", "now")).await;
    let paper = open.test.paper.parse().unwrap();
    board
        .cluster
        .until(|state| state.is_released(paper).then_some(()))
        .await;
    open
}

/// Returns Tara's tests in a round that is over, and in one that is planned.
async fn set_up(board: &mut Board) -> [Target; 2] {
    let over = Box::pin(open_round(board, QUIZ)).await;
    board.answer(&over.test, &[RIGHT, WRONG]).await;
    board.close_test(&over.test).await;
    let planned = Box::pin(plan(board, &over.bank, "2", "+30h")).await;
    [over, planned]
}

async fn plan(board: &Board, bank: &(u32, String), round: &str, time: &str) -> Target {
    let body = json!({
        "title": format!("{TITLE} {round}"),
        "questions": { "papers": [bank.1] },
        "slots": [{ "name": "Morning", "time": time }],
    });
    let planned = board
        .post(MEERA, "programmes/fln/rounds?confirmed=true", body)
        .await;
    planned.unwrap();
    let (programme, round) = (board.programme_id(FLN), round.parse().unwrap());
    let test = board.cluster.until(|state| {
        let tara = state.trainer_named(programme, TARA).unwrap()?;
        let all: Vec<_> = state.tests_of_round(programme, round).collect();
        let exam = *all
            .iter()
            .find(|exam| all.len() == 2 && state.trains(tara, **exam))?;
        let (sitting, people) = (
            state.sittings_in(Some(exam)).next()?,
            state.candidates_in(exam, None),
        );
        (people.len() == 2).then(|| Held {
            owner: MEERA,
            name: state.exam(exam).unwrap().name.clone(),
            sitting: sitting.id.0,
            paper: sitting.paper.to_string(),
            people: people
                .iter()
                .map(|id| id.0)
                .collect::<BTreeSet<_>>()
                .into_iter()
                .collect(),
        })
    });
    Target {
        programme: FLN,
        bank: bank.clone(),
        ..Target::of(test.await, &bank.1)
    }
}

/// Returns an operation's requests, and for a list that takes the parameter `programme` also those with it.
fn all_requests(spec: Spec, own: &Target, named: &Target) -> Vec<Request> {
    let mut all = requests(spec, own, named);
    if !spec.path.contains('{') && spec.method == Method::Get && spec.parameters.contains(&"programme") {
        let more = requests(spec, own, named).into_iter().map(|mut request| {
            let sign = if request.path.contains('?') { '&' } else { '?' };
            request.path = format!("{}{sign}programme={}", request.path, own.programme);
            request
        });
        all.extend(more);
    }
    all
}

/// Whether a refusal says that the caller may not do this, or that what she named does not exist for her.
fn is_barred(why: &str) -> bool {
    let unknown = ["exam", "sitting", "paper", "programme"].map(|what| format!("there is no {what} "));
    why.starts_with("403")
        || why.contains("not yours")
        || why.contains("cannot do this")
        || why.contains("a token appoints nobody")
        || unknown.iter().any(|words| why.contains(words))
}

/// Returns the faults of the reply to a trainer. Uma must get nothing of Tara's, and neither gets a question or a key.
async fn as_trainer(board: &Board, who: &str, request: &Request) -> Vec<String> {
    let (name, before) = (request.spec.name, deeds(board, who));
    let reply = request.send(board, who).await;
    let secrets: &[&str] = if who == TARA {
        &["QUIZ", "Isha Iyer"]
    } else {
        &["QUIZ", "Gita Gore"]
    };
    let shown = format!("{reply:?}");
    let leaks = secrets.iter().filter(|secret| shown.contains(**secret));
    let mut faults: Vec<_> = leaks
        .map(|secret| format!("{request:?} shows {who} `{secret}`"))
        .collect();
    let (is_listed, is_reading) = (
        TRAINERS_OPERATIONS.contains(&name),
        request.spec.method == Method::Get,
    );
    let is_wrong = match &reply {
        Ok(_) => !is_listed || (who == UMA && !is_reading),
        Err(why) if !is_listed => !["400", "403", "404"].iter().any(|status| why.starts_with(status)),
        Err(why) => who == TARA && is_reading && is_barred(why),
    };
    if is_wrong || (reply.is_err() && deeds(board, who) != before) {
        faults.push(format!("{request:?} by {who} gets {reply:?}"));
    }
    faults
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_operation_reaches_a_programme_only_for_its_manager_and_a_group_only_for_its_trainer() {
    let mut board = Board::with_paper(PAPER).await;
    let targets = Box::pin(set_up(&mut board)).await;
    let own = board.target(MEERA, "Her own", Stage::Planned).await;
    OF_FLN.make(&mut board, MEERA, "?programme=fln").await;
    board.add_token(OJAS, "?programme=ict", (OF_ICT, false)).await;
    board.add_token(MEERA, "", (MEERAS_OWN, false)).await;
    let (mut faults, mut all) = (Vec::new(), specs());
    all.retain(|spec| spec.permission != Permission::Anyone && !OWN_ACCOUNT.contains(&spec.name));
    let is_examiners =
        |spec: &Spec| OPERATIONS.contains(&spec.name) || TRAINERS_OPERATIONS.contains(&spec.name);
    let (listed, others): (Vec<_>, Vec<_>) = all.into_iter().partition(is_examiners);
    for (spec, person) in others.into_iter().zip([MEERA, TARA].into_iter().cycle()) {
        let request = requests(spec, &targets[0], &targets[0]).swap_remove(0);
        for who in [person, OF_FLN.writer, OF_FLN.reader] {
            let reply = request.send(&board, who).await;
            let is_refused = reply
                .as_ref()
                .is_err_and(|why| why.starts_with("403") || why.starts_with("401"));
            faults.extend((!is_refused).then(|| format!("{request:?} by {who} gets {reply:?}")));
        }
    }
    // A planned test has little to read, but takes changes that a closed one refuses anyway.
    let changes = listed.iter().filter(|spec| spec.method != Method::Get);
    let planned = changes.map(|spec| (&targets[1], *spec));
    for (target, spec) in listed.iter().map(|spec| (&targets[0], *spec)).chain(planned) {
        for (place, request) in all_requests(spec, target, target).into_iter().enumerate() {
            let build = |path: &Target, body: &Target| all_requests(spec, path, body).swap_remove(place);
            // In the short form, each token sends each operation once.
            let is_first = target.test.name == targets[0].test.name;
            let tokens = [OF_ICT, MEERAS_OWN]
                .into_iter()
                .filter(|_| is_first || fixtures::is_full());
            for who in tokens.chain([OJAS]) {
                faults.extend(intrude(&board, who, target, |named| build(named, named)).await);
            }
            // The manager cannot carry anything from the programme into a test of her own.
            if spec.method != Method::Get && build(&own, &own).body != build(&own, target).body {
                let reply = build(&own, target).send(&board, MEERA).await;
                faults.extend(
                    reply
                        .is_ok()
                        .then(|| format!("{} mixes her own and the programme's", spec.name)),
                );
            }
            faults.extend(as_trainer(&board, UMA, &request).await);
            faults.extend(as_trainer(&board, TARA, &request).await);
        }
    }
    // The manager comes last, because her requests change the tests.
    faults.extend(Box::pin(as_manager(&board, listed, &targets[0])).await);
    assert!(faults.is_empty(), "{}", faults.join("\n\n"));
    OF_FLN.check_audit(&board);
    board.stop().await;
}

/// Returns the faults of the replies to the manager and to the programme's tokens. They read before they change anything.
async fn as_manager(board: &Board, mut listed: Vec<Spec>, target: &Target) -> Vec<String> {
    let mut faults = Vec::new();
    listed.sort_by_key(|spec| spec.method != Method::Get);
    for spec in listed {
        let is_for_programmes = !NOT_FOR_PROGRAMMES.contains(&spec.name);
        for request in requests(spec, target, target) {
            let (reply, found) = OF_FLN.send(board, &request).await;
            faults.extend(found);
            if reply.as_ref().is_err_and(|why| is_barred(why)) == (is_for_programmes && !is_withheld(spec)) {
                faults.push(format!("{request:?} by the programme's token gets {reply:?}"));
            }
            // Unlike a token, the manager acts for herself unless her request names the programme.
            if spec.path.contains('{') {
                let reply = request.send(board, MEERA).await;
                if reply.as_ref().is_err_and(|why| is_barred(why)) == is_for_programmes {
                    faults.push(format!("{request:?} by the manager gets {reply:?}"));
                }
            }
        }
    }
    faults
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_trainer_gives_her_batch_more_time_marks_its_essays_and_shows_the_marks_but_no_answers() {
    let mut board = Board::with_paper(PAPER).await;
    let test = Box::pin(open_round(&mut board, ESSAY)).await.test;
    let at = |rest: &str| format!("sittings/{}/{rest}", test.sitting);
    let change = async |change| {
        let body = json!({ "change": change, "reason": "A power cut" });
        board.post(TARA, &at("changes"), body).await
    };
    refused(change(json!({ "kind": "cancel" })).await, "a trainer cannot");
    let longer = change(json!({ "kind": "more-time", "seconds": 600 })).await;
    assert_eq!(longer.unwrap()["done"], true);
    board.sit_for(&test, Stage::Essays).await;
    board.close_test(&test).await;
    for _ in &test.people {
        let script = &board.get(TARA, &at("scripts/1/next?marker=tara")).await.unwrap()[0];
        let mark = json!({ "ticket": script["ticket"], "marks": "7", "max": "10", "revision": 0 });
        board
            .post(TARA, &at("scripts/1/mark?marker=tara"), mark)
            .await
            .unwrap();
    }
    let shown = test.path("shown-marks");
    refused(board.post(TARA, &shown, json!({})).await, "a trainer cannot");
    board
        .post(TARA, &shown, json!({ "marks_only": true }))
        .await
        .unwrap();
    let marks = board.get(TARA, &shown).await.unwrap();
    assert_eq!([&marks["is_current"], &marks["are_answers_shown"]], [true, false]);
    assert!(board.audit().contains("trainer tara (fln)"));
    board.stop().await;
}

/// Returns the addresses of the console that a page links to or loads.
fn links(page: &str) -> Vec<String> {
    let each = [" href=\"", " data-load=\""]
        .into_iter()
        .flat_map(|mark| page.split(mark).skip(1));
    let addresses = each.filter_map(|rest| rest.split(['"', '#']).next());
    addresses
        .filter(|address| address.starts_with('/') && !address.starts_with("/assets"))
        .map(|address| address.replace("&amp;", "&").replace("&#38;", "&"))
        .collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_console_shows_outsiders_nothing_and_every_link_works_for_a_manager_and_a_trainer() {
    let address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let cluster = Cluster::start_with(&[], |settings| settings.console.address = address.to_string()).await;
    let mut board = Board::on(cluster, PAPER).await;
    let targets = Box::pin(set_up(&mut board)).await;
    let (console, mut faults) = ((board.cluster.http(), address), Vec::new());
    for (method, path) in console_routes() {
        // These change only the caller's own account.
        if method != reqwest::Method::GET && ["/me", "/sign-out"].contains(&path) {
            continue;
        }
        let query =
            "?exam={exam}&sitting={sitting}&candidate={candidate}&paper={paper}&programme={programme}";
        let path = targets[0].fill(&format!("{path}{query}"));
        let is_reading = method == reqwest::Method::GET;
        for who in [OJAS, UMA] {
            let before = deeds(&board, who);
            let (status, page) = visit(&board, &console, who, method.clone(), &path).await;
            // The round's title is no secret for its other trainer.
            let page = if who == UMA { page.replace(TITLE, "") } else { page };
            faults.extend(leak(&format!("{method} {path} for {who}"), &page));
            if status.is_server_error() || (!is_reading && deeds(&board, who) != before) {
                faults.push(format!(
                    "{method} {path} by {who} breaks, or changes something: {status}"
                ));
            }
        }
    }
    for (who, hidden) in [(MEERA, &[][..]), (TARA, &["QUIZ", "Isha Iyer"])] {
        let mut unread = vec![("/".to_owned(), String::new())];
        let mut seen = BTreeSet::new();
        while let Some((path, from)) = unread.pop() {
            if !seen.insert(path.clone()) {
                continue;
            }
            let (status, page) = visit(&board, &console, who, reqwest::Method::GET, &path).await;
            if status.as_u16() >= 400 || hidden.iter().any(|secret| page.contains(secret)) {
                faults.push(format!(
                    "{from} leads {who} to {path}, which fails or shows too much: {status}"
                ));
            }
            unread.extend(links(&page).into_iter().map(|link| (link, path.clone())));
        }
        let marks = format!("/exams/{}/ranking", targets[0].test.name);
        faults.extend((!seen.contains(&marks)).then(|| format!("no link leads {who} to {marks}: {seen:?}")));
    }
    assert!(faults.is_empty(), "{}", faults.join("\n\n"));
    drop(console);
    board.stop().await;
}

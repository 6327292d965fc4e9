//! `parikshactl` against a real coordinator: exit codes, and what they stand for.

mod accounts;
mod candidates;
mod custody;
mod insiders;
mod many_venues;
mod officers;
mod papers;
mod sittings;
mod slow_line;

use std::collections::BTreeMap;

use cluster::raft::MemberRole;
use ops_api::{CoordinatorRow, DistrictRow, PaperRow};
use protocol::{exam::ExamId, ids::DistrictId};

use crate::harness::{Cluster, LONG};

const APPLICANTS: &str = "number,name,roll,district\n27001,Asha Kale,R1,Pune\n27002,मीरा,R2,pune\n";

/// Starts a cluster with the district Pune and the exam `tet`.
async fn with_exam() -> Cluster {
    let cluster = Cluster::start().await;
    cluster
        .run_all(&["district add Pune", "exam create tet --title TET"])
        .await;
    cluster
}

/// Imports a list of applicants for `tet`, and returns the exit code.
async fn import(cluster: &Cluster, list: &str, flags: &str) -> u8 {
    let file = cluster.file("applicants.csv", list);
    cluster
        .run(&format!("candidate import {file} --exam tet {flags}"))
        .await
}

/// Returns the flag that writes new access codes to `codes.csv`.
fn codes_flag(cluster: &Cluster) -> String {
    format!("--codes {}", cluster.path("codes.csv").display())
}

/// Returns the numbers of the candidates of `tet`.
fn registered(cluster: &Cluster) -> Vec<u32> {
    let ids = cluster
        .running
        .centre()
        .read(|state| state.candidates_in(ExamId::of("tet"), None));
    ids.into_iter().map(|id| id.0).collect()
}

/// Returns the number and the access code in each row of a file of codes.
fn codes_in(file: &std::path::Path) -> Vec<(u32, String)> {
    let rows = csv::Reader::from_path(file).unwrap().into_deserialize();
    let cells = |row: BTreeMap<String, String>| (row["number"].parse().unwrap(), row["access_code"].clone());
    rows.map(Result::unwrap).map(cells).collect()
}

/// Returns whether `code` is the candidate's access code.
fn is_access_code(cluster: &Cluster, number: u32, code: &str) -> bool {
    let id = protocol::ids::CandidateId(number);
    cluster.running.centre().read(|state| {
        let key = state.cluster().unwrap().code_key;
        state.code_hash(id)
            == protocol::roster::normal_access_code(code)
                .map(|code| protocol::roster::access_code_hash(&key, id, &code))
    })
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_exit_code_means_what_help_says() {
    let cluster = Cluster::start().await;
    assert_eq!(cluster.ctl(&["district", "add", "Pune"]).await, 0);
    assert_eq!(
        cluster.ctl(&["district", "add", "PUNE"]).await,
        4,
        "the name is taken"
    );
    assert_eq!(cluster.ctl(&["district"]).await, 2, "no subcommand");
    assert_eq!(cluster.ctl(&["--json", "status"]).await, 0);
    assert_eq!(
        cluster.ctl(&["sitting", "reconcile", "9"]).await,
        4,
        "no such sitting"
    );
    assert_eq!(cluster.ctl(&["paper", "release", "nonsense"]).await, 4);
    assert_eq!(cluster.ctl(&["coordinator", "list"]).await, 0);
    assert_eq!(cluster.ctl(&["--help"]).await, 0);

    let good = cluster.context.clone();
    let mut context = good.clone();
    context.urls = vec!["https://127.0.0.1:1".into()];
    cluster.write_context(&context);
    assert_eq!(cluster.ctl(&["status"]).await, 3, "nobody listens there");
    context.urls.extend(good.urls.clone());
    cluster.write_context(&context);
    assert_eq!(cluster.ctl(&["status"]).await, 0, "the next URL is tried");
    assert_eq!(
        cluster.ctl(&["district", "add", "Nagpur"]).await,
        0,
        "for changes too"
    );
    context.token = "pko1-wrong".into();
    cluster.write_context(&context);
    assert_eq!(cluster.ctl(&["status"]).await, 4, "the token is wrong");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_renamed_district_keeps_its_former_names_for_lists_and_commands() {
    const NEW: &str = "छत्रपती संभाजीनगर";
    let cluster = Cluster::start().await;
    let district = async |words: &[&str]| cluster.ctl(&[&["district"], words].concat()).await;
    let first = async || cluster.get::<Vec<DistrictRow>>("districts").await.remove(0);
    let revision = async || {
        cluster
            .until(|state| Some(state.district(DistrictId(1))?.revision))
            .await
    };
    assert_eq!(district(&["add", "Aurangabad"]).await, 0);
    assert_eq!(district(&["add", "Pune"]).await, 0);
    let is_in_metrics = async |name: &str| {
        let request = cluster.http().get(format!("{}/metrics", cluster.context.urls[0]));
        let response = request.bearer_auth(&cluster.context.token).send().await;
        response.unwrap().text().await.unwrap().contains(name)
    };
    assert!(is_in_metrics("Aurangabad").await);
    let before = revision().await;
    assert_eq!(district(&["rename", "aurangabad", NEW]).await, 0);
    assert!(revision().await > before, "the feed brings nodes the new name");
    assert!(is_in_metrics(NEW).await && !is_in_metrics("Aurangabad").await);
    assert_eq!(
        district(&["rename", "Aurangabad", NEW]).await,
        0,
        "a retry changes nothing"
    );
    assert_eq!(first().await.names().collect::<Vec<_>>(), [NEW, "Aurangabad"]);

    let list = format!("number,name,district\n27001,Asha Kale,AURANGABAD\n27002,Mira Rao,{NEW}\n");
    assert_eq!(cluster.run("exam create tet --title TET").await, 0);
    assert_eq!(import(&cluster, &list, &codes_flag(&cluster)).await, 0);
    assert_eq!(first().await.candidates, 2);

    for refused in [
        &["add", "aurangabad"][..],
        &["rename", "Pune", "Aurangabad"],
        &["rename", "Pune", NEW],
        &["rename", "Pune", " "],
        &["rename", "Pune", "1"],
        &["rename", "Pune", "All"],
        &["rename", "Pune", "a,b"],
        &["rename", "Atlantis", "Thane"],
    ] {
        assert_eq!(district(refused).await, 4, "{refused:?}");
    }
    assert_eq!(district(&["rename", "1", "Aurangabad"]).await, 0, "and back");
    assert_eq!(first().await.names().collect::<Vec<_>>(), ["Aurangabad", NEW]);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_list_with_errors_is_not_imported_unless_partial_and_codes_are_written_once() {
    let cluster = with_exam().await;
    let (flag, codes) = (codes_flag(&cluster), cluster.path("codes.csv"));
    let bad = format!("{APPLICANTS}27003,,R3,Pune\n27004,=X,R4,Pune\n");
    assert_eq!(import(&cluster, &bad, &flag).await, 5);
    assert!(registered(&cluster).is_empty() && !codes.exists());

    assert_eq!(
        import(&cluster, &bad, "--partial").await,
        2,
        "codes have nowhere to go"
    );
    assert_eq!(import(&cluster, &bad, &format!("--partial {flag}")).await, 0);
    assert_eq!(registered(&cluster), [27001, 27002]);
    let written = codes_in(&codes);
    let are_in_force = || {
        written
            .iter()
            .all(|(number, code)| is_access_code(&cluster, *number, code))
    };
    assert!(written.len() == 2 && are_in_force(), "{written:?}");

    // A dry run changes nothing.
    let changed = "number,name,roll,district\n27001,Asha Kale,R9,Pune\n";
    assert_eq!(import(&cluster, changed, "--dry-run").await, 0);
    assert_eq!(import(&cluster, &bad, "--dry-run").await, 5);
    let record: serde_json::Value = cluster.get("candidates/27001").await;
    assert_eq!(record["roll"], "R1");
    // Importing again keeps the codes and needs no file.
    assert_eq!(import(&cluster, APPLICANTS, "").await, 0);
    assert_eq!(
        import(&cluster, APPLICANTS, &format!("{flag} --replace-codes")).await,
        2
    );
    assert_eq!(codes_in(&codes), written, "never overwritten");
    assert!(are_in_force());
    let districts: Vec<DistrictRow> = cluster.get("districts").await;
    assert_eq!(districts[0].candidates, 2);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_paper_with_errors_is_listed_by_line_and_not_published() {
    let cluster = Cluster::start().await;
    let bad = cluster.file(
        "paper.csv",
        "kind,key,stem,a,b\nchoice,A,One?,x,y\nchoice,Z,Two?,x,y\n",
    );
    assert_eq!(cluster.ctl(&["paper", "import", &bad, "--title", "T"]).await, 5);
    let papers: Vec<PaperRow> = cluster.get("papers").await;
    assert!(papers.is_empty());
    assert_eq!(
        cluster
            .ctl(&["paper", "import", &bad, "--title", "T & U", "--partial"])
            .await,
        0
    );
    let papers: Vec<PaperRow> = cluster.get("papers").await;
    assert_eq!(
        (
            papers[0].paper.as_str(),
            papers[0].title.as_str(),
            papers[0].items
        ),
        ("1v1", "T & U", 1)
    );
    assert_eq!(
        cluster
            .ctl(&[
                "paper",
                "import",
                &bad,
                "--title",
                "T",
                "--partial",
                "--version-of",
                "1"
            ])
            .await,
        0
    );
    let papers: Vec<PaperRow> = cluster.get("papers").await;
    assert_eq!(papers[1].paper, "1v2");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn bad_requests_get_a_problem_that_says_what_to_do() {
    let cluster = Cluster::start().await;
    let ask = |path: &str, body: Vec<u8>| {
        cluster
            .http()
            .post(cluster.url(path))
            .bearer_auth(&cluster.context.token)
            .body(body)
            .send()
    };
    let problem = async |answer: reqwest::Response| -> (u16, String) {
        assert_eq!(answer.headers()["content-type"], "application/problem+json");
        let body: ops_api::ProblemBody = answer.json().await.unwrap();
        assert!(
            body.kind.starts_with("urn:pariksha:problem:") && !body.detail.is_empty(),
            "{body:?}"
        );
        (body.status, body.detail)
    };
    // More than the system's buffers hold: whoever sends it is heard out, or would never read the answer.
    let long = vec![b' '; 32 * 1024 * 1024];
    assert_eq!(
        problem(ask("districts", b"{".to_vec()).await.unwrap()).await.0,
        400
    );
    for body in [vec![b' '; 3 * 1024 * 1024], long.clone()] {
        assert_eq!(problem(ask("districts", body).await.unwrap()).await.0, 413);
    }
    assert_eq!(
        problem(ask("districts", br#"{"name":""}"#.to_vec()).await.unwrap())
            .await
            .0,
        422
    );
    assert_eq!(problem(ask("nowhere", Vec::new()).await.unwrap()).await.0, 404);
    assert_eq!(problem(ask("status", Vec::new()).await.unwrap()).await.0, 405);
    for bare in [
        cluster.http().get(cluster.url("status")),
        cluster.http().post(cluster.url("papers")).body(long),
    ] {
        let (status, detail) = problem(bare.send().await.unwrap()).await;
        assert!(status == 401 && detail.contains("ops.json"), "{detail}");
    }
    let health = format!("{}/healthz", cluster.context.urls[0]);
    assert!(
        cluster
            .http()
            .get(health)
            .send()
            .await
            .unwrap()
            .status()
            .is_success()
    );
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_second_coordinator_joins_by_token_votes_and_answers_operators() {
    let cluster = Cluster::start().await;
    let second = cluster.join_coordinator("second").await;
    let centre = cluster.running.centre();
    wait_until(|| {
        centre.members().len() == 2 && centre.members().iter().all(|m| m.role == MemberRole::Voter)
    })
    .await;
    // It registers itself once it has applied the state.
    cluster
        .until(|state| (state.coordinators().count() == 2).then_some(()))
        .await;
    // Changes at either are seen at either, whoever leads.
    assert_eq!(cluster.ctl(&["district", "add", "Pune"]).await, 0);
    let mut context = cluster.context.clone();
    context.urls = vec![format!("https://{}", second.running.ops_address())];
    cluster.write_context(&context);
    assert_eq!(cluster.ctl(&["district", "add", "Nagpur"]).await, 0);
    assert_eq!(
        cluster
            .ctl(&["node", "invite", "nagpur-1", "--district", "Nagpur"])
            .await,
        0
    );
    cluster
        .until(|state| (state.districts().count() == 2).then_some(()))
        .await;
    let rows: Vec<CoordinatorRow> = cluster.get("coordinators").await;
    assert!(
        rows.len() == 2 && rows.iter().all(|row| row.up && row.voter),
        "{rows:?}"
    );
    let of_others = async || second.running.centre().sessions_of_others().await;
    while of_others().await.iter().any(|(_, answered)| answered.is_none()) {}
    assert_eq!(cluster.ctl(&["coordinator", "remove", "2"]).await, 0);
    // Its certificate still opens a link, but nobody answers it.
    assert!(of_others().await.iter().all(|(_, answered)| answered.is_none()));
    // It says so itself, and whoever asks goes on to the next.
    let mut context = cluster.context.clone();
    context
        .urls
        .insert(0, format!("https://{}", second.running.ops_address()));
    cluster.write_context(&context);
    assert_eq!(cluster.ctl(&["district", "add", "Nashik"]).await, 0);
    assert_eq!(
        cluster.ctl(&["coordinator", "remove", "1"]).await,
        4,
        "the only one that votes"
    );
    second.shutdown.cancel();
    let _ = second.running.join().await;
    cluster.stop().await;
}

async fn wait_until(holds: impl Fn() -> bool) {
    let waited = tokio::time::timeout(LONG, async {
        while !holds() {
            tokio::time::sleep(std::time::Duration::from_millis(20)).await;
        }
    });
    waited.await.expect("it comes to hold");
}

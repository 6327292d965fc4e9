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

use cluster::raft::MemberRole;
use ops_api::{CoordinatorRow, DistrictRow, PaperRow, Registered};
use protocol::ids::DistrictId;

use crate::harness::{Cluster, LONG};

const GOOD_ROSTER: &str =
    "number,name,roll,district,batch\n27001,Asha Kale,R1,Pune,A\n27002,मीरा,R2,pune,A\n";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_exit_code_means_what_help_says() {
    let cluster = Cluster::start().await;
    assert_eq!(cluster.ctl(&["district", "add", "Pune"]).await, 0);
    assert_eq!(
        cluster.ctl(&["district", "add", "Pune"]).await,
        4,
        "the name is taken"
    );
    assert_eq!(cluster.ctl(&["district"]).await, 2, "no subcommand");
    assert_eq!(cluster.ctl(&["--json", "status"]).await, 0);
    assert_eq!(cluster.ctl(&["result", "score", "9"]).await, 4, "no such sitting");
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
async fn a_renamed_district_keeps_its_former_names_for_rosters_and_commands() {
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

    let roster = format!("number,name,district\n27001,Asha Kale,AURANGABAD\n27002,Mira Rao,{NEW}\n");
    let roster = cluster.file("roster.csv", &roster);
    let codes = cluster.path("codes.csv").display().to_string();
    assert_eq!(
        cluster
            .ctl(&["roster", "import", &roster, "--codes", &codes])
            .await,
        0
    );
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
async fn a_roster_with_errors_is_not_imported_unless_partial_and_codes_are_written_once() {
    let cluster = Cluster::start().await;
    assert_eq!(cluster.ctl(&["district", "add", "Pune"]).await, 0);
    let bad = cluster.file(
        "bad.csv",
        &format!("{GOOD_ROSTER}27003,,R3,Pune,A\n27004,X,R4,Atlantis,A\n"),
    );
    let codes = cluster.path("codes.csv").display().to_string();
    assert_eq!(
        cluster.ctl(&["roster", "import", &bad, "--codes", &codes]).await,
        5
    );
    let registered: Registered = cluster.get("candidates").await;
    assert!(registered.candidates.is_empty() && !cluster.path("codes.csv").exists());

    assert_eq!(
        cluster.ctl(&["roster", "import", &bad, "--partial"]).await,
        2,
        "codes have nowhere to go"
    );
    assert_eq!(
        cluster
            .ctl(&["roster", "import", &bad, "--partial", "--codes", &codes])
            .await,
        0
    );
    let registered: Registered = cluster.get("candidates").await;
    let numbers: Vec<u32> = registered.candidates.iter().map(|one| one.number).collect();
    assert_eq!(
        (numbers.as_slice(), registered.next_after),
        (&[27001, 27002][..], None)
    );
    let written = std::fs::read_to_string(&codes).unwrap();
    assert_eq!(written.lines().count(), 3, "{written}");

    // The codes are the candidates': the state holds their hashes.
    let mut csv = csv::Reader::from_reader(written.as_bytes());
    for row in csv.records() {
        let row = row.unwrap();
        let right = cluster.running.centre().read(|state| {
            let key = state.cluster().unwrap().code_key;
            let candidate = state.candidate(row[0].parse().unwrap()).unwrap();
            protocol::roster::is_access_code(&key, candidate, &row[6])
        });
        assert!(right, "{row:?}");
    }
    // A preview says what would change and changes nothing.
    let moved = cluster.file(
        "moved.csv",
        "number,name,roll,district,batch\n27001,Asha Kale,R9,Pune,B\n",
    );
    assert_eq!(cluster.ctl(&["roster", "preview", &moved]).await, 0);
    assert_eq!(cluster.ctl(&["roster", "preview", &bad]).await, 5);
    let unmoved: Registered = cluster.get("candidates?after=27000").await;
    assert_eq!(
        (unmoved.candidates.len(), unmoved.candidates[0].batch.as_deref()),
        (2, Some("A"))
    );
    // Importing again keeps the codes and needs no file.
    let good = cluster.file("good.csv", GOOD_ROSTER);
    assert_eq!(cluster.ctl(&["roster", "import", &good]).await, 0);
    assert_eq!(
        cluster
            .ctl(&["roster", "import", &good, "--codes", &codes, "--replace-codes"])
            .await,
        2
    );
    assert_eq!(
        std::fs::read_to_string(&codes).unwrap(),
        written,
        "never overwritten"
    );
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

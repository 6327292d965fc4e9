//! Officers and their secrets, by the commands that people use: nobody becomes two officers.

use ops_api::access::{
    approvals::PendingRequest,
    officer_secret::{encode_hash, token_hash},
};
use serde_json::{Value, json};

use crate::harness::Cluster;

const PAPER: &str = "kind,key,stem,a,b\nchoice,A,One?,x,y\n";

/// A person's own secret: the file, and the hash that they tell.
async fn secret(cluster: &Cluster, name: &str) -> (String, String) {
    let file = cluster.path(&format!("{name}.token")).display().to_string();
    assert_eq!(cluster.ctl(&["officer", "secret", &file]).await, 0);
    let hash = encode_hash(&token_hash(&std::fs::read_to_string(&file).unwrap()));
    (file, hash)
}

/// `officer add` by an officer; gives the exit code.
async fn add(cluster: &Cluster, name: &str, hash: &str, by: &str) -> u8 {
    let words = [
        "officer",
        "add",
        name,
        "--secret-hash",
        hash,
        "--officer-token",
        by,
    ];
    cluster.ctl(&words).await
}

async fn post(cluster: &Cluster, path: &str, body: Value, officer: &str) -> (u16, Value) {
    let token = std::fs::read_to_string(officer).unwrap();
    let request = cluster.http().post(cluster.url(path));
    let request = request.bearer_auth(&cluster.context.token);
    let request = request.header("pariksha-officer", token.trim());
    let answer = request.body(body.to_string()).send().await.unwrap();
    (answer.status().as_u16(), answer.json().await.unwrap())
}

async fn active(cluster: &Cluster) -> Vec<String> {
    let rows: Vec<Value> = cluster.get("officers").await;
    let rows = rows.iter().filter(|row| row["removed"] == false);
    rows.map(|row| row["name"].as_str().unwrap().to_owned()).collect()
}

/// Controller and secretary, each by a secret of their own.
pub(super) async fn founded(cluster: &Cluster) -> [String; 2] {
    let mut files = Vec::new();
    for name in ["controller", "secretary"] {
        let (file, hash) = secret(cluster, name).await;
        let words = ["officer", "add", name, "--secret-hash", &hash];
        assert_eq!(cluster.ctl(&words).await, 0);
        files.push(file);
    }
    files.try_into().unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_officer_who_proposes_another_never_gets_their_secret_and_cannot_release_alone() {
    let cluster = Cluster::start().await;
    let [controller, secretary] = founded(&cluster).await;
    let paper = cluster.file("paper.csv", PAPER);
    assert_eq!(cluster.ctl(&["paper", "import", &paper, "--title", "T"]).await, 0);

    // The way of the fault: the centre made the token, and whoever proposed first was shown it.
    for officer in [&controller, &secretary] {
        let (status, said) = post(&cluster, "officers", json!({ "name": "meera" }), officer).await;
        assert_eq!(status, 409, "{said}");
        let said = said.to_string();
        assert!(
            said.contains("parikshactl officer secret") && !said.contains("pkof1"),
            "{said}"
        );
    }
    // A secret of the proposer's own making: the other approves what Meera told, which is something else.
    let (_, own) = secret(&cluster, "controllers-second").await;
    let (meera, hash) = secret(&cluster, "meera").await;
    assert_eq!(add(&cluster, "meera", &own, &controller).await, 0);
    let request = json!({ "name": "meera", "secret_hash": hash });
    let (status, said) = post(&cluster, "officers", request, &secretary).await;
    assert_eq!((status, &said[0]["done"]), (200, &json!(false)), "{said}");
    let what = said[0]["what"].as_str().unwrap();
    let fingerprint = said[1]["fingerprint"].as_str().unwrap();
    assert!(what.contains("meera") && what.contains(fingerprint), "{what}");
    let typo = if hash.starts_with('0') { "1" } else { "0" };
    let mistyped = format!("{typo}{}", &hash[1..]);
    assert_eq!(
        add(&cluster, "meera", &mistyped, &controller).await,
        4,
        "it would be nobody's"
    );
    assert_eq!(active(&cluster).await, ["controller", "secretary"]);

    // What the secretary approved is Meera's, and she takes part with what nobody else has.
    assert_eq!(add(&cluster, "meera", &hash, &controller).await, 0);
    assert_eq!(active(&cluster).await, ["controller", "secretary", "meera"]);
    let release = async |officer: &str| {
        let words = ["paper", "release", "1v1", "--officer-token", officer];
        cluster.ctl(&words).await
    };
    assert_eq!(release(&controller).await, 0, "recorded");
    assert_eq!(release(&controller).await, 4, "one person is one");
    let second = cluster.path("controllers-second.token").display().to_string();
    assert_eq!(release(&second).await, 4, "nobody's");
    let released = |state: &state::State| state.papers().all(|(paper, _)| state.is_released(paper));
    assert!(!cluster.running.centre().read(released));
    assert_eq!(release(&meera).await, 0);
    assert!(cluster.running.centre().read(released));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_person_is_one_officer_and_two_always_stay() {
    let cluster = Cluster::start().await;
    let [controller, secretary] = founded(&cluster).await;
    let own = token_hash(&std::fs::read_to_string(&controller).unwrap()).to_string();
    assert_eq!(
        add(&cluster, "somebody", &own, &secretary).await,
        4,
        "the controller's secret"
    );
    let operators = token_hash(&cluster.context.token).to_string();
    assert_eq!(
        add(&cluster, "somebody", &operators, &secretary).await,
        4,
        "everybody's"
    );
    assert_eq!(
        add(&cluster, "somebody", "c0ffee", &secretary).await,
        4,
        "not a hash"
    );

    // With one officer left, that one would appoint whom they like.
    let remove = async |name: &str, by: &str| {
        let words = ["officer", "remove", name, "--officer-token", by];
        cluster.ctl(&words).await
    };
    assert_eq!(remove("secretary", &controller).await, 4);
    let (_, hash) = secret(&cluster, "meera").await;
    for officer in [&controller, &secretary] {
        assert_eq!(add(&cluster, "meera", &hash, officer).await, 0);
        assert_eq!(
            remove("meera", officer).await,
            if officer == &secretary { 0 } else { 4 }
        );
    }
    assert_eq!(remove("meera", &controller).await, 0);
    assert_eq!(active(&cluster).await, ["controller", "secretary"]);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_first_two_officers_can_still_be_added_as_before() {
    let cluster = Cluster::start().await;
    for name in ["controller", "secretary"] {
        assert_eq!(cluster.ctl(&["officer", "add", name]).await, 0);
    }
    assert_eq!(cluster.ctl(&["officer", "add", "meera"]).await, 4);
    assert_eq!(active(&cluster).await, ["controller", "secretary"]);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_second_officer_sees_what_waits_and_approves_exactly_that() {
    let cluster = Cluster::start().await;
    let [first, second] = founded(&cluster).await;
    let paper = cluster.file("paper.csv", PAPER);
    assert_eq!(cluster.ctl(&["paper", "import", &paper, "--title", "T"]).await, 0);
    let run = async |officer: &str, line: &str| {
        let words: Vec<&str> = line.split(' ').chain(["--officer-token", officer]).collect();
        cluster.ctl(&words).await
    };
    let ask = async |line: &str| {
        assert_eq!(run(&first, line).await, 0, "{line}");
        let [request]: [PendingRequest; 1] = cluster.get("approvals").await;
        (format!("approval approve {}", request.id), request)
    };
    let centre = cluster.running.centre();

    let (approve, request) = ask("paper schedule 1v1 --at +3h").await;
    assert_eq!(cluster.ctl(&["approval", "list"]).await, 0);
    assert_eq!(cluster.ctl(&["approval", "approve", &request.id]).await, 4);
    assert_eq!(run(&first, &approve).await, 4, "nobody approves their own");
    assert_eq!(run(&second, &approve).await, 0);
    let scheduled = centre.read(|state| state.schedule(cluster::samples::PAPER).unwrap().at.0);
    assert_eq!(request.release_at, Some(scheduled));
    assert_eq!(run(&second, &approve).await, 4, "it is used up");

    let (approve, request) = ask("paper withdraw 1v1 --reason rumour").await;
    assert_eq!(request.reason.as_deref(), Some("rumour"));
    let reject = format!("approval reject {} --reason untrue", request.id);
    assert_eq!(run(&second, &reject).await, 0);
    assert_eq!(run(&second, &approve).await, 4);

    let (_, decided) = post(&cluster, "papers/1v1/release", json!({}), &first).await;
    assert!(!centre.read(|state| state.is_released(cluster::samples::PAPER)));
    let approve = format!("approval approve {}", decided["request"].as_str().unwrap());
    assert_eq!(run(&second, &approve).await, 0);
    assert!(centre.read(|state| state.is_released(cluster::samples::PAPER)));
    cluster.stop().await;
}

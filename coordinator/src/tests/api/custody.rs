//! Shares that belong to accounts, and a district's last node, by the commands that people use.

use cluster::{
    keys::{cluster_key::ClusterKey, paper_key::paper_key},
    samples::{self, PAPER},
};
use ops_api::{access::approvals::PendingRequest, prepare::shares::DealingRow};
use protocol::{
    ids::NodeId,
    shares::{Share, combine},
    time::Instant,
};
use serde_json::{Value, json};
use state::Command;

use super::officers::founded;
use crate::harness::Cluster;

const PASSWORD: &str = "mango river cricket lamp";

/// Two officers, the exam `tet` and paper 1v1.
struct Board {
    cluster: Cluster,
    officers: [String; 2],
}

impl Board {
    async fn start() -> Self {
        let cluster = Cluster::start().await;
        let paper = cluster.file("paper.csv", "kind,key,stem,a,b\nchoice,A,One?,x,y\n");
        for words in [
            &["district", "add", "Pune"][..],
            &["paper", "import", &paper, "--title", "T"],
            &["exam", "create", "tet", "--title", "TET", "--board", "Board"],
        ] {
            assert_eq!(cluster.ctl(words).await, 0, "{words:?}");
        }
        let officers = founded(&cluster).await;
        Self { cluster, officers }
    }

    /// Like [`Self::start`], with a sitting of the paper that runs in Pune.
    async fn during_the_exam() -> Self {
        let board = Self::start().await;
        let sitting = samples::sitting("tet", PAPER, "Morning", Instant(0), Instant(1 << 42));
        board.cluster.propose(sitting).await;
        board
    }

    async fn officer(&self, index: usize, line: &str) -> u8 {
        self.cluster
            .run(&format!("{line} --token-file {}", self.officers[index]))
            .await
    }

    async fn both(&self, line: &str) {
        for index in 0..2 {
            assert_eq!(self.officer(index, line).await, 0, "{line}");
        }
    }

    /// Uses the account's invitation, and keeps its session in a file of its name.
    async fn activate(&self, name: &str) {
        let cluster = &self.cluster;
        let session = std::fs::read_to_string(&self.officers[0]).unwrap();
        let url = cluster.url(&format!("accounts/{name}/invitation"));
        let answer = cluster.http().get(url).bearer_auth(session).send().await;
        let part: Value = answer.unwrap().json().await.unwrap();
        let form = json!({ "invitation": part["code"], "password": PASSWORD });
        let done: Value = cluster.post(&format!("accounts/{name}/activate"), form).await;
        cluster.file(name, done["session"]["token"].as_str().unwrap());
    }

    async fn add(&self, name: &str, role: &str) {
        self.both(&format!("account add {name} --roles {role}")).await;
        self.activate(name).await;
    }

    async fn person(&self, name: &str, line: &str) -> u8 {
        let session = self.cluster.path(name).display().to_string();
        self.cluster.run(&format!("{line} --token-file {session}")).await
    }

    /// The share, or the status of the refusal.
    async fn fetch(&self, name: &str) -> Result<Share, u16> {
        let session = std::fs::read_to_string(self.cluster.path(name)).unwrap();
        let request = self.cluster.http().post(self.cluster.url("me/shares/1v1"));
        let answer = request.bearer_auth(session).send().await.unwrap();
        let status = answer.status().as_u16();
        let body: Value = answer.json().await.unwrap();
        let words = body["share"]["words"].as_str().ok_or(status)?;
        Ok(words.parse().unwrap())
    }

    fn open(&self, shares: &[Share]) -> bool {
        let cluster_key = ClusterKey::read(&self.cluster.path("cluster.key")).unwrap();
        let centre = self.cluster.running.centre();
        let key = paper_key(centre, &cluster_key, PAPER).unwrap();
        combine(shares, PAPER, &protocol::shares::commitment(PAPER, &key)).is_ok()
    }

    async fn join(&self) -> NodeId {
        let token = self.cluster.node_token("pune-1", "Pune").await;
        self.cluster.join_node(&token).await.unwrap();
        NodeId(1)
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_holder_of_an_exams_paper_gets_one_share_and_no_officer_gets_any() {
    let board = Board::during_the_exam().await;
    let cluster = &board.cluster;
    for name in ["chitra", "dev", "esha"] {
        board.add(name, "viewer").await;
    }
    let out = cluster.path("shares").display().to_string();
    assert_eq!(board.officer(0, "paper deal 1v1 --to dev,DEV --need 2").await, 4);

    assert_eq!(
        board.officer(0, "paper deal 1v1 --to chitra,dev --need 2").await,
        0
    );
    assert_eq!(board.fetch("chitra").await.err(), Some(404));
    let [request]: [PendingRequest; 1] = cluster.get("approvals").await;
    assert!(request.what.contains("chitra, dev") && request.warning.is_some());
    let approve = format!("approval approve {} --json", request.id);
    assert_eq!(board.officer(1, &approve).await, 0);

    let fetch = format!("paper fetch-share 1v1 --out {out}");
    assert_eq!(cluster.ctl(&fetch.split(' ').collect::<Vec<_>>()).await, 4);
    assert_eq!(board.person("esha", &fetch).await, 4);
    assert_eq!(board.person("dev", &fetch).await, 0);
    let first = [
        board.fetch("chitra").await.unwrap(),
        board.fetch("dev").await.unwrap(),
    ];
    let written = std::fs::read_to_string(cluster.path("shares/paper-1v1-share-2.txt")).unwrap();
    assert!(written.contains(&first[1].to_string()), "the same share again");
    assert!(board.open(&first) && !board.open(&first[..1]));
    let [dealing]: [DealingRow; 1] = cluster.get("dealings").await;
    assert!(dealing.holders.iter().all(|one| one.fetched.is_some()));
    assert_eq!(cluster.ctl(&["paper", "holders"]).await, 0);

    // Whoever activates the account after a reset may be the officer who saw its invitation.
    board.both("account reset chitra").await;
    board.activate("chitra").await;
    assert_eq!(board.fetch("chitra").await.err(), Some(409));
    board.both("paper deal 1v1 --to chitra,dev --need 2").await;
    let second = [
        board.fetch("chitra").await.unwrap(),
        board.fetch("dev").await.unwrap(),
    ];
    assert!(board.open(&second) && !board.open(&[first[0].clone(), second[1].clone()]));
    board.cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_officer_approves_the_removal_of_the_last_node_during_an_exam() {
    let board = Board::during_the_exam().await;
    let (cluster, node) = (&board.cluster, board.join().await);
    board.add("ravi", "engineer").await;
    assert_eq!(
        board.person("ravi", "node remove pune-1").await,
        0,
        "it is a request now"
    );
    let again = cluster.http().delete(cluster.url("nodes/pune-1"));
    let answer = again.bearer_auth(&cluster.context.token).send().await;
    let problem: Value = answer.unwrap().json().await.unwrap();
    assert_eq!(problem["type"], "urn:pariksha:problem:awaits-approval");
    let [request]: [PendingRequest; 1] = cluster.get("approvals").await;
    assert_eq!((&*request.by, request.node.as_deref()), ("ravi", Some("pune-1")));
    assert_eq!(problem["awaited"]["requests"], json!([request.id]));
    assert_eq!(problem["awaited"]["kind"], "node-removal");
    assert_eq!(request.exam.as_deref(), Some("tet"));
    assert!(problem["detail"].as_str().unwrap().contains(&request.id));

    let approve = format!("approval approve {} --json", request.id);
    assert_eq!(board.person("ravi", &approve).await, 4);
    assert!(!cluster.running.centre().read(|state| state.has_left(node)));
    assert_eq!(board.officer(0, &approve).await, 0);
    assert!(cluster.running.centre().read(|state| state.has_left(node)));
    board.cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_a_sitting_one_engineer_removes_the_last_node() {
    let board = Board::start().await;
    let (cluster, node) = (&board.cluster, board.join().await);
    assert_eq!(cluster.ctl(&["node", "remove", "pune-1"]).await, 0);
    assert!(cluster.running.centre().read(|state| state.has_left(node)));
    board.cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_proposer_refuses_to_deal_all_shares_to_one_officer() {
    let board = Board::start().await;
    let act = state::Act::DealShares {
        paper: PAPER,
        officers: 3,
        need: 2,
    };
    let command = Command::Decide {
        act,
        officer: Some("Asha".into()),
    };
    let refusal = board
        .cluster
        .running
        .centre()
        .propose("test", command)
        .await
        .unwrap_err();
    assert!(refusal.to_string().contains("deal them to accounts"), "{refusal}");
    board.cluster.stop().await;
}

//! A coordinator with two officers and an account for each role. Its two nodes are only logs, so a test chooses each record's time.

use std::{collections::BTreeMap, fmt::Debug, ops::Range, sync::Mutex};

use exams::sheet::Sheet;
use protocol::{exam::ExamId, ids::LogId, role::Role, watermark::Watermark};
use reqwest::Method;
use serde_json::{Value, json};
use state::{Command, Profile, State};

use crate::harness::Cluster;

pub(super) const PAPER: &str = "key,stem,a,b,c,d\nC,SECRET capital?,Pune,Nagpur,Mumbai,Nashik\n\
    A,SECRET river?,Godavari,Krishna,Tapi,Bhima\nD,SECRET peak?,Salher,Torna,Rajgad,Kalsubai\n";
pub(super) const ESSAY: &str = "kind,marks,stem\nessay,10,Write about teaching.\n";
pub(super) const DROP_ALL: &str = "item,dropped\n1,yes\n2,yes\n3,yes\n";
pub(super) const RIGHT: [u8; 3] = [3, 1, 4];
pub(super) const WRONG: [u8; 3] = [1, 2, 1];

pub(super) const ACCOUNTS: [(&str, Role); 10] = [
    ("asha", Role::Officer),
    ("bala", Role::Officer),
    ("meena", Role::Marker),
    ("nitin", Role::Marker),
    ("viewer", Role::Viewer),
    ("clerk", Role::District),
    ("setter", Role::Content),
    ("engineer", Role::Engineer),
    ("auditor", Role::Auditor),
    ("scraper", Role::Metrics),
];
const MINUTE: i64 = 60_000;

/// The JSON or text of a success, or the text of an error.
pub(super) type Reply = Result<Value, String>;

pub(super) struct Board {
    pub(super) cluster: Cluster,
    http: reqwest::Client,
    pub(super) tokens: BTreeMap<&'static str, String>,
    /// Of Mumbai's node and of Pune's, each with its end and its last record's time.
    pub(super) logs: Mutex<Vec<(LogId, Watermark, i64)>>,
    /// The keys with which those nodes sign receipts.
    pub(super) node_keys: Vec<ed25519_dalek::SigningKey>,
    /// The identities with which those nodes open links.
    pub(super) node_identities: Vec<link::Identity>,
}

#[track_caller]
pub(super) fn refused<T: Debug>(reply: Result<T, String>, words: &str) {
    let why = reply.unwrap_err();
    assert!(why.contains(words), "{why} lacks `{words}`");
}

pub(super) fn tet() -> ExamId {
    ExamId::of("tet")
}

impl Board {
    /// With the sealed paper `1v1` and the exam `tet`.
    pub(super) async fn with_paper(paper: &str) -> Self {
        Self::on(Cluster::start().await, paper).await
    }

    /// Like [`Self::with_paper`], on a cluster with the test's own settings.
    pub(super) async fn on(cluster: Cluster, paper: &str) -> Self {
        let mut board = Self::without_accounts(cluster).await;
        for (name, role) in ACCOUNTS {
            board.add_account(name, role).await;
        }
        board.send("setter", "papers?title=TET", paper).await.unwrap();
        board.create_exam("tet", "TET").await;
        board
    }

    pub(super) async fn create_exam(&self, name: &str, title: &str) {
        self.post("asha", "exams", json!({ "name": name, "title": title }))
            .await
            .unwrap();
    }

    /// Has only the districts and their nodes.
    pub(super) async fn without_accounts(cluster: Cluster) -> Self {
        let (mut logs, mut node_keys, mut node_identities) = (Vec::new(), Vec::new(), Vec::new());
        for district in ["mumbai", "pune"] {
            cluster
                .post::<Value>("districts", json!({ "name": district }))
                .await;
            let token = cluster.node_token(&format!("{district}-1"), district).await;
            let node = cluster.join_node(&token).await.unwrap();
            logs.push((node.log, Watermark::default(), 0));
            node_keys.push(node.signing);
            node_identities.push(node.identity);
        }
        Self {
            http: cluster.http(),
            tokens: [("ops", cluster.context.token.clone())].into(),
            logs: logs.into(),
            node_keys,
            node_identities,
            cluster,
        }
    }

    /// Sitting 1 is open, and its paper released.
    pub(super) async fn running(paper: &str, people: &[u32]) -> Self {
        Self::planned(paper, people, -1..120).await
    }

    /// Sitting 1 has closed.
    pub(super) async fn over(paper: &str, people: &[u32]) -> Self {
        Self::planned(paper, people, -300..-240).await
    }

    /// All have handed in, and the exam is closed.
    pub(super) async fn closed(given: &[(u32, [u8; 3])]) -> Self {
        let board = Self::running(PAPER, &given.iter().map(|(id, _)| *id).collect::<Vec<_>>()).await;
        for (id, given) in given {
            board.sit(1, *id, *given).await;
        }
        board.close().await;
        board
    }

    async fn planned(paper: &str, people: &[u32], minutes: Range<i64>) -> Self {
        let board = Self::with_paper(paper).await;
        board.enrol(people).await;
        board.plan("asha", "1v1", "real", minutes).await.unwrap();
        board.release("1v1").await;
        board
    }

    async fn add_account(&mut self, name: &'static str, role: Role) {
        let profile = Profile {
            name: name.into(),
            roles: [role].into(),
            districts: (role == Role::District)
                .then_some(protocol::ids::DistrictId(1))
                .into_iter()
                .collect(),
            ..Profile::default()
        };
        self.add_profile(name, profile).await;
    }

    pub(super) async fn add_profile(&mut self, name: &'static str, profile: Profile) {
        let approvers = if profile.is_officer() {
            vec![None]
        } else {
            vec![Some("asha"), Some("bala")]
        };
        let session = self.cluster.add_account(profile, &approvers).await;
        self.tokens.insert(name, session);
    }

    pub(super) fn now() -> i64 {
        daemon::Clock::wall_ms(&daemon::SystemClock)
    }

    pub(super) fn read<T>(&self, read: impl FnOnce(&State) -> T) -> T {
        self.cluster.running.centre().read(read)
    }

    pub(super) async fn propose(&self, command: Command) {
        self.cluster
            .running
            .centre()
            .propose("officer asha", command)
            .await
            .unwrap();
    }

    pub(super) async fn stop(self) {
        drop(self.http);
        self.cluster.stop().await;
    }

    /// `path` begins after the host.
    pub(super) async fn bytes(
        &self,
        who: &str,
        method: Method,
        path: &str,
        body: Vec<u8>,
    ) -> Result<Vec<u8>, String> {
        let request = self
            .http
            .request(method, format!("{}{path}", self.cluster.context.urls[0]));
        let response = request
            .bearer_auth(&self.tokens[who])
            .body(body)
            .send()
            .await
            .unwrap();
        let (status, bytes) = (response.status(), response.bytes().await.unwrap());
        if !status.is_success() {
            let problem = String::from_utf8_lossy(&bytes);
            // Such a request reaches no rule, so a test that expects a refusal would prove nothing.
            assert!(!problem.contains("the query parameter"), "{path}: {problem}");
            return Err(format!("{status}: {problem}"));
        }
        Ok(bytes.into())
    }

    pub(super) async fn ask(&self, who: &str, method: Method, path: &str, body: String) -> Reply {
        let bytes = self.bytes(who, method, path, body.into()).await?;
        Ok(serde_json::from_slice(&bytes).unwrap_or_else(|_| String::from_utf8_lossy(&bytes).into()))
    }

    pub(super) async fn get(&self, who: &str, path: &str) -> Reply {
        self.ask(who, Method::GET, &format!("/api/v1/{path}"), String::new())
            .await
    }

    /// A file as the auditor gets it, byte for byte.
    pub(super) async fn text(&self, path: &str) -> String {
        let path = format!("/api/v1/{path}");
        String::from_utf8(
            self.bytes("auditor", Method::GET, &path, Vec::new())
                .await
                .unwrap(),
        )
        .unwrap()
    }

    pub(super) async fn send(&self, who: &str, path: &str, body: &str) -> Reply {
        self.ask(who, Method::POST, &format!("/api/v1/{path}"), body.into())
            .await
    }

    pub(super) async fn post(&self, who: &str, path: &str, body: Value) -> Reply {
        self.send(who, path, &body.to_string()).await
    }

    /// Like [`Self::post`], after a dry run that must foretell the reply and change nothing.
    pub(super) async fn post_foretold(&self, who: &str, path: &str, body: Value) -> Reply {
        let own_entries = || self.audit().matches(who).count();
        let before = own_entries();
        let forecast = self.post(who, &format!("{path}/dry-run"), body.clone()).await;
        assert!(forecast.is_err() || own_entries() == before);
        let reply = self.post(who, path, body).await;
        assert_eq!(
            forecast.map(|forecast| forecast["effect"] == "after-approval"),
            reply.clone().map(|reply| reply["done"] == false)
        );
        reply
    }

    /// The second officer reads and approves all that waits.
    pub(super) async fn approve(&self) {
        let waiting = self.get("bala", "approvals").await.unwrap();
        assert_ne!(waiting, json!([]));
        for request in waiting.as_array().unwrap() {
            let path = format!("approvals/{}", request["id"].as_str().unwrap());
            self.get("bala", &path).await.unwrap();
            self.send("bala", &format!("{path}/approve"), "").await.unwrap();
        }
    }

    /// Has both officers approve a portal, so that it gets its files.
    pub(super) async fn approve_link(&self, url: &str) {
        for officer in ["asha", "bala"] {
            let body = json!({ "urls": [url] });
            self.post(officer, "portal-links/approve", body).await.unwrap();
        }
    }

    pub(super) async fn release(&self, paper: &str) {
        self.send("asha", &format!("papers/{paper}/release"), "")
            .await
            .unwrap();
        self.approve().await;
    }

    /// Registers people for `tet`. Numbers from 100 on are in Pune.
    pub(super) async fn enrol(&self, people: &[u32]) {
        let entry = |id: &u32| {
            let district = if *id < 100 { 1 } else { 2 };
            let patch = json!({ "name": format!("Teacher {id}"), "preferences": [district] });
            json!({ "number": id, "access_code": protocol::roster::access_code(rand::random()), "patch": patch })
        };
        let entries: Vec<_> = people.iter().map(entry).collect();
        self.post("asha", "exams/tet/registrations", json!({ "entries": entries }))
            .await
            .unwrap();
    }

    /// The window is in minutes from now.
    pub(super) fn plan_body(paper: &str, title: &str, minutes: Range<i64>) -> Value {
        let [opens, closes] = [minutes.start, minutes.end].map(|minutes| Self::now() + minutes * MINUTE);
        json!({ "exam": "tet", "paper": paper, "title": title, "opens": opens, "closes": closes, "duration_ms": 30 * MINUTE, "districts": ["mumbai", "pune"] })
    }

    /// Like [`Self::plan_body`], for another exam.
    pub(super) fn plan_body_in(exam: &str, paper: &str, title: &str, minutes: Range<i64>) -> Value {
        let mut body = Self::plan_body(paper, title, minutes);
        body["exam"] = exam.into();
        body
    }

    pub(super) async fn plan(&self, who: &str, paper: &str, title: &str, minutes: Range<i64>) -> Reply {
        self.post(who, "sittings", Self::plan_body(paper, title, minutes))
            .await
    }

    pub(super) async fn close(&self) {
        self.post("asha", "exams/tet/closing", json!({})).await.unwrap();
        self.approve().await;
        self.signed().await;
    }

    pub(super) async fn signed(&self) {
        self.cluster
            .until(|state| state.editions(tet()).next_back()?.signature().map(drop))
            .await;
    }

    pub(super) async fn except(&self, admit: Value) -> Result<(), String> {
        let before = self.sheets();
        self.post(
            "asha",
            "exams/tet/exceptions",
            json!({ "admit": admit, "reason": "A real mistake" }),
        )
        .await?;
        assert_eq!(self.sheets(), before, "one approval changes nothing");
        self.approve().await;
        self.signed().await;
        Ok(())
    }

    /// Gives the only script of item 1 these marks.
    pub(super) async fn mark(&self, who: &str, marker: &str, marks: u8) -> Reply {
        let file = self
            .get(who, &format!("sittings/1/scripts/1?marker={marker}"))
            .await?;
        let mut reader =
            csv::Reader::from_reader(file.as_str().unwrap().trim_start_matches('\u{feff}').as_bytes());
        let row: BTreeMap<String, String> = reader.deserialize().next().unwrap().unwrap();
        let file = format!(
            "sitting,item,script,marks,revision\n1,1,{},{marks},{}\n",
            row["script"], row["revision"]
        );
        self.send(who, &format!("marks?marker={marker}"), &file).await
    }

    /// Returns the exam's list of results, as CSV.
    pub(super) async fn results(&self) -> String {
        self.text("exams/tet/results").await
    }

    /// Returns the totals of the candidates who have marks, by number.
    pub(super) async fn totals(&self) -> Vec<String> {
        let csv = self.results().await;
        let rows = csv::Reader::from_reader(csv.as_bytes()).into_records();
        rows.map(|row| row.unwrap()[3].to_owned())
            .filter(|total| !total.is_empty())
            .collect()
    }

    pub(super) async fn incidents(&self) -> String {
        self.get("bala", "incidents").await.unwrap().to_string()
    }

    pub(super) fn audit(&self) -> String {
        self.read(|state| format!("{:?}", state.audit_from(1).collect::<Vec<_>>()))
    }

    /// Those that count.
    pub(super) fn sheets(&self) -> Vec<Sheet> {
        self.read(|state| {
            let holders = state.sheet_holders(tet()).into_iter();
            holders
                .map(|id| state.sheet(tet(), id).unwrap().sheet().unwrap())
                .collect()
        })
    }
}

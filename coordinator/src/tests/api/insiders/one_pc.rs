//! An installation on one PC: what its only officer can do, and what a second officer ends.

use cluster::keys::{backup_file, cluster_key::ClusterKey};
use protocol::ids::{ItemNo, SittingId};
use reqwest::Method;
use results::verify::{self, Evidence};
use serde_json::{Value, json};
use totp_rs::Totp;

use super::board::{Board, ESSAY, PAPER, RIGHT, refused};
use crate::{data_dir::founding_file, harness::Cluster};

const PASSWORD: &str = "four unrelated words here";

impl Board {
    /// Asha has made her account by the link. The console is at the returned address.
    async fn alone() -> (Self, String) {
        let (board, console) = Self::alone_with(PAPER).await;
        board.enrol(&[1]).await;
        board.plan("asha", "1v1", "real", -1..120).await.unwrap();
        (board, console)
    }

    /// The exam has neither candidates nor a sitting yet.
    async fn alone_with(paper: &str) -> (Self, String) {
        let console = std::net::TcpListener::bind("127.0.0.1:0")
            .unwrap()
            .local_addr()
            .unwrap();
        let cluster = Cluster::start_with(&[], |settings| {
            settings.console.address = console.to_string();
            founding_file::mark_one_pc(&settings.cluster_key_file.with_file_name("data")).unwrap();
        });
        let mut board = Self::without_accounts(cluster.await).await;
        let link = board.get("ops", "one-pc/first-link").await.unwrap();
        let (_, code) = link["path"].as_str().unwrap().split_once('=').unwrap();
        let make = async |code, name| {
            let form = json!({ "code": code, "name": name, "password": PASSWORD });
            board.post("ops", "one-pc/first-account", form).await
        };
        refused(make("0123", "asha").await, "link is wrong");
        let signed_in = make(code, "asha").await.unwrap();
        refused(make(code, "mallory").await, "used already");
        board.keep_session("asha", &signed_in);
        board.send("asha", "papers?title=TET", paper).await.unwrap();
        board
            .post("asha", "exams", json!({ "name": "tet", "title": "TET" }))
            .await
            .unwrap();
        (board, format!("https://{console}"))
    }

    fn keep_session(&mut self, name: &'static str, signed_in: &Value) {
        self.tokens
            .insert(name, signed_in["session"]["token"].as_str().unwrap().into());
    }

    async fn activation(&self, by: &str, name: &str) -> Value {
        let part = self
            .get(by, &format!("accounts/{name}/invitation"))
            .await
            .unwrap();
        json!({ "invitation": part["code"], "password": PASSWORD })
    }

    /// Sends a form that must ask for an authenticator app, and then again with its code.
    async fn with_new_app(&mut self, name: &'static str, action: &str, mut form: Value) {
        let path = format!("accounts/{name}/{action}");
        let asked = self.post("ops", &path, form.clone()).await.unwrap();
        assert_eq!(asked["session"], Value::Null);
        let app = Totp::from_url(asked["totp_uri"].as_str().unwrap()).unwrap();
        form["code"] = app.generate_current().to_string().into();
        let signed_in = self.post("ops", &path, form).await.unwrap();
        self.keep_session(name, &signed_in);
    }

    pub(super) async fn console_page(&self, console: &str, path: &str) -> String {
        // The console changes to the LAN CA's certificate a moment after the founding. Other tests check that.
        let browser = reqwest::Client::builder()
            .no_proxy()
            .tls_danger_accept_invalid_certs(true);
        let request = browser.build().unwrap().get(format!("{console}{path}"));
        let response = request
            .header("cookie", format!("__Host-pariksha={}", self.tokens["asha"]))
            .send()
            .await
            .unwrap();
        assert_eq!((response.status().as_u16(), response.url().path()), (200, path));
        response.text().await.unwrap()
    }

    async fn speaks_of_two(&self, console: &str, path: &str) -> bool {
        let page = self.console_page(console, path).await.to_lowercase();
        ["two officers", "second officer", "both officers", "six digits"]
            .iter()
            .any(|words| page.contains(words))
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_officer_runs_an_exam_alone_and_the_publication_says_so() {
    let (board, console) = Board::alone().await;
    let read_pages = async || {
        for path in [
            "/today",
            "/exams/tet",
            "/exams/tet/closing",
            "/exams/tet/rules",
            "/papers",
            "/papers/1v1",
            "/sittings/1",
            "/people",
            "/one-pc",
        ] {
            assert!(!board.speaks_of_two(&console, path).await, "{path}");
        }
    };
    read_pages().await;
    assert_eq!(
        board.send("asha", "papers/1v1/release", "").await.unwrap()["done"],
        true
    );
    board.sit(1, 1, RIGHT).await;
    refused(
        board.get("asha", "sittings/1/analysis").await,
        "sealed until you have closed",
    );
    let lacks_copy = async || {
        let overview = board.get("asha", "overview").await.unwrap();
        overview["problems"].to_string().contains("on the same disk")
    };
    assert!(!lacks_copy().await);
    board.post("asha", "exams/tet/closing", json!({})).await.unwrap();
    board.signed().await;
    assert!(lacks_copy().await);
    board
        .post(
            "asha",
            "exams/tet/publications",
            json!({ "stage": "provisional" }),
        )
        .await
        .unwrap();
    read_pages().await;
    let mut board = board;
    board.tokens.insert("auditor", board.tokens["asha"].clone());
    let report = verify::audit_set(&board.audit_set(1).await, &Evidence::default()).unwrap();
    assert!(report.faults.is_empty(), "{report:?}");
    assert_eq!(report.closed_by, "asha (one officer, approving alone)");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_only_officer_gets_key_and_backup_and_can_be_reset_or_replaced_at_the_pc() {
    let (mut board, _) = Board::alone().await;
    refused(
        board.send("asha", "one-pc/key/saved", "").await,
        "download the key first",
    );
    let file = async |name| {
        board
            .bytes("asha", Method::GET, &format!("/api/v1/one-pc/{name}"), Vec::new())
            .await
            .unwrap()
    };
    std::fs::write(board.cluster.path("copy.key"), file("key").await).unwrap();
    let key = ClusterKey::read(&board.cluster.path("copy.key")).unwrap();
    let (backup, folder) = (file("backup").await, tempfile::tempdir().unwrap());
    let pieces = backup_file::opened(&key, &backup[..]).unwrap();
    let held = cluster::raft::take_back(folder.path(), &cluster::raft::RaftSettings::default(), pieces);
    assert!(held.unwrap().holds.contains("papers 1, sittings 1"));
    board.send("asha", "one-pc/key/saved", "").await.unwrap();
    assert_eq!(
        board.get("asha", "installation").await.unwrap()["key_unsaved"],
        false
    );

    let absent = json!({ "folder": board.cluster.path("absent") });
    refused(
        board.post("asha", "one-pc/drives", absent).await,
        "look at the list again",
    );

    let hash = ops_api::access::token_secret::token_hash("script").to_string();
    let token = json!({ "profile": { "name": "script", "roles": ["officer"] }, "secret_hash": hash });
    board.post("asha", "tokens", token).await.unwrap();
    board.tokens.insert("script", "script".into());
    refused(
        board.send("script", "papers/1v1/release", "").await,
        "named token",
    );
    refused(board.get("script", "one-pc/key").await, "named token");

    refused(
        board.send("asha", "accounts/asha/reset", "").await,
        "lock yourself out",
    );
    assert_eq!(board.cluster.ctl(&["account", "reset", "asha"]).await, 0);
    let form = board.activation("ops", "asha").await;
    assert!(board.post("ops", "accounts/asha/activate", form).await.unwrap()["session"].is_object());
    assert!(board.get("ops", "one-pc/first-link").await.unwrap()["path"].is_null());
    assert_eq!(board.cluster.ctl(&["account", "remove", "asha"]).await, 0);
    assert!(board.get("ops", "one-pc/first-link").await.unwrap()["path"].is_string());
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_second_officer_ends_all_that_one_could_do_alone() {
    let (mut board, console) = Board::alone().await;
    for name in ["bala", "spare"] {
        board
            .post("asha", "accounts", json!({ "name": name, "roles": ["officer"] }))
            .await
            .unwrap();
    }
    let (bala, spare) = (
        board.activation("asha", "bala").await,
        board.activation("asha", "spare").await,
    );
    board.with_new_app("bala", "activate", bala).await;
    refused(
        board.post("ops", "accounts/spare/activate", spare).await,
        "invitation is wrong",
    );
    refused(board.get("asha", "me").await, "session has ended");
    let cannot_act_alone = async |board: &Board, who| {
        refused(board.get(who, "one-pc/key").await, "neither is given out");
        refused(board.get(who, "one-pc/backup").await, "neither is given out");
        refused(board.send(who, "accounts/bala/remove", "").await, "one of two");
        let later = json!({ "at": Board::now() + 3_600_000 });
        refused(board.post(who, "one-pc/time", later).await, "confirmed already");
    };
    cannot_act_alone(&board, "ops").await;
    board.send("ops", "papers/1v1/release", "").await.unwrap_err();
    board
        .with_new_app("asha", "sign-in", json!({ "password": PASSWORD }))
        .await;
    assert!(board.speaks_of_two(&console, "/people").await);
    cannot_act_alone(&board, "asha").await;
    refused(board.get("ops", "exams/tet/slips").await, "strict mode");
    assert_eq!(
        board.send("asha", "papers/1v1/release", "").await.unwrap()["done"],
        false
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_founding_file_does_not_bring_a_cluster_that_has_run_into_the_mode() {
    let cluster = Cluster::start().await;
    let data = cluster.path("data");
    cluster.shutdown.cancel();
    assert!(cluster.running.join().await.is_clean());
    founding_file::write(&data, &state::Command::FinishUpgrade { level: state::LEVEL }).unwrap();
    founding_file::mark_one_pc(&data).unwrap();
    let (running, shutdown) = crate::harness::run(&data).await;
    let tried = async {
        while founding_file::is_one_pc(&data) {
            tokio::time::sleep(std::time::Duration::from_millis(50)).await;
        }
    };
    tokio::time::timeout(crate::harness::LONG, tried).await.unwrap();
    assert!(!running.centre().read(state::State::is_one_pc));
    shutdown.cancel();
    assert!(running.join().await.is_clean());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_mark_finishes_an_essay_of_a_class_test_and_a_second_officer_changes_nothing() {
    let (mut board, console) = Board::alone_with(ESSAY).await;
    let names = json!([{ "name": "Ravi", "preferences": [1] }]);
    let ids = board.post("asha", "exams/tet/names", names).await.unwrap();
    board.plan("asha", "1v1", "real", -1..120).await.unwrap();
    board.send("asha", "papers/1v1/release", "").await.unwrap();
    board.write_essay(ids[0].as_u64().unwrap() as u32).await;
    board.post("asha", "exams/tet/closing", json!({})).await.unwrap();
    board.signed().await;
    let shows = async |path, words: &str| board.console_page(&console, path).await.contains(words);
    assert!(shows("/exams/tet/ranking", "waits for marking").await);
    assert!(!shows("/exams/tet/marking", "See the results").await);
    for marks in [4, 7] {
        board.mark("asha", "asha", marks).await.unwrap();
        let rows = board.get("asha", "exams/tet/ranking").await.unwrap();
        assert_eq!(rows[0]["status"], "scored");
        assert!(shows("/exams/tet/ranking", &format!("{marks} of 10")).await);
    }
    assert!(shows("/exams/tet/marking", "See the results").await);
    assert!(shows("/marking/1/progress", "One mark is enough").await);
    assert!(!shows("/marking/1/progress", "markers").await);
    let stage = json!({ "stage": "provisional" });
    board.post("asha", "exams/tet/publications", stage).await.unwrap();
    let before = board.get("asha", "exams/tet/results").await.unwrap();

    let bala = json!({ "name": "bala", "roles": ["officer"] });
    board.post("asha", "accounts", bala).await.unwrap();
    let form = board.activation("asha", "bala").await;
    board.with_new_app("bala", "activate", form).await;
    assert_eq!(
        board.get("bala", "sittings/1/marks").await.unwrap()[0]["agreed"],
        1
    );
    let next = board.get("bala", "sittings/1/scripts/1/next?marker=bala").await;
    assert_eq!(next.unwrap(), json!([]));
    let script = board.read(|state| state.marked_scripts(SittingId(1), ItemNo(1)).next().unwrap().0);
    let file = format!("sitting,item,script,marks\n1,1,{script},3\n");
    refused(
        board.send("bala", "marks?marker=bala", &file).await,
        "one mark is enough",
    );
    assert_eq!(board.get("bala", "exams/tet/results").await.unwrap(), before);
    board.tokens.insert("auditor", board.tokens["bala"].clone());
    let report = verify::audit_set(&board.audit_set(1).await, &Evidence::default()).unwrap();
    assert!(report.faults.is_empty(), "{report:?}");
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_board_needs_two_marks_and_is_told_how_to_settle_a_difference_without_a_moderator() {
    let console = std::net::TcpListener::bind("127.0.0.1:0")
        .unwrap()
        .local_addr()
        .unwrap();
    let cluster = Cluster::start_with(&[], |settings| settings.console.address = console.to_string());
    let board = Board::on(cluster.await, ESSAY).await;
    board.enrol(&[1]).await;
    board.plan("asha", "1v1", "real", -1..120).await.unwrap();
    board.release("1v1").await;
    board.write_essay(1).await;
    board.close().await;
    let status = async || board.get("asha", "exams/tet/ranking").await.unwrap()[0]["status"].clone();
    for (officer, marks) in [("asha", 3), ("bala", 4)] {
        board.mark(officer, officer, marks).await.unwrap();
        assert_eq!(status().await, "pending");
    }
    let page = board
        .console_page(&format!("https://{console}"), "/marking/1/progress")
        .await;
    for words in [
        "Two markers mark",
        "add a marker under People",
        "Ask a second officer",
    ] {
        assert!(page.contains(words), "{page}");
    }
    let tolerance = json!({ "item": 1, "tolerance": "1" });
    refused(
        board.post("asha", "sittings/1/tolerance", tolerance).await,
        "awaits-approval",
    );
    assert_eq!(
        board.get("bala", "approvals").await.unwrap()[0]["what"],
        "letting the markers of question 1 in sitting 1 differ by 1 out of 10"
    );
    board.approve().await;
    assert_eq!(status().await, "scored");
    assert!(board.audit().contains("sitting 1, question 1: 1/10"));
    board.stop().await;
}

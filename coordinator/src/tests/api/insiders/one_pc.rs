//! An installation on one PC: what its only officer can do, and what a second officer ends.

use cluster::keys::{backup_file, cluster_key::ClusterKey};
use reqwest::Method;
use results::verify::{self, Evidence};
use serde_json::{Value, json};
use totp_rs::Totp;

use super::board::{Board, Mode, PAPER, RIGHT, refused};
use crate::{data_dir::founding_file, harness::Cluster};

const PASSWORD: &str = "four unrelated words here";

impl Board {
    /// Asha has made her account by the link. The console is at the returned address.
    async fn alone() -> (Self, String) {
        let console = std::net::TcpListener::bind("127.0.0.1:0")
            .unwrap()
            .local_addr()
            .unwrap();
        let cluster = Cluster::start_with(&[], |settings| {
            settings.console.address = console.to_string();
            founding_file::mark_one_pc(&settings.cluster_key_file.with_file_name("data")).unwrap();
        });
        let mut board = Self::without_accounts(cluster.await, Mode::Exam).await;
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
        board.send("asha", "papers?title=TET", PAPER).await.unwrap();
        board
            .post("asha", "exams", json!({ "name": "tet", "title": "TET" }))
            .await
            .unwrap();
        board.enrol(&[1], "real").await;
        board.plan("asha", "1v1", "real", -1..120).await.unwrap();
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

    async fn speaks_of_two(&self, console: &str, path: &str) -> bool {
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
        let page = response.text().await.unwrap().to_lowercase();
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
    refused(board.score("asha", 1).await, "sealed until you have closed");
    board.post("asha", "exams/tet/closing", json!({})).await.unwrap();
    board.signed().await;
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

    let hash = ops_api::officer_secret::token_hash("script").to_string();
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
    board
        .with_new_app("asha", "sign-in", json!({ "password": PASSWORD }))
        .await;
    assert!(board.speaks_of_two(&console, "/people").await);
    for who in ["asha", "ops"] {
        refused(board.get(who, "one-pc/key").await, "neither is given out");
        refused(board.get(who, "one-pc/backup").await, "neither is given out");
        refused(board.send(who, "accounts/bala/remove", "").await, "one of two");
        let later = json!({ "at": Board::now() + 3_600_000 });
        refused(board.post(who, "one-pc/time", later).await, "confirmed already");
    }
    board.send("ops", "papers/1v1/release", "").await.unwrap_err();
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

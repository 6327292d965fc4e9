//! Passwords, wrong tries, idle sessions and what the audit log says of readings, against a real coordinator.

use std::net::{Ipv4Addr, TcpListener};

use cluster::keys::{account_secrets::stamp, cluster_key::ClusterKey};
use ops_api::access::accounts::{InvitationPart, SignedIn};
use protocol::{audit::AuditEntry, time::Instant};
use reqwest::{Response, StatusCode};
use serde_json::{Value, json};
use totp_rs::Totp;

use super::{APPLICANTS, codes_flag, import, with_exam};
use crate::harness::Cluster;

const PASSWORD: &str = "four unrelated words here";
const HOME: u8 = 1;

/// Sends a form about the account `asha` from the address `127.0.0.{host}`.
async fn send(cluster: &Cluster, host: u8, action: &str, form: Value) -> Response {
    let ca = reqwest::Certificate::from_pem(cluster.context.ca.as_bytes()).unwrap();
    let client = reqwest::Client::builder().tls_certs_only([ca]).no_proxy();
    let client = client.local_address(Some(Ipv4Addr::new(127, 0, 0, host).into()));
    let request = client
        .build()
        .unwrap()
        .post(cluster.url(&format!("accounts/asha/{action}")));
    request.json(&form).send().await.unwrap()
}

async fn invite(cluster: &Cluster, role: &str) -> String {
    assert_eq!(cluster.ctl(&["account", "add", "asha", "--roles", role]).await, 0);
    cluster
        .get::<InvitationPart>("accounts/asha/invitation")
        .await
        .code
        .0
}

async fn activate(cluster: &Cluster, form: Value) -> SignedIn {
    let response = send(cluster, HOME, "activate", form).await;
    response.error_for_status().unwrap().json().await.unwrap()
}

fn audited(cluster: &Cluster, operation: &str) -> Vec<AuditEntry> {
    cluster.running.centre().read(|state| {
        let entries = state.audit_from(1).filter(|entry| entry.operation == operation);
        entries.cloned().collect()
    })
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_common_password_is_refused_and_a_good_one_works_from_any_keyboard() {
    let cluster = Cluster::start().await;
    let invitation = invite(&cluster, "viewer").await;
    let form = |password| json!({ "invitation": invitation, "password": password });
    let refused = send(&cluster, HOME, "activate", form("password1234")).await;
    assert_eq!(refused.status(), StatusCode::BAD_REQUEST);
    activate(&cluster, form("मेरी \u{95B}मीन पर पे\u{95C} है")).await;
    let typed = json!({ "password": "मेरी \u{91C}\u{93C}मीन पर पे\u{921}\u{93C} है" });
    assert_eq!(
        send(&cluster, HOME, "sign-in", typed).await.status(),
        StatusCode::OK
    );
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn wrong_tries_from_elsewhere_lock_no_officer_out_and_write_a_bounded_number_of_entries() {
    let cluster = Cluster::start().await;
    let mut form = json!({ "invitation": invite(&cluster, "officer").await, "password": PASSWORD });
    let app = Totp::from_url(activate(&cluster, form.clone()).await.totp_uri.unwrap().0).unwrap();
    form["code"] = app.generate_current().to_string().into();
    activate(&cluster, form).await;
    let sign_in = async |host, password: &str, code: Option<&str>| {
        let form = json!({ "password": password, "code": code });
        send(&cluster, host, "sign-in", form).await.status()
    };
    for host in (2..8).flat_map(|host| [host; 5]) {
        assert_eq!(sign_in(host, "wrong", None).await, StatusCode::UNAUTHORIZED);
    }
    let applied = || *cluster.running.centre().applied().borrow();
    let before = applied();
    for host in 8..28 {
        assert_eq!(
            sign_in(host, "wrong", Some("0")).await,
            StatusCode::TOO_MANY_REQUESTS
        );
    }
    assert!(
        applied() < before + 10,
        "only the coordinator's own upkeep is written"
    );

    // Strangers cannot tell a right password from a wrong one any more.
    assert_eq!(sign_in(30, "wrong", None).await, StatusCode::OK);
    assert_eq!(sign_in(30, PASSWORD, None).await, StatusCode::OK);
    assert_eq!(
        sign_in(30, PASSWORD, Some("0")).await,
        StatusCode::TOO_MANY_REQUESTS
    );

    assert_eq!(sign_in(HOME, "wrong", None).await, StatusCode::UNAUTHORIZED);
    for _ in 0..12 {
        assert_eq!(sign_in(HOME, PASSWORD, None).await, StatusCode::OK);
    }
    let noted = audited(&cluster, "give password without code");
    assert!((1..=10).contains(&noted.len()), "{noted:?}");
    assert_eq!(noted[0].by, "unknown at 127.0.0.1");

    let code = app.generate(app.next_step_current()).to_string();
    assert_eq!(sign_in(31, PASSWORD, Some(&code)).await, StatusCode::OK);
    let signed_in = audited(&cluster, "sign in")
        .into_iter()
        .filter(|entry| entry.outcome == protocol::audit::AuditOutcome::Done);
    assert_eq!(signed_in.count(), 2);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_idle_session_only_keeps_today_updating() {
    let address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let cluster = Cluster::start_with(&[], |settings| {
        settings.console.plain_address = address.to_string();
    })
    .await;
    let form = json!({ "invitation": invite(&cluster, "viewer").await, "password": PASSWORD });
    let session = activate(&cluster, form).await.session.unwrap().token.0;
    let key = ClusterKey::read(&cluster.path("cluster.key")).unwrap();
    let idle_for = |minutes: i64| {
        let acted = Instant(cluster.running.centre().now().0 - minutes * 60_000);
        stamp(&key, &session, acted).unwrap()
    };
    // Which of the headers that tell of the session are in the answer.
    let ask = async |path: &str, purpose: &str, token: &str| {
        let request = cluster.http().get(format!("http://{address}{path}"));
        let request = request.header("Cookie", format!("pariksha-{}={token}", address.port()));
        let response = request.header("Pariksha-Console", purpose).send().await.unwrap();
        let mut names = vec!["pariksha-location", "pariksha-idle", "set-cookie"];
        names.retain(|name| response.headers().contains_key(*name));
        assert_eq!(response.status(), StatusCode::OK);
        names.join(" ")
    };
    assert_eq!(ask("/sittings", "form", &session).await, "set-cookie");
    assert_eq!(ask("/sittings", "form", &idle_for(0)).await, "");
    assert_eq!(ask("/sittings", "form", &idle_for(29)).await, "set-cookie");
    for poll in ["live", "resume"] {
        assert_eq!(ask("/today", poll, &idle_for(29)).await, "");
        assert_eq!(ask("/today", poll, &idle_for(31)).await, "pariksha-idle");
        assert_eq!(ask("/sittings", poll, &idle_for(31)).await, "pariksha-location");
    }
    assert_eq!(ask("/today", "form", &idle_for(31)).await, "pariksha-location");

    let request = cluster.http().get(cluster.url("me")).bearer_auth(idle_for(31));
    assert_eq!(request.send().await.unwrap().status(), StatusCode::UNAUTHORIZED);
    let (idle, fresh) = (idle_for(31), idle_for(0));
    let forged = format!(
        "{}-{}",
        fresh.rsplit_once('-').unwrap().0,
        idle.rsplit_once('-').unwrap().1
    );
    assert_eq!(
        ask("/today", "form", &forged).await,
        "pariksha-location set-cookie"
    );
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_audit_log_says_once_who_read_personal_data_and_keeps_no_search_words() {
    let cluster = with_exam().await;
    assert_eq!(import(&cluster, APPLICANTS, &codes_flag(&cluster)).await, 0);
    for _ in 0..2 {
        let list = cluster.http().get(cluster.url("exams/tet/export"));
        let answer = list.bearer_auth(&cluster.context.token).send().await.unwrap();
        assert!(answer.text().await.unwrap().contains("Asha Kale"));
        cluster.get::<Value>("districts").await;
        for words in ["Kale", "Asha"] {
            assert_eq!(cluster.ctl(&["candidate", "find", words]).await, 0);
        }
        assert_eq!(cluster.ctl(&["candidate", "show", "27001"]).await, 0);
    }
    let entries = audited(&cluster, "read personal data");
    let read: Vec<_> = entries
        .iter()
        .map(|one| format!("{}: {}", one.by, one.subject))
        .collect();
    assert_eq!(
        read,
        [
            "ops: list of an exam, exam tet",
            "ops: search for candidates",
            "ops: search for candidates",
            "ops: one candidate, candidate 27001"
        ]
    );
    cluster.stop().await;
}

//! Resetting an officer's account from a machine of the main server.

use std::{net::TcpListener, sync::Arc};

use cluster::keys::{
    account_secrets::session, cluster_key::ClusterKey, own_certificates::IDENTITY_DIRECTORY,
};
use link::Identity;
use protocol::time::Instant;
use serde_json::json;
use service::host_token;
use state::officer_resets::DELAY_MS;

use super::{
    board::{Board, PAPER, refused},
    clock::SkippingClock,
};
use crate::harness::Cluster;

const HOUR_MS: i64 = 3_600_000;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_machine_resets_an_officer_after_two_days_unless_an_officer_cancels() {
    let clock = Arc::<SkippingClock>::default();
    let address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let cluster = Cluster::start_on(clock.clone(), &[], |settings| {
        settings.console.address = address.to_string();
    });
    let mut board = Board::on(cluster.await, PAPER).await;
    let identity = Identity::load(&board.cluster.path("data").join(IDENTITY_DIRECTORY)).unwrap();
    board.tokens.insert("host", host_token(&identity));
    let reset = async |who, name| {
        let body = json!({ "account": name });
        board.post(who, "own/officer-reset", body).await
    };
    let cancel = async |who| board.send(who, "accounts/bala/cancel-reset", "").await;
    let page = async |path| board.console_page(&format!("https://{address}"), path).await;
    let is_announced = async || {
        let status = board.get("ops", "status").await.unwrap();
        status.to_string().contains("officer-reset")
    };
    refused(reset("ops", "bala").await, "on the same machine");
    refused(reset("host", "meena").await, "is no officer");

    assert!(reset("host", "Bala").await.unwrap()["invitation"].is_null());
    assert!(page("/today").await.contains("reset of the officer bala"));
    assert!(page("/people/accounts/bala").await.contains("Cancel the reset"));
    refused(cancel("ops").await, "officer");
    refused(cancel("engineer").await, "officer");
    cancel("asha").await.unwrap();
    assert!(!is_announced().await);

    // The time before the cancellation does not count for the next announcement.
    clock.skip(DELAY_MS);
    for wait_ms in [DELAY_MS - HOUR_MS, HOUR_MS] {
        assert!(reset("host", "bala").await.unwrap()["invitation"].is_null());
        assert!(is_announced().await);
        assert!(board.read(|state| state.account("bala").unwrap().credentials.is_some()));
        clock.skip(wait_ms);
    }
    let done = reset("host", "bala").await.unwrap();
    assert_eq!(reset("host", "bala").await.unwrap(), done);
    assert!(!is_announced().await);
    refused(
        board.get("ops", "accounts/bala/invitation").await,
        "only a machine",
    );
    let form = json!({ "invitation": done["invitation"], "password": "four unrelated words here" });
    let activation = board.post("ops", "accounts/bala/activate", form).await.unwrap();
    assert!(activation["totp_uri"].is_string());
    renew_sessions(&mut board);
    a_finished_reset_stays_until_another_officer_has_seen_it(&board).await;
    let audit = board.audit();
    for operation in ["\"announce reset from", "\"cancel reset from", "\"reset from"] {
        assert!(audit.contains(operation), "{operation}");
    }
    board.stop().await;
}

/// The sessions have expired while the test skipped four days.
fn renew_sessions(board: &mut Board) {
    let key = ClusterKey::read(&board.cluster.path("cluster.key")).unwrap();
    let expires = Instant(Board::now() + 2 * DELAY_MS + HOUR_MS);
    for name in ["asha", "engineer"] {
        let session = board.read(|state| session(&key, state.account(name).unwrap(), expires));
        board.tokens.insert(name, session);
    }
}

async fn a_finished_reset_stays_until_another_officer_has_seen_it(board: &Board) {
    let words = "officer bala was reset by one person";
    for path in ["overview", "exams/tet/closing"] {
        let reply = board.get("asha", path).await.unwrap().to_string();
        assert!(reply.contains(words), "{reply}");
    }
    let id = board.get("asha", "incidents").await.unwrap()[0]["id"].take();
    let see = async |who| board.post(who, "incidents/seen", json!({ "ids": [id] })).await;
    for who in ["ops", "engineer"] {
        refused(see(who).await, "somebody else");
    }
    see("asha").await.unwrap();
    let overview = board.get("asha", "overview").await.unwrap();
    assert!(!overview.to_string().contains(words));
}

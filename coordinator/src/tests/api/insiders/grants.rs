//! What the engineer made before the first officer does not work in strict mode until two officers confirm it.

use ops_api::access::token_secret::token_hash;
use protocol::role::Role;
use serde_json::json;
use state::Profile;

use super::board::{Board, refused};
use crate::harness::Cluster;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_the_engineer_made_alone_waits_for_two_officers() {
    let mut board = Board::without_accounts(Cluster::start().await).await;
    for (name, role) in [("script", "officer"), ("scraper", "viewer")] {
        let hash = token_hash(name).to_string();
        let token = json!({ "profile": { "name": name, "roles": [role] }, "secret_hash": hash });
        board.post("ops", "tokens", token).await.unwrap();
        board.tokens.insert(name, name.into());
    }
    let invited = json!({ "name": "meena", "roles": ["marker"] });
    board.post("ops", "accounts", invited).await.unwrap();
    let invitation = board.get("ops", "accounts/meena/invitation").await.unwrap();
    let portal = json!({ "url": "https://results.example.org", "is_offline": true });
    board.post("ops", "portals", portal).await.unwrap();
    for (name, role) in [
        ("auditor", Role::Auditor),
        ("asha", Role::Officer),
        ("bala", Role::Officer),
    ] {
        let profile = Profile {
            name: name.into(),
            roles: [role].into(),
            ..Profile::default()
        };
        let session = board.cluster.add_account(profile, &[None]).await;
        board.tokens.insert(name, session);
    }
    for officer in ["asha", "bala"] {
        board
            .post(officer, "strict", json!({ "on": true }))
            .await
            .unwrap();
    }
    let is_on_today = async || {
        let overview = board.get("asha", "overview").await.unwrap();
        overview.to_string().contains("grants-not-confirmed")
    };

    board.get("scraper", "status").await.unwrap();
    for officer in ["asha", "bala"] {
        assert!(is_on_today().await);
        for who in ["script", "auditor"] {
            refused(board.get(who, "accounts").await, "ask two officers to confirm");
        }
        refused(board.get("asha", "portal-files").await, "gets nothing");
        let decided = board.send(officer, "grants/confirm", "").await.unwrap();
        assert!(
            decided["what"].to_string().contains("token script (officer)"),
            "{decided}"
        );
    }
    assert!(!is_on_today().await);
    for who in ["script", "auditor"] {
        board.get(who, "portal-files").await.unwrap();
    }
    let form = json!({ "invitation": invitation["code"], "password": "four unrelated words here" });
    refused(
        board.post("ops", "accounts/meena/activate", form).await,
        "invitation is wrong",
    );
    board.get("asha", "accounts/meena/invitation").await.unwrap();
    board.stop().await;
}

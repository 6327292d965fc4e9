//! The console under HTTPS. Its pages are tested in a browser: `tests/browser/console`.

use std::{fs, time::Duration};

use cluster::keys::own_certificates::{HTTPS_CERTIFICATE_FILE, HTTPS_KEY_FILE, IDENTITY_DIRECTORY};

use crate::harness::{Cluster, LONG};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_console_takes_the_boards_certificate_while_it_runs_and_the_api_keeps_its_own() {
    // Another cluster stands in for a public CA.
    let public = Cluster::start().await;
    let address = std::net::TcpListener::bind("127.0.0.1:0")
        .unwrap()
        .local_addr()
        .unwrap();
    let cluster = Cluster::start_with(&[], |settings| {
        settings.console.address = address.to_string();
        settings.console.certificate_file = public.path(HTTPS_CERTIFICATE_FILE);
        settings.console.key_file = public.path(HTTPS_KEY_FILE);
    })
    .await;
    let url = |path| format!("https://{address}{path}");
    let response = cluster
        .http()
        .get(url("/today"))
        .header("Pariksha-Console", "form")
        .send()
        .await
        .unwrap();
    let header = |name| response.headers()[name].to_str().unwrap();
    assert_eq!(header("pariksha-location"), "/sign-in");
    assert_eq!(
        header("set-cookie"),
        "__Host-pariksha=; Path=/; HttpOnly; SameSite=Lax; Secure"
    );
    assert!(header("content-security-policy").starts_with("default-src 'none'"));
    for (path, bytes, status) in [("/sign-in/link", 0, 405), ("/sign-in", 20_000, 413)] {
        let request = cluster
            .http()
            .post(url(path))
            .header("Pariksha-Console", "form")
            .body(vec![0; bytes]);
        assert_eq!(request.send().await.unwrap().status(), status, "{path}");
    }

    let is_trusted = async || public.http().get(url("/sign-in")).send().await.is_ok();
    assert!(!is_trusted().await);
    for name in [HTTPS_CERTIFICATE_FILE, HTTPS_KEY_FILE] {
        fs::copy(
            public.path("data").join(IDENTITY_DIRECTORY).join(name),
            public.path(name),
        )
        .unwrap();
    }
    let reloaded = async {
        while !is_trusted().await {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    };
    tokio::time::timeout(LONG, reloaded).await.unwrap();
    assert_eq!(cluster.ctl(&["status"]).await, 0);
    cluster.stop().await;
    public.stop().await;
}

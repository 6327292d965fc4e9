//! Connections, the page's files, overload, HTTPS and the end.

use std::{
    fs,
    io::{Read as _, Write as _},
    net::TcpStream,
    path::Path,
    sync::Arc,
};

use exams::Stage;
use flate2::read::GzDecoder;
use portal_page::{CONTENT_SECURITY_POLICY, FILES, VERSION};
use protocol::{
    ids::{CandidateId, DistrictId},
    paper::Paper,
};
use tempfile::TempDir;
use tokio_rustls::rustls::{
    ClientConfig, ClientConnection, RootCertStore, StreamOwned, crypto::aws_lc_rs, pki_types::CertificateDer,
};

use super::{
    centre::{ASHA, code, paper},
    running::{Reply, Running, eventually, exchange, head},
};
use crate::api::Refusal;

/// Writes `chain.pem` and `key.pem`.
pub(super) fn new_certificate(folder: &Path) -> CertificateDer<'static> {
    let made = rcgen::generate_simple_self_signed(["results.test".to_owned()]).unwrap();
    fs::write(folder.join("chain.pem"), made.cert.pem()).unwrap();
    fs::write(folder.join("key.pem"), made.signing_key.serialize_pem()).unwrap();
    made.cert.der().clone()
}

/// `None` if the portal shows another certificate.
fn secured(
    portal: &Running,
    trusted: &CertificateDer<'static>,
) -> Option<StreamOwned<ClientConnection, TcpStream>> {
    let mut roots = RootCertStore::empty();
    roots.add(trusted.clone()).unwrap();
    let config = ClientConfig::builder_with_provider(aws_lc_rs::default_provider().into());
    let config = config
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_root_certificates(roots)
        .with_no_client_auth();
    let mut client = ClientConnection::new(Arc::new(config), "results.test".try_into().unwrap()).unwrap();
    let mut stream = portal.connect();
    client.complete_io(&mut stream).ok()?;
    Some(StreamOwned::new(client, stream))
}

#[test]
fn the_way_in_is_one_small_document_that_follows_the_districts() {
    let mut portal = Running::with(|_| ());
    assert!(
        !portal
            .send("GET /go", &[], b"")
            .assert(200)
            .text()
            .contains("exam.example.org")
    );
    for id in 1..=36 {
        let (board, name) = (&mut portal.centre.board, format!("</script>{id}"));
        let urls = [1, 2].map(|node| format!("https://district-{id}-{node}.exam.example.org"));
        board.exam_servers.insert(name.clone(), urls.into());
        board.district_ids.insert(name, DistrictId(id));
    }
    portal.send_small_files();
    let page = portal.send("GET /go?to=Pune", &[], b"");
    assert!(
        page.text().contains("https://district-36-2.exam.example.org") && page.text().contains("\"id\":36")
    );
    assert_eq!(page.text().matches("</script>").count(), 2);
    assert_eq!(page.header("referrer-policy"), Some("strict-origin"));
    let policy = page.header("content-security-policy").unwrap();
    assert!(
        policy.starts_with("default-src 'none'; script-src 'sha256-"),
        "{policy}"
    );
    let packed = portal.send("GET /go", &["Accept-Encoding: gzip"], b"");
    assert!(packed.body.len() < 4_000, "{}", packed.body.len());
}

#[test]
fn the_page_comes_compressed_with_its_policy_and_nothing_personal_may_be_kept() {
    let portal = Running::provisional();
    let index = portal.send("GET /?from=sms", &[], b"");
    assert_eq!(
        index.assert(200).header("content-security-policy"),
        Some(CONTENT_SECURITY_POLICY)
    );
    assert!(index.header("strict-transport-security").is_some() && index.text().contains(VERSION));
    portal
        .send(
            "GET /",
            &[&format!("If-None-Match: {}", index.header("etag").unwrap())],
            b"",
        )
        .assert(304);
    let bare = portal.send("HEAD /", &[], b"");
    assert_eq!(
        (bare.header("content-length"), bare.body.len()),
        (index.header("content-length"), 0)
    );

    let file = FILES.iter().find(|one| one.name == "app.css").unwrap();
    for (accepted, body) in [
        ("gzip, br", file.brotli),
        ("br;q=0, gzip", file.gzip),
        ("identity", Some(file.plain)),
    ] {
        let reply = portal.send(
            &format!("GET /{VERSION}/app.css"),
            &[&format!("Accept-Encoding: {accepted}")],
            b"",
        );
        assert!(Some(&*reply.body) == body && reply.header("cache-control").unwrap().contains("immutable"));
    }
    let packed = portal.send(
        "GET /api/v1/exams/tet/1/papers/1v1",
        &["Accept-Encoding: gzip"],
        b"",
    );
    assert_eq!(
        serde_json::from_reader::<_, Paper>(GzDecoder::new(&*packed.body)).unwrap(),
        paper()
    );

    for path in ["/me", "/me/tet/sheet", "/me/tet/proof"] {
        let reply = portal.as_candidate(ASHA, &format!("GET {path}"), b"");
        assert_eq!(
            (
                reply.header("cache-control"),
                reply.header("x-content-type-options")
            ),
            (Some("no-store"), Some("nosniff"))
        );
    }
    assert_eq!(
        portal
            .send("GET /result", &["Accept: text/html"], b"")
            .header("location"),
        Some("/")
    );
    assert_eq!(
        ["GET /old/app.css", "GET /metrics", "POST /"].map(|line| portal.send(line, &[], b"").status),
        [404, 404, 405]
    );
    assert_eq!(portal.metric("sign_ins_total{outcome=\"opened\"}"), Some(1));
    assert_eq!(
        portal.metric("http_requests_total{route=\"sheet\",status=\"200\"}"),
        Some(1)
    );
    eventually(|| portal.metric("live_publication{exam=\"tet\"}") == Some(1));
}

#[test]
fn overload_says_when_to_try_again_and_the_centre_still_gets_through() {
    let mut portal = Running::with(|settings| settings.http.connections_max = 1.try_into().unwrap());
    let crowd = portal.connect();
    eventually(|| portal.metric("connections") == Some(1));
    portal.publish(Stage::Provisional);
    portal.send("GET /healthz", &[], b"").assert(200);

    let page = portal.send("GET /", &[], b"");
    assert_eq!(
        page.assert(503).body,
        FILES.iter().find(|one| one.name == "busy.html").unwrap().plain
    );
    assert_eq!(
        (page.header("retry-after"), page.header("cache-control")),
        (Some("60"), Some("no-store"))
    );
    let reply = portal.as_candidate(ASHA, "GET /me", b"");
    let retry_after_seconds = reply.header("retry-after").unwrap().parse().unwrap();
    assert_eq!(reply.refusal(503), Refusal::Busy { retry_after_seconds });
    assert_eq!(portal.metric("shed_total"), Some(2));

    drop(crowd);
    eventually(|| portal.metric("connections") == Some(0));
    portal.exam(ASHA);
}

#[test]
fn a_silent_connection_is_closed_and_in_a_crowd_an_idle_one_too() {
    let portal = Running::with(|settings| settings.http.idle_seconds = 1.try_into().unwrap());
    assert_eq!(portal.connect().read(&mut [0]).unwrap(), 0);

    let portal = Running::with(|settings| settings.http.connections_max = 1.try_into().unwrap());
    let mut kept_alive = portal.connect();
    kept_alive
        .write_all(b"GET /healthz HTTP/1.1\r\nHost: results.test\r\n\r\n")
        .unwrap();
    Reply::read(kept_alive).assert(200);
}

/// Sends an objection's head, and returns once the portal waits for its body.
fn begin_objection(portal: &Running, bytes: usize) -> TcpStream {
    let mut stream = portal.connect();
    let headers = [&*portal.authorization(ASHA), "Expect: 100-continue"];
    stream
        .write_all(head("PUT /api/v1/me/tet/objections/1/3", &headers, bytes).as_bytes())
        .unwrap();
    let mut interim = [0; 25];
    stream.read_exact(&mut interim).unwrap();
    assert_eq!(&interim, b"HTTP/1.1 100 Continue\r\n\r\n");
    stream
}

#[test]
fn one_candidates_unfinished_files_hold_up_only_their_further_files() {
    let portal = Running::provisional();
    let _unfinished = [(); 2].map(|()| begin_objection(&portal, 2 << 20));
    let line = "PUT /me/tet/objections/1/4";
    portal.as_candidate(ASHA, line, &vec![b' '; 2 << 20]).assert(503);
    portal
        .as_candidate(
            ASHA,
            line,
            br#"{"ground":"other","text":"why","evidence":"none"}"#,
        )
        .assert(200);
}

#[test]
fn an_objection_under_way_is_stored_before_the_portal_stops() {
    let portal = Running::provisional();
    let body = br#"{"ground":"other","text":"why","evidence":"none"}"#;
    let mut stream = begin_objection(&portal, body.len());
    portal.tasks.shutdown_token().cancel();
    stream.write_all(body).unwrap();
    Reply::read(stream).assert(200);
    portal.stop();
}

#[test]
fn a_renewed_certificate_is_used_without_a_restart_and_nobody_can_name_their_own_address() {
    let folder = TempDir::new().unwrap();
    let first = new_certificate(folder.path());
    let portal = Running::with(|settings| {
        settings.http.behind_proxy = false;
        settings.http.certificate_file = folder.path().join("chain.pem");
        settings.http.key_file = folder.path().join("key.pem");
        settings.guessing.failures_per_address = 1;
    });
    let guess = |number: u32| {
        let authorization = format!("Authorization: Candidate {} {}", CandidateId(number), code(7));
        let headers = [&*authorization, &format!("X-Forwarded-For: 192.0.2.{number}")];
        exchange(secured(&portal, &first).unwrap(), "GET /api/v1/me", &headers, b"").status
    };
    assert_eq!([1, 2].map(guess), [401, 429]);
    assert!(portal.metric("certificate_expiry_timestamp_seconds").is_some());

    let second = new_certificate(folder.path());
    eventually(|| secured(&portal, &second).is_some());
}

#[test]
fn a_portal_without_any_file_serves_the_mock_test() {
    let portal = Running::with(|_| ());
    for address in ["/mock", "/Mock/"] {
        let reply = portal.send(&format!("GET {address}"), &[], b"");
        assert!(reply.assert(200).header("content-security-policy").is_some());
        let document = reply.text();
        let named = document.split('"').filter(|part| part.contains("/mock/"));
        let statuses = named.map(|path| portal.send(&format!("GET {path}"), &[], b"").status);
        assert_eq!(statuses.collect::<Vec<_>>(), [200, 200]);
    }
}

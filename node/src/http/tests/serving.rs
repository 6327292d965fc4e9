//! The listener, the page's headers, other origins, and the API's own description.

use reqwest::{Method, StatusCode};
use serde_json::json;

use super::node::{CANDIDATE, CODE, Node, OPENS, SEALED, sealed_paper, send};
use crate::http::{BindError, HttpServer, Settings};

#[tokio::test]
async fn without_a_token_only_the_districts_other_nodes_may_call_across_origins() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let preflight = |origin: &'static str| {
        node.request(Method::OPTIONS, "/api/v1/sign-in")
            .header("origin", origin)
            .header("access-control-request-method", "POST")
    };
    let peer = send(preflight("https://mumbai-2.example:8443")).await;
    assert_eq!(peer.status, StatusCode::NO_CONTENT);
    assert_eq!(
        peer.headers["access-control-allow-origin"],
        "https://mumbai-2.example:8443"
    );
    assert_eq!(
        peer.headers["access-control-allow-headers"],
        "authorization, content-type, if-none-match"
    );
    for origin in [
        "https://mumbai-1.example.evil:8443",
        "https://mumbai-2.example",
        "null",
    ] {
        let stranger = send(preflight(origin)).await;
        assert!(
            !stranger.headers.contains_key("access-control-allow-origin"),
            "{origin}"
        );
    }
    let refused = send(
        node.request(Method::GET, "/api/v1/sittings")
            .header("origin", "https://mumbai-2.example:8443"),
    )
    .await;
    assert_eq!(refused.problem(401), "not-signed-in");
    assert_eq!(
        refused.headers["access-control-allow-origin"],
        "https://mumbai-2.example:8443"
    );
    node.stop().await;
}

#[tokio::test]
async fn a_page_under_another_name_may_call_what_needs_a_token() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    for (path, status, is_readable) in [
        ("sittings", 401, true),
        ("attempt", 401, true),
        ("nodes", 200, false),
    ] {
        let request = node.request(Method::GET, &format!("/api/v1/{path}"));
        let answer = send(request.header("origin", "https://10.2.0.5:8443")).await;
        assert_eq!(answer.status, status, "{path}");
        let is_marked = answer.headers.contains_key("access-control-allow-origin");
        assert_eq!(is_marked, is_readable, "{path}");
        assert!(!answer.headers.contains_key("access-control-allow-credentials"));
    }
    node.stop().await;
}

#[tokio::test]
async fn the_description_names_every_path_and_unknown_ones_are_problems() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let description = send(node.request(Method::GET, "/api/openapi.json")).await.ok();
    for (path, methods) in description["paths"].as_object().unwrap() {
        let path = path
            .replace("{id}", "1")
            .replace("{paper}", "1")
            .replace("{version}", "1");
        for method in methods.as_object().unwrap().keys() {
            let method = Method::from_bytes(method.to_uppercase().as_bytes()).unwrap();
            let answer = send(node.request(method.clone(), &format!("/api/v1{path}"))).await;
            let slug = answer.body["type"].as_str().unwrap_or_default().to_owned();
            assert!(
                !slug.ends_with("not-found") && !slug.ends_with("not-allowed"),
                "{method} {path}: {slug}"
            );
        }
    }
    assert_eq!(
        send(node.request(Method::GET, "/api/v1/nothing"))
            .await
            .problem(404),
        "not-found"
    );
    assert_eq!(
        send(node.request(Method::GET, "/api/v1/sign-in"))
            .await
            .problem(405),
        "method-not-allowed"
    );
    assert_eq!(
        send(node.request(Method::GET, "/nothing.js")).await.problem(404),
        "not-found"
    );
    node.stop().await;
}

#[tokio::test]
async fn answers_about_candidates_are_never_cached_and_types_never_guessed() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let answer = node.sign_in(CANDIDATE, CODE).await;
    assert_eq!(answer.headers["cache-control"], "no-store");
    assert_eq!(answer.headers["x-content-type-options"], "nosniff");
    assert_eq!(answer.headers["referrer-policy"], "no-referrer");
    node.stop().await;
}

#[tokio::test]
async fn the_page_is_served_in_the_candidates_language_with_a_strict_policy() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let page = send(node.request(Method::GET, "/").header("accept-encoding", "gzip")).await;
    assert_eq!(page.headers["content-encoding"], "gzip");
    let policy = page.headers["content-security-policy"].to_str().unwrap();
    assert!(
        policy.contains("default-src 'none'") && policy.contains("script-src 'self';"),
        "{policy}"
    );
    assert!(
        policy.contains("connect-src 'self' https://mumbai-1.example:8443 https://mumbai-2.example:8443;")
    );
    assert_eq!(page.headers["cross-origin-opener-policy"], "same-origin");
    assert_eq!(page.headers["cache-control"], "no-cache");
    for (asked, told) in [
        ("mr-IN, en;q=0.5", "<html lang=\"mr\""),
        ("fr, hi;q=0.8", "<html lang=\"hi\""),
        ("fr", "<html lang=\"en\""),
    ] {
        let page = send(node.request(Method::GET, "/").header("accept-language", asked)).await;
        assert!(page.body.as_str().unwrap().contains(told), "{asked}");
    }
    let again = node
        .request(Method::GET, "/")
        .header("if-none-match", &page.headers["etag"]);
    assert_eq!(send(again).await.status, StatusCode::NOT_MODIFIED);
    node.stop().await;
}

#[tokio::test]
async fn files_of_the_page_are_compressed_and_never_asked_for_again() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let page = send(node.request(Method::GET, "/")).await;
    let text = page.body.as_str().unwrap();
    let start = text.split('"').find(|part| part.ends_with("/js/app.js")).unwrap();
    let home = start.strip_suffix("js/app.js").unwrap();
    for (accepted, coding) in [("gzip, br", Some("br")), ("gzip", Some("gzip")), ("br;q=0", None)] {
        let module = send(
            node.request(Method::GET, start)
                .header("accept-encoding", accepted),
        )
        .await;
        let told = module
            .headers
            .get("content-encoding")
            .map(|value| value.to_str().unwrap());
        assert_eq!(told, coding, "{accepted}");
        assert!(
            module.headers["cache-control"]
                .to_str()
                .unwrap()
                .contains("immutable")
        );
        assert_eq!(module.headers["x-content-type-options"], "nosniff");
        let about_documents = [
            "content-security-policy",
            "referrer-policy",
            "cross-origin-opener-policy",
        ];
        assert!(
            !about_documents
                .iter()
                .any(|name| module.headers.contains_key(*name))
        );
    }
    // Where a damaged copy is kept on the way, the page asks at an address that nobody has asked at.
    let fresh = start.replace("/js/app.js", "~17/js/app.js");
    assert_eq!(
        send(node.request(Method::GET, &fresh)).await.body,
        send(node.request(Method::GET, start)).await.body
    );
    for missing in [
        "/js/app.js",
        "/v/000000000000/js/app.js",
        "/v/000000000000~17/js/app.js",
        &format!("{home}js/none.js"),
    ] {
        assert_eq!(
            send(node.request(Method::GET, missing)).await.status,
            StatusCode::NOT_FOUND,
            "{missing}"
        );
    }
    let posted = send(node.request(Method::POST, start)).await;
    assert_eq!(posted.status, StatusCode::METHOD_NOT_ALLOWED);
    node.stop().await;
}

#[tokio::test]
async fn modules_are_joined_and_errors_lead_to_what_their_author_wrote() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let page = send(node.request(Method::GET, "/")).await;
    let text = page.body.as_str().unwrap();
    let start = text.split('"').find(|part| part.ends_with("/js/app.js")).unwrap();
    let home = start.strip_suffix("js/app.js").unwrap();
    let module = send(node.request(Method::GET, start)).await;
    let lines: Vec<&str> = module.body.as_str().unwrap().lines().collect();
    let source = include_str!("../../../web/js/district/timer.js");
    assert!(source.starts_with("//"), "the module has comments");
    let class = source.lines().find(|line| line.starts_with("export class"));
    let class = class.unwrap().trim_start_matches("export ");
    assert!(
        lines.contains(&class),
        "the module is in the file that is loaded at once"
    );
    let (map, script) = lines.split_last().unwrap();
    assert!(!script.iter().any(|line| line.trim_start().starts_with("//")));
    let map = map.strip_prefix("//# sourceMappingURL=").unwrap();
    let map = send(node.request(Method::GET, &format!("{home}js/{map}"))).await;
    assert_eq!(map.headers["content-type"], "application/json");
    let written = map.body["sourcesContent"].as_array().unwrap();
    assert!(
        written.contains(&json!(source)),
        "errors lead to what the author wrote"
    );
    node.stop().await;
}

#[tokio::test]
async fn the_service_worker_knows_its_version() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let page = send(node.request(Method::GET, "/")).await;
    let text = page.body.as_str().unwrap();
    let start = text.split('"').find(|part| part.ends_with("/js/app.js")).unwrap();
    let version = start.split('/').nth(2).unwrap();
    let worker = send(node.request(Method::GET, "/sw.js")).await;
    let source = worker.body.as_str().unwrap();
    assert!(source.contains(&format!("\"{version}\"")), "{source}");
    assert!(!source.contains("%VERSION%"));
    assert_eq!(worker.headers["cache-control"], "no-cache");
    node.stop().await;
}

#[tokio::test]
async fn no_exam_begins_before_the_sealed_paper_is_here() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    std::fs::remove_file(sealed_paper(directory.path())).unwrap();
    let token = node.signed_in().await;
    let early = node.post("sittings/1/start", &token, &json!({})).await;
    assert_eq!(early.problem(409), "no-paper");
    assert_eq!(early.body["retry_after_ms"], 3000);
    assert_eq!(node.get("papers/1/1", &token).await.problem(404), "no-paper");
    let sittings = node.get("sittings", &token).await.ok();
    assert_eq!(sittings["sittings"][0]["sealed"], json!(null));
    assert_eq!(sittings["sittings"][0]["released"], true);
    assert_eq!(sittings["sittings"][0]["state"], "open");
    std::fs::write(sealed_paper(directory.path()), SEALED).unwrap();
    let started = node.post("sittings/1/start", &token, &json!({})).await.ok();
    assert_eq!(started["started"], OPENS, "no time has run");
    let paper = node.get("papers/1/1", started["token"].as_str().unwrap()).await;
    assert_eq!(paper.status, StatusCode::OK);
    node.stop().await;
}

#[tokio::test]
async fn plain_http_is_refused_for_other_machines() {
    let settings = Settings {
        plain_address: Some("0.0.0.0:0".parse().unwrap()),
        ..Settings::default()
    };
    let refused = HttpServer::bind_plain(&settings).await.err().unwrap();
    assert!(matches!(refused, BindError::NotLoopback(_)), "{refused}");
}

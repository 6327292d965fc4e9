//! A reverse proxy for one path prefix to the portal on this machine, so that a class sees its marks at the exam page's
//! address and under its certificate. While a sitting runs, only the page and each person's marks are forwarded,
//! because candidates could cheat with earlier papers and their answer keys.

use std::{net::SocketAddr, sync::Arc, time::Duration};

use axum::{
    Router,
    body::{Body, to_bytes},
    extract::{Request, State},
    http::{HeaderMap, StatusCode, Uri, header},
    response::{Html, IntoResponse, Redirect, Response},
    routing::{any, get},
};
use daemon::local_portal::{PREFIX, below_prefix};
use reqwest::{Client, Url, redirect::Policy};
use tokio::{sync::Semaphore, time::timeout};

use super::{backend::Backend, extract::PeerAddress};
use crate::attempts::restart_blockers;

/// The most requests that wait for the portal at once. Further requests get a 503. Proxied requests do not count
/// against the exam's admission limit.
const REQUESTS_MAX: usize = 256;
const SILENCE_MAX: Duration = Duration::from_secs(30);
/// The only request headers that are forwarded to the portal.
const HEADERS: [&str; 6] = [
    "accept",
    "accept-encoding",
    "authorization",
    "content-type",
    "if-none-match",
    "pariksha-stamp",
];

struct Proxy {
    client: Client,
    address: SocketAddr,
    places: Semaphore,
}

/// Returns the proxy's routes, or `None` if no portal is configured.
pub(super) fn router(backend: &Backend) -> Option<Router<Backend>> {
    let address = backend.settings().portal_address?;
    let client = Client::builder()
        .no_proxy()
        .tls_certs_only([])
        .redirect(Policy::none())
        .pool_max_idle_per_host(0)
        .read_timeout(SILENCE_MAX)
        .build();
    let client = client
        .inspect_err(|error| tracing::error!(%error, "the portal is not served"))
        .ok()?;
    let proxy = Arc::new(Proxy {
        client,
        address,
        places: Semaphore::new(REQUESTS_MAX),
    });
    let handler = any(
        move |State(backend): State<Backend>, request: Request| async move {
            proxy.answer(&backend, request).await
        },
    );
    Some(
        Router::new()
            .route(PREFIX, get(async || Redirect::to(&format!("{PREFIX}/"))))
            .route(&format!("{PREFIX}/"), handler.clone())
            .route(&format!("{PREFIX}/{{*rest}}"), handler),
    )
}

impl Proxy {
    async fn answer(&self, backend: &Backend, request: Request) -> Response {
        let is_document = below_prefix(request.uri().path()) == Some("/");
        let forwarded = self.forward(backend, request).await;
        let uncached = [(header::CACHE_CONTROL, "no-store")];
        match forwarded {
            Ok(response) => response,
            Err(status) if is_document => (
                status,
                uncached,
                Html(include_str!("../../templates/no_marks.html")),
            )
                .into_response(),
            Err(status) => (status, uncached).into_response(),
        }
    }

    async fn forward(&self, backend: &Backend, request: Request) -> Result<Response, StatusCode> {
        let ((head, body), settings) = (request.into_parts(), backend.settings());
        let mut url = target(self.address, &head.uri).ok_or(StatusCode::NOT_FOUND)?;
        if is_sitting_running(backend) {
            url = during_a_sitting(url).ok_or(StatusCode::LOCKED)?;
        }
        let peer = head
            .extensions
            .get::<PeerAddress>()
            .ok_or(StatusCode::BAD_REQUEST)?;
        let body = timeout(
            Duration::from_secs(settings.body_seconds),
            to_bytes(body, settings.body_bytes_max),
        );
        let body = body
            .await
            .or(Err(StatusCode::REQUEST_TIMEOUT))?
            .or(Err(StatusCode::PAYLOAD_TOO_LARGE))?;
        // The permit covers only the wait for the portal, so a client that sends or reads slowly holds none.
        let _permit = self
            .places
            .try_acquire()
            .or(Err(StatusCode::SERVICE_UNAVAILABLE))?;
        let passed = head
            .headers
            .iter()
            .filter(|(name, _)| HEADERS.contains(&name.as_str()));
        let passed: HeaderMap = passed
            .map(|(name, value)| (name.clone(), value.clone()))
            .collect();
        let sent = self
            .client
            .request(head.method, url)
            .headers(passed)
            .header("x-forwarded-for", peer.0.to_string())
            .body(body)
            .send();
        let reply = sent.await.or(Err(StatusCode::BAD_GATEWAY))?;
        let (status, mut headers) = (reply.status(), reply.headers().clone());
        headers.remove(header::CONNECTION);
        let chunks = futures::stream::try_unfold(reply, |mut reply| async move {
            Ok::<_, reqwest::Error>(reply.chunk().await?.map(|chunk| (chunk, reply)))
        });
        Ok((status, headers, Body::from_stream(chunks)).into_response())
    }
}

/// Returns the portal's URL for `uri`, or `None` if it is outside the prefix. The prefix is checked after parsing,
/// because parsing resolves `..`.
fn target(address: SocketAddr, uri: &Uri) -> Option<Url> {
    let url = Url::parse(&format!("http://{address}{}", uri.path_and_query()?)).ok()?;
    below_prefix(url.path()).is_some().then_some(url)
}

fn is_sitting_running(backend: &Backend) -> bool {
    let (catalogue, table) = (backend.feed().catalogue(), backend.attempts().table());
    restart_blockers::is_sitting_running(&catalogue, table, backend.when().at)
}

/// Returns what to ask the portal for while a sitting runs, or `None` if `url` is blocked. The sign-in is replaced by
/// its form without objections, in which a candidate could have stored notes.
fn during_a_sitting(mut url: Url) -> Option<Url> {
    match below_prefix(url.path())? {
        "/api/v1/me" => url.set_path(&format!("{PREFIX}/api/v1/marks")),
        path if path.starts_with("/api") && path != "/api/v1/board" => return None,
        _ => {}
    }
    Some(url)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_page_and_the_marks_pass_during_a_sitting() {
        let asked = |path: &str| {
            let uri = format!("/marks/{path}").parse().unwrap();
            let url = during_a_sitting(target(([127, 0, 0, 2], 9).into(), &uri)?)?;
            Some(url.path().to_owned())
        };
        assert_eq!(asked("api/v1/me").unwrap(), "/marks/api/v1/marks");
        for path in ["", "abc/app.css", "api/v1/board"] {
            assert_eq!(asked(path).unwrap(), format!("/marks/{path}"));
        }
        for path in [
            "api/v1/exams/unit-1/1/papers/1v1",
            "api/v1/exams/unit-1/1/keys/1v1",
            "api/v1/exams/unit-1/1/proof",
            "api/v1/me/unit-1/sheet",
            "api/v1/me/unit-1/proof",
            "api/v1/me/unit-1/objections/1/1",
            "abc/../api/v1/me/unit-1/sheet",
        ] {
            assert_eq!(asked(path), None, "{path}");
        }
    }

    #[test]
    fn no_path_leaves_the_prefix() {
        let target = |path: &str| target(([127, 0, 0, 2], 9).into(), &path.parse().unwrap());
        assert_eq!(
            target("/marks/api/v1/me?x=1").unwrap().as_str(),
            "http://127.0.0.2:9/marks/api/v1/me?x=1"
        );
        for path in [
            "/marks/../healthz",
            "/marks/%2e%2E/healthz",
            "/marks/..\\healthz",
            "/marksman",
        ] {
            assert_eq!(target(path), None, "{path}");
        }
    }
}

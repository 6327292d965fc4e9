//! Routes one request: admission control, the handler, and the headers of every response. The connection calls it for
//! each request.
//!
//! Nine of ten requests are saves, so [`Routes::answer`] passes them to their handler directly. All other requests go
//! through the axum router in [`table`], whose boxed layers would cost more than a save's own work.

use std::sync::{Arc, LazyLock};

use axum::{
    Extension, Router,
    body::Body,
    extract::MatchedPath,
    handler::Handler,
    http::{Method, Request, header},
    middleware::from_fn,
    response::{IntoResponse, Response},
    routing::get,
};
use daemon::drain::drain_body;
use http_body_util::Full;
use hyper::body::Body as _;
use tower::ServiceExt;

use super::{
    admission::Priority,
    api, asked,
    backend::Backend,
    cors,
    extract::{PeerAddress, whole_body},
    hall, handlers,
    headers::{Kind, guard},
    metrics::{self, SAVE_ROUTE},
    other_nodes,
    page::{self, Page},
    portal, probe,
    problem::Problem,
    stream::RequestBody,
};

/// The pages show no time that is older than this.
const ZONE_DAYS_BACK: i64 = 100;

/// The path prefix of the API. All other paths belong to the pages.
const API: &str = "/api/";

/// The OpenAPI document, which is generated on the first request for it.
static OPENAPI: LazyLock<String> = LazyLock::new(api::document);

/// The dispatcher for all requests on the candidates' ports.
pub(super) struct Routes {
    backend: Backend,
    table: Router,
}

impl Routes {
    pub(super) fn new(backend: Backend) -> Self {
        Self {
            table: table(backend.clone()),
            backend,
        }
    }

    /// Handles one request, adds the default headers and records its metrics.
    pub(super) async fn answer(&self, peer: PeerAddress, request: Request<RequestBody>) -> Response {
        let began = tokio::time::Instant::now();
        let kind = kind_of(&request);
        let asked = asked::of(request.uri());
        let mut response = match kind {
            Kind::Save | Kind::Api => self.api(peer, request, kind).await,
            Kind::Page => self.routed(peer, request.map(Body::new)).await,
        };
        guard(response.headers_mut(), kind);
        asked::name(response.headers_mut(), asked);
        let seconds = began.elapsed().as_secs_f64();
        let metrics = self.backend.metrics();
        if kind == Kind::Save {
            metrics.save(response.status(), seconds);
        } else {
            let zone = &self.backend.feed().catalogue().zone;
            for (name, value) in zone.page_headers(ZONE_DAYS_BACK, self.backend.when().at) {
                if let Ok(value) = header::HeaderValue::from_str(&value) {
                    response.headers_mut().insert(name, value);
                }
            }
            let route = response.extensions_mut().remove::<MatchedPath>();
            metrics.routed(route.as_ref(), response.status(), seconds);
        }
        response
    }

    async fn api(&self, peer: PeerAddress, request: Request<RequestBody>, kind: Kind) -> Response {
        let origin = cors::allowed(&self.backend, &request);
        if cors::is_preflight(&request) {
            return cors::preflight(origin);
        }
        let is_save = kind == Kind::Save;
        let answered = if self.is_too_large(&request) {
            // Box the future, so that it does not enlarge the future of every other request.
            Err(Box::pin(self.too_large(request)).await)
        } else {
            self.admitted(peer, request, kind).await
        };
        let mut response = answered.unwrap_or_else(|problem| other_nodes::refuse(&self.backend, problem));
        // A save's reply is never cached, so it needs no `Vary` header.
        if !is_save || origin.is_some() {
            cors::mark(&mut response, origin);
        }
        response
    }

    /// Waits for the whole body, and only then takes an admission slot and calls the handler.
    async fn admitted(
        &self,
        peer: PeerAddress,
        request: Request<RequestBody>,
        kind: Kind,
    ) -> Result<Response, Problem> {
        let (head, body) = request.into_parts();
        let body = Full::new(whole_body(body, &self.backend).await?);
        let request = Request::from_parts(head, body);
        let is_save = kind == Kind::Save;
        let priority = if is_save { Priority::Exam } else { Priority::Other };
        let _permit = self
            .backend
            .admission()
            .enter(priority)
            .ok_or_else(Problem::too_busy)?;
        if is_save {
            return handlers::responses::save(&self.backend, request).await;
        }
        let mut response = self.routed(peer, request.map(Body::new)).await;
        let problem = response.extensions_mut().remove::<Problem>();
        problem.map_or(Ok(response), Err)
    }

    fn is_too_large(&self, request: &Request<RequestBody>) -> bool {
        request.body().size_hint().lower() > self.backend.settings().body_bytes_max as u64
    }

    /// Drains an oversized body, so that its sender can read the error. This uses no admission slot. A client that sent
    /// `Expect` gets the error at once.
    async fn too_large(&self, request: Request<RequestBody>) -> Problem {
        if !request.headers().contains_key(header::EXPECT) {
            drain_body(request.into_body()).await;
        }
        Problem::too_large(self.backend.settings().body_bytes_max)
    }

    async fn routed(&self, peer: PeerAddress, mut request: Request<Body>) -> Response {
        let client = self
            .backend
            .settings()
            .trusted_proxies
            .client(peer.0, request.headers());
        if client != peer.0 {
            self.backend.note_visitor(client);
        }
        request.extensions_mut().insert(PeerAddress(client));
        // Box the future, so that it does not enlarge the future of a connection that only saves.
        let answered = Box::pin(self.table.clone().oneshot(request));
        match answered.await {
            Ok(response) => response,
            Err(never) => match never {},
        }
    }
}

/// Builds the axum router with every route. Saves are listed too, but bypass it.
fn table(mut backend: Backend) -> Router {
    let hall = backend.take_hall().map(|service| hall::router(&backend, service));
    let files = Arc::new(Page::new(backend.settings()));
    // Register full paths: each `nest` would clone two more boxed layers and rewrite the URI for every request.
    let v1 = api::routes().fold(Router::new(), |router, route| {
        router.route(&format!("/api/v1{}", route.operation.path), route.handler)
    });
    v1.route("/api/openapi.json", get(openapi))
        .merge(probe::router())
        .method_not_allowed_fallback(async || Problem::method_not_allowed())
        .nest("/api", Router::new().fallback(async || Problem::not_found()))
        .merge(hall.unwrap_or_default())
        .merge(portal::router(&backend).unwrap_or_default())
        .fallback(page::serve.layer(Extension(files)))
        .layer(from_fn(metrics::note_route))
        .with_state(backend)
}

async fn openapi() -> impl IntoResponse {
    ([(header::CONTENT_TYPE, "application/json")], OPENAPI.as_str())
}

fn kind_of<B>(request: &Request<B>) -> Kind {
    let path = request.uri().path();
    if path == SAVE_ROUTE && request.method() == Method::POST {
        Kind::Save
    } else if path.starts_with(API) {
        Kind::Api
    } else {
        Kind::Page
    }
}

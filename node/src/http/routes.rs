//! Which path is whose, and the way of one request: admission, the handler, and what every answer carries. Called by the
//! connection for each request. Nothing here waits but the handlers.
//!
//! Saves are nine of ten requests, so [`Routes::answer`] gives them to their handler directly; everything else is found in the
//! [`table`], whose boxed layers cost more than a save's own work.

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
use hyper::body::{Body as _, Incoming};
use tower::ServiceExt;

use super::{
    admission::Priority,
    api, asked,
    backend::Backend,
    cors,
    extract::PeerAddress,
    hall, handlers,
    headers::{Kind, guard},
    metrics::{self, SAVE_ROUTE},
    other_nodes,
    page::{self, Page},
    portal,
    problem::Problem,
};

/// Everything under it is the API; the page is the rest.
const API: &str = "/api/";

/// Made when it is first asked for.
static OPENAPI: LazyLock<String> = LazyLock::new(api::document);

/// What candidates' devices ask of the node, and who answers it.
pub(super) struct Routes {
    backend: Backend,
    table: Router,
}

impl Routes {
    /// The routes over the parts of a node.
    pub(super) fn new(backend: Backend) -> Self {
        Self {
            table: table(backend.clone()),
            backend,
        }
    }

    /// Answers one request.
    pub(super) async fn answer(&self, peer: PeerAddress, request: Request<Incoming>) -> Response {
        let began = tokio::time::Instant::now();
        let kind = kind_of(&request);
        let asked = asked::of(request.uri());
        let mut response = match kind {
            Kind::Save | Kind::Api => self.api(peer, request, kind).await,
            Kind::Page => self.routed(peer, request).await,
        };
        guard(response.headers_mut(), kind);
        asked::name(response.headers_mut(), asked);
        let seconds = began.elapsed().as_secs_f64();
        let metrics = self.backend.metrics();
        if kind == Kind::Save {
            metrics.save(response.status(), seconds);
        } else {
            let route = response.extensions_mut().remove::<MatchedPath>();
            metrics.routed(route.as_ref(), response.status(), seconds);
        }
        response
    }

    /// The answer to a request on a connection for which there is no room.
    pub(super) fn reject(&self, request: &Request<Incoming>) -> Response {
        let mut response = other_nodes::refuse(&self.backend, Problem::too_many_connections());
        cors::mark(&mut response, cors::allowed(&self.backend, request));
        response
    }

    async fn api(&self, peer: PeerAddress, request: Request<Incoming>, kind: Kind) -> Response {
        let origin = cors::allowed(&self.backend, &request);
        if cors::is_preflight(&request) {
            return cors::preflight(origin);
        }
        let is_save = kind == Kind::Save;
        let priority = if is_save { Priority::Exam } else { Priority::Other };
        let answered = if self.is_too_large(&request) {
            // Boxed, so that other requests do not carry the space for it.
            Err(Box::pin(self.too_large(request)).await)
        } else {
            match self.backend.admission().enter(priority) {
                None => Err(Problem::too_busy()),
                Some(_place) if is_save => handlers::responses::save(&self.backend, request).await,
                Some(_place) => {
                    let mut response = self.routed(peer, request).await;
                    response
                        .extensions_mut()
                        .remove::<Problem>()
                        .map_or(Ok(response), Err)
                }
            }
        };
        let mut response = answered.unwrap_or_else(|problem| other_nodes::refuse(&self.backend, problem));
        // No cache keeps a save's answer, so it need not hear what that depends on.
        if !is_save || origin.is_some() {
            cors::mark(&mut response, origin);
        }
        response
    }

    fn is_too_large(&self, request: &Request<Incoming>) -> bool {
        request.body().size_hint().lower() > self.backend.settings().body_bytes_max as u64
    }

    /// Reads what nobody wants, so that its sender hears why; it takes no place from others. Who asked whether to send it is told
    /// at once.
    async fn too_large(&self, request: Request<Incoming>) -> Problem {
        if !request.headers().contains_key(header::EXPECT) {
            drain_body(request.into_body()).await;
        }
        Problem::too_large(self.backend.settings().body_bytes_max)
    }

    async fn routed(&self, peer: PeerAddress, request: Request<Incoming>) -> Response {
        let mut request = request.map(Body::new);
        request.extensions_mut().insert(peer);
        // Boxed, so that a connection that only saves does not carry the space for it.
        let answered = Box::pin(self.table.clone().oneshot(request));
        match answered.await {
            Ok(response) => response,
            Err(never) => match never {},
        }
    }
}

/// Every route. Saves take a shorter way to the same handler.
fn table(mut backend: Backend) -> Router {
    let hall = backend.take_hall().map(|service| hall::router(&backend, service));
    let files = Arc::new(Page::new(backend.settings()));
    // Whole paths: each `nest` would clone two more boxed layers and rewrite the URI for every request.
    let v1 = api::routes().fold(Router::new(), |router, route| {
        router.route(&format!("/api/v1{}", route.operation.path), route.handler)
    });
    v1.route("/api/openapi.json", get(openapi))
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

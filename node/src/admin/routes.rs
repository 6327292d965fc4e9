//! The routes of the operator port, each declared once with its access rule and its limits. The router and the table in
//! docs/reference/permissions.md are generated from them. After a change, run this crate's tests with
//! `PARIKSHA_UPDATE_DOCS=1`.

use std::{net::SocketAddr, sync::Arc, time::Duration};

use axum::{
    Router,
    extract::DefaultBodyLimit,
    handler::Handler,
    http::{Method, StatusCode},
    middleware::{from_fn, from_fn_with_state},
    routing::{MethodFilter, MethodRouter, on},
};
use protocol::{answers_file::FILE_BYTES_MAX, wire::renewal::CARRIED_BYTES_MAX};
use tower::limit::GlobalConcurrencyLimitLayer;
use tower_http::timeout::TimeoutLayer;

use super::{Port, auth, diagnostics, exports, import_bundle, monitoring, move_node, operations, renew};

const REQUESTS_MAX: usize = 16;

/// The default body size limit of a route. [`TIME_MAX`] is the default timeout.
const BODY_BYTES_MAX: usize = 1024;
const TIME_MAX: Duration = Duration::from_secs(5);

/// The size limit for a body that contains a free-text reason.
const REASON_BYTES_MAX: usize = 8 * 1024;

/// The size limit for a body that contains a list: all key shares of a paper, the candidates of a large venue, or all
/// names of a certificate.
const LIST_BYTES_MAX: usize = 32 * 1024;

/// The timeout for routes that write many records durably, which must also suffice on a slow disk.
const WRITING_TIME_MAX: Duration = Duration::from_mins(1);

/// The timeout for routes that query the peers or the centre, possibly over a satellite link.
const REMOTE_TIME_MAX: Duration = Duration::from_secs(30);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Access {
    /// Anyone who can connect to the port.
    Anyone,
    /// A program on this machine that runs as the node's user or as root, and is not a browser.
    Operator,
}

pub(crate) struct Route {
    #[cfg_attr(
        not(test),
        expect(dead_code, reason = "the handler filters by it; the docs and tests read it")
    )]
    pub(crate) method: Method,
    pub(crate) path: &'static str,
    pub(crate) access: Access,
    /// The route's description for the table in the docs.
    #[cfg_attr(not(test), expect(dead_code, reason = "only the table in the docs shows it"))]
    pub(crate) summary: &'static str,
    handler: MethodRouter<Arc<Port>>,
    body_bytes_max: usize,
    time_max: Option<Duration>,
}

#[rustfmt::skip]
pub(crate) fn routes() -> Vec<Route> {
    use Access::{Anyone, Operator};
    vec![
        get("/healthz", Anyone, monitoring::healthz, "Say that the process is alive"),
        get("/readyz", Anyone, monitoring::readyz, "Say whether the node is ready, or why not"),
        get("/metrics", Anyone, monitoring::metrics, "Show the node's metrics"),
        get("/status", Anyone, monitoring::status, "Show the node's status, in figures"),
        get("/needs", Operator, operations::needs, "List the names and needs of the district's candidates who have any"),
        post("/attempts/unlock", Operator, operations::unlock, "Allow a candidate one change of device within ten minutes"),
        post("/attempts/extend", Operator, operations::extend, "Give candidates more time during their sitting")
            .body_bytes_max(LIST_BYTES_MAX).time_max(Some(WRITING_TIME_MAX)),
        post("/attempts/reopen", Operator, operations::reopen, "Open a candidate's submitted attempt again")
            .body_bytes_max(REASON_BYTES_MAX),
        post("/answers", Operator, operations::import_answers, "Import a device's answers file, until a week after its token expired")
            .body_bytes_max(FILE_BYTES_MAX).time_max(Some(WRITING_TIME_MAX)),
        post("/papers/{paper}/unlock", Operator, operations::open_paper, "Open a paper here with enough officers' shares, unless it is withdrawn")
            .body_bytes_max(LIST_BYTES_MAX),
        post("/sittings/code", Operator, operations::enter_code, "Follow a telephone code that the centre made for this district")
            .time_max(Some(WRITING_TIME_MAX)),
        post("/clock/confirm", Operator, operations::confirm_clock, "Confirm the machine's clock while the node does not know the time"),
        // No timeout here: the handler streams the body, and enforces its own size limit and idle timeout.
        post("/feed", Operator, import_bundle::import, "Import a bundle that the centre signed and encrypted to this node; an older one undoes nothing")
            .time_max(None),
        get("/exports", Operator, exports::list, "List the names and lengths of the node's logs"),
        get("/exports/{log}", Operator, exports::file, "Export a log, sealed: only the cluster opens it"),
        post("/renewal/request", Operator, renew::request, "Make a request for new certificates, without their keys"),
        post("/renewal/take", Operator, renew::take, "Take new certificates, if a CA that the node trusts issued them")
            .body_bytes_max(CARRIED_BYTES_MAX),
        post("/move", Operator, move_node::move_node, "Change this node's addresses at the centre, unless they are another machine's")
            .body_bytes_max(LIST_BYTES_MAX).time_max(Some(REMOTE_TIME_MAX)),
        get("/care", Operator, diagnostics::show, "Show how this node looks from the district's others, and what blocks a restart")
            .time_max(Some(REMOTE_TIME_MAX)),
        post("/drill", Operator, diagnostics::drill, "Hold a drill for ten minutes, cut off from the centre, while nobody sits and no sitting opens within the hour")
            .body_bytes_max(LIST_BYTES_MAX).time_max(Some(REMOTE_TIME_MAX)),
        post("/drill/outcome", Operator, diagnostics::drill_outcome, "Keep how a drill ended, and tell the centre")
            .body_bytes_max(LIST_BYTES_MAX),
    ]
}

/// Builds the operator port's router. `own` is the address that the port listens on.
pub(super) fn router(own: SocketAddr, port: Arc<Port>) -> Router {
    let mut router = Router::new();
    for route in routes() {
        let mut handler = route.handler.layer(DefaultBodyLimit::max(route.body_bytes_max));
        if let Some(limit) = route.time_max {
            handler = handler.layer(TimeoutLayer::with_status_code(
                StatusCode::SERVICE_UNAVAILABLE,
                limit,
            ));
        }
        let handler = match route.access {
            Access::Anyone => handler,
            Access::Operator => handler.layer(from_fn_with_state(own, auth::require_operator)),
        };
        router = router.route(route.path, handler);
    }
    router
        .layer(GlobalConcurrencyLimitLayer::new(REQUESTS_MAX))
        .layer(from_fn(daemon::drain::drain_request_body))
        .with_state(port)
}

fn get<T: 'static>(
    path: &'static str,
    access: Access,
    handler: impl Handler<T, Arc<Port>>,
    summary: &'static str,
) -> Route {
    Route {
        method: Method::GET,
        path,
        access,
        summary,
        handler: on(MethodFilter::GET, handler),
        body_bytes_max: BODY_BYTES_MAX,
        time_max: Some(TIME_MAX),
    }
}

fn post<T: 'static>(
    path: &'static str,
    access: Access,
    handler: impl Handler<T, Arc<Port>>,
    summary: &'static str,
) -> Route {
    Route {
        method: Method::POST,
        handler: on(MethodFilter::POST, handler.clone()),
        ..get(path, access, handler, summary)
    }
}

impl Route {
    fn body_bytes_max(self, body_bytes_max: usize) -> Self {
        Self {
            body_bytes_max,
            ..self
        }
    }

    fn time_max(self, time_max: Option<Duration>) -> Self {
        Self { time_max, ..self }
    }
}

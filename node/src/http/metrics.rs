//! The HTTP metrics for `/metrics`: the number, status and latency of requests by route, and gauges for connections.

use axum::{
    extract::{MatchedPath, Request},
    http::StatusCode,
    middleware::Next,
    response::Response,
};
use daemon::metrics::{Counter, Family, Gauge, Histogram, HistogramFamily, LATENCY_SECONDS};

/// The route that saves responses. Its metrics are looked up once in advance, because it is the hot path.
pub const SAVE_ROUTE: &str = "/api/v1/attempt/responses";

type Route = [(&'static str, String); 1];
type RouteAndStatus = [(&'static str, String); 2];

/// The metrics of the candidates' ports, for requests and for connections.
#[derive(Debug, Clone)]
pub struct HttpMetrics {
    requests: Family<RouteAndStatus, Counter>,
    seconds: HistogramFamily<Route>,
    saved: Counter,
    save_seconds: Histogram,
    parked: Gauge,
    handshakes: Gauge,
    pub(super) stalled: Gauge,
    pub(super) dropped: Counter,
}

/// Decrements a gauge when dropped.
#[derive(Debug)]
pub(super) struct GaugeGuard<'a>(&'a Gauge);

impl Drop for GaugeGuard<'_> {
    fn drop(&mut self) {
        self.0.dec();
    }
}

impl HttpMetrics {
    pub fn new(metrics: &daemon::Metrics) -> Self {
        let requests: Family<RouteAndStatus, Counter> =
            metrics.counters("http_requests", "Requests by route and status");
        let seconds: HistogramFamily<Route> = metrics.histograms(
            "http_seconds",
            "Time to the answer's head, by route",
            &LATENCY_SECONDS,
        );
        Self {
            saved: requests.get_or_create_owned(&labels(SAVE_ROUTE, StatusCode::OK)),
            save_seconds: seconds.get_or_create_owned(&[("route", SAVE_ROUTE.to_owned())]),
            requests,
            seconds,
            parked: metrics.gauge(
                "http_connections_resting",
                "Connections that rest between two requests",
            ),
            handshakes: metrics.gauge("http_handshakes", "TLS handshakes that are under way"),
            stalled: metrics.gauge(
                "http_connections_stalled",
                "Connections whose handshake or body has lasted longer than 3 s",
            ),
            dropped: metrics.counter(
                "http_connections_dropped",
                "Slow or idle connections that were closed to make room",
            ),
        }
    }

    /// Counts a parked connection, which is idle between two requests, until the guard is dropped.
    pub(super) fn parked(&self) -> GaugeGuard<'_> {
        self.parked.inc();
        GaugeGuard(&self.parked)
    }

    /// Counts a TLS handshake until the guard is dropped.
    pub(super) fn handshake(&self) -> GaugeGuard<'_> {
        self.handshakes.inc();
        GaugeGuard(&self.handshakes)
    }

    pub(super) fn save(&self, status: StatusCode, seconds: f64) {
        self.save_seconds.observe(seconds);
        if status == StatusCode::OK {
            self.saved.inc();
        } else {
            self.requests.get_or_create(&labels(SAVE_ROUTE, status)).inc();
        }
    }

    /// Counts and times a request other than a save. The label is the router's path pattern, so the number of labels is
    /// bounded.
    pub(super) fn routed(&self, route: Option<&MatchedPath>, status: StatusCode, seconds: f64) {
        let route = route.map_or("other", MatchedPath::as_str);
        self.seconds
            .get_or_create(&[("route", route.to_owned())])
            .observe(seconds);
        self.requests.get_or_create(&labels(route, status)).inc();
    }
}

fn labels(route: &str, status: StatusCode) -> RouteAndStatus {
    [
        ("route", route.to_owned()),
        ("status", status.as_u16().to_string()),
    ]
}

/// Middleware that stores the matched route in the response's extensions, for the metrics, which are recorded outside
/// the router.
pub(super) async fn note_route(matched: Option<MatchedPath>, request: Request, next: Next) -> Response {
    let mut response = next.run(request).await;
    if let Some(matched) = matched {
        response.extensions_mut().insert(matched);
    }
    response
}

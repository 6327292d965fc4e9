//! The portal's metrics for operators. No label identifies a candidate.

use daemon::{
    Metrics,
    metrics::{Counter, Family, Gauge, HistogramFamily, LATENCY_SECONDS},
};

type Label = [(&'static str, &'static str); 1];

/// A family of counters with the label `outcome`.
pub(crate) struct Outcomes(Family<Label, Counter>);

pub(crate) struct PortalMetrics {
    pub(crate) registry: Metrics,
    pub(crate) requests: Family<[(&'static str, String); 2], Counter>,
    pub(crate) seconds: HistogramFamily<Label>,
    pub(crate) sign_ins: Outcomes,
    pub(crate) certificate_checks: Outcomes,
    pub(crate) objections: Outcomes,
    pub(crate) storage_errors: Counter,
    pub(crate) connections: Gauge,
    pub(crate) shed: Counter,
    pub(crate) disk_free_bytes: Gauge,
    pub(crate) disk_full: Gauge,
    pub(crate) files_damaged: Gauge,
    pub(crate) live_publication: Family<[(&'static str, String); 1], Gauge>,
    pub(crate) centre_seen: Gauge,
}

impl Outcomes {
    pub(crate) fn count(&self, outcome: &'static str) {
        self.0.get_or_create(&[("outcome", outcome)]).inc();
    }
}

impl PortalMetrics {
    pub(crate) fn new() -> Self {
        let all = Metrics::new("pariksha_portal");
        Self {
            requests: all.counters("http_requests", "Requests by route and status"),
            seconds: all.histograms(
                "http_seconds",
                "Time to the reply's head, by route",
                &LATENCY_SECONDS,
            ),
            sign_ins: Outcomes(all.counters(
                "sign_ins",
                "Sign-ins that opened a record, were refused, or lacked a stamp",
            )),
            certificate_checks: Outcomes(all.counters(
                "certificate_checks",
                "Checks of certificates, by the same outcomes",
            )),
            objections: Outcomes(all.counters(
                "objections",
                "Acknowledged requests that stored or withdrew an objection",
            )),
            storage_errors: all.counter(
                "storage_errors",
                "Requests that met a full or failed disk, or a damaged file",
            ),
            connections: all.gauge("connections", "Open connections that are served"),
            shed: all.counter(
                "shed",
                "Requests and connections that were turned away because of overload",
            ),
            disk_free_bytes: all.gauge("disk_free_bytes", "Free room for the data directory"),
            disk_full: all.gauge(
                "disk_full",
                "1 while objections or their evidence are refused for lack of room",
            ),
            files_damaged: all.gauge("files_damaged", "Signed files that the centre must send again"),
            live_publication: all.gauges(
                "live_publication",
                "The number of each exam's newest live publication, or 0",
            ),
            centre_seen: all.gauge(
                "centre_seen_timestamp_seconds",
                "When the centre last called, or 0",
            ),
            registry: all,
        }
    }
}

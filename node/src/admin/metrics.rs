//! The node's gauges. They are sampled only when `/metrics` is scraped, so no background task is needed.

use daemon::{Metrics, metrics::Gauge};

use crate::service::Deps;

/// The registered gauges, in the order of [`readings`].
pub(super) struct Gauges(Vec<Gauge>);

impl Gauges {
    pub(super) fn register(metrics: &Metrics, deps: &Deps) -> Self {
        let register = |(name, _, help)| metrics.gauge(name, help);
        Self(readings(deps).map(register).into())
    }

    pub(super) fn set(&self, deps: &Deps) {
        for (gauge, (_, value, _)) in self.0.iter().zip(readings(deps)) {
            gauge.set(value);
        }
    }
}

/// Returns each gauge's name, current value and help text.
#[rustfmt::skip]
fn readings(deps: &Deps) -> [(&'static str, i64, &'static str); 18] {
    let wan = *deps.ship.status().borrow();
    let counts = deps.attempts.table().counts();
    let catalogue = deps.feed.catalogue();
    let log = deps.attempts.log();
    let space = log.disk().space();
    let live_peers = *log.live_peers().borrow();
    [
        ("wan_connected", wan.connected.into(), "1 while the centre answers, 0 while the WAN is cut"),
        ("lag_milliseconds", value(wan.lag_ms), "Age of the oldest record that the centre does not hold"),
        ("backlog_bytes", wan.backlog.map_or(0, |backlog| value(backlog.bytes)),
            "Bytes of frames that wait for a line that is up and does not keep up"),
        ("log_head", value(deps.on_disk.own.reader.head().sequence.0), "Last sequence of this node's log"),
        ("log_delivered", value(wan.delivered.sequence.0),
            "Last sequence of this node's log that the centre holds"),
        ("peers_confirming", value(live_peers), "Peers that confirm copies; 0 means one disk only"),
        ("clock_error_milliseconds", deps.time.error_ms().into(), "How far district time may be off"),
        ("clocks_doubted", value(deps.time.doubts().len()),
            "Coordinators and peers whose clocks contradict district time"),
        ("feed_revision", value(catalogue.revision.0), "How far the feed was followed"),
        ("candidates_known", value(catalogue.people_count()), "Candidates on the exams' lists"),
        ("candidates_signed_in", counts.signed_in.into(), "Candidates that signed in at this node"),
        ("attempts_open", counts.open.into(), "Attempts that are open"),
        ("attempts_submitted", counts.submitted.into(), "Attempts that were submitted"),
        ("answers_acknowledged", value(counts.acknowledged), "Answers acknowledged from this node's log"),
        ("disk_free_bytes", value(space.free_bytes), "Free bytes below the data directory"),
        ("disk_ballast_bytes", value(space.ballast), "Bytes of ballast that can still be given back"),
        ("disk_full", log.disk().too_full().is_some().into(),
            "1 while new answers are refused for want of room"),
        ("certificate_days", deps.renewal.status().used.days_left(deps.time.now()),
            "Days until the first of this node's certificates ends; they are renewed at a third of their time"),
    ]
}

fn value(count: impl TryInto<i64>) -> i64 {
    count.try_into().unwrap_or(i64::MAX)
}

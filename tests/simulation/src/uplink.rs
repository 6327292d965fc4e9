//! A node's link to the centre, as far as it knows.

use std::collections::BTreeSet;

use protocol::ids::LogId;

/// The link to the centre.
#[derive(Default)]
pub struct Uplink {
    /// To which coordinator, and the connection's number.
    pub(super) linked: Option<(usize, u64)>,
    pub(super) connections: u64,
    /// Since when an answer has been awaited.
    pub(super) asked_ms: Option<u64>,
    pub(super) reported_ms: u64,
    /// The logs whose watermarks the centre has reported on this connection.
    pub(super) known_logs: BTreeSet<LogId>,
}

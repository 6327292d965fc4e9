//! How this node's certificates stand, and what district IT is told of it.

use protocol::{
    time::Instant,
    wire::renewal::{CertificatesInUse, URGENT_DAYS},
};

/// How they stand.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RenewalStatus {
    /// Those in use.
    pub used: CertificatesInUse,
    /// Why the last renewal that was due did not come about.
    pub trouble: Option<String>,
}

impl RenewalStatus {
    /// What somebody must do, where one ends soon.
    pub fn alarm(&self, now: Instant) -> Option<String> {
        let remedy = "Give it a line to the main server, or carry a file there: pariksha-node renew request";
        Some(format!("this exam server: {}", self.used.alarm(now, remedy)?))
    }

    /// The same, where the end is so near that the node is not ready.
    pub fn urgent(&self, now: Instant) -> Option<String> {
        self.alarm(now)
            .filter(|_| self.used.days_left(now) <= URGENT_DAYS)
    }
}

//! The status of this node's certificates, and the alarms that district IT sees.

use protocol::{
    time::Instant,
    wire::renewal::{CertificatesInUse, URGENT_DAYS},
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RenewalStatus {
    /// The expiry times and issuers of the certificates in use.
    pub used: CertificatesInUse,
    /// Why the last renewal that was due failed, if it did.
    pub trouble: Option<String>,
}

impl RenewalStatus {
    /// Returns an alarm with advice if a certificate expires soon.
    pub fn alarm(&self, now: Instant) -> Option<String> {
        let remedy = "Give it a line to the main server, or carry a file there: pariksha-node renew request";
        Some(format!("this exam server: {}", self.used.alarm(now, remedy)?))
    }

    /// Returns the alarm only if the expiry is so near that the node counts as not ready.
    pub fn urgent(&self, now: Instant) -> Option<String> {
        self.alarm(now)
            .filter(|_| self.used.days_left(now) <= URGENT_DAYS)
    }
}

//! Renewal of a certificate that is expiring or has expired. Like a newcomer, the member connects without a
//! certificate, because an expired one would fail the handshake. Each signing request proves possession of the key, and
//! the new certificate is valid only for that key, so replaying a request gains nothing.

use numbered::numbered;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{hash::Hash, time::Instant};

/// A certificate with at most this many days left raises an alarm, because it should have been renewed long before.
pub const ALARM_DAYS: i64 = 60;

/// With at most this many days left, the alarm is urgent.
pub const URGENT_DAYS: i64 = 14;

/// The certificates that a machine uses.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CertificatesInUse {
    /// When the certificate for links between machines expires.
    pub link_ends: Instant,
    /// When the HTTPS certificate expires.
    pub https_ends: Instant,
    /// The fingerprint of the CA that issued the link certificate.
    pub link_issuer: Hash,
    /// The fingerprint of the CA that issued the HTTPS certificate. Null if an outside CA issued it.
    pub https_issuer: Option<Hash>,
}

impl CertificatesInUse {
    /// Returns the whole days until the first of the two certificates expires. Negative once it has expired.
    pub fn days_left(&self, now: Instant) -> i64 {
        days_until(self.link_ends.min(self.https_ends), now)
    }

    /// Returns the alarm message if a certificate expires within [`ALARM_DAYS`]. `remedy` is the advice to append if
    /// the link certificate is not being renewed.
    pub fn alarm(&self, now: Instant, remedy: &str) -> Option<String> {
        let ends = match self.days_left(now) {
            ..0 => "HAS ENDED".to_owned(),
            days @ 0..=URGENT_DAYS => format!("ends in {days} days: ACT TODAY"),
            days if days <= ALARM_DAYS => format!("ends in {days} days"),
            _ => return None,
        };
        Some(if days_until(self.link_ends, now) <= ALARM_DAYS {
            format!("its certificate was not renewed and {ends}. {remedy}")
        } else if self.https_issuer.is_none() {
            format!(
                "its HTTPS certificate {ends}. Others issued it: put a new one into identity/https.crt, and restart the program"
            )
        } else {
            format!(
                "its HTTPS certificate {ends}. The new one is used when nobody sits and no sitting is near, in the last {URGENT_DAYS} days when nobody sits: leave the machine on"
            )
        })
    }
}

/// Returns the whole days from `now` until `then`, rounded down. Negative once `then` has passed.
pub fn days_until(then: Instant, now: Instant) -> i64 {
    then.since_ms(now).div_euclid(24 * 3_600_000)
}

/// A certificate to renew, with proof that the requester has its key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeldCertificate {
    /// The certificate in PEM, as the cluster's CA issued it. In a chain, it is the first certificate.
    pub certificate: String,
    /// A certificate signing request for the same key, PEM.
    pub signing_request: String,
}

/// The size limit for a renewal request or response that is carried offline as a file. The file contains the message as
/// JSON.
pub const CARRIED_BYTES_MAX: usize = 64 * 1024;

/// A member's certificates, with proofs that it has their keys.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(with = "serde_json::Map<String, serde_json::Value>")]
pub struct RenewalRequest {
    /// The certificate for links between machines.
    pub link: HeldCertificate,
    /// The member's HTTPS certificate, if it is to be renewed too.
    pub https: Option<HeldCertificate>,
}

/// The response to a [`RenewalRequest`].
///
/// Part of the wire protocol: any release may add variants.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum RenewalAnswer {
    /// The new certificates.
    Renewed(Renewed) = 0,
    /// The request was refused. The text explains why, and what to do.
    Refused(String) = 1,
}

/// New certificates for the same names and keys, PEM.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Renewed {
    /// The new certificate for links between machines.
    pub link_certificate: String,
    /// The new HTTPS certificate. Null if the request had none that the cluster's CA issued.
    pub https_certificate: Option<String>,
    /// The cluster CA's certificate.
    pub ca_certificate: String,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_end_is_told_at_sixty_days_and_urgently_at_fourteen_with_its_own_remedy() {
        let warning = |link_days: i64, https_days: i64, https_issuer| {
            let used = CertificatesInUse {
                link_ends: Instant(link_days * 86_400_000),
                https_ends: Instant(https_days * 86_400_000),
                link_issuer: Hash::ZERO,
                https_issuer,
            };
            used.alarm(Instant(0), "Give it a line").unwrap_or_default()
        };
        assert_eq!(warning(61, 61, None), "");
        assert!(warning(60, 60, None).ends_with("ends in 60 days. Give it a line"));
        assert!(warning(14, 300, None).ends_with("ends in 14 days: ACT TODAY. Give it a line"));
        assert!(warning(-1, -1, None).contains("HAS ENDED"));
        assert!(warning(300, 30, None).contains("30 days. Others issued it"));
        assert!(warning(300, 30, Some(Hash::ZERO)).contains("when nobody sits"));
    }
}

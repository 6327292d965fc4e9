//! A new certificate in the place of one that ends, or has ended. A member asks without showing a certificate, as a newcomer does: an
//! expired one would not get through the handshake. Each signing request proves the possession of the key, and what comes back is good
//! for that key alone: whoever repeats what another sent gains nothing.

use numbered::numbered;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{hash::Hash, time::Instant};

/// With so many days left, the end of a certificate is an alarm: it should have been renewed long before.
pub const ALARM_DAYS: i64 = 60;

/// With so many it is urgent.
pub const URGENT_DAYS: i64 = 14;

/// The certificates that a machine uses.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CertificatesInUse {
    /// When the link's ends.
    pub link_ends: Instant,
    /// When that for HTTPS ends.
    pub https_ends: Instant,
    /// The fingerprint of the CA that issued the link's.
    pub link_issuer: Hash,
    /// The same for HTTPS; none where others issued it.
    pub https_issuer: Option<Hash>,
}

impl CertificatesInUse {
    /// Whole days until the first of them ends; negative once it has.
    pub fn days_left(&self, now: Instant) -> i64 {
        days_until(self.link_ends.min(self.https_ends), now)
    }

    /// What a person must be told when one ends soon. `remedy` is that for a machine that does not renew.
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

/// Whole days until then; negative once it has passed.
pub fn days_until(then: Instant, now: Instant) -> i64 {
    then.since_ms(now).div_euclid(24 * 3_600_000)
}

/// A certificate, and the proof that its key is the asker's.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeldCertificate {
    /// As the cluster's CA issued it, PEM; of a chain the first counts.
    pub certificate: String,
    /// A certificate signing request for the same key, PEM.
    pub signing_request: String,
}

/// A request or its answer as a file that somebody carries is smaller than this. The file is the message as JSON.
pub const CARRIED_BYTES_MAX: usize = 64 * 1024;

/// A member's certificates, with proofs that it has their keys.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(with = "serde_json::Map<String, serde_json::Value>")]
pub struct RenewalRequest {
    /// For the link.
    pub link: HeldCertificate,
    /// The certificate of its HTTPS listener, if that is to be renewed too.
    pub https: Option<HeldCertificate>,
}

/// What it gets.
///
/// Part of the wire protocol: any release may add variants.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum RenewalAnswer {
    /// The new certificates.
    Renewed(Renewed) = 0,
    /// Not so; why, and what to do.
    Refused(String) = 1,
}

/// New certificates for the same names and keys, PEM.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Renewed {
    /// For the link.
    pub link_certificate: String,
    /// For HTTPS; none where the cluster's CA did not issue what was shown.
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

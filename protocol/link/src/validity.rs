//! The validity periods of certificates, and when to renew them.
//!
//! Used by the CA when it issues, and by the code that renews an identity. It is pure: the time is passed as an
//! argument.

use std::time::{Duration, SystemTime};

const DAY: Duration = Duration::from_hours(24);

/// The lifetime of a member's certificate. It is renewed after a third of its 400 days, so it does not expire even if a
/// site has no WAN for a whole season of exams.
pub const LEAF_VALIDITY: Duration = Duration::from_secs(400 * DAY.as_secs());

/// The lifetime of a CA certificate: ten years. Members pin the CA and ignore its expiry, but browsers do not.
pub const CA_VALIDITY: Duration = Duration::from_secs(3650 * DAY.as_secs());

/// Certificates are backdated by 30 days, so that a machine whose clock is behind by less than that can still connect,
/// and then learn the time over the link.
pub const CLOCK_BEHIND_ALLOWED: Duration = Duration::from_secs(30 * DAY.as_secs());

/// A certificate's validity period, in whole seconds, with both ends included.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Validity {
    pub not_before: SystemTime,
    pub not_after: SystemTime,
}

// === impl Validity ===

impl Validity {
    /// Returns the validity period for a member or HTTPS certificate issued at `now`.
    pub fn leaf(now: SystemTime) -> Self {
        Self::lasting(now, LEAF_VALIDITY)
    }

    /// Returns the validity period for a CA created at `now`.
    pub fn authority(now: SystemTime) -> Self {
        Self::lasting(now, CA_VALIDITY)
    }

    /// Returns a period that ends `time_to_live` after `now`, backdated by [`CLOCK_BEHIND_ALLOWED`].
    pub fn lasting(now: SystemTime, time_to_live: Duration) -> Self {
        Self {
            not_before: now - CLOCK_BEHIND_ALLOWED,
            not_after: now + time_to_live,
        }
    }

    pub fn contains(self, now: SystemTime) -> bool {
        self.not_before <= now && now <= self.not_after
    }

    /// Returns whether a third of the certificate's lifetime has passed, not counting the backdated part.
    pub fn needs_renewal(self, now: SystemTime) -> bool {
        let issued = self.not_before + CLOCK_BEHIND_ALLOWED;
        let given = self.not_after.duration_since(issued).unwrap_or_default();
        now >= issued + given / 3
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leaf_is_renewed_at_a_third_and_outlives_a_season() {
        let now = SystemTime::UNIX_EPOCH + 20_000 * DAY;
        let leaf = Validity::leaf(now);
        assert!(leaf.contains(now - 29 * DAY));
        assert!(leaf.contains(now + 399 * DAY));
        assert!(!leaf.contains(now + 401 * DAY));
        assert!(!leaf.needs_renewal(now + 133 * DAY));
        assert!(leaf.needs_renewal(now + 134 * DAY));
    }
}

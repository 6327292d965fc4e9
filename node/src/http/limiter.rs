//! Token-bucket rate limits for each kind of request, by address, candidate or session. A bucket allows a burst of one
//! minute's quota, and refills evenly. The handlers check them before doing the request's work.

use std::{
    hash::Hash,
    net::{IpAddr, Ipv6Addr},
    num::NonZeroU32,
    sync::atomic::{AtomicU32, Ordering},
    time::Duration,
};

use daemon::Tasks;
use governor::{
    DefaultKeyedRateLimiter, Quota, RateLimiter,
    clock::{Clock as _, DefaultClock},
};
use protocol::{
    ids::{CandidateId, DeviceTag},
    token::Claims,
};
use serde::{Deserialize, Serialize};

const TIDY_EVERY: Duration = Duration::from_mins(1);

/// The number of buckets of one kind at which idle buckets are evicted early. If that frees too few, the request that
/// triggered the eviction is refused.
///
/// Known gap: this is no hard bound. The buckets are counted only once in `COUNTED_EVERY` requests, and the requests in
/// between still add buckets.
const BUCKETS_MAX: usize = 200_000;

/// The number of requests between two counts of the buckets.
const COUNTED_EVERY: u32 = 64;

/// The `[http.rates]` part of the configuration, in requests per minute. Zero is treated as one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// Sign-ins from one address. Wrong codes have a separate bucket of the same size, so that nobody can lock out a
    /// hall whose address they share. All halls of a site may be behind one address, so the default lets the largest
    /// district sign in within a minute, with one in four trying twice.
    ///
    /// This limit is not against guessing, since an access code has 80 random bits. It keeps one address from using up
    /// a core, at about 0.1 ms for each sign-in.
    pub sign_in_per_address: u32,
    /// Wrong codes for one candidate number, whether or not that candidate exists. The right code is accepted
    /// regardless. The same limit applies to how many of a candidate's successful sign-ins are logged.
    pub sign_in_per_candidate: u32,
    /// Attempt starts per session, which is one candidate on one device.
    pub start: u32,
    /// Submissions per session.
    pub submit: u32,
    /// Saves per session.
    pub save: u32,
    /// Other requests per session, such as reads and heartbeats.
    pub read: u32,
    /// Receipt checks from one address.
    pub check_per_address: u32,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            sign_in_per_address: 15_000,
            sign_in_per_candidate: 10,
            start: 10,
            submit: 10,
            save: 600,
            read: 300,
            check_per_address: 120,
        }
    }
}

/// The error when a rate limit is exceeded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("too many requests of this kind; wait a little and send it again")]
pub struct TooMany {
    /// How long until a retry can succeed.
    pub wait: Duration,
}

type Session = (CandidateId, DeviceTag);

/// The token buckets that rate-limit candidates' requests.
pub struct Limiter {
    sign_in_addresses: Buckets<IpAddr>,
    wrong_code_addresses: Buckets<IpAddr>,
    wrong_code_numbers: Buckets<CandidateId>,
    noted_sign_ins: Buckets<CandidateId>,
    starts: Buckets<Session>,
    submits: Buckets<Session>,
    saves: Buckets<Session>,
    reads: Buckets<Session>,
    checks: Buckets<IpAddr>,
}

struct Buckets<K: Hash + Eq + Clone> {
    limiter: DefaultKeyedRateLimiter<K>,
    /// The number of requests so far, which decides when the buckets are counted.
    taken: AtomicU32,
}

impl<K: Hash + Eq + Clone> Buckets<K> {
    fn new(per_minute: u32) -> Self {
        let per_minute = NonZeroU32::new(per_minute).unwrap_or(NonZeroU32::MIN);
        Self {
            limiter: RateLimiter::keyed(Quota::per_minute(per_minute)),
            taken: AtomicU32::new(0),
        }
    }

    fn take(&self, key: &K) -> Result<(), TooMany> {
        // Counting takes every lock of the map, so it is done only on every `COUNTED_EVERY`th request. The map can
        // therefore exceed `BUCKETS_MAX`.
        let is_counted = self
            .taken
            .fetch_add(1, Ordering::Relaxed)
            .is_multiple_of(COUNTED_EVERY);
        if is_counted && self.limiter.len() >= BUCKETS_MAX {
            self.limiter.retain_recent();
            if self.limiter.len() >= BUCKETS_MAX {
                return Err(TooMany { wait: TIDY_EVERY });
            }
        }
        self.limiter.check_key(key).map_err(|not_until| TooMany {
            wait: not_until.wait_time_from(DefaultClock::default().now()),
        })
    }
}

impl Limiter {
    /// Creates a limiter whose buckets are all full.
    pub fn new(settings: &Settings) -> Self {
        Self {
            sign_in_addresses: Buckets::new(settings.sign_in_per_address),
            wrong_code_addresses: Buckets::new(settings.sign_in_per_address),
            wrong_code_numbers: Buckets::new(settings.sign_in_per_candidate),
            noted_sign_ins: Buckets::new(settings.sign_in_per_candidate),
            starts: Buckets::new(settings.start),
            submits: Buckets::new(settings.submit),
            saves: Buckets::new(settings.save),
            reads: Buckets::new(settings.read),
            checks: Buckets::new(settings.check_per_address),
        }
    }

    /// Counts a sign-in with the right code against the address's limit.
    pub fn sign_in_from(&self, address: IpAddr) -> Result<(), TooMany> {
        self.sign_in_addresses.take(&rate_limit_address(address))
    }

    /// Counts a wrong code against the limits of the address and of the candidate number, which need not exist.
    pub fn wrong_code(&self, address: IpAddr, number: CandidateId) -> Result<(), TooMany> {
        self.wrong_code_addresses.take(&rate_limit_address(address))?;
        self.wrong_code_numbers.take(&number)
    }

    /// Counts a successful sign-in, and returns whether it is within the candidate's limit of logged sign-ins.
    pub fn is_sign_in_noted(&self, candidate: CandidateId) -> bool {
        self.noted_sign_ins.take(&candidate).is_ok()
    }

    /// Counts a start of an attempt against the session's limit.
    pub fn start(&self, claims: &Claims) -> Result<(), TooMany> {
        self.starts.take(&session(claims))
    }

    /// Counts a submission against the session's limit.
    pub fn submit(&self, claims: &Claims) -> Result<(), TooMany> {
        self.submits.take(&session(claims))
    }

    /// Counts a save of responses against the session's limit.
    pub fn save(&self, claims: &Claims) -> Result<(), TooMany> {
        self.saves.take(&session(claims))
    }

    /// Counts a read, heartbeat or similar request against the session's limit.
    pub fn read(&self, claims: &Claims) -> Result<(), TooMany> {
        self.reads.take(&session(claims))
    }

    /// Counts a receipt check, which needs no sign-in, against the address's limit.
    pub fn check_from(&self, address: IpAddr) -> Result<(), TooMany> {
        self.checks.take(&rate_limit_address(address))
    }

    fn evict_idle(&self) {
        for addresses in [&self.sign_in_addresses, &self.wrong_code_addresses, &self.checks] {
            addresses.limiter.retain_recent();
        }
        for numbers in [&self.wrong_code_numbers, &self.noted_sign_ins] {
            numbers.limiter.retain_recent();
        }
        for sessions in [&self.starts, &self.submits, &self.saves, &self.reads] {
            sessions.limiter.retain_recent();
        }
    }

    /// Starts the task that periodically evicts idle buckets.
    pub fn start_eviction(self: std::sync::Arc<Self>, tasks: &Tasks) {
        let shutdown = tasks.shutdown_token();
        tasks.spawn("limits-tidy", async move {
            while tokio::time::timeout(TIDY_EVERY, shutdown.cancelled())
                .await
                .is_err()
            {
                self.evict_idle();
            }
        });
    }
}

fn session(claims: &Claims) -> Session {
    (claims.candidate, claims.device)
}

/// Returns the address to rate-limit by: an IPv4 address itself, or the /64 of an IPv6 address, because one subscriber
/// has a whole /64.
pub(super) fn rate_limit_address(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V4(address) => IpAddr::V4(address),
        IpAddr::V6(address) => {
            let bits = address.to_bits() & !u128::from(u64::MAX);
            IpAddr::V6(Ipv6Addr::from_bits(bits))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_request_after_the_last_is_told_how_long_to_wait() {
        let limiter = Limiter::new(&Settings {
            sign_in_per_candidate: 3,
            ..Settings::default()
        });
        let address = IpAddr::from([10, 0, 0, 1]);
        let wrong_code = |number| limiter.wrong_code(address, CandidateId(number));
        for _ in 0..3 {
            assert_eq!(wrong_code(1), Ok(()));
        }
        let refused = wrong_code(1).unwrap_err();
        assert!(refused.wait <= Duration::from_secs(20), "{refused:?}");
        assert!(refused.wait > Duration::from_secs(15), "{refused:?}");
        assert_eq!(wrong_code(2), Ok(()), "others are not touched");
    }

    #[test]
    fn addresses_of_one_ipv6_network_share_a_bucket() {
        let one: IpAddr = "2001:db8::1".parse().unwrap();
        let other: IpAddr = "2001:db8::ffff:2".parse().unwrap();
        assert_eq!(rate_limit_address(one), rate_limit_address(other));
        let mapped: IpAddr = "::ffff:10.0.0.1".parse().unwrap();
        assert_eq!(rate_limit_address(mapped), IpAddr::from([10, 0, 0, 1]));
    }
}

//! Each coordinator's in-memory rate limiters, for tries at secrets and for the audit entries that callers cause.

use std::{
    collections::HashMap,
    net::{IpAddr, Ipv6Addr},
    sync::{Arc, Mutex, PoisonError},
};

use daemon::rate_limiter::RateLimiter;
use ops_api::{Operation, access::accounts::SignIn};
use state::access::{Guessed, TRIES_BY_PLACE, TRIES_BY_STRANGERS, Try, WINDOW_MINUTES};
use tokio::sync::Semaphore;

use crate::Caller;

/// The maximum number of failed tries from one address within the window, over all accounts. It leaves room for the
/// typing errors of an office that shares an address.
const TRIES_BY_ADDRESS: usize = 50;

/// How often within the window an account's correct password may be sent without its authenticator code. Each such try
/// is audited.
const PASSWORDS_WITHOUT_CODE: usize = 10;

/// The maximum number of audited refusals per caller and operation within the window, so that typing errors do not
/// crowd out other entries. All anonymous callers count as one.
const REFUSALS_BY_CALLER: usize = 10;

/// The maximum number of concurrent password hashes. Each takes a core and 19 MiB, and candidates' answers must keep
/// arriving meanwhile.
const HASHES_AT_ONCE: usize = 2;

pub(crate) struct Limits {
    /// Tries from unfamiliar networks, by account and kind of secret. Kept apart from `addresses`, so that a flood of
    /// addresses cannot evict these counts.
    strangers: RateLimiter<(u64, Guessed)>,
    addresses: RateLimiter<IpAddr>,
    /// Tries by account number and `Try::place`, the hash of the caller's network and the name.
    places: RateLimiter<(u64, u64)>,
    without_code: RateLimiter<u64>,
    /// Reads of personal data that were audited within the window, keyed by a hash of the reader and what was read.
    pub(super) readings: RateLimiter<blake3::Hash>,
    /// The numbers of the owners' tokens whose use was recorded within the window.
    pub(crate) token_uses: RateLimiter<u64>,
    refusals: RateLimiter<(String, &'static str)>,
    refusals_left_out: Mutex<HashMap<(String, &'static str), u64>>,
    /// For each account, the last TOTP step that this coordinator accepted while there was no Raft majority. The
    /// replicated state records the steps of all other sign-ins.
    totp_steps: Mutex<HashMap<u64, u64>>,
    pub(super) hashing: Arc<Semaphore>,
}

impl Default for Limits {
    fn default() -> Self {
        let window_ms = u64::from(WINDOW_MINUTES) * 60_000;
        Self {
            strangers: RateLimiter::new(window_ms),
            addresses: RateLimiter::new(window_ms),
            places: RateLimiter::new(window_ms),
            without_code: RateLimiter::new(window_ms),
            readings: RateLimiter::new(window_ms),
            token_uses: RateLimiter::new(window_ms),
            refusals: RateLimiter::new(window_ms),
            refusals_left_out: Mutex::default(),
            totp_steps: Mutex::default(),
            hashing: Arc::new(Semaphore::new(HASHES_AT_ONCE)),
        }
    }
}

impl Limits {
    /// Counts a try. Returns `false` if the caller's network has had too many failed tries, at this account or over all
    /// accounts.
    pub(super) fn count_at_place(&self, caller: &Caller, one: &Try, now_ms: u64) -> bool {
        network(caller).is_none_or(|network| self.addresses.try_acquire(network, TRIES_BY_ADDRESS, now_ms))
            && self
                .places
                .try_acquire((one.account, one.place), TRIES_BY_PLACE, now_ms)
    }

    pub(super) fn release_at_place(&self, caller: &Caller, one: &Try) {
        if let Some(network) = network(caller) {
            self.addresses.release(&network);
        }
        self.places.release(&(one.account, one.place));
    }

    /// Counts a try from an unfamiliar network. Returns `false` if the account has had too many failed tries from such
    /// networks.
    pub(super) fn count_among_strangers(&self, one: &Try, now_ms: u64) -> bool {
        self.strangers
            .try_acquire((one.account, one.guessed), TRIES_BY_STRANGERS, now_ms)
    }

    pub(super) fn release_among_strangers(&self, one: &Try) {
        self.strangers.release(&(one.account, one.guessed));
    }

    /// Counts a password that was sent without its authenticator code. Returns `false` if that has happened too often
    /// for the account.
    pub(super) fn count_without_code(&self, account: u64, now_ms: u64) -> bool {
        self.without_code
            .try_acquire(account, PASSWORDS_WITHOUT_CODE, now_ms)
    }

    pub(super) fn release_without_code(&self, account: u64) {
        self.without_code.release(&account);
    }

    /// Marks a TOTP step as used. Returns `false` if this coordinator has already accepted that step or a later one.
    pub(super) fn use_totp_step(&self, account: u64, step: u64) -> bool {
        let mut steps = self.totp_steps.lock().unwrap_or_else(PoisonError::into_inner);
        let used = steps.entry(account).or_default();
        std::mem::replace(used, step.max(*used)) < step
    }

    /// Counts a refusal. Returns `None` if it is over the rate limit and must not be audited. Otherwise returns the
    /// number of similar refusals that were skipped since the last audited one.
    pub(super) fn refusal(&self, caller: &Caller, operation: &'static str, now_ms: u64) -> Option<u64> {
        let key = match caller {
            Caller::Anonymous(_) if operation == SignIn::SPEC.name => (String::new(), operation),
            Caller::Anonymous(_) => (String::new(), ""),
            known => (known.audit_name(), operation),
        };
        let mut left_out = self
            .refusals_left_out
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        if self.refusals.try_acquire(key.clone(), REFUSALS_BY_CALLER, now_ms) {
            return Some(left_out.remove(&key).unwrap_or(0));
        }
        *left_out.entry(key).or_default() += 1;
        None
    }
}

/// Returns the address by which an anonymous caller is rate-limited, or `None` for an authenticated caller. IPv6
/// addresses are cut to their /64, because one subscriber has that whole range.
pub(super) fn network(caller: &Caller) -> Option<IpAddr> {
    let Caller::Anonymous(address) = caller else {
        return None;
    };
    Some(match address.to_canonical() {
        IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() >> 64 << 64).into(),
        v4 @ IpAddr::V4(_) => v4,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refusals_of_one_operation_crowd_out_no_others() {
        let limits = Limits::default();
        let refuse = |operation, minutes: u64| limits.refusal(&Caller::Operator, operation, minutes * 60_000);
        assert_eq!((0..13).filter_map(|_| refuse("PreviewChange", 0)).count(), 10);
        assert_eq!(refuse("ScoreSitting", 0), Some(0));
        assert_eq!(refuse("PreviewChange", 31), Some(3));
    }

    #[test]
    fn guessing_is_limited_by_account_and_by_address() {
        let allowed = |tries: fn(u64) -> (String, u64, u64)| {
            let limits = Limits::default();
            let guess = |(address, account, place): &(String, u64, u64)| {
                let caller = Caller::Anonymous(address.parse().unwrap());
                let one = Try {
                    account: *account,
                    id: 0,
                    place: *place,
                    guessed: Guessed::Anything,
                };
                limits.count_at_place(&caller, &one, 0) && limits.count_among_strangers(&one, 0)
            };
            (0..100).map(tries).filter(guess).count()
        };
        assert_eq!(allowed(|_| ("192.0.2.1".into(), 1, 1)), TRIES_BY_PLACE);
        assert_eq!(allowed(|n| (format!("192.0.2.{n}"), 1, n)), TRIES_BY_STRANGERS);
        assert_eq!(allowed(|n| (format!("2001:db8::{n}"), n, 1)), TRIES_BY_ADDRESS);
    }
}

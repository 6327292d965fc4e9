//! The rate limits of guessing passwords and of audited refusals. Each coordinator counts by itself, in memory.

use std::{
    collections::HashMap,
    net::{IpAddr, Ipv6Addr},
    sync::{Arc, Mutex, PoisonError},
};

use daemon::rate_limiter::RateLimiter;
use ops_api::{Operation, operations::accounts::SignIn};
use tokio::sync::Semaphore;

use crate::service::{Caller, ErrorKind, ServiceError};

const WINDOW_MINUTES: u64 = 15;

/// Wrong tries within the window. One address alone cannot lock an account, and an office behind one address has room for typing errors.
const BY_ACCOUNT_AND_ADDRESS: usize = 5;
const BY_ACCOUNT: usize = 30;
const BY_ADDRESS: usize = 50;

/// Audited refusals of one operation within the window, so that typing errors crowd out nothing else. All unknown callers count as one.
const REFUSALS_BY_CALLER: usize = 10;

/// Each takes a core and 19 MiB, and answers must keep arriving meanwhile.
const HASHES_AT_ONCE: usize = 2;

pub(crate) struct Limits {
    /// Apart from the addresses, so that a flood of those cannot make it forget.
    accounts: RateLimiter<u64>,
    addresses: RateLimiter<(Option<IpAddr>, Option<blake3::Hash>)>,
    refusals: RateLimiter<(String, &'static str)>,
    refusals_left_out: Mutex<HashMap<(String, &'static str), u64>>,
    /// The last TOTP step of each account. The state has it too, except of sign-ins without a leader.
    totp_steps: Mutex<HashMap<u64, u64>>,
    pub(super) hashing: Arc<Semaphore>,
}

/// One try at a secret. It counts as wrong unless it is [released](Limits::release).
pub(super) struct Guess {
    network: Option<IpAddr>,
    name: blake3::Hash,
    account: Option<u64>,
}

impl Default for Limits {
    fn default() -> Self {
        let window_ms = WINDOW_MINUTES * 60_000;
        Self {
            accounts: RateLimiter::new(window_ms),
            addresses: RateLimiter::new(window_ms),
            refusals: RateLimiter::new(window_ms),
            refusals_left_out: Mutex::default(),
            totp_steps: Mutex::default(),
            hashing: Arc::new(Semaphore::new(HASHES_AT_ONCE)),
        }
    }
}

impl Limits {
    /// Counts a try before it is checked, so that many at once gain nothing. `account` is the number of `name`, if there is one.
    pub(super) fn guess(
        &self,
        caller: &Caller,
        name: &str,
        account: Option<u64>,
        now_ms: u64,
    ) -> Result<Guess, ServiceError> {
        let network = if let Caller::Anonymous(address) = caller {
            Some(network(*address))
        } else {
            None
        };
        let name = blake3::hash(
            name.split_whitespace()
                .collect::<String>()
                .to_lowercase()
                .as_bytes(),
        );
        let is_allowed = self.addresses.try_acquire((network, None), BY_ADDRESS, now_ms)
            && self
                .addresses
                .try_acquire((network, Some(name)), BY_ACCOUNT_AND_ADDRESS, now_ms)
            && account.is_none_or(|account| self.accounts.try_acquire(account, BY_ACCOUNT, now_ms));
        let refused = || {
            ServiceError::new(
                ErrorKind::RateLimited,
                format!("too many wrong tries; wait {WINDOW_MINUTES} minutes"),
            )
        };
        is_allowed
            .then_some(Guess {
                network,
                name,
                account,
            })
            .ok_or_else(refused)
    }

    /// The try was right. Earlier wrong ones still count.
    pub(super) fn release(&self, guess: &Guess) {
        self.addresses.release(&(guess.network, None));
        self.addresses.release(&(guess.network, Some(guess.name)));
        if let Some(account) = &guess.account {
            self.accounts.release(account);
        }
    }

    /// Returns `false` if this coordinator has accepted the step, or a later one, before.
    pub(super) fn use_totp_step(&self, account: u64, step: u64) -> bool {
        let mut steps = self.totp_steps.lock().unwrap_or_else(PoisonError::into_inner);
        let used = steps.entry(account).or_default();
        std::mem::replace(used, step.max(*used)) < step
    }

    /// `None` if this refusal is not audited. Otherwise, how many like it were not since the last one that was.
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

/// One subscriber has a whole /64 of IPv6.
fn network(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() >> 64 << 64).into(),
        v4 @ IpAddr::V4(_) => v4,
    }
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
        let allowed = |tries: fn(u64) -> (String, u64)| {
            let limits = Limits::default();
            let guess = |(address, account): &(String, u64)| {
                limits
                    .guess(
                        &Caller::Anonymous(address.parse().unwrap()),
                        &account.to_string(),
                        Some(*account),
                        0,
                    )
                    .is_ok()
            };
            (0..100).map(tries).filter(guess).count()
        };
        assert_eq!(allowed(|n| (format!("2001:db8::{n}"), 1)), BY_ACCOUNT_AND_ADDRESS);
        assert_eq!(allowed(|n| (format!("192.0.2.{n}"), 1)), BY_ACCOUNT);
        assert_eq!(allowed(|n| ("192.0.2.1".into(), n)), BY_ADDRESS);
    }
}

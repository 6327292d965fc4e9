//! Makes guessing codes costly without locking anybody out. Only failures are counted. Above a limit, each guess needs
//! a stamp, which is a proof of work on that particular guess; [`crate::api`] describes its form.

use std::net::{IpAddr, Ipv6Addr};

use daemon::rate_limiter::RateLimiter;
use protocol::hash::Hash;

use crate::{api::Refusal, settings::GuessingSettings};

/// The maximum difficulty of a proof-of-work stamp. A phone would need minutes for more bits.
const STAMP_BITS_MAX: u8 = 20;
const CHALLENGE_DIGITS: usize = 32;

pub(crate) struct Guessing {
    settings: GuessingSettings,
    by_number: RateLimiter<Hash>,
    by_address: RateLimiter<Network>,
}

/// An IPv4 address or an IPv6 /64, which is what one subscriber gets.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct Network(IpAddr);

/// The sender of a request: their network, and any proof-of-work stamp that they supplied.
#[derive(Debug, Clone)]
pub(crate) struct Visitor {
    pub(crate) network: Network,
    pub(crate) stamp: Option<u64>,
}

/// One attempt to use a code for a candidate or certificate number.
pub(crate) struct Guess<'a> {
    pub(crate) visitor: &'a Visitor,
    /// The normalised candidate or certificate number.
    pub(crate) number: &'a str,
    pub(crate) code: &'a str,
}

impl From<IpAddr> for Network {
    fn from(address: IpAddr) -> Self {
        Self(match address.to_canonical() {
            IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() & u128::MAX << 64).into(),
            whole @ IpAddr::V4(_) => whole,
        })
    }
}

impl Guessing {
    pub(crate) fn new(settings: &GuessingSettings) -> Self {
        let window_ms = u64::from(settings.window_seconds) * 1000;
        Self {
            settings: settings.clone(),
            by_number: RateLimiter::new(window_ms),
            by_address: RateLimiter::new(window_ms),
        }
    }

    /// Requires a valid proof-of-work stamp if the guess's number or address has too many recent failures. Call it
    /// before checking the code, so that a refusal does not reveal whether the code is right.
    pub(crate) fn admit(&self, guess: &Guess<'_>, now_ms: u64) -> Result<(), Refusal> {
        let Guess {
            visitor,
            number,
            code,
        } = guess;
        let limits = &self.settings;
        if self.by_number.count(&Hash::blake3(number.as_bytes()), now_ms) < limits.failures_per_number.into()
            && self.by_address.count(&visitor.network, now_ms) < limits.failures_per_address.into()
        {
            return Ok(());
        }
        // The challenge needs no secret and no timestamp: a stamp that is precomputed or replayed still pays for only
        // one guess.
        let mut challenge = Hash::blake3(format!("challenge {number} {code}").as_bytes()).to_string();
        challenge.truncate(CHALLENGE_DIGITS);
        let bits = limits.stamp_bits.min(STAMP_BITS_MAX);
        match visitor.stamp {
            Some(stamp) if is_stamp(&challenge, stamp, bits) => Ok(()),
            Some(_) | None => Err(Refusal::Work { challenge, bits }),
        }
    }

    pub(crate) fn count_failure(&self, guess: &Guess<'_>, now_ms: u64) {
        let (limits, number) = (&self.settings, Hash::blake3(guess.number.as_bytes()));
        self.by_number
            .try_acquire(number, limits.failures_per_number.into(), now_ms);
        self.by_address
            .try_acquire(guess.visitor.network, limits.failures_per_address.into(), now_ms);
    }
}

pub(crate) fn is_stamp(challenge: &str, stamp: u64, bits: u8) -> bool {
    let Hash(hash) = Hash::blake3(format!("{challenge} {stamp}").as_bytes());
    u32::from_be_bytes(std::array::from_fn(|place| hash[place])).leading_zeros() >= bits.into()
}

//! Limits guessing at the hall page's sign-in, without letting a stranger lock the invigilators out.
//!
//! A code has 12 digits, and four generations are valid for each hall. With 200 halls, one guess in 1.25 × 10⁹ is right.
//! A node checks at most 86,400 wrong codes a day from the internet, so a whole day of guessing succeeds once in
//! 14,000 times.
//!
//! A code with its [extra digits](extra_digits) passes those limits. One such guess in 1.25 × 10¹⁷ is right: at 10,000
//! a second, that is one day in 140 million.

use std::net::IpAddr;

use daemon::rate_limiter::RateLimiter;
use protocol::{hall::extra_digits, hash::Hash};

use crate::service::Error;

const CODE_DIGITS: usize = 12;
const EXTRA_DIGITS: usize = 8;
const WINDOW_MS: u64 = 60_000;

/// The most wrong codes per minute from one address. Beyond it the right code is refused too, because otherwise
/// guessing could continue.
const FROM_ADDRESS_MAX: usize = 10;
/// The same for all public addresses together, because somebody on the internet can have any number of them. It leaves
/// the halls' own networks alone, so that a guesser stops no invigilator there.
const FROM_ALL_MAX: usize = 60;
/// The most failures per minute of one code that has its extra digits, such as yesterday's. Each searches all halls.
const WITH_EXTRA_DIGITS_MAX: usize = 60;

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
enum Counter {
    Address(IpAddr),
    Code(String),
}

/// The failed sign-ins of the last minute.
#[derive(Debug)]
pub(in crate::service) struct Guesses {
    each: RateLimiter<Counter>,
    /// It has its own limiter, because a limiter forgets everything when it has too many keys.
    all: RateLimiter<()>,
}

/// A code that may be checked. It counts as wrong until [`Guesses::forgive`] is called.
#[derive(Debug)]
pub(super) struct Guess {
    pub(super) code: String,
    counter: Counter,
}

impl Guesses {
    pub(in crate::service) fn new() -> Self {
        Self {
            each: RateLimiter::new(WINDOW_MS),
            all: RateLimiter::new(WINDOW_MS),
        }
    }

    /// Counts what was `typed` as a guess, or refuses it. A refusal never depends on whether the code is a hall's.
    pub(super) fn admit(&self, key: &Hash, from: IpAddr, typed: &str, now_ms: u64) -> Result<Guess, Error> {
        let typed = typed.replace(['-', ' '], "");
        let parts = typed.split_at_checked(CODE_DIGITS);
        if let Some((code, extra)) = parts.filter(|(_, extra)| extra.len() == EXTRA_DIGITS) {
            // Compare hashes, because `blake3::Hash` compares in constant time.
            let right = extra_digits(key, code).replace('-', "");
            if blake3::hash(right.as_bytes()) != blake3::hash(extra.as_bytes()) {
                return Err(Error::WrongCode);
            }
            let (code, counter) = (code.to_owned(), Counter::Code(code.to_owned()));
            return if self
                .each
                .try_acquire(counter.clone(), WITH_EXTRA_DIGITS_MAX, now_ms)
            {
                Ok(Guess { code, counter })
            } else {
                Err(Error::RateLimited(
                    "this code was refused too often; wait a minute",
                ))
            };
        }
        let counter = Counter::Address(from);
        if self.each.try_acquire(counter.clone(), FROM_ADDRESS_MAX, now_ms) {
            if is_local(from) || self.all.try_acquire((), FROM_ALL_MAX, now_ms) {
                return Ok(Guess { code: typed, counter });
            }
            self.each.release(&counter);
        }
        Err(Error::RateLimited(
            "too many wrong codes; type the sheet's extra digits after the code, or wait a minute",
        ))
    }

    /// Takes back the count of a guess that was right.
    pub(super) fn forgive(&self, guess: &Guess) {
        self.each.release(&guess.counter);
        if matches!(guess.counter, Counter::Address(from) if !is_local(from)) {
            self.all.release(&());
        }
    }
}

/// Whether `address` belongs to a local network, and so cannot come from the internet.
pub(super) fn is_local(address: IpAddr) -> bool {
    match address.to_canonical() {
        IpAddr::V4(address) => address.is_private() || address.is_loopback() || address.is_link_local(),
        IpAddr::V6(address) => {
            address.is_loopback() || address.is_unique_local() || address.is_unicast_link_local()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: Hash = Hash([1; 32]);
    const CODE: &str = "4315-8868-5072";

    fn host(number: u32) -> IpAddr {
        std::net::Ipv4Addr::from_bits(number).into()
    }

    #[test]
    fn one_address_has_ten_guesses_a_minute_and_all_together_have_sixty() {
        let guesses = Guesses::new();
        let admits = |from, now_ms| guesses.admit(&KEY, host(from), CODE, now_ms).is_ok();
        assert_eq!((0..100).filter(|_| admits(0, 0)).count(), 10);
        assert_eq!((1..120_000).filter(|from| admits(*from, 0)).count(), 50);
        assert!(
            guesses.admit(&KEY, [192, 168, 1, 7].into(), CODE, 0).is_ok(),
            "a hall's own network has its guesses"
        );
        assert!(!admits(0, WINDOW_MS - 1) && admits(0, WINDOW_MS));
    }

    #[test]
    fn right_codes_use_up_nothing() {
        let guesses = Guesses::new();
        for _ in 0..200 {
            guesses.forgive(&guesses.admit(&KEY, host(0), CODE, 0).unwrap());
        }
    }

    #[test]
    fn only_the_right_extra_digits_pass_the_limits() {
        let guesses = Guesses::new();
        let admit = |from, typed: &str| guesses.admit(&KEY, host(from), typed, 0);
        for guess in 0..1_000 {
            let _ = admit(guess % 7, CODE);
            let wrong = admit(0, &format!("{CODE} {guess:08}"));
            assert!(matches!(wrong, Err(Error::WrongCode)), "{wrong:?}");
        }
        for typed in [CODE, "4315-8868-5072 1", "43158868507२1234567"] {
            assert!(matches!(admit(0, typed), Err(Error::RateLimited(_))), "{typed}");
        }
        let whole = format!("{CODE} {}", extra_digits(&KEY, CODE));
        let admitted = admit(0, &whole).unwrap();
        assert_eq!(admitted.code, "431588685072");
        guesses.forgive(&admitted);
        assert!(admit(8, CODE).is_err(), "it gives nobody another guess");
        assert_eq!((0..100).filter(|_| admit(0, &whole).is_ok()).count(), 60);
    }
}

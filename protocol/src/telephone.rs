//! Telephone codes: a change to a sitting as 16 digits, for a site without a connection. Digits can be read out in any
//! language.
//!
//! One digit is the kind of change, five are its amount, and ten are a MAC under a key that only that site and the
//! centre have. The MAC also covers the sitting, so a node finds the sitting by trying each of its own. A code states a
//! total, so entering it twice changes nothing.

use std::{fmt, str::FromStr};

use crate::{
    amendment::Amendment,
    hash::Hash,
    ids::{GrantId, SittingId},
    sitting::Sitting,
};

const DIGITS: usize = 16;
const AMOUNTS: u64 = 100_000;
const MACS: u64 = 10_000_000_000;

/// The high byte of a [`Code::record_id`]. It is stored in logs, so never change it.
const CODE_RECORDS: u64 = 0x54 << 56;

/// A change to a sitting that a telephone code can express.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Order {
    /// The window closes this many seconds later than planned.
    CloseLate(u32),
    /// The window opens and closes this many seconds later than planned.
    OpenLate(u32),
    /// Every attempt lasts this many seconds longer than planned.
    MoreTime(u32),
    /// The sitting is cancelled.
    Cancel,
    /// Candidates take this reserve sitting instead.
    Reserve(SittingId),
}

/// A 16-digit code that authenticates an [`Order`] for one sitting at one site.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Code(u64);

/// The error for text that is not 16 digits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("a code has 16 digits, in four groups of four; ask the board to read it again")]
pub struct NotACode;

impl Order {
    /// Returns the orders that bring a node up to date with `amendment`. Its moves and notices are omitted, because
    /// codes cannot express them.
    pub fn all_of(amendment: &Amendment) -> Vec<Self> {
        if amendment.cancelled.is_some() {
            return vec![Self::Cancel];
        }
        let (opens_late_ms, time) = (amendment.opens_late_ms, amendment.time);
        let orders = [
            (opens_late_ms > 0).then_some(Self::OpenLate(opens_late_ms / 1000)),
            (time.late_ms > opens_late_ms).then_some(Self::CloseLate(time.late_ms / 1000)),
            (time.more_ms > 0).then_some(Self::MoreTime(time.more_ms / 1000)),
            amendment.reserve.map(Self::Reserve),
        ];
        orders.into_iter().flatten().collect()
    }

    /// Converts the order to an amendment, which a node merges into the amendment that it already has.
    pub fn amendment(self) -> Amendment {
        let mut amendment = Amendment::default();
        match self {
            Self::CloseLate(seconds) => amendment.time.late_ms = seconds.saturating_mul(1000),
            Self::OpenLate(seconds) => {
                amendment.time.late_ms = seconds.saturating_mul(1000);
                amendment.opens_late_ms = amendment.time.late_ms;
            }
            Self::MoreTime(seconds) => amendment.time.more_ms = seconds.saturating_mul(1000),
            Self::Cancel => amendment.cancelled = Some(String::new()),
            Self::Reserve(sitting) => amendment.reserve = Some(sitting),
        }
        amendment
    }
}

/// Formats the order to follow the sitting's name, as in "starts 120 min late".
impl fmt::Display for Order {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let length = |seconds: u32| match seconds % 60 {
            0 => format!("{} min", seconds / 60),
            _ => format!("{seconds} s"),
        };
        match *self {
            Self::CloseLate(seconds) => write!(f, "can be begun {} later", length(seconds)),
            Self::OpenLate(seconds) => write!(f, "starts {} late", length(seconds)),
            Self::MoreTime(seconds) => write!(f, "lasts {} longer", length(seconds)),
            Self::Cancel => f.write_str("is cancelled"),
            Self::Reserve(_) => f.write_str("is sat on the reserve paper"),
        }
    }
}

impl Code {
    /// Creates the code for `order`. `district_key` is the site's telephone key. Returns `None` if the order's amount
    /// has more than five digits.
    pub fn new(district_key: &Hash, sitting: &Sitting, order: Order) -> Option<Self> {
        let (kind, amount) = match order {
            Order::CloseLate(seconds) => (1, seconds),
            Order::OpenLate(seconds) => (2, seconds),
            Order::MoreTime(seconds) => (3, seconds),
            Order::Cancel => (4, 0),
            Order::Reserve(reserve) => (5, reserve.0),
        };
        let payload = kind * AMOUNTS + Some(u64::from(amount)).filter(|amount| *amount < AMOUNTS)?;
        let mut mac = [0; 8];
        blake3::Hasher::new_keyed(district_key.as_bytes())
            .update(&sitting.id.0.to_be_bytes())
            .update(sitting.order_secret.as_bytes())
            .update(&payload.to_be_bytes())
            .finalize_xof()
            .fill(&mut mac);
        Some(Self(payload * MACS + u64::from_be_bytes(mac) % MACS))
    }

    /// Returns the code's order, or `None` if the code was not made for this sitting and for the site whose telephone
    /// key is `district_key`.
    pub fn verify(self, district_key: &Hash, sitting: &Sitting) -> Option<Order> {
        let amount = (self.0 / MACS % AMOUNTS) as u32;
        let order = match self.0 / MACS / AMOUNTS {
            1 => Order::CloseLate(amount),
            2 => Order::OpenLate(amount),
            3 => Order::MoreTime(amount),
            4 => Order::Cancel,
            5 => Order::Reserve(SittingId(amount)),
            _ => return None,
        };
        (Self::new(district_key, sitting, order) == Some(self)).then_some(order)
    }

    /// Returns the id of the incident that a node logs when the code is entered. The other nodes read the code from
    /// their copies of that log.
    pub fn record_id(self) -> GrantId {
        GrantId(CODE_RECORDS | self.0)
    }

    /// Extracts the code from an incident's id, reversing [`Self::record_id`]. Returns `None` for any other id.
    pub fn of_record(id: GrantId) -> Option<Self> {
        Some(Self(id.0 ^ CODE_RECORDS)).filter(|code| code.0 < 10 * AMOUNTS * MACS)
    }
}

impl fmt::Display for Code {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let groups = [12, 8, 4, 0].map(|place| format!("{:04}", self.0 / 10u64.pow(place) % 10_000));
        f.write_str(&groups.join("-"))
    }
}

/// Accepts Latin or Devanagari digits, with any spaces and dashes.
impl FromStr for Code {
    type Err = NotACode;

    fn from_str(text: &str) -> Result<Self, NotACode> {
        let digit = |sign: char| match sign {
            '०'..='९' => Some(u32::from(sign) - u32::from('०')),
            _ => sign.to_digit(10),
        };
        let signs = text.chars().filter(|sign| !sign.is_whitespace() && *sign != '-');
        let digits: Option<Vec<u32>> = signs.map(digit).collect();
        let digits = digits.filter(|digits| digits.len() == DIGITS).ok_or(NotACode)?;
        Ok(Self(
            digits
                .into_iter()
                .fold(0, |number, digit| number * 10 + u64::from(digit)),
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: Hash = Hash([7; 32]);

    #[test]
    fn a_code_holds_for_its_district_and_sitting_alone() {
        let sitting = Sitting::sample();
        let others = [
            Sitting {
                id: SittingId(2),
                ..sitting.clone()
            },
            Sitting {
                order_secret: KEY,
                ..sitting.clone()
            },
        ];
        for order in [
            Order::CloseLate(7200),
            Order::OpenLate(1),
            Order::MoreTime(43_200),
            Order::Cancel,
            Order::Reserve(SittingId(9)),
        ] {
            let code: Code = Code::new(&KEY, &sitting, order)
                .unwrap()
                .to_string()
                .parse()
                .unwrap();
            assert_eq!(code.verify(&KEY, &sitting), Some(order));
            assert_eq!(code.verify(&Hash([8; 32]), &sitting), None);
            assert!(others.iter().all(|other| code.verify(&KEY, other).is_none()));
            assert_eq!(Code::of_record(code.record_id()), Some(code));
            assert_eq!(Order::all_of(&order.amendment()), [order]);
        }
    }

    #[test]
    fn every_misheard_digit_is_noticed() {
        let code = Code::new(&KEY, &Sitting::sample(), Order::CloseLate(7200)).unwrap();
        assert_eq!(
            code.to_string(),
            "1072-0017-2292-3389",
            "nodes of this version must read the codes of later centres"
        );
        for unit in (0..16).map(|place| 10u64.pow(place)) {
            let heard = (0..10).map(|digit| Code(code.0 - code.0 / unit % 10 * unit + digit * unit));
            assert_eq!(
                heard
                    .filter(|heard| heard.verify(&KEY, &Sitting::sample()).is_some())
                    .count(),
                1
            );
        }
    }

    #[test]
    fn digits_may_be_typed_in_either_script() {
        assert_eq!("१२३४ 5678-९०12 3456".parse(), Ok(Code(1_234_567_890_123_456)));
        assert_eq!("1234-5678-9012-345".parse::<Code>(), Err(NotACode));
    }
}

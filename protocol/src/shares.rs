//! A paper's key split into shares, so that officers can release the paper at a site that has no link to the centre. It
//! is Shamir's scheme over GF(256), byte by byte. Any `need` shares from one dealing (one split of the key) reconstruct
//! the key, and fewer reveal nothing about it.
//!
//! A coordinator deals the shares, and a node combines them. The code is pure: the caller passes the random
//! coefficients. It never logs a share's value or shows it in `Debug` output.

mod field;
mod words;

use crate::{
    hash::Hash,
    ids::{PaperId, PaperRef, PaperVersion},
};

/// The maximum number of officers among whom one key can be split.
pub const OFFICERS_MAX: u8 = 16;

/// The minimum number of key shares needed to reconstruct a key, so that one share alone is never enough.
pub const NEED_MIN: u8 = 2;

/// The key derivation context for a key's check value. The check value also covers the paper, so the same key has a
/// different one for another paper.
const COMMITMENT_CONTEXT: &str = "pariksha 2026-11 check value of a paper's key";

/// One officer's share of a paper's key.
#[derive(Clone, PartialEq, Eq)]
pub struct Share {
    /// The paper whose key this is a share of.
    pub paper: PaperRef,
    /// Identifies the dealing (one split of the key). Shares from different dealings cannot be combined.
    pub deal: u16,
    /// The number of shares needed to reconstruct the key.
    pub need: u8,
    /// This share's number, counted from 1.
    pub number: u8,
    value: [u8; 32],
}

/// Why a key could not be dealt or reconstructed. The errors reveal nothing about any key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum SharesError {
    /// The number of officers or the threshold is out of range.
    #[error(
        "a key is dealt to {NEED_MIN} to {OFFICERS_MAX} officers, of whom at least {NEED_MIN} are needed; give other numbers"
    )]
    Numbers,
    /// No share was given.
    #[error("no share was given; {NEED_MIN} at least are needed")]
    None,
    /// A share belongs to another paper.
    #[error("share {number} is of paper {given}, not of {asked}; take the shares of {asked}")]
    OtherPaper {
        /// The number of the share that belongs to another paper.
        number: u8,
        /// The paper that the share belongs to.
        given: PaperRef,
        /// The paper whose key was requested.
        asked: PaperRef,
    },
    /// The shares come from different dealings (splits) of the key.
    #[error("the shares are of different dealings of this key; use those that were printed together")]
    OtherDeal,
    /// Two shares have this number but different values.
    #[error("share {0} was given twice with different words; one of them is wrong")]
    Contradiction(u8),
    /// Fewer different shares were given than the key needs.
    #[error("{have} different shares were given, {need} are needed")]
    TooFew {
        /// The number of distinct shares that were given.
        have: u8,
        /// The number of shares needed.
        need: u8,
    },
    /// The reconstructed key does not match the paper's check value.
    #[error("these shares do not give this paper's key: at least one of them is not genuine")]
    Wrong,
}

/// Why a text cannot be parsed as a share.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NotAShare {
    /// Too many or too few words.
    #[error("a share has {expected} words of five letters; {given} were given")]
    Length {
        /// The number of words in a share.
        expected: usize,
        /// The number of words that were given.
        given: usize,
    },
    /// The word at this position, counted from 1, is not a valid word.
    #[error("word {0} is not a word of a share; compare it with the paper")]
    Word(usize),
    /// The checksum does not match, so a word was mistyped.
    #[error(
        "the share has a typing error: its last words do not fit the others; compare each word with the paper"
    )]
    Check,
    /// The format version is unknown, or the threshold or share number is out of range.
    #[error("the share is of a format that is not known here; use a newer program")]
    Format,
}

/// Returns the check value by which a paper's key is recognised. It does not reveal the key, because 256 random bits
/// cannot be guessed.
pub fn commitment(paper: PaperRef, key: &[u8; 32]) -> Hash {
    let mut hasher = blake3::Hasher::new_derive_key(COMMITMENT_CONTEXT);
    hasher.update(&paper_bytes(paper));
    hasher.update(key);
    Hash(*hasher.finalize().as_bytes())
}

/// Returns whether `check` is the [`commitment`] of `key`. The comparison takes constant time.
pub fn is_key(paper: PaperRef, key: &[u8; 32], check: &Hash) -> bool {
    blake3::Hash::from(commitment(paper, key).0) == blake3::Hash::from(check.0)
}

/// Splits `key` into one share for each of `officers`. `coefficients` must be random bytes, with one row fewer than the
/// number of shares needed. `deal` distinguishes this dealing from others.
pub fn deal(
    key: &[u8; 32],
    paper: PaperRef,
    officers: u8,
    deal: u16,
    coefficients: &[[u8; 32]],
) -> Result<Vec<Share>, SharesError> {
    let need = u8::try_from(coefficients.len() + 1).map_err(|_| SharesError::Numbers)?;
    if !(NEED_MIN..=OFFICERS_MAX).contains(&officers) || !(NEED_MIN..=officers).contains(&need) {
        return Err(SharesError::Numbers);
    }
    let share = |number: u8| {
        let mut value = [0; 32];
        for (place, byte) in value.iter_mut().enumerate() {
            // Horner's rule from the highest coefficient down to the secret.
            let higher = coefficients.iter().rev();
            let sum = higher.fold(0, |sum, row| field::multiply(sum, number) ^ row[place]);
            *byte = field::multiply(sum, number) ^ key[place];
        }
        Share {
            paper,
            deal,
            need,
            number,
            value,
        }
    };
    Ok((1..=officers).map(share).collect())
}

/// Reconstructs the key and verifies it against `check`. All given shares are used, so any beyond the threshold must be
/// correct too.
pub fn combine(shares: &[Share], paper: PaperRef, check: &Hash) -> Result<[u8; 32], SharesError> {
    let chosen = distinct(shares, paper)?;
    let need = chosen.first().ok_or(SharesError::None)?.need;
    let have = u8::try_from(chosen.len()).unwrap_or(u8::MAX);
    if have < need {
        return Err(SharesError::TooFew { have, need });
    }
    let mut key = [0; 32];
    for (place, byte) in key.iter_mut().enumerate() {
        *byte = chosen.iter().fold(0, |sum, share| {
            sum ^ field::multiply(share.value[place], weight(&chosen, share.number))
        });
    }
    if is_key(paper, &key, check) {
        Ok(key)
    } else {
        Err(SharesError::Wrong)
    }
}

fn distinct(shares: &[Share], paper: PaperRef) -> Result<Vec<&Share>, SharesError> {
    let mut chosen: Vec<&Share> = Vec::new();
    for share in shares {
        if share.paper != paper {
            return Err(SharesError::OtherPaper {
                number: share.number,
                given: share.paper,
                asked: paper,
            });
        }
        if chosen
            .iter()
            .any(|held| (held.deal, held.need) != (share.deal, share.need))
        {
            return Err(SharesError::OtherDeal);
        }
        match chosen.iter().find(|held| held.number == share.number) {
            Some(held) if held.value != share.value => {
                return Err(SharesError::Contradiction(share.number));
            }
            Some(_) => {}
            None => chosen.push(share),
        }
    }
    Ok(chosen)
}

/// Returns the Lagrange coefficient of the share `number`, evaluated at zero.
fn weight(shares: &[&Share], number: u8) -> u8 {
    let others = shares
        .iter()
        .map(|share| share.number)
        .filter(|other| *other != number);
    others.fold(1, |product, other| {
        field::multiply(product, field::divide(other, other ^ number))
    })
}

fn paper_bytes(paper: PaperRef) -> [u8; 6] {
    let mut bytes = [0; 6];
    bytes[..4].copy_from_slice(&paper.paper.0.to_be_bytes());
    bytes[4..].copy_from_slice(&paper.version.0.to_be_bytes());
    bytes
}

fn paper_of(bytes: [u8; 6]) -> PaperRef {
    let (mut paper, mut version) = ([0; 4], [0; 2]);
    paper.copy_from_slice(&bytes[..4]);
    version.copy_from_slice(&bytes[4..]);
    PaperRef {
        paper: PaperId(u32::from_be_bytes(paper)),
        version: PaperVersion(u16::from_be_bytes(version)),
    }
}

/// Never prints the share's value.
impl std::fmt::Debug for Share {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Share({} of {}, value not shown)", self.number, self.paper)
    }
}

#[cfg(test)]
mod tests;

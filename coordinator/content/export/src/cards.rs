//! Admit cards, by one set of rules for the console and for `parikshactl`. Names, seats and times come from the centre as they are now.
//! Access codes come from codes files, and one is printed only if the centre confirms that it works.
//!
//! 1. Read the files into [`Codes`], and get the [`Addresses`].
//! 2. [`CardRun::start`] gives the people by venue, hall and seat. For one venue, name it and its district in the selection.
//! 3. [`CardRun::cards`] gives the cards of as many of them as the caller wants at a time. [`papers::cards::CardText::of`] puts a card
//!    into words, and [`papers::cards::qr::svg`] draws each of its `sign_ins`.
//! 4. Once the cards exist, [`CardRun::note`] tells the centre. [`CardRun::tally`] says who got none, and why.

mod addresses;
mod codes;
mod file_names;
mod run;

pub use self::{
    addresses::Addresses,
    codes::Codes,
    file_names::venue_files,
    run::{CardRun, LeftOut, NAMED_MAX, ReadyCard, Tally},
};

/// Letters of an access code between dashes.
const CODE_GROUP: usize = 4;

/// Why no cards are made.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum CardsError {
    /// The district of this name has no address.
    #[error("no exam server of {0} has joined yet, so that there is no address to sign in at")]
    NoAddress(String),
    /// The venue of this name has nodes of its own, but they are only invited.
    #[error(
        "no exam server of {0} has joined yet, and the district's exam servers do not serve its candidates; let one join, or make the cards of other exam centres first"
    )]
    NoVenueAddress(String),
    /// Candidates would send their codes in the clear.
    #[error("an address where candidates sign in begins with https://")]
    NotHttps,
}

/// The code as it is typed most easily: `ABCD-EFGH-JKLM-NPQR`.
pub fn in_groups(code: &str) -> String {
    let letters: Vec<char> = code.chars().collect();
    let groups = letters.chunks(CODE_GROUP).map(|group| group.iter().collect());
    groups.collect::<Vec<String>>().join("-")
}

#[cfg(test)]
mod tests;

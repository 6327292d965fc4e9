//! Assembles admit cards, by the same rules for the console and for `parikshactl`. Names, seats and times are the
//! centre's current data. Access codes come from codes files, and a code is printed only if the centre confirms that it
//! works.
//!
//! 1. Read the files into [`Codes`], and get the [`Addresses`].
//! 2. [`CardRun::start`] returns the people, ordered by venue, hall and seat. For one venue, name it and its district
//!    in the selection.
//! 3. [`CardRun::cards`] returns their cards, in batches of the caller's choice. [`papers::cards::CardText::of`]
//!    renders a card as text, and [`papers::cards::qr::svg`] draws each of its `sign_ins`.
//! 4. Once the cards exist, [`CardRun::note`] records that at the centre. [`CardRun::tally`] reports who got no card,
//!    and why.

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

const CODE_GROUP: usize = 4;

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum CardsError {
    /// The field is the district's name.
    #[error("no exam server of {0} has joined yet, so that there is no address to sign in at")]
    NoAddress(String),
    /// The field names a venue that has its own nodes.
    #[error(
        "no exam server of {0} has joined yet, and the district's exam servers do not serve its candidates; let one join, or make the cards of other exam centres first"
    )]
    NoVenueAddress(String),
    /// Without HTTPS, candidates would send their access codes unencrypted.
    #[error("an address where candidates sign in begins with https://")]
    NotHttps,
}

/// Formats an access code in groups that are easy to type: `ABCD-EFGH-JKLM-NPQR`.
pub fn in_groups(code: &str) -> String {
    let letters: Vec<char> = code.chars().collect();
    let groups = letters.chunks(CODE_GROUP).map(|group| group.iter().collect());
    groups.collect::<Vec<String>>().join("-")
}

#[cfg(test)]
mod tests;

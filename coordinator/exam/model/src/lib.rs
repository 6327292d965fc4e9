//! The data model of exams, and its rules: a [`Registration`] and the [`Patch`] that changes it, a [`Venue`], the
//! [`Meaning`] of a word in a list, the draw of seats ([`allot`]), and the answer [`sheet`]s of a closed exam in their
//! signed [`edition`]s.
//!
//! The crate is pure: it has no clock, no I/O, and no randomness other than a given seed. The state machine stores
//! these types and the ops API sends them, so after a release their fields, and the order of the fields, must not
//! change.

pub mod allot;
pub mod blueprint;
pub mod board;
pub mod chain;
mod corrections;
pub mod deal;
mod debarment;
pub mod difference;
pub mod edition;
mod hold;
mod meaning;
pub mod merkle;
mod person;
pub mod portal;
mod registration;
pub mod sheet;
mod shift;
mod stage;
pub mod tlog;
pub mod tree;
mod venue;

pub use corrections::Corrections;
pub use debarment::Debarment;
pub use hold::{Hold, StandingOrders};
pub use meaning::{Meaning, Topic, fold};
pub use person::{Likeness, PersonKey, is_known_as};
pub use registration::{DISABILITY_PERMILLE, Details, Patch, Registration};
pub use shift::{Shift, Stay};
pub use stage::Stage;
pub use venue::{Venue, VenueHall};

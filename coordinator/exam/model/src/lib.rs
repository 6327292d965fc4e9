//! The values that exams are made of, and their rules: a [`Registration`] and the [`Patch`] that changes it, a [`Venue`], the [`Meaning`]
//! of a word in a list, the lot that gives seats ([`allot`]), and the answer [`sheet`]s of a closed exam in their signed [`edition`]s.
//!
//! Pure: no clock, no I/O, and no randomness but a seed. The state machine stores these types and the ops API sends them, so once they are
//! released, their fields and the order of those stay.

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
pub use person::{Likeness, PersonKey};
pub use registration::{DISABILITY_PERMILLE, Details, Patch, Registration};
pub use shift::{Shift, Stay};
pub use stage::Stage;
pub use venue::{Venue, VenueHall};

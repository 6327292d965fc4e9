//! The operations that only the hall page has. Each takes an [`super::Invigilator`].

mod actions;
mod correct;
mod day_end;
mod days;
mod elsewhere;
pub(super) mod guesses;
mod scan;
mod seat;
mod servers;
mod session;
mod signs;
mod view;

pub use actions::RecordForm;
pub use correct::CorrectForm;
pub(super) use day_end::Unfinished;
pub use scan::PIXELS_MAX;
pub use servers::Doctor;
pub use session::SignInForm;

//! The portal's page as files. `index.html` is served at `/`, and `busy.html` in its place under overload. `mock.html` is served
//! at `/mock`, and [`GO`] at `/go`. All others are served at `/{VERSION}/{name}`, and never change there.

pub use page::{File, LANGUAGES};

include!(concat!(env!("OUT_DIR"), "/files.rs"));

#[cfg(test)]
mod tests;

//! The portal, where candidates see their answers, object, and get their result and certificate. It faces the internet,
//! so it has none of the board's private keys and no access to the centre. [`api`] is its contract with its page, and
//! [`portal_format`] its contract with the centre.
//!
//! Each layer uses only the layers below it:
//!
//! | layer | responsibility |
//! |---|---|
//! | [`cli`], `app` | the commands, and the running server's tasks |
//! | `http` | connections, routes and replies |
//! | `service` | the operations. Every typed code is rate-limited there by `guessing` |
//! | `views` | turning files into what a visitor sees |
//! | `library`, `objections` | the centre's signed files, and candidates' encrypted objections |
//!
//! Records are read from disk for each request, so memory does not grow with the number of candidates.

pub mod api;
mod app;
mod cache;
mod certificate_files;
pub mod cli;
mod data;
mod disk;
pub mod embedded;
mod error;
mod guessing;
mod http;
mod library;
mod lock;
mod metrics;
mod objections;
mod service;
mod settings;
#[cfg(test)]
mod tests;
mod views;

//! The portal: candidates see their answers, object, and get their result and certificate. It faces the internet, so it has no key of
//! the board's and no way into the centre. [`api`] is its contract with its page, and [`portal_format`] that with the centre.
//!
//! Each layer uses only those below it:
//!
//! | layer | does |
//! |---|---|
//! | [`cli`], `app` | the commands, and the running server's tasks |
//! | `http` | connections, routes and replies |
//! | `service` | the operations. Each typed code passes `guessing` there |
//! | `views` | from files to what a visitor sees |
//! | `library`, `objections` | the centre's signed files, and candidates' encrypted objections |
//!
//! Records are read by position at each request, so memory does not grow with the number of candidates.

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

//! Turns a page's modules, styles and texts into the compressed files that a program embeds. The build scripts of the exam page and
//! of the portal's page call it; no program links it.
//!
//! A build script gathers [`Files`] with [`scripts`], [`style`] and [`languages`], and ends with [`embed()`].

mod bundle;
mod comments;
mod embed;
mod files;
mod source_map;
mod texts;

pub use self::{
    bundle::{Later, Plan},
    embed::embed,
    files::{Failed, Files, SCRIPTS, hash, listed, scripts, style, written},
    texts::{Words, languages},
};

#[cfg(test)]
mod tests;

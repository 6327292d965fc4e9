//! The rules, by what they decide about.

mod bench;
mod board;
mod extend;
mod reopen;
mod save;
mod start;
mod submit;
mod total;

//! The district node: serves the exam, keeps the answer log, ships frames, follows the feed.
//!
//! The way of a request: [`http`] parses it, [`attempts`] decides by pure rules, [`log`] makes the records durable here
//! and at a peer, and only then it is acknowledged. Nothing on that way waits for the WAN; what goes over it (frames up,
//! the feed down) runs beside it. [`app`] builds all parts in order, owns their handles and stops them in order.

pub mod accept;
pub mod app;
pub mod attempts;
pub mod bundles;
pub mod carried_answers;
pub mod cli;
pub mod clock_watch;
pub mod config;
pub mod coordinators;
pub mod credentials;
mod disk_work;
pub mod district_time;
pub mod drill;
pub mod export;
pub mod feed;
pub mod gossip;
pub mod hindrances;
pub mod http;
pub mod join;
pub mod links;
pub mod log;
pub mod names;
pub mod neighbours;
pub mod occupant;
pub mod photos;
pub mod place;
pub mod refetch;
pub mod renewal;
pub mod retention;
pub mod salvage;
pub mod ship;
pub mod status;
#[cfg(test)]
mod testbed;
pub mod tokens;
pub mod uplink;
pub mod web;
pub mod who_sits;

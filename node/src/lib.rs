//! The node, an exam server: it serves the exam, keeps the answer log, ships frames to the centre and follows the feed.
//!
//! For a request that changes an attempt, [`http`] parses it, [`attempts`] decides by pure rules, and [`log`] syncs the
//! records to this disk and waits briefly for a peer's copy. Only then is the request acknowledged. No step waits for
//! the WAN: frames go up to the centre and the feed comes down in background tasks. [`app`] builds all components in
//! order, owns their handles and stops them in order.
//!
//! | module | what it is for |
//! |---|---|
//! | [`http`], [`dns`] | what candidates' devices talk to: the API, the exam page and the hall page, and a name server for the hall |
//! | [`attempts`] | the rules and the state of each candidate's exam, and their tokens |
//! | [`log`], [`storage`] | the answer log; retention, recovery and export of whole logs |
//! | [`peers`] | replication, gossip and drills within the site |
//! | [`uplink`], [`ship`], [`feed`] | the connection to the centre, the frames that go up, the documents that come down |
//! | [`clock`], [`identity`] | district time; joining, keys and certificates |
//! | [`service`] | the invigilator's operations, independent of any transport |
//! | [`admin`], [`cli`] | the operator port with status and metrics, and the commands that call it |

pub mod admin;
pub mod app;
pub mod attempts;
pub mod cli;
pub mod clock;
mod disk_work;
pub mod dns;
pub mod feed;
#[cfg(test)]
mod generated_docs;
pub mod http;
pub mod identity;
pub mod log;
pub mod peers;
pub mod photos;
pub mod reason;
pub mod service;
pub mod ship;
pub mod storage;
#[cfg(test)]
mod testbed;
pub mod uplink;

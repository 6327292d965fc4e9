//! The district node: serves the exam, keeps the answer log, ships frames, follows the feed.
//!
//! The way of a request: [`http`] parses it, [`attempts`] decides by pure rules, [`log`] makes the records durable here
//! and at a peer, and only then it is acknowledged. Nothing on that way waits for the WAN; what goes over it (frames up,
//! the feed down) runs beside it. [`app`] builds all parts in order, owns their handles and stops them in order.
//!
//! | module | what it is for |
//! |---|---|
//! | [`http`], [`dns`] | what candidates' devices talk to: the API, the exam page and the hall page, and a name server for the hall |
//! | [`attempts`] | the rules and the state of each candidate's exam, and their tokens |
//! | [`log`], [`storage`] | the answer log; retention, recovery and export of whole logs |
//! | [`peers`] | replication, gossip and drills within the district |
//! | [`uplink`], [`ship`], [`feed`] | the connection to the centre, the frames that go up, the documents that come down |
//! | [`clock`], [`identity`] | district time; joining, keys and certificates |
//! | [`service`] | the invigilator's operations, free of any transport |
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

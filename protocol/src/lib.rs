//! What both sides of Pariksha must agree on: ids, records, frames, the merge, deadlines, papers, receipts and the
//! messages on the wire. Pure: no tokio, no I/O, no clock, no randomness; time and random bytes come in as arguments.
//!
//! The way of one answer through this crate: a [`response::Response`] is checked against the paper's
//! [`outline::Outline`], becomes an [`record::Event::Answered`] in a [`record::Record`], is put with others into a
//! [`frame::Frame`] (written once, travelling whole), is shipped as [`wire::centre::Up::Frames`], and is folded into a
//! [`merge::MergedAttempt`] by node and coordinator alike. What comes the other way is the [`feed`].
//!
//! Variants of what is stored or sent are numbered (`protocol/numbered`), fields are added at the end. [`codec::golden`] holds
//! what was once written against what is read and written today.

pub mod amendment;
pub mod answers_file;
pub mod audit;
pub mod bundle;
pub mod checkpoint;
pub mod choices;
pub mod cluster;
pub mod codec;
pub mod computer;
pub mod deadline;
pub mod digest;
pub mod epoch;
pub mod exam;
pub mod export;
pub mod feed;
pub mod frame;
pub mod gate;
pub mod hall;
pub mod hash;
pub mod ids;
pub mod india;
pub mod language;
pub mod limits;
pub mod lock;
pub mod log_list;
pub mod merge;
pub mod needs;
pub mod openapi;
pub mod order;
pub mod outline;
pub mod paper;
pub mod receipt;
pub mod receipt_text;
pub mod record;
pub mod response;
pub mod role;
pub mod roster;
pub mod sealed;
pub mod shares;
pub mod site;
pub mod sitting;
pub mod telephone;
pub mod time;
pub mod token;
pub mod watermark;
pub mod wire;
pub mod witness;
pub mod wording;

#[cfg(test)]
mod golden;

//! What nodes and the centre must agree on: ids, records, frames, the merge, deadlines, papers, receipts and the
//! messages on the wire. The crate is pure: it has no tokio, I/O, clock or randomness. Time and random bytes are passed
//! as arguments.
//!
//! One answer passes through this crate as follows:
//!
//! 1. A [`response::Response`] is checked against the paper's [`outline::Outline`].
//! 2. It becomes an [`record::Event::Answered`] in a [`record::Record`].
//! 3. The record is put with others into a [`frame::Frame`], which is never split or changed afterwards.
//! 4. The frame is shipped to the centre in a [`wire::centre::Up`] message.
//! 5. Nodes and coordinators fold the record into a [`merge::MergedAttempt`], with the same code.
//!
//! The [`feed`] carries data in the other direction, from the centre to the nodes.
//!
//! In types that are stored or sent, variants are numbered (`protocol/numbered`) and fields are added only at the end.
//! Tests use [`codec::golden`] to check that bytes which were once written are still read and written the same way.

#![warn(missing_docs)]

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
pub mod earlier_code;
pub mod epoch;
pub mod exam;
pub mod export;
pub mod feed;
pub mod frame;
pub mod gate;
pub mod hall;
pub mod hash;
pub mod history;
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
pub mod sign_in_link;
pub mod site;
pub mod sitting;
pub mod telephone;
pub mod time;
pub mod token;
pub mod total;
pub mod watermark;
pub mod wire;
pub mod witness;
pub mod wording;
pub mod zone;

#[cfg(test)]
mod golden;

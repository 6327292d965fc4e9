//! What a paper is worth: answer keys, sealing, scoring. Pure: bytes and values in, values and bytes out; no I/O, no clock, no
//! randomness (keys and nonces come in as arguments).
//!
//! An importer makes a [`protocol::paper::Paper`] and an [`AnswerKey`]; from then on the two never meet again outside a
//! coordinator. The paper is sealed for the browser ([`seal`]); the answer key and the paper's key are wrapped under the
//! cluster key ([`wrap`]); after the sitting each merged attempt is scored against the answer key ([`scoring`]).

pub mod analysis;
pub mod answer_key;
mod cancellation;
pub mod difference;
mod key_set;
pub mod manual;
pub mod normalise;
// Shared by the centre's crates, and no part of what `content` promises.
#[doc(hidden)]
pub mod plural;
pub mod scoring;
pub mod seal;
pub mod wrap;

pub use answer_key::{AnswerKey, ItemKey, Key};
pub use cancellation::{Cancellation, Cancellations, ItemRule, KeyRules};
pub use card_format as cards;
pub use key_set::{KeySet, medium_names};
pub use qti::{
    marks::{self, Marks},
    number::{self, Number},
};
pub use scoring::{ItemScore, ManualMarks, Score, Verdict, score, score_with};

//! Answer keys, sealing of papers, and scoring. The crate is pure: it has no I/O, clock or randomness (encryption keys
//! and nonces are passed in as arguments).
//!
//! An importer produces a [`protocol::paper::Paper`] and an [`AnswerKey`]; from then on, the two are never together
//! outside a coordinator. The paper is sealed (encrypted) for the browser ([`seal`]). The answer key and the paper's
//! encryption key are encrypted under the cluster key ([`wrap`]). After the sitting, each merged attempt is scored
//! against the answer key ([`scoring`]).

#![warn(missing_docs)]

pub mod analysis;
pub mod answer_key;
mod cancellation;
pub mod difference;
mod key_set;
pub mod manual;
pub mod percentile;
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

//! Papers from their import to their release, and who may read a sealed paper or its answer key. Correcting a key changes scores, so
//! that is in `mark::keys`.

pub(crate) mod answer_key;
pub(crate) mod electives;
pub(crate) mod fingerprints;
pub(crate) mod publish;
mod release;
pub(crate) mod repeats;
mod shares;
pub(crate) mod tags;
pub(crate) mod unsealed;
pub(crate) mod verdicts;
pub(crate) mod versions;

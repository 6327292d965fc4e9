//! Papers from their import to their release, and reading a sealed paper. The crate's `verdicts` module decides who may
//! see an answer key. Correcting a key changes scores, so that is in `mark::keys`.

pub(crate) mod answer_key;
pub(crate) mod corrections;
pub(crate) mod electives;
mod penalty;
pub(crate) mod publish;
mod release;
mod shares;
mod sides;
pub(crate) mod tags;
pub(crate) mod unsealed;
pub(crate) mod versions;

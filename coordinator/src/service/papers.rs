//! Papers from their import to their release, and who may read a sealed paper or its answer key. Correcting a key changes scores, so
//! that is in `results`.

pub(super) mod answer_key;
pub(super) mod electives;
pub(super) mod publish;
mod release;
mod shares;
pub(super) mod unsealed;
pub(super) mod verdicts;

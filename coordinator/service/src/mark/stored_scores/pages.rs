//! Reads a set's score rows in pages, by candidate number, so that the state's lock never delays applying Raft entries
//! for long.

use std::iter;

use cluster::raft::{Centre, StateDiskError};
use protocol::ids::CandidateId;
use state::{ScoreRow, ScoreSetKey};

/// Iterates over a set's rows, `at_once` candidates per page. The sitting's scores stay loaded while the iterator
/// lives, and loading them blocks the thread.
pub(super) fn pages(
    centre: &Centre,
    set: ScoreSetKey,
    at_once: usize,
) -> Result<impl Iterator<Item = Vec<ScoreRow>> + use<>, StateDiskError> {
    let scores = centre.load_scores(set.sitting)?;
    let mut after = CandidateId(0);
    Ok(iter::from_fn(move || {
        let rows: Vec<ScoreRow> =
            scores.read(|state| state.scores_after(set, after).take(at_once).cloned().collect());
        after = rows.last()?.candidate;
        Some(rows)
    }))
}

//! Finds the past sittings of candidates whose name or roll number an import changes. The clerk must be warned that
//! those results keep the old values, because only a person knows whether the change is a spelling fix or a different
//! candidate.

use ops_api::PastSitting;
use protocol::{roster::Candidate, time::Instant};
use state::State;

/// Returns each affected past sitting with its number of renamed candidates. Call it before the chunk is imported.
pub(super) fn sittings(state: &State, wanted: &[Candidate], now: Instant) -> Vec<PastSitting> {
    let renamed: Vec<&Candidate> = wanted
        .iter()
        .filter_map(|new| {
            state
                .candidate(new.id)
                .filter(|old| old.name != new.name || old.roll != new.roll)
        })
        .collect();
    let past = state.past_sittings(now).map(|sitting| {
        // Skip sittings in which this candidate number belonged to somebody else.
        let theirs = renamed.iter().filter(|old| {
            let person = state.rostered_person(sitting, old.id);
            person.is_some_and(|person| person.name == old.name && person.roll == old.roll)
        });
        PastSitting {
            sitting: sitting.id,
            candidates: theirs.count() as u64,
            keeps_names: state.keeps_result_records(),
        }
    });
    past.filter(|past| past.candidates > 0).collect()
}

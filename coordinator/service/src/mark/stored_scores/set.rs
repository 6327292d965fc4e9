//! Selects the set of scores that a request refers to.

use protocol::ids::{KeyVersion, SittingId};
use state::{ScoreSet, ScoreSetKey, State};

use crate::{Remedy, Service, ServiceError, query::policy_of};

/// A filter on a sitting's sets of scores. A field that is `None` matches any set.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct SetQuery {
    pub(crate) key_version: Option<u16>,
    pub(crate) count_late: Option<bool>,
}

/// Returns the most recently finished set that matches `query`.
pub(crate) fn chosen(
    service: &Service,
    sitting: SittingId,
    query: SetQuery,
) -> Result<ScoreSetKey, ServiceError> {
    let found = service.centre.read(|state| find(state, sitting, query));
    found.ok_or_else(|| {
        let (exam, has_scores) = service.centre.read(|state| {
            let exam = state
                .sitting(sitting)
                .and_then(|one| one.exam_name().map(str::to_owned));
            (exam, state.current_scores(sitting).is_some())
        });
        if has_scores {
            return ServiceError::conflict(format!(
                "sitting {sitting} has no stored scores with that key version and rule for late answers"
            ));
        }
        ServiceError::conflict(format!("sitting {sitting} has no stored scores"))
            .remedy(exam.map_or(Remedy::Adopt(sitting), Remedy::SeeExamResults))
    })
}

fn find(state: &State, sitting: SittingId, query: SetQuery) -> Option<ScoreSetKey> {
    let is_meant = |key: &ScoreSetKey| {
        query
            .key_version
            .is_none_or(|version| key.key_version == KeyVersion(version))
            && query.count_late.is_none_or(|late| key.policy == policy_of(late))
    };
    let finished = |(key, set): (ScoreSetKey, &ScoreSet)| Some((set.finished?, key));
    state
        .score_sets(sitting)
        .filter(|(key, _)| is_meant(key))
        .filter_map(finished)
        .max()
        .map(|(_, key)| key)
}

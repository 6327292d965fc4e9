//! Reads the scores that versions up to 0.8.0 computed for a sitting and stored. Nothing here computes a score: an
//! exam's result is in [`crate::publish::results`].

mod pages;
pub(super) mod responses;
pub(super) mod rows;
pub(super) mod set;
pub(crate) mod warnings;

use ops_api::{ScoreSetRow, ScoreWarning, mark::stored_scores::ListScoreSets};
use state::{ScoreSet, ScoreSetKey};

use crate::{Caller, Handler, Service, ServiceError, lookup::known_sitting, query::policy_name};

impl Handler for ListScoreSets {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let sitting = known_sitting(&service, self.sitting)?;
        let sets: Vec<(ScoreSetKey, ScoreSetRow)> = service.centre.read(|state| {
            let row = |(key, set): (ScoreSetKey, &ScoreSet)| {
                let row = ScoreSetRow {
                    key_version: key.key_version.0,
                    policy: policy_name(key.policy).to_owned(),
                    finished: set.finished.map(|at| at.0),
                    rows: state.score_count(key),
                    stands: state.current_scores(sitting) == Some(key),
                    outdated: None,
                    warnings: Vec::new(),
                };
                (key, row)
            };
            state.score_sets(sitting).map(row).collect()
        });
        let mut rows = Vec::with_capacity(sets.len());
        for (set, mut row) in sets {
            if row.finished.is_some() {
                row.warnings = warnings::of_set(&service, set).await?;
                row.outdated = ScoreWarning::why_outdated(&row.warnings).filter(|_| row.stands);
            }
            rows.push(row);
        }
        Ok(rows)
    }
}

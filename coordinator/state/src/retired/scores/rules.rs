//! Applies scores and name corrections, after checking that the sitting or answer key that they name exists.

use protocol::{
    ids::{KeyVersion, SittingId},
    merge::LatePolicy,
};

use super::ScoreSetKey;
use crate::{
    model::{
        command::{Command, Stamped},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    state::State,
};

impl State {
    pub(crate) fn decide_scores(
        &mut self,
        stamped: &Stamped,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match &stamped.command {
            Command::RecordScores {
                sitting,
                key_version,
                policy,
                scores,
                last,
            } => {
                let set = self.known_set(*sitting, *key_version, *policy)?;
                self.retired
                    .scores
                    .record(set, scores, *last, self.registry.items_max(), stamped, changes)
            }
            Command::RecordScoreInputs {
                sitting,
                key_version,
                policy,
                record,
            } => {
                let set = self.known_set(*sitting, *key_version, *policy)?;
                self.retired.scores.records.put(changes, set, *record);
                Ok(Outcome::Done)
            }
            Command::CorrectNames { sitting, names } => {
                self.sitting(*sitting)
                    .ok_or(Rejection::UnknownSitting(*sitting))?;
                self.retired.roster_history.correct(*sitting, names, changes)
            }
            // `decide` routes only the commands above to this function.
            _ => Err(Rejection::Misrouted),
        }
    }

    fn known_set(
        &self,
        sitting: SittingId,
        key_version: KeyVersion,
        policy: LatePolicy,
    ) -> Result<ScoreSetKey, Rejection> {
        let paper = self
            .sitting(sitting)
            .ok_or(Rejection::UnknownSitting(sitting))?
            .paper;
        if !self.registry.answer_keys.contains(&(paper, key_version)) {
            return Err(Rejection::UnknownKey {
                paper,
                version: key_version,
            });
        }
        Ok(ScoreSetKey {
            sitting,
            key_version,
            policy,
        })
    }
}

//! The part of `parikshactl sitting export` for scores that versions up to 0.8.0 stored. A sitting has a set of them for
//! each version of its answer key, with and without late answers.

use std::path::Path;

use export::manifest::{FileEntry, Manifest};
use ops_api::{ScoreSetRow, ScoreWarning, machines::logs::GetCluster, mark::stored_scores::ListScoreSets};
use papers::plural::counted;
use protocol::ids::SittingId;

use super::score_warnings;
use crate::{client::Client, failure::Failure, files::NewFile, output::Output, times};

/// The API's name for the policy under which late answers count.
const COUNT_LATE: &str = "count-late";

#[derive(Debug, Clone, Copy, clap::Args)]
pub(super) struct SetFlags {
    /// Export the stored scores that this version of the answer key gave [default: the latest scores]
    #[arg(long, value_name = "VERSION")]
    pub(super) key_version: Option<u16>,
    /// Export the stored scores that count late answers, or with =false those that leave them out
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    pub(super) count_late: Option<bool>,
}

/// The set of scores that is exported, and the sitting's other finished sets.
pub(super) struct StoredScores {
    sitting: SittingId,
    set: ScoreSetRow,
    others: Vec<ScoreSetRow>,
}

impl StoredScores {
    /// Returns `None` if the sitting has no stored scores, and `flags` ask for none.
    pub(super) async fn fetch(
        sitting: SittingId,
        flags: SetFlags,
        client: &Client,
    ) -> Result<Option<Self>, Failure> {
        Self::select(sitting, flags, client.call(ListScoreSets { sitting }).await?)
    }

    /// Selects the set that was finished last among those that match `flags`.
    fn select(
        sitting: SittingId,
        flags: SetFlags,
        mut sets: Vec<ScoreSetRow>,
    ) -> Result<Option<Self>, Failure> {
        sets.retain(|set| set.finished.is_some());
        sets.sort_by_key(|set| (set.stands, set.finished));
        let matches = |set: &ScoreSetRow| {
            flags.key_version.is_none_or(|version| version == set.key_version)
                && flags
                    .count_late
                    .is_none_or(|counts| counts == (set.policy == COUNT_LATE))
        };
        match sets.iter().rposition(matches) {
            Some(index) => Ok(Some(Self {
                sitting,
                set: sets.remove(index),
                others: sets,
            })),
            None if flags.key_version.is_none() && flags.count_late.is_none() => Ok(None),
            None if sets.is_empty() => Err(Failure::Usage(format!(
                "sitting {sitting} has no stored scores; leave out --key-version and --count-late"
            ))),
            None => Err(Failure::Usage(format!(
                "sitting {sitting} has no such set of scores; choose one of these:{}",
                listed(&sets)
            ))),
        }
    }

    /// Returns the flags that select exactly this set.
    pub(super) fn flags(&self) -> SetFlags {
        SetFlags {
            key_version: Some(self.set.key_version),
            count_late: Some(self.set.policy == COUNT_LATE),
        }
    }

    pub(super) async fn write_manifest(
        &self,
        (folder, format): (&Path, &str),
        files: &[FileEntry],
        client: &Client,
    ) -> Result<(), Failure> {
        let cluster = client.call(GetCluster {}).await?;
        let manifest = Manifest {
            version: 1,
            cluster: cluster.name,
            cluster_id: cluster.id,
            sitting: self.sitting.0,
            key_version: self.set.key_version,
            policy: self.set.policy.clone(),
            finished: self.set.finished.unwrap_or_default(),
            format: format.to_owned(),
            files: files.to_vec(),
            outdated: ScoreWarning::why_outdated(&self.set.warnings),
            warnings: self.set.warnings.clone(),
        };
        let json = serde_json::to_vec_pretty(&manifest).map_err(|error| Failure::Other(error.to_string()))?;
        NewFile::create(&folder.join("manifest.json"))?.save(&json)
    }

    /// Says which set was written and which others there are, and prints the set's warnings.
    pub(super) fn explain(&self, output: &Output) {
        let Self { sitting, set, others } = self;
        output.note(&format!(
            "`results` and `responses` have the stored scores by answer key version {} ({}). They are not an exam's result: they know \
             no orders, pass marks or normalisation",
            set.key_version, set.policy
        ));
        if !others.is_empty() {
            output.note(&format!(
                "sitting {sitting} has other sets of scores:{}",
                listed(others)
            ));
        }
        score_warnings::show(*sitting, &set.warnings, output);
    }
}

/// Formats a line for each set, which begins with the flags that select it.
fn listed(sets: &[ScoreSetRow]) -> String {
    let line = |set: &ScoreSetRow| {
        format!(
            "\n  --key-version {} --count-late={}: {}, finished {}{}",
            set.key_version,
            set.policy == COUNT_LATE,
            counted(set.rows, "candidate", "candidates"),
            times::shown(set.finished.unwrap_or_default()),
            if set.stands { ", in force" } else { "" }
        )
    };
    sets.iter().map(line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_flags_reach_every_finished_set_and_the_default_is_the_one_in_force() {
        let set = |key_version, policy: &str, finished| {
            let json = serde_json::json!({
                "key_version": key_version, "policy": policy, "finished": finished, "rows": 1, "stands": finished == Some(30),
            });
            serde_json::from_value::<ScoreSetRow>(json).unwrap()
        };
        let sets = [
            set(1, "in-time-only", Some(10)),
            set(1, COUNT_LATE, Some(20)),
            set(2, "in-time-only", Some(30)),
            set(3, "in-time-only", None),
        ];
        let finished = |sets: &[ScoreSetRow], key_version, count_late| {
            let chosen = StoredScores::select(
                SittingId(1),
                SetFlags {
                    key_version,
                    count_late,
                },
                sets.to_vec(),
            );
            chosen
                .map(|scores| scores?.set.finished)
                .map_err(|failure| failure.to_string())
        };
        assert_eq!(finished(&sets, None, None), Ok(Some(30)));
        assert_eq!(finished(&sets, None, Some(true)), Ok(Some(20)));
        assert_eq!(finished(&sets, Some(1), None), Ok(Some(20)));
        assert_eq!(finished(&sets, Some(1), Some(false)), Ok(Some(10)));
        assert!(
            finished(&sets, Some(3), None)
                .unwrap_err()
                .contains("--key-version 2 --count-late=false")
        );
        assert_eq!(finished(&[], None, None), Ok(None));
        assert!(
            finished(&[], Some(1), None)
                .unwrap_err()
                .contains("no stored scores")
        );
    }
}

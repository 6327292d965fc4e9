//! Commands that only the logs and backups of earlier versions contain. Tests replay them, to get the rows that those
//! versions stored.

use protocol::{
    hash::Hash,
    ids::{CandidateId, DistrictId, KeyVersion, SittingId},
    merge::LatePolicy,
    roster::Candidate,
    time::Instant,
};
use state::{Command, Outcome, ScoreRow, Stamped};

use super::cluster::Cluster;
use crate::samples;

impl Cluster {
    /// Appends a command to the leader's log without the proposer's checks, and returns its outcome.
    pub(super) async fn replay(&self, command: Command) -> Outcome {
        let leader = self.centre(self.leader().await);
        let stamped = Stamped {
            at: leader.now(),
            by: "test".into(),
            command,
        };
        let written = leader.inner.raft.client_write(stamped).await.unwrap();
        written.data.0.unwrap().unwrap()
    }
}

/// Returns the command that plans a sitting of [`samples::PAPER`] outside any exam.
pub(super) fn sitting(title: &str, opens: Instant, closes: Instant) -> Command {
    let Command::PlanSitting { mut sitting, .. } =
        samples::sitting("none", samples::PAPER, title, opens, closes)
    else {
        unreachable!("the sample is a plan");
    };
    sitting.batch.clear();
    Command::CreateSitting(sitting)
}

/// Returns the command that records a score of 7 out of 10 for each of `candidates`.
pub(super) fn scores(sitting: SittingId, candidates: impl Iterator<Item = u32>) -> Command {
    let row = |number: u32| ScoreRow {
        candidate: CandidateId(number),
        total: "7".into(),
        max: "10".into(),
        digest: Hash::blake3(&number.to_be_bytes()),
        right: 7,
        wrong: 3,
        omitted: 0,
        review: 0,
        items: vec![1; 50].into(),
    };
    Command::RecordScores {
        sitting,
        key_version: KeyVersion(1),
        policy: LatePolicy::InTimeOnly,
        scores: candidates.map(row).collect(),
        last: true,
    }
}

/// Returns a roster's candidates of the first district with these numbers.
pub(super) fn candidates(numbers: impl Iterator<Item = u32>, batch: &str) -> Vec<Candidate> {
    let candidate = |number| Candidate {
        id: CandidateId(number),
        district: DistrictId(1),
        name: format!("Candidate {number}"),
        roll: format!("R{number}"),
        batch: batch.into(),
        extra_permille: 0,
        code_hash: Hash::ZERO,
    };
    numbers.map(candidate).collect()
}

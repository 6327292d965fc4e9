//! Scores a sitting. This runs outside the state machine's `apply`, on whichever coordinator got the request. The
//! results are then proposed through Raft as plain values, so that replicas of different versions never diverge. The
//! same attempts and key always produce the same rows.

use std::sync::Arc;

use cluster::{
    keys::cluster_key::{ClusterKey, Secret},
    raft::{Centre, LoadedSitting, ProposeError, StateDiskError},
};
use futures::{StreamExt as _, TryStreamExt as _, stream};
use papers::{AnswerKey, KeySet, ManualMarks, medium_names};
use protocol::{
    hash::Hash,
    ids::{CandidateId, KeyVersion, SittingId},
    merge::{LatePolicy, MergedAttempt},
};
use state::{Command, ScoreRecord, ScoreRow, ScoreSetKey, State, bounds::SCORES_BYTES_PER_COMMAND_MAX};

use crate::{mark::scoring::scripts::Scripts, query::CANDIDATES_AT_ONCE};

/// The actor that proposes the score rows. Only the final command is audited, under the name of the person who
/// requested the scoring.
const BY: &str = "scorer";

/// The maximum number of batches that are being scored, or are scored and waiting to be proposed.
const SCORED_AHEAD: usize = 2;

/// The maximum number of batches in flight to Raft. While one is applied, the next is replicated and a third is
/// encoded.
const RECORDED_AT_ONCE: usize = 3;

const READ_AT_ONCE: usize = 64;

/// The reasons why scoring a sitting can fail. Rows that were already recorded remain as an unfinished set, which does
/// not count.
#[derive(Debug, thiserror::Error)]
pub enum ScoreError {
    #[error("there is no sitting {0}")]
    UnknownSitting(SittingId),
    #[error("the answer key of sitting {0} is not held")]
    NoKey(SittingId),
    /// The answer key is still sealed, because its exam is not closed or its drawn paper is not released.
    #[error("{0}")]
    Sealed(String),
    /// The key has corrections that only an exam's results apply. A set of scores uses one plain key for everybody.
    #[error(
        "sitting {sitting} cannot be scored by itself, because it has {corrections}; the results of \
         exam {exam} have them, and need no scoring"
    )]
    OnlyInExam {
        sitting: SittingId,
        exam: String,
        /// A description of those corrections.
        corrections: String,
    },
    /// The answer key cannot be decrypted or decoded.
    #[error("the answer key of sitting {sitting} cannot be used: {reason}")]
    Key { sitting: SittingId, reason: String },
    /// Proposing the scores to Raft failed.
    #[error(transparent)]
    Propose(#[from] ProposeError),
    /// The attempts cannot be read from disk.
    #[error(transparent)]
    Disk(#[from] StateDiskError),
    #[error("scoring failed: {0}")]
    Failed(String),
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Tally {
    pub(crate) key_version: KeyVersion,
    pub(crate) scored: u64,
    /// The number of scored attempts with items that a person must still decide.
    pub(crate) under_review: u64,
}

/// Scores every started attempt of a sitting with the latest answer key, and records the rows and the inputs that they
/// were computed from. Scoring and proposing are pipelined. The set is marked as finished only when all rows are
/// recorded.
pub(crate) async fn score_sitting(
    centre: &Centre,
    cluster_key: &ClusterKey,
    sitting: SittingId,
    policy: LatePolicy,
    by: &str,
) -> Result<Tally, ScoreError> {
    // Read the inputs before scoring. If they change meanwhile, the recorded inputs differ from the state's, and the
    // staleness check then compares the set row by row.
    let inputs = centre.read(|state| state.score_inputs(sitting));
    let (key, key_version) = key_for_everybody(centre, cluster_key, sitting)?;
    let scorer = Arc::new(Scorer::new(
        centre.load_counted(sitting).await?,
        cluster_key,
        key,
        policy,
    ));
    let set = ScoreSetKey {
        sitting,
        key_version,
        policy,
    };
    let candidates = scorer.candidates();
    let pieces = stream::iter(candidates.chunks(CANDIDATES_AT_ONCE).map(<[_]>::to_vec));
    let sums = pieces
        .map(|piece| score_piece(Arc::clone(&scorer), piece))
        .buffered(SCORED_AHEAD)
        .map(|batch| async { record_batch(centre, set, batch?).await })
        .buffer_unordered(RECORDED_AT_ONCE)
        .try_fold(Sums::default(), async |sums, batch| Ok(sums.with(&batch)))
        .await?;
    if !sums.needs_comparison && centre.read(State::keeps_result_records) {
        let record = ScoreRecord {
            inputs,
            rows: sums.checksum.hash(),
            open: sums.open,
        };
        let command = Command::RecordScoreInputs {
            sitting,
            key_version,
            policy,
            record,
        };
        centre.propose(BY, command).await?;
    }
    record(centre, set, &[], Part::Last, by).await?;
    let tally = Tally {
        key_version,
        ..sums.tally
    };
    tracing::info!(%sitting, %key_version, scored = tally.scored, "a sitting was scored");
    Ok(tally)
}

/// Scores a sitting's attempts in memory, with one answer key and one policy for late answers.
pub(crate) struct Scorer {
    key: AnswerKey,
    policy: LatePolicy,
    scripts: Scripts,
    attempts: Arc<LoadedSitting>,
}

#[derive(Debug, Default)]
pub(crate) struct Batch {
    pub(crate) rows: Vec<ScoreRow>,
    /// The number of attempts that are not handed in.
    pub(crate) open: u32,
    /// The candidates whose attempt was reopened after a hand-in and is still open.
    pub(crate) reopened: Vec<CandidateId>,
    /// Candidate numbers that began the exam but are not registered. They get no score.
    pub(crate) unregistered: Vec<CandidateId>,
}

/// A checksum of a set's rows that does not depend on their order.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct RowsChecksum([u8; 32]);

/// The totals over all recorded batches.
#[derive(Debug, Default)]
struct Sums {
    tally: Tally,
    checksum: RowsChecksum,
    open: u32,
    /// Whether the set has warnings that a `ScoreRecord` cannot express, about unregistered numbers or reopened
    /// attempts. No record is then stored, so the set is always compared in full.
    needs_comparison: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Part {
    More,
    Last,
}

impl Scorer {
    pub(crate) fn new(
        attempts: LoadedSitting,
        cluster_key: &ClusterKey,
        key: AnswerKey,
        policy: LatePolicy,
    ) -> Self {
        let attempts = Arc::new(attempts);
        Self {
            scripts: Scripts::new(&attempts, cluster_key, &key),
            key,
            policy,
            attempts,
        }
    }

    pub(crate) fn key(&self) -> &AnswerKey {
        &self.key
    }

    /// Reads the state, with the sitting's scores loaded.
    pub(crate) fn read<T>(&self, read: impl FnOnce(&State) -> T) -> T {
        self.attempts.read(|state, _| read(state))
    }

    /// Returns all candidates who have an attempt, in ascending order.
    pub(crate) fn candidates(&self) -> Vec<CandidateId> {
        self.attempts.read(|_, attempts| attempts.candidates())
    }

    /// Scores those of `candidates` who began. Blocks the thread. The state is read in small chunks, so that applying
    /// Raft entries is hardly delayed.
    pub(crate) fn score(&self, candidates: &[CandidateId]) -> Result<Batch, ScoreError> {
        let mut batch = Batch::default();
        for some in candidates.chunks(READ_AT_ONCE) {
            let mut to_score = Vec::with_capacity(some.len());
            self.attempts.read(|state, attempts| {
                for (candidate, attempt) in attempts.counting_of(some, self.policy) {
                    match (attempt.started, state.entrants(candidate).next()) {
                        (None, _) => {}
                        (Some(_), None) => batch.unregistered.push(candidate),
                        (Some(_), Some(_)) => {
                            let marks = self.scripts.marks(state, candidate, &attempt, self.policy);
                            to_score.push((candidate, attempt, marks));
                        }
                    }
                }
            });
            for (candidate, attempt, marks) in to_score {
                let is_open = attempt.submission().is_none();
                batch.open += u32::from(is_open);
                batch
                    .reopened
                    .extend((is_open && !attempt.reopened.is_empty()).then_some(candidate));
                batch
                    .rows
                    .push(score_row(&self.key, candidate, &attempt, self.policy, &marks)?);
            }
        }
        Ok(batch)
    }
}

impl RowsChecksum {
    pub(crate) fn add(&mut self, row: &ScoreRow) {
        let mut hasher = blake3::Hasher::new();
        // The row's other fields are derived from these three.
        hasher
            .update(&row.candidate.0.to_be_bytes())
            .update(row.digest.as_bytes())
            .update(&row.items);
        for (sum, byte) in self.0.iter_mut().zip(hasher.finalize().as_bytes()) {
            *sum ^= byte;
        }
    }

    pub(crate) fn hash(self) -> Hash {
        Hash(self.0)
    }
}

impl Sums {
    fn with(mut self, batch: &Batch) -> Self {
        for row in &batch.rows {
            self.checksum.add(row);
            self.tally.scored += 1;
            self.tally.under_review += u64::from(row.review > 0);
        }
        self.open += batch.open;
        self.needs_comparison |= !batch.unregistered.is_empty() || !batch.reopened.is_empty();
        self
    }
}

async fn score_piece(scorer: Arc<Scorer>, candidates: Vec<CandidateId>) -> Result<Batch, ScoreError> {
    tokio::task::spawn_blocking(move || scorer.score(&candidates))
        .await
        .unwrap_or_else(|error| Err(ScoreError::Failed(error.to_string())))
}

/// Proposes a batch's rows. With a long paper they are split over several commands.
async fn record_batch(centre: &Centre, set: ScoreSetKey, batch: Batch) -> Result<Batch, ScoreError> {
    let row_bytes_max = batch
        .rows
        .iter()
        .map(|row| row.items.len())
        .max()
        .unwrap_or_default();
    let rows_per_command = (SCORES_BYTES_PER_COMMAND_MAX / row_bytes_max.max(1)).max(1);
    for rows in batch.rows.chunks(rows_per_command) {
        record(centre, set, rows, Part::More, BY).await?;
    }
    Ok(batch)
}

async fn record(
    centre: &Centre,
    set: ScoreSetKey,
    rows: &[ScoreRow],
    part: Part,
    by: &str,
) -> Result<(), ProposeError> {
    let command = Command::RecordScores {
        sitting: set.sitting,
        key_version: set.key_version,
        policy: set.policy,
        scores: rows.into(),
        last: part == Part::Last,
    };
    centre.propose(by, command).await.map(drop)
}

/// Returns a sitting's latest answer key. Fails if it has corrections that only an exam's results apply.
pub(super) fn key_for_everybody(
    centre: &Centre,
    cluster_key: &ClusterKey,
    sitting: SittingId,
) -> Result<(AnswerKey, KeyVersion), ScoreError> {
    let (set, version) = key_set(centre, cluster_key, sitting, None)?;
    if set.is_plain() {
        return Ok((set.common, version));
    }
    let exam = centre.read(|state| {
        state
            .exam_of_paper(set.common.paper)
            .unwrap_or_default()
            .to_owned()
    });
    let corrections = if set.cancellations.is_empty() {
        format!(
            "key corrections for {} alone",
            medium_names(set.corrected_mediums())
        )
    } else {
        "a key correction with `spread` or `attempted`".to_owned()
    };
    Err(ScoreError::OnlyInExam {
        sitting,
        exam,
        corrections,
    })
}

/// Returns the answer key common to all mediums, in `version` or else the latest. A version that has scores has no
/// other rules. For any other version, the common key still shows which items are marked by hand.
pub fn answer_key(
    centre: &Centre,
    cluster_key: &ClusterKey,
    sitting: SittingId,
    version: Option<KeyVersion>,
) -> Result<(AnswerKey, KeyVersion), ScoreError> {
    key_set(centre, cluster_key, sitting, version).map(|(set, version)| (set.common, version))
}

/// Decrypts `version` of a sitting's answer key, or the latest if it is `None`. Fails while the key is sealed: its exam
/// is not closed, or its paper was drawn from a question bank and is not released.
fn key_set(
    centre: &Centre,
    cluster_key: &ClusterKey,
    sitting: SittingId,
    version: Option<KeyVersion>,
) -> Result<(KeySet, KeyVersion), ScoreError> {
    let found = centre.read(|state| {
        let paper = state.sitting(sitting)?.paper;
        let version = version.or_else(|| state.paper(paper).map(|row| row.key_version));
        let key =
            version.and_then(|version| Some((version, state.answer_key(paper, version)?.wrapped.clone())));
        Some((paper, key))
    });
    let (paper, key) = found.ok_or(ScoreError::UnknownSitting(sitting))?;
    if let Some(why) = centre.read(|state| state.sealed_by_exam(paper)) {
        return Err(ScoreError::Sealed(why));
    }
    if centre.read(|state| state.is_drawn_and_unreleased(paper)) {
        return Err(ScoreError::Sealed(format!(
            "paper {paper} was drawn from a bank, so its answer key stays sealed until its release"
        )));
    }
    let (version, wrapped) = key.ok_or(ScoreError::NoKey(sitting))?;
    let unusable = |reason: String| ScoreError::Key { sitting, reason };
    let bytes = cluster_key
        .unwrap(Secret::Answers(paper), &wrapped)
        .map_err(|error| unusable(error.to_string()))?;
    let key = KeySet::from_bytes(&bytes).map_err(|error| unusable(error.to_string()))?;
    Ok((key, version))
}

fn score_row(
    key: &AnswerKey,
    candidate: CandidateId,
    attempt: &MergedAttempt,
    policy: LatePolicy,
    marks: &ManualMarks,
) -> Result<ScoreRow, ScoreError> {
    let score = papers::score_with(key, attempt, policy, marks);
    if !score.unknown.is_empty() {
        tracing::warn!(%candidate, items = ?score.unknown, "responses to items that the answer key does not know");
    }
    let counts = score.counts();
    let items = score
        .encode_items()
        .map_err(|error| ScoreError::Failed(error.to_string()))?;
    Ok(ScoreRow {
        candidate,
        total: score.total_text(),
        max: score.max_text(),
        digest: score.digest,
        right: counts.right,
        wrong: counts.wrong,
        omitted: counts.omitted,
        review: counts.review,
        items: items.into(),
    })
}

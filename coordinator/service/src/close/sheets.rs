//! Computes, stores and signs the answer sheets of an approved edition (a closing, or a later exception), outside the
//! state machine's `apply`.
//!
//! The Raft leader does this. The sheets depend only on the frozen registrations and on the logs up to their frozen
//! heads, and the salts are deterministic. So a new leader computes the same sheets, and writes only the missing ones.

mod corrections;
mod differences;
mod draft;
mod records;
mod signing;

use std::time::Duration;

use cluster::{
    keys::cluster_key::ClusterKey,
    raft::{Centre, ProposeError, StateDiskError},
};
use daemon::CancellationToken;
use exams::tree::TreeError;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use protocol::{
    exam::ExamId,
    ids::{CandidateId, LogId},
    limits::ROSTER_PAGE_MAX,
};
use state::{
    Command, State, SubjectCommand,
    closings::{ClosingCommand, SHEETS_BYTES_PER_COMMAND_MAX, SheetPart, Stage},
};

pub use self::draft::Draft;
pub(crate) use self::records::AnswerRecords;

const LOOK_EVERY: Duration = Duration::from_millis(200);
const RETRY_AFTER: Duration = Duration::from_secs(3);

/// The number of sheets that are computed and proposed as one batch.
const SHEETS_AT_ONCE: usize = 500;
const PIECES_IN_FLIGHT: usize = 3;

/// The actor that the audit log names for this task's commands.
const BY: &str = "coordinator";

/// The reasons why answer sheets cannot be computed, stored or signed.
#[derive(Debug, thiserror::Error)]
pub enum SheetError {
    #[error(
        "the main server lacks records of log {0} that the answer sheets were made from; let its exam server deliver them, or import its export"
    )]
    LogMissing(LogId),
    #[error("the answer sheet of candidate {0} {1}")]
    Malformed(CandidateId, String),
    #[error("this edition is signed already, or was never begun")]
    Gone,
    #[error(transparent)]
    Tree(#[from] TreeError),
    #[error(transparent)]
    Differences(#[from] exams::difference::ListError),
    #[error(transparent)]
    Propose(#[from] ProposeError),
    #[error(transparent)]
    Disk(#[from] StateDiskError),
    #[error("making answer sheets failed: {0}")]
    Failed(String),
}

/// Computes, stores and signs answer sheets.
#[derive(Clone)]
pub struct Sheets {
    /// Reads the attempts, and proposes the sheets.
    pub centre: Centre,
    /// Decrypts the answer keys, and derives the board's signing key.
    pub cluster_key: ClusterKey,
}

impl Sheets {
    /// Until `stop` is cancelled, finishes the work that officers have approved: editions of answer sheets, and
    /// adoptions of sittings into an exam. Does nothing while this coordinator is not the leader.
    pub(crate) async fn run(self, stop: CancellationToken) {
        let work = async {
            loop {
                tokio::time::sleep(LOOK_EVERY).await;
                if self.centre.is_leader() && !self.finish_pending().await {
                    tokio::time::sleep(RETRY_AFTER).await;
                }
            }
        };
        stop.run_until_cancelled(work).await;
    }

    /// Finishes all pending editions and any adoption, and returns whether all succeeded. A failure in one exam does
    /// not hold up the others.
    async fn finish_pending(&self) -> bool {
        let pending: Vec<_> = self.centre.read(|state| {
            let exams = state.live_exams().into_iter();
            let last = exams.filter_map(|exam| Some((exam, state.editions(exam).next_back()?)));
            let writing = last.filter(|(exam, row)| {
                row.stage == Stage::Writing && state.edition_to_take_back(*exam).is_none()
            });
            writing.map(|(exam, row)| (exam, row.edition.clone())).collect()
        });
        let mut results = Vec::new();
        for (exam, edition) in pending {
            let written = async {
                self.write(self.draft(exam, edition.clone()).await?).await?;
                self.sign(exam, edition.number, BY).await
            };
            results.push(written.await);
        }
        if let Some(exam) = self.centre.read(State::adopting_exam) {
            results.push(self.adopt(exam).await);
        }
        let errors = results.into_iter().filter_map(Result::err);
        errors
            .inspect(
                |error| tracing::warn!(%error, "an exam's closing or adoption is not finished yet; retrying"),
            )
            .count()
            == 0
    }

    async fn write(&self, draft: Draft) -> Result<(), SheetError> {
        let (exam, number, draft) = (draft.exam, draft.edition.number, std::sync::Arc::new(draft));
        let edition = draft.edition.clone();
        let list = self.blocking(move |sheets| Ok(sheets.list_to_sign(exam, &edition)));
        self.store_list((exam, number), 0, &list.await?).await?;
        let pieces: Vec<Vec<CandidateId>> = draft
            .candidates
            .chunks(SHEETS_AT_ONCE)
            .map(<[_]>::to_vec)
            .collect();
        let written = stream::iter(pieces).map(|piece| {
            let draft = draft.clone();
            async move {
                let parts = self
                    .blocking(move |sheets| sheets.missing_parts(&draft, &piece))
                    .await?;
                self.store(exam, number, parts).await
            }
        });
        written.buffer_unordered(PIECES_IN_FLIGHT).try_collect().await
    }

    /// Proposes `parts`, split over as many commands as the size limit requires.
    pub(crate) async fn store(
        &self,
        exam: ExamId,
        number: u32,
        mut parts: Vec<SheetPart>,
    ) -> Result<(), SheetError> {
        while !parts.is_empty() {
            let mut bytes = 0;
            let fitting = parts.iter().take_while(|part| {
                bytes += part.size();
                bytes <= SHEETS_BYTES_PER_COMMAND_MAX
            });
            let rest = parts.split_off(fitting.count());
            self.propose(
                BY,
                ClosingCommand::Write(exam, number, std::mem::replace(&mut parts, rest)),
            )
            .await?;
        }
        Ok(())
    }

    async fn adopt(&self, exam: ExamId) -> Result<(), SheetError> {
        for sitting in self.centre.read(|state| state.adopting(exam).collect::<Vec<_>>()) {
            let loaded = self.centre.load(sitting).await?;
            for some in loaded
                .read(|state, _| state.candidates_of([sitting]))
                .chunks(ROSTER_PAGE_MAX)
            {
                let ids = loaded.read(|state, _| {
                    let is_rostered = |id| {
                        state
                            .sitting(sitting)
                            .is_some_and(|one| state.rostered_person(one, id).is_some())
                    };
                    let has_begun = |candidate| {
                        state
                            .milestones(protocol::ids::AttemptKey { sitting, candidate })
                            .started
                            .is_some()
                    };
                    some.iter()
                        .copied()
                        .filter(|id| is_rostered(*id) || has_begun(*id))
                        .collect()
                });
                self.propose(BY, ClosingCommand::Enlist(sitting, ids)).await?;
            }
        }
        self.propose(BY, ClosingCommand::FinishAdoption(exam)).await
    }

    pub(crate) async fn propose(&self, by: &str, command: ClosingCommand) -> Result<(), SheetError> {
        self.centre
            .propose(by, Command::Subject(SubjectCommand::Closing(command)))
            .await?;
        Ok(())
    }

    pub(crate) async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Self) -> Result<T, SheetError> + Send + 'static,
    ) -> Result<T, SheetError> {
        let sheets = self.clone();
        let done = daemon::blocking::spawn(move || work(&sheets)).await;
        done.unwrap_or_else(|error| Err(SheetError::Failed(error.to_string())))
    }
}

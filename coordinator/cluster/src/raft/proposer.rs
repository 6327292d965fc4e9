//! Proposes commands from any coordinator. The leader hands them to Raft, a follower forwards them to the leader, and
//! both retry while there is no leader. The timeout is extended while entries are being transferred over a slow line. A
//! command with an unknown outcome is retried only if it is idempotent. Otherwise the caller gets an error. Once an
//! attempt may have taken effect, every failure is [`ProposeError::Uncertain`].

use std::time::Duration;

use futures::StreamExt;
use link::Progress;
use openraft::{
    errors::{ClientWriteError, ForwardReason},
    raft::WriteOption,
};
use protocol::{codec, ids::CoordinatorId};
use state::{Command, Outcome, Rejection, ScoreRow, Stamped, State};
use tokio::time::{Instant, sleep, timeout, timeout_at};

use super::{
    centre::Centre,
    message::{PeerRequest, PeerResponse},
    peers::AskError,
};

/// The maximum encoded size of a command that fits into an entry and a message. The state machine's own limits are
/// lower.
const COMMAND_BYTES_MAX: usize = protocol::limits::MESSAGE_BYTES_MAX - 16 * 1024;

/// The maximum encoded size of a frame's length prefix.
const LENGTH_BYTES_MAX: usize = 5;

/// The maximum encoded size of a score's fixed part (numbers, lengths and digest), without its texts and items.
const SCORE_BYTES_MAX: usize = 96;

/// The length to which the proposer's name, `by`, is truncated.
const BY_BYTES_MAX: usize = 256;

/// The pause between retries of a proposal.
const PAUSE: Duration = Duration::from_millis(50);

/// How much shorter the leader's timeout is than the forwarding coordinator's, so that the leader's response arrives in
/// time.
const ANSWER_TIME: Duration = Duration::from_millis(250);

#[derive(Debug, Clone, thiserror::Error)]
pub enum ProposeError {
    /// The state machine rejected the command. Nothing was changed.
    #[error(transparent)]
    Rejected(#[from] Rejection),
    #[error(
        "this machine of the main server has {0} proposals under way, no more are taken just now; try again"
    )]
    Busy(usize),
    /// No leader could be reached before the timeout. The caller may have proposed other commands before, so the message
    /// speaks only of this one.
    #[error(
        "the main server has no leader that answers ({0}), so the work stopped there; try again when a majority of its machines is up"
    )]
    NoLeader(String),
    /// The command was proposed, but its outcome is unknown.
    #[error(
        "the command was proposed but its outcome is not known ({0}); look whether it was done before you repeat it"
    )]
    Uncertain(String),
    #[error("a command of {0} bytes is over the limit of {COMMAND_BYTES_MAX}; split it")]
    TooLarge(usize),
    /// The command needs a finished upgrade, because a coordinator of an earlier version would stop when it reached the
    /// entry.
    #[error(
        "not every machine of the main server may know this yet ({0}); when all machines run the new version, finish the upgrade"
    )]
    UpgradeNotFinished(&'static str),
    #[error("this machine of the main server has stopped ({0}); ask another")]
    Stopped(String),
}

pub(super) enum ProposeAttempt {
    /// The commands were committed and applied, with these results.
    Done(Outcomes),
    /// No leader accepted the commands. Contains a hint at the current leader, and the reason.
    NotLeader(Option<CoordinatorId>, String),
    /// The commands may have been accepted, but their outcome is unknown.
    Uncertain(String),
    /// The local Raft had shut down before it got the commands, so retrying is pointless.
    Stopped(String),
}

type Outcomes = Vec<Result<Outcome, Rejection>>;

impl ProposeAttempt {
    /// Returns the proposal's result, if this was its last attempt and no earlier one can have taken effect.
    fn into_result(self) -> Result<Outcomes, ProposeError> {
        match self {
            Self::Done(answers) => Ok(answers),
            Self::NotLeader(_, why) => Err(ProposeError::NoLeader(why)),
            Self::Uncertain(why) => Err(ProposeError::Uncertain(why)),
            Self::Stopped(why) => Err(ProposeError::Stopped(why)),
        }
    }

    /// Returns the proposal's result, if an earlier attempt may have taken effect. Even a rejection proves nothing
    /// then, because the state may have changed between the attempts.
    fn into_result_after_doubt(self) -> Result<Outcomes, ProposeError> {
        let why = match self {
            Self::Done(answers) => match answers.iter().find_map(|answer| answer.as_ref().err()) {
                Some(rejection) => {
                    format!("it got no answer, and was refused when it was repeated: {rejection}")
                }
                None => return Ok(answers),
            },
            Self::NotLeader(_, why) | Self::Uncertain(why) | Self::Stopped(why) => why,
        };
        Err(ProposeError::Uncertain(why))
    }
}

impl Centre {
    /// Proposes a command on behalf of `by`, and returns its outcome once it is committed and the leader has applied
    /// it. The timeout is [`super::RaftSettings::propose_timeout_ms`].
    pub async fn propose(&self, by: &str, command: Command) -> Result<Outcome, ProposeError> {
        let outcomes = self.propose_all(by, vec![command]).await?;
        let outcome = outcomes.into_iter().next();
        Ok(outcome.ok_or_else(|| ProposeError::Uncertain("the leader gave no answer".to_owned()))??)
    }

    /// Proposes commands in order without waiting between them, and returns each one's result. If there are several,
    /// all must be idempotent. Together they must fit into one message.
    pub async fn propose_all(&self, by: &str, commands: Vec<Command>) -> Result<Outcomes, ProposeError> {
        self.read(|state| {
            commands
                .iter()
                .try_for_each(|command| state.refuse_retired(command))
        })?;
        let level = self.read(State::level);
        let known = commands.into_iter().map(|command| {
            let name = command.spec().name;
            command
                .at_level(level)
                .ok_or(ProposeError::UpgradeNotFinished(name))
        });
        let commands = known.collect::<Result<Vec<Command>, _>>()?;
        let idempotent = commands.iter().all(|command| command.spec().is_idempotent);
        debug_assert!(
            idempotent || commands.len() == 1,
            "several commands are idempotent"
        );
        let bytes = commands.iter().map(bytes_of).fold(0, usize::saturating_add);
        if bytes > COMMAND_BYTES_MAX {
            return Err(ProposeError::TooLarge(bytes));
        }
        let Ok(_permit) = self.inner.proposals.try_acquire() else {
            return Err(ProposeError::Busy(self.inner.settings.proposals_max));
        };
        for command in &commands {
            self.inner
                .machine
                .check_archive_for(command)
                .await
                .map_err(|error| Rejection::NotPossible(error.to_string()))?;
        }
        let by = &by[..by.floor_char_boundary(BY_BYTES_MAX)];
        let deadline = Instant::now() + self.inner.settings.propose_timeout();
        let mut leader = self.leader();
        let mut may_be_applied = false;
        loop {
            let tried = match leader {
                Some(id) if id == self.id() => self.propose_here(by, commands.clone(), deadline).await,
                Some(id) => self.forward(id, by, &commands, deadline).await,
                None => ProposeAttempt::NotLeader(None, "nobody leads".to_owned()),
            };
            may_be_applied |= matches!(tried, ProposeAttempt::Uncertain(_));
            let has_time = Instant::now() + PAUSE < deadline;
            let hint = match tried {
                ProposeAttempt::NotLeader(hint, _) if has_time => hint,
                ProposeAttempt::Uncertain(_) if has_time && idempotent => None,
                last if may_be_applied => return last.into_result_after_doubt(),
                last => return last.into_result(),
            };
            sleep(PAUSE).await;
            leader = hint
                .filter(|hint| Some(*hint) != leader)
                .or_else(|| self.leader());
        }
    }

    /// Proposes commands as the leader, including forwarded ones. Raft accepts all of them or none.
    pub(super) async fn propose_here(
        &self,
        by: &str,
        commands: Vec<Command>,
        deadline: Instant,
    ) -> ProposeAttempt {
        let count = commands.len();
        let stamped = commands.into_iter().map(|command| Stamped {
            at: self.now(),
            by: by.to_owned(),
            command,
        });
        let handed = self.inner.raft.client_write_many(stamped, WriteOption::default());
        let mut results = match timeout_at(deadline, handed).await {
            Ok(Ok(results)) => results,
            Ok(Err(fatal)) => return ProposeAttempt::Stopped(fatal.to_string()),
            Err(_) => return ProposeAttempt::Uncertain("Raft did not take them in time".to_owned()),
        };
        let mut answers = Vec::with_capacity(count);
        let silence = self.inner.settings.propose_timeout().saturating_sub(ANSWER_TIME);
        while answers.len() < count {
            match self
                .inner
                .sending
                .timeout_at(deadline, silence, results.next())
                .await
            {
                Some(Some(Ok(Ok(written)))) => match written.response.0 {
                    Some(answer) => answers.push(answer),
                    None => {
                        return ProposeAttempt::Uncertain(
                            "the entry was applied without an answer".to_owned(),
                        );
                    }
                },
                // Only this error proves that the entries never reached the log.
                Some(Some(Ok(Err(ClientWriteError::ForwardToLeader(forward))))) => {
                    let why = if forward.reason == ForwardReason::LeaseExpired {
                        format!("no majority answers machine {}", self.id())
                    } else {
                        format!("machine {} does not lead", self.id())
                    };
                    return ProposeAttempt::NotLeader(forward.leader_id.map(CoordinatorId), why);
                }
                Some(Some(Ok(Err(_)))) => {
                    return ProposeAttempt::Uncertain(
                        "another machine became the leader meanwhile".to_owned(),
                    );
                }
                // The entries may be in the log, and are then committed by another leader or after the restart.
                Some(Some(Err(_)) | None) => {
                    return ProposeAttempt::Uncertain(format!("machine {} stopped meanwhile", self.id()));
                }
                None => return ProposeAttempt::Uncertain("no majority confirmed it in time".to_owned()),
            }
        }
        ProposeAttempt::Done(answers)
    }

    async fn forward(
        &self,
        leader: CoordinatorId,
        by: &str,
        commands: &[Command],
        deadline: Instant,
    ) -> ProposeAttempt {
        let Some(address) = self.address_of(leader) else {
            return ProposeAttempt::NotLeader(
                None,
                format!("the address of machine {leader} is not known here"),
            );
        };
        let [command] = commands else {
            return self.forward_all(leader, &address, by, commands, deadline).await;
        };
        let ask = PeerRequest::Propose {
            by: by.to_owned(),
            command: command.clone(),
        };
        match self
            .ask_to_propose(leader, &address, &ask, command.spec().is_idempotent, deadline)
            .await
        {
            Ok(PeerResponse::Proposed(answer)) => ProposeAttempt::Done(vec![answer]),
            Ok(_) => {
                ProposeAttempt::Uncertain(format!("machine {leader} gave an answer to another question"))
            }
            Err(tried) => tried,
        }
    }

    async fn forward_all(
        &self,
        leader: CoordinatorId,
        address: &str,
        by: &str,
        commands: &[Command],
        deadline: Instant,
    ) -> ProposeAttempt {
        let ask = PeerRequest::ProposeAll {
            by: by.to_owned(),
            commands: commands.to_vec(),
        };
        match self.ask_to_propose(leader, address, &ask, true, deadline).await {
            Ok(PeerResponse::ProposedAll(answers)) if answers.len() == commands.len() => {
                ProposeAttempt::Done(answers)
            }
            Ok(_) => {
                ProposeAttempt::Uncertain(format!("machine {leader} gave an answer to another question"))
            }
            Err(tried) => tried,
        }
    }

    /// Sends a proposal to the leader, and converts every failure into the corresponding [`ProposeAttempt`].
    async fn ask_to_propose(
        &self,
        leader: CoordinatorId,
        address: &str,
        ask: &PeerRequest,
        is_idempotent: bool,
        deadline: Instant,
    ) -> Result<PeerResponse, ProposeAttempt> {
        let mut within = deadline.saturating_duration_since(Instant::now());
        if is_idempotent {
            // A dead leader never responds. After an election timeout there is a new leader to retry with.
            within = within.min(Duration::from_millis(self.inner.settings.election_max_ms));
        }
        // The timeout expires only once both the outgoing and the incoming link have stalled. The command goes out on
        // one, but its Raft entry comes back on the other, behind all entries that this coordinator still lacks.
        let expired = |progress: Progress| async move {
            progress.timer(within).expired().await;
            self.inner.receiving.stalled(within).await;
        };
        let peers = &self.inner.peers;
        match peers.ask_until(leader, address, ask, within, expired).await {
            Ok(PeerResponse::NotLeader(hint)) => Err(ProposeAttempt::NotLeader(
                hint,
                format!("machine {leader} does not lead any more"),
            )),
            Ok(PeerResponse::Uncertain(why)) => Err(ProposeAttempt::Uncertain(why)),
            Ok(PeerResponse::Failed(why)) => Err(ProposeAttempt::NotLeader(None, why)),
            Ok(answer) => Ok(answer),
            Err(error @ AskError::Unreachable { .. }) => {
                Err(ProposeAttempt::NotLeader(None, error.to_string()))
            }
            Err(error @ AskError::Unanswered { .. }) => Err(ProposeAttempt::Uncertain(error.to_string())),
        }
    }

    /// Handles commands that another coordinator has forwarded, and responds before that coordinator's timeout.
    pub(super) async fn propose_for_another(&self, by: &str, commands: Vec<Command>) -> PeerResponse {
        let Ok(_permit) = self.inner.proposals.try_acquire() else {
            return PeerResponse::Failed("the leader has too many proposals under way".to_owned());
        };
        if !self.is_leader() {
            return PeerResponse::NotLeader(self.leader());
        }
        let within = self.inner.settings.propose_timeout().saturating_sub(ANSWER_TIME);
        match self.propose_here(by, commands, Instant::now() + within).await {
            ProposeAttempt::Done(answers) => PeerResponse::ProposedAll(answers),
            ProposeAttempt::NotLeader(hint, _) => PeerResponse::NotLeader(hint),
            ProposeAttempt::Uncertain(why) | ProposeAttempt::Stopped(why) => PeerResponse::Uncertain(why),
        }
    }

    /// Waits until the entry at `index` is applied locally, so that the caller can read what was just proposed at
    /// another coordinator. Returns `false` on timeout.
    pub async fn applied_to(&self, index: u64, within: Duration) -> bool {
        let mut applied = self.applied();
        timeout(within, applied.wait_for(|at| *at >= index))
            .await
            .is_ok_and(|at| at.is_ok())
    }
}

/// Returns an upper bound on a command's encoded size. Frames and scores are estimated without encoding them.
fn bytes_of(command: &Command) -> usize {
    match command {
        Command::Frames { frames } => frames.iter().map(|frame| frame.len() + LENGTH_BYTES_MAX).sum(),
        Command::RecordScores { scores, .. } => {
            let bytes = |score: &ScoreRow| score.items.len() + score.total.len() + score.max.len();
            scores.iter().map(|score| bytes(score) + SCORE_BYTES_MAX).sum()
        }
        other => codec::encode(other).map_or(usize::MAX, |bytes| bytes.len()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_failure_is_certain_after_an_attempt_that_may_have_taken_effect() {
        let failures = [
            ProposeAttempt::Done(vec![Err(Rejection::NotPossible("why".into()))]),
            ProposeAttempt::NotLeader(None, "why".into()),
            ProposeAttempt::Stopped("why".into()),
        ];
        for last in failures {
            let result = last.into_result_after_doubt();
            assert!(
                matches!(&result, Err(ProposeError::Uncertain(why)) if why.contains("why")),
                "{result:?}"
            );
        }
        assert!(ProposeAttempt::Done(Vec::new()).into_result_after_doubt().is_ok());
    }
}

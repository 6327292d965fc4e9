//! Implements openraft's network traits on top of [`Peers`]. Nothing is retried here, because openraft retries
//! unanswered RPCs itself.

use std::{future::Future, time::Duration};

use bytes::Bytes;
use daemon::CancellationToken;
use openraft::{
    BasicNode, OptionalSend, RaftNetworkFactory, RaftNetworkV2,
    errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Unreachable},
    network::RPCOption,
    raft::{AppendError, AppendResult, SnapshotResponse, VoteRequest, VoteResponse},
};
use protocol::ids::CoordinatorId;
use tokio::{sync::mpsc, task::spawn_blocking};

use super::{
    activity::Activity,
    appender::Appender,
    message::{Append, Appended, Candidacy, PeerRequest, PeerResponse, SnapshotOffer, transfer_heartbeat},
    peers::{AskError, Peers},
    snapshot::Spool,
    state_disk::StateDiskError,
    state_machine::{Machine, OpenSnapshot},
    target::{TRANSFER_SILENCE, Target},
    types::{Snapshot, TypeConfig, Vote},
};

type RpcError = RPCError<TypeConfig>;

/// The number of snapshot pieces that are read ahead.
const PIECES_AHEAD: usize = 64;

/// The factory that creates a [`Caller`] for each peer.
pub(super) struct Network {
    pub(super) peers: Peers,
    pub(super) machine: Machine,
    pub(super) heartbeat_every: Duration,
    pub(super) sending: Activity,
    pub(super) stop: CancellationToken,
}

/// Sends Raft's RPCs to one peer.
pub(super) struct Caller {
    target: Target,
    appender: Appender,
    machine: Machine,
    /// Ends a transfer when the coordinator stops. openraft would let it finish, and keep the stores open meanwhile.
    stop: CancellationToken,
}

impl RaftNetworkFactory<TypeConfig> for Network {
    type Network = Caller;

    async fn new_client(&mut self, target: u64, node: &BasicNode) -> Caller {
        let target = Target {
            peers: self.peers.clone(),
            id: CoordinatorId(target),
            address: node.addr.clone(),
            heartbeat_every: self.heartbeat_every,
            sending: self.sending.clone(),
        };
        Caller {
            appender: Appender::new(target.clone()),
            target,
            machine: self.machine.clone(),
            stop: self.stop.clone(),
        }
    }
}

impl Caller {
    /// Opens a snapshot of the currently applied state, and returns it with its length in bytes. The offer must state
    /// the length first, so the rows are read twice.
    ///
    /// The snapshot may be newer than the one that openraft asked for. The receiver skips any entries that it is then
    /// sent again.
    async fn snapshot(&mut self, vote: Vote) -> anyhow::Result<(OpenSnapshot, u64)> {
        let machine = self.machine.clone();
        let made = spawn_blocking(move || machine.open_snapshot()).await??;
        anyhow::ensure!(
            made.meta
                .last_log_id
                .is_none_or(|last| last.leader_id <= vote.leader_id),
            "another coordinator leads by now"
        );
        let (mut pieces, mut bytes) = (read_ahead(&made), 0);
        while let Some(piece) = pieces.recv().await {
            bytes += piece
                .inspect_err(|error| tracing::error!(%error, "no snapshot can be made"))?
                .len() as u64;
            self.target.sending.record();
        }
        let entry = made.meta.last_log_id.map_or(0, |entry| entry.index);
        tracing::info!(entry, bytes, "a snapshot was made");
        Ok((made, bytes))
    }

    /// Sends a snapshot, and returns the receiver's vote. An interrupted transfer is not resumed: the next one sends
    /// all rows again. The receiver keeps only the frames that it has fetched.
    async fn send_snapshot(&mut self, vote: Vote) -> Result<Vote, AskError> {
        let id = self.target.id;
        let unanswered = |why: String| AskError::Unanswered { id, why };
        // Send a heartbeat first, to avoid building a snapshot for a peer that is down or would reject it.
        let asked = self.target.append(transfer_heartbeat(vote)).await?;
        if let Appended::HigherVote(higher) = asked {
            return Ok(higher);
        }
        let (made, bytes) = self
            .snapshot(vote)
            .await
            .map_err(|error| unanswered(error.to_string()))?;
        let mut pieces = read_ahead(&made);
        let offer = SnapshotOffer {
            vote,
            meta: made.meta.clone(),
            bytes,
        };
        drop(made);
        let mut stream = self.target.peers.open(id, &self.target.address).await?;
        let progress = stream.progress();
        let silent = |silent: link::Silent| unanswered(silent.to_string());
        let sending = async {
            stream.send_message(&PeerRequest::Snapshot(offer)).await?;
            while let Some(piece) = pieces.recv().await {
                stream.send_bytes(piece?).await?;
            }
            anyhow::Ok(stream.finish()?)
        };
        let sent = progress
            .timeout(TRANSFER_SILENCE, sending)
            .await
            .map_err(silent)?;
        sent.map_err(|error| unanswered(error.to_string()))?;
        loop {
            let answer = progress.timeout(TRANSFER_SILENCE, stream.recv_message::<PeerResponse>());
            let answer = answer.await.map_err(silent)?;
            match answer.map_err(|error| unanswered(error.to_string()))? {
                Some(PeerResponse::Working) => {
                    self.target.peers.record_answer(id, true);
                    self.target.sending.record();
                }
                Some(PeerResponse::Snapshot(vote)) => return Ok(vote),
                Some(PeerResponse::Failed(why)) => return Err(unanswered(why)),
                Some(_) | None => return Err(unanswered("it gave no answer to the snapshot".to_owned())),
            }
        }
    }
}

/// Reads the snapshot's pieces on a blocking thread, which stops when the returned receiver is dropped.
fn read_ahead(snapshot: &OpenSnapshot) -> mpsc::Receiver<Result<Bytes, StateDiskError>> {
    let ((sender, receiver), mut pieces) = (mpsc::channel(PIECES_AHEAD), snapshot.pieces());
    spawn_blocking(move || pieces.all(|piece| sender.blocking_send(piece).is_ok()));
    receiver
}

/// Converts the error for openraft, which backs off before it retries an `Unreachable` peer.
fn rpc_error(error: &AskError) -> RpcError {
    match error {
        AskError::Unreachable { .. } => RPCError::Unreachable(Unreachable::new(error)),
        AskError::Unanswered { .. } => RPCError::Network(NetworkError::new(error)),
    }
}

impl RaftNetworkV2<TypeConfig> for Caller {
    type SnapshotData = Spool;

    async fn append_entries(
        &mut self,
        rpc: Append,
        _option: RPCOption,
    ) -> Result<AppendResult<TypeConfig>, RpcError> {
        let (previous, last) = (rpc.prev_log_id, rpc.last_log_id());
        let sending = async {
            if rpc.entries.is_empty() {
                self.target.heartbeat(rpc).await
            } else {
                self.appender.append(rpc).await
            }
        };
        let Some(appended) = self.stop.run_until_cancelled(sending).await else {
            return Err(RPCError::Unreachable(Unreachable::from_string(
                "this coordinator stops",
            )));
        };
        Ok(match appended.map_err(|error| rpc_error(&error))? {
            Appended::All => Ok(last),
            Appended::UpTo(held) => Ok(held),
            Appended::HigherVote(higher) => Err(AppendError::HigherVote(higher)),
            Appended::Conflict => {
                let impossible =
                    || rpc_error(&self.target.unexpected(PeerResponse::Append(Appended::Conflict)));
                let log_id = previous.ok_or_else(impossible)?;
                Err(AppendError::Conflict { log_id, hint: None })
            }
        })
    }

    async fn vote(
        &mut self,
        rpc: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RpcError> {
        let Target {
            peers, id, address, ..
        } = &self.target;
        let ask = PeerRequest::Vote(Candidacy {
            vote: rpc.vote,
            last: rpc.last_log_id,
        });
        match peers.ask(*id, address, &ask, option.hard_ttl()).await {
            Ok(PeerResponse::Vote(response)) => Ok(response),
            Ok(other) => Err(rpc_error(&self.target.unexpected(other))),
            Err(error) => Err(rpc_error(&error)),
        }
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        _snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        _option: RPCOption,
    ) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
        let target = self.target.clone();
        let sent = tokio::select! {
            closed = cancel => return Err(StreamingError::Closed(closed)),
            sent = self.send_snapshot(vote) => sent,
            higher = target.send_transfer_heartbeats(vote) => Ok(higher),
        };
        match sent {
            Ok(vote) => Ok(SnapshotResponse::new(vote)),
            Err(error) => Err(StreamingError::Unreachable(Unreachable::new(&error))),
        }
    }
}

//! Raft's own calls to the other coordinators, over [`Peers`]. A call that was not answered is tried again by openraft;
//! nothing is retried here.

use std::{future::Future, time::Duration};

use link::StreamError;
use openraft::{
    AnyError, BasicNode, OptionalSend, RaftNetwork, RaftNetworkFactory,
    error::{
        Fatal, InstallSnapshotError, NetworkError, RPCError, RaftError, ReplicationClosed, StreamingError,
        Unreachable,
    },
    network::RPCOption,
    raft::{
        AppendEntriesResponse, InstallSnapshotRequest, InstallSnapshotResponse, SnapshotResponse,
        VoteRequest, VoteResponse,
    },
};
use protocol::ids::CoordinatorId;

use super::{
    activity::Activity,
    appender::Appender,
    message::{Append, PeerRequest, PeerResponse, SNAPSHOT_CHUNK_BYTES, SnapshotOffer, transfer_heartbeat},
    peers::{AskError, Peers},
    snapshot::BuiltSnapshot,
    state_machine::Machine,
    target::{TRANSFER_SILENCE, Target},
    types::{Snapshot, SnapshotMeta, TypeConfig, Vote},
};

type RpcError<E = openraft::error::Infallible> = RPCError<u64, BasicNode, RaftError<u64, E>>;

/// Makes a caller for each of the others.
pub(super) struct Network {
    pub(super) peers: Peers,
    pub(super) machine: Machine,
    pub(super) heartbeat_every: Duration,
    pub(super) sending: Activity,
}

/// Calls one coordinator.
pub(super) struct Caller {
    target: Target,
    appender: Appender,
    machine: Machine,
    /// A snapshot that has not arrived yet: it is not made anew for each try.
    unsent: Option<BuiltSnapshot>,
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
            unsent: None,
        }
    }
}

impl Caller {
    /// A snapshot that goes at least as far as openraft thinks. The receiver passes over entries that it is then sent again.
    async fn snapshot(&mut self, vote: Vote, least: &SnapshotMeta) -> Result<BuiltSnapshot, String> {
        if let Some(made) = self
            .unsent
            .clone()
            .filter(|made| made.meta.last_log_id >= least.last_log_id)
        {
            return Ok(made);
        }
        let machine = self.machine.clone();
        let made = tokio::task::spawn_blocking(move || machine.make_snapshot()).await;
        let made = made.map_err(|error| error.to_string())?.map_err(|error| {
            tracing::error!(%error, "no snapshot can be made");
            error.to_string()
        })?;
        if made
            .meta
            .last_log_id
            .is_some_and(|last| last.leader_id > vote.leader_id)
        {
            return Err("another coordinator leads by now".to_owned());
        }
        Ok(self.unsent.insert(made).clone())
    }

    async fn send_snapshot(&mut self, vote: Vote, least: SnapshotMeta) -> Result<Vote, AskError> {
        let id = self.target.id;
        let unanswered = |why: String| AskError::Unanswered { id, why };
        // None is made for a machine that is off or would refuse it.
        let asked = self.target.append(transfer_heartbeat(vote)).await?;
        if let AppendEntriesResponse::HigherVote(higher) = asked {
            return Ok(higher);
        }
        let BuiltSnapshot { meta, bytes } = self.snapshot(vote, &least).await.map_err(unanswered)?;
        let offer = SnapshotOffer {
            vote,
            meta,
            bytes: bytes.len() as u64,
        };
        let mut stream = self.target.peers.open(id, &self.target.address).await?;
        let progress = stream.progress();
        let silent = |silent: link::Silent| unanswered(silent.to_string());
        let sending = async {
            stream.send_message(&PeerRequest::Snapshot(offer)).await?;
            for start in (0..bytes.len()).step_by(SNAPSHOT_CHUNK_BYTES) {
                let end = bytes.len().min(start + SNAPSHOT_CHUNK_BYTES);
                stream.send_bytes(bytes.slice(start..end)).await?;
            }
            stream.finish()
        };
        let sent = progress
            .timeout(TRANSFER_SILENCE, sending)
            .await
            .map_err(silent)?;
        sent.map_err(|error: StreamError| unanswered(error.to_string()))?;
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

/// openraft pauses before it calls an unreachable coordinator again.
fn rpc_error(error: &AskError) -> RpcError {
    match error {
        AskError::Unreachable { .. } => RPCError::Unreachable(Unreachable::new(error)),
        AskError::Unanswered { .. } => RPCError::Network(NetworkError::new(error)),
    }
}

impl RaftNetwork<TypeConfig> for Caller {
    async fn append_entries(
        &mut self,
        rpc: Append,
        option: RPCOption,
    ) -> Result<AppendEntriesResponse<u64>, RpcError> {
        let appended = if rpc.entries.is_empty() {
            self.target.heartbeat(rpc, option.hard_ttl()).await
        } else {
            self.appender.append(rpc).await
        };
        appended.map_err(|error| rpc_error(&error))
    }

    async fn vote(
        &mut self,
        rpc: VoteRequest<u64>,
        option: RPCOption,
    ) -> Result<VoteResponse<u64>, RpcError> {
        let Target {
            peers, id, address, ..
        } = &self.target;
        match peers
            .ask(*id, address, &PeerRequest::Vote(rpc), option.hard_ttl())
            .await
        {
            Ok(PeerResponse::Vote(response)) => Ok(response),
            Ok(other) => Err(rpc_error(&self.target.unexpected(other))),
            Err(error) => Err(rpc_error(&error)),
        }
    }

    async fn install_snapshot(
        &mut self,
        _rpc: InstallSnapshotRequest<TypeConfig>,
        _option: RPCOption,
    ) -> Result<InstallSnapshotResponse<u64>, RpcError<InstallSnapshotError>> {
        // openraft calls this only from its own `full_snapshot`, which is replaced below.
        Err(RPCError::Unreachable(Unreachable::from(AnyError::error(
            "snapshots go whole, by full_snapshot",
        ))))
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        _option: RPCOption,
    ) -> Result<SnapshotResponse<u64>, StreamingError<TypeConfig, Fatal<u64>>> {
        let target = self.target.clone();
        let sent = tokio::select! {
            closed = cancel => return Err(StreamingError::Closed(closed)),
            sent = self.send_snapshot(vote, snapshot.meta) => sent,
            higher = target.keep_following(vote) => Ok(higher),
        };
        match sent {
            Ok(vote) => {
                self.unsent = None;
                Ok(SnapshotResponse::new(vote))
            }
            Err(error) => Err(StreamingError::Unreachable(Unreachable::new(&error))),
        }
    }
}

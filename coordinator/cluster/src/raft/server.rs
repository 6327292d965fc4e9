//! Serves RPCs from the other coordinators, one request per stream. `accept` calls it for any peer with a coordinator's
//! certificate. Whether that peer is still a member is decided by Raft and the registry.

use std::{sync::Arc, time::Duration};

use link::{Connection, FramedStream, StreamError};
use openraft::{
    async_runtime::WatchReceiver,
    raft::{AppendError, VoteRequest},
};
use protocol::{
    ids::{CoordinatorId, LogId},
    watermark::Watermark,
};
use state::State;
use tokio::{
    sync::Semaphore,
    task::JoinSet,
    time::{interval, timeout},
};

use super::{
    centre::Centre,
    fetch::fetch_logs,
    message::{
        Append, Appended, PeerRequest, PeerResponse, SNAPSHOT_CHUNK_BYTES_MAX, SnapshotOffer, is_transfer,
    },
    peer_heartbeat::HeartbeatSource,
    peers::PEER_MESSAGE_BYTES_MAX,
    snapshot::{IN_MEMORY_BYTES_MAX, Spool},
    state_disk::{JOURNAL_LEVEL, StateDiskError},
    target::TRANSFER_SILENCE,
    types::{Snapshot, SnapshotMeta, Vote},
};
use crate::sessions::visitors::Visitors;

/// The maximum number of one link's streams that are served concurrently.
const STREAMS_MAX: usize = 64;

/// How often the sender of a snapshot receives a [`PeerResponse::Working`] keep-alive.
const WORKING_EVERY: Duration = Duration::from_secs(1);

/// A follower takes no entries while more committed bytes than this wait to be applied. They are read into memory
/// together, and a member that catches up receives them many times faster than it applies them.
pub(super) const UNAPPLIED_BYTES_MAX: u64 = if cfg!(test) { 256 << 10 } else { 32 << 20 };

/// How long entries wait for that, before the leader is told to send them again. It is below [`TRANSFER_SILENCE`].
const APPLY_WITHIN: Duration = Duration::from_secs(5);

pub(crate) async fn serve(
    centre: &Centre,
    visitors: &Arc<dyn Visitors>,
    peer: CoordinatorId,
    link: Connection,
) {
    centre.inner.peers.on_incoming_link(peer);
    let source = Arc::new(HeartbeatSource::on(&link, peer));
    let permits = Arc::new(Semaphore::new(STREAMS_MAX));
    let mut streams = JoinSet::new();
    loop {
        let Ok(permit) = permits.clone().acquire_owned().await else {
            return;
        };
        let stream = tokio::select! {
            stream = link.accept_stream() => stream,
            Some(_) = streams.join_next() => continue,
        };
        let Ok(stream) = stream else { return };
        let stream = stream.with_message_bytes_max(PEER_MESSAGE_BYTES_MAX);
        let visitors = visitors.clone();
        let (centre, source) = (centre.clone(), Arc::clone(&source));
        streams.spawn(async move {
            let _permit = permit;
            if let Err(error) = answer(&centre, (peer, &source), &*visitors, stream).await {
                tracing::debug!(coordinator = %peer, %error, "a question was not answered");
            }
        });
    }
}

async fn answer(
    centre: &Centre,
    (peer, source): (CoordinatorId, &HeartbeatSource),
    visitors: &dyn Visitors,
    mut stream: FramedStream,
) -> Result<(), StreamError> {
    let progress = stream.progress();
    let Ok(asked) = progress
        .timeout(TRANSFER_SILENCE, stream.recv_message::<PeerRequest>())
        .await
    else {
        return Ok(());
    };
    let Some(ask) = asked? else { return Ok(()) };
    let answer = match ask {
        // A removed coordinator's certificate stays valid until it expires, so refuse its requests here. `Admit` has
        // its own refusal, with the reason.
        ask if !matches!(ask, PeerRequest::Admit { .. }) && centre.was_removed(peer) => failed(format_args!(
            "coordinator {peer} was removed: join it with a new token"
        )),
        PeerRequest::Here(heartbeat) => centre.on_heartbeat(source, heartbeat).await,
        _ if !centre.accepts(source) => failed(format_args!(
            "coordinator {peer} runs elsewhere; this is a copy of it"
        )),
        PeerRequest::Vote(asked) => match centre.guard().refuses_vote(&asked) {
            Some(why) => PeerResponse::Failed(why),
            None => centre
                .inner
                .raft
                .vote(VoteRequest::new(asked.vote, asked.last))
                .await
                .map_or_else(failed, PeerResponse::Vote),
        },
        PeerRequest::Append(entries) => append(centre, entries).await,
        PeerRequest::Snapshot(offer) => match centre.guard().refuses_lead(&offer.vote) {
            Some(why) => PeerResponse::Failed(why),
            None => accept_snapshot(centre, peer, offer, &mut stream).await?,
        },
        PeerRequest::ReadFrom => centre.read_from_here().await,
        PeerRequest::Places => PeerResponse::Places(centre.inner.others.live_peers()),
        PeerRequest::Propose { by, command } => centre.propose_for_another(&by, vec![command]).await.alone(),
        PeerRequest::ProposeAll { by, commands } => centre.propose_for_another(&by, commands).await,
        PeerRequest::Frames { log, from } => read(centre, move |own| own.frames_for_peer(log, from)).await,
        PeerRequest::Runs { log, after } => read(centre, move |own| own.runs_for_peer(log, after)).await,
        PeerRequest::Storage => PeerResponse::Storage(centre.storage_report().into()),
        PeerRequest::StorageReport => PeerResponse::StorageReport(centre.storage_report()),
        PeerRequest::Loss(offset) => centre.loss_part(offset).await,
        PeerRequest::Evidence(id, offset) => centre.evidence_part(id, offset).await,
        PeerRequest::Upgrade => PeerResponse::Upgrade(centre.upgrade_step()),
        PeerRequest::Sessions => PeerResponse::Sessions(visitors.sessions()),
        PeerRequest::Clock => PeerResponse::Clock(visitors.clock()),
        PeerRequest::Health => PeerResponse::Health(visitors.health()),
        PeerRequest::Preparations => PeerResponse::Preparations(visitors.preparations()),
        PeerRequest::Checkups => PeerResponse::Checkups(visitors.checkups()),
        PeerRequest::NotReady => PeerResponse::NotReady(visitors.not_ready()),
        PeerRequest::Admit {
            link_address,
            log_is_empty,
        } => centre.admit(peer, link_address, log_is_empty).await,
        PeerRequest::Change(change) => {
            if centre.is_leader() {
                centre.change_here(change).await
            } else {
                PeerResponse::NotLeader(centre.leader())
            }
        }
    };
    stream.send_message(&answer).await?;
    stream.finish()?;
    stream.delivered().await
}

fn failed(error: impl std::fmt::Display) -> PeerResponse {
    PeerResponse::Failed(error.to_string())
}

/// Answers a request that reads frames from the disk.
async fn read(
    centre: &Centre,
    answer: impl FnOnce(&Centre) -> Result<PeerResponse, StateDiskError> + Send + 'static,
) -> PeerResponse {
    let centre = centre.clone();
    let answered = daemon::blocking::spawn(move || answer(&centre)).await;
    answered.map_or_else(failed, |answer| answer.unwrap_or_else(failed))
}

async fn append(centre: &Centre, entries: Append) -> PeerResponse {
    if let Some(why) = centre.guard().refuses_lead(&entries.vote) {
        return PeerResponse::Failed(why);
    }
    if is_transfer(&entries) {
        centre.inner.receiving.record();
    }
    if !entries.entries.is_empty() && !wait_for_applying(centre).await {
        return failed("this coordinator is still applying earlier entries");
    }
    let last = entries.last_log_id();
    let appended = centre.inner.raft.append_entries(entries).await;
    appended.map_or_else(failed, |appended| {
        PeerResponse::Append(match appended {
            Ok(held) if held == last => Appended::All,
            Ok(held) => Appended::UpTo(held),
            Err(AppendError::Conflict { .. }) => Appended::Conflict,
            Err(AppendError::HigherVote(higher)) => Appended::HigherVote(higher),
        })
    })
}

/// Waits until at most [`UNAPPLIED_BYTES_MAX`] are left to apply. Returns `false` after [`APPLY_WITHIN`].
async fn wait_for_applying(centre: &Centre) -> bool {
    let mut applied = centre.applied();
    let so_far = *applied.borrow();
    let due = centre.inner.files.log.due_to_apply(so_far, UNAPPLIED_BYTES_MAX);
    let reached = async { applied.wait_for(|at| *at >= due).await.is_ok() };
    timeout(APPLY_WITHIN, reached).await.unwrap_or(false)
}

/// Receives a snapshot's bytes, fetches the frames that it refers to, and installs it. While fetching and installing,
/// it sends a keep-alive every second.
async fn accept_snapshot(
    centre: &Centre,
    sender: CoordinatorId,
    offer: SnapshotOffer,
    stream: &mut FramedStream,
) -> Result<PeerResponse, StreamError> {
    let current = centre.inner.raft.metrics().borrow_watched().vote;
    if offer.vote < current {
        return Ok(PeerResponse::Snapshot(current));
    }
    let spool = match receive(centre, offer.bytes, stream).await {
        Ok(spool) => spool,
        Err(error) => {
            tracing::warn!(from = %sender, %error, "a snapshot could not be received");
            return Ok(failed(error));
        }
    };
    let mut ticks = interval(WORKING_EVERY);
    let installing = install(centre, sender, offer, spool);
    tokio::pin!(installing);
    loop {
        tokio::select! {
            installed = &mut installing => {
                return Ok(installed.map_or_else(|why| {
                    tracing::warn!(from = %sender, why, "a snapshot could not be taken over");
                    PeerResponse::Failed(why)
                }, PeerResponse::Snapshot));
            }
            _ = ticks.tick() => stream.send_message(&PeerResponse::Working).await?,
        }
    }
}

/// Receives a snapshot's bytes into a [`Spool`]. Only the free disk space limits their size.
async fn receive(centre: &Centre, bytes: u64, stream: &mut FramedStream) -> anyhow::Result<Spool> {
    // Allow for the temporary file, and twice as much for the rows in the store.
    let (needed, free) = (bytes.saturating_mul(3), centre.inner.own.disk.free_bytes());
    anyhow::ensure!(
        bytes <= IN_MEMORY_BYTES_MAX as u64 || needed <= free,
        "it needs {} MiB of disk, and {} are free; make room",
        needed >> 20,
        free >> 20
    );
    let (mut spool, mut received) = (Spool::new(centre.inner.machine.state_disk().dir()), 0);
    while received < bytes {
        let Ok(Ok(Some(piece))) = stream.progress().timeout(TRANSFER_SILENCE, stream.recv()).await else {
            anyhow::bail!("the snapshot broke off");
        };
        anyhow::ensure!(
            (1..=SNAPSHOT_CHUNK_BYTES_MAX).contains(&piece.len()),
            "a piece of the snapshot is empty or too long"
        );
        received += piece.len() as u64;
        spool = daemon::blocking::spawn(move || spool.append(&piece).map(|()| spool)).await??;
    }
    Ok(spool)
}

/// Returns the feature level, the logs and their watermarks in a snapshot. It also verifies all rows against their
/// checksum, because a failed install would shut Raft down. Blocks.
fn logs_of(spool: &mut Spool) -> anyhow::Result<(u16, Vec<(LogId, Watermark)>)> {
    let resident = spool
        .rows()?
        .filter(|row| row.as_ref().map_or(true, |(key, _)| state::is_resident(key)));
    let state = State::restore(resident.collect::<Result<Vec<_>, _>>()?)?;
    Ok((state.level(), state.watermarks().collect()))
}

async fn install(
    centre: &Centre,
    sender: CoordinatorId,
    offer: SnapshotOffer,
    mut spool: Spool,
) -> Result<Vote, String> {
    let decoded = daemon::blocking::spawn(move || (logs_of(&mut spool), spool));
    let (logs, spool) = decoded.await.map_err(|error| error.to_string())?;
    let (level, logs) = logs.map_err(|error| error.to_string())?;
    if level >= JOURNAL_LEVEL {
        centre.inner.machine.state_disk().begin_journalling();
    }
    let holders = holders(centre.id(), sender, &offer.meta);
    let fetched = fetch_logs(centre, &holders, logs).await;
    let fetched = fetched.map_err(|error| error.to_string())?;
    let entry = offer.meta.last_log_id.map_or(0, |entry| entry.index);
    tracing::info!(from = %sender, entry, bytes = offer.bytes, frames = fetched, "a snapshot is installed");
    let made = Snapshot {
        meta: offer.meta,
        snapshot: spool,
    };
    let installed = centre.inner.raft.install_full_snapshot(offer.vote, made).await;
    installed
        .map(|response| response.vote)
        .map_err(|error| error.to_string())
}

/// Returns the coordinators that may have a snapshot's frames: its sender first, then the other members listed in
/// `meta`. A newly joined coordinator has no other list of peers.
fn holders(own: CoordinatorId, sender: CoordinatorId, meta: &SnapshotMeta) -> Vec<(CoordinatorId, String)> {
    let mut holders: Vec<_> = meta
        .last_membership
        .nodes()
        .map(|(id, node)| (CoordinatorId(*id), node.addr.clone()))
        .filter(|(id, _)| *id != own)
        .collect();
    holders.sort_by_key(|(id, _)| *id != sender);
    holders
}

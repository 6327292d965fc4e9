//! Fetches the frames that a snapshot counts from the other coordinators, before it is installed. Once the journal has
//! begun they come as packed runs, which neither side stores in another form.

use anyhow::{Context, Result, anyhow, bail, ensure};
use bytes::Bytes;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use protocol::{
    frame::Frame,
    ids::{CoordinatorId, LogId, Sequence},
    watermark::{Continuity, Watermark},
};
use tokio::sync::Mutex;

use super::{
    centre::Centre,
    message::{FRAMES_BYTES, PeerRequest, PeerResponse},
    missing::Losses,
    state_disk::{CheckedRuns, StateDiskError},
    target::TRANSFER_SILENCE,
};

/// The number of logs that are fetched at the same time, so that reading, sending, verifying and storing overlap.
const LOGS_AT_ONCE: usize = 4;

/// Consecutive frames that were verified to continue a log.
enum Fetched {
    Frames(Vec<Frame>),
    Runs(CheckedRuns),
}

impl Centre {
    /// Answers [`PeerRequest::Frames`]. Blocks.
    pub(super) fn frames_for_peer(&self, log: LogId, from: Sequence) -> Result<PeerResponse, StateDiskError> {
        let frames = self.frames(log, from, FRAMES_BYTES)?;
        Ok(PeerResponse::Frames(
            frames.iter().map(Frame::bytes).cloned().collect(),
        ))
    }

    /// Answers [`PeerRequest::Runs`]. Blocks.
    pub(super) fn runs_for_peer(&self, log: LogId, after: Sequence) -> Result<PeerResponse, StateDiskError> {
        let held = self.read(|state| state.watermark(&log).sequence);
        let disk = self.inner.machine.state_disk();
        Ok(PeerResponse::Frames(
            disk.packed_runs(log, (after, held), FRAMES_BYTES)?.0,
        ))
    }
}

/// Fetches all frames that a snapshot with these `logs` needs, and returns how many it fetched.
pub(super) async fn fetch_logs(
    centre: &Centre,
    holders: &[(CoordinatorId, String)],
    logs: Vec<(LogId, Watermark)>,
) -> Result<u64> {
    let losses = Mutex::new(Losses::new(centre, holders, &logs));
    let counts = stream::iter(logs).map(|log| fetch_log(centre, holders, &losses, log));
    let counts: Vec<u64> = counts.buffer_unordered(LOGS_AT_ONCE).try_collect().await?;
    losses.into_inner().take_summaries().await?;
    Ok(counts.into_iter().sum())
}

/// Fetches the frames of `log` that are missing locally, up to `upto`, and returns how many it fetched. Each batch is
/// stored durably, so an interrupted fetch resumes where it stopped. It skips an archive file that nobody gives, if a
/// holder reports it as lost.
async fn fetch_log(
    centre: &Centre,
    holders: &[(CoordinatorId, String)],
    losses: &Mutex<Losses<'_>>,
    (log, upto): (LogId, Watermark),
) -> Result<u64> {
    let disk = centre.inner.machine.state_disk();
    let reader = disk.clone();
    let (mut at, mut count) = (daemon::blocking::spawn(move || reader.frames_end(log)).await??, 0);
    while at.sequence < upto.sequence {
        let mut fetched = Err(anyhow!("the snapshot names nobody who has them"));
        for (id, address) in holders {
            fetched = if disk.is_journalling() {
                fetch_runs(centre, (*id, address), log, at)
                    .await
                    .map(Fetched::Runs)
            } else {
                fetch_frames(centre, (*id, address), log, at)
                    .await
                    .map(Fetched::Frames)
            };
            if fetched.is_ok() {
                break;
            }
        }
        let machine = centre.inner.machine.clone();
        match fetched {
            Ok(fetched) => {
                let more;
                (at, more) = fetched.end_and_count();
                count += more;
                let store = move || {
                    machine.has_room()?;
                    match &fetched {
                        Fetched::Frames(frames) => machine.state_disk().put_frames(frames),
                        Fetched::Runs(runs) => machine.state_disk().put_runs(runs),
                    }
                };
                daemon::blocking::spawn(store).await??;
            }
            Err(why) => {
                let skipped = losses.lock().await.skip(log, at.sequence.next()).await?;
                at = skipped.with_context(|| {
                    format!(
                        "the frames of log {log} after {} cannot be had: {why}",
                        at.sequence
                    )
                })?;
            }
        }
    }
    Ok(count)
}

/// Fetches at least one frame that follows the watermark `at` from a coordinator, and verifies the hash chain.
pub(super) async fn fetch_frames(
    centre: &Centre,
    from: (CoordinatorId, &str),
    log: LogId,
    mut at: Watermark,
) -> Result<Vec<Frame>> {
    let request = PeerRequest::Frames {
        log,
        from: at.sequence.next(),
    };
    let mut frames = Vec::new();
    for bytes in ask(centre, from, &request).await? {
        let frame = Frame::parse(bytes)?;
        let follows = frame.log() == log && at.continuity(&frame) == Continuity::Next;
        ensure!(follows, "coordinator {} gave frames that do not follow", from.0);
        at = Watermark::after(&frame);
        frames.push(frame);
    }
    Ok(frames)
}

async fn fetch_runs(
    centre: &Centre,
    from: (CoordinatorId, &str),
    log: LogId,
    at: Watermark,
) -> Result<CheckedRuns> {
    let after = at.sequence;
    let runs = ask(centre, from, &PeerRequest::Runs { log, after }).await?;
    let checked = daemon::blocking::spawn(move || CheckedRuns::new(runs, |_| at)).await??;
    ensure!(
        checked.log == log,
        "coordinator {} gave frames of another log",
        from.0
    );
    Ok(checked)
}

async fn ask(
    centre: &Centre,
    (id, address): (CoordinatorId, &str),
    request: &PeerRequest,
) -> Result<Vec<Bytes>> {
    match centre
        .inner
        .peers
        .transfer(id, address, request, TRANSFER_SILENCE)
        .await?
    {
        PeerResponse::Frames(bytes) if !bytes.is_empty() => Ok(bytes),
        PeerResponse::Failed(why) => bail!(why),
        _ => bail!("coordinator {id} does not hold them"),
    }
}

impl Fetched {
    fn end_and_count(&self) -> (Watermark, u64) {
        match self {
            Self::Frames(frames) => (
                frames.last().map_or_default(Watermark::after),
                frames.len() as u64,
            ),
            Self::Runs(runs) => (runs.end, runs.frame_count),
        }
    }
}

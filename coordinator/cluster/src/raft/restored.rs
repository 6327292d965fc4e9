//! Restores a backup's pieces, and replays the changes that followed it. That works like installing a snapshot on a new
//! coordinator, so every log's hash chain and the rows' checksum are verified.

use std::{collections::BTreeMap, path::Path, sync::Arc};

use anyhow::{Context, Result, bail, ensure};
use bytes::Bytes;
use daemon::{Clock, SystemClock};
use openraft::EntryPayload;
use protocol::{
    codec,
    frame::Frame,
    history::History,
    ids::{CoordinatorId, LogId},
    time::Instant,
    watermark::{Continuity, Watermark},
};

use super::{
    backup::Piece,
    changes::Changes,
    data_directory::{STATE_DIRECTORY, set_mark},
    missing::sittings_in,
    salvage::Salvage,
    settings::RaftSettings,
    snapshot::Spool,
    state_disk::{ARCHIVE_DIRECTORY, CheckedRuns, Span, StateDisk},
    state_machine::{EvictionPolicy, Machine},
};

#[derive(Debug)]
pub struct Restored {
    /// The coordinator that made the backup or, if that one has been removed, another member.
    pub by: CoordinatorId,
    /// The time of the last change that was replayed onto the backup, or of the backup itself if none followed it.
    pub made: Instant,
    /// The index of the last Raft entry that the state has.
    pub index: u64,
    /// The history that the state has recorded.
    pub history: History,
    pub cluster: state::Cluster,
    /// The link addresses of the coordinators in the backup.
    pub coordinators: Vec<String>,
    /// The numbers of candidates, papers, sittings and answers, as English text.
    pub holds: String,
    /// English descriptions of anything that could not be restored exactly.
    pub warnings: Vec<String>,
    /// If the backup is incomplete, the one of `warnings` that names the sittings which it lacks.
    pub incomplete: Option<String>,
}

/// What a restore has read of a backup's frames.
#[derive(Default)]
struct Logs {
    /// How far each log goes. The chains are verified here, because an install skips the frames that have a summary.
    ends: BTreeMap<LogId, Watermark>,
    missing: Vec<Span>,
}

impl Logs {
    fn add(&mut self, disk: &StateDisk, frames: Vec<Bytes>) -> Result<()> {
        let frames: Vec<Frame> = frames.into_iter().map(Frame::parse).collect::<Result<_, _>>()?;
        for frame in &frames {
            let end = self.ends.entry(frame.log()).or_default();
            ensure!(
                end.continuity(frame) == Continuity::Next,
                "the frames of log {} break off after {}; take another backup",
                frame.log(),
                end.sequence
            );
            *end = Watermark::after(frame);
        }
        Ok(disk.put_frames(&frames)?)
    }

    fn add_runs(&mut self, disk: &StateDisk, runs: Vec<Bytes>) -> Result<()> {
        let checked = CheckedRuns::new(runs, |log| self.ends.get(&log).copied().unwrap_or_default());
        let checked = checked.map_err(|error| anyhow::anyhow!("{error}; take another backup"))?;
        self.ends.insert(checked.log, checked.end);
        disk.put_runs(&checked)?;
        seal_full_journals(disk)
    }

    fn skip(&mut self, disk: &StateDisk, span: Span) -> Result<()> {
        self.ends.insert(span.log, span.end);
        self.missing.push(span);
        disk.put_missing(span, Instant(SystemClock.wall_ms()))
    }
}

/// Does the archiver's work, so that the journals of many years are not all indexed at once.
fn seal_full_journals(disk: &StateDisk) -> Result<()> {
    disk.full_journals()
        .into_iter()
        .try_for_each(|segment| disk.seal(segment))
}

/// Restores a backup's pieces into a data directory that has no state yet. Blocks.
pub fn take_back(
    data: &Path,
    settings: &RaftSettings,
    pieces: impl Iterator<Item = Result<Vec<u8>>>,
) -> Result<Restored> {
    take_back_with_changes(data, settings, pieces, std::iter::empty())
}

/// Deletes what a failed restore has written.
pub(crate) fn discard_state(data: &Path) -> std::io::Result<()> {
    let written = [STATE_DIRECTORY, ARCHIVE_DIRECTORY].map(|name| data.join(name));
    written
        .iter()
        .filter(|dir| dir.exists())
        .try_for_each(std::fs::remove_dir_all)
}

/// Like [`take_back`], and then applies the `changes` that followed the backup. Their batches may overlap, but must
/// have no gap.
pub(crate) fn take_back_with_changes(
    data: &Path,
    settings: &RaftSettings,
    pieces: impl Iterator<Item = Result<Vec<u8>>>,
    changes: impl Iterator<Item = Changes>,
) -> Result<Restored> {
    let eviction_policy = EvictionPolicy::new(Arc::new(SystemClock), settings);
    let machine = Machine::open(
        &data.join(STATE_DIRECTORY),
        &settings.store,
        eviction_policy,
        Salvage::default(),
    )?;
    let (mut logs, mut summaries, mut rows) = (Logs::default(), Vec::new(), Spool::new(data));
    for piece in pieces {
        match codec::decode_large(&piece?)
            .context("a later version made this backup; restore it with that")?
        {
            Piece::Frames(frames) => logs.add(machine.state_disk(), frames)?,
            Piece::Runs(runs) => logs.add_runs(machine.state_disk(), runs)?,
            Piece::Missing(span) => logs.skip(machine.state_disk(), span)?,
            Piece::Summaries(bytes) => summaries.extend_from_slice(&bytes),
            Piece::Rows(bytes) => rows
                .append(&bytes)
                .with_context(|| format!("its rows cannot be written to {}", data.display()))?,
            Piece::End { by, made, meta } => {
                if !summaries.is_empty() {
                    machine
                        .state_disk()
                        .put_summaries(codec::decode_large(&summaries)?)?;
                }
                machine.install(&meta, rows)?;
                let (made, warning) = replay(&machine, made, changes, &logs.missing)?;
                set_mark(data)?;
                let (index, _) = machine.position()?;
                return machine.read(|state| restored(state, by, (made, index), warning, &logs.missing));
            }
        }
    }
    bail!("its end is missing: it was not copied whole")
}

/// Applies `changes` to the state machine. Returns the time of the last change, and a warning if the resulting checksum
/// differs from the one that the coordinator recorded.
fn replay(
    machine: &Machine,
    mut made: Instant,
    changes: impl Iterator<Item = Changes>,
    missing: &[Span],
) -> Result<(Instant, Option<String>)> {
    const EVICT_EVERY_BATCHES: usize = 64;
    let mut warning = None;
    for (count, batch) in changes.enumerate() {
        let (applied, _) = machine.position()?;
        ensure!(
            batch.after <= applied,
            "the changes after entry {applied} are missing"
        );
        if batch.last() <= applied {
            continue;
        }
        let mut entries = batch.entries;
        entries.retain(|entry| entry.log_id.index > applied);
        for entry in entries.iter_mut().filter(|_| !missing.is_empty()) {
            if let EntryPayload::Normal(stamped) = &mut entry.payload
                && !machine.strip_unreadable(&mut stamped.command)
            {
                entry.payload = EntryPayload::Blank;
            }
        }
        machine.apply_entries(entries)?;
        let (applied, found) = machine.position()?;
        if let Some(expected) = batch.checksum {
            warning = (found != expected).then(|| format!("the data after change {applied} differs from what the main server had; keep this backup, and tell an engineer"));
        }
        made = made.max(batch.at);
        if count % EVICT_EVERY_BATCHES == 0 {
            machine.evict_unused()?;
            machine.evict_pages(0);
            seal_full_journals(machine.state_disk())?;
        }
    }
    Ok((made, warning))
}

fn restored(
    state: &state::State,
    by: CoordinatorId,
    (made, index): (Instant, u64),
    warning: Option<String>,
    missing: &[Span],
) -> Result<Restored> {
    let incomplete = (!missing.is_empty()).then(|| describe_missing(state, missing));
    let answers: u64 = state
        .watermarks()
        .map(|(log, _)| state.log_counts(&log).answered)
        .sum();
    let serving = || state.coordinators().filter(|(_, row)| !row.removed);
    Ok(Restored {
        // The last changes may have removed the coordinator that wrote them.
        by: serving()
            .map(|(id, _)| id)
            .min_by_key(|id| *id != by)
            .unwrap_or(by),
        warnings: incomplete.iter().cloned().chain(warning).collect(),
        incomplete,
        made,
        index,
        history: state.history(),
        cluster: state.cluster().cloned().context("it holds no main server")?,
        coordinators: serving().map(|(_, row)| row.entry.link_address.clone()).collect(),
        holds: format!(
            "candidates {}, papers {}, sittings {}, answers {answers}",
            state.people_by_district().values().sum::<u64>() as usize,
            state.paper_refs().count(),
            state.sittings().count()
        ),
    })
}

/// Names the sittings whose records are in the logs of the `missing` files, and says how to get them back.
fn describe_missing(state: &state::State, missing: &[Span]) -> String {
    let sittings = sittings_in(state, missing)
        .into_iter()
        .filter_map(|id| state.sitting(id));
    let names: Vec<_> = sittings
        .map(|sitting| format!("\"{}\" (sitting {})", sitting.title, sitting.id.0))
        .collect();
    let names = if names.is_empty() {
        "no planned sitting".to_owned()
    } else {
        names.join(", ")
    };
    format!(
        "this backup is INCOMPLETE, because files of the main server's archive were lost. It lacks recorded answers of {names}. It has \
         everything else, also the answer sheets and results. Keep every earlier backup: the main server takes those answers from one, once \
         you name its drive as the backup's folder"
    )
}

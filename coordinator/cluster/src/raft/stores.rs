//! Opens Raft's log and the state for a start. It first reads and checks both, and only then writes. A refusal must leave
//! every file as it was, because the person may have tried the wrong copy, and this may be the only one of the rest.
//!
//! If the stored data is damaged, or the state was wiped, the coordinator starts empty and replicates everything from
//! its peers. They also tell it how far the cluster had come ([`super::rollback_guard`]). If it knows no peers, it
//! refuses to start, because nobody has the lost data. Damaged frames are [salvaged](super::salvage) first. A wiped log
//! alone is tolerated. A marker file beside the log records that a log once existed.

use std::{
    cell::RefCell,
    fs,
    io::{self, Read},
    path::{Path, PathBuf},
    sync::{Arc, OnceLock},
    thread,
};

use daemon::Clock;
use protocol::ids::CoordinatorId;
use store::{disk::Disk, durable::Checkpoint, held_file, whole_file};

use super::{
    data_directory::{LOG_DIRECTORY, STATE_DIRECTORY, has_begun},
    log_store::LogStore,
    peer_table::PeerTable,
    salvage::{FrameSource, Repairs, Salvage},
    settings::RaftSettings,
    start_error::StartError,
    state_disk::{ARCHIVE_DIRECTORY, StateDiskError, adopt_finished_copy, compact, has_database},
    state_machine::{EvictionPolicy, Machine},
    wal::Wal,
};

/// A warning left in the data directories, for anybody who is looking for files to delete.
const NOTE: &str = "\
This is what the main server knows: papers, candidates, ANSWERS, marks. Delete nothing here, also when the disk is full.

मुख्य सर्व्हरची सर्व माहिती येथे आहे: प्रश्नपत्रिका, उमेदवार, उत्तरे, गुण. येथील काहीही पुसू नका.

मुख्य सर्वर की सारी जानकारी यहाँ है: प्रश्नपत्र, उम्मीदवार, उत्तर, अंक। यहाँ कुछ भी न मिटाएँ।
";

/// The coordinator's opened storage.
pub(super) struct Opened {
    pub(super) log: LogStore,
    pub(super) machine: Machine,
    pub(super) others: PeerTable,
    /// Whether this data directory has never had a log.
    pub(super) is_new: bool,
    /// A message for operators, if unusable data was set aside.
    pub(super) lost: Option<String>,
}

/// Where a coordinator's storage is, and what can replace its lost parts.
pub(super) struct Storage {
    pub(super) id: CoordinatorId,
    pub(super) data: PathBuf,
    pub(super) settings: RaftSettings,
    pub(super) clock: Arc<dyn Clock>,
    pub(super) disk: Disk,
    pub(super) backup: Arc<FrameSource<'static>>,
    /// Whether the coordinator has joined other ones.
    pub(super) has_seeds: bool,
}

pub(super) async fn open(storage: Storage) -> Result<Opened, StartError> {
    daemon::blocking::spawn(move || open_blocking(storage))
        .await
        .map_err(|error| StartError::Raft(error.to_string()))?
}

fn open_blocking(storage: Storage) -> Result<Opened, StartError> {
    let Storage {
        id,
        data,
        settings,
        clock,
        disk,
        backup,
        has_seeds,
    } = storage;
    let eviction_policy = EvictionPolicy::new(clock, &settings);
    let io = |source| StartError::Io {
        path: data.clone(),
        source,
    };
    fs::create_dir_all(&data).map_err(io)?;
    let others = PeerTable::open(&data).map_err(io)?;
    let is_new = !has_begun(&data);
    let ((wal, machine), lost) = if has_seeds || others.addresses().iter().any(|(other, _)| *other != id) {
        // The backup's drive may be slow or hang, so it is searched only if there is no peer.
        let read = |may_be_empty| {
            read(
                &data,
                &settings,
                &eviction_policy,
                Salvage::default(),
                may_be_empty,
            )
        };
        match read(is_new) {
            Err(error) if error.is_caused_by_data() => {
                let lost = format!(
                    "machine {id} of the main server could not use what was on its disk ({}) and takes everything from the others; what was there lies in {}, to be deleted once all machines are in order",
                    error.in_short(),
                    set_aside(&data).map_err(io)?.display()
                );
                (read(true)?, Some(lost))
            }
            stores => (stores?, None),
        }
    } else {
        let stores = undoing_if_refused(&data, |salvage| {
            let backup = Some(&*backup);
            read(
                &data,
                &settings,
                &eviction_policy,
                Salvage { backup, ..salvage },
                is_new,
            )
        });
        (stores.map_err(|error| with_advice(error, &data))?, None)
    };
    let machine = compacted(machine, &settings, eviction_policy)?;
    machine.state_disk().resume_journal()?;
    let log = LogStore::new(wal.begin()?);
    if let Some(applied) = machine.last_applied() {
        log.raise_vote_to(applied)?;
    }
    for name in [LOG_DIRECTORY, STATE_DIRECTORY] {
        whole_file::note(&data.join(name), NOTE);
    }
    machine.wait_for(disk.clone());
    Ok(Opened {
        log: log
            .purging_after(machine.applied(), machine.failed())
            .waiting_for(disk),
        machine,
        others,
        is_new,
        lost,
    })
}

/// Shrinks the database if that is due, and then opens the state again.
fn compacted(
    machine: Machine,
    settings: &RaftSettings,
    eviction_policy: EvictionPolicy,
) -> Result<Machine, StateDiskError> {
    machine.state_disk().remove_compaction_remains()?;
    if !machine.state_disk().is_compaction_due() {
        return Ok(machine);
    }
    let dir = machine.state_disk().dir().to_owned();
    drop(machine);
    compact(&dir, &settings.store)?;
    let machine = Machine::open(&dir, &settings.store, eviction_policy, Salvage::default())?;
    machine.state_disk().remove_compaction_remains()?;
    Ok(machine)
}

/// Runs `check`, which opens the state with the salvage that it gets. If that fails, the database and the archive are
/// put back as they were: sled writes when it opens a database, and a repair may write files and still lack others.
///
/// Without room for a copy of the database, `check` runs all the same, because a full disk must not prevent a start.
pub(super) fn undoing_if_refused<T>(
    data: &Path,
    check: impl FnOnce(Salvage<'_>) -> Result<T, StartError>,
) -> Result<T, StartError> {
    let (archive, repairs) = (data.join(ARCHIVE_DIRECTORY), RefCell::default());
    let state_dir = data.join(STATE_DIRECTORY);
    let adopted = adopt_finished_copy(&state_dir)?;
    let (checkpoint, had_archive) = (Checkpoint::take(&state_dir), archive.exists());
    let checked = check(Salvage {
        repairs: Some(&repairs),
        ..Salvage::default()
    });
    if checked.is_err() {
        match checkpoint.and_then(Checkpoint::put_back) {
            Ok(()) => {
                undo_repairs(repairs.take(), (!had_archive).then_some(&archive));
                if let Some(former) = adopted {
                    // The next start finds the database under either name.
                    let _ = fs::rename(&state_dir, former);
                }
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => {
                tracing::warn!(%error, "opening the database has changed its files, and that cannot be undone");
            }
        }
    }
    checked
}

/// Undoes a repair that the database no longer lists, and removes the folder if the repair has made it. What stays does
/// no harm, so errors are ignored.
fn undo_repairs(Repairs { created, replaced }: Repairs, new_archive: Option<&PathBuf>) {
    for file in &created {
        let _ = fs::remove_file(file);
    }
    for (path, mut former) in replaced {
        let mut bytes = Vec::new();
        if held_file::is_displaced(&former, &path) && former.read_to_end(&mut bytes).is_ok() {
            let _ = whole_file::replace(&path, &bytes);
        }
    }
    if let Some(archive) = new_archive.filter(|_| !created.is_empty()) {
        let _ = fs::remove_file(archive.join("README.txt")).and_then(|()| fs::remove_dir(archive));
    }
}

/// Reads the log and the state, and checks that they fit together. It changes neither the log nor a journal.
fn read(
    data: &Path,
    settings: &RaftSettings,
    eviction_policy: &EvictionPolicy,
    salvage: Salvage<'_>,
    may_be_empty: bool,
) -> Result<(Wal, Machine), StartError> {
    let (log_dir, state_dir) = (data.join(LOG_DIRECTORY), data.join(STATE_DIRECTORY));
    let (wal, read_log) = (OnceLock::new(), || Wal::read(&log_dir, settings.segment_bytes));
    // Losing only the log is tolerated: the state has every entry applied here, and the rollback guard compensates for
    // the lost Raft vote.
    let check = |wal: &Wal, applied| match applied {
        None if wal.is_empty() && !may_be_empty => Err(StartError::Wiped(log_dir.clone())),
        None if wal.purged().is_some() => Err(StartError::Wiped(state_dir.clone())),
        applied => Ok(wal.check_continues(applied)?),
    };
    if !has_database(&state_dir) {
        check(&read_log()?, None)?;
    }
    let raft_log = |visit: &mut dyn FnMut(_) -> _| {
        if let Ok(wal) = wal.get_or_init(read_log) {
            wal.visit_frames(visit);
        }
    };
    let machine = thread::scope(|scope| {
        scope.spawn(|| wal.get_or_init(read_log));
        let salvage = Salvage {
            raft_log: Some(&raft_log),
            ..salvage
        };
        Machine::open(&state_dir, &settings.store, eviction_policy.clone(), salvage)
    });
    let (wal, machine) = (wal.into_inner().unwrap_or_else(read_log)?, machine?);
    check(&wal, machine.last_applied())?;
    Ok((wal, machine))
}

/// Turns the errors for which `recover` helps a coordinator without peers into those that say so.
fn with_advice(error: StartError, data: &Path) -> StartError {
    let data = data.to_owned();
    match error {
        StartError::State(StateDiskError::Archive(_)) => StartError::LacksFrames(data),
        StartError::Log(cause) if cause.is_caused_by_data() => StartError::UnusableLog { data, cause },
        other => other,
    }
}

/// Moves the log, the state and the archive into a new folder, and returns its path. Earlier ones stay, because the
/// peers may have lost their data too.
fn set_aside(data: &Path) -> io::Result<PathBuf> {
    let aside = held_file::path_aside(&data.join("data"))?;
    fs::create_dir(&aside)?;
    whole_file::sync_parent(&aside)?;
    for name in [LOG_DIRECTORY, STATE_DIRECTORY, ARCHIVE_DIRECTORY] {
        match fs::rename(data.join(name), aside.join(name)) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            _ => {}
        }
    }
    whole_file::sync_parent(&aside.join(LOG_DIRECTORY))?;
    whole_file::sync_parent(&data.join(LOG_DIRECTORY))?;
    Ok(aside)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_set_aside_outlives_the_next_time() {
        let data = tempfile::tempdir().unwrap();
        let [first, _] = ["the only copy", "empty"].map(|content| {
            fs::write(data.path().join(STATE_DIRECTORY), content).unwrap();
            set_aside(data.path()).unwrap()
        });
        assert_eq!(fs::read(first.join(STATE_DIRECTORY)).unwrap(), b"the only copy");
    }
}

//! The folder that is configured for the backup, the state that the backup's threads share about it, and its status.

use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use anyhow::{Context, Result, ensure};
use daemon::CancellationToken;
use ops_api::machines::backups::{BackupCheck, BackupDrive, BackupStatus};
use protocol::{history::HistoryId, time::Instant};
use serde::{Deserialize, Serialize};
use state::State;
use store::whole_file;
use upkeep::drives;

use super::{
    check::Checker,
    drive::{self, check_folder, check_key_is_absent},
    full::time_in_name,
    label::Label,
    own_disk::{self, Shortage},
    segment::Position,
    series::{ROOT, Series},
    settings::BackupSettings,
};
use crate::{
    keys::cluster_key::ClusterKey,
    raft::{BACKUP_RECORD, Centre, FileKey, Span},
};

/// A backup that has not been up to date for this long raises an alarm.
pub(super) const BEHIND_AFTER: Duration = Duration::from_mins(1);
/// How long a change of folder waits for the writer to leave the old drive, which may hang.
const MARKED_WITHIN: Duration = Duration::from_secs(3);
const NOTE: &str = "This is the encrypted backup of a Pariksha installation. Change nothing here.\r\n\
To restore it, you need this folder and the file cluster.key. Never keep that file on this drive.\r\n\
    On a new PC: sudo pariksha setup --restore THIS-FOLDER --cluster-key cluster.key\r\n\
    At a board: see `pariksha-coordinator restore --help`.\r\n";

#[derive(Debug)]
pub struct ContinuousBackup {
    pub(super) centre: Centre,
    pub(super) key: ClusterKey,
    pub(super) data: PathBuf,
    pub(super) settings: BackupSettings,
    /// The program that runs trial restores. Without one they run in this process.
    pub(super) checker: Option<Checker>,
    pub(super) stop: CancellationToken,
    /// The runtime on which the backup's threads call Raft.
    pub(super) runtime: tokio::runtime::Handle,
    target: Mutex<Arc<Target>>,
    /// Locked while `backup.json` is written, so that a replaced [`Target`] cannot overwrite its successor's record.
    saving: Mutex<()>,
}

/// The content of `backup.json`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(super) struct Record {
    pub(super) folder: PathBuf,
    pub(super) series: String,
    /// The history whose entries `series` has.
    #[serde(default)]
    pub(super) history: HistoryId,
    /// Whether the folder was set while one officer approved alone. That officer has the cluster key, so this backup
    /// stops when a second officer is added.
    pub(super) is_sole_officers: bool,
    /// The highest Raft index that may have been written to the folder `series`. It is saved before the entries are
    /// written, so a series that goes further was written by another copy of this data directory.
    pub(super) written_max: u64,
    pub(super) current_at: Option<Instant>,
}

/// The configured backup folder, or else the one in the data directory. Setting a folder, even the same one, creates a
/// new `Target`. The `progress` lock is never held during I/O on the drive.
#[derive(Debug)]
pub(super) struct Target {
    pub(super) replaced: CancellationToken,
    pub(super) is_on_own_disk: bool,
    progress: Mutex<Progress>,
}

#[derive(Debug)]
pub(super) struct Progress {
    pub(super) record: Record,
    /// When the backup was last up to date, or else when this target was created.
    pub(super) current_since: tokio::time::Instant,
    /// The writer thread's position, and a token that is cancelled when the writer loses the drive or starts a new
    /// chain of entries.
    pub(super) connection: Option<(Position, CancellationToken)>,
    pub(super) newest_full: Position,
    /// The number of the chain of entries that failed its check, if no check has passed since.
    pub(super) damaged_chain: Option<u32>,
    /// The number of a chain that lacks files or has a damaged one, until a new chain has its full backup.
    pub(super) broken_chain: Option<u32>,
    /// Whether the files that a restore needs were found complete since the drive connected.
    pub(super) is_read_through: bool,
    pub(super) checked_at: Option<Instant>,
    pub(super) checked_by: Option<BackupCheck>,
    /// The archive files that the newest full backup lacks.
    pub(super) missing: Vec<Span>,
    pub(super) missing_sittings: Option<Vec<u32>>,
    /// The damaged archive files that the last search of the drive has not repaired.
    pub(super) searched_in_vain: BTreeSet<FileKey>,
    /// The writer has found the drive full, and asks the maintainer to delete an old backup.
    pub(super) needs_room: bool,
    pub(super) shortage: Option<Shortage>,
    pub(super) writer_problem: Option<String>,
    pub(super) maintainer_problem: Option<String>,
}

impl Record {
    pub(super) fn read(data: &Path) -> Option<Self> {
        serde_json::from_slice(&fs::read(data.join(BACKUP_RECORD)).ok()?).ok()
    }

    pub(super) fn series_path(&self) -> PathBuf {
        self.folder.join(ROOT).join(&self.series)
    }
}

impl Progress {
    /// Records that a restore would not get through `chain`, so that the writer begins a new one.
    pub(super) fn set_broken(&mut self, chain: u32) {
        (self.broken_chain, self.record.current_at) = (Some(chain), None);
    }
}

impl Target {
    /// Without a `named` folder, the backup is in the data directory.
    fn new(named: Option<Record>, centre: &Centre, data: &Path, key: &ClusterKey) -> Arc<Self> {
        let is_on_own_disk = named.is_none();
        let progress = Progress {
            record: named.unwrap_or_else(|| own_disk_record(centre, data, key)),
            current_since: tokio::time::Instant::now(),
            connection: None,
            newest_full: Position::default(),
            damaged_chain: None,
            broken_chain: None,
            is_read_through: false,
            checked_at: None,
            checked_by: None,
            missing: Vec::new(),
            missing_sittings: None,
            searched_in_vain: BTreeSet::new(),
            needs_room: false,
            shortage: None,
            writer_problem: None,
            maintainer_problem: None,
        };
        Arc::new(Self {
            replaced: CancellationToken::new(),
            is_on_own_disk,
            progress: progress.into(),
        })
    }

    pub(super) fn progress(&self) -> MutexGuard<'_, Progress> {
        lock(&self.progress)
    }

    pub(super) fn record(&self) -> Record {
        self.progress().record.clone()
    }

    /// Describes a failure, and what to do about it, for the backup's alarm.
    pub(super) fn problem(&self, error: &anyhow::Error) -> String {
        if self.is_on_own_disk {
            own_disk::problem(error)
        } else {
            drive::problem(error)
        }
    }

    pub(super) fn status(&self, centre: &Centre) -> BackupStatus {
        let progress = self.progress();
        let lacks_full = progress
            .connection
            .as_ref()
            .is_some_and(|(end, _)| end.chain != progress.newest_full.chain);
        let lag = (progress.current_since.elapsed() > BEHIND_AFTER).then_some(if lacks_full {
            "it is behind until a full backup is written; leave the drive connected"
        } else if progress.connection.is_some() && !progress.is_read_through {
            "it is being read through, as after each connection of the drive; leave the drive connected"
        } else {
            "it is more than a minute behind; check that the drive answers, and that this machine reaches the others"
        });
        let damage = progress
            .damaged_chain
            .map(|_| "it was found damaged, and is being written again; use another drive")
            .or(progress.broken_chain.map(|_| {
                "some of its files were deleted or damaged, so a new full backup is being written; leave the drive connected"
            }));
        // While files are lost, the archive's own alarm says what the backup lacks.
        let is_repaired =
            !progress.missing.is_empty() && !progress.missing.iter().any(|span| centre.has_lost(span));
        let outdated = is_repaired
            .then_some("it lacks answers that the archive has again, so a new full backup is being written; leave the drive connected");
        BackupStatus {
            folder: progress.record.folder.display().to_string(),
            current_at: progress.record.current_at.map(|at| at.0),
            checked_at: progress.checked_at.map(|at| at.0),
            problem: progress
                .writer_problem
                .as_deref()
                .or(progress.maintainer_problem.as_deref())
                .or(damage)
                .or(outdated)
                .or(lag)
                .map(str::to_owned),
            checked_by: progress.checked_by,
            missing_sittings: progress.missing_sittings.clone(),
        }
    }
}

impl ContinuousBackup {
    pub(super) fn open(
        centre: Centre,
        key: ClusterKey,
        data: &Path,
        (settings, checker): (BackupSettings, Option<Checker>),
        stop: CancellationToken,
    ) -> Self {
        let file = data.join(BACKUP_RECORD);
        // An unreadable record becomes the default, whose empty folder raises the alarm for a missing drive.
        let read = || Record::read(data).unwrap_or_default();
        let target = Target::new(file.exists().then(read), &centre, data, &key).into();
        Self {
            centre,
            key,
            data: data.into(),
            settings,
            checker,
            stop,
            runtime: tokio::runtime::Handle::current(),
            target,
            saving: Mutex::default(),
        }
    }

    /// Lists the drives that could store the backup. Blocks.
    pub fn drives(&self) -> Vec<BackupDrive> {
        let usable = drives::writable(&self.data)
            .into_iter()
            .filter(|folder| check_key_is_absent(folder, &self.key).is_ok());
        usable
            .filter_map(|folder| {
                Some(BackupDrive {
                    free_bytes: drives::free_bytes(&folder).ok()?,
                    folder: folder.to_str()?.into(),
                })
            })
            .collect()
    }

    /// Sets the folder that the backup is written to. With `None`, it goes to the data directory. An error's message
    /// says what to do. Blocks.
    pub fn set_folder(&self, folder: Option<&Path>, named_by: NamedBy) -> Result<()> {
        let is_sole_officers = named_by == NamedBy::SoleOfficer || self.centre.read(State::approves_alone);
        if let Some(folder) = folder {
            self.prepare(folder)
                .with_context(|| format!("{} cannot take the backup", folder.display()))?;
        }
        let (saving, old) = (lock(&self.saving), self.target());
        let record = folder.map(|folder| {
            let series = || Record {
                series: new_series_name(&self.centre),
                ..Record::default()
            };
            let kept = Some(old.record())
                .filter(|record| !old.is_on_own_disk && !record.series.is_empty())
                .unwrap_or_else(series);
            Record {
                folder: folder.into(),
                is_sole_officers,
                current_at: None,
                ..kept
            }
        });
        self.write_record(record.as_ref())?;
        let target = Target::new(record, &self.centre, &self.data, &self.key);
        *lock(&self.target) = target;
        old.replaced.cancel();
        drop(saving);
        // The writer marks the old series as stopped. Wait for that, because the caller may unmount the drive next.
        upkeep::within(MARKED_WITHIN, || old.progress().connection.is_none());
        self.report();
        tracing::info!(?folder, "the backup's folder is set");
        Ok(())
    }

    fn prepare(&self, folder: &Path) -> Result<()> {
        check_folder(folder, &self.data, &self.key)?;
        let root = folder.join(ROOT);
        let written = fs::create_dir_all(&root)
            .and_then(|()| whole_file::sync_parent(&root))
            .and_then(|()| crate::drive_files::write(&root.join("README.txt"), NOTE.as_bytes()));
        written.context("the main server's user must be able to write there")
    }

    pub(super) fn target(&self) -> Arc<Target> {
        lock(&self.target).clone()
    }

    /// Applies `change` to the target's record and saves it durably. Fails if the target has been replaced.
    pub(super) fn save(&self, target: &Target, change: impl FnOnce(&mut Record)) -> Result<()> {
        let _saving = lock(&self.saving);
        ensure!(!target.replaced.is_cancelled(), "another folder was named");
        change(&mut target.progress().record);
        if target.is_on_own_disk {
            return Ok(());
        }
        self.write_record(Some(&target.record()))
    }

    fn write_record(&self, record: Option<&Record>) -> Result<()> {
        let file = self.data.join(BACKUP_RECORD);
        let written = match record {
            Some(record) => whole_file::replace(&file, &serde_json::to_vec(record)?),
            None if file.exists() => fs::remove_file(&file).and_then(|()| whole_file::sync_parent(&file)),
            None => Ok(()),
        };
        // Convert the `io::Error` to text, so that `drive::problem` does not blame the backup's drive.
        written.map_err(|error| {
            anyhow::anyhow!(
                "{} cannot be written ({error}); check this machine's own disk",
                file.display()
            )
        })
    }

    /// Fails if the folder was set under a sole officer and a second officer has since been added. Call it after
    /// reading the data to write, so that nothing from after that addition can reach the first officer's drive.
    /// Also fails if the backup would take room that the coordinator needs.
    pub(super) fn check_allowed(&self, target: &Target) -> Result<()> {
        ensure!(
            !target.record().is_sole_officers || self.centre.read(State::approves_alone),
            "it has stopped, because there are two officers now and the first has the key; have the PC's administrator name a folder that no officer gets alone"
        );
        self.check_room(target)
    }

    /// Publishes the status of the backup on a drive, and logs each new problem. The backup on the own disk is left out,
    /// because the archiver and the other coordinators take a reported backup for a second copy.
    pub(super) fn report(&self) {
        self.centre.report_storage(|report| {
            let target = self.target();
            let status = (!target.is_on_own_disk).then(|| target.status(&self.centre));
            let [before, now] =
                [&report.backup, &status].map(|one| one.as_ref().and_then(|one| one.problem.as_deref()));
            match now {
                _ if now == before => {}
                Some(problem) => tracing::error!(problem, "the backup has a problem"),
                None => tracing::info!("the backup's problem is gone"),
            }
            report.backup = status;
        });
    }
}

/// Who chose the backup's folder. Whoever chose it, a backup that was set up under a sole officer stops when a second
/// officer is added.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NamedBy {
    /// The only officer, in the console.
    SoleOfficer,
    /// Somebody on the machine itself who can read the data directory.
    Root,
}

/// Returns the record that continues the newest series on the own disk. It is never saved, because a copy of the data directory has
/// its own copy of the series.
fn own_disk_record(centre: &Centre, data: &Path, key: &ClusterKey) -> Record {
    let folder = own_disk::folder(data);
    let newest = Series::all_in(&folder.join(ROOT)).unwrap_or_default().pop();
    let label = newest
        .as_ref()
        .and_then(|series| Label::read(&series.path, key).ok()?);
    let name = newest.and_then(|series| Some(series.path.file_name()?.to_str()?.to_owned()));
    Record {
        folder,
        series: name.unwrap_or_else(|| new_series_name(centre)),
        history: label.map_or_default(|label| label.history.id),
        written_max: u64::MAX,
        ..Record::default()
    }
}

pub(super) fn new_series_name(centre: &Centre) -> String {
    format!(
        "{}_machine-{}_{:08x}",
        time_in_name(centre.now()),
        centre.id(),
        rand::random::<u32>()
    )
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

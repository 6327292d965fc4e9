//! Archive files are lost: what the backup writes then, what a restore makes of it, and where a repair finds the frames.
//! The tests drive the search and the maintainer step by step.

use std::{
    fs,
    path::{Path, PathBuf},
};

use daemon::CancellationToken;
use ops_api::machines::backups::{BackupCheck, BackupStatus};
use protocol::{ids::SittingId, time::Instant};
use state::Command;
use tempfile::TempDir;

use super::Search;
use crate::{
    backup::{
        BackupSettings, ContinuousBackup, ROOT,
        full::Full,
        maintainer::Maintainer,
        restore,
        segment::{Position, SegmentWriter},
        series::Series,
        target::Record,
    },
    keys::{backup_file, cluster_key::ClusterKey},
    raft::{self, BACKUP_RECORD, Centre, NextChanges, StateDiskError, tests::past_exam::PastExam},
};

const OWN: &str = "2030_machine-1";

struct Drive {
    folder: TempDir,
    data: TempDir,
    key: ClusterKey,
}

impl Drive {
    fn new() -> Self {
        let data = tempfile::tempdir().unwrap();
        Self {
            folder: tempfile::tempdir().unwrap(),
            key: ClusterKey::read_or_create(&data.path().join("key"), [7; 32]).unwrap(),
            data,
        }
    }

    fn series(&self, name: &str) -> PathBuf {
        let path = self.folder.path().join(ROOT).join(name);
        fs::create_dir_all(&path).unwrap();
        path
    }

    /// Names the drive as the backup's folder, with a series of its own. No thread runs.
    fn name(&self, centre: &Centre) -> ContinuousBackup {
        self.series(OWN);
        let record = Record {
            folder: self.folder.path().into(),
            series: OWN.into(),
            ..Record::default()
        };
        fs::write(
            self.data.path().join(BACKUP_RECORD),
            serde_json::to_vec(&record).unwrap(),
        )
        .unwrap();
        ContinuousBackup::open(
            centre.clone(),
            self.key.clone(),
            self.data.path(),
            (BackupSettings::default(), None),
            CancellationToken::new(),
        )
    }

    fn full(&self, centre: &Centre, series: &Path) -> Full {
        let (index, pieces) = centre.backup_with_index().unwrap();
        let full = Full::new(series, Position { chain: 1, index }, Instant(0), 0);
        full.write(&self.key, pieces.map(|piece| Ok(piece?))).unwrap();
        full
    }

    /// Writes all changes after the index `after` into one segment.
    fn changes(&self, centre: &Centre, series: &Path, after: u64) {
        let mut segment = SegmentWriter::create(
            series,
            Position {
                chain: 1,
                index: after,
            },
            &self.key,
        )
        .unwrap();
        while let NextChanges::Batch(batch) = centre.changes_after(segment.end.index).unwrap() {
            segment.append(&batch).unwrap();
        }
    }

    fn file(&self, centre: &Centre, path: &Path) {
        let sealed = backup_file::sealed(&self.key, centre.backup().unwrap());
        fs::write(path, sealed.flat_map(Result::unwrap).collect::<Vec<_>>()).unwrap();
    }

    fn fulls(&self) -> Vec<Full> {
        Series::list(&self.series(OWN)).unwrap().fulls
    }
}

/// Runs some rounds of the search and the maintainer, and returns the status after them.
fn tend(backup: &ContinuousBackup) -> BackupStatus {
    let target = backup.target();
    let mut search = Search::new(backup, &target);
    let maintainer = Maintainer::new(backup, target.clone(), 1, CancellationToken::new());
    for _ in 0..4 {
        backup.centre.find_missing_files();
        search.look().unwrap();
        maintainer.tend_fulls().unwrap();
    }
    target.status(&backup.centre)
}

fn lose(exam: &PastExam, file: &Path) -> Vec<u8> {
    let bytes = fs::read(file).unwrap();
    fs::remove_file(file).unwrap();
    exam.centre().find_missing_files();
    bytes
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_repair_searches_every_series_and_copy_once() {
    let (mut exam, drive, safe) = (PastExam::planned().await, Drive::new(), Drive::new());
    exam.deliver(1).await;
    let (first, second) = (drive.series("2020_machine-2"), safe.series("2021_machine-3"));
    let early = drive.full(exam.centre(), &first);
    // A forked log's frames are among the changes too.
    exam.cluster.give(1, exam.forked()).await;
    exam.deliver(19).await;
    safe.changes(exam.centre(), &second, early.position.index);
    let whole = safe.full(exam.centre(), safe.folder.path());
    safe.file(exam.centre(), &safe.folder.path().join("centre.backup"));
    exam.archive();

    let backup = drive.name(exam.centre());
    let (target, files) = (backup.target(), exam.files());
    let mut search = Search::new(&backup, &target);
    assert_eq!(search.look().unwrap(), 0, "nothing is damaged");
    let bytes = lose(&exam, &files[0]);
    assert!(search.look().unwrap() > 0 && !files[0].exists());
    assert_eq!(search.look().unwrap(), 0, "nothing is new");

    // The file begins in one machine's full backup, and ends in another's changes.
    let other = drive.series("2021_machine-3");
    fs::remove_dir(&other).unwrap();
    fs::rename(&second, &other).unwrap();
    search.look().unwrap();
    assert_eq!(fs::read(&files[0]).unwrap(), bytes);

    // The file is lost again while the drive is away.
    let (root, away) = (drive.folder.path().join(ROOT), safe.data.path().join("away"));
    fs::rename(&root, &away).unwrap();
    lose(&exam, &files[0]);
    assert_eq!(search.look().unwrap(), 0);
    fs::rename(&away, &root).unwrap();
    assert!(search.look().unwrap() > 0 && files[0].exists());
    fs::remove_dir_all(&other).unwrap();

    let copies = [
        (whole.path, drive.folder.path().join(ROOT).join("carried.full")),
        (
            safe.folder.path().join("centre.backup"),
            drive.folder.path().join("centre.backup"),
        ),
    ];
    for (kept, copy) in copies {
        let last = files.last().unwrap();
        lose(&exam, last);
        assert!(search.look().unwrap() == 1 && !last.exists());
        fs::rename(&kept, &copy).unwrap();
        assert!(search.look().unwrap() == 1 && last.exists());
        fs::rename(&copy, &kept).unwrap();
    }
    assert_eq!(exam.frames_lacking_at(1), 0);
    drop(backup);
    exam.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn the_backup_goes_on_without_lost_files_and_is_completed_when_an_earlier_drive_is_named() {
    let (exam, old, new) = (PastExam::archived().await, Drive::new(), Drive::new());
    let earlier = old.full(exam.centre(), &old.series("2020_machine-1"));
    assert!(!earlier.path.join("missing").exists());
    let files = exam.files();
    lose(&exam, &files[0]);
    // Nobody knows of this damage until the full backup meets it.
    let mut bytes = fs::read(&files[2]).unwrap();
    *bytes.last_mut().unwrap() ^= 1;
    fs::write(&files[2], bytes).unwrap();

    let status = tend(&new.name(exam.centre()));
    assert_eq!((status.problem, status.missing_sittings), (None, Some(vec![1])));
    assert!(status.checked_at.is_some() && status.checked_by.is_some());
    let [incomplete] = &new.fulls()[..] else {
        panic!("an incomplete backup is written once")
    };
    assert_eq!(incomplete.missing().unwrap().len(), 2);
    raft::check_whole(incomplete.pieces(&new.key).unwrap()).unwrap();

    assert_eq!(tend(&old.name(exam.centre())).missing_sittings, None);
    assert_eq!((old.fulls().len(), exam.frames_lacking_at(1)), (1, 0));

    exam.hold_next_exam().await;
    let status = tend(&new.name(exam.centre()));
    assert_eq!(
        (status.problem, status.missing_sittings, new.fulls().len()),
        (None, None, 2)
    );
    let restored = restore(new.folder.path(), &new.key, tempfile::tempdir().unwrap().path());
    assert_eq!(restored.unwrap().state.warnings, Vec::<String>::new());
    exam.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn an_incomplete_backup_restores_gains_a_machine_and_is_repaired_from_a_copy_of_the_file() {
    let (mut exam, drive) = (PastExam::archived().await, Drive::new());
    let (series, file) = (drive.series(OWN), exam.files().remove(1));
    let copy = lose(&exam, &file);
    let lacking = exam.frames_lacking_at(1);
    assert!((1..1000).contains(&lacking));
    let full = drive.full(exam.centre(), &series);
    // While the file is back, its frames are delivered again. The replay cannot compare them with anything.
    fs::write(&file, &copy).unwrap();
    for repeated in &exam.delivered {
        exam.cluster.give(1, repeated.clone()).await;
    }
    exam.hold_next_exam().await;
    drive.changes(exam.centre(), &series, full.position.index);

    let restored = exam
        .replace_data(|data| restore(drive.folder.path(), &drive.key, data))
        .await;
    let state = restored.unwrap().state;
    assert!(
        state.holds.ends_with("sittings 2, answers 10050"),
        "{}",
        state.holds
    );
    assert_eq!(state.warnings, Vec::from_iter(state.incomplete));
    assert!(
        state.warnings[0].contains("answers of \"Long ago\" (sitting 1)."),
        "{:?}",
        state.warnings
    );

    exam.restart(1).await;
    exam.cluster
        .give(1, Command::AddDistrict { name: "Latur".into() })
        .await;
    let newcomer = exam.join().await;
    exam.restart(newcomer).await;
    for id in [1, newcomer] {
        exam.until_alarm_names(id, Some(&[1])).await;
        let centre = exam.cluster.centre(id);
        assert!(matches!(
            centre.load(SittingId(1)).await,
            Err(StateDiskError::Archive(_))
        ));
        assert_eq!(centre.read(|state| state.uncounted(SittingId(1)).count()), 0);
        centre.load(SittingId(2)).await.unwrap();
        assert_eq!(
            exam.frames_lacking_at(id),
            lacking,
            "the log's other frames are kept"
        );
    }

    fs::write(&file, &copy).unwrap();
    for id in [1, newcomer] {
        exam.until_alarm_names(id, None).await;
        assert_eq!(exam.frames_lacking_at(id), 0);
    }
    exam.stop().await;
}

#[test]
fn the_kind_of_a_check_is_known_unless_the_earlier_version_checked_last() {
    let drive = Drive::new();
    let full = Full::new(&drive.series(OWN), Position::default(), Instant(0), 11);
    full.write(&drive.key, std::iter::empty()).unwrap();
    full.set_checked(Some((Instant(7), BackupCheck::Reading)))
        .unwrap();
    assert_eq!(fs::read_to_string(full.path.join("checked")).unwrap(), "7");
    assert_eq!(full.checked_by(), Some(BackupCheck::Reading));
    fs::write(full.path.join("checked"), "8").unwrap();
    assert_eq!((full.checked_at(), full.checked_by()), (Some(Instant(8)), None));
}

//! Evicted frames move to files, are read and repaired there, and leave a database that shrinks.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::{Arc, Mutex},
    time::Duration,
};

use futures::FutureExt as _;
use protocol::{frame::Frame, ids::Sequence, time::Instant};
use state::Command;

use super::{
    cluster::{Cluster, eventually, settings},
    eviction::plan,
    past_exam::PastExam,
    writer::Writer,
};
use crate::raft::{
    Centre, RaftSettings, StateDiskError,
    pacer::Pacer,
    state_disk::{StateDisk, compact},
};

fn files(data: &Path) -> Vec<PathBuf> {
    let all = fs::read_dir(data.join("archive"))
        .unwrap()
        .map(|entry| entry.unwrap().path());
    let mut all: Vec<_> = all.filter(|path| path.extension().unwrap() == "frames").collect();
    all.sort();
    all
}

fn has_moved(centre: &Centre) -> bool {
    centre.read(|state| {
        state
            .watermarks()
            .all(|(log, end)| centre.archive().end(log) == end)
    }) && centre.archive().entries(|entry| entry.is_in_database).is_empty()
}

async fn nothing_is_archived(cluster: &Cluster) {
    cluster.centre(1).evict_unused();
    tokio::time::sleep(Duration::from_secs(3)).await;
    assert!(!cluster.data(1).join("archive").exists());
}

fn report_a_checked_backup(centre: &Centre) {
    let backup = ops_api::machines::backups::BackupStatus {
        current_at: Some(i64::MAX),
        checked_at: Some(0),
        // An exam that is lost for good must not keep later ones in the database.
        missing_sittings: Some(vec![9]),
        ..Default::default()
    };
    centre.report_storage(|report| report.backup = Some(backup));
}

async fn with_a_past_exam(voters: u64) -> (Cluster, Writer, Command) {
    let cluster = Cluster::new(
        voters,
        RaftSettings {
            rest_after_ms: 0,
            ..settings()
        },
        None,
    )
    .await;
    let mut node = cluster.register_node("mumbai-1").await;
    plan(&cluster, 1).await;
    let first = node.frames(100, 5);
    cluster.give(1, first.clone()).await;
    for _ in 0..12 {
        cluster.give(1, node.frames(100, 5)).await;
    }
    (cluster, node, first)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn two_coordinators_archive_after_the_upgrade_and_repair_each_other() {
    let (mut cluster, mut node, repeated) = with_a_past_exam(2).await;
    nothing_is_archived(&cluster).await;
    cluster
        .give(1, Command::FinishUpgrade { level: state::LEVEL })
        .await;
    cluster.caught_up(&[1, 2]).await;
    let frames = cluster.content(1).frames;
    eventually("all frames have moved", || {
        has_moved(cluster.centre(1)) && has_moved(cluster.centre(2))
    })
    .await;

    // Whether these frames are repeated or forked, only the deleted file can tell.
    fs::remove_file(&files(&cluster.data(2))[0]).unwrap();
    cluster.give(1, repeated).await;
    cluster.caught_up(&[1, 2]).await;
    assert_eq!(
        cluster
            .centre(2)
            .read(|state| state.log_counts(&node.log()).forks),
        0
    );

    let whole = [1, 2].map(|id| {
        let file = files(&cluster.data(id)).remove(id as usize - 1);
        (fs::read(&file).unwrap(), file)
    });
    for (bytes, file) in &whole {
        fs::write(file, &bytes[..bytes.len() - 1]).unwrap();
        eventually("the file is repaired", || fs::read(file).unwrap() == *bytes).await;
    }
    for _ in 0..30 {
        cluster.give(1, node.frames(1, 1)).await;
    }
    cluster.until_logs_are_purged().await;
    let newcomer = cluster.join().await;
    cluster.caught_up(&[1, 2, newcomer]).await;
    assert!(cluster.snapshots_installed(newcomer) > 0);
    for id in [1, 2, newcomer] {
        let held = cluster.content(id).frames;
        assert!(
            held.starts_with(&frames) && held.len() == frames.len() + 30,
            "coordinator {id}"
        );
    }
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn one_disk_is_not_archived_and_a_lost_file_stops_no_other_command() {
    let (mut cluster, mut node, repeated) = with_a_past_exam(1).await;
    cluster
        .give(1, Command::FinishUpgrade { level: state::LEVEL })
        .await;
    nothing_is_archived(&cluster).await;
    report_a_checked_backup(cluster.centre(1));
    eventually("all frames have moved", || has_moved(cluster.centre(1))).await;
    fs::remove_dir_all(cluster.data(1).join("archive")).unwrap();
    assert!(matches!(
        cluster.centre(1).load(node.sitting).await,
        Err(StateDiskError::Archive(_))
    ));
    cluster.stop(1).await;
    cluster.start(1).await;
    let refusal = cluster.centre(1).propose("test", repeated).await.unwrap_err();
    assert!(refusal.to_string().contains("damaged or missing"), "{refusal}");
    cluster.give(1, node.frames(1, 1)).await;
    eventually("the sitting is named", || {
        cluster.centre(1).storage_report().damaged_archive == Some(vec![1])
    })
    .await;
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn the_archiver_rests_after_each_file_that_it_writes_or_removes_from_the_database() {
    // Below the archive's level, only the test runs the archiver.
    let (mut cluster, ..) = with_a_past_exam(1).await;
    let centre = cluster.centre(1);
    centre.evict_unused();
    report_a_checked_backup(centre);
    let done_at_rests = Arc::new(Mutex::new(Vec::new()));
    let (archive, done) = (centre.archive().clone(), done_at_rests.clone());
    let pacer = Pacer::resting_by(move |_| {
        let (written, removed) = (
            archive.entries(|_| true),
            archive.entries(|entry| !entry.is_in_database),
        );
        done.lock().unwrap().push(written.len() + removed.len());
        async {}.boxed()
    });
    // The first round writes the files, and the second removes their frames from the database.
    for _ in 0..2 {
        centre.archive_round(&pacer).await.unwrap();
    }
    let files = files(&cluster.data(1)).len();
    assert!(files > 1 && has_moved(centre));
    assert_eq!(
        *done_at_rests.lock().unwrap(),
        (1..=2 * files).collect::<Vec<_>>()
    );
    drop(pacer);
    cluster.stop_all().await;
}

#[test]
fn frames_are_read_while_they_move_and_after_an_interrupted_compaction() {
    let (data, mut node) = (tempfile::tempdir().unwrap(), Writer::of(protocol::ids::NodeId(1)));
    let (dir, log) = (data.path().join("state"), node.log());
    let open = || StateDisk::open(&dir, &store::Settings::default()).unwrap().0;
    let Command::Frames { frames } = node.frames(2000, 5) else {
        unreachable!()
    };
    let frames: Vec<_> = frames
        .into_iter()
        .map(|bytes| Frame::parse(bytes).unwrap())
        .collect();
    let reads_all = |disk: &StateDisk| {
        for skipped in (0..=2000).step_by(125) {
            let read = disk.frames_from(log, Sequence(skipped as u64 * 5 + 3));
            assert!(
                read.map(Result::unwrap).eq(frames[skipped..].iter().cloned()),
                "after {skipped}"
            );
        }
    };

    let disk = open();
    for some in frames.chunks(37) {
        disk.put_frames(some).unwrap();
    }
    let mut early = disk.frames_from(log, Sequence(1)).peekable();
    assert!(early.peek().is_some());
    while disk.archive.end(log).sequence < Sequence(10_000) {
        disk.copy_to_archive(log, Sequence(10_000), Instant(0)).unwrap();
        disk.remove_archived(disk.archive.entries(|entry| entry.is_in_database)[0])
            .unwrap();
        reads_all(&disk);
    }
    assert!(files(data.path()).len() > 3 && early.map(Result::unwrap).eq(frames.iter().cloned()));
    drop(disk);

    let used_bytes = || {
        fs::read(dir.join("db"))
            .unwrap()
            .into_iter()
            .filter(|byte| *byte != 0)
            .count()
    };
    let before = used_bytes();
    fs::create_dir(dir.with_extension("shrinking")).unwrap();
    fs::write(dir.with_extension("shrinking").join("db"), "half a copy").unwrap();
    let disk = open();
    disk.remove_compaction_remains().unwrap();
    assert!(disk.is_compaction_due());
    drop(disk);
    compact(&dir, &store::Settings::default()).unwrap();
    reads_all(&open());
    assert!(used_bytes() < before / 10);
    fs::rename(&dir, dir.with_extension("shrinking")).unwrap();
    let disk = open();
    reads_all(&disk);
    disk.remove_compaction_remains().unwrap();
    assert!(!dir.with_extension("before-shrinking").exists());

    let (file, span) = (
        files(data.path()).remove(0),
        disk.archive.holding(log, Sequence(1)).unwrap(),
    );
    let whole = fs::read(&file).unwrap();
    for place in (0..200).chain((200..whole.len()).step_by(101)) {
        let mut bytes = whole.clone();
        bytes[place] ^= 1;
        fs::write(&file, bytes).unwrap();
        assert!(
            disk.archive.verify(span).is_err()
                && disk.frames_from(log, Sequence(1)).any(|frame| frame.is_err()),
            "byte {place}"
        );
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn an_import_in_many_parts_repairs_lost_files_and_a_fork_does_not() {
    let exam = PastExam::archived().await;
    let import = |command: &Command| {
        let Command::Frames { frames } = command else {
            panic!("these are no frames");
        };
        let frames = frames.iter().map(|bytes| Frame::parse(bytes.clone()).unwrap());
        let repair = exam.centre().repair_from_import(frames.collect());
        repair.unwrap().deliverable.len()
    };
    assert_eq!(import(&exam.delivered[0]), 100);
    exam.files()
        .iter()
        .for_each(|file| fs::remove_file(file).unwrap());
    exam.centre().find_missing_files();

    assert_eq!(import(&exam.forked()), 0);
    assert_eq!(import(&exam.delivered[0]), 0);
    assert_eq!(exam.frames_lacking_at(1), 2_000);
    exam.delivered[1..].iter().for_each(|part| _ = import(part));
    assert_eq!(exam.frames_lacking_at(1), 0);
    exam.until_alarm_names(1, None).await;
    exam.stop().await;
}

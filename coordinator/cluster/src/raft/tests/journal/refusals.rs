//! People try other copies of a lone coordinator's folders. What is refused changes nothing, and what is accepted
//! destroys nothing.

use std::sync::Arc;

use store::durable::{Batch, Checkpoint, Durable};
use tempfile::TempDir;

use super::*;
use crate::raft::{
    Recovered,
    salvage::Salvage,
    state_machine::{EvictionPolicy, Machine},
    stores::undoing_if_refused,
};

/// Replaces one of the folders in `data` with the one in `image`.
fn take(folder: &str, image: &TempDir, data: &Path) {
    fs::remove_dir_all(data.join(folder)).unwrap();
    copy(&image.path().join(folder), &data.join(folder));
}

fn log_file(data: &Path) -> PathBuf {
    data.join("raft/0000000000000001.wal")
}

fn append_garbage(file: &Path) {
    fs::write(file, [fs::read(file).unwrap(), b"torn".to_vec()].concat()).unwrap();
}

/// Makes the database due to be shrunk, and adds the remains of an interrupted attempt at that.
fn make_compaction_due(data: &Path) {
    let store = Durable::open(&data.join("state"), &store::Settings::default()).unwrap();
    let mut batch = Batch::default();
    batch.put(b"g", &protocol::codec::encode(&(1_u64 << 40)).unwrap());
    store.commit(batch).unwrap();
    drop(store);
    // This waits until the database is closed.
    Checkpoint::take(&data.join("state")).unwrap();
    fs::create_dir(data.join("state.shrinking")).unwrap();
}

/// Opens the state as `recover` does, and then refuses, as each of its later checks may.
fn refuse_after_rewinding(data: &Path) {
    let (settings, before) = (settings(), samples::files_below(data).unwrap());
    let refused = undoing_if_refused(data, |mut salvage: Salvage<'_>| {
        salvage.may_rewind = true;
        let policy = EvictionPolicy::new(Arc::new(daemon::SystemClock), &settings);
        Machine::open(&data.join("state"), &settings.store, policy, salvage)?;
        Err::<(), _>(StartError::Deleted)
    });
    assert!(matches!(refused, Err(StartError::Deleted)), "{refused:?}");
    assert_eq!(samples::files_below(data).unwrap(), before);
}

impl OpenExam {
    /// Returns a copy from now and, once Raft's log no longer reaches back to it, a copy of the stopped coordinator.
    async fn two_copies(&mut self) -> [TempDir; 2] {
        self.deliver(1).await;
        let older = self.cluster.image(1);
        self.deliver(2).await;
        self.purge_log().await;
        self.cluster.stop(1).await;
        [older, self.cluster.image(1)]
    }

    async fn refused_start(&mut self) -> String {
        let refusal = self.cluster.try_start(1, Founding::First).await.unwrap_err();
        let address = self.cluster.addresses().remove(0).1;
        eventually("the port is free", || std::net::UdpSocket::bind(&address).is_ok()).await;
        refusal.to_string()
    }

    fn recover(&self) -> Result<Recovered, StartError> {
        let address = self.cluster.addresses().remove(0).1;
        make_alone(CoordinatorId(1), &self.cluster.data(1), &settings(), &address)
    }
}

/// What is done to the files, and the words with which a start and, unless it accepts that, `recover` refuse.
type Mishap<'a> = (&'a dyn Fn(), &'a str, Option<&'a str>);

/// The refusals that do not depend on Raft's files are in the tests of the coordinator's command line.
#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn no_refusal_of_the_stored_data_changes_a_file() {
    let mut exam = OpenExam::new(1).await;
    exam.deliver(1).await;
    exam.seal(1);
    exam.deliver(1).await;
    let older = exam.cluster.image(1);
    exam.close_another_exam().await;
    exam.purge_log().await;
    exam.cluster.stop(1).await;
    let (newest, data) = (exam.cluster.image(1), exam.cluster.data(1));
    let remove = |name: &str| fs::remove_dir_all(data.join(name)).unwrap();
    let remove_both = || ["state", "raft"].into_iter().for_each(remove);
    let overwrite_database = || fs::write(data.join("state/db"), "damaged").unwrap();
    let try_older_state = || {
        fs::rename(data.join("state"), data.join("state.old")).unwrap();
        copy(&older.path().join("state"), &data.join("state"));
    };
    let log = exam.nodes[0].log();
    let leave_one_file_to_repair_from = || {
        // The repair of one log replaces this file, and that of the other log adds one.
        let name = format!("archive/{}-{:016x}-501.frames", log.node, log.incarnation.0);
        fs::write(data.join(name), "another copy's").unwrap();
        let all = segments(&data);
        fs::create_dir(data.join("archive/copy")).unwrap();
        fs::rename(&all[0], data.join("archive/copy/1.frames")).unwrap();
        fs::remove_file(&all[1]).unwrap();
    };
    let lose_frames_before_compaction = || {
        make_compaction_due(&data);
        remove("archive");
    };
    let lose_frames_within_compaction = || {
        fs::rename(data.join("state"), data.join("state.new")).unwrap();
        fs::rename(data.join("archive"), data.join("state.old")).unwrap();
    };
    let (gone, lacks, counted) = ("is gone", "lacks answers", Some("a closing has counted"));
    let mishaps: [Mishap<'_>; 9] = [
        (&try_older_state, "is an older copy", None),
        (&|| damage(&log_file(&data)), "is damaged at byte", None),
        (&|| remove("state"), gone, Some(gone)),
        (&remove_both, gone, Some(gone)),
        (&overwrite_database, "", Some("")),
        (&|| remove("archive"), lacks, counted),
        (&lose_frames_before_compaction, lacks, counted),
        (&lose_frames_within_compaction, lacks, counted),
        (&leave_one_file_to_repair_from, lacks, counted),
    ];
    for (number, (mishap, of_start, of_recover)) in mishaps.into_iter().enumerate() {
        exam.cluster.put_back(1, &newest);
        // A power cut leaves these ends, and an accepted start would cut them off.
        append_garbage(&log_file(&data));
        append_garbage(&segments(&data).pop().unwrap());
        mishap();
        let before = samples::files_below(&data).unwrap();
        let check = |refusal: String, words: &str| {
            assert!(refusal.contains(words), "{number}: {refusal}");
            let after = samples::files_below(&data).unwrap();
            assert_eq!(after, before, "{number}: {refusal}");
        };
        check(exam.refused_start().await, of_start);
        if let Some(words) = of_recover {
            check(exam.recover().unwrap_err().to_string(), words);
        }
    }
    exam.cluster.put_back(1, &older);
    remove("raft");
    damage(&segments(&data)[0]);
    refuse_after_rewinding(&data);
    assert!(!exam.recover().unwrap().rewound.is_empty());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn an_accepted_start_shrinks_the_database() {
    let mut exam = OpenExam::new(1).await;
    exam.deliver(1).await;
    exam.restart(1, make_compaction_due).await;
    let disk = exam.cluster.centre(1).inner.machine.state_disk();
    assert!(exam.has_all(1) && !disk.is_compaction_due());
    assert!(!disk.dir().with_extension("before-shrinking").exists());
    exam.cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn what_an_older_state_cuts_off_the_journal_comes_back_with_the_real_state() {
    let mut exam = OpenExam::new(1).await;
    let ([older, newest], data) = (exam.two_copies().await, exam.cluster.data(1));
    fs::rename(data.join("state"), data.join("state.old")).unwrap();
    copy(&older.path().join("state"), &data.join("state"));
    take("raft", &older, &data);
    exam.cluster.start(1).await;
    assert!(!exam.has_all(1));
    exam.restart(1, |data| {
        fs::remove_dir_all(data.join("state")).unwrap();
        fs::rename(data.join("state.old"), data.join("state")).unwrap();
        take("raft", &newest, data);
    })
    .await;
    assert!(exam.has_all(1));
    exam.cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn recover_takes_a_whole_state_whose_log_was_purged_meanwhile_or_is_damaged() {
    let mut exam = OpenExam::new(1).await;
    let ([older, newest], data) = (exam.two_copies().await, exam.cluster.data(1));
    let mishaps: [&dyn Fn(); 2] = [&|| take("state", &older, &data), &|| damage(&log_file(&data))];
    for mishap in mishaps {
        exam.cluster.put_back(1, &newest);
        mishap();
        let log = fs::read(log_file(&data)).unwrap();
        assert!(exam.refused_start().await.contains("recover --data"));
        let aside = exam.recover().unwrap().unused_log.unwrap();
        assert!(fs::read(aside.join("0000000000000001.wal")).unwrap() == log);
        exam.cluster.start(1).await;
        exam.cluster.leader().await;
        exam.deliver_again().await;
        assert!(exam.has_all(1));
        exam.cluster.stop(1).await;
    }
}

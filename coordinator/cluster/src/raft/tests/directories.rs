//! A start reads no table that has a current directory, and damage in such a table is found all the same.

use std::{fs, path::Path, sync::Arc};

use daemon::SystemClock;
use protocol::ids::CandidateId;
use state::Command;
use store::durable::{Batch, Durable};

use super::{
    cluster::{Cluster, eventually},
    old_data,
};
use crate::raft::{
    RaftSettings, StateDiskError,
    salvage::Salvage,
    state_disk::StateDisk,
    state_machine::{EvictionPolicy, Machine},
};

const PEOPLE: u32 = 3000;
const CANDIDATES_TAG: u8 = 7;

async fn enrol(cluster: &Cluster, numbers: std::ops::Range<u32>) {
    let candidates = old_data::candidates(numbers, "");
    cluster.replay(Command::EnrolPastWithdrawn { candidates }).await;
}

/// Returns a stopped coordinator whose roster has a directory.
async fn with_a_directory() -> Cluster {
    let mut cluster = Cluster::of(1).await;
    cluster.register_node("mumbai-1").await;
    for first in (1..=PEOPLE).step_by(500) {
        enrol(&cluster, first..first + 500).await;
    }
    until_stored(&cluster).await;
    cluster.stop(1).await;
    cluster
}

async fn until_stored(cluster: &Cluster) {
    let disk = cluster.centre(1).inner.machine.state_disk();
    eventually("the directory is stored", || {
        disk.has_directory(CANDIDATES_TAG, disk.table_sums().unwrap()[&CANDIDATES_TAG])
    })
    .await;
}

fn open(data: &Path) -> Result<Machine, StateDiskError> {
    let settings = RaftSettings::default();
    let policy = EvictionPolicy::new(Arc::new(SystemClock), &settings);
    Machine::open(&data.join("state"), &settings.store, policy, Salvage::default())
}

/// Returns how many of the roster's rows a start reads.
fn rows_read(data: &Path) -> usize {
    let (disk, manifest) = StateDisk::open(&data.join("state"), &store::Settings::default()).unwrap();
    let read = disk.start_rows(&manifest, |_, rows| {
        Ok(rows.filter(|(key, _)| key[0] == CANDIDATES_TAG).count())
    });
    read.unwrap().0
}

fn database(data: &Path) -> Durable {
    Durable::open(&data.join("state"), &store::Settings::default()).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_stale_or_damaged_directory_only_costs_a_read_of_its_table() {
    let mut cluster = with_a_directory().await;
    let data = cluster.data(1);
    let file = data.join(format!("state/directory-{CANDIDATES_TAG}"));
    assert_eq!(rows_read(&data), 0);
    let (old_directory, old_sum) = (
        fs::read(&file).unwrap(),
        database(&data).get(&[b'u', CANDIDATES_TAG]),
    );
    cluster.start(1).await;
    enrol(&cluster, PEOPLE + 1..PEOPLE + 2).await;
    until_stored(&cluster).await;
    let state = cluster.content(1).state;
    cluster.stop(1).await;
    let everybody = PEOPLE as usize + 1;
    let starts_reading = |rows| {
        assert_eq!(rows_read(&data), rows);
        assert!(open(&data).unwrap().read(|restored| *restored == state));
    };
    starts_reading(0);

    let mut altered = fs::read(&file).unwrap();
    *altered.last_mut().unwrap() ^= 1;
    for bytes in [altered, old_directory] {
        fs::write(&file, bytes).unwrap();
        starts_reading(everybody);
    }
    // Version 0.7.0 would have changed the table, and left both its checksum and its directory as they were.
    let mut batch = Batch::default();
    batch.put(&[b'u', CANDIDATES_TAG], &old_sum.unwrap().unwrap());
    database(&data).commit(batch).unwrap();
    starts_reading(everybody);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_lost_row_is_found_by_the_scrubber_or_its_reader_and_then_by_the_next_start() {
    let cluster = with_a_directory().await;
    let store = database(&cluster.data(1));
    let table = [&b"r"[..], &[0; 8], &[CANDIDATES_TAG]].concat();
    let mut batch = Batch::default();
    batch.remove(&store.prefix(&table).nth(1000).unwrap().unwrap().0);
    store.commit(batch).unwrap();
    drop(store);
    let scrub: fn(&Machine) = |machine| {
        let mut step = machine.scrub_rows().unwrap();
        while step() {}
    };
    let read: fn(&Machine) = |machine| {
        let read = || machine.read(|state| state.candidate(CandidateId(1000)).is_some());
        assert!(std::panic::catch_unwind(std::panic::AssertUnwindSafe(read)).is_err());
    };
    for find in [scrub, read] {
        let image = cluster.image(1);
        let machine = open(image.path()).unwrap();
        assert!(!machine.failed().is_cancelled());
        find(&machine);
        assert!(machine.failed().is_cancelled());
        drop(machine);
        assert!(matches!(open(image.path()), Err(StateDiskError::Damaged(_))));
    }
}

//! openraft's own tests of a log store and a state machine, on ours.

use std::sync::Arc;

use daemon::SystemClock;
use openraft::{
    StorageError,
    testing::log::{StoreBuilder, Suite},
};
use tempfile::TempDir;

use crate::raft::{
    RaftSettings,
    log_store::LogStore,
    salvage::Salvage,
    snapshot::Spool,
    state_machine::{EvictionPolicy, Machine},
    types::TypeConfig,
    wal::Wal,
};

struct Fresh;

impl StoreBuilder<TypeConfig, LogStore, Machine, TempDir> for Fresh {
    async fn build(&self) -> Result<(TempDir, LogStore, Machine), StorageError<TypeConfig>> {
        let dir = tempfile::tempdir().unwrap();
        let log = LogStore::new(Wal::open(&dir.path().join("raft"), 4096).unwrap());
        let settings = store::Settings::default().with_cache_bytes(1 << 20);
        let eviction_policy = EvictionPolicy::new(Arc::new(SystemClock), &RaftSettings::default());
        let machine = Machine::open(
            &dir.path().join("state"),
            &settings,
            eviction_policy,
            Salvage::default(),
        )
        .unwrap();
        Ok((dir, log, machine))
    }
}

#[tokio::test]
async fn the_log_store_and_the_state_machine_pass_openrafts_own_suite() {
    Suite::test_all(Fresh).await.unwrap();
}

#[tokio::test]
async fn a_failure_of_the_state_is_reported_instead_of_what_follows_from_it() {
    use openraft::{SnapshotMeta, storage::RaftStateMachine};

    let (dir, _log, mut machine) = Fresh.build().await.unwrap();
    assert_eq!(machine.cause_of(&"channel closed"), "channel closed");
    let empty = Spool::new(dir.path());
    let error = machine
        .install_snapshot(&SnapshotMeta::default(), empty)
        .await
        .unwrap_err();
    let cause = machine.cause_of(&"channel closed");
    assert!(!cause.is_empty() && error.to_string().contains(&cause), "{cause}");
}

//! Which series on the coordinator's own disk may be deleted.

use std::fs;

use daemon::CancellationToken;
use protocol::{
    history::{History, HistoryId},
    time::Instant,
};

use super::drive::Drive;
use crate::backup::{BackupSettings, ContinuousBackup, ROOT, own_disk, segment::Position};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_series_with_changes_that_the_coordinator_lacks_is_never_deleted() {
    let (drive, data) = (Drive::new().await, tempfile::tempdir().unwrap());
    let own = drive.centre().read(state::State::history);
    let other = History::new(HistoryId(7), Instant(0));
    let [ahead, _, _, _] = [
        ("ahead", &own),
        ("forked", &other),
        ("former", &own),
        ("kept", &own),
    ]
    .map(|(name, history)| {
        let series = drive.series(name, Some(history));
        drive.full(&series, 1, Instant(0));
        series
    });
    drive.segment(
        &ahead,
        Position {
            chain: 1,
            index: 1000,
        },
    );
    let root = own_disk::folder(data.path()).join(ROOT);
    fs::create_dir(own_disk::folder(data.path())).unwrap();
    fs::rename(drive.root(), &root).unwrap();

    let backup = ContinuousBackup::open(
        drive.centre().clone(),
        drive.key.clone(),
        data.path(),
        (BackupSettings::default(), None),
        CancellationToken::new(),
    );
    let mut lost = backup.series_ahead().unwrap();
    lost.sort();
    assert_eq!(
        lost,
        ["ahead_machine-1", "forked_machine-1"].map(|name| root.join(name))
    );
    backup.remove_from_own_disk(Some(&root.join("kept_machine-1")));
    let mut left = crate::listing::names_in(&root).unwrap();
    left.sort();
    assert_eq!(left, ["ahead_machine-1", "forked_machine-1", "kept_machine-1"]);
}

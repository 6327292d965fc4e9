//! A trial restore that this machine cannot finish must neither blame a sound drive nor pass a damaged one.

use std::fs;

use daemon::CancellationToken;
use ops_api::machines::backups::BackupCheck;
use protocol::time::Instant;

use super::drive::Drive;
use crate::backup::{Checker, check::Check};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reading_decides_if_the_trial_cannot_tell() {
    let (drive, data) = (Drive::new().await, tempfile::tempdir().unwrap());
    let series = drive.series("a", None);
    let full = drive.full(&series, 1, Instant(0));
    let written = drive.change().await;
    drive.append(&mut drive.segment(&series, full.position));
    let check = Check {
        data: data.path().into(),
        full: full.path.clone(),
        written,
    };
    // The kernel ends a process in this way when memory runs out.
    let killed = Checker {
        program: "/bin/sh".into(),
        arguments: vec!["-c".into(), "read -r line; kill -KILL $$".into()],
    };
    let absent = Checker {
        program: data.path().join("absent"),
        arguments: Vec::new(),
    };
    // Without a checker, the trial fails on this machine's disk, because a file has the name of its folder.
    fs::write(data.path().join("backup-check"), "").unwrap();
    let outcomes = || {
        [Some(&killed), Some(&absent), None]
            .map(|checker| check.run(checker, &drive.key, &CancellationToken::new()).ok())
    };
    assert_eq!(outcomes(), [Some(BackupCheck::Reading); 3]);

    let part = full.path.join("00000.part");
    let mut bytes = fs::read(&part).unwrap();
    *bytes.last_mut().unwrap() ^= 1;
    fs::write(part, bytes).unwrap();
    assert_eq!(outcomes(), [None; 3]);
}

//! `pariksha-coordinator run` runs a coordinator, and re-executes the program after its disk was full or its files were
//! deleted.

use std::{path::Path, sync::Arc, time::Duration};

use anyhow::{Context, Result};
use cluster::{backup::Checker, raft::RaftFiles};
use daemon::{
    CancellationToken, Clock, Hangup, LivenessProbe, Service, Signals, SystemClock,
    machine::{OwnData, raise_open_files},
    reexec, telemetry,
};
use export::preview::PageFiles;
use protocol::time::Instant;
use store::disk::Disk;

use super::Run;
use crate::{
    app,
    config::{self, CoordinatorSettings},
};

/// The operating system's message for a full disk. Errors are matched by text, because lower layers may have converted
/// them to strings.
const DISK_FULL: &str = "No space left on device";

/// The free space that the coordinator waits for before it restarts.
const ROOM_BYTES: u64 = 48 << 20;

/// The pause between retries while the disk is full.
const PUT_BACK_AGAIN: Duration = Duration::from_secs(2);

pub(super) async fn run(run: &Run, page: PageFiles) -> Result<()> {
    let layers = config::layers(&run.data, run.config.as_deref(), &run.overrides())?;
    let settings: CoordinatorSettings = layers.load()?;
    telemetry::init(&settings.log)?;
    lock_and_run(&settings, &run.data, page).await
}

pub(super) async fn lock_and_run(settings: &CoordinatorSettings, data: &Path, page: PageFiles) -> Result<()> {
    let _own = OwnData::take(data, "pariksha-coordinator run")?;
    raise_open_files();
    let shutdown = CancellationToken::new();
    let signals = Signals::install(shutdown.clone(), Hangup::IsIgnored)?;
    let service = Service::begin();
    let ended = until_it_ends(settings, data, page, &service, shutdown).await;
    let goes_on = match &ended {
        Ok(End::Deleted) => true,
        Err(error) if format!("{error:#}").contains(DISK_FULL) => {
            await_room(settings, data, &signals).await;
            true
        }
        Ok(End::Stopped) | Err(_) => false,
    };
    if goes_on && !signals.were_received() {
        telemetry::flush();
        return Err(reexec(&[])).context("the main server cannot start itself again; start it");
    }
    ended.map(drop)
}

/// Why the coordinator ended, if it did not fail.
enum End {
    Stopped,
    /// Somebody deleted its files, and they have been rewritten.
    Deleted,
}

async fn until_it_ends(
    settings: &CoordinatorSettings,
    data: &Path,
    page: PageFiles,
    service: &Service,
    shutdown: CancellationToken,
) -> Result<End> {
    let checker = Some(checker());
    let program = app::Program { page, checker };
    let running = app::start(settings, data, program, Arc::new(SystemClock), shutdown).await?;
    // No liveness checks are needed. A writer that fails ends the process by itself, and a writer that waits for disk
    // space must not be killed.
    service.ready(LivenessProbe::default());
    let (files, protected) = (running.files(), running.protected_files());
    let outcome = running.join().await;
    if put_back(files).await {
        // Whoever deleted Raft's files may also have deleted the identity and the settings.
        if let Err(error) = protected.put_back() {
            tracing::error!(%error, "the identity or the settings were deleted, and cannot be written anew");
        }
        return Ok(End::Deleted);
    }
    outcome.into_result()?;
    Ok(End::Stopped)
}

/// Returns the command line by which this very program checks a backup, even if an upgrade has replaced its file.
fn checker() -> Checker {
    // The program `pariksha` is a coordinator only with this argument.
    let role = std::env::args_os()
        .filter(|argument| argument == "as-coordinator")
        .take(1);
    Checker {
        program: "/proc/self/exe".into(),
        arguments: role.chain(["check-backup".into()]).collect(),
    }
}

/// Waits for free disk space, after a write failed on a full disk that the periodic check had not yet noticed. It frees
/// the ballast file if necessary, and returns early on a stop signal. The failed write was never acknowledged, so the
/// coordinator can restart from what is on the disk.
async fn await_room(settings: &CoordinatorSettings, data: &Path, signals: &Signals) {
    let disk = Disk::open(data, settings.disk.reserve());
    while disk.free_bytes() < ROOM_BYTES && !signals.were_received() {
        tracing::error!(
            free_bytes = disk.free_bytes(),
            "the disk is full: this coordinator waits for room on it; make some"
        );
        tokio::time::sleep(PUT_BACK_AGAIN).await;
        disk.tend();
    }
}

/// Recreates Raft's files if somebody deleted them, and returns whether that was so. It retries for as long as that
/// fails, because this process may have the only copy. A second stop signal ends the process.
async fn put_back(files: RaftFiles) -> bool {
    loop {
        let again = files.clone();
        match tokio::task::spawn_blocking(move || again.put_back(Instant(SystemClock.wall_ms()))).await {
            Ok(Ok(were_deleted)) => return were_deleted,
            Ok(Err(error)) => tracing::error!(
                %error,
                "this coordinator's files were deleted and cannot be written anew: make room on the disk, and do not end this process"
            ),
            Err(error) => {
                tracing::error!(%error, "deleted files cannot be written anew");
                return false;
            }
        }
        tokio::time::sleep(PUT_BACK_AGAIN).await;
    }
}

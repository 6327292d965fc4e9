//! Whatever `run`, `recover` or `restore` refuses, no file has changed afterwards. The refusals of damaged frames and
//! logs are in the tests of the crate `cluster`.

use std::{
    fs,
    net::{TcpListener, UdpSocket},
    path::Path,
    sync::Arc,
    time::Duration,
};

use cluster::{backup::ROOT, keys::backup_file, samples::files_below};
use daemon::{CancellationToken, SystemClock, machine::OwnData};

use super::*;
use crate::{app, harness};

fn parse(line: &str) -> Command {
    let arguments = Arguments::try_parse_from(format!("pariksha-coordinator {line}").split(' '));
    arguments.unwrap().command
}

/// Runs a command line on a thread that may block, and returns its refusal.
async fn refusal(line: String) -> String {
    let done = match parse(&line) {
        // The command itself would take over the signals and the logging of all tests.
        Command::Run(run) => start(&run).await,
        command => tokio::task::spawn_blocking(|| dispatch(command, |_| None))
            .await
            .unwrap(),
    };
    format!("{:#}", done.expect_err(&line))
}

async fn start(run: &Run) -> Result<()> {
    if OwnData::is_taken(&run.data) {
        return Box::pin(run::lock_and_run(&run.settings()?, &run.data, |_| None)).await;
    }
    let program = app::Program {
        page: |_| None,
        checker: None,
    };
    let (settings, clock) = (run.settings()?, Arc::new(SystemClock));
    let started = app::start(&settings, &run.data, program, clock, CancellationToken::new());
    Box::pin(started).await.map(drop)
}

async fn assert_refused(folder: &Path, line: String, words: &str) {
    let before = files_below(folder).unwrap();
    let refusal = refusal(line.clone()).await;
    assert!(refusal.contains(words), "{line}: {refusal}");
    assert_eq!(files_below(folder).unwrap(), before, "{line}");
}

/// Tries a restore without `--data`, with the package's paths moved into `folder`.
fn assert_packaged_restore_refused(folder: &Path, [file, installed_key]: [&str; 2], words: &str) {
    let at = folder.display();
    let Command::Restore(flags) = parse(&format!("restore {at}/{file} --cluster-key {at}/key")) else {
        unreachable!("the line is a restore");
    };
    let place = place::MachineArguments {
        data: folder.join("var/lib/coordinator"),
        link_address: "127.0.0.1:0".into(),
        advertise_link_address: None,
        ops_address: "127.0.0.1:0".into(),
        names: Vec::new(),
    };
    let (before, key) = (
        files_below(folder).unwrap(),
        ClusterKey::read(&folder.join("key")).unwrap(),
    );
    let refusal = restore::restore_into(&flags, &place, &key, Some(&folder.join(installed_key)));
    let refusal = format!("{:#}", refusal.unwrap_err());
    assert!(refusal.contains(words), "{refusal}");
    assert_eq!(files_below(folder).unwrap(), before, "{refusal}");
}

/// Stops a coordinator once its own backup is written, and moves that onto `drive`.
async fn stop_and_move_backup(
    (running, shutdown): (app::Running, CancellationToken),
    data: &Path,
    drive: &Path,
) {
    let root = data.join("backup").join(ROOT);
    let full = async {
        loop {
            let mut paths = files_below(&root).unwrap_or_default().into_keys();
            if let Some(full) = paths.find(|path| path.extension().is_some_and(|end| end == "full")) {
                break full;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    };
    let full = tokio::time::timeout(harness::LONG, full).await.unwrap();
    shutdown.cancel();
    assert!(running.join().await.is_clean());
    // This waits until the coordinator has closed its database.
    store::durable::Checkpoint::take(&data.join("state")).unwrap();
    let series = full.parent().unwrap();
    fs::create_dir_all(drive.join(ROOT)).unwrap();
    fs::rename(series, drive.join(ROOT).join(series.file_name().unwrap())).unwrap();
}

/// Adds a second main server's backup to the `drive` in `folder`, and tries to restore from there.
async fn forked_backups_are_refused(folder: &Path) {
    let (other, at) = (tempfile::tempdir().unwrap(), folder.display());
    init_for_test(other.path(), &folder.join("key"), &[]).unwrap();
    stop_and_move_backup(
        harness::run(other.path()).await,
        other.path(),
        &folder.join("drive"),
    )
    .await;
    let line = format!(
        "restore {at}/drive --cluster-key {at}/key --data {at}/new --link-address 127.0.0.1:0 --ops-address 127.0.0.1:0"
    );
    assert_refused(folder, line, "never restored.\n    It ends with change").await;
}

/// Tries to restore a backup of the `running` coordinator, whose files are in `own`.
async fn restores_are_refused(running: &app::Running, own: &Path) {
    let folder = tempfile::tempdir().unwrap();
    let (folder, key) = (folder.path(), ClusterKey::read(&own.join("key")).unwrap());
    let pieces = backup_file::sealed(&key, running.centre().backup().unwrap());
    let backup: Vec<u8> = pieces.flat_map(Result::unwrap).collect();
    fs::write(folder.join("backup"), &backup).unwrap();
    fs::write(folder.join("half"), &backup[..backup.len() / 2]).unwrap();
    fs::copy(own.join("key"), folder.join("key")).unwrap();
    fs::copy(own.join("data/ops.json"), folder.join("ops.json")).unwrap();
    ClusterKey::read_or_create(&folder.join("other"), [7; 32]).unwrap();
    fs::create_dir(folder.join("empty")).unwrap();
    for ([file, key, context, data], words) in [
        (["backup", "none", "ops.json", "new"], "none"),
        (["key", "backup", "ops.json", "new"], "swapped"),
        (["backup", "key", "ops.json", "."], "is not empty"),
        (["backup", "key", "half", "new"], "is not a copy of ops.json"),
        (["none", "key", "ops.json", "new"], "none"),
        (["empty", "key", "ops.json", "new"], "empty"),
        (["backup", "other", "ops.json", "new"], "key"),
        (["half", "key", "ops.json", "empty"], "half"),
        (
            ["backup", "key", "ops.json", "new/below"],
            "never be two main servers",
        ),
    ] {
        let at = folder.display();
        let line = format!(
            "restore {at}/{file} --cluster-key {at}/{key} --context {at}/{context} --data {at}/{data} --link-address 127.0.0.1:0 --ops-address 127.0.0.1:0"
        );
        assert_refused(folder, line, words).await;
    }
    let at = folder.display();
    assert_refused(
        folder,
        format!("restore {at}/half --cluster-key {at}/key --check"),
        "half",
    )
    .await;
    // Where the package is installed, this line would use the machine's own folders.
    if Package::COORDINATOR.versions().running().is_none() {
        let line = format!("restore {at}/backup --cluster-key {at}/key");
        assert_refused(folder, line, "install it first").await;
    }
    let folder = folder.to_owned();
    let packaged = tokio::task::spawn_blocking(move || {
        assert_packaged_restore_refused(&folder, ["backup", "other"], "holds another key");
        assert_packaged_restore_refused(&folder, ["half", "etc/key"], "half");
        assert_packaged_restore_refused(&folder, ["backup", "etc/key"], "never be two main servers");
    });
    packaged.await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_refusal_of_run_recover_or_restore_changes_a_file() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, data) = (folder.path(), folder.path().join("data"));
    init_for_test(&data, &folder.join("key"), &[]).unwrap();
    let started = harness::run(&data).await;
    restores_are_refused(&started.0, folder).await;
    stop_and_move_backup(started, &data, &folder.join("drive")).await;
    forked_backups_are_refused(folder).await;

    let refused = async |command: &str, words: &str| {
        assert_refused(folder, format!("{command} --data {}", data.display()), words).await;
    };
    refused("recover", "Nothing was changed").await;
    let lock = OwnData::take(&data, "a test").unwrap();
    refused("recover --yes", "process").await;
    refused("run", "process").await;
    drop(lock);
    refused("run --link-address nowhere", "nowhere").await;
    let (tcp, udp) = (
        TcpListener::bind("127.0.0.1:0").unwrap(),
        UdpSocket::bind("127.0.0.1:0").unwrap(),
    );
    for (flag, taken) in [("ops", tcp.local_addr()), ("link", udp.local_addr())] {
        refused(&format!("run --{flag}-address {}", taken.unwrap()), "in use").await;
    }

    let both = ["run", "recover --yes"];
    for (names, commands, words) in [
        (&["identity"][..], &both[..], "identity"),
        (&["identity/https.key"], &both[..1], "https.key"),
        (&["../key"], &both[..1], "key"),
        (&["raft-begun"], &both[..1], "an identity and nothing else"),
        (&["raft", "state"], &both, "is gone"),
    ] {
        let away = |name: &str| data.join(format!("{name}.away"));
        for name in names {
            fs::rename(data.join(name), away(name)).unwrap();
        }
        for command in commands {
            refused(command, words).await;
        }
        for name in names {
            fs::rename(away(name), data.join(name)).unwrap();
        }
    }
    for (name, commands, words) in [
        ("members.json", &both[..1], "cannot be read"),
        ("founding.bin", &both[..1], "cannot be read"),
        ("founding-zone.json", &both[..1], "cannot be read"),
        ("lost.json", &both[..1], "cannot be read"),
        ("history.json", &both[..], "cannot be read"),
        ("state/conf", &both[..], "cannot be trusted"),
        ("coordinator.toml", &both[..], "coordinator.toml"),
    ] {
        fs::write(data.join(name), "this is damaged").unwrap();
        for command in commands {
            refused(command, words).await;
        }
        fs::remove_file(data.join(name)).unwrap();
    }
}

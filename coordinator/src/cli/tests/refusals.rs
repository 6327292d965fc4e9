//! Whatever `run`, `recover` or `restore` refuses, no file has changed afterwards. The refusals of damaged frames and
//! logs are in the tests of the crate `cluster`.

use std::{
    fs,
    net::{TcpListener, UdpSocket},
    path::Path,
    sync::Arc,
};

use cluster::{keys::backup_file, samples::files_below};
use daemon::{CancellationToken, SystemClock, machine::OwnData};

use super::*;
use crate::{app, harness};

/// Runs a command line on a thread that may block, and returns its refusal.
async fn refusal(line: String) -> String {
    let arguments = Arguments::try_parse_from(format!("pariksha-coordinator {line}").split(' ')).unwrap();
    let done = match arguments.command {
        // The command itself would take over the signals and the logging of all tests.
        Command::Run(run) => start(&run).await,
        command => tokio::task::spawn_blocking(|| dispatch(command, |_| None))
            .await
            .unwrap(),
    };
    format!("{:#}", done.expect_err(&line))
}

async fn start(run: &Run) -> Result<()> {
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
        (["backup", "key", "ops.json", "new"], "never be two main servers"),
    ] {
        let at = folder.display();
        let line = format!(
            "restore {at}/{file} --cluster-key {at}/{key} --context {at}/{context} --data {at}/{data} --link-address 127.0.0.1:0 --ops-address 127.0.0.1:0"
        );
        assert_refused(folder, line, words).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_refusal_of_run_recover_or_restore_changes_a_file() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, data) = (folder.path(), folder.path().join("data"));
    init_for_test(&data, &folder.join("key"), &[]).unwrap();
    let (running, shutdown) = harness::run(&data).await;
    restores_are_refused(&running, folder).await;
    shutdown.cancel();
    assert!(running.join().await.is_clean());
    // This waits until the coordinator has closed its database.
    store::durable::Checkpoint::take(&data.join("state")).unwrap();

    let refused = async |command: &str, words: &str| {
        assert_refused(folder, format!("{command} --data {}", data.display()), words).await;
    };
    refused("recover", "Nothing was changed").await;
    let lock = OwnData::take(&data, "a test").unwrap();
    refused("recover --yes", "process").await;
    drop(lock);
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

//! A main server that is restored under other names frees those of the lost machine. The names are only in certificates,
//! so nothing is dialled there.

use std::{ffi::OsString, fs, path::Path};

use cluster::keys::own_certificates::IDENTITY_DIRECTORY;
use link::{Endpoint, Guests, Identity, Limits};
use ops_api::context_file::ContextFile;
use protocol::{
    history::HistoryId,
    ids::CoordinatorId,
    wire::join::{JoinRequest, Newcomer},
};
use service::host_token;
use state::{Command, LEVEL};
use tempfile::TempDir;
use upkeep::upgrade::{BACKUP_BEFORE_FINISH, TRIAL_MARKER};

use super::super::steps::foreign_identity;
use crate::{
    cli,
    data_dir::founding_file,
    harness::{self, Cluster},
};

/// The last level that cannot record a restore.
const LEVEL_OF_0_7_0: u16 = 11;
const LOST_NAMES: [&str; 2] = ["lost.example", "192.0.2.40"];

/// Runs a command that makes the data directory `data` in `folder`.
async fn make(folder: &Path, data: &str, words: &str) {
    let folder = folder.display();
    let line = format!(
        "pariksha-coordinator {words} --data {folder}/{data} --cluster-key {folder}/cluster.key --link-address 127.0.0.1:0 --ops-address 127.0.0.1:0"
    );
    let line: Vec<OsString> = line.split(' ').map(OsString::from).collect();
    let code = tokio::task::spawn_blocking(move || cli::exit_code(line, |_| None));
    assert_eq!(code.await.unwrap(), 0, "{words}");
}

async fn start(directory: TempDir, data: &str, mut context: ContextFile) -> Cluster {
    let (running, shutdown) = harness::run(&directory.path().join(data)).await;
    context.urls = vec![format!("https://{}", running.ops_address())];
    let cluster = Cluster {
        directory,
        running,
        context,
        shutdown,
    };
    cluster.write_context(&cluster.context);
    cluster
}

/// Founds a main server at `level` whose machine has [`LOST_NAMES`], and advertises `link` as its address.
async fn found(level: u16, link: &Endpoint) -> Cluster {
    let (directory, [name, address]) = (tempfile::tempdir().unwrap(), LOST_NAMES);
    let link = link.local_addr().unwrap();
    let init = format!("init --cluster test --host {name} --host {address} --advertise-link-address {link}");
    make(directory.path(), "lost", &init).await;
    // A coordinator founds its cluster at its own level. With a command that is refused, it leaves the founding to the test.
    let (data, district) = (
        directory.path().join("lost"),
        Command::AddDistrict { name: "Pune".into() },
    );
    let founding = founding_file::read(&data).unwrap().unwrap();
    founding_file::remove(&data).unwrap();
    founding_file::write(&data, &district).unwrap();
    fs::write(data.join(TRIAL_MARKER), "").unwrap();
    let cluster = start(directory, "lost", ContextFile::read(&data).unwrap().unwrap()).await;
    for command in [founding, Command::FinishUpgrade { level }, district] {
        cluster.running.centre().propose("test", command).await.unwrap();
    }
    let machine = Newcomer::Coordinator(CoordinatorId(1));
    cluster.until(|state| state.hosts(machine).map(drop)).await;
    cluster
}

/// Makes a backup, stops the main server, and restores it on a machine without its names.
async fn restore_elsewhere(lost: Cluster, link: &Endpoint) -> Cluster {
    let identity = Identity::load(&lost.path("lost").join(IDENTITY_DIRECTORY)).unwrap();
    let request = lost.http().get(lost.url("own/backup"));
    let answer = request.bearer_auth(host_token(&identity)).send().await.unwrap();
    let file = lost.path("centre.backup");
    fs::write(&file, answer.error_for_status().unwrap().bytes().await.unwrap()).unwrap();
    lost.shutdown.cancel();
    assert!(lost.running.join().await.is_clean());

    // The restore asks at the lost machine's link whether it runs. A refusal saves the wait for a silent address.
    let restore = format!("restore {}", file.display());
    tokio::select! {
        () = make(lost.directory.path(), "new", &restore) => {}
        () = async { while link.accept().await.is_some() {} } => panic!("the endpoint has closed"),
    }
    start(lost.directory, "new", lost.context).await
}

fn stranger() -> Endpoint {
    let address = "127.0.0.1:0".parse().unwrap();
    Endpoint::bind(address, &foreign_identity(), Guests::Refused, Limits::default()).unwrap()
}

fn as_the_lost_machine(request: &mut JoinRequest) {
    request.https_names.extend(LOST_NAMES.map(String::from));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_running_machine_keeps_its_names_and_a_restore_elsewhere_frees_them() {
    let link = stranger();
    let cluster = found(LEVEL, &link).await;
    let token = cluster.node_token("pune-1", "Pune").await;
    let refusal = cluster
        .join_node_as(&token, as_the_lost_machine)
        .await
        .err()
        .unwrap();
    assert!(
        refusal.contains("which is running; give host names and addresses of this machine's own")
            && !refusal.contains("remove")
            && !refusal.contains("upgrade"),
        "{refusal}"
    );
    cluster.join_node(&token).await.unwrap();

    let cluster = restore_elsewhere(cluster, &link).await;
    let token = cluster.node_token("pune-2", "Pune").await;
    cluster.join_node_as(&token, as_the_lost_machine).await.unwrap();
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_a_restore_of_older_data_the_upgrade_finishes_and_frees_the_names() {
    let link = stranger();
    let cluster = restore_elsewhere(found(LEVEL_OF_0_7_0, &link).await, &link).await;
    assert_eq!(cluster.ctl(&["upgrade", "finish"]).await, 0);
    cluster
        .until(|state| (state.history_id() != HistoryId::default()).then_some(()))
        .await;
    let token = cluster.node_token("pune-1", "Pune").await;
    cluster.join_node_as(&token, as_the_lost_machine).await.unwrap();
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_upgrade_waits_for_the_end_of_the_trial_and_for_its_backup() {
    let link = stranger();
    let cluster = found(LEVEL_OF_0_7_0, &link).await;
    let waits_for = async |words: &str| {
        let said = async {
            while !cluster
                .get::<ops_api::UpgradeState>("upgrade")
                .await
                .waits_for
                .concat()
                .contains(words)
            {
                tokio::time::sleep(std::time::Duration::from_millis(50)).await;
            }
        };
        tokio::time::timeout(harness::LONG, said).await.expect(words);
    };
    waits_for("machine 1 is still trying this version").await;

    // No file can take the place of a folder that has something in it.
    let backup = cluster.path("lost").join(BACKUP_BEFORE_FINISH);
    fs::create_dir_all(backup.join("in the way")).unwrap();
    fs::remove_file(cluster.path("lost").join(TRIAL_MARKER)).unwrap();
    waits_for("machine 1 cannot write the backup").await;
    assert_ne!(cluster.ctl(&["upgrade", "finish"]).await, 0);
    assert_eq!(cluster.running.centre().read(state::State::level), LEVEL_OF_0_7_0);
    assert!(!backup.with_extension("partial").exists());
    cluster.stop().await;
}

//! The main server is lost while a test runs, and restored from a real backup.

use std::{ffi::OsString, fs};

use cluster::keys::{authority, own_certificates::IDENTITY_DIRECTORY};
use link::{CertificateAuthority, Endpoint, Guests, Identity, Limits, PeerName, PrivateKey, Validity};
use protocol::time::Instant;
use serde_json::json;
use service::host_token;

use super::{
    super::board::Board,
    desk_acts::listed,
    findings::Breach,
    model::{Closer, Fate, Phase},
    steps::{LATECOMER, Luck},
    world::{DAY, World, without_ballast},
};
use crate::{cli, harness};

/// Returns an endpoint of another installation. A restore asks at the lost machine's address whether it still runs, and
/// a refusal saves the wait for a silent address.
pub(super) fn stranger() -> Endpoint {
    let now = authority::system_time(Instant(Board::now()));
    let (ca, key) = (
        CertificateAuthority::generate("other", now).unwrap(),
        PrivateKey::generate().unwrap(),
    );
    let certificate = ca.issue(
        PeerName::Node(1),
        &key.signing_request().unwrap(),
        Validity::leaf(now),
    );
    let identity = Identity::new(&certificate.unwrap(), key, ca.certificate_pem()).unwrap();
    Endpoint::bind(
        "127.0.0.1:0".parse().unwrap(),
        &identity,
        Guests::Refused,
        Limits::default(),
    )
    .unwrap()
}

impl World {
    pub(super) async fn restore(&mut self, latecomer: Option<Luck>) -> Option<()> {
        let no = self.model.running().filter(|_| !self.node.is_cut)?;
        let stranger = self.stranger.take()?;
        self.back_up().await;
        let backed_up = self.node.delivered;
        let test = &self.model.tests[&no];
        let (who, path) = (test.owner.account(), test.path("latecomers"));
        let may_add = test.sittings.len() == 1 && !test.slips.contains_key(&LATECOMER);
        let (latecomer, line) = (
            latecomer.filter(|_| may_add),
            json!([listed(LATECOMER)]).to_string(),
        );
        if let Some(luck) = latecomer {
            self.ask(who, &path, &line).await?;
            self.read_slips(no).await;
            self.model.last_sitting(no)?.students.insert(LATECOMER);
            self.hand_in(LATECOMER, luck).await;
        }
        self.replace_main_server(&stranger).await;
        self.copies.start_again(&self.board).await;
        for test in self.model.tests.values_mut() {
            test.must_close = false;
            let sitting = test.sittings.last_mut()?;
            if matches!(sitting.phase, Phase::Running | Phase::Over) {
                sitting.closer = Closer::MustNot(Breach::ClosedAfterRestore);
            }
        }
        self.node.delivered = backed_up;
        self.deliver().await;
        if latecomer.is_some() {
            self.model.last_sitting(no)?.attempts.get_mut(&LATECOMER)?.saves[0].fate = Fate::Undecided;
        }
        self.end_time().await;
        // The exam server is only a log and never connects, so the centre closes nothing for a day.
        self.clock.skip(DAY + 1000);
        Some(())
    }

    async fn back_up(&self) {
        let cluster = &self.board.cluster;
        let identity = Identity::load(&cluster.path("data").join(IDENTITY_DIRECTORY)).unwrap();
        let request = cluster.http().get(cluster.url("own/backup"));
        let reply = request.bearer_auth(host_token(&identity)).send().await.unwrap();
        let bytes = reply.error_for_status().unwrap().bytes().await.unwrap();
        fs::write(cluster.path("centre.backup"), bytes).unwrap();
    }

    async fn replace_main_server(&mut self, stranger: &Endpoint) {
        let cluster = &mut self.board.cluster;
        let folder = cluster.directory.path().display();
        let line = format!(
            "pariksha-coordinator restore {folder}/centre.backup --data {folder}/restored \
             --cluster-key {folder}/cluster.key --link-address 127.0.0.1:0 --ops-address 127.0.0.1:0"
        );
        let line: Vec<OsString> = line.split(' ').map(OsString::from).collect();
        cluster.shutdown.cancel();
        tokio::select! {
            code = tokio::task::spawn_blocking(move || cli::exit_code(line, |_| None)) => assert_eq!(code.unwrap(), 0),
            () = async { while stranger.accept().await.is_some() {} } => panic!("the endpoint has closed"),
        }
        let (running, shutdown) =
            harness::run_with(&cluster.path("restored"), self.clock.clone(), without_ballast).await;
        cluster.context.urls = vec![format!("https://{}", running.ops_address())];
        cluster.shutdown = shutdown;
        let lost = std::mem::replace(&mut cluster.running, running);
        assert!(lost.join().await.is_clean());
    }
}

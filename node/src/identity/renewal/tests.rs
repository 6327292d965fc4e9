//! A node and a coordinator that issues real certificates.

use std::fs;

use daemon::{Clock, SystemClock};
use link::{Accepted, Endpoint, Guests, Identity, Limits, PeerName, PrivateKey, Validity, https};
use protocol::{
    hash::Hash,
    ids::{DistrictId, NodeId, PaperId, PaperRef, PaperVersion, SittingId},
    sitting::Sitting,
    wire::renewal::RenewalAnswer,
};

use super::*;
use crate::{
    identity::join::{HTTPS_CERTIFICATE_FILE, HTTPS_KEY_FILE},
    testbed::{Cluster, local, now, tasks, until},
};

const DAY: Duration = Duration::from_hours(24);

impl Renewal {
    /// One with new certificates in this directory, which nobody renews.
    pub(crate) fn idle(directory: &std::path::Path) -> Self {
        Self::of(deps(&Cluster::new(), directory, Duration::ZERO, &[])).unwrap()
    }
}

/// What the centre answered so long ago.
fn answer(ca: &link::CertificateAuthority, request: &RenewalRequest, ago: Duration) -> Renewed {
    let (validity, RenewalRequest { link, https }) = (Validity::leaf(now() - ago), request);
    let (_, link_certificate) = ca
        .renew(&link.certificate, &link.signing_request, validity)
        .unwrap();
    let https = https
        .as_ref()
        .map(|held| ca.renew_https(&held.certificate, &held.signing_request, validity));
    Renewed {
        link_certificate,
        https_certificate: https.map(Result::unwrap),
        ca_certificate: ca.certificate_pem().to_owned(),
    }
}

/// Answers whoever asks for a renewal.
fn coordinator(cluster: &Arc<Cluster>, tasks: &Tasks) -> String {
    let endpoint = cluster.endpoint(PeerName::Coordinator(1), 0);
    let address = endpoint.local_addr().unwrap().to_string();
    let cluster = Arc::clone(cluster);
    tasks.spawn_endless("coordinator", async move {
        loop {
            let Ok(Accepted::Guest(guest)) = endpoint.accept().await.unwrap().establish().await else {
                continue;
            };
            let mut stream = guest.accept_stream().await.unwrap();
            let request: RenewalRequest = stream.recv_message().await.unwrap().unwrap();
            let renewed = answer(&cluster.authority, &request, Duration::ZERO);
            stream
                .send_message(&RenewalAnswer::Renewed(renewed))
                .await
                .unwrap();
            guest.closed().await;
        }
    });
    address
}

/// What a node holds whose certificates were issued so long ago.
fn deps(cluster: &Cluster, directory: &std::path::Path, ago: Duration, coordinators: &[String]) -> Deps {
    let validity = Validity::leaf(now() - ago);
    let (link, https) = (PrivateKey::generate().unwrap(), PrivateKey::generate().unwrap());
    let ca = &cluster.authority;
    let certificate = ca
        .issue(PeerName::Node(1), &link.signing_request().unwrap(), validity)
        .unwrap();
    let identity = Identity::new(&certificate, link, ca.certificate_pem()).unwrap();
    identity.save(directory).unwrap();
    let names = ["localhost".to_owned()];
    let leaf = ca
        .issue_https(&names, &https.signing_request().unwrap(), validity)
        .unwrap();
    let chain = ca.authorities().https_chain(&leaf);
    fs::write(directory.join(HTTPS_CERTIFICATE_FILE), &chain).unwrap();
    fs::write(directory.join(HTTPS_KEY_FILE), https.to_pem()).unwrap();
    let endpoint = Endpoint::bind(local(0), &identity, Guests::Refused, Limits::default()).unwrap();
    let served = https::InUse::with(https::server_config(&chain, &https.to_pem()).unwrap());
    Deps {
        files: CertificateFiles::new(directory.to_owned(), endpoint, Some(served)),
        uplink: None,
        coordinators: Coordinators::configured(coordinators),
        feed: Feed::open(directory).unwrap(),
        table: AttemptTable::new(NodeId(1)),
        time: DistrictTime::open(&directory.join("floor"), Arc::new(SystemClock)).unwrap(),
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn certificates_that_are_due_or_have_expired_are_renewed_while_the_node_runs() {
    let (cluster, tasks) = (Arc::new(Cluster::new()), tasks());
    let address = coordinator(&cluster, &tasks);
    for ago in [134 * DAY, 900 * DAY] {
        let directory = tempfile::tempdir().unwrap();
        let deps = deps(
            &cluster,
            directory.path(),
            ago,
            &["127.0.0.1:9".into(), address.clone()],
        );
        let (endpoint, served) = (deps.files.endpoint.clone(), deps.files.served.clone().unwrap());
        let before = served.now();
        let renewal = start(deps, &tasks).unwrap();
        let in_a_year = Instant::from(now() + 399 * DAY);
        until("both certificates are good for a year", || {
            let status = renewal.status().used;
            status.link_ends > in_a_year && status.https_ends > in_a_year
        })
        .await;
        assert_eq!(renewal.status().trouble, None);
        assert!(!endpoint.identity().needs_renewal(now()));
        assert!(!Arc::ptr_eq(&served.now(), &before), "browsers see the new one");
        let kept = Identity::load(directory.path()).unwrap();
        assert_eq!(kept.certificate_pem(), endpoint.identity().certificate_pem());
    }
    assert!(tasks.stop(Duration::from_secs(5)).await.is_clean());
}

#[tokio::test(flavor = "multi_thread")]
async fn without_a_line_to_the_centre_it_is_told_why_they_are_not_renewed() {
    let (cluster, directory, tasks) = (Cluster::new(), tempfile::tempdir().unwrap(), tasks());
    let renewal = start(deps(&cluster, directory.path(), 200 * DAY, &[]), &tasks).unwrap();
    until("it is told", || renewal.status().trouble.is_some()).await;
    assert!(tasks.stop(Duration::from_secs(5)).await.is_clean());
}

#[test]
fn browsers_see_a_new_certificate_only_while_no_sitting_is_near() {
    let now = Instant(SystemClock.wall_ms());
    let table = AttemptTable::new(NodeId(1));
    let with_sitting_in = |days: i64| {
        let sitting = Sitting {
            id: SittingId(1),
            title: String::new(),
            paper: PaperRef {
                paper: PaperId(1),
                version: PaperVersion(1),
            },
            opens: now.plus_ms(days * DAY_MS),
            closes: now.plus_ms(days * DAY_MS + 3_600_000),
            duration_ms: 1,
            districts: vec![DistrictId(1)],
            batch: String::new(),
            order_secret: Hash::ZERO,
        };
        Catalogue {
            sittings: [(sitting.id, sitting)].into(),
            ..Catalogue::default()
        }
    };
    let may = |days, left_days: i64| may_change(&with_sitting_in(days), &table, now, left_days * DAY_MS);
    assert!(may(4, 260), "it is far");
    assert!(may(-1, 260), "it is over");
    assert!(!may(2, 260) && !may(0, 260));
    assert!(may(2, 13), "the old one would end soon");

    let mut window = with_sitting_in(0);
    for sitting in window.sittings.values_mut() {
        sitting.batch = protocol::exam::batch_of("test-a");
    }
    let notice = protocol::feed::TestNotice::new(true, true, None).unsupervised();
    window.tests.insert(protocol::exam::ExamId::of("test-a"), notice);
    assert!(
        may_change(&window, &table, now, 260 * DAY_MS),
        "it is unsupervised"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_carried_file_is_taken_only_if_it_is_this_nodes_whole_and_no_step_back() {
    let (cluster, directory) = (Cluster::new(), tempfile::tempdir().unwrap());
    let node = |name| Renewal::of(deps(&cluster, &directory.path().join(name), 500 * DAY, &[])).unwrap();
    let (own, other) = (node("own"), node("other"));
    let request = own.request().await.unwrap();
    let good = answer(&cluster.authority, &request, DAY);
    let others = answer(&cluster.authority, &other.request().await.unwrap(), DAY);
    let mixed = Renewed {
        https_certificate: others.https_certificate.clone(),
        ..good.clone()
    };
    let stranger = Cluster::new().authority.certificate_pem().to_owned();
    let smuggled = Renewed {
        ca_certificate: good.ca_certificate.clone() + &stranger,
        ..good.clone()
    };
    let ended = answer(&cluster.authority, &request, 450 * DAY);
    let before = own.status().used;
    for (file, why) in [
        (others, "another node"),
        (mixed, "another key"),
        (smuggled, "altered"),
        (ended, "not good today"),
    ] {
        let said = own.take_carried(file).await.unwrap_err().to_string();
        assert!(said.contains(why), "{said}");
        assert_eq!(own.deps.files.in_use().unwrap(), before);
    }
    own.take_carried(good.clone()).await.unwrap();
    own.take_carried(good).await.unwrap();
    let older = own
        .take_carried(answer(&cluster.authority, &request, 9 * DAY))
        .await;
    assert!(older.unwrap_err().to_string().contains("newer"));
    assert_eq!(own.status().used.days_left((now() + DAY / 2).into()), 398);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_certificate_that_lay_ready_does_not_undo_a_move() {
    let (cluster, directory) = (Cluster::new(), tempfile::tempdir().unwrap());
    let (files, ca) = (
        deps(&cluster, directory.path(), 200 * DAY, &[]).files,
        &cluster.authority,
    );
    files.take(&answer(ca, &files.request().unwrap(), DAY)).unwrap();
    let names = ["10.2.0.5".to_owned()];
    let leaf = ca.issue_https(&names, &files.moving_request().unwrap(), Validity::leaf(now()));
    files.show_moved(&leaf.unwrap(), ca.certificate_pem()).unwrap();
    files.show_next().unwrap();
    let shown = fs::read_to_string(directory.path().join(HTTPS_CERTIFICATE_FILE)).unwrap();
    assert_eq!(link::https_names(&shown).unwrap(), names);
    assert!(!files.has_next());
}

#[tokio::test]
async fn an_end_is_an_alarm_for_sixty_days_and_for_fourteen_the_node_is_not_ready() {
    let directory = tempfile::tempdir().unwrap();
    let status = Renewal::idle(directory.path()).status();
    let told = |days: i64| {
        let now = status.used.link_ends.plus_ms(-days * DAY_MS);
        (status.alarm(now).is_some(), status.urgent(now).is_some())
    };
    assert_eq!(
        [61, 60, 15, 14].map(told),
        [(false, false), (true, false), (true, false), (true, true)]
    );
}

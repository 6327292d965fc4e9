//! New certificates for nodes and for the coordinator itself.

use std::{sync::Arc, time::Duration};

use cluster::{
    clock::CentreClock,
    keys::{
        authority,
        cluster_key::ClusterKey,
        own_certificates::{HTTPS_CERTIFICATE_FILE, HTTPS_KEY_FILE, IDENTITY_DIRECTORY, OwnCertificates},
    },
};
use daemon::{Clock, ManualClock, SystemClock};
use link::{Endpoint, Guests, Identity, Limits, PeerName, PrivateKey, Validity, https};
use protocol::{
    time::Instant,
    wire::renewal::{HeldCertificate, RenewalAnswer, RenewalRequest},
};

use super::steps::Linked;
use crate::harness::Cluster;

const DAY: Duration = Duration::from_hours(24);

async fn ask(cluster: &Cluster, identity: &Identity, shown: &str) -> RenewalAnswer {
    let endpoint = Endpoint::bind(
        "127.0.0.1:0".parse().unwrap(),
        identity,
        Guests::Refused,
        Limits::default(),
    );
    let asking = endpoint
        .unwrap()
        .ask_for_renewal(cluster.running.link_address())
        .await;
    let link = HeldCertificate {
        certificate: shown.to_owned(),
        signing_request: identity.key().signing_request().unwrap(),
    };
    let request = RenewalRequest { link, https: None };
    asking.unwrap().ask(&request).await.unwrap().unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_member_gets_new_certificates_for_its_own_keys_and_a_stranger_none() {
    let Linked { cluster, node, .. } = Linked::start().await;
    let key = ClusterKey::read(&cluster.path("cluster.key")).unwrap();
    let ca = authority::of_cluster(cluster.running.centre(), &key).unwrap();
    let now = authority::system_time(Instant(SystemClock.wall_ms()));
    let identity = |name| {
        let key = PrivateKey::generate().unwrap();
        let over = Validity::lasting(now - 20 * DAY, 10 * DAY);
        let pem = ca.issue(name, &key.signing_request().unwrap(), over).unwrap();
        Identity::new(&pem, key, ca.certificate_pem()).unwrap()
    };
    let expired = identity(node.identity.name());
    assert!(cluster.link(&expired).await.is_err());
    let RenewalAnswer::Renewed(renewed) = ask(&cluster, &expired, expired.certificate_pem()).await else {
        panic!("it is a member");
    };
    let renewed = Identity::new(
        &renewed.link_certificate,
        expired.key().clone(),
        ca.certificate_pem(),
    );
    cluster.link(&renewed.unwrap()).await.unwrap();

    let others = ask(&cluster, &expired, node.identity.certificate_pem()).await;
    assert!(matches!(others, RenewalAnswer::Refused(_)), "{others:?}");
    let nobody = identity(PeerName::Node(77));
    let RenewalAnswer::Refused(why) = ask(&cluster, &nobody, nobody.certificate_pem()).await else {
        panic!("nobody knows it");
    };
    assert!(why.contains("join it with a new token"), "{why}");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_coordinator_renews_its_own_also_when_they_have_expired() {
    let cluster = Cluster::start().await;
    let centre = cluster.running.centre();
    let key = ClusterKey::read(&cluster.path("cluster.key")).unwrap();
    let directory = cluster.path("data").join(IDENTITY_DIRECTORY);
    let read = |name: &str| std::fs::read_to_string(directory.join(name)).unwrap();
    let served = |name: &str| https::server_config(&read(name), &read(HTTPS_KEY_FILE)).unwrap();
    for (days, is_due) in [(100, false), (134, true), (900, true)] {
        let held = Identity::load(&directory).unwrap();
        let address = "127.0.0.1:0".parse().unwrap();
        let issued_ms = SystemClock.wall_ms();
        let later = Arc::new(ManualClock::at_wall_ms(issued_ms + days * 24 * 3_600_000));
        let certificates = OwnCertificates {
            endpoint: Endpoint::bind(address, &held, Guests::Welcome, Limits::default()).unwrap(),
            directory: directory.clone(),
            served: https::InUse::with(served(HTTPS_CERTIFICATE_FILE)),
            clock: CentreClock::new(centre.id(), later),
        };
        let before = certificates.served.now();
        certificates.renew_if_due(centre, &key, &[]).unwrap();
        let renewed = Identity::load(&directory).unwrap();
        assert_eq!(
            renewed.certificate_pem() != held.certificate_pem(),
            is_due,
            "{days}"
        );
        assert_eq!(
            !Arc::ptr_eq(&before, &certificates.served.now()),
            is_due,
            "{days}"
        );
        assert_eq!(
            certificates.endpoint.identity().certificate_pem(),
            renewed.certificate_pem()
        );
        let left = certificates
            .in_use()
            .unwrap()
            .days_left(Instant(certificates.clock.wall_ms()));
        assert!(left >= 266, "{days}: {left}");
    }
    cluster.stop().await;
}

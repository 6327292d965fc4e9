//! Links where UDP gets no answer.

use tokio::io::AsyncWriteExt;
use tokio::net::{TcpListener, TcpStream, UdpSocket};
use tokio::task::JoinSet;

use super::*;
use crate::{Carrier, GuestPurpose, TrustAnchor, join_connect, probe_connect};

/// A coordinator that listens by TCP too, and a socket that swallows what is sent to it.
struct Office {
    authority: CertificateAuthority,
    coordinator: Endpoint,
    dropped: UdpSocket,
    limits: Limits,
    _listening: JoinSet<()>,
}

impl Office {
    async fn with_certificate(validity: Validity) -> Self {
        let authority = authority();
        let listener = TcpListener::bind(local(0)).await.unwrap();
        let limits = Limits {
            tcp_port: listener.local_addr().unwrap().port(),
            handshake_timeout_ms: 60_000,
            ..Limits::default()
        };
        let identity = identity_for(&authority, COORDINATOR, validity);
        let coordinator = Endpoint::bind(local(0), &identity, Guests::Welcome, limits.clone()).unwrap();
        let mut listening = JoinSet::new();
        listening.spawn(coordinator.clone().answer_tcp(listener));
        Self {
            authority,
            coordinator,
            dropped: UdpSocket::bind(local(0)).await.unwrap(),
            limits,
            _listening: listening,
        }
    }

    fn node(&self, of: &CertificateAuthority) -> Endpoint {
        Endpoint::bind(
            local(0),
            &identity(of, NODE),
            Guests::Refused,
            self.limits.clone(),
        )
        .unwrap()
    }

    fn address(&self) -> SocketAddr {
        self.dropped.local_addr().unwrap()
    }
}

#[tokio::test]
async fn without_udp_the_same_link_comes_about_by_tcp_and_carries_much() {
    let office = Office::with_certificate(Validity::leaf(now())).await;
    let mut stranger = TcpStream::connect(local(office.limits.tcp_port)).await.unwrap();
    stranger.write_all(b"GET / HTTP/1.1\r\n\r\n").await.unwrap();
    let node = office.node(&office.authority);
    let (dialled, answered) = tokio::join!(
        node.connect(office.address(), Expect::AnyCoordinator),
        answer(&office.coordinator)
    );
    let (dialled, Ok(Accepted::Member(answered))) = (dialled.unwrap(), answered) else {
        panic!("a member was to be admitted");
    };
    assert_eq!((dialled.carrier(), dialled.peer()), (Carrier::Tcp, COORDINATOR));
    assert_eq!((answered.carrier(), answered.peer()), (Carrier::Tcp, NODE));
    let sent: Vec<Vec<u8>> = (0..8)
        .map(|_| (0..200_000).map(|_| rand::random()).collect())
        .collect();
    let sending = async {
        let mut stream = dialled.open().await.unwrap();
        for message in &sent {
            stream.send_message(message).await.unwrap();
        }
        stream.finish().unwrap();
        stream
    };
    let receiving = async {
        let (mut stream, mut all) = (answered.accept_stream().await.unwrap(), Vec::new());
        while let Some(message) = stream.recv_message::<Vec<u8>>().await.unwrap() {
            all.push(message);
        }
        all
    };
    assert!(tokio::join!(sending, receiving).1 == sent);
    office.coordinator.close();
    assert_ne!(
        dialled.closed().await,
        Closed::TimedOut,
        "the end of TCP is noticed"
    );
}

#[tokio::test]
async fn tcp_admits_nobody_whom_udp_would_not() {
    let office = Office::with_certificate(Validity::leaf(now())).await;
    let foreign = office.node(&authority());
    let (dialled, answered) = tokio::join!(
        foreign.connect(office.address(), Expect::AnyCoordinator),
        answer(&office.coordinator)
    );
    assert!(matches!(refused_to_dialler(dialled), Closed::RefusedHere(_)));
    assert!(answered.is_err());
    let (joining, answered) = tokio::join!(
        join_connect(office.address(), office.authority.fingerprint(), &office.limits),
        answer(&office.coordinator)
    );
    assert!(joining.is_ok());
    assert!(matches!(answered, Ok(Accepted::Guest(guest)) if guest.purpose() == GuestPurpose::Join));
}

#[tokio::test]
async fn a_probe_gets_through_with_a_wrong_clock_but_not_to_another_cluster() {
    let next_year = now() + Duration::from_hours(365 * 24);
    let office = Office::with_certificate(Validity::leaf(next_year)).await;
    let address = office.coordinator.local_addr().unwrap();
    for carrier in [Carrier::Udp, Carrier::Tcp] {
        for (of, is_ours) in [(&office.authority, true), (&authority(), false)] {
            let (probing, _) = tokio::join!(
                probe_connect(
                    address,
                    TrustAnchor::Pinned(of.fingerprint()),
                    carrier,
                    &office.limits
                ),
                answer(&office.coordinator)
            );
            assert_eq!(probing.is_ok(), is_ours, "{carrier:?}: {probing:?}");
        }
    }
}

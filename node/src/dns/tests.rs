//! The name server on loopback, with mock upstream servers. Replies are decoded by `simple-dns`, which shares no code with it.

use std::{
    net::{IpAddr, Ipv4Addr, SocketAddr},
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};

use futures::FutureExt;
use proptest::prelude::*;
use simple_dns::{CLASS, Name, Packet, PacketFlag, Question, RCODE, ResourceRecord, TYPE, rdata::RData};
use tokio::{
    net::{TcpListener, TcpStream, UdpSocket},
    sync::watch,
    task::JoinSet,
    time::timeout,
};

use super::{
    forwarder::{EXCHANGES_MAX, Forwarder},
    message::{Query, Response, Transport, read_framed, write_framed},
    server::Server,
    view::View,
};

const OWN: &str = "pune-1.exam.example";
const NODE: Ipv4Addr = Ipv4Addr::new(10, 0, 0, 7);
const BANK: Ipv4Addr = Ipv4Addr::new(203, 0, 113, 9);
const IN_HALL: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 9);
const OUTSIDE: Ipv4Addr = Ipv4Addr::new(127, 0, 1, 9);
const LONG: Duration = Duration::from_mins(1);

/// An OPT record that offers 1232 bytes.
const EDNS: [u8; 11] = [0, 0, 41, 4, 208, 0, 0, 0, 0, 0, 0];

type Respond = fn(&[u8]) -> Option<Vec<u8>>;

/// A node's name server and its upstream servers.
#[derive(Default)]
struct Office {
    tasks: JoinSet<()>,
    upstreams: Vec<SocketAddr>,
    forwarded: Arc<AtomicUsize>,
}

/// One port for UDP and TCP.
async fn free_port() -> (UdpSocket, TcpListener) {
    loop {
        let tcp = TcpListener::bind("127.0.0.1:0").await.unwrap();
        if let Ok(udp) = UdpSocket::bind(tcp.local_addr().unwrap()).await {
            return (udp, tcp);
        }
    }
}

impl Office {
    async fn upstream(&mut self, respond: Respond) {
        let ((udp, tcp), forwarded) = (free_port().await, Arc::clone(&self.forwarded));
        self.upstreams.push(udp.local_addr().unwrap());
        self.tasks.spawn(async move {
            loop {
                let (message, asker) = receive(&udp).await;
                forwarded.fetch_add(1, Ordering::SeqCst);
                if let Some(response) = respond(&message) {
                    udp.send_to(&response, asker).await.unwrap();
                }
            }
        });
        self.tasks.spawn(async move {
            loop {
                let (mut stream, _) = tcp.accept().await.unwrap();
                let response = respond(&read_framed(&mut stream).await.unwrap());
                write_framed(&mut stream, &response.unwrap()).await.unwrap();
            }
        });
    }

    async fn serve(&mut self) -> SocketAddr {
        // An address of its own, and a port that the kernel gives to nobody else.
        let address = SocketAddr::from((
            [127, rand::random_range(2..255), rand::random(), rand::random()],
            9053,
        ));
        let server = Server::bind(address).await.unwrap();
        let (_, view) = watch::channel(View {
            address,
            names: vec![(OWN.to_owned(), NODE.into())],
            hall: vec!["127.0.0.0/24".parse().unwrap()],
            upstreams: self.upstreams.clone(),
        });
        self.tasks.spawn(async move { server.run(view).await });
        address
    }
}

/// A working name server: `big.example` has 100 addresses, `none.example` does not exist.
fn working(message: &[u8]) -> Option<Vec<u8>> {
    let query = Packet::parse(message).ok()?;
    if query.questions[0].qtype != TYPE::A.into() {
        return with_code(message, 0);
    }
    let name = query.questions[0].qname.clone();
    let count = match name.to_string().as_str() {
        "none.example" => return with_code(message, 3),
        "big.example" => 100,
        _ => 1,
    };
    let mut reply = query.into_reply();
    let record = ResourceRecord::new(name, CLASS::IN, 300, RData::A(BANK.into()));
    reply.answers = vec![record; count];
    reply.build_bytes_vec_compressed().ok()
}

fn with_code(message: &[u8], code: u8) -> Option<Vec<u8>> {
    let mut response = message.to_vec();
    *response.get_mut(3)? = 0x80 | code;
    response[2] |= 0x80;
    Some(response)
}

fn query(name: &str, kind: u16) -> Vec<u8> {
    let mut packet = Packet::new_query(9);
    packet.set_flags(PacketFlag::RECURSION_DESIRED);
    let question = Question::new(Name::new(name).unwrap(), TYPE::A.into(), CLASS::IN.into(), false);
    packet.questions.push(question);
    let mut message = packet.build_bytes_vec().unwrap();
    let at = message.len() - 4;
    message[at..at + 2].copy_from_slice(&kind.to_be_bytes());
    message
}

async fn receive(socket: &UdpSocket) -> (Vec<u8>, SocketAddr) {
    let mut message = vec![0; 4096];
    let (length, from) = timeout(LONG, socket.recv_from(&mut message))
        .await
        .unwrap()
        .unwrap();
    message.truncate(length);
    (message, from)
}

async fn ask(server: SocketAddr, from: Ipv4Addr, message: &[u8]) -> Vec<u8> {
    let socket = UdpSocket::bind((from, 0)).await.unwrap();
    socket.send_to(message, server).await.unwrap();
    receive(&socket).await.0
}

fn decoded(reply: &[u8]) -> (RCODE, Vec<IpAddr>) {
    let reply = Packet::parse(reply).unwrap();
    let addresses = reply.answers.iter().map(|record| match &record.rdata {
        RData::A(record) => IpAddr::from(Ipv4Addr::from(record.address)),
        other => panic!("{other:?}"),
    });
    (reply.rcode(), addresses.collect())
}

async fn look_up(server: SocketAddr, from: Ipv4Addr, name: &str) -> (RCODE, Vec<IpAddr>) {
    decoded(&ask(server, from, &query(name, 1)).await)
}

fn found(address: Ipv4Addr) -> (RCODE, Vec<IpAddr>) {
    (RCODE::NoError, vec![address.into()])
}

const EMPTY: (RCODE, Vec<IpAddr>) = (RCODE::NoError, Vec::new());

#[tokio::test]
async fn the_hall_gets_every_name_and_others_only_the_nodes() {
    let mut office = Office::default();
    office.upstream(working).await;
    let server = office.serve().await;
    for from in [IN_HALL, OUTSIDE] {
        assert_eq!(look_up(server, from, "Pune-1.EXAM.example").await, found(NODE));
    }
    assert_eq!(
        look_up(server, OUTSIDE, "bank.example").await,
        (RCODE::Refused, vec![])
    );
    assert_eq!(office.forwarded.load(Ordering::SeqCst), 0);

    let asked = query("BaNk.example", 1);
    let reply = ask(server, IN_HALL, &asked).await;
    assert_eq!(decoded(&reply), found(BANK));
    assert_eq!(
        (&reply[..2], &reply[12..asked.len()]),
        (&asked[..2], &asked[12..]),
        "id and capitals"
    );
    assert_eq!(
        look_up(server, IN_HALL, "none.example").await,
        (RCODE::NameError, vec![])
    );
}

#[tokio::test]
async fn every_query_type_gets_a_reply() {
    let mut office = Office::default();
    office.upstream(working).await;
    let server = office.serve().await;
    // AAAA, HTTPS, and one that nobody has invented.
    for (name, kind) in [(OWN, 28), (OWN, 65), (OWN, 65_280), ("bank.example", 65_280)] {
        let asked = query(name, kind);
        let reply = ask(server, IN_HALL, &asked).await;
        assert_eq!((reply[2] & 0x80, reply[3]), (0x80, 0x80), "{name} {kind}");
        assert_eq!(reply[4..], asked[4..], "the question and no record");
    }
    assert_ne!(office.forwarded.load(Ordering::SeqCst), 0);

    let mut with_edns = [&query(OWN, 1), &EDNS[..]].concat();
    with_edns[11] = 1;
    let reply = ask(server, IN_HALL, &with_edns).await;
    assert_eq!(decoded(&reply), found(NODE));
    assert!(Packet::parse(&reply).unwrap().opt().is_some());

    let mut update = query(OWN, 1);
    update[2] = 5 << 3;
    assert_eq!(
        decoded(&ask(server, IN_HALL, &update).await).0,
        RCODE::NotImplemented
    );
    assert_eq!(
        decoded(&ask(server, IN_HALL, &query(OWN, 1)[..20]).await).0,
        RCODE::FormatError
    );
    assert!(
        matches!(Query::parse(&reply, Transport::Udp), Err(None)),
        "a response gets none"
    );
}

#[tokio::test]
async fn the_hall_hears_no_error_when_the_line_is_down() {
    let silent: Respond = |_| None;
    let failing: Respond = |message| with_code(message, 2);
    let refusing: Respond = |message| with_code(message, 5);
    for upstreams in [&[][..], &[silent], &[failing, refusing]] {
        let mut office = Office::default();
        for upstream in upstreams {
            office.upstream(*upstream).await;
        }
        let server = office.serve().await;
        assert_eq!(look_up(server, IN_HALL, "bank.example").await, EMPTY);
        assert_eq!(look_up(server, IN_HALL, OWN).await, found(NODE));
    }
    let mut office = Office::default();
    office.upstream(failing).await;
    office.upstream(working).await;
    assert_eq!(
        look_up(office.serve().await, IN_HALL, "bank.example").await,
        found(BANK)
    );
}

#[tokio::test]
async fn a_long_answer_comes_by_tcp() {
    let mut office = Office::default();
    office.upstream(working).await;
    let server = office.serve().await;
    let reply = ask(server, IN_HALL, &query("big.example", 1)).await;
    assert!(Packet::parse(&reply).unwrap().has_flags(PacketFlag::TRUNCATION));
    let mut stream = TcpStream::connect(server).await.unwrap();
    for (name, count) in [("big.example", 100), (OWN, 1)] {
        write_framed(&mut stream, &query(name, 1)).await.unwrap();
        assert_eq!(decoded(&read_framed(&mut stream).await.unwrap()).1.len(), count);
    }
}

#[tokio::test]
async fn a_router_that_forwards_back_makes_no_loop() {
    let router = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let mut office = Office::default();
    office.upstreams.push(router.local_addr().unwrap());
    let server = office.serve().await;
    let mut ports = Vec::new();
    let back = async {
        loop {
            let (message, from) = receive(&router).await;
            if from != server {
                ports.push(from);
                router.send_to(&message, server).await.unwrap();
            }
        }
    };
    tokio::select! {
        reply = look_up(server, IN_HALL, "bank.example") => assert_eq!(reply, EMPTY),
        () = back => {}
    }
    ports.dedup();
    assert_eq!(ports.len(), 1, "each exchange has a port of its own");
}

#[tokio::test]
async fn questions_beyond_the_bound_get_an_empty_answer_at_once() {
    let (silent, forwarder) = (
        UdpSocket::bind("127.0.0.1:0").await.unwrap(),
        Forwarder::default(),
    );
    let upstreams = vec![silent.local_addr().unwrap()];
    let forward = |number: usize| {
        let (forwarder, upstreams) = (&forwarder, upstreams.clone());
        let asked = Query::parse(&query(&format!("host-{number}.example"), 1), Transport::Udp).unwrap();
        Box::pin(async move { forwarder.forward(&asked, upstreams).await })
    };
    let mut waiting: Vec<_> = (0..EXCHANGES_MAX).map(forward).collect();
    assert!(waiting.iter_mut().all(|one| one.now_or_never().is_none()));
    assert_eq!(decoded(&forward(EXCHANGES_MAX).now_or_never().unwrap()), EMPTY);
    assert!(forward(0).now_or_never().is_none(), "it shares an exchange");
    waiting.pop();
    assert!(
        forward(EXCHANGES_MAX).now_or_never().is_none(),
        "there is room again"
    );
}

#[test]
fn an_answer_to_another_question_is_not_relayed() {
    let asked = Query::parse(&query("bank.example", 65), Transport::Udp).unwrap();
    let judge = |id, name, kind| asked.judge(id, &with_code(&query(name, kind), 0).unwrap());
    assert_eq!(judge(9, "bank.example", 65), Response::Answer);
    for (id, name, kind) in [
        (8, "bank.example", 65),
        (9, "bonk.example", 65),
        (9, "bank.example", 97),
    ] {
        assert_eq!(judge(id, name, kind), Response::Unrelated);
    }
}

proptest! {
    #[test]
    fn no_damaged_message_panics_or_is_refused_at_greater_length(
        changes in prop::collection::vec((0..48_usize, any::<u8>()), 0..4),
        length in 0..=48_usize,
    ) {
        let mut message = [&query(OWN, 1), &EDNS[..]].concat();
        for (at, byte) in changes {
            message[at] = byte;
        }
        message.truncate(length);
        let whole = Query::parse(&query(OWN, 1), Transport::Udp).unwrap();
        if let Some(response) = with_code(&message, 0).filter(|response| whole.judge(9, response) == Response::Answer) {
            prop_assert_eq!(whole.relay(&response).len(), response.len());
        }
        match Query::parse(&message, Transport::Udp) {
            Ok(query) => prop_assert!(query.refusal().len() <= message.len()),
            Err(reply) => prop_assert!(reply.unwrap_or_default().len() <= message.len()),
        }
    }
}

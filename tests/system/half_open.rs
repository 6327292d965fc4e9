//! Clients that stall in a handshake or a body take little memory and keep nobody out. They raise an alarm while they last.

use std::{
    iter::repeat_n,
    net::{Ipv4Addr, SocketAddr},
    time::Duration,
};

use anyhow::ensure;
use futures::{StreamExt, TryStreamExt, stream};
use local::demo::plan::NodePlan;
use serde_json::json;
use tests::{
    cluster::{Cluster, until},
    crowd::{self, SignIn},
    dialler::{Connection, Dialler},
    http::request,
    process, speed,
};
use tokio::{
    io::AsyncWriteExt,
    net::{TcpSocket, TcpStream},
    time::Instant,
};

const STRANGER: Ipv4Addr = Ipv4Addr::new(127, 0, 2, 1);
/// The address that all the candidates' phones share.
const CARRIER: Ipv4Addr = Ipv4Addr::new(127, 0, 2, 2);

/// As many as the requests other than saves that a node handles at once.
const STALLED_SIGN_INS: usize = 1_536;
const STALLED_HANDSHAKES: usize = 2_500;
/// Connections that send nothing at all.
const SILENT: usize = 2_500;
const CANDIDATES: usize = 200;
/// Phones that send the end of their sign-in only after the alarm was raised.
const SLOW_PHONES: usize = 100;
const SIGN_INS_AT_ONCE: usize = 20;

/// What the node's process may grow by for the stalled handshakes and the silent connections.
const GROWTH_KB_MAX: u64 = 40 * 1024;

/// A TLS record that says it is 512 bytes long, and its first byte.
const BEGINNING: [u8; 6] = [0x16, 0x03, 0x01, 0x02, 0x00, 0x01];

#[tokio::test(flavor = "multi_thread")]
async fn stalled_handshakes_and_sign_ins_keep_nobody_out_and_raise_an_alarm() -> anyhow::Result<()> {
    daemon::machine::raise_open_files();
    // No timeout ends a stall, however slow the machine is.
    let settings = [
        ("PARIKSHA_NODE_HTTP__HANDSHAKE_SECONDS", "600"),
        ("PARIKSHA_NODE_HTTP__BODY_SECONDS", "600"),
    ];
    let cluster = Cluster::builder()
        .districts(&["pune"])
        .settings(&settings)
        .start()
        .await?;
    let node = cluster.nodes_of("pune").remove(0);
    let sign_ins = crowd::enrol(&cluster, CANDIDATES).await?;
    let sitting = crowd::open_sitting(&cluster, &tests::exam::Exam::made(1), "60m").await?;
    crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;
    let dialler = Dialler::new(node.https, &node.data.join("identity/https.crt"))?;
    let pid = cluster.process_ids().await?[&node.name];

    let before = process::resident_kb(pid)?;
    let mut half_open = Vec::new();
    for beginning in repeat_n(&BEGINNING[..], STALLED_HANDSHAKES).chain(repeat_n(&[][..], SILENT)) {
        half_open.push(stall(node.https, beginning).await?);
    }
    // The node accepts connections in order, so it has all the others once it serves this one.
    dialler.dial_from(CARRIER).await?;
    let grown = process::resident_kb(pid)?.saturating_sub(before);
    println!(
        "{} half-open connections: the node grew by {grown} KB",
        half_open.len()
    );
    ensure!(grown < GROWTH_KB_MAX, "the node grew by {grown} KB");

    let stalled = unfinished(&dialler, STRANGER, repeat_n(&sign_ins[0], STALLED_SIGN_INS)).await?;
    let slow = unfinished(&dialler, CARRIER, sign_ins.iter().take(SLOW_PHONES)).await?;
    sign_in_all(&dialler, CARRIER, &sign_ins).await?;
    // Candidates can share the stranger's own address too.
    sign_in_all(&dialler, STRANGER, &sign_ins).await?;

    until("the alarm is raised", async || {
        has_alarm(&cluster, &node, true).await
    })
    .await?;
    let said = crate::care::at_node(&node, "status").await?;
    let said = String::from_utf8(said.stdout)?;
    ensure!(said.contains(&format!("of them from {STRANGER}.")), "{said}");
    for mut phone in slow {
        ensure!(
            phone.exchange(b"}").await?.status == 200,
            "a slow phone is refused"
        );
    }
    drop((half_open, stalled));
    until("the alarm ends", async || has_alarm(&cluster, &node, false).await).await
}

async fn stall(address: SocketAddr, beginning: &[u8]) -> anyhow::Result<TcpStream> {
    let socket = TcpSocket::new_v4()?;
    socket.bind((STRANGER, 0).into())?;
    let mut stream = socket.connect(address).await?;
    stream.write_all(beginning).await?;
    Ok(stream)
}

fn sign_in_request(who: &SignIn) -> Vec<u8> {
    let body = json!({ "candidate": who.candidate, "access_code": who.code });
    request("POST", "/api/v1/sign-in", "", &body.to_string())
}

/// Sends each sign-in without its last byte, on a connection of its own.
async fn unfinished(
    dialler: &Dialler,
    source: Ipv4Addr,
    sign_ins: impl Iterator<Item = &SignIn>,
) -> anyhow::Result<Vec<Connection>> {
    let begin = async |who: &SignIn| {
        let (mut connection, request) = (dialler.dial_from(source).await?, sign_in_request(who));
        connection.stream.write_all(&request[..request.len() - 1]).await?;
        connection.stream.flush().await?;
        anyhow::Ok(connection)
    };
    stream::iter(sign_ins.map(begin))
        .buffer_unordered(SIGN_INS_AT_ONCE)
        .try_collect()
        .await
}

/// Signs each candidate in over a new connection. Each must succeed at the first try.
async fn sign_in_all(dialler: &Dialler, source: Ipv4Addr, sign_ins: &[SignIn]) -> anyhow::Result<()> {
    let timed = async |who: &SignIn| {
        let began = Instant::now();
        let mut connection = dialler.dial_from(source).await?;
        let status = connection.exchange(&sign_in_request(who)).await?.status;
        ensure!(status == 200, "candidate {} got {status}", who.candidate);
        Ok(began.elapsed())
    };
    let all = stream::iter(sign_ins.iter().map(timed)).buffer_unordered(SIGN_INS_AT_ONCE);
    let mut times: Vec<Duration> = all.try_collect().await?;
    times.sort_unstable();
    let what = format!("99 % of {} sign-ins from {source}", times.len());
    speed::promised(&what, times[times.len() * 99 / 100], Duration::from_secs(1))
}

/// Checks that both the node's status and the centre's show the alarm, or that neither does.
async fn has_alarm(cluster: &Cluster, node: &NodePlan, is_raised: bool) -> anyhow::Result<()> {
    let status = cluster.node_status(node).await?;
    let address = is_raised.then(|| STRANGER.to_string());
    ensure!(
        status["stalling"]["address"] == json!(address),
        "{}",
        status["stalling"]
    );
    let alarms = cluster.ctl(&["status"]).await?["alarms"].to_string();
    let alarm = format!("{}: many connections are stalled", node.name);
    ensure!(alarms.contains(&alarm) == is_raised, "{alarms}");
    Ok(())
}

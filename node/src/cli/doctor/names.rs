//! Checks the node's DNS server when `names.answer` is set: queries the nodes' names as a computer in the hall would,
//! and validates the replies.

use std::{
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr},
    time::Duration,
};

use protocol::feed::NodeEntry;
use simple_dns::{CLASS, Name, Packet, Question, TYPE, rdata::RData};
use tokio::{net::UdpSocket, time::timeout};
use upkeep::{Finding, Package, machine};

use crate::dns::{Settings, View};

const SUBJECT: &str = "names";

/// The maximum number of queries for each name. Together they outlast the DNS server's interval for retrying its bind,
/// so that a node that has just started is not reported as faulty.
const TRIES: usize = 4;
const TRY_EVERY: Duration = Duration::from_secs(1);

pub(super) async fn finding(settings: &Settings, own: &NodeEntry, peers: &[&NodeEntry]) -> Finding {
    let Some(view) = View::of(settings, own, peers) else {
        let message = format!(
            "names.answer is set, but this exam server is registered as {}, and not by its address.",
            own.link_address
        );
        let remedy = format!(
            "sudo pariksha-node move --public-url {} --advertise-link-address ADDRESS:7411",
            own.candidate_url
        );
        return Finding::warning(SUBJECT, message, remedy);
    };
    if view.names.is_empty() {
        let message = "names.answer is set, but no exam server here has a host name. Ask the board for one.";
        return Finding::warning(
            SUBJECT,
            message,
            "sudo pariksha-node move --public-url https://NAME",
        );
    }
    for (name, address) in &view.names {
        if let Err(fault) = check(view.address, name, *address).await {
            let (holder, remedy) = machine::port_holder("UDP", view.address);
            // If the port is free or the node itself has it, the node is running with different settings from those now
            // in its configuration file.
            let is_free = UdpSocket::bind(view.address).await.is_ok();
            let (holder, remedy) = if is_free || holder.contains(Package::NODE.name) {
                (
                    "Restart the exam server when nobody sits:".to_owned(),
                    "sudo systemctl restart pariksha-node".to_owned(),
                )
            } else {
                (holder, remedy)
            };
            let message = format!(
                "Asked at {} for {name}, {fault}, so the hall may not find it. {holder}",
                view.address
            );
            return Finding::warning(SUBJECT, message, remedy);
        }
    }
    let names: Vec<&str> = view.names.iter().map(|(name, _)| name.as_str()).collect();
    let answers = format!("{} answers {}", view.address.ip(), names.join(" and "));
    let rest = match (view.hall.as_slice(), view.upstreams.first()) {
        ([], _) => {
            "Other names are refused, so the hall's computers must have no name server but the exam servers."
                .to_owned()
        }
        (hall, Some(upstream)) => {
            let hall: Vec<String> = hall.iter().map(ToString::to_string).collect();
            format!(
                "Other names go to {} for {}. The hall's computers need it as a name server.",
                upstream.ip(),
                hall.join(", ")
            )
        }
        (_, None) => {
            let message = format!(
                "{answers}, but knows no name server for other names. Put the office's usual one for ADDRESS:"
            );
            let remedy = "sudo pariksha-node config set names.upstreams ADDRESS && sudo systemctl restart pariksha-node";
            return Finding::warning(SUBJECT, message, remedy);
        }
    };
    Finding::good(SUBJECT, format!("{answers}. {rest}"))
}

/// Checks that `server` resolves `name` to `expected`, with retries. The error describes the last reply.
async fn check(server: SocketAddr, name: &str, expected: IpAddr) -> Result<(), String> {
    let mut fault = "nothing replies".to_owned();
    let mut tries = tokio::time::interval(TRY_EVERY);
    for _ in 0..TRIES {
        tries.tick().await;
        match timeout(TRY_EVERY, ask(server, name, expected)).await {
            Ok(Some(found)) if found.contains(&expected) => return Ok(()),
            Ok(Some(found)) => {
                fault = match found.first() {
                    Some(other) => format!("the reply is {other} and not {expected}"),
                    None => "the reply has no address".to_owned(),
                }
            }
            Ok(None) | Err(_) => {}
        }
    }
    Err(fault)
}

/// Queries `server` for the addresses of `name` in the address family of `like`. Returns `None` if there is no valid
/// reply.
async fn ask(server: SocketAddr, name: &str, like: IpAddr) -> Option<Vec<IpAddr>> {
    let kind = if like.is_ipv4() { TYPE::A } else { TYPE::AAAA };
    let mut query = Packet::new_query(rand::random());
    let question = Question::new(Name::new(name).ok()?, kind.into(), CLASS::IN.into(), false);
    query.questions.push(question);
    query.set_flags(simple_dns::PacketFlag::RECURSION_DESIRED);
    let socket = UdpSocket::bind((server.ip(), 0)).await.ok()?;
    socket.connect(server).await.ok()?;
    socket.send(&query.build_bytes_vec().ok()?).await.ok()?;
    let mut reply = [0; 512];
    let length = socket.recv(&mut reply).await.ok()?;
    let reply = Packet::parse(&reply[..length])
        .ok()
        .filter(|reply| reply.id() == query.id())?;
    let addresses = reply.answers.iter().filter_map(|record| match &record.rdata {
        RData::A(record) => Some(IpAddr::from(Ipv4Addr::from(record.address))),
        RData::AAAA(record) => Some(Ipv6Addr::from(record.address).into()),
        _ => None,
    });
    Some(addresses.collect())
}

#[cfg(test)]
mod tests {
    use simple_dns::ResourceRecord;

    use super::*;

    /// Returns the check's result against a mock server that resolves every name to `addresses`.
    async fn checked(addresses: &[Ipv4Addr]) -> Result<(), String> {
        let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let other_program = async {
            let mut query = [0; 512];
            loop {
                let (length, asker) = socket.recv_from(&mut query).await.unwrap();
                let mut reply = Packet::parse(&query[..length]).unwrap().into_reply();
                let name = reply.questions[0].qname.clone();
                let record = |address: &Ipv4Addr| {
                    ResourceRecord::new(name.clone(), CLASS::IN, 1, RData::A((*address).into()))
                };
                reply.answers.extend(addresses.iter().map(record));
                socket
                    .send_to(&reply.build_bytes_vec().unwrap(), asker)
                    .await
                    .unwrap();
            }
        };
        tokio::select! {
            outcome = check(socket.local_addr().unwrap(), "pune-1.exam.example", [10, 0, 0, 7].into()) => outcome,
            outcome = other_program => outcome,
        }
    }

    #[tokio::test]
    async fn only_a_reply_with_the_nodes_address_is_good() {
        let (own, other) = ([Ipv4Addr::new(10, 0, 0, 7)], [Ipv4Addr::new(10, 0, 0, 8)]);
        let (right, wrong, none) = tokio::join!(checked(&own), checked(&other), checked(&[]));
        assert_eq!(right, Ok(()));
        assert_eq!(wrong.unwrap_err(), "the reply is 10.0.0.8 and not 10.0.0.7");
        assert_eq!(none.unwrap_err(), "the reply has no address");
    }
}

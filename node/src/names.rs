//! A name server for the names of this district's nodes alone, so that the hall finds them when the outside line is down. Off unless
//! `names.answer` is set. It refuses every other question, so that the asker goes on to its next server, and it keeps quiet where another
//! program has the port.

use std::{
    net::{IpAddr, SocketAddr},
    time::Duration,
};

use daemon::Tasks;
use protocol::ids::NodeId;
use serde::{Deserialize, Serialize};
use simple_dns::{CLASS, OPCODE, Packet, PacketFlag, QTYPE, RCODE, ResourceRecord, TYPE, rdata::RData};
use tokio::{net::UdpSocket, time::timeout};

use crate::feed::{Catalogue, Feed};

/// When the port is tried again, and when it is looked whether this node has another address.
const LOOK_EVERY: Duration = Duration::from_secs(2);

/// How long an answer may be remembered, in seconds.
const TIME_TO_LIVE: u32 = 60;

/// Longer questions are none of ours.
const QUESTION_BYTES_MAX: usize = 1500;

/// The `[names]` part of the configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// Whether this node answers for the names of the district's nodes.
    pub answer: bool,
    /// At which UDP port of the address by which the other node reaches it.
    pub port: u16,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            answer: false,
            port: 53,
        }
    }
}

/// Starts it, where the settings want it.
pub fn start(settings: &Settings, own: NodeId, feed: Feed, tasks: &Tasks) {
    let port = settings.port;
    if settings.answer {
        tasks.spawn_endless("names", async move {
            let mut has_said = false;
            loop {
                if let Err(error) = serve(own, port, &feed).await
                    && !std::mem::replace(&mut has_said, true)
                {
                    tracing::info!(%error, port, "names are not answered here for now: another server may do it");
                }
                tokio::time::sleep(LOOK_EVERY).await;
            }
        });
    }
}

/// Ends when this node has another address.
async fn serve(own: NodeId, port: u16, feed: &Feed) -> std::io::Result<()> {
    let address = || {
        Some(
            feed.catalogue()
                .node(own)?
                .link_address
                .parse::<SocketAddr>()
                .ok()?
                .ip(),
        )
    };
    let Some(bound) = address() else { return Ok(()) };
    let socket = UdpSocket::bind((bound, port)).await?;
    let mut question = vec![0; QUESTION_BYTES_MAX];
    while address() == Some(bound) {
        let Ok(received) = timeout(LOOK_EVERY, socket.recv_from(&mut question)).await else {
            continue;
        };
        let (length, asker) = received?;
        if let Some(answer) = answer(&question[..length], |name| {
            address_of(name, own, &feed.catalogue())
        }) {
            // Who gets none asks again.
            let _ = socket.send_to(&answer, asker).await;
        }
    }
    Ok(())
}

fn address_of(name: &str, own: NodeId, catalogue: &Catalogue) -> Option<IpAddr> {
    let mut nodes = catalogue.node(own).into_iter().chain(catalogue.peers_of(own));
    let node = nodes.find(|node| link::web::name_in(&node.candidate_url).as_deref() == Some(name))?;
    Some(node.link_address.parse::<SocketAddr>().ok()?.ip())
}

fn answer(question: &[u8], address_of: impl Fn(&str) -> Option<IpAddr>) -> Option<Vec<u8>> {
    let asked = Packet::parse(question).ok()?;
    let [question] = asked.questions.as_slice() else {
        return None;
    };
    if asked.has_flags(PacketFlag::RESPONSE) || asked.opcode() != OPCODE::StandardQuery {
        return None;
    }
    let mut reply = Packet::new_reply(asked.id());
    reply.questions.push(question.clone());
    let Some(address) = address_of(&question.qname.to_string().to_ascii_lowercase()) else {
        *reply.rcode_mut() = RCODE::Refused;
        return reply.build_bytes_vec().ok();
    };
    reply.set_flags(PacketFlag::AUTHORITATIVE_ANSWER);
    let data = match (address, question.qtype) {
        (IpAddr::V4(address), QTYPE::TYPE(TYPE::A)) => Some(RData::A(address.into())),
        (IpAddr::V6(address), QTYPE::TYPE(TYPE::AAAA)) => Some(RData::AAAA(address.into())),
        // The name is there, and has nothing of that kind: a browser waits for this word too.
        _ => None,
    };
    let record = |data| ResourceRecord::new(question.qname.clone(), CLASS::IN, TIME_TO_LIVE, data);
    reply.answers.extend(data.map(record));
    reply.build_bytes_vec().ok()
}

#[cfg(test)]
mod tests {
    use simple_dns::{Name, Question};

    use super::*;

    #[test]
    fn its_own_names_are_answered_others_refused_and_answers_or_noise_ignored() {
        let known = |name: &str| (name == "pune-1.exam.example").then(|| IpAddr::from([10, 0, 0, 7]));
        let ask = |name, kind: TYPE| {
            let mut packet = Packet::new_query(9);
            packet.questions.push(Question::new(
                Name::new(name).unwrap(),
                kind.into(),
                CLASS::IN.into(),
                false,
            ));
            answer(&packet.build_bytes_vec().unwrap(), known).unwrap()
        };
        let found = ask("Pune-1.EXAM.example", TYPE::A);
        assert!(found.starts_with(&[0, 9]) && found.ends_with(&[0, 4, 10, 0, 0, 7]));
        for (name, kind, code) in [
            ("pune-1.exam.example", TYPE::AAAA, RCODE::NoError),
            ("bank.example", TYPE::A, RCODE::Refused),
        ] {
            let bytes = ask(name, kind);
            let reply = Packet::parse(&bytes).unwrap();
            assert_eq!((reply.rcode(), reply.answers.len()), (code, 0));
        }
        assert_eq!(answer(&found, known), None);
        for cut in 0..12 {
            assert_eq!(answer(&found[..cut], known), None);
        }
    }
}

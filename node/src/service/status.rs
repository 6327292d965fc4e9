//! The JSON of `/status`. `pariksha-node status` parses it with the same types.

use std::{fmt, net::IpAddr, sync::PoisonError};

use protocol::{
    hash::Hash,
    ids::{DistrictId, LogId, NodeId, Revision, Sequence},
    watermark::Watermark,
    wire::renewal::days_until,
};
use serde::{Deserialize, Serialize};
use store::disk::SpaceState;

use super::{Deps, Service};
use crate::{clock::DistrictTime, reason::ReasonKind, ship::Backlog, storage::retention::RetentionReport};

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Report {
    pub node: NodeReport,
    /// `None` until the first feed has arrived.
    pub district: Option<DistrictReport>,
    /// The venue that this node belongs to. Absent if the node serves the rest of the district.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub venue: Option<String>,
    /// The installation's time zone.
    #[serde(default)]
    pub zone: protocol::zone::Zone,
    pub candidates: Candidates,
    /// The number of answers in this node's own logs.
    pub acknowledged: u64,
    /// How many of the `acknowledged` answers the centre is known to have.
    pub delivered: u64,
    /// The age of the oldest record of this node's own logs that the centre lacks.
    pub lag_seconds: f64,
    pub wan: Wan,
    /// `district` while a peer is confirming copies, and `node` while answers are acknowledged from this disk alone.
    pub durability: String,
    pub peers: Vec<Peer>,
    pub log: LogReport,
    /// The earlier incarnations of this node's log. They are sealed, but still stored and delivered.
    pub earlier: Vec<LogReport>,
    pub copies: Vec<LogReport>,
    pub space: SpaceReport,
    pub feed: FeedReport,
    pub clock: Clock,
    #[serde(default)]
    pub certificates: Certificates,
    /// Present while many connections stall, or nearly all are taken.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stalling: Option<Stalling>,
    pub ready: bool,
    pub reasons: Vec<String>,
    /// The kind of each of `reasons`, in the same order. Empty from nodes up to version 0.5.0.
    #[serde(default)]
    pub reason_kinds: Vec<ReasonKind>,
    pub version: String,
}

/// The reporting node. Its name is empty until the node directory has arrived in the feed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeReport {
    pub id: NodeId,
    pub name: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DistrictReport {
    pub id: DistrictId,
    pub name: String,
}

/// Counts of candidates. `known` covers everybody on the candidate lists, and the other counts cover only this node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Candidates {
    pub known: usize,
    pub signed_in: u32,
    pub open: u32,
    pub submitted: u32,
}

/// The state of the connection to the centre.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Wan {
    /// `connected` or `cut`.
    pub state: String,
    /// When `state` last changed, in milliseconds since 1970 (UTC).
    pub since: i64,
    /// `udp` or `tcp`. Absent while there is no connection.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub carrier: Option<link::Carrier>,
    /// The shipping backlog. Present only while the node is connected and the line does not keep up.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backlog: Option<Backlog>,
    /// The address of a main server that answers, but is refused because a restore has replaced it. Absent while there
    /// is a connection.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refused: Option<String>,
}

/// Another node of the site.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Peer {
    pub id: NodeId,
    pub name: String,
    pub url: String,
    pub connected: bool,
    /// Whether the peer is keeping up, so that acknowledgements wait for its copy.
    pub confirming: bool,
    /// Whether the peer joined before this node, and this node has never caught up with its logs.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub never_linked: bool,
    /// The last sequence of this node's log that the peer has confirmed.
    pub copied: Sequence,
    /// Whether gossip considers the peer alive. `None` if gossip has never seen it.
    pub up: Option<bool>,
    pub open_attempts: Option<u32>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogReport {
    pub id: String,
    pub head: Sequence,
    /// The hash of the frame that ends at `head`. Frames are chained, so equal hashes mean equal logs.
    pub hash: Hash,
    pub delivered: Sequence,
}

/// The disk's free space. New answers are refused below `high_water` free bytes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SpaceReport {
    pub free_bytes: u64,
    pub high_water: u64,
    pub ballast: u64,
    pub state: SpaceState,
    /// The number of free inodes. Present only if few are left.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub free_files: Option<u64>,
    /// The space that the logs use, and what retention will free.
    #[serde(default)]
    pub logs: RetentionReport,
}

/// What the node has received from the centre, and what is still missing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FeedReport {
    pub revision: Revision,
    pub sittings: usize,
    pub papers: usize,
    pub released: usize,
    #[serde(default)]
    pub withdrawn: usize,
    pub blobs_missing: usize,
    /// The bytes that remain to be fetched of the papers in `blobs_missing`.
    #[serde(default)]
    pub bytes_missing: u64,
    /// The papers whose key is on this node, and that are not withdrawn.
    #[serde(default)]
    pub open_papers: Vec<String>,
}

/// How well district time is known, and how far it is from the machine's clock.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Clock {
    pub error_ms: u32,
    pub measured: bool,
    pub offset_ms: i64,
    /// One sentence for each clock that contradicts district time. If the clock is a coordinator's, its time is
    /// ignored.
    pub doubts: Vec<String>,
}

/// The days until the node's certificates expire. They are renewed automatically.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Certificates {
    /// The days left for the certificate with which the node connects to the centre and to peers.
    pub link_days: i64,
    /// The days left for the HTTPS certificate in the node's identity.
    pub https_days: i64,
    /// Why the last renewal that was due failed, if it did.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trouble: Option<String>,
    /// An alarm with advice, if a certificate expires within 60 days.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub alarm: Option<String>,
}

/// The alarm that clients hold many connections without using them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stalling {
    /// The number of stalled connections, or of all connections if nearly all are taken.
    pub connections: usize,
    /// The IPv4 address or IPv6 /64 that has the most of `connections`.
    pub address: IpAddr,
    pub from_address: usize,
}

impl fmt::Display for Stalling {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (all, most, address) = (self.connections, self.from_address, self.address);
        let prefix = if address.is_ipv6() { "/64" } else { "" };
        write!(
            f,
            "{all} connections are stalled or idle, {most} of them from {address}{prefix}. This exam server goes on, and closes the \
             slowest when it needs room. If candidates use that address, check their network. Otherwise block it in the firewall"
        )
    }
}

impl Service {
    /// Raises the alarm about stalled connections, or ends it with `None`.
    pub fn note_stalling(&self, stalling: Option<Stalling>) {
        *self
            .shared
            .stalling
            .lock()
            .unwrap_or_else(PoisonError::into_inner) = stalling;
    }

    pub(super) fn stalling(&self) -> Option<Stalling> {
        *self
            .shared
            .stalling
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    pub fn status(&self) -> Report {
        let deps = self.deps();
        let catalogue = deps.feed.catalogue();
        let table = deps.attempts.table();
        let counts = table.counts();
        let wan = *deps.ship.status().borrow();
        let (reason_kinds, reasons): (_, Vec<_>) = self.reasons().into_iter().unzip();
        let name = catalogue
            .node(deps.node)
            .map_or_default(|entry| entry.name.clone());
        let own = &deps.on_disk.own.reader;
        let log = |id: LogId, head: Watermark| LogReport {
            id: id.to_string(),
            head: head.sequence,
            hash: head.hash,
            delivered: deps.ship.watermark(&id).sequence,
        };
        let state = if wan.connected { "connected" } else { "cut" };
        let has_peer = *deps.attempts.log().live_peers().borrow() > 0;
        let durability = if has_peer { "district" } else { "node" };
        Report {
            node: NodeReport { id: deps.node, name },
            zone: catalogue.zone.clone(),
            district: catalogue.district.as_ref().map(|it| DistrictReport {
                id: it.id,
                name: it.name.clone(),
            }),
            venue: catalogue.venue().map(str::to_owned),
            candidates: Candidates {
                known: catalogue.people_count(),
                signed_in: counts.signed_in,
                open: counts.open,
                submitted: counts.submitted,
            },
            acknowledged: counts.acknowledged,
            delivered: table.acknowledged_up_to(|log| deps.ship.watermark(log).sequence),
            lag_seconds: (wan.lag_ms / 100) as f64 / 10.0,
            wan: Wan {
                state: state.to_owned(),
                since: wan.since.0,
                carrier: wan.carrier,
                backlog: wan.backlog,
                refused: deps.ship.refused(),
            },
            durability: durability.to_owned(),
            peers: peers(deps),
            log: log(own.id(), own.head()),
            earlier: deps
                .on_disk
                .earlier
                .readers()
                .iter()
                // Use the longer of the incarnation and its copy. The copy extends further if the centre or a peer had
                // frames that this disk lost.
                .map(|incarnation| log(incarnation.id(), deps.on_disk.mark(&incarnation.id())))
                .collect(),
            copies: deps
                .on_disk
                .copies
                .logs()
                .into_iter()
                .map(|(id, mark)| log(id, mark))
                .collect(),
            space: space(deps),
            feed: feed(deps),
            clock: clock(&deps.time),
            certificates: self.certificates(),
            stalling: self.stalling(),
            ready: reasons.is_empty(),
            reasons,
            reason_kinds,
            version: env!("CARGO_PKG_VERSION").to_owned(),
        }
    }

    pub fn certificates(&self) -> Certificates {
        let (status, now) = (self.deps().renewal.status(), self.deps().time.now());
        Certificates {
            link_days: days_until(status.used.link_ends, now),
            https_days: days_until(status.used.https_ends, now),
            alarm: status.alarm(now),
            trouble: status.trouble,
        }
    }
}

fn clock(time: &DistrictTime) -> Clock {
    Clock {
        error_ms: time.error_ms(),
        measured: time.is_measured(),
        offset_ms: time.offset_ms(),
        doubts: time.doubts().iter().map(ToString::to_string).collect(),
    }
}

fn space(deps: &Deps) -> SpaceReport {
    let disk = deps.attempts.log().disk();
    let space = disk.space();
    SpaceReport {
        free_bytes: space.free_bytes,
        high_water: space.high_water,
        ballast: space.ballast,
        state: space.state,
        free_files: disk.few_files(),
        logs: deps.retention.kept(),
    }
}

fn feed(deps: &Deps) -> FeedReport {
    let catalogue = deps.feed.catalogue();
    let papers = catalogue.papers.values();
    let mut open_papers: Vec<_> = catalogue.releases.keys().collect();
    open_papers.retain(|paper| !catalogue.withdrawn.contains_key(paper));
    open_papers.sort_unstable();
    FeedReport {
        revision: catalogue.revision,
        sittings: catalogue.sittings.len() - catalogue.lapsed.len(),
        papers: catalogue.papers.len(),
        released: catalogue.releases.len(),
        withdrawn: catalogue.withdrawn.len(),
        bytes_missing: deps.feed.missing_bytes(),
        open_papers: open_papers.into_iter().map(ToString::to_string).collect(),
        blobs_missing: papers.filter(|notice| !deps.feed.has_blob(notice.blob)).count(),
    }
}

fn peers(deps: &Deps) -> Vec<Peer> {
    let catalogue = deps.feed.catalogue();
    let (members, pending) = (deps.gossip.members(), deps.peers.contacts().pending(&catalogue));
    let peer = |view: crate::peers::replication::PeerView| {
        let entry = catalogue.node(view.node);
        let member = members.iter().find(|member| member.node == view.node);
        Peer {
            id: view.node,
            name: entry.map_or_default(|entry| entry.name.clone()),
            url: entry.map_or_default(|entry| entry.candidate_url.clone()),
            connected: view.connected,
            confirming: view.confirming,
            never_linked: pending.iter().any(|(peer, _)| peer.id == view.node),
            copied: view.copied,
            up: member.map(|member| member.up),
            open_attempts: member
                .and_then(|member| member.vitals)
                .map(|vitals| vitals.open_attempts),
        }
    };
    deps.peers.views().into_iter().map(peer).collect()
}

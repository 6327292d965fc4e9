//! What `/status` says, as JSON. `pariksha-node status` reads it back, so both stand on this one type.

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

/// The node's status.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the names are the JSON's; what needs words has them")]
pub struct Report {
    pub node: NodeReport,
    /// `None` until the first feed came.
    pub district: Option<DistrictReport>,
    /// The exam centre whose own node this is; absent at a district's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub venue: Option<String>,
    pub candidates: Candidates,
    /// Answers acknowledged from this node's log.
    pub acknowledged: u64,
    /// How many of these the centre holds, as far as was heard since the start.
    pub delivered: u64,
    /// Age of the oldest record that the centre does not hold.
    pub lag_seconds: f64,
    pub wan: Wan,
    /// `district` while a peer confirms, `node` while acknowledgements stand on this disk alone.
    pub durability: String,
    pub peers: Vec<Peer>,
    pub log: LogReport,
    /// Earlier incarnations of its log: sealed, kept, delivered.
    pub earlier: Vec<LogReport>,
    pub copies: Vec<LogReport>,
    pub space: SpaceReport,
    pub feed: FeedReport,
    pub clock: Clock,
    #[serde(default)]
    pub certificates: Certificates,
    pub ready: bool,
    pub reasons: Vec<String>,
    /// The kind of each of `reasons`, in the same order. Nodes up to version 0.5.0 give none.
    #[serde(default)]
    pub reason_kinds: Vec<ReasonKind>,
    pub version: String,
}

/// The node that reports. Its name is empty until the directory has come.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the names are the JSON's")]
pub struct NodeReport {
    pub id: NodeId,
    pub name: String,
}

/// The district that the node serves, as the feed names it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the names are the JSON's")]
pub struct DistrictReport {
    pub id: DistrictId,
    pub name: String,
}

/// Counts of candidates: `known` in the roster, the others at this node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the names are the JSON's")]
pub struct Candidates {
    pub known: usize,
    pub signed_in: u32,
    pub open: u32,
    pub submitted: u32,
}

/// The way to the centre.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Wan {
    /// `connected` or `cut`.
    pub state: String,
    /// Since when, in milliseconds since 1970 (UTC).
    pub since: i64,
    /// `udp` or `tcp`, while it is connected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub carrier: Option<link::Carrier>,
    /// Only while it is connected and the line does not keep up.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backlog: Option<Backlog>,
}

/// Another node of the district.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the names are the JSON's; what needs words has them")]
pub struct Peer {
    pub id: NodeId,
    pub name: String,
    pub url: String,
    pub connected: bool,
    /// Whether acknowledgements wait for it.
    pub confirming: bool,
    /// Whether it is older than this node, which has never had all its answers.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub never_linked: bool,
    /// How far it has this node's log.
    pub copied: Sequence,
    /// Whether the ring takes it for alive; `None` when it was never heard of there.
    pub up: Option<bool>,
    pub open_attempts: Option<u32>,
}

/// A log on this disk.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the names are the JSON's")]
pub struct LogReport {
    pub id: String,
    pub head: Sequence,
    /// The hash of the frame that ends there: equal hashes mean equal logs.
    pub hash: Hash,
    pub delivered: Sequence,
}

/// The room on the disk: below `high_water` free bytes new answers are refused.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the names are the JSON's")]
pub struct SpaceReport {
    pub free_bytes: u64,
    pub high_water: u64,
    pub ballast: u64,
    pub state: SpaceState,
    /// How many files can still be made, where they are few.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub free_files: Option<u64>,
    /// What lies on it and what retention frees.
    #[serde(default)]
    pub logs: RetentionReport,
}

/// What the node has received from the centre, and what is still missing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the names are the JSON's")]
pub struct FeedReport {
    pub revision: Revision,
    pub sittings: usize,
    pub papers: usize,
    pub released: usize,
    /// Papers that must not be sat any more.
    #[serde(default)]
    pub withdrawn: usize,
    pub blobs_missing: usize,
    /// What is still to come of those papers.
    #[serde(default)]
    pub bytes_missing: u64,
    /// Papers whose key is here, and that are not withdrawn.
    #[serde(default)]
    pub open_papers: Vec<String>,
}

/// How well district time is known, and how far it is from the machine's clock.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the names are the JSON's")]
pub struct Clock {
    pub error_ms: u32,
    pub measured: bool,
    pub offset_ms: i64,
    /// Clocks that contradict district time, in sentences; what such a coordinator says does not count.
    pub doubts: Vec<String>,
}

/// Days until its certificates end. They are renewed by themselves.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Certificates {
    /// That by which it links to the centre and to peers.
    pub link_days: i64,
    /// That which browsers see.
    pub https_days: i64,
    /// Why the last renewal that was due did not come about.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trouble: Option<String>,
    /// What somebody must do, where one ends within 60 days.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub alarm: Option<String>,
}

impl Service {
    /// The status now.
    pub fn status(&self) -> Report {
        let deps = self.deps();
        let catalogue = deps.feed.catalogue();
        let table = deps.attempts.table();
        let counts = table.counts();
        let wan = *deps.ship.status().borrow();
        let (reason_kinds, reasons): (_, Vec<_>) = self.reasons().into_iter().unzip();
        let name = catalogue
            .node(deps.node)
            .map(|entry| entry.name.clone())
            .unwrap_or_default();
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
            },
            durability: durability.to_owned(),
            peers: peers(deps),
            log: log(own.id(), own.head()),
            earlier: deps
                .on_disk
                .earlier
                .readers()
                .iter()
                // Where the centre or a peer had more of it than this disk, the copy is longer.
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
            ready: reasons.is_empty(),
            reasons,
            reason_kinds,
            version: env!("CARGO_PKG_VERSION").to_owned(),
        }
    }

    /// The days that the node's certificates have left.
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
            name: entry.map(|entry| entry.name.clone()).unwrap_or_default(),
            url: entry.map(|entry| entry.candidate_url.clone()).unwrap_or_default(),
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

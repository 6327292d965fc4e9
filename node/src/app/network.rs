//! Starts the node's networking: the uplink to the centre with feed and shipping, and the links to peers with
//! replication and gossip.

use std::{sync::Arc, time::Duration};

use anyhow::Result;
use daemon::Tasks;
use link::Endpoint;
use protocol::ids::NodeId;

use super::{Own, introduction, storage::Storage};
use crate::{
    app::config::{DataDirectory, NodeSettings},
    attempts::Attempts,
    clock::DistrictTime,
    disk_work::disk_work,
    feed::{self, Feed, LinkedPeers, PeerPapers},
    identity::credentials,
    log::on_disk::LogsOnDisk,
    peers::{
        acceptor,
        first_contact::FirstContacts,
        gossip::{self, Gossip, Member, Vitals},
        links::Links,
        presence::{Delivered, PresenceSync},
        replication::{self, Peers},
    },
    ship::{self, Reporter, Ship, clock_sync},
    storage::{
        refetch::{self, Refetch},
        salvage,
    },
    uplink::{self, Uplink, coordinators::Coordinators},
};

/// How often the shipper is told which peers are connected to the centre. The source is gossip, which updates once a
/// second.
const LINKED_PEERS_EVERY: Duration = Duration::from_millis(500);

pub(super) struct Network {
    pub(super) gossip: Gossip,
    pub(super) peers: Peers,
    pub(super) papers: PeerPapers,
    pub(super) presence: PresenceSync,
    pub(super) ship: Ship,
    pub(super) refetch: Refetch,
    pub(super) uplink: Uplink,
}

impl Network {
    pub(super) fn start(
        data: &DataDirectory,
        settings: &NodeSettings,
        own: &Own,
        endpoint: &Endpoint,
        storage: Storage,
        peer_requests: replication::PeerRequests,
        tasks: &Tasks,
    ) -> Result<Self> {
        let reporter = reporter_of(own, &storage);
        let Storage {
            time,
            feed,
            attempts,
            peers: progress,
            on_disk,
            pending,
        } = storage;
        let known = coordinators(&settings.link, &feed);
        let uplink = start_uplink(data, settings, &known, endpoint, tasks);
        introduce(data, own, &feed, &uplink, tasks)?;
        let refetch = start_refetch(own, &on_disk, &uplink, pending, &attempts, tasks);
        let ship = start_ship(data, settings, (&on_disk, &time), &uplink, &reporter, tasks);
        let links = Links::default();
        let vitals = vitals_of(own.node, &attempts, &time, &feed, &ship);
        let gossip = start_gossip(data, &links, vitals, tasks)?;
        watch_linked_peers(gossip.clone(), ship.clone(), tasks);
        let deps = clock_sync::Deps {
            time: time.clone(),
            endpoint: endpoint.clone(),
            coordinators: known,
            feed: feed.clone(),
            gossip: gossip.clone(),
            reporter,
            ship: ship.clone(),
        };
        clock_sync::start(deps, tasks);
        let deps = replication::Deps {
            node: own.node,
            endpoint: endpoint.clone(),
            feed: feed.clone(),
            on_disk: on_disk.clone(),
            time,
            links: links.clone(),
            gossip: gossip.clone(),
            copied: progress.copied,
            live_peers: progress.live_peers,
            contacts: FirstContacts::open(data.contacts(), own.node),
        };
        let peers = replication::start(settings.peers.clone(), deps, tasks);
        let papers = PeerPapers::new(own.node, feed.clone(), uplink.clone(), dialled(&peers, &links));
        feed::start(&settings.feed, papers.clone(), tasks);
        let presence = PresenceSync::new(attempts, delivered_by(ship.clone()), on_disk.clone());
        let relay = ship.clone();
        presence.start(
            feed.clone(),
            links.clone(),
            move |ends| relay.set_peer_log_ends(ends),
            tasks,
        );
        let deps = acceptor::Deps {
            node: own.node,
            endpoint: endpoint.clone(),
            feed,
            on_disk,
            links,
            gossip: gossip.clone(),
            peer_requests,
        };
        acceptor::start(deps, tasks);
        Ok(Self {
            gossip,
            peers,
            papers,
            presence,
            ship,
            refetch,
            uplink,
        })
    }
}

fn start_uplink(
    data: &DataDirectory,
    settings: &NodeSettings,
    known: &Coordinators,
    endpoint: &Endpoint,
    tasks: &Tasks,
) -> Uplink {
    uplink::start(
        &settings.link,
        known.clone(),
        data.replaced_histories(),
        endpoint.clone(),
        tasks,
    )
}

/// Returns a function that lists this node's outgoing connections to peers. A peer accepts streams only on a connection
/// that this node dialled.
fn dialled(peers: &Peers, links: &Links) -> LinkedPeers {
    let (peers, links) = (peers.clone(), links.clone());
    Arc::new(move || {
        let connected = peers.views().into_iter().filter(|view| view.connected);
        connected
            .filter_map(|view| Some((view.node, links.get(view.node)?)))
            .collect()
    })
}

fn delivered_by(ship: Ship) -> Delivered {
    Arc::new(move |log| ship.watermark(log).sequence)
}

fn start_ship(
    data: &DataDirectory,
    settings: &NodeSettings,
    (on_disk, time): (&LogsOnDisk, &DistrictTime),
    uplink: &Uplink,
    reporter: &Reporter,
    tasks: &Tasks,
) -> Ship {
    let deps = ship::Deps {
        on_disk: on_disk.clone(),
        uplink: uplink.clone(),
        time: time.clone(),
        reporter: reporter.clone(),
        delivered_file: data.delivered(),
        peer_ends_file: data.peer_log_ends(),
    };
    ship::start(settings.ship.clone(), deps, tasks)
}

fn start_gossip(
    data: &DataDirectory,
    links: &Links,
    vitals: gossip::VitalsOf,
    tasks: &Tasks,
) -> Result<Gossip> {
    let Vitals { node, time, .. } = vitals();
    let generation = gossip::next_generation(&data.generation(), time)?;
    let deps = gossip::Deps {
        own: Member { node, generation },
        links: links.clone(),
        vitals,
    };
    Ok(gossip::start(deps, tasks))
}

/// Starts the tasks that introduce this node to the centre and that react when the centre reports it as removed.
fn introduce(data: &DataDirectory, own: &Own, feed: &Feed, uplink: &Uplink, tasks: &Tasks) -> Result<()> {
    let word = credentials::load(&data.identity())?.map(|held| held.endorsement);
    introduction::start(own.node, word, feed.clone(), uplink.clone(), tasks);
    tasks.spawn_endless("membership", leave_when_dismissed(uplink.clone(), feed.clone()));
    Ok(())
}

/// Stops serving candidates when the centre reports that this node was removed, because the centre would no longer
/// accept the answers that it acknowledges.
async fn leave_when_dismissed(mut uplink: Uplink, feed: Feed) {
    loop {
        uplink.dismissed().await;
        let feed = feed.clone();
        if let Err(error) = disk_work(move || feed.leave()).await {
            tracing::error!(%error, "that this node was removed cannot be noted; it is heard again");
        }
    }
}

/// Tells the shipper which peers are connected to the centre, and so deliver their logs themselves.
fn watch_linked_peers(gossip: Gossip, ship: Ship, tasks: &Tasks) {
    tasks.spawn_endless("linked-peers", async move {
        loop {
            let members = gossip.members().into_iter();
            let linked =
                members.filter(|peer| peer.up && peer.vitals.is_some_and(|vitals| vitals.wan_connected));
            ship.set_linked_peers(linked.map(|peer| peer.node).collect());
            tokio::time::sleep(LINKED_PEERS_EVERY).await;
        }
    });
}

/// Returns the coordinators to dial: the configured addresses and, if `follow_directory` is set, those that the feed
/// currently lists.
pub(super) fn coordinators(settings: &uplink::Settings, feed: &Feed) -> Coordinators {
    let feed = settings.follow_directory.then(|| feed.clone());
    Coordinators::of(&settings.coordinators, move || {
        let Some(feed) = &feed else {
            return Vec::new();
        };
        let catalogue = feed.catalogue();
        let listed = catalogue.directory.coordinators.iter();
        listed.map(|entry| entry.link_address.clone()).collect()
    })
}

fn reporter_of(own: &Own, storage: &Storage) -> Reporter {
    let (log, table) = (storage.attempts.log(), storage.attempts.table());
    Reporter::new(
        log.reader(),
        storage.time.clone(),
        own.signing_key.clone(),
        table.clone(),
    )
}

/// Starts fetching the frames that the centre has and this disk lacks, and then salvaging the frames that exist only in
/// quarantined logs.
fn start_refetch(
    own: &Own,
    on_disk: &LogsOnDisk,
    uplink: &Uplink,
    pending: Vec<salvage::Pending>,
    attempts: &Attempts,
    tasks: &Tasks,
) -> Refetch {
    let deps = refetch::Deps {
        node: own.node,
        uplink: uplink.clone(),
        on_disk: on_disk.clone(),
    };
    let refetch = refetch::start(deps, tasks);
    let deps = salvage::Deps {
        node: own.node,
        pending,
        log: attempts.log().clone(),
        on_disk: on_disk.clone(),
        refetch: refetch.clone(),
        uplink: uplink.clone(),
    };
    salvage::start(deps, tasks);
    refetch
}

fn vitals_of(
    node: NodeId,
    attempts: &Attempts,
    time: &DistrictTime,
    feed: &Feed,
    ship: &Ship,
) -> gossip::VitalsOf {
    let (attempts, time, feed, ship) = (attempts.clone(), time.clone(), feed.clone(), ship.clone());
    Arc::new(move || {
        let log = attempts.log();
        Vitals {
            node,
            generation: 0,
            count: 0,
            open_attempts: attempts.table().counts().open,
            // A node with a full disk accepts no answers, so it reports the highest possible load.
            queue: match log.disk().too_full() {
                Some(_) => u32::MAX,
                None => u32::try_from(log.queue_length()).unwrap_or(u32::MAX),
            },
            incarnation: log.id().incarnation,
            head: log.head().borrow().sequence,
            clock_offset_ms: time.offset_ms(),
            clock_error_ms: time.error_ms(),
            revision: feed.catalogue().revision,
            wan_connected: ship.status().borrow().connected,
            time: time.now(),
            time_is_measured: time.is_measured(),
        }
    })
}

//! Keeps one connection to each peer in the node directory, and uses it for everything that goes to that peer: the
//! current log, earlier logs and queries. It also counts the peers that are confirming frames.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use daemon::{CancellationToken, Tasks};
use link::{Backoff, Connection, Endpoint, Expect, PeerName};
use protocol::ids::{NodeId, Sequence};
use tokio::{
    sync::watch,
    time::{MissedTickBehavior, interval, sleep},
};

use super::{
    Peers, Settings,
    liveness::Liveness,
    puller::Puller,
    sender::{self, SendError},
};
use crate::{
    clock::DistrictTime,
    feed::Feed,
    log::on_disk::LogsOnDisk,
    peers::{
        first_contact::{Contact, FirstContacts},
        gossip::Gossip,
        links::Links,
    },
    uplink::dial,
};

/// The maximum number of peers that a node dials. A site has only a handful of nodes.
const PEERS_MAX: usize = 16;

/// How often a peer's liveness is re-evaluated.
const POLL_EVERY: Duration = Duration::from_millis(100);

/// The number of consecutive connections on which a peer must show a conflicting history before the log counts as
/// forked. That takes about ten seconds.
const DISPUTES_MAX: u32 = 6;

/// The interval at which earlier logs that a peer lacks are offered to it again.
const OFFER_AGAIN: Duration = Duration::from_secs(30);

pub struct Deps {
    pub node: NodeId,
    pub endpoint: Endpoint,
    /// Supplies the node directory, which lists the peers.
    pub feed: Feed,
    /// The logs to send, and the copies to fetch into.
    pub on_disk: LogsOnDisk,
    /// Supplies the monotonic clock for timing confirmations.
    pub time: DistrictTime,
    /// The registry of peer connections, which is shared with gossip.
    pub links: Links,
    /// Receives the datagrams that arrive on the dialled connections.
    pub gossip: Gossip,
    /// Publishes the highest sequence of this node's log that any peer has stored durably.
    pub copied: watch::Sender<Sequence>,
    /// Publishes the number of peers that are connected and confirming.
    pub live_peers: watch::Sender<usize>,
    /// Tracks whether this node has caught up with each peer that joined before it.
    pub contacts: FirstContacts,
}

/// Starts replication to every peer in the node directory, including those added later.
pub fn start(settings: Settings, deps: Deps, tasks: &Tasks) -> Peers {
    let peers = Peers::with(deps.contacts.clone());
    let dialler = Arc::new(Dialler {
        settings,
        deps,
        peers: peers.clone(),
    });
    tasks.spawn_endless("peers", dialler.follow_directory_loop(tasks.clone()));
    peers
}

struct Dialler {
    settings: Settings,
    deps: Deps,
    peers: Peers,
}

/// The handle to one peer's task, which is cancelled when the peer changes its address or leaves.
struct PeerTasks {
    address: String,
    token: CancellationToken,
}

/// Counts a peer in `live_peers` while it is confirming, and removes it from the count on drop.
struct Confirming<'a> {
    dialler: &'a Dialler,
    peer: NodeId,
    counted: bool,
}

impl Confirming<'_> {
    fn set(&mut self, confirming: bool) {
        if self.counted != confirming {
            self.counted = confirming;
            let change = |count: &mut usize| {
                *count = if confirming {
                    *count + 1
                } else {
                    count.saturating_sub(1)
                }
            };
            self.dialler.deps.live_peers.send_modify(change);
            self.dialler
                .peers
                .change(self.peer, |view| view.confirming = confirming);
            tracing::info!(peer = %self.peer, confirming, "a peer's confirmations changed");
        }
    }
}

impl Drop for Confirming<'_> {
    fn drop(&mut self) {
        self.set(false);
    }
}

impl Dialler {
    /// Keeps one task running for each peer in the node directory, as that changes.
    async fn follow_directory_loop(self: Arc<Self>, tasks: Tasks) {
        let mut held: BTreeMap<NodeId, PeerTasks> = BTreeMap::new();
        let mut changes = self.deps.feed.changes();
        loop {
            changes.borrow_and_update();
            let catalogue = self.deps.feed.catalogue();
            let wanted: BTreeMap<NodeId, String> = catalogue
                .peers_of(self.deps.node)
                .into_iter()
                .take(PEERS_MAX)
                .map(|entry| (entry.id, entry.link_address.clone()))
                .collect();
            if catalogue.district.is_some() && catalogue.node(self.deps.node).is_some() {
                self.deps.contacts.listed(wanted.keys().copied().collect()).await;
            }
            held.retain(|peer, link| {
                let stays = wanted.get(peer) == Some(&link.address);
                if !stays {
                    link.token.cancel();
                    self.peers.forget(*peer);
                }
                stays
            });
            for (peer, address) in wanted {
                held.entry(peer)
                    .or_insert_with(|| self.hold(&tasks, peer, address));
            }
            if changes.changed().await.is_err() {
                return std::future::pending().await;
            }
        }
    }

    fn hold(self: &Arc<Self>, tasks: &Tasks, peer: NodeId, address: String) -> PeerTasks {
        let token = tasks.child_token();
        self.peers.change(peer, |_| {});
        let (dialler, watched, dialled) = (Arc::clone(self), token.clone(), address.clone());
        tasks.spawn_brief(&format!("peer-{peer}"), async move {
            let dialling = dialler.dial_loop(peer, &dialled);
            let _ = watched.run_until_cancelled(dialling).await;
        });
        PeerTasks { address, token }
    }

    async fn dial_loop(&self, peer: NodeId, address: &str) {
        let mut backoff = Backoff::new(
            Duration::from_millis(50),
            Duration::from_millis(250),
            Duration::from_secs(2),
        );
        let limit = Duration::from_millis(self.settings.dial_timeout_ms);
        let mut disputes = 0;
        loop {
            match dial(
                &self.deps.endpoint,
                address,
                Expect::Exactly(PeerName::Node(peer.0)),
                limit,
            )
            .await
            {
                Ok(connection) => {
                    tracing::info!(%peer, address, "linked to a peer");
                    self.deps.contacts.change(peer, |before| match before {
                        Contact::Silent => Contact::Untried,
                        Contact::Untried | Contact::TurnsAway | Contact::CatchingUp => before,
                    });
                    self.deps.links.put(peer, connection.clone());
                    self.peers.change(peer, |view| view.connected = true);
                    if self.run_on(peer, &connection, &mut disputes).await {
                        backoff.reset();
                    } else {
                        self.deps.contacts.change(peer, |_| Contact::TurnsAway);
                    }
                    self.peers.change(peer, |view| view.connected = false);
                    connection.close("the peer is dialled anew");
                }
                Err(reason) => {
                    tracing::debug!(%peer, address, reason, "no link to this peer");
                    self.deps.contacts.change(peer, |_| Contact::Silent);
                }
            }
            sleep(backoff.next(rand::random())).await;
        }
    }

    /// Runs replication, gossip and polling on `connection` until one of them ends. Returns whether the peer accepted
    /// the stream of this node's log.
    async fn run_on(&self, peer: NodeId, connection: &Connection, disputes: &mut u32) -> bool {
        let mut confirmed = false;
        tokio::select! {
            error = self.copy_own(peer, connection, &mut confirmed) => {
                self.judge(&error, disputes);
                tracing::warn!(%peer, %error, "copying to a peer stopped; it is dialled anew");
            }
            () = self.copy_earlier(peer, connection) => {}
            () = self.deps.gossip.listen(connection.clone(), peer) => {}
            reason = self.poll_loop(peer, connection) => {
                tracing::warn!(%peer, reason, "a peer does not answer; it is dialled anew");
            }
            reason = connection.closed() => tracing::warn!(%peer, %reason, "the link to a peer ended"),
        }
        confirmed
    }

    /// Counts consecutive conflicts of history, and reports a fork at [`DISPUTES_MAX`]. One conflict proves nothing: a
    /// frame is sent before it is synced here, so a peer may be ahead while this disk is slow.
    fn judge(&self, error: &SendError, disputes: &mut u32) {
        match error {
            SendError::OtherHistory(at) => {
                *disputes += 1;
                if *disputes >= DISPUTES_MAX {
                    self.peers.forked(*at);
                }
            }
            _ => *disputes = 0,
        }
    }

    async fn copy_own(&self, peer: NodeId, connection: &Connection, confirmed: &mut bool) -> SendError {
        let own = &self.deps.on_disk.own;
        // Subscribe before the peer reports its position, so that no frame is missed in between.
        let live = own.frames.subscribe();
        let copying = match sender::begin(connection, own.reader.id(), own.reader.head()).await {
            Ok(copying) => copying,
            Err(error) => return error,
        };
        let from = copying.from;
        if let Err(error) = sender::check_history(&own.reader, own.head.clone(), from).await {
            return error;
        }
        *confirmed = true;
        let (mut send, mut answers) = copying.split();
        let mut liveness = Liveness::default();
        let mut counted = Confirming {
            dialler: self,
            peer,
            counted: false,
        };
        let sending = sender::send_live(&mut send, &own.reader, own.head.clone(), live, from.sequence);
        tokio::pin!(sending);
        let mut looks = interval(POLL_EVERY);
        looks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        self.on_confirmed(peer, from.sequence, &mut liveness);
        loop {
            tokio::select! {
                ended = &mut sending => return match ended {
                    Ok(never) => match never {},
                    Err(error) => error,
                },
                answer = answers.next() => match answer {
                    Ok(watermark) => self.on_confirmed(peer, watermark.sequence, &mut liveness),
                    Err(error) => return error,
                },
                _ = looks.tick() => {}
            }
            let head = own.reader.head().sequence;
            counted.set(liveness.look(
                head,
                self.deps.time.monotonic_ms(),
                self.settings.unconfirmed_max_ms,
            ));
        }
    }

    fn on_confirmed(&self, peer: NodeId, sequence: Sequence, liveness: &mut Liveness) {
        self.deps.copied.send_if_modified(|copied| {
            let is_further = sequence > *copied;
            *copied = sequence.max(*copied);
            is_further
        });
        self.peers.change(peer, |view| view.copied = sequence);
        let head = self.deps.on_disk.own.reader.head().sequence;
        liveness.confirmed(sequence, head, self.deps.time.monotonic_ms());
    }

    /// Sends the peer each of this node's earlier logs. That includes logs that this node recovered from a peer after a
    /// power cut or a lost disk, because that peer may lose its copy too. It never returns, because returning would end
    /// the connection.
    async fn copy_earlier(&self, peer: NodeId, connection: &Connection) {
        let mut taken = BTreeMap::new();
        loop {
            for reader in self.deps.on_disk.others() {
                let (log, head) = (reader.id(), reader.head().sequence);
                if log.node != self.deps.node || taken.get(&log) == Some(&head) {
                    continue;
                }
                match sender::send_earlier(connection, &reader).await {
                    Ok(()) => {
                        taken.insert(log, head);
                        tracing::info!(%peer, %log, "a peer has an earlier log whole");
                    }
                    Err(error) => tracing::warn!(%peer, %log, %error, "an earlier log was not copied"),
                }
            }
            sleep(OFFER_AGAIN).await;
        }
    }

    async fn poll_loop(&self, peer: NodeId, connection: &Connection) -> String {
        let silence = Duration::from_millis(self.settings.silence_max_ms);
        let mut puller = Puller::new(peer, self.deps.on_disk.clone(), silence);
        loop {
            match puller.ask(connection).await {
                Ok(true) => self.deps.contacts.caught_up(peer).await,
                Ok(false) => self.deps.contacts.change(peer, |_| Contact::CatchingUp),
                Err(error) => return error.to_string(),
            }
            sleep(Duration::from_millis(self.settings.ask_every_ms)).await;
        }
    }
}

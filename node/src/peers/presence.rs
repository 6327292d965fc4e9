//! Polls the site's other nodes every two seconds for the exam pages that they have heard from, so that the hall page
//! shows the same at every node. After each round, it logs the periods of silence of pages that have since been heard
//! from again.

use std::{
    cmp::Reverse,
    collections::BTreeMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use daemon::Tasks;
use futures::{StreamExt, future::join_all};
use protocol::{
    ids::{LogId, NodeId, Sequence},
    time::Instant,
    wire::{
        centre::LogEnds,
        peer::{Open, PresenceReport},
    },
};

use super::links::Links;
use crate::{attempts::Attempts, feed::Feed, log::on_disk::LogsOnDisk};

const EVERY: Duration = Duration::from_secs(2);
/// The maximum number of sightings (when an attempt's page was last heard from) in a report. At 25 bytes each they fit
/// into one message. The newest are kept.
const SIGHTINGS_MAX: usize = 30_000;
/// How far each report overlaps the previous one. This is needed because a request records its sighting slightly after
/// it has read the clock.
const OVERLAP_MS: i64 = 200;
/// How many records of a page's silence are appended concurrently, so that a whole hall's records share one fsync.
const AT_ONCE: usize = 256;

/// A function that returns the last sequence of a log that the centre has.
pub type Delivered = Arc<dyn Fn(&LogId) -> Sequence + Send + Sync>;

/// The handle that exchanges presence reports with the peers. Clones share their state.
#[derive(Clone)]
pub struct PresenceSync {
    attempts: Attempts,
    delivered: Delivered,
    on_disk: LogsOnDisk,
    /// Each peer's latest report, without its sightings.
    reports: Arc<Mutex<BTreeMap<NodeId, PresenceReport>>>,
}

impl PresenceSync {
    /// Creates the handle. It can answer peers at once, but polls them only after [`Self::start`].
    pub fn new(attempts: Attempts, delivered: Delivered, on_disk: LogsOnDisk) -> Self {
        Self {
            attempts,
            delivered,
            on_disk,
            reports: Arc::default(),
        }
    }

    /// Starts the polling task. For each peer's report, it calls `on_log_ends` with the last sequence of each of that
    /// peer's logs.
    pub fn start(
        &self,
        feed: Feed,
        links: Links,
        on_log_ends: impl Fn(LogEnds) + Send + Sync + 'static,
        tasks: &Tasks,
    ) {
        let sync = self.clone();
        tasks.spawn_endless("presence", async move {
            loop {
                tokio::time::sleep(EVERY).await;
                let peers: Vec<_> = feed
                    .catalogue()
                    .peers_of(sync.attempts.table().own())
                    .iter()
                    .map(|peer| peer.id)
                    .collect();
                sync.reports().retain(|peer, _| peers.contains(peer));
                join_all(
                    peers
                        .iter()
                        .map(|peer| tokio::time::timeout(EVERY, sync.ask(*peer, &links, &on_log_ends))),
                )
                .await;
                let heard = peers
                    .iter()
                    .map(|peer| sync.last_report(*peer).unwrap_or_default());
                sync.record_silences(heard.min().unwrap_or(Instant(i64::MAX)))
                    .await;
            }
        });
    }

    /// Returns the time of the peer's latest report, or `None` if it has not answered since this node started.
    pub fn last_report(&self, peer: NodeId) -> Option<Instant> {
        self.reports().get(&peer).map(|report| report.at)
    }

    /// Returns how many of the site's records the centre is not known to have.
    pub fn undelivered(&self) -> u64 {
        let (mut logs, reports) = (BTreeMap::<LogId, (Sequence, Sequence)>::new(), self.reports());
        for (log, head, delivered) in self
            .logs()
            .chain(reports.values().flat_map(|report| report.logs.iter().copied()))
        {
            let known = logs.entry(log).or_default();
            *known = (head.max(known.0), delivered.max(known.1));
        }
        logs.values()
            .map(|(head, delivered)| head.0.saturating_sub(delivered.0))
            .sum()
    }

    fn logs(&self) -> impl Iterator<Item = (LogId, Sequence, Sequence)> {
        self.on_disk
            .logs()
            .into_iter()
            .map(|(log, head)| (log, head.sequence, (self.delivered)(&log)))
    }

    /// Builds the report of this node's sightings since `since`. With `None`, as sent by a peer that has just started,
    /// it also includes the sightings learnt from peers.
    pub(super) fn report(&self, since: Option<Instant>) -> PresenceReport {
        let (at, table, mut sightings) = (self.attempts.when().at, self.attempts.table(), Vec::new());
        // A `since` in the future means that the clock was set back, so report everything.
        let since = since.filter(|since| *since <= at);
        table.each_slot(|slot| {
            slot.with_presence(|state, presence| {
                if presence.changed >= since && presence.changed.or(presence.sighting.heard).is_some() {
                    sightings.push((state.key, presence.sighting.clone()));
                }
            });
        });
        sightings.sort_unstable_by_key(|(_, sighting)| Reverse(sighting.heard));
        sightings.truncate(SIGHTINGS_MAX);
        PresenceReport {
            at,
            logs: self.logs().filter(|(log, ..)| log.node == table.own()).collect(),
            sightings,
        }
    }

    async fn ask(&self, peer: NodeId, links: &Links, on_log_ends: &impl Fn(LogEnds)) -> Option<()> {
        let link = links.get(peer)?;
        let since = self.last_report(peer).map(|at| at.plus_ms(-OVERLAP_MS));
        let mut stream = link.open().await.ok()?;
        stream.send_message(&Open::Presence { since }).await.ok()?;
        let mut report: PresenceReport = stream.recv_message().await.ok()??;
        for (key, sighting) in std::mem::take(&mut report.sightings) {
            // Create the slot if necessary, because the attempt's records may not have arrived yet.
            self.attempts
                .table()
                .slot(key)
                .with_presence(|_, presence| presence.join(&sighting));
        }
        let ends = report.logs.iter().map(|(log, head, _)| (*log, *head));
        on_log_ends(LogEnds::new(peer, report.at, ends.collect()));
        self.reports().insert(peer, report);
        Some(())
    }

    async fn record_silences(&self, peers_heard: Instant) {
        let (own, mut due) = (self.attempts.table().own(), Vec::new());
        self.attempts.table().each_slot(|slot| {
            due.extend(
                slot.with_presence(|state, presence| {
                    Some((state.key, presence.due(state, own, peers_heard)?))
                }),
            );
        });
        let record = |(key, event)| async move {
            if let Err(error) = self.attempts.complete(key, |_, _| vec![event]).await {
                tracing::debug!(%error, "a silence is not recorded yet");
            }
        };
        futures::stream::iter(due)
            .for_each_concurrent(AT_ONCE, record)
            .await;
    }

    fn reports(&self) -> MutexGuard<'_, BTreeMap<NodeId, PresenceReport>> {
        self.reports.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

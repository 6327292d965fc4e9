//! The task that measures the time against more clocks than that of the shipper's one coordinator. It queries all
//! coordinators periodically, and at once after a first or a contradicting measurement. It also feeds the peers'
//! gossiped times into district time. Nothing waits for it.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use daemon::Tasks;
use futures::{StreamExt, stream::FuturesUnordered};
use link::{Connection, Endpoint, Expect, PeerName, StreamError};
use protocol::{
    ids::{CoordinatorId, NodeId},
    time::ClockSample,
    wire::centre::{Down, Open, Up},
};
use tokio::time::{Instant, MissedTickBehavior, interval};

use crate::{
    clock::DistrictTime,
    feed::Feed,
    peers::gossip::Gossip,
    ship::{Reporter, Ship},
    uplink::coordinators::Coordinators,
};

/// How often the task reads the peers' gossiped times, and checks whether a query is due.
const POLL_EVERY: Duration = Duration::from_secs(1);

/// How often all coordinators are queried while no clock contradicts district time. Drift widens the error bound, and
/// agreement among a majority of them resets it.
const ASK_EVERY: Duration = Duration::from_mins(10);

/// How often all coordinators are queried while some clock contradicts district time.
const ASK_IN_DOUBT_EVERY: Duration = Duration::from_secs(5);

/// How long the connection may make no progress while this node waits for a coordinator's time.
const SILENCE_MAX: Duration = Duration::from_secs(8);

pub struct Deps {
    /// Receives the measurements.
    pub time: DistrictTime,
    pub endpoint: Endpoint,
    pub coordinators: Coordinators,
    /// Supplies the installation's directory of machines, which lists all coordinators.
    pub feed: Feed,
    /// Supplies the peers' times.
    pub gossip: Gossip,
    /// Builds this node's report. A coordinator replies to a report with its time.
    pub reporter: Reporter,
    /// Supplies the delivery lag for that report.
    pub ship: Ship,
}

pub fn start(deps: Deps, tasks: &Tasks) {
    let watch = Watch {
        deps: Arc::new(deps),
        last_seen: BTreeMap::new(),
    };
    tasks.spawn_endless("time-watch", watch.run());
}

struct Watch {
    deps: Arc<Deps>,
    /// The generation and count of each peer's last processed vitals, so that old vitals are not taken as a new
    /// measurement.
    last_seen: BTreeMap<NodeId, (u64, u64)>,
}

#[derive(Debug, thiserror::Error)]
enum AskError {
    #[error(transparent)]
    Stream(#[from] StreamError),
    #[error("it is no coordinator")]
    NotACoordinator,
    #[error("it did not answer")]
    Silent,
}

impl Watch {
    async fn run(mut self) {
        let mut looks = interval(POLL_EVERY);
        looks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut asked = Instant::now();
        // Run the queries concurrently, because a handshake on a slow line must not delay the other coordinators or
        // gossip.
        let (mut asking, mut unanswered) = (FuturesUnordered::new(), BTreeSet::new());
        loop {
            let wanted = tokio::select! {
                _ = looks.tick() => false,
                Some(address) = asking.next() => {
                    unanswered.remove(&address);
                    continue;
                }
                () = self.deps.time.witnesses_wanted() => true,
            };
            self.count_coordinators();
            self.observe_peers();
            let every = if self.deps.time.doubts().is_empty() {
                ASK_EVERY
            } else {
                ASK_IN_DOUBT_EVERY
            };
            // Skip the periodic query before the first measurement: there is nothing to compare yet, and the uplink is
            // already dialling.
            if wanted || (self.deps.time.is_measured() && asked.elapsed() >= every) {
                for address in self.deps.coordinators.addresses() {
                    if unanswered.insert(address.clone()) {
                        let deps = Arc::clone(&self.deps);
                        asking.push(async move {
                            deps.ask_at(&address).await;
                            address
                        });
                    }
                }
                asked = Instant::now();
            }
        }
    }

    /// Updates the number of coordinators. It prefers the feed's list, which has all of them, because the configuration
    /// may name only some.
    fn count_coordinators(&self) {
        let listed = self.deps.feed.catalogue().directory.coordinators.len();
        let known = if listed > 0 {
            listed
        } else {
            self.deps.coordinators.addresses().len()
        };
        self.deps.time.know_coordinators(known);
    }

    fn observe_peers(&mut self) {
        for member in self.deps.gossip.members() {
            let Some(vitals) = member.vitals.filter(|vitals| vitals.time_is_measured) else {
                continue;
            };
            let word = (vitals.generation, vitals.count);
            if self
                .last_seen
                .insert(member.node, word)
                .is_none_or(|before| before < word)
            {
                let time = &self.deps.time;
                time.peer_said(member.node, vitals.time, vitals.clock_error_ms);
            }
        }
    }
}

impl Deps {
    async fn ask_at(&self, address: &str) {
        match self.endpoint.connect_to(address, Expect::AnyCoordinator).await {
            Ok(connection) => {
                if let Err(error) = self.ask(&connection).await {
                    tracing::debug!(address, %error, "a coordinator was not asked for the time");
                }
                connection.close("asked for the time");
            }
            Err(reason) => tracing::debug!(address, reason, "a coordinator was not asked for the time"),
        }
    }

    async fn ask(&self, connection: &Connection) -> Result<(), AskError> {
        let PeerName::Coordinator(id) = connection.peer() else {
            return Err(AskError::NotACoordinator);
        };
        let asking = async {
            let mut stream = connection.open().await.map_err(StreamError::from)?;
            stream.send_message(&Open::Ship).await?;
            let lag_ms = self.ship.status().borrow().lag_ms;
            let report = self.reporter.report(lag_ms);
            stream.send_message(&Up::Report(report)).await?;
            while let Some(answer) = stream.recv_message::<Down>().await? {
                if let Down::Time { asked_ms, now } = answer {
                    return Ok(Some(ClockSample {
                        sent_ms: asked_ms,
                        theirs: now,
                        heard_ms: self.time.monotonic_ms(),
                    }));
                }
            }
            Ok::<_, StreamError>(None)
        };
        let sample = connection
            .progress()
            .timeout(SILENCE_MAX, asking)
            .await
            .map_err(|_| AskError::Silent)??;
        self.time
            .observe(sample.ok_or(AskError::Silent)?, CoordinatorId(id));
        Ok(())
    }
}

#[cfg(test)]
mod tests;

//! The watch over the clocks: the task that brings further words than the shipper's one coordinator's. It asks the other
//! coordinators for the time now and then, and at once when a word is doubted or was the first one; and it hands over what
//! the district's nodes tell each other by gossip. Nothing waits for it.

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

/// How often gossip is looked at, and whether somebody is to be asked.
const POLL_EVERY: Duration = Duration::from_secs(1);

/// How often all coordinators are asked while no clock is doubted: a majority sets the bound anew that drift widens.
const ASK_EVERY: Duration = Duration::from_mins(10);

/// How often while one is.
const ASK_IN_DOUBT_EVERY: Duration = Duration::from_secs(5);

/// How long a coordinator's link may be silent before it tells the time.
const SILENCE_MAX: Duration = Duration::from_secs(8);

/// What the watch works with.
pub struct Deps {
    /// Told what is heard.
    pub time: DistrictTime,
    /// Dials the coordinators.
    pub endpoint: Endpoint,
    /// Whom to ask.
    pub coordinators: Coordinators,
    /// Has the directory.
    pub feed: Feed,
    /// Has what peers say.
    pub gossip: Gossip,
    /// Makes this node's report, which is how the time is asked for.
    pub reporter: Reporter,
    /// Knows what is not delivered.
    pub ship: Ship,
}

/// Starts the watch.
pub fn start(deps: Deps, tasks: &Tasks) {
    let watch = Watch {
        deps: Arc::new(deps),
        last_seen: BTreeMap::new(),
    };
    tasks.spawn_endless("time-watch", watch.run());
}

struct Watch {
    deps: Arc<Deps>,
    /// The last word of each peer, so that none is taken for a new one.
    last_seen: BTreeMap<NodeId, (u64, u64)>,
}

/// Why a coordinator gave no time.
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
        // On a slow line a handshake takes long. Neither the other coordinators nor gossip wait for it.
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
            // Before the first measurement there is nothing to compare, and the uplink dials already.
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

    /// The directory knows them all; the configuration need only have some of them.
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

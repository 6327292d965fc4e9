//! The task that owns the gossip state machine. It feeds it datagrams and timers, sends its output over the
//! connections, and publishes the member list.

use std::{
    collections::BTreeMap,
    sync::{Arc, PoisonError, RwLock},
    time::Duration,
};

use daemon::{CancellationToken, Tasks};
use foca::Timer;
use tokio::{
    sync::mpsc,
    time::{Instant, MissedTickBehavior, interval, sleep_until},
};

use super::{
    Gossip, Inbound, MemberView, Vitals,
    core::{Core, Effects},
    identity::Member,
};
use crate::peers::links::Links;
use protocol::ids::NodeId;

const INBOX_MAX: usize = 256;

/// The maximum number of pending timers. foca needs only a few for each member.
const TIMERS_MAX: usize = 4_096;

/// How often a node broadcasts its vitals, and announces itself to connected peers that gossip does not consider up.
const TELL_EVERY: Duration = Duration::from_secs(1);

/// A function that returns this node's vitals. The driver fills in `generation` and `count`.
pub type VitalsOf = Arc<dyn Fn() -> Vitals + Send + Sync>;

pub struct Deps {
    /// This node's id and generation, which grows with each start ([`super::next_generation`]).
    pub own: Member,
    /// The connections on which datagrams are sent.
    pub links: Links,
    pub vitals: VitalsOf,
}

pub fn start(deps: Deps, tasks: &Tasks) -> Gossip {
    let (inbox, received) = mpsc::channel(INBOX_MAX);
    let members = Arc::new(RwLock::new(BTreeMap::new()));
    let driver = Driver {
        core: Core::new(deps.own, rand::random()),
        deps,
        members: Arc::clone(&members),
        timers: BTreeMap::new(),
        count: 0,
    };
    tasks.spawn("gossip", driver.run(received, tasks.shutdown_token()));
    Gossip { members, inbox }
}

struct Driver {
    core: Core,
    deps: Deps,
    members: Arc<RwLock<BTreeMap<NodeId, MemberView>>>,
    /// The pending timers, keyed by their due time and a counter that breaks ties.
    timers: BTreeMap<(Instant, u64), Timer<Member>>,
    count: u64,
}

impl Driver {
    async fn run(mut self, mut inbox: mpsc::Receiver<Inbound>, shutdown: CancellationToken) {
        let mut heartbeats = interval(TELL_EVERY);
        heartbeats.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            let due = self.timers.first_key_value().map(|((at, _), _)| *at);
            let effects = tokio::select! {
                () = shutdown.cancelled() => break,
                Some(inbound) = inbox.recv() => self.core.data(&inbound.data),
                () = sleep_until(due.unwrap_or_else(Instant::now)), if due.is_some() => match self.timers.pop_first() {
                    Some((_, timer)) => self.core.timer(timer),
                    None => continue,
                },
                _ = heartbeats.tick() => self.send_heartbeat(),
            };
            self.perform(effects);
        }
        let effects = self.core.leave();
        self.perform(effects);
    }

    fn send_heartbeat(&mut self) -> Effects {
        self.count += 1;
        let current = (self.deps.vitals)();
        let vitals = Vitals {
            generation: self.deps.own.generation,
            count: self.count,
            ..current
        };
        let mut effects = self.core.publish(&vitals);
        let members = self.core.members();
        for peer in self.deps.links.peers() {
            if !members.get(&peer).is_some_and(|view| view.up) {
                let more = self.core.announce(peer);
                effects.send.extend(more.send);
                effects.schedule.extend(more.schedule);
                effects.changed.extend(more.changed);
            }
        }
        effects
    }

    fn perform(&mut self, effects: Effects) {
        for (to, data) in effects.send {
            // If there is no connection or the send fails, the datagram is dropped, which gossip tolerates.
            if let Some(link) = self.deps.links.get(to)
                && let Err(error) = link.send_datagram(data)
            {
                tracing::trace!(%to, %error, "a gossip datagram was not sent");
            }
        }
        for (after, timer) in effects.schedule {
            self.count += 1;
            if self.timers.len() < TIMERS_MAX {
                self.timers.insert((Instant::now() + after, self.count), timer);
            }
        }
        for (node, up) in effects.changed {
            tracing::info!(%node, up, "a node of the district came or went");
        }
        *self.members.write().unwrap_or_else(PoisonError::into_inner) = self.core.members();
    }
}

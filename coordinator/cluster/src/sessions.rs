//! Who is linked to this coordinator and what each node last said of itself. What counts is in the state; this is what
//! status pages show. Written by the ship streams, read by the ops API and, over the coordinators' own link, by the other
//! coordinators. `coordinator::app::session_store` carries it over restarts.

pub mod visitors;

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use protocol::{
    checkpoint::Checkpoint,
    ids::NodeId,
    time::Instant,
    wire::{
        centre::{Counts, HEALTH_SITTINGS_MAX, Health, REASON_BYTES_MAX, REASONS_MAX, Report},
        checkup::Checkup,
        preparation::{DrillOutcome, Preparation},
    },
};
use serde::{Deserialize, Serialize};

/// What one coordinator knows of one node. Sent between coordinators.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeSession {
    /// The node that this session is with.
    pub node: NodeId,
    /// How many of its links to this coordinator are open now.
    pub links: u32,
    /// The coordinator's wall clock when the node's last report came, or its link last moved data.
    pub last_heard: Instant,
    /// How far the node's own log goes, by its signed word.
    pub checkpoint: Option<Checkpoint>,
    /// Milliseconds since the oldest record that the centre has not acknowledged was made.
    pub lag_ms: u64,
    /// What it has done.
    pub counts: Counts,
    /// Its program's version.
    pub version: String,
}

/// Why a node is not ready, in its own words; none when it is.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeReasons {
    /// The node that gave the reasons.
    pub node: NodeId,
    /// When it said so. A node that moved to another coordinator says it anew there, and its old link may live on here
    /// for a while: the latest word counts.
    pub told: Instant,
    /// Sentences for the status; empty when the node is ready.
    pub reasons: Vec<String>,
}

/// What a node last said of its health. The latest counts, as with [`NodeReasons`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeHealth {
    /// The node that said it.
    pub node: NodeId,
    /// When it said so.
    pub told: Instant,
    /// Its `is_replicated` has been the same since then at least.
    pub since: Instant,
    /// None where it linked with a program that does not say it.
    pub health: Option<Health>,
}

/// What a node last said of how it is prepared. The latest counts, as with [`NodeReasons`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodePreparation {
    /// The node that said it.
    pub node: NodeId,
    /// When it said so.
    pub told: Instant,
    /// None where it linked with a program that does not say it.
    pub preparation: Option<Preparation>,
}

/// What a node's doctor last found. The latest counts, as with [`NodeReasons`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeCheckup {
    /// The node that said it.
    pub node: NodeId,
    /// When it said so.
    pub told: Instant,
    /// None where it linked with a program that does not say it.
    pub checkup: Option<Checkup>,
}

/// The last words of all nodes, whichever coordinator heard them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionSnapshot {
    /// Each node's link, as it was last seen.
    pub sessions: Vec<NodeSession>,
    /// Each node's last report on its health.
    pub health: Vec<NodeHealth>,
    /// Each node's last report on how it is prepared.
    #[serde(default)]
    pub preparations: Vec<NodePreparation>,
    /// What each node's doctor last found.
    #[serde(default)]
    pub checkups: Vec<NodeCheckup>,
}

/// All sessions of this coordinator. Clones are the same book. Bounded by the number of registered nodes: only they link.
#[derive(Debug, Clone, Default)]
pub struct Sessions {
    book: Arc<Mutex<BTreeMap<NodeId, NodeSession>>>,
    /// What a node said last of another log than that of its session: a copy of it may be writing that one.
    before: Arc<Mutex<BTreeMap<NodeId, NodeSession>>>,
    not_ready: Arc<Mutex<BTreeMap<NodeId, NodeReasons>>>,
    /// Also what other coordinators were told.
    health: Arc<Mutex<BTreeMap<NodeId, NodeHealth>>>,
    /// Like `health`, it includes what other coordinators were told.
    preparations: Arc<Mutex<BTreeMap<NodeId, NodePreparation>>>,
    /// Like `health`, it includes what other coordinators were told.
    checkups: Arc<Mutex<BTreeMap<NodeId, NodeCheckup>>>,
    /// Sessions from before this coordinator's start, and of the others. They have no links.
    remembered: Arc<Mutex<BTreeMap<NodeId, NodeSession>>>,
}

/// Counts one link of a node for as long as it lives.
#[derive(Debug)]
pub struct LinkOpen {
    sessions: Sessions,
    node: NodeId,
}

impl Sessions {
    /// A link of a node was opened; it counts until the returned value is dropped.
    pub fn opened(&self, node: NodeId, now: Instant) -> LinkOpen {
        self.with(node, now, |session| session.links += 1);
        LinkOpen {
            sessions: self.clone(),
            node,
        }
    }

    /// A node's report came; its checkpoint's signature was verified by the caller.
    pub fn reported(&self, node: NodeId, report: &Report, now: Instant) {
        self.with(node, now, |session| {
            if session
                .checkpoint
                .is_some_and(|last| last.log != report.checkpoint.checkpoint.log)
            {
                let last = NodeSession {
                    links: 0,
                    ..session.clone()
                };
                locked(&self.before).insert(node, last);
            }
            session.last_heard = now;
            session.checkpoint = Some(report.checkpoint.checkpoint);
            session.lag_ms = report.lag_ms;
            session.counts = report.counts;
            session.version.clone_from(&report.version);
        });
    }

    /// A node's link moved data, so the node is there, whatever its reports wait behind.
    pub fn transferred(&self, node: NodeId, now: Instant) {
        self.with(node, now, |session| session.last_heard = now);
    }

    /// A node said why it is not ready; bounded, whatever it sends.
    pub fn not_ready(&self, node: NodeId, mut reasons: Vec<String>, told: Instant) {
        reasons.truncate(REASONS_MAX);
        for reason in &mut reasons {
            let kept = reason
                .char_indices()
                .take_while(|(at, c)| at + c.len_utf8() <= REASON_BYTES_MAX);
            *reason = kept.map(|(_, c)| c).filter(|c| !c.is_control()).collect();
        }
        let said = NodeReasons { node, told, reasons };
        locked(&self.not_ready).insert(node, said);
    }

    /// What nodes that are linked here gave as reasons why they are not ready; a node that said it is ready has none.
    pub fn reasons(&self) -> Vec<NodeReasons> {
        let linked: Vec<NodeId> = locked(&self.book)
            .values()
            .filter(|one| one.links > 0)
            .map(|one| one.node)
            .collect();
        let reasons = locked(&self.not_ready);
        linked
            .into_iter()
            .filter_map(|node| reasons.get(&node).cloned())
            .collect()
    }

    /// A node said how it is, or linked with a program that cannot; bounded, whatever it sends.
    pub fn set_health(&self, node: NodeId, mut health: Option<Health>, told: Instant) {
        if let Some(health) = &mut health {
            health.sittings.truncate(HEALTH_SITTINGS_MAX);
        }
        let is_replicated = |health: &Option<Health>| health.as_ref().map(|health| health.is_replicated);
        let mut all = locked(&self.health);
        let same = all
            .get(&node)
            .filter(|before| is_replicated(&before.health) == is_replicated(&health));
        let since = same.map_or(told, |before| before.since);
        all.insert(
            node,
            NodeHealth {
                node,
                told,
                since,
                health,
            },
        );
    }

    /// The last health of each node, linked or not.
    pub fn health(&self) -> Vec<NodeHealth> {
        locked(&self.health).values().cloned().collect()
    }

    /// A node said how it is prepared, or linked with a program that cannot; bounded, whatever it sends.
    pub fn set_preparation(&self, node: NodeId, mut preparation: Option<Preparation>, told: Instant) {
        if let Some(said) = &mut preparation {
            said.rosters.truncate(HEALTH_SITTINGS_MAX);
            said.drill = said.drill.take().map(DrillOutcome::bounded);
        }
        locked(&self.preparations).insert(
            node,
            NodePreparation {
                node,
                told,
                preparation,
            },
        );
    }

    /// The last preparation of each node, linked or not.
    pub fn preparations(&self) -> Vec<NodePreparation> {
        locked(&self.preparations).values().cloned().collect()
    }

    /// A node said what its doctor finds, or linked with a program that cannot; bounded, whatever it sends.
    pub fn set_checkup(&self, node: NodeId, checkup: Option<Checkup>, told: Instant) {
        let checkup = checkup.map(Checkup::bounded);
        locked(&self.checkups).insert(node, NodeCheckup { node, told, checkup });
    }

    /// The last checkup of each node, linked or not.
    pub fn checkups(&self) -> Vec<NodeCheckup> {
        locked(&self.checkups).values().cloned().collect()
    }

    /// All sessions, by node; before them those that are remembered, and what nodes said last of other logs. [`freshest`] makes
    /// one of each node's.
    pub fn list(&self) -> Vec<NodeSession> {
        let mut all: Vec<NodeSession> = locked(&self.remembered).values().cloned().collect();
        all.extend(locked(&self.before).values().cloned());
        all.extend(locked(&self.book).values().cloned());
        all
    }

    /// Adds what was heard earlier or elsewhere, and gives all that is known now. Keeps only what `is_valid` says of a node and the
    /// time of its words.
    pub fn remember(
        &self,
        snapshot: SessionSnapshot,
        is_valid: impl Fn(NodeId, Instant) -> bool,
    ) -> SessionSnapshot {
        let reports = self.list().into_iter().chain(snapshot.sessions);
        let reports = reports.filter(|one| one.checkpoint.is_some() && is_valid(one.node, one.last_heard));
        let sessions = freshest(reports.map(|one| NodeSession { links: 0, ..one }));
        locked(&self.remembered).clone_from(&sessions);
        let mut health = locked(&self.health);
        let said = std::mem::take(&mut *health).into_values().chain(snapshot.health);
        *health = latest_health(said.filter(|one| is_valid(one.node, one.told)));
        let mut preparations = locked(&self.preparations);
        let said = std::mem::take(&mut *preparations)
            .into_values()
            .chain(snapshot.preparations);
        *preparations = latest_preparations(said.filter(|one| is_valid(one.node, one.told)));
        let mut checkups = locked(&self.checkups);
        let said = std::mem::take(&mut *checkups)
            .into_values()
            .chain(snapshot.checkups);
        *checkups = latest_checkups(said.filter(|one| is_valid(one.node, one.told)));
        SessionSnapshot {
            sessions: sessions.into_values().collect(),
            checkups: checkups.values().cloned().collect(),
            preparations: preparations.values().cloned().collect(),
            health: health.values().cloned().collect(),
        }
    }

    fn with(&self, node: NodeId, now: Instant, change: impl FnOnce(&mut NodeSession)) {
        let mut book = locked(&self.book);
        change(book.entry(node).or_insert_with(|| NodeSession {
            node,
            links: 0,
            last_heard: now,
            checkpoint: None,
            lag_ms: 0,
            counts: Counts::default(),
            version: String::new(),
        }));
    }
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Drop for LinkOpen {
    fn drop(&mut self) {
        if let Some(session) = locked(&self.sessions.book).get_mut(&self.node) {
            session.links = session.links.saturating_sub(1);
        }
    }
}

/// The freshest word on each node among what all coordinators know: the one that heard from it last, with the links of
/// all added up.
pub fn freshest(all: impl IntoIterator<Item = NodeSession>) -> BTreeMap<NodeId, NodeSession> {
    let mut freshest: BTreeMap<NodeId, NodeSession> = BTreeMap::new();
    for session in all {
        match freshest.get_mut(&session.node) {
            None => {
                freshest.insert(session.node, session);
            }
            Some(known) => {
                let links = known.links.saturating_add(session.links);
                let heard_a_report = session.checkpoint.is_some() || known.checkpoint.is_none();
                if heard_a_report && session.last_heard >= known.last_heard {
                    *known = session;
                }
                known.links = links;
            }
        }
    }
    freshest
}

/// Of several words of a node the latest.
pub fn latest_health(said: impl IntoIterator<Item = NodeHealth>) -> BTreeMap<NodeId, NodeHealth> {
    let mut said: Vec<NodeHealth> = said.into_iter().collect();
    said.sort_by_key(|one| one.told);
    said.into_iter().map(|one| (one.node, one)).collect()
}

/// Of several preparations that a node has reported, the latest.
pub fn latest_preparations(
    said: impl IntoIterator<Item = NodePreparation>,
) -> BTreeMap<NodeId, NodePreparation> {
    let mut said: Vec<NodePreparation> = said.into_iter().collect();
    said.sort_by_key(|one| one.told);
    said.into_iter().map(|one| (one.node, one)).collect()
}

/// Of several checkups that a node has reported, the latest.
pub fn latest_checkups(said: impl IntoIterator<Item = NodeCheckup>) -> BTreeMap<NodeId, NodeCheckup> {
    let mut said: Vec<NodeCheckup> = said.into_iter().collect();
    said.sort_by_key(|one| one.told);
    said.into_iter().map(|one| (one.node, one)).collect()
}

#[cfg(test)]
mod tests {
    use protocol::{
        ids::{Incarnation, LogId},
        watermark::Watermark,
    };

    use super::*;

    #[test]
    fn links_are_counted_while_they_live() {
        let sessions = Sessions::default();
        let one = sessions.opened(NodeId(4), Instant(10));
        let two = sessions.opened(NodeId(4), Instant(20));
        assert_eq!(sessions.list()[0].links, 2);
        drop(one);
        drop(two);
        assert_eq!(sessions.list()[0].links, 0);
    }

    #[test]
    fn what_others_heard_is_remembered_without_links_and_never_over_something_later() {
        let node = NodeId(1);
        let snapshot = |at: i64| SessionSnapshot {
            sessions: vec![NodeSession {
                node,
                links: 1,
                last_heard: Instant(at),
                checkpoint: Some(Checkpoint {
                    log: LogId {
                        node,
                        incarnation: Incarnation(1),
                    },
                    head: Watermark::default(),
                    at: Instant(at),
                }),
                lag_ms: 0,
                counts: Counts::default(),
                version: String::new(),
            }],
            health: vec![NodeHealth {
                node,
                told: Instant(at),
                since: Instant(at),
                health: None,
            }],
            preparations: vec![NodePreparation {
                node,
                told: Instant(at),
                preparation: None,
            }],
            checkups: vec![NodeCheckup {
                node,
                told: Instant(at),
                checkup: None,
            }],
        };
        let sessions = Sessions::default();
        for (at, kept) in [(50, 50), (70, 70), (60, 70), (9_000, 70)] {
            sessions.remember(snapshot(at), |_, at| at <= Instant(100));
            let known = &freshest(sessions.list())[&node];
            assert_eq!((known.last_heard, known.links), (Instant(kept), 0));
            assert_eq!(sessions.health()[0].told, Instant(kept));
            assert_eq!(sessions.preparations()[0].told, Instant(kept));
            assert_eq!(sessions.checkups()[0].told, Instant(kept));
        }
        assert_eq!(
            sessions.remember(SessionSnapshot::default(), |_, _| false),
            SessionSnapshot::default()
        );
    }

    #[test]
    fn the_coordinator_that_heard_last_speaks_for_a_node() {
        let session = |links, snapshot: i64, lag_ms| NodeSession {
            node: NodeId(1),
            links,
            last_heard: Instant(snapshot),
            checkpoint: None,
            lag_ms,
            counts: Counts::default(),
            version: String::new(),
        };
        let merged = freshest([session(0, 50, 5), session(1, 90, 9), session(0, 70, 7)]);
        assert_eq!((merged[&NodeId(1)].lag_ms, merged[&NodeId(1)].links), (9, 1));
    }
}

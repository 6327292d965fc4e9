//! Tracks which nodes are connected to this coordinator, and each node's latest reports. This data is only for status
//! pages: the authoritative data is in the state. The ship streams write it. The ops API reads it, and so do the other
//! coordinators over their links. `coordinator::app::session_store` preserves it across restarts.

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

/// One coordinator's view of a node's connection and latest report. It is sent between coordinators.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeSession {
    pub node: NodeId,
    /// The number of the node's links to this coordinator that are currently open.
    pub links: u32,
    /// The coordinator's time when the node's last report arrived, or when its link last moved data.
    pub last_heard: Instant,
    /// The head of the node's own log, from its latest signed report.
    pub checkpoint: Option<Checkpoint>,
    /// The age of the node's oldest record that the centre has not acknowledged.
    pub lag_ms: u64,
    pub counts: Counts,
    pub version: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeReasons {
    pub node: NodeId,
    /// When the report arrived. The latest report wins, because a node that has moved to another coordinator reports
    /// there while its old link may linger here.
    pub told: Instant,
    /// Sentences for the status page; empty when the node is ready.
    pub reasons: Vec<String>,
}

/// A node's latest health report. If coordinators have different reports, the one with the latest `told` wins.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeHealth {
    pub node: NodeId,
    /// When the report arrived.
    pub told: Instant,
    /// When the reported `health.is_replicated` was first seen to have its current value.
    pub since: Instant,
    /// `None` if the node's version does not report its health.
    pub health: Option<Health>,
}

/// A node's latest report on how it is prepared for exams. If coordinators have different reports, the one with the
/// latest `told` wins.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodePreparation {
    pub node: NodeId,
    /// When the report arrived.
    pub told: Instant,
    /// `None` if the node's version does not report its preparation.
    pub preparation: Option<Preparation>,
}

/// The result of a node's latest self-check (`doctor`). If coordinators have different reports, the one with the latest
/// `told` wins.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeCheckup {
    pub node: NodeId,
    /// When the report arrived.
    pub told: Instant,
    /// `None` if the node's version does not report checkups.
    pub checkup: Option<Checkup>,
}

/// The latest reports of all nodes, whichever coordinator received them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionSnapshot {
    pub sessions: Vec<NodeSession>,
    pub health: Vec<NodeHealth>,
    #[serde(default)]
    pub preparations: Vec<NodePreparation>,
    #[serde(default)]
    pub checkups: Vec<NodeCheckup>,
}

/// The table of this coordinator's node sessions. Clones share it. Only registered nodes can connect, so their number
/// bounds its size.
#[derive(Debug, Clone, Default)]
pub struct Sessions {
    book: Arc<Mutex<BTreeMap<NodeId, NodeSession>>>,
    /// For each node that has switched to a new log, its last session with the previous log. A clone of the node may
    /// still be writing that log.
    before: Arc<Mutex<BTreeMap<NodeId, NodeSession>>>,
    not_ready: Arc<Mutex<BTreeMap<NodeId, NodeReasons>>>,
    /// Each node's latest health, including reports that other coordinators received.
    health: Arc<Mutex<BTreeMap<NodeId, NodeHealth>>>,
    /// Each node's latest preparation, including reports that other coordinators received.
    preparations: Arc<Mutex<BTreeMap<NodeId, NodePreparation>>>,
    /// Each node's latest checkup, including reports that other coordinators received.
    checkups: Arc<Mutex<BTreeMap<NodeId, NodeCheckup>>>,
    /// Sessions from before this coordinator started, and from the other coordinators. Their `links` is always 0.
    remembered: Arc<Mutex<BTreeMap<NodeId, NodeSession>>>,
}

/// A guard that counts one of a node's links as open until it is dropped.
#[derive(Debug)]
pub struct LinkOpen {
    sessions: Sessions,
    node: NodeId,
}

impl Sessions {
    pub fn opened(&self, node: NodeId, now: Instant) -> LinkOpen {
        self.with(node, now, |session| session.links += 1);
        LinkOpen {
            sessions: self.clone(),
            node,
        }
    }

    /// Records a node's report. The caller must have verified its checkpoint's signature.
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

    /// Records that a node's link has moved data. That proves the node is alive, even if its reports are queued behind
    /// a transfer.
    pub fn transferred(&self, node: NodeId, now: Instant) {
        self.with(node, now, |session| session.last_heard = now);
    }

    /// Records why a node is not ready, limiting the number and length of its reasons and removing control characters.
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

    /// For each node that is connected here, returns its latest reasons for not being ready. A ready node's list is
    /// empty.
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

    /// Records a node's health report, truncated to a bounded size.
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

    /// Returns each node's latest health, whether or not it is connected.
    pub fn health(&self) -> Vec<NodeHealth> {
        locked(&self.health).values().cloned().collect()
    }

    /// Records a node's preparation report, truncated to a bounded size.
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

    /// Returns each node's latest preparation, whether or not it is connected.
    pub fn preparations(&self) -> Vec<NodePreparation> {
        locked(&self.preparations).values().cloned().collect()
    }

    /// Records a node's checkup, truncated to a bounded size.
    pub fn set_checkup(&self, node: NodeId, checkup: Option<Checkup>, told: Instant) {
        let checkup = checkup.map(Checkup::bounded);
        locked(&self.checkups).insert(node, NodeCheckup { node, told, checkup });
    }

    /// Returns each node's latest checkup, whether or not it is connected.
    pub fn checkups(&self) -> Vec<NodeCheckup> {
        locked(&self.checkups).values().cloned().collect()
    }

    /// Returns the remembered sessions, then those for nodes' previous logs, then the current sessions. A node may
    /// appear several times. Use [`freshest`] to get one session per node.
    pub fn list(&self) -> Vec<NodeSession> {
        let mut all: Vec<NodeSession> = locked(&self.remembered).values().cloned().collect();
        all.extend(locked(&self.before).values().cloned());
        all.extend(locked(&self.book).values().cloned());
        all
    }

    /// Merges a snapshot from an earlier run or from other coordinators, and returns the merged result. It keeps only
    /// the reports for which `is_valid(node, time of the report)` is true.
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

/// Reduces sessions from all coordinators to one per node: the most recently heard, except that a session without a
/// report never replaces an earlier item of `all` that has one. The result's `links` is the sum over all the node's
/// sessions.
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

pub fn latest_health(said: impl IntoIterator<Item = NodeHealth>) -> BTreeMap<NodeId, NodeHealth> {
    let mut said: Vec<NodeHealth> = said.into_iter().collect();
    said.sort_by_key(|one| one.told);
    said.into_iter().map(|one| (one.node, one)).collect()
}

pub fn latest_preparations(
    said: impl IntoIterator<Item = NodePreparation>,
) -> BTreeMap<NodeId, NodePreparation> {
    let mut said: Vec<NodePreparation> = said.into_iter().collect();
    said.sort_by_key(|one| one.told);
    said.into_iter().map(|one| (one.node, one)).collect()
}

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

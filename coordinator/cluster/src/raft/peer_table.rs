//! What this coordinator remembers about its peers, even across restarts: their addresses and last applied entries. It
//! also tracks each peer's current *life*, which is one run of its process. This detects a peer that returns with fewer
//! entries than it had, or runs twice, because its disk was rolled back or cloned. Used by `peer_heartbeat` and
//! `server`.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    io::{self, ErrorKind},
    net::SocketAddr,
    path::{Path, PathBuf},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use protocol::{ids::CoordinatorId, time::Instant as Time};
use serde::{Deserialize, Serialize};
use store::{disk::Space, whole_file};
use tokio::time::Instant;

use super::{message::Heartbeat, types::EntryId};

const FILE: &str = "others.json";

/// A peer counts as down after this long without a heartbeat, which it sends every second or two.
const SILENCE: Duration = Duration::from_secs(5);

/// The minimum interval between writes of the peers' progress to the file. New alarm notes, and addresses learnt from
/// other peers, are written at the next heartbeat round.
const WRITE_EVERY: Duration = Duration::from_secs(10);

/// How long a note is shown as an alarm.
const NOTED_MS: i64 = 24 * 60 * 60 * 1000;

/// The maximum number of notes. The oldest are dropped.
const NOTES_MAX: usize = 20;

/// What is known of each other coordinator, persisted in `others.json`. Clones share it.
#[derive(Debug, Clone)]
pub(super) struct PeerTable {
    inner: Arc<Mutex<Inner>>,
}

#[derive(Debug, Default)]
struct Inner {
    path: PathBuf,
    known: BTreeMap<CoordinatorId, PeerRecord>,
    /// For each coordinator with an ignored clone: the clone's address, and when it was last seen.
    copies: BTreeMap<CoordinatorId, (String, Instant)>,
    notes: Vec<Note>,
    written: Option<Instant>,
    is_news: bool,
}

#[derive(Debug, Default)]
struct PeerRecord {
    link_address: String,
    /// The highest applied entry that the peer has ever reported.
    applied: Option<EntryId>,
    /// The applied index in the peer's latest heartbeat. It is lower than `applied` after the peer's disk was wiped.
    applied_now: u64,
    /// The run id ([`Heartbeat::life`]) and the arrival time of the peer's latest heartbeat.
    spoke: Option<(u64, Instant)>,
    space: Option<Space>,
}

/// A message that operators see as an alarm for a day.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Note {
    at_ms: i64,
    text: String,
}

/// The JSON of `others.json`.
#[derive(Debug, Default, Serialize, Deserialize)]
struct StoredPeers {
    coordinators: Vec<StoredPeer>,
    notes: Vec<Note>,
}

#[derive(Debug, Serialize, Deserialize)]
struct StoredPeer {
    id: CoordinatorId,
    link_address: String,
    applied: Option<EntryId>,
}

/// Returns whether `address` is `0.0.0.0` or `::`, with any port.
pub(super) fn is_every_address(address: &str) -> bool {
    let parsed = address.parse::<SocketAddr>();
    parsed.is_ok_and(|address| address.ip().is_unspecified())
}

/// Deletes the stored table, for a recovery in which all other coordinators are lost.
pub(super) fn forget(data: &Path) -> io::Result<()> {
    match fs::remove_file(data.join(FILE)) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

impl PeerRecord {
    fn is_live(&self) -> bool {
        self.spoke.is_some_and(|(_, at)| at.elapsed() < SILENCE)
    }
}

impl PeerTable {
    /// Loads the table from the data directory. A file that cannot be parsed is logged and treated as empty.
    pub(super) fn open(data: &Path) -> io::Result<Self> {
        let path = data.join(FILE);
        let written: StoredPeers = match fs::read(&path) {
            Ok(bytes) => serde_json::from_slice(&bytes).unwrap_or_else(|error| {
                tracing::warn!(path = %path.display(), %error, "what was known of the other coordinators cannot be read; it is heard again");
                StoredPeers::default()
            }),
            Err(error) if error.kind() == ErrorKind::NotFound => StoredPeers::default(),
            Err(error) => return Err(error),
        };
        let known = |one: StoredPeer| {
            let known = PeerRecord {
                link_address: one.link_address,
                applied: one.applied,
                ..PeerRecord::default()
            };
            (one.id, known)
        };
        let inner = Inner {
            path,
            known: written.coordinators.into_iter().map(known).collect(),
            notes: written.notes,
            ..Inner::default()
        };
        Ok(Self {
            inner: Arc::new(Mutex::new(inner)),
        })
    }

    pub(super) fn addresses(&self) -> Vec<(CoordinatorId, String)> {
        let inner = self.lock();
        let known = inner.known.iter();
        known.map(|(id, one)| (*id, one.link_address.clone())).collect()
    }

    /// Returns the address to dial after `failures` failed attempts. It alternates between the address that the peer
    /// last reported and `listed`, its address in Raft's membership.
    pub(super) fn dial_address(&self, id: CoordinatorId, listed: &str, failures: u32) -> String {
        let inner = self.lock();
        let reported = inner.known.get(&id).map(|known| known.link_address.as_str());
        let reported = reported.filter(|reported| !reported.is_empty() && failures.is_multiple_of(2));
        reported.unwrap_or(listed).to_owned()
    }

    /// Returns the address that a peer has reported, if it recently sent a heartbeat.
    pub(super) fn live_address(&self, id: CoordinatorId) -> Option<String> {
        let inner = self.lock();
        let known = inner.known.get(&id).filter(|known| known.is_live())?;
        (!known.link_address.is_empty()).then(|| known.link_address.clone())
    }

    /// Returns the peers that recently sent a heartbeat, with their reported addresses.
    pub(super) fn live_peers(&self) -> Vec<(CoordinatorId, String)> {
        let inner = self.lock();
        let live_peers = inner
            .known
            .iter()
            .filter(|(_, known)| known.is_live() && !known.link_address.is_empty());
        live_peers
            .map(|(id, known)| (*id, known.link_address.clone()))
            .collect()
    }

    /// Records a peer's address as reported by another peer or by an operator.
    pub(super) fn place(&self, id: CoordinatorId, link_address: &str) {
        let mut inner = self.lock();
        let known = inner.known.entry(id).or_default();
        if known.link_address != link_address {
            link_address.clone_into(&mut known.link_address);
            inner.is_news = true;
        }
    }

    pub(super) fn ids(&self) -> Vec<CoordinatorId> {
        self.lock().known.keys().copied().collect()
    }

    /// If the peer is currently running with a run id other than `life`, returns the address of that process.
    pub(super) fn runs_elsewhere(&self, id: CoordinatorId, life: u64) -> Option<String> {
        let inner = self.lock();
        let known = inner.known.get(&id)?;
        let (other, at) = known.spoke?;
        (other != life && at.elapsed() < SILENCE).then(|| known.link_address.clone())
    }

    /// Returns whether `life` is the run id in the peer's latest accepted heartbeat.
    pub(super) fn is_current_life(&self, id: CoordinatorId, life: u64) -> bool {
        let inner = self.lock();
        let spoke = inner.known.get(&id).and_then(|known| known.spoke);
        spoke.is_some_and(|(current, _)| current == life)
    }

    /// Records a peer's heartbeat. If the peer has restarted with fewer applied entries than before, returns the last
    /// entry that it once had.
    pub(super) fn record_heartbeat(&self, id: CoordinatorId, reported: &Heartbeat) -> Option<EntryId> {
        let mut inner = self.lock();
        let known = inner.known.entry(id).or_default();
        let is_new = known.spoke.is_none_or(|(life, _)| life != reported.life);
        let had = known
            .applied
            .filter(|had| is_new && Some(*had) > reported.applied);
        // Earlier versions may report a wildcard address, which cannot be dialled.
        if !is_every_address(&reported.link_address) {
            known.link_address.clone_from(&reported.link_address);
        }
        known.applied = known.applied.max(reported.applied);
        known.applied_now = reported.applied.map_or(0, |entry| entry.index);
        known.spoke = Some((reported.life, Instant::now()));
        known.space = reported.space;
        had
    }

    /// Records that a clone of coordinator `id` is running at the address `at`.
    pub(super) fn saw_copy(&self, id: CoordinatorId, at: String) {
        self.lock().copies.insert(id, (at, Instant::now()));
    }

    /// Returns the coordinators whose clones were seen recently, with the clones' addresses.
    pub(super) fn copies(&self) -> Vec<(CoordinatorId, String)> {
        let inner = self.lock();
        let running = inner
            .copies
            .iter()
            .filter(|(_, (_, spoke))| spoke.elapsed() < SILENCE);
        running.map(|(id, (at, _))| (*id, at.clone())).collect()
    }

    /// Returns a peer's applied index, if it recently sent a heartbeat.
    pub(super) fn applied(&self, id: CoordinatorId) -> Option<u64> {
        let inner = self.lock();
        let known = inner.known.get(&id)?;
        known.is_live().then_some(known.applied_now)
    }

    /// Returns the applied index in a peer's latest heartbeat, however old. Returns `None` if this process got none.
    pub(super) fn last_reported(&self, id: CoordinatorId) -> Option<u64> {
        let inner = self.lock();
        let known = inner.known.get(&id)?;
        known.spoke.map(|_| known.applied_now)
    }

    /// Returns the disk space of each peer that recently sent a heartbeat.
    pub(super) fn spaces(&self) -> Vec<(CoordinatorId, Space)> {
        let inner = self.lock();
        let known = inner.known.iter().filter(|(_, known)| known.is_live());
        known
            .filter_map(|(id, known)| Some((*id, known.space?)))
            .collect()
    }

    /// Logs `text` and stores it as a note, which operators see as an alarm. Does nothing if an identical note exists.
    pub(super) fn note(&self, now: Time, text: String) {
        let mut inner = self.lock();
        if inner.notes.iter().any(|note| note.text == text) {
            return;
        }
        tracing::error!("{text}");
        inner.notes.push(Note { at_ms: now.0, text });
        let surplus = inner.notes.len().saturating_sub(NOTES_MAX);
        inner.notes.drain(..surplus);
        inner.is_news = true;
    }

    /// Returns the notes of the last day, with their times.
    pub(super) fn notes(&self, now: Time) -> Vec<(Time, String)> {
        let inner = self.lock();
        let fresh = inner.notes.iter().filter(|note| now.0 - note.at_ms < NOTED_MS);
        fresh.map(|note| (Time(note.at_ms), note.text.clone())).collect()
    }

    /// Drops expired notes and silent peers that are no longer members, and writes the table to its file if that is
    /// due. Blocks on the disk.
    pub(super) fn keep(&self, members: &BTreeSet<CoordinatorId>, now: Time) -> io::Result<()> {
        let mut inner = self.lock();
        if !members.is_empty() {
            // Keep live peers, because a newcomer sends heartbeats before it is a member.
            inner
                .known
                .retain(|id, known| members.contains(id) || known.is_live());
        }
        inner.notes.retain(|note| now.0 - note.at_ms < NOTED_MS);
        if !inner.is_news && inner.written.is_some_and(|at| at.elapsed() < WRITE_EVERY) {
            return Ok(());
        }
        let one = |(id, known): (&CoordinatorId, &PeerRecord)| StoredPeer {
            id: *id,
            link_address: known.link_address.clone(),
            applied: known.applied,
        };
        let written = StoredPeers {
            coordinators: inner.known.iter().map(one).collect(),
            notes: inner.notes.clone(),
        };
        inner.written = Some(Instant::now());
        inner.is_news = false;
        let path = inner.path.clone();
        drop(inner);
        let bytes = serde_json::to_vec_pretty(&written).map_err(io::Error::other)?;
        // Skip an unchanged file, so that an idle cluster writes nothing.
        if fs::read(&path).is_ok_and(|held| held == bytes) {
            return Ok(());
        }
        whole_file::replace(&path, &bytes)
    }

    fn lock(&self) -> MutexGuard<'_, Inner> {
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::raft::types::Vote;

    const TWO: CoordinatorId = CoordinatorId(2);

    fn at(index: u64) -> EntryId {
        crate::raft::types::entry_id(1, 1, index)
    }

    fn heartbeat(life: u64, applied: u64) -> Heartbeat {
        Heartbeat {
            life,
            link_address: format!("10.0.0.{life}:7400"),
            applied: Some(at(applied)),
            vote: Vote::new(0, 0),
            space: None,
        }
    }

    #[test]
    fn who_comes_back_with_less_is_noticed_also_after_an_own_restart() {
        let data = tempfile::tempdir().unwrap();
        let others = PeerTable::open(data.path()).unwrap();
        assert_eq!(others.record_heartbeat(TWO, &heartbeat(1, 900)), None);
        assert_eq!(
            others.record_heartbeat(TWO, &heartbeat(1, 800)),
            None,
            "an old word that came late"
        );
        assert_eq!(others.record_heartbeat(TWO, &heartbeat(2, 900)), None);
        others.keep(&BTreeSet::from([TWO]), Time(0)).unwrap();
        let others = PeerTable::open(data.path()).unwrap();
        assert_eq!(others.addresses(), [(TWO, "10.0.0.2:7400".to_owned())]);
        assert_eq!(others.record_heartbeat(TWO, &heartbeat(3, 899)), Some(at(900)));
        assert_eq!(
            others.record_heartbeat(TWO, &heartbeat(3, 899)),
            None,
            "said once"
        );
    }

    #[test]
    fn who_moved_is_dialled_where_it_said_and_where_it_is_listed_in_turns() {
        let data = tempfile::tempdir().unwrap();
        let others = PeerTable::open(data.path()).unwrap();
        let dialled =
            |others: &PeerTable| [0, 1, 2].map(|failures| others.dial_address(TWO, "old:1", failures));
        assert_eq!(dialled(&others), ["old:1"; 3]);
        others.record_heartbeat(TWO, &heartbeat(4, 1));
        let anywhere = Heartbeat {
            link_address: "0.0.0.0:7400".into(),
            ..heartbeat(4, 1)
        };
        others.record_heartbeat(TWO, &anywhere);
        assert_eq!(dialled(&others), ["10.0.0.4:7400", "old:1", "10.0.0.4:7400"]);
        assert_eq!(others.live_address(TWO).as_deref(), Some("10.0.0.4:7400"));
        others.place(TWO, "new:1");
        others.keep(&BTreeSet::new(), Time(0)).unwrap();
        let others = PeerTable::open(data.path()).unwrap();
        assert_eq!(dialled(&others)[0], "new:1");
        assert_eq!(others.live_address(TWO), None);
    }

    #[test]
    fn a_second_life_is_heard_when_the_first_is_silent() {
        let data = tempfile::tempdir().unwrap();
        let others = PeerTable::open(data.path()).unwrap();
        others.record_heartbeat(TWO, &heartbeat(1, 5));
        assert_eq!(others.runs_elsewhere(TWO, 1), None);
        assert_eq!(others.runs_elsewhere(TWO, 2), Some("10.0.0.1:7400".to_owned()));
        let silent = |known: &mut PeerRecord| known.spoke = Some((1, Instant::now() - SILENCE));
        others.lock().known.get_mut(&TWO).map(silent).unwrap();
        assert_eq!(others.runs_elsewhere(TWO, 2), None);
        others.record_heartbeat(TWO, &heartbeat(2, 5));
        assert!(others.is_current_life(TWO, 2) && !others.is_current_life(TWO, 1));
    }

    #[test]
    fn a_newcomer_is_remembered_while_it_speaks_and_a_former_member_is_forgotten() {
        let data = tempfile::tempdir().unwrap();
        let others = PeerTable::open(data.path()).unwrap();
        others.record_heartbeat(TWO, &heartbeat(1, 0));
        let members = BTreeSet::from([CoordinatorId(1)]);
        others.keep(&members, Time(0)).unwrap();
        assert!(others.is_current_life(TWO, 1));
        let silent = |known: &mut PeerRecord| known.spoke = Some((1, Instant::now() - SILENCE));
        others.lock().known.get_mut(&TWO).map(silent).unwrap();
        others.keep(&members, Time(0)).unwrap();
        assert!(!others.is_current_life(TWO, 1) && others.addresses().is_empty());
    }

    #[test]
    fn a_note_is_shown_for_a_day() {
        let data = tempfile::tempdir().unwrap();
        let others = PeerTable::open(data.path()).unwrap();
        others.note(Time(0), "copied".into());
        others.note(Time(5), "copied".into());
        others.keep(&BTreeSet::new(), Time(5)).unwrap();
        let others = PeerTable::open(data.path()).unwrap();
        assert_eq!(others.notes(Time(NOTED_MS - 1)), [(Time(0), "copied".into())]);
        assert!(others.notes(Time(NOTED_MS)).is_empty());
    }
}

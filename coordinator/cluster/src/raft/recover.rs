//! Rebuilds the centre from a single coordinator, when the others are lost or this one was restored from a backup. It
//! runs offline, at the request of a person who accepts the risk (`pariksha-coordinator recover`).
//!
//! It appends a membership entry that makes this coordinator the only voter. That commits all earlier entries, whether
//! or not the others had them, because an acknowledged entry may have been on just this coordinator and a lost one.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs, io,
    path::Path,
    sync::Arc,
};

use daemon::SystemClock;
use openraft::{BasicNode, EntryPayload};
use protocol::{
    history::History,
    ids::{CoordinatorId, LogId},
    time::Instant,
};

use super::{
    peer_table::{self, PeerTable},
    salvage::Salvage,
    settings::RaftSettings,
    start::{LOG_DIRECTORY, STATE_DIRECTORY, StartError},
    state_disk::{ArchiveEntry, StateDiskError},
    state_machine::{EvictionPolicy, Machine},
    types::{Entry, EntryId, LeaderId, Vote},
    wal::Wal,
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Recovered {
    /// The index of the last entry that the coordinator had before the recovery.
    pub last: u64,
    /// The other registered coordinators, which now count as lost.
    pub lost: Vec<CoordinatorId>,
    /// The history that the state has recorded.
    pub history: History,
    /// The logs whose last frames were lost, and must be delivered again.
    pub rewound: Vec<LogId>,
    /// The logs that have lost frames of past exams. Nodes do not deliver those again by themselves.
    pub incomplete: BTreeSet<LogId>,
}

/// Makes this coordinator the only voter of its cluster. The coordinator must be stopped. Blocks.
pub fn make_alone(
    id: CoordinatorId,
    data: &Path,
    settings: &RaftSettings,
    link_address: &str,
) -> Result<Recovered, StartError> {
    let (log_dir, state_dir) = (data.join(LOG_DIRECTORY), data.join(STATE_DIRECTORY));
    let mut wal = Wal::open(&log_dir, settings.segment_bytes)?;
    let eviction_policy = EvictionPolicy::new(Arc::new(SystemClock), settings);
    let salvage = Salvage {
        raft_log: Some(&|visit| wal.visit_frames(visit)),
        backup: None,
        may_rewind: true,
    };
    let machine = match Machine::open(&state_dir, &settings.store, eviction_policy, salvage) {
        Err(StateDiskError::Archive(_)) => return Err(StartError::CannotRewind(data.to_owned())),
        opened => opened?,
    };
    let applied = machine.last_applied();
    if applied.is_none() || wal.purged() > applied {
        return Err(StartError::Wiped(state_dir));
    }
    if let Some(applied) = applied.filter(|applied| wal.last() < Some(*applied)) {
        wal.purge(applied)?;
    }
    let last = wal.last().max(applied);
    let term = wal.vote().map_or(0, |vote| vote.leader_id.term);
    let term = last.map_or(term, |last| term.max(last.leader_id.term)) + 1;
    let index = last.map_or(0, |last| last.index);
    let alone = BTreeMap::from([(id.0, BasicNode::new(link_address))]);
    let entry = Entry {
        log_id: EntryId::new(LeaderId { term, node_id: id.0 }, index + 1),
        payload: EntryPayload::Membership(alone.into()),
    };
    wal.save_vote(Vote::new(term, id.0))?;
    wal.append(&[entry])?;
    peer_table::forget(data).map_err(|source| StartError::Io {
        path: data.to_owned(),
        source,
    })?;
    let mut lost: BTreeSet<CoordinatorId> = machine.read(|state| {
        let others = state.coordinators().filter(|(_, row)| !row.removed);
        others.map(|(other, _)| other).collect()
    });
    lost.extend(registered_after(&wal, applied.map_or(0, |entry| entry.index))?);
    lost.remove(&id);
    let archive = &machine.state_disk().archive;
    archive.find_missing();
    let lost_files = archive.entries(ArchiveEntry::is_lost);
    Ok(Recovered {
        last: index,
        lost: lost.into_iter().collect(),
        history: machine.read(state::State::history),
        rewound: machine.rewound().to_vec(),
        incomplete: lost_files.into_iter().map(|entry| entry.span.log).collect(),
    })
}

/// Returns the coordinators that the entries after `applied` will register at the next startup.
fn registered_after(wal: &Wal, applied: u64) -> Result<Vec<CoordinatorId>, StartError> {
    let mut registered = Vec::new();
    for index in applied + 1..=wal.last().map_or(0, |last| last.index) {
        for entry in wal.find(index..=index, usize::MAX).read()? {
            if let EntryPayload::Normal(stamped) = entry.payload
                && let state::Command::SetCoordinator { entry } = stamped.command
            {
                registered.push(entry.id);
            }
        }
    }
    Ok(registered)
}

/// Reads the `Cluster` row from a coordinator's stored state. The coordinator must be stopped. Blocks.
pub fn stored_cluster(data: &Path, settings: &RaftSettings) -> Result<state::Cluster, StartError> {
    let state_dir = data.join(STATE_DIRECTORY);
    let eviction_policy = EvictionPolicy::new(Arc::new(SystemClock), settings);
    let machine = Machine::open(&state_dir, &settings.store, eviction_policy, Salvage::default())?;
    machine
        .read(|state| state.cluster().cloned())
        .ok_or(StartError::Wiped(state_dir))
}

/// Writes the peers' new addresses, `places`, into a stopped coordinator's peer table. That is needed when several
/// coordinators have moved at once and cannot find each other. Returns the peers that were in the table before. Blocks.
pub fn place_others(
    data: &Path,
    places: &[(CoordinatorId, String)],
    now: Instant,
) -> io::Result<Vec<CoordinatorId>> {
    fs::metadata(data)?;
    let others = PeerTable::open(data)?;
    let known = others.ids();
    for (id, link_address) in places {
        others.place(*id, link_address);
    }
    others.keep(&BTreeSet::new(), now)?;
    Ok(known)
}

//! Rebuilds the centre from a single coordinator, when the others are lost or this one was restored from a backup. It
//! runs offline, at the request of a person who accepts the risk (`pariksha-coordinator recover`).
//!
//! It appends a membership entry that makes this coordinator the only voter. That commits all earlier entries, whether
//! or not the others had them, because an acknowledged entry may have been on just this coordinator and a lost one.
//!
//! A whole state suffices. A log that does not continue it is set aside, as in a `tar` that read the log after a purge.
//! Nothing is written before all checks have passed.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs, io,
    path::{Path, PathBuf},
    sync::Arc,
};

use daemon::SystemClock;
use openraft::{BasicNode, EntryPayload};
use protocol::{
    history::History,
    ids::{CoordinatorId, LogId},
    time::Instant,
};
use store::held_file;

use super::{
    data_directory::{LOG_DIRECTORY, STATE_DIRECTORY},
    peer_table::{self, PeerTable},
    salvage::Salvage,
    settings::RaftSettings,
    start_error::StartError,
    state_disk::{ArchiveEntry, StateDiskError, has_database},
    state_machine::{EvictionPolicy, Machine},
    stores::undoing_if_refused,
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
    /// Where Raft's log was put, if it did not continue the state.
    pub unused_log: Option<PathBuf>,
}

/// A stopped coordinator's data, once it is known to be recoverable.
struct Checked {
    machine: Machine,
    /// `None` if the log does not continue the state.
    wal: Option<Wal>,
    /// The term of the log's vote, or 0 if that cannot be read.
    term: u64,
    /// The coordinators that the log's unapplied entries register.
    registered: Vec<CoordinatorId>,
}

/// Makes this coordinator the only voter of its cluster. The coordinator must be stopped. Blocks.
pub fn make_alone(
    id: CoordinatorId,
    data: &Path,
    settings: &RaftSettings,
    link_address: &str,
) -> Result<Recovered, StartError> {
    let Checked {
        machine,
        wal,
        term,
        registered,
    } = undoing_if_refused(data, |salvage| check(data, settings, salvage))?;
    let io = |source| StartError::Io {
        path: data.to_owned(),
        source,
    };
    let rewound = machine.store_rewinds()?;
    machine.state_disk().resume_journal()?;
    let (mut wal, unused_log) = if let Some(wal) = wal {
        (wal.begin()?, None)
    } else {
        let log_dir = data.join(LOG_DIRECTORY);
        let aside = held_file::set_aside(&log_dir).map_err(io)?;
        (Wal::open(&log_dir, settings.segment_bytes)?, Some(aside))
    };
    let applied = machine.last_applied();
    if let Some(applied) = applied.filter(|applied| wal.last() < Some(*applied)) {
        wal.purge(applied)?;
    }
    let last = wal.last().max(applied);
    let term = last.map_or(term, |last| term.max(last.leader_id.term)) + 1;
    let index = last.map_or(0, |last| last.index);
    let alone = BTreeMap::from([(id.0, BasicNode::new(link_address))]);
    let entry = Entry {
        log_id: EntryId::new(LeaderId { term, node_id: id.0 }, index + 1),
        payload: EntryPayload::Membership(alone.into()),
    };
    wal.save_vote(Vote::new(term, id.0))?;
    wal.append(&[entry])?;
    peer_table::forget(data).map_err(io)?;
    let mut lost: BTreeSet<CoordinatorId> = machine.read(|state| {
        let others = state.coordinators().filter(|(_, row)| !row.removed);
        others.map(|(other, _)| other).collect()
    });
    lost.extend(registered);
    lost.remove(&id);
    let archive = &machine.state_disk().archive;
    archive.find_missing();
    let lost_files = archive.entries(ArchiveEntry::is_lost);
    Ok(Recovered {
        last: index,
        lost: lost.into_iter().collect(),
        history: machine.read(state::State::history),
        rewound,
        incomplete: lost_files.into_iter().map(|entry| entry.span.log).collect(),
        unused_log,
    })
}

fn check(data: &Path, settings: &RaftSettings, salvage: Salvage<'_>) -> Result<Checked, StartError> {
    let state_dir = data.join(STATE_DIRECTORY);
    if !has_database(&state_dir) {
        return Err(StartError::Wiped(state_dir));
    }
    let wal = match Wal::read(&data.join(LOG_DIRECTORY), settings.segment_bytes) {
        Err(error) if error.is_caused_by_data() => None,
        wal => Some(wal?),
    };
    let eviction_policy = EvictionPolicy::new(Arc::new(SystemClock), settings);
    let raft_log = |visit: &mut dyn FnMut(_) -> _| {
        if let Some(wal) = &wal {
            wal.visit_frames(visit);
        }
    };
    let salvage = Salvage {
        raft_log: Some(&raft_log),
        may_rewind: true,
        ..salvage
    };
    let machine = match Machine::open(&state_dir, &settings.store, eviction_policy, salvage) {
        Err(StateDiskError::Archive(_)) => return Err(StartError::CannotRewind(data.to_owned())),
        opened => opened?,
    };
    let applied = machine.last_applied().ok_or(StartError::Wiped(state_dir))?;
    let term = wal
        .as_ref()
        .and_then(Wal::vote)
        .map_or(0, |vote| vote.leader_id.term);
    let wal = wal.filter(|wal| wal.check_continues(Some(applied)).is_ok());
    let registered = wal.as_ref().map(|wal| registered_after(wal, applied.index));
    Ok(Checked {
        registered: registered.transpose()?.unwrap_or_default(),
        machine,
        wal,
        term,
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

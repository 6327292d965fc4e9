//! What happened that a person should know of: alarms about logs, and what nodes noted that belongs to no candidate. Each is kept for
//! ever, and asks for attention until a person has seen it. Read by the ops API.

use numbered::numbered;
use protocol::time::Instant;
use serde::{Deserialize, Serialize};

use crate::{
    SubjectCommand,
    model::{
        alarm::Alarm,
        bounds::count_within,
        command::{Audit::Audited, CommandSpec, Retry::Idempotent},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    rules::Rules,
    state::State,
    storage::{any_table::tables, row::Number, table::Table},
    subjects::{irregularities::Irregularity, portal::PortalIrregularity},
};

/// Incidents that a person has seen: 30 bytes each.
const SEEN_MAX: usize = 1_000_000;
/// The incidents of one [`IncidentCommand::See`].
pub const SEEN_PER_COMMAND_MAX: usize = 5000;

/// What people do about incidents.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum IncidentCommand {
    /// A person has seen these incidents: they are alarms no more. Proposed as [`crate::Command::SeeIncidents`].
    See {
        /// As [`Incident`] names them.
        ids: Vec<u64>,
    } = 0,
}

tables! {
    pub(crate) struct Incidents {
        /// By [`Incident::id`].
        seen: Table<Number, ()> = Table::new(45_u8),
    }
}

/// An event that asks for attention until a person has seen it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Incident {
    /// By what [`IncidentCommand::See`] names it. An alarm that is raised again gets another.
    pub id: u64,
    /// What the state holds about it.
    pub source: IncidentSource,
    /// Whether a person has seen it.
    pub is_seen: bool,
}

/// Where an incident comes from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum IncidentSource {
    /// The centre found a fault in a log.
    Log(Alarm),
    /// A node wrote this text into its log.
    Note(String),
    /// Something may have bent a result.
    Irregular(Irregularity),
    /// One person changed what the portals show or take.
    Portal(PortalIrregularity),
}

impl State {
    /// All of them: alarms about logs, irregularities, then the nodes' notes, the newest first.
    pub fn incidents(&self) -> Vec<Incident> {
        let alarms = self.alarms.iter().map(|(number, alarm)| {
            let id = number.0.rotate_left(32) ^ alarm.count;
            (id, IncidentSource::Log(alarm.clone()))
        });
        // A note begins with its date. Those of earlier nodes begin with a letter.
        let notes = self.notes();
        let mut notes: Vec<_> = notes.iter().collect();
        notes.sort_by_key(|(_, note)| (note.starts_with(|first: char| first.is_ascii_digit()), *note));
        let notes = notes.into_iter().rev();
        let irregular = self
            .irregularities()
            .map(|one| (one.id(), IncidentSource::Irregular(one.clone())));
        let of_portals = self
            .portal_irregularities()
            .map(|(id, one)| (id, IncidentSource::Portal(one.clone())));
        alarms
            .chain(of_portals)
            .chain(irregular)
            .chain(notes.map(|(id, note)| (id.0, IncidentSource::Note(note.clone()))))
            .map(|(id, source)| Incident {
                is_seen: self.subjects.incidents.seen.contains(&Number(id)),
                id,
                source,
            })
            .collect()
    }
}

impl Rules for IncidentCommand {
    fn spec(&self) -> CommandSpec {
        match self {
            Self::See { .. } => CommandSpec::new("see incidents", 2, Idempotent, Audited),
        }
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        match self {
            Self::See { .. } => false,
        }
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        match self {
            // Never asks whether there is such a note: what is evicted differs from coordinator to coordinator.
            Self::See { ids } => {
                let seen = state.subjects.incidents.seen.len();
                count_within("incidents at once", ids.len(), SEEN_PER_COMMAND_MAX)?;
                count_within("incidents that were seen", seen + ids.len(), SEEN_MAX)
            }
        }
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        _: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match self {
            Self::See { ids } => {
                for id in ids {
                    state.subjects.incidents.seen.put(changes, Number(*id), ());
                }
                Ok(Outcome::Done)
            }
        }
    }

    fn describe(&self, _: &State) -> String {
        match self {
            Self::See { ids } => format!("{} incidents", ids.len()),
        }
    }
}

impl SubjectCommand {
    /// What [`crate::Command::SeeIncidents`] stands for. That number was released, so it stays; a new command has no such twin.
    pub(crate) fn see_incidents(ids: &[u64]) -> Self {
        Self::Incidents(IncidentCommand::See { ids: ids.to_vec() })
    }
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    crate::tests::Golden {
        commands: vec![(
            "00 00 0109",
            SubjectCommand::Incidents(IncidentCommand::See { ids: vec![9] }),
            "level 2|see incidents|1 incidents||",
        )],
        rows: &["2d 00x7 07, 01", "2d 00x7 09, 01"],
    }
}

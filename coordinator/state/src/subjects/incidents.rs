//! Incidents: events that a person should know about. They are alarms about logs, irregularities, and nodes' notes that
//! belong to no candidate. An incident needs attention until a person marks it as seen, and is kept afterwards. The ops
//! API reads them.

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
    subjects::{irregularities::Irregularity, officer_resets::MarkedOfficer, portal::PortalIrregularity},
};

/// The maximum number of incidents marked as seen. Each takes 30 bytes.
const SEEN_MAX: usize = 1_000_000;
/// The maximum number of incidents in one [`IncidentCommand::See`].
pub const SEEN_PER_COMMAND_MAX: usize = 5000;

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum IncidentCommand {
    /// Marks these incidents as seen, so that they no longer need attention. It is proposed as
    /// [`crate::Command::SeeIncidents`].
    See {
        /// The [`Incident::id`] of each incident.
        ids: Vec<u64>,
    } = 0,
}

tables! {
    pub(crate) struct Incidents {
        /// The incidents that were marked as seen, by [`Incident::id`].
        seen: Table<Number, ()> = Table::new(45_u8),
    }
}

/// An event that needs attention until a person marks it as seen.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Incident {
    /// The id by which [`IncidentCommand::See`] refers to the incident. An alarm gets a new id each time that it is
    /// raised again.
    pub id: u64,
    pub source: IncidentSource,
    pub is_seen: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum IncidentSource {
    /// The centre found a fault in a log.
    Log(Alarm),
    /// A node wrote this text into its log.
    Note(String),
    /// Something happened that may have distorted a result.
    Irregular(Irregularity),
    /// One person alone changed what the portals show or accept.
    Portal(PortalIrregularity),
    /// One person at a machine may have taken an officer's account.
    Officer(MarkedOfficer),
}

impl State {
    /// Returns all incidents: marked officers, alarms about logs, then irregularities, then the nodes' notes with the newest note first.
    pub fn incidents(&self) -> Vec<Incident> {
        let alarms = self.alarms.iter().map(|(number, alarm)| {
            let id = number.0.rotate_left(32) ^ alarm.count;
            (id, IncidentSource::Log(alarm.clone()))
        });
        // Sort the notes by their leading date. Notes from older node versions begin with a letter instead, and count
        // as oldest.
        let notes = self.notes();
        let mut notes: Vec<_> = notes.iter().collect();
        notes.sort_by_key(|(_, note)| (note.starts_with(|first: char| first.is_ascii_digit()), *note));
        let notes = notes.into_iter().rev();
        let irregular = self
            .irregularities()
            .filter(|one| !self.is_examiners_sitting(one.sitting))
            .map(|one| (one.id(), IncidentSource::Irregular(one.clone())));
        let of_portals = self
            .portal_irregularities()
            .map(|(id, one)| (id, IncidentSource::Portal(one.clone())));
        let of_officers = self
            .marked_officers()
            .map(|one| (one.id(), IncidentSource::Officer(one)));
        of_officers
            .chain(alarms)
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
            // Do not check that the incidents exist: that could depend on which data is evicted from memory, which
            // differs between coordinators.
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
    /// Converts [`crate::Command::SeeIncidents`] to the equivalent [`SubjectCommand`]. That variant remains only
    /// because a released version encodes it; new commands need no such duplicate.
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

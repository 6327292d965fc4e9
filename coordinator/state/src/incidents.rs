//! What happened that a person should know of: alarms about logs, and what nodes noted that belongs to no candidate. Each is kept for
//! ever, and asks for attention until a person has seen it. Read by the ops API.

use crate::{
    alarm::Alarm,
    bounds::{SEEN_MAX, SEEN_PER_COMMAND_MAX, count_within},
    effects::{Changes, Outcome},
    rejection::Rejection,
    row::Number,
    state::State,
};

/// An event that asks for attention until a person has seen it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Incident {
    /// By what [`crate::Command::SeeIncidents`] names it. An alarm that is raised again gets another.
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
}

impl State {
    /// All of them: alarms about logs, then the nodes' notes, the newest first.
    pub fn incidents(&self) -> Vec<Incident> {
        let alarms = self.alarms.iter().map(|(number, alarm)| {
            let id = number.0.rotate_left(32) ^ alarm.count;
            (id, IncidentSource::Log(alarm.clone()))
        });
        // A note begins with its date. Those of earlier nodes begin with a letter.
        let mut notes: Vec<_> = self.notes().iter().collect();
        notes.sort_by_key(|(_, note)| (note.starts_with(|first: char| first.is_ascii_digit()), *note));
        let notes = notes.into_iter().rev();
        alarms
            .chain(notes.map(|(id, note)| (id.0, IncidentSource::Note(note.clone()))))
            .map(|(id, source)| Incident {
                is_seen: self.registry.seen.contains(&Number(id)),
                id,
                source,
            })
            .collect()
    }

    /// Never asks whether there is such a note: what is evicted differs from coordinator to coordinator.
    pub(crate) fn see_incidents(&mut self, ids: &[u64], changes: &mut Changes) -> Result<Outcome, Rejection> {
        let seen = &mut self.registry.seen;
        count_within("incidents at once", ids.len(), SEEN_PER_COMMAND_MAX)?;
        count_within("incidents that were seen", seen.len() + ids.len(), SEEN_MAX)?;
        for id in ids {
            seen.put(changes, Number(*id), ());
        }
        Ok(Outcome::Done)
    }
}

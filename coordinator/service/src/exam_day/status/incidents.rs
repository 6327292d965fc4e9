//! Incidents. Each raises an alarm until a person marks it as seen, and stays in the list afterwards.

use std::collections::BTreeSet;

use ops_api::{
    Alarm, AlarmKind, AlarmPlace, IncidentRow, LogFault,
    exam_day::monitoring::{AcknowledgeIncidents, ListIncidents},
};
use protocol::{ids::PaperRef, india, time::Instant};
use state::{Command, Incident, IncidentSource, State, incidents::SEEN_PER_COMMAND_MAX};

use crate::{Caller, Handler, Service, ServiceError, machines::districts::place::node_place};

const LISTED_MAX: usize = 100;
/// How long only an officer whose account is not marked can mark the reset of an officer as seen. Afterwards anybody can,
/// because a board may have no such officer.
const RESET_SHOWN_MS: i64 = 30 * 24 * 3_600_000;

impl Handler for ListIncidents {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let all = service.centre.read(State::incidents);
        Ok(rows(&service, all))
    }
}

/// Marks incidents as seen, and returns those that were not seen before. Callers cannot mark incidents in which they
/// had a part.
impl Handler for AcknowledgeIncidents {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let asked: BTreeSet<String> = self.body.ids.into_iter().collect();
        let mut new = service.centre.read(unseen);
        new.retain(|one| asked.contains(&hex_id(one.id)));
        let count = new.len();
        service
            .centre
            .read(|state| new.retain(|one| !has_caused(state, &caller, one, service.now())));
        let own = count - new.len();
        let ids: BTreeSet<u64> = new.iter().map(|one| one.id).collect();
        for part in new.chunks(SEEN_PER_COMMAND_MAX) {
            let ids = part.iter().map(|one| one.id).collect();
            service.propose(&caller, Command::SeeIncidents { ids }).await?;
        }
        let are_seen = |state: &State| unseen(state).iter().all(|one| !ids.contains(&one.id));
        service
            .wait_until_applied(|state| are_seen(state).then_some(()))
            .await?;
        if own > 0 {
            return Err(ServiceError::forbidden(format!(
                "you had a part in {own} of these incidents, so somebody else must mark them as seen; the other {} are marked",
                new.len()
            )));
        }
        let seen = new.into_iter().map(|one| Incident { is_seen: true, ..one });
        Ok(rows(&service, seen))
    }
}

/// Returns whether the caller may have caused an incident: they performed the act, or they fetched a key share of the
/// paper that a node's note names. The shared operators' token can count too, because anybody may be behind it.
fn has_caused(state: &State, caller: &Caller, incident: &Incident, now: Instant) -> bool {
    match &incident.source {
        IncidentSource::Irregular(one) => {
            state
                .sitting(one.sitting)
                .is_some_and(|sitting| sitting.exam_name().is_some())
                && (one.by == caller.audit_name() || (state.has_officers() && caller.is_shared_token()))
        }
        IncidentSource::Note(text) => state.share_fetchers().any(|(paper, name)| {
            caller.profile().is_some_and(|profile| profile.is_named(name))
                && state.exam_of_paper(paper).is_some()
                && names_paper(text, paper)
        }),
        IncidentSource::Portal(one) => one.by == caller.audit_name() || caller.is_shared_token(),
        IncidentSource::Officer(one) => {
            now < one.at.plus_ms(RESET_SHOWN_MS)
                && caller.officer().is_none_or(|name| state.is_marked_officer(name))
        }
        IncidentSource::Log(_) => false,
    }
}

/// Returns whether a node's free-text note contains the paper's id. Any mention counts, so that rewording the note in
/// the node's code cannot disable this check.
fn names_paper(note: &str, paper: PaperRef) -> bool {
    let id = paper.to_string();
    note.split(|sign: char| !sign.is_alphanumeric())
        .any(|word| word == id)
}

/// Returns an alarm for each unseen incident, followed by one alarm that asks staff to mark them as seen.
pub(super) fn alarms(state: &State) -> Vec<Alarm> {
    let unseen = unseen(state);
    let omitted = unseen.len().saturating_sub(LISTED_MAX) as u64;
    let reminder =
        (!unseen.is_empty()).then(|| Alarm::new(AlarmKind::UnseenIncidents { omitted }, AlarmPlace::CENTRE));
    let listed = unseen.into_iter().take(LISTED_MAX);
    listed.map(|one| alarm(state, one)).chain(reminder).collect()
}

fn unseen(state: &State) -> Vec<Incident> {
    let mut all = state.incidents();
    all.retain(|one| !one.is_seen);
    all
}

/// Formats an incident's id as hexadecimal text, because JSON numbers cannot represent all 64-bit values.
fn hex_id(id: u64) -> String {
    format!("{id:016x}")
}

/// Converts incidents to rows. It takes the state's lock once for each, because years of use produce many incidents.
fn rows(service: &Service, incidents: impl IntoIterator<Item = Incident>) -> Vec<IncidentRow> {
    let row = |incident: Incident| {
        let (id, seen) = (hex_id(incident.id), incident.is_seen);
        IncidentRow::new(id, seen, service.centre.read(|state| alarm(state, incident)))
    };
    incidents.into_iter().map(row).collect()
}

fn alarm(state: &State, incident: Incident) -> Alarm {
    let id = hex_id(incident.id);
    match incident.source {
        IncidentSource::Portal(one) => of_centre(id, one.text(), one.at),
        IncidentSource::Officer(one) => of_centre(id, one.text(), one.at),
        IncidentSource::Log(stored) => {
            let kind = AlarmKind::LogIncident {
                incident: id,
                fault: log_fault(stored.kind),
                log: stored.log.to_string(),
                detail: stored.detail,
                count: stored.count,
            };
            Alarm::new(kind, node_place(state, stored.log.node)).since(stored.first)
        }
        IncidentSource::Irregular(one) => {
            let title = state.sitting(one.sitting).map_or("", |sitting| &sitting.title);
            let kind = AlarmKind::Irregularity {
                incident: id,
                text: one.text(),
            };
            Alarm::new(kind, AlarmPlace::CENTRE.with_sitting(one.sitting.0, title)).since(one.last)
        }
        IncidentSource::Note(text) => {
            let (at, name) = parse_note_prefix(&text).unzip();
            let node = state.nodes().find(|(_, row)| Some(row.name.as_str()) == name);
            let place = node.map_or(AlarmPlace::CENTRE, |(node, _)| node_place(state, node));
            Alarm::new(AlarmKind::NodeIncident { incident: id, text }, place).since(at)
        }
    }
}

fn of_centre(incident: String, text: String, at: Instant) -> Alarm {
    Alarm::new(AlarmKind::Irregularity { incident, text }, AlarmPlace::CENTRE).since(at)
}

fn log_fault(kind: state::AlarmKind) -> LogFault {
    match kind {
        state::AlarmKind::Fork => LogFault::Fork,
        state::AlarmKind::Damaged => LogFault::Damaged,
        state::AlarmKind::Unreadable => LogFault::Unreadable,
        state::AlarmKind::UnknownNode => LogFault::UnknownNode,
        state::AlarmKind::HeadWentBack => LogFault::HeadWentBack,
        state::AlarmKind::AfterRemoval => LogFault::AfterRemoval,
    }
}

/// Parses the time and the node's name at the start of a note: `2027-01-31 10:41:07 IST, mumbai-1: …`. The state stores
/// only a note's text, and older nodes wrote no such prefix.
fn parse_note_prefix(note: &str) -> Option<(Instant, &str)> {
    let (time, rest) = note.split_once(" IST, ")?;
    let time = time
        .parse::<jiff::civil::DateTime>()
        .ok()?
        .in_tz(india::ZONE)
        .ok()?;
    Some((
        Instant(time.timestamp().as_millisecond()),
        rest.split_once(": ")?.0,
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_note_names_a_paper_in_whatever_words() {
        let paper = "1v1".parse().unwrap();
        assert!(names_paper(
            "paper 1v1 was opened at this node by the shares of officers 1, 3",
            paper
        ));
        assert!(names_paper("officers 1 and 3 unlocked 1v1.", paper));
        assert!(!names_paper("shares opened the papers 11v1 and 1v12", paper));
    }
}

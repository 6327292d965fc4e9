//! The installation's time zone, and its change by two officers.

use std::collections::BTreeSet;

use ops_api::machines::zone::{GetZone, NewZone, PreviewZone, SetZone, ZonePreview, ZonedSitting};
use protocol::{sitting::Sitting, time::Instant, wording::first_few, zone::Zone};
use state::{Act, State, SubjectCommand, Terms, zone::ZoneCommand};

use super::heartbeats;
use crate::{Caller, Handler, Service, ServiceError, access::approvals, query::full_title};

const SITTINGS_MAX: usize = 100;
const NAMES_MAX: usize = 10;

impl Service {
    /// Returns the zone in which people read and type every time.
    pub fn zone(&self) -> Zone {
        self.centre.read(|state| state.zone().clone())
    }
}

impl Handler for GetZone {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        Ok(service.zone())
    }
}

impl Handler for PreviewZone {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let preview = preview(&service, &named(&service, &self.body)?).await?;
        require_nodes(&service).await?;
        Ok(preview)
    }
}

impl Handler for SetZone {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let command = ZoneCommand::Change(named(&service, &self.body)?);
        approvals::decide(&service, &caller, Act::Subject(SubjectCommand::Zone(command))).await
    }
}

fn named(service: &Service, new: &NewZone) -> Result<Zone, ServiceError> {
    Zone::named(&new.zone, service.now()).map_err(|error| ServiceError::bad_request(error.to_string()))
}

/// Refuses unless every node would get a new zone at once. A node that kept the old one would expect the hall codes of
/// another day.
pub(crate) async fn require_nodes(service: &Service) -> Result<(), ServiceError> {
    let (sessions, now) = (heartbeats::all_sessions(service).await, service.now());
    let lacking: Vec<_> = service.centre.read(|state| {
        let joined = state.nodes().filter(|(_, row)| row.contact.is_some());
        let is_connected = |id| {
            sessions
                .get(&id)
                .is_some_and(|one| heartbeats::is_connected(one, now))
        };
        let silent = joined.filter(|(id, _)| !is_connected(*id));
        silent
            .map(|(_, row)| format!("{} is not connected", row.name))
            .collect()
    });
    if lacking.is_empty() {
        return Ok(());
    }
    Err(ServiceError::conflict(format!(
        "a new time zone waits until every exam server is connected: {}",
        first_few(lacking, NAMES_MAX)
    )))
}

pub(crate) async fn preview(service: &Service, to: &Zone) -> Result<ZonePreview, ServiceError> {
    let (worker, to) = (service.clone(), to.clone());
    crate::blocking::run(move || {
        let now = worker.now();
        worker.centre.read(|state| {
            state.check_zone_change(&to, now)?;
            Ok(effects(state, to, now))
        })
    })
    .await?
}

fn effects(state: &State, to: Zone, now: Instant) -> ZonePreview {
    let from = state.zone().clone();
    let opening = |sitting| {
        let held = state.all_terms(sitting).filter(Terms::takes_place);
        held.map(|terms| terms.opens()).filter(|opens| now < *opens).min()
    };
    let mut coming: Vec<(Instant, &Sitting)> = state
        .active_sittings()
        .filter_map(|sitting| Some((opening(sitting)?, sitting)))
        .collect();
    coming.sort_by_key(|(opens, sitting)| (*opens, sitting.id));
    let shown = |zone: &Zone, at| zone.format(at, "%-d %b %Y, %H:%M %Z");
    let row = |(opens, sitting): &(Instant, &Sitting)| ZonedSitting {
        title: full_title(state, sitting),
        before: shown(&from, *opens),
        after: shown(&to, *opens),
        has_new_hall_codes: from.day(*opens) != to.day(*opens),
    };
    ZonePreview {
        sittings: coming.iter().take(SITTINGS_MAX).map(row).collect(),
        more_sittings: coming.len().saturating_sub(SITTINGS_MAX),
        reprint: reprint(state, coming.iter().map(|(_, sitting)| *sitting)),
        from,
        to,
    }
}

fn reprint<'a>(state: &'a State, coming: impl Iterator<Item = &'a Sitting>) -> Vec<String> {
    let (mut cards, mut slips, mut has_any) = (BTreeSet::new(), BTreeSet::new(), false);
    for sitting in coming {
        has_any = true;
        match sitting.exam().and_then(|exam| state.exam(exam)) {
            Some(exam) if state.slips_since(exam.id()).is_some() => slips.insert(&exam.settings.title),
            Some(exam) => cards.insert(&exam.settings.title),
            None => cards.insert(&sitting.title),
        };
    }
    let line = |what: &str, titles: BTreeSet<&String>| {
        let titles: Vec<_> = titles.into_iter().map(|title| format!("“{title}”")).collect();
        (!titles.is_empty()).then(|| {
            format!(
                "The {what} of {} show the former times.",
                first_few(titles, NAMES_MAX)
            )
        })
    };
    let sheets = "The hall sheets of these sittings show the former times. Where the day changes, their codes stop working.";
    [
        line("admit cards", cards),
        line("slips", slips),
        has_any.then(|| sheets.to_owned()),
    ]
    .into_iter()
    .flatten()
    .collect()
}

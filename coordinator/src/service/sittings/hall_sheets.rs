//! The halls' codes of the day. They are derived and stored nowhere, so a restored centre prints the same ones.

use std::collections::{BTreeMap, BTreeSet};

use jiff::{Timestamp, civil::Date, tz::Offset};
use ops_api::{
    Permission,
    operations::halls::{HallExam, HallSheet, HallSheets, MakeHallSheets},
};
use protocol::{
    feed::NodeEntry,
    gate::VersionRange,
    hall::{Day, Hall},
    ids::{CandidateId, DistrictId},
};
use state::{Command, Entrant, Group, State, Terms};

use crate::{
    query::{CANDIDATES_AT_ONCE, district_name, full_title, working_roster},
    service::{Caller, Handler, Remedy, Service, ServiceError, blocking, districts, status},
};

/// The first version whose nodes serve the hall page.
const SERVED_SINCE: &str = "0.4.0";
/// Of one hall, unless a day is named: a sitting may stay open for months.
const DAYS_MAX: usize = 7;
const SHEETS_MAX: usize = 20_000;
const DAY_SECONDS: i64 = 86_400;

/// In ascending order. Somebody stands there once for each list that puts them into the hall.
type Halls = BTreeMap<(DistrictId, Hall), Vec<(CandidateId, Group<String>)>>;

impl Handler for MakeHallSheets {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (scope, day) = (
            caller.scope(Permission::Halls),
            self.day.as_deref().map(parse_day).transpose()?,
        );
        let only = self
            .district
            .map(|name| districts::find(&service, &name))
            .transpose()?;
        if !service.centre.read(State::has_accounts) {
            return Err(ServiceError::conflict(
                "nodes cannot check a hall's code until the upgrade is finished",
            )
            .remedy(Remedy::FinishUpgrade));
        }
        let mut nodes = service.centre.read(State::directory).nodes;
        let is_wanted = move |district| scope.sees(district) && only.is_none_or(|only| only == district);
        nodes.retain(|node| is_wanted(node.district));
        let mut warnings = Vec::from_iter(too_old(&service, &nodes).await);
        let (worker, ids) = (
            service.clone(),
            service.centre.read(|state| working_roster(state, service.now())),
        );
        let (timetable, first) = (
            service.centre.read(State::timetable),
            day.unwrap_or(Day::of(service.now())),
        );
        let is_wanted = move |one: &Entrant<'_>| {
            let span = one.group.exam().and_then(|exam| timetable.span(exam));
            is_wanted(one.district)
                && one.district != DistrictId(0)
                && span.is_none_or(|span| first.begins() <= span.until)
        };
        let sheets =
            blocking::run(move || sheets(&worker, &halls(&worker, &ids, is_wanted), &nodes, day)).await??;
        let unserved = distinct(
            sheets
                .iter()
                .filter(|one| one.addresses.is_empty())
                .map(|one| &one.district),
        );
        if !unserved.is_empty() {
            warnings.push(format!(
                "these districts have no node yet, so their sheets have no address: {unserved}"
            ));
        }
        if !service.centre.read(State::keeps_seats) {
            warnings.push(
                "each district is one hall until the upgrade is finished and the roster is imported again"
                    .to_owned(),
            );
        } else if !sheets.is_empty() {
            let subject = format!(
                "{} on {}",
                distinct(sheets.iter().map(|one| &one.district)),
                distinct(sheets.iter().map(|one| &one.day))
            );
            service.propose(&caller, Command::NoteHallSheets(subject)).await?;
        }
        Ok(HallSheets { sheets, warnings })
    }
}

/// Those of `ids` by hall, in each list in which they are wanted. Reads the state in pieces, so that applying never waits long.
pub(in crate::service) fn halls(
    service: &Service,
    ids: &[CandidateId],
    is_wanted: impl Fn(&Entrant<'_>) -> bool,
) -> Halls {
    let mut halls = Halls::new();
    for ids in ids.chunks(CANDIDATES_AT_ONCE) {
        service.centre.read(|state| {
            let all = ids.iter().flat_map(|id| state.entrants(*id));
            for one in all.filter(|one| !one.is_removed && is_wanted(one)) {
                let hall = state
                    .seat_of(&one)
                    .map(|seat| seat.hall.clone())
                    .unwrap_or_default();
                halls
                    .entry((one.district, hall))
                    .or_default()
                    .push((one.id, one.group.owned()));
            }
        });
    }
    halls
}

fn sheets(
    service: &Service,
    halls: &Halls,
    nodes: &[NodeEntry],
    only: Option<Day>,
) -> Result<Vec<HallSheet>, ServiceError> {
    let (mut sheets, first) = (Vec::new(), only.unwrap_or(Day::of(service.now())));
    for ((district, hall), candidates) in halls {
        let (name, mut days) = service.centre.read(|state| {
            (
                district_name(state, *district),
                exams(state, *district, candidates, first),
            )
        });
        if let Some(day) = only {
            days = [(day, days.remove(&day).unwrap_or_default())].into();
        }
        let own = nodes.iter().filter(|node| node.district == *district);
        let addresses: Vec<_> = own
            .map(|node| format!("{}/hall", node.candidate_url.trim_end_matches('/')))
            .collect();
        sheets.extend(days.into_iter().take(DAYS_MAX).map(|(day, exams)| HallSheet {
            district: name.clone(),
            centre: hall.centre.clone(),
            hall: hall.name.clone(),
            day: format_day(day),
            code: hall.id().code(&service.cluster_key.telephone_key(*district), day),
            candidates: candidates.chunk_by(|a, b| a.0 == b.0).count(),
            addresses: addresses.clone(),
            exams,
        }));
        if sheets.len() > SHEETS_MAX {
            return Err(ServiceError::bad_request(format!(
                "these are more than {SHEETS_MAX} sheets; name a district or a day"
            )));
        }
    }
    sheets.sort_by(|a, b| (&a.district, &a.day).cmp(&(&b.district, &b.day)));
    Ok(sheets)
}

/// The exams of one hall's candidates, by day from `first` on.
fn exams(
    state: &State,
    district: DistrictId,
    hall: &[(CandidateId, Group<String>)],
    first: Day,
) -> BTreeMap<Day, Vec<HallExam>> {
    let mut coming: Vec<_> = state
        .terms_in(district)
        .filter(|terms| terms.takes_place() && first.begins() <= terms.ends())
        .collect();
    coming.sort_by_key(Terms::opens);
    let mut days = BTreeMap::<_, Vec<_>>::new();
    for terms in coming {
        let candidates = hall
            .iter()
            .filter(|(id, group)| terms.includes(*id, group.borrowed()))
            .count();
        if candidates == 0 {
            continue;
        }
        for day in Day::between(terms.opens().max(first.begins()), terms.ends()).take(DAYS_MAX) {
            days.entry(day).or_default().push(HallExam {
                title: full_title(state, terms.planned),
                opens: terms.opens().0,
                candidates,
            });
        }
    }
    days
}

async fn too_old(service: &Service, nodes: &[NodeEntry]) -> Option<String> {
    let sessions = status::all_sessions(service).await;
    let serving = VersionRange {
        min: SERVED_SINCE.into(),
        max: String::new(),
    };
    let is_old = |node: &&NodeEntry| {
        sessions
            .get(&node.id)
            .is_some_and(|heard| !heard.version.is_empty() && serving.refuses(&heard.version).is_some())
    };
    let old = distinct(nodes.iter().filter(is_old).map(|node| &node.name));
    (!old.is_empty())
        .then(|| format!("these nodes have no hall page until they run version {SERVED_SINCE}: {old}"))
}

fn distinct<'a>(names: impl Iterator<Item = &'a String>) -> String {
    let names: BTreeSet<_> = names.map(String::as_str).collect();
    Vec::from_iter(names).join(", ")
}

fn parse_day(text: &str) -> Result<Day, ServiceError> {
    let midnight = text
        .parse::<Date>()
        .and_then(|date| Offset::UTC.to_timestamp(date.into()));
    midnight.map(|at| Day(at.as_second() / DAY_SECONDS)).map_err(|_| {
        ServiceError::bad_request(format!("`{text}` is not a day; write for example 2027-01-31"))
    })
}

fn format_day(day: Day) -> String {
    Timestamp::from_second(day.0.saturating_mul(DAY_SECONDS))
        .unwrap_or(Timestamp::MAX)
        .strftime("%Y-%m-%d")
        .to_string()
}

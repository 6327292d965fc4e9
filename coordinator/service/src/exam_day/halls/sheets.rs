//! Makes the invigilators' hall sheets, which carry each hall's code for the day. Codes are derived from a key and a
//! generation number, so a restored centre prints the same ones.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::{
    Permission,
    exam_day::halls::{HallExam, HallSheet, HallSheets, MakeHallSheets},
};
use protocol::{
    hall::{Day, Hall, extra_digits},
    hash::Hash,
    ids::{CandidateId, DistrictId},
    site::Site,
};
use state::{Command, Entrant, Group, State, Terms};

use crate::{
    Caller, Handler, Service, ServiceError, blocking,
    exam_day::days::parse_day,
    machines::districts,
    query::{CANDIDATES_AT_ONCE, current_candidates, district_name, full_title},
};

/// The maximum number of days for which one hall gets sheets in one request. A sitting may stay open for months.
pub(super) const DAYS_MAX: usize = 7;
const SHEETS_MAX: usize = 20_000;

/// The candidates of each hall, in ascending order. A candidate has one entry for each exam that seats them in the
/// hall, and one if the roster does.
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
        let is_wanted = move |district| scope.sees(district) && only.is_none_or(|only| only == district);
        let mut warnings = Vec::new();
        let (worker, ids) = (
            service.clone(),
            service
                .centre
                .read(|state| current_candidates(state, service.now())),
        );
        let zone = service.zone();
        let (timetable, first) = (
            service.centre.read(State::timetable),
            zone.begins(day.unwrap_or(zone.day(service.now()))),
        );
        let is_wanted = move |one: &Entrant<'_>| {
            let span = one.group.exam().and_then(|exam| timetable.span(exam));
            is_wanted(one.district)
                && one.group.exam().is_some()
                && one.district != DistrictId(0)
                && span.is_none_or(|span| first <= span.until)
        };
        let sheets = blocking::run(move || sheets(&worker, &halls(&worker, &ids, is_wanted), day)).await??;
        warnings.extend(service.centre.read(|state| without_address(state, &sheets)));
        let (sites, sheets): (BTreeSet<Site>, Vec<HallSheet>) = sheets.into_iter().unzip();
        if !sheets.is_empty() {
            let subject = format!(
                "{} on {}",
                distinct(sheets.iter().map(|one| &one.district)),
                distinct(sheets.iter().map(|one| &one.day))
            );
            service.propose(&caller, Command::NoteHallSheets(subject)).await?;
            if service.centre.read(State::has_site_keys) {
                let printed = state::sites::SiteCommand::NoteSheets(sites.into_iter().collect());
                service
                    .propose(&caller, Command::Subject(state::SubjectCommand::Sites(printed)))
                    .await?;
            }
        }
        Ok(HallSheets { sheets, warnings })
    }
}

/// Groups the candidates `ids` by hall, keeping only the registrations and entries of an old roster that satisfy
/// `is_wanted`. It reads in chunks, so that the state's lock never delays applying Raft entries for long. The people of
/// examiners' tests are in no hall of the board.
pub(crate) fn halls(
    service: &Service,
    ids: &[CandidateId],
    is_wanted: impl Fn(&Entrant<'_>) -> bool,
) -> Halls {
    let mut halls = Halls::new();
    for ids in ids.chunks(CANDIDATES_AT_ONCE) {
        service.centre.read(|state| {
            let all = ids.iter().flat_map(|id| state.entrants(*id));
            let of_board = all.filter(|one| !state.is_examiners_exam(one.group.exam()));
            for one in of_board.filter(|one| !one.is_removed && is_wanted(one)) {
                let hall = state.seat_of(&one).map_or_default(|seat| seat.hall.clone());
                halls
                    .entry((one.district, hall))
                    .or_default()
                    .push((one.id, one.group.owned()));
            }
        });
    }
    halls
}

/// Makes the sheets of `halls`, each paired with the site whose nodes accept its code.
pub(crate) fn sheets(
    service: &Service,
    halls: &Halls,
    only: Option<Day>,
) -> Result<Vec<(Site, HallSheet)>, ServiceError> {
    let mut sheets = Vec::new();
    for ((district, hall), candidates) in halls {
        service.centre.read(|state| {
            let site = state.site_serving(
                candidates.iter().find_map(|(_, group)| group.borrowed().exam()),
                *district,
                &hall.centre,
            );
            let found = of_hall(service, state, (site, hall), candidates, only);
            sheets.extend(found.into_iter().map(|sheet| (site, sheet)));
        });
        if sheets.len() > SHEETS_MAX {
            return Err(ServiceError::bad_request(format!(
                "these are more than {SHEETS_MAX} sheets; name a district or a day"
            )));
        }
    }
    sheets.sort_by(|(_, a), (_, b)| (&a.district, &a.day).cmp(&(&b.district, &b.day)));
    Ok(sheets)
}

fn of_hall(
    service: &Service,
    state: &State,
    (site, hall): (Site, &Hall),
    candidates: &[(CandidateId, Group<String>)],
    only: Option<Day>,
) -> Vec<HallSheet> {
    let Some(key) = telephone_key(service, state, site) else {
        return Vec::new();
    };
    let venue = exams::Venue::site_named(site.district, &hall.centre);
    let mut days = exams(
        state,
        venue,
        candidates,
        only.unwrap_or(state.zone().day(service.now())),
    );
    if let Some(day) = only {
        days = [(day, days.remove(&day).unwrap_or_default())].into();
    }
    let addresses = addresses(state, site);
    let code = |day| {
        let generation = state.hall_code_generation(site.district, hall.id(), day);
        hall.id().code_of_generation(&key, day, generation)
    };
    let sheet = |(day, exams): (Day, _)| HallSheet {
        district: district_name(state, site.district),
        centre: hall.centre.clone(),
        hall: hall.name.clone(),
        day: day.to_string(),
        code: code(day),
        extra_digits: extra_digits(&key, &code(day)),
        candidates: candidates.chunk_by(|a, b| a.0 == b.0).count(),
        addresses: addresses.clone(),
        exams,
    };
    days.into_iter().take(DAYS_MAX).map(sheet).collect()
}

/// Returns the URL of the hall page at each node of `site`.
pub(super) fn addresses(state: &State, site: Site) -> Vec<String> {
    let joined = state.nodes_at(site).filter_map(|(_, row)| row.contact.as_ref());
    joined
        .map(|node| format!("{}/hall", node.candidate_url.trim_end_matches('/')))
        .collect()
}

/// Returns warnings about the sites whose sheets have no address because no node has joined there.
fn without_address(state: &State, sheets: &[(Site, HallSheet)]) -> impl Iterator<Item = String> + use<> {
    let sites: BTreeSet<Site> = sheets
        .iter()
        .filter(|(_, one)| one.addresses.is_empty())
        .map(|(site, _)| *site)
        .collect();
    let warning = |(what, is_venue): (&str, bool)| {
        let names: Vec<_> = sites
            .iter()
            .filter(|site| site.venue.is_some() == is_venue)
            .map(|site| state.site_name(*site))
            .collect();
        (!names.is_empty()).then(|| {
            format!(
                "these {what} have no exam server yet, so their sheets have no address: {}",
                distinct(names.iter())
            )
        })
    };
    [("districts", false), ("exam centres", true)]
        .map(warning)
        .into_iter()
        .flatten()
}

/// Returns the key for a site's telephone and hall codes. A district's first key is derived from the cluster key, so it
/// is known before the leader has sent it.
pub(crate) fn telephone_key(service: &Service, state: &State, site: Site) -> Option<Hash> {
    let derived = || {
        site.venue
            .is_none()
            .then(|| service.cluster_key.telephone_key(site.district))
    };
    state.telephone_key(site).or_else(derived)
}

/// Returns the exams that the candidates of `hall` sit, by day from `first` on.
fn exams(
    state: &State,
    venue: Site,
    hall: &[(CandidateId, Group<String>)],
    first: Day,
) -> BTreeMap<Day, Vec<HallExam>> {
    let mut coming: Vec<_> = state
        .terms_in(venue)
        .filter(|terms| terms.takes_place() && state.zone().begins(first) <= terms.ends())
        .filter(|terms| !state.is_unsupervised_sitting(terms.original))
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
        for day in state
            .zone()
            .days(terms.opens().max(state.zone().begins(first)), terms.ends())
            .take(DAYS_MAX)
        {
            days.entry(day).or_default().push(HallExam {
                title: full_title(state, terms.planned),
                opens: terms.opens().0,
                candidates,
            });
        }
    }
    days
}

fn distinct<'a>(names: impl Iterator<Item = &'a String>) -> String {
    let names: BTreeSet<_> = names.map(String::as_str).collect();
    Vec::from_iter(names).join(", ")
}

//! Lists, imports and removes venues (exam centres) and their halls.

pub(crate) mod names;

use std::collections::BTreeSet;

use exams::Venue;
use import::spreadsheet;
use ops_api::{
    InputError, Permission,
    prepare::venues::{ImportVenues, ListVenues, RemoveVenue, VenueRow, VenuesImported},
};
use protocol::time::Instant;
use state::{Command, State, SubjectCommand, venues::VenueCommand};

use crate::{Caller, Handler, Remedy, Service, ServiceError, machines::districts, query::district_name};

/// The maximum number of halls that fit into one Raft entry when every name has its maximum length.
const HALLS_PER_COMMAND: usize = 200;

impl Handler for ListVenues {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let scope = caller.scope(Permission::Overview);
        let mut rows: Vec<VenueRow> = service.centre.read(|state| {
            let seen = state
                .venues()
                .into_iter()
                .filter(|venue| scope.sees(venue.district));
            seen.map(|venue| VenueRow {
                district_name: district_name(state, venue.district),
                venue: venue.clone(),
            })
            .collect()
        });
        rows.sort_by_cached_key(|row| exams::fold(&row.district_name));
        Ok(rows)
    }
}

impl Handler for ImportVenues {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (mut imported, mut changed, mut seen) = (VenuesImported::default(), Vec::new(), BTreeSet::new());
        for (line, mut venue) in (1..).zip(self.body) {
            tokio::task::consume_budget().await;
            let is_first = seen.insert((venue.district, Venue::key(&venue.name)));
            service.centre.read(|state| {
                if let Some(held) = state.venue(venue.district, &venue.name) {
                    keep_omitted_fields(&mut venue, held, self.keep_accessible);
                }
                let twice = (!is_first)
                    .then(|| format!("{} stands here twice; give all its halls together", venue.name));
                if let Some(problem) = twice.or_else(|| fault(state, &venue, service.now())) {
                    return imported.errors.push(InputError {
                        line,
                        column: String::new(),
                        problem,
                    });
                }
                match state.venue(venue.district, &venue.name) {
                    Some(held) if *held == venue => return imported.unchanged += 1,
                    Some(held) if held.address == venue.address => imported.changed += 1,
                    Some(held) => {
                        imported.changed += 1;
                        imported.outdated_cards += cards_at(state, held, service.now());
                    }
                    None => imported.added += 1,
                }
                changed.push(venue);
            });
        }
        if self.dry_run || !imported.errors.is_empty() {
            return Ok(imported);
        }
        let mut rest = changed.as_slice();
        while !rest.is_empty() {
            let some;
            (some, rest) = rest.split_at(fit(rest));
            service
                .propose(&caller, command(VenueCommand::Put(some.to_vec())))
                .await?;
        }
        let is_applied = |state: &State| {
            changed
                .last()
                .is_none_or(|last| state.venue(last.district, &last.name) == Some(last))
        };
        service
            .wait_until_applied(|state| is_applied(state).then_some(imported.clone()))
            .await
    }
}

impl Handler for RemoveVenue {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (district, name) = (districts::find(&service, &self.district)?, self.venue);
        if service
            .centre
            .read(|state| state.venue(district, &name).is_none())
        {
            return Err(
                ServiceError::not_found(format!("{} has no exam centre {name}", self.district))
                    .remedy(Remedy::ListVenues),
            );
        }
        service
            .propose(&caller, command(VenueCommand::Remove(district, name.clone())))
            .await?;
        service
            .wait_until_applied(|state| state.venue(district, &name).is_none().then_some(()))
            .await
    }
}

fn keep_omitted_fields(venue: &mut Venue, held: &Venue, keeps_accessible: bool) {
    if venue.address.is_empty() {
        venue.address.clone_from(&held.address);
    }
    for hall in venue.halls.iter_mut().filter(|_| keeps_accessible) {
        hall.accessible |= held.hall(&hall.name).is_some_and(|held| held.accessible);
    }
}

fn command(command: VenueCommand) -> Command {
    Command::Subject(SubjectCommand::Venues(command))
}

/// Returns how many of the leading `venues` fit into one command. The result is at least one.
fn fit(venues: &[Venue]) -> usize {
    let totals = venues.iter().scan(0, |halls, venue| {
        *halls += venue.halls.len();
        Some(*halls)
    });
    totals
        .take_while(|halls| *halls <= HALLS_PER_COMMAND)
        .count()
        .max(1)
}

fn fault(state: &State, venue: &Venue, now: Instant) -> Option<String> {
    let mut texts = [&venue.name, &venue.address]
        .into_iter()
        .chain(venue.halls.iter().map(|hall| &hall.name));
    match texts.find(|text| spreadsheet::is_formula(text)) {
        Some(text) => Some(format!(
            "a spreadsheet would take `{text}` for a formula; take the sign at its beginning out"
        )),
        None => state.check_venue(venue, now).err().map(|why| why.to_string()),
    }
}

/// Counts the candidates of upcoming exams whose admit cards name this venue.
fn cards_at(state: &State, venue: &Venue, now: Instant) -> u64 {
    let timetable = state.timetable();
    let coming = state
        .exams()
        .into_iter()
        .map(state::exam::Exam::id)
        .filter(|exam| timetable.span(*exam).is_some_and(|span| now < span.until));
    let with_cards = coming.flat_map(|exam| {
        let seated = venue
            .halls
            .iter()
            .flat_map(move |hall| state.in_hall(exam, venue.district, &venue.named(hall)));
        seated.filter(move |id| state.card(exam, *id).is_some())
    });
    with_cards.collect::<BTreeSet<_>>().len() as u64
}

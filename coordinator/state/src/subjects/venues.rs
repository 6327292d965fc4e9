//! Venues (exam centres) and their halls, which all exams share. A seat names its venue and hall as text, so it stays
//! valid after they are removed.

use exams::{Venue, fold};
use numbered::numbered;
use protocol::{ids::DistrictId, time::Instant};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        bounds::{
            CENTRE_BYTES_MAX, HALL_SEATS_MAX, HALLS_MAX, SEAT_BYTES_MAX, VENUES_MAX, count_within,
            optional_text, text,
        },
        command::{Audit::Audited, CommandSpec, Retry::Idempotent},
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::list,
    },
    rules::{Rules, Values},
    state::State,
    storage::{any_table::tables, row::Number, table::Table},
};

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum VenueCommand {
    /// Adds venues, or replaces those of the same district and name.
    Put(Vec<Venue>) = 0,
    Remove(DistrictId, String) = 1,
}

tables! {
    pub(crate) struct Venues {
        /// The venues, keyed by district and [`Venue::key`].
        all: Table<(DistrictId, Number), Venue> = Table::new(71_u8),
    }
}

impl State {
    /// Finds a district's venue by name, ignoring case.
    pub fn venue(&self, district: DistrictId, name: &str) -> Option<&Venue> {
        self.venue_by_key(district, Venue::key(name))
    }

    pub(crate) fn venue_by_key(&self, district: DistrictId, key: u64) -> Option<&Venue> {
        self.subjects.venues.all.get(&(district, Number(key)))
    }

    pub fn has_venues(&self, district: DistrictId) -> bool {
        let all = &self.subjects.venues.all;
        all.range((district, Number(0))..=(district, Number(u64::MAX)))
            .next()
            .is_some()
    }

    /// All venues, by district and name.
    pub fn venues(&self) -> Vec<&Venue> {
        let mut all: Vec<_> = self.subjects.venues.all.values().collect();
        all.sort_by_cached_key(|venue| (venue.district, fold(&venue.name)));
        all
    }

    /// Checks that a venue can be added or replaced now.
    pub fn check_venue(&self, venue: &Venue, now: Instant) -> Result<(), Rejection> {
        self.registry.known_district(venue.district)?;
        text("an exam centre's name", &venue.name, CENTRE_BYTES_MAX)?;
        optional_text("an exam centre's address", &venue.address, CENTRE_BYTES_MAX)?;
        count_within("halls of an exam centre", venue.halls.len(), HALLS_MAX)?;
        let invalid = |why: String| Err(Rejection::Invalid(format!("{}: {why}", venue.name)));
        if venue.halls.is_empty() {
            return invalid("give it at least one hall".into());
        }
        for hall in &venue.halls {
            optional_text("a hall's name", &hall.name, SEAT_BYTES_MAX)?;
            if !(1..=HALL_SEATS_MAX).contains(&hall.seats) {
                return invalid(format!(
                    "a hall has 1 to {HALL_SEATS_MAX} seats, not {}",
                    hall.seats
                ));
            }
            if !venue
                .hall(&hall.name)
                .is_some_and(|first| std::ptr::eq(first, hall))
            {
                return invalid(format!(
                    "two halls are called `{}`; give each a name of its own",
                    hall.name
                ));
            }
        }
        self.check_seated(venue.district, &venue.name, Some(venue), now)
    }

    /// Checks that nobody loses their seat for a coming sitting if a venue is replaced with `new`, or removed if `new`
    /// is `None`.
    fn check_seated(
        &self,
        district: DistrictId,
        name: &str,
        new: Option<&Venue>,
        now: Instant,
    ) -> Result<(), Rejection> {
        let Some(held) = self.venue(district, name) else {
            return Ok(());
        };
        for hall in &held.halls {
            let named = held.named(hall);
            let kept = new.and_then(|new| new.halls.iter().find(|other| new.named(other) == named));
            let seats = kept.map_or(0, |kept| kept.seats);
            if seats >= hall.seats {
                continue;
            }
            let is_lost = |label: &str| seats == 0 || label.parse().is_ok_and(|number: u16| number > seats);
            let mut seated = self.seated_in(district, &named, now).into_iter();
            if let Some((exam, id, seat)) = seated.find(|(_, _, seat)| is_lost(&seat.label)) {
                return Err(Rejection::NotPossible(format!(
                    "candidate {id} of exam {exam} has seat {} in {named}; keep that hall and its spelling, or take the exam centre's seats back first",
                    seat.label
                )));
            }
        }
        Ok(())
    }
}

impl Rules for VenueCommand {
    fn spec(&self) -> CommandSpec {
        match self {
            Self::Put(_) => CommandSpec::new("import venues", 9, Idempotent, Audited),
            Self::Remove(..) => CommandSpec::new("remove venue", 9, Idempotent, Audited),
        }
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        match self {
            Self::Put(venues) => {
                let new = venues
                    .iter()
                    .filter(|one| state.venue(one.district, &one.name).is_none());
                count_within(
                    "venues",
                    state.subjects.venues.all.len() + new.count(),
                    VENUES_MAX,
                )?;
                venues.iter().try_for_each(|venue| state.check_venue(venue, at))
            }
            Self::Remove(district, name) if state.has_own_nodes(Venue::site_named(*district, name)) => Err(
                Rejection::NotPossible(format!("{name} has its own exam servers; remove those first")),
            ),
            Self::Remove(district, name) => state.check_seated(*district, name, None, at),
        }
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        _: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let all = &mut state.subjects.venues.all;
        match self {
            Self::Put(venues) => {
                for venue in venues {
                    all.put(
                        changes,
                        (venue.district, Number(Venue::key(&venue.name))),
                        venue.clone(),
                    );
                }
            }
            Self::Remove(district, name) => all.remove(changes, &(*district, Number(Venue::key(name)))),
        }
        // Advance the revision, to invalidate cached views of exams.
        state.registry.bump(changes);
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        match self {
            Self::Put(venues) => format!("{} venues", venues.len()),
            Self::Remove(district, name) => {
                format!("{name} in {}", state.registry.district_names([district]))
            }
        }
    }

    fn values(&self, state: &State) -> Values {
        let Self::Put(venues) = self else {
            return Values::new();
        };
        let held = venues
            .iter()
            .filter_map(|one| state.venue(one.district, &one.name));
        let fields = |venue: &Venue| {
            let halls = venue.halls.iter().map(|hall| {
                format!(
                    "{} ({}{})",
                    hall.name,
                    hall.seats,
                    if hall.accessible { ", accessible" } else { "" }
                )
            });
            let owner = format!(
                "{} in {}",
                venue.name,
                state.registry.district_names([&venue.district])
            );
            (
                owner.into(),
                [("address", venue.address.clone()), ("halls", list(halls))].into(),
            )
        };
        held.map(fields).collect()
    }
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    use crate::SubjectCommand::Venues;
    let venue = |name: &str, seats| Venue {
        district: DistrictId(1),
        name: name.into(),
        address: "a".into(),
        halls: vec![exams::VenueHall {
            name: "h".into(),
            seats,
            accessible: true,
        }],
    };
    crate::tests::Golden {
        commands: vec![
            (
                "01 00 02 01 0163 0161 01 0168 0901 01 0178 0161 01 0168 0101",
                Venues(VenueCommand::Put(vec![venue("c", 9), venue("x", 1)])),
                "level 9|import venues|2 venues||",
            ),
            (
                "01 01 01 0178",
                Venues(VenueCommand::Remove(DistrictId(1), "x".into())),
                "level 9|remove venue|x in Poona||",
            ),
        ],
        rows: &["47 0001 ea7aa1fc9efdbe10, 01 01 0163 0161 01 0168 0901"],
    }
}

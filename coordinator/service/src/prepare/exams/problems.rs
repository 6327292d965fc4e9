//! Finds the current problems with an exam's registrations. Papers, venues and times can change after an import, so the
//! problems are recomputed on request.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use exams::{Registration, Stay, Topic, Venue};
use lists::application_file::similar_elective;
use ops_api::prepare::exams::{
    DrawRow, ExamDetail, ExamProblem, ExamProblemKind as Kind, ExamRow, UnmatchedChoice, VenueFill,
};
use protocol::{
    choices::listed,
    exam::ExamId,
    hall::Day,
    ids::{CandidateId, DistrictId, PaperRef, SittingId},
    language::Language,
    needs::Need,
    zone::Zone,
};
use state::{
    State,
    exam::{Exam, Slot, Timetable},
};

use super::{district_name, walk};
use crate::{Service, ServiceError, blocking, prepare::papers::publish};

/// The maximum number of distinct problems that are reported. A list with more has an underlying fault, which the first
/// ones already show.
const PROBLEMS_MAX: usize = 50;

pub(super) struct Inspector {
    exam: ExamId,
    timetable: Timetable,
    languages: BTreeMap<PaperRef, Arc<Vec<String>>>,
}

/// The seated candidates, counted by venue and sitting.
#[derive(Default)]
pub(super) struct Fill(BTreeMap<(DistrictId, String, Option<SittingId>), Taken>);

/// How many candidates chose each elective, or each medium.
type Tally = BTreeMap<String, u64>;

/// The number of seated candidates, and their halls.
type Taken = (u32, BTreeSet<String>);

/// Counts the candidates of each category. `Open` and `OPEN` count as one, under the spelling that was seen first.
#[derive(Default)]
struct Categories(BTreeMap<String, (String, u64)>);

impl Categories {
    fn add(&mut self, category: &str) {
        let counted = self.0.entry(exams::fold(category));
        counted.or_insert_with(|| (category.to_owned(), 0)).1 += 1;
    }

    fn counts(self) -> Vec<(String, u64)> {
        self.0.into_values().collect()
    }
}

impl Fill {
    /// Adds a row for the venue, even if nobody is seated there.
    pub(super) fn open(&mut self, venue: &Venue, sitting: SittingId) {
        self.0
            .entry((venue.district, venue.name.clone(), Some(sitting)))
            .or_default();
    }

    pub(super) fn add(&mut self, district: DistrictId, venue: &str, hall: &str, sitting: Option<SittingId>) {
        let (seated, halls) = self.0.entry((district, venue.to_owned(), sitting)).or_default();
        *seated += 1;
        if !halls.contains(hall) {
            halls.insert(hall.to_owned());
        }
    }

    pub(super) fn rows(self, state: &State) -> Vec<VenueFill> {
        let rows = self
            .0
            .into_iter()
            .map(|((district, venue, sitting), (seated, halls))| VenueFill {
                district: district_name(state, Some(district)),
                seats: state.venue(district, &venue).map_or(0, Venue::seats),
                venue,
                sitting,
                seated,
                halls: halls.len() as u32,
            });
        let mut rows: Vec<_> = rows.collect();
        rows.sort_by_cached_key(|row| exams::fold(&row.district));
        rows
    }
}

/// Extends a time span to whole days.
pub(super) fn days_of(zone: &Zone, stay: Stay) -> Stay {
    Stay {
        from: zone.begins(zone.day(stay.from)),
        until: zone.begins(Day(zone.day(stay.until).0 + 1)),
    }
}

pub(super) fn needs_access(one: &Registration) -> bool {
    one.details.disability || !one.needs.is_empty()
}

/// Returns whether the registration names a venue that was not imported. In a district without imported venues, any
/// name is accepted.
pub(super) fn is_venue_unknown(state: &State, one: &Registration) -> bool {
    let name = &one.seat.hall.centre;
    one.district.is_some_and(|district| {
        !name.is_empty() && state.venue(district, name).is_none() && state.has_venues(district)
    })
}

impl Inspector {
    pub(super) async fn new(service: &Service, exam: &Exam) -> Result<Self, ServiceError> {
        let papers: BTreeSet<PaperRef> = service
            .centre
            .read(|state| state.sittings_of(exam).map(|one| one.paper).collect());
        let mut languages = BTreeMap::new();
        for paper in papers {
            languages.insert(paper, publish::languages(service, paper).await?);
        }
        Ok(Self {
            exam: exam.id(),
            timetable: service.centre.read(State::timetable),
            languages,
        })
    }

    /// Returns all problems of one registration, except an outdated card. The texts name nobody, so that identical ones
    /// can be grouped.
    pub(super) fn problems(&self, state: &State, id: CandidateId, one: &Registration) -> Vec<(Kind, String)> {
        let (timetable, key) = (&self.timetable, (self.exam, id));
        let shift = match timetable.slot(self.exam, one) {
            Slot::In(shift) => shift,
            Slot::Stopped(sitting) if was_held(state, sitting, one) => return Vec::new(),
            // No sitting is planned yet. That is not reported, because the exam's status already shows it.
            Slot::Unplanned if timetable.span(self.exam).is_none() => return Vec::new(),
            slot => return vec![(Kind::NoSitting, without_sitting(state, slot, one))],
        };
        let mut found = self.of_paper(state, shift, one);
        if state.check_time(timetable, key, one).is_err() {
            found.push((
                Kind::Clash,
                "they may still be writing when their next exam opens; start that one late".into(),
            ));
        }
        if !state.seat_holders(timetable, key, one).is_empty() {
            found.push((
                Kind::Clash,
                "somebody else has their seat for a part of their time; give them a spare one".into(),
            ));
        }
        let same_day: Vec<&Registration> = state
            .other_stays(timetable, key, days_of(state.zone(), shift.stay(0)))
            .into_iter()
            .filter_map(|(.., other)| other)
            .collect();
        let is_elsewhere = |other: &&Registration| {
            !other.seat.hall.centre.is_empty()
                && (other.district, &other.seat.hall.centre) != (one.district, &one.seat.hall.centre)
        };
        if one.is_seated() && same_day.iter().any(is_elsewhere) {
            found.push((
                Kind::TwoVenues,
                "their two papers of one day are at two exam centres; take one seat back, and draw again"
                    .into(),
            ));
        }
        if same_day
            .iter()
            .any(|other| exams::fold(&other.name) != exams::fold(&one.name))
        {
            found.push((
                Kind::TwoNames,
                "their other exam of the day has another name for them; correct the name in both".into(),
            ));
        }
        found.extend(self.of_seat(state, id, one));
        found
    }

    /// Returns the chosen electives and mediums that none of the exam's papers has, electives first.
    fn unmatched(&self, state: &State, electives: &Tally, mediums: &Tally) -> Vec<UnmatchedChoice> {
        if self.languages.is_empty() {
            return Vec::new();
        }
        let sections = self.languages.keys().filter_map(|paper| state.electives(*paper));
        let names = sections.flat_map(|offered| offered.0.keys().map(ToString::to_string));
        let codes = self.languages.values().flat_map(|all| all.iter().cloned());
        let mut all = lacking(Topic::Electives, electives, names.collect());
        all.extend(lacking(Topic::Medium, mediums, codes.collect()));
        all.truncate(PROBLEMS_MAX);
        all
    }

    fn of_seat(&self, state: &State, id: CandidateId, one: &Registration) -> Vec<(Kind, String)> {
        let mut found = Vec::new();
        if is_venue_unknown(state, one) {
            found.push((
                Kind::UnknownVenue,
                format!(
                    "their district has no exam centre {}; import it, or correct their seat",
                    one.seat.hall.centre
                ),
            ));
        }
        let venue = one
            .district
            .filter(|_| one.is_seated() && needs_access(one))
            .and_then(|district| state.venue(district, &one.seat.hall.centre));
        if venue
            .and_then(|venue| venue.hall(&one.seat.hall.name))
            .is_some_and(|hall| !hall.accessible)
        {
            found.push((
                Kind::NotAccessible,
                "they have a disability or needs, and their hall is not accessible; give them another seat"
                    .into(),
            ));
        }
        if one.needs.contains(&Need::Scribe) && !self.neighbours(state, id, one, 1).is_empty() {
            found.push((
                Kind::NoRoomForScribe,
                "they have a scribe, and somebody has the next seat; move one of the two".into(),
            ));
        }
        found
    }

    /// Returns the candidates who occupy, at the same time, the seat whose number differs from this registration's by
    /// `by`.
    fn neighbours(
        &self,
        state: &State,
        id: CandidateId,
        one: &Registration,
        by: i32,
    ) -> Vec<(ExamId, CandidateId)> {
        let Ok(number) = one.seat.label.parse::<u16>() else {
            return Vec::new();
        };
        let mut next = one.clone();
        next.seat.label = (i32::from(number) + by).to_string();
        state.seat_holders(&self.timetable, (self.exam, id), &next)
    }

    /// Returns whether this seat is needed for a neighbour's scribe. [`Self::problems`] reports that only for the
    /// neighbour.
    pub(super) fn takes_scribes_seat(&self, state: &State, id: CandidateId, one: &Registration) -> bool {
        let has_scribe = |(exam, id)| {
            state
                .registered(exam, id)
                .is_some_and(|row| row.registration.needs.contains(&Need::Scribe))
        };
        self.neighbours(state, id, one, -1).into_iter().any(has_scribe)
    }

    fn of_paper(&self, state: &State, shift: exams::Shift, one: &Registration) -> Vec<(Kind, String)> {
        let Some(paper) = state
            .sitting(shift.sitting)
            .zip(state::exam::seated_at(one))
            .map(|(original, site)| state.selected(original, site).planned.paper)
        else {
            return Vec::new();
        };
        let (mut found, choices) = (Vec::new(), &one.choices);
        if !choices.medium.is_empty()
            && self
                .languages
                .get(&paper)
                .is_some_and(|all| !all.contains(&choices.medium))
        {
            let name = Language::named(&choices.medium)
                .map_or(choices.medium.as_str(), |language| language.english_name);
            found.push((Kind::Medium, format!("paper {paper} is not in {name}, their medium; they get its main language, unless you give them another medium")));
        }
        if let Some(offered) = state.electives(paper) {
            let names = || listed(&offered.0.keys().cloned().collect());
            if let Some(unknown) = choices.electives.iter().find(|one| !offered.0.contains_key(one)) {
                found.push((
                    Kind::Elective,
                    format!(
                        "paper {paper} has no elective `{unknown}`; say which of these it means: {}",
                        names()
                    ),
                ));
            } else if choices.electives.is_empty() {
                found.push((Kind::Elective, format!("they chose no elective, and would get only the common sections of paper {paper}; give them one of: {}", names())));
            }
        }
        found
    }
}

fn lacking(topic: Topic, chosen: &Tally, offered: BTreeSet<String>) -> Vec<UnmatchedChoice> {
    let offered = Vec::from_iter(offered);
    let loses_questions = topic == Topic::Electives && !offered.is_empty();
    chosen
        .iter()
        .filter(|(value, _)| !value.is_empty() && !offered.contains(value))
        .take(PROBLEMS_MAX)
        .map(|(value, candidates)| UnmatchedChoice {
            topic,
            value: value.clone(),
            candidates: *candidates,
            suggestion: similar_elective(value, &offered).filter(|_| loses_questions),
            offered: offered.clone(),
            loses_questions,
        })
        .collect()
}

fn without_sitting(state: &State, slot: Slot, one: &Registration) -> String {
    match slot {
        Slot::Stopped(sitting) => format!(
            "their sitting {sitting} does not take place; plan a resit, or plan another sitting and draw again"
        ),
        Slot::Unplanned if one.district.is_some() => format!(
            "the exam has no sitting in {}; plan one there, or change their district",
            district_name(state, one.district)
        ),
        Slot::Unplanned => "they have no district, and cannot sit; draw seats, or give them one".into(),
        Slot::Unassigned | Slot::In(_) => {
            "the exam has several sittings and they have none of them; draw seats".into()
        }
    }
}

/// Builds an exam's details from a scan of all its registrations. The caller fills in [`ExamDetail::exam`].
pub(super) async fn survey(service: &Service, exam: &Exam) -> Result<ExamDetail, ServiceError> {
    let (inspector, service, exam) = (Inspector::new(service, exam).await?, service.clone(), exam.id());
    blocking::run(move || {
        let (mut fill, mut found) = (Fill::default(), BTreeMap::<_, Vec<CandidateId>>::new());
        let (mut categories, mut mediums, mut electives) =
            (Categories::default(), Tally::new(), Tally::new());
        let (ids, resitting) = service
            .centre
            .read(|state| (state.candidates_in(exam, None), super::resitting(state, exam)));
        walk(&service, exam, &ids, |state, id, one| {
            categories.add(&one.details.category);
            *mediums.entry(one.choices.medium.clone()).or_default() += 1;
            for elective in &one.choices.electives {
                *electives.entry(elective.to_string()).or_default() += 1;
            }
            if let Some(district) = one.district.filter(|_| one.is_seated()) {
                let sitting = state.seated_for(&inspector.timetable, (exam, id), one);
                fill.add(district, &one.seat.hall.centre, &one.seat.hall.name, sitting);
            }
            let mut own = inspector.problems(state, id, one);
            own.retain(|(kind, _)| *kind != Kind::NoSitting || !resitting.contains(&id));
            if state.is_card_right(&inspector.timetable, exam, id) == Some(false) {
                own.push((
                    Kind::Card,
                    "their admit card no longer says what holds; make it again".into(),
                ));
            }
            for problem in own {
                found.entry(problem).or_default().push(id);
            }
        });
        let problems = found
            .into_iter()
            .take(PROBLEMS_MAX)
            .map(|((kind, what), all)| ExamProblem {
                kind,
                candidates: all.into(),
                what,
            });
        service.centre.read(|state| ExamDetail {
            own_venues: crate::prepare::venues::names::of_exam(state, exam),
            people: ops_api::prepare::namesakes::PeopleToCheck::default(),
            exam: ExamRow::default(),
            venues: fill.rows(state),
            categories: categories.counts().into_iter().collect(),
            unmatched: inspector.unmatched(state, &electives, &mediums),
            mediums: mediums.into_iter().collect(),
            chosen_electives: electives
                .keys()
                .filter_map(|name| name.parse().ok())
                .take(PROBLEMS_MAX)
                .collect(),
            draws: draws(state, exam),
            draw_with: Vec::new(),
            scale: None,
            problems: problems.collect(),
        })
    })
    .await
}

fn draws(state: &State, exam: ExamId) -> Vec<DrawRow> {
    state
        .draws(exam)
        .zip(1..)
        .map(|(draw, number)| DrawRow {
            seed: draw.seed,
            spare_percent: draw.spare_percent,
            at: draw.at.0,
            by: draw.by.clone(),
            together_with: state.drawn_with(exam, number),
        })
        .collect()
}

/// Returns whether a stopped sitting did take place in the candidate's district, and was only ended early.
fn was_held(state: &State, sitting: SittingId, one: &Registration) -> bool {
    let both = state.sitting(sitting).zip(one.district);
    both.is_some_and(|(sitting, district)| state.ended_early(&state.selected(sitting, district)).is_some())
}

#[cfg(test)]
mod tests {
    use super::Categories;

    #[test]
    fn a_category_counts_once_however_it_is_capitalised() {
        let mut categories = Categories::default();
        for category in ["Open", "NT B", "OPEN", "", "nt  b", "open"] {
            categories.add(category);
        }
        let expected = [("", 1), ("NT B", 2), ("Open", 3)].map(|(name, count)| (name.to_owned(), count));
        assert_eq!(categories.counts(), expected);
    }
}

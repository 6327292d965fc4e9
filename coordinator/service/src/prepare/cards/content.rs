//! Builds one person's admit card from the current state.

use ops_api::prepare::cards::CardRow;
use papers::cards::{AdmitCard, CardExam, CardTimes};
use protocol::{exam::ExamId, ids::CandidateId, sitting::Sitting, time::Instant};
use state::{
    Entrant, State, Terms,
    exam::{Slot, Timetable},
};

use crate::{ServiceError, query};

const MS_PER_MINUTE: i64 = 60_000;

/// Builds admit cards within a single read of the state.
pub(super) struct Reader<'a> {
    state: &'a State,
    timetable: Timetable,
    /// The exams' resits, which the timetable does not include.
    resits: Vec<&'a Sitting>,
    /// The exams with several sittings, whose cards also name the sitting.
    in_shifts: Vec<ExamId>,
    now: Instant,
}

/// One exam listed on an admit card.
pub(super) struct Entry<'a> {
    pub(super) entrant: Entrant<'a>,
    /// The times and paper of the candidate's sitting at their site, or `None` while they have no sitting in that exam.
    pub(super) terms: Option<Terms<'a>>,
}

impl<'a> Reader<'a> {
    pub(super) fn new(state: &'a State, now: Instant) -> Self {
        let is_resit = |sitting: &&Sitting| {
            sitting.exam().is_some()
                && state
                    .replacement(sitting.id)
                    .is_some_and(|one| one.candidates().is_some())
        };
        Self {
            state,
            timetable: state.timetable(),
            resits: state.sittings().filter(is_resit).collect(),
            in_shifts: state
                .exams()
                .into_iter()
                .map(state::exam::Exam::id)
                .filter(|exam| state.originals_in(*exam).nth(1).is_some())
                .collect(),
            now,
        }
    }

    /// Returns the entries of a candidate's card, earliest first.
    pub(super) fn entries(&self, id: CandidateId) -> Vec<Entry<'a>> {
        let mut entries: Vec<_> = self
            .state
            .exams_of(id)
            .iter()
            .flat_map(|exam| self.in_exam(*exam, id))
            .collect();
        entries.sort_by_key(|entry| (entry.terms.is_none(), entry.terms.map(|terms| terms.opens())));
        entries
    }

    /// Returns the entries for a candidate's sitting and resits in one exam, except those that are over.
    fn in_exam(&self, exam: ExamId, id: CandidateId) -> Vec<Entry<'a>> {
        let (Some(row), Some(entrant)) = (
            self.state.registered(exam, id),
            self.state.entrant(Some(exam), id),
        ) else {
            return Vec::new();
        };
        if entrant.is_removed {
            return Vec::new();
        }
        let slot = self.timetable.slot(exam, &row.registration);
        let own = slot.shift().and_then(|shift| self.state.sitting(shift.sitting));
        let sittings = own.into_iter().chain(self.resits.iter().copied());
        let is_ahead = |entry: &Entry<'_>| {
            entry
                .terms
                .is_some_and(|terms| self.now < terms.shift().stay(entrant.extra_permille).until)
        };
        let entries: Vec<_> = sittings
            .filter_map(|sitting| self.entry(sitting, entrant))
            .filter(is_ahead)
            .collect();
        let is_waiting = matches!(slot, Slot::Unplanned | Slot::Unassigned)
            && self.timetable.span(exam).is_none_or(|span| self.now < span.until);
        if entries.is_empty() && is_waiting {
            return vec![Entry { entrant, terms: None }];
        }
        entries
    }

    /// Returns an entry, or `None` if the sitting is not for this candidate or is cancelled at their site.
    fn entry(&self, sitting: &'a Sitting, entrant: Entrant<'a>) -> Option<Entry<'a>> {
        let terms = self.state.selected(
            sitting,
            self.state.terms_for(sitting, entrant.id, entrant.district).site,
        );
        let is_theirs = terms.includes(entrant.id, entrant.group) && !terms.is_cancelled();
        is_theirs.then_some(Entry {
            entrant,
            terms: Some(terms),
        })
    }

    /// Returns the fingerprint to record for each exam once this card is made. It covers the exams on the card, and any
    /// exam on an earlier card that has since been called off for the candidate.
    fn fingerprints(&self, id: CandidateId, entries: &[Entry<'_>]) -> Vec<(ExamId, u64)> {
        let state = self.state;
        let of_exam = |exam: &ExamId| {
            let row = state.registered(*exam, id).filter(|row| row.removed.is_none())?;
            let is_shown = entries
                .iter()
                .any(|entry| entry.entrant.group.exam() == Some(*exam));
            let is_called_off = state.card(*exam, id).is_some()
                && matches!(self.timetable.slot(*exam, &row.registration), Slot::Stopped(_));
            let code_hash = state.code_hash(id).filter(|_| is_shown || is_called_off)?;
            Some((
                *exam,
                state.card_fingerprint(&self.timetable, (*exam, id), &row.registration, code_hash),
            ))
        };
        state.exams_of(id).iter().filter_map(of_exam).collect()
    }

    pub(super) fn is_outdated(&self, id: CandidateId, entries: &[Entry<'_>]) -> bool {
        let mut all = self.fingerprints(id, entries).into_iter();
        all.any(|(exam, fingerprint)| self.state.card(exam, id) != Some(fingerprint))
    }

    pub(super) fn row(&self, id: CandidateId, working_code: Option<usize>) -> Result<CardRow, ServiceError> {
        let (state, entries) = (self.state, self.entries(id));
        let first = entries
            .first()
            .map(|entry| entry.entrant)
            .or_else(|| state.entrants(id).next());
        let mut card = AdmitCard {
            number: id.0,
            zone: (!state.zone().is_india()).then(|| state.zone().to_string()),
            name: first.map_or_default(|one| one.name.to_owned()),
            board: self.board(first.and_then(|one| one.group.exam())),
            ..AdmitCard::default()
        };
        if entries.iter().any(|entry| entry.terms.is_some()) {
            card.exams = entries
                .iter()
                .map(|entry| self.exam(entry))
                .collect::<Result<_, _>>()?;
        }
        let named = |(exam, fingerprint)| Some((state.exam(exam)?.name.clone(), fingerprint));
        Ok(CardRow {
            photo_names: photo_names(state, &card),
            card,
            working_code,
            fingerprints: self
                .fingerprints(id, &entries)
                .into_iter()
                .filter_map(named)
                .collect(),
            is_number_ambiguous: state
                .number_of_application(&id.to_string())
                .is_some_and(|other| other != id),
        })
    }

    /// Returns the board's name for a card, or the default name for somebody who is in no exam.
    fn board(&self, exam: Option<ExamId>) -> String {
        let exam = exam.and_then(|exam| self.state.exam(exam));
        exam.map_or_else(
            || self.state.default_board_name(),
            |exam| exam.settings.board.clone(),
        )
    }

    fn exam(&self, entry: &Entry<'_>) -> Result<CardExam, ServiceError> {
        let (state, one, mut shown) = (self.state, &entry.entrant, CardExam::default());
        let exam = one.group.exam().and_then(|exam| state.exam(exam));
        if let Some(exam) = exam {
            shown.title = match entry.terms.filter(|_| self.in_shifts.contains(&exam.id())) {
                Some(terms) => format!("{}: {}", exam.settings.title, terms.planned.title),
                None => exam.settings.title.clone(),
            };
            if let Some(row) = state.registered(exam.id(), one.id) {
                shown.application.clone_from(&row.registration.application);
                shown.roll.clone_from(&row.registration.roll);
            }
        }
        let choices = state.choices_of(one);
        shown.medium.clone_from(&choices.medium);
        shown.subjects = choices
            .electives
            .iter()
            .map(|elective| elective.as_str().to_owned())
            .collect();
        let Some(terms) = &entry.terms else {
            return Ok(shown);
        };
        let report_before_minutes = exam.map(|exam| exam.settings.report_before_minutes);
        shown.times = Some(times(terms, one.extra_permille, report_before_minutes));
        shown.district = query::district_name(state, one.district);
        if let Some(seat) = state.seat_of(one) {
            shown.venue.clone_from(&seat.hall.centre);
            shown.hall.clone_from(&seat.hall.name);
            shown.seat.clone_from(&seat.label);
            let venue = state.venue(one.district, &seat.hall.centre);
            shown.venue_address = venue.map_or_default(|venue| venue.address.clone());
        }
        if state.has_own_nodes(terms.site) {
            let address = state.address_at(terms.site, one.id).ok_or_else(|| {
                let venue = state.site_name(terms.site);
                ServiceError::conflict(format!(
                    "no exam server of {venue} has joined yet, so candidate {} has no address to sign in at",
                    one.id
                ))
            })?;
            shown.sign_in_url = format!("{}/#c={}", address.trim_end_matches('/'), one.id);
        }
        Ok(shown)
    }
}

/// Returns the file names under which the candidate's photo may be found: the candidate number, or the application
/// number with `_` for `/`. A name that could also mean somebody else needs the suffix `.candidate` or `.application`,
/// so that nobody gets a stranger's photo.
fn photo_names(state: &State, card: &AdmitCard) -> Vec<String> {
    let is_other = |id: CandidateId| id.0 != card.number && state.code_hash(id).is_some();
    let is_others_application = |name: &str| {
        [name, &name.replace('_', "/")]
            .into_iter()
            .filter_map(|one| state.number_of_application(one))
            .any(is_other)
    };
    let number = card.number.to_string();
    let mut names = vec![format!("{number}.candidate")];
    names.extend((!is_others_application(&number)).then_some(number));
    let application = card.application().map(|one| one.replace('/', "_").to_lowercase());
    if let Some(name) = application.filter(|name| !is_others_application(name)) {
        names.push(format!("{name}.application"));
        names.extend((!name.parse().map(CandidateId).is_ok_and(is_other)).then_some(name));
    }
    names
}

fn times(terms: &Terms<'_>, extra_permille: u16, report_before_minutes: Option<u16>) -> CardTimes {
    let (stay, mut times) = (terms.shift().stay(extra_permille), CardTimes::default());
    times.report_ms = report_before_minutes.map(|minutes| stay.from.0 - i64::from(minutes) * MS_PER_MINUTE);
    (times.opens_ms, times.ends_ms) = (stay.from.0, stay.until.0);
    times.extra_ms = stay.until.since_ms(terms.ends());
    // `stay.until` is when the candidate's time ends at the latest. It exceeds the close by the board's extension plus
    // the candidate's extra time, and both lengthen the attempt.
    times.duration_ms = i64::from(terms.planned.duration_ms) + stay.until.since_ms(terms.closes());
    times
}

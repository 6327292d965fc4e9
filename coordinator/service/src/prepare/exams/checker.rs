//! Validates one entry of an import or a correction, and reports what it would change and whose exams that affects. It
//! writes nothing.

mod concerned;
mod identity;

use std::collections::BTreeSet;

use exams::{Patch, Registration};
use import::spreadsheet;
use ops_api::{
    Concerned,
    prepare::registrations::{EntryChecked, FieldChange, RegistrationEntry},
};
use protocol::{
    choices::{Electives, listed},
    exam::ExamId,
    hash::Hash,
    ids::CandidateId,
    roster::{access_code_hash, normal_access_code},
    time::Instant,
};
use state::{
    State,
    exam::{Entry, Exam, Timetable, seat_in_words},
};

use self::identity::Source;
use super::district_name;
use crate::prepare::namesakes::Matcher;

/// A number that no candidate has, used for a new person during validation.
pub(super) const NOBODY: CandidateId = CandidateId(0);

/// The name of a column, which may be empty, and an error message about it.
pub(super) type Fault = (&'static str, String);

/// Validates the entries of one request against one view of the state.
pub(super) struct Checker<'a> {
    state: &'a State,
    exam: ExamId,
    timetable: Timetable,
    offered: Electives,
    now: Instant,
}

pub(super) struct Accepted {
    pub(super) entry: Entry,
    pub(super) new: Registration,
    pub(super) checked: EntryChecked,
    pub(super) concerned: Vec<Concerned>,
}

impl Accepted {
    /// Adds the sanctions that the entry matches, and the other candidates of the exam who seem to be the same person.
    pub(super) fn matched(mut self, state: &State, matcher: &Matcher) -> Self {
        let (id, patch) = (self.entry.id, &self.entry.patch);
        if !self.checked.is_removed {
            self.checked.sanctions = matcher.sanctions(state, id, &self.new);
            // Look for duplicates only if the identity is new or changed. A seating list repeats all names, and would
            // otherwise report every pair twice.
            let is_renamed = self
                .checked
                .changes
                .iter()
                .any(|change| change.field.ends_with("name"));
            if self.checked.is_new || is_renamed || patch.date_of_birth.is_some() {
                self.checked.duplicates = matcher.duplicates(state, id, &self.new);
            }
        }
        self
    }

    /// Formats the findings of [`Self::matched`] as warnings.
    pub(super) fn warnings(&self) -> impl Iterator<Item = String> {
        let duplicates = self.checked.duplicates.iter();
        let duplicates = duplicates.map(|id| format!("same name and date of birth as candidate {id}"));
        let all = self.checked.sanctions.iter().cloned().chain(duplicates);
        all.map(|what| format!("candidate {}: {what}", self.entry.id))
    }
}

impl<'a> Checker<'a> {
    pub(super) fn new(state: &'a State, exam: &Exam, now: Instant) -> Self {
        let offered = state
            .sittings_of(exam)
            .filter_map(|sitting| state.electives(sitting.paper));
        let offered = offered.flat_map(|offered| offered.0.keys().cloned()).collect();
        Self {
            state,
            exam: exam.id(),
            timetable: state.timetable_for(exam.id()),
            offered,
            now,
        }
    }

    /// Checks a row of an imported list. Such a row must not undo an earlier manual correction.
    pub(super) fn check_listed(&self, mut entry: RegistrationEntry) -> Result<Accepted, Fault> {
        let id = entry.number.or_else(|| {
            self.state
                .number_of_application(entry.patch.application.as_deref()?)
        });
        let corrected = id.and_then(|id| {
            self.state
                .corrections(self.exam, id)
                .zip(self.state.registered(self.exam, id))
        });
        let keeps_correction = corrected
            .is_some_and(|(corrections, row)| corrections.protect(&row.registration, &mut entry.patch));
        let mut accepted = self.check(entry, Source::List)?;
        accepted.checked.keeps_correction = keeps_correction;
        Ok(accepted)
    }

    fn seat_holders(&self, id: CandidateId, new: &Registration) -> BTreeSet<(ExamId, CandidateId)> {
        let (state, timetable, key) = (self.state, &self.timetable, (self.exam, id));
        let around_resits = state.seat_holders_around_resits(timetable, key, new, self.now);
        let all = state.seat_holders(timetable, key, new).into_iter();
        all.chain(around_resits).collect()
    }

    /// Returns the entry's candidate number, or `None` for a new person, who gets a number later.
    fn number_of(&self, entry: &RegistrationEntry) -> Result<Option<CandidateId>, Fault> {
        let (number, application) = (entry.number, entry.patch.application.as_deref());
        let application = application.filter(|text| !text.trim().is_empty());
        if number == Some(NOBODY) || (number.is_none() && application.is_none()) {
            return Err((
                "application",
                "give an application number, or a candidate number from 1 on".into(),
            ));
        }
        Ok(number.or_else(|| self.state.number_of_application(application?)))
    }

    /// Checks a change that somebody has entered for one candidate.
    pub(super) fn check_correction(&self, entry: RegistrationEntry) -> Result<Accepted, Fault> {
        self.check(entry, Source::Correction)
    }

    fn check(&self, entry: RegistrationEntry, source: Source) -> Result<Accepted, Fault> {
        let (state, timetable, number) = (self.state, &self.timetable, self.number_of(&entry)?);
        let id = number.unwrap_or(NOBODY);
        let (access_code, patch) = (entry.access_code, self.with_roster(id, entry.patch)?);
        let (key, row) = ((self.exam, id), state.registered(self.exam, id));
        let new = state
            .patched(timetable, key, &patch)
            .map_err(|why| ("", why.to_string()))?;
        let (held, held_code) = (row.map(|row| &row.registration), state.code_hash(id));
        let code_hash = access_code.map(|code| self.code_hash(id, &code)).transpose()?;
        self.check_open(held, &new)?;
        check_formulas(&new)?;
        check_electives(&self.offered, held, &new)?;
        let other_name = self.check_person(id, held, &new, source)?;
        let is_moved = held.is_none_or(|held| new.may_clash_unlike(held));
        let is_removed = row.is_some_and(|row| row.removed.is_some());
        let mut holders = BTreeSet::new();
        if is_moved && !is_removed {
            let fits = match number {
                Some(_) => state.check_time(timetable, key, &new),
                None => state.check_time_naming(timetable, key, &new, "this candidate"),
            };
            fits.map_err(|why| ("", why.to_string()))?;
            holders = self.seat_holders(id, &new);
        }
        let replaces_code = held_code.zip(code_hash).is_some_and(|(old, new)| old != new);
        let concerned = held
            .map(|held| self.concerned(id, held, &new, replaces_code))
            .transpose()?;
        let fingerprint = || {
            state.card_fingerprint(
                timetable,
                (self.exam, id),
                &new,
                code_hash.or(held_code).unwrap_or_default(),
            )
        };
        let changes = held.map_or_default(|held| self.changes(held, &new));
        let checked = EntryChecked {
            number,
            has_code: held_code.is_some(),
            replaces_code,
            is_new: held.is_none(),
            is_removed,
            outdates_card: (replaces_code || !changes.is_empty())
                && state
                    .card(self.exam, id)
                    .is_some_and(|made| made != fingerprint()),
            changes,
            other_name,
            stay: timetable.stay(self.exam, &new).filter(|_| !is_removed),
            seat: new.is_seated().then(|| {
                format!(
                    "{}, {}",
                    district_name(state, new.district),
                    seat_in_words(&new.seat)
                )
            }),
            seat_label: new.is_seated().then(|| new.seat.label.clone()),
            seat_holders: holders
                .into_iter()
                .filter_map(|(exam, id)| Some((state.exam(exam)?.name.clone(), id)))
                .collect(),
            ..EntryChecked::default()
        };
        Ok(Accepted {
            entry: Entry { id, code_hash, patch },
            new,
            checked,
            concerned: concerned.unwrap_or_default(),
        })
    }

    /// For somebody who is only in an earlier version's roster, adds the extra time and needs that `patch` does not
    /// name. It refuses somebody who was removed from that roster, because their access code would work again.
    fn with_roster(&self, id: CandidateId, mut patch: Patch) -> Result<Patch, Fault> {
        let state = self.state;
        let Some(one) = state.entrant(None, id).filter(|_| state.exams_of(id).is_empty()) else {
            return Ok(patch);
        };
        if one.is_removed {
            let why = format!(
                "candidate {id} was removed from the roster; leave the row out, or give them another number"
            );
            return Err(("number", why));
        }
        patch.extra_permille.get_or_insert(one.extra_permille);
        patch.needs.get_or_insert_with(|| state.needs_of(&one));
        Ok(patch)
    }

    fn code_hash(&self, id: CandidateId, code: &str) -> Result<Hash, Fault> {
        let code = normal_access_code(code).ok_or((
            "access_code",
            "this is not an access code (16 letters and digits)".to_owned(),
        ))?;
        let key = self.state.cluster().map_or_default(|cluster| cluster.code_key);
        Ok(access_code_hash(&key, id, &code))
    }

    /// Refuses a new registration, or a change to a person's details, once the exam is closed.
    fn check_open(&self, held: Option<&Registration>, new: &Registration) -> Result<(), Fault> {
        let is_closed = self.state.editions(self.exam).next().is_some();
        if is_closed && held.is_none_or(|held| !exams::sheet::is_same_person(held, new)) {
            let why = "the exam is closed, so its registrations cannot change; add an exception to that exam for another name or category";
            return Err(("", why.into()));
        }
        Ok(())
    }

    fn changes(&self, held: &Registration, new: &Registration) -> Vec<FieldChange> {
        if held == new {
            return Vec::new();
        }
        let [old, new] =
            [held, new].map(|one| one.fields(|district| district_name(self.state, Some(district))));
        let changed = old.into_iter().zip(new).filter(|(old, new)| old != new);
        changed
            .map(|((field, old), (_, new))| FieldChange {
                field: field.into(),
                old,
                new,
            })
            .collect()
    }
}

/// Checks the details of somebody who is to be registered in an exam that may not exist yet. Its papers have the electives
/// `offered`. Returns what is wrong.
pub(crate) fn check_newcomer(
    state: &State,
    (exam, timetable): (ExamId, &Timetable),
    patch: &Patch,
    offered: &Electives,
) -> Result<(), String> {
    let new = state
        .patched(timetable, (exam, NOBODY), patch)
        .map_err(|why| why.to_string())?;
    check_formulas(&new).map_err(|(column, why)| format!("{column}: {why}"))?;
    check_electives(offered, None, &new).map_err(|(_, why)| why)
}

/// Refuses a newly chosen elective that the exam's papers lack. Until the exam has a paper with electives, any name
/// is accepted.
fn check_electives(
    offered: &Electives,
    held: Option<&Registration>,
    new: &Registration,
) -> Result<(), Fault> {
    let is_new = |elective| held.is_none_or(|held| !held.choices.electives.contains(elective));
    match new
        .choices
        .electives
        .difference(offered)
        .find(|elective| is_new(*elective))
    {
        Some(unknown) if !offered.is_empty() => Err((
            "electives",
            format!(
                "the exam's paper has no elective `{unknown}`; it has: {}",
                listed(offered)
            ),
        )),
        Some(_) | None => Ok(()),
    }
}

/// Refuses text that a spreadsheet would evaluate as a formula when lists and results are opened.
fn check_formulas(one: &Registration) -> Result<(), Fault> {
    let texts = [
        ("application", &one.application),
        ("name", &one.name),
        ("roll", &one.roll),
        ("venue", &one.seat.hall.centre),
        ("hall", &one.seat.hall.name),
        ("seat", &one.seat.label),
        ("category", &one.details.category),
        ("gender", &one.details.gender),
        ("mothers_name", &one.details.mothers_name),
    ];
    match texts.into_iter().find(|(_, text)| spreadsheet::is_formula(text)) {
        Some((column, _)) => Err((
            column,
            "a spreadsheet would take this for a formula; take the sign at its beginning out".into(),
        )),
        None => Ok(()),
    }
}

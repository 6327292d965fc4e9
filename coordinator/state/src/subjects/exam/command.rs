//! The commands that change exams, and their entries in the audit log.

use std::collections::BTreeMap;

use exams::{Meaning, Patch, Registration};
use numbered::numbered;
use protocol::{
    exam::ExamId,
    hall::Seat,
    hash::Hash,
    ids::{CandidateId, DistrictId, SittingId},
    limits::ROSTER_PAGE_MAX,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{Draw, Exam, ExamSettings, RegistrationRow, Removed, meaning_key, pages::Touched};
use crate::{
    model::{
        bounds::{
            CENTRE_BYTES_MAX, DRAWS_MAX, EXAM_NAME_BYTES_MAX, MEANINGS_MAX, REASON_BYTES_MAX,
            REGISTRATIONS_MAX, SEATS_PER_COMMAND_MAX, SPARE_PERCENT_MAX, TITLE_BYTES_MAX, count_within,
            optional_text, room, text,
        },
        command::{
            Audit::Audited,
            CommandSpec,
            Retry::{AtMostOnce, Idempotent},
        },
        effects::{Changes, Outcome},
        owner::Owner,
        rejection::Rejection,
        wording::list,
    },
    rules::{Rules, Values},
    state::State,
    storage::row::Number,
};

/// The maximum time by which candidates can be asked to arrive early: half a day.
const REPORT_BEFORE_MINUTES_MAX: usize = 720;

/// The commands that change exams and their registrations. One officer can issue them alone.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ExamCommand {
    /// Creates an exam with this name.
    Create(String, ExamSettings) = 0,
    Update(ExamId, ExamSettings) = 1,
    /// Reserves this many consecutive candidate numbers. Returns [`Outcome::Numbers`].
    ReserveNumbers(u32) = 2,
    /// Adds or changes registrations, either all of them or none. Returns [`Outcome::Candidates`].
    Register(ExamId, Vec<Entry>) = 3,
    /// Takes a candidate out of an exam, for this reason. Their seat becomes free.
    Remove(ExamId, CandidateId, String) = 4,
    /// Undoes a removal, but does not restore the seat.
    Restore(ExamId, CandidateId) = 5,
    /// Stores mappings from words in imported lists to known values.
    SetMeanings(Vec<Meaning>) = 6,
    /// Records a seat draw. Its seats follow in [`Self::Seat`] commands.
    Draw {
        exam: ExamId,
        seed: u64,
        /// The percentage of computers that the draw keeps spare.
        spare_percent: u8,
    } = 7,
    /// Assigns one batch of a draw's seats.
    Seat(ExamId, Vec<DrawnSeat>) = 8,
    /// Records that admit cards were made, each with its [`State::card_fingerprint`].
    NoteCards(ExamId, Vec<(CandidateId, u64)>) = 9,
    /// Like [`Self::Register`] for one candidate who is already in the exam, but also records the values that it
    /// replaces.
    Correct(ExamId, Box<Entry>) = 10,
}

/// One row of an imported list of registrations.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The number on the admit card.
    pub id: CandidateId,
    /// The hash of the candidate's new access code, or `None` to keep the current code.
    pub code_hash: Option<Hash>,
    /// The fields that the row sets.
    pub patch: Patch,
}

/// A seat that a draw assigned to a candidate.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrawnSeat {
    pub id: CandidateId,
    pub sitting: SittingId,
    pub district: DistrictId,
    /// The venue's [`exams::Venue::key`].
    pub venue: u64,
    /// The zero-based index of the hall in its venue.
    pub hall: u16,
    /// The computer's number in the hall, from 1.
    pub seat: u16,
}

impl Rules for ExamCommand {
    fn spec(&self) -> CommandSpec {
        let (name, retry) = match self {
            Self::Create(..) => ("create exam", AtMostOnce),
            Self::Update(..) => ("change exam", Idempotent),
            Self::ReserveNumbers(_) => ("reserve candidate numbers", AtMostOnce),
            Self::Register(..) => ("register candidates", Idempotent),
            Self::Correct(..) => ("correct registration", Idempotent),
            Self::Remove(..) => ("remove registration", Idempotent),
            Self::Restore(..) => ("restore registration", Idempotent),
            Self::SetMeanings(_) => ("set meanings of words", Idempotent),
            Self::Draw { .. } => ("draw seats", AtMostOnce),
            Self::Seat(..) => ("give drawn seats", Idempotent),
            Self::NoteCards(..) => ("make admit cards", Idempotent),
        };
        let level = match self {
            Self::SetMeanings(all) => all.iter().map(|one| one.topic.level()).max(),
            _ => None,
        };
        CommandSpec::new(name, level.unwrap_or(9), retry, Audited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        match self {
            Self::Create(name, settings) => {
                check_name(state, name)?;
                check_settings(settings)
            }
            Self::Update(exam, settings) => state.known_exam(*exam).and_then(|_| check_settings(settings)),
            Self::ReserveNumbers(count) => {
                count_within("numbers at once", *count as usize, REGISTRATIONS_MAX)
            }
            // Checking these three commands already computes their result, so `apply` both checks and applies them. It
            // writes nothing until the checks have passed.
            Self::Register(..) | Self::Correct(..) | Self::Seat(..) => Ok(()),
            Self::Remove(exam, id, reason) => {
                row(state, *exam, *id).and_then(|_| text("the reason", reason, REASON_BYTES_MAX))
            }
            Self::Restore(exam, id) => state.check_time(
                &state.timetable_for(*exam),
                (*exam, *id),
                &row(state, *exam, *id)?.registration,
            ),
            Self::SetMeanings(meanings) => {
                count_within("meanings at once", meanings.len(), ROSTER_PAGE_MAX)?;
                count_within(
                    "meanings",
                    state.subjects.exams.meanings.len() + meanings.len(),
                    MEANINGS_MAX,
                )?;
                meanings.iter().try_for_each(|one| {
                    optional_text("an exam's name", &one.exam, EXAM_NAME_BYTES_MAX)?;
                    optional_text("a word of a list", &one.value, TITLE_BYTES_MAX)?;
                    optional_text("its meaning", &one.means, CENTRE_BYTES_MAX)
                })
            }
            Self::Draw {
                exam, spare_percent, ..
            } => {
                state.known_exam(*exam)?;
                count_within(
                    "spare computers in a hundred",
                    (*spare_percent).into(),
                    SPARE_PERCENT_MAX.into(),
                )?;
                room("draws of an exam", state.draws(*exam).count(), DRAWS_MAX)
            }
            Self::NoteCards(exam, cards) => {
                state.known_exam(*exam)?;
                count_within("cards in one command", cards.len(), SEATS_PER_COMMAND_MAX)
            }
        }
    }

    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let mut touched = Touched::default();
        match self {
            Self::Create(name, settings) => {
                state.begin_recording_lots(ExamId::of(name), at, changes);
                create(state, name, settings, changes);
                state.registry.index_active_exam(ExamId::of(name));
            }
            Self::Update(id, settings) => {
                let revision = state.registry.bump(changes);
                let exam = Exam {
                    settings: settings.clone(),
                    revision,
                    ..state.known_exam(*id)?.clone()
                };
                state.subjects.exams.all.put(changes, *id, exam);
            }
            Self::ReserveNumbers(count) => {
                let first = state.free_numbers(*count)?;
                let next = &mut state.subjects.exams.next_number;
                next.put(changes, (), CandidateId(first.0 + count));
                return Ok(Outcome::Numbers(first));
            }
            Self::Register(exam, entries) => return state.register(*exam, entries, at, changes),
            Self::Correct(exam, entry) => return correct(state, *exam, entry, at, changes),
            Self::Remove(exam, id, reason) => {
                let held = row(state, *exam, *id)?.clone();
                let removed = held.removed.unwrap_or_else(|| {
                    Box::new(Removed {
                        at,
                        by: by.into(),
                        reason: reason.clone(),
                    })
                });
                let one = Registration {
                    seat: Seat::default(),
                    ..held.registration
                };
                state.put_registration((*exam, *id), one, Some(removed), (&mut touched, changes));
            }
            Self::Restore(exam, id) => {
                let one = row(state, *exam, *id)?.registration.clone();
                state.put_registration((*exam, *id), one, None, (&mut touched, changes));
            }
            Self::SetMeanings(meanings) => {
                for one in meanings {
                    let key = meaning_key(one.topic, &one.exam, &one.value);
                    state.subjects.exams.meanings.put(changes, key, one.clone());
                }
            }
            Self::Draw {
                exam,
                seed,
                spare_percent,
            } => {
                let number = Number(state.draws(*exam).count() as u64 + 1);
                let draw = Draw {
                    seed: *seed,
                    spare_percent: *spare_percent,
                    at,
                    by: by.into(),
                };
                state.subjects.exams.draws.put(changes, (*exam, number), draw);
            }
            Self::Seat(exam, seats) => seat(state, *exam, seats, at, (&mut touched, changes))?,
            Self::NoteCards(exam, cards) => state.note_cards(*exam, cards, changes),
        }
        state.send_entrants(touched, changes);
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        let of = |exam: &ExamId, what: String| format!("exam {}: {what}", state.exam_name(*exam));
        match self {
            Self::Create(name, settings) => format!("exam {name}: {}", settings.title),
            Self::Update(exam, settings) => of(exam, settings.title.clone()),
            Self::ReserveNumbers(count) => format!("{count} numbers"),
            Self::Register(exam, entries) => of(exam, candidates(entries.iter().map(|entry| entry.id))),
            Self::Correct(exam, entry) => of(exam, candidates([entry.id].into_iter())),
            Self::Remove(exam, id, _) | Self::Restore(exam, id) => of(exam, candidates([*id].into_iter())),
            Self::SetMeanings(meanings) => list(meanings.iter().map(|one| {
                let within = if one.exam.is_empty() {
                    String::new()
                } else {
                    format!(" in {}", one.exam)
                };
                format!("`{}`{within}: `{}`", one.value, one.means)
            })),
            Self::Draw {
                exam,
                seed,
                spare_percent,
            } => of(exam, format!("seed {seed}, {spare_percent} % spare")),
            Self::Seat(exam, seats) => of(exam, candidates(seats.iter().map(|seat| seat.id))),
            Self::NoteCards(exam, cards) => of(exam, candidates(cards.iter().map(|(id, _)| *id))),
        }
    }

    fn reason(&self) -> Option<&str> {
        let Self::Remove(_, _, reason) = self else {
            return None;
        };
        Some(reason)
    }

    fn values(&self, state: &State) -> Values {
        let registration = |exam, id| state.registration_values(exam, id);
        match self {
            Self::Update(exam, _) => {
                let fields = |exam: &Exam| {
                    let ExamSettings {
                        title,
                        board,
                        report_before_minutes,
                    } = exam.settings.clone();
                    let fields = [
                        ("title", title),
                        ("board", board),
                        ("minutes to report before", report_before_minutes.to_string()),
                    ];
                    (format!("exam {}", exam.name).into(), fields.into())
                };
                state.exam(*exam).map(fields).into_iter().collect()
            }
            Self::Register(exam, entries) => entries
                .iter()
                .filter_map(|entry| registration(*exam, entry.id))
                .collect(),
            Self::Correct(exam, entry) => registration(*exam, entry.id).into_iter().collect(),
            Self::Remove(exam, id, _) => registration(*exam, *id).into_iter().collect(),
            Self::Create(..)
            | Self::ReserveNumbers(_)
            | Self::Restore(..)
            | Self::SetMeanings(_)
            | Self::Draw { .. }
            | Self::Seat(..)
            | Self::NoteCards(..) => Values::new(),
        }
    }
}

impl State {
    /// Returns a registration's fields as one entry of [`Values`], for the audit log.
    pub(crate) fn registration_values(
        &self,
        exam: ExamId,
        id: CandidateId,
    ) -> Option<(Owner, BTreeMap<&'static str, String>)> {
        let one = &self.registered(exam, id)?.registration;
        let fields = one.fields(|district| self.registry.district_names([&district]));
        // A prefix of the hash is enough to show that the code was replaced.
        let code = self.code_hash(id)?.to_string().chars().take(8).collect();
        let fields = fields.into_iter().chain([("hash of the access code", code)]);
        Some((id.into(), fields.collect()))
    }
}

fn correct(
    state: &mut State,
    exam: ExamId,
    entry: &Entry,
    at: Instant,
    changes: &mut Changes,
) -> Result<Outcome, Rejection> {
    let before = row(state, exam, entry.id)?.registration.clone();
    let outcome = state.register(exam, std::slice::from_ref(entry), at, changes)?;
    let mut corrections = state.corrections(exam, entry.id).cloned().unwrap_or_default();
    corrections.note(&before, &row(state, exam, entry.id)?.registration);
    state
        .subjects
        .exams
        .corrections
        .put(changes, (exam, entry.id), corrections);
    Ok(outcome)
}

fn seat(
    state: &mut State,
    exam: ExamId,
    seats: &[DrawnSeat],
    at: Instant,
    (touched, changes): (&mut Touched, &mut Changes),
) -> Result<(), Rejection> {
    let seated = state.check_drawn(exam, seats, at)?;
    state.record_lots(exam, &seated, changes);
    for (id, one) in seated {
        state.put_registration((exam, id), one, None, (touched, changes));
    }
    Ok(())
}

fn create(state: &mut State, name: &str, settings: &ExamSettings, changes: &mut Changes) {
    let (revision, all) = (state.registry.bump(changes), &mut state.subjects.exams.all);
    let exam = Exam {
        name: name.to_owned(),
        settings: settings.clone(),
        serial: all.len() as u32 + 1,
        cards: 0,
        revision,
    };
    all.put(changes, exam.id(), exam);
}

/// Describes candidates for the audit log, such as `candidate 7` or `500 candidates from 100001 to 100500`.
fn candidates(ids: impl ExactSizeIterator<Item = CandidateId> + Clone) -> String {
    let (count, [first, last]) = (
        ids.len(),
        [ids.clone().min(), ids.max()].map(Option::unwrap_or_default),
    );
    if count == 1 {
        format!("candidate {first}")
    } else {
        format!("{count} candidates from {first} to {last}")
    }
}

fn row(state: &State, exam: ExamId, id: CandidateId) -> Result<&RegistrationRow, Rejection> {
    let name = &state.known_exam(exam)?.name;
    state
        .registered(exam, id)
        .ok_or_else(|| Rejection::NotFound(format!("exam {name} has no candidate {id}")))
}

fn check_name(state: &State, name: &str) -> Result<(), Rejection> {
    let is_plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
    let is_valid = name.len() <= EXAM_NAME_BYTES_MAX
        && name.bytes().next().is_some_and(is_plain)
        && name.bytes().all(|byte| is_plain(byte) || b"-_.".contains(&byte));
    if !is_valid {
        return Err(Rejection::Invalid(format!(
            "an exam's short name has 1 to {EXAM_NAME_BYTES_MAX} letters a to z, digits, `-`, `_` or `.`, and begins with a letter or digit, as in tet-1"
        )));
    }
    if state.exam(ExamId::of(name)).is_some() {
        return Err(Rejection::NotPossible(format!(
            "there is an exam {name} already; give the new one another short name"
        )));
    }
    room(
        "exams",
        state.subjects.exams.all.len(),
        state.registry.capacity().exams,
    )
}

fn check_settings(settings: &ExamSettings) -> Result<(), Rejection> {
    text("the exam's title", &settings.title, TITLE_BYTES_MAX)?;
    text("the board's name", &settings.board, TITLE_BYTES_MAX)?;
    count_within(
        "minutes to report before",
        settings.report_before_minutes.into(),
        REPORT_BEFORE_MINUTES_MAX,
    )
}

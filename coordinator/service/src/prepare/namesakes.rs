//! Matches people across exams and applications, to find who is debarred, disqualified in another exam, or registered
//! twice in one exam. The results are only ever warnings.
//!
//! Known gap: an innocent namesake of a debarred person cannot be marked as checked, so the warning about them stays.

pub(crate) mod other_exams;
mod sanctions;

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, PoisonError},
};

use exams::{Likeness, PersonKey, Registration};
use ops_api::prepare::namesakes::{PeopleToCheck, SanctionMatch};
use protocol::{
    exam::ExamId,
    ids::{CandidateId, Revision},
    time::Instant,
    wording::first_few,
    zone::Zone,
};
use state::State;

use self::sanctions::Sanctions;
use crate::{Service, ServiceError, blocking, query::CANDIDATES_AT_ONCE};

/// The maximum number of duplicates that are named for one applicant. The exam's page shows the whole group.
const DUPLICATES_MAX: usize = 3;

/// The version of a cached [`PeopleToCheck`]: the feed's revision, the version of the sanctions, and the day against
/// which debarments are checked.
type Version = (Revision, usize, String);

/// Caches the index of sanctions and each exam's [`PeopleToCheck`]. Otherwise every chunk of an import and every
/// refresh of an exam's page would recompute them.
#[derive(Default)]
pub(crate) struct PeopleCaches {
    sanctions: Mutex<Arc<Sanctions>>,
    exams: Mutex<BTreeMap<ExamId, (Version, PeopleToCheck)>>,
}

/// Matches one exam's applicants against the sanctions and against its registered candidates.
pub(crate) struct Matcher {
    exam: ExamId,
    /// The day against which debarments are checked: the exam's first day, or today if that is earlier. This way, a
    /// debarment that ends between the sitting and the exam's closing still counts.
    day: String,
    sanctions: Arc<Sanctions>,
}

/// Returns the date at `at`, written like `2032-01-01`.
pub(crate) fn day_of(zone: &Zone, at: Instant) -> String {
    zone.format(at, "%Y-%m-%d")
}

impl Matcher {
    pub(crate) fn new(service: &Service, state: &State, exam: ExamId) -> Self {
        let (now, span) = (service.now(), state.timetable_for(exam).span(exam));
        let mut held = service
            .people_caches
            .sanctions
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        if held.version != state.sanctions_version() {
            *held = Arc::new(Sanctions::of(state));
        }
        Self {
            exam,
            day: day_of(state.zone(), span.map_or(now, |span| span.from.min(now))),
            sanctions: held.clone(),
        }
    }

    /// Describes each debarment, and each disqualification in another exam, that this applicant matches. An examiner
    /// learns of none, because she could otherwise try any name.
    pub(crate) fn sanctions(&self, state: &State, id: CandidateId, one: &Registration) -> Vec<String> {
        if state.is_examiners_exam(Some(self.exam)) {
            return Vec::new();
        }
        let mut found = self.sanctions.debarments(state, &self.day, id, one);
        found.extend(self.sanctions.disqualifications(state, self.exam, id, one));
        found
    }

    /// Returns the exam's other candidates who seem to be the same person.
    pub(crate) fn duplicates(&self, state: &State, id: CandidateId, one: &Registration) -> Vec<CandidateId> {
        let Some((key, own)) = PersonKey::of(one).zip(Likeness::of(one)) else {
            return Vec::new();
        };
        let is_same = |other| {
            self.active(state, other)
                .and_then(Likeness::of)
                .is_some_and(|theirs| own.matches(theirs))
        };
        let probable = state.namesakes().probable(self.exam, key);
        probable
            .filter(|other| *other != id && is_same(*other))
            .take(DUPLICATES_MAX)
            .collect()
    }

    /// Returns a candidate's registration, unless they were already removed or disqualified.
    fn active<'a>(&self, state: &'a State, id: CandidateId) -> Option<&'a Registration> {
        let row = state.registered(self.exam, id)?;
        (row.removed.is_none() && !self.sanctions.is_disqualified(self.exam, id)).then_some(&row.registration)
    }

    /// Finds the exam's sanctioned and duplicate candidates. It examines only those who may match a sanction, and those
    /// whose name and date of birth hash to the same [`PersonKey`].
    fn survey(&self, service: &Service) -> PeopleToCheck {
        let mut suspects = self.sanctions.suspects(service, self.exam);
        suspects.extend(
            service
                .centre
                .read(|state| state.namesakes().colliding(self.exam)),
        );
        let (mut matches, mut likenesses) = (BTreeMap::<_, Vec<_>>::new(), Vec::new());
        read_each(service, suspects, |state, id| {
            if let Some(one) = self.active(state, id) {
                likenesses.extend(Likeness::of(one).zip(Some(id)));
                for what in self.sanctions(state, id, one) {
                    matches.entry(what).or_default().push(id);
                }
            }
        });
        let sanctioned = matches
            .into_iter()
            .map(|(what, candidates)| SanctionMatch { candidates, what });
        PeopleToCheck {
            sanctioned: sanctioned.collect(),
            applied_twice: Likeness::groups(likenesses),
        }
    }
}

/// Finds the candidates of an exam whose identity an officer should check.
pub(crate) async fn to_check(service: &Service, exam: ExamId) -> Result<PeopleToCheck, ServiceError> {
    let service = service.clone();
    blocking::run(move || cached_survey(&service, exam)).await
}

/// Formats the findings of [`to_check`] as warnings for a publication's preview. Blocks the thread.
pub(crate) fn publication_warnings(service: &Service, exam: ExamId) -> Vec<String> {
    let found = cached_survey(service, exam);
    let line = |ids: &[CandidateId], what: &str| {
        let noun = if ids.len() == 1 { "candidate" } else { "candidates" };
        format!(
            "{noun} {}: {what}; no order disqualifies them in this exam",
            first_few(ids, ids.len())
        )
    };
    let mut lines: Vec<_> = found
        .sanctioned
        .iter()
        .map(|one| line(&one.candidates, &one.what))
        .collect();
    if !found.applied_twice.is_empty() {
        let groups = found
            .applied_twice
            .iter()
            .map(|ids| format!("({})", first_few(ids, 5)));
        lines.push(format!(
            "these candidates seem to have applied twice, as the exam's page shows: {}",
            first_few(groups, 20)
        ));
    }
    lines
}

fn cached_survey(service: &Service, exam: ExamId) -> PeopleToCheck {
    let mut cache = service
        .people_caches
        .exams
        .lock()
        .unwrap_or_else(PoisonError::into_inner);
    let (matcher, revision) = service
        .centre
        .read(|state| (Matcher::new(service, state, exam), state.revision()));
    let version = (revision, matcher.sanctions.version, matcher.day.clone());
    cache.retain(|id, (held, _)| held.0 == revision && (*id != exam || *held == version));
    cache
        .entry(exam)
        .or_insert_with(|| (version, matcher.survey(service)))
        .1
        .clone()
}

/// Calls `visit` for each item under the state's lock, which it releases between chunks so that applying Raft entries
/// is never delayed for long. Blocks the thread.
pub(crate) fn read_each<T>(
    service: &Service,
    items: impl IntoIterator<Item = T>,
    mut visit: impl FnMut(&State, T),
) {
    let mut rest = items.into_iter().peekable();
    while rest.peek().is_some() {
        service.centre.read(|state| {
            rest.by_ref()
                .take(CANDIDATES_AT_ONCE)
                .for_each(|item| visit(state, item));
        });
    }
}

fn key_of(state: &State, exam: ExamId, id: CandidateId) -> Option<PersonKey> {
    PersonKey::of(&state.registered(exam, id)?.registration)
}

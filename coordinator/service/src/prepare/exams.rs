//! Creates and lists exams, and works out which step each has reached.
//!
//! The submodules cover their registrations, problems with those, the draw of seats, the exported lists, and the
//! requirement of locked computers.

mod allotment;
pub(super) mod checker;
pub(super) mod class_list;
pub(crate) mod correction;
pub(crate) mod listed_people;
mod lists;
mod lock;
mod matching;
mod meanings;
mod possible;
mod problems;
mod registrations;
pub(crate) mod slips;
mod test_list;

use exams::Registration;
use ops_api::{
    NamedCandidates, Permission,
    prepare::{
        exams::{CreateExam, ExamAction, ExamDetail, ExamRow, ExamStep, GetExam, ListExams, UpdateExam},
        registrations::{RegistrationRow, Removal},
    },
};
use protocol::{
    exam::ExamId,
    ids::{CandidateId, DistrictId},
    sitting::Sitting,
    time::Instant,
};
use state::{
    Command, State, SubjectCommand,
    exam::{self, Exam, ExamCommand, ExamSettings},
};

pub(super) use self::possible::is_untouched;
use crate::{
    Caller, Handler, Service, ServiceError, blocking,
    caller::Scope,
    lookup,
    publish::results::revision,
    query::{self, CANDIDATES_AT_ONCE},
};

const REPORT_BEFORE_MINUTES: u16 = 60;

impl Handler for ListExams {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (scope, now) = (caller.scope(Permission::Overview), service.now());
        let outdated = revision::all_due(&service).await;
        Ok(service.centre.read(|state| {
            let listed = query::Listed::new(state, &caller);
            let recent = query::Recent::new(state, listed, now);
            let exams =
                state.exams_where(|exam| listed.shows_exam(exam) && (!self.recent || recent.has_exam(exam)));
            let mut seen = std::collections::BTreeMap::<_, Vec<_>>::new();
            for row in query::sittings(
                state,
                exams.iter().flat_map(|exam| state.sittings_of(exam)),
                |district| scope.sees(district),
            ) {
                seen.entry(row.exam.clone().unwrap_or_default())
                    .or_default()
                    .push(row);
            }
            exams
                .into_iter()
                .map(|exam| ExamRow {
                    sittings: seen.remove(&exam.name).unwrap_or_default(),
                    needs_revision: outdated.contains_key(&exam.id()),
                    ..counts(state, exam, now)
                })
                .collect()
        }))
    }
}

impl Handler for CreateExam {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (new, name) = (&self.body, self.body.name.trim().to_ascii_lowercase());
        let usual_board = service.centre.read(State::default_board_name);
        let settings = ExamSettings {
            title: new.title.trim().to_owned(),
            board: new
                .board
                .as_ref()
                .map_or(usual_board, |board| board.trim().to_owned()),
            report_before_minutes: new.report_before_minutes.unwrap_or(REPORT_BEFORE_MINUTES),
        };
        service
            .propose(&caller, command(ExamCommand::Create(name.clone(), settings)))
            .await?;
        service
            .wait_until_applied(|state| Some(row(state, state.exam_named(&name).ok()?, service.now())))
            .await
    }
}

impl Handler for UpdateExam {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (exam, change) = (lookup::exam(&service, &self.exam)?, self.body);
        let (id, held) = (exam.id(), exam.settings);
        let has_settings =
            change.title.is_some() || change.board.is_some() || change.report_before_minutes.is_some();
        let settings = ExamSettings {
            title: change.title.map_or(held.title, |title| title.trim().to_owned()),
            board: change.board.map_or(held.board, |board| board.trim().to_owned()),
            report_before_minutes: change.report_before_minutes.unwrap_or(held.report_before_minutes),
        };
        if has_settings {
            service
                .propose(&caller, command(ExamCommand::Update(id, settings.clone())))
                .await?;
        }
        if let Some(is_required) = change.needs_lock {
            lock::require(&service, &caller, id, is_required).await?;
        }
        let exam = service
            .wait_until_applied(|state| state.exam(id).filter(|exam| exam.settings == settings).cloned());
        detail(&service, exam.await?).await
    }
}

impl Handler for GetExam {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        detail(&service, lookup::exam(&service, &self.exam)?).await
    }
}

async fn detail(service: &Service, exam: Exam) -> Result<ExamDetail, ServiceError> {
    let walked = service.caches.exams.get(
        exam.id(),
        service.feed_version(),
        problems::survey(service, &exam),
    );
    let mut detail = ExamDetail::clone(&*walked.await?);
    detail.exam = service.centre.read(|state| row(state, &exam, service.now()));
    if detail.exam.published.is_some_and(exams::Stage::is_final) {
        let (worker, id) = (service.clone(), exam.id());
        detail.exam.needs_revision = blocking::run(move || revision::is_due(&worker, id)).await?;
    }
    detail.people = crate::prepare::namesakes::to_check(service, exam.id()).await?;
    detail.scale = service
        .centre
        .read(|state| crate::publish::scale::view(state, exam.id()));
    if detail.exam.step >= ExamStep::Over {
        detail.problems.clear();
    }
    if detail.exam.step >= ExamStep::Running || !detail.exam.can(ExamAction::Import) {
        detail.unmatched.clear();
    }
    possible::refine(service, &mut detail).await;
    if detail.exam.can(ExamAction::Draw) {
        detail.draw_with = service
            .centre
            .read(|state| allotment::also_waiting(state, exam.id(), service.now()));
    }
    Ok(detail)
}

fn resitting(state: &State, exam: ExamId) -> std::collections::BTreeSet<CandidateId> {
    let own = state.sittings_in(Some(exam));
    own.filter_map(|sitting| state.replacement(sitting.id)?.candidates())
        .flatten()
        .copied()
        .collect()
}

pub(crate) fn command(command: ExamCommand) -> Command {
    Command::Subject(SubjectCommand::Exam(command))
}

fn row(state: &State, exam: &Exam, now: Instant) -> ExamRow {
    let sittings = query::sittings(state, state.sittings_of(exam), |_| true);
    ExamRow {
        sittings,
        ..counts(state, exam, now)
    }
}

/// Builds an exam's row without its list of sittings. It loads no registration.
pub(super) fn counts(state: &State, exam: &Exam, now: Instant) -> ExamRow {
    let offered = state
        .sittings_of(exam)
        .filter_map(|sitting| state.electives(sitting.paper));
    let mut row = ExamRow {
        name: exam.name.clone(),
        title: exam.settings.title.clone(),
        board: exam.settings.board.clone(),
        report_before_minutes: exam.settings.report_before_minutes,
        needs_lock: state.needs_lock(exam.id()),
        registered: state.registration_count(exam.id()),
        seated: state.seated_count(exam.id()),
        cards: exam.cards.into(),
        slips_since: state.slips_since(exam.id()).map(|since| since.0),
        is_hidden: state.is_hidden(exam.id()),
        unsupervised: state.is_unsupervised(exam.id()),
        electives: offered.flat_map(|offered| offered.0.keys().cloned()).collect(),
        ..ExamRow::default()
    };
    let all = state
        .sittings_of(exam)
        .flat_map(|sitting| state.all_terms(sitting));
    // Ignore closed sittings, so that `row.step` describes a closed exam's resit.
    let held: Vec<_> = all
        .filter(|terms| terms.takes_place() && !state.is_closed(terms.planned.id))
        .collect();
    let is_sealed = |paper| !state.is_released(paper) && state.schedule(paper).is_none();
    // A sitting that has opened while its paper is still sealed has not really begun.
    let has_begun = held
        .iter()
        .any(|terms| terms.opens() <= now && !is_sealed(terms.planned.paper));
    let mut unclosed = state
        .unclosed_sittings(exam.id())
        .flat_map(|one| state.all_terms(one));
    let has_ended_early = held.iter().all(|terms| terms.ends() <= now)
        && unclosed.any(|terms| state.ended_early(&terms).is_some());
    let last = state.editions(exam.id()).next_back();
    let needs_cards = last.is_none() && !row.has_slips();
    row.step = match () {
        () if last.is_some_and(|row| row.signature().is_none()) => ExamStep::Closing,
        () if last.is_some() && state.unclosed_sittings(exam.id()).next().is_none() => ExamStep::Closed,
        () if (has_begun || last.is_some()) && held.iter().all(|terms| terms.ends() <= now) => ExamStep::Over,
        () if has_ended_early => ExamStep::Over,
        () if row.registered == 0 => ExamStep::Import,
        () if has_begun => ExamStep::Running,
        () if held.iter().all(|terms| terms.ends() <= now) => ExamStep::Plan,
        () if needs_cards && row.seated < row.registered => ExamStep::Allot,
        () if needs_cards && row.cards < row.registered => ExamStep::Cards,
        () if held.iter().any(|terms| is_sealed(terms.planned.paper)) => ExamStep::Release,
        () => ExamStep::Ready,
    };
    possible::fill(&mut row, state, &held, now);
    row
}

/// Calls `visit` for each of `ids` that is registered and not removed. It reads in chunks, so that the state's lock
/// never delays applying Raft entries for long. Blocks the thread.
fn walk(
    service: &Service,
    exam: ExamId,
    ids: &[CandidateId],
    mut visit: impl FnMut(&State, CandidateId, &Registration),
) {
    for ids in ids.chunks(CANDIDATES_AT_ONCE) {
        service.centre.read(|state| {
            for &id in ids {
                if let Some(row) = state.registered(exam, id).filter(|row| row.removed.is_none()) {
                    visit(state, id, &row.registration);
                }
            }
        });
    }
}

/// Returns the district's name, or an empty string for a candidate who has no district yet.
pub(crate) fn district_name(state: &State, district: Option<DistrictId>) -> String {
    district
        .filter(|id| id.0 != 0)
        .map_or_default(|id| query::district_name(state, id))
}

/// Returns the candidate's exams that are not over, or else their newest exam. Fails if they have none.
pub(crate) fn current_exams(
    state: &State,
    id: CandidateId,
    now: Instant,
) -> Result<Vec<ExamId>, ServiceError> {
    let all = state.exams_of(id);
    let timetable = state.timetable_of(all.iter().flat_map(|exam| state.sittings_in(Some(*exam))));
    let Some(newest) = all.last() else {
        return Err(match state.entrants(id).next() {
            Some(_) => ServiceError::conflict(format!(
                "candidate {id} is only in the roster of an earlier version, which cannot be changed; register them for an exam"
            )),
            None => state::Rejection::UnknownCandidate(id).into(),
        });
    };
    let mut current = all.to_vec();
    current.retain(|exam| timetable.span(*exam).is_none_or(|span| now < span.until));
    if current.is_empty() {
        current.push(*newest);
    }
    Ok(current)
}

pub(crate) async fn with_cards(
    service: &Service,
    sitting: &Sitting,
) -> Result<NamedCandidates, ServiceError> {
    let Some(exam) = sitting.exam() else {
        return Ok(NamedCandidates::default());
    };
    let (service, ids) = (
        service.clone(),
        service.centre.read(|state| state.rostered(sitting)),
    );
    blocking::run(move || {
        let mut found = Vec::new();
        walk(&service, exam, &ids, |state, id, _| {
            found.extend(state.card(exam, id).map(|_| id));
        });
        found.into()
    })
    .await
}

pub(crate) fn removal(row: &exam::RegistrationRow) -> Option<Removal> {
    let removed = row.removed.as_ref()?;
    Some(Removal {
        at: removed.at.0,
        by: removed.by.clone(),
        reason: removed.reason.clone(),
    })
}

/// Returns the candidate's registrations in the districts of `scope`. Category and similar details are included only
/// for callers who see all districts.
pub(crate) fn registrations_of(state: &State, id: CandidateId, scope: &Scope) -> Vec<RegistrationRow> {
    // Building the timetable of all years is slow, and only an admit card needs it.
    let timetable = std::cell::LazyCell::new(|| state.timetable());
    let row = |exam: &ExamId| {
        let (held, exam) = (state.registered(*exam, id)?, state.exam(*exam)?);
        let one = &held.registration;
        scope
            .sees(one.district.unwrap_or_default())
            .then(|| RegistrationRow {
                exam: exam.name.clone(),
                title: exam.settings.title.clone(),
                application: one.application.clone(),
                name: one.name.clone(),
                roll: one.roll.clone(),
                preferences: one
                    .preferences
                    .iter()
                    .map(|id| query::district_name(state, *id))
                    .collect(),
                district: district_name(state, one.district),
                sitting: state.sitting_of(exam.id(), one),
                venue: one.seat.hall.centre.clone(),
                hall: one.seat.hall.name.clone(),
                seat: one.seat.label.clone(),
                medium: one.choices.medium.clone(),
                electives: one.choices.electives.clone(),
                extra_permille: one.extra_permille,
                needs: one.needs.clone(),
                details: scope.is_whole_state().then(|| one.details.clone()),
                card_is_right: state
                    .card(exam.id(), id)
                    .and_then(|_| state.is_card_right(&timetable, exam.id(), id)),
                removed: removal(held),
            })
    };
    state.exams_of(id).iter().filter_map(row).collect()
}

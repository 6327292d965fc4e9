//! Describes a candidate's exams, from their merged attempts. Nothing here reads an answer key, so it may be shown
//! while people sit.

use std::collections::BTreeSet;

use ops_api::prepare::candidates::{CandidateExam, ExamEvent, ExamEventKind, ExamStatus};
use protocol::{
    choices,
    hall::{DoorCase, FullEntry, Progress, TimeParts},
    ids::{AttemptKey, CandidateId, GrantId, SittingId},
    merge::{LatePolicy, MergedAttempt},
    sitting::Sitting,
    time::Instant,
};
use state::{State, Terms};

use crate::lookup::is_tests_person;
use crate::query::{halls, shortfalls};

/// How long after a sitting closes an attempt is still offered for reopening. After that the candidates have left the
/// hall, and only a resit can help them.
const REOPEN_WITHIN_MS: i64 = 12 * 3_600_000;

pub(super) fn of(
    state: &State,
    id: CandidateId,
    only: Option<SittingId>,
    now: Instant,
) -> Vec<CandidateExam> {
    let mut sittings = sittings(state, id);
    sittings.retain(|sitting| only.is_none_or(|only| only == sitting.id));
    sittings
        .into_iter()
        .map(|sitting| exam(state, id, sitting, now))
        .collect()
}

pub(super) fn latest_opened(state: &State, id: CandidateId, now: Instant) -> Option<SittingId> {
    Some(
        sittings(state, id)
            .into_iter()
            .rfind(|sitting| terms(state, id, sitting).opens() <= now)?
            .id,
    )
}

/// Returns the sittings that are or were assigned to the candidate, and those that they began, or may have begun,
/// before they were removed or moved.
fn sittings(state: &State, id: CandidateId) -> Vec<&Sitting> {
    let begun: Vec<SittingId> = state.begun(id).map(|(sitting, _)| sitting.id).collect();
    let may_have_begun = |sitting: &Sitting| {
        let is_evicted = state.attempts_of(sitting.id).is_none();
        let removed = state.entrant(sitting.exam(), id).filter(|one| one.is_removed);
        is_evicted && removed.is_some_and(|one| terms(state, id, sitting).includes(id, one.group))
    };
    let is_meant = |sitting: &Sitting| {
        let terms = terms(state, id, sitting);
        // An offline district may have sat the paper that was replaced. Only the attempts can show that, so keep the
        // sitting if its attempts are not in memory.
        let is_possible = terms.is_selected() || state.attempts_of(sitting.id).is_none();
        let selected = state.selected(sitting, terms.site).planned;
        is_possible
            && state.begun_on_any_paper(terms.original, id).is_none()
            && state.rostered_person(selected, id).is_some()
    };
    let is_theirs =
        |sitting: &&Sitting| begun.contains(&sitting.id) || is_meant(sitting) || may_have_begun(sitting);
    // Tests are many, and their people are in no roster.
    let mut sittings: Vec<&Sitting> = if is_tests_person(state, id) {
        let all = state
            .exams_of(id)
            .iter()
            .flat_map(|exam| state.sittings_in(Some(*exam)));
        all.filter(is_theirs).collect()
    } else {
        state.sittings().filter(is_theirs).collect()
    };
    sittings.sort_by_key(|sitting| terms(state, id, sitting).opens());
    sittings
}

fn terms<'a>(state: &'a State, id: CandidateId, sitting: &'a Sitting) -> Terms<'a> {
    state.terms_for(
        sitting,
        id,
        state
            .person(sitting.id, id)
            .map_or_default(|person| person.district),
    )
}

fn exam(state: &State, id: CandidateId, sitting: &Sitting, now: Instant) -> CandidateExam {
    let attempts = state.attempts_of(sitting.id);
    let attempt = attempts.and_then(|attempts| attempts.get(id)).unwrap_or_default();
    let terms = terms(state, id, sitting);
    let added = attempt
        .extensions
        .iter()
        .filter(|(grant, _)| **grant != GrantId::LATE_START);
    let status = attempts.map_or(ExamStatus::Archived, |_| {
        status(state, (&terms, id), &attempt, now)
    });
    let [in_time, with_late] =
        [LatePolicy::InTimeOnly, LatePolicy::CountLate].map(|policy| attempt.counting(policy));
    let late = attempt
        .items
        .keys()
        .filter(|item| in_time.response(**item) != with_late.response(**item));
    let devices: BTreeSet<_> = attempt.epochs.iter().map(|epoch| epoch.device).collect();
    // Sorting as text puts timed notes in time order, because they begin with their time.
    let notes: BTreeSet<String> = attempt
        .incidents
        .iter()
        .filter(|(id, note)| **id != choices::NOTE_ID && !FullEntry::owns(**id, note))
        .map(|(_, note)| note.clone())
        .collect();
    CandidateExam {
        sitting: sitting.id,
        exam: sitting.exam_name().map(str::to_owned),
        title: sitting.title.clone(),
        opens: terms.opens().0,
        closes: terms.closes().0,
        name: state
            .person(sitting.id, id)
            .map_or("", |person| person.name)
            .to_owned(),
        status,
        can_reopen: status == ExamStatus::HandedIn
            && sitting.exam().is_some()
            && !state.is_closed(sitting.id)
            && now.since_ms(terms.closes()) < REOPEN_WITHIN_MS,
        deadline: attempt.deadline().map(|deadline| deadline.0),
        more_time_ms: added.map(|(_, ms)| u64::from(*ms)).sum(),
        late: late.count() as u32,
        answered: in_time.responses().count() as u32,
        devices: devices.len() as u32,
        events: events(&attempt),
        notes: notes.into_iter().collect(),
        electives: choices::fixed(&attempt),
        hall_entries: halls::entries(state, sitting.id, id),
        time: (attempt.started.is_some() || status == ExamStatus::NotBegun).then(|| {
            let extra_permille = state
                .entrant(sitting.exam(), id)
                .map_or(0, |one| one.extra_permille);
            let amended = terms.amendment.apply(sitting);
            TimeParts::of(&amended, terms.amendment.time, extra_permille, Some(&attempt))
        }),
        door: door(state, terms.original, id, status).map(halls::door),
        corrected: halls::Corrections::of(state, terms.original).changes(state, id, terms.district),
    }
}

fn status(
    state: &State,
    (terms, id): (&Terms<'_>, CandidateId),
    attempt: &MergedAttempt,
    now: Instant,
) -> ExamStatus {
    if terms.is_cancelled() {
        ExamStatus::Cancelled
    } else if attempt.submission().is_some() {
        ExamStatus::HandedIn
    } else if attempt.started.is_some() {
        ExamStatus::Open
    } else if state.ended_early(terms).is_some() {
        // Ending a class test withdraws its paper. Whoever had not begun is absent, unless their answers may yet arrive.
        let awaited = state
            .original_of(terms.original)
            .map(|one| state.shortfalls(one, |_| true));
        if awaited.is_ok_and(|sites| sites.iter().any(|site| site.candidates.contains(id.0))) {
            return ExamStatus::NotReceived;
        }
        ExamStatus::Absent
    } else if state.withdrawal(terms.planned.paper).is_some() {
        ExamStatus::Withdrawn
    } else if terms.closes() <= now {
        let original = state.original_of(terms.original);
        if original.is_ok_and(|one| shortfalls::undelivered_candidates(state, one, now).contains(id.0)) {
            return ExamStatus::NotReceived;
        }
        ExamStatus::Absent
    } else {
        ExamStatus::NotBegun
    }
}

/// Compares the hall's attendance record for the candidate with their progress. A missing record is reported only in
/// the sitting's attendance list, because finding out whether the hall takes attendance needs a scan of the sitting.
fn door(state: &State, sitting: SittingId, candidate: CandidateId, status: ExamStatus) -> Option<DoorCase> {
    let progress = match status {
        ExamStatus::Open | ExamStatus::HandedIn => Progress::Begun,
        ExamStatus::Absent => Progress::Missed,
        _ => Progress::Waiting,
    };
    DoorCase::of(
        state.milestones(AttemptKey { sitting, candidate }).is_present,
        progress,
        || false,
    )
}

fn events(attempt: &MergedAttempt) -> Vec<ExamEvent> {
    let event = |at: Instant, kind| ExamEvent { at: at.0, kind };
    let registers = attempt
        .items
        .values()
        .filter_map(|item| item.register(LatePolicy::CountLate));
    let last_answer = registers
        .flat_map(|register| &register.versions)
        .map(|version| version.at)
        .max();
    let mut events = Vec::from_iter(attempt.signed_in.map(|at| event(at, ExamEventKind::SignedIn)));
    events.extend(
        attempt
            .started
            .map(|start| event(start.at, ExamEventKind::Started)),
    );
    events.extend(last_answer.map(|at| event(at, ExamEventKind::LastAnswer)));
    for submitted in attempt.submissions.values() {
        let by = submitted.submission.by;
        events.push(event(submitted.at, ExamEventKind::HandedIn { by }));
    }
    events.extend(
        attempt
            .reopened
            .values()
            .map(|at| event(*at, ExamEventKind::Reopened)),
    );
    events.sort_by_key(|event| event.at);
    events.dedup();
    events
}

//! Finds each person's [`MarkStatus`] in one test. Everything here blocks the thread.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{exam::ExamId, ids::CandidateId, sitting::Sitting, time::Instant};
use results::{OutOf, Row, Status};
use state::{State, held_marks::Held};

use super::{inputs, marks_only, sheets::Sheets, shown::live_publication, stored, view::View};
use crate::{Service, ServiceError};

/// What a person has in a test.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum MarkStatus {
    /// The test is closed and they have no attempt that counts, or nobody came to it.
    Absent,
    /// The test is not closed, an answer is not marked, or the marks are not shown.
    Awaited,
    /// They sat the test, and somebody must decide about their marks.
    HeldBack,
    Marks(OutOf),
}

/// Which marks a standing has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Source {
    /// The marks that the portals show.
    Shown,
    /// The marks that staff see, whether or not they are shown.
    Present,
}

impl MarkStatus {
    fn new(status: Status, marks: Option<OutOf>) -> Self {
        match status {
            Status::Qualified | Status::NotQualified | Status::Scored => {
                marks.map_or(Self::Awaited, Self::Marks)
            }
            Status::Absent | Status::Cancelled => Self::Absent,
            Status::Withheld | Status::Disqualified => Self::HeldBack,
            Status::Pending | Status::NotReceived => Self::Awaited,
        }
    }

    pub(super) fn from_row(row: &Row) -> Self {
        Self::new(row.status, row.marks())
    }
}

/// Returns everybody who is on a test's list, or has begun it.
pub(crate) fn in_test(
    service: &Service,
    exam: ExamId,
    source: Source,
) -> Result<BTreeMap<CandidateId, MarkStatus>, ServiceError> {
    let shown = match source {
        Source::Shown => shown(service, exam)?,
        Source::Present => None,
    };
    let mut all = match shown {
        Some(all) => all,
        None if service.centre.read(|state| state.sheets_root(exam).is_some()) => {
            let mut all = of_view(&View::present_uncached(service, exam)?);
            for standing in all.values_mut() {
                if source == Source::Shown && matches!(standing, MarkStatus::Marks(_)) {
                    *standing = MarkStatus::Awaited;
                }
            }
            all
        }
        None => BTreeMap::new(),
    };
    let now = service.now();
    service.centre.read(|state| {
        if source == Source::Shown {
            let held = state.held_marks(exam).map_or_default(Held::all);
            all.extend(held.into_iter().map(|id| (id, MarkStatus::HeldBack)));
        }
        let listed = listed(state, exam);
        all.retain(|id, standing| *standing != MarkStatus::Absent || listed.contains(id));
        let otherwise = if was_missed(state, exam, now) {
            MarkStatus::Absent
        } else {
            MarkStatus::Awaited
        };
        for id in listed {
            all.entry(id).or_insert(otherwise);
        }
    });
    Ok(all)
}

/// Whether a test was cancelled, or is over and its exam servers have confirmed that nobody came. Such a test never closes.
pub(crate) fn was_missed(state: &State, exam: ExamId, now: Instant) -> bool {
    let is_missed = |sitting: &Sitting| {
        let terms = state.all_terms(sitting).next();
        terms.is_some_and(|terms| {
            terms.is_cancelled()
                || ((terms.is_withdrawn || terms.closes() <= now)
                    && !state.has_anybody_begun(sitting.id)
                    && state.shortfalls(sitting, |_| true).is_empty())
        })
    };
    state.editions(exam).next().is_none() && state.originals_in(exam).all(is_missed)
}

/// Returns the people of a test who were not taken out of it.
pub(super) fn listed(state: &State, exam: ExamId) -> BTreeSet<CandidateId> {
    let all = state.registered_after(exam, CandidateId(0));
    all.filter(|id| {
        state
            .registered(exam, *id)
            .is_some_and(|row| row.removed.is_none())
    })
    .collect()
}

/// Chooses between the live publication and the marks only as the portal does. Returns `None` if there is neither.
fn shown(service: &Service, exam: ExamId) -> Result<Option<BTreeMap<CandidateId, MarkStatus>>, ServiceError> {
    let live = live_publication(service, exam);
    let marks = service.centre.read(|state| state.marks_only(exam).cloned());
    if let Some(marks) = marks.filter(|marks| live.is_none_or(|(_, at)| at < marks.at)) {
        let each = marks_only::unpack(&marks)?.into_iter().map(|own| {
            let standing = (!own.is_being_checked).then_some(MarkStatus::new(own.status, own.marks));
            (own.candidate, standing.unwrap_or(MarkStatus::Awaited))
        });
        return Ok(Some(each.collect()));
    }
    let row = live.map(|(number, _)| stored::row(service, exam, number));
    let Some(row) = row.transpose()?.filter(|row| row.stage.has_results()) else {
        return Ok(None);
    };
    let view = View::published(service, exam, &*stored::read(service, exam, &row)?)?;
    Ok(Some(of_view(&view)))
}

fn of_view(view: &View) -> BTreeMap<CandidateId, MarkStatus> {
    let all = view.sheets.table.entries().iter().zip(&view.results.rows);
    all.map(|(entry, row)| (entry.candidate, MarkStatus::from_row(row)))
        .collect()
}

impl View {
    /// Like [`Self::listed`] for the present result. Many small tests would push a large exam's sheets out of the cache.
    pub(super) fn present_uncached(service: &Service, exam: ExamId) -> Result<Self, ServiceError> {
        let sheets = Sheets::load_uncached(service, exam)?;
        let inputs = inputs::current(service, &sheets, None)?;
        Self::new(sheets, inputs)?.without_held_marks(service)
    }
}

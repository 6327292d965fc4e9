//! Finds which marks a test's candidates were shown last, and whether those are still its marks.

use protocol::{exam::ExamId, time::Instant};

use super::{
    marks_only::{self, Freshness},
    publications::publish,
    stored,
    view::View,
};
use crate::{Service, ServiceError};

/// What the candidates were shown last.
pub(super) struct LastShown {
    pub(super) at: Instant,
    /// The marks of a sitting that was closed after this time were not shown.
    pub(super) complete_at: Instant,
    pub(super) freshness: Freshness,
    pub(super) has_answers: bool,
}

impl LastShown {
    /// Whether it has everybody's present marks.
    pub(super) fn is_current(&self) -> bool {
        self.freshness == Freshness::Current
    }

    /// Whether somebody sees marks that have changed since.
    pub(super) fn is_outdated(&self) -> bool {
        self.freshness == Freshness::Outdated
    }
}

/// Returns the number of the newest publication that is live, and when it went live.
pub(super) fn live_publication(service: &Service, exam: ExamId) -> Option<(u32, Instant)> {
    let now = service.now();
    service.centre.read(|state| {
        let all = state.timings(exam).map(|(number, one)| (number, one.live_at));
        all.filter(|(_, at)| *at <= now).max()
    })
}

/// Chooses between the live publication and the marks only as the portal does: the later one is shown.
pub(super) fn last_shown(service: &Service, view: &View) -> Result<Option<LastShown>, ServiceError> {
    let exam = view.sheets.exam;
    let live = live_publication(service, exam);
    let marks = service.centre.read(|state| state.marks_only(exam).cloned());
    if let Some(marks) = marks.filter(|marks| live.is_none_or(|(_, at)| at < marks.at)) {
        return Ok(Some(LastShown {
            at: marks.at,
            complete_at: marks_only::complete_at(&marks),
            freshness: marks_only::freshness(service, view, &marks)?,
            has_answers: false,
        }));
    }
    let published = published_as(service, view)?;
    let made_at = |number| {
        service.centre.read(|state| {
            let mut all = state.publications(exam);
            all.find(|one| one.value.number == number).map(|one| one.at)
        })
    };
    Ok(live.map(|(number, at)| LastShown {
        at,
        complete_at: made_at(number).unwrap_or(at),
        freshness: if published == Some(number) {
            Freshness::Current
        } else {
            Freshness::Outdated
        },
        has_answers: true,
    }))
}

/// Returns the number of the latest publication, if it declares exactly this result.
pub(super) fn published_as(service: &Service, view: &View) -> Result<Option<u32>, ServiceError> {
    let last = stored::last(service, view.sheets.exam)?;
    let same =
        last.filter(|one| one.manifest.heading.stage.has_results() && publish::is_unchanged(one, view));
    Ok(same.map(|one| one.manifest.heading.number))
}

//! Warns of what a cancellation or a resit does to results that are already decided. A class test has no certificates
//! and no disqualifications, so it gets no such warning.

use std::collections::BTreeSet;

use ops_api::exam_day::amendments::{PreviewWarning, PreviewWarningKind as Kind};
use protocol::{exam::ExamId, ids::CandidateId, site::Site, sitting::Sitting};
use results::listed::some_of;
use state::NewResit;

use crate::{
    Service, ServiceError, blocking,
    publish::results::{certified_by, disqualified},
    query::CANDIDATES_AT_ONCE,
};

fn boards_exam(service: &Service, sitting: &Sitting) -> Option<ExamId> {
    let is_test = service
        .centre
        .read(|state| state.is_examiners_exam(sitting.exam()));
    sitting.exam().filter(|_| !is_test)
}

/// Counts the certificates that were earned in `original` at the `sites` where it would be cancelled.
pub(super) async fn of_cancellation(
    service: &Service,
    original: &Sitting,
    sites: BTreeSet<Site>,
) -> Result<Option<PreviewWarning>, ServiceError> {
    let Some(exam) = boards_exam(service, original) else {
        return Ok(None);
    };
    let (service, original) = (service.clone(), original.clone());
    blocking::run(move || {
        let (certified, mut count) = (Vec::from_iter(certified_by(&service, exam, original.id)?), 0);
        for some in certified.chunks(CANDIDATES_AT_ONCE) {
            count += service.centre.read(|state| {
                let venues = some
                    .iter()
                    .filter_map(|id| Some(state.place_in(&original, *id)?.venue()));
                venues
                    .filter(|venue| sites.contains(venue) || sites.contains(&venue.of_district()))
                    .count()
            });
        }
        Ok((count > 0).then(|| PreviewWarning {
            kind: Kind::Certificates,
            text: format!("certificates that rest on the cancelled answers: {count}"),
        }))
    })
    .await?
}

/// Names the resit's candidates who cannot gain by it, and those who can lose a certificate.
pub(super) async fn of_resit(
    service: &Service,
    resit: &NewResit,
) -> Result<Vec<PreviewWarning>, ServiceError> {
    let original = service
        .centre
        .read(|state| state.original_of(resit.original).cloned())?;
    let Some(exam) = boards_exam(service, &original) else {
        return Ok(Vec::new());
    };
    let (service, named) = (service.clone(), resit.candidates.clone());
    blocking::run(move || {
        let certified = &certified_by(&service, exam, original.id)? & &named;
        let warning = |kind, text: &str, ids: BTreeSet<CandidateId>| {
            let text = format!("{text}: {}", some_of(ids.iter()));
            (!ids.is_empty()).then_some(PreviewWarning { kind, text })
        };
        let all = [
            warning(
                Kind::NotReached,
                "these candidates are disqualified, and a resit gives them no result",
                disqualified(&service, exam, named)?,
            ),
            warning(
                Kind::Certificates,
                "these candidates have a certificate, and lose it if they sit the resit and fail",
                certified,
            ),
        ];
        Ok(all.into_iter().flatten().collect())
    })
    .await?
}

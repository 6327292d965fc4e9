//! Previews the differences (changes made after an exam opened) that a closing would sign, and checks that the
//! approving officer has seen them all.

use std::collections::{BTreeMap, BTreeSet};

use exams::difference::FirstStart;
use ops_api::close::differences::Differences;
use protocol::{
    exam::ExamId,
    ids::{AttemptKey, CandidateId, SittingId},
};

use crate::{
    Service, ServiceError, blocking,
    close::differences::{READ_AT_ONCE, arrange, before_closing},
    query::shortfalls,
};

pub(super) async fn preview(
    service: &Service,
    exam: ExamId,
    sittings: &BTreeSet<SittingId>,
) -> Result<Differences, ServiceError> {
    let numbers = service.centre.read(|state| state.unsigned_differences(exam));
    let centre = service.centre.clone();
    let all = blocking::run(move || before_closing(centre, exam, numbers)).await?;
    let touched: BTreeSet<_> = all.iter().filter_map(|one| one.candidate).collect();
    let starts = first_starts(service, sittings, &Vec::from_iter(touched)).await?;
    let centre = service.centre.clone();
    blocking::run(move || arrange(&centre, exam, all, &starts)).await
}

/// Returns when each of `candidates` first began one of `sittings`. Candidates who are known not to have begun are
/// omitted.
async fn first_starts(
    service: &Service,
    sittings: &BTreeSet<SittingId>,
    candidates: &[CandidateId],
) -> Result<BTreeMap<CandidateId, FirstStart>, ServiceError> {
    let (mut starts, now) = (BTreeMap::new(), service.now());
    for &sitting in sittings.iter().filter(|_| !candidates.is_empty()) {
        let loaded = service.centre.load(sitting).await?;
        let undelivered = loaded.read(|state, _| {
            let original = state.original_of(sitting);
            original.map(|original| shortfalls::undelivered_candidates(state, original, now))
        })?;
        for some in candidates.chunks(READ_AT_ONCE) {
            loaded.read(|state, _| {
                for &candidate in some {
                    let start = match state.milestones(AttemptKey { sitting, candidate }).started {
                        Some(at) => FirstStart::At(at),
                        None if undelivered.contains(candidate.0) => FirstStart::Unknown,
                        None => continue,
                    };
                    let first = starts.entry(candidate).or_insert(start);
                    *first = start.min(*first);
                }
            });
        }
    }
    Ok(starts)
}

/// Refuses an officer's approval of a closing if the exam was changed after their preview. `seen` is the number of
/// changes that the preview listed, and `None` skips the check.
pub(crate) async fn require_seen(
    service: &Service,
    exam: ExamId,
    seen: Option<u64>,
) -> Result<(), ServiceError> {
    let Some(seen) = seen else { return Ok(()) };
    service.centre.is_up_to_date(crate::APPLIED_WITHIN).await;
    let numbers = service.centre.read(|state| state.unsigned_differences(exam));
    if numbers.end - numbers.start == seen {
        return Ok(());
    }
    Err(ServiceError::conflict(
        "the exam was changed after your preview, so nothing was approved; read the preview again",
    ))
}

//! Warns of a paper's questions that were already used in an earlier shift, or whose answer key was unsealed in another
//! paper. Planning a sitting, releasing a paper and closing an exam all do so. [`questions`] finds them.

mod alarms;

use std::collections::BTreeSet;

use ops_api::prepare::{papers::GetRepeats, sittings::RepeatedQuestions};
use protocol::{
    ids::{PaperRef, SittingId},
    sitting::Sitting,
};

pub(crate) use self::alarms::{Repeats, alarms};
use crate::{Caller, Handler, Service, ServiceError, blocking, lookup, prepare::questions};

impl Handler for GetRepeats {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let paper = lookup::paper_ref(&self.paper)?;
        service
            .centre
            .read(|state| state.paper(paper).map(drop))
            .ok_or_else(|| lookup::unknown_paper(paper))?;
        of_paper(&service, paper).await
    }
}

/// Returns the warning about repeated questions. The second officer reads it before approving a release, a dealing of
/// key shares or a further sitting.
pub(crate) async fn warning(service: &Service, paper: PaperRef) -> Result<Option<String>, ServiceError> {
    Ok(of_paper(service, paper).await?.map(|found| found.to_string()))
}

/// Returns the questions that a paper repeats from other papers, if any.
pub(crate) async fn of_paper(
    service: &Service,
    paper: PaperRef,
) -> Result<Option<RepeatedQuestions>, ServiceError> {
    let service = service.clone();
    blocking::run(move || questions::repeats(&service, paper)).await?
}

/// Returns a warning for each paper of `sittings` that repeats questions. Unused reserve papers are left out.
pub(crate) async fn of_sittings(
    service: &Service,
    sittings: &BTreeSet<SittingId>,
) -> Result<Vec<String>, ServiceError> {
    let now = service.now();
    let papers: BTreeSet<PaperRef> = service.centre.read(|state| {
        let is_used = |one: &&Sitting| {
            state.all_terms(one).any(|terms| terms.takes_place()) || state.was_sat(one.paper, now)
        };
        let known = sittings.iter().filter_map(|id| state.sitting(*id));
        known.filter(is_used).map(|one| one.paper).collect()
    });
    let mut sentences = Vec::new();
    for paper in papers {
        sentences.extend(of_paper(service, paper).await?.map(|found| found.to_string()));
    }
    Ok(sentences)
}

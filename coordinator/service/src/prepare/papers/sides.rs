//! Decides whose a paper is before it is sealed. The state cannot see where a paper's questions came from, so the wall for
//! copies is here.

use protocol::ids::{PaperId, PaperRef, PaperVersion};
use state::{
    State,
    examiners::{ExaminerId, Side},
};

use crate::{Caller, ServiceError, lookup, prepare::pools};

const OFFICERS_OWN: Side = Side::Examiner(ExaminerId::OFFICER);

/// Returns the side of a new paper or version. An examiner's is her own, whatever was `asked`.
pub(super) fn of_new(
    state: &State,
    caller: &Caller,
    version_of: Option<PaperId>,
    asked: Side,
) -> Result<Side, ServiceError> {
    let newest = version_of.and_then(|paper| {
        let version = PaperVersion(state.next_paper(Some(paper)).ok()?.version.0 - 1);
        Some(PaperRef { paper, version })
    });
    let Some(examiner) = caller.examiner() else {
        let follows_test = newest.is_some_and(|paper| state.side_of_paper(paper) == OFFICERS_OWN);
        return Ok(if asked == Side::Board && follows_test {
            OFFICERS_OWN
        } else {
            asked
        });
    };
    match version_of {
        Some(paper) if !newest.is_some_and(|newest| state.has_paper(examiner, newest)) => {
            Err(ServiceError::not_found(format!("there is no paper {paper}")))
        }
        Some(_) | None => Ok(Side::Examiner(examiner)),
    }
}

/// Returns the side of a copy of `source`. The copy of a test's paper belongs to tests, whoever makes it.
pub(super) fn of_copy(
    state: &State,
    caller: &Caller,
    source: PaperRef,
    asked: Side,
) -> Result<Side, ServiceError> {
    state.paper(source).ok_or_else(|| lookup::unknown_paper(source))?;
    let owner = match (caller.examiner(), asked, state.side_of_paper(source)) {
        (_, Side::Shared, _) => {
            return Err(ServiceError::conflict(
                "a sealed paper cannot become a shared bank; upload a file",
            ));
        }
        (None, _, own @ Side::Examiner(_)) if asked == Side::Board || asked == own => return Ok(own),
        (None, Side::Board, _) => None,
        (Some(owner), _, _) | (None, Side::Examiner(owner), _) => Some(owner),
    };
    pools::check_takes(state, owner, &[source].into())?;
    Ok(owner.map_or(Side::Board, Side::Examiner))
}

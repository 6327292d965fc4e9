//! Applies an exception's new names and dates of birth to another exam in which the same people are registered.

use exams::Patch;
use ops_api::{
    ActKind, Decided,
    prepare::{
        namesakes::OtherExam,
        registrations::{CorrectRegistration, Correction},
    },
};
use protocol::{ids::CandidateId, wording::first_few};

use crate::{Caller, Handler, Service, ServiceError, prepare::namesakes::other_exams::identity};

/// Returns the patches that concern the exam `other`, reduced to their identity fields.
pub(super) fn patches(other: &OtherExam, all: &[(CandidateId, Patch)]) -> Vec<(CandidateId, Patch)> {
    let own = all.iter().filter(|(id, _)| other.candidates.contains(id));
    own.map(|(id, patch)| (*id, identity(patch))).collect()
}

/// Corrects the registrations of an exam that is not closed, which needs only one officer. All patches are checked in a
/// dry run before any is applied.
pub(super) async fn correct(
    service: &Service,
    caller: &Caller,
    other: &OtherExam,
    patches: &[(CandidateId, Patch)],
) -> Result<Decided, ServiceError> {
    let mut outdates_card = false;
    for dry_run in [true, false] {
        for (candidate, patch) in patches {
            let body = Correction {
                exam: Some(other.exam.clone()),
                patch: patch.clone(),
                dry_run,
                ..Correction::default()
            };
            let request = CorrectRegistration {
                candidate: *candidate,
                body,
            };
            outdates_card |= request.run(service.clone(), caller.clone()).await?.outdates_card;
        }
    }
    let cards = if outdates_card {
        ", which needs new admit cards"
    } else {
        ""
    };
    Ok(Decided {
        kind: ActKind::Exception,
        paper: None,
        what: format!(
            "the change of details of {} in exam {}{cards}",
            first_few(&other.candidates, 20),
            other.exam
        ),
        done: true,
        changed: true,
        first: None,
        request: None,
        also: Vec::new(),
    })
}

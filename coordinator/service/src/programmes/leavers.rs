//! Gives new codes to the slips that a programme's former manager or trainer could print.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::programmes::charter::SettleSlips;
use protocol::{exam::ExamId, ids::CandidateId, sitting::Sitting};
use state::{
    Command, State, SubjectCommand,
    exam::Exam,
    examiners::ExaminerId,
    programmes::{Leaver, ProgrammeCommand, RENEWALS_MAX},
};

use crate::{
    Caller, Handler, Service, ServiceError, exam_day::halls::test_sheets, lookup, prepare::exams::slips,
};

impl Handler for SettleSlips {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let id = lookup::programme(&service, &self.programme)?;
        let leavers: Vec<_> = service.centre.read(|state| state.leavers(id).collect());
        let Some(until) = leavers.iter().map(|(_, left)| left.at).max() else {
            return Ok(0);
        };
        if self.renew {
            // An invigilator can let anybody sign in, so those codes go first.
            for test in service.centre.read(|state| open_tests(state, id, &leavers)) {
                Box::pin(test_sheets::replace_codes(&service, &caller, &test)).await?;
            }
        }
        let (mut renewed, mut next) = (0, self.renew.then_some(CandidateId(0)));
        while let Some(first) = next {
            let mut by_test = BTreeMap::<ExamId, Vec<CandidateId>>::new();
            next = service.centre.read(|state| {
                let mut members = state.members_from(id, first).map(|(number, _)| number);
                for number in members.by_ref().take(RENEWALS_MAX) {
                    if let Some(exam) = test_to_renew(&service, state, &leavers, number) {
                        by_test.entry(exam).or_default().push(number);
                    }
                }
                members.next()
            });
            for (exam, people) in by_test {
                renewed += people.len() as u64;
                let renew = command(ProgrammeCommand::RenewSlips(id, people.clone()));
                Box::pin(slips::renew(&service, &caller, exam, &people, renew)).await?;
            }
            tokio::task::yield_now().await;
        }
        let settle = command(ProgrammeCommand::SettleLeavers(id, until));
        service.propose(&caller, settle).await?;
        Ok(renewed)
    }
}

/// Returns the programme's unclosed tests whose invigilators' code one of `leavers` could print.
fn open_tests(state: &State, id: ExaminerId, leavers: &[(ExaminerId, Leaver)]) -> Vec<Exam> {
    let open = state.active_sittings().filter(|one| !state.is_closed(one.id));
    let exams: BTreeSet<_> = open.filter_map(Sitting::exam).collect();
    let is_exposed = |exam: &ExamId| {
        state.programme_of(*exam) == Some(id)
            && state.registration_count(*exam) > 0
            && leavers.iter().any(|leaver| state.could_open(*leaver, *exam))
    };
    let exposed = exams.into_iter().filter(is_exposed);
    exposed.filter_map(|exam| state.exam(exam).cloned()).collect()
}

/// Returns a test through which a person gets a new code, or `None` if their slip needs none. A slip whose renewal was
/// interrupted is renewed again, so the request can be repeated.
fn test_to_renew(
    service: &Service,
    state: &State,
    leavers: &[(ExaminerId, Leaver)],
    id: CandidateId,
) -> Option<ExamId> {
    let is_safe = |left: Leaver| {
        state.slip_renewed(id).is_some_and(|at| at > left.at) && slips::has_working_slip(service, state, id)
    };
    let mut all = leavers.iter();
    let could_print = |leaver| {
        state
            .exams_of(id)
            .iter()
            .any(|exam| state.could_open(leaver, *exam))
    };
    all.find(|leaver| could_print(**leaver) && !is_safe(leaver.1))?;
    let is_in = |exam: &&ExamId| state.entrant(Some(**exam), id).is_some_and(|one| !one.is_removed);
    let all = state.exams_of(id);
    all.iter().rfind(is_in).or(all.last()).copied()
}

fn command(command: ProgrammeCommand) -> Command {
    Command::Subject(SubjectCommand::Programmes(command))
}

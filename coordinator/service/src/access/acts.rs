//! Declares every act (a change that two officers approve): its kind, its exam, its preview, and the preconditions of
//! an approval.
//!
//! The state machine decides which commands need approval, in [`State::approval_needed`]. An act that is not declared
//! here cannot be approved.

mod risks;

use std::{collections::BTreeSet, future::ready};

use ops_api::ActKind;
use protocol::{
    exam::ExamId,
    ids::{PaperRef, SittingId},
    sitting::Sitting,
};
use state::{
    AccessChange, Act, Command, Profile, State, SubjectCommand, banks::BankCommand, cases::CaseCommand,
    closings::ClosingCommand, deliveries::DeliveryCommand, departures::DepartureCommand,
    examiners::ExaminerCommand, held_marks::HeldMarksCommand, locks::LockCommand, results::ResultCommand,
    rulings::RulingCommand, shares::ShareCommand, shifts::ShiftCommand, zone::ZoneCommand,
};

use crate::{
    Caller, Service, ServiceError,
    access::approvals::{Declaration, Declare},
    blocking,
    close::closings::{self, conditions},
    exam_day::{amendments::preview, deliveries},
    machines::zone,
    mark::{keys, marks},
    prepare::{
        releases::{self, Way},
        repeats,
    },
    publish::results,
};

impl Declare for Act {
    fn declare<'a>(&'a self, state: &State, service: &'a Service, caller: &'a Caller) -> Declaration<'a> {
        match self {
            Self::Release(paper) => about_release(state, service, *paper, Way::Now),
            Self::Schedule { paper, at } => about_release(state, service, *paper, Way::At(*at))
                .with(|request| request.release_at = Some(at.0)),
            Self::Unschedule(paper) => about_paper(ActKind::Unschedule, state, *paper),
            Self::Withdraw { paper, .. } => about_paper(ActKind::Withdrawal, state, *paper),
            Self::Deal(paper) | Self::DealShares { paper, .. } => about_paper(ActKind::Shares, state, *paper),
            Self::AddOfficer { .. } | Self::AppointOfficer { .. } => Declaration::new(ActKind::Access, None)
                .with(|request| request.what = format!("adding {self}")),
            Self::RemoveOfficer { .. } | Self::DismissOfficer { .. } => {
                Declaration::new(ActKind::Access, None)
            }
            Self::Access(change) => Declaration::new(ActKind::Access, None).with(|request| {
                request.invites = invited_account(state, change);
                request.warning = risks::of_access(state, change);
            }),
            Self::ChangeSitting(change) => about_sitting(ActKind::Change, state, change.sitting)
                .preview(preview::of_change(service, change, const { &BTreeSet::new() })),
            Self::ChangeVenues(change, venues) => about_sitting(ActKind::Change, state, change.sitting)
                .preview(preview::of_change(service, change, venues)),
            Self::Resit(resit) => about_sitting(ActKind::Resit, state, resit.original)
                .preview(preview::of_resit(service, resit)),
            Self::CorrectKey(correction) => {
                let paper = correction.paper;
                Declaration::new(ActKind::KeyCorrection, state.exam_of_paper(paper))
                    .with(|request| request.what = format!("correcting the answer key of paper {paper}"))
                    .preview(keys::preview_waiting(service, caller, correction))
            }
            Self::Subject(SubjectCommand::Rulings(RulingCommand::Rule(ruling, key))) => {
                Declaration::new(ActKind::KeyCorrection, state.exam_of_paper(ruling.paper))
                    .with(|request| {
                        request.what = format!("correcting the answer key of paper {}", ruling.paper);
                    })
                    .preview(keys::preview_waiting_ruling(
                        service,
                        caller,
                        ruling,
                        key.as_ref(),
                    ))
            }
            Self::Subject(command) => of_subject(state, service, command),
        }
    }
}

#[expect(clippy::too_many_lines, reason = "a table with one entry for each command")]
fn of_subject<'a>(state: &State, service: &'a Service, command: &'a SubjectCommand) -> Declaration<'a> {
    match command {
        SubjectCommand::Closing(
            close @ (ClosingCommand::Close(exam, sittings)
            | ClosingCommand::CloseWithScale(exam, sittings, _)),
        ) => about_exam(ActKind::Closing, state, *exam)
            .preview(closings::preview(service, *exam))
            .needs(conditions::require_over(service, *exam, sittings.clone()))
            .needs(async move {
                deliveries::await_confirmations(service, sittings, None).await;
                conditions::require_nodes_after_restore(service).await
            })
            .needs(crate::publish::scale::require_current(
                service,
                *exam,
                close.scale(),
            ))
            .needs_code(),
        SubjectCommand::Closing(ClosingCommand::Except(exam, new)) => {
            about_exam(ActKind::Exception, state, *exam)
                .preview(async move { closings::exceptions::preview(service, *exam, new.clone()).await })
                .needs(conditions::require_nodes_after_restore(service))
        }
        SubjectCommand::Closing(ClosingCommand::Adopt(exam, _)) => {
            about_exam(ActKind::Adoption, state, *exam)
        }
        SubjectCommand::Deliveries(DeliveryCommand::WriteOff(sitting, site, _)) => {
            about_sitting(ActKind::WriteOff, state, *sitting)
                .with(|request| request.warning = Some(risks::OF_WRITE_OFF.into()))
                .preview(deliveries::preview_write_off(service, *sitting, *site))
        }
        SubjectCommand::Shares(ShareCommand::Deal(dealing)) => {
            about_release(state, service, dealing.paper, Way::Shares)
                .with(|request| request.warning = risks::of_dealing(state, &dealing.holders))
        }
        SubjectCommand::Departures(DepartureCommand::Remove(departure)) => {
            let sitting = state.sitting_that_needs(departure.node, service.now());
            Declaration::new(ActKind::NodeRemoval, sitting.and_then(Sitting::exam_name)).with(|request| {
                request.node = state.node(departure.node).map(|row| row.name.clone());
                request.warning = risks::of_removal(state, departure.node);
            })
        }
        SubjectCommand::Cases(CaseCommand::Dismiss(ids, _)) => Declaration::new(
            ActKind::Dismissal,
            common_exam(state, ids.iter().map(|id| id.sitting)),
        )
        .with(|request| request.cases = ids.iter().map(ToString::to_string).collect()),
        SubjectCommand::Debarments(command) => Declaration::new(ActKind::Debarment, None).preview(compute(
            service,
            command,
            crate::prepare::debarments::preview_waiting,
        )),
        SubjectCommand::Shifts(ShiftCommand::ScheduleReleases(exam, times)) => {
            about_exam(ActKind::Schedule, state, *exam)
                .preview(crate::prepare::shifts::preview(service, *exam, times))
        }
        SubjectCommand::Banks(BankCommand::Draw(sources, blueprint)) => Declaration::new(ActKind::Draw, None)
            .warns(crate::prepare::banks::in_words(service, sources, blueprint))
            .needs(crate::prepare::banks::require_enough(service, sources, blueprint)),
        SubjectCommand::Examiners(command) => of_test(state, command),
        SubjectCommand::Programmes(command) => {
            crate::programmes::charter::declare(state, command).unwrap_or_else(undeclared)
        }
        SubjectCommand::TestBanks(command) => Declaration::new(ActKind::Sharing, None)
            .with(|request| request.warning = crate::prepare::test_banks::in_words(state, command)),
        SubjectCommand::ShownMarks(state::shown_marks::ShownMarksCommand::Show(exam, _)) => {
            about_exam(ActKind::Publication, state, *exam).needs_code()
        }
        SubjectCommand::HeldMarks(
            HeldMarksCommand::KeepSheets(exam, _) | HeldMarksCommand::Admit(exam, _),
        ) => about_exam(ActKind::Exception, state, *exam),
        SubjectCommand::Portal(state::portal::PortalCommand::ApproveLinks(_)) => {
            Declaration::new(ActKind::Links, None)
                .with(|request| request.warning = Some(risks::OF_LINKS.into()))
        }
        SubjectCommand::Access(state::access::AccessCommand::Confirm(_)) => {
            Declaration::new(ActKind::Access, None)
                .with(|request| request.warning = Some(risks::OF_GRANTS.into()))
        }
        SubjectCommand::Completions(state::completions::CompletionCommand::SetRule(programme, rule)) => {
            let name = state.examiner_name(*programme);
            Declaration::new(ActKind::CertificateRule, None)
                .with(|request| request.what = format!("the rule for the certificates of programme {name}"))
                .preview(crate::programmes::certificates::preview(
                    service, *programme, rule,
                ))
        }
        SubjectCommand::Zone(ZoneCommand::Change(to)) => of_zone(service, to),
        SubjectCommand::Results(command) => of_results(state, service, command),
        SubjectCommand::Countersigned(inner) => of_countersigned(state, service, inner.command()),
        _ => undeclared(),
    }
}

/// Returns the name of the exam to which all of `sittings` belong, if there is one.
fn common_exam(state: &State, sittings: impl Iterator<Item = SittingId>) -> Option<&str> {
    let mut exams = sittings.map(|id| state.sitting(id).and_then(Sitting::exam_name));
    let first = exams.next()?;
    first.filter(|_| exams.all(|other| other == first))
}

fn of_zone<'a>(service: &'a Service, to: &'a protocol::zone::Zone) -> Declaration<'a> {
    Declaration::new(ActKind::Zone, None)
        .with(|request| request.what = format!("changing the time zone to {to}"))
        .preview(zone::preview(service, to))
        .needs(zone::require_nodes(service))
}

fn of_test<'a>(state: &State, command: &ExaminerCommand) -> Declaration<'a> {
    match command {
        ExaminerCommand::SetOptions(exam, _) => about_exam(ActKind::Test, state, *exam),
        ExaminerCommand::SetColleagues(exam, _) | ExaminerCommand::Give(exam, _) => {
            about_exam(ActKind::Test, state, *exam)
                .with(|request| request.warning = Some(risks::OF_NEW_EXAMINER.into()))
        }
        _ => undeclared(),
    }
}

fn of_results<'a>(state: &State, service: &'a Service, command: &'a ResultCommand) -> Declaration<'a> {
    match *command {
        ResultCommand::SetRules(exam, ref json) => about_exam(ActKind::Rules, state, exam)
            .preview(compute(service, json, move |service, json| {
                let rules = serde_json::from_str(&json).map_err(ServiceError::fault)?;
                results::preview_rules(service, exam, rules)
            }))
            .needs(compute(service, json, move |service, json| {
                results::check_scale(
                    service,
                    exam,
                    &serde_json::from_str(&json).map_err(ServiceError::fault)?,
                )
            })),
        ResultCommand::Order(exam, ref order) => {
            about_exam(ActKind::Order, state, exam).preview(compute(service, order, move |service, order| {
                results::preview_order(service, exam, order, None)
            }))
        }
        ResultCommand::OrderWithCases(exam, ref order, ref cases) => {
            let cases = cases.clone();
            about_exam(ActKind::Order, state, exam).preview(compute(service, order, move |service, order| {
                results::preview_order(service, exam, order, Some(&cases))
            }))
        }
        ResultCommand::Adjust(exam, ref order) => {
            about_exam(ActKind::Order, state, exam).preview(compute(service, order, move |service, order| {
                results::preview_adjustment(service, exam, order)
            }))
        }
        ResultCommand::Publish(exam, ref new) => about_exam(ActKind::Publication, state, exam)
            // The state's own description includes the publication's root hash, which is too long for a heading. The
            // preview shows the hash.
            .with(|request| {
                let exam = request.exam.as_deref().unwrap_or_default();
                request.what = format!("the {} of exam {exam}, as publication {}", new.stage, new.number);
            })
            .preview(compute(service, new, move |service, new| results::preview_of_draft(service, exam, &new)))
            .needs(results::require_current(service, exam, new.clone()))
            .needs_code(),
        ResultCommand::Draft { .. } | ResultCommand::TakeBack(..) | ResultCommand::TakeBackKey(..) => {
            undeclared()
        }
    }
}

fn of_countersigned<'a>(state: &State, service: &'a Service, command: &'a Command) -> Declaration<'a> {
    match command {
        Command::CreateSitting(sitting)
        | Command::PlanSitting { sitting, .. }
        | Command::PlanPastWithdrawn { sitting, .. }
        | Command::PlanWithReserve { sitting, .. } => {
            Declaration::new(ActKind::Plan, protocol::exam::name_in(&sitting.batch))
                .with(|request| {
                    request.warning = releases::warnings::of_opening(state, sitting.paper, sitting.opens);
                })
                .warns(repeats::warning(service, sitting.paper))
        }
        Command::AssignMarks {
            sitting,
            item,
            marker,
            role,
            marks: new,
        } => about_sitting(ActKind::Marking, state, *sitting).preview(marks::preview(
            service,
            (*sitting, *item),
            (marker, *role),
            new,
        )),
        Command::WithdrawMarks { sitting, .. } => about_sitting(ActKind::Marking, state, *sitting),
        Command::SetTolerance {
            sitting,
            item,
            tolerance,
        } => about_sitting(ActKind::Marking, state, *sitting).with(|request| {
            let marks = tolerance.replace('/', " out of ");
            request.what =
                format!("letting the markers of question {item} in sitting {sitting} differ by {marks}");
        }),
        Command::DecideReview { attempt, .. } => about_sitting(ActKind::Marking, state, attempt.sitting),
        Command::Subject(SubjectCommand::Locks(LockCommand::Require(exam, _))) => {
            about_exam(ActKind::Unlock, state, *exam)
        }
        _ => undeclared(),
    }
}

/// Returns a declaration whose precondition always fails. Nobody may approve an act that cannot be shown to them, so a
/// forgotten declaration fails at the first approval.
fn undeclared<'a>() -> Declaration<'a> {
    let why = "this version has no declaration of that act, so nobody can approve it here";
    Declaration::new(ActKind::Unknown, None).needs(ready(Err(ServiceError::conflict(why))))
}

fn about_exam<'a>(kind: ActKind, state: &State, exam: ExamId) -> Declaration<'a> {
    Declaration::new(kind, state.exam(exam).map(|row| row.name.as_str()))
}

fn about_sitting<'a>(kind: ActKind, state: &State, sitting: SittingId) -> Declaration<'a> {
    let sitting = state.sitting(sitting);
    Declaration::new(kind, sitting.and_then(Sitting::exam_name))
        .with(|request| request.title = sitting.map(|one| one.title.clone()))
}

fn about_paper<'a>(kind: ActKind, state: &State, paper: PaperRef) -> Declaration<'a> {
    Declaration::new(kind, state.exam_of_paper(paper)).with(|request| {
        request.paper = Some(paper.to_string());
        request.title = state.paper(paper).map(|row| row.title.clone());
    })
}

fn about_release<'a>(state: &State, service: &'a Service, paper: PaperRef, way: Way) -> Declaration<'a> {
    let kind = match way {
        Way::Now => ActKind::Release,
        Way::At(_) => ActKind::Schedule,
        Way::Shares => ActKind::Shares,
    };
    about_paper(kind, state, paper)
        .preview(releases::preview(service, [(paper, way)].into()))
        .warns(repeats::warning(service, paper))
}

/// Runs `work`, such as a preview or a check, on a thread that may block. `input` is copied only when the future is
/// awaited.
async fn compute<I: Clone + Send + Sync + 'static, P: Send + 'static>(
    service: &Service,
    input: &I,
    work: impl FnOnce(&Service, I) -> Result<P, ServiceError> + Send + 'static,
) -> Result<P, ServiceError> {
    let (service, input) = (service.clone(), input.clone());
    blocking::run(move || work(&service, input)).await?
}

/// Returns the name of the account that `change` issues an invitation to, if any. An existing account gets a new
/// invitation when it becomes an officer.
fn invited_account(state: &State, change: &AccessChange) -> Option<String> {
    match change {
        AccessChange::AddAccount(Profile { name, .. }) | AccessChange::ResetAccount(name) => {
            Some(name.clone())
        }
        AccessChange::EditAccount(profile) if profile.is_officer() => {
            let held = &state.account(&profile.name).ok()?.profile;
            (!held.is_officer()).then(|| held.name.clone())
        }
        _ => None,
    }
}

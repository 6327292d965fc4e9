//! Plans and lists sittings.
//!
//! The submodules cover the warnings about a plan, and the details of one sitting.

mod possible;
pub(crate) mod sitting_detail;
mod warnings;

use ops_api::{
    CreateSitting, Permission, PlanWarning, PlannedSitting, SittingRow,
    prepare::sittings::{
        ListLostSittings, ListSittings, PlanSitting, PreviewSitting, ReplanSitting, TakeBackSitting,
    },
};
use protocol::{gate::VersionRange, hash::Hash, ids::SittingId, time::Instant};
use state::{
    Command, NewSitting, Outcome, State, SubjectCommand,
    plans::{PlanCommand, Replan},
};

use crate::{
    Caller, Handler, Remedy, Service, ServiceError,
    access::approvals::countersign,
    attempt_scan,
    lookup::{self, paper_ref},
    machines::districts,
    prepare::exams,
    query,
};

impl Handler for ListSittings {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let scope = caller.scope(Permission::Overview);
        Ok(service.centre.read(|state| {
            let listed = query::Listed::new(state, &caller);
            let recent = query::Recent::new(state, listed, service.now());
            let wanted = listed
                .sittings()
                .filter(|one| !self.recent || recent.has_sitting(one));
            query::sittings(state, wanted, |district| scope.sees(district))
        }))
    }
}

impl Handler for ListLostSittings {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        Ok(service.centre.read(query::lost_sittings))
    }
}

impl Handler for TakeBackSitting {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let sitting = self.sitting;
        if !service.centre.read(|state| state.has_number(sitting)) {
            return Err(ServiceError::not_found(format!(
                "no exam server has shown a lost sitting {sitting}; an exam server shows its own once it is connected"
            ))
            .remedy(Remedy::ListLostSittings));
        }
        planned(&service, &caller, Command::TakeBackSitting { sitting }).await
    }
}

impl Handler for PlanSitting {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let request = self.body;
        let sitting = new_sitting(&service, &request)?;
        let versions = VersionRange {
            min: String::new(),
            max: request.node_max,
        };
        let reserve = request.reserve.as_deref().map(paper_ref).transpose()?;
        let warnings = warnings::of(&service, sitting.clone().numbered(SittingId(0)), reserve).await?;
        let command = if let Some(reserve) = reserve {
            Command::PlanWithReserve {
                sitting,
                versions,
                reserve,
            }
        } else if service.centre.read(State::has_withdrawals) {
            Command::PlanPastWithdrawn { sitting, versions }
        } else {
            Command::PlanSitting { sitting, versions }
        };
        // Each plan has its own random secret, so the second officer approves it by its request id and never reaches
        // this handler.
        countersign::request_all(&service, &caller, vec![command.clone()]).await?;
        let sitting = planned(&service, &caller, command).await?;
        Ok(PlannedSitting { sitting, warnings })
    }
}

impl Handler for PreviewSitting {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let plan = new_sitting(&service, &self.body)?;
        let (worker, new, now) = (service.clone(), plan.clone(), service.now());
        crate::blocking::run(move || worker.centre.read(|state| state.preview_exam_plan(&new, now)))
            .await??;
        let reserve = self.body.reserve.as_deref().map(paper_ref).transpose()?;
        warnings::of(&service, plan.numbered(SittingId(0)), reserve).await
    }
}

impl Handler for ReplanSitting {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (id, asked) = (self.sitting, self.body);
        let held = service
            .centre
            .read(|state| state.sitting(id).cloned())
            .ok_or_else(|| lookup::unknown_sitting(id))?;
        let opens = asked.opens.map_or(held.opens, Instant);
        let plan = Replan {
            sitting: id,
            title: asked.title.unwrap_or_else(|| held.title.clone()),
            opens,
            closes: asked
                .closes
                .map_or(opens.plus_ms(held.closes.since_ms(held.opens)), Instant),
            duration_ms: asked.duration_ms.unwrap_or(held.duration_ms),
        };
        let new = service.centre.read(|state| state.check_replan(&plan))?;
        // Check for attempts even if the paper is not released, because officers' key shares can unlock it at a node.
        let _loaded = service.centre.load(id).await?;
        if attempt_scan::any(&service, id, |attempt| attempt.started.is_some()) {
            return Err(ServiceError::conflict(format!(
                "sitting {id} cannot be planned anew: somebody has begun it; start it late or cancel it"
            )));
        }
        let mut warnings = warnings::of(&service, new.clone(), None).await?;
        if (new.opens, new.closes, new.duration_ms) != (held.opens, held.closes, held.duration_ms) {
            let candidates = exams::with_cards(&service, &held).await?;
            warnings.extend((candidates.count > 0).then_some(PlanWarning::OutdatedCards { candidates }));
        }
        if !asked.dry_run {
            service
                .propose(
                    &caller,
                    Command::Subject(SubjectCommand::Plans(PlanCommand::Replan(plan))),
                )
                .await?;
            service
                .wait_until_applied(|state| (state.sitting(id) == Some(&new)).then_some(()))
                .await?;
        }
        let sitting = service.centre.read(|state| query::sitting(state, &new));
        Ok(PlannedSitting {
            sitting: sitting.ok_or_else(|| lookup::unknown_sitting(id))?,
            warnings,
        })
    }
}

fn new_sitting(service: &Service, request: &CreateSitting) -> Result<NewSitting, ServiceError> {
    let districts = match request.districts.as_slice() {
        [word] if word == districts::ALL => service
            .centre
            .read(|state| state.districts().map(|(id, _)| id).collect()),
        named => named
            .iter()
            .map(|name| districts::find(service, name))
            .collect::<Result<_, _>>()?,
    };
    let exam = request
        .exam
        .as_ref()
        .filter(|_| request.batch.is_empty())
        .ok_or_else(|| {
            ServiceError::bad_request("a sitting belongs to an exam; name the exam, and no batch")
                .remedy(Remedy::ListExams)
        })?;
    Ok(NewSitting {
        title: request.title.clone(),
        paper: paper_ref(&request.paper)?,
        opens: Instant(request.opens),
        closes: Instant(request.closes),
        duration_ms: request.duration_ms,
        districts,
        batch: protocol::exam::batch_of(&lookup::exam(service, exam)?.name),
        order_secret: Hash(rand::random()),
    })
}

async fn planned(service: &Service, caller: &Caller, command: Command) -> Result<SittingRow, ServiceError> {
    let Outcome::Sitting(id) = service.propose(caller, command).await? else {
        return Err(ServiceError::fault(
            "planning a sitting gave an unexpected answer",
        ));
    };
    let is_whole = |state: &State| state.lost_sittings().all(|lost| lost.id != id);
    service
        .wait_until_applied(|state| query::sitting(state, state.sitting(id)?).filter(|_| is_whole(state)))
        .await
}

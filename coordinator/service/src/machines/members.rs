//! Nodes and coordinators: listing and removing them.

use cluster::raft::MemberRole;
use ops_api::{
    ActKind,
    machines::members::{ListNodes, RemoveCoordinator, RemoveNode},
};
use papers::plural;
use protocol::{hash::Hash, ids::CoordinatorId};
use state::{
    Command, Needs, SubjectCommand,
    departures::{Departure, DepartureCommand},
};

use crate::{
    Caller, Handler, Remedy, Service, ServiceError, exam_day::deliveries, machines::logs::reconciliation,
    query,
};

impl Handler for ListNodes {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        Ok(service.centre.read(query::nodes))
    }
}

/// Removes a node permanently, for example because it was retired or stolen.
impl Handler for RemoveNode {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let name = self.node;
        let found = service.centre.read(|state| {
            let mut nodes = state.nodes();
            let found = nodes
                .find(|(id, row)| row.name.to_lowercase() == name.to_lowercase() || id.to_string() == name);
            found.map(|(id, _)| id)
        });
        let node = found.ok_or_else(|| {
            ServiceError::not_found(format!("there is no exam server {name}")).remedy(Remedy::ListNodes)
        })?;
        let lacking = reconciliation::undelivered(&service, node).await;
        if lacking > 0 && !self.undelivered {
            return Err(ServiceError::conflict(format!(
                "nothing was removed: exam server {name} has {} that the main server lacks. Let it deliver {} first. If it never will, remove it all the same: should its disk be found, its answers can still be imported",
                plural::counted(lacking, "record", "records"),
                plural::form(lacking, "it", "them")
            )).remedy(Remedy::RemoveUndelivered));
        }
        if !self.undelivered
            && self.replacing != Some(true)
            && let Some(why) = deliveries::why_disk_is_needed(&service, node).await
        {
            return Err(ServiceError::conflict(format!(
                "nothing was removed: the exam servers where {name} stands may hold answers that the main server lacks. In {why}. Give them a line, or carry their logs. If {name} must go first, remove it all the same and keep its disk: the main server goes on waiting for it"
            )).remedy(Remedy::RemoveUndelivered));
        }
        let (token_key, now) = (Hash(rand::random()), service.now());
        let command = Command::RemoveNode { node, token_key };
        let needs = service
            .centre
            .read(|state| state.approval_needed(&command, &caller.audit_name(), now))?;
        if needs == Needs::OfficerForLastNode {
            let request = ask_to_remove(&service, &caller, Departure { node, token_key }).await?;
            let why = "the exam server is not removed yet: it is the last one of a district or exam centre that sits an exam now or within a day";
            return Err(ServiceError::awaits_approval(
                ActKind::NodeRemoval,
                why.into(),
                vec![request],
            ));
        }
        service.propose(&caller, command).await?;
        let is_gone = |state: &state::State| state.nodes().all(|(id, _)| id != node);
        service
            .wait_until_applied(|state| is_gone(state).then_some(()))
            .await?;
        Ok(())
    }
}

/// Requests an officer's approval for a node's removal. Returns the id of the request, which may already have been
/// pending.
async fn ask_to_remove(
    service: &Service,
    caller: &Caller,
    departure: Departure,
) -> Result<String, ServiceError> {
    // Use the plain account name, so that an engineer who is also an officer cannot approve their own request.
    let asker = match caller {
        Caller::Person(profile) => profile.name.clone(),
        other => other.audit_name(),
    };
    let node = departure.node;
    let ask = SubjectCommand::Departures(DepartureCommand::Ask { departure, asker });
    service.propose(caller, Command::Subject(ask)).await?;
    let now = service.now();
    service
        .wait_until_applied(|state| Some(state.removal_request(node, now)?.id()))
        .await
}

/// Marks the coordinator as removed in the state first. The others then ignore it, and the leader removes it from the
/// Raft voters. A leader cannot remove itself and announce that, so another leader is elected for the purpose.
impl Handler for RemoveCoordinator {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let id = self.id;
        let is_registered = |state: &state::State| {
            state
                .coordinators()
                .any(|(known, row)| known == id && !row.removed)
        };
        if !service.centre.read(is_registered) {
            return Err(
                ServiceError::not_found(format!("the main server has no machine {id}"))
                    .remedy(Remedy::ListCoordinators),
            );
        }
        let members = service.centre.members();
        let mut voters = members.iter().filter(|member| member.role == MemberRole::Voter);
        if voters.all(|member| member.id == id) {
            return Err(ServiceError::conflict(format!(
                "machine {id} is the only one that votes; add another first"
            ))
            .remedy(Remedy::InviteCoordinator));
        }
        require_majority_without(&service, id).await?;
        service
            .propose(&caller, Command::RemoveCoordinator { id })
            .await?;
        service
            .wait_until_applied(|state| (!is_registered(state)).then_some(()))
            .await?;
        if service.centre.is_out(id).await {
            return Ok(());
        }
        Err(ServiceError::unavailable(format!(
            "machine {id} is removed and nobody listens to it, but it still counts among the voters, because too few of the others answer; start them"
        )))
    }
}

async fn require_majority_without(service: &Service, id: CoordinatorId) -> Result<(), ServiceError> {
    let own = service.centre.id();
    let others = service.centre.sessions_of_others().await;
    let answer = |member: CoordinatorId| {
        let mut others = others.iter();
        member == own || others.any(|(other, sessions)| *other == member && sessions.is_some())
    };
    let left = service
        .centre
        .members()
        .into_iter()
        .filter(|member| member.id != id);
    let (up, down): (Vec<CoordinatorId>, Vec<CoordinatorId>) =
        left.map(|member| member.id).partition(|member| answer(*member));
    if let Some(silent) = down.first()
        && up.len() <= down.len()
    {
        return Err(ServiceError::conflict(format!(
            "nothing was removed: machine {silent} does not answer, and without {id} the main server could not change anything any more. Start {silent} first, or remove it instead"
        )));
    }
    Ok(())
}

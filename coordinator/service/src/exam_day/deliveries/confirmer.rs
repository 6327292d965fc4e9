//! Proposes the delivery confirmations of the nodes that report to this coordinator. Every coordinator runs this task,
//! because different nodes connect to each.

use std::time::Duration;

use cluster::raft::ProposeError;
use daemon::{CancellationToken, Clock as _};
use protocol::ids::SittingId;
use state::{Command, State, SubjectCommand, deliveries::DeliveryCommand, held_marks::HeldMarksCommand};

use crate::{Service, ServiceError, exam_day::outages, query};

const PAUSE_MS_MIN: u64 = 500;
const PAUSE_MS_MAX: u64 = 3_000;

/// The pause between rounds, as a multiple of the time that the last round took to compute. It bounds the load from a
/// large state while a sitting stays open for months.
const PAUSE_FACTOR: u64 = 200;

pub(crate) async fn run(service: Service, stop: CancellationToken) {
    let work = async {
        loop {
            let began_ms = service.clock.monotonic_ms();
            let commands = due_commands(&service);
            let mut pause_ms = (service.clock.monotonic_ms() - began_ms) * PAUSE_FACTOR;
            if let Err(error) = carry_out(&service, commands).await {
                tracing::debug!(%error, "deliveries could not be confirmed yet");
                pause_ms = PAUSE_MS_MAX;
            }
            tokio::time::sleep(Duration::from_millis(pause_ms.clamp(PAUSE_MS_MIN, PAUSE_MS_MAX))).await;
        }
    };
    stop.run_until_cancelled(work).await;
}

fn due_commands(service: &Service) -> Vec<DeliveryCommand> {
    let (said, now) = (service.gateway.delivered_until(), service.now());
    let is_leader = service.centre.is_leader();
    service.centre.read(|state| {
        let all = state.unsettled_sittings();
        let opened = all.filter(|one| state.all_terms(one).any(|terms| terms.opens() <= now));
        let command = |original| {
            let nodes = state.due_confirmations(original, |node| said.get(&node).copied());
            if nodes.is_empty() {
                (is_leader && state.can_settle(original, now)).then_some(DeliveryCommand::Settle(original.id))
            } else {
                Some(DeliveryCommand::Confirm(original.id, nodes))
            }
        };
        opened.filter_map(command).collect()
    })
}

async fn carry_out(service: &Service, commands: Vec<DeliveryCommand>) -> Result<(), ServiceError> {
    for command in commands {
        // The outage goes first, because a test may close as soon as its batches are confirmed.
        if let DeliveryCommand::Confirm(sitting, _) = command
            && let Some(outage) = service.centre.read(|state| outage(service, state, sitting))
        {
            let outage = Command::Subject(SubjectCommand::HeldMarks(outage));
            match service.centre.propose("coordinator", outage).await {
                // Only this batch must wait for the upgrade's finish.
                Err(ProposeError::UpgradeNotFinished(_)) => continue,
                noted => noted?,
            };
        }
        let command = Command::Subject(SubjectCommand::Deliveries(command));
        service.centre.propose("coordinator", command).await?;
    }
    // Load the evicted sittings whose candidate counts are out of date, which recounts them.
    for sitting in service.centre.read(|state| to_recount(service, state)) {
        service.centre.load(sitting).await?;
    }
    Ok(())
}

/// Returns the note that a test's batch ended while no exam server was running, if it did.
fn outage(service: &Service, state: &State, sitting: SittingId) -> Option<HeldMarksCommand> {
    let test = state.test_of_sitting(sitting)?;
    let nodes = state.nodes_ever_at(test.district.into());
    let runs: Vec<_> = nodes.filter_map(|node| service.gateway.run_of(node)).collect();
    let cut_off = outages::newly_cut_off(state, state.sitting(sitting)?, &runs, service.now());
    (!cut_off.is_empty()).then_some(HeldMarksCommand::NoteOutage(sitting, cut_off))
}

fn to_recount(service: &Service, state: &State) -> Vec<SittingId> {
    let watched = query::counted_sittings(state, service.now()).chain(state.unsettled_sittings());
    watched.flat_map(|one| state.to_recount(one.id)).collect()
}

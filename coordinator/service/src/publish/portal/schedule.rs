//! Schedules when publications go live on the portals, and when their objections close.

use std::collections::BTreeMap;

use exams::portal::Timing;
use ops_api::publish::portal::{GetSchedule, SchedulePublication, Scheduled, ScheduledPublication};
use protocol::{exam::ExamId, time::Instant};
use state::{State, portal::PortalCommand};

use super::lost_publications;
use crate::{
    Caller, Handler, Service, ServiceError, blocking, lookup,
    publish::objections::{Round, command},
};

impl Handler for GetSchedule {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?.id();
        let all: Vec<_> = service.centre.read(|state| {
            let rows = state
                .publications(exam)
                .map(|one| (one.value.number, one.value.stage));
            let timings: BTreeMap<_, _> = state.timings_at(exam, service.now()).collect();
            rows.map(|(number, stage)| (number, stage, timings.get(&number).copied()))
                .collect()
        });
        let row = move |(number, stage, timing): (_, _, Option<Timing>)| {
            let counts = Round::of(&service, exam, number)?.counts();
            Ok(ScheduledPublication {
                number,
                stage,
                live_at: timing.map(|one| one.live_at.0),
                objections_until: timing.and_then(|one| one.objections_until).map(|until| until.0),
                objections: counts.objections,
                unanswered: counts.unanswered,
                personal: counts.personal,
                personal_withdrawn: counts.personal_withdrawn,
                personal_unanswered: counts.personal_unanswered,
            })
        };
        blocking::run(move || all.into_iter().map(row).collect()).await?
    }
}

impl Handler for SchedulePublication {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (exam, number, now) = (
            lookup::exam(&service, &self.exam)?.id(),
            self.number,
            service.now(),
        );
        lost_publications::require_no_conflict(&service, exam, number)?;
        let held = service.centre.read(|state| timing(state, exam, number));
        let live_at = match (self.body.live_at.map(Instant), held) {
            (None, Some(held)) => held.live_at,
            (Some(asked), Some(held)) if asked.max(held.live_at) <= now => held.live_at,
            (asked, _) => asked.unwrap_or(now).max(now),
        };
        let objections_until = self
            .body
            .objections_until
            .map(Instant)
            .or(held.and_then(|held| held.objections_until));
        let new = Timing {
            live_at,
            objections_until,
        };
        service
            .propose(&caller, command(PortalCommand::Schedule(exam, number, new)))
            .await?;
        let warnings = service.wait_until_applied(|state| {
            (timing(state, exam, number) == Some(new)).then(|| warnings(state, (exam, number), new))
        });
        Ok(Scheduled {
            live_at: live_at.0,
            objections_until: objections_until.map(|until| until.0),
            warnings: [
                warnings.await?,
                crate::publish::portal_versions::warnings(&service),
            ]
            .concat(),
        })
    }
}

fn timing(state: &State, exam: ExamId, number: u32) -> Option<Timing> {
    state
        .timings(exam)
        .find(|(of, _)| *of == number)
        .map(|(_, timing)| timing)
}

fn warnings(state: &State, (exam, number): (ExamId, u32), new: Timing) -> Vec<String> {
    let (mut found, portals) = (Vec::new(), state.portal_board().portals);
    if portals.is_empty() {
        found.push("no portal is invited yet, so nobody sees it".to_owned());
    } else if new.objections_until.is_some() && !portals.iter().any(|one| one.takes_objections) {
        found.push("no portal takes objections; invite one again, and say that it does".into());
    }
    found.extend(
        portals
            .iter()
            .filter(|one| one.is_offline)
            .map(|one| format!("{} gets it only on a USB drive", one.url)),
    );
    let waiting = portals.iter().filter(|one| !state.may_serve(one));
    found
        .extend(waiting.map(|one| format!("{} gets nothing until officers approve the link to it", one.url)));
    found.extend(crate::prepare::board::warning(state));
    let is_provisional = state
        .publications(exam)
        .any(|one| one.value.number == number && !one.value.stage.has_results());
    if is_provisional && new.objections_until.is_none() {
        found.push("this provisional key has no closing time, so it takes no objections".into());
    }
    for (other, timing) in state.timings_at(exam, Instant(new.live_at.0 - 1)) {
        if other < number && timing.objections_until.is_some_and(|until| until > new.live_at) {
            found.push(format!("publication {other} takes no more objections once this one is live, although its closing time is later"));
        }
    }
    let newest = state.next_publication(exam) - 1;
    if newest > number {
        found.push(format!(
            "publication {newest} is newer, and candidates see the newest one that is live"
        ));
    }
    found
}

//! Decrypts candidates' lists of objections, and stores the new ones. Importing the same list again is idempotent.

use ops_api::publish::objections::{ImportObjections, ObjectionsImported};
use portal_format::{objections::ListEntry, wire::Page};
use protocol::{exam::ExamId, ids::CandidateId};
use state::portal::{OBJECTIONS_PER_COMMAND_MAX, PortalCommand};

use super::command;
use crate::{Caller, Handler, Service, ServiceError, blocking, lookup};

impl Handler for ImportObjections {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let page = serde_json::from_slice(&self.body.0)
            .map_err(|error| ServiceError::bad_request(format!("this is no page of objections: {error}")))?;
        collect(
            &service,
            &caller.audit_name(),
            &lookup::exam(&service, &self.exam)?.name,
            page,
        )
        .await
    }
}

/// Stores the new objections of `page`, and waits until this coordinator has applied them.
pub(crate) async fn collect(
    service: &Service,
    by: &str,
    name: &str,
    page: Page,
) -> Result<ObjectionsImported, ServiceError> {
    let (own, exam, name) = (service.clone(), ExamId::of(name), name.to_owned());
    let (new, counts) = blocking::run(move || open(&own, &name, &page)).await?;
    if new.is_empty() {
        return Ok(counts);
    }
    service.has_room()?;
    let (mut whole, mut awaiting) = (Vec::new(), Vec::new());
    for (id, entry) in new {
        if entry.awaited().is_some() {
            awaiting.push((id, entry.objection));
        } else {
            whole.push((id, entry.objection));
        }
    }
    for some in whole.chunks(OBJECTIONS_PER_COMMAND_MAX) {
        let store = PortalCommand::Collect(exam, some.to_vec());
        service.centre.propose(by, command(store)).await?;
    }
    for some in awaiting.chunks(OBJECTIONS_PER_COMMAND_MAX) {
        let store = PortalCommand::CollectAwaitingEvidence(exam, some.to_vec());
        service.centre.propose(by, command(store)).await?;
    }
    let last = awaiting.last().or(whole.last());
    service
        .wait_until_applied(|state| {
            last.is_none_or(|(id, one)| !state.lacks_objection(exam, *id, one))
                .then_some(counts.clone())
        })
        .await
}

fn open(service: &Service, name: &str, page: &Page) -> (Vec<(CandidateId, ListEntry)>, ObjectionsImported) {
    let (key, exam) = (service.cluster_key.portal_key(), ExamId::of(name));
    let (mut new, mut counts) = (Vec::new(), ObjectionsImported::default());
    for list in &page.lists {
        let id = list.candidate;
        let opened = list
            .bytes()
            .and_then(|sealed| key.record_key(name, id).open_entries(&sealed));
        let Some(all) = opened
            .ok()
            .filter(|all| all.iter().all(|one| one.objection.refusal().is_none()))
        else {
            counts.unreadable.push(id);
            continue;
        };
        for one in all {
            if service
                .centre
                .read(|state| state.lacks_objection(exam, id, &one.objection))
            {
                new.push((id, one));
            } else {
                counts.known += 1;
            }
        }
    }
    counts.new = new.len() as u32;
    (new, counts)
}

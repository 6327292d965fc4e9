//! Restores objections and evidence that a portal has lost. The leader compares the portal's lists with the collected
//! ones once after each start of the portal. Candidates may object meanwhile, so each list is merged with the portal's
//! and stored by compare-and-swap.

use std::{collections::BTreeMap, ops::Bound, time::Duration};

use exams::portal::Objection;
use portal_format::objections::ListEntry;
use protocol::{exam::ExamId, hash::Hash, ids::CandidateId};
use state::portal::Portal;

use super::{
    alarms,
    evidence_copier::exams_with_objections,
    evidence_sources::{Attached, Sources},
};
use crate::{
    Service, ServiceError, blocking,
    cache::PortalTask,
    publish::{objections::Round, portal_client::Client},
};

const POLL_EVERY: Duration = Duration::from_secs(2);
const BACKOFF_MAX: Duration = Duration::from_mins(1);

struct Refill<'a> {
    service: &'a Service,
    client: &'a Client,
    sources: Sources<'a>,
}

pub(super) async fn run(service: &Service, portal: &Portal) {
    // Errors in creating the client or fetching the status are reported by the task that watches the portal.
    let Ok(client) = Client::new(&service.cluster_key, portal) else {
        return;
    };
    let (mut refilled, mut pause) = (None, POLL_EVERY);
    loop {
        if let Ok(said) = client.status().await
            && said.instance.is_some()
            && said.instance != refilled
        {
            let outcome = Refill {
                service,
                client: &client,
                sources: Sources::new(service),
            }
            .all()
            .await;
            // Do not report a first failure. It is routine when a candidate has changed their list meanwhile.
            let lasting = outcome.as_ref().err().filter(|_| pause > POLL_EVERY);
            let problem =
                lasting.map(|error| format!("it does not get its lost objections back: {}", error.message));
            alarms::note(service, &portal.url, PortalTask::Refill, Vec::from_iter(problem));
            (refilled, pause) = if outcome.is_ok() {
                (said.instance, POLL_EVERY)
            } else {
                (None, BACKOFF_MAX.min(pause * 2))
            };
        }
        tokio::time::sleep(pause).await;
    }
}

impl Refill<'_> {
    /// Restores the lost objections of all exams, starting with the exam whose objections close last. A failure in one
    /// exam does not hold up the others.
    async fn all(&self) -> Result<(), ServiceError> {
        let (mut exams, mut outcome) = (self.service.centre.read(exams_with_objections), Ok(()));
        exams.sort_by_key(|(_, until)| std::cmp::Reverse(*until));
        for (exam, _) in exams {
            outcome = outcome.and(self.exam(&exam).await);
        }
        outcome
    }

    async fn exam(&self, name: &str) -> Result<(), ServiceError> {
        let (service, exam) = (self.service.clone(), ExamId::of(name));
        let (mut rest, mut after) = (blocking::run(move || collected(&service, exam)).await?, None);
        while !rest.is_empty() {
            let lists = self.client.objections(name, None, after).await?.lists;
            let last = lists.last().map(|list| list.candidate);
            if last <= std::mem::replace(&mut after, last) {
                break;
            }
            for list in lists {
                if let (Some(objections), Ok(held)) = (rest.remove(&list.candidate), list.bytes()) {
                    self.list(name, list.candidate, Some(&held), objections).await?;
                }
            }
        }
        for (candidate, objections) in rest {
            self.list(name, candidate, None, objections).await?;
        }
        Ok(())
    }

    async fn list(
        &self,
        exam: &str,
        candidate: CandidateId,
        held: Option<&[u8]>,
        mut collected: Vec<Objection>,
    ) -> Result<(), ServiceError> {
        let key = self.service.cluster_key.portal_key().record_key(exam, candidate);
        // Leave a damaged list alone, because it may have contained more than the centre has. Collecting it raises an
        // alarm.
        let Ok(mut list) = held.map_or(Ok(Vec::new()), |sealed| key.open_entries(sealed)) else {
            return Ok(());
        };
        collected.retain(|one| {
            list.iter()
                .all(|entry| entry.objection.place() != one.place() || entry.objection.at < one.at)
        });
        if collected.is_empty() {
            return Ok(());
        }
        for one in collected {
            if let Some(file) = one.evidence
                && let Some(sealed) = self
                    .sources
                    .get(&Attached {
                        exam: exam.into(),
                        candidate,
                        id: file.id,
                    })
                    .await
            {
                self.client
                    .restore_evidence(exam, candidate, file.id, sealed)
                    .await?;
            }
            list.retain(|entry| entry.objection.place() != one.place());
            list.push(ListEntry::from(one));
        }
        list.sort_by_key(|entry| entry.objection.place());
        let sealed = key.seal_entries(&list).map_err(ServiceError::fault)?;
        Ok(self
            .client
            .restore_list(exam, candidate, held.map(Hash::blake3), sealed)
            .await?)
    }
}

/// Returns an exam's collected objections by candidate, including withdrawn ones. Blocks the thread.
fn collected(service: &Service, exam: ExamId) -> BTreeMap<CandidateId, Vec<Objection>> {
    let mut all = BTreeMap::<_, Vec<_>>::new();
    for round in Round::all_of(service, exam) {
        for (candidate, objection) in round.objections_from(Bound::Unbounded) {
            all.entry(candidate).or_default().push(objection);
        }
    }
    all
}

//! The task by which each coordinator fetches its own copy of the evidence files attached to collected objections. The
//! list of files is derived from the state, so nothing about the copies is replicated.

use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    time::Duration,
};

use cluster::{evidence_files::EvidenceId, keys::authority::system_time};
use portal_format::wire::Page;
use protocol::exam::ExamId;
use state::State;
use tokio::time::Instant;

use super::evidence_sources::{Attached, Sources};
use crate::{
    Service, ServiceError, blocking,
    publish::{objections::Round, portal_client::Client},
};

const DAY_MS: i64 = 86_400_000;
/// For this long after its objections close, an exam's evidence is checked after every state change. From then on it is
/// checked daily.
const RECENT_MS: i64 = 60 * DAY_MS;
const ALL_EVERY: Duration = Duration::from_hours(24);
/// The bounds of the pause between rounds, which is otherwise ten times the last round's duration.
const PAUSE_MIN: Duration = Duration::from_secs(1);
const PAUSE_MAX: Duration = Duration::from_secs(30);
/// How long evidence may be missing before an alarm is raised. Evidence from a USB drive arrives some time after its
/// objections.
const ALARM_AFTER: Duration = Duration::from_mins(1);
/// How long collecting a page of objections waits for their evidence. The background task fetches the rest afterwards.
const PREFETCH_WITHIN: Duration = Duration::from_secs(5);

pub(crate) async fn run(service: Service) {
    let (mut seen, mut all_due, mut problems) =
        (None, Instant::now(), BTreeMap::<String, (Instant, String)>::new());
    loop {
        let (began, version) = (Instant::now(), Some(service.centre.version()));
        let is_all_due = all_due <= began;
        if is_all_due {
            all_due = began + ALL_EVERY;
        }
        if std::mem::replace(&mut seen, version) != version || is_all_due || !problems.is_empty() {
            let (sources, recent) = (Sources::new(&service), service.now().plus_ms(-RECENT_MS));
            for (exam, until) in service.centre.read(exams_with_objections) {
                let since = problems.remove(&exam).map_or(began, |(since, _)| since);
                // Only recent exams raise an alarm, so that evidence lost long ago does not do so for ever.
                if (is_all_due || until > recent)
                    && let Err(error) = copy(&service, &sources, &exam).await
                    && until > recent
                {
                    problems.insert(exam, (since, error.message));
                }
            }
        }
        let lasting = problems
            .iter()
            .find(|(_, (since, _))| since.elapsed() > ALARM_AFTER);
        let problem = lasting.map(|(exam, (_, why))| format!("evidence of objections in exam {exam}: {why}"));
        service
            .centre
            .report_storage(|report| report.missing_evidence = problem);
        tokio::time::sleep((began.elapsed() * 10).clamp(PAUSE_MIN, PAUSE_MAX)).await;
    }
}

/// Returns the exams that have ever accepted objections, each with its latest deadline for them.
pub(super) fn exams_with_objections(state: &State) -> Vec<(String, protocol::time::Instant)> {
    let until = |exam| {
        state
            .timings(exam)
            .filter_map(|(_, timing)| timing.objections_until)
            .max()
    };
    state
        .exams_taking_objections()
        .into_iter()
        .filter_map(|exam| Some((state.exam(exam)?.name.clone(), until(exam)?)))
        .collect()
}

async fn copy(service: &Service, sources: &Sources<'_>, name: &str) -> Result<(), ServiceError> {
    let (own, exam) = (service.clone(), ExamId::of(name));
    let missing = blocking::run(move || compare(&own, exam)).await?;
    let mut lost = 0;
    for file in missing.map_err(|error| {
        ServiceError::conflict(format!("its folder cannot be read ({error}); check the disk"))
    })? {
        let file = Attached {
            exam: name.into(),
            candidate: file.candidate,
            id: file.hash,
        };
        match sources.get(&file).await {
            Some(sealed) => file.store(service, sealed).await?,
            None => lost += 1,
        }
    }
    if lost > 0 {
        return Err(ServiceError::conflict(format!(
            "no machine that answers has {lost} of the files; check the portal, or collect its USB drive again"
        )));
    }
    Ok(())
}

/// Returns the exam's missing files, and deletes those that candidates have replaced. A file less than a day old is
/// kept, because it may have arrived before its objection. Blocks the thread.
fn compare(service: &Service, exam: ExamId) -> io::Result<BTreeSet<EvidenceId>> {
    let (files, mut wanted) = (service.centre.evidence(), BTreeSet::new());
    let held = files.list(exam)?;
    for round in Round::all_of(service, exam) {
        wanted.extend(round.all_versions().filter_map(|(candidate, one)| {
            Some(EvidenceId {
                exam,
                candidate,
                hash: one.evidence?.id,
            })
        }));
    }
    for id in held.difference(&wanted) {
        files.remove_if_older(id, system_time(service.now().plus_ms(-DAY_MS)))?;
    }
    Ok(&wanted - &held)
}

/// Fetches the evidence of a page's new objections before they are collected, so that losing the portal a moment later loses no file.
pub(super) async fn prefetch(service: &Service, portal: &Client, name: &str, page: &Page) {
    let (key, exam) = (service.cluster_key.portal_key(), ExamId::of(name));
    let fetch_all = async {
        for list in &page.lists {
            let candidate = list.candidate;
            for one in list
                .bytes()
                .and_then(|sealed| key.record_key(name, candidate).open_objections(&sealed))
                .unwrap_or_default()
            {
                if let Some(file) = one.evidence
                    && service
                        .centre
                        .read(|state| state.lacks_objection(exam, candidate, &one))
                {
                    let sealed = portal.evidence(name, candidate, file.id).await?;
                    Attached {
                        exam: name.into(),
                        candidate,
                        id: file.id,
                    }
                    .store(service, sealed)
                    .await?;
                }
            }
        }
        Ok::<_, ServiceError>(())
    };
    // Failures are ignored. The background task retries, and raises the alarm if necessary.
    let _ = tokio::time::timeout(PREFETCH_WITHIN, fetch_all).await;
}

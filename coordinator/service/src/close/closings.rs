//! Handlers that close an exam and export the files of its editions (the signed versions of its answer sheets).
//! [`crate::close::sheets`] writes the answer sheets once two officers have approved.

mod arrivals;
mod cancellations;
pub(crate) mod conditions;
pub(crate) mod differences;
pub(crate) mod exceptions;
mod further;
mod included;
mod take_back;

use std::collections::BTreeSet;

use ops_api::{
    Download, NamedCandidates,
    close::closings::{
        AdoptSittings, CloseExam, ClosingPreview, EditionRow, EditionStage, ExportClosing, ListEditions,
        PreviewClosing,
    },
    download::{NDJSON, TEXT},
    prepare::namesakes::PeopleToCheck,
};
use papers::plural;
use protocol::{
    exam::ExamId,
    ids::{CandidateId, SittingId},
    time::Instant,
};
use state::{
    Act, State, SubjectCommand,
    closings::{self, ClosingCommand, Stage},
};

use crate::{
    Caller, ErrorKind, Handler, Service, ServiceError, access::approvals, blocking, close::sheets::Sheets,
    exam_day::deliveries, lookup, machines::logs::reconciliation,
};

const SHEETS_PER_CHUNK: usize = 200;

impl Service {
    pub(crate) fn sheets(&self) -> Sheets {
        Sheets {
            centre: self.centre.clone(),
            cluster_key: self.cluster_key.clone(),
        }
    }
}

fn act(command: ClosingCommand) -> Act {
    Act::Subject(SubjectCommand::Closing(command))
}

fn unclosed(service: &Service, exam: ExamId) -> BTreeSet<SittingId> {
    service
        .centre
        .read(|state| state.unclosed_sittings(exam).map(|one| one.id).collect())
}

impl Handler for PreviewClosing {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        preview(&service, lookup::exam(&service, &self.exam)?.id()).await
    }
}

pub(crate) async fn preview(service: &Service, exam: ExamId) -> Result<ClosingPreview, ServiceError> {
    let sittings = unclosed(service, exam);
    deliveries::await_confirmations(service, &sittings, None).await;
    let (nodes, outstanding) = reconciliation::missing(service, &sittings).await;
    let refusal = match conditions::require_over(service, exam, sittings.clone()).await {
        Ok(()) => None,
        Err(error) if error.kind == ErrorKind::Conflict => Some(service.zone().restate(&error.message)),
        Err(error) => return Err(error),
    };
    let signs_differently = match refusal {
        None => further::resit_changes(service, exam, &sittings).await?,
        Some(_) => Vec::new(),
    };
    // This cache version ignores approvals, so that the second officer reuses the findings that were cached for the
    // first. An annulment changes the findings, but not the feed.
    let orders = service.centre.read(|state| state.adjustments_of(exam).count());
    let version = (
        service.feed_version().0 + orders as u64,
        service.report_version(sittings.iter().copied()).1,
    );
    let found = service
        .caches
        .closings
        .get(exam, version, findings(service, exam, &sittings))
        .await?;
    let differences = differences::preview(service, exam, &sittings).await?;
    // An examiner's test has no irregularities, and its people are never compared with the board's.
    let (irregularities, people) = if service.centre.read(|state| state.is_examiners_exam(Some(exam))) {
        (Vec::new(), PeopleToCheck::default())
    } else {
        (
            irregularities(service, &sittings, &found).await?,
            crate::prepare::namesakes::to_check(service, exam).await?,
        )
    };
    let (scale, _) = crate::publish::scale::at_closing(service, exam).await?;
    Ok(service.centre.read(|state| ClosingPreview {
        people,
        scale,
        differences,
        refusal,
        is_closed: state.is_closing_complete(exam),
        signs_differently,
        cases: crate::exam_day::cases::warning(state, exam, service.now()),
        irregularities,
        sittings: sittings.iter().copied().collect(),
        registered: state.registration_count(exam),
        nodes,
        outstanding,
        ..ClosingPreview::clone(&found)
    }))
}

/// Describes what could influence a result in these sittings. `found` is the outcome of [`findings`].
async fn irregularities(
    service: &Service,
    sittings: &BTreeSet<SittingId>,
    found: &ClosingPreview,
) -> Result<Vec<String>, ServiceError> {
    let mut all: Vec<_> = service.centre.read(|state| {
        let own = state
            .irregularities()
            .filter(|one| sittings.contains(&one.sitting));
        own.map(|one| format!("sitting {}: {}", one.sitting, one.text()))
            .collect()
    });
    all.extend(service.centre.read(State::marked_officer_warnings));
    all.extend(found.irregularities.iter().cloned());
    all.extend(crate::prepare::repeats::of_sittings(service, sittings).await?);
    // With no attempt at all, the preview's own count says as much.
    if found.attempts > 0 {
        let now = service.now();
        for id in sittings {
            all.extend(service.centre.read(|state| unattended(state, *id, now)));
        }
    }
    Ok(all)
}

/// Describes a sitting that has ended, and that none of its candidates is known to have begun.
fn unattended(state: &State, id: SittingId, now: Instant) -> Option<String> {
    let sitting = state.original_of(id).ok().filter(|original| original.id == id)?;
    if now < state.last_close(sitting) || state.has_anybody_begun(id) {
        return None;
    }
    let held = state
        .all_terms(sitting)
        .map(|terms| state.selected(sitting, terms.site))
        .filter(state::Terms::takes_place);
    let due: usize = held.map(|terms| state.members(&terms).len()).sum();
    (due > 0).then(|| {
        format!("sitting {id}: no attempt has arrived, although it was planned for {due} of the candidates")
    })
}

/// Computes the parts of a closing's preview that require a scan of all attempts.
async fn findings(
    service: &Service,
    exam: ExamId,
    sittings: &BTreeSet<SittingId>,
) -> Result<ClosingPreview, ServiceError> {
    let (mut attempts, [mut open, mut disputed, mut late, mut reopened, mut cancelled]) =
        (0, <[Vec<CandidateId>; 5]>::default());
    for sitting in sittings {
        let all = service.sheets().attempts_now(*sitting).await?;
        let void = cancellations::among(service, (exam, *sitting), all.keys().copied().collect()).await?;
        for (id, attempt) in all {
            let Some(attempt) = attempt else { continue };
            attempts += 1;
            reopened.extend(attempt.reopened.then_some(id));
            if void.contains(&id) {
                cancelled.push(id);
                continue;
            }
            open.extend(attempt.receipt.is_none().then_some(id));
            disputed.extend(attempt.is_disputed().then_some(id));
            late.extend((attempt.late_items > 0).then_some(id));
        }
    }
    let NamedCandidates { count, first } = reopened.into();
    let first: Vec<_> = first.iter().map(ToString::to_string).collect();
    let reopened = (count > 0).then(|| {
        format!(
            "{count} of the exams were opened again after their hand-in, among them those of {}",
            first.join(", ")
        )
    });
    Ok(ClosingPreview {
        irregularities: reopened.into_iter().collect(),
        attempts,
        open: open.into(),
        cancelled: cancelled.into(),
        disputed: disputed.into(),
        late: late.into(),
        ..ClosingPreview::default()
    })
}

impl Handler for CloseExam {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?.id();
        service.has_room()?;
        reconciliation::arrived(&service).await;
        let sittings = unclosed(&service, exam);
        let act = act(match crate::publish::scale::at_closing(&service, exam).await?.1 {
            Some(scale) => ClosingCommand::CloseWithScale(exam, sittings, scale),
            None => ClosingCommand::Close(exam, sittings),
        });
        approvals::check_needs(&service, &caller, &act, self.body).await?;
        differences::require_seen(&service, exam, self.differences).await?;
        approvals::submit_checked(&service, &caller, act).await
    }
}

impl Handler for AdoptSittings {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?.id();
        let sittings = service
            .centre
            .read(|state| state.with_related(self.body.sittings));
        approvals::decide(&service, &caller, act(ClosingCommand::Adopt(exam, sittings))).await
    }
}

impl Handler for ListEditions {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?.id();
        let mut rows: Vec<_> = service.centre.read(|state| {
            state
                .editions(exam)
                .map(|row| shown(&service, state, exam, row))
                .collect()
        });
        if caller.examiner().is_some() {
            // The audit log's length and hash depend on everything that the board does.
            for row in &mut rows {
                (row.audit_entries, row.audit_hash) = (0, String::new());
            }
        }
        Ok(rows)
    }
}

fn shown(service: &Service, state: &State, exam: ExamId, row: &closings::EditionRow) -> EditionRow {
    let edition = &row.edition;
    let sittings: Vec<_> = edition.sittings.iter().map(ToString::to_string).collect();
    let closed = || {
        format!(
            "the closing of {} {}",
            plural::form(sittings.len(), "sitting", "sittings"),
            sittings.join(", ")
        )
    };
    EditionRow {
        number: edition.number,
        is_exception: edition.exception.is_some(),
        what: edition
            .exception
            .as_ref()
            .map_or_else(closed, |one| state.describe_scope(&one.scope)),
        reason: edition.exception.as_ref().map(|one| one.reason.clone()),
        by: edition.by.clone(),
        at: edition.at.0,
        stage: match row.stage {
            Stage::Writing => EditionStage::Writing,
            Stage::TakingBack(_) => EditionStage::TakingBack,
            Stage::Signed(..) => EditionStage::Signed,
        },
        sheets: row.sheet_count(),
        has_differences: state.differences_part(exam, edition.number, 0).is_some(),
        root: row.signature().map(|signature| signature.root.to_string()),
        audit_entries: edition.audit_entries,
        audit_hash: edition.audit_hash.to_string(),
        logs: edition.heads.0.len() as u64,
        key: service.cluster_key.board_key().public(),
    }
}

impl Handler for ExportClosing {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let (exam, number) = (lookup::exam(&service, &self.exam)?.id(), self.number);
        let signed = service.centre.read(|state| {
            let row = state.edition(exam, number)?;
            Some((
                row.signature()?.proof.clone(),
                row.candidates().collect::<Vec<_>>(),
            ))
        });
        let (proof, candidates) = signed.ok_or_else(|| {
            ServiceError::not_found(format!("exam {} has no signed edition {number}", self.exam))
        })?;
        let is_names = match self.file.as_str() {
            "proof" => return Ok(Download::new(TEXT, [Ok(proof.into_bytes())].into_iter())),
            "differences" => {
                return Ok(Download::new(
                    NDJSON,
                    service.sheets().stored_list(exam, number).map(Ok),
                ));
            }
            "sheets" => false,
            "names" => true,
            other => {
                return Err(ServiceError::bad_request(format!(
                    "file: `{other}` is not proof, sheets, names or differences"
                )));
            }
        };
        let chunks = blocking::split(candidates, SHEETS_PER_CHUNK).map(move |some| {
            let mut bytes = Vec::new();
            for id in some {
                let stored = service
                    .centre
                    .read(|state| state.sheet_in(exam, number, id))
                    .ok_or("a sheet is missing")?;
                let (sheet, name) = stored.lines();
                bytes.extend_from_slice(if is_names { name } else { sheet });
                bytes.push(b'\n');
            }
            Ok(bytes)
        });
        Ok(Download::new(NDJSON, chunks))
    }
}

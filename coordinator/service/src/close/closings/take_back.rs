//! Recovers closings and exceptions from the board's exported copy ("taking back"), after the centre was restored from
//! an older backup. One officer is enough: the board's signature proves that two approved, and no sheet counts until
//! all sheets match the signed root.

use exams::{Patch, tree::Proof};
use ops_api::close::closings::{
    EditionRow, FinishTakeBack, TakeBackDifferences, TakeBackEdition, TakeBackSheets,
};
use protocol::{exam::ExamId, ids::CandidateId, limits::ROSTER_PAGE_MAX};
use state::closings::{self, ClosingCommand, SheetPart, Stage, StoredSheet};

use super::shown;
use crate::{APPLIED_WITHIN, Caller, Handler, Service, ServiceError, blocking, lookup};

impl Handler for TakeBackEdition {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?;
        let file = String::from_utf8_lossy(&self.body.0).into_owned();
        let Proof { manifest, root, .. } =
            Proof::verify(&file).map_err(|error| ServiceError::bad_request(error.to_string()))?;
        if manifest.key != service.cluster_key.board_key().public() {
            return Err(ServiceError::conflict(
                "another main server signed this closing; take this board's own files",
            ));
        }
        if manifest.exam != exam.name {
            return Err(ServiceError::conflict(format!(
                "this is the closing of exam {}",
                manifest.exam
            )));
        }
        let (exam, number) = (exam.id(), manifest.edition.number);
        let root_of = |number| {
            service
                .centre
                .read(|state| Some(state.edition(exam, number)?.signature()?.root))
        };
        let is_other = |held: Option<_>, given| held.is_some() && held != given;
        if is_other(root_of(number), Some(root))
            || is_other(root_of(number.saturating_sub(1)), manifest.previous)
        {
            return Err(ServiceError::conflict(format!(
                "edition {number} does not fit what this main server has signed: the exam was closed or changed twice. Tell the board's auditor"
            )));
        }
        if root_of(number).is_none() {
            service.has_room()?;
            service
                .sheets()
                .propose(
                    &caller.audit_name(),
                    ClosingCommand::TakeBack(exam, manifest.edition, file),
                )
                .await?;
        }
        current(&service, exam, number).await
    }
}

impl Handler for TakeBackSheets {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (exam, number) = (taking_back(&service, &self.exam, self.number)?, self.number);
        let (worker, sheets) = (service.clone(), service.sheets());
        let (parts, patches) = blocking::run(move || read(&worker, exam, &self.body.0)).await??;
        for some in patches.chunks(ROSTER_PAGE_MAX) {
            sheets
                .propose(
                    &caller.audit_name(),
                    ClosingCommand::Reinstate(exam, number, some.to_vec()),
                )
                .await?;
        }
        sheets.store(exam, number, parts).await?;
        current(&service, exam, number).await
    }
}

impl Handler for TakeBackDifferences {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let exam = taking_back(&service, &self.exam, self.number)?;
        if self.offset > u64::from(u32::MAX) {
            return Err(ServiceError::bad_request(
                "offset: a list of differences has at most 4 GiB",
            ));
        }
        let sheets = service.sheets();
        sheets
            .store_list((exam, self.number), self.offset, &self.body.0)
            .await?;
        current(&service, exam, self.number).await
    }
}

impl Handler for FinishTakeBack {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = taking_back(&service, &self.exam, self.number)?;
        service
            .sheets()
            .sign(exam, self.number, &caller.audit_name())
            .await?;
        current(&service, exam, self.number).await
    }
}

fn taking_back(service: &Service, name: &str, number: u32) -> Result<ExamId, ServiceError> {
    let exam = lookup::exam(service, name)?.id();
    let is_begun = |row: &closings::EditionRow| matches!(row.stage, Stage::TakingBack(_));
    if service
        .centre
        .read(|state| state.edition(exam, number).is_some_and(is_begun))
    {
        return Ok(exam);
    }
    Err(ServiceError::conflict(format!(
        "edition {number} of exam {name} is not being taken back; send its observer's file first"
    )))
}

/// The sheet parts to store, and patches for the registrations that changed between the backup and the closing.
type Read = (Vec<SheetPart>, Vec<(CandidateId, Patch)>);

fn read(service: &Service, exam: ExamId, body: &[u8]) -> Result<Read, ServiceError> {
    let mut lines = body
        .split(|byte| *byte == b'\n')
        .map(<[u8]>::trim_ascii_end)
        .filter(|line| !line.is_empty());
    let (mut parts, mut patches) = Read::default();
    while let Some(line) = lines.next() {
        let stored = StoredSheet::from_lines(line, lines.next().unwrap_or_default());
        let both = stored.sheet().and_then(|sheet| Ok((sheet, stored.identity()?)));
        let (sheet, identity) = both.map_err(|error| {
            ServiceError::bad_request(format!("these are not sheets with their names: {error}"))
        })?;
        let id = sheet.candidate;
        if identity.candidate != id || identity.hash() != sheet.name_hash {
            return Err(ServiceError::conflict(format!(
                "the name beside the sheet of candidate {id} is not the one that was signed"
            )));
        }
        if let Some(held) = service
            .centre
            .read(|state| Some(state.registered(exam, id)?.registration.clone()))
        {
            let patch = sheet.patch(&identity, held.extra_permille);
            if !exams::sheet::is_same_person(&held, &patch.apply(&held)) {
                patches.push((id, patch));
            }
        }
        parts.extend(stored.parts(id));
    }
    Ok((parts, patches))
}

async fn current(service: &Service, exam: ExamId, number: u32) -> Result<EditionRow, ServiceError> {
    service.centre.is_up_to_date(APPLIED_WITHIN).await;
    service
        .wait_until_applied(|state| Some(shown(service, state, exam, state.edition(exam, number)?)))
        .await
}

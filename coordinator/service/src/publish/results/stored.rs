//! Stores a publication's files in the state, as gzipped JSON split into parts, and reads them back.

use std::{io::Write as _, sync::Arc};

use exams::tlog::Tree;
use flate2::{Compression, read::GzDecoder, write::GzEncoder};
use protocol::{exam::ExamId, hash::Hash};
use results::{publication::Publication, summary::Counts};
use serde::{Deserialize, Serialize};
use state::{
    Command, SubjectCommand,
    results::{Draft, PART_BYTES_MAX, ResultCommand},
};

use super::sheets::Sheets;
use crate::{Caller, Service, ServiceError, blocking};

/// The summary of a publication that lists show without reading its files.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Brief {
    pub(super) note: String,
    pub(super) at: i64,
    pub(super) editions: u32,
    pub(super) candidates: u32,
    pub(super) counts: Counts,
    /// The state's fingerprint of the result's inputs, taken just before they were read. A publication has none if it
    /// was taken back, or made before version 0.9.0.
    #[serde(default)]
    pub(super) fingerprint: Option<Hash>,
    /// Whether the row names who took the publication back. The signed files do not name those who published it.
    #[serde(default)]
    pub(super) is_taken_back: bool,
}

pub(super) fn brief(row: &state::results::Publication) -> Brief {
    serde_json::from_str(&row.summary).unwrap_or_default()
}

/// Returns when the first officer requested a publication, as recorded in its manifest.
pub(crate) fn asked_at(row: &state::results::Publication) -> i64 {
    brief(row).at
}

pub(super) fn row(
    service: &Service,
    exam: ExamId,
    number: u32,
) -> Result<state::results::Publication, ServiceError> {
    let found = service.centre.read(|state| {
        let mut all = state.publications(exam);
        all.find(|one| one.value.number == number)
            .map(|one| one.value.clone())
    });
    found.ok_or_else(|| ServiceError::not_found(format!("this exam has no publication {number}")))
}

/// Reads a publication, or a draft that awaits its second officer. Blocks the thread.
pub(super) fn read(
    service: &Service,
    exam: ExamId,
    row: &state::results::Publication,
) -> Result<Arc<Publication>, ServiceError> {
    service.result_caches.publications.get(row.root, || {
        let bytes = service.centre.read(|state| state.publication_bytes(exam, row));
        let bytes =
            bytes.ok_or_else(|| ServiceError::conflict("another request has replaced this publication"))?;
        let files = serde_json::from_reader(std::io::BufReader::new(GzDecoder::new(bytes.as_slice())));
        Publication::read(files.map_err(ServiceError::fault)?).map_err(ServiceError::fault)
    })
}

/// Reads an exam's latest publication, if it has one. Blocks the thread.
pub(super) fn last(service: &Service, exam: ExamId) -> Result<Option<Arc<Publication>>, ServiceError> {
    let row = service
        .centre
        .read(|state| Some(state.publications(exam).next_back()?.value.clone()));
    row.map(|row| read(service, exam, &row)).transpose()
}

/// Stores `publication` as the exam's draft, and returns the row by which a command refers to it. Only a
/// publication that is taken back has no `fingerprint`.
pub(super) async fn write(
    (service, caller): (&Service, &Caller),
    exam: ExamId,
    (publication, root): (Publication, Hash),
    fingerprint: Option<Hash>,
) -> Result<state::results::Publication, ServiceError> {
    service.has_room()?;
    let Publication { files, manifest, .. } = publication;
    let packed = blocking::run(move || {
        let mut packer = GzEncoder::new(Vec::new(), Compression::fast());
        packer.write_all(&serde_json::to_vec(&files)?)?;
        packer.finish()
    });
    let mut draft = Draft::default();
    for part in packed.await?.map_err(ServiceError::fault)?.chunks(PART_BYTES_MAX) {
        let command = ResultCommand::Draft {
            exam,
            after: draft,
            part: part.to_vec().into(),
        };
        propose(service, caller, command).await?;
        draft = draft.with(part);
    }
    let brief = Brief {
        note: manifest.heading.note,
        at: manifest.heading.at.0,
        editions: manifest.editions.len() as u32,
        candidates: manifest.candidates,
        counts: manifest.counts,
        fingerprint,
        is_taken_back: fingerprint.is_none(),
    };
    Ok(state::results::Publication {
        number: manifest.heading.number,
        stage: manifest.heading.stage,
        root,
        draft,
        summary: serde_json::to_string(&brief).map_err(ServiceError::fault)?,
    })
}

pub(super) async fn propose(
    service: &Service,
    caller: &Caller,
    command: ResultCommand,
) -> Result<(), ServiceError> {
    let command = Command::Subject(SubjectCommand::Results(command));
    service.propose(caller, command).await.map(drop)
}

/// Recomputes a publication's Merkle tree. Fails if its root differs from the published one. Blocks the thread.
pub(super) fn tree(
    service: &Service,
    exam: ExamId,
    row: &state::results::Publication,
    publication: &Publication,
) -> Result<Arc<Tree>, ServiceError> {
    service.result_caches.trees.get(row.root, || {
        let sheets = Sheets::load(service, exam, Some(publication.manifest.editions.len()))?;
        let results = results::compute(&sheets.table, &publication.inputs).map_err(ServiceError::fault)?;
        let tree = publication.tree(&sheets.table, &results);
        if tree.root() != row.root {
            let number = row.number;
            return Err(ServiceError::fault(format!(
                "the sheets no longer give the root of publication {number}; use the board's copy"
            )));
        }
        Ok(tree)
    })
}

pub(super) fn last_final(service: &Service, exam: ExamId) -> Option<state::results::Publication> {
    service.centre.read(|state| {
        Some(
            state
                .publications(exam)
                .rfind(|one| one.value.stage.is_final())?
                .value
                .clone(),
        )
    })
}

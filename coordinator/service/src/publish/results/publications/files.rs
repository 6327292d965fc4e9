//! Lists an exam's publications, and exports their files. The Merkle leaves are recomputed on demand, and the board's
//! key signs only a root that two officers have published.

use std::sync::Arc;

use exams::tlog::Tree;
use ops_api::{
    Download,
    download::TEXT,
    publish::publications::{ExportCandidateFile, ExportPublication, ListPublications, PublicationRow},
};

use results::{
    candidate_file,
    publication::{Publication, names},
};
use state::results::Approved;

use crate::{
    Caller, Handler, Service, ServiceError, lookup,
    publish::results::{handler::on_exam, sheets::Sheets, stored},
};

const LEAVES_PER_CHUNK: usize = 1_000;

impl Handler for ListPublications {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?.id();
        Ok(service
            .centre
            .read(|state| state.publications(exam).map(shown).collect()))
    }
}

pub(super) fn shown(row: &Approved<state::results::Publication>) -> PublicationRow {
    let brief = stored::brief(&row.value);
    PublicationRow {
        number: row.value.number,
        stage: row.value.stage,
        note: brief.note,
        by: if brief.is_taken_back {
            format!(
                "officers whose names a restore has lost (taken back by {})",
                row.by
            )
        } else {
            row.by.clone()
        },
        at: brief.at,
        root: row.value.root.to_string(),
        editions: brief.editions,
        candidates: brief.candidates,
        counts: brief.counts,
    }
}

impl Handler for ExportPublication {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let (number, file) = (self.number, self.file);
        on_exam(&service, &self.exam, move |service, exam| {
            let row = stored::row(service, exam, number)?;
            let publication = stored::read(service, exam, &row)?;
            let tree = || stored::tree(service, exam, &row, &publication);
            let text = match file.as_str() {
                names::DECISIONS => publication.files.decisions.clone(),
                names::KEYS => publication.files.keys.clone(),
                names::MARKS => publication.files.marks.clone(),
                names::PROOF => sign(service, &publication, &*tree()?)?.to_string(),
                names::RESULTS => return Ok(leaves(tree()?)),
                other => {
                    return Err(ServiceError::bad_request(format!(
                        "file: a publication has no `{other}`"
                    )));
                }
            };
            Ok(whole(text))
        })
        .await
    }
}

impl Handler for ExportCandidateFile {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        on_exam(&service, &self.exam, move |service, exam| {
            let row = stored::row(service, exam, self.number)?;
            let publication = stored::read(service, exam, &row)?;
            let sheets = Sheets::load(service, exam, Some(publication.manifest.editions.len()))?;
            let place = sheets.place_of(self.candidate)?;
            let own = service.centre.read(|state| sheets.stored(state, self.candidate));
            let own = own.ok_or_else(|| ServiceError::fault("an answer sheet is missing"))?;
            let tree = stored::tree(service, exam, &row, &publication)?;
            let note = sign(service, &publication, &tree)?.note;
            let file = candidate_file::make(
                (&publication, &tree, &note),
                (&sheets.table, place),
                own.lines().into(),
            );
            Ok(whole(file.to_string()))
        })
        .await
    }
}

fn whole(text: String) -> Download {
    Download::new(TEXT, [Ok(text.into_bytes())].into_iter())
}

fn leaves(tree: Arc<Tree>) -> Download {
    let chunks = (1..tree.leaves().len())
        .step_by(LEAVES_PER_CHUNK)
        .map(move |from| {
            let some = tree.leaves()[from..].iter().take(LEAVES_PER_CHUNK);
            Ok(some
                .flat_map(|leaf| [leaf.as_slice(), b"\n"])
                .collect::<Vec<_>>()
                .concat())
        });
    Download::new(TEXT, chunks)
}

fn sign(
    service: &Service,
    publication: &Publication,
    tree: &Tree,
) -> Result<exams::tlog::ProofFile, ServiceError> {
    publication
        .sign(tree, &service.cluster_key.board_key())
        .map_err(ServiceError::fault)
}

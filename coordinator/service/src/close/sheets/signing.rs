//! Signs an edition. The root hash is computed from the sheets as they are stored, so the signature covers exactly what
//! every coordinator will read.

use std::collections::BTreeMap;

use cluster::keys::cluster_key::ClusterKey;
use exams::{
    difference::{ListError, Summary, read_list},
    edition::{ClosedSitting, Edition, Manifest},
    sheet::{Salts, Sheet},
    tree::{self, Proof},
};
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, SittingId},
};
use state::{
    State,
    closings::{ClosingCommand, EditionRow, Signature, Stage},
};

use super::{SheetError, Sheets};

/// The number of sheets that have an attempt in each sitting.
type Sat = BTreeMap<SittingId, u32>;

impl Sheets {
    /// Signs an edition whose sheets are all stored. An edition that is being recovered from the board's copy is only
    /// verified against its existing signature.
    pub(crate) async fn sign(&self, exam: ExamId, number: u32, by: &str) -> Result<(), SheetError> {
        let command = self.blocking(move |sheets| {
            let row = sheets
                .centre
                .read(|state| state.edition(exam, number).cloned())
                .ok_or(SheetError::Gone)?;
            let (lines, sat) = sheets.read_stored(exam, &row)?;
            let proof = match &row.stage {
                Stage::Writing => sheets.new_proof(exam, &row, lines, &sat)?,
                Stage::TakingBack(proof) => Proof::verify(proof)?
                    .check_sheets(lines)
                    .map(|()| proof.clone())?,
                Stage::Signed(..) => return Err(SheetError::Gone),
            };
            let signed = Proof::verify(&proof)?;
            let list: Vec<u8> = sheets.stored_list(exam, number).flatten().collect();
            if summary(&list)? != signed.manifest.differences {
                return Err(ListError::Altered.into());
            }
            Ok(ClosingCommand::Sign {
                exam,
                number,
                writes: row.writes,
                signature: Signature {
                    root: signed.root,
                    mac: sheets.cluster_key.edition_mac(exam, number),
                    proof,
                },
                sat: sat.into_keys().collect(),
            })
        });
        self.propose(by, command.await?).await?;
        tracing::info!(number, "an edition of answer sheets is signed");
        Ok(())
    }

    fn read_stored(&self, exam: ExamId, row: &EditionRow) -> Result<(Vec<Vec<u8>>, Sat), SheetError> {
        let (mut lines, mut sat) = (Vec::new(), Sat::new());
        for id in row.candidates() {
            let (line, sheet) = self
                .checked(exam, row.edition.number, id)
                .map_err(|why| SheetError::Malformed(id, why))?;
            for attempt in sheet.attempts {
                *sat.entry(attempt.sitting).or_default() += 1;
            }
            lines.push(line);
        }
        Ok((lines, sat))
    }

    /// Reads a stored sheet, and checks that the name stored with it and the registration both match its name hash. The
    /// root does not cover names, and results take them from the registrations. The medium may differ from the
    /// registration's, because a hall can correct it.
    fn checked(&self, exam: ExamId, number: u32, id: CandidateId) -> Result<(Vec<u8>, Sheet), String> {
        let (stored, registered) = self.centre.read(|state| {
            (
                state.sheet_in(exam, number, id),
                state.registration_for_sheet(exam, id),
            )
        });
        let stored = stored.ok_or("is incomplete")?;
        let both = stored.sheet().and_then(|sheet| Ok((sheet, stored.identity()?)));
        let (sheet, identity) = both.map_err(|error| format!("cannot be read: {error}"))?;
        let salts = Salts {
            sheet: sheet.salt,
            name: identity.salt,
        };
        let (expected, named) = Sheet::new(id, &registered.unwrap_or_default(), salts);
        let facts = |one: &Sheet| {
            (
                one.candidate,
                one.name_hash,
                one.category.clone(),
                one.disability,
                one.date_of_birth.clone(),
            )
        };
        if named != identity || facts(&expected) != facts(&sheet) {
            return Err("does not fit its name or its registration; import the exam's list again, and use the files as they were exported".into());
        }
        Ok((stored.lines().0.to_vec(), sheet))
    }

    fn new_proof(
        &self,
        exam: ExamId,
        row: &EditionRow,
        lines: Vec<Vec<u8>>,
        sat: &Sat,
    ) -> Result<String, SheetError> {
        let mut manifest = self.manifest(exam, &row.edition, sat).ok_or(SheetError::Gone)?;
        manifest.sheets = lines.len() as u32;
        manifest.differences = summary(&self.list_to_sign(exam, &row.edition))?;
        if let Some(exception) = row.edition.exception.as_ref().filter(|_| manifest.format >= 2) {
            // The new edition is not signed yet, so `State::sheet` still returns the sheet that it replaces.
            let registered = |id| {
                Some(
                    self.centre
                        .read(|state| state.sheet(exam, id))?
                        .sheet()
                        .ok()?
                        .district,
                )
            };
            manifest.outside_scope = row
                .candidates()
                .filter(|id| exception.scope.is_outside(registered(*id)))
                .collect();
        }
        Ok(tree::sign(&manifest, lines, &self.cluster_key.board_key())?)
    }

    /// Builds an edition's manifest, leaving `sheets`, `differences` and `outside_scope` empty. The edition need not be
    /// approved yet.
    pub(crate) fn manifest(&self, exam: ExamId, edition: &Edition, sat: &Sat) -> Option<Manifest> {
        let key = self.cluster_key.board_key();
        self.centre.read(|state| {
            let (named, labels) = (state.exam(exam)?, state.edition_labels(exam, edition.number)?);
            let (format, undelivered) = state.edition_format(exam, edition.number);
            let scale = state.approved_scale(exam).filter(|_| edition.number == 1);
            Some(Manifest {
                format: scale.map_or(format, |_| 3),
                scale: scale.cloned(),
                undelivered: undelivered.to_vec(),
                differences: None,
                exam: named.name.clone(),
                title: labels.title,
                board: labels.board,
                edition: edition.clone(),
                previous: state.sheets_root(exam),
                sheets: 0,
                sittings: closed_sittings(state, &self.cluster_key, exam, sat)?,
                districts: labels.districts,
                key: key.public(),
                outside_scope: Vec::new(),
            })
        })
    }
}

/// Parses the summary of an encoded list of differences. Returns `None` if the list is empty.
fn summary(list: &[u8]) -> Result<Option<Summary>, ListError> {
    (!list.is_empty()).then(|| Ok(read_list(list)?.0)).transpose()
}

fn closed_sittings(
    state: &State,
    cluster_key: &ClusterKey,
    exam: ExamId,
    sat: &Sat,
) -> Option<BTreeMap<SittingId, ClosedSitting>> {
    let closed = |id: &SittingId| {
        let sitting = state.sitting(*id)?;
        let paper = state.paper(sitting.paper)?;
        let key = state.answer_key(sitting.paper, paper.key_version)?;
        let one = ClosedSitting {
            title: sitting.title.clone(),
            paper: sitting.paper.to_string(),
            sealed: paper.blob,
            key_version: paper.key_version,
            key_hash: Hash::sha256(cluster_key.key_line(sitting.paper, &key.wrapped).ok()?.as_bytes()),
            attempts: sat.get(id).copied().unwrap_or_default(),
        };
        Some((*id, one))
    };
    state
        .editions(exam)
        .flat_map(|row| &row.edition.sittings)
        .map(closed)
        .collect()
}

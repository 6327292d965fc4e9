//! The codes file: an exam's record keys, each wrapped under its candidate's access code. The file has no hash of a
//! code and no check value, so only decrypting a record shows whether a code was right.

use std::io::Write;

use exams::tlog::BoardKey;
use protocol::{
    hash::Hash,
    ids::CandidateId,
    roster::{access_code_hash, normal_access_code},
};

use crate::{
    CentreKey, Error, ExamFile, FileName, PortalKeys, RecordKey,
    signed_file::{Revision, SignedFile, Writer},
    table::{self, Table},
};

const TABLE: &str = "codes";
const LINEAGE: &str = "lineage";

#[derive(Debug)]
pub struct Codes {
    file: SignedFile,
    table: Table,
}

/// Writes the whole codes file. `hashes` yields the hash of each candidate's access code. Only a test has
/// a [`lineage`](Codes::lineage).
pub fn write(
    out: impl Write,
    (exam, revision): (&str, Revision),
    (centre, portal, board): (&CentreKey, &PortalKeys, &BoardKey),
    hashes: impl Iterator<Item = (CandidateId, Hash)>,
    lineage: &[Revision],
) -> Result<(), Error> {
    let mut writer = Writer::new(out);
    let row = |(id, hash): (CandidateId, Hash)| {
        Ok((
            id.0,
            portal.mask(exam, hash, centre.record_key(exam, id).0).to_vec(),
        ))
    };
    table::write(&mut writer, TABLE, hashes.map(row))?;
    if !lineage.is_empty() {
        writer.json(LINEAGE, &lineage)?;
    }
    writer.finish(FileName::Exam(exam.into(), ExamFile::Codes), revision, board)
}

impl Codes {
    /// Fails for a file of another kind.
    pub fn open(file: SignedFile) -> Result<Self, Error> {
        let table = Table::open(&file, TABLE)?;
        Ok(Self { file, table })
    }

    pub fn file(&self) -> &SignedFile {
        &self.file
    }

    /// Reads the time of a test's first closing, followed by the revisions of its publications. The list only grows,
    /// unless a restored centre has closed or published again under the same name. It is empty for a board's exam, and
    /// in files from before version 0.9.0.
    pub fn lineage(&self) -> Result<Vec<Revision>, Error> {
        match self.file.section(LINEAGE) {
            Ok(_) => self.file.json(LINEAGE),
            Err(_) => Ok(Vec::new()),
        }
    }

    /// Reads the numbers of the exam's candidates.
    pub fn candidates(&self) -> Result<Vec<CandidateId>, Error> {
        Ok(self
            .table
            .keys(&self.file)?
            .into_iter()
            .map(CandidateId)
            .collect())
    }

    /// Unwraps the candidate's record key with the `typed` access code. **A wrong code also yields a key; it is right
    /// only if it opens a record.** Returns `None` if the exam lacks the candidate, or the code is malformed.
    pub fn record_key(
        &self,
        keys: &PortalKeys,
        candidate: CandidateId,
        typed: &str,
    ) -> Result<Option<RecordKey>, Error> {
        let Some((code, wrapped)) = normal_access_code(typed).zip(self.table.get(&self.file, candidate.0)?)
        else {
            return Ok(None);
        };
        let wrapped = wrapped
            .try_into()
            .map_err(|_| Error::damaged("a key has the wrong length"))?;
        let hash = access_code_hash(&keys.code_key, candidate, &code);
        Ok(Some(RecordKey(keys.mask(self.file.exam(), hash, wrapped))))
    }
}

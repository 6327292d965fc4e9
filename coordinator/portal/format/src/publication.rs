//! The portal's file of one publication. Public data is stored unencrypted. Each candidate's own data is in their
//! [`Record`], which is encrypted and outside the signed Merkle tree.

mod orders;
mod shifts;
mod write;

use std::collections::BTreeMap;

use exams::tlog::ProofFile;
use protocol::{
    hash::Hash,
    ids::{CandidateId, SittingId},
};
use results::{
    Mark, OutOf, PaperGroup, Points, Status,
    candidate_file::Extra,
    keys::KeyVersion,
    publication::{Leaf, Manifest},
    rules::Percent,
    summary::Counts,
};
use serde::{Deserialize, Serialize};

pub use self::{
    orders::{Approval, OwnEffect, OwnHold, OwnOrder},
    write::{Source, write},
};
use crate::{
    Error, ExamFile, FileName, PortalKeys, RecordKey,
    certificate::CertificateId,
    signed_file::{SignedFile, Span},
    table::Table,
    tree,
};

const HEAD: &str = "head";
const KEYS: &str = "keys";
const RECORDS: &str = "records";
const CERTIFICATES: &str = "certificates";

/// The public part of a publication.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Head {
    /// The auditor's file `publication.tlog-proof`, which contains the manifest and the signed root.
    pub proof: String,
    /// The paper and question order of every closed sitting.
    pub sittings: BTreeMap<SittingId, SittingOrder>,
    /// The number of candidates with each status, keyed by district name. Empty for a provisional key.
    pub districts: BTreeMap<String, Counts>,
    /// The pass mark of each group. Empty for a provisional key, or if the exam has no pass mark.
    pub pass_marks: Vec<PassMark>,
    /// How many candidates are ranked on each paper, and how the papers are compared. Empty for a provisional key, and
    /// in a file of 0.5.0.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub papers: Vec<PaperGroup>,
    /// The number of candidates who qualify only because of marks awarded by an order. `None` if no declared result
    /// includes such marks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub qualified_by_award: Option<u32>,
    /// The results by sitting, if there are several sittings. Groups so small that they would identify people are
    /// omitted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub shifts: Vec<results::summary::SittingResult>,
    /// The number of the earlier publication, if any, that fixed the scale for equating papers of different difficulty.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scale_fixed_by: Option<u32>,
}

/// The pass mark of one group of candidates for one maximum total. The number who reached it is omitted, because that
/// would show whether candidates with withheld results passed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PassMark {
    /// The candidates that the rule applies to, in English.
    pub group: String,
    /// The percentage that the rule requires.
    pub pass: Percent,
    /// The maximum total, which differs where questions were dropped for a medium.
    pub max: Points,
    /// The lowest total that passes.
    pub needed: Points,
}

/// The data needed to show each candidate the paper in the order in which they saw it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SittingOrder {
    /// The sitting's paper, such as `1v1`.
    pub paper: String,
    /// The secret for [`protocol::order::of_candidate`]. The portal never reveals it.
    pub order_secret: Hash,
}

/// Everything that a publication contains about one candidate.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    /// The index of the candidate's leaf in the Merkle tree.
    pub index: u64,
    /// The candidate's [`Leaf`], as a line of JSON.
    pub leaf: String,
    /// The candidate's [`exams::sheet::Sheet`], as a line of JSON.
    pub sheet: String,
    /// The candidate's [`exams::sheet::Identity`], as a line of JSON.
    pub name: String,
    /// The sitting of the attempt that the candidate may read. In a publication with results, it is `None` unless the
    /// candidate's result is declared, so also if it is withheld.
    pub sitting: Option<SittingId>,
    /// The manual marks given in that attempt.
    pub marks: Vec<Mark>,
    /// The attempt's total under a provisional key, unless the candidate is withheld or disqualified (`hold`). In a
    /// publication with results, the marks are in `leaf` instead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub total: Option<OutOf>,
    /// The board's reason why the result is withheld, the candidate is disqualified, or their sitting was cancelled.
    pub reason: String,
    /// In a provisional key, the withholding or disqualification that is in force.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hold: Option<OwnHold>,
    /// The board's orders that annul the candidate's attempt or award them marks, oldest first, including revoked ones.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub orders: Vec<OwnOrder>,
    /// Whether the candidate's last answers may not have reached the centre.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_incomplete: bool,
    /// The sections in which the candidate is below the minimum.
    pub missed_sections: Vec<String>,
    /// The candidate's certificate, if this or an earlier final result declared them qualified. It is valid only while
    /// the leaf says that they qualified.
    pub certificate: Option<CertificateId>,
}

/// An open publication file. Its manifest has been verified against a Merkle root that the board signed.
#[derive(Debug)]
pub struct PublicationFile {
    pub head: Head,
    /// The manifest, which is leaf 0 of the Merkle tree.
    pub manifest: Manifest,
    /// The root of the Merkle tree, which the board signed.
    pub root: Hash,
    proof: ProofFile,
    file: SignedFile,
    records: Table,
    certificates: Table,
}

impl Record {
    /// Parses the candidate's leaf, which contains their declared result.
    pub fn leaf(&self) -> Result<Leaf, Error> {
        serde_json::from_str(&self.leaf).map_err(Error::damaged)
    }
}

impl PublicationFile {
    /// Opens a publication file, reading only its head and a sample of its indexes. `board_key` must be the key that
    /// `file` was opened with.
    pub fn open(file: SignedFile, board_key: &str) -> Result<Self, Error> {
        let head: Head = file.json(HEAD)?;
        let proof = ProofFile::parse(&head.proof).map_err(Error::damaged)?;
        let (manifest, signed) =
            Manifest::proved(&proof, &proof.extra, &proof.path).map_err(Error::damaged)?;
        if manifest.key != board_key {
            return Err(Error::Signature);
        }
        if *file.name()
            != FileName::Exam(
                manifest.exam.clone(),
                ExamFile::Publication(manifest.heading.number),
            )
        {
            return Err(Error::damaged("it holds another publication than its name says"));
        }
        Ok(Self {
            head,
            manifest,
            root: signed.root,
            proof,
            records: Table::open(&file, RECORDS)?,
            certificates: Table::open(&file, CERTIFICATES)?,
            file,
        })
    }

    pub fn file(&self) -> &SignedFile {
        &self.file
    }

    /// Checks every byte against the signature, and the tree, the keys and the number of records against the signed root.
    pub fn check_whole(&self) -> Result<(), Error> {
        self.file.check_whole()?;
        self.keys()?;
        if tree::root(&self.file, self.size())? != Some(self.root) || self.records.len() + 1 != self.size() {
            return Err(Error::damaged("its records are not those of the signed root"));
        }
        Ok(())
    }

    /// Returns the number of ranked candidates. It is `None` for a file of 0.5.0 with withheld results, because those
    /// may include absentees, who have no rank.
    pub fn ranked(&self) -> Option<u32> {
        if !self.head.papers.is_empty() {
            return Some(
                self.head
                    .papers
                    .iter()
                    .map(|one| one.candidates)
                    .fold(0, u32::saturating_add),
            );
        }
        let counts = &self.manifest.counts;
        let declared = [Status::Qualified, Status::NotQualified, Status::Scored];
        (!counts.contains_key(&Status::Withheld)).then(|| {
            declared
                .iter()
                .filter_map(|one| counts.get(one).copied())
                .fold(0, u32::saturating_add)
        })
    }

    /// Returns whether both publications can belong to one exam's history: their chains of roots must agree as far as
    /// both go.
    pub fn is_consistent_with(&self, other: &Self) -> bool {
        let roots = |one: &Self| [one.manifest.heading.previous.as_slice(), &[one.root]].concat();
        roots(self)
            .into_iter()
            .zip(roots(other))
            .all(|(one, other)| one == other)
    }

    /// Returns every version of each paper's answer key, oldest first. They are parsed on every call.
    pub fn keys(&self) -> Result<Vec<KeyVersion>, Error> {
        let lines: Vec<String> = self.file.json(KEYS)?;
        let hashes = lines.iter().map(|line| Hash::sha256(line.as_bytes()));
        if !hashes.eq(self.manifest.keys.iter().map(|one| one.hash)) {
            return Err(Error::damaged("its answer keys are not those of the manifest"));
        }
        let keys = lines.into_iter().zip(&self.manifest.keys);
        keys.map(|(line, one)| KeyVersion::new(one.version, one.at, line).map_err(Error::damaged))
            .collect()
    }

    /// Returns the location in the file of the [`protocol::paper::Paper`] called `name`, which is stored as gzipped
    /// JSON.
    pub fn paper(&self, name: &str) -> Option<Span> {
        self.file.section(&paper_section(name)).ok()
    }

    /// Decrypts the candidate's record. Returns `None` if there is none, or `key` is wrong, and fails if it is damaged.
    /// Signing in consists of opening a record successfully.
    pub fn record(&self, key: &RecordKey, candidate: CandidateId) -> Result<Option<Record>, Error> {
        self.open_row(&self.records, candidate.0, key)
    }

    /// Decrypts the record of a certificate's holder. Returns `None` if there is none, or the check code is wrong.
    pub fn certificate(&self, keys: &PortalKeys, id: &CertificateId) -> Result<Option<Record>, Error> {
        self.open_row(&self.certificates, id.serial, &id.key(keys))
    }

    /// Builds the same proof file that [`results::candidate_file::make`] produces at the centre. `keys` come from
    /// [`Self::keys`].
    pub fn candidate_file(&self, record: &Record, keys: &[KeyVersion]) -> Result<ProofFile, Error> {
        let sheet: exams::sheet::Sheet = serde_json::from_str(&record.sheet).map_err(Error::damaged)?;
        let key = |attempt: &exams::sheet::SheetAttempt| {
            let paper = &self.head.sittings.get(&attempt.sitting)?.paper;
            Some(keys.iter().rfind(|one| one.paper == *paper)?.line.clone())
        };
        let extra = Extra {
            leaf: record.leaf.clone(),
            manifest: String::from_utf8_lossy(&self.proof.extra).into_owned(),
            manifest_path: self.proof.path.clone(),
            sheet: record.sheet.clone(),
            name: record.name.clone(),
            keys: sheet.attempts.iter().filter_map(key).collect(),
            marks: record.leaf()?.result.map_or_default(|_| record.marks.clone()),
        };
        Ok(ProofFile {
            extra: serde_json::to_vec(&extra).map_err(Error::damaged)?,
            index: record.index,
            path: tree::path(&self.file, self.size(), record.index)?,
            note: self.proof.note.clone(),
        })
    }

    fn size(&self) -> u64 {
        u64::from(self.manifest.candidates) + 1
    }

    fn open_row(&self, table: &Table, row: u32, key: &RecordKey) -> Result<Option<Record>, Error> {
        match table.get(&self.file, row)? {
            Some(sealed) => key.open_json(&context(self.root), &sealed),
            None => Ok(None),
        }
    }
}

fn paper_section(name: &str) -> String {
    format!("paper {name}")
}

/// Returns the encryption context that binds a record to its publication.
fn context(root: Hash) -> String {
    format!("record {root}")
}

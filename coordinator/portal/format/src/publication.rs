//! One publication as a portal has it. What everybody may see stands in the clear. What is one candidate's stands in their [`Record`],
//! which is encrypted and outside the signed tree.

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

/// What belongs to no candidate.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Head {
    /// The auditor's `publication.tlog-proof`: the manifest and the signed root.
    pub proof: String,
    /// All that are closed.
    pub sittings: BTreeMap<SittingId, SittingOrder>,
    /// Counts by the district's name. Empty for a provisional key.
    pub districts: BTreeMap<String, Counts>,
    /// Empty for a provisional key, and without a pass mark.
    pub pass_marks: Vec<PassMark>,
    /// How many are ranked on each paper, and how the papers are compared. Empty for a provisional key, and in a file of 0.5.0.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub papers: Vec<PaperGroup>,
    /// How many are qualified and would not be without their awards. `None` if no declared result has an award.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub qualified_by_award: Option<u32>,
    /// The result by sitting, if there are several. Groups so small that they would identify people are left out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub shifts: Vec<results::summary::SittingResult>,
    /// The number of the earlier publication that has fixed the scale.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scale_fixed_by: Option<u32>,
}

/// What one group needs out of one maximum. How many reached it is left out, because that would show whether the withheld passed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PassMark {
    /// Whom the rule is for, in English.
    pub group: String,
    /// The rule's share.
    pub pass: Percent,
    /// It differs where questions were dropped for a medium.
    pub max: Points,
    /// The least total that passes.
    pub needed: Points,
}

/// What gives each candidate the paper as they had it in the hall.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SittingOrder {
    /// Such as `1v1`.
    pub paper: String,
    /// For [`protocol::order::of_candidate`]. The portal does not hand it out.
    pub order_secret: Hash,
}

/// All that a publication has of one candidate.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    /// The leaf's place in the tree.
    pub index: u64,
    /// The line of their [`Leaf`].
    pub leaf: String,
    /// The line of their [`exams::sheet::Sheet`].
    pub sheet: String,
    /// The line of their [`exams::sheet::Identity`].
    pub name: String,
    /// Of the attempt that they may read. The withheld and the disqualified have none in a result.
    pub sitting: Option<SittingId>,
    /// People's marks in that attempt.
    pub marks: Vec<Mark>,
    /// What a provisional key gives that attempt, unless there is a `hold`. A result has its marks in the leaf.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub total: Option<OutOf>,
    /// The board's words on why the result is withheld, or why they are disqualified or their sitting was cancelled.
    pub reason: String,
    /// In a provisional key, the withholding or disqualification that stands.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hold: Option<OwnHold>,
    /// The annulments and awards that name them, the oldest first. Revoked ones are among them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub orders: Vec<OwnOrder>,
    /// Whether their last answers may not have arrived.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_incomplete: bool,
    /// The sections in which they are below the minimum.
    pub missed_sections: Vec<String>,
    /// If this or an earlier final result has declared them qualified. It stands only while the leaf says so.
    pub certificate: Option<CertificateId>,
}

/// An open file of this kind, whose manifest is under a root that the board has signed.
#[derive(Debug)]
pub struct PublicationFile {
    /// As it is stored.
    pub head: Head,
    /// Leaf 0.
    pub manifest: Manifest,
    /// What the board signed.
    pub root: Hash,
    proof: ProofFile,
    file: SignedFile,
    records: Table,
    certificates: Table,
}

impl Record {
    /// What is declared about them.
    pub fn leaf(&self) -> Result<Leaf, Error> {
        serde_json::from_str(&self.leaf).map_err(Error::damaged)
    }
}

impl PublicationFile {
    /// Reads little. `board_key` is the one that `file` was opened with.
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

    /// What it was opened from.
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

    /// How many have a rank. A file of 0.5.0 cannot tell while results are withheld, because an absentee's can be withheld too.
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

    /// Whether one exam can have both: the later one names the root of the earlier.
    pub fn is_consistent_with(&self, other: &Self) -> bool {
        let roots = |one: &Self| [one.manifest.heading.previous.as_slice(), &[one.root]].concat();
        roots(self)
            .into_iter()
            .zip(roots(other))
            .all(|(one, other)| one == other)
    }

    /// Each version of each paper's key, the oldest first. Parses them at every call.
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

    /// Where a [`protocol::paper::Paper`] lies, as gzipped JSON.
    pub fn paper(&self, name: &str) -> Option<Span> {
        self.file.section(&paper_section(name)).ok()
    }

    /// `None` if there is none, or if the key is wrong. A record that opens is the sign-in.
    pub fn record(&self, key: &RecordKey, candidate: CandidateId) -> Result<Option<Record>, Error> {
        self.open_row(&self.records, candidate.0, key)
    }

    /// The record of a certificate's holder. `None` if there is none, or if the check code is wrong.
    pub fn certificate(&self, keys: &PortalKeys, id: &CertificateId) -> Result<Option<Record>, Error> {
        self.open_row(&self.certificates, id.serial, &id.key(keys))
    }

    /// Whether it has a certificate with this number, whatever the check code.
    pub fn has_certificate(&self, id: &CertificateId) -> Result<bool, Error> {
        Ok(self.certificates.get(&self.file, id.serial)?.is_some())
    }

    /// The file that [`results::candidate_file::make`] gives at the centre. `keys` are from [`Self::keys`].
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
            marks: record
                .leaf()?
                .result
                .map(|_| record.marks.clone())
                .unwrap_or_default(),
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

/// Binds a record to its publication.
fn context(root: Hash) -> String {
    format!("record {root}")
}

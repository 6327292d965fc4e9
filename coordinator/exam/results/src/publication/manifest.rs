//! Leaf 0 of a publication: which one it is, and the hashes of all that it rests on.

use std::collections::BTreeMap;

use exams::{
    Stage,
    tlog::{Checkpoint, ProofFile},
    tree::Proof,
};
use protocol::{hash::Hash, time::Instant};
use serde::{Deserialize, Serialize};

use crate::{
    Error, RulesVersion, SCORING,
    json::parse,
    keys::{self, KeyChange, KeyVersion},
    outcome::Counts,
};

/// The newest version of the manifest and of all files under it. Format 2 adds the undelivered sites and their candidates' status, and
/// may rest on editions in format 2. Format 3 adds the method of normalisation, and the scale that earlier results have fixed.
pub const FORMAT: u16 = 3;

/// Leaf 0. Every candidate gets it, so it names none of them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Manifest {
    /// From 1 to [`FORMAT`].
    pub format: u16,
    /// See [`SCORING`].
    pub scoring: u16,
    /// The exam's short name.
    pub exam: String,
    /// The exam's title.
    pub title: String,
    /// The board's name.
    pub board: String,
    /// What the officers asked for.
    pub heading: Heading,
    /// The closing and each exception, the oldest first.
    pub editions: Vec<ListedEdition>,
    /// BLAKE3 of each sealed paper that has a key here.
    pub papers: BTreeMap<String, Hash>,
    /// One for each line of `keys.jsonl`.
    pub keys: Vec<ListedKey>,
    /// The oldest first. The last counts.
    pub rules: Vec<RulesVersion>,
    /// SHA-256 of `decisions.json`.
    pub decisions: Hash,
    /// SHA-256 of `marks.jsonl`.
    pub marks: Hash,
    /// How many leaves follow.
    pub candidates: u32,
    /// Empty for a provisional key.
    pub counts: Counts,
    /// The board's public key, as a C2SP verifier key.
    pub key: String,
}

/// Which publication it is.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Heading {
    /// From 1 within its exam.
    pub number: u32,
    /// What it declares.
    pub stage: Stage,
    /// The board's words to the public. A correction has its reason here.
    pub note: String,
    /// When the first officer asked for it.
    pub at: Instant,
    /// The roots of all earlier publications, the oldest first.
    pub previous: Vec<Hash>,
    /// How many entries the audit log had then.
    pub audit_entries: u64,
    /// The hash of the last of them.
    pub audit_hash: Hash,
}

/// An edition of the sheets. Its own signed file has the reason and the candidates.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListedEdition {
    /// `closing`, or the scope of an exception.
    pub kind: String,
    /// How many sheets it has.
    pub sheets: u32,
    /// The officers, or `ops`.
    pub by: String,
    /// When the second approved.
    pub at: Instant,
    /// As its observer's file has it.
    pub root: Hash,
}

/// A version of an answer key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListedKey {
    /// Such as `1v1`.
    pub paper: String,
    /// As the centre counts them, from 1.
    pub version: u16,
    /// When it was imported, or approved.
    pub at: Instant,
    /// SHA-256 of its line.
    pub hash: Hash,
    /// Empty for the version that the closing signed.
    pub changes: Vec<KeyChange>,
}

impl Manifest {
    /// Refuses what a later version wrote.
    pub fn parse(line: &[u8]) -> Result<Self, Error> {
        #[derive(Deserialize)]
        struct Versions {
            format: u16,
            scoring: u16,
        }
        match parse("the manifest of a publication", line)? {
            Versions {
                format: 1,
                scoring: 1,
            }
            | Versions {
                format: 2,
                scoring: 2,
            }
            | Versions {
                format: FORMAT,
                scoring: SCORING,
            } => parse("the manifest", line),
            Versions { format, scoring } => Err(Error(format!(
                "the publication has format {format} and scoring rules {scoring}, which this version does not know; use a newer one"
            ))),
        }
    }

    /// Parses a manifest that the path shows as leaf 0 under the file's signed root.
    pub fn proved(file: &ProofFile, line: &[u8], path: &[Hash]) -> Result<(Self, Checkpoint), Error> {
        let manifest = Self::parse(line)?;
        let signed = file.signed_by(&manifest.key)?;
        let is_own = signed.origin == manifest.origin() && signed.size == u64::from(manifest.candidates) + 1;
        if !is_own || !signed.includes(line, 0, path) {
            return Err(Error(
                "the manifest is not the one that was signed: the file was altered".into(),
            ));
        }
        Ok((manifest, signed))
    }

    /// The name under which its root is signed.
    pub fn origin(&self) -> String {
        format!("pariksha/{}/publications/{}", self.exam, self.heading.number)
    }
}

impl ListedEdition {
    /// What a manifest says of this edition.
    pub fn of(proof: &Proof) -> Self {
        let edition = &proof.manifest.edition;
        Self {
            kind: edition
                .exception
                .as_ref()
                .map_or("closing", |one| one.scope.kind())
                .into(),
            sheets: proof.manifest.sheets,
            by: edition.by.clone(),
            at: edition.at,
            root: proof.root,
        }
    }
}

impl ListedKey {
    /// What a manifest says of these versions.
    pub fn all(versions: &[KeyVersion]) -> Vec<Self> {
        let listed = |(before, one): (Option<&KeyVersion>, &KeyVersion)| Self {
            paper: one.paper.clone(),
            version: one.version,
            at: one.at,
            hash: one.hash(),
            changes: before
                .map(|before| keys::changes(&before.set, &one.set))
                .unwrap_or_default(),
        };
        keys::with_previous(versions).map(listed).collect()
    }
}

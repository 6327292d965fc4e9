//! Leaf 0 of a publication, which identifies it and has the hashes of everything that it is based on.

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

/// The newest version of the manifest and of all files under it. Format 2 adds the undelivered sites and their
/// candidates' status, and may be based on editions in format 2. Format 3 adds the method of normalisation, and the
/// scale that earlier results have fixed. Format 4 adds the scale that officers have declared, and format 5 a
/// key's case folding.
pub const FORMAT: u16 = 5;

/// Leaf 0 of a publication. Every candidate gets a copy, so it names no candidate.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Manifest {
    /// The format version, from 1 to [`FORMAT`].
    pub format: u16,
    /// See [`SCORING`].
    pub scoring: u16,
    /// The exam's short name.
    pub exam: String,
    pub title: String,
    pub board: String,
    pub heading: Heading,
    /// The closing and each exception, the oldest first.
    pub editions: Vec<ListedEdition>,
    /// BLAKE3 of each sealed paper that has a key here.
    pub papers: BTreeMap<String, Hash>,
    /// One entry for each line of `keys.jsonl`.
    pub keys: Vec<ListedKey>,
    /// The versions of the rules, the oldest first. The last is in force.
    pub rules: Vec<RulesVersion>,
    /// SHA-256 of `decisions.json`.
    pub decisions: Hash,
    /// SHA-256 of `marks.jsonl`.
    pub marks: Hash,
    /// The number of candidates' leaves that follow this leaf.
    pub candidates: u32,
    /// The number of candidates with each status. Empty for a provisional key.
    pub counts: Counts,
    /// The board's public key, as a C2SP verifier key.
    pub key: String,
}

/// The part of a manifest that identifies the publication, and links it to earlier publications and the audit log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Heading {
    /// The publication's number within its exam, from 1.
    pub number: u32,
    pub stage: Stage,
    /// The board's note to the public. For a revised result, it gives the reason.
    pub note: String,
    /// When the first officer requested the publication.
    pub at: Instant,
    /// The roots of all earlier publications, the oldest first.
    pub previous: Vec<Hash>,
    /// The number of entries in the audit log at the time `at`.
    pub audit_entries: u64,
    /// The hash of the last of those audit entries.
    pub audit_hash: Hash,
}

/// An edition of the sheets. Its own signed file has the reason and the candidates.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListedEdition {
    /// `closing`, or the scope of an exception.
    pub kind: String,
    pub sheets: u32,
    /// The officers who approved the edition, or `ops` for the operators' token.
    pub by: String,
    /// When the second officer approved.
    pub at: Instant,
    /// The edition's signed root, as in its file for observers.
    pub root: Hash,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListedKey {
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// The key's version number at the centre, from 1.
    pub version: u16,
    /// When the key was imported, or its correction was approved.
    pub at: Instant,
    /// The SHA-256 hash of the key's line in `keys.jsonl`.
    pub hash: Hash,
    /// The changes from the paper's previous key. Empty for the version that the closing signed.
    pub changes: Vec<KeyChange>,
}

impl Manifest {
    /// Parses a manifest. Refuses a format or scoring version that this program does not know.
    pub fn parse(line: &[u8]) -> Result<Self, Error> {
        #[derive(Deserialize)]
        struct Versions {
            format: u16,
            scoring: u16,
        }
        match parse("the manifest of a publication", line)? {
            Versions {
                format: format @ 1..=FORMAT,
                scoring: scoring @ 1..=SCORING,
            } if format == scoring => parse("the manifest", line),
            Versions { format, scoring } => Err(Error(format!(
                "the publication has format {format} and scoring rules {scoring}, which this version does not know; use a newer one"
            ))),
        }
    }

    /// Parses the manifest `line`, and checks that `path` proves it to be leaf 0 under the signed root of `file`.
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

    /// Returns the checkpoint origin under which the publication's root is signed.
    pub fn origin(&self) -> String {
        format!("pariksha/{}/publications/{}", self.exam, self.heading.number)
    }
}

impl ListedEdition {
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
    /// Builds the manifest's entries for `versions`, each with its changes from the paper's previous key.
    pub fn all(versions: &[KeyVersion]) -> Vec<Self> {
        let listed = |(before, one): (Option<&KeyVersion>, &KeyVersion)| Self {
            paper: one.paper.clone(),
            version: one.version,
            at: one.at,
            hash: one.hash(),
            changes: before.map_or_default(|before| keys::changes(&before.set, &one.set)),
        };
        keys::with_previous(versions).map(listed).collect()
    }
}

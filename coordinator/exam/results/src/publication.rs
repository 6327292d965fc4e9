//! A numbered publication: one RFC 6962 tree of a manifest and a leaf for each registration.
//!
//! The centre stores only the publication's [`Files`], and recomputes the leaves whenever they are needed. So a field
//! of [`Leaf`] must never be serialised differently within one [`FORMAT`]. The golden publication in the tests enforces
//! that.

mod leaf;
mod manifest;

use exams::{
    tlog::{BoardKey, ProofFile, Tree},
    tree::Proof,
};
use protocol::hash::Hash;
use serde::{Deserialize, Serialize};

pub(crate) use self::leaf::counts;
pub use self::{
    leaf::{Declared, Leaf, leaves},
    manifest::{FORMAT, Heading, ListedEdition, ListedKey, Manifest},
};
pub(crate) use crate::json::{json, parse};
use crate::{Decisions, Error, Inputs, Mark, Results, Table, keys::KeyVersion};

/// The names of a publication's files in the folder that an auditor gets.
pub mod names {
    /// The manifest and the signed root.
    pub const PROOF: &str = "publication.tlog-proof";
    /// See [`crate::Decisions`].
    pub const DECISIONS: &str = "decisions.json";
    /// One line for each version of each key.
    pub const KEYS: &str = "keys.jsonl";
    /// One line for each [`crate::Mark`].
    pub const MARKS: &str = "marks.jsonl";
    /// One line for each [`super::Leaf`].
    pub const RESULTS: &str = "results.jsonl";
    /// A folder with the editions of the sheets, as a closing's folder has them but without names.
    pub const SHEETS: &str = "sheets";
}

/// The texts from which, together with the answer sheets, all leaves of a publication are computed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Files {
    /// The manifest, which is leaf 0, exactly as it is hashed.
    pub manifest: String,
    /// See [`names::DECISIONS`].
    pub decisions: String,
    /// See [`names::KEYS`].
    pub keys: String,
    /// See [`names::MARKS`].
    pub marks: String,
}

/// A publication's files as an auditor gets them: like [`Files`], but with the signed proof in place of the bare
/// manifest.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignedFiles {
    /// See [`names::PROOF`].
    pub proof: String,
    /// See [`names::DECISIONS`].
    pub decisions: String,
    /// See [`names::KEYS`].
    pub keys: String,
    /// See [`names::MARKS`].
    pub marks: String,
}

/// A publication whose files match the hashes in its manifest, with their parsed contents.
#[derive(Debug, Clone)]
pub struct Publication {
    /// The files' exact texts, as they are hashed.
    pub files: Files,
    /// Leaf 0, parsed.
    pub manifest: Manifest,
    /// The other files, parsed.
    pub inputs: Inputs,
}

impl Publication {
    /// Builds a publication. `editions` are all signed editions, the oldest first, and `results` must be computed from
    /// their sheets and `inputs`. `format` is raised if the inputs need a newer one.
    pub fn new(
        format: u16,
        heading: Heading,
        editions: &[Proof],
        inputs: Inputs,
        results: &Results,
    ) -> Result<Self, Error> {
        let closing = &editions
            .last()
            .ok_or_else(|| Error("the exam is not closed".into()))?
            .manifest;
        let decisions = json(&inputs.decisions) + "\n";
        let marks: String = inputs.marks.iter().map(|one| json(one) + "\n").collect();
        let sealed = closing
            .sittings
            .values()
            .filter(|one| inputs.key(&one.paper).is_some());
        let format = inputs.needed_format().unwrap_or(format);
        let manifest = Manifest {
            format,
            scoring: format,
            exam: closing.exam.clone(),
            title: closing.title.clone(),
            board: closing.board.clone(),
            editions: editions.iter().map(ListedEdition::of).collect(),
            papers: sealed.map(|one| (one.paper.clone(), one.sealed)).collect(),
            keys: ListedKey::all(&inputs.keys),
            rules: inputs.rules.clone(),
            decisions: Hash::sha256(decisions.as_bytes()),
            marks: Hash::sha256(marks.as_bytes()),
            candidates: results.rows.len() as u32,
            counts: counts(heading.stage, results),
            key: closing.key.clone(),
            heading,
        };
        let files = Files {
            manifest: json(&manifest),
            decisions,
            keys: inputs
                .keys
                .iter()
                .flat_map(|one| [one.line.as_str(), "\n"])
                .collect(),
            marks,
        };
        Ok(Self {
            files,
            manifest,
            inputs,
        })
    }

    /// Checks each file against its hash in the manifest, and parses it.
    pub fn read(files: Files) -> Result<Self, Error> {
        let manifest = Manifest::parse(files.manifest.as_bytes())?;
        let altered = |name| {
            Error(format!(
                "{name} is not the file that was signed: it was altered, or is of another publication"
            ))
        };
        for (name, text, hash) in [
            (names::DECISIONS, &files.decisions, manifest.decisions),
            (names::MARKS, &files.marks, manifest.marks),
        ] {
            if Hash::sha256(text.as_bytes()) != hash {
                return Err(altered(name));
            }
        }
        let hashes = files.keys.lines().map(|line| Hash::sha256(line.as_bytes()));
        if !hashes.eq(manifest.keys.iter().map(|one| one.hash)) {
            return Err(altered(names::KEYS));
        }
        let keys = files.keys.lines().zip(&manifest.keys);
        let marks = files
            .marks
            .lines()
            .map(|line| parse(names::MARKS, line.as_bytes()));
        let inputs = Inputs {
            rules: manifest.rules.clone(),
            keys: keys
                .map(|(line, one)| KeyVersion::new(one.version, one.at, line.into()))
                .collect::<Result<_, _>>()?,
            decisions: parse(names::DECISIONS, files.decisions.as_bytes())?,
            marks: marks.collect::<Result<Vec<Mark>, _>>()?,
        };
        if !inputs.marks.is_sorted_by(|one, next| one.place() < next.place()) {
            return Err(Error(format!(
                "{} has an answer twice, or is out of order",
                names::MARKS
            )));
        }
        check_decisions(manifest.format, &inputs.decisions)?;
        let has_newer_rules = inputs.rules.iter().any(|one| one.rules.needs_format_2())
            || inputs.keys.iter().any(|one| !one.set.cancellations.is_empty());
        if manifest.format < 2 && has_newer_rules {
            return Err(Error(
                "the publication has a tie-break or a cancelled question that format 1 cannot have".into(),
            ));
        }
        if let Some(needed) = inputs.needed_format().filter(|needed| manifest.format < *needed) {
            return Err(Error(format!(
                "the publication has a key, a normalisation or a rule that only format {needed} can have"
            )));
        }
        inputs.current_rules().check()?;
        Ok(Self {
            files,
            manifest,
            inputs,
        })
    }

    /// Builds the publication's Merkle tree. `results` must be computed from `table` and this publication's inputs.
    pub fn tree(&self, table: &Table, results: &Results) -> Tree {
        let leaves = leaves(self.manifest.heading.stage, table, results).map(|leaf| json(&leaf).into_bytes());
        [self.files.manifest.clone().into_bytes()]
            .into_iter()
            .chain(leaves)
            .collect()
    }

    /// Signs the root of `tree`, and returns the proof file with the manifest and the signed root.
    pub fn sign(&self, tree: &Tree, key: &BoardKey) -> Result<ProofFile, Error> {
        Ok(ProofFile {
            extra: self.files.manifest.clone().into_bytes(),
            index: 0,
            path: tree.path(0),
            note: key.sign(&tree.checkpoint(self.manifest.origin()))?,
        })
    }
}

/// Refuses decisions that contradict each other, or that the format does not have.
fn check_decisions(format: u16, decisions: &Decisions) -> Result<(), Error> {
    let Decisions {
        undelivered,
        not_received,
        incomplete,
        ..
    } = decisions;
    if (format < 2 && !undelivered.is_empty())
        || (undelivered.is_empty() && not_received.len() + incomplete.len() > 0)
    {
        return Err(Error(format!(
            "{} has answers that were not received, and the publication cannot have any",
            names::DECISIONS
        )));
    }
    let mut totals = decisions.fixed.iter().flat_map(|fixed| {
        fixed
            .papers
            .values()
            .map(|one| &one.totals)
            .chain(fixed.scale.values())
    });
    if totals.any(|one| one.candidates() > u32::MAX.into()) {
        return Err(Error(format!(
            "{} has a scale with more candidates than an exam can have",
            names::DECISIONS
        )));
    }
    if format < 2 && (!decisions.adjustments.is_empty() || decisions.closed_at.is_some()) {
        return Err(Error(format!(
            "{} has orders that format 1 cannot have",
            names::DECISIONS
        )));
    }
    Ok(())
}

impl SignedFiles {
    /// Verifies the signature with the key that the manifest names, and returns the publication with its signed root.
    /// The caller must check that this key is the board's. Changed line endings are tolerated.
    pub fn open(&self) -> Result<(Publication, Hash), Error> {
        let proof = ProofFile::parse(&self.proof).map_err(|why| Error(format!("{}: {why}", names::PROOF)))?;
        let (_, signed) = Manifest::proved(&proof, &proof.extra, &proof.path)
            .map_err(|why| Error(format!("{}: {why}", names::PROOF)))?;
        if proof.index != 0 {
            return Err(Error(format!(
                "{} does not prove leaf 0: the file was altered",
                names::PROOF
            )));
        }
        let text = |text: &str| text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
        let files = Files {
            manifest: String::from_utf8_lossy(&proof.extra).into_owned(),
            decisions: text(&self.decisions),
            keys: text(&self.keys),
            marks: text(&self.marks),
        };
        Ok((Publication::read(files)?, signed.root))
    }
}

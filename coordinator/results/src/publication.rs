//! A numbered publication: one RFC 6962 tree of a manifest and a leaf for each registration.
//!
//! The centre stores only its [`Files`], and computes the leaves again whenever they are asked for. So a field of [`Leaf`] must never be
//! written differently within one [`FORMAT`]; the golden publication in the tests holds that.

use std::collections::BTreeMap;

use exams::{
    Stage,
    tlog::{BoardKey, Checkpoint, ProofFile, Tree},
    tree::Proof,
};
use protocol::{
    hash::Hash,
    ids::{CandidateId, SittingId},
    time::Instant,
};
use serde::{Deserialize, Serialize, de::DeserializeOwned};

use crate::{
    Entry, Error, Inputs, Mark, OutOf, Points, Results, Row, RulesVersion, SCORING, Status, Table,
    keys::{self, KeyChange, KeyVersion},
    summary::Counts,
};

/// The version of the manifest and of all files under it.
pub const FORMAT: u16 = 1;

/// The names of a publication's files in the auditor's set.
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

/// Leaf 0. Every candidate gets it, so it names none of them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Manifest {
    /// See [`FORMAT`].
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

/// What is declared about one registration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Leaf {
    /// The number on the admit card.
    pub candidate: CandidateId,
    /// SHA-256 of their sheet's line. It also salts this leaf.
    pub sheet: Hash,
    /// A provisional key has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status: Option<Status>,
    /// Only for the qualified, the not qualified and the scored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub result: Option<Declared>,
}

/// Somebody's marks and place.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Declared {
    /// Of the attempt that counts.
    pub sitting: SittingId,
    /// Such as `1v1`.
    pub paper: String,
    /// Out of their own maximum.
    pub marks: OutOf,
    /// By name.
    pub sections: BTreeMap<String, Points>,
    /// On the base paper's scale, if theirs was equated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub equated: Option<OutOf>,
    /// Absent without a pass mark.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub needed: Option<Points>,
    /// From 1.
    pub rank: u32,
    /// With seven places.
    pub percentile: String,
}

/// The text of all that the leaves follow from, beside the sheets.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Files {
    /// Leaf 0, as it is hashed.
    pub manifest: String,
    /// See [`names::DECISIONS`].
    pub decisions: String,
    /// See [`names::KEYS`].
    pub keys: String,
    /// See [`names::MARKS`].
    pub marks: String,
}

/// The same with the signed root in place of the bare manifest: what an auditor's set has.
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

/// Files that fit their manifest, and what they say.
#[derive(Debug, Clone)]
pub struct Publication {
    /// As they are hashed.
    pub files: Files,
    /// Leaf 0, parsed.
    pub manifest: Manifest,
    /// The other files, parsed.
    pub inputs: Inputs,
}

impl Publication {
    /// `editions` are all signed ones, the oldest first, and `results` follow from their sheets and the inputs.
    pub fn new(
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
        let manifest = Manifest {
            format: FORMAT,
            scoring: SCORING,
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
        inputs.current_rules().check()?;
        Ok(Self {
            files,
            manifest,
            inputs,
        })
    }

    /// The whole tree. `results` follow from the table and this publication's inputs.
    pub fn tree(&self, table: &Table, results: &Results) -> Tree {
        let leaves = leaves(self.manifest.heading.stage, table, results).map(|leaf| json(&leaf).into_bytes());
        [self.files.manifest.clone().into_bytes()]
            .into_iter()
            .chain(leaves)
            .collect()
    }

    /// The file with the manifest and the signed root.
    pub fn sign(&self, tree: &Tree, key: &BoardKey) -> Result<ProofFile, Error> {
        Ok(ProofFile {
            extra: self.files.manifest.clone().into_bytes(),
            index: 0,
            path: tree.path(0),
            note: key.sign(&tree.checkpoint(self.manifest.origin()))?,
        })
    }
}

impl SignedFiles {
    /// Checks the signature by the key that the manifest names, and gives the signed root. Whose key that is, the reader must know.
    /// Line ends may have been changed.
    pub fn open(&self) -> Result<(Publication, Hash), Error> {
        let proof = ProofFile::parse(&self.proof).map_err(|why| Error(format!("{}: {why}", names::PROOF)))?;
        let (_, signed) = Manifest::proved(&proof, &proof.extra, &proof.path)?;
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
                format: FORMAT,
                scoring: SCORING,
            } => parse("the manifest", line),
            Versions { format, scoring } => Err(Error(format!(
                "the publication has format {format} and scoring rules {scoring}, which this version does not know; use a newer one"
            ))),
        }
    }

    /// Parses a manifest that the path shows as leaf 0 under the file's signed root.
    pub(crate) fn proved(file: &ProofFile, line: &[u8], path: &[Hash]) -> Result<(Self, Checkpoint), Error> {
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

/// The counts that a manifest of this stage has.
pub(crate) fn counts(stage: Stage, results: &Results) -> Counts {
    if stage.has_results() {
        results.counts()
    } else {
        Counts::new()
    }
}

/// What a publication of this stage declares, by number.
pub fn leaves(stage: Stage, table: &Table, results: &Results) -> impl Iterator<Item = Leaf> {
    let leaf = move |(entry, row): (&Entry, &Row)| Leaf {
        candidate: entry.candidate,
        sheet: entry.sheet,
        status: stage.has_results().then_some(row.status),
        result: stage.has_results().then(|| Declared::of(results, row)).flatten(),
    };
    table.entries().iter().zip(&results.rows).map(leaf)
}

impl Declared {
    pub(crate) fn of(results: &Results, row: &Row) -> Option<Self> {
        let score = row.score.as_ref().filter(|_| row.is_declared())?;
        let section = |one: &crate::SectionScore| {
            (
                results.sections[usize::from(one.section)].clone(),
                one.marks.total,
            )
        };
        Some(Self {
            sitting: score.sitting,
            paper: results.paper(score).to_owned(),
            marks: score.marks,
            sections: score.sections.iter().map(section).collect(),
            equated: row.equated,
            needed: row.needed,
            rank: row.rank?,
            percentile: results.percentile(row)?.text(),
        })
    }
}

pub(crate) fn json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("JSON can write their maps' keys, which are numbers and texts")
}

pub(crate) fn parse<T: DeserializeOwned>(what: &str, bytes: &[u8]) -> Result<T, Error> {
    serde_json::from_slice(bytes).map_err(|error| Error(format!("{what} cannot be read: {error}")))
}

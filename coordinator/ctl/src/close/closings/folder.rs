//! The folder in which the board keeps an exam's editions (its signed closings and exceptions), and its offline
//! verification. `docs/reference/closing.md` describes the formats.

use std::{
    collections::BTreeMap,
    fs::File,
    io::{BufRead, BufReader, Read},
    path::{Path, PathBuf},
};

use exams::{
    chain::{Chain, ChainFault},
    difference::Summary,
    sheet::Identity,
    tree::Proof,
};
use protocol::{hash::Hash, ids::CandidateId};
use serde::{Deserialize, Serialize};

use crate::failure::Failure;

/// The size limit of a proof file is far above the size of a manifest with every log and 40,000 candidates.
pub(crate) const PROOF_BYTES_MAX: u64 = 32 * 1024 * 1024;

pub(crate) const PROOF_ENDING: &str = ".tlog-proof";
pub(crate) const SHEETS_ENDING: &str = "-sheets.jsonl";
pub(crate) const NAMES_ENDING: &str = "-names.jsonl";
pub(crate) const DIFFERENCES_ENDING: &str = "-differences.jsonl";

pub(super) struct Paths {
    pub(super) proof: PathBuf,
    pub(super) sheets: PathBuf,
    pub(super) names: PathBuf,
    pub(super) differences: PathBuf,
}

/// A proof file whose signature has been verified against the key that the file itself names.
pub(crate) struct Signed {
    pub(super) text: String,
    pub(crate) proof: Proof,
}

/// The fields of a signed answer sheet that bind it to a line of the names file.
#[derive(Deserialize)]
pub(super) struct NameHash {
    candidate: CandidateId,
    name_hash: Hash,
}

/// The result of `exam verify`, as `--json` prints it.
#[derive(Debug, Serialize)]
pub(super) struct Verified {
    pub(super) exam: String,
    pub(super) title: String,
    pub(super) board: String,
    pub(super) key: String,
    pub(super) editions: Vec<VerifiedEdition>,
    /// Descriptions of what could not be checked from these files.
    pub(super) unchecked: Vec<String>,
}

#[derive(Debug, Serialize)]
pub(super) struct VerifiedEdition {
    pub(super) number: u32,
    /// The reason that the officers gave, if this edition is an exception. `None` for a closing.
    pub(super) reason: Option<String>,
    pub(super) by: String,
    pub(super) at: i64,
    pub(super) root: Hash,
    pub(super) sheets: u32,
    pub(super) sheets_checked: bool,
    pub(super) names_checked: bool,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) undelivered: Vec<exams::edition::UndeliveredSite>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) differences: Option<Summary>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) scale: Option<exams::edition::SignedScale>,
    /// How this edition's manifest differs from the previous edition's.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) changes: Vec<String>,
    #[serde(skip)]
    pub(super) districts: results::listed::DistrictNames,
}

impl Paths {
    pub(super) fn new(folder: &Path, number: u32) -> Self {
        let [proof, sheets, names, differences] =
            [PROOF_ENDING, SHEETS_ENDING, NAMES_ENDING, DIFFERENCES_ENDING]
                .map(|ending| folder.join(format!("{number}{ending}")));
        Self {
            proof,
            sheets,
            names,
            differences,
        }
    }
}

impl VerifiedEdition {
    /// Builds the row from the proof file alone, with sheets and names not yet checked.
    fn of(Proof { manifest, root, .. }: &Proof) -> Self {
        let edition = &manifest.edition;
        Self {
            number: edition.number,
            reason: edition.exception.as_ref().map(|one| one.reason.clone()),
            by: edition.by.clone(),
            at: edition.at.0,
            root: *root,
            sheets: manifest.sheets,
            sheets_checked: false,
            names_checked: false,
            undelivered: manifest.undelivered.clone(),
            differences: manifest.differences.clone(),
            scale: manifest.scale.clone(),
            changes: Vec::new(),
            districts: manifest.districts.clone(),
        }
    }
}

impl Signed {
    pub(super) fn read(path: &Path) -> Result<Self, Failure> {
        let mut bytes = Vec::new();
        let read = File::open(path).and_then(|file| file.take(PROOF_BYTES_MAX).read_to_end(&mut bytes));
        read.map_err(|error| Failure::file(path, &error))?;
        let text = String::from_utf8_lossy(&bytes).into_owned();
        let proof = Proof::verify(&text).map_err(|error| not_proved(path, error))?;
        Ok(Self { text, proof })
    }

    pub(crate) fn number(&self) -> u32 {
        self.proof.manifest.edition.number
    }
}

/// Reads one proof file, or all proof files in a folder. A folder's editions must form an unbroken chain from edition
/// 1, under one key. The result is never empty.
pub(crate) fn read_proofs(path: &Path) -> Result<Vec<Signed>, Failure> {
    if !path.is_dir() {
        return Ok(vec![Signed::read(path)?]);
    }
    let entries = std::fs::read_dir(path).and_then(Iterator::collect::<Result<Vec<_>, _>>);
    let entries = entries.map_err(|error| Failure::file(path, &error))?;
    let names: Vec<_> = entries
        .iter()
        .map(|entry| entry.file_name().to_string_lossy().into_owned())
        .collect();
    // Index by the edition number inside the file, so that an observer's copy under any file name is compared too. Skip
    // hidden files, because a Mac leaves `._NAME` files on a USB drive.
    let mut by_number = BTreeMap::<u32, Signed>::new();
    for name in names
        .iter()
        .filter(|name| name.ends_with(PROOF_ENDING) && !name.starts_with('.'))
    {
        let one = Signed::read(&path.join(name))?;
        let (number, root) = (one.number(), one.proof.root);
        if by_number
            .insert(number, one)
            .is_some_and(|other| other.proof.root != root)
        {
            return Err(not_proved(
                path,
                format!("it has two different editions {number}. Keep both, and tell the board's auditor"),
            ));
        }
    }
    let number_of = |name: &String| {
        name.strip_suffix(SHEETS_ENDING)
            .or(name.strip_suffix(NAMES_ENDING))?
            .parse::<u32>()
            .ok()
    };
    let last = names
        .iter()
        .filter_map(number_of)
        .chain(by_number.keys().copied())
        .max();
    let last = last.ok_or_else(|| {
        not_proved(
            path,
            "it has no observer's file; name the folder that `exam close --out` wrote",
        )
    })?;
    if let Some(missing) = (1..=last.max(1)).find(|number| !by_number.contains_key(number)) {
        return Err(not_proved(
            path,
            format!("{missing}{PROOF_ENDING} is missing; take a complete copy, or name one observer's file"),
        ));
    }
    let all: Vec<Signed> = by_number.into_values().collect();
    check_chain(&all).map_err(|why| not_proved(path, why))?;
    Ok(all)
}

fn check_chain(all: &[Signed]) -> Result<(), String> {
    let Some(first) = all.first() else { return Ok(()) };
    let mut chain = Chain::new(&first.proof.manifest.exam, &first.proof.manifest.key);
    for one in all {
        let why = match chain.append(&one.proof).first() {
            None => continue,
            Some(ChainFault::OtherKey) => "is signed by another key than the one before it".to_owned(),
            Some(ChainFault::OtherExam) => format!(
                "is of another exam, {}; keep a folder for each exam",
                one.proof.manifest.exam
            ),
            Some(ChainFault::NotNext) => {
                "does not continue the one before it. Keep both, and tell the board's auditor".to_owned()
            }
            Some(ChainFault::ClosedAgain(sitting)) => {
                format!("closes sitting {sitting} again. Keep the folder, and tell the board's auditor")
            }
        };
        return Err(format!("edition {} {why}", one.number()));
    }
    Ok(())
}

fn manifest_changes(all: &[Signed], one: &Signed) -> Vec<String> {
    let before = all.iter().rfind(|other| other.number() < one.number());
    before.map_or_else(Vec::new, |before| {
        results::listed::manifests::differences(&before.proof.manifest, &one.proof.manifest)
    })
}

/// Verifies all files that are present at `path`, and lists what could not be checked.
pub(super) fn verify(path: &Path) -> Result<Verified, Failure> {
    let all = read_proofs(path)?;
    let (mut editions, mut unchecked) = (Vec::new(), Vec::new());
    for one in &all {
        let (number, paths) = (one.number(), Paths::new(path, one.number()));
        let hashes = paths
            .sheets
            .exists()
            .then(|| check_sheets(&one.proof, &paths.sheets))
            .transpose()?;
        let names = hashes.as_ref().filter(|_| paths.names.exists());
        let names = names
            .map(|hashes| check_names(hashes, &paths.names))
            .transpose()?;
        if hashes.is_none()
            && all
                .iter()
                .any(|other| Paths::new(path, other.number()).sheets.exists())
        {
            let why = format!(
                "it lacks {number}{SHEETS_ENDING}, and without that the other sheets are not those that count"
            );
            return Err(Failure::NotProved(format!("{}: {why}", path.display())));
        } else if hashes.is_none() {
            unchecked.push(format!(
                "the sheets and names of edition {number}: that takes a folder with {number}{SHEETS_ENDING}"
            ));
        } else if names.is_none() {
            unchecked.push(format!(
                "the names of edition {number}: {number}{NAMES_ENDING} is not there"
            ));
        }
        match &one.proof.manifest.differences {
            Some(summary) if paths.differences.exists() => {
                check_differences(summary, &paths.differences)?;
            }
            Some(_) => unchecked.push(format!(
                "the changes during the exam: {number}{DIFFERENCES_ENDING} is not there"
            )),
            None => {}
        }
        editions.push(VerifiedEdition {
            sheets_checked: hashes.is_some(),
            names_checked: names.is_some(),
            changes: manifest_changes(&all, one),
            ..VerifiedEdition::of(&one.proof)
        });
    }
    let last = &all
        .last()
        .expect("`read_proofs` gives at least one")
        .proof
        .manifest;
    if all.len() < last.edition.number as usize {
        unchecked.push("the editions before this one: that takes a folder with their files".to_owned());
    }
    unchecked.push(format!("whether an edition after {} exists", last.edition.number));
    unchecked.push(
        "whether this is the board's key: compare it, and the roots, with what the observer took away"
            .to_owned(),
    );
    Ok(Verified {
        exam: last.exam.clone(),
        title: last.title.clone(),
        board: last.board.clone(),
        key: last.key.clone(),
        editions,
        unchecked,
    })
}

/// Checks a file of sheets against the signed root, and returns what [`check_names`] needs.
pub(super) fn check_sheets(proof: &Proof, path: &Path) -> Result<Vec<NameHash>, Failure> {
    let lines = lines(path)?.collect::<Result<Vec<_>, _>>()?;
    let hashes: Result<Vec<NameHash>, _> = lines.iter().map(|line| serde_json::from_slice(line)).collect();
    proof
        .check_sheets(lines)
        .map_err(|error| not_proved(path, error))?;
    hashes.map_err(|error| not_proved(path, format!("a sheet cannot be read: {error}")))
}

/// Checks a closing's list of changes during the exam, and returns its bytes.
pub(super) fn check_differences(summary: &Summary, path: &Path) -> Result<Vec<u8>, Failure> {
    let list = std::fs::read(path).map_err(|error| Failure::file(path, &error))?;
    summary.check(&list).map_err(|error| not_proved(path, error))?;
    Ok(list)
}

/// Checks that a names file has exactly the names that `hashes` commit to, in the same order.
pub(super) fn check_names(hashes: &[NameHash], path: &Path) -> Result<(), Failure> {
    let mut lines = lines(path)?;
    for NameHash { candidate, name_hash } in hashes {
        let line = lines.next().transpose()?;
        let line = line
            .ok_or_else(|| not_proved(path, format!("it ends before the name of candidate {candidate}")))?;
        let named = serde_json::from_slice::<Identity>(&line);
        if !named.is_ok_and(|named| named.candidate == *candidate && named.hash() == *name_hash) {
            return Err(not_proved(
                path,
                format!("the name of candidate {candidate} is not the one that was signed"),
            ));
        }
    }
    match lines.next().transpose()? {
        Some(_) => Err(not_proved(path, "it has more names than there are sheets")),
        None => Ok(()),
    }
}

/// Iterates over a file's non-empty lines, without their LF or CRLF endings.
pub(super) fn lines(path: &Path) -> Result<impl Iterator<Item = Result<Vec<u8>, Failure>>, Failure> {
    let file = File::open(path).map_err(|error| Failure::file(path, &error))?;
    let trimmed = BufReader::new(file).split(b'\n').map(move |line| {
        let mut line = line.map_err(|error| Failure::file(path, &error))?;
        line.truncate(line.trim_ascii_end().len());
        Ok(line)
    });
    Ok(trimmed.filter(|line| !line.as_ref().is_ok_and(Vec::is_empty)))
}

fn not_proved(path: &Path, why: impl std::fmt::Display) -> Failure {
    Failure::NotProved(format!("{}: {why}", path.display()))
}

#[cfg(test)]
pub(crate) mod tests;

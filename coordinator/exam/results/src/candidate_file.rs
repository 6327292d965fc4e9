//! One candidate's proof: a C2SP `tlog-proof` of their leaf, with their sheet, their name and the answer key. It
//! reveals nothing about other candidates.

use std::collections::BTreeMap;

use exams::{
    sheet::{Identity, Sheet},
    tlog::{ProofFile, Tree},
};
use protocol::hash::Hash;
use serde::{Deserialize, Serialize};

use crate::{
    Decisions, Error, Inputs, Mark, SittingFacts, Status, Table, compute,
    keys::KeyVersion,
    publication::{Declared, Leaf, Manifest, Publication, json, parse},
    rules::Treatment,
};

/// The content of the proof file's `extra` field. Hashed values are kept as their exact text.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Extra {
    /// The leaf that the file proves.
    pub leaf: String,
    /// The manifest's line, which is leaf 0.
    pub manifest: String,
    /// The inclusion proof of the manifest.
    pub manifest_path: Vec<Hash>,
    /// The candidate's answer sheet, as its stored line.
    pub sheet: String,
    /// The candidate's identity, as its stored line.
    pub name: String,
    /// The line of the newest key of each paper that the candidate sat.
    pub keys: Vec<String>,
    /// The markers' marks and manual decisions for the attempt that the result is based on. Empty if no result is
    /// declared.
    pub marks: Vec<Mark>,
}

/// A candidate's file that has been verified against the signed root.
#[derive(Debug, Clone)]
pub struct CandidateFile {
    pub manifest: Manifest,
    /// The Merkle root that the board signed.
    pub root: Hash,
    /// What the publication declares about the candidate.
    pub leaf: Leaf,
    pub identity: Identity,
}

/// Builds the proof file of the candidate at index `place` of `table`. `sheet` and `name` are their stored lines.
pub fn make(
    (publication, tree, note): (&Publication, &Tree, &str),
    (table, place): (&Table, usize),
    [sheet, name]: [&[u8]; 2],
) -> ProofFile {
    let (inputs, entry) = (&publication.inputs, &table.entries()[place]);
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    let key = |sitting| {
        let paper = &inputs.decisions.sittings.get(&sitting)?.paper;
        Some(inputs.keys.iter().rfind(|one| one.paper == *paper)?.line.clone())
    };
    let sittings = || entry.attempts.iter().map(|one| one.sitting);
    let leaf = parse::<Leaf>("the result", &tree.leaves()[place + 1]).ok();
    let declared = leaf.and_then(|leaf| leaf.result);
    let marks = declared.map(|one| inputs.marks_of(entry.candidate, one.sitting));
    let extra = Extra {
        leaf: text(&tree.leaves()[place + 1]),
        manifest: publication.files.manifest.clone(),
        manifest_path: tree.path(0),
        sheet: text(sheet),
        name: text(name),
        keys: sittings().filter_map(key).collect(),
        marks: marks.unwrap_or_default().to_vec(),
    };
    ProofFile {
        extra: json(&extra).into_bytes(),
        index: place as u64 + 1,
        path: tree.path(place + 1),
        note: note.to_owned(),
    }
}

impl CandidateFile {
    /// Verifies the signature with the key that the manifest names, checks the sheet and the name, and recomputes the
    /// marks and the status. The rank, equated marks and any awarded extra marks are taken on trust, because checking
    /// them needs the auditor's files.
    pub fn verify(file: &ProofFile) -> Result<Self, Error> {
        let extra: Extra = parse("a candidate's file", &file.extra)?;
        let (manifest, signed) = Manifest::proved(file, extra.manifest.as_bytes(), &extra.manifest_path)?;
        let altered = |what| {
            Err(Error(format!(
                "{what} is not the one that was signed: the file was altered"
            )))
        };
        if file.index == 0 || !signed.includes(extra.leaf.as_bytes(), file.index, &file.path) {
            return altered("the result");
        }
        let leaf: Leaf = parse("the result", extra.leaf.as_bytes())?;
        let sheet: Sheet = parse("the sheet", extra.sheet.as_bytes())?;
        if Hash::sha256(extra.sheet.as_bytes()) != leaf.sheet || sheet.candidate != leaf.candidate {
            return altered("the sheet");
        }
        let identity: Identity = parse("the name", extra.name.as_bytes())?;
        if identity.hash() != sheet.name_hash || identity.candidate != leaf.candidate {
            return altered("the name");
        }
        let mut keys = Vec::new();
        for line in &extra.keys {
            let key = KeyVersion::new(0, manifest.heading.at, line.clone())?;
            if manifest
                .keys
                .iter()
                .rfind(|one| one.paper == key.paper)
                .map(|one| one.hash)
                != Some(key.hash())
            {
                return altered("the answer key");
            }
            keys.push(key);
        }
        let attempt = leaf.result.as_ref().map(|one| (leaf.candidate, one.sitting));
        if extra
            .marks
            .iter()
            .any(|one| Some((one.candidate, one.sitting)) != attempt)
        {
            return altered("a marker's mark");
        }
        let needs_marks = matches!(
            leaf.status,
            Some(Status::Qualified | Status::NotQualified | Status::Scored)
        );
        if needs_marks != leaf.result.is_some()
            || leaf.status.is_some() != manifest.heading.stage.has_results()
        {
            return Err(Error(
                "the declared status does not fit the marks, or the publication's stage".into(),
            ));
        }
        if let Some(declared) = &leaf.result {
            compute_again(&extra, (&manifest, keys), (leaf.status, declared))?;
        }
        Ok(Self {
            manifest,
            root: signed.root,
            leaf,
            identity,
        })
    }
}

/// Recomputes the result as an exam of one candidate in which only the declared attempt counts, and compares it with
/// `declared`.
fn compute_again(
    extra: &Extra,
    (manifest, keys): (&Manifest, Vec<KeyVersion>),
    (status, declared): (Option<Status>, &Declared),
) -> Result<(), Error> {
    let table = Table::from_lines([extra.sheet.as_bytes()])?;
    let entry = &table.entries()[0];
    let facts = |sitting| SittingFacts {
        paper: declared.paper.clone(),
        cancelled: (sitting != declared.sitting)
            .then(|| (entry.location(Some(sitting)).district, String::new()))
            .into_iter()
            .collect(),
        ..SittingFacts::default()
    };
    let mut inputs = Inputs {
        rules: manifest.rules.clone(),
        keys,
        decisions: Decisions {
            sittings: entry
                .attempts
                .iter()
                .map(|one| (one.sitting, facts(one.sitting)))
                .collect(),
            ..Decisions::default()
        },
        marks: extra.marks.clone(),
    };
    inputs.marks.sort_by_key(Mark::place);
    for one in &mut inputs.rules {
        one.rules.papers = BTreeMap::from([(declared.paper.clone(), Treatment::Base)]);
    }
    let mut results = compute(&table, &inputs)?;
    let (rules, row) = (inputs.current_rules(), &mut results.rows[0]);
    row.equated = declared.equated.filter(|_| manifest.papers.len() > 1);
    row.award(declared.awarded.filter(|_| manifest.format >= 2));
    row.needed = row
        .marks()
        .and_then(|marks| rules.needed(row.relaxation, marks.max));
    // A removed candidate has a result only if they were reinstated. This file cannot show that, so the status is
    // derived from the marks alone.
    row.status = match row.passes() {
        Some(true) => Status::Qualified,
        Some(false) => Status::NotQualified,
        None => Status::Scored,
    };
    let row = &results.rows[0];
    let sections = row.score.iter().flat_map(|score| &score.sections);
    let sections = sections.map(|one| {
        (
            results.sections[usize::from(one.section)].clone(),
            one.marks.total,
        )
    });
    let marks = row.score.as_ref().map(|score| score.marks);
    if (marks, row.needed, Some(row.status)) == (Some(declared.marks), declared.needed, status)
        && (row.equated, row.awarded) == (declared.equated, declared.awarded)
        && results.undecided().next().is_none()
        && sections.collect::<BTreeMap<_, _>>() == declared.sections
    {
        return Ok(());
    }
    Err(Error(format!(
        "the declared result ({}, {}) is not what the sheet, the key and the rules give ({}, {})",
        declared.marks.plus(declared.awarded),
        status.map_or_default(|one| one.to_string()),
        marks.unwrap_or_default().plus(row.awarded),
        row.status
    )))
}

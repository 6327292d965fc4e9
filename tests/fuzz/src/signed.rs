//! Closings and publications from a signer who may write anything. An input holds the unsigned files, separated by zero bytes. Their
//! hashes and signatures are made here, so that a mutation reaches the code behind them.
//!
//! A check returns `Some` if the input was accepted, which the tests require of its seeds.

use exams::{
    difference, edition,
    sheet::Sheet,
    tlog::{BoardKey, ProofFile, Tree},
    tree::{self, Proof},
};
use protocol::{hash::Hash, ids::ItemNo};
use results::{
    Table,
    candidate_file::Extra,
    publication::{Leaf, ListedEdition, Manifest, SignedFiles},
    verify::{self, AuditSet, EditionFiles, Evidence},
};
use serde::Serialize;

/// The key that signed the golden files.
pub fn board_key() -> BoardKey {
    BoardKey::new([7; 32])
}

/// One edition: its manifest, its sheets and its list of differences. An input of one part is an observer's file.
pub fn closing(bytes: &[u8]) -> Option<()> {
    let text = str::from_utf8(bytes).ok()?;
    if let Ok(file) = ProofFile::parse(text) {
        let again = ProofFile::parse(&file.to_string()).expect("a proof that was written is read");
        assert_eq!(
            (again.extra, again.index, again.path),
            (file.extra, file.index, file.path)
        );
        return Proof::verify(text).ok().map(drop);
    }
    let parts: [&str; 3] = text.split('\0').collect::<Vec<_>>().try_into().ok()?;
    let (_, proof) = sign_edition(parts, None)?;
    let sheets = || leaves(parts[1]);
    assert_eq!(proof.check_sheets(sheets()), Ok(()));
    assert!(proof.check_sheets(sheets().chain([Vec::new()])).is_err());
    sheets().try_for_each(|line| sheet(&line))
}

/// Exports and results have a parser each, and both must find the same answers.
fn sheet(line: &[u8]) -> Option<()> {
    let table = Table::from_lines([line]);
    let sheet: Sheet = serde_json::from_slice(line).ok()?;
    assert_eq!(
        serde_json::from_str::<Sheet>(&json(&sheet)).ok().as_ref(),
        Some(&sheet)
    );
    // Serde also reads a struct from an array, and the two parsers have different fields.
    let table = table.ok()?;
    let entry = &table.entries()[0];
    assert_eq!(
        (entry.candidate, entry.attempts.len()),
        (sheet.candidate, sheet.attempts.len())
    );
    for (exported, scored) in sheet.attempts.iter().zip(&entry.attempts) {
        let answers = exported.answers();
        if exported.choices.is_ascii() {
            for item in (0..20).map(ItemNo).chain(answers.keys().copied()) {
                assert_eq!(
                    scored.answers(item).into_owned(),
                    answers.get(&item).cloned().unwrap_or_default()
                );
            }
        }
    }
    Some(())
}

/// An auditor's set: manifest, decisions, keys, marks and results, and then the three parts of each edition.
pub fn publication(bytes: &[u8]) -> Option<()> {
    let mut parts: Vec<&str> = str::from_utf8(bytes).ok()?.split('\0').collect();
    let set = sign_set(&parts)?;
    let evidence = Evidence {
        closing: set.editions.iter().take(1).cloned().collect(),
        previous: Some(set.files.clone()),
        observers: Vec::new(),
    };
    let report = verify::audit_set(&set, &evidence).ok()?;
    report.faults.is_empty().then_some(())?;

    // The same inputs give one result only, so another rank must be a fault although it is signed.
    let forged = parts[4].replacen("\"rank\":1,", "\"rank\":2,", 1);
    if forged != parts[4] {
        parts[4] = &forged;
        let verdict = verify::audit_set(&sign_set(&parts)?, &Evidence::default());
        assert!(!verdict.is_ok_and(|report| report.faults.is_empty()));
    }
    Some(())
}

/// The JSON in a candidate's proof file. It is signed as the only result of its publication.
pub fn candidate(bytes: &[u8]) -> Option<()> {
    let mut extra: Extra = serde_json::from_slice(bytes).ok()?;
    let mut manifest: Manifest = serde_json::from_str(&extra.manifest).ok()?;
    let mut leaf: Leaf = serde_json::from_str(&extra.leaf).ok()?;
    leaf.sheet = Hash::sha256(extra.sheet.as_bytes());
    if let Some((declared, key)) = leaf.result.as_ref().zip(extra.keys.first()) {
        let listed = manifest
            .keys
            .iter_mut()
            .rfind(|one| one.paper == declared.paper)?;
        listed.hash = Hash::sha256(key.as_bytes());
    }
    extra.leaf = json(&leaf);
    let (tree, root) = sign_results(&mut manifest, &extra.leaf)?;
    (extra.manifest, extra.manifest_path) = (json(&manifest), root.path);
    let file = ProofFile {
        extra: json(&extra).into_bytes(),
        index: 1,
        path: tree.path(1),
        note: root.note,
    };
    let report = verify::candidate_file(&file.to_string(), &Evidence::default()).ok()?;
    assert_eq!(report.root, tree.root());
    assert_eq!(report.candidate.map(|one| one.declared), Some(leaf));
    Some(())
}

fn sign_edition(
    [manifest, sheets, differences]: [&str; 3],
    previous: Option<Hash>,
) -> Option<(EditionFiles, Proof)> {
    let key = board_key();
    let differences = (!differences.is_empty()).then(|| differences.as_bytes().to_vec());
    let list = differences
        .as_deref()
        .map(difference::read_list)
        .transpose()
        .ok()?;
    let manifest = edition::Manifest {
        previous,
        sheets: leaves(sheets).count() as u32,
        key: key.public(),
        differences: list.map(|(summary, _)| summary),
        ..serde_json::from_str(manifest).ok()?
    };
    let files = EditionFiles {
        proof: tree::sign(&manifest, leaves(sheets), &key).ok()?,
        sheets: Some(sheets.into()),
        differences,
    };
    let proof = Proof::verify(&files.proof).ok()?;
    assert_eq!(proof.manifest, manifest);
    Some((files, proof))
}

fn sign_set(parts: &[&str]) -> Option<AuditSet> {
    let (&[manifest, decisions, keys, marks, results], rest) = parts.split_first_chunk::<5>()?;
    let mut manifest: Manifest = serde_json::from_str(manifest).ok()?;
    let mut editions = Vec::new();
    manifest.editions.clear();
    for edition in rest.as_chunks::<3>().0 {
        let (files, proof) = sign_edition(*edition, manifest.editions.last().map(|one| one.root))?;
        manifest.editions.push(ListedEdition::of(&proof));
        editions.push(files);
    }
    [manifest.decisions, manifest.marks] = [decisions, marks].map(|text| Hash::sha256(text.as_bytes()));
    for (listed, line) in manifest.keys.iter_mut().zip(keys.lines()) {
        listed.hash = Hash::sha256(line.as_bytes());
    }
    Some(AuditSet {
        files: SignedFiles {
            proof: sign_results(&mut manifest, results)?.1.to_string(),
            decisions: decisions.into(),
            keys: keys.into(),
            marks: marks.into(),
        },
        results: results.into(),
        editions,
    })
}

fn sign_results(manifest: &mut Manifest, results: &str) -> Option<(Tree, ProofFile)> {
    let key = board_key();
    (manifest.key, manifest.candidates) = (key.public(), leaves(results).count() as u32);
    let extra = json(manifest).into_bytes();
    let tree: Tree = [extra.clone()].into_iter().chain(leaves(results)).collect();
    let file = ProofFile {
        extra,
        index: 0,
        path: tree.path(0),
        note: key.sign(&tree.checkpoint(manifest.origin())).ok()?,
    };
    Some((tree, file))
}

fn leaves(text: &str) -> impl Iterator<Item = Vec<u8>> {
    text.lines().map(Vec::from)
}

fn json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("what was read as JSON is written as JSON")
}

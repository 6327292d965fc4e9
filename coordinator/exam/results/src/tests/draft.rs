//! Signs an exam's editions and its publication. A test can alter the draft in between.

use exams::{
    edition,
    sheet::Sheet,
    tlog::{BoardKey, ProofFile, Tree},
    tree::{self, Proof},
};
use protocol::{hash::Hash, ids::CandidateId};

use super::{
    exam::Exam,
    samples::{identity, with},
};
use crate::{
    candidate_file,
    publication::{Publication, SignedFiles, json},
    verify::{AuditSet, EditionFiles, Evidence},
};

/// A publication before it is signed.
pub(super) struct Draft {
    pub(super) publication: Publication,
    pub(super) leaves: Vec<String>,
    pub(super) editions: Vec<EditionFiles>,
    secret: [u8; 32],
}

impl Exam {
    pub(super) fn signed_editions(&self) -> Vec<EditionFiles> {
        let (key, mut previous) = (BoardKey::new(self.secret), None);
        let sign = |(manifest, sheets): &(edition::Manifest, Vec<Sheet>)| {
            let lines: Vec<_> = sheets.iter().map(json).collect();
            let manifest = edition::Manifest {
                previous,
                sheets: sheets.len() as u32,
                key: key.public(),
                ..manifest.clone()
            };
            let proof = tree::sign(
                &manifest,
                lines.iter().map(|line| line.clone().into_bytes()),
                &key,
            )
            .unwrap();
            previous = Some(Proof::verify(&proof).unwrap().root);
            EditionFiles {
                proof,
                sheets: Some(text_of(&lines)),
                differences: None,
            }
        };
        self.editions.iter().map(sign).collect()
    }

    /// What the observer took away on the closing day: the proof and the sheets.
    pub(super) fn kept(&self) -> Evidence {
        with(Evidence::default(), |one| {
            one.closing.push(self.signed_editions().swap_remove(0));
        })
    }

    /// The same without the sheets.
    pub(super) fn kept_proof(&self) -> Evidence {
        with(self.kept(), |one| one.closing[0].sheets = None)
    }

    /// The same with this exam's publication.
    pub(super) fn kept_publication(&self) -> Evidence {
        with(self.kept_proof(), |one| one.previous = Some(self.publish().files))
    }

    pub(super) fn draft(&self) -> Draft {
        let (editions, table, results) = (self.signed_editions(), self.table(), self.results());
        let proofs: Vec<_> = editions
            .iter()
            .map(|one| Proof::verify(&one.proof).unwrap())
            .collect();
        let publication = Publication::new(
            self.format,
            self.heading.clone(),
            &proofs,
            self.inputs.clone(),
            &results,
        )
        .unwrap();
        let tree = publication.tree(&table, &results);
        let leaves = tree.leaves()[1..]
            .iter()
            .map(|leaf| String::from_utf8(leaf.clone()).unwrap());
        Draft {
            publication,
            leaves: leaves.collect(),
            editions,
            secret: self.secret,
        }
    }

    pub(super) fn publish(&self) -> AuditSet {
        self.draft().sign()
    }

    pub(super) fn file_of(&self, number: u32) -> ProofFile {
        self.file_in(&mut self.draft(), number)
    }

    pub(super) fn file_in(&self, draft: &mut Draft, number: u32) -> ProofFile {
        let (table, (tree, proof)) = (self.table(), draft.signed_tree());
        let place = table.place_of(CandidateId(number)).unwrap();
        let lines = [json(&self.sheet(number)), json(&identity(number))];
        candidate_file::make(
            (&draft.publication, &tree, &proof.note),
            (&table, place),
            lines.each_ref().map(String::as_bytes),
        )
    }
}

impl Draft {
    /// Replaces some text in one candidate's leaf.
    pub(super) fn edit(&mut self, number: u32, from: &str, to: &str) {
        let leaf = self
            .leaves
            .iter_mut()
            .find(|leaf| leaf.starts_with(&format!("{{\"candidate\":{number},")))
            .unwrap();
        assert!(leaf.contains(from), "{leaf}");
        *leaf = leaf.replacen(from, to, 1);
    }

    fn signed_tree(&mut self) -> (Tree, ProofFile) {
        let Publication { manifest, files, .. } = &mut self.publication;
        manifest.candidates = self.leaves.len() as u32;
        [manifest.decisions, manifest.marks] =
            [&files.decisions, &files.marks].map(|text| Hash::sha256(text.as_bytes()));
        files.manifest = json(manifest);
        let tree: Tree = [&files.manifest]
            .into_iter()
            .chain(&self.leaves)
            .map(|line| line.clone().into_bytes())
            .collect();
        let proof = self.publication.sign(&tree, &BoardKey::new(self.secret)).unwrap();
        (tree, proof)
    }

    /// The manifest gets the hashes of the files and the number of the leaves as they are now.
    pub(super) fn sign(mut self) -> AuditSet {
        let (proof, files) = (self.signed_tree().1.to_string(), self.publication.files);
        AuditSet {
            files: SignedFiles {
                proof,
                decisions: files.decisions,
                keys: files.keys,
                marks: files.marks,
            },
            results: text_of(&self.leaves),
            editions: self.editions,
        }
    }
}

fn text_of(lines: &[String]) -> Vec<u8> {
    lines
        .iter()
        .flat_map(|line| [line, "\n"])
        .collect::<String>()
        .into_bytes()
}

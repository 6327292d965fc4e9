//! Signs an edition, and verifies one without access to the centre.
//!
//! An edition is an RFC 6962 tree whose leaves are its manifest and its sheets, each as its line of JSON. The root is a
//! C2SP `tlog-checkpoint` in a signed note. The observer's file is a C2SP `tlog-proof` of leaf 0, with the manifest as
//! its `extra`.

use protocol::hash::Hash;

use crate::{
    edition::{FORMAT, Manifest},
    tlog::{BoardKey, ProofFile, TlogError, Tree},
};

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TreeError {
    #[error("this is not the proof of a closing: {0}")]
    Malformed(String),
    #[error("the closing has format {0}, which this version cannot read; use a newer one")]
    Format(u16),
    /// The root is not signed by the key in the manifest.
    #[error("the signature is wrong: the file was altered")]
    Signature,
    /// The manifest is not leaf 0 of the signed tree.
    #[error("the manifest is not the one that was signed: the file was altered")]
    Manifest,
    /// The sheets do not match the remaining leaves of the signed tree.
    #[error("these {found} sheets are not the {signed} that were signed: one was changed, added or left out")]
    Sheets { found: u64, signed: u64 },
}

/// An observer's file whose signature and manifest were verified against each other. The caller must still check that
/// the manifest's key is the board's.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Proof {
    /// Leaf 0, parsed.
    pub manifest: Manifest,
    /// Leaf 0 as the exact bytes that are hashed.
    pub manifest_line: Vec<u8>,
    /// The root hash of the whole edition.
    pub root: Hash,
}

impl From<TlogError> for TreeError {
    fn from(error: TlogError) -> Self {
        match error {
            TlogError::Malformed(why) => Self::Malformed(why),
            TlogError::Signature => Self::Signature,
        }
    }
}

/// Signs an edition, and returns its observer's file. `sheets` are the sheets' JSON lines without line endings, in
/// order of candidate number.
pub fn sign(
    manifest: &Manifest,
    sheets: impl IntoIterator<Item = Vec<u8>>,
    key: &BoardKey,
) -> Result<String, TreeError> {
    let line = serde_json::to_vec(manifest).map_err(malformed)?;
    let tree: Tree = [line.clone()].into_iter().chain(sheets).collect();
    let file = ProofFile {
        extra: line,
        index: 0,
        path: tree.path(0),
        note: key.sign(&tree.checkpoint(origin(manifest)))?,
    };
    Ok(file.to_string())
}

impl Proof {
    /// Parses and verifies an observer's file, even if another program has changed its line endings.
    pub fn verify(file: &str) -> Result<Self, TreeError> {
        let file = ProofFile::parse(file)?;
        let manifest = parse_manifest(&file.extra)?;
        let signed = file.signed_by(&manifest.key)?;
        let is_leaf_0 = file.index == 0 && signed.includes(&file.extra, 0, &file.path);
        if !is_leaf_0 || signed.origin != origin(&manifest) || signed.size != u64::from(manifest.sheets) + 1 {
            return Err(TreeError::Manifest);
        }
        Ok(Self {
            manifest,
            manifest_line: file.extra,
            root: signed.root,
        })
    }

    /// Checks that `lines` are exactly the edition's sheets: complete, unchanged and in order.
    pub fn check_sheets(&self, lines: impl IntoIterator<Item = Vec<u8>>) -> Result<(), TreeError> {
        let tree: Tree = [self.manifest_line.clone()].into_iter().chain(lines).collect();
        if tree.root() == self.root {
            return Ok(());
        }
        Err(TreeError::Sheets {
            found: tree.leaves().len() as u64 - 1,
            signed: self.manifest.sheets.into(),
        })
    }
}

fn parse_manifest(line: &[u8]) -> Result<Manifest, TreeError> {
    #[derive(serde::Deserialize)]
    struct Versioned {
        format: u16,
    }
    match serde_json::from_slice(line).map_err(malformed)? {
        Versioned { format: 1..=FORMAT } => serde_json::from_slice(line).map_err(malformed),
        Versioned { format } => Err(TreeError::Format(format)),
    }
}

fn origin(manifest: &Manifest) -> String {
    format!("pariksha/{}/sheets/{}", manifest.exam, manifest.edition.number)
}

fn malformed(why: impl std::fmt::Display) -> TreeError {
    TreeError::Malformed(why.to_string())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use base64::{Engine as _, engine::general_purpose::STANDARD};
    use protocol::{ids::SittingId, time::Instant};

    use super::*;
    use crate::edition::{Edition, Heads};

    fn signed(sheets: &[&str]) -> String {
        let key = BoardKey::new([7; 32]);
        let manifest = Manifest {
            format: FORMAT,
            exam: "tet-1".into(),
            title: "परीक्षा".into(),
            board: "Board".into(),
            edition: Edition {
                number: 1,
                at: Instant(5),
                by: "asha and bala".into(),
                sittings: [SittingId(1)].into(),
                exception: None,
                audit_entries: 3,
                audit_hash: Hash::ZERO,
                heads: Heads(
                    [(
                        "3-00000000000000ff".parse().unwrap(),
                        protocol::watermark::Watermark::default(),
                    )]
                    .into(),
                ),
            },
            previous: None,
            sheets: sheets.len() as u32,
            sittings: BTreeMap::new(),
            districts: BTreeMap::new(),
            key: key.public(),
            undelivered: Vec::new(),
            outside_scope: Vec::new(),
            scale: None,
            differences: None,
        };
        sign(&manifest, lines(sheets), &key).unwrap()
    }

    fn lines(sheets: &[&str]) -> Vec<Vec<u8>> {
        sheets.iter().map(|line| line.as_bytes().to_vec()).collect()
    }

    #[test]
    fn the_root_is_that_of_rfc_6962() {
        let proof = Proof::verify(&signed(&["a", "b"])).unwrap();
        let leaf = |bytes: &[u8]| Hash::sha256(&[&[0], bytes].concat());
        let node = |left: Hash, right: Hash| Hash::sha256(&[&[1][..], &left.0, &right.0].concat());
        assert_eq!(
            proof.root,
            node(node(leaf(&proof.manifest_line), leaf(b"a")), leaf(b"b"))
        );
    }

    #[test]
    fn only_the_signed_sheets_in_their_order_pass() {
        let proof = Proof::verify(&signed(&["a", "b"]).replace('\n', "\r\n")).unwrap();
        assert_eq!(proof.check_sheets(lines(&["a", "b"])), Ok(()));
        for other in [&["a"][..], &["b", "a"], &["a", "c"], &["a", "b", "c"]] {
            assert!(proof.check_sheets(lines(other)).is_err(), "{other:?}");
        }
        assert_eq!(Proof::verify(&signed(&[])).unwrap().check_sheets([]), Ok(()));
    }

    #[test]
    fn a_changed_manifest_or_root_is_noticed() {
        let (file, other) = (signed(&["a", "b"]), signed(&["a", "c"]));
        let line = Proof::verify(&file).unwrap().manifest_line;
        let forged = String::from_utf8(line.clone()).unwrap().replace("asha", "usha");
        let with_forged = file.replace(&STANDARD.encode(line), &STANDARD.encode(forged));
        assert_eq!(Proof::verify(&with_forged), Err(TreeError::Manifest));
        let root = |file: &str| STANDARD.encode(Proof::verify(file).unwrap().root.0);
        assert_eq!(
            Proof::verify(&file.replace(&root(&file), &root(&other))),
            Err(TreeError::Signature)
        );
        assert!(matches!(
            Proof::verify("number,name\n"),
            Err(TreeError::Malformed(_))
        ));
    }
}

//! Signs an edition, and checks one without the centre.
//!
//! An edition is an RFC 6962 tree whose leaves are its manifest and its sheets, each as its line of JSON. The root is a C2SP
//! `tlog-checkpoint` in a signed note. The observer's file is a C2SP `tlog-proof` of leaf 0, with the manifest as its `extra`.

use std::fmt::Write as _;

use base64::{Engine as _, engine::general_purpose::STANDARD};
use ct_merkle::{InclusionProof, RootHash, mem_backed_tree::MemoryBackedTree};
use ed25519_dalek::{SignatureError, Signer as _, SigningKey};
use protocol::hash::Hash;
use sha2_for_trees::Sha256;
use signed_note::{Note, StandardVerifier, VerifierList};

use crate::edition::{FORMAT, Manifest};

const HEADER: &str = "c2sp.org/tlog-proof@v1";
const KEY_NAME: &str = "pariksha";
/// A signed note's number for Ed25519.
const ED25519: u8 = 1;

/// Why an edition is not what its board signed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TreeError {
    /// The file is of another kind, or damaged.
    #[error("this is not the proof of a closing: {0}")]
    Malformed(String),
    /// A later version wrote it.
    #[error("the closing has format {0}, which this version cannot read; use a newer one")]
    Format(u16),
    /// The root is not signed by the key in the manifest.
    #[error("the signature is wrong: the file was altered")]
    Signature,
    /// The manifest is not leaf 0 of the signed tree.
    #[error("the manifest is not the one that was signed: the file was altered")]
    Manifest,
    /// The sheets are not the other leaves.
    #[error("these {found} sheets are not the {signed} that were signed: one was changed, added or left out")]
    Sheets {
        /// How many were given.
        found: u64,
        /// How many the root covers.
        signed: u64,
    },
}

/// The board's signing key.
pub struct BoardKey(SigningKey);

/// The leaves of one edition so far.
pub struct Tree(MemoryBackedTree<Sha256, Vec<u8>>);

/// An observer's file whose signature and manifest were checked against each other. Whose key that is, the reader must know.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Proof {
    /// Leaf 0, parsed.
    pub manifest: Manifest,
    /// The same as it is hashed.
    pub manifest_line: Vec<u8>,
    /// Of the whole edition.
    pub root: Hash,
}

impl BoardKey {
    /// From 32 secret bytes.
    pub fn new(secret: [u8; 32]) -> Self {
        Self(SigningKey::from_bytes(&secret))
    }

    /// As [`Manifest::key`] has it.
    pub fn public(&self) -> String {
        signed_note::new_ed25519_verifier_key(KEY_NAME, &self.0.verifying_key())
    }
}

impl signed_note::Signer for BoardKey {
    fn name(&self) -> &'static str {
        KEY_NAME
    }

    fn key_id(&self) -> u32 {
        signed_note::key_id(
            KEY_NAME,
            &[&[ED25519][..], self.0.verifying_key().as_bytes()].concat(),
        )
    }

    fn sign(&self, message: &[u8]) -> Result<Vec<u8>, SignatureError> {
        Ok(self.0.try_sign(message)?.to_vec())
    }
}

impl Tree {
    /// Begins with the manifest's line.
    pub fn new(manifest_line: Vec<u8>) -> Self {
        let mut tree = Self(MemoryBackedTree::new());
        tree.push(manifest_line);
        tree
    }

    /// Adds a sheet's line, without its line end. Sheets come in the order of their numbers.
    pub fn push(&mut self, line: Vec<u8>) {
        self.0.push(line);
    }

    fn root(&self) -> Hash {
        Hash((*self.0.root().as_bytes()).into())
    }

    /// The observer's file. `manifest` is what the first line says.
    pub fn sign(&self, manifest: &Manifest, key: &BoardKey) -> Result<String, TreeError> {
        let checkpoint = format!(
            "{}\n{}\n{}\n",
            origin(manifest),
            self.0.len(),
            STANDARD.encode(self.root().0)
        );
        let mut note = Note::new(checkpoint.as_bytes(), &[]).map_err(malformed)?;
        note.add_sigs(&[key]).map_err(malformed)?;
        let mut file = format!(
            "{HEADER}\nextra {}\nindex 0\n",
            STANDARD.encode(&self.0.items()[0])
        );
        for hash in self.0.prove_inclusion(0).as_bytes().chunks(32) {
            // Writing to a string cannot fail.
            let _ = writeln!(file, "{}", STANDARD.encode(hash));
        }
        Ok(format!("{file}\n{}", String::from_utf8_lossy(&note.to_bytes())))
    }
}

impl Proof {
    /// Reads an observer's file, also after a program has changed its line ends.
    pub fn verify(file: &str) -> Result<Self, TreeError> {
        let file = format!(
            "{}\n",
            file.trim_start_matches('\u{feff}')
                .replace("\r\n", "\n")
                .trim_end()
        );
        let (head, note) = file
            .split_once("\n\n")
            .ok_or_else(|| malformed("it has no signed root"))?;
        let mut lines = head.lines();
        let (Some(HEADER), Some(Some(extra)), Some("index 0")) = (
            lines.next(),
            lines.next().map(|line| line.strip_prefix("extra ")),
            lines.next(),
        ) else {
            return Err(malformed(format!(
                "it does not begin with {HEADER} and a manifest"
            )));
        };
        let manifest_line = STANDARD.decode(extra).map_err(malformed)?;
        let manifest = parse_manifest(&manifest_line)?;
        let note = Note::from_bytes(note.as_bytes()).map_err(malformed)?;
        let verifier = StandardVerifier::new(&manifest.key).map_err(malformed)?;
        note.verify(&VerifierList::new(vec![Box::new(verifier)]))
            .map_err(|_| TreeError::Signature)?;
        let leaves = u64::from(manifest.sheets) + 1;
        let root = String::from_utf8_lossy(note.text())
            .strip_prefix(&format!("{}\n{leaves}\n", origin(&manifest)))
            .and_then(|root| <[u8; 32]>::try_from(STANDARD.decode(root.trim_end()).ok()?).ok())
            .ok_or(TreeError::Manifest)?;
        let path: Vec<Vec<u8>> = lines
            .map(|line| STANDARD.decode(line))
            .collect::<Result<_, _>>()
            .map_err(malformed)?;
        let path =
            InclusionProof::<Sha256>::try_from_bytes(path.concat()).map_err(|_| TreeError::Manifest)?;
        RootHash::new(root.into(), leaves)
            .verify_inclusion(&manifest_line, 0, &path)
            .map_err(|_| TreeError::Manifest)?;
        Ok(Self {
            manifest,
            manifest_line,
            root: Hash(root),
        })
    }

    /// Whether these are the lines of the edition's sheets: all of them, unchanged and in their order.
    pub fn check_sheets(&self, lines: impl IntoIterator<Item = Vec<u8>>) -> Result<(), TreeError> {
        let mut tree = Tree::new(self.manifest_line.clone());
        for line in lines {
            tree.push(line);
        }
        if tree.root() == self.root {
            return Ok(());
        }
        Err(TreeError::Sheets {
            found: tree.0.len() - 1,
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
        Versioned { format: FORMAT } => serde_json::from_slice(line).map_err(malformed),
        Versioned { format } => Err(TreeError::Format(format)),
    }
}

fn origin(manifest: &Manifest) -> String {
    format!("{KEY_NAME}/{}/sheets/{}", manifest.exam, manifest.edition.number)
}

fn malformed(why: impl std::fmt::Display) -> TreeError {
    TreeError::Malformed(why.to_string())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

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
        };
        let mut tree = Tree::new(serde_json::to_vec(&manifest).unwrap());
        for line in lines(sheets) {
            tree.push(line);
        }
        tree.sign(&manifest, &key).unwrap()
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

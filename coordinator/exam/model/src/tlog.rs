//! The C2SP formats in which the board publishes Merkle roots: a `tlog-checkpoint` in a signed note, and the
//! `tlog-proof` of one leaf. Closings and publications both use them, and each defines what its leaves mean.

use std::{collections::BTreeSet, fmt};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use ed25519_dalek::SigningKey;
use protocol::hash::Hash;
use signed_note::{Note, NoteError, Signer, StandardSigner, StandardVerifier, Verifier, VerifierList};

use crate::merkle;

const HEADER: &str = "c2sp.org/tlog-proof@v1";
const BOARD_KEY_NAME: &str = "pariksha";
/// The signed note format's algorithm identifier for Ed25519.
const ED25519: u8 = 1;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TlogError {
    /// The input is of another kind, or is damaged.
    #[error("{0}")]
    Malformed(String),
    /// The signature of a required key is missing or wrong.
    #[error("the signature is wrong: the file was altered")]
    Signature,
}

pub struct BoardKey(SigningKey);

/// An RFC 6962 tree with its leaves.
#[derive(Default)]
pub struct Tree {
    leaves: Vec<Vec<u8>>,
    hashes: Vec<Hash>,
}

/// The signed description of a tree.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Checkpoint {
    /// Names the tree, such as `pariksha/tet-1/sheets/1`.
    pub origin: String,
    /// The number of leaves.
    pub size: u64,
    pub root: Hash,
}

/// A parsed `tlog-proof`. Nothing in it has been verified yet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProofFile {
    /// The data from which a verifier rebuilds the leaf.
    pub extra: Vec<u8>,
    /// The leaf's zero-based index.
    pub index: u64,
    /// The inclusion proof, starting with the leaf's sibling.
    pub path: Vec<Hash>,
    /// The checkpoint with its signatures.
    pub note: String,
}

impl BoardKey {
    pub fn new(secret: [u8; 32]) -> Self {
        Self(SigningKey::from_bytes(&secret))
    }

    /// Returns the public key as a C2SP verifier key, the form that manifests contain.
    pub fn public(&self) -> String {
        encode_keys(BOARD_KEY_NAME, &self.0).1
    }

    /// Signs a checkpoint, and returns the signed note. Signing is deterministic.
    pub fn sign(&self, checkpoint: &Checkpoint) -> Result<String, TlogError> {
        let Checkpoint { origin, size, root } = checkpoint;
        let text = format!("{origin}\n{size}\n{}\n", STANDARD.encode(root.0));
        let signer = StandardSigner::new(&encode_keys(BOARD_KEY_NAME, &self.0).0).map_err(malformed)?;
        signed(Note::new(text.as_bytes(), &[]).map_err(malformed)?, &signer)
    }
}

impl Tree {
    pub fn leaves(&self) -> &[Vec<u8>] {
        &self.leaves
    }

    /// Returns all hashes, in the layout that [`merkle`] describes.
    pub fn hashes(&self) -> &[Hash] {
        &self.hashes
    }

    pub fn root(&self) -> Hash {
        self.hashes.last().copied().unwrap_or_else(|| Hash::sha256(b""))
    }

    pub fn checkpoint(&self, origin: String) -> Checkpoint {
        Checkpoint {
            origin,
            size: self.leaves.len() as u64,
            root: self.root(),
        }
    }

    /// Returns the inclusion proof of a leaf. Panics if the tree has no such leaf.
    pub fn path(&self, index: usize) -> Vec<Hash> {
        assert!(index < self.leaves.len(), "the tree has no leaf {index}");
        let steps = merkle::siblings(self.leaves.len() as u64, index as u64);
        steps
            .iter()
            .map(|step| self.hashes[step.place as usize])
            .collect()
    }
}

impl FromIterator<Vec<u8>> for Tree {
    fn from_iter<I: IntoIterator<Item = Vec<u8>>>(leaves: I) -> Self {
        let leaves: Vec<_> = leaves.into_iter().collect();
        let hashes = merkle::hashes(&leaves);
        Self { leaves, hashes }
    }
}

impl Checkpoint {
    /// Reads the text of a signed note. Lines after the third are extensions, and are ignored.
    pub fn parse(note: &str) -> Result<Self, TlogError> {
        let mut lines = note.lines();
        let mut next = || lines.next().ok_or_else(|| malformed("it has no signed root"));
        Ok(Self {
            origin: next()?.to_owned(),
            size: decimal(next()?)?,
            root: hash(next()?)?,
        })
    }

    /// Returns whether `path` proves that the tree has `leaf` at `index`.
    pub fn includes(&self, leaf: &[u8], index: u64, path: &[Hash]) -> bool {
        u32::try_from(self.size)
            .is_ok_and(|size| merkle::proved_root(leaf, size, index, path) == Some(self.root))
    }
}

impl ProofFile {
    /// Parses a proof file, even if another program has changed its line endings.
    pub fn parse(file: &str) -> Result<Self, TlogError> {
        let file = file.trim_start_matches('\u{feff}').replace("\r\n", "\n");
        let (head, note) = file
            .trim_end()
            .split_once("\n\n")
            .ok_or_else(|| malformed("it has no signed root"))?;
        let mut lines = head.lines().peekable();
        if lines.next() != Some(HEADER) {
            return Err(malformed(format!("it does not begin with {HEADER}")));
        }
        let extra = lines.next_if(|line| line.starts_with("extra "));
        let extra = extra.and_then(|line| line.strip_prefix("extra "));
        let index = lines.next().and_then(|line| line.strip_prefix("index "));
        Ok(Self {
            extra: STANDARD.decode(extra.unwrap_or_default()).map_err(malformed)?,
            index: decimal(index.ok_or_else(|| malformed("it has no index"))?)?,
            path: lines.map(hash).collect::<Result<_, _>>()?,
            note: format!("{note}\n"),
        })
    }

    /// Returns the file's checkpoint if the verifier key `key` has signed it.
    pub fn signed_by(&self, key: &str) -> Result<Checkpoint, TlogError> {
        if signers(&self.note, &[key])?.is_empty() {
            return Err(TlogError::Signature);
        }
        Checkpoint::parse(&self.note)
    }

    /// Adds an observer's signature, or replaces their earlier one. `private_key` is from [`new_key`].
    pub fn countersign(&mut self, private_key: &str) -> Result<(), TlogError> {
        let signer =
            StandardSigner::new(private_key.trim()).map_err(|_| malformed("this is not a private key"))?;
        self.note = signed(
            Note::from_bytes(self.note.as_bytes()).map_err(malformed)?,
            &signer,
        )?;
        Ok(())
    }
}

impl fmt::Display for ProofFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let extra = STANDARD.encode(&self.extra);
        write!(f, "{HEADER}\nextra {extra}\nindex {}\n", self.index)?;
        for hash in &self.path {
            writeln!(f, "{}", STANDARD.encode(hash.0))?;
        }
        write!(f, "\n{}", self.note)
    }
}

/// Returns those of the verifier `keys` that have signed `note`. A wrong signature under any of them is an error.
pub fn signers<'a>(note: &str, keys: &[&'a str]) -> Result<BTreeSet<&'a str>, TlogError> {
    let note = Note::from_bytes(note.as_bytes()).map_err(malformed)?;
    let mut found = BTreeSet::new();
    // Verify with one key at a time, because the library accepts a note as soon as any key of a list has signed it.
    for key in keys {
        let verifier = StandardVerifier::new(key.trim())
            .map_err(|_| malformed(format!("`{}` is not a public key", key.escape_debug())))?;
        let verifier: Box<dyn Verifier> = Box::new(verifier);
        match note.verify(&VerifierList::new(vec![verifier])) {
            Ok(_) => drop(found.insert(*key)),
            Err(NoteError::UnverifiedNote) => {}
            Err(_) => return Err(TlogError::Signature),
        }
    }
    Ok(found)
}

/// Derives an observer's private and public key, in C2SP's text form, from 32 secret bytes.
pub fn new_key(name: &str, secret: [u8; 32]) -> Result<(String, String), TlogError> {
    if !signed_note::is_key_name_valid(name) || name.contains(char::is_control) || name == BOARD_KEY_NAME {
        return Err(malformed(
            "a key needs a name of its own without spaces or +, such as observer.example.org",
        ));
    }
    Ok(encode_keys(name, &SigningKey::from_bytes(&secret)))
}

fn signed(mut note: Note, signer: &dyn Signer) -> Result<String, TlogError> {
    note.add_sigs(&[signer]).map_err(malformed)?;
    Ok(String::from_utf8_lossy(&note.to_bytes()).into_owned())
}

/// Returns a key's signer key and verifier key, as the signed note format writes them.
fn encode_keys(name: &str, key: &SigningKey) -> (String, String) {
    let [secret, public] =
        [key.to_bytes(), key.verifying_key().to_bytes()].map(|bytes| [&[ED25519][..], &bytes].concat());
    let id = signed_note::key_id(name, &public);
    let encode = |bytes| format!("{name}+{id:08x}+{}", STANDARD.encode(bytes));
    (format!("PRIVATE+KEY+{}", encode(secret)), encode(public))
}

fn decimal(text: &str) -> Result<u64, TlogError> {
    let number = text
        .parse::<u64>()
        .ok()
        .filter(|number| number.to_string() == text);
    number.ok_or_else(|| malformed("a number in it cannot be read"))
}

fn hash(text: &str) -> Result<Hash, TlogError> {
    let bytes = STANDARD.decode(text).ok().and_then(|bytes| bytes.try_into().ok());
    bytes
        .map(Hash)
        .ok_or_else(|| malformed("a hash in it cannot be read"))
}

fn malformed(why: impl fmt::Display) -> TlogError {
    TlogError::Malformed(why.to_string())
}

//! The cluster key, which encrypts the CA's key, paper keys and answer keys in the state. Every coordinator reads it
//! from an identical file, which is in none of their backups. It never enters the state, a log or a message.

use std::{
    fmt, io,
    path::{Path, PathBuf},
};

use papers::wrap::{self, WrapError};
use protocol::{
    hash::Hash,
    ids::{DistrictId, PaperRef},
};
use store::whole_file;

#[derive(Debug, thiserror::Error)]
pub enum ClusterKeyError {
    #[error(
        "the main server's key file {0} is missing: copy it from where it is kept; without it this machine can open neither papers nor the CA's key"
    )]
    Missing(PathBuf),
    #[error(
        "the main server's key file {path}: {source}; check that it belongs to the user that runs the main server"
    )]
    File { path: PathBuf, source: io::Error },
    #[error(
        "the main server's key file {0} does not hold a key: 64 hexadecimal digits are expected; is it the right file?"
    )]
    Malformed(PathBuf),
}

/// The cluster's 32-byte master secret.
#[derive(Clone)]
pub struct ClusterKey([u8; 32]);

/// The purpose that a wrapped secret is bound to. Unwrapping it for another purpose fails.
#[derive(Debug, Clone, Copy)]
pub enum Secret {
    /// The CA's private key, PEM.
    Ca,
    /// The LAN CA's private key, PEM.
    LanCa,
    /// The key that a paper is encrypted with.
    Paper(PaperRef),
    /// A paper's answer key.
    Answers(PaperRef),
    /// The tags of a paper's questions.
    Tags(PaperRef),
    /// The list of each paper's questions, for the random draw of papers with this number.
    Deal(u32),
    /// The Ed25519 secret key with which the cluster endorses nodes, and signs bundles and the list of logs.
    Endorsing,
    /// The X25519 secret key that decrypts exported logs.
    Sealing,
    /// The TOTP secret of the account with this number.
    Totp(u64),
}

impl fmt::Display for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Ca => f.write_str("ca-key"),
            Self::LanCa => f.write_str("lan-ca-key"),
            Self::Paper(paper) => write!(f, "paper-key {paper}"),
            Self::Answers(paper) => write!(f, "answer-key {paper}"),
            Self::Tags(paper) => write!(f, "tags {paper}"),
            Self::Deal(draw) => write!(f, "deal {draw}"),
            Self::Endorsing => f.write_str("endorsing-key"),
            Self::Sealing => f.write_str("sealing-key"),
            Self::Totp(account) => write!(f, "totp-secret {account}"),
        }
    }
}

impl fmt::Debug for ClusterKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ClusterKey(not shown)")
    }
}

impl ClusterKey {
    /// Reads the key from a file of 64 hexadecimal digits.
    pub fn read(path: &Path) -> Result<Self, ClusterKeyError> {
        let text = std::fs::read_to_string(path).map_err(|source| match source.kind() {
            io::ErrorKind::NotFound => ClusterKeyError::Missing(path.to_owned()),
            io::ErrorKind::InvalidData => ClusterKeyError::Malformed(path.to_owned()),
            _ => ClusterKeyError::File {
                path: path.to_owned(),
                source,
            },
        })?;
        Self::parse(&text).ok_or_else(|| ClusterKeyError::Malformed(path.to_owned()))
    }

    /// The inverse of [`Self::to_file`].
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let mut key = [0; 32];
        hex::decode_to_slice(text.trim(), &mut key).ok()?;
        Some(Self(key))
    }

    /// Reads the key. If the file does not exist, creates it with `random` as the key.
    pub fn read_or_create(path: &Path, random: [u8; 32]) -> Result<Self, ClusterKeyError> {
        match whole_file::create(path, Self(random).to_file().as_bytes()) {
            Ok(()) => Ok(Self(random)),
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => Self::read(path),
            Err(source) => Err(ClusterKeyError::File {
                path: path.to_owned(),
                source,
            }),
        }
    }

    pub fn to_file(&self) -> String {
        format!("{}\n", hex::encode(self.0))
    }

    /// Derives a key for the single purpose named by `context`. It reveals nothing about the cluster key.
    pub fn derived(&self, context: &str) -> [u8; 32] {
        blake3::derive_key(context, &self.0)
    }

    /// Derives the operators' token of an installation that began on one PC. The token is derived rather than stored,
    /// so a backup and the cluster key are enough to restore everything.
    pub fn one_pc_ops_token(&self) -> String {
        format!(
            "pko1-{}",
            hex::encode(self.derived("pariksha one-pc operators' token v1"))
        )
    }

    /// Computes a MAC of `message` for the single purpose named by `context`. The result compares in constant time.
    pub fn mac(&self, context: &str, message: &str) -> blake3::Hash {
        blake3::keyed_hash(&self.derived(context), message.as_bytes())
    }

    /// Derives the secret from which the access code on a candidate's printed slip is made. `holder` names the exam and
    /// the candidate.
    pub fn slip_secret(&self, holder: &str) -> Hash {
        Hash(self.mac("pariksha slips v1", holder).into())
    }

    /// Derives the first key for the telephone and hall codes of a district's own site. A venue with its own nodes has
    /// another key.
    pub fn telephone_key(&self, district: DistrictId) -> Hash {
        Hash(
            self.mac("pariksha telephone codes v1", &district.to_string())
                .into(),
        )
    }

    /// Derives the secret from which the sites' keys are derived in turn, so that a restored centre arrives at the keys
    /// that the nodes already have.
    pub fn site_secret(&self) -> Hash {
        Hash(self.derived("pariksha site keys v1"))
    }

    /// Derives the key that signs answer sheets. A restored centre derives the same key.
    pub fn board_key(&self) -> exams::tlog::BoardKey {
        exams::tlog::BoardKey::new(self.derived("pariksha board signing key v1"))
    }

    /// Derives the secret for candidates' records and certificates. A restored centre derives the same secret, and so
    /// can still decrypt objections.
    pub fn portal_key(&self) -> portal_format::CentreKey {
        portal_format::CentreKey::new(self.derived("pariksha portal key v1"))
    }

    /// Computes the MAC with which a node can prove that this edition of an exam's answer sheets was signed.
    pub fn edition_mac(&self, exam: protocol::exam::ExamId, number: u32) -> Hash {
        Hash(
            self.mac("pariksha signed edition v1", &format!("{} {number}", exam.0))
                .into(),
        )
    }

    /// Decrypts a wrapped answer key and formats it as a line of published results. The line is salted, so that nobody
    /// can guess the answer key from the hash that is published earlier, when the exam is closed.
    pub fn key_line(&self, paper: PaperRef, wrapped: &[u8]) -> Result<String, String> {
        let stored = self
            .unwrap(Secret::Answers(paper), wrapped)
            .map_err(|error| error.to_string())?;
        let salt = Hash(self.mac("pariksha key salt v1", &paper.to_string()).into());
        results::keys::line(salt, &stored).map_err(|error| error.0)
    }

    /// Returns a fingerprint that tells this key from others without revealing it.
    pub fn check_value(&self) -> Hash {
        Hash(self.derived("pariksha cluster key check v1"))
    }

    /// Encrypts a secret for the replicated state, bound to what it is for.
    pub fn wrap(&self, secret: Secret, plain: &[u8]) -> Result<Vec<u8>, WrapError> {
        wrap::wrap(&self.0, &secret.to_string(), plain, rand::random())
    }

    /// Decrypts what [`Self::wrap`] made. Fails under another key or another [`Secret`].
    pub fn unwrap(&self, secret: Secret, wrapped: &[u8]) -> Result<Vec<u8>, WrapError> {
        wrap::unwrap(&self.0, &secret.to_string(), wrapped)
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    #[test]
    fn a_key_is_made_once_private_and_read_back() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("cluster.key");
        assert!(matches!(
            ClusterKey::read(&path),
            Err(ClusterKeyError::Missing(_))
        ));
        let made = ClusterKey::read_or_create(&path, [5; 32]).unwrap();
        let again = ClusterKey::read_or_create(&path, [6; 32]).unwrap();
        let wrapped = made.wrap(Secret::Ca, b"secret").unwrap();
        assert_eq!(again.unwrap(Secret::Ca, &wrapped).unwrap(), b"secret");
        assert_eq!(
            std::fs::metadata(&path).unwrap().permissions().mode() & 0o777,
            0o600
        );
        std::fs::write(&path, "short").unwrap();
        assert!(matches!(
            ClusterKey::read(&path),
            Err(ClusterKeyError::Malformed(_))
        ));
    }
}

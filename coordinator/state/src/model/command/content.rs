//! The payload types that only commands use. The order of the fields is the stored format.

use bytes::Bytes;
use numbered::numbered;
use protocol::{
    cluster::ClusterKeys,
    hash::Hash,
    ids::{CandidateId, DistrictId, PaperRef, SittingId},
    sitting::Sitting,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use crate::model::script::ScriptId;

/// The kind of machine for which a join token is created.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum NewNewcomer {
    /// A node of a district.
    NewNode {
        /// The node's name, such as `mumbai-1`. It is unique in the cluster.
        name: String,
        district: DistrictId,
    } = 0,
    /// A coordinator, which always gets a new id.
    NewCoordinator = 1,
}

/// The plan of a [`Sitting`], before it is assigned a number.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewSitting {
    pub title: String,
    pub paper: PaperRef,
    /// The earliest time at which an attempt may begin.
    pub opens: Instant,
    /// The end of the sitting's window.
    pub closes: Instant,
    /// The duration of an attempt, without extra time.
    pub duration_ms: u32,
    pub districts: Vec<DistrictId>,
    /// The batch whose candidates take the sitting, or empty for all batches.
    pub batch: String,
    /// The secret that determines the shuffled order of items and options.
    pub order_secret: Hash,
}

impl From<Sitting> for NewSitting {
    fn from(sitting: Sitting) -> Self {
        Self {
            title: sitting.title,
            paper: sitting.paper,
            opens: sitting.opens,
            closes: sitting.closes,
            duration_ms: sitting.duration_ms,
            districts: sitting.districts,
            batch: sitting.batch,
            order_secret: sitting.order_secret,
        }
    }
}

impl NewSitting {
    pub fn numbered(self, id: SittingId) -> Sitting {
        Sitting {
            id,
            title: self.title,
            paper: self.paper,
            opens: self.opens,
            closes: self.closes,
            duration_ms: self.duration_ms,
            districts: self.districts,
            batch: self.batch,
            order_secret: self.order_secret,
        }
    }
}

/// A manual mark for one candidate's answer (script).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewMark {
    pub script: ScriptId,
    /// The marks given, in the format of [`crate::GivenMark::marks`].
    pub marks: String,
}

/// One candidate's score. Decimals are stored as text, because the state machine never computes with them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScoreRow {
    pub candidate: CandidateId,
    /// The marks over all items, as a decimal text.
    pub total: String,
    /// The maximum possible marks, as a decimal text.
    pub max: String,
    /// The digest of the responses that were scored.
    pub digest: Hash,
    pub right: u16,
    pub wrong: u16,
    /// The number of items without a response.
    pub omitted: u16,
    /// The number of items that a person must review.
    pub review: u16,
    /// The marks and verdict of each item, in the scorer's own encoding.
    pub items: Bytes,
}

/// A fingerprint of the inputs of a sitting's scores, other than the answer key and late policy that identify the score
/// set. It is computed without loading the attempts, and changes whenever a score could change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScoreInputs {
    /// A hash of the last sequence of each log that has records of the sitting. For a closed sitting, it is the root
    /// hash of the answer sheets instead.
    pub logs: Hash,
    /// The number of entries in the history of the sitting's marks.
    pub marks: u64,
    /// A hash of the sitting's tolerances: how far two markers may differ on each item.
    pub tolerances: Hash,
    /// How many decisions were made on answers under review.
    pub decisions: u64,
}

/// The inputs from which a set of scores was computed, and a summary of the result.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScoreRecord {
    /// The inputs as they were when the scoring began.
    pub inputs: ScoreInputs,
    /// A checksum of the rows that the scoring produced. If two scorings overlapped, it differs from the checksum of
    /// the stored rows.
    pub rows: Hash,
    /// How many of the scored attempts were not handed in.
    pub open: u32,
}

/// A person's decision on an answer under review.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewDecision {
    /// The hash of the answers that the person saw: see [`crate::subject`].
    pub subject: Hash,
    /// The answer or the marks that count from now on.
    pub ruling: Ruling,
    pub reason: String,
}

/// How an answer under review is scored.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Ruling {
    /// The index of the answer that counts, among the conflicting versions that devices sent.
    Answer(u8) = 0,
    /// These marks count, for an answer that the key cannot judge. They are in the format of
    /// [`crate::GivenMark::marks`].
    Marks(String) = 1,
}

/// A candidate's corrected name and roll number in the results of one sitting.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CorrectedName {
    pub name: String,
    /// The roll number, which may be empty.
    pub roll: String,
}

/// The cluster's keys for signing nodes' public keys and for decrypting exported logs.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EvidenceKeys {
    pub public: ClusterKeys,
    /// The Ed25519 secret, wrapped under the cluster key.
    pub wrapped_signing: Vec<u8>,
    /// The X25519 secret, wrapped under the cluster key.
    pub wrapped_sealing: Vec<u8>,
}

impl std::fmt::Debug for EvidenceKeys {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "EvidenceKeys({}, secrets not shown)", self.public)
    }
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Credentials {
    /// The password's Argon2id hash, as a PHC string that includes the salt and parameters.
    pub password_hash: String,
    /// An officer's TOTP secret, wrapped under the cluster key.
    pub wrapped_totp: Option<Vec<u8>>,
}

impl std::fmt::Debug for Credentials {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Credentials(not shown)")
    }
}

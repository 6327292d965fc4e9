//! What commands carry that is made for them alone. The order of the fields is the stored format.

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

/// For whom a join token is made.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum NewNewcomer {
    /// A node of a district.
    NewNode {
        /// Its name, e.g. `mumbai-1`, unique in the state.
        name: String,
        /// The district whose candidates the node serves.
        district: DistrictId,
    } = 0,
    /// A coordinator; always under a new id.
    NewCoordinator = 1,
}

/// A sitting before it has a number; see [`Sitting`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewSitting {
    /// What people call it.
    pub title: String,
    /// The paper's version that is sat.
    pub paper: PaperRef,
    /// From when an attempt may be started.
    pub opens: Instant,
    /// The end of the sitting's window.
    pub closes: Instant,
    /// How long an attempt lasts, before extra time.
    pub duration_ms: u32,
    /// The districts whose nodes deliver it.
    pub districts: Vec<DistrictId>,
    /// Whose; any when empty.
    pub batch: String,
    /// Keys the order of items and options.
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
    /// The sitting under its number.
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

/// A mark for one script.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewMark {
    /// The script that the mark is given to.
    pub script: ScriptId,
    /// Written like [`crate::GivenMark::marks`].
    pub marks: String,
}

/// One candidate's score. Decimals are text; the state never computes with them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScoreRow {
    /// The candidate whose attempt was scored.
    pub candidate: CandidateId,
    /// The marks over all items, as a decimal text.
    pub total: String,
    /// Greatest possible marks, decimal.
    pub max: String,
    /// The digest of the responses that were scored.
    pub digest: Hash,
    /// How many items were judged right.
    pub right: u16,
    /// How many items were judged wrong.
    pub wrong: u16,
    /// Items without a response.
    pub omitted: u16,
    /// Items that a person must decide.
    pub review: u16,
    /// Marks and verdict by item, in the scorer's own encoding.
    pub items: Bytes,
}

/// What a sitting's scores depend on, beside the key and the policy that name their set. It is read without the attempts, and changes
/// with anything that could change a score.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScoreInputs {
    /// A hash of how far each log goes that has records of the sitting.
    pub logs: Hash,
    /// How many entries the history of the sitting's marks has.
    pub marks: u64,
    /// A hash of the sitting's tolerances.
    pub tolerances: Hash,
    /// How many decisions were made on answers under review.
    pub decisions: u64,
}

/// What a set of scores was computed from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScoreRecord {
    /// The inputs as they were when the scoring began.
    pub inputs: ScoreInputs,
    /// A checksum of the rows that the scoring produced. It differs from the stored rows' if two scorings overlapped.
    pub rows: Hash,
    /// How many of the scored attempts were not handed in.
    pub open: u32,
}

/// A person's decision on an answer under review.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewDecision {
    /// The answers that the person saw: see [`crate::subject`].
    pub subject: Hash,
    /// The answer or the marks that count from now on.
    pub ruling: Ruling,
    /// Why, in the person's words.
    pub reason: String,
}

/// What counts for an answer under review.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Ruling {
    /// Of several answers, the one at this index of the register's versions.
    Answer(u8) = 0,
    /// These marks, written like [`crate::GivenMark::marks`], for an answer that the key cannot judge.
    Marks(String) = 1,
}

/// How a candidate is named in the results of one sitting.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CorrectedName {
    /// The name as it is shown.
    pub name: String,
    /// The roll number as it is shown; may be empty.
    pub roll: String,
}

/// The cluster's keys for endorsements and exported logs.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EvidenceKeys {
    /// The public halves.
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

/// What a person signs in with.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Credentials {
    /// Argon2id, as a PHC string with its salt and parameters.
    pub password_hash: String,
    /// An officer's TOTP secret, wrapped under the cluster key.
    pub wrapped_totp: Option<Vec<u8>>,
}

impl std::fmt::Debug for Credentials {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Credentials(not shown)")
    }
}

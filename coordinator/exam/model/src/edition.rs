//! The numbered editions of an exam's answer sheets. The first is the exam's closing, with a sheet for everybody. Each
//! later one is an exception or the closing of a resit, and contains only the sheets that it replaces. An edition is
//! never changed.

use std::collections::{BTreeMap, BTreeSet};

use numbered::numbered;
use protocol::{
    hash::Hash,
    ids::{CandidateId, DistrictId, KeyVersion, LogId, Sequence, SittingId},
    merge::LatePolicy,
    record::Record,
    time::Instant,
    watermark::Watermark,
};
use serde::{Deserialize, Serialize};

/// The latest format version of the manifest and its sheets. Format 2 adds [`Manifest::undelivered`] and where each
/// attempt was sat. Format 3 adds [`Manifest::scale`], and only an edition with a scale has it.
pub const FORMAT: u16 = 3;

/// Follows the approver's name in everything that is signed about a test, so that no signed format needs a new field.
pub const TEST_MARK: &str = " (a test, which its examiner runs alone)";

/// One signed version of an exam's answer sheets, approved by two officers: a closing, or a later exception that amends
/// it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Edition {
    /// The edition's number within its exam, from 1.
    pub number: u32,
    /// When the second officer approved it.
    pub at: Instant,
    /// The approving officers, or `ops` for the operators' token.
    pub by: String,
    /// The sittings that the edition closes. Empty for an exception.
    pub sittings: BTreeSet<SittingId>,
    /// `None` for a closing.
    pub exception: Option<Exception>,
    /// The log positions up to which records count for this edition.
    pub heads: Heads,
    /// The number of entries in the audit log before the second approval.
    pub audit_entries: u64,
    /// The hash of the last of those audit entries.
    pub audit_hash: Hash,
}

/// A change to the sheets of a closed exam.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Exception {
    pub scope: Scope,
    /// The reason, as the first officer wrote it.
    pub reason: String,
}

/// The records or changes that an exception admits.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Scope {
    /// The records that a district's nodes made before the closing, but delivered after it.
    Logs(DistrictId) = 0,
    /// All records of these candidates, even those made after the closing, as for a reopened attempt.
    Attempts(BTreeSet<CandidateId>) = 1,
    /// Like `Attempts`, and the answers that these candidates saved after the end also count.
    LateAnswers(BTreeSet<CandidateId>) = 2,
    /// A change of name, category or similar details for these candidates.
    Details(BTreeSet<CandidateId>) = 3,
}

/// The last record that counts in each log. A log that is missing counts as empty.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Vec<Head>", into = "Vec<Head>")]
pub struct Heads(pub BTreeMap<LogId, Watermark>);

#[derive(Serialize, Deserialize)]
struct Head {
    log: String,
    sequence: Sequence,
    hash: Hash,
}

/// Leaf 0 of an edition's Merkle tree. It is given to people outside the board, so it names nobody except officers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Manifest {
    /// The format version, from 1 to [`FORMAT`].
    pub format: u16,
    /// The exam's short name.
    pub exam: String,
    pub title: String,
    pub board: String,
    pub edition: Edition,
    /// The root hash of the previous edition, or `None` for the first.
    pub previous: Option<Hash>,
    /// The number of sheets in this edition.
    pub sheets: u32,
    /// All sittings that this or an earlier edition closed.
    pub sittings: BTreeMap<SittingId, ClosedSitting>,
    pub districts: BTreeMap<DistrictId, String>,
    /// The board's public key, as a C2SP verifier key.
    pub key: String,
    /// The sites that had not delivered a closed sitting when the edition was approved. Always empty in format 1.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub undelivered: Vec<UndeliveredSite>,
    /// The candidates whose sheets an exception rewrites although they are [outside its district](Scope::is_outside).
    /// Always empty in format 1.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub outside_scope: Vec<CandidateId>,
    /// A summary of what changed in the exam before this closing, or in the records that this exception admits. `None`
    /// if nothing changed, and in format 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub differences: Option<crate::difference::Summary>,
    /// The scale of the normalisation. Only the first edition can have one, and only in format 3.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scale: Option<SignedScale>,
}

/// The papers to whose mean an exam's marks are normalised, as its first closing signs them. Nobody knows a mark then.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SignedScale {
    /// The papers of the scale, such as `1v1`. Empty if the officers closed the exam without one.
    pub papers: BTreeSet<String>,
    /// The papers of all shifts if one draw placed their candidates, and otherwise none.
    pub by_lot: BTreeSet<String>,
}

/// A site whose answers in a sitting may be missing from the sheets.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct UndeliveredSite {
    /// The sitting, which is never a reserve sitting. The entry covers its reserve sittings too.
    pub sitting: SittingId,
    /// The district's id. Its name is in the manifest.
    pub district: DistrictId,
    /// The venue's name. It is empty for the district's own nodes.
    pub venue: String,
    pub state: Undelivered,
}

/// Why a site's answers may be missing from the sheets.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Undelivered {
    /// One of the site's nodes has not confirmed that it has delivered everything.
    Waiting = 0,
    /// Two officers have decided to stop waiting for the site.
    WrittenOff {
        /// The reason, as the first officer wrote it.
        reason: String,
        /// The approving officers, or `ops` for the operators' token.
        by: String,
        /// When the second officer approved the write-off.
        at: Instant,
    } = 1,
    /// The site's attempts arrived after the closing, and no exception has admitted them. Only publications use this
    /// variant.
    NotAdmitted = 2,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClosedSitting {
    pub title: String,
    /// The paper and its version, such as `1v1`.
    pub paper: String,
    /// The BLAKE3 hash of the sealed paper.
    pub sealed: Hash,
    /// The latest version of the paper's answer key.
    pub key_version: KeyVersion,
    /// The salted hash of that key version, so that a publication cannot start from a different key.
    pub key_hash: Hash,
    /// The number of this edition's sheets that have an attempt in the sitting.
    pub attempts: u32,
}

/// Decides which log records count in one closed sitting, from its closing and the later exceptions.
#[derive(Debug, Clone)]
pub struct Basis {
    closing: Edition,
    exceptions: Vec<Edition>,
}

impl Scope {
    /// Returns the scope's name as it appears in a manifest.
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Logs(_) => "logs",
            Self::Attempts(_) => "attempts",
            Self::LateAnswers(_) => "late-answers",
            Self::Details(_) => "details",
        }
    }

    /// Returns whether this scope admits a district's logs and the candidate is not registered in that district. That
    /// can be legitimate, because a candidate who was moved has records in two districts. `registered` is the district
    /// on the replaced sheet, or `None` if there was no sheet.
    pub fn is_outside(&self, registered: Option<DistrictId>) -> bool {
        matches!(self, Self::Logs(district) if registered != Some(*district))
    }

    /// Returns the candidates that the scope names, or `None` for a district's logs.
    pub fn candidates(&self) -> Option<&BTreeSet<CandidateId>> {
        match self {
            Self::Logs(_) => None,
            Self::Attempts(all) | Self::LateAnswers(all) | Self::Details(all) => Some(all),
        }
    }
}

impl UndeliveredSite {
    /// Returns whether both refer to the same site and sitting, regardless of their `state`.
    pub fn is_same_site(&self, other: &Self) -> bool {
        (self.sitting, self.district, &self.venue) == (other.sitting, other.district, &other.venue)
    }
}

impl Heads {
    /// Returns the sequence number of the last record of `log` that counts, or 0 if none does.
    pub fn of(&self, log: &LogId) -> Sequence {
        self.0.get(log).map_or(Sequence(0), |head| head.sequence)
    }
}

impl From<Heads> for Vec<Head> {
    fn from(heads: Heads) -> Self {
        let head = |(log, Watermark { sequence, hash }): (LogId, _)| Head {
            log: log.to_string(),
            sequence,
            hash,
        };
        heads.0.into_iter().map(head).collect()
    }
}

impl TryFrom<Vec<Head>> for Heads {
    type Error = <LogId as std::str::FromStr>::Err;

    fn try_from(heads: Vec<Head>) -> Result<Self, Self::Error> {
        let entry = |Head { log, sequence, hash }| Ok((log.parse()?, Watermark { sequence, hash }));
        heads.into_iter().map(entry).collect::<Result<_, _>>().map(Self)
    }
}

impl Basis {
    /// Returns `None` unless one of `editions` closes the sitting. They must be in order.
    pub fn new<'a>(sitting: SittingId, editions: impl IntoIterator<Item = &'a Edition>) -> Option<Self> {
        let mut editions = editions.into_iter();
        Some(Self {
            closing: editions.find(|one| one.sittings.contains(&sitting))?.clone(),
            exceptions: editions.filter(|one| one.exception.is_some()).cloned().collect(),
        })
    }

    pub fn closing(&self) -> &Edition {
        &self.closing
    }

    /// Returns, for each log, the last record that any edition admits.
    pub fn ends(&self) -> BTreeMap<LogId, Sequence> {
        let mut ends = BTreeMap::<LogId, Sequence>::new();
        for (log, head) in self
            .exceptions
            .iter()
            .chain([&self.closing])
            .flat_map(|one| &one.heads.0)
        {
            let end = ends.entry(*log).or_default();
            *end = head.sequence.max(*end);
        }
        ends
    }

    pub fn admits(&self, log: &LogId, sequence: Sequence, record: &Record) -> bool {
        self.admits_at((log, sequence), record.attempt.candidate, record.when.at)
    }

    /// Returns whether a record counts towards the sheets, given its log position, its candidate and its time.
    pub fn admits_at(
        &self,
        (log, sequence): (&LogId, Sequence),
        candidate: CandidateId,
        at: Instant,
    ) -> bool {
        sequence <= self.closing.heads.of(log)
            || self.scopes().any(|(scope, heads)| {
                sequence <= heads.of(log)
                    && match scope {
                        // Records made after the closing may come from somebody who has read the answer key.
                        Scope::Logs(_) => at <= self.closing.at,
                        Scope::Attempts(named) | Scope::LateAnswers(named) => named.contains(&candidate),
                        Scope::Details(_) => false,
                    }
            })
    }

    /// Returns the policy for a candidate's late answers. They count only if an exception has admitted them.
    pub fn policy(&self, candidate: CandidateId) -> LatePolicy {
        let is_named = |(scope, _): (&Scope, _)| matches!(scope, Scope::LateAnswers(named) if named.contains(&candidate));
        if self.scopes().any(is_named) {
            LatePolicy::CountLate
        } else {
            LatePolicy::InTimeOnly
        }
    }

    fn scopes(&self) -> impl Iterator<Item = (&Scope, &Heads)> {
        self.exceptions
            .iter()
            .filter_map(|one| Some((&one.exception.as_ref()?.scope, &one.heads)))
    }
}

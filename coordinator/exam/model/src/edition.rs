//! The numbered editions of an exam's answer sheets. The first is its closing, with a sheet for everybody. Each later one is an exception or
//! the closing of a resit, and holds only the sheets that it replaces. None is ever changed.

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

/// The newest version of the manifest and of the sheets under it. Format 2 adds [`Manifest::undelivered`] and each attempt's place.
pub const FORMAT: u16 = 2;

/// What two officers approved.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Edition {
    /// From 1 within its exam.
    pub number: u32,
    /// When the second officer approved it.
    pub at: Instant,
    /// The officers, or `ops`.
    pub by: String,
    /// The sittings that it closes; none for an exception.
    pub sittings: BTreeSet<SittingId>,
    /// `None` for a closing.
    pub exception: Option<Exception>,
    /// How far the logs count by it.
    pub heads: Heads,
    /// How many entries the audit log had before the second approval.
    pub audit_entries: u64,
    /// The hash of the last of them.
    pub audit_hash: Hash,
}

/// A change to the sheets of a closed exam.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Exception {
    /// What is admitted.
    pub scope: Scope,
    /// In the first officer's words.
    pub reason: String,
}

/// What an exception admits.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Scope {
    /// What a district's nodes recorded until the closing, and delivered after it.
    Logs(DistrictId) = 0,
    /// All that is recorded of these candidates, also after the closing: a reopened attempt.
    Attempts(BTreeSet<CandidateId>) = 1,
    /// The same, with the answers that they saved after the end.
    LateAnswers(BTreeSet<CandidateId>) = 2,
    /// Another name, category or the like for these candidates.
    Details(BTreeSet<CandidateId>) = 3,
}

/// The ends of logs. A log that is not named ends before its first record.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Vec<Head>", into = "Vec<Head>")]
pub struct Heads(pub BTreeMap<LogId, Watermark>);

#[derive(Serialize, Deserialize)]
struct Head {
    log: String,
    sequence: Sequence,
    hash: Hash,
}

/// Leaf 0 of an edition's tree. It names nobody but officers, because it leaves the board.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Manifest {
    /// From 1 to [`FORMAT`].
    pub format: u16,
    /// The exam's short name.
    pub exam: String,
    /// The exam's title.
    pub title: String,
    /// The board's name.
    pub board: String,
    /// What was approved.
    pub edition: Edition,
    /// The root of the edition before this one.
    pub previous: Option<Hash>,
    /// How many sheets follow.
    pub sheets: u32,
    /// All sittings that are closed so far.
    pub sittings: BTreeMap<SittingId, ClosedSitting>,
    /// The names of the districts.
    pub districts: BTreeMap<DistrictId, String>,
    /// The board's public key, as a C2SP verifier key.
    pub key: String,
    /// The sites that had not delivered one of those sittings when the edition was approved. Format 1 does not say.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub undelivered: Vec<UndeliveredSite>,
    /// The candidates whose sheets an exception writes [outside its scope](Scope::is_outside). Format 1 does not say.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub outside_scope: Vec<CandidateId>,
    /// What changed in the exam before this closing, or in the records that this exception admits. `None` if nothing did, and in format 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub differences: Option<crate::difference::Summary>,
}

/// A site whose answers in a sitting may be missing from the sheets.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct UndeliveredSite {
    /// An original sitting, which stands for its reserves too.
    pub sitting: SittingId,
    /// The manifest has its name.
    pub district: DistrictId,
    /// The venue's name. It is empty for the district's own nodes.
    pub venue: String,
    /// Why the answers may be missing.
    pub state: Undelivered,
}

/// Why a site's answers may be missing from the sheets.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Undelivered {
    /// A node of it has not confirmed that it has delivered everything.
    Waiting = 0,
    /// Two officers have stopped waiting for it.
    WrittenOff {
        /// In the first officer's words.
        reason: String,
        /// The officers, or `ops`.
        by: String,
        /// When the second approved.
        at: Instant,
    } = 1,
    /// Its attempts came after the closing, and no exception has admitted them. Only a publication says this.
    NotAdmitted = 2,
}

/// A sitting in a [`Manifest`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClosedSitting {
    /// What people call it.
    pub title: String,
    /// Such as `1v1`.
    pub paper: String,
    /// BLAKE3 of the sealed paper.
    pub sealed: Hash,
    /// The newest version of its answer key.
    pub key_version: KeyVersion,
    /// The salted hash of that version, so that a publication cannot begin from another key.
    pub key_hash: Hash,
    /// How many of this edition's sheets have an attempt in it.
    pub attempts: u32,
}

/// Which records count in one closed sitting: its closing, and the exceptions after it.
#[derive(Debug, Clone)]
pub struct Basis {
    closing: Edition,
    exceptions: Vec<Edition>,
}

impl Scope {
    /// Its name in a manifest.
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Logs(_) => "logs",
            Self::Attempts(_) => "attempts",
            Self::LateAnswers(_) => "late-answers",
            Self::Details(_) => "details",
        }
    }

    /// Whether a district's logs write the sheet of somebody who is not registered in that district. That can be honest: somebody who was
    /// moved has records in two districts. `registered` is the district on the replaced sheet, or `None` if there was no sheet.
    pub fn is_outside(&self, registered: Option<DistrictId>) -> bool {
        matches!(self, Self::Logs(district) if registered != Some(*district))
    }

    /// Whom it names. `None` for a district's logs.
    pub fn candidates(&self) -> Option<&BTreeSet<CandidateId>> {
        match self {
            Self::Logs(_) => None,
            Self::Attempts(all) | Self::LateAnswers(all) | Self::Details(all) => Some(all),
        }
    }
}

impl UndeliveredSite {
    /// Whether both are about one site in one sitting, for whatever reasons.
    pub fn is_same_site(&self, other: &Self) -> bool {
        (self.sitting, self.district, &self.venue) == (other.sitting, other.district, &other.venue)
    }
}

impl Heads {
    /// The last record of a log that counts.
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
    /// `None` unless one of the editions closes the sitting.
    pub fn new<'a>(sitting: SittingId, editions: impl IntoIterator<Item = &'a Edition>) -> Option<Self> {
        let mut editions = editions.into_iter();
        Some(Self {
            closing: editions.find(|one| one.sittings.contains(&sitting))?.clone(),
            exceptions: editions.filter(|one| one.exception.is_some()).cloned().collect(),
        })
    }

    /// The edition that closed the sitting.
    pub fn closing(&self) -> &Edition {
        &self.closing
    }

    /// For each log, the last record that any edition admits.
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

    /// Whether a record of the sitting counts.
    pub fn admits(&self, log: &LogId, sequence: Sequence, record: &Record) -> bool {
        self.admits_at((log, sequence), record.attempt.candidate, record.when.at)
    }

    /// Whether a candidate's record with this position and time counts.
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
                        // Later ones may be from somebody who has read the key.
                        Scope::Logs(_) => at <= self.closing.at,
                        Scope::Attempts(named) | Scope::LateAnswers(named) => named.contains(&candidate),
                        Scope::Details(_) => false,
                    }
            })
    }

    /// Whether a candidate's late answers count.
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

//! The feed: what the centre tells a site's nodes, as documents with revisions. A document replaces the earlier
//! document with the same [`Document::key`]. A node requests the documents that it lacks or has in an older revision.

mod retired;
mod test_notice;

use numbered::numbered;
use serde::{Deserialize, Serialize};

pub use self::{
    retired::Retired,
    test_notice::{RetiredTests, TestDocuments, TestNotice},
};
use crate::{
    amendment::{Replacement, SittingAmendment},
    checkpoint::PublicKey,
    choices::{ChoicesPage, ElectiveItems},
    codec,
    exam::{EditionNotice, EntrantsPage, ExamId, SignedEdition},
    gate::SittingGate,
    hall::{HallCodes, SeatsPage},
    hash::Hash,
    ids::{
        AttemptKey, CandidateId, CoordinatorId, DistrictId, GrantId, NodeId, PaperRef, Revision, SittingId,
    },
    lock::ExamLock,
    needs::Needs,
    outline::Outline,
    roster::Candidate,
    site::SiteInfo,
    sitting::Sitting,
    time::Instant,
    zone::Zone,
};

/// A document with its revision in the feed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FeedEntry {
    /// The feed's revision at which the document was last changed.
    pub revision: Revision,
    /// The document's content.
    pub document: Document,
}

/// A short summary of a document that a node has stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeldDocument {
    /// The key that identifies the document in the feed.
    pub key: DocumentKey,
    /// The revision that the node has.
    pub revision: Revision,
    /// The first bytes of the document's BLAKE3 hash. The revision alone is not enough, because a centre restored from
    /// a backup may reuse it for other content.
    pub hash: [u8; 8],
}

impl HeldDocument {
    /// Summarises a feed entry.
    pub fn of(entry: &FeedEntry) -> Self {
        // A document that cannot be encoded was never sent, so its hash does not matter.
        let bytes = codec::encode(&entry.document).unwrap_or_default();
        let mut hash = [0; 8];
        hash.copy_from_slice(&Hash::blake3(&bytes).as_bytes()[..8]);
        Self {
            key: entry.document.key(),
            revision: entry.revision,
            hash,
        }
    }
}

/// A document of the feed. The variant's number is its tag on disk and on the wire.
/// Nodes store documents, so a kind that is no longer sent must still be decoded.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Document {
    /// The district's name and the site's secrets.
    District(District) = 0,
    /// The site's nodes and the cluster's coordinators.
    Directory(Directory) = 1,
    /// A page of the roster. Releases up to 0.8.0 sent it with its needs, seats and choices. Nodes ignore all four.
    Roster(RosterPage) = 2,
    /// A sitting at this site.
    Sitting(Sitting) = 3,
    /// A sealed paper that this site will need.
    Paper(PaperNotice) = 4,
    /// The key of a released paper.
    Release(Release) = 5,
    /// The hashes of the data that a node must have to serve a sitting.
    Gate(SittingGate) = 6,
    /// The check value by which a node recognises a paper's key.
    Check(KeyCheck) = 7,
    /// A paper that must not be sat any more.
    Withdrawal(Withdrawal) = 8,
    /// The previous keys for sealing candidates' tokens.
    FormerKeys(FormerTokenKeys) = 9,
    /// The CA certificates, in PEM, that members must trust after the cluster's CA was replaced.
    Authorities(String) = 10,
    /// The attempts at this site that the centre has ordered to be reopened.
    Reopenings(Vec<Reopening>) = 11,
    /// The accommodations of the candidates on one page of the roster.
    Needs(NeedsPage) = 12,
    /// The browser-trusted certificate chain of each of the site's nodes that has one, in PEM.
    WebCertificates(Vec<(NodeId, String)>) = 13,
    /// The board's changes to a sitting at this site.
    Amendment(SittingAmendment) = 14,
    /// A reserve or a resit, which only some candidates are offered.
    Replacement(Sitting, Replacement) = 15,
    /// The secret with which this site checks [telephone codes](crate::telephone) and hall codes.
    TelephoneKey(Hash) = 16,
    /// The halls and seats of the candidates on one page of the roster.
    Seats(SeatsPage) = 17,
    /// The mediums and electives of the candidates on one page of the roster.
    Choices(ChoicesPage) = 18,
    /// A sealed paper with electives.
    ElectivePaper(PaperNotice, ElectiveItems) = 19,
    /// A page of an exam's candidates at this site.
    Entrants(EntrantsPage) = 20,
    /// An exam's title.
    ExamTitle(ExamId, String) = 21,
    /// A signed edition of an exam's answer sheets, with the sittings that it closes.
    Edition(EditionNotice) = 22,
    /// How often each hall's invigilator sign-in code was replaced.
    HallCodes(HallCodes) = 23,
    /// The site that the node serves.
    Site(SiteInfo) = 24,
    /// The sittings and papers that the nodes no longer need.
    Retired(Retired) = 25,
    /// Whether an exam needs locked computers.
    Lock(ExamLock) = 26,
    /// The codes of the languages in which a sealed paper is complete.
    Languages(PaperRef, Vec<String>) = 27,
    /// Marks an exam as a test. If the test is walled, this has a lower revision than all its other documents.
    Test(ExamId, TestNotice) = 28,
    /// The rule by which a node finds the tests that it no longer needs.
    RetiredTests(RetiredTests) = 29,
    /// The installation's time zone. A node without this document uses India's.
    Zone(Zone) = 30,
    /// Replaces `Languages` for a test's paper with negative marks, and adds the greatest of them, such as `0.25`.
    LanguagesAndPenalty(PaperRef, Vec<String>, String) = 31,
}

/// The identity of a document. A newer document replaces an older one with the same key.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum DocumentKey {
    /// The district's document.
    District = 0,
    /// The list of nodes and coordinators.
    Directory = 1,
    /// A page of the roster.
    Roster(u32) = 2,
    /// The plan of one sitting.
    Sitting(SittingId) = 3,
    /// A sealed paper.
    Paper(PaperRef) = 4,
    /// A paper's key.
    Release(PaperRef) = 5,
    /// What a node needs before it may serve a sitting.
    Gate(SittingId) = 6,
    /// The check value for a paper's key.
    Check(PaperRef) = 7,
    /// A paper that must not be sat any more.
    Withdrawal(PaperRef) = 8,
    /// The previous keys for candidates' tokens.
    FormerKeys = 9,
    /// The cluster's CAs.
    Authorities = 10,
    /// The attempts to be reopened.
    Reopenings = 11,
    /// The accommodations of the candidates on this page of the roster.
    Needs(u32) = 12,
    /// The certificates that browsers trust.
    WebCertificates = 13,
    /// The changes to one sitting.
    Amendment(SittingId) = 14,
    /// The key for telephone codes and hall codes.
    TelephoneKey = 15,
    /// The halls and seats of the candidates on this page of the roster.
    Seats(u32) = 16,
    /// The mediums and electives of the candidates on this page of the roster.
    Choices(u32) = 17,
    /// A page of an exam's candidates.
    Entrants(ExamId, u32) = 18,
    /// An exam's title.
    ExamTitle(ExamId) = 19,
    /// A signed edition of an exam's answer sheets.
    Edition(SignedEdition) = 20,
    /// How often each hall's sign-in code was replaced.
    HallCodes = 21,
    /// The site's document.
    Site = 22,
    /// The sittings and papers that the nodes no longer need.
    Retired = 23,
    /// Whether an exam needs locked computers.
    Lock(ExamId) = 24,
    /// A paper's languages.
    Languages(PaperRef) = 25,
    /// What makes an exam a test.
    Test(ExamId) = 26,
    /// The tests that the nodes no longer need.
    RetiredTests = 27,
    /// The installation's time zone.
    Zone = 28,
}

impl Document {
    /// Returns the key under which a newer document replaces an older one.
    pub fn key(&self) -> DocumentKey {
        match self {
            Self::District(_) => DocumentKey::District,
            Self::Directory(_) => DocumentKey::Directory,
            Self::Roster(page) => DocumentKey::Roster(page.page),
            Self::Amendment(amended) => DocumentKey::Amendment(amended.sitting),
            Self::TelephoneKey(_) => DocumentKey::TelephoneKey,
            Self::Sitting(sitting) | Self::Replacement(sitting, _) => DocumentKey::Sitting(sitting.id),
            Self::Choices(page) => DocumentKey::Choices(page.page),
            Self::Paper(notice) | Self::ElectivePaper(notice, _) => DocumentKey::Paper(notice.paper),
            Self::Release(release) => DocumentKey::Release(release.paper),
            Self::Gate(gate) => DocumentKey::Gate(gate.sitting),
            Self::Check(check) => DocumentKey::Check(check.paper),
            Self::Withdrawal(withdrawal) => DocumentKey::Withdrawal(withdrawal.paper),
            Self::FormerKeys(_) => DocumentKey::FormerKeys,
            Self::Authorities(_) => DocumentKey::Authorities,
            Self::Reopenings(_) => DocumentKey::Reopenings,
            Self::Needs(page) => DocumentKey::Needs(page.page),
            Self::Seats(page) => DocumentKey::Seats(page.page),
            Self::WebCertificates(_) => DocumentKey::WebCertificates,
            Self::Entrants(page) => DocumentKey::Entrants(page.exam, page.page),
            Self::ExamTitle(exam, _) => DocumentKey::ExamTitle(*exam),
            Self::Edition(notice) => DocumentKey::Edition(notice.edition),
            Self::HallCodes(_) => DocumentKey::HallCodes,
            Self::Site(_) => DocumentKey::Site,
            Self::Retired(_) => DocumentKey::Retired,
            Self::Lock(lock) => DocumentKey::Lock(lock.exam),
            Self::Languages(paper, _) | Self::LanguagesAndPenalty(paper, ..) => {
                DocumentKey::Languages(*paper)
            }
            Self::Test(exam, _) => DocumentKey::Test(*exam),
            Self::RetiredTests(_) => DocumentKey::RetiredTests,
            Self::Zone(_) => DocumentKey::Zone,
        }
    }

    /// Returns the plan of a sitting, reserve or resit, or `None` for any other document.
    pub fn as_sitting(&self) -> Option<&Sitting> {
        match self {
            Self::Sitting(sitting) | Self::Replacement(sitting, _) => Some(sitting),
            _ => None,
        }
    }
}

/// A site's district, and the keys that the site's nodes share. The keys are secret, so a node stores this where only
/// its own user can read it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct District {
    /// The id by which all other documents refer to the district.
    pub id: DistrictId,
    /// The name that lists and commands use for the district.
    pub name: String,
    /// The key under which candidates' tokens are sealed. Each [site](crate::site) has its own.
    pub token_key: Hash,
    /// The key under which access codes are first hashed. It is the same in the whole cluster.
    pub code_key: Hash,
}

/// The keys under which candidates' tokens were sealed before the current key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerTokenKeys {
    /// The keys, oldest first.
    pub keys: Vec<FormerTokenKey>,
}

/// A previous token key. It stays valid for a while, so that changing the key does not sign anybody out.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerTokenKey {
    /// The secret under which earlier tokens were sealed.
    pub key: Hash,
    /// The time until which tokens under this key are accepted.
    pub until: Instant,
}

impl std::fmt::Debug for FormerTokenKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "FormerTokenKey(until {}, key not shown)", self.until)
    }
}

/// The addresses and keys of nodes and coordinators.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Directory {
    /// The nodes of the receiving node's site.
    pub nodes: Vec<NodeEntry>,
    /// The coordinators that a node may dial.
    pub coordinators: Vec<CoordinatorEntry>,
}

/// A node's addresses and key, as the [`Directory`] lists them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeEntry {
    /// The node's id, which is also part of the ids of its logs.
    pub id: NodeId,
    /// The node's name, such as `mumbai-1`.
    pub name: String,
    /// The district of the node's site.
    pub district: DistrictId,
    /// The `host:port` at which peers reach the node over QUIC.
    pub link_address: String,
    /// The URL at which candidates reach the node, such as `https://mumbai-1.example:8443`.
    pub candidate_url: String,
    /// The public key that verifies the node's checkpoints and receipts.
    pub signing_key: PublicKey,
}

/// A coordinator's address, as the [`Directory`] lists it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CoordinatorEntry {
    /// The coordinator's id. The id of a removed coordinator is never reused.
    pub id: CoordinatorId,
    /// The `host:port` at which the coordinator accepts QUIC links.
    pub link_address: String,
}

/// A page of the roster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RosterPage {
    /// The page's number, counted from 0.
    pub page: u32,
    /// At most [`crate::limits::ROSTER_PAGE_MAX`] candidates of the district.
    pub candidates: Vec<Candidate>,
}

/// The accommodations of the candidates on one [`RosterPage`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NeedsPage {
    /// The number of the roster page.
    pub page: u32,
    /// The candidates on that page who have accommodations.
    pub candidates: Vec<(CandidateId, Needs)>,
}

/// Announces a sealed paper: the blob to fetch, and what nodes may know before the release.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PaperNotice {
    /// The paper and version that is announced.
    pub paper: PaperRef,
    /// The BLAKE3 hash of the sealed bytes, which identifies the blob to fetch.
    pub blob: Hash,
    /// The length of the sealed paper, in bytes.
    pub bytes: u32,
    /// The paper's item numbers and response kinds, against which a node validates responses.
    pub outline: Outline,
}

/// The key of a released paper.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Release {
    /// The paper and version that the key opens.
    pub paper: PaperRef,
    /// The AES-256 key that the paper is sealed with.
    pub key: [u8; 32],
}

/// The check value by which a node recognises a paper's key when officers rebuild it from key shares
/// ([`crate::shares`]). It reveals nothing about the key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyCheck {
    /// The paper whose key is to be recognised.
    pub paper: PaperRef,
    /// The [`crate::shares::commitment`] of the paper's key.
    pub commitment: Hash,
}

/// A paper that must not be sat any more.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Withdrawal {
    /// The version of the paper that is withdrawn.
    pub paper: PaperRef,
    /// The reason, which is shown to candidates.
    pub reason: String,
}

/// The centre's order to reopen a submitted attempt. Every node of the site carries it out, but it takes effect only
/// once, because all use the same `id`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reopening {
    /// The id of this reopening.
    pub id: GrantId,
    /// The attempt to reopen.
    pub attempt: AttemptKey,
    /// The time of the submission to undo. A later submission stays in force.
    pub submitted: Instant,
    /// The minimum time that the candidate has left after the reopening. With 0, they have only what remains of their
    /// own time.
    pub left_ms: u32,
    /// The time from which the order is no longer carried out, because the candidate may have gone home.
    pub lapses: Instant,
    /// The reason, for the record.
    pub why: String,
}

impl std::fmt::Debug for Release {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Release({}, key not shown)", self.paper)
    }
}

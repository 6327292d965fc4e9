//! The feed: everything a node learns from the centre, as documents with a revision. A document replaces the one with
//! the same [`Document::key`]; a node asks for what is newer than the revision it has.

mod retired;

use numbered::numbered;
use serde::{Deserialize, Serialize};

pub use self::retired::Retired;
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
};

/// The version of the protocol between members since which a node reads [`Document::Gate`] and what follows it, and a coordinator takes
/// [`crate::wire::centre::Up::NotReady`].
pub const GATES_SINCE: u16 = 3;

/// The version of the protocol between members since which a node reads [`Document::FormerKeys`], and a coordinator takes
/// [`crate::wire::centre::Open::Move`].
pub const FORMER_KEYS_SINCE: u16 = 5;

/// The version of the protocol between members since which a node reads [`Document::Authorities`] and what follows it, and a coordinator
/// takes [`crate::wire::centre::Open::Certificates`].
pub const AUTHORITIES_SINCE: u16 = 6;

/// The version of the protocol between members since which a node reads [`Document::WebCertificates`] and answers
/// [`crate::wire::peer::Open::Look`] and what follows it, and a coordinator takes [`crate::wire::centre::Open::WebRequest`].
pub const WEB_SINCE: u16 = 7;

/// The version of the protocol between members since which a node reads [`crate::wire::centre::FeedMessage::AsOf`] and answers
/// [`crate::wire::peer::Open::Bundle`].
pub const BUNDLES_SINCE: u16 = 8;

/// The version of the protocol between members since which a node reads [`Document::Amendment`] and what follows it, and a coordinator
/// takes [`crate::wire::centre::Open::LostChange`].
pub const AMENDMENTS_SINCE: u16 = 11;

/// The version of the protocol between members since which a node reads [`Document::Seats`] and what follows it, and serves the hall page.
pub const HALLS_SINCE: u16 = 12;

/// The version of the protocol between members since which a node reads [`Document::Entrants`] and what follows it.
pub const EXAMS_SINCE: u16 = 13;

/// The version of the protocol between members since which a node reads [`Document::Languages`].
pub const LANGUAGES_SINCE: u16 = 14;

/// A document with its place in the feed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FeedEntry {
    /// When it was last changed, in the feed's own count.
    pub revision: Revision,
    /// What it says.
    pub document: Document,
}

/// A document that a node holds, in a few bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeldDocument {
    /// The key that identifies the document in the feed.
    pub key: DocumentKey,
    /// The revision that the node holds.
    pub revision: Revision,
    /// The first bytes of its BLAKE3: after the centre was put back from a copy, a revision may say something else.
    pub hash: [u8; 8],
}

impl HeldDocument {
    /// That of an entry.
    pub fn of(entry: &FeedEntry) -> Self {
        // What cannot be encoded was never sent.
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

/// One document. Stored and sent under the number of the variant.
///
/// Part of the wire protocol: any release may add variants.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Document {
    /// The district's name and secrets.
    District(District) = 0,
    /// The cluster's nodes and coordinators.
    Directory(Directory) = 1,
    /// A page of the roster: at most [`crate::limits::ROSTER_PAGE_MAX`] candidates.
    Roster(RosterPage) = 2,
    /// A sitting in this district.
    Sitting(Sitting) = 3,
    /// A sealed paper that this district will need.
    Paper(PaperNotice) = 4,
    /// A paper's key.
    Release(Release) = 5,
    /// What a node must hold for a sitting. This and what follows only on links since [`GATES_SINCE`].
    Gate(SittingGate) = 6,
    /// A paper's check value.
    Check(KeyCheck) = 7,
    /// A paper that must not be sat any more.
    Withdrawal(Withdrawal) = 8,
    /// The keys under which candidates' tokens were sealed before. Only on links since [`FORMER_KEYS_SINCE`].
    FormerKeys(FormerTokenKeys) = 9,
    /// Whom members trust since the cluster's CA was replaced, PEM. This and what follows only on links since [`AUTHORITIES_SINCE`].
    Authorities(String) = 10,
    /// Exams in this district that the centre wants opened again.
    Reopenings(Vec<Reopening>) = 11,
    /// The needs of those on a page of the roster.
    Needs(NeedsPage) = 12,
    /// For the district's nodes, chains of certificates that browsers trust, PEM. Only on links since [`WEB_SINCE`].
    WebCertificates(Vec<(NodeId, String)>) = 13,
    /// What the board has changed of a sitting in this district. This and what follows only on links since [`AMENDMENTS_SINCE`].
    Amendment(SittingAmendment) = 14,
    /// A reserve or a resit. It is no [`Document::Sitting`], because an older node would offer that to everybody.
    Replacement(Sitting, Replacement) = 15,
    /// The secret by which this district checks [telephone codes](crate::telephone).
    TelephoneKey(Hash) = 16,
    /// The halls and seats of those on a page of the roster. This and what follows only on links since [`HALLS_SINCE`].
    Seats(SeatsPage) = 17,
    /// The mediums and electives of those on a page of the roster.
    Choices(ChoicesPage) = 18,
    /// A sealed paper with electives. It is no [`Document::Paper`], because an older node would give every candidate all of it.
    ElectivePaper(PaperNotice, ElectiveItems) = 19,
    /// A page of an exam's candidates in this district. This and what follows only on links since [`EXAMS_SINCE`].
    Entrants(EntrantsPage) = 20,
    /// An exam's title.
    ExamTitle(ExamId, String) = 21,
    /// A signed edition of an exam's answer sheets, with the sittings that it closes.
    Edition(EditionNotice) = 22,
    /// Which of the district's hall codes were replaced.
    HallCodes(HallCodes) = 23,
    /// The site that the node serves.
    Site(SiteInfo) = 24,
    /// What the nodes need no more.
    Retired(Retired) = 25,
    /// Whether an exam needs locked computers.
    Lock(ExamLock) = 26,
    /// The codes of the languages that a sealed paper is complete in. Only on links since [`LANGUAGES_SINCE`].
    Languages(PaperRef, Vec<String>) = 27,
}

/// What tells documents apart: a newer one with the same key replaces the older.
///
/// Part of the wire protocol: any release may add variants.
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
    /// What a node must hold for a sitting.
    Gate(SittingId) = 6,
    /// A paper's check value.
    Check(PaperRef) = 7,
    /// A paper that must not be sat any more.
    Withdrawal(PaperRef) = 8,
    /// The tokens' keys of before.
    FormerKeys = 9,
    /// The cluster's CAs.
    Authorities = 10,
    /// Exams to be opened again.
    Reopenings = 11,
    /// The needs of those on a page of the roster.
    Needs(u32) = 12,
    /// The certificates that browsers trust.
    WebCertificates = 13,
    /// The changes to one sitting.
    Amendment(SittingId) = 14,
    /// The key of telephone codes.
    TelephoneKey = 15,
    /// The halls and seats of those on a page of the roster.
    Seats(u32) = 16,
    /// The mediums and electives of those on a page of the roster.
    Choices(u32) = 17,
    /// A page of an exam's candidates.
    Entrants(ExamId, u32) = 18,
    /// An exam's title.
    ExamTitle(ExamId) = 19,
    /// A signed edition of an exam's answer sheets.
    Edition(SignedEdition) = 20,
    /// The replaced hall codes.
    HallCodes = 21,
    /// The site's document.
    Site = 22,
    /// The list of what was retired.
    Retired = 23,
    /// An exam's lock.
    Lock(ExamId) = 24,
    /// A paper's languages.
    Languages(PaperRef) = 25,
}

impl Document {
    /// The key under which a newer document replaces an older one.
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
            Self::Languages(paper, _) => DocumentKey::Languages(*paper),
        }
    }

    /// Whether nodes of before [`GATES_SINCE`] can read it.
    pub fn is_old(&self) -> bool {
        self.since() < GATES_SINCE
    }

    /// The version of the protocol between members since which nodes can read it.
    pub fn since(&self) -> u16 {
        match self {
            Self::District(_)
            | Self::Directory(_)
            | Self::Roster(_)
            | Self::Sitting(_)
            | Self::Paper(_)
            | Self::Release(_) => 1,
            Self::Gate(_) | Self::Check(_) | Self::Withdrawal(_) => GATES_SINCE,
            Self::FormerKeys(_) => FORMER_KEYS_SINCE,
            Self::Authorities(_) | Self::Reopenings(_) | Self::Needs(_) => AUTHORITIES_SINCE,
            Self::WebCertificates(_) => WEB_SINCE,
            Self::Amendment(_) | Self::Replacement(..) | Self::TelephoneKey(_) => AMENDMENTS_SINCE,
            Self::Seats(_) | Self::Choices(_) | Self::ElectivePaper(..) => HALLS_SINCE,
            Self::Entrants(_)
            | Self::ExamTitle(..)
            | Self::Edition(_)
            | Self::HallCodes(_)
            | Self::Site(_)
            | Self::Retired(_)
            | Self::Lock(_) => EXAMS_SINCE,
            Self::Languages(..) => LANGUAGES_SINCE,
        }
    }
}

/// A district and what its nodes must share. Secrets: kept on the node's disk readable by its user alone.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct District {
    /// The number by which all other documents name the district.
    pub id: DistrictId,
    /// The name that rosters and commands use for the district.
    pub name: String,
    /// The key under which candidates' tokens are sealed. Each [site](crate::site) has its own once the upgrade to 0.5 is finished.
    pub token_key: Hash,
    /// The key under which access codes are hashed.
    pub code_key: Hash,
}

/// The keys under which candidates' tokens were sealed before the present one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerTokenKeys {
    /// The oldest first.
    pub keys: Vec<FormerTokenKey>,
}

/// Such a key: whoever had a token under it is not signed out by its end.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerTokenKey {
    /// A secret under which earlier tokens were sealed.
    pub key: Hash,
    /// Until when tokens under it are good.
    pub until: Instant,
}

impl std::fmt::Debug for FormerTokenKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "FormerTokenKey(until {}, key not shown)", self.until)
    }
}

/// Nodes and coordinators.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Directory {
    /// The nodes of the reader's site; all nodes of the state until the upgrade to 0.5 is finished.
    pub nodes: Vec<NodeEntry>,
    /// The coordinators that a node may dial.
    pub coordinators: Vec<CoordinatorEntry>,
}

/// A node as others find it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeEntry {
    /// The number that the node's logs are named by.
    pub id: NodeId,
    /// Its name, e.g. `mumbai-1`.
    pub name: String,
    /// The district whose candidates the node serves.
    pub district: DistrictId,
    /// Where peers reach it (QUIC), `host:port`.
    pub link_address: String,
    /// Where candidates reach it, e.g. `https://mumbai-1.example:8443`.
    pub candidate_url: String,
    /// The key its checkpoints and receipts are signed with.
    pub signing_key: PublicKey,
}

/// A coordinator as nodes find it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CoordinatorEntry {
    /// The coordinator's number; one that left is never reused.
    pub id: CoordinatorId,
    /// Where the coordinator takes QUIC links, as `host:port`.
    pub link_address: String,
}

/// A page of the roster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RosterPage {
    /// Which page, from 0.
    pub page: u32,
    /// At most [`crate::limits::ROSTER_PAGE_MAX`] candidates of the district.
    pub candidates: Vec<Candidate>,
}

/// What stands beside a [`RosterPage`], so that nodes that know no needs go on reading that.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NeedsPage {
    /// Which page of the roster.
    pub page: u32,
    /// Those of its candidates who have needs.
    pub candidates: Vec<(CandidateId, Needs)>,
}

/// A sealed paper: where it is and what may be known of it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PaperNotice {
    /// The paper and version that is announced.
    pub paper: PaperRef,
    /// BLAKE3 of the sealed bytes: the blob to fetch.
    pub blob: Hash,
    /// The length of the sealed paper, in bytes.
    pub bytes: u32,
    /// Enough to check responses.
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

/// By what a paper's key is recognised when officers bring it in shares ([`crate::shares`]); gives nothing of the key away.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyCheck {
    /// The paper whose key is to be recognised.
    pub paper: PaperRef,
    /// [`crate::shares::commitment`] of its key.
    pub commitment: Hash,
}

/// A paper that must not be sat any more.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Withdrawal {
    /// The version of the paper that is withdrawn.
    pub paper: PaperRef,
    /// Why, as candidates are told.
    pub reason: String,
}

/// The centre's order to open an exam again. Each node of the district carries it out; under one `id` that counts once.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reopening {
    /// Tells it from others.
    pub id: GrantId,
    /// The attempt to open again.
    pub attempt: AttemptKey,
    /// When the submission was made that is undone. A later one stands.
    pub submitted: Instant,
    /// How long the candidate has at least from when it is carried out; 0: what is left of their time.
    pub left_ms: u32,
    /// From when on it is not carried out: the candidate may have gone home.
    pub lapses: Instant,
    /// The reason, for the record.
    pub why: String,
}

impl std::fmt::Debug for Release {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Release({}, key not shown)", self.paper)
    }
}

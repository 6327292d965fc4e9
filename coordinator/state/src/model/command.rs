//! Everything that may change the centre's state. A command goes through Raft and is applied by every coordinator, so it
//! carries all that is needed to decide: time, secrets, hashes. The numbers of the variants and the
//! order of their fields are the stored format: new commands belong to a subject, inside [`Command::Subject`].

mod content;
mod spec;

use std::{fmt, sync::Arc};

use bytes::Bytes;
use numbered::numbered;
use protocol::{
    amendment::LostChange,
    checkpoint::{PublicKey, SignedCheckpoint},
    choices::{Choices, ElectiveItems},
    feed::{CoordinatorEntry, KeyCheck, NodeEntry, Reopening},
    gate::{SittingGate, VersionRange},
    hall::Seat,
    hash::Hash,
    ids::{
        AttemptKey, CandidateId, CoordinatorId, DistrictId, ItemNo, KeyVersion, NodeId, PaperId, PaperRef,
        SittingId,
    },
    merge::LatePolicy,
    needs::Needs,
    outline::Outline,
    roster::Candidate,
    sitting::Sitting,
    time::Instant,
    wire::{join::Newcomer, renewal::CertificatesInUse},
};
use serde::{Deserialize, Serialize};

pub(crate) use self::spec::{Audit, Retry};
pub use self::{
    content::{
        CorrectedName, Credentials, EvidenceKeys, NewDecision, NewMark, NewNewcomer, NewSitting, Ruling,
        ScoreInputs, ScoreRecord, ScoreRow,
    },
    spec::CommandSpec,
};
use crate::{
    SubjectCommand,
    model::{
        act::Act,
        script::{MarkerRole, ScriptId},
    },
};

/// A command with the leader's time and who asked for it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stamped {
    /// The proposer's clock when it was proposed.
    pub at: Instant,
    /// Who asked: an operator, a node, the coordinator itself. Stands in the audit.
    pub by: String,
    /// What to do.
    pub command: Command,
}

/// A change to the state; each is one entry of the Raft log.
#[numbered]
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Command {
    /// Names the cluster and fixes its secrets; once.
    InitCluster {
        /// What people call it.
        name: String,
        /// The cluster CA's certificate, PEM.
        ca_certificate: String,
        /// The CA's private key, wrapped under the cluster key.
        wrapped_ca_key: Vec<u8>,
        /// The key under which candidates' tokens are sealed.
        token_key: Hash,
        /// The key under which access codes are hashed.
        code_key: Hash,
        /// BLAKE3 of the operators' bearer token.
        ops_token_hash: Hash,
    } = 0,
    /// A district. Answered by [`crate::Outcome::District`].
    AddDistrict {
        /// Its name, unique.
        name: String,
    } = 1,
    /// A one-time token, and the newcomer's id. Answered by [`crate::Outcome::Join`].
    MakeJoin {
        /// The kind of machine that may use the token.
        newcomer: NewNewcomer,
        /// What is kept of the token's secret ([`protocol::wire::join::JoinToken::secret_hash`]).
        secret_hash: Hash,
        /// Until when it may be used.
        expires: Instant,
    } = 2,
    /// A newcomer shows its token. Answered by [`crate::Outcome::Joined`].
    UseJoin {
        /// The machine that the token was made for.
        newcomer: Newcomer,
        /// The hash of the secret it showed.
        secret_hash: Hash,
        /// Where others reach it (QUIC).
        link_address: String,
        /// A node: where candidates reach it. A coordinator: its ops API.
        public_url: String,
        /// The key it signs with.
        signing_key: PublicKey,
        /// When it was shown.
        at: Instant,
    } = 3,
    /// Candidates, new or changed; at most [`protocol::limits::ROSTER_PAGE_MAX`]. Answered by
    /// [`crate::Outcome::Candidates`].
    ImportCandidates {
        /// The roster rows to add or to replace.
        candidates: Vec<Candidate>,
    } = 4,
    /// A piece of a blob, at most [`protocol::limits::BLOB_CHUNK_BYTES`], in order. Answered by [`crate::Outcome::Blob`].
    PutBlob {
        /// BLAKE3 of the whole; checked when complete.
        hash: Hash,
        /// Where the piece begins.
        offset: u32,
        /// The length of the whole.
        total: u32,
        /// The bytes that follow at `offset`.
        bytes: Bytes,
    } = 5,
    /// A paper, or the next version of one. The outline names the version it expects to become
    /// ([`crate::State::next_paper`]). Answered by [`crate::Outcome::Paper`].
    PublishPaper {
        /// Which paper gets a new version; `None` for a new paper.
        paper: Option<PaperId>,
        /// What operators call it.
        title: String,
        /// The sealed bytes, put before.
        blob: Hash,
        /// The length of the sealed paper, in bytes.
        bytes: u32,
        /// What nodes may know of it.
        outline: Outline,
        /// The paper's key, wrapped under the cluster key.
        wrapped_key: Vec<u8>,
        /// The answer key's first version, wrapped under the cluster key.
        wrapped_answer_key: Vec<u8>,
    } = 6,
    /// The answer key's next version. Answered by [`crate::Outcome::Key`].
    CorrectKey {
        /// Of which paper.
        paper: PaperRef,
        /// The whole key, wrapped under the cluster key.
        wrapped_answer_key: Vec<u8>,
    } = 7,
    /// A sitting. Answered by [`crate::Outcome::Sitting`].
    CreateSitting(NewSitting) = 8,
    /// Gives a paper's key to the districts that need it. The same key again changes nothing.
    Release {
        /// The paper to release.
        paper: PaperRef,
        /// The paper's AES-256 key, in the clear.
        key: [u8; 32],
    } = 9,
    /// Frames, unchanged bytes; of one log in its order. Answered by [`crate::Outcome::Delivered`].
    Frames {
        /// Each one frame; together at most [`protocol::limits::ENTRY_BYTES_MAX`].
        frames: Vec<Bytes>,
    } = 10,
    /// Scores of a sitting under a version of the answer key, in several commands. Answered by
    /// [`crate::Outcome::Scores`].
    RecordScores {
        /// Of which sitting.
        sitting: SittingId,
        /// By which key.
        key_version: KeyVersion,
        /// Whether late answers counted.
        policy: LatePolicy,
        /// Shared: an entry is copied for the log, for each follower and for the state. At most
        /// [`crate::model::bounds::SCORES_PER_COMMAND_MAX`], their items together at most
        /// [`crate::model::bounds::SCORES_BYTES_PER_COMMAND_MAX`].
        scores: Arc<[ScoreRow]>,
        /// Whether these are the last.
        last: bool,
    } = 11,
    /// A coordinator and its address, for the directory.
    SetCoordinator {
        /// Replaces any entry with the same id.
        entry: CoordinatorEntry,
    } = 12,
    /// A coordinator left; its id never returns.
    RemoveCoordinator {
        /// The coordinator to take out of the directory.
        id: CoordinatorId,
    } = 13,
    /// The keys by which the cluster endorses nodes and reads exported logs; the first stand, others change nothing.
    SetEvidenceKeys(EvidenceKeys) = 14,
    /// A node's signed word on how far its log goes; the proposer has verified the signature.
    NoteHead(SignedCheckpoint) = 15,
    /// Marks that a person gives to scripts of an item; all or none. Answered by [`crate::Outcome::Marks`].
    AssignMarks {
        /// Of which sitting.
        sitting: SittingId,
        /// Of which item.
        item: ItemNo,
        /// By whom: a label that operators chose.
        marker: String,
        /// Whether the person acts as a marker or as the moderator.
        role: MarkerRole,
        /// At most [`crate::model::bounds::MARKS_PER_COMMAND_MAX`], each script once.
        marks: Vec<NewMark>,
    } = 16,
    /// How far two markers may differ for an item before a moderator must decide; 0 when it was never said.
    SetTolerance {
        /// Of which sitting.
        sitting: SittingId,
        /// Of which item.
        item: ItemNo,
        /// Written like [`crate::GivenMark::marks`].
        tolerance: String,
    } = 17,
    /// Something that two officers decide together, where there are officers; the proposer has checked the token. Answered
    /// by [`crate::Outcome::Decided`].
    Decide {
        /// What the officer approves.
        act: Act,
        /// Who, by name; `None` for an operator without an officer's token.
        officer: Option<String>,
    } = 18,
    /// By what a paper's key is recognised; the first stands.
    SetCheck(KeyCheck) = 19,
    /// What the nodes of a district must hold for a sitting; the same again changes nothing.
    SetGate {
        /// The district whose feed carries the gate.
        district: DistrictId,
        /// Replaces the district's earlier gate of that sitting.
        gate: SittingGate,
    } = 20,
    /// A sitting that overlaps no other of its candidates, for nodes whose program is in a range. Answered by
    /// [`crate::Outcome::Sitting`].
    PlanSitting {
        /// The plan; the state gives it its number.
        sitting: NewSitting,
        /// Which programs may serve it.
        versions: VersionRange,
    } = 21,
    /// The same as [`Command::ImportCandidates`], refused where one of them would sit two exams at once.
    Enrol {
        /// The roster rows to add or to replace.
        candidates: Vec<Candidate>,
    } = 22,
    /// The same as [`Command::UseJoin`], refused where the newcomer calls a host name or an address its own that is another
    /// machine's. Answered by [`crate::Outcome::Joined`].
    Admit {
        /// The machine that the token was made for.
        newcomer: Newcomer,
        /// The hash of the secret it showed.
        secret_hash: Hash,
        /// Where others reach it (QUIC).
        link_address: String,
        /// A node: where candidates reach it. A coordinator: its ops API.
        public_url: String,
        /// The key it signs with.
        signing_key: PublicKey,
        /// When it was shown.
        at: Instant,
        /// The host names and addresses that its HTTPS certificate is for.
        https_names: Vec<String>,
    } = 23,
    /// Host names by which a coordinator is reached; those that are known stay.
    NoteHosts {
        /// The coordinator that the names belong to.
        coordinator: CoordinatorId,
        /// Host names to add to the known ones.
        names: Vec<String>,
    } = 24,
    /// Changes of district that wait until the candidate's exam is over; the leader makes them then.
    MoveLater {
        /// Who, and where to; at most [`protocol::limits::ROSTER_PAGE_MAX`].
        moves: Vec<(CandidateId, DistrictId)>,
    } = 25,
    /// The same as [`Command::PlanSitting`] and [`Command::Enrol`] where sittings of withdrawn papers are in nobody's way.
    PlanPastWithdrawn {
        /// The plan; the state gives it its number.
        sitting: NewSitting,
        /// Which programs may serve it.
        versions: VersionRange,
    } = 26,
    /// As [`Command::Enrol`], but sittings of withdrawn papers do not count as overlaps.
    EnrolPastWithdrawn {
        /// The roster rows to add or to replace.
        candidates: Vec<Candidate>,
    } = 27,
    /// Registers a node again that joined after the copy from which the centre was put back; whoever proposes it has seen the
    /// cluster's word for it.
    TakeBack {
        /// As the directory had it.
        entry: NodeEntry,
    } = 28,
    /// All coordinators know the commands up to this [`crate::LEVEL`]; whoever proposes it has asked them.
    FinishUpgrade {
        /// The level whose commands are allowed from now on.
        level: u16,
    } = 29,
    /// A node left, or was stolen: it is no member any more, and the tokens' key that it knew is replaced.
    RemoveNode {
        /// The node that loses its membership.
        node: NodeId,
        /// The new key.
        token_key: Hash,
    } = 30,
    /// A node is reached elsewhere.
    MoveNode {
        /// The node whose addresses change.
        node: NodeId,
        /// Where peers reach it (QUIC).
        link_address: String,
        /// Where candidates reach it.
        public_url: String,
        /// The host names and addresses that its HTTPS certificate is for.
        https_names: Vec<String>,
    } = 31,
    /// Sittings that nodes hold and the centre has lost. Their numbers are given to no other.
    NoteLost {
        /// The sittings as the nodes hold them.
        sittings: Vec<Sitting>,
    } = 32,
    /// A lost sitting is planned again, under its number and as it was. Answered by [`crate::Outcome::Sitting`].
    TakeBackSitting {
        /// One that [`Command::NoteLost`] has noted.
        sitting: SittingId,
    } = 33,
    /// What certificates a machine uses, as it says itself.
    NoteCertificates {
        /// The node or coordinator that reports.
        machine: Newcomer,
        /// Replaces what the machine reported before.
        used: CertificatesInUse,
    } = 34,
    /// The CA is replaced, or the one before is trusted no more.
    SetAuthorities {
        /// Whom members trusted until now, PEM. Refused where that is not so any more.
        before: String,
        /// Whom they trust from now on, PEM.
        ca_certificate: String,
        /// The private key of the CA that issues, wrapped under the cluster key.
        wrapped_ca_key: Vec<u8>,
    } = 35,
    /// A district's nodes are to open an exam again.
    Reopen {
        /// Where it was sat.
        district: DistrictId,
        /// Which, and why.
        order: Reopening,
    } = 36,
    /// Where a coordinator's ops API is now, as it says itself.
    NoteOpsUrl {
        /// The coordinator that reports.
        coordinator: CoordinatorId,
        /// The base URL of its ops API.
        url: String,
    } = 37,
    /// Replaces the needs of registered candidates.
    SetNeeds {
        /// Whose, and all that they have from now on.
        candidates: Vec<(CandidateId, Needs)>,
    } = 38,
    /// [`crate::subjects::incidents::IncidentCommand::See`] as it is stored and proposed since level 2.
    SeeIncidents {
        /// As [`crate::Incident`] names them.
        ids: Vec<u64>,
    } = 39,
    /// A node asks for a certificate that browsers trust; whoever proposes it has read the request.
    NoteWebRequest {
        /// The node that made the signing request.
        node: NodeId,
        /// Its signing request, PEM.
        request: String,
    } = 40,
    /// Such a certificate, for the feed; whoever proposes it has compared it with the request.
    SetWebCertificate {
        /// The node that the certificate is for.
        node: NodeId,
        /// The chain, PEM.
        chain: String,
    } = 41,
    /// The same as [`Command::Admit`] where nodes of different districts may have the same private address.
    AdmitSharingPrivate {
        /// The machine that the token was made for.
        newcomer: Newcomer,
        /// The hash of the secret it showed.
        secret_hash: Hash,
        /// Where others reach it (QUIC).
        link_address: String,
        /// A node: where candidates reach it. A coordinator: its ops API.
        public_url: String,
        /// The key it signs with.
        signing_key: PublicKey,
        /// When it was shown.
        at: Instant,
        /// The host names and addresses that its HTTPS certificate is for.
        https_names: Vec<String>,
    } = 42,
    /// The same as [`Command::MoveNode`] where nodes of different districts may have the same private address.
    MoveSharingPrivate {
        /// The node that moves.
        node: NodeId,
        /// Where peers reach it (QUIC).
        link_address: String,
        /// Where candidates reach it.
        public_url: String,
        /// The host names and addresses that its HTTPS certificate is for.
        https_names: Vec<String>,
    } = 43,
    /// Records what a set of scores was computed from.
    RecordScoreInputs {
        /// The sitting that was scored.
        sitting: SittingId,
        /// The version of the answer key that was used.
        key_version: KeyVersion,
        /// Whether late answers counted.
        policy: LatePolicy,
        /// Replaces the set's earlier record.
        record: ScoreRecord,
    } = 44,
    /// Decides an answer under review. The proposer has checked the ruling against the attempt.
    DecideReview {
        /// The attempt that has the answer.
        attempt: AttemptKey,
        /// The item that was answered.
        item: ItemNo,
        /// What counts, and why.
        decision: NewDecision,
    } = 45,
    /// Corrects names and roll numbers in the results of one sitting. The roster stays as it is.
    CorrectNames {
        /// The sitting whose results change.
        sitting: SittingId,
        /// At most [`protocol::limits::ROSTER_PAGE_MAX`].
        names: Vec<(CandidateId, CorrectedName)>,
    } = 46,
    /// Marks that were imported by mistake count no more. Answered by [`crate::Outcome::MarksWithdrawn`].
    WithdrawMarks {
        /// The sitting that has the scripts.
        sitting: SittingId,
        /// The item that they answer.
        item: ItemNo,
        /// The name under which the marks stand.
        marker: String,
        /// Why, in the operator's words.
        reason: String,
        /// Each mark by its script and the time it was given; at most [`crate::model::bounds::MARKS_PER_COMMAND_MAX`].
        marks: Vec<(ScriptId, Instant)>,
    } = 47,
    /// Gives a district another name. Its former names still mean it, so no other district can take them.
    RenameDistrict {
        /// It keeps this number.
        district: DistrictId,
        /// The name from now on, which may be one that it had before.
        name: String,
    } = 48,
    /// A second officer approves the request with this id, and no other. Answered by [`crate::Outcome::Decided`].
    ApproveRequest {
        /// See [`crate::ApprovalRow::id`].
        request: String,
        /// By name; the proposer has checked the token.
        officer: String,
    } = 49,
    /// An officer turns a request down, or takes their own back. Answered by [`crate::Outcome::Decided`].
    RejectRequest {
        /// See [`crate::ApprovalRow::id`].
        request: String,
        /// By name; the proposer has checked the token.
        officer: String,
        /// It stays in the audit log.
        reason: String,
    } = 50,
    /// Takes somebody off the roster. Their attempts and results stay, and a later roster can register the number again.
    RemoveCandidate {
        /// Removing them a second time changes nothing.
        candidate: CandidateId,
        /// It stays with the removal.
        reason: String,
    } = 51,
    /// Undoes a removal: the candidate has their access code, extra time and needs again.
    RestoreCandidate {
        /// Nothing changes if the roster has this number.
        candidate: CandidateId,
    } = 52,
    /// As [`Command::PlanPastWithdrawn`], with a reserve that takes the next number.
    PlanWithReserve {
        /// The plan; the state gives it its number.
        sitting: NewSitting,
        /// Which programs may serve it.
        versions: VersionRange,
        /// It goes to the districts sealed.
        reserve: PaperRef,
    } = 53,
    /// The secret by which a district checks telephone codes; the first stands.
    SetTelephoneKey(DistrictId, Hash) = 54,
    /// A node of this district holds a change that the centre has lost.
    NoteLostChange(DistrictId, LostChange) = 55,
    /// Activates an account, or changes its password. Its sessions end.
    SetCredentials {
        /// The account's name.
        name: String,
        /// Rejected unless this is still the account's [`crate::Account::generation`].
        generation: u32,
        /// They replace any earlier ones.
        credentials: Credentials,
    } = 56,
    /// A person has signed in; the proposer has checked their credentials.
    SignIn {
        /// The account's name.
        name: String,
        /// Rejected if a code of this time step was used before.
        totp_step: Option<u64>,
    } = 57,
    /// Ends all sessions of the account with this name.
    SignOut(String) = 58,
    /// Enters a refused request in the audit log. The proposer limits their rate and length.
    NoteRefusal {
        /// What was asked for.
        operation: String,
        /// The request's parameters.
        subject: String,
        /// What the caller was told.
        why: String,
    } = 59,
    /// Says who deals with a problem.
    ClaimProblem {
        /// Its kind and place, in words.
        problem: String,
        /// The name that colleagues are shown.
        by: String,
    } = 60,
    /// Records when a coordinator made its last backup.
    NoteBackup(CoordinatorId, Instant) = 61,
    /// Replaces candidates' seats, each in the district that they are in or wait to move to. The default seat is none.
    SetSeats(Vec<(CandidateId, DistrictId, Seat)>) = 62,
    /// Enters in the audit log that somebody was given halls' codes. The text says for which districts and days.
    NoteHallSheets(String) = 63,
    /// Replaces candidates' mediums and electives.
    SetChoices(Vec<(CandidateId, Choices)>) = 64,
    /// Names the electives of a sealed paper by its blob. It comes before [`Self::PublishPaper`], so that no paper is ever without them.
    SetElectives(Hash, ElectiveItems) = 65,
    /// A subject's command that needs no approvals.
    Subject(SubjectCommand) = 66,
}

/// Only the name: commands carry keys and answers, which never stand in a log file.
impl fmt::Debug for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Command({})", self.spec().name)
    }
}

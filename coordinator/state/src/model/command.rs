//! The commands, which are the only way to change the centre's state. A command goes through Raft and is applied by
//! every coordinator, so it carries every non-deterministic input: time, secrets and hashes.
//!
//! The numbers of the variants and the order of their fields are the stored format. Add new commands to a subject,
//! inside [`Command::Subject`]. A variant that is marked as retired is only replayed: see [`crate::retired`].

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

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stamped {
    /// The time on the proposer's clock when the command was proposed.
    pub at: Instant,
    /// The command's author: an operator, a node or the coordinator itself. It appears in the audit log.
    pub by: String,
    pub command: Command,
}

/// Shows only the command's name, because its fields may hold secrets.
impl fmt::Display for Stamped {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.command.spec().name)
    }
}

/// A change to the state; each is one entry of the Raft log.
#[numbered]
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Command {
    /// Names the cluster and sets its secrets. It takes effect only once.
    InitCluster {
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
    /// Adds a district. Returns [`crate::Outcome::District`].
    AddDistrict {
        /// The district's name, which must be unique.
        name: String,
    } = 1,
    /// Creates a one-time join token, and assigns an id to the machine that will use it. Returns
    /// [`crate::Outcome::Join`].
    MakeJoin {
        newcomer: NewNewcomer,
        /// The hash of the token's secret ([`protocol::wire::join::JoinToken::secret_hash`]).
        secret_hash: Hash,
        expires: Instant,
    } = 2,
    /// Admits a new machine that presents its join token. Returns [`crate::Outcome::Joined`].
    UseJoin {
        /// The machine that the token was made for.
        newcomer: Newcomer,
        /// The hash of the secret that the machine presented.
        secret_hash: Hash,
        /// The QUIC address at which other machines reach it.
        link_address: String,
        /// For a node, the URL that candidates use. For a coordinator, the URL of its ops API.
        public_url: String,
        signing_key: PublicKey,
        /// The time at which the token was presented.
        at: Instant,
    } = 3,
    /// Retired. Adds or updates at most [`protocol::limits::ROSTER_PAGE_MAX`] candidates in the roster. Returns
    /// [`crate::Outcome::Candidates`].
    ImportCandidates { candidates: Vec<Candidate> } = 4,
    /// Uploads the next chunk of a blob, of at most [`protocol::limits::BLOB_CHUNK_BYTES`]. Chunks must arrive in
    /// order. Returns [`crate::Outcome::Blob`].
    PutBlob {
        /// The BLAKE3 hash of the whole blob. It is checked when the upload is complete.
        hash: Hash,
        /// The chunk's byte offset within the blob.
        offset: u32,
        /// The length of the whole blob, in bytes.
        total: u32,
        bytes: Bytes,
    } = 5,
    /// Publishes a new paper, or the next version of an existing one. The outline must name the version that it will
    /// become ([`crate::State::next_paper`]). Returns [`crate::Outcome::Paper`].
    PublishPaper {
        /// The paper that gets a new version, or `None` for a new paper.
        paper: Option<PaperId>,
        /// The title shown to operators.
        title: String,
        /// The hash of the sealed paper, which must already be uploaded with [`Command::PutBlob`].
        blob: Hash,
        /// The length of the sealed paper, in bytes.
        bytes: u32,
        /// The part of the paper's structure that nodes may know.
        outline: Outline,
        /// The paper's key, wrapped under the cluster key.
        wrapped_key: Vec<u8>,
        /// The answer key's first version, wrapped under the cluster key.
        wrapped_answer_key: Vec<u8>,
    } = 6,
    /// Stores the next version of a paper's answer key. Returns [`crate::Outcome::Key`].
    CorrectKey {
        paper: PaperRef,
        /// The complete corrected answer key, wrapped under the cluster key.
        wrapped_answer_key: Vec<u8>,
    } = 7,
    /// Retired. Creates a sitting, without checking for overlaps. Returns [`crate::Outcome::Sitting`].
    CreateSitting(NewSitting) = 8,
    /// Releases a paper's key to the districts that need it. Releasing the same key again changes nothing.
    Release {
        paper: PaperRef,
        /// The paper's AES-256 key, in the clear.
        key: [u8; 32],
    } = 9,
    /// Delivers frames exactly as the nodes encoded them. The frames of each log must be in order. Returns
    /// [`crate::Outcome::Delivered`].
    Frames {
        /// The encoded frames, of at most [`protocol::limits::ENTRY_BYTES_MAX`] in total.
        frames: Vec<Bytes>,
    } = 10,
    /// Retired. Records one batch of a sitting's scores under one version of the answer key. A scoring may span several
    /// commands. Returns [`crate::Outcome::Scores`].
    RecordScores {
        sitting: SittingId,
        key_version: KeyVersion,
        policy: LatePolicy,
        /// At most [`crate::model::bounds::SCORES_PER_COMMAND_MAX`] scores, whose `items` total at most
        /// [`crate::model::bounds::SCORES_BYTES_PER_COMMAND_MAX`]. They are in an `Arc` because a Raft entry is cloned
        /// for the log, for each follower and for the state.
        scores: Arc<[ScoreRow]>,
        /// Whether this is the last batch of the scoring.
        last: bool,
    } = 11,
    /// Adds a coordinator and its address to the cluster's list of machines, or updates its entry.
    SetCoordinator { entry: CoordinatorEntry } = 12,
    /// Removes a coordinator from the cluster's list of machines. Its id is never reused.
    RemoveCoordinator { id: CoordinatorId } = 13,
    /// Sets the keys with which the cluster signs its nodes' public keys and decrypts exported logs. Only the first
    /// such command has an effect.
    SetEvidenceKeys(EvidenceKeys) = 14,
    /// Records a node's signed statement of how far its log goes. The proposer has verified the signature.
    NoteHead(SignedCheckpoint) = 15,
    /// Records one marker's marks for candidates' answers (scripts) to an item, either all of them or none. Returns
    /// [`crate::Outcome::Marks`].
    AssignMarks {
        sitting: SittingId,
        item: ItemNo,
        /// The marker's name, a label that the operators chose.
        marker: String,
        role: MarkerRole,
        /// At most [`crate::model::bounds::MARKS_PER_COMMAND_MAX`] marks, with no script listed twice.
        marks: Vec<NewMark>,
    } = 16,
    /// Sets how far two markers' marks for an item may differ before a moderator must decide. The default is 0.
    SetTolerance {
        sitting: SittingId,
        item: ItemNo,
        /// The allowed difference, in the format of [`crate::GivenMark::marks`].
        tolerance: String,
    } = 17,
    /// Approves an act. In a cluster with officers, the act is carried out on its second approval. The proposer has
    /// authenticated the officer. Returns [`crate::Outcome::Decided`].
    Decide {
        act: Act,
        /// The approving officer's name, or `None` for an operator without an officer's token.
        officer: Option<String>,
    } = 18,
    /// Stores the check value by which a paper's key is recognised. Only the first value for a paper has an effect.
    SetCheck(KeyCheck) = 19,
    /// Sets a sitting's gate in a district: the data and program version that its nodes need before they may serve the
    /// sitting. Repeating the command changes nothing.
    SetGate {
        district: DistrictId,
        /// The new gate, which replaces the district's earlier gate for the same sitting.
        gate: SittingGate,
    } = 20,
    /// Creates a sitting, unless it overlaps another sitting of its candidates. Returns [`crate::Outcome::Sitting`].
    PlanSitting {
        sitting: NewSitting,
        /// The versions of the node program that may serve the sitting.
        versions: VersionRange,
    } = 21,
    /// Retired. Like [`Command::ImportCandidates`], but rejected if a candidate would have two overlapping sittings.
    Enrol { candidates: Vec<Candidate> } = 22,
    /// Like [`Command::UseJoin`], but rejected if the new machine claims another machine's host name or address.
    /// Returns [`crate::Outcome::Joined`].
    Admit {
        /// The machine that the token was made for.
        newcomer: Newcomer,
        /// The hash of the secret that the machine presented.
        secret_hash: Hash,
        /// The QUIC address at which other machines reach it.
        link_address: String,
        /// For a node, the URL that candidates use. For a coordinator, the URL of its ops API.
        public_url: String,
        signing_key: PublicKey,
        /// The time at which the token was presented.
        at: Instant,
        /// The host names and addresses that its HTTPS certificate is for.
        https_names: Vec<String>,
    } = 23,
    /// Adds to the host names by which a coordinator is reached. Names that are already known are kept.
    NoteHosts {
        coordinator: CoordinatorId,
        names: Vec<String>,
    } = 24,
    /// Retired. Records moves to another district that must wait until the candidate's exam is over. The leader then
    /// carries them out.
    MoveLater {
        /// Each candidate with their new district. There are at most [`protocol::limits::ROSTER_PAGE_MAX`].
        moves: Vec<(CandidateId, DistrictId)>,
    } = 25,
    /// Like [`Command::PlanSitting`], but sittings of withdrawn papers do not count as overlaps.
    PlanPastWithdrawn {
        sitting: NewSitting,
        /// The versions of the node program that may serve the sitting.
        versions: VersionRange,
    } = 26,
    /// Retired. Like [`Command::Enrol`], but sittings of withdrawn papers do not count as overlaps.
    EnrolPastWithdrawn { candidates: Vec<Candidate> } = 27,
    /// Re-registers a node that a restore from backup has lost, because it joined after that backup. The proposer has
    /// checked that the node was a member.
    TakeBack {
        /// The node's entry in the cluster's list of machines before the restore.
        entry: NodeEntry,
    } = 28,
    /// Raises the cluster's level (see [`crate::LEVEL`]). The proposer has confirmed that every coordinator supports
    /// the new level.
    FinishUpgrade {
        /// The level whose commands are allowed from now on.
        level: u16,
    } = 29,
    /// Removes a node that was retired or stolen. If it had joined, the key for candidates' tokens, which it knew, is
    /// replaced.
    RemoveNode {
        node: NodeId,
        /// The new key under which candidates' tokens are sealed. It is unused once sites have their own keys.
        token_key: Hash,
    } = 30,
    MoveNode {
        node: NodeId,
        /// The QUIC address at which peers reach the node.
        link_address: String,
        /// The URL at which candidates reach the node.
        public_url: String,
        /// The host names and addresses that its HTTPS certificate is for.
        https_names: Vec<String>,
    } = 31,
    /// Records sittings that nodes have but the centre lost in a restore from backup, so that their numbers are not
    /// reused.
    NoteLost {
        /// The sittings as the nodes reported them.
        sittings: Vec<Sitting>,
    } = 32,
    /// Restores a lost sitting with its original number and plan. Returns [`crate::Outcome::Sitting`].
    TakeBackSitting {
        /// A sitting that [`Command::NoteLost`] has recorded.
        sitting: SittingId,
    } = 33,
    /// Records which certificates a machine reports that it uses.
    NoteCertificates {
        machine: Newcomer,
        /// The certificates in use, which replace the machine's earlier report.
        used: CertificatesInUse,
    } = 34,
    /// Replaces the CA, or stops trusting the previous CA.
    SetAuthorities {
        /// The CA certificates trusted until now, in PEM. The command is rejected if they have changed meanwhile.
        before: String,
        /// The CA certificates to trust from now on, in PEM.
        ca_certificate: String,
        /// The private key of the issuing CA, wrapped under the cluster key.
        wrapped_ca_key: Vec<u8>,
    } = 35,
    /// Orders the nodes of the attempt's site to reopen it. If that site is unknown or not in `district`, the
    /// district's own nodes get the order.
    Reopen { district: DistrictId, order: Reopening } = 36,
    /// Records the URL that a coordinator reports for its ops API.
    NoteOpsUrl { coordinator: CoordinatorId, url: String } = 37,
    /// Retired. Replaces the accessibility needs of registered candidates.
    SetNeeds {
        /// Each candidate with their complete new needs.
        candidates: Vec<(CandidateId, Needs)>,
    } = 38,
    /// Marks incidents as seen. It is the form in which [`crate::subjects::incidents::IncidentCommand::See`] has been
    /// stored and proposed since level 2.
    SeeIncidents {
        /// The ids of the incidents: see [`crate::Incident`].
        ids: Vec<u64>,
    } = 39,
    /// Records a node's request for a certificate that browsers trust. The proposer has parsed the request.
    NoteWebRequest {
        node: NodeId,
        /// The certificate signing request, in PEM.
        request: String,
    } = 40,
    /// Stores a node's certificate for browsers, which the feed delivers. The proposer has checked it against the
    /// node's signing request.
    SetWebCertificate {
        node: NodeId,
        /// The certificate chain, in PEM.
        chain: String,
    } = 41,
    /// Like [`Command::Admit`], but nodes of different sites may have the same private address.
    AdmitSharingPrivate {
        /// The machine that the token was made for.
        newcomer: Newcomer,
        /// The hash of the secret that the machine presented.
        secret_hash: Hash,
        /// The QUIC address at which other machines reach it.
        link_address: String,
        /// For a node, the URL that candidates use. For a coordinator, the URL of its ops API.
        public_url: String,
        signing_key: PublicKey,
        /// The time at which the token was presented.
        at: Instant,
        /// The host names and addresses that its HTTPS certificate is for.
        https_names: Vec<String>,
    } = 42,
    /// Like [`Command::MoveNode`], but nodes of different sites may have the same private address.
    MoveSharingPrivate {
        node: NodeId,
        /// The QUIC address at which peers reach the node.
        link_address: String,
        /// The URL at which candidates reach the node.
        public_url: String,
        /// The host names and addresses that its HTTPS certificate is for.
        https_names: Vec<String>,
    } = 43,
    /// Retired. Records what a set of scores was computed from.
    RecordScoreInputs {
        sitting: SittingId,
        key_version: KeyVersion,
        policy: LatePolicy,
        /// The new record, which replaces the score set's earlier one.
        record: ScoreRecord,
    } = 44,
    /// Decides an answer under review. The proposer has checked the ruling against the attempt.
    DecideReview {
        attempt: AttemptKey,
        item: ItemNo,
        decision: NewDecision,
    } = 45,
    /// Retired. Corrects names and roll numbers in the results of one sitting. The roster stays as it is.
    CorrectNames {
        sitting: SittingId,
        /// At most [`protocol::limits::ROSTER_PAGE_MAX`] corrections.
        names: Vec<(CandidateId, CorrectedName)>,
    } = 46,
    /// Withdraws marks that were imported by mistake, so that they no longer count. Returns
    /// [`crate::Outcome::MarksWithdrawn`].
    WithdrawMarks {
        sitting: SittingId,
        item: ItemNo,
        /// The marker under whose name the marks were recorded.
        marker: String,
        reason: String,
        /// The marks to withdraw, each identified by its script and the time at which it was given. There are at most
        /// [`crate::model::bounds::MARKS_PER_COMMAND_MAX`].
        marks: Vec<(ScriptId, Instant)>,
    } = 47,
    /// Renames a district. Its former names still refer to it, so no other district can use them.
    RenameDistrict {
        district: DistrictId,
        /// The new name, which may be one of the district's own former names.
        name: String,
    } = 48,
    /// Gives the second approval to exactly the request with this id. Returns [`crate::Outcome::Decided`].
    ApproveRequest {
        /// The request's id: see [`crate::ApprovalRow::id`].
        request: String,
        /// The officer's name. The proposer has authenticated them.
        officer: String,
    } = 49,
    /// Rejects another officer's request, or withdraws the officer's own. Returns [`crate::Outcome::Decided`].
    RejectRequest {
        /// The request's id: see [`crate::ApprovalRow::id`].
        request: String,
        /// The officer's name. The proposer has authenticated them.
        officer: String,
        /// The reason, which is recorded in the audit log.
        reason: String,
    } = 50,
    /// Retired. Removes a candidate from the roster. Their attempts and results remain, and a later roster can register
    /// the number again.
    RemoveCandidate {
        /// The candidate to remove. Removing them a second time changes nothing.
        candidate: CandidateId,
        /// The reason, which is stored with the removal.
        reason: String,
    } = 51,
    /// Retired. Undoes a removal: the candidate has their access code, extra time and accessibility needs again.
    RestoreCandidate {
        /// The candidate to restore. Nothing changes if the roster already has this number.
        candidate: CandidateId,
    } = 52,
    /// Like [`Command::PlanPastWithdrawn`], but also creates a reserve sitting (a standby with another paper), which
    /// gets the next number.
    PlanWithReserve {
        sitting: NewSitting,
        /// The versions of the node program that may serve the sitting.
        versions: VersionRange,
        /// The reserve paper, which is sent to the districts sealed.
        reserve: PaperRef,
    } = 53,
    /// Sets the secret with which a district checks telephone codes. Only the first secret for a district has an
    /// effect.
    SetTelephoneKey(DistrictId, Hash) = 54,
    /// Records that a node of this district has a change to a sitting, which the centre lost in a restore from backup.
    NoteLostChange(DistrictId, LostChange) = 55,
    /// Activates an account, or changes its password. The account's sessions end.
    SetCredentials {
        name: String,
        /// The account's expected [`crate::Account::generation`]. The command is rejected if that has changed.
        generation: u32,
        /// The new credentials, which replace any earlier ones.
        credentials: Credentials,
    } = 56,
    /// Records that a person has signed in. The proposer has checked their credentials.
    SignIn {
        name: String,
        /// The time step of the TOTP code, if one was entered. The command is rejected unless it is later than the last
        /// step used.
        totp_step: Option<u64>,
    } = 57,
    /// Ends all sessions of the account with this name.
    SignOut(String) = 58,
    /// Records a refused request in the audit log. The proposer limits the rate and length of these entries.
    NoteRefusal {
        operation: String,
        /// The request's parameters.
        subject: String,
        /// The reason that was returned to the caller.
        why: String,
    } = 59,
    /// Records who is dealing with a problem.
    ClaimProblem {
        /// A description of the problem's kind and location.
        problem: String,
        /// The person's name, as shown to colleagues.
        by: String,
    } = 60,
    /// Records when a coordinator made its last backup.
    NoteBackup(CoordinatorId, Instant) = 61,
    /// Retired. Replaces candidates' seats, each in the candidate's current district or the one that they are waiting
    /// to move to. The default `Seat` means no seat.
    SetSeats(Vec<(CandidateId, DistrictId, Seat)>) = 62,
    /// Records in the audit log that somebody was given the halls' codes. The text names the districts and days.
    NoteHallSheets(String) = 63,
    /// Retired. Replaces candidates' mediums and electives.
    SetChoices(Vec<(CandidateId, Choices)>) = 64,
    /// Sets the electives of the sealed paper with this blob hash. It precedes [`Self::PublishPaper`], so that no
    /// published paper ever lacks its electives.
    SetElectives(Hash, ElectiveItems) = 65,
    /// A [`SubjectCommand`] that needs no approvals.
    Subject(SubjectCommand) = 66,
}

/// Prints only the command's name: commands carry keys and answers, which must never appear in a log file.
impl fmt::Debug for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Command({})", self.spec().name)
    }
}

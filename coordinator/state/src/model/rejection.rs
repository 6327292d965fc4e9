//! The reasons for rejecting a command, with messages for the operator who issued it.

use numbered::numbered;
use protocol::{
    hash::Hash,
    ids::{CandidateId, CoordinatorId, DistrictId, ItemNo, KeyVersion, NodeId, PaperId, PaperRef, SittingId},
};
use serde::{Deserialize, Serialize};

use crate::model::script::ScriptId;

/// The reason why a command was rejected. Coordinators exchange it encoded under the number of its variant.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Rejection {
    #[error("the main server is not set up; start its first machine")]
    NotInitialised = 0,
    /// The cluster is already initialised, with different values.
    #[error("the main server is set up already, as {name}; use the data directory of that main server")]
    AlreadyInitialised { name: String } = 1,
    #[error("{what} is empty; give one")]
    Empty { what: String } = 2,
    /// A text has a control character, which would garble terminals and files.
    #[error("{what} has a control character (a tab or a line break); take it out")]
    ControlCharacter { what: String } = 3,
    #[error("{what} has {bytes} bytes; at most {max} are allowed, shorten it")]
    TooLong { what: String, bytes: u64, max: u64 } = 4,
    #[error("{count} {what} are more than the {max} that are allowed")]
    TooMany {
        what: String,
        /// The count that the command would result in.
        count: u64,
        max: u64,
    } = 5,
    #[error("there is no district {0}")]
    UnknownDistrict(DistrictId) = 6,
    #[error("a district named {0} exists already")]
    DistrictNameTaken(String) = 7,
    #[error(
        "an exam server named {0} has joined already; give the new exam server another name, or first remove the old one"
    )]
    NodeNameTaken(String) = 8,
    #[error("an exam server named {name} is planned in district {district}; give this one another name")]
    NodeElsewhere { name: String, district: DistrictId } = 9,
    /// The machine has no join token, or the secret does not match its token.
    #[error(
        "the join token is not one that this main server gave, or a newer one has replaced it; copy it whole, or have a new one made"
    )]
    JoinUnknown = 10,
    #[error("the join token has expired; have a new one made")]
    JoinExpired = 11,
    #[error("the join token was used already; have a new one made")]
    JoinUsed = 12,
    /// A removed coordinator's id is never reused. A wiped machine must join under a new id.
    #[error("machine {0} was removed and never returns; join the machine with a new token")]
    CoordinatorRemoved(CoordinatorId) = 13,
    #[error("the main server has no machine {0}")]
    UnknownCoordinator(CoordinatorId) = 14,
    #[error("candidate {0} stands twice in this import; keep one")]
    CandidateTwice(CandidateId) = 15,
    #[error("the blob continues at byte {expected}, not {given}; send from there")]
    BlobOffset { expected: u32, given: u32 } = 16,
    #[error(
        "the piece at byte {offset} of {bytes} bytes does not fit a blob of {total}; send the blob again"
    )]
    BlobLength { offset: u32, bytes: u32, total: u32 } = 17,
    /// The uploaded blob does not match its declared hash, so it was corrupted in transit.
    #[error("the blob that was put does not have the hash {0}; it was dropped, send it again")]
    BlobHash(Hash) = 18,
    #[error("the blob {0} is not held whole; put it before the paper is published")]
    BlobMissing(Hash) = 19,
    #[error("the sealed paper has {held} bytes, not {given}; import the paper again")]
    PaperLength { held: u32, given: u32 } = 20,
    #[error("there is no paper {0}")]
    UnknownPaper(PaperId) = 21,
    #[error("there is no paper {0}")]
    UnknownPaperVersion(PaperRef) = 22,
    #[error(
        "the paper was sealed as {given} but the next is {expected}: another was published meanwhile; import it again"
    )]
    PaperRef {
        /// The number and version that the paper would get now.
        expected: PaperRef,
        /// The number and version under which the paper was sealed.
        given: PaperRef,
    } = 23,
    /// The paper has no items, too many items, or wrongly numbered items.
    #[error("the paper's outline is not valid: {0}")]
    Outline(String) = 24,
    #[error("paper {0} was released with another key; exam servers hold that one, nothing was changed")]
    ReleasedOtherwise(PaperRef) = 25,
    #[error("the sitting closes before it opens")]
    SittingWindow = 26,
    /// The attempt's duration, given here in milliseconds, is out of bounds.
    #[error("an attempt of {0} ms is not possible; it lasts one second to one day")]
    SittingDuration(u32) = 27,
    #[error("the sitting names no district, or one twice")]
    SittingDistricts = 28,
    #[error("there is no sitting {0}")]
    UnknownSitting(SittingId) = 29,
    #[error("paper {paper} has no answer key version {version}")]
    UnknownKey { paper: PaperRef, version: KeyVersion } = 30,
    /// A bug sent the command to the wrong handler. It is an error and not a panic, because a panic would stop every
    /// coordinator at once.
    #[error("the command was not routed to what applies it: a fault of this program, report it")]
    Misrouted = 31,
    #[error("sitting {sitting} has no question {item}")]
    UnknownItem { sitting: SittingId, item: ItemNo } = 32,
    #[error("script {0} stands twice; keep one line for each script")]
    ScriptTwice(ScriptId) = 33,
    #[error("script {script} has two markers already; {marker} can only moderate it, where the two differ")]
    ThirdMarker { script: ScriptId, marker: String } = 34,
    #[error("script {0} was moderated and is settled; only a moderator can change it")]
    Moderated(ScriptId) = 35,
    #[error("script {0} does not have the marks of two markers yet; moderate it when it has")]
    NotMarkedTwice(ScriptId) = 36,
    #[error("{marker} has marked script {script} and cannot moderate it; a third person must")]
    OwnModerator { script: ScriptId, marker: String } = 37,
    #[error("this needs an officer's approval")]
    OfficerNeeded = 38,
    /// The person is not an officer, or was removed as one.
    #[error("there is no officer {0}")]
    UnknownOfficer(String) = 39,
    /// A current or former officer has this name.
    #[error("an officer named {0} is known already; give another name")]
    OfficerNameTaken(String) = 40,
    #[error("officer {0} has approved this already; another officer must approve it too")]
    SameOfficer(String) = 41,
    #[error("paper {0} needs the approval of two officers before its key is given out")]
    TwoNeeded(PaperRef) = 42,
    #[error("paper {0} was withdrawn; publish and plan another version")]
    Withdrawn(PaperRef) = 43,
    #[error("paper {0} is released already; nothing was scheduled")]
    ReleasedAlready(PaperRef) = 44,
    #[error("the time of release has passed; give a later one, or release it now")]
    ScheduleTime = 45,
    #[error("paper {0} has no time of release")]
    NotScheduled(PaperRef) = 46,
    /// A sitting's range of allowed node versions is not valid.
    #[error("{0}")]
    Version(String) = 47,
    #[error(
        "candidate {candidate} would sit two exams at once: {first}, and {second}; give them other times or districts"
    )]
    TwoAtOnce {
        candidate: CandidateId,
        first: String,
        second: String,
    } = 48,
    /// A host name or address cannot be parsed, or could be mistaken for another.
    #[error("`{host}` cannot be used: {flaw}")]
    BadHost { host: String, flaw: String } = 49,
    #[error(
        "`{host}` belongs to machine {coordinator} of the main server; give host names and addresses of this machine's own. If that machine is lost, remove it first"
    )]
    HostOfCoordinator {
        host: String,
        coordinator: CoordinatorId,
    } = 50,
    /// A machine claims a host name or address that belongs to a node of another site.
    #[error(
        "`{host}` belongs to exam server {node} of {district}; give host names and addresses of this machine's own. Only \
         another exam server of {district} may take it over"
    )]
    HostOfNode {
        host: String,
        node: String,
        district: String,
    } = 51,
    /// The new officer's secret is another officer's, so one person could approve as both.
    #[error("this secret is officer {0}'s already; each officer makes their own")]
    OfficerSecretTaken(String) = 52,
    /// The new officer's secret is the operators' token, so every operator could approve as that officer.
    #[error("this is the operators' token; the officer makes a secret of their own")]
    OperatorsToken = 53,
    /// The removal would leave a single officer, who could then appoint anybody.
    #[error(
        "officer {0} is one of two, and the other would decide alone; add another officer first, then remove {0}"
    )]
    TwoOfficersStay(String) = 54,
    /// The node does not exist, or was removed.
    #[error("there is no exam server {0}")]
    UnknownNode(NodeId) = 55,
    /// The node was removed, perhaps because it was stolen.
    #[error("exam server {0} was removed and never returns; join the machine with a new token")]
    NodeLeft(NodeId) = 56,
    #[error("somebody else has changed the CA just now")]
    AuthoritiesChanged = 57,
    #[error(
        "no request {0} is waiting; it may have been approved or rejected, or have lapsed. A request for a closing or an exception also ends when its exam is changed"
    )]
    UnknownRequest(String) = 58,
    /// The candidate number is not in the roster or exam in which it was looked up.
    #[error("there is no candidate {0}; give the number on the admit card")]
    UnknownCandidate(CandidateId) = 59,
    /// A value is invalid regardless of the state. The text says why, and what to do.
    #[error("{0}")]
    Invalid(String) = 60,
    /// A change is not possible in the current state. The text says why, and what to do.
    #[error("{0}")]
    NotPossible(String) = 61,
    /// The account does not exist, or was removed.
    #[error("there is no account {0}")]
    UnknownAccount(String) = 62,
    #[error("there is no token {0}")]
    UnknownToken(String) = 63,
    /// Something that a subject's command names does not exist. The text says what, and what to do.
    #[error("{0}")]
    NotFound(String) = 64,
}

/// The class of a rejection, from which the API chooses a status code.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RejectionKind {
    NotFound,
    Conflict,
    Invalid,
    /// A limit was reached.
    Full,
    /// The cluster is not initialised, or the command was misrouted.
    NotReady,
}

impl Rejection {
    pub fn kind(&self) -> RejectionKind {
        match self {
            Self::NotInitialised | Self::Misrouted => RejectionKind::NotReady,
            Self::UnknownDistrict(_)
            | Self::UnknownCoordinator(_)
            | Self::UnknownPaper(_)
            | Self::UnknownPaperVersion(_)
            | Self::UnknownSitting(_)
            | Self::UnknownKey { .. }
            | Self::UnknownItem { .. }
            | Self::UnknownOfficer(_)
            | Self::UnknownNode(_)
            | Self::UnknownCandidate(_)
            | Self::UnknownRequest(_)
            | Self::UnknownAccount(_)
            | Self::UnknownToken(_)
            | Self::NotFound(_)
            | Self::NotScheduled(_) => RejectionKind::NotFound,
            Self::AlreadyInitialised { .. }
            | Self::DistrictNameTaken(_)
            | Self::NodeNameTaken(_)
            | Self::NodeElsewhere { .. }
            | Self::JoinUnknown
            | Self::JoinExpired
            | Self::JoinUsed
            | Self::CoordinatorRemoved(_)
            | Self::NodeLeft(_)
            | Self::AuthoritiesChanged
            | Self::BlobOffset { .. }
            | Self::BlobMissing(_)
            | Self::PaperRef { .. }
            | Self::ReleasedOtherwise(_)
            | Self::ThirdMarker { .. }
            | Self::Moderated(_)
            | Self::NotMarkedTwice(_)
            | Self::OwnModerator { .. }
            | Self::OfficerNeeded
            | Self::OfficerNameTaken(_)
            | Self::SameOfficer(_)
            | Self::TwoNeeded(_)
            | Self::Withdrawn(_)
            | Self::ReleasedAlready(_)
            | Self::OfficerSecretTaken(_)
            | Self::TwoOfficersStay(_)
            | Self::OperatorsToken
            | Self::NotPossible(_)
            | Self::HostOfCoordinator { .. }
            | Self::HostOfNode { .. }
            | Self::TwoAtOnce { .. } => RejectionKind::Conflict,
            Self::Empty { .. }
            | Self::ControlCharacter { .. }
            | Self::TooLong { .. }
            | Self::CandidateTwice(_)
            | Self::ScriptTwice(_)
            | Self::ScheduleTime
            | Self::Invalid(_)
            | Self::Version(_)
            | Self::BlobLength { .. }
            | Self::BlobHash(_)
            | Self::BadHost { .. }
            | Self::PaperLength { .. }
            | Self::Outline(_)
            | Self::SittingWindow
            | Self::SittingDuration(_)
            | Self::SittingDistricts => RejectionKind::Invalid,
            Self::TooMany { .. } => RejectionKind::Full,
        }
    }
}

//! Why a command was not applied, in sentences for the operator who asked.

use numbered::numbered;
use protocol::{
    hash::Hash,
    ids::{CandidateId, CoordinatorId, DistrictId, ItemNo, KeyVersion, NodeId, PaperId, PaperRef, SittingId},
};
use serde::{Deserialize, Serialize};

use crate::model::script::ScriptId;

/// Why. Sent between coordinators, under the number of the variant.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Rejection {
    /// Before the first command of all.
    #[error("the main server is not set up; start its first machine")]
    NotInitialised = 0,
    /// A second, different initialisation.
    #[error("the main server is set up already, as {name}; use the data directory of that main server")]
    AlreadyInitialised {
        /// The name that the cluster already has.
        name: String,
    } = 1,
    /// A text that must not be empty.
    #[error("{what} is empty; give one")]
    Empty {
        /// The field at fault, in words for the message.
        what: String,
    } = 2,
    /// A text that would garble terminals and files.
    #[error("{what} has a control character (a tab or a line break); take it out")]
    ControlCharacter {
        /// The field at fault, in words for the message.
        what: String,
    } = 3,
    /// Over its length.
    #[error("{what} has {bytes} bytes; at most {max} are allowed, shorten it")]
    TooLong {
        /// The field at fault, in words for the message.
        what: String,
        /// The length that was given, in bytes.
        bytes: u64,
        /// The most bytes that are allowed.
        max: u64,
    } = 4,
    /// Over a count.
    #[error("{count} {what} are more than the {max} that are allowed")]
    TooMany {
        /// What was counted, in the plural, for the message.
        what: String,
        /// How many there would be.
        count: u64,
        /// The largest count that is allowed.
        max: u64,
    } = 5,
    /// No such district.
    #[error("there is no district {0}")]
    UnknownDistrict(DistrictId) = 6,
    /// The name is in use.
    #[error("a district named {0} exists already")]
    DistrictNameTaken(String) = 7,
    /// The name is in use.
    #[error(
        "an exam server named {0} has joined already; give the new exam server another name, or first remove the old one"
    )]
    NodeNameTaken(String) = 8,
    /// A node of that name is expected elsewhere.
    #[error("an exam server named {name} is planned in district {district}; give this one another name")]
    NodeElsewhere {
        /// The name that was asked for.
        name: String,
        /// The district in which that name is planned.
        district: DistrictId,
    } = 9,
    /// No token was made for it, or the secret is another.
    #[error(
        "the join token is not one that this main server gave, or a newer one has replaced it; copy it whole, or have a new one made"
    )]
    JoinUnknown = 10,
    /// The join token was used after its expiry.
    #[error("the join token has expired; have a new one made")]
    JoinExpired = 11,
    /// By somebody else.
    #[error("the join token was used already; have a new one made")]
    JoinUsed = 12,
    /// Wiped coordinators come back under a new id.
    #[error("machine {0} was removed and never returns; join the machine with a new token")]
    CoordinatorRemoved(CoordinatorId) = 13,
    /// No such coordinator.
    #[error("the main server has no machine {0}")]
    UnknownCoordinator(CoordinatorId) = 14,
    /// Twice in one command.
    #[error("candidate {0} stands twice in this import; keep one")]
    CandidateTwice(CandidateId) = 15,
    /// A piece that does not follow.
    #[error("the blob continues at byte {expected}, not {given}; send from there")]
    BlobOffset {
        /// Where it goes on.
        expected: u32,
        /// The offset that the piece named, in bytes.
        given: u32,
    } = 16,
    /// The pieces do not fit the length that was told, or are empty.
    #[error(
        "the piece at byte {offset} of {bytes} bytes does not fit a blob of {total}; send the blob again"
    )]
    BlobLength {
        /// Where the piece begins in the blob, in bytes.
        offset: u32,
        /// The length of the piece.
        bytes: u32,
        /// Of how much.
        total: u32,
    } = 17,
    /// Altered on the way.
    #[error("the blob that was put does not have the hash {0}; it was dropped, send it again")]
    BlobHash(Hash) = 18,
    /// Not put, or not wholly.
    #[error("the blob {0} is not held whole; put it before the paper is published")]
    BlobMissing(Hash) = 19,
    /// Another length than the blob's.
    #[error("the sealed paper has {held} bytes, not {given}; import the paper again")]
    PaperLength {
        /// What is held.
        held: u32,
        /// What was said.
        given: u32,
    } = 20,
    /// No such paper.
    #[error("there is no paper {0}")]
    UnknownPaper(PaperId) = 21,
    /// No such version.
    #[error("there is no paper {0}")]
    UnknownPaperVersion(PaperRef) = 22,
    /// Somebody else published meanwhile.
    #[error(
        "the paper was sealed as {given} but the next is {expected}: another was published meanwhile; import it again"
    )]
    PaperRef {
        /// What it would become.
        expected: PaperRef,
        /// What it was sealed as.
        given: PaperRef,
    } = 23,
    /// A paper without items, or with too many, or misnumbered.
    #[error("the paper's outline is not valid: {0}")]
    Outline(String) = 24,
    /// Two keys for one paper.
    #[error("paper {0} was released with another key; exam servers hold that one, nothing was changed")]
    ReleasedOtherwise(PaperRef) = 25,
    /// The sitting would close before it opens.
    #[error("the sitting closes before it opens")]
    SittingWindow = 26,
    /// The attempt's duration is out of bounds; holds it in milliseconds.
    #[error("an attempt of {0} ms is not possible; it lasts one second to one day")]
    SittingDuration(u32) = 27,
    /// The sitting names no district, or one twice.
    #[error("the sitting names no district, or one twice")]
    SittingDistricts = 28,
    /// No such sitting.
    #[error("there is no sitting {0}")]
    UnknownSitting(SittingId) = 29,
    /// No such version of the key.
    #[error("paper {paper} has no answer key version {version}")]
    UnknownKey {
        /// Of which paper.
        paper: PaperRef,
        /// The version that was asked for.
        version: KeyVersion,
    } = 30,
    /// A fault of this program; an error and not a panic, so that it cannot stop every coordinator at once.
    #[error("the command was not routed to what applies it: a fault of this program, report it")]
    Misrouted = 31,
    /// The paper has no such item.
    #[error("sitting {sitting} has no question {item}")]
    UnknownItem {
        /// Of which sitting.
        sitting: SittingId,
        /// The item number that was asked for.
        item: ItemNo,
    } = 32,
    /// Twice in one command.
    #[error("script {0} stands twice; keep one line for each script")]
    ScriptTwice(ScriptId) = 33,
    /// Two have marked it.
    #[error("script {script} has two markers already; {marker} can only moderate it, where the two differ")]
    ThirdMarker {
        /// The script that has two marks already.
        script: ScriptId,
        /// Who came third.
        marker: String,
    } = 34,
    /// It is settled.
    #[error("script {0} was moderated and is settled; only a moderator can change it")]
    Moderated(ScriptId) = 35,
    /// There is nothing to decide between yet.
    #[error("script {0} does not have the marks of two markers yet; moderate it when it has")]
    NotMarkedTwice(ScriptId) = 36,
    /// A moderator is a third person.
    #[error("{marker} has marked script {script} and cannot moderate it; a third person must")]
    OwnModerator {
        /// The script that was to be moderated.
        script: ScriptId,
        /// The person who is one of its two markers.
        marker: String,
    } = 37,
    /// Where there are officers, one of them must say so.
    #[error("this needs an officer's approval")]
    OfficerNeeded = 38,
    /// Not an officer, or not any more.
    #[error("there is no officer {0}")]
    UnknownOfficer(String) = 39,
    /// The name is in use, or was.
    #[error("an officer named {0} is known already; give another name")]
    OfficerNameTaken(String) = 40,
    /// Two means two.
    #[error("officer {0} has approved this already; another officer must approve it too")]
    SameOfficer(String) = 41,
    /// The key may not be given out yet.
    #[error("paper {0} needs the approval of two officers before its key is given out")]
    TwoNeeded(PaperRef) = 42,
    /// It must not be sat any more.
    #[error("paper {0} was withdrawn; publish and plan another version")]
    Withdrawn(PaperRef) = 43,
    /// There is nothing left to schedule.
    #[error("paper {0} is released already; nothing was scheduled")]
    ReleasedAlready(PaperRef) = 44,
    /// The time of the release has passed already.
    #[error("the time of release has passed; give a later one, or release it now")]
    ScheduleTime = 45,
    /// There is no time to take back.
    #[error("paper {0} has no time of release")]
    NotScheduled(PaperRef) = 46,
    /// A bound on the program's version.
    #[error("{0}")]
    Version(String) = 47,
    /// One person, two exams.
    #[error(
        "candidate {candidate} would sit two exams at once: {first}, and {second}; give them other times or districts"
    )]
    TwoAtOnce {
        /// The candidate whom both sittings include.
        candidate: CandidateId,
        /// In which sitting.
        first: String,
        /// And in which.
        second: String,
    } = 48,
    /// A host that cannot be read, or could be read as another.
    #[error("`{host}` cannot be used: {flaw}")]
    BadHost {
        /// What was given.
        host: String,
        /// What is wrong with it.
        flaw: String,
    } = 49,
    /// A newcomer calls a coordinator's host its own.
    #[error(
        "`{host}` belongs to machine {coordinator} of the main server; give host names and addresses of this machine's own. If that machine is lost, remove it first"
    )]
    HostOfCoordinator {
        /// What was given.
        host: String,
        /// Whose it is.
        coordinator: CoordinatorId,
    } = 50,
    /// A newcomer calls the host of another district's node its own.
    #[error(
        "`{host}` belongs to exam server {node} of {district}; give host names and addresses of this machine's own. Only \
         another exam server of {district} may take it over"
    )]
    HostOfNode {
        /// What was given.
        host: String,
        /// Whose it is.
        node: String,
        /// Where that stands.
        district: String,
    } = 51,
    /// One person, two officers.
    #[error("this secret is officer {0}'s already; each officer makes their own")]
    OfficerSecretTaken(String) = 52,
    /// Everybody who operates would be that officer.
    #[error("this is the operators' token; the officer makes a secret of their own")]
    OperatorsToken = 53,
    /// One would be left, who could appoint anybody.
    #[error(
        "officer {0} is one of two, and the other would decide alone; add another officer first, then remove {0}"
    )]
    TwoOfficersStay(String) = 54,
    /// No such node, or one that left.
    #[error("there is no exam server {0}")]
    UnknownNode(NodeId) = 55,
    /// It was removed, perhaps because it was stolen.
    #[error("exam server {0} was removed and never returns; join the machine with a new token")]
    NodeLeft(NodeId) = 56,
    /// Two operators at once.
    #[error("somebody else has changed the CA just now")]
    AuthoritiesChanged = 57,
    /// No approval with this id waits.
    #[error(
        "no request {0} is waiting; it may have been approved or rejected, or have lapsed. A request for a closing or an exception also ends when its exam is changed"
    )]
    UnknownRequest(String) = 58,
    /// No roster ever had this number.
    #[error("there is no candidate {0}; give the number on the admit card")]
    UnknownCandidate(CandidateId) = 59,
    /// A value that is wrong whatever the state. The text says why, and what to do.
    #[error("{0}")]
    Invalid(String) = 60,
    /// A change that is not possible as things stand. The text says why, and what to do.
    #[error("{0}")]
    NotPossible(String) = 61,
    /// No such account, or one that was removed.
    #[error("there is no account {0}")]
    UnknownAccount(String) = 62,
    /// No such named token.
    #[error("there is no token {0}")]
    UnknownToken(String) = 63,
    /// Something that a subject's command names does not exist. The text says what, and what to do.
    #[error("{0}")]
    NotFound(String) = 64,
}

/// What kind of refusal, for status codes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RejectionKind {
    /// What was named does not exist.
    NotFound,
    /// It stands against what is there.
    Conflict,
    /// What was sent is not valid.
    Invalid,
    /// A bound was reached.
    Full,
    /// The centre is not ready for it.
    NotReady,
}

impl Rejection {
    /// The class of the rejection, for callers that need not tell all variants apart.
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

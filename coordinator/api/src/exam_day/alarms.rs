//! Alarms as structured values. The centre's rules raise them, and programs branch on their kind. The `text` module
//! describes them for any reader, and `advice` adds the commands for a terminal.

mod advice;
#[cfg(test)]
mod tests;
mod text;
pub(crate) mod venues;

use protocol::{ids::CoordinatorId, time::Instant, wire::renewal::URGENT_DAYS};
use serde::{Deserialize, Serialize};

use self::venues::{TroubledVenue, VenueCause};
use crate::{OtherMaximum, prepare::sittings::RepeatedQuestions};

/// Something that a person should look at.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Alarm {
    /// What is wrong, with the data of that kind.
    #[serde(flatten)]
    pub kind: AlarmKind,
    /// Where it is wrong.
    pub place: AlarmPlace,
    /// When it began, in milliseconds since 1970 (UTC). Absent where the centre does not know.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since: Option<i64>,
    /// How soon somebody must act.
    pub severity: Severity,
}

/// How soon somebody must act.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Severity {
    /// Nothing is broken, but somebody should know.
    Info,
    /// Exams continue, but with less redundancy or margin.
    Warning,
    /// Candidates or their answers are affected, or will be unless somebody acts now.
    Critical,
}

/// What an alarm concerns. Without any field it is the centre as a whole.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Place"))]
pub struct AlarmPlace {
    /// The Raft id of the coordinator.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub coordinator: Option<u64>,
    /// The district, also for an alarm about one of its nodes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub district: Option<Named>,
    /// The name of the node's venue, for an incident at a venue's own node.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub venue: Option<String>,
    /// The node, if the alarm is about a single one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<Named>,
    /// The sitting that is affected; its name is its title.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sitting: Option<Named>,
}

/// A reference to a district, a node or a sitting.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Named {
    /// Its number in the rest of the API.
    pub id: u32,
    /// What people call it.
    pub name: String,
}

/// What is wrong. Later versions add kinds, so a client must accept one that it does not know.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum AlarmKind {
    /// An incident: the centre found a fault in a node's log as it arrived.
    LogIncident {
        /// The incident's id, which is used to mark it as seen.
        incident: String,
        /// What was wrong with the log.
        fault: LogFault,
        /// The log's id, `<node>-<incarnation>`.
        log: String,
        /// A description of the latest occurrence, as the centre stored it then.
        detail: String,
        /// How often it happened.
        count: u64,
    },
    /// An incident: a node recorded what staff did there, such as unlocking an exam or giving more time.
    NodeIncident {
        /// The incident's id, which is used to mark it as seen.
        incident: String,
        /// The node's own words. They may name candidates and quote what invigilators typed.
        text: String,
    },
    /// An incident: one person alone changed something that could influence a sitting's results, or answers came after
    /// its key could be read. If the alarm has no sitting, one person changed what the portals show or accept.
    Irregularity {
        /// The incident's id, which is used to mark it as seen.
        incident: String,
        /// What happened, in English. It names candidates by number.
        text: String,
    },
    /// A reminder that there are incidents that nobody has marked as seen. It comes after the alarms of those
    /// incidents.
    UnseenIncidents {
        /// The number of unseen incidents that the status omits.
        omitted: u64,
    },
    /// The centre's state nears one of its bounds.
    NearLimit {
        /// What is counted, such as `candidates`.
        what: String,
        /// The current number of the things that `what` names.
        count: u64,
        /// The maximum number that the centre accepts.
        max: u64,
    },
    /// The centre was restored from a backup that lacks sittings which nodes have, or changes to them.
    SittingsLost {
        /// The numbers of those sittings.
        sittings: Vec<u32>,
    },
    /// The centre was restored from a backup that lacks a signed edition of an exam's answer sheets. Until that edition
    /// is recovered, the exam can neither be closed nor get an exception.
    ClosingLost {
        /// The exam's name. Null if the backup lacks the exam too.
        exam: Option<String>,
        /// The highest edition that nodes know of. The closing is edition 1.
        edition: u32,
    },
    /// A portal does not answer, or lacks something that the centre cannot put right by itself.
    PortalTrouble {
        /// The portal's address.
        url: String,
        /// The problems in English, each with its remedy.
        problems: Vec<String>,
    },
    /// An exam's result has changed since it was declared. The declared marks and certificates stay valid until a
    /// revised result is published.
    ResultOutdated {
        /// The exam's name.
        exam: String,
        /// The number of its latest final or revised result.
        publication: u32,
    },
    /// The portals show a result that officers have since corrected. Certificates that the correction cancels still
    /// appear valid there.
    CorrectionNotScheduled {
        /// The exam's name.
        exam: String,
        /// The number of the publication that corrects the result.
        publication: u32,
    },
    /// Officers have not approved some addresses of portals or exam servers, so no link, admit card or receipt names them.
    LinksNotApproved {
        /// The number of such addresses.
        count: u64,
    },
    /// One person made some accounts or tokens alone, so they do not work until two officers confirm them.
    GrantsNotConfirmed {
        /// The number of such accounts and tokens.
        count: u64,
    },
    /// Somebody at a coordinator's machine has announced that they will reset an officer's account. Any officer can
    /// cancel that.
    OfficerReset {
        /// The name of the account.
        account: String,
        /// From when the account can be reset.
        due: i64,
    },
    /// A machine is registered at a wildcard address, which nobody can dial.
    WildcardAddress {
        /// The address, such as `0.0.0.0:7400`.
        address: String,
    },
    /// A coordinator is running out of file descriptors.
    OpenFiles {
        /// How many it has open.
        open: u64,
        /// The limit of its process.
        max: u64,
    },
    /// Within the last day a coordinator's data was deleted, damaged or replaced by an older copy. It recovers by itself.
    DataRecovered {
        /// What happened to which coordinator, in the words that were stored then.
        text: String,
    },
    /// The coordinator that answers is a copy of one that runs elsewhere.
    CoordinatorIsCopy {
        /// Where the original runs.
        address: String,
    },
    /// Somebody started a copy of a coordinator's machine.
    CoordinatorRunsTwice {
        /// Where the copy runs.
        address: String,
    },
    /// A coordinator's disk is so full that uploads are refused.
    DiskNearlyFull {
        /// What is left on the disk.
        free_bytes: u64,
        /// The free space that is needed to clear the alarm.
        needed_bytes: u64,
    },
    /// A coordinator's continuous backup is behind, or cannot be relied on.
    BackupTrouble {
        /// The backup's configured folder.
        folder: String,
        /// Says in English what is wrong, and what to do.
        problem: String,
    },
    /// A coordinator has no copy of some evidence that collected objections name.
    EvidenceNotCopied {
        /// Says in English what is missing, and what to do.
        problem: String,
    },
    /// Files of a coordinator's archive are damaged or missing.
    ArchiveDamaged {
        /// The sittings whose recorded answers this coordinator cannot read. Only the newest twenty are listed.
        sittings: Vec<u32>,
    },
    /// A coordinator runs but stays behind the others.
    CoordinatorLags {
        /// How long it has lacked an entry that another has applied.
        lag_seconds: u64,
    },
    /// The clock of a coordinator's machine contradicts the coordinators' time.
    ClockSkew {
        /// How far the machine's clock is ahead; negative if it is behind.
        ahead_ms: i64,
        /// Whether that coordinator gives the wrong time to its nodes.
        is_served: bool,
    },
    /// A machine's certificate expires soon, or has expired.
    CertificateEnds {
        /// The days until the certificate expires; negative once it has expired.
        days_left: i64,
        /// Why no new certificate is in use.
        cause: CertificateCause,
    },
    /// The cluster's CA is being replaced, and steps are left.
    CaBeingReplaced,
    /// The cluster's CA expires within a year, or has expired.
    CaEnds {
        /// The days until the CA expires; negative once it has expired.
        days_left: i64,
    },
    /// A node's certificate for browsers expires soon, or has expired.
    WebCertificateEnds {
        /// The days until the certificate expires; negative once it has expired.
        days_left: i64,
    },
    /// Some features wait until the upgrade is declared finished.
    UpgradeUnfinished,
    /// No coordinator leads, or no majority of them answers, so nothing can be changed at the centre.
    NoLeader {
        /// How many coordinators answer.
        answering: u64,
        /// The number of coordinators in the cluster.
        members: u64,
    },
    /// There are so few coordinators that the centre stops if one fails.
    TooFewCoordinators {
        /// How many coordinators vote.
        voters: u64,
        /// The recommended number of voting coordinators.
        recommended: u64,
    },
    /// A coordinator does not answer.
    CoordinatorSilent {
        /// The address at which it does not answer.
        address: String,
    },
    /// Because of their electives, some candidates of a sitting that has not closed have different maximum marks from
    /// the others.
    OtherMaximum(OtherMaximum),
    /// A sitting that has not ended has questions of an earlier shift, whose candidates may have passed them on.
    RepeatedQuestions(RepeatedQuestions),
    /// A district's own nodes are connected, but none of their candidates has begun a sitting that has been open for a
    /// while.
    NobodyBegan {
        /// The number of candidates who should sit at the district's own nodes.
        expected: u64,
        /// How long the sitting has been open.
        open_minutes: i64,
    },
    /// A district's own nodes are cut off, and none of their candidates is known to have begun a sitting that has been
    /// open for a while.
    CutBeforeStart {
        /// The number of candidates who should sit at the district's own nodes.
        expected: u64,
        /// How long the sitting has been open.
        open_minutes: i64,
        /// The time since any of these nodes was last in contact. Null if no coordinator remembers any contact.
        silent_seconds: Option<f64>,
    },
    /// A district's own nodes were cut off while candidates were sitting.
    CutWhileSitting {
        /// The number of attempts that were open at the last contact.
        open: u64,
        /// The time since any of these nodes was last in contact. Null if no coordinator remembers any contact.
        silent_seconds: Option<f64>,
    },
    /// Candidates are sitting, but none of them has answered for a long time.
    NoAnswers {
        /// How many attempts are open.
        open: u64,
        /// The age of the newest record of the district's own nodes.
        quiet_minutes: i64,
    },
    /// One of a district's own nodes is out of contact, though another of them is connected.
    NodeSilent {
        /// The time since the node was last in contact.
        silent_seconds: f64,
        /// The name of a node where candidates can go on.
        connected_node: String,
    },
    /// Nodes reach the centre, but no other node confirms their answers.
    Unreplicated {
        /// The names of the nodes whose answers are on one disk.
        nodes: Vec<String>,
    },
    /// A district's own nodes are cut off, and none has confirmed that it has a coming sitting with its paper.
    SittingNotDelivered {
        /// How many later sittings they lack as well.
        more: u64,
    },
    /// Somebody started a copy of a node's machine.
    NodeRunsTwice,
    /// Clients hold many of a node's connections without using them. The node closes the slowest, and goes on serving.
    ConnectionsStalled,
    /// Only in the overview: a district's own nodes are cut off or lag, and a sitting there is open or opens within 30
    /// minutes.
    DistrictNotKnown,
    /// Only in the overview: candidates depend on a district's own nodes within a day, and none has joined.
    NoNode {
        /// The number of candidates who cannot begin.
        expected: u64,
    },
    /// Only in the overview: a node cannot serve candidates, and a sitting there is open or opens within 30 minutes.
    NodeNotReady {
        /// The reasons, as the node reports them.
        reasons: Vec<String>,
    },
    /// Only in the overview: a sitting is open or opens within 30 minutes, and its paper will not be released in time.
    PaperNotReleased {
        /// The paper's version, such as `1v1`.
        paper: String,
    },
    /// Venues of one district that have their own nodes and share a problem. Apart from incidents, no other kind of
    /// alarm concerns a venue's own nodes.
    Venues {
        /// The problem that the venues have in common.
        cause: VenueCause,
        /// The affected venues, sorted by name. There is at least one.
        venues: Vec<TroubledVenue>,
    },
    /// A sitting has ended, and a district's own nodes have not confirmed that they have delivered all answers.
    AnswersOutstanding {
        /// The number of candidates who could be affected.
        candidates: u64,
        /// An English sentence that names the nodes that have not delivered, and the candidates who could be affected.
        detail: String,
    },
    /// A kind from a later version, with its fields as they were received.
    #[serde(untagged)]
    #[cfg_attr(test, schemars(skip))]
    Unknown(serde_json::Map<String, serde_json::Value>),
}

/// What was wrong with a node's log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum LogFault {
    /// It has two histories: its disk was restored or altered.
    Fork,
    /// A frame's hash is broken.
    Damaged,
    /// It has records that this version cannot read.
    Unreadable,
    /// The cluster does not know its node.
    UnknownNode,
    /// Its node signed a head of the log that contradicts what it signed or delivered earlier.
    HeadWentBack,
    /// Frames came after its node was removed.
    AfterRemoval,
}

/// Why a machine still uses a certificate that expires soon.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum CertificateCause {
    /// The machine did not renew its link certificate.
    NotRenewed,
    /// Its HTTPS certificate comes from another CA, so a person must replace it.
    ExternalIssuer,
    /// Its new HTTPS certificate is not used until no candidate is sitting.
    AwaitsIdle,
}

impl Alarm {
    /// Creates an alarm with the severity of its kind and no start time.
    pub fn new(kind: AlarmKind, place: AlarmPlace) -> Self {
        Self {
            severity: kind.severity(),
            kind,
            place,
            since: None,
        }
    }

    /// Sets when the alarm began. `None` means that this is unknown.
    #[must_use]
    pub fn since(self, since: impl Into<Option<Instant>>) -> Self {
        let since = since.into().map(|since| since.0);
        Self { since, ..self }
    }
}

impl AlarmKind {
    fn severity(&self) -> Severity {
        match self {
            Self::Venues { cause, .. } => cause.severity(),
            Self::NodeIncident { .. }
            | Self::UnseenIncidents { .. }
            | Self::CaBeingReplaced
            | Self::UpgradeUnfinished => Severity::Info,
            Self::CertificateEnds { days_left, .. } | Self::CaEnds { days_left }
                if *days_left <= URGENT_DAYS =>
            {
                Severity::Critical
            }
            Self::WebCertificateEnds { days_left: ..0 }
            | Self::LogIncident {
                fault: LogFault::Fork | LogFault::HeadWentBack,
                ..
            }
            | Self::SittingsLost { .. }
            | Self::ClosingLost { .. }
            | Self::CoordinatorIsCopy { .. }
            | Self::DiskNearlyFull { .. }
            | Self::NoLeader { .. }
            | Self::NoNode { .. }
            | Self::NobodyBegan { .. }
            | Self::CutBeforeStart { .. }
            | Self::CutWhileSitting { .. }
            | Self::NoAnswers { .. }
            | Self::AnswersOutstanding { .. }
            | Self::PaperNotReleased { .. }
            | Self::RepeatedQuestions(_)
            | Self::SittingNotDelivered { .. } => Severity::Critical,
            Self::LogIncident { .. }
            | Self::Irregularity { .. }
            | Self::NearLimit { .. }
            | Self::PortalTrouble { .. }
            | Self::ResultOutdated { .. }
            | Self::CorrectionNotScheduled { .. }
            | Self::LinksNotApproved { .. }
            | Self::GrantsNotConfirmed { .. }
            | Self::OfficerReset { .. }
            | Self::WildcardAddress { .. }
            | Self::OpenFiles { .. }
            | Self::DataRecovered { .. }
            | Self::CoordinatorRunsTwice { .. }
            | Self::CoordinatorLags { .. }
            | Self::BackupTrouble { .. }
            | Self::EvidenceNotCopied { .. }
            | Self::ArchiveDamaged { .. }
            | Self::ClockSkew { .. }
            | Self::CertificateEnds { .. }
            | Self::CaEnds { .. }
            | Self::WebCertificateEnds { .. }
            | Self::TooFewCoordinators { .. }
            | Self::CoordinatorSilent { .. }
            | Self::NodeSilent { .. }
            | Self::Unreplicated { .. }
            | Self::NodeRunsTwice
            | Self::ConnectionsStalled
            | Self::DistrictNotKnown
            | Self::NodeNotReady { .. }
            | Self::OtherMaximum(_)
            | Self::Unknown(_) => Severity::Warning,
        }
    }
}

impl AlarmPlace {
    /// The centre as a whole.
    pub const CENTRE: Self = Self {
        coordinator: None,
        district: None,
        venue: None,
        node: None,
        sitting: None,
    };

    pub fn coordinator(id: CoordinatorId) -> Self {
        Self {
            coordinator: Some(id.0),
            ..Self::CENTRE
        }
    }

    pub fn district(id: u16, name: &str) -> Self {
        Self {
            district: Some(Named::new(id.into(), name)),
            ..Self::CENTRE
        }
    }

    #[must_use]
    pub fn with_node(self, id: u32, name: &str) -> Self {
        let node = Some(Named::new(id, name));
        Self { node, ..self }
    }

    #[must_use]
    pub fn with_sitting(self, id: u32, title: &str) -> Self {
        let sitting = Some(Named::new(id, title));
        Self { sitting, ..self }
    }
}

impl Named {
    fn new(id: u32, name: &str) -> Self {
        let name = name.to_owned();
        Self { id, name }
    }
}

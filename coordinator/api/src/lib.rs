//! What both ends of the ops API share: its [`operations`] with their requests and results, and the file that says where the cluster is
//! ([`context_file`]). Times are milliseconds since 1970 (UTC).
//!
//! Operations are declared in groups that follow an exam's life: [`prepare`], [`exam_day`], [`close`], [`mark`] and [`publish`]. Beside
//! those are [`access`] and [`machines`]. Their handlers are in the service's groups of the same names.
//!
//! The doc comments of operations and of the types that they send become `docs/reference/ops.openapi.json`.

pub mod access;
pub mod close;
pub mod context_file;
pub mod download;
pub mod dry_run;
pub mod exam_day;
mod input;
mod instants;
pub mod machines;
#[cfg(test)]
mod manual;
pub mod mark;
mod operation;
pub mod operations;
pub mod outline;
mod paging;
mod parameter;
mod permission;
pub mod prepare;
mod problem;
pub mod programmes;
pub mod publish;
pub mod tables;

pub use access::act::{ActKind, Awaited};
pub use download::{Document, Download};
pub use exam_day::alarms::{
    Alarm, AlarmKind, AlarmPlace, CertificateCause, LogFault, Named, Severity,
    venues::{TroubledVenue, VenueCause, first_names},
};
pub use exam_day::incidents::{IncidentRow, SeeIncidents};
pub use exam_day::monitoring::{HostStatus, Readiness};
pub use exam_day::outstanding::{OutstandingNode, OutstandingSite, WrittenOff};
pub use exam_day::reopen::{Reopen, ReopenOrdered};
pub use exam_day::status::{
    CandidateCounts, CoordinatorRow, DistrictStatus, NodeStatus, SittingAttendance, SittingCounts, Status,
    VenueStatus, Wan,
};
pub use input::{InputError, input_errors};
pub use machines::logs::proofs::{
    ClusterRow, ImportedPart, LaterAnswer, LaterAnswerStatus, ReceiptAnswer, ReceiptQuestion, SignedHead,
};
pub use machines::tls::{CA_HEADER, CaMachine, CaState, NodeRenewed, Trusted, ca_mark};
pub use machines::upgrade::{COORDINATORS_HEADER, REMOVED, UpgradeNode, UpgradeRow, UpgradeState};
pub use machines::web_certificates::{WebChain, WebRow};
pub use machines::{
    districts::{DistrictName, DistrictRow},
    logs::{ForkRow, FrameHex, LogRow},
    members::{JoinTokenMade, MakeNodeToken, NodeInvitation, NodeRow, VenuesToInvite},
};
pub use mark::keys::{
    CHANGES_NAMED_MAX, KeyChange, KeyCorrected, KeyEffect, KeyPreview, MarksChange, ReachedTest, TestEffect,
};
pub use mark::marks::bodies::{
    ChangedMark, MarkedQuestion, MarkingRow, MarksTaken, MarksWithdrawn, NewMark, RequestedMark,
    ScriptToMark, SetTolerance, SittingItem,
};
pub use mark::{
    analysis::AnalysisRow,
    records::{AttemptRow, Difference, ReconciledDistrict, Reconciliation, ResponseRow, SubmissionRow},
    review::{Decide, DecisionRow, ReviewAnswer, ReviewRow},
    score_warnings::{ScoreWarning, WarningKind},
    stored_scores::ScoreSetRow,
};
pub use operation::{
    Body, BodyKind, Call, Method, Operation, Output, PersonalData, Reply, Spec, Upload, Visit,
};
pub use paging::Paging;
pub use parameter::{BadRequest, Parameter, Parameters};
pub use permission::Permission;
pub use prepare::concerned::{Concerned, OnExam};
pub use prepare::electives::{NamedCandidates, OtherMaximum};
pub use prepare::release::{Decided, ScheduleRequest, ShareRow, WithdrawRequest};
pub use prepare::{
    papers::{PaperCompared, PaperImported, PaperRow},
    sittings::{CreateSitting, PlanWarning, PlannedSitting, SittingRow},
};
pub use problem::ProblemBody;
pub use protocol::zone::HEADER as ZONE_HEADER;

/// The maximum size of a file in a request body, such as a paper or a part of a log.
pub const UPLOAD_BYTES_MAX: usize = 64 * 1024 * 1024;

/// The maximum size of a JSON body. It fits a chunk of registrations with the longest names.
pub const JSON_BYTES_MAX: usize = 2 * 1024 * 1024;

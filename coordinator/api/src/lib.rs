//! What both ends of the ops API share: its [`operations`] with their requests and results, the file that says where the cluster is
//! ([`context_file`]), and officers' secrets. Times are milliseconds since 1970 (UTC).
//!
//! The doc comments of operations and of the types that they send become `docs/reference/ops.openapi.json`.

mod act;
mod alarms;
mod certificates;
mod concerned;
pub mod context_file;
pub mod differences;
pub mod download;
pub mod dry_run;
mod electives;
mod evidence;
mod incidents;
mod input;
mod instants;
mod invitation;
mod keys;
#[cfg(test)]
mod manual;
mod marks;
pub mod officer_secret;
mod operation;
pub mod operations;
mod outstanding;
pub mod paper_file;
mod parameter;
pub mod people;
mod permission;
mod problem;
mod release;
mod reopen;
mod review;
mod score_sets;
mod scores;
mod status;
pub mod tables;
mod upgrade;
mod warnings;
mod web;

pub use act::{ActKind, Awaited};
pub use alarms::{
    Alarm, AlarmKind, CertificateCause, LogFault, Named, Place, Severity,
    venues::{TroubledVenue, VenueCause, first_names},
};
pub use certificates::{CA_HEADER, CaMachine, CaState, NodeRenewed, Trusted, ca_mark};
pub use concerned::{Concerned, OnExam};
pub use download::{Document, Download};
pub use electives::{NamedCandidates, OtherMaximum};
pub use evidence::{ClusterRow, ImportedPart, ReceiptAnswer, ReceiptQuestion, SignedHead};
pub use incidents::{IncidentRow, SeeIncidents};
pub use input::{InputError, input_errors};
pub use keys::{CHANGES_NAMED_MAX, KeyChange, KeyCorrected, KeyEffect, KeyPreview, MarksChange, ScoreAgain};
pub use marks::{
    ChangedMark, MarkedQuestion, MarkingRow, MarksTaken, MarksWithdrawn, NewMark, ScriptToMark, SetTolerance,
    SittingItem,
};
pub use operation::{
    Body, BodyKind, Call, Method, Operation, Output, PersonalData, Reply, Spec, Upload, Visit,
};
pub use operations::{
    districts::{
        DistrictName, DistrictRow, REGISTERED_PAGE, Registered, RosterChecked, RosterChunk, RosterEntry,
        RosterTaken,
    },
    logs::{ForkRow, FrameHex, LogRow},
    machines::{JoinTokenMade, MakeNodeToken, NodeInvitation, NodeRow, VenuesToInvite},
    monitoring::{HostStatus, Readiness},
    papers::{PaperCompared, PaperImported, PaperRow},
    sittings::{CreateSitting, PlanWarning, PlannedSitting, SittingRow},
};
pub use outstanding::{OutstandingNode, OutstandingSite, WrittenOff};
pub use parameter::{BadRequest, Parameter, Parameters};
pub use permission::Permission;
pub use problem::ProblemBody;
pub use release::{
    AddOfficer, Decided, MakeShares, OfficerRow, ScheduleRequest, ShareRow, SharesMade, WithdrawRequest,
};
pub use reopen::{Reopen, ReopenOrdered};
pub use review::{
    CorrectNames, Decide, DecisionRow, NameChange, NameCorrection, NamesCorrected, PastSitting, ReviewAnswer,
    ReviewRow, ShownName,
};
pub use score_sets::{AnalysisRow, ChangedItem, ChangedRow, ScoreSetRow};
pub use scores::{
    AttemptRow, Difference, ReconciledDistrict, Reconciliation, ResponseRow, ResultRow, ScoreRequest, Scored,
    SubmissionRow,
};
pub use status::{
    CandidateCounts, CoordinatorRow, DistrictStatus, NodeStatus, SittingAttendance, SittingCounts, Status,
    VenueStatus, Wan,
};
pub use upgrade::{COORDINATORS_HEADER, REMOVED, UpgradeNode, UpgradeRow, UpgradeState};
pub use warnings::{ScoreWarning, WARNINGS_HEADER, WarningKind};
pub use web::{WebChain, WebRow};

/// The longest file that is taken as a body: a roster, a paper, a part of a log.
pub const UPLOAD_BYTES_MAX: usize = 64 * 1024 * 1024;

/// The longest JSON body: a chunk of a roster with the longest names.
pub const JSON_BYTES_MAX: usize = 2 * 1024 * 1024;

/// The header that carries an officer's token, beside the operators' token in `Authorization`.
pub const OFFICER_HEADER: &str = "pariksha-officer";

//! Changes to sittings, notices and resits. Each has a preview that takes the same body.

use std::collections::{BTreeMap, BTreeSet};

use protocol::ids::{CandidateId, ItemNo, SittingId};
use serde::{Deserialize, Serialize};

use crate::{
    Decided, SittingCounts,
    operation::operations,
    prepare::sittings::{DistrictTerms, SittingRow},
};

operations! {
    /// Shows a sitting by district, with its changes and notices.
    Get "/api/v1/sittings/{sitting}", Status,
    GetSitting { sitting: SittingId } => SittingDetail;

    /// Previews a change or notice. Changes nothing.
    Post "/api/v1/sittings/{sitting}/changes/preview", Manage,
    PreviewChange { sitting: SittingId } with ChangeRequest => AmendmentPreview;

    /// Changes a sitting, or sends a notice. Repeating a request changes nothing.
    Post "/api/v1/sittings/{sitting}/changes", Officers,
    ChangeSitting { sitting: SittingId } with ChangeRequest => Decided;

    /// Lists the codes by which a sitting's approved changes can be passed on by telephone, for each district and each
    /// exam centre that has its own nodes. Moves and notices have no codes.
    Get "/api/v1/sittings/{sitting}/codes", Manage,
    ListCodes {
        sitting: SittingId,
        /// Lists only the districts and exam centres in which a node is not connected.
        cut_off: Option<bool>,
    } => Vec<TelephoneCode>;

    /// Previews a resit, and reports whom it would be for. Changes nothing.
    Post "/api/v1/sittings/{sitting}/resits/preview", Manage,
    PreviewResit { sitting: SittingId } with ResitRequest => AmendmentPreview;

    /// Plans a resit. It is a sitting of its own. For those who sit it, its results replace their first ones in a merit
    /// list.
    Post "/api/v1/sittings/{sitting}/resits", Officers,
    PlanResit { sitting: SittingId } with ResitRequest => Decided;
}

/// A change to a sitting.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ChangeRequest {
    /// What happens to the sitting.
    pub change: Change,
    /// The districts to change, by name or number. The default is all districts in which the sitting is not cancelled.
    #[serde(default)]
    pub districts: Vec<String>,
    /// Instead of `districts`: exam centres that have their own nodes, written as `Modern College` or
    /// `Pune/Modern College`. An exam centre's delay and added time are added to its district's.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub venues: Vec<String>,
    /// The reason, which candidates see. It is required for a cancellation.
    #[serde(default)]
    pub reason: String,
}

/// What the board can do to a sitting.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(tag = "kind", rename_all = "kebab-case", deny_unknown_fields)]
pub enum Change {
    /// Moves the whole window for starting, before it opens. A scheduled release of the paper moves with its earliest
    /// sitting.
    Move {
        /// From when attempts may start.
        opens: i64,
    },
    /// Closes the window later, so that those who begin late get the full time. Before the opening, it also opens later.
    StartLate {
        /// The total delay, at most 12 hours.
        seconds: u32,
    },
    /// Makes every attempt longer, in addition to extra time from a hall or a registration.
    MoreTime {
        /// The total added time, at most 12 hours.
        seconds: u32,
    },
    /// Gives another paper to whoever has not begun, under a new sitting number. This is possible before the opening,
    /// and after a late start.
    Paper {
        /// The paper's version, such as `2v1`.
        paper: String,
    },
    /// Nobody begins any more, and these candidates get no marks for it. All answers are kept.
    Cancel,
    /// Shows a message to the sitting's candidates until the sitting ends.
    Notice {
        /// The question that the notice concerns, by its number in the paper's own order. Each exam page shows the
        /// number that the question has for its candidate.
        question: Option<ItemNo>,
        /// One line of at most 900 bytes.
        text: String,
        /// Translations of `text`, keyed by the exam page's language: `en`, `hi`, `mr` or `ur`.
        #[serde(default)]
        translations: BTreeMap<String, String>,
    },
}

/// A resit to be planned. It has the original's duration.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ResitRequest {
    /// The candidates to include. Each must be a candidate of the original sitting.
    #[serde(default)]
    pub candidates: BTreeSet<CandidateId>,
    /// Also includes all of the original sitting's candidates in these districts, given by name or number, or as `all`.
    #[serde(default)]
    pub districts: Vec<String>,
    /// Also includes all candidates seated at these exam centres, written as `Modern College` or `Pune/Modern College`.
    /// The exam centres need no nodes of their own.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub venues: Vec<String>,
    /// Restricts `venues` to the hall of this name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hall: Option<String>,
    /// Restricts `districts` and `venues` to candidates with this status. If both are empty, it selects all of the
    /// sitting's candidates with this status. `absent` is known once the sitting has ended, and any other status once
    /// the exam is closed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status: Option<results::Status>,
    /// The paper's version, such as `2v1`.
    pub paper: String,
    /// The resit's title. The default is the original's title followed by `(resit)`.
    pub title: Option<String>,
    /// From when attempts may start.
    pub opens: i64,
    /// Until when attempts may start.
    pub closes: i64,
    /// The reason, which is recorded in the audit log.
    pub reason: String,
}

/// What a change or a resit would do now. Its counts cover only the records that the nodes have delivered.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Preview"))]
pub struct AmendmentPreview {
    /// A description of the request, in English.
    pub what: String,
    /// The sitting that is changed, or that the resit replaces.
    pub sitting: SittingId,
    /// The districts in which something changes, as they would be.
    pub districts: Vec<DistrictState>,
    /// The exam centres that the request names or that have changes of their own, as they would be. Both this list and
    /// `districts` are empty if the request would change nothing.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub venues: Vec<DistrictState>,
    /// The new release times, by paper. Null cancels the scheduled release of a paper that nobody will sit.
    pub releases: BTreeMap<String, Option<i64>>,
    /// The candidates whom a resit is for.
    pub named: BTreeSet<CandidateId>,
    /// The name of the exam in which an order can annul the first attempts of the resit's candidates. Absent if none of
    /// these attempts still counts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub annul_in: Option<String>,
    /// What the officers should know before they approve.
    pub warnings: Vec<PreviewWarning>,
}

impl AmendmentPreview {
    /// Returns the affected districts, and then the affected exam centres.
    pub fn places(&self) -> impl Iterator<Item = &DistrictState> {
        self.districts.iter().chain(&self.venues)
    }

    /// Returns whether the request would change nothing in any district or exam centre.
    pub fn changes_nothing(&self) -> bool {
        self.places().next().is_none()
    }
}

/// A sitting and its candidates in one district, or at one exam centre. A district's counts include its exam centres.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DistrictState {
    /// The sitting's times and paper in this district or exam centre.
    #[serde(flatten)]
    pub terms: DistrictTerms,
    /// The numbers of candidates, for the original paper and reserve papers together.
    pub counts: SittingCounts,
    /// The earliest deadline among the candidates who can still continue. Null if there are none.
    pub first_deadline: Option<i64>,
    /// The latest deadline among the candidates who can still continue.
    pub last_deadline: Option<i64>,
}

/// A risk that officers should know of, but that does not prevent the change.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PreviewWarning {
    /// What it is about, for programs.
    pub kind: PreviewWarningKind,
    /// The warning as an English text.
    pub text: String,
}

/// What a preview warns of.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum PreviewWarningKind {
    /// Another sitting needs the same candidates or halls then.
    Clash,
    /// Some nodes are cut off, and apply the change only when they reconnect.
    NodesNotHeard,
    /// Some candidates do not benefit from the change.
    NotReached,
    /// The questions or their answers may be known.
    PaperKnown,
    /// The paper has no time of release.
    NotReleased,
    /// Whoever begins gets less than the full time.
    ShortWindow,
    /// The change cannot be undone.
    Final,
    /// A notice's text has a question's number, which differs for each candidate.
    NumberInText,
    /// The paper's source file numbers the notice's question differently, so another question may be meant.
    OtherNumbering,
    /// Results are hidden until a resit is over.
    ResultsHidden,
    /// Whoever stays away from a resit keeps their first attempt, unless an order annuls it.
    FirstAttemptCounts,
    /// Candidates can lose the certificates of the final result.
    Certificates,
}

/// A sitting with all its changes and notices.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SittingDetail {
    /// The sitting. If a reserve sitting was requested, this is the one that it replaces.
    pub sitting: SittingRow,
    /// The sitting's state in each district, ordered by district number.
    pub districts: Vec<DistrictState>,
    /// The exam centres that have changes of their own.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub venues: Vec<DistrictState>,
    /// The sites at which the sitting has ended, and which have not delivered all its answers.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub outstanding: Vec<crate::OutstandingSite>,
    /// For a resit, the candidates whom it is for.
    pub named: BTreeSet<CandidateId>,
    /// The approved changes, the oldest first.
    pub revisions: Vec<RevisionRow>,
    /// The notices, the oldest first.
    pub notices: Vec<SittingNoticeRow>,
    /// The actions that the sitting's state now allows in at least one district or exam centre, regardless of the
    /// caller's permissions.
    #[serde(default)]
    pub possible: BTreeSet<SittingAction>,
}

impl SittingDetail {
    /// Whether the sitting's state allows this action now. It says nothing about the caller's permissions.
    pub fn can(&self, action: SittingAction) -> bool {
        self.possible.contains(&action)
    }
}

/// Something that officers can do during only a part of a sitting's life. All but `replan` are kinds of [`Change`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum SittingAction {
    /// One officer gives it another title or other times in all its districts.
    Replan,
    /// Move its window.
    Move,
    /// Start it late.
    StartLate,
    /// Give everybody more time.
    MoreTime,
    /// Send a notice.
    Notice,
    /// Give it another paper.
    Paper,
    /// Cancel it.
    Cancel,
}

/// One approved change.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RevisionRow {
    /// When the change took effect.
    pub at: i64,
    /// Who asked for it and who approved it.
    pub by: String,
    /// The change in words, with its districts or the first few of its exam centres.
    pub what: String,
    /// What candidates were told.
    pub reason: String,
}

/// A notice, and whom it reached.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "NoticeRow"))]
pub struct SittingNoticeRow {
    /// When it was sent.
    pub at: i64,
    /// The question that the notice concerns, by its number in the paper's own order.
    pub question: Option<ItemNo>,
    /// The notice's text, without its translations.
    pub text: String,
    /// How many candidates' pages have shown it.
    pub reached: u64,
    /// The candidates who began the exam and whom the notice concerns, but whose page has not confirmed that it showed
    /// the notice.
    pub not_reached: Vec<CandidateId>,
}

/// The code of a change, to be read out by telephone to one district or exam centre.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct TelephoneCode {
    /// The district whose nodes accept the code. No other district's nodes do.
    pub district: String,
    /// The exam centre whose own nodes alone accept the code. Absent if the code is for the district's own nodes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub venue: Option<String>,
    /// Whether all nodes that the code is for are connected, so that nobody needs it.
    pub connected: bool,
    /// A description of the change that the code carries.
    pub change: String,
    /// Sixteen digits in four groups.
    pub code: String,
}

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

    /// Says what a change or notice would do. Changes nothing.
    Post "/api/v1/sittings/{sitting}/changes/preview", Manage,
    PreviewChange { sitting: SittingId } with ChangeRequest => AmendmentPreview;

    /// Changes a sitting, or sends a notice. Repeating a request changes nothing.
    Post "/api/v1/sittings/{sitting}/changes", Officers,
    ChangeSitting { sitting: SittingId } with ChangeRequest => Decided;

    /// Lists the telephone codes of a sitting's approved changes, for each district and each exam centre that has its own nodes.
    Get "/api/v1/sittings/{sitting}/codes", Manage,
    ListCodes {
        sitting: SittingId,
        /// Only where a node is not heard.
        cut_off: Option<bool>,
    } => Vec<TelephoneCode>;

    /// Says whom a resit would be for. Changes nothing.
    Post "/api/v1/sittings/{sitting}/resits/preview", Manage,
    PreviewResit { sitting: SittingId } with ResitRequest => AmendmentPreview;

    /// Plans a resit. It is a sitting of its own, whose results replace these candidates' first ones in a merit list.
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
    /// Names or numbers. Without any, all in which it is not cancelled.
    #[serde(default)]
    pub districts: Vec<String>,
    /// Instead of districts: exam centres that have their own nodes, as `Modern College` or `Pune/Modern College`. Their delay and their
    /// more time add to their district's.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub venues: Vec<String>,
    /// Candidates read it. A cancellation needs one.
    #[serde(default)]
    pub reason: String,
}

/// What the board can do to a sitting.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(tag = "kind", rename_all = "kebab-case", deny_unknown_fields)]
pub enum Change {
    /// Moves the whole window, before it opens. A scheduled release moves with the paper's first opening.
    Move {
        /// From when attempts may start.
        opens: i64,
    },
    /// Closes the window later, so that those who begin late get the full time. Before the opening, it also opens later.
    StartLate {
        /// In all, and at most 12 hours.
        seconds: u32,
    },
    /// Makes every attempt longer, beside what a hall or the roster gives.
    MoreTime {
        /// In all, and at most 12 hours.
        seconds: u32,
    },
    /// Whoever has not begun sits another paper, under a sitting number of its own. Possible before the opening, and after a late start.
    Paper {
        /// The paper's version, such as `2v1`.
        paper: String,
    },
    /// Nobody begins any more, and merit lists leave these candidates out. All answers are kept.
    Cancel,
    /// Shows a message to those who sit, until the end.
    Notice {
        /// The question's number in the paper's own order. Each page shows its candidate's number for it.
        question: Option<ItemNo>,
        /// One line of at most 900 bytes.
        text: String,
        /// The same for pages in `en`, `hi`, `mr` or `ur`.
        #[serde(default)]
        translations: BTreeMap<String, String>,
    },
}

/// A resit to be planned. It has the original's duration.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ResitRequest {
    /// Each must be a candidate of the original.
    #[serde(default)]
    pub candidates: BTreeSet<CandidateId>,
    /// Also all its candidates in these districts, by name or number, or `all`.
    #[serde(default)]
    pub districts: Vec<String>,
    /// Also all who are seated at these exam centres, as `Modern College` or `Pune/Modern College`. They need no nodes of their own.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub venues: Vec<String>,
    /// Keeps `venues` to the hall of this name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hall: Option<String>,
    /// Keeps `districts` and `venues` to those with this status. Without either, it takes all of the sitting who have it.
    /// Until the exam is closed, only `absent` is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status: Option<results::Status>,
    /// The paper's version, such as `2v1`.
    pub paper: String,
    /// Without it, the original's title with `(resit)`.
    pub title: Option<String>,
    /// From when attempts may start.
    pub opens: i64,
    /// Until when attempts may start.
    pub closes: i64,
    /// It stays in the audit log.
    pub reason: String,
}

/// What a change or a resit would do now. Counts are of what the nodes have delivered.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Preview"))]
pub struct AmendmentPreview {
    /// The request in words.
    pub what: String,
    /// The sitting that is changed, or that the resit replaces.
    pub sitting: SittingId,
    /// The districts in which something changes, as they would be.
    pub districts: Vec<DistrictState>,
    /// The same for exam centres that are named, or have changes of their own. Both lists are empty if it is all so already.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub venues: Vec<DistrictState>,
    /// The new times of release, by paper. Null ends the schedule of a paper that nobody will sit.
    pub releases: BTreeMap<String, Option<i64>>,
    /// Those whom a resit is for.
    pub named: BTreeSet<CandidateId>,
    /// The name of the exam in which an order can annul their first attempts, if any of those still counts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub annul_in: Option<String>,
    /// What the officers should know before they approve.
    pub warnings: Vec<PreviewWarning>,
}

impl AmendmentPreview {
    /// The districts, and then the exam centres.
    pub fn places(&self) -> impl Iterator<Item = &DistrictState> {
        self.districts.iter().chain(&self.venues)
    }

    /// Whether it is all so already.
    pub fn changes_nothing(&self) -> bool {
        self.places().next().is_none()
    }
}

/// A sitting and its candidates in one district, or at one exam centre. A district's counts include its exam centres.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DistrictState {
    /// Its times and paper there.
    #[serde(flatten)]
    pub terms: DistrictTerms,
    /// On the original's paper and on reserves together.
    pub counts: SittingCounts,
    /// The earliest deadline of those who can go on; null if there are none.
    pub first_deadline: Option<i64>,
    /// The latest of them.
    pub last_deadline: Option<i64>,
}

/// Something that does not forbid a change.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PreviewWarning {
    /// What it is about, for programs.
    pub kind: PreviewWarningKind,
    /// The same for a person.
    pub text: String,
}

/// What a preview warns of.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum PreviewWarningKind {
    /// Another sitting needs the same candidates or halls then.
    Clash,
    /// Nodes run a version that cannot follow.
    NodesTooOld,
    /// Nodes follow only when their line is back.
    NodesNotHeard,
    /// Some candidates gain nothing from it.
    NotReached,
    /// The questions or their answers may be known.
    PaperKnown,
    /// The paper has no time of release.
    NotReleased,
    /// Whoever begins gets less than the full time.
    ShortWindow,
    /// It cannot be undone.
    Final,
    /// A notice's text has a question's number, which differs for each candidate.
    NumberInText,
    /// The paper's file numbers a notice's question otherwise, so another may be meant.
    OtherNumbering,
    /// Results are hidden until a resit is over.
    ResultsHidden,
    /// Whoever stays away from a resit keeps their first attempt, unless an order annuls it.
    FirstAttemptCounts,
    /// A warning of a newer version.
    #[serde(other)]
    Unknown,
}

/// A sitting with all that happened to it.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SittingDetail {
    /// For a reserve, this is its original.
    pub sitting: SittingRow,
    /// In the order of their numbers.
    pub districts: Vec<DistrictState>,
    /// The exam centres that have changes of their own.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub venues: Vec<DistrictState>,
    /// The sites at which it has ended, and which have not delivered it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub outstanding: Vec<crate::OutstandingSite>,
    /// Those whom a resit is for.
    pub named: BTreeSet<CandidateId>,
    /// The oldest comes first.
    pub revisions: Vec<RevisionRow>,
    /// The oldest comes first.
    pub notices: Vec<SittingNoticeRow>,
    /// What can be done with it now in at least one place, whoever asks.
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
    /// An action of a newer version.
    #[serde(other)]
    Unknown,
}

/// One approved change.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RevisionRow {
    /// When it took effect.
    pub at: i64,
    /// Who asked for it and who approved it.
    pub by: String,
    /// The change and its districts or first exam centres, in words.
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
    /// In the paper's own order.
    pub question: Option<ItemNo>,
    /// Without its translations.
    pub text: String,
    /// How many candidates' pages have shown it.
    pub reached: u64,
    /// Those who began the exam and whose page has not said so.
    pub not_reached: Vec<CandidateId>,
}

/// What to read out to one district, or to one exam centre.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct TelephoneCode {
    /// No other district's nodes accept it.
    pub district: String,
    /// The exam centre whose own nodes alone accept it. Absent for the district's own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub venue: Option<String>,
    /// Whether all its nodes are heard, so that nobody needs the code.
    pub connected: bool,
    /// What the code says of the sitting.
    pub change: String,
    /// Sixteen digits in four groups.
    pub code: String,
}

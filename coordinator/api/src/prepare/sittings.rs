//! Sittings and their attempts.

use protocol::ids::SittingId;
use serde::{Deserialize, Serialize};

use crate::{Download, NamedCandidates, OtherMaximum, Reopen, ReopenOrdered, operation::operations};

operations! {
    /// Lists the sittings.
    Get "/api/v1/sittings", Overview,
    ListSittings {
        /// Omits the sittings that ended over 12 hours ago, except the newest 200 and those that belong to an exam and
        /// are not closed yet.
        recent: bool,
    } => Vec<SittingRow>;

    /// Plans a sitting. It is planned even if the result has warnings.
    Post "/api/v1/sittings", Manage,
    PlanSitting {} with CreateSitting => PlannedSitting;

    /// Returns the warnings that a plan would get. Changes nothing. It is refused here too if its times
    /// or seats clash.
    Post "/api/v1/sittings/preview", Manage,
    PreviewSitting {} with CreateSitting => Vec<PlanWarning>;

    /// Gives a sitting another title or other times. It keeps its number, paper, candidates and seats. This is possible
    /// until its paper is released, scheduled or withdrawn, or the board has changed the sitting. A reserve or a resit
    /// cannot be replanned.
    Post "/api/v1/sittings/{sitting}/replan", Manage,
    ReplanSitting { sitting: SittingId } with Replan => PlannedSitting;

    /// Lists sittings and changes that nodes have and the centre has lost.
    Get "/api/v1/sittings/lost", Monitor,
    ListLostSittings {} => Vec<SittingRow>;

    /// Recovers a sitting that nodes have and the centre has lost: plans it again, and restores its changes.
    Post "/api/v1/sittings/{sitting}/take-back", Manage,
    TakeBackSitting { sitting: SittingId } => SittingRow;

    /// Reopens an attempt that was handed in. If no node confirms within 5 s, the reply's `deadline` is null, and the
    /// reopening stays pending until the time in `lapses`.
    Post "/api/v1/sittings/{sitting}/reopen", Manage [Quotes],
    ReopenAttempt { sitting: SittingId } with Reopen => ReopenOrdered;

    /// Exports every candidate's answers. Each line is an `AttemptRow`. In an exam, answers and digests are empty until
    /// the sitting is closed.
    Get "/api/v1/sittings/{sitting}/attempts", Records [Shows("attempts")],
    ExportAttempts { sitting: SittingId } => Download as [NDJSON];
}

/// A sitting to be created.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateSitting {
    /// The paper's version, `1v1`.
    pub paper: String,
    /// The sitting's title.
    pub title: String,
    /// From when attempts may start.
    pub opens: i64,
    /// Until when attempts may start.
    pub closes: i64,
    /// How long an attempt lasts.
    pub duration_ms: u32,
    /// District names or numbers, or the one word `all`.
    pub districts: Vec<String>,
    /// Must be empty: an exam's registrations say who sits.
    #[serde(default)]
    pub batch: String,
    /// The newest version of the node's program that may serve the sitting; empty for any.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub node_max: String,
    /// A reserve paper, which goes to the nodes sealed in case the first paper leaks. The reserve gets the next sitting
    /// number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reserve: Option<String>,
    /// The name of the exam whose candidates sit it. It is required.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exam: Option<String>,
}

/// A new plan for a sitting. A field that is null keeps its value.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Replan {
    /// The sitting's title.
    pub title: Option<String>,
    /// From when attempts may start.
    pub opens: Option<i64>,
    /// Until when attempts may start. If it is omitted and `opens` changes, the window keeps its length.
    pub closes: Option<i64>,
    /// How long an attempt lasts.
    pub duration_ms: Option<u32>,
    /// Whether only to return the resulting plan and its warnings, without changing anything.
    #[serde(default)]
    pub dry_run: bool,
}

/// One paper, offered to some districts within a window of time.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[expect(
    clippy::struct_excessive_bools,
    reason = "these are independent fields of a released JSON object"
)]
pub struct SittingRow {
    /// The sitting's number, which the centre assigns from 1.
    pub id: u32,
    /// The title that candidates see.
    pub title: String,
    /// A unique name for display: the exam's title followed by the sitting's, and the sitting's number if that is still
    /// ambiguous.
    #[serde(default)]
    pub label: String,
    /// The name of the exam whose candidates sit it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exam: Option<String>,
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// From when attempts may start, in the district or exam centre that opens first.
    pub opens: i64,
    /// Until when attempts may start, in the district or exam centre that closes last.
    pub closes: i64,
    /// How long an attempt lasts.
    pub duration_ms: u32,
    /// The names of the districts that sit it.
    pub districts: Vec<String>,
    /// Empty, except in a sitting by batch of version 0.8.0 or earlier.
    pub batch: String,
    /// How many candidates may sit it.
    #[serde(default)]
    pub candidates: usize,
    /// Whether its paper was withdrawn, so that nobody can begin it.
    #[serde(default)]
    pub withdrawn: bool,
    /// When a class test was ended early by withdrawing the paper. Such a sitting counts as having taken place.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ended_at: Option<i64>,
    /// Whether nobody sits this sitting's paper, and it has no answers. It is either an unused reserve paper, or was
    /// replaced by a reserve everywhere.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_unused: bool,
    /// Whether its exam is hidden from the console's lists.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_hidden: bool,
    /// Whether its exam is a class test, whose candidates have slips.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_slips: bool,
    /// Whether it is cancelled in all its districts.
    #[serde(default)]
    pub cancelled: bool,
    /// Whether the sitting is closed as part of its exam, so that its signed answer sheets count.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_closed: bool,
    /// If this sitting holds a reserve (stand-by) paper, the sitting that it stands by for. Nobody sits the reserve
    /// until that sitting's paper is changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reserve_of: Option<SittingId>,
    /// The original sitting, if this is a resit that replaces it for some candidates.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resit_of: Option<SittingId>,
    /// The sitting's times and paper in each district where the board has changed it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub changed: Vec<DistrictTerms>,
    /// The same as `changed`, for each exam centre that has changes of its own.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub changed_venues: Vec<DistrictTerms>,
}

/// A sitting in one district or at one exam centre, after the board's changes.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DistrictTerms {
    /// The district's name.
    pub district: String,
    /// The exam centre's name; absent for a district. For an exam centre, the other values combine its own changes with
    /// its district's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub venue: Option<String>,
    /// From when attempts may start.
    pub opens: i64,
    /// Until when attempts may start.
    pub closes: i64,
    /// How far it was moved; negative if it is earlier than planned.
    pub moved_ms: i64,
    /// How much later it closes because it starts late.
    pub late_ms: u32,
    /// How much longer every attempt lasts, also beyond `closes`.
    pub more_time_ms: u32,
    /// The paper that candidates begin.
    pub paper: String,
    /// The sitting number of that paper, if it is a reserve.
    pub reserve: Option<SittingId>,
    /// Why it is cancelled; null if it is not.
    pub cancelled: Option<String>,
    /// How many notices were sent.
    pub notices: usize,
}

impl SittingRow {
    /// Returns when the sitting ends in the last district or exam centre, including the extra time that the board has
    /// given to everybody there.
    pub fn ends(&self) -> i64 {
        let changed = self.changed.iter().chain(&self.changed_venues);
        changed
            .filter(|terms| terms.cancelled.is_none())
            .map(|terms| terms.closes + i64::from(terms.more_time_ms))
            .fold(self.closes, i64::max)
    }

    /// Returns this sitting merged with the sittings in `all` that hold its reserve papers, since staff think of them
    /// as one. The result counts the reserves' candidates too. If a reserve has replaced the paper everywhere, the
    /// result has that reserve's paper.
    #[must_use]
    pub fn with_reserves(&self, all: &[Self]) -> Self {
        let mut whole = self.clone();
        for reserve in all
            .iter()
            .filter(|one| one.reserve_of == Some(SittingId(self.id)) && !one.is_unused)
        {
            whole.candidates += reserve.candidates;
            if self.candidates == 0 {
                whole.paper.clone_from(&reserve.paper);
                (whole.withdrawn, whole.ended_at) = (reserve.withdrawn, reserve.ended_at);
            }
        }
        whole
    }

    /// Whether somebody can begin it now or later.
    pub fn admits_after(&self, now: i64) -> bool {
        now < self.closes && !(self.withdrawn || self.cancelled || self.is_closed)
    }

    /// Returns how long an attempt lasts, including the extra time that all districts have in common.
    pub fn extended_duration_ms(&self) -> u32 {
        let least = self.changed.iter().map(|terms| terms.more_time_ms).min();
        let common = least.filter(|_| self.changed.len() == self.districts.len());
        self.duration_ms.saturating_add(common.unwrap_or_default())
    }
}

impl DistrictTerms {
    /// Returns the name of the district or exam centre, such as `Pune` or `Modern College (Pune)`.
    pub fn place(&self) -> String {
        let district = &self.district;
        self.venue
            .as_ref()
            .map_or_else(|| district.clone(), |venue| format!("{venue} ({district})"))
    }
}

/// A sitting that was just planned.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PlannedSitting {
    /// The sitting, in the same form as in the list of sittings.
    #[serde(flatten)]
    pub sitting: SittingRow,
    /// What is allowed but probably not meant.
    #[serde(default)]
    pub warnings: Vec<PlanWarning>,
}

/// Something in a plan that would cost candidates time, or their exam.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum PlanWarning {
    /// The window is shorter than the duration, so nobody gets the full time.
    ShortWindow,
    /// It opened more than five minutes ago.
    OpensInPast,
    /// It has closed already.
    ClosesInPast,
    /// No node has joined in these districts.
    NoNode {
        /// The districts' names, in the order of the plan.
        districts: Vec<String>,
    },
    /// Its paper is already released, and another sitting with that paper has opened.
    PaperKnown,
    /// The paper has no section for an elective that these candidates chose.
    UnknownElective {
        /// The elective's name, as the candidates' registrations have it.
        elective: String,
        /// The sitting's candidates who chose it.
        candidates: NamedCandidates,
    },
    /// Some candidates' electives give them a different maximum score than the others have.
    OtherMaximum(OtherMaximum),
    /// It opens between 22:00 and 06:00 local time, an hour or more from now.
    OpensAtNight,
    /// It stays open for more than a day longer than an attempt lasts.
    LongWindow {
        /// From its opening to its close, in whole days.
        days: u32,
    },
    /// The paper lacks the medium of these candidates.
    MissingMedium {
        /// The language's code.
        medium: String,
        /// The sitting's candidates who chose it.
        candidates: NamedCandidates,
    },
    /// The exam now has several sittings in some candidates' districts, so these candidates have no sitting until one
    /// is allotted to them.
    NeedsAllotment {
        /// The number of these candidates.
        candidates: u64,
    },
    /// These candidates have admit cards with the old times.
    OutdatedCards {
        /// The candidates whose cards must be made again.
        candidates: NamedCandidates,
    },
    /// In an exam, its paper or its reserve paper repeats questions from a paper that was sat, or whose answer key has
    /// been readable.
    RepeatedQuestions(RepeatedQuestions),
}

/// The overlap between a paper and earlier papers whose answers candidates may know. It names no question, because the
/// paper may be sealed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RepeatedQuestions {
    /// The version of the paper that repeats the questions.
    pub paper: String,
    /// How many of its questions have the same words and options as an earlier paper's. It is 0 for a new version in
    /// which all were reworded.
    pub repeated: usize,
    /// The number of all questions in the paper.
    pub questions: usize,
    /// The earlier papers: each contains a repeated question, or is a version of the same paper. Only papers that were
    /// sat, or whose answer key is readable, are listed.
    pub sources: Vec<String>,
    /// Whether the key of any paper in `sources` is still sealed, because its exam is open.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_key_sealed: bool,
    /// Whether `repeated` is only the most that the paper can repeat. For a sealed paper that was drawn from a bank,
    /// the whole bank is compared, so that nobody learns which questions the paper has.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_upper_bound: bool,
}

impl std::fmt::Display for RepeatedQuestions {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self {
            paper,
            repeated,
            questions,
            sources,
            is_key_sealed,
            is_upper_bound,
        } = self;
        match repeated {
            0 => write!(f, "paper {paper} is a version of ")?,
            _ if *is_upper_bound => write!(
                f,
                "paper {paper} was drawn from a bank that repeats known questions: up to {repeated} of its {questions} may be from "
            )?,
            _ => write!(
                f,
                "paper {paper} repeats {repeated} of its {questions} questions from "
            )?,
        }
        match sources.as_slice() {
            all if *is_key_sealed => write!(f, "paper {}, which others have sat", all.join(" and paper "))?,
            [only] => write!(f, "paper {only}, whose answer key has been open")?,
            all => write!(f, "papers {}, whose answer keys have been open", all.join(", "))?,
        }
        f.write_str(", so candidates may know the answers")
    }
}

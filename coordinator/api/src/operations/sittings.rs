//! Sittings and their attempts.

use protocol::ids::SittingId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{Download, Reopen, ReopenOrdered, operation::operations};

operations! {
    /// Lists the sittings.
    Get "/api/v1/sittings", Operator,
    ListSittings {} => Vec<SittingRow>;

    /// Plans a sitting. It is planned even if the result has warnings.
    Post "/api/v1/sittings", Operator,
    PlanSitting {} with CreateSitting => PlannedSitting;

    /// Lists sittings that nodes have and the centre has lost.
    Get "/api/v1/sittings/lost", Operator,
    ListLostSittings {} => Vec<SittingRow>;

    /// Plans a lost sitting again, as it was.
    Post "/api/v1/sittings/{sitting}/take-back", Operator,
    TakeBackSitting { sitting: SittingId } => SittingRow;

    /// Opens an exam again that was handed in. If the district does not confirm within 5 s, `deadline` is null and the order waits
    /// until `lapses`.
    Post "/api/v1/sittings/{sitting}/reopen", Operator,
    ReopenAttempt { sitting: SittingId } with Reopen => ReopenOrdered;

    /// Gives every candidate's answers. Each line is an `AttemptRow`.
    Get "/api/v1/sittings/{sitting}/attempts", Operator,
    ExportAttempts { sitting: SittingId } => Download as [NDJSON];
}

/// A sitting to be created.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateSitting {
    /// The paper's version, `1v1`.
    pub paper: String,
    /// What people call it.
    pub title: String,
    /// From when attempts may start.
    pub opens: i64,
    /// Until when attempts may start.
    pub closes: i64,
    /// How long an attempt lasts.
    pub duration_ms: u32,
    /// District names or numbers, or the one word `all`.
    pub districts: Vec<String>,
    /// Only this batch; empty for everybody.
    #[serde(default)]
    pub batch: String,
    /// The oldest version of the node's program that may serve it; empty for any.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub node_min: String,
    /// The newest; empty for any.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub node_max: String,
}

/// One paper, offered to some districts within a window of time.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub struct SittingRow {
    /// Given by the centre, from 1.
    pub id: u32,
    /// What candidates see it called.
    pub title: String,
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// From when attempts may start.
    pub opens: i64,
    /// Until when attempts may start.
    pub closes: i64,
    /// How long an attempt lasts.
    pub duration_ms: u32,
    /// The names of the districts that sit it.
    pub districts: Vec<String>,
    /// The batch; empty for all.
    pub batch: String,
    /// How many candidates of the roster may sit it.
    #[serde(default)]
    pub candidates: usize,
    /// Whether its paper was withdrawn, so that nobody can begin it.
    #[serde(default)]
    pub withdrawn: bool,
}

/// A sitting that was just planned.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub struct PlannedSitting {
    /// As the list of sittings has it.
    #[serde(flatten)]
    pub sitting: SittingRow,
    /// What is allowed but probably not meant.
    #[serde(default)]
    pub warnings: Vec<PlanWarning>,
}

/// Something in a plan that would cost candidates time, or their exam.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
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
        /// By name, in the order of the plan.
        districts: Vec<String>,
    },
    /// A warning of a newer version.
    #[serde(other)]
    Unknown,
}

//! The preview of every release, and scheduling the releases for all shifts (sittings) of an exam at once.

use protocol::ids::SittingId;
use serde::{Deserialize, Serialize};

use crate::{Decided, operation::operations, publish::scale::ScaleView};

operations! {
    /// Lists the sittings that one paper's release, schedule or dealing of shares would affect. Changes nothing.
    Post "/api/v1/papers/{paper}/release/preview", Manage,
    PreviewRelease { paper: String } with ReleaseWay => ReleasesPreview;

    /// Reports when `ScheduleReleases` would release each paper. Changes nothing.
    Post "/api/v1/exams/{exam}/releases/preview", Manage,
    PreviewReleases { exam: String } with ReleaseLead => ReleasesPreview;

    /// Schedules the release of the sealed papers of the exam's coming sittings, with one approval. It leaves out
    /// papers whose release time would be in the past, and unused reserve papers.
    Post "/api/v1/exams/{exam}/releases", Officers,
    ScheduleReleases { exam: String } with ReleaseLead => Decided;
}

/// How a paper's key would leave the centre. Without either field, the paper is released now.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct ReleaseWay {
    /// When a schedule would release the paper.
    pub at: Option<i64>,
    /// Whether the key would be dealt in shares. `at` is then ignored.
    pub by_shares: bool,
}

/// How long before its first sitting each paper is released.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ReleaseLead {
    /// The lead time in minutes, from 0 to 1,440.
    pub minutes_before: u16,
}

/// What a release, a schedule or a dealing of shares would expose.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ReleasesPreview {
    /// The releases, the earliest first.
    pub releases: Vec<PlannedRelease>,
    /// What the officers should know before they approve, in English.
    pub warnings: Vec<String>,
    /// Whether the key is dealt in shares, whose holders could release the paper from now on.
    #[serde(default)]
    pub by_shares: bool,
    /// The scale of each exam that the papers belong to.
    #[serde(default)]
    pub scales: Vec<ScaleView>,
    /// How often the papers' sittings were added to or changed since the request. `warnings` names each change. Null if
    /// no such request waits.
    #[serde(default)]
    pub changes: Option<u32>,
}

/// One paper's release.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PlannedRelease {
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// The title of the paper's first coming sitting. Empty if it has none.
    pub title: String,
    /// When that sitting opens. It equals `at` if there is none.
    pub opens: i64,
    /// When the paper is released. Without a schedule, it is the time of the preview.
    pub at: i64,
    /// When the last sitting opens that needs the paper, or has it in reserve. Null if no such sitting is to come.
    #[serde(default)]
    pub last_opens: Option<i64>,
    /// The number of the draw that made the paper from a bank. Null if it was uploaded whole.
    #[serde(default)]
    pub draw: Option<u32>,
    /// Every sitting on the paper, in any exam or by batch, the earliest first.
    #[serde(default)]
    pub sittings: Vec<AffectedSitting>,
}

/// A sitting on a paper. It has several entries if its times or its status differ between places.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct AffectedSitting {
    /// The sitting's number.
    pub sitting: SittingId,
    /// The sitting's title.
    pub title: String,
    /// The name of its exam. Null for a sitting by batch.
    pub exam: Option<String>,
    /// Whether it is a resit.
    pub is_resit: bool,
    /// Whether the paper is still needed for it.
    pub status: PaperUse,
    /// The names of its districts, and of the exam centres that differ from their district.
    pub places: Vec<String>,
    /// When it opens there.
    pub opens: i64,
    /// When its window closes there.
    pub closes: i64,
    /// The number of candidates who have it there.
    pub registered: u64,
}

/// What a sitting needs its paper for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum PaperUse {
    /// Candidates sit the paper now, or will sit it.
    Coming,
    /// Candidates get another paper, unless officers switch to this one.
    Reserve,
    /// The sitting has ended.
    Ended,
    /// The sitting is cancelled.
    Cancelled,
}

impl PlannedRelease {
    /// Returns how long before its last sitting the paper is released, or `None` if no sitting opens after the release.
    pub fn lead_ms(&self) -> Option<i64> {
        Some(self.last_opens?.saturating_sub(self.at)).filter(|ms| *ms >= 0)
    }
}

//! Scheduling the paper releases for all shifts (sittings) of an exam at once.

use serde::{Deserialize, Serialize};

use crate::{Decided, operation::operations};

operations! {
    /// Reports when `ScheduleReleases` would release each paper. Changes nothing.
    Post "/api/v1/exams/{exam}/releases/preview", Manage,
    PreviewReleases { exam: String } with ReleaseLead => ReleasesPreview;

    /// Schedules the release of the sealed papers of the exam's coming sittings, with one approval. It leaves out
    /// papers whose release time would be in the past, and unused reserve papers.
    Post "/api/v1/exams/{exam}/releases", Officers,
    ScheduleReleases { exam: String } with ReleaseLead => Decided;
}

/// How long before its first sitting each paper is released.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ReleaseLead {
    /// The lead time in minutes, from 0 to 1,440.
    pub minutes_before: u16,
}

/// The releases that one approval would schedule.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ReleasesPreview {
    /// The releases, the earliest first.
    pub releases: Vec<PlannedRelease>,
    /// What the officers should know before they approve, in English.
    pub warnings: Vec<String>,
}

/// One paper's release.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PlannedRelease {
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// The title of the paper's first coming sitting.
    pub title: String,
    /// When that sitting opens.
    pub opens: i64,
    /// When the paper is released.
    pub at: i64,
}

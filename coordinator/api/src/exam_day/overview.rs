//! The exam day's overview, which many clients poll. All requests within one and a half seconds share one computation.

use std::{collections::BTreeMap, sync::Arc};

use protocol::{hall::TimeParts, ids::SittingId};
use serde::{Deserialize, Serialize};

use super::{amendments::SittingDetail, cases::OpenCases, halls::HallReport};
use crate::{
    Alarm, SittingAttendance, Status, UpgradeState,
    access::accounts::Profile,
    operation::operations,
    prepare::{candidates::CandidateRow, papers::PaperRow, sittings::SittingRow},
};

operations! {
    /// Shows the exam day with its problems, the most urgent first. It may be a few seconds old, and is cheap to poll.
    Get "/api/v1/overview", Status,
    GetOverview {
        /// Omits sittings that ended over 12 hours ago, and their papers. The newest 200 sittings stay, and so do an
        /// exam's sittings until they are closed.
        recent: bool,
    } => Arc<Overview>;

    /// Shows the state of the upgrade, from a cache. It may be 30 seconds old, and is cheap to poll.
    Get "/api/v1/overview/versions", Monitor,
    GetVersions {} => Arc<UpgradeState>;

    /// Records that the caller is dealing with a problem.
    Post "/api/v1/overview/claims", Respond,
    ClaimProblem {
        /// The problem's `id` in the overview.
        problem: String,
    } => ();

    /// Shows a sitting's progress over time. It may be a few seconds old, and is cheap to poll.
    Get "/api/v1/sittings/{sitting}/progress", Status,
    GetProgress { sitting: SittingId } => Arc<Progress>;

    /// Lists the candidates whose exam was disturbed. Those who lost the most time come first.
    Get "/api/v1/sittings/{sitting}/troubled", Candidates [Shows("disturbed candidates")],
    ListTroubled { sitting: SittingId } => Vec<Troubled>;
}

/// The exam day at one moment.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Overview {
    /// When it was computed.
    pub at: i64,
    /// The centre's status. It has only the alarms of severity `info`: the others are in `problems`.
    pub status: Status,
    /// The alarms that somebody must deal with, the most urgent first.
    pub problems: Vec<Problem>,
    /// The districts whose counts are stale, by name, each with the time at which its counts were last current. That
    /// time is null if no coordinator remembers it.
    pub not_known: BTreeMap<String, Option<i64>>,
    /// The venues whose counts are stale, by district and then by venue, with times as in `not_known`. Districts in
    /// `not_known` are left out. The district's own nodes have the empty name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub venues_not_known: BTreeMap<String, BTreeMap<String, Option<i64>>>,
    /// The part of the counts in `status.sittings` that comes from the venues in `venues_not_known`, and may have
    /// changed since.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub old_counts: Vec<SittingAttendance>,
    /// The sittings that are over and whose deliveries are tracked. Their counts show what is undelivered, regardless
    /// of which nodes are connected now.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub accounted_sittings: Vec<u32>,
    /// The sittings, in the same form as in the list of sittings.
    pub sittings: Vec<SittingRow>,
    /// The papers, in the same form as in the list of papers.
    pub papers: Vec<PaperRow>,
    /// The accounts of districts and engineers that have a phone number.
    pub contacts: Vec<Profile>,
    /// When each coordinator last made a backup and checked it, by its id.
    pub backups: BTreeMap<u64, i64>,
    /// Whether `recent` has left any sitting out.
    #[serde(default)]
    pub omits_older: bool,

    /// The open cases of the last 180 days, by sitting and then the gravest first.
    #[serde(default)]
    pub cases: Vec<OpenCases>,
}

impl Overview {
    /// Returns `Some` if the counts for the candidates seated at `venue` are stale. The inner value is when the counts
    /// were last current, if that is known.
    pub fn not_known_at(&self, district: &str, venue: &str) -> Option<&Option<i64>> {
        self.not_known.get(district).or_else(|| {
            let (status, venue) = (
                self.status.districts.iter().find(|one| one.name == district)?,
                exams::fold(venue),
            );
            let own = status.venues.iter().find(|one| exams::fold(&one.name) == venue);
            self.venues_not_known
                .get(district)?
                .get(own.map_or("", |own| &own.name))
        })
    }
}

/// An alarm that somebody must deal with.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Problem {
    /// An id derived from the alarm's kind and place, so it is the same at every coordinator.
    pub id: String,
    /// What is wrong, where, and since when.
    pub alarm: Alarm,
    /// Who is dealing with the problem, and since when.
    pub claim: Option<(String, i64)>,
}

/// A sitting and its progress over time.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Progress {
    /// The sitting's detail. For the role `district`, it has no `notices` and no `named`.
    pub detail: SittingDetail,
    /// How many candidates began and how many handed in, by district name and then by the start of each minute.
    pub minutes: BTreeMap<String, BTreeMap<i64, [u32; 2]>>,
    /// The reports of the sitting's halls, by district name.
    #[serde(default)]
    pub halls: BTreeMap<String, Vec<HallReport>>,
}

/// A candidate whose exam was disturbed, as far as the nodes' records tell.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Troubled {
    /// The candidate, in the same form as in a search result.
    pub candidate: CandidateRow,
    /// False for somebody who signed in and did not begin before the close.
    pub began: bool,
    /// How much of their full time the candidate lost because the sitting closed.
    pub short_ms: i64,
    /// The additional time that the candidate's hall granted.
    pub given_back_ms: i64,
    /// The total time for which the nodes had no contact with the candidate's computer.
    #[serde(default)]
    pub silent_ms: i64,
    /// The number of devices that the candidate used.
    pub devices: usize,
    /// The breakdown of the candidate's time, as in the candidate's record. Null unless they began.
    #[serde(default)]
    #[cfg_attr(test, schemars(with = "Option<std::collections::BTreeMap<String, u32>>"))]
    pub time: Option<TimeParts>,
}

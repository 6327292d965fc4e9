//! The exam day for many watchers. All who ask within one and a half seconds share one computation.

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
    /// Shows the exam day with its problems in order. It may be a few seconds old, and is cheap to poll.
    Get "/api/v1/overview", Status,
    GetOverview {
        /// Leave out what is over, except what belongs to the newest 200 sittings.
        recent: bool,
    } => Arc<Overview>;

    /// Shows the same as the state of the upgrade. It may be 30 seconds old, and is cheap to poll.
    Get "/api/v1/overview/versions", Monitor,
    GetVersions {} => Arc<UpgradeState>;

    /// Says that the caller deals with a problem.
    Post "/api/v1/overview/claims", Respond,
    ClaimProblem {
        /// Its `id` in the overview.
        problem: String,
    } => ();

    /// Shows a sitting with its course over time. It may be a few seconds old, and is cheap to poll.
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
    /// Its alarms are only those of the severity `info`. The others are `problems`.
    pub status: Status,
    /// The most urgent comes first.
    pub problems: Vec<Problem>,
    /// The districts whose counts are old, by name, with the time from which they are. That is null if nobody remembers it.
    pub not_known: BTreeMap<String, Option<i64>>,
    /// In the other districts: the venues whose counts are old, by district and then by venue. The district's own nodes have the empty name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub venues_not_known: BTreeMap<String, BTreeMap<String, Option<i64>>>,
    /// The part of the status's `sittings` that those venues have, as far as it may have changed since.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub old_counts: Vec<SittingAttendance>,
    /// The sittings that are over and whose deliveries are tracked. Their counts say what is undelivered, whoever is heard now.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub accounted_sittings: Vec<u32>,
    /// As the list of sittings has them.
    pub sittings: Vec<SittingRow>,
    /// As the list of papers has them.
    pub papers: Vec<PaperRow>,
    /// How many candidates each batch has. Empty for the role `district`.
    pub batches: BTreeMap<String, usize>,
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
    /// `Some` if nothing current is known of those who are seated at a venue, with the time from which that is so.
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
    /// Made of its kind and place, so it is the same at every coordinator.
    pub id: String,
    /// What is wrong, where, and since when.
    pub alarm: Alarm,
    /// Who has taken it on, and when.
    pub claim: Option<(String, i64)>,
}

/// A sitting and its course.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Progress {
    /// For the role `district`, it has no `notices` and no `named`.
    pub detail: SittingDetail,
    /// By district's name and by the start of a minute: how many began, and how many handed in.
    pub minutes: BTreeMap<String, BTreeMap<i64, [u32; 2]>>,
    /// By district's name: the halls of the sitting's candidates.
    #[serde(default)]
    pub halls: BTreeMap<String, Vec<HallReport>>,
}

/// A candidate whose exam was disturbed, as far as the nodes' records tell.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Troubled {
    /// As a search gives them.
    pub candidate: CandidateRow,
    /// False for somebody who signed in and did not begin before the close.
    pub began: bool,
    /// How much less than their full time the close left them.
    pub short_ms: i64,
    /// What their hall gave back for lost time.
    pub given_back_ms: i64,
    /// For how long in all the nodes did not hear their computer.
    #[serde(default)]
    pub silent_ms: i64,
    /// On how many devices they sat.
    pub devices: usize,
    /// Their time by its parts, as a candidate's record has it. Null unless they began.
    #[serde(default)]
    #[cfg_attr(test, schemars(with = "Option<std::collections::BTreeMap<String, u32>>"))]
    pub time: Option<TimeParts>,
}

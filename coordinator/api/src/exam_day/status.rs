//! The centre at a glance, as JSON.

use serde::{Deserialize, Serialize};

use crate::Alarm;

/// The centre at a glance.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Status {
    /// The id of the Raft leader; null during an election.
    pub leader: Option<u64>,
    /// All coordinators that were not removed.
    pub coordinators: Vec<CoordinatorRow>,
    /// The continuous backups of the coordinators that have a folder on another disk, by their ids.
    #[serde(default, skip_serializing_if = "std::collections::BTreeMap::is_empty")]
    pub continuous_backups: std::collections::BTreeMap<u64, crate::machines::backups::BackupStatus>,
    /// The backup that the coordinator that answers keeps on its own disk. Absent once a folder is configured there.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub own_disk_backup: Option<crate::machines::backups::BackupStatus>,
    /// All districts, also those without a node.
    pub districts: Vec<DistrictStatus>,
    /// The counts by sitting and district, for the sittings that take place and have not closed, closed less than 12
    /// hours ago, or still wait for a site's answers.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sittings: Vec<SittingAttendance>,
    /// The sites that have not delivered a sitting that has ended. Those that are written off stay listed for a week.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub outstanding: Vec<crate::OutstandingSite>,
    /// One English sentence for each of `alarm_details`, in the same order, with the commands that help.
    pub alarms: Vec<String>,
    /// What a person should look at. Absent if there is nothing.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub alarm_details: Vec<Alarm>,
}

impl Status {
    /// Fills `alarms` from `alarm_details`. The service layer leaves `alarms` empty, because those texts name
    /// command-line commands.
    pub fn write_command_line_alarms(&mut self) {
        self.alarms = self.alarm_details.iter().map(Alarm::command_line_text).collect();
    }
}

/// The progress of a district's candidates, in the sittings that have not closed, closed less than 12 hours ago, or
/// still wait for a site's answers.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CandidateCounts {
    /// The number of candidates on the roster or in any exam, each counted once. A removed candidate counts only if
    /// they began one of these sittings.
    pub registered: u64,
    /// The number who have signed in, including those who have begun or handed in.
    pub signed_in: u64,
    /// The number who have begun and not handed in.
    pub open: u64,
    /// The number who have handed in and have no other open attempt.
    pub submitted: u64,
}

/// The progress of one sitting's candidates. `not_begun`, `open` and `handed_in` add up to `expected`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SittingCounts {
    /// The number of candidates whom the sitting is for.
    pub expected: u64,
    /// The number who have not begun, as far as the centre knows.
    pub not_begun: u64,
    /// How many of `not_begun` have signed in.
    pub waiting: u64,
    /// The number who have begun and not handed in.
    pub open: u64,
    /// The number whose attempt was handed in, whether by the candidate, by an invigilator or at the deadline.
    pub handed_in: u64,
    /// How many of `not_begun` are at a site that has not delivered the sitting. They may well have sat.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub not_begun_undelivered: u64,
    /// How many of `open` are at a site that has not delivered the sitting.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub open_undelivered: u64,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_zero(count: &u64) -> bool {
    *count == 0
}

impl std::ops::AddAssign for SittingCounts {
    fn add_assign(&mut self, other: Self) {
        self.expected += other.expected;
        self.not_begun += other.not_begun;
        self.waiting += other.waiting;
        self.open += other.open;
        self.handed_in += other.handed_in;
        self.not_begun_undelivered += other.not_begun_undelivered;
        self.open_undelivered += other.open_undelivered;
    }
}

/// One sitting in one district.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SittingAttendance {
    /// The sitting's number. Candidates who sit a reserve paper are counted under the original sitting.
    pub sitting: u32,
    /// The sitting's title.
    pub title: String,
    /// The district's `id`.
    pub district: u16,
    /// The numbers of candidates, counted from the records that have reached the centre.
    pub counts: SittingCounts,
}

/// How a node or district is linked to the centre.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
pub enum Wan {
    /// It has a connection, and reported within the last 10 seconds.
    Connected,
    /// It has been linked before, and is not now.
    Cut,
    /// It has never been linked.
    Never,
}

/// A district at a glance.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DistrictStatus {
    /// The number by which lists and sittings refer to it.
    pub id: u16,
    /// The district's name, which is unique in the cluster.
    pub name: String,
    /// The numbers of candidates, counted from the records that have reached the centre.
    pub candidates: CandidateCounts,
    /// The number of answers that the nodes of the district and its venues have acknowledged, as last reported to the
    /// centre.
    pub acknowledged: u64,
    /// The number of answers from those nodes' logs that the centre has stored.
    pub delivered: u64,
    /// The greatest lag of its own nodes.
    pub lag_seconds: f64,
    /// The state of the district's link. It is `connected` when all its own nodes are, and `never` if it has none.
    pub wan: Wan,
    /// Its own nodes that have joined and were not removed. It needs none if each of its venues has nodes.
    pub nodes: Vec<NodeStatus>,
    /// Its venues that have their own nodes, by name.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub venues: Vec<VenueStatus>,
}

/// A venue with its own nodes at a glance.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct VenueStatus {
    /// The venue's name, as it was imported.
    pub name: String,
    /// The state of the venue's link. It is `connected` when all its nodes are.
    pub wan: Wan,
    /// The venue's nodes that have joined and were not removed.
    pub nodes: Vec<NodeStatus>,
    /// The names of the nodes that were invited and have not joined.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub invited: Vec<String>,
}

impl DistrictStatus {
    /// Returns the district's own nodes, and then the nodes of its venues.
    pub fn all_nodes(&self) -> impl Iterator<Item = &NodeStatus> {
        let of_venues = self.venues.iter().flat_map(|venue| &venue.nodes);
        self.nodes.iter().chain(of_venues)
    }
}

/// A node at a glance.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct NodeStatus {
    /// The id that the centre assigned to the node. It is never reused.
    pub id: u32,
    /// The name that it was invited under, such as `mumbai-1`.
    pub name: String,
    /// Whether the node is connected to any coordinator.
    pub wan: Wan,
    /// The time since the node was last in contact. Null if it never was, or if no coordinator remembers when.
    pub last_heard_seconds: Option<f64>,
    /// The number of answers that the node has acknowledged to candidates, as last reported to the centre.
    pub acknowledged: u64,
    /// The number of answers from the node's logs that the centre has stored.
    pub delivered: u64,
    /// How old the oldest undelivered record is, as last reported. For a disconnected node, the time since that report
    /// is added.
    pub lag_seconds: f64,
    /// Its program's version; empty if no coordinator remembers a report.
    pub version: String,
    /// Why the node cannot serve candidates, as it says itself or as the centre knows. Empty when it can, and while it
    /// is not connected.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub not_ready: Vec<String>,
    /// The days until the first of the node's certificates expires, as last reported.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificate_days: Option<i64>,
    /// Whether another node confirms this node's answers, so that each is on two disks. Absent while the node is not
    /// connected, or does not report it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replicated: Option<bool>,
    /// Details of a slow line. Present only while the node is connected and its line does not keep up.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub slow_line: Option<protocol::wire::centre::SlowLine>,
    /// The sittings that have not closed, and for which the node has not confirmed that it has both the sitting and its
    /// paper.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub missing_sittings: Vec<u32>,
}

/// A coordinator, as seen by the coordinator that answers the request.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CoordinatorRow {
    /// Its Raft id, which is never used again.
    pub id: u64,
    /// Whether it answered just now.
    pub up: bool,
    /// The index of the last Raft entry that it is known to have, which it may not have applied yet. Null if unknown.
    pub applied: Option<u64>,
    /// How long it has lacked a change that another coordinator has applied.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lag_seconds: Option<u64>,
    /// Whether it is the Raft leader.
    pub leader: bool,
    /// False while a new coordinator catches up.
    pub voter: bool,
    /// Where nodes reach it.
    pub link_address: String,
    /// Where its ops API is.
    pub ops_url: String,
    /// The free bytes on its disk, as last reported.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub free_bytes: Option<u64>,
    /// The days until the first of its certificates expires, as last reported.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificate_days: Option<i64>,
}

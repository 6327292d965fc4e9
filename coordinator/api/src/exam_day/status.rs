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
    /// The continuous backups of the coordinators that have one, by their ids.
    #[serde(default, skip_serializing_if = "std::collections::BTreeMap::is_empty")]
    pub continuous_backups: std::collections::BTreeMap<u64, crate::machines::backups::BackupStatus>,
    /// All districts, also those without a node.
    pub districts: Vec<DistrictStatus>,
    /// By sitting and district, for those that take place and closed less than 12 hours ago or have not closed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sittings: Vec<SittingAttendance>,
    /// The sites that have not delivered a sitting that has ended. Those that are written off stay listed for a week.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub outstanding: Vec<crate::OutstandingSite>,
    /// One English sentence for each of `alarm_details`, in the same order, with the commands that help.
    pub alarms: Vec<String>,
    /// What a person should look at. Absent if there is nothing, and from coordinators before 0.2.0.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub alarm_details: Vec<Alarm>,
}

impl Status {
    /// Fills `alarms` from `alarm_details`. The service leaves it empty, because it names commands.
    pub fn write_command_line_alarms(&mut self) {
        self.alarms = self.alarm_details.iter().map(Alarm::command_line_text).collect();
    }
}

/// How far the candidates of a district are, in the sittings that closed less than 12 hours ago or have not closed.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CandidateCounts {
    /// All who are on the roster.
    pub registered: u64,
    /// Those who signed in, including those who have begun or handed in.
    pub signed_in: u64,
    /// Those who have begun and not handed in.
    pub open: u64,
    /// Those who handed in and have no other open attempt.
    pub submitted: u64,
}

/// How far the candidates of one sitting are. `not_begun`, `open` and `handed_in` add up to `expected`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SittingCounts {
    /// Those whom the sitting is for.
    pub expected: u64,
    /// Those who have not begun, as far as the centre has heard.
    pub not_begun: u64,
    /// Those of `not_begun` who have signed in.
    pub waiting: u64,
    /// Those who have begun and not handed in.
    pub open: u64,
    /// By themselves, by an invigilator or by the deadline.
    pub handed_in: u64,
    /// Those of `not_begun` whose site has not delivered the sitting. They may well have sat.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub not_begun_undelivered: u64,
    /// The same among `open`.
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
    /// Those who sit a reserve paper count under its original.
    pub sitting: u32,
    /// The sitting's title.
    pub title: String,
    /// The district's `id`.
    pub district: u16,
    /// Counted from the records that have reached the centre.
    pub counts: SittingCounts,
}

/// How a node or district is linked to the centre.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
pub enum Wan {
    /// It reported within the last 10 seconds.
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
    /// The number by which rosters and sittings refer to it.
    pub id: u16,
    /// Unique in the cluster.
    pub name: String,
    /// Counted from the records that have reached the centre.
    pub candidates: CandidateCounts,
    /// Answers that its nodes and those of its venues acknowledged, as far as the centre was told.
    pub acknowledged: u64,
    /// Answers of their logs that the centre holds.
    pub delivered: u64,
    /// The greatest lag of its own nodes.
    pub lag_seconds: f64,
    /// Connected when all its own nodes are.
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
    /// As it was imported.
    pub name: String,
    /// Connected when all its nodes are.
    pub wan: Wan,
    /// Those that have joined and were not removed.
    pub nodes: Vec<NodeStatus>,
    /// The names of those that were invited and have not joined.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub invited: Vec<String>,
}

impl DistrictStatus {
    /// Its own nodes, and then those of its venues.
    pub fn all_nodes(&self) -> impl Iterator<Item = &NodeStatus> {
        let of_venues = self.venues.iter().flat_map(|venue| &venue.nodes);
        self.nodes.iter().chain(of_venues)
    }
}

/// A node at a glance.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct NodeStatus {
    /// Given by the centre, and never given twice.
    pub id: u32,
    /// The name that it was invited under, such as `mumbai-1`.
    pub name: String,
    /// Whether any coordinator hears it.
    pub wan: Wan,
    /// How long ago it was heard of; none where it never was, or no coordinator remembers when.
    pub last_heard_seconds: Option<f64>,
    /// Answers that it acknowledged to candidates, as far as the centre was told.
    pub acknowledged: u64,
    /// Answers of its logs that the centre holds.
    pub delivered: u64,
    /// How old the oldest undelivered record is.
    pub lag_seconds: f64,
    /// Its program's version; empty if no coordinator remembers a report.
    pub version: String,
    /// Why it cannot serve candidates, as it says itself or as the centre knows; empty when it can.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub not_ready: Vec<String>,
    /// Days until the first of its certificates ends, as it said last.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificate_days: Option<i64>,
    /// Whether another node confirms its answers, so that each is on two disks. None while it is not heard, or does not say.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replicated: Option<bool>,
    /// Present only while it is heard and its line does not keep up.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub slow_line: Option<protocol::wire::centre::SlowLine>,
    /// Sittings that have not closed, and of which it has not confirmed that it holds them with their paper.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub missing_sittings: Vec<u32>,
}

/// A coordinator, as the one that answers sees it.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CoordinatorRow {
    /// Its Raft id, which is never used again.
    pub id: u64,
    /// Whether it answered just now.
    pub up: bool,
    /// The last change that it has applied, as far as it could be asked.
    pub applied: Option<u64>,
    /// How long it has lacked a change that another has applied.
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
    /// Free bytes on its disk, as it said last.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub free_bytes: Option<u64>,
    /// Days until the first of its certificates ends, as it said last.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificate_days: Option<i64>,
}

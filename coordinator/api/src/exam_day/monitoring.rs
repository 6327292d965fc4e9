//! How the system is doing.

use protocol::time::Instant;
use serde::{Deserialize, Serialize};
use upkeep::RestartBlocker;

use crate::{Document, Download, IncidentRow, Output, Reply, SeeIncidents, Status, operation::operations};

operations! {
    /// Shows coordinators, districts, nodes and alarms.
    Get "/api/v1/status", Status,
    GetStatus {} => Status;

    /// Lists incidents. Alarms about logs come first, then what nodes noted, the newest first.
    Get "/api/v1/incidents", Monitor,
    ListIncidents {} => Vec<IncidentRow>;

    /// Marks incidents as seen. They stay in the list and are alarms no more. Returns those that nobody had seen before.
    Post "/api/v1/incidents/seen", Recover,
    AcknowledgeIncidents {} with SeeIncidents => Vec<IncidentRow>;

    /// Gives the metrics. The format is OpenMetrics.
    Get "/metrics", Metrics,
    GetMetrics {} => Document as [OPENMETRICS];

    /// Says that the program runs.
    Get "/healthz", Anyone,
    CheckHealth {} => Document as [TEXT];

    /// Says whether the coordinator knows its cluster and a leader. If not, the status is 503.
    Get "/readyz", Anyone,
    CheckReadiness {} => Readiness;

    /// Shows the centre without personal data. For `pariksha-coordinator doctor` and `upgrade`.
    Get "/api/v1/own/standing", Host,
    GetHostStatus {} => HostStatus;

    /// Gives a backup, encrypted under the cluster key. For `pariksha-coordinator backup`.
    Get "/api/v1/own/backup", Host,
    GetBackup {} => Download as [BINARY];
}

/// Whether a coordinator can serve requests.
#[derive(Debug, Clone)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Readiness {
    /// It knows its cluster and a leader.
    pub ready: bool,
    /// It has founded or joined a cluster.
    pub knows_cluster: bool,
    /// The id of the coordinator that leads.
    pub leader: Option<u64>,
}

impl Output for Readiness {
    fn into_reply(self) -> Result<Reply, serde_json::Error> {
        let Self {
            ready,
            knows_cluster,
            leader,
        } = self;
        let body = serde_json::json!({ "ready": ready, "knows_cluster": knows_cluster, "leader": leader });
        let body = serde_json::to_vec(&body)?;
        Ok(if ready {
            Reply::Json(body)
        } else {
            Reply::NotReady(body)
        })
    }
}

/// A coordinator and its centre, without personal data. The command that reads it may be of the next version.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct HostStatus {
    /// The coordinator that answers.
    pub id: u64,
    /// The coordinators' common time.
    pub now: Instant,
    /// The level of commands that the cluster uses.
    pub level: u16,
    /// Whether its cluster key opens what the cluster keeps under it.
    pub key_fits: bool,
    /// Its continuous backup, if a folder is named.
    #[serde(default)]
    pub backup: Option<crate::machines::backups::BackupStatus>,
    /// Without counts of candidates, and without incidents.
    pub centre: Status,
    /// Why this coordinator should not restart now.
    #[serde(rename = "hindrances")]
    #[cfg_attr(test, schemars(with = "Vec<serde_json::Value>"))]
    pub restart_blockers: Vec<RestartBlocker>,
}

//! Monitoring: the status, incidents, metrics and health checks.

use protocol::time::Instant;
use serde::{Deserialize, Serialize};
use upkeep::RestartBlocker;

use crate::{Document, Download, IncidentRow, Output, Reply, SeeIncidents, Status, operation::operations};

operations! {
    /// Shows coordinators, districts, nodes and alarms.
    Get "/api/v1/status", Status,
    GetStatus {} => Status;

    /// Lists incidents: faults in logs, then irregularities, and then the nodes' notes with the newest note first.
    Get "/api/v1/incidents", Monitor,
    ListIncidents {} => Vec<IncidentRow>;

    /// Marks incidents as seen. They stay in the list, but are no longer alarms. Returns the incidents that were not
    /// marked before. If the caller had a part in some, it marks only the others, and fails.
    Post "/api/v1/incidents/seen", Recover,
    AcknowledgeIncidents {} with SeeIncidents => Vec<IncidentRow>;

    /// Returns the metrics. The format is OpenMetrics.
    Get "/metrics", Metrics,
    GetMetrics {} => Document as [OPENMETRICS];

    /// Confirms that the program is running.
    Get "/healthz", Anyone,
    CheckHealth {} => Document as [TEXT];

    /// Reports whether the coordinator knows its cluster and a leader. If not, the status is 503.
    Get "/readyz", Anyone,
    CheckReadiness {} => Readiness;

    /// Shows the centre's status without personal data. `pariksha-coordinator doctor` and `upgrade` use it.
    Get "/api/v1/own/standing", Host,
    GetHostStatus {} => HostStatus;

    /// Downloads a backup, encrypted under the cluster key. `pariksha-coordinator backup` uses it.
    Get "/api/v1/own/backup", Host,
    GetBackup {} => Download as [BINARY];
}

/// Whether a coordinator can serve requests.
#[derive(Debug, Clone)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Readiness {
    /// Whether the coordinator knows its cluster and a leader.
    pub ready: bool,
    /// Whether the coordinator has founded or joined a cluster.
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

/// The status of a coordinator and its centre, without personal data. The command that reads it may be one version
/// newer than the coordinator.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct HostStatus {
    /// The id of the coordinator that answers.
    pub id: u64,
    /// The coordinators' common time.
    pub now: Instant,
    /// The feature level that the cluster uses, which determines the commands that it accepts.
    pub level: u16,
    /// Whether this coordinator's cluster key decrypts the data that the cluster stores under that key.
    pub key_fits: bool,
    /// The status of this coordinator's continuous backup. Null unless a folder is configured.
    #[serde(default)]
    pub backup: Option<crate::machines::backups::BackupStatus>,
    /// The centre's status, without counts of candidates and without incidents.
    pub centre: Status,
    /// Why this coordinator should not restart now.
    #[serde(rename = "hindrances")]
    #[cfg_attr(test, schemars(with = "Vec<serde_json::Value>"))]
    pub restart_blockers: Vec<RestartBlocker>,
    /// Why this version must not take over from the one before, in sentences.
    #[serde(default)]
    pub upgrade_blockers: Vec<String>,
}

//! The ops API: HTTPS with a bearer token, the same at every coordinator; changes are forwarded to the leader.
//! Documented in `docs/reference/ops-api.md`. Handlers parse, propose, read; the rules are the state's.

mod access;
mod alarms;
mod answer_key;
mod attendance;
mod bundle;
mod ca;
mod certificates;
mod copies;
mod exported;
mod extract;
mod health;
mod incidents;
mod keys;
mod logs;
mod long;
mod marks;
mod metrics;
mod own;
mod place;
mod problem;
mod progress;
mod publish;
mod receipts;
mod reconciliation;
mod registry;
mod release;
mod reopen;
mod results;
mod roster;
mod router;
mod sittings;
mod status;
mod unsealed;
mod upgrade;
mod web;

use std::{sync::Arc, time::Duration};

use daemon::{Clock, Metrics};
use protocol::time::Instant;
use serde::{Deserialize, Serialize};
use state::{Command, Outcome, State};

use crate::{
    clock::CentreClock,
    gateway::Gateway,
    keys::{cluster_key::ClusterKey, own_certificates::OwnCertificates},
    raft::{Centre, disk_nearly_full},
    scoring::staleness::Staleness,
};
pub(crate) use alarms::RECOMMENDED_COORDINATORS;
pub(crate) use metrics::Gauges;
pub(crate) use own::{OwnStatus, own_token};
use problem::Problem;
pub(crate) use router::router;

/// How long a coordinator that forwarded a change waits until it has applied it itself, so that the caller's next
/// request here sees it. One that is catching up waits for as long as entries come.
const APPLIED_WITHIN: Duration = Duration::from_secs(5);

/// The ops API's settings.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct OpsSettings {
    /// The TCP address to bind, `ip:port`.
    pub address: String,
    /// Where others reach it, when that is another address; empty for `https://<address>`.
    pub url: String,
    /// Connections served at once. Default 128.
    pub connections_max: usize,
    /// Uploads (each up to 64 MiB in memory) handled at once. Default 4.
    pub uploads_max: usize,
    /// How long a request's header may take, and how long its body may pause. Default 60 s.
    pub read_timeout_ms: u64,
}

impl Default for OpsSettings {
    fn default() -> Self {
        Self {
            address: "127.0.0.1:7500".to_owned(),
            url: String::new(),
            connections_max: 128,
            uploads_max: 4,
            read_timeout_ms: 60_000,
        }
    }
}

impl OpsSettings {
    /// The address that operators' tools are told.
    pub fn public_url(&self) -> String {
        if self.url.is_empty() {
            format!("https://{}", self.address)
        } else {
            self.url.clone()
        }
    }
}

/// What every handler has. Clones share everything.
#[derive(Clone)]
pub(crate) struct Api {
    pub(crate) centre: Centre,
    pub(crate) gateway: Gateway,
    pub(crate) cluster_key: ClusterKey,
    pub(crate) clock: CentreClock,
    pub(crate) certificates: OwnCertificates,
    pub(crate) metrics: Metrics,
    pub(crate) gauges: Gauges,
    pub(crate) staleness: Staleness,
    pub(crate) uploads: Arc<tokio::sync::Semaphore>,
    pub(crate) uploads_max: usize,
    /// See [`OpsSettings::read_timeout_ms`].
    pub(crate) body_silence: Duration,
    /// This coordinator's own address for operators.
    pub(crate) own_url: Arc<str>,
}

/// Who stands in the audit for what came through this API. There is one token, so there is one name.
const BY: &str = "ops";

impl Api {
    pub(crate) fn now(&self) -> Instant {
        Instant(self.clock.wall_ms())
    }

    /// Where the ops APIs of all coordinators are, as far as it is known; this one's first.
    fn urls(&self) -> Vec<String> {
        let mut urls = vec![self.own_url.to_string()];
        self.centre.read(|state| {
            let serving = state
                .coordinators()
                .filter(|(id, row)| !row.removed && *id != self.centre.id());
            urls.extend(serving.filter_map(|(id, _)| state.ops_url(id)));
        });
        urls
    }

    pub(crate) async fn propose(&self, command: Command) -> Result<Outcome, Problem> {
        Ok(self.centre.propose(BY, command).await?)
    }

    /// Refuses what would fill a disk of the centre: every coordinator keeps all of it.
    pub(crate) fn has_room(&self) -> Result<(), Problem> {
        match self.centre.short_of_room().first() {
            Some((id, space)) => Err(Problem::disk_full(format!(
                "nothing was taken: {}, then send it again",
                disk_nearly_full(*id, space)
            ))),
            None => Ok(()),
        }
    }

    /// Waits until this coordinator's own state shows something: a change that was forwarded is applied here a moment
    /// after its answer.
    pub(crate) async fn wait_until_applied<T>(
        &self,
        look: impl Fn(&State) -> Option<T>,
    ) -> Result<T, Problem> {
        let mut applied = self.centre.applied();
        let seen = async {
            loop {
                applied.borrow_and_update();
                if let Some(found) = self.centre.read(&look) {
                    return Some(found);
                }
                applied.changed().await.ok()?;
            }
        };
        let found = if let Ok(found) = tokio::time::timeout(APPLIED_WITHIN, seen).await {
            found
        } else {
            self.centre.catch_up(APPLIED_WITHIN).await;
            self.centre.read(&look)
        };
        found.ok_or_else(|| {
            Problem::unavailable("the change was made, but this coordinator lags behind; ask again")
        })
    }
}

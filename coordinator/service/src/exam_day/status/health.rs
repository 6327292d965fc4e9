//! Alarms derived from nodes' health reports: answers that are stored on only one disk, stalled connections, and sites
//! that were cut off before they received a sitting.

use std::collections::BTreeMap;

use cluster::sessions::{NodeCheckup, NodeHealth, latest_checkups, latest_health, visitors::Visitors};
use ops_api::{Alarm, AlarmKind, NodeStatus, Wan};
use protocol::{ids::NodeId, time::Instant};
use state::State;

use super::sites::{SiteSitting, SiteStatus};
use crate::Service;

/// How long a node may report unreplicated answers before an alarm is raised. Within this time a restarted peer
/// confirms copies again, and a peer that was switched off counts as disconnected.
const UNREPLICATED_AFTER_MS: i64 = 10_000;

/// How long before a sitting a venue's missing paper becomes an alarm. Earlier it appears only in the readiness report,
/// because a venue's nodes are often off until shortly before an exam.
const VENUE_NEEDS_PAPER_WITHIN_MS: i64 = 24 * 3_600_000;

/// The latest health report and checkup of each node, from whichever coordinator received it.
pub(super) struct HealthReports {
    health: BTreeMap<NodeId, NodeHealth>,
    checkups: BTreeMap<NodeId, NodeCheckup>,
}

impl HealthReports {
    pub(super) async fn of(service: &Service) -> Self {
        let centre = &service.centre;
        let (health, checkups) = tokio::join!(centre.health_at_others(), centre.checkups_at_others());
        Self {
            health: latest_health(health.into_iter().chain(service.gateway.health())),
            checkups: latest_checkups(checkups.into_iter().chain(service.gateway.checkups())),
        }
    }

    /// Sets `node.replicated`, `node.slow_line` and `node.missing_sittings` from the node's health report.
    pub(super) fn fill_in(&self, state: &State, site: &SiteStatus, node: &mut NodeStatus, now: Instant) {
        let health = self
            .health
            .get(&NodeId(node.id))
            .and_then(|report| report.health.as_ref());
        let present = health.filter(|_| node.wan == Wan::Connected);
        node.replicated = present.map(|health| health.is_replicated);
        node.slow_line = present.and_then(|health| health.slow_line);
        if health.is_none() && !node.version.is_empty() {
            // The node has reported, but its version does not list the sittings that it stores.
            return;
        }
        let holds = |sitting: &SiteSitting| {
            let paper = health.zip(state.paper(sitting.paper));
            paper.is_some_and(|(health, paper)| health.sittings.contains(&(sitting.id, paper.blob)))
        };
        let missing = site.coming(now).filter(|sitting| !holds(sitting));
        node.missing_sittings = missing.map(|sitting| sitting.id.0).collect();
    }

    /// Returns the site's health alarms. [`Self::fill_in`] must have been called for each of its nodes.
    pub(super) fn alarms(&self, site: &SiteStatus, now: Instant) -> impl Iterator<Item = Alarm> {
        self.unreplicated(site, now)
            .into_iter()
            .chain(undelivered_sitting(site, now))
            .chain(self.stalled_connections(site))
    }

    fn stalled_connections(&self, site: &SiteStatus) -> impl Iterator<Item = Alarm> {
        site.connected().filter_map(move |node| {
            let checkup = self.checkups.get(&NodeId(node.id))?.checkup.as_ref()?;
            let place = || site.place.clone().with_node(node.id, &node.name);
            checkup
                .has_stalled_connections()
                .then(|| Alarm::new(AlarmKind::ConnectionsStalled, place()))
        })
    }

    /// Returns an alarm if connected nodes are not copying their answers to a peer. If only one node is connected, the
    /// other's silence is the alarm instead.
    fn unreplicated(&self, site: &SiteStatus, now: Instant) -> Option<Alarm> {
        let (nodes, since): (Vec<String>, Vec<Instant>) = site
            .connected()
            .filter(|node| node.replicated == Some(false))
            .filter_map(|node| Some((node.name.clone(), self.health.get(&NodeId(node.id))?.since)))
            .filter(|(_, since)| now.since_ms(*since) >= UNREPLICATED_AFTER_MS)
            .unzip();
        let since = since.into_iter().min()?;
        (site.connected().count() > 1)
            .then(|| Alarm::new(AlarmKind::Unreplicated { nodes }, site.place.clone()).since(since))
    }
}

/// Returns an alarm if a site is cut off and all its nodes lack an upcoming sitting. A connected site fetches what it
/// lacks by itself.
fn undelivered_sitting(site: &SiteStatus, now: Instant) -> Option<Alarm> {
    if site.nodes.is_empty() || site.is_heard() {
        return None;
    }
    let all_lack = |sitting: &&SiteSitting| {
        site.nodes
            .iter()
            .all(|node| node.missing_sittings.contains(&sitting.id.0))
    };
    let missing: Vec<_> = site.coming(now).filter(all_lack).collect();
    let first = missing.iter().min_by_key(|sitting| sitting.opens)?;
    let more = missing.len() as u64 - 1;
    let place = site.place.clone().with_sitting(first.id.0, &first.title);
    (!site.is_venue() || first.opens.since_ms(now) < VENUE_NEEDS_PAPER_WITHIN_MS)
        .then(|| Alarm::new(AlarmKind::SittingNotDelivered { more }, place))
}

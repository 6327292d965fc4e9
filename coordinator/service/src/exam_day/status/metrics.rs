//! The gauges in `/metrics` that are computed at each scrape, so that nothing runs between scrapes. Other components
//! keep their own counters. Labels have low cardinality: coordinators, districts, districts' own nodes, causes and
//! resources. Venues have no series of their own.

use std::collections::{BTreeMap, BTreeSet};

use daemon::{
    Metrics,
    metrics::{Family, Gauge},
};
use ops_api::{AlarmKind, Wan};
use protocol::wire::join::Newcomer;

use super::overview;
use crate::{
    Service,
    exam_day::status,
    machines::tls::{self, web},
};

use super::backup_metrics::BackupGauges;

type Coordinator = [(&'static str, u64); 1];
type Node = [(&'static str, String); 1];
type Resource = [(&'static str, String); 1];
type District = [(&'static str, String); 1];
type DistrictAndCause = [(&'static str, String); 2];

#[derive(Debug, Clone)]
pub(crate) struct Gauges {
    raft: RaftGauges,
    backups: BackupGauges,
    districts: DistrictGauges,
    venues: VenueGauges,
    alarms: Gauge,
    coordinators_silent: Gauge,
    disk_free_bytes: Family<Coordinator, Gauge>,
    capacity_used: Family<Resource, Gauge>,
    capacity_limit: Family<Resource, Gauge>,
    uploads: Gauge,
    clock_ahead_ms: Gauge,
    clocks_doubted: Gauge,
    certificate_days: Gauge,
    least_certificate_days: Gauge,
    ca_days: Gauge,
    web_certificate_days: Family<Node, Gauge>,
}

#[derive(Debug, Clone)]
struct RaftGauges {
    is_leader: Gauge,
    has_leader: Gauge,
    term: Gauge,
    last: Gauge,
    applied: Gauge,
    snapshot: Gauge,
    purged: Gauge,
    proposals: Gauge,
    lag: Family<Coordinator, Gauge>,
    lag_seconds: Family<Coordinator, Gauge>,
}

#[derive(Debug, Clone)]
struct DistrictGauges {
    acknowledged: Family<District, Gauge>,
    delivered: Family<District, Gauge>,
    lag_ms: Family<District, Gauge>,
    nodes: Family<District, Gauge>,
    nodes_cut: Family<District, Gauge>,
    nodes_not_ready: Family<District, Gauge>,
}

/// Counts of venues by district. There are no series if no venue has its own nodes, and none for a cause that affects
/// no venue.
#[derive(Debug, Clone)]
struct VenueGauges {
    venues: Family<District, Gauge>,
    ready: Family<District, Gauge>,
    lacking: Family<DistrictAndCause, Gauge>,
    troubled: Family<DistrictAndCause, Gauge>,
}

impl Gauges {
    pub(crate) fn register(metrics: &Metrics) -> Self {
        Self {
            raft: RaftGauges::register(metrics),
            backups: BackupGauges::register(metrics),
            districts: DistrictGauges::register(metrics),
            venues: VenueGauges::register(metrics),
            alarms: metrics.gauge(
                "alarms",
                "Alarms that a person should look at, as the status lists them",
            ),
            coordinators_silent: metrics
                .gauge("coordinators_silent", "Coordinators that do not answer this one"),
            disk_free_bytes: metrics.gauges(
                "disk_free_bytes",
                "Free bytes on the disk of a coordinator, as it said last",
            ),
            capacity_used: metrics.gauges(
                "capacity_used",
                "How much the cluster holds of a resource that only grows",
            ),
            capacity_limit: metrics.gauges(
                "capacity_limit",
                "How much of a resource the cluster takes in its whole life",
            ),
            uploads: metrics.gauge("uploads", "Uploads that are being handled"),
            clock_ahead_ms: metrics.gauge(
                "clock_ahead_milliseconds",
                "By how much this machine's clock is ahead of the coordinators' time",
            ),
            clocks_doubted: metrics.gauge(
                "clocks_doubted",
                "Coordinators whose machines' clocks contradict the coordinators' time",
            ),
            least_certificate_days: metrics.gauge(
                "least_certificate_days",
                "Days until the first certificate of any node or coordinator ends",
            ),
            web_certificate_days: metrics.gauges(
                "web_certificate_days",
                "Days until a node's certificate for browsers ends",
            ),
            ca_days: metrics.gauge("ca_days", "Days until the cluster's CA ends"),
            certificate_days: metrics.gauge(
                "certificate_days",
                "Days until this coordinator's certificate ends; it is renewed at a third of its time",
            ),
        }
    }

    /// Updates all gauges. It waits for the other coordinators' replies: 0.8 s if one is silent, and 4 s over a
    /// congested link.
    pub(super) async fn set(&self, service: &Service) {
        self.raft.set(service);
        self.backups.set(service);
        let status = status::without_candidates(service).await;
        self.districts.set(&status.districts);
        self.venues.set(service, &status.districts).await;
        self.alarms.set(count(status.alarm_details.len()));
        self.coordinators_silent
            .set(count(status.coordinators.iter().filter(|row| !row.up).count()));
        // Clear first, so that a coordinator that has gone silent does not keep its old value.
        self.disk_free_bytes.clear();
        for (coordinator, space) in service.centre.spaces() {
            let free = self
                .disk_free_bytes
                .get_or_create(&[("coordinator", coordinator.0)]);
            free.set(whole(space.free_bytes));
        }
        for fill in service.centre.read(|state| state.fills().collect::<Vec<_>>()) {
            let resource = [("resource", fill.what.to_owned())];
            self.capacity_used.get_or_create(&resource).set(whole(fill.count));
            self.capacity_limit.get_or_create(&resource).set(whole(fill.max));
        }
        self.uploads.set(count(
            service
                .uploads_max
                .saturating_sub(service.uploads.available_permits()),
        ));
        self.clock_ahead_ms.set(service.clock.machine_ahead_ms());
        self.clocks_doubted.set(count(service.clock.doubts().len()));
        let machines = tls::machines(service);
        let own = tls::days_of(
            &machines,
            Newcomer::Coordinator(service.centre.id()),
            service.now(),
        );
        self.certificate_days.set(own.unwrap_or_default());
        let days = machines
            .iter()
            .filter_map(|one| Some(one.used?.days_left(service.now())));
        self.least_certificate_days.set(days.min().unwrap_or_default());
        self.ca_days.set(tls::ca_days(service));
        self.web_certificate_days.clear();
        let own: BTreeSet<u32> = status
            .districts
            .iter()
            .flat_map(|row| &row.nodes)
            .map(|node| node.id)
            .collect();
        for (id, row) in web::rows(service) {
            if let Some(days) = row.days_left.filter(|_| own.contains(&id.0)) {
                self.web_certificate_days
                    .get_or_create(&[("node", row.node)])
                    .set(days);
            }
        }
    }
}

impl RaftGauges {
    fn register(metrics: &Metrics) -> Self {
        Self {
            is_leader: metrics.gauge("raft_is_leader", "1 while this coordinator leads"),
            has_leader: metrics.gauge(
                "raft_has_leader",
                "1 while a leader is known here; 0 means that changes wait",
            ),
            term: metrics.gauge("raft_term", "The term; it grows with each election"),
            last: metrics.gauge("raft_last_entry", "The last entry of this coordinator's log"),
            applied: metrics.gauge("raft_applied_entry", "The last entry that is applied here"),
            snapshot: metrics.gauge(
                "raft_snapshot_entry",
                "The last entry that the snapshot here covers",
            ),
            purged: metrics.gauge("raft_purged_entry", "The last entry that was purged here"),
            proposals: metrics.gauge("raft_proposals", "Proposals that wait here for a majority"),
            lag: metrics.gauges(
                "raft_replication_lag_entries",
                "Entries that a coordinator lacks of the leader's log; only the leader knows it",
            ),
            lag_seconds: metrics.gauges(
                "raft_lag_seconds",
                "How long a coordinator has lacked an entry that another has applied",
            ),
        }
    }

    fn set(&self, service: &Service) {
        let progress = service.centre.progress();
        self.is_leader.set(i64::from(service.centre.is_leader()));
        self.has_leader.set(i64::from(service.centre.leader().is_some()));
        self.term.set(whole(progress.term));
        self.last.set(whole(progress.last));
        self.applied.set(whole(progress.applied));
        self.snapshot.set(whole(progress.snapshot));
        self.purged.set(whole(progress.purged));
        self.proposals.set(whole(progress.proposals));
        self.lag_seconds.clear();
        for (id, lag) in service.centre.lags() {
            let gauge = self.lag_seconds.get_or_create(&[("coordinator", id.0)]);
            gauge.set(whole(lag.as_secs()));
        }
        // Clear first, because the lags that this coordinator recorded while it was the leader may be stale.
        self.lag.clear();
        if service.centre.is_leader() {
            for member in service.centre.members() {
                let lacks = progress.last.saturating_sub(member.matched.unwrap_or(0));
                self.lag
                    .get_or_create(&[("coordinator", member.id.0)])
                    .set(whole(lacks));
            }
        }
    }
}

impl DistrictGauges {
    fn register(metrics: &Metrics) -> Self {
        Self {
            acknowledged: metrics.gauges(
                "district_answers_acknowledged",
                "Answers that a district's nodes acknowledged, as far as they were heard",
            ),
            delivered: metrics.gauges(
                "district_answers_delivered",
                "Answers of a district's logs that the centre holds",
            ),
            lag_ms: metrics.gauges(
                "district_lag_milliseconds",
                "Age of the oldest record that the centre does not hold; grows while a node is not heard",
            ),
            nodes: metrics.gauges("district_nodes", "Nodes of a district that have joined"),
            nodes_not_ready: metrics.gauges(
                "district_nodes_not_ready",
                "Nodes of a district that say they cannot serve candidates",
            ),
            nodes_cut: metrics.gauges(
                "district_nodes_cut",
                "Nodes of a district that no coordinator has heard of lately",
            ),
        }
    }

    fn set(&self, districts: &[ops_api::DistrictStatus]) {
        // Clear first, or a renamed district's old series would stay and keep its alerts firing.
        let families = [
            &self.acknowledged,
            &self.delivered,
            &self.lag_ms,
            &self.nodes,
            &self.nodes_not_ready,
            &self.nodes_cut,
        ];
        for family in families {
            family.clear();
        }
        for district in districts {
            let label = [("district", district.name.clone())];
            let cut = district.nodes.iter().filter(|node| node.wan != Wan::Connected);
            self.acknowledged
                .get_or_create(&label)
                .set(whole(district.acknowledged));
            self.delivered
                .get_or_create(&label)
                .set(whole(district.delivered));
            self.lag_ms
                .get_or_create(&label)
                .set((district.lag_seconds * 1000.0) as i64);
            self.nodes.get_or_create(&label).set(count(district.nodes.len()));
            let not_ready = district.nodes.iter().filter(|node| !node.not_ready.is_empty());
            self.nodes_not_ready
                .get_or_create(&label)
                .set(count(not_ready.count()));
            self.nodes_cut.get_or_create(&label).set(count(cut.count()));
        }
    }
}

impl VenueGauges {
    fn register(metrics: &Metrics) -> Self {
        Self {
            venues: metrics.gauges(
                "district_venues",
                "Venues of a district that the coming sittings need",
            ),
            ready: metrics.gauges("district_venues_ready", "Those of them that lack nothing"),
            lacking: metrics.gauges(
                "district_venues_lacking",
                "Venues that lack something for the coming sittings",
            ),
            troubled: metrics.gauges(
                "district_venues_troubled",
                "Venues with their own nodes that an alarm names",
            ),
        }
    }

    async fn set(&self, service: &Service, districts: &[ops_api::DistrictStatus]) {
        let shared = if districts.iter().any(|district| !district.venues.is_empty()) {
            overview::shared(service).await.ok()
        } else {
            None
        };
        self.venues.clear();
        self.ready.clear();
        self.lacking.clear();
        self.troubled.clear();
        let Some((overview, readiness)) = shared.as_deref() else {
            return;
        };
        let labels =
            |district: &str, cause: &str| [("district", district.to_owned()), ("cause", cause.to_owned())];
        for district in &readiness.districts {
            let label = [("district", district.name.clone())];
            self.venues.get_or_create(&label).set(whole(district.venues));
            self.ready.get_or_create(&label).set(whole(district.ready));
        }
        for (gap, districts) in readiness.by_gap() {
            for one in districts {
                self.lacking
                    .get_or_create(&labels(&one.district.name, gap.name()))
                    .set(whole(one.venues()));
            }
        }
        // Join the alarms, because a district has a separate one for each sitting.
        let mut troubled = BTreeMap::<_, BTreeSet<&str>>::new();
        for alarm in overview.problems.iter().map(|problem| &problem.alarm) {
            if let AlarmKind::Venues { cause, venues } = &alarm.kind {
                troubled
                    .entry(labels(&alarm.place.to_string(), cause.name()))
                    .or_default()
                    .extend(venues.iter().map(|one| one.name.as_str()));
            }
        }
        for (labels, venues) in troubled {
            self.troubled.get_or_create(&labels).set(count(venues.len()));
        }
    }
}

fn whole(number: u64) -> i64 {
    i64::try_from(number).unwrap_or(i64::MAX)
}

fn count(number: usize) -> i64 {
    i64::try_from(number).unwrap_or(i64::MAX)
}

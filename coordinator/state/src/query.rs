//! Read-only queries on the state, without side effects. The feed, the reconciliation and other larger topics have
//! their own submodules.

mod access;
mod attempt_summary;
mod attempts;
mod census;
mod entrants;
mod exams;
pub(crate) mod feed;
pub(crate) mod fill;
mod logs;
mod marks;
mod papers;
mod people;
pub(crate) mod reconcile;
pub(crate) mod recount;
mod sitting_index;
mod sittings;

use std::collections::BTreeMap;

use bytes::Bytes;
use protocol::{
    gate::{self, SittingGate, VersionRange},
    hash::Hash,
    ids::{CandidateId, CoordinatorId, DistrictId, NodeId, SittingId},
    site::Site,
    sitting::Sitting,
    wire::{join::Newcomer, renewal::CertificatesInUse},
};

pub use self::{attempts::SittingAttempts, census::HallRoll, entrants::Entrant, logs::LogCounts};
use crate::{
    model::{alarm::Alarm, command::EvidenceKeys},
    state::State,
    tables::{
        cohorts::Cohort,
        registry::{Cluster, CoordinatorRow, DistrictRow, JoinRow, NodeRow, WebRow},
    },
};

impl State {
    /// Returns the cluster's name and secrets, or `None` before it is initialised.
    pub fn cluster(&self) -> Option<&Cluster> {
        self.registry.cluster.get(&())
    }

    /// Returns the CA certificates, in PEM, that members trusted before the last change of the CA.
    pub fn authorities_before(&self) -> Option<&str> {
        Some(&self.registry.authorities.get(&())?.before)
    }

    /// Returns the certificates that a machine last reported using.
    pub fn certificates(&self, machine: Newcomer) -> Option<CertificatesInUse> {
        self.registry.certificates.get(&machine).copied()
    }

    /// Returns the URL of a coordinator's ops API: the one that it last reported, or else the one with which it joined.
    pub fn ops_url(&self, id: CoordinatorId) -> Option<String> {
        let joined = || Some(&self.join(Newcomer::Coordinator(id))?.public_url);
        self.registry
            .ops_urls
            .get(&id)
            .or_else(joined)
            .filter(|url| !url.is_empty())
            .cloned()
    }

    /// Returns a node's signing request for a browser certificate, and the chain that was issued for it.
    pub fn web(&self, node: NodeId) -> Option<&WebRow> {
        self.registry.web.get(&node)
    }

    pub fn district(&self, id: DistrictId) -> Option<&DistrictRow> {
        self.registry.districts.get(&id)
    }

    /// All districts, in the order of their ids.
    pub fn districts(&self) -> impl Iterator<Item = (DistrictId, &DistrictRow)> {
        self.registry.districts.iter().map(|(id, row)| (*id, row))
    }

    /// Returns a district's former names, oldest first.
    pub fn former_district_names(&self, id: DistrictId) -> &[String] {
        self.registry.former_names(id)
    }

    /// Returns a node whether it is planned, joined or removed, so that the owner of any log can be found. A node that
    /// was removed before it joined is forgotten.
    pub fn node(&self, id: NodeId) -> Option<&NodeRow> {
        self.registry.nodes.get(&id)
    }

    /// Returns a node only if it has joined and has not been removed.
    pub fn member_node(&self, id: NodeId) -> Option<&NodeRow> {
        self.node(id)
            .filter(|row| row.contact.is_some() && !self.has_left(id))
    }

    pub fn has_left(&self, id: NodeId) -> bool {
        self.registry.left.contains(&id)
    }

    /// Returns all planned and joined nodes, except removed ones.
    pub fn nodes(&self) -> impl Iterator<Item = (NodeId, &NodeRow)> {
        let nodes = self.registry.nodes.iter();
        nodes
            .filter(|(id, _)| !self.has_left(**id))
            .map(|(id, row)| (*id, row))
    }

    /// Returns all coordinators that the cluster has ever had, including removed ones.
    pub fn coordinators(&self) -> impl Iterator<Item = (CoordinatorId, &CoordinatorRow)> {
        self.registry.coordinators.iter().map(|(id, row)| (*id, row))
    }

    pub fn join(&self, newcomer: Newcomer) -> Option<&JoinRow> {
        self.registry.joins.get(&newcomer)
    }

    /// Returns the host names of a machine's HTTPS certificate, or `None` if it has not reported them.
    pub fn hosts(&self, machine: Newcomer) -> Option<&[String]> {
        self.registry.hosts.get(&machine).map(|row| row.names.as_slice())
    }

    /// Returns the number of people in each district, counting the roster and all exams.
    pub fn people_by_district(&self) -> BTreeMap<DistrictId, u64> {
        self.registry.cohorts.people()
    }

    /// Returns the cohorts: the registered candidates, grouped by district and by batch or exam sitting.
    pub fn cohorts(&self) -> impl Iterator<Item = Cohort<'_>> {
        self.registry.cohorts.iter()
    }

    /// Returns the groups of candidates (cohorts) that a sitting admits in the district of `terms`.
    pub fn cohorts_admitted<'a>(&'a self, terms: &'a crate::Terms<'_>) -> impl Iterator<Item = Cohort<'a>> {
        self.registry
            .cohorts
            .of(terms.district, terms.exam)
            .filter(|one| terms.admits(one.group))
    }

    /// Returns the candidates that a sitting currently admits, in ascending order.
    pub fn rostered(&self, sitting: &Sitting) -> Vec<CandidateId> {
        self.registry
            .rostered(sitting)
            .into_iter()
            .map(CandidateId)
            .collect()
    }

    /// Returns the versions of the node program that may serve a sitting, or `None` if no range was set.
    pub fn versions_of(&self, sitting: SittingId) -> Option<&VersionRange> {
        self.registry.gates.versions.get(&sitting)
    }

    /// Returns a sitting's gate as it now appears in a site's feed: the data and program version that nodes need to
    /// serve it.
    pub fn gate(&self, sitting: SittingId, site: Site) -> Option<&SittingGate> {
        Some(&self.registry.gate(sitting, site)?.gate)
    }

    /// Computes a sitting's gate at a site: the data and program version that nodes need to serve it. Returns `None` if
    /// the site's feed already has that gate, or if the sitting does not exist.
    pub fn due_gate(&self, sitting: SittingId, site: impl Into<Site>) -> Option<SittingGate> {
        let (registry, site) = (&self.registry, site.into());
        let planned = &registry.sittings.get(&sitting)?.sitting;
        let paper = registry.papers.get(&planned.paper)?;
        let terms = registry.terms(planned, site);
        let theirs = self.admitted_at(site, &terms).into_iter().map(CandidateId);
        let extra_times = theirs.filter_map(|id| match terms.exam {
            Some(exam) => Some((id, self.extra_permille_in(exam, id))),
            None => Some((id, self.entrant(None, id)?.extra_permille)),
        });
        let gate = SittingGate {
            sitting,
            blob: paper.blob,
            outline: gate::outline_hash(&paper.outline),
            accommodations: gate::extra_times_hash(extra_times),
            versions: registry.gates.versions.get(&sitting).cloned().unwrap_or_default(),
        };
        let held = registry.gate(sitting, site);
        held.is_none_or(|row| row.gate != gate).then_some(gate)
    }

    pub fn sitting(&self, id: SittingId) -> Option<&Sitting> {
        self.registry.sittings.get(&id).map(|row| &row.sitting)
    }

    /// Whether this sitting number is taken, by an existing sitting or by one that was lost in a restore from backup.
    pub fn has_number(&self, id: SittingId) -> bool {
        self.registry.has_number(id)
    }

    /// All sittings, past ones too, in the order of their ids.
    pub fn sittings(&self) -> impl DoubleEndedIterator<Item = &Sitting> {
        self.registry.sittings.values().map(|row| &row.sitting)
    }

    /// Returns a blob's bytes, or `None` unless it is completely uploaded.
    pub fn blob(&self, hash: &Hash) -> Option<Bytes> {
        self.blobs.bytes(hash)
    }

    /// The cluster's keys for signing nodes' public keys and for decrypting exported logs; `None` before the first
    /// coordinator has made them.
    pub fn evidence_keys(&self) -> Option<&EvidenceKeys> {
        self.evidence.keys.get(&())
    }

    /// All alarms, oldest first.
    pub fn alarms(&self) -> impl Iterator<Item = &Alarm> {
        self.alarms.values()
    }
}

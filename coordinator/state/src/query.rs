//! What others read of the state: plain lookups, no side effects. The feed, the reconciliation and the invariants have
//! their own files.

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
mod scores;
mod sitting_index;
mod sittings;

use std::{collections::BTreeMap, ops::Bound};

use bytes::Bytes;
use protocol::{
    gate::{self, SittingGate, VersionRange},
    hash::Hash,
    ids::{CandidateId, CoordinatorId, DistrictId, NodeId, SittingId},
    roster::Candidate,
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
    /// The cluster; `None` before it is initialised.
    pub fn cluster(&self) -> Option<&Cluster> {
        self.registry.cluster.get(&())
    }

    /// Whom members trusted before the last change of the CA, PEM.
    pub fn authorities_before(&self) -> Option<&str> {
        Some(&self.registry.authorities.get(&())?.before)
    }

    /// What a machine said last of its certificates.
    pub fn certificates(&self, machine: Newcomer) -> Option<CertificatesInUse> {
        self.registry.certificates.get(&machine).copied()
    }

    /// Where a coordinator's ops API is: as it said last, or else when it joined.
    pub fn ops_url(&self, id: CoordinatorId) -> Option<String> {
        let joined = || Some(&self.join(Newcomer::Coordinator(id))?.public_url);
        self.registry
            .ops_urls
            .get(&id)
            .or_else(joined)
            .filter(|url| !url.is_empty())
            .cloned()
    }

    /// What a node asked for browsers, and what it got.
    pub fn web(&self, node: NodeId) -> Option<&WebRow> {
        self.registry.web.get(&node)
    }

    /// The district with this id, if it is registered.
    pub fn district(&self, id: DistrictId) -> Option<&DistrictRow> {
        self.registry.districts.get(&id)
    }

    /// All districts, in the order of their ids.
    pub fn districts(&self) -> impl Iterator<Item = (DistrictId, &DistrictRow)> {
        self.registry.districts.iter().map(|(id, row)| (*id, row))
    }

    /// What a district was called before, the oldest name first.
    pub fn former_district_names(&self, id: DistrictId) -> &[String] {
        self.registry.former_names(id)
    }

    /// A node, planned, joined, or one that left: whose a log is.
    pub fn node(&self, id: NodeId) -> Option<&NodeRow> {
        self.registry.nodes.get(&id)
    }

    /// A node that is a member: it has joined and not left.
    pub fn member(&self, id: NodeId) -> Option<&NodeRow> {
        self.node(id)
            .filter(|row| row.contact.is_some() && !self.has_left(id))
    }

    /// Whether a node was removed.
    pub fn has_left(&self, id: NodeId) -> bool {
        self.registry.left.contains(&id)
    }

    /// All nodes, planned or joined, without those that left.
    pub fn nodes(&self) -> impl Iterator<Item = (NodeId, &NodeRow)> {
        let nodes = self.registry.nodes.iter();
        nodes
            .filter(|(id, _)| !self.has_left(**id))
            .map(|(id, row)| (*id, row))
    }

    /// All coordinators that ever were set, those that left included.
    pub fn coordinators(&self) -> impl Iterator<Item = (CoordinatorId, &CoordinatorRow)> {
        self.registry.coordinators.iter().map(|(id, row)| (*id, row))
    }

    /// A newcomer's token.
    pub fn join(&self, newcomer: Newcomer) -> Option<&JoinRow> {
        self.registry.joins.get(&newcomer)
    }

    /// The host names that a machine's HTTPS certificate is for, where it has said them.
    pub fn hosts(&self, machine: Newcomer) -> Option<&[String]> {
        self.registry.hosts.get(&machine).map(|row| row.names.as_slice())
    }

    /// The candidate as the roster has them now; a past sitting may know them otherwise.
    pub fn candidate(&self, id: CandidateId) -> Option<&Candidate> {
        self.registry.candidates.get(&id).map(|row| &row.candidate)
    }

    /// How many candidates are registered, those of past years included.
    pub fn candidate_count(&self) -> usize {
        self.registry.candidates.len()
    }

    /// How many people each district has, in the roster and in exams.
    pub fn people_by_district(&self) -> BTreeMap<DistrictId, u64> {
        self.registry.cohorts.people()
    }

    /// The registered candidates by district and group.
    pub fn cohorts(&self) -> impl Iterator<Item = Cohort<'_>> {
        self.registry.cohorts.iter()
    }

    /// The cohorts that a sitting is for in one district.
    pub fn cohorts_admitted<'a>(&'a self, terms: &'a crate::Terms<'_>) -> impl Iterator<Item = Cohort<'a>> {
        self.registry
            .cohorts
            .of(terms.district, terms.exam)
            .filter(|one| terms.admits(one.group))
    }

    /// The candidates whose number is greater, by number: to go through them in pages.
    pub fn candidates_after(&self, id: CandidateId) -> impl Iterator<Item = &Candidate> {
        let after = (Bound::Excluded(id), Bound::Unbounded);
        self.registry
            .candidates
            .range(after)
            .map(|(_, row)| &row.candidate)
    }

    /// The candidates that a sitting is for now, by number.
    pub fn rostered(&self, sitting: &Sitting) -> Vec<CandidateId> {
        self.registry
            .rostered(sitting)
            .into_iter()
            .map(CandidateId)
            .collect()
    }

    /// Which programs may serve a sitting; `None` where it was never said.
    pub fn versions_of(&self, sitting: SittingId) -> Option<&VersionRange> {
        self.registry.gates.versions.get(&sitting)
    }

    /// The gate of a sitting that a site's nodes were sent.
    pub fn gate(&self, sitting: SittingId, site: Site) -> Option<&SittingGate> {
        Some(&self.registry.gate(sitting, site)?.gate)
    }

    /// The gate of a sitting at a site as it should be now; `None` when the nodes have that one.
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

    /// The sitting with this id, whether planned, open or over.
    pub fn sitting(&self, id: SittingId) -> Option<&Sitting> {
        self.registry.sittings.get(&id).map(|row| &row.sitting)
    }

    /// Whether a sitting has this number, or a lost one had it.
    pub fn has_number(&self, id: SittingId) -> bool {
        self.registry.has_number(id)
    }

    /// All sittings, past ones too, in the order of their ids.
    pub fn sittings(&self) -> impl Iterator<Item = &Sitting> {
        self.registry.sittings.values().map(|row| &row.sitting)
    }

    /// The bytes of a blob that is held whole.
    pub fn blob(&self, hash: &Hash) -> Option<Bytes> {
        self.blobs.bytes(hash)
    }

    /// The cluster's keys for endorsements and exported logs; `None` before the first coordinator has made them.
    pub fn evidence_keys(&self) -> Option<&EvidenceKeys> {
        self.evidence.keys.get(&())
    }

    /// All alarms, oldest first.
    pub fn alarms(&self) -> impl Iterator<Item = &Alarm> {
        self.alarms.values()
    }
}

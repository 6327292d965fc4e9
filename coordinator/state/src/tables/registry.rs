//! The registry: the centre's districts, machines, papers, sittings and releases. Every change that nodes
//! must learn about gets a new feed revision.

mod access;
mod active;
mod amendments;
mod certificates;
mod change_rules;
mod cluster;
mod consent;
mod districts;
mod electives;
mod gates;
mod hosts;
mod joins;
mod left;
mod lost;
mod paper_index;
mod papers;
mod reopenings;
mod replacements;
mod rows;
mod shifted_releases;
mod sites;
mod sittings;
mod terms;
mod venue_amendments;
mod web;

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    choices::ElectiveItems,
    exam::ExamId,
    feed::{FormerTokenKey, Release},
    hash::Hash,
    ids::{CoordinatorId, DistrictId, KeyVersion, NodeId, PaperRef, Revision, SittingId},
    sitting::Sitting,
    wire::{join::Newcomer, renewal::CertificatesInUse},
};

pub(crate) use self::{
    access::Access,
    consent::Consent,
    gates::{Clashes, Gates, named},
    hosts::{HostsRow, PrivateAddresses, public_url},
    joins::JoinDetails,
    left::{LeftRow, Moved},
    papers::NewPaper,
    rows::{Counters, ReleaseRow, SittingRow},
};
pub use self::{
    access::{Account, Invitation, Token},
    amendments::{ChangePlan, SittingRevision},
    consent::{APPROVAL_LIFE_MS, ApprovalRow, AuthorisedRow, OfficerRow, ScheduleRow, WithdrawalRow},
    rows::{AnswerKeyRow, Cluster, CoordinatorRow, DistrictRow, JoinRow, NodeContact, NodeRow, PaperRow},
    terms::Terms,
    web::WebRow,
};
use self::{amendments::Amendments, certificates::AuthoritiesRow, reopenings::ReopeningsRow, sites::Sites};
use crate::{
    model::{bounds::Capacity, effects::Changes, rejection::Rejection},
    storage::{
        paged_table::{PagedTable, Paging},
        row::Number,
        table::{Table, Tag},
    },
    tables::cohorts::Cohorts,
};

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Registry {
    pub(crate) counters: Table<(), Counters>,
    pub(crate) cluster: Table<(), Cluster>,
    /// The cluster's feature level ([`crate::engine::level`]). No row means level 0.
    pub(crate) level: Table<(), u16>,
    /// The former cluster-wide keys for candidates' tokens, keyed by the feed revision at which each was replaced. A
    /// site's own former keys are in `sites`.
    pub(crate) former_keys: Table<Number, FormerTokenKey>,
    pub(crate) districts: Table<DistrictId, DistrictRow>,
    /// Each district's former names, oldest first.
    pub(crate) former_district_names: Table<DistrictId, Vec<String>>,
    /// All nodes. Removed ones are kept, because their logs remain.
    pub(crate) nodes: Table<NodeId, NodeRow>,
    pub(crate) left: Table<NodeId, LeftRow>,
    pub(crate) coordinators: Table<CoordinatorId, CoordinatorRow>,
    pub(crate) joins: Table<Newcomer, JoinRow>,
    /// The host names in each machine's certificate, as far as it has reported them.
    pub(crate) hosts: Table<Newcomer, HostsRow>,
    /// The elective items of each paper, keyed by the hash of the sealed paper.
    pub(crate) electives: Table<Hash, ElectiveItems>,
    pub(crate) papers: PagedTable<PaperRef, PaperRow>,
    pub(crate) paper_index: paper_index::PaperIndex,
    pub(crate) answer_keys: PagedTable<(PaperRef, KeyVersion), AnswerKeyRow>,
    pub(crate) sittings: Table<SittingId, SittingRow>,
    /// The sittings that nodes have but the centre lost when it was restored from a backup.
    pub(crate) lost: Table<SittingId, Sitting>,
    pub(crate) releases: Table<PaperRef, ReleaseRow>,
    /// The certificates that each machine last reported using.
    pub(crate) certificates: Table<Newcomer, CertificatesInUse>,
    /// The last change of the CA, if there was one.
    pub(crate) authorities: Table<(), AuthoritiesRow>,
    pub(crate) reopenings: Table<DistrictId, ReopeningsRow>,
    /// The URL that each coordinator last reported for its ops API.
    pub(crate) ops_urls: Table<CoordinatorId, String>,
    /// Each node's certificate for browsers, and its signing request.
    pub(crate) web: Table<NodeId, WebRow>,
    /// The officers, their pending approvals and their decisions about papers.
    pub(crate) consent: Consent,
    pub(crate) access: Access,
    /// The board's changes to sittings.
    pub(crate) amendments: Amendments,
    /// What nodes must have in order to serve each sitting, and the check values with which they verify papers' keys.
    pub(crate) gates: Gates,
    /// The site of each node, and the keys of each site.
    pub(crate) sites: Sites,
    /// The candidates by district and group, derived from the roster and the exams' registrations.
    pub(crate) cohorts: Cohorts,
    /// The sittings of each exam without reserves and resits, derived from `sittings`.
    pub(crate) shifts: BTreeMap<ExamId, BTreeSet<SittingId>>,
    /// An index of sittings by their exam (`None` for a sitting outside any exam), derived from `sittings`.
    pub(crate) sittings_by_exam: BTreeSet<(Option<ExamId>, SittingId)>,
    pub(crate) active: active::Active,
    /// An index of sittings by their paper regardless of version, derived from `sittings`.
    pub(crate) sittings_by_paper: BTreeSet<(protocol::ids::PaperId, SittingId)>,
}

impl Registry {
    pub(crate) fn new() -> Self {
        Self {
            counters: Table::new(Tag::Counters),
            cluster: Table::new(Tag::Cluster),
            level: Table::new(Tag::Level),
            former_keys: Table::new(Tag::FormerKeys),
            districts: Table::new(Tag::Districts),
            former_district_names: Table::new(Tag::FormerDistrictNames),
            nodes: Table::new(Tag::Nodes),
            left: Table::new(Tag::Left),
            coordinators: Table::new(Tag::Coordinators),
            joins: Table::new(Tag::Joins),
            hosts: Table::new(Tag::Hosts),
            electives: Table::new(Tag::Electives),
            papers: PagedTable::with_paging(Tag::Papers, Paging::PAPERS),
            paper_index: paper_index::PaperIndex::default(),
            answer_keys: PagedTable::with_paging(Tag::AnswerKeys, Paging::PAPERS),
            sittings: Table::new(Tag::Sittings),
            lost: Table::new(Tag::Lost),
            releases: Table::new(Tag::Releases),
            certificates: Table::new(Tag::Certificates),
            authorities: Table::new(Tag::Authorities),
            reopenings: Table::new(Tag::Reopenings),
            ops_urls: Table::new(Tag::OpsUrls),
            web: Table::new(Tag::Web),
            consent: Consent::new(),
            access: Access::new(),
            amendments: Amendments::new(),
            gates: Gates::new(),
            sites: Sites::new(),
            cohorts: Cohorts::default(),
            shifts: BTreeMap::new(),
            sittings_by_exam: BTreeSet::new(),
            active: active::Active::default(),
            sittings_by_paper: BTreeSet::new(),
        }
    }

    pub(crate) fn capacity(&self) -> Capacity {
        Capacity::at_level(self.level.get(&()).copied().unwrap_or_default())
    }

    pub(crate) fn counters(&self) -> Counters {
        self.counters.get(&()).copied().unwrap_or_default()
    }

    pub(crate) fn count<T>(&mut self, changes: &mut Changes, change: impl FnOnce(&mut Counters) -> T) -> T {
        let mut counters = self.counters();
        let out = change(&mut counters);
        self.counters.put(changes, (), counters);
        out
    }

    /// Advances the feed revision, and returns the new value.
    pub(crate) fn bump(&mut self, changes: &mut Changes) -> Revision {
        self.count(changes, |counters| {
            counters.revision.0 += 1;
            counters.revision
        })
    }

    /// Gives the directory (the list of machines and their addresses) a new revision, so that every site receives it
    /// again.
    pub(crate) fn bump_directory(&mut self, changes: &mut Changes) {
        let revision = self.bump(changes);
        self.count(changes, |counters| counters.directory = revision);
    }

    pub(crate) fn initialised(&self) -> Result<&Cluster, Rejection> {
        self.cluster.get(&()).ok_or(Rejection::NotInitialised)
    }

    pub(crate) fn known_district(&self, id: DistrictId) -> Result<&DistrictRow, Rejection> {
        self.districts.get(&id).ok_or(Rejection::UnknownDistrict(id))
    }

    pub(crate) fn known_paper(&self, paper: PaperRef) -> Result<&PaperRow, Rejection> {
        self.papers
            .get(&paper)
            .ok_or(Rejection::UnknownPaperVersion(paper))
    }

    pub(crate) fn release(&self, paper: PaperRef) -> Option<Release> {
        let row = self.releases.get(&paper)?;
        Some(Release { paper, key: row.key })
    }

    /// Returns the cluster-wide key for candidates' tokens, and the one for access codes.
    pub(crate) fn shared_keys(&self) -> (Hash, Hash) {
        self.cluster
            .get(&())
            .map_or_default(|cluster| (cluster.token_key, cluster.code_key))
    }
}

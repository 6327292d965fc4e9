//! What the centre plans and knows of the world: districts, machines, candidates, papers, sittings, releases. Each change
//! that a district must learn takes a new feed revision.

mod access;
mod amendments;
mod certificates;
mod change_rules;
mod choices;
mod cluster;
mod consent;
mod districts;
mod gates;
mod hosts;
mod joins;
mod left;
mod lost;
mod moves;
mod needs;
mod papers;
mod reopenings;
mod replacements;
mod roster;
mod rows;
mod seats;
mod shifted_releases;
mod sites;
mod sittings;
mod terms;
mod venue_amendments;
mod web;

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    choices::{Choices, ElectiveItems},
    exam::ExamId,
    feed::{FormerTokenKey, Release},
    hall::Seat,
    hash::Hash,
    ids::{CandidateId, CoordinatorId, DistrictId, KeyVersion, NodeId, PaperRef, Revision, SittingId},
    needs::Needs,
    sitting::Sitting,
    wire::{join::Newcomer, renewal::CertificatesInUse},
};

use self::{
    access::Access, amendments::Amendments, certificates::AuthoritiesRow, reopenings::ReopeningsRow,
    sites::Sites,
};
pub use self::{
    access::{Account, Invitation, Token},
    amendments::{ChangePlan, SittingRevision},
    consent::{APPROVAL_LIFE_MS, ApprovalRow, AuthorisedRow, OfficerRow, ScheduleRow, WithdrawalRow},
    rows::{AnswerKeyRow, Cluster, CoordinatorRow, DistrictRow, JoinRow, NodeContact, NodeRow, PaperRow},
    terms::Terms,
    web::WebRow,
};
pub(crate) use self::{
    consent::Consent,
    gates::{Clashes, Gates, named},
    hosts::{HostsRow, PrivateAddresses},
    joins::Shown,
    left::{LeftRow, Moved},
    moves::MoveRow,
    papers::NewPaper,
    roster::PageIndex,
    rows::{CandidateRow, Counters, PageRow, ReleaseRow, SittingRow},
};
use crate::{
    model::{bounds::Capacity, effects::Changes, rejection::Rejection},
    storage::{
        paged_table::PagedTable,
        row::{Number, Offset},
        table::{Table, Tag},
    },
    tables::cohorts::Cohorts,
};

/// The registry's tables.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Registry {
    pub(crate) counters: Table<(), Counters>,
    pub(crate) cluster: Table<(), Cluster>,
    /// The highest level of commands that the cluster allows ([`crate::engine::level`]).
    pub(crate) level: Table<(), u16>,
    /// The keys under which candidates' tokens were sealed, by the revision that replaced them.
    pub(crate) former_keys: Table<Number, FormerTokenKey>,
    pub(crate) districts: Table<DistrictId, DistrictRow>,
    /// What a district was called before it was renamed, the oldest name first.
    pub(crate) former_district_names: Table<DistrictId, Vec<String>>,
    /// Those that left stay here: they wrote logs.
    pub(crate) nodes: Table<NodeId, NodeRow>,
    /// Nodes that left.
    pub(crate) left: Table<NodeId, LeftRow>,
    pub(crate) coordinators: Table<CoordinatorId, CoordinatorRow>,
    pub(crate) joins: Table<Newcomer, JoinRow>,
    /// For what host names machines have certificates, as far as they said so.
    pub(crate) hosts: Table<Newcomer, HostsRow>,
    pub(crate) candidates: PagedTable<CandidateId, CandidateRow>,
    /// Changes of district that wait.
    pub(crate) moves: Table<CandidateId, MoveRow>,
    pub(crate) pages: Table<(DistrictId, Offset), PageRow>,
    /// Of those who have any.
    pub(crate) needs: PagedTable<CandidateId, Needs>,
    /// The pages on which anybody has or had needs.
    pub(crate) needs_pages: Table<(DistrictId, Offset), PageRow>,
    /// Somebody whose move waits may have a seat in both districts. A removed candidate keeps theirs, for a restore.
    pub(crate) seats: PagedTable<(CandidateId, DistrictId), Seat>,
    /// The pages on which anybody has or had a seat.
    pub(crate) seats_pages: Table<(DistrictId, Offset), PageRow>,
    /// A removed candidate's stay until the number is used again.
    pub(crate) choices: PagedTable<CandidateId, Choices>,
    pub(crate) choices_pages: Table<(DistrictId, Offset), PageRow>,
    /// By the blob of their paper.
    pub(crate) electives: Table<Hash, ElectiveItems>,
    pub(crate) papers: Table<PaperRef, PaperRow>,
    pub(crate) answer_keys: Table<(PaperRef, KeyVersion), AnswerKeyRow>,
    pub(crate) sittings: Table<SittingId, SittingRow>,
    /// Sittings that nodes hold and this cluster has lost.
    pub(crate) lost: Table<SittingId, Sitting>,
    pub(crate) releases: Table<PaperRef, ReleaseRow>,
    /// What machines said last of their certificates.
    pub(crate) certificates: Table<Newcomer, CertificatesInUse>,
    /// The last change of the CA, where there was one.
    pub(crate) authorities: Table<(), AuthoritiesRow>,
    pub(crate) reopenings: Table<DistrictId, ReopeningsRow>,
    /// Where coordinators said last that their ops APIs are.
    pub(crate) ops_urls: Table<CoordinatorId, String>,
    /// Certificates that browsers trust, and the nodes' requests for them.
    pub(crate) web: Table<NodeId, WebRow>,
    /// Officers and what they decided.
    pub(crate) consent: Consent,
    /// Accounts and named tokens.
    pub(crate) access: Access,
    /// What the board changed of sittings.
    pub(crate) amendments: Amendments,
    /// What nodes must hold.
    pub(crate) gates: Gates,
    /// Where nodes belong, and the keys of each site.
    pub(crate) sites: Sites,
    /// Derived from `candidates`: who stands on which page.
    pub(crate) page_index: PageIndex,
    /// Derived from `candidates` and the exams' registrations.
    pub(crate) cohorts: Cohorts,
    /// Derived from `sittings`: those of each exam, without reserves and resits.
    pub(crate) shifts: BTreeMap<ExamId, BTreeSet<SittingId>>,
    /// Derived from `sittings`: each with its exam, if it has one.
    pub(crate) sittings_by_exam: BTreeSet<(Option<ExamId>, SittingId)>,
    /// Derived from `sittings`: each with its paper, whatever the version.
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
            candidates: PagedTable::new(Tag::Candidates),
            moves: Table::new(Tag::Moves),
            pages: Table::new(Tag::Pages),
            needs: PagedTable::new(Tag::Needs),
            needs_pages: Table::new(Tag::NeedsPages),
            seats: PagedTable::new(Tag::Seats),
            seats_pages: Table::new(Tag::SeatsPages),
            choices: PagedTable::new(Tag::Choices),
            choices_pages: Table::new(Tag::ChoicesPages),
            electives: Table::new(Tag::Electives),
            papers: Table::new(Tag::Papers),
            answer_keys: Table::new(Tag::AnswerKeys),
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
            page_index: PageIndex::default(),
            cohorts: Cohorts::default(),
            shifts: BTreeMap::new(),
            sittings_by_exam: BTreeSet::new(),
            sittings_by_paper: BTreeSet::new(),
        }
    }

    pub(crate) fn capacity(&self) -> Capacity {
        Capacity::at_level(self.level.get(&()).copied().unwrap_or_default())
    }

    pub(crate) fn counters(&self) -> Counters {
        self.counters.get(&()).copied().unwrap_or_default()
    }

    /// Changes the counters and gives back what `change` says.
    pub(crate) fn count<T>(&mut self, changes: &mut Changes, change: impl FnOnce(&mut Counters) -> T) -> T {
        let mut counters = self.counters();
        let out = change(&mut counters);
        self.counters.put(changes, (), counters);
        out
    }

    /// The next feed revision.
    pub(crate) fn bump(&mut self, changes: &mut Changes) -> Revision {
        self.count(changes, |counters| {
            counters.revision.0 += 1;
            counters.revision
        })
    }

    /// The directory changed for every site.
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

    /// The cluster's keys of candidates' tokens and of access codes.
    pub(crate) fn shared_keys(&self) -> (Hash, Hash) {
        self.cluster
            .get(&())
            .map(|cluster| (cluster.token_key, cluster.code_key))
            .unwrap_or_default()
    }
}

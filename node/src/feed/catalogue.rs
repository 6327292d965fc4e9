//! The catalogue: what the feed's documents say, folded into the form in which a request looks things up. Pure.
//! Built by [`super::Feed`] when documents arrive, read by everybody; it is never changed in place.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::{Arc, OnceLock},
};

use protocol::{
    amendment::{Amendment, Replacement},
    choices::{Choices, ElectiveItems},
    exam::{Entrant, ExamId},
    feed::{Directory, District, Document, DocumentKey, FormerTokenKey, NodeEntry, PaperNotice, Reopening},
    gate::SittingGate,
    hall::{Hall, HallCodes, HallId, Seat},
    hash::Hash,
    ids::{CandidateId, NodeId, PaperRef, Revision, SittingId},
    lock::ExamLock,
    needs::Needs,
    roster::Candidate,
    site::SiteInfo,
    sitting::Sitting,
};

use super::{document_file::Documents, paged::Paged, stored::Stored};

/// All that this node knows from the centre, at one revision.
#[derive(Debug, Clone, Default)]
pub struct Catalogue {
    /// The district and its keys; `None` until the first feed came.
    pub district: Option<District>,
    /// The site that this node serves; `None` until the centre's upgrade to 0.5 is finished.
    pub site: Option<SiteInfo>,
    /// The keys under which candidates' tokens were sealed before. Secrets: never logged.
    pub former_keys: Vec<FormerTokenKey>,
    /// Whether the centre has removed this node; then it knows no district.
    pub has_left: bool,
    /// Nodes and coordinators.
    pub directory: Directory,
    /// The district's candidates for sittings by batch. Shared between revisions, because it is large and changes seldom.
    pub candidates: Arc<Paged<Candidate>>,
    /// The district's candidates in each exam. [`Self::listing`] reads either.
    pub entrants: BTreeMap<ExamId, Arc<Paged<Entrant>>>,
    /// What candidates see each exam called.
    pub exam_titles: HashMap<ExamId, String>,
    /// Of the exams that need a lock, or have needed one.
    pub locks: HashMap<ExamId, ExamLock>,
    /// Who stood in the roster or in an exam before, and is in none now, see [`crate::attempts::eligibility`].
    pub former_candidates: Arc<HashMap<CandidateId, Candidate>>,
    /// Needs beside extra time, of those who have any. Personal: never logged.
    pub needs: Arc<Paged<Needs>>,
    /// Of those who have a hall or a seat.
    pub seats: Arc<Paged<Seat>>,
    /// Who leaves a list during an exam stays in their hall, until this node restarts.
    pub former_seats: Arc<HashMap<(Option<ExamId>, CandidateId), Seat>>,
    /// Of those who chose a medium or electives.
    pub choices: Arc<Paged<Choices>>,
    /// Read by [`Self::halls`], which fills it.
    pub hall_index: Arc<OnceLock<Halls>>,
    /// The district's sittings, with the windows that they have after the board's changes.
    pub sittings: BTreeMap<SittingId, Sitting>,
    /// Those changes, for the sittings that have any. A reserve has its original's.
    pub amendments: BTreeMap<SittingId, Amendment>,
    /// Which of the sittings are reserves or resits.
    pub replacements: BTreeMap<SittingId, Replacement>,
    /// Checks the board's telephone codes. A secret: never logged.
    pub telephone_key: Option<Hash>,
    /// The hall codes that the centre says are replaced. The log may know of later ones.
    pub hall_codes: HallCodes,
    /// Sealed papers that will be needed.
    pub papers: HashMap<PaperRef, PaperNotice>,
    /// Of the papers that have any.
    pub electives: HashMap<PaperRef, ElectiveItems>,
    /// The codes of the languages of each paper that was sealed by 0.6.0 or later.
    pub languages: HashMap<PaperRef, Vec<String>>,
    /// Keys of released papers. Secrets: never logged.
    pub releases: HashMap<PaperRef, [u8; 32]>,
    /// What this node must hold for each sitting, where the centre has said it.
    pub gates: BTreeMap<SittingId, SittingGate>,
    /// By what papers' keys are recognised.
    pub checks: HashMap<PaperRef, Hash>,
    /// Papers that must not be sat any more, and why. Their keys are not among `releases`.
    pub withdrawn: HashMap<PaperRef, String>,
    /// Sittings that the centre has no more, see [`crate::attempts::eligibility`].
    pub lapsed: BTreeSet<SittingId>,
    /// The sittings of closed exams, each with its order secret. Read by [`Self::is_closed`].
    pub closed: BTreeSet<(SittingId, Hash)>,
    /// Whom members trust, PEM, once the cluster's CA was replaced.
    pub authorities: Option<String>,
    /// Exams that the centre wants opened again.
    pub reopenings: Vec<Reopening>,
    /// For the district's nodes, chains of certificates that browsers trust, PEM.
    pub web: BTreeMap<NodeId, String>,
    /// The simulated candidates of a drill, while there is one.
    pub drilled: BTreeMap<CandidateId, Candidate>,
    /// How far in the feed this is.
    pub revision: Revision,
    /// Changes when the same revision says something else: after the centre was restored, or a telephone code was entered.
    pub world: u64,
    /// Of all documents. It also grows when an older one arrives late, as after an upgrade from a program that could not read it.
    pub revisions_sum: u64,
}

/// Each hall with the candidates of each list, in ascending order.
pub(super) type Halls = BTreeMap<HallId, (Hall, HashMap<Option<ExamId>, Vec<CandidateId>>)>;

pub(super) type CacheKey = (Revision, u64, u64);

impl Catalogue {
    /// The catalogue of these documents. It shares with `before` each kind of page that has not changed.
    pub(super) fn of(documents: &Documents, before: &Self, revision: Revision) -> Self {
        let mut catalogue = Self {
            candidates: before.candidates.updated(documents, DocumentKey::Roster),
            needs: before.needs.updated(documents, DocumentKey::Needs),
            seats: before.seats.updated(documents, DocumentKey::Seats),
            choices: before.choices.updated(documents, DocumentKey::Choices),
            entrants: before.updated_entrants(documents),
            revision,
            revisions_sum: documents
                .values()
                .fold(0, |sum, one| sum.wrapping_add(one.revision().0)),
            ..Self::default()
        };
        for entry in documents.values().filter_map(Stored::unless_page) {
            match &entry.document {
                Document::District(district) => catalogue.district = Some(district.clone()),
                Document::Site(info) => catalogue.site = Some(info.clone()),
                Document::FormerKeys(former) => catalogue.former_keys.clone_from(&former.keys),
                Document::Directory(directory) => catalogue.directory = directory.clone(),
                Document::Authorities(pem) => catalogue.authorities = Some(pem.clone()),
                Document::Reopenings(orders) => catalogue.reopenings.clone_from(orders),
                Document::WebCertificates(chains) => catalogue.web = chains.iter().cloned().collect(),
                Document::Roster(_)
                | Document::Needs(_)
                | Document::Seats(_)
                | Document::Choices(_)
                | Document::Entrants(_)
                | Document::Retired(_)
                | Document::Amendment(_) => {}
                Document::ExamTitle(exam, title) => drop(catalogue.exam_titles.insert(*exam, title.clone())),
                Document::Languages(paper, codes) => catalogue.languages.extend([(*paper, codes.clone())]),
                Document::Lock(lock) => catalogue.locks.extend([(lock.exam, *lock)]),
                Document::Edition(notice) => catalogue.closed.extend(&notice.sittings),
                Document::HallCodes(codes) => catalogue.hall_codes = codes.clone(),
                Document::TelephoneKey(key) => catalogue.telephone_key = Some(*key),
                Document::Replacement(sitting, replacement) => {
                    catalogue.sittings.insert(sitting.id, sitting.clone());
                    catalogue.replacements.insert(sitting.id, replacement.clone());
                }
                Document::Sitting(sitting) => {
                    catalogue.sittings.insert(sitting.id, sitting.clone());
                }
                Document::Paper(notice) => {
                    catalogue.papers.insert(notice.paper, notice.clone());
                }
                Document::ElectivePaper(notice, electives) => {
                    catalogue.papers.insert(notice.paper, notice.clone());
                    catalogue.electives.insert(notice.paper, electives.clone());
                }
                Document::Release(release) => {
                    catalogue.releases.insert(release.paper, release.key);
                }
                Document::Gate(gate) => {
                    catalogue.gates.insert(gate.sitting, gate.clone());
                }
                Document::Check(check) => {
                    catalogue.checks.insert(check.paper, check.commitment);
                }
                Document::Withdrawal(withdrawal) => {
                    catalogue
                        .withdrawn
                        .insert(withdrawal.paper, withdrawal.reason.clone());
                }
            }
        }
        let withdrawn = &catalogue.withdrawn;
        catalogue
            .releases
            .retain(|paper, _| !withdrawn.contains_key(paper));
        catalogue
    }

    fn updated_entrants(&self, documents: &Documents) -> BTreeMap<ExamId, Arc<Paged<Entrant>>> {
        let mut all = BTreeMap::new();
        for key in documents.keys() {
            if let DocumentKey::Entrants(exam, _) = *key {
                let held = || self.entrants.get(&exam).cloned().unwrap_or_default();
                all.entry(exam)
                    .or_insert_with(|| held().updated(documents, |page| DocumentKey::Entrants(exam, page)));
            }
        }
        all
    }

    /// Changes whenever the documents do, so it can key a cache.
    pub fn cache_key(&self) -> CacheKey {
        (self.revision, self.world, self.revisions_sum)
    }

    /// The title of the exam that this is a sitting of.
    pub fn exam_title(&self, sitting: &Sitting) -> Option<&str> {
        self.exam_titles.get(&sitting.exam()?).map(String::as_str)
    }

    /// The lock of the exam that this is a sitting of, also if it is no longer required.
    pub fn lock(&self, sitting: &Sitting) -> Option<&ExamLock> {
        self.locks.get(&sitting.exam()?)
    }

    /// Whether this sitting can be begun only at a locked computer.
    pub fn needs_lock(&self, sitting: &Sitting) -> bool {
        self.lock(sitting).is_some_and(|lock| lock.is_required)
    }

    /// Whether the board has closed this sitting's exam. Its attempts then get no more time, but answers are still kept.
    pub fn is_closed(&self, sitting: SittingId) -> bool {
        self.sittings
            .get(&sitting)
            .is_some_and(|one| self.closed.contains(&(sitting, one.order_secret)))
    }

    /// What the board has changed of a sitting.
    pub fn amendment(&self, sitting: SittingId) -> &Amendment {
        self.amendments.get(&sitting).unwrap_or(Amendment::NONE)
    }

    /// The sitting that this is a reserve of, or else itself.
    pub fn original_of(&self, sitting: SittingId) -> SittingId {
        self.replacements
            .get(&sitting)
            .and_then(Replacement::reserve_of)
            .unwrap_or(sitting)
    }

    /// Whether this is the sitting that candidates begin, among an original and its reserves.
    pub fn is_selected(&self, sitting: SittingId) -> bool {
        self.amendment(sitting)
            .selects(self.original_of(sitting), sitting)
    }

    /// Why a sitting must not be sat: it was cancelled, or its paper was withdrawn. Never empty, because pages take that for no reason.
    pub fn stopped(&self, sitting: &Sitting) -> Option<&str> {
        match self.amendment(sitting.id).cancelled.as_deref() {
            Some("") => Some("cancelled by the examination board"),
            reason => reason.or_else(|| self.withdrawn.get(&sitting.paper).map(String::as_str)),
        }
    }

    /// The name of the exam centre whose own node this is.
    pub fn venue(&self) -> Option<&str> {
        let info = self.site.as_ref()?;
        info.site.venue.map(|_| info.venue.as_str())
    }

    /// What this node serves, as the centre writes it: `Pune`, or `Modern College (Pune)`.
    pub fn site_name(&self) -> Option<String> {
        let district = &self.district.as_ref()?.name;
        Some(
            self.venue()
                .map_or_else(|| district.clone(), |venue| format!("{venue} ({district})")),
        )
    }

    /// A node's entry in the directory.
    pub fn node(&self, id: NodeId) -> Option<&NodeEntry> {
        self.directory.nodes.iter().find(|entry| entry.id == id)
    }

    /// The other nodes of this node's site.
    pub fn peers_of(&self, own: NodeId) -> Vec<&NodeEntry> {
        let Some(district) = &self.district else {
            return Vec::new();
        };
        let nodes = self.directory.nodes.iter();
        nodes
            .filter(|entry| entry.district == district.id && entry.id != own)
            .collect()
    }
}

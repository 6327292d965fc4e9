//! The catalogue: the feed's documents, indexed for the look-ups that requests make. [`super::Feed`] builds a new one
//! when documents arrive, and a published catalogue is never changed. Pure.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::{Arc, OnceLock},
};

use protocol::{
    amendment::{Amendment, Replacement},
    choices::ElectiveItems,
    exam::ExamId,
    feed::{
        Directory, District, Document, DocumentKey, FormerTokenKey, NodeEntry, PaperNotice, Reopening,
        TestNotice,
    },
    gate::SittingGate,
    hall::{Hall, HallCodes, HallId, Seat},
    hash::Hash,
    ids::{CandidateId, NodeId, PaperRef, Revision, SittingId},
    lock::ExamLock,
    roster::Candidate,
    site::SiteInfo,
    sitting::Sitting,
    time::Instant,
    zone::Zone,
};

use super::{document_file::Documents, entrants::Entrants, retired_tests, stored::Stored};

/// A snapshot of everything that this node knows from the centre.
#[derive(Debug, Clone, Default)]
pub struct Catalogue {
    /// The district and its keys. `None` until the first feed arrives, and after this node was removed.
    pub district: Option<District>,
    /// The site that this node serves; `None` until its document arrives.
    pub site: Option<SiteInfo>,
    /// The earlier keys under which candidates' tokens are still accepted. Secret: never log them.
    pub former_keys: Vec<FormerTokenKey>,
    /// Whether the centre has removed this node. If so, `district` is `None`.
    pub has_left: bool,
    pub directory: Directory,
    /// The installation's time zone.
    pub zone: Zone,
    /// The site's candidates who are registered for each exam. A list is shared between catalogues,
    /// because it is large and seldom changes.
    pub entrants: BTreeMap<ExamId, Arc<Entrants>>,
    /// Each exam's title as candidates see it.
    pub exam_titles: HashMap<ExamId, String>,
    /// The exams that are tests. Read by [`Self::test`].
    pub tests: HashMap<ExamId, TestNotice>,
    /// The lockdown settings of the exams that require a locked-down computer, or did earlier.
    pub locks: HashMap<ExamId, ExamLock>,
    /// The candidates who were in an exam, and are now on no list. See
    /// [`crate::attempts::eligibility`].
    pub former_candidates: Arc<HashMap<CandidateId, Candidate>>,
    /// The last seats of candidates who have left an exam's list, so that they stay in their
    /// hall during an exam. They are lost when this node restarts.
    pub former_seats: Arc<HashMap<(ExamId, CandidateId), Seat>>,
    /// The index of halls, which [`Self::halls`] builds on first use.
    pub hall_index: Arc<OnceLock<Halls>>,
    /// The site's sittings, with the board's amendments applied to their windows.
    pub sittings: BTreeMap<SittingId, Sitting>,
    /// The board's amendments, for the sittings that have any. A reserve sitting has the amendment of the sitting that
    /// it replaces.
    pub amendments: BTreeMap<SittingId, Amendment>,
    /// The sittings that are reserves or resits.
    pub replacements: BTreeMap<SittingId, Replacement>,
    /// The key that verifies the board's telephone codes. Secret: never log it.
    pub telephone_key: Option<Hash>,
    /// How often each hall's sign-in code was replaced on each day, as far as the centre knows. The log may have later
    /// replacements.
    pub hall_codes: HallCodes,
    /// The metadata (hash, size and outline) of the sealed papers that this node needs.
    pub papers: HashMap<PaperRef, PaperNotice>,
    /// The elective items of the papers that have any.
    pub electives: HashMap<PaperRef, ElectiveItems>,
    /// The language codes of each paper that was sealed by 0.6.0 or later.
    pub languages: HashMap<PaperRef, Vec<String>>,
    /// The greatest negative mark in each paper of a test that has any.
    pub penalties: HashMap<PaperRef, String>,
    /// The keys of released papers. Secret: never log them.
    pub releases: HashMap<PaperRef, [u8; 32]>,
    /// The hashes of the data that this node must have to serve each sitting, if the centre has sent them.
    pub gates: BTreeMap<SittingId, SittingGate>,
    /// Each paper's check value, a commitment by which its key is verified.
    pub checks: HashMap<PaperRef, Hash>,
    /// The withdrawn papers, each with the reason. Their keys are not in `releases`.
    pub withdrawn: HashMap<PaperRef, String>,
    /// The sittings that the centre has lost in a restore. See [`crate::attempts::eligibility`].
    pub lapsed: BTreeSet<SittingId>,
    /// The sittings of closed exams, each with its `order_secret`, because a restored centre may reuse a sitting's id.
    /// Read by [`Self::is_closed`].
    pub closed: BTreeSet<(SittingId, Hash)>,
    /// The trusted CA certificates in PEM, once the cluster's CA has been replaced.
    pub authorities: Option<String>,
    /// The centre's orders to reopen attempts.
    pub reopenings: Vec<Reopening>,
    /// The HTTPS certificate chain for browsers of each of the site's nodes, in PEM. It comes from a public CA or the
    /// LAN CA.
    pub web: BTreeMap<NodeId, String>,
    /// The simulated candidates of a drill, while there is one.
    pub drilled: BTreeMap<CandidateId, Candidate>,
    /// The revision of the newest document.
    pub revision: Revision,
    /// The centre's time at which the feed was last complete. It advances without a notification.
    pub as_of: Option<Instant>,
    /// A value that changes when the catalogue may have changed without a new revision: after a restore of the centre,
    /// the import of a bundle, or a telephone code.
    pub world: u64,
    /// The sum of all documents' revisions. Unlike `revision`, it also changes when an older document arrives late, for
    /// example after an upgrade from a version that could not read it.
    pub revisions_sum: u64,
}

/// Each hall with its candidates in ascending order, keyed by the exam whose list seats them there.
pub(super) type Halls = BTreeMap<HallId, (Hall, HashMap<ExamId, Vec<CandidateId>>)>;

pub(super) type CacheKey = (Revision, u64, u64);

impl Catalogue {
    /// Builds the catalogue from `documents`. Each list that has not changed is shared with `before`.
    pub(super) fn of(documents: &Documents, before: &Self, revision: Revision) -> Self {
        let mut catalogue = Self {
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
                | Document::RetiredTests(_)
                | Document::Amendment(_) => {}
                Document::ExamTitle(exam, title) => drop(catalogue.exam_titles.insert(*exam, title.clone())),
                Document::Languages(paper, codes) => catalogue.languages.extend([(*paper, codes.clone())]),
                Document::LanguagesAndPenalty(paper, codes, penalty) => {
                    catalogue.languages.insert(*paper, codes.clone());
                    catalogue.penalties.insert(*paper, penalty.clone());
                }
                Document::Test(exam, notice) => catalogue.tests.extend([(*exam, notice.clone())]),
                Document::Lock(lock) => catalogue.locks.extend([(lock.exam, *lock)]),
                Document::Edition(notice) => catalogue.closed.extend(&notice.sittings),
                Document::Zone(zone) => catalogue.zone = zone.clone(),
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
        let (releases, withdrawn) = (&mut catalogue.releases, &catalogue.withdrawn);
        releases.retain(|paper, _| !withdrawn.contains_key(paper));
        catalogue
    }

    /// Leaves out retired tests, because their pages no longer get a person's new access code.
    fn updated_entrants(&self, documents: &Documents) -> BTreeMap<ExamId, Arc<Entrants>> {
        let (mut all, retired) = (BTreeMap::new(), retired_tests::keys(documents));
        for key in documents.keys().filter(|key| !retired.contains(*key)) {
            if let DocumentKey::Entrants(exam, _) = *key {
                let held = || self.entrants.get(&exam).cloned().unwrap_or_default();
                all.entry(exam).or_insert_with(|| held().updated(documents, exam));
            }
        }
        all
    }

    /// Returns a value that changes whenever the documents do, for use as a cache key.
    pub fn cache_key(&self) -> CacheKey {
        (self.revision, self.world, self.revisions_sum)
    }

    /// Returns `None` for an exam of the board. A walled test's notice arrives before its sittings and people, and
    /// leaves after them.
    pub fn test(&self, exam: ExamId) -> Option<&TestNotice> {
        self.tests.get(&exam)
    }

    /// Returns whether `sitting` belongs to a test that needs no invigilator, and may be open for days.
    pub fn is_unsupervised(&self, sitting: &Sitting) -> bool {
        let test = sitting.exam().and_then(|exam| self.test(exam));
        test.is_some_and(|test| test.is_unsupervised)
    }

    pub fn exam_title(&self, sitting: &Sitting) -> Option<&str> {
        self.exam_titles.get(&sitting.exam()?).map(String::as_str)
    }

    /// Returns the lockdown settings of the exam that `sitting` belongs to, even if lockdown is no longer required.
    pub fn lock(&self, sitting: &Sitting) -> Option<&ExamLock> {
        self.locks.get(&sitting.exam()?)
    }

    /// Returns whether `sitting` can be begun only on a locked-down computer.
    pub fn needs_lock(&self, sitting: &Sitting) -> bool {
        self.lock(sitting).is_some_and(|lock| lock.is_required)
    }

    /// Returns whether the board has closed the sitting's exam. Its attempts then get no more time, but answers are
    /// still stored.
    pub fn is_closed(&self, sitting: SittingId) -> bool {
        self.sittings
            .get(&sitting)
            .is_some_and(|one| self.closed.contains(&(sitting, one.order_secret)))
    }

    /// Returns whether `sitting` belongs to a test that was closed, which can happen before its planned end. The closing
    /// also withdraws the paper, but a restore of the centre can take that back.
    pub fn is_closed_test(&self, sitting: SittingId) -> bool {
        let exam = self.sittings.get(&sitting).and_then(Sitting::exam);
        self.is_closed(sitting) && exam.is_some_and(|exam| self.test(exam).is_some())
    }

    /// Returns whether `sitting` took place and is over for good: its exam is closed, or it is a test whose paper was
    /// withdrawn after it opened. That is how the closing of a test begins, so [`Self::stopped`] has a reason too.
    pub fn has_ended(&self, sitting: &Sitting, now: Instant) -> bool {
        let is_test = sitting.exam().is_some_and(|exam| self.test(exam).is_some());
        let is_ended_test = is_test && self.withdrawn.contains_key(&sitting.paper) && sitting.opens <= now;
        self.amendment(sitting.id).cancelled.is_none() && (self.is_closed(sitting.id) || is_ended_test)
    }

    /// Returns the board's amendment of `sitting`, which is empty if there is none.
    pub fn amendment(&self, sitting: SittingId) -> &Amendment {
        self.amendments.get(&sitting).unwrap_or(Amendment::NONE)
    }

    /// Returns the sitting that `sitting` replaces if it is a reserve, and otherwise `sitting` itself.
    pub fn original_of(&self, sitting: SittingId) -> SittingId {
        self.replacements
            .get(&sitting)
            .and_then(Replacement::reserve_of)
            .unwrap_or(sitting)
    }

    /// Returns whether `sitting` is the one that candidates begin, among a planned sitting and its reserves.
    pub fn is_selected(&self, sitting: SittingId) -> bool {
        self.amendment(sitting)
            .selects(self.original_of(sitting), sitting)
    }

    /// Returns the reason why `sitting` must not be sat, if it was cancelled or its paper was withdrawn. A cancellation
    /// without a reason gets a default text, because pages treat an empty reason as none.
    pub fn stopped(&self, sitting: &Sitting) -> Option<&str> {
        match self.amendment(sitting.id).cancelled.as_deref() {
            Some("") => Some("cancelled by the examination board"),
            reason => reason.or_else(|| self.withdrawn.get(&sitting.paper).map(String::as_str)),
        }
    }

    /// Returns the name of the venue that this node belongs to, or `None` if it serves the rest of the district.
    pub fn venue(&self) -> Option<&str> {
        let info = self.site.as_ref()?;
        info.site.venue.map(|_| info.venue.as_str())
    }

    /// Returns the site's name as the centre writes it: `Pune`, or `Modern College (Pune)`.
    pub fn site_name(&self) -> Option<String> {
        let district = &self.district.as_ref()?.name;
        Some(
            self.venue()
                .map_or_else(|| district.clone(), |venue| format!("{venue} ({district})")),
        )
    }

    pub fn node(&self, id: NodeId) -> Option<&NodeEntry> {
        self.directory.nodes.iter().find(|entry| entry.id == id)
    }

    /// Returns the other nodes of this node's site.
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

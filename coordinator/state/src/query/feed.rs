//! Builds a site's feed: the documents that its nodes must have. Each document has a revision, so that a node can
//! resume after the last one that it stored.
//!
//! In a district's feed, no two documents share a revision, because the oldest node versions rely on that. Those of a
//! test can, because those versions never get them. In a venue's feed they can too: an exam's sittings and papers all
//! appear at the revision at which the exam's first candidate was seated there.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    amendment::SittingAmendment,
    exam::{EditionNotice, ExamId, SignedEdition},
    feed::{
        Directory, District, Document, DocumentKey, FeedEntry, HeldDocument, NodeEntry, PaperNotice, Retired,
        Withdrawal,
    },
    ids::{DistrictId, NodeId, PaperRef, Revision},
    site::Site,
    sitting::Sitting,
    time::Instant,
};

use crate::{
    state::State,
    subjects::{closings::Stage, retirement::Audience},
    tables::registry::{NodeRow, SittingRow},
};

impl State {
    /// Returns a site's documents with a revision after `after`, oldest first. It returns at most `max`, plus any that
    /// share the last one's revision. The result is empty for an unknown district.
    pub fn feed(&self, audience: impl Into<Audience>, after: Revision, max: usize) -> Vec<FeedEntry> {
        let audience = audience.into();
        // Fast path: every node requests the feed after every delivery.
        if after >= self.revision() {
            return Vec::new();
        }
        let mut index = self.feed_index_for(audience);
        index.retain(|(revision, _)| *revision > after);
        index.sort_unstable();
        let last = index.iter().take(max).next_back().map(|(revision, _)| *revision);
        index.retain(|(revision, _)| Some(*revision) <= last);
        index
            .into_iter()
            .filter_map(|(revision, key)| {
                let document = self.document_for(audience, key)?;
                Some(FeedEntry { revision, document })
            })
            .collect()
    }

    /// Returns the pages of registrations whose contents need not be compared with a node's copies in `held`.
    /// Reading the pages of all years at each connection would take minutes.
    ///
    /// After a restore from backup, one revision can refer to two different contents. But a node with an identical copy
    /// of a sitting, including its random secret, shared this centre's history up to that sitting. If that sitting
    /// closed before `before`, older pages are compared by revision alone.
    pub fn settled_pages(
        &self,
        site: impl Into<Site>,
        held: &BTreeMap<DocumentKey, HeldDocument>,
        before: Instant,
    ) -> BTreeSet<DocumentKey> {
        let site = site.into();
        let over = self
            .sittings_at(site)
            .filter(|(row, _)| self.last_close(&row.sitting) < before);
        let shared = over.filter_map(|(row, since)| {
            let (key, revision) = (DocumentKey::Sitting(row.sitting.id), row.revision.max(since));
            let entry = FeedEntry {
                revision,
                document: self.document(site, key)?,
            };
            (*held.get(&key)? == HeldDocument::of(&entry)).then_some(revision)
        });
        let shared = shared.max().unwrap_or_default();
        let is_settled = |(revision, key): &(Revision, DocumentKey)| {
            matches!(key, DocumentKey::Entrants(..))
                && *revision < shared
                && held.get(key).is_some_and(|theirs| theirs.revision == *revision)
        };
        self.feed_index(site)
            .into_iter()
            .filter(is_settled)
            .map(|(_, key)| key)
            .collect()
    }

    /// Returns the feed's latest revision. A node that has every document up to it is up to date.
    pub fn revision(&self) -> Revision {
        self.registry.counters().revision
    }

    /// Lists the revision and key of each document in a site's feed. It builds no documents: [`Self::document`] does
    /// that on demand. Only [`Self::feed_index_for`] lists examiners' tests.
    pub fn feed_index(&self, site: impl Into<Site>) -> Vec<(Revision, DocumentKey)> {
        self.feed_index_without(site.into(), &Retired::default())
    }

    /// Like [`Self::feed_index`], but without the documents that `retired` covers.
    pub(crate) fn feed_index_without(&self, site: Site, retired: &Retired) -> Vec<(Revision, DocumentKey)> {
        let registry = &self.registry;
        let (district, own) = (site.district, registry.site_revisions(site));
        let Some(row) = registry.districts.get(&district) else {
            return Vec::new();
        };
        let mut index = vec![(row.revision.max(own.token_key), DocumentKey::District)];
        let directory = registry.counters().directory.max(own.directory);
        let single = [
            (Some(own.info), DocumentKey::Site),
            (Some(directory), DocumentKey::Directory),
            (
                registry.former_token_keys(site).map(|(revision, _)| revision),
                DocumentKey::FormerKeys,
            ),
            (
                registry.telephone_key(site).map(|(revision, _)| revision),
                DocumentKey::TelephoneKey,
            ),
            (
                registry.authorities.get(&()).map(|row| row.revision),
                DocumentKey::Authorities,
            ),
            (
                registry.reopenings_at(site).map(|row| row.revision),
                DocumentKey::Reopenings,
            ),
            (
                registry.web_at(site).map(|(_, row)| row.revision).max(),
                DocumentKey::WebCertificates,
            ),
        ];
        let single = single
            .into_iter()
            .filter_map(|(revision, key)| Some((revision?, key)));
        index.extend(single.filter(|(revision, _)| *revision > Revision(0)));
        let codes = self.hall_codes_revision(district);
        index.extend(codes.map(|revision| (revision, DocumentKey::HallCodes)));
        index.extend(self.zone_revision().map(|revision| (revision, DocumentKey::Zone)));
        for exam in self.board_exams() {
            index.extend(self.documents_of_exam(site, exam));
        }
        index.extend(self.sitting_documents(site, retired));
        index
    }

    /// Lists the feed documents of a site's sittings and their papers. Each paper's documents are listed once, with the
    /// earliest sitting that needs them.
    fn sitting_documents(&self, site: Site, retired: &Retired) -> Vec<(Revision, DocumentKey)> {
        let (registry, mut index, mut papers) = (&self.registry, Vec::new(), BTreeSet::new());
        let own = registry
            .active
            .board_sittings
            .iter()
            .filter_map(|id| registry.sittings.get(id));
        let own = own.filter(|row| row.sitting.districts.contains(&site.district));
        for (row, since) in own.filter_map(|row| Some((row, self.has_sitting_since(site, &row.sitting)?))) {
            let (id, paper) = (row.sitting.id, row.sitting.paper);
            let is_retired = retired.sittings.contains(&id) && retired.papers.contains(&paper);
            if is_retired {
                continue;
            }
            let mut add = |key, revision: Option<Revision>, earliest: Revision| {
                index.extend(
                    revision
                        .filter(|_| !retired.covers(key))
                        .map(|revision| (revision.max(earliest).max(since), key)),
                );
            };
            let amendment = registry.amendment_row(id, site);
            add(DocumentKey::Sitting(id), Some(row.revision), since);
            add(
                DocumentKey::Amendment(id),
                amendment.map(|row| row.revision),
                since,
            );
            add(
                DocumentKey::Gate(id),
                registry.gate(id, site).map(|row| row.revision),
                since,
            );
            if papers.insert(paper) {
                let (gates, withdrawal) = (&registry.gates, registry.consent.withdrawals.get(&paper));
                add(
                    DocumentKey::Paper(paper),
                    registry.papers.get(&paper).map(|row| row.revision),
                    row.paper_revision(),
                );
                add(
                    DocumentKey::Languages(paper),
                    self.paper_languages(paper)
                        .and(registry.papers.get(&paper))
                        .map(|row| row.revision),
                    row.paper_revision(),
                );
                add(
                    DocumentKey::Release(paper),
                    registry.releases.get(&paper).map(|row| row.revision),
                    row.release_revision(),
                );
                add(
                    DocumentKey::Check(paper),
                    gates.checks.get(&paper).map(|row| row.revision),
                    gates.check_revision(row),
                );
                add(
                    DocumentKey::Withdrawal(paper),
                    withdrawal.map(|row| row.revision),
                    gates.withdrawal_revision(row),
                );
            }
        }
        index
    }

    /// Returns the sittings in a site's feed, each with the revision from which the site has it.
    pub(crate) fn sittings_at(&self, site: Site) -> impl Iterator<Item = (&SittingRow, Revision)> {
        let all = self.registry.sittings_in(site.district);
        all.filter_map(move |row| Some((row, self.has_sitting_since(site, &row.sitting)?)))
    }

    /// Returns the revision from which `site` has `sitting`, which must be a sitting of the site's district. Returns
    /// `None` if the site is a venue that has never had candidates in the sitting's exam.
    pub(crate) fn has_sitting_since(&self, site: Site, sitting: &Sitting) -> Option<Revision> {
        match site.venue {
            Some(_) => self.has_exam_since(site, sitting.exam()?),
            None => Some(Revision(0)),
        }
    }

    /// Builds one document of [`Self::feed_index`], or returns `None` if its subject does not exist.
    pub fn document(&self, site: impl Into<Site>, key: DocumentKey) -> Option<Document> {
        let (registry, site) = (&self.registry, site.into());
        let district = site.district;
        Some(match key {
            DocumentKey::District => Document::District(self.district_document(site)?),
            DocumentKey::Site => Document::Site(registry.site_info(site)?),
            DocumentKey::FormerKeys => Document::FormerKeys(registry.former_token_keys(site)?.1),
            DocumentKey::Authorities => {
                Document::Authorities(registry.cluster.get(&())?.ca_certificate.clone())
            }
            DocumentKey::Reopenings => Document::Reopenings(registry.reopenings_at(site)?.orders.clone()),
            DocumentKey::WebCertificates => {
                let chains = registry.web_at(site).map(|(node, row)| (node, row.chain.clone()));
                Document::WebCertificates(chains.collect())
            }
            DocumentKey::Directory => Document::Directory(self.directory_at(site)),
            DocumentKey::Entrants(exam, page) => Document::Entrants(self.entrants_page(site, exam, page)),
            DocumentKey::ExamTitle(exam) => {
                Document::ExamTitle(exam, self.exam(exam)?.settings.title.clone())
            }
            DocumentKey::Lock(exam) => Document::Lock(self.exam_lock(site, exam)?),
            DocumentKey::Edition(named) => Document::Edition(self.edition_notice(district, named)?),
            DocumentKey::Test(exam) => Document::Test(exam, self.test_notice(exam)?),
            DocumentKey::RetiredTests => Document::RetiredTests(self.retired_tests(district)?.1.clone()),
            // Only `document_for` builds `Retired`, because it depends on the audience. No feed has the roster's pages.
            DocumentKey::Retired
            | DocumentKey::Roster(_)
            | DocumentKey::Needs(_)
            | DocumentKey::Seats(_)
            | DocumentKey::Choices(_) => return None,
            DocumentKey::Zone => Document::Zone(self.zone_revision().map(|_| self.zone().clone())?),
            DocumentKey::HallCodes => Document::HallCodes(self.hall_codes(district)?),
            DocumentKey::Sitting(id) => match (self.sitting(id)?.clone(), self.replacement(id)) {
                (sitting, Some(replacement)) => Document::Replacement(sitting, replacement.clone()),
                (sitting, None) => Document::Sitting(sitting),
            },
            DocumentKey::Amendment(sitting) => Document::Amendment(SittingAmendment {
                sitting,
                order_secret: self.sitting(sitting)?.order_secret,
                amendment: registry.amendment_row(sitting, site)?.amendment.clone(),
            }),
            DocumentKey::TelephoneKey => Document::TelephoneKey(self.telephone_key(site)?),
            DocumentKey::Paper(paper) => match (self.paper_notice(paper)?, self.electives(paper)) {
                (notice, Some(electives)) => Document::ElectivePaper(notice, electives.clone()),
                (notice, None) => Document::Paper(notice),
            },
            DocumentKey::Languages(paper) => self.languages_document(paper)?,
            DocumentKey::Release(paper) => Document::Release(registry.release(paper)?),
            DocumentKey::Gate(sitting) => Document::Gate(registry.gate(sitting, site)?.gate.clone()),
            DocumentKey::Check(paper) => Document::Check(registry.gates.checks.get(&paper)?.check),
            DocumentKey::Withdrawal(paper) => Document::Withdrawal(Withdrawal {
                paper,
                reason: registry.consent.withdrawals.get(&paper)?.reason.clone(),
            }),
        })
    }

    /// Lists an exam's title, pages, lock and signed editions. The editions of the board's exams go to every district,
    /// so that any single node can tell a restored centre that an exam was closed.
    pub(crate) fn documents_of_exam(
        &self,
        site: Site,
        exam: ExamId,
    ) -> impl Iterator<Item = (Revision, DocumentKey)> {
        let editions = self.editions(exam).filter_map(move |row| match &row.stage {
            Stage::Signed(signature, revision) => {
                let named = SignedEdition::new(exam, row.edition.number, signature.mac);
                Some((*revision, DocumentKey::Edition(named)))
            }
            Stage::Writing | Stage::TakingBack(_) => None,
        });
        self.exam_documents(site, exam)
            .chain(self.lock_document(exam))
            .chain(editions)
    }

    fn edition_notice(&self, district: DistrictId, named: SignedEdition) -> Option<EditionNotice> {
        let row = self.edition(named.exam, named.number)?;
        let closed = row.edition.sittings.iter().filter_map(|id| self.sitting(*id));
        let theirs = closed.filter(|sitting| sitting.districts.contains(&district));
        (row.signature()?.mac == named.mac).then(|| EditionNotice::new(named, theirs))
    }

    fn district_document(&self, site: Site) -> Option<District> {
        Some(District {
            id: site.district,
            name: self.registry.districts.get(&site.district)?.name.clone(),
            token_key: self.registry.token_key(site),
            code_key: self.registry.shared_keys().1,
        })
    }

    /// Returns the addresses of all joined nodes and all coordinators, except removed ones.
    pub fn directory(&self) -> Directory {
        self.directory_of(self.nodes())
    }

    /// Returns the list of machines for a site's feed: the coordinators and the site's own nodes. Until sites have
    /// their own keys it lists all nodes, because older coordinators may send the whole list.
    fn directory_at(&self, site: Site) -> Directory {
        if self.has_site_keys() {
            self.directory_of(self.nodes_at(site))
        } else {
            self.directory()
        }
    }

    fn directory_of<'a>(&self, nodes: impl Iterator<Item = (NodeId, &'a NodeRow)>) -> Directory {
        let coordinators = self.registry.coordinators.values();
        Directory {
            nodes: nodes.filter_map(|(id, row)| node_entry(id, row)).collect(),
            coordinators: coordinators
                .filter(|row| !row.removed)
                .map(|row| row.entry.clone())
                .collect(),
        }
    }

    fn paper_notice(&self, paper: PaperRef) -> Option<PaperNotice> {
        let row = self.registry.papers.get(&paper)?;
        Some(PaperNotice {
            paper,
            blob: row.blob,
            bytes: row.bytes,
            outline: row.outline.clone(),
        })
    }
}

fn node_entry(id: NodeId, row: &NodeRow) -> Option<NodeEntry> {
    let contact = row.contact.as_ref()?;
    Some(NodeEntry {
        id,
        name: row.name.clone(),
        district: row.district,
        link_address: contact.link_address.clone(),
        candidate_url: contact.candidate_url.clone(),
        signing_key: contact.signing_key,
    })
}

//! The feed of a district: which documents it must have, each with a revision that no other document of it shares, so
//! that a node goes on exactly after the last one it stored.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    amendment::SittingAmendment,
    exam::{EditionNotice, SignedEdition},
    feed::{
        Directory, District, Document, DocumentKey, FeedEntry, HeldDocument, NodeEntry, PaperNotice,
        RosterPage, Withdrawal,
    },
    ids::{CandidateId, DistrictId, NodeId, PaperRef, Revision},
    time::Instant,
};

use crate::{closing::Stage, registry::NodeRow, row::Offset, state::State};

impl State {
    /// The documents of a district newer than `after`, oldest first, at most `max`. None for an unknown district.
    pub fn feed(&self, district: DistrictId, after: Revision, max: usize) -> Vec<FeedEntry> {
        // Every node asks after every delivery.
        if after >= self.revision() {
            return Vec::new();
        }
        let mut index = self.feed_index(district);
        index.retain(|(revision, _)| *revision > after);
        index.sort_unstable();
        index.truncate(max);
        index
            .into_iter()
            .filter_map(|(revision, key)| {
                let document = self.document(district, key)?;
                Some(FeedEntry { revision, document })
            })
            .collect()
    }

    /// The roster pages that a node need not be asked about, because reading those of all years at each connection would take minutes.
    ///
    /// After a restore, one revision can stand for two contents. But a node that holds a sitting exactly as it is here, with its random
    /// secret, had this centre's history then. If that sitting closed before `before`, older pages are compared by their revisions alone.
    pub fn settled_pages(
        &self,
        district: DistrictId,
        held: &BTreeMap<DocumentKey, HeldDocument>,
        before: Instant,
    ) -> BTreeSet<DocumentKey> {
        let over = self
            .registry
            .sittings_in(district)
            .filter(|row| self.last_close(&row.sitting) < before);
        let shared = over.filter_map(|row| {
            let (key, revision) = (DocumentKey::Sitting(row.sitting.id), row.revision);
            let entry = FeedEntry {
                revision,
                document: self.document(district, key)?,
            };
            (*held.get(&key)? == HeldDocument::of(&entry)).then_some(revision)
        });
        let shared = shared.max().unwrap_or_default();
        let is_settled = |(revision, key): &(Revision, DocumentKey)| {
            matches!(
                key,
                DocumentKey::Roster(_)
                    | DocumentKey::Needs(_)
                    | DocumentKey::Seats(_)
                    | DocumentKey::Choices(_)
                    | DocumentKey::Entrants(..)
            ) && *revision < shared
                && held.get(key).is_some_and(|theirs| theirs.revision == *revision)
        };
        self.feed_index(district)
            .into_iter()
            .filter(is_settled)
            .map(|(_, key)| key)
            .collect()
    }

    /// The feed's latest revision. A node that has every document up to it has all there is.
    pub fn revision(&self) -> Revision {
        self.registry.counters().revision
    }

    /// Which documents a district has, and since when. Building them comes after, only for those that are asked for.
    pub fn feed_index(&self, district: DistrictId) -> Vec<(Revision, DocumentKey)> {
        let registry = &self.registry;
        let Some(row) = registry.districts.get(&district) else {
            return Vec::new();
        };
        let mut index = vec![(row.revision, DocumentKey::District)];
        let former = registry.former_token_keys();
        index.extend(former.map(|(revision, _)| (revision, DocumentKey::FormerKeys)));
        let (authorities, orders) = (registry.authorities.get(&()), registry.reopenings.get(&district));
        index.extend(authorities.map(|row| (row.revision, DocumentKey::Authorities)));
        index.extend(orders.map(|row| (row.revision, DocumentKey::Reopenings)));
        let web = registry.web_in(district).map(|(_, row)| row.revision).max();
        index.extend(web.map(|revision| (revision, DocumentKey::WebCertificates)));
        if registry.counters().directory > Revision(0) {
            index.push((registry.counters().directory, DocumentKey::Directory));
        }
        let all_pages = (district, Offset(0))..=(district, Offset(u32::MAX));
        let needs = registry.needs_pages.range(all_pages.clone());
        index.extend(needs.map(|((_, page), row)| (row.revision, DocumentKey::Needs(page.0))));
        let seats = registry.seats_pages.range(all_pages.clone());
        index.extend(seats.map(|((_, page), row)| (row.revision, DocumentKey::Seats(page.0))));
        let choices = registry.choices_pages.range(all_pages.clone());
        index.extend(choices.map(|((_, page), row)| (row.revision, DocumentKey::Choices(page.0))));
        let pages = registry.pages.range(all_pages);
        index.extend(pages.map(|((_, page), row)| (row.revision, DocumentKey::Roster(page.0))));
        index.extend(self.exam_documents(district));
        index.extend(self.edition_documents());
        let sittings = registry.sittings_in(district);
        index.extend(sittings.map(|row| (row.revision, DocumentKey::Sitting(row.sitting.id))));
        for (paper, sitting) in registry.papers_in(district) {
            if let Some(row) = registry.papers.get(&paper) {
                let revision = row.revision.max(sitting.paper_revision());
                index.push((revision, DocumentKey::Paper(paper)));
            }
            if let Some(row) = registry.releases.get(&paper) {
                let revision = row.revision.max(sitting.release_revision());
                index.push((revision, DocumentKey::Release(paper)));
            }
            if let Some(row) = registry.gates.checks.get(&paper) {
                let revision = row.revision.max(registry.gates.check_revision(sitting));
                index.push((revision, DocumentKey::Check(paper)));
            }
            if let Some(row) = registry.consent.withdrawals.get(&paper) {
                let revision = row.revision.max(registry.gates.withdrawal_revision(sitting));
                index.push((revision, DocumentKey::Withdrawal(paper)));
            }
        }
        let amendments = registry
            .amendments
            .by_district
            .iter()
            .filter(|((_, of), _)| *of == district);
        index.extend(amendments.map(|((sitting, _), row)| (row.revision, DocumentKey::Amendment(*sitting))));
        let telephone = registry.amendments.telephone_keys.get(&district);
        index.extend(telephone.map(|(revision, _)| (*revision, DocumentKey::TelephoneKey)));
        let gates = registry.gates.of_sittings.iter();
        let theirs = gates.filter(|((_, of), _)| *of == district);
        index.extend(theirs.map(|((sitting, _), row)| (row.revision, DocumentKey::Gate(*sitting))));
        index
    }

    /// Builds one document of [`Self::feed_index`]; `None` if what it tells of does not exist.
    pub fn document(&self, district: DistrictId, key: DocumentKey) -> Option<Document> {
        let registry = &self.registry;
        Some(match key {
            DocumentKey::District => Document::District(self.district_document(district)?),
            DocumentKey::FormerKeys => Document::FormerKeys(registry.former_token_keys()?.1),
            DocumentKey::Authorities => {
                Document::Authorities(registry.cluster.get(&())?.ca_certificate.clone())
            }
            DocumentKey::Reopenings => {
                Document::Reopenings(registry.reopenings.get(&district)?.orders.clone())
            }
            DocumentKey::WebCertificates => {
                let chains = registry
                    .web_in(district)
                    .map(|(node, row)| (node, row.chain.clone()));
                Document::WebCertificates(chains.collect())
            }
            DocumentKey::Directory => Document::Directory(self.directory()),
            DocumentKey::Roster(page) => Document::Roster(self.roster_page(district, page)),
            DocumentKey::Entrants(exam, page) => Document::Entrants(self.entrants_page(district, exam, page)),
            DocumentKey::ExamTitle(exam) => {
                Document::ExamTitle(exam, self.exam(exam)?.settings.title.clone())
            }
            DocumentKey::Edition(named) => Document::Edition(self.edition_notice(district, named)?),
            DocumentKey::Needs(page) => Document::Needs(registry.needs_page(district, page)),
            DocumentKey::Seats(page) => Document::Seats(registry.seats_page(district, page)),
            DocumentKey::Sitting(id) => match (self.sitting(id)?.clone(), self.replacement(id)) {
                (sitting, Some(replacement)) => Document::Replacement(sitting, replacement.clone()),
                (sitting, None) => Document::Sitting(sitting),
            },
            DocumentKey::Amendment(sitting) => Document::Amendment(SittingAmendment {
                sitting,
                order_secret: self.sitting(sitting)?.order_secret,
                amendment: registry
                    .amendments
                    .by_district
                    .get(&(sitting, district))?
                    .amendment
                    .clone(),
            }),
            DocumentKey::TelephoneKey => Document::TelephoneKey(self.telephone_key(district)?),
            DocumentKey::Choices(page) => Document::Choices(registry.choices_page(district, page)),
            DocumentKey::Paper(paper) => match (self.paper_notice(paper)?, self.electives(paper)) {
                (notice, Some(electives)) => Document::ElectivePaper(notice, electives.clone()),
                (notice, None) => Document::Paper(notice),
            },
            DocumentKey::Release(paper) => Document::Release(registry.release(paper)?),
            DocumentKey::Gate(sitting) => {
                Document::Gate(registry.gates.of_sittings.get(&(sitting, district))?.gate.clone())
            }
            DocumentKey::Check(paper) => Document::Check(registry.gates.checks.get(&paper)?.check),
            DocumentKey::Withdrawal(paper) => Document::Withdrawal(Withdrawal {
                paper,
                reason: registry.consent.withdrawals.get(&paper)?.reason.clone(),
            }),
        })
    }

    /// Like an exam's title, they go to every district: any one node can then tell a restored centre of a closing.
    fn edition_documents(&self) -> impl Iterator<Item = (Revision, DocumentKey)> {
        self.all_editions().filter_map(|(exam, row)| match &row.stage {
            Stage::Signed(signature, revision) => {
                let named = SignedEdition::new(exam, row.edition.number, signature.mac);
                Some((*revision, DocumentKey::Edition(named)))
            }
            Stage::Writing | Stage::TakingBack(_) => None,
        })
    }

    fn edition_notice(&self, district: DistrictId, named: SignedEdition) -> Option<EditionNotice> {
        let row = self.edition(named.exam, named.number)?;
        let closed = row.edition.sittings.iter().filter_map(|id| self.sitting(*id));
        let theirs = closed.filter(|sitting| sitting.districts.contains(&district));
        (row.signature()?.mac == named.mac).then(|| EditionNotice::new(named, theirs))
    }

    fn district_document(&self, id: DistrictId) -> Option<District> {
        let row = self.registry.districts.get(&id)?;
        let (token_key, code_key) = self.registry.shared_keys();
        Some(District {
            id,
            name: row.name.clone(),
            token_key,
            code_key,
        })
    }

    /// All nodes that have joined and not left, and the coordinators that are there.
    pub fn directory(&self) -> Directory {
        let nodes = self.nodes();
        let coordinators = self.registry.coordinators.values();
        Directory {
            nodes: nodes.filter_map(|(id, row)| node_entry(id, row)).collect(),
            coordinators: coordinators
                .filter(|row| !row.removed)
                .map(|row| row.entry.clone())
                .collect(),
        }
    }

    fn roster_page(&self, district: DistrictId, page: u32) -> RosterPage {
        let held = self.registry.page_index.get(&(district, Offset(page)));
        let candidates = held
            .into_iter()
            .flatten()
            .filter_map(|id| self.candidate(CandidateId(id)).cloned())
            .collect();
        RosterPage { page, candidates }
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

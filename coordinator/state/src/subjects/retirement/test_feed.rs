//! Lists the documents of a district's current tests. Only the district's own nodes get them, and a walled test's notice
//! always has a lower revision than its other documents.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    exam::ExamId,
    feed::{DocumentKey, HeldDocument},
    ids::{PaperRef, Revision},
    site::Site,
    sitting::Sitting,
};

use super::Audience;
use crate::state::State;

type Index = BTreeMap<DocumentKey, Revision>;

impl Audience {
    fn gets_tests(self) -> bool {
        self.with_tests && self.site.venue.is_none()
    }
}

impl State {
    pub(super) fn test_index(&self, audience: Audience) -> Index {
        let (site, mut index, mut papers) = (audience.site, Index::new(), BTreeSet::new());
        if !audience.gets_tests() {
            return index;
        }
        let list = self.retired_tests(site.district);
        index.extend(list.map(|(revision, _)| (DocumentKey::RetiredTests, *revision)));
        for exam in self.current_tests(site.district) {
            index.extend(
                self.test(exam)
                    .map(|test| (DocumentKey::Test(exam), test.revision)),
            );
            if !self.is_examiners_exam(Some(exam)) {
                continue;
            }
            let least = self.least_revision(exam);
            let own = self.documents_of_exam(site, exam);
            index.extend(own.map(|(revision, key)| (key, revision.max(least))));
            for sitting in self.sittings_in(Some(exam)) {
                add(&mut index, self.revisions_of_sitting(site, sitting), least);
                papers.insert(sitting.paper);
            }
        }
        for paper in papers {
            // A paper returns with any of its sittings. Retired sittings count too, so that its revision never falls.
            let least = self.sittings_on(paper).filter_map(|one| {
                let planned = self.registry.sittings.get(&one.id)?.revision;
                Some(planned.max(self.least_revision(one.exam()?)))
            });
            add(
                &mut index,
                self.revisions_of_paper(paper),
                least.max().unwrap_or_default(),
            );
        }
        index
    }

    /// Whether a node's document that [`Self::feed_index_for`] lacks belongs to a retired test, and so was not lost in a
    /// restore. A document that is newer than the retirement comes from a lost history.
    pub fn is_of_retired_test(&self, audience: Audience, held: &HeldDocument) -> bool {
        let (district, key) = (audience.site.district, held.key);
        let is_here = |exam: ExamId| self.test(exam).is_some_and(|test| test.district == district);
        let is_retired = |exam: ExamId| is_here(exam) && self.registry.active.retired.contains(&exam);
        let is_past = |one: &Sitting| one.exam().is_some_and(is_retired);
        let list = self.retired_tests(district).filter(|_| audience.gets_tests());
        list.is_some_and(|(revision, _)| held.revision < *revision)
            && (matches!(key, DocumentKey::Test(exam) if is_here(exam))
                || key.exam().is_some_and(is_retired)
                || key.sitting().and_then(|id| self.sitting(id)).is_some_and(is_past)
                || key
                    .paper()
                    .is_some_and(|paper| self.sittings_on(paper).any(is_past)))
    }

    fn least_revision(&self, exam: ExamId) -> Revision {
        Revision(self.test(exam).map_or(0, |test| test.revision.0 + 1))
    }

    fn revisions_of_sitting(&self, site: Site, sitting: &Sitting) -> [(DocumentKey, Option<Revision>); 3] {
        let (registry, id) = (&self.registry, sitting.id);
        [
            (
                DocumentKey::Sitting(id),
                registry.sittings.get(&id).map(|row| row.revision),
            ),
            (
                DocumentKey::Amendment(id),
                registry.amendment_row(id, site).map(|row| row.revision),
            ),
            (
                DocumentKey::Gate(id),
                registry.gate(id, site).map(|row| row.revision),
            ),
        ]
    }

    fn revisions_of_paper(&self, paper: PaperRef) -> [(DocumentKey, Option<Revision>); 5] {
        let registry = &self.registry;
        let sealed = registry.papers.get(&paper).map(|row| row.revision);
        let withdrawal = registry.consent.withdrawals.get(&paper);
        [
            (DocumentKey::Paper(paper), sealed),
            (
                DocumentKey::Languages(paper),
                self.paper_languages(paper).and(sealed),
            ),
            (
                DocumentKey::Release(paper),
                registry.releases.get(&paper).map(|row| row.revision),
            ),
            (
                DocumentKey::Check(paper),
                registry.gates.checks.get(&paper).map(|row| row.revision),
            ),
            (DocumentKey::Withdrawal(paper), withdrawal.map(|row| row.revision)),
        ]
    }
}

/// Adds the documents that exist, each with at least the revision `least`.
fn add(
    index: &mut Index,
    documents: impl IntoIterator<Item = (DocumentKey, Option<Revision>)>,
    least: Revision,
) {
    let existing = documents
        .into_iter()
        .filter_map(|(key, revision)| Some((key, revision?.max(least))));
    index.extend(existing);
}

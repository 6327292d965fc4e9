//! Retires past sittings: removes them from the feed with their papers and candidates, and brings back whatever is
//! needed again. The centre itself keeps everything, and so do nodes that are too old to read [`Retired`].
//!
//! Every document that leaves or returns gets a new revision, so a node that follows the feed learns of it without
//! comparing contents. Examiners' tests are too many to be listed, and retire by the rule in `current_tests`.

mod current_tests;
mod test_feed;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use numbered::numbered;
use protocol::{
    exam::{EntrantsPage, ExamId},
    feed::{Document, DocumentKey, Retired, RetiredTests},
    ids::{DistrictId, PaperRef, Revision, SittingId},
    site::Site,
    time::Instant,
};
use roaring::{MultiOps, RoaringBitmap};
use serde::{Deserialize, Serialize};

pub use self::current_tests::TEST_RETIRED_AFTER_MS;
use crate::{
    model::{
        command::{Audit::Audited, CommandSpec, Retry::Idempotent},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    rules::Rules,
    state::State,
    storage::{any_table::tables, row::Offset, table::Table},
    tables::registry::Terms,
};

/// The time after its end at which a sitting is retired. An exam's sitting must also be closed. By default nodes keep
/// their logs for 30 days, and accept late answers for 7.
pub const RETIRED_AFTER_MS: i64 = 90 * 86_400_000;

tables! {
    pub(crate) struct Retirements {
        by_district: Table<DistrictId, RetirementRow> = Table::new(125_u8),
        /// The tests that are in their district's feed.
        current_tests: Table<(DistrictId, ExamId), current_tests::CurrentTest> = Table::new(223_u8),
        /// The document that retires a district's other tests, with its revision.
        retired_tests: Table<DistrictId, (Revision, RetiredTests)> = Table::new(224_u8),
    }
}

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum RetirementCommand {
    /// Retires a district's sittings that are long over, and brings back whatever a current sitting needs. The leader
    /// proposes it.
    Review(DistrictId) = 0,
}

/// The reader of a feed. Converting from a `Site` or `DistrictId` includes the examiners' tests.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Audience {
    /// The site whose documents the nodes receive.
    pub site: Site,
    /// Whether the examiners' tests are included, which a venue's nodes never get.
    pub with_tests: bool,
}

/// Everything that is retired from a district's feed.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
struct Past {
    listed: Retired,
    /// The retired exams. Their pages of registrations are sent empty.
    exams: BTreeSet<ExamId>,
    /// The retired candidates of the roster. No feed has the roster, but a replayed review must write the same row.
    people: RoaringBitmap,
}

/// A district's retired documents, and the revision at which each last left the feed or returned to it.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
struct RetirementRow {
    past: Past,
    /// The revision of [`Past::listed`].
    revision: Revision,
    sittings: BTreeMap<SittingId, Revision>,
    papers: BTreeMap<PaperRef, Revision>,
    exams: BTreeMap<ExamId, Revision>,
    /// The roster's pages, which are kept for the same reason as [`Past::people`].
    pages: BTreeMap<u32, Revision>,
}

impl From<Site> for Audience {
    fn from(site: Site) -> Self {
        Self {
            site,
            with_tests: true,
        }
    }
}

impl From<DistrictId> for Audience {
    fn from(district: DistrictId) -> Self {
        Site::from(district).into()
    }
}

impl RetirementRow {
    fn changed_at(&self, key: DocumentKey) -> Option<&Revision> {
        if let DocumentKey::Entrants(exam, _) = key {
            return self.exams.get(&exam);
        }
        let of_sitting = key.sitting().and_then(|id| self.sittings.get(&id));
        of_sitting.or_else(|| self.papers.get(&key.paper()?))
    }
}

impl State {
    /// Like [`Self::feed_index`], but with the current tests, and without the documents that are retired for this
    /// audience.
    pub fn feed_index_for(&self, audience: Audience) -> Vec<(Revision, DocumentKey)> {
        let (mut index, tests) = (self.board_index(audience), self.test_index(audience));
        // One PC's sole officer may have planned an examiner's paper too, and no key may be listed twice.
        index.retain(|(_, key)| !tests.contains_key(key));
        index.extend(tests.into_iter().map(|(key, revision)| (revision, key)));
        index
    }

    fn board_index(&self, audience: Audience) -> Vec<(Revision, DocumentKey)> {
        let Some(row) = self.retirement(audience) else {
            return self.feed_index(audience.site);
        };
        let mut index = self.feed_index_without(audience.site, &row.past.listed);
        for (revision, key) in &mut index {
            *revision = row
                .changed_at(*key)
                .map_or(*revision, |changed| *changed.max(revision));
        }
        index.push((row.revision, DocumentKey::Retired));
        index
    }

    /// Builds one document of [`Self::feed_index_for`].
    pub fn document_for(&self, audience: Audience, key: DocumentKey) -> Option<Document> {
        match (self.retirement(audience).map(|row| &row.past), key) {
            (Some(past), DocumentKey::Retired) => Some(Document::Retired(past.listed.clone())),
            (Some(past), DocumentKey::Entrants(exam, page)) if past.exams.contains(&exam) => {
                Some(Document::Entrants(EntrantsPage::new(exam, page, Vec::new())))
            }
            _ => self.document(audience.site, key),
        }
    }

    /// Whether [`RetirementCommand::Review`] would change anything in the district.
    pub fn is_retirement_due(&self, district: DistrictId, at: Instant) -> bool {
        let (before, now) = self.review(district, at);
        before != now || self.is_test_review_due(district, at)
    }

    /// Whether a sitting needs something that is currently retired in the district.
    pub fn lacks_retired(&self, district: DistrictId, at: Instant) -> bool {
        self.retirement(district.into()).is_some() && {
            let (before, now) = self.review(district, at);
            !(before.listed.sittings.is_subset(&now.listed.sittings)
                && before.listed.papers.is_subset(&now.listed.papers)
                && before.exams.is_subset(&now.exams)
                && before.people.is_subset(&now.people))
        }
    }

    fn retirement(&self, audience: Audience) -> Option<&RetirementRow> {
        self.subjects.retirements.by_district.get(&audience.site.district)
    }

    /// Returns what is retired in a district now, and what should be retired at time `at`. A sitting is retired only
    /// together with its reserves.
    fn review(&self, district: DistrictId, at: Instant) -> (Past, Past) {
        let before = self
            .retirement(district.into())
            .map_or_default(|row| row.past.clone());
        let all = self.registry.terms_in(district);
        let all: Vec<Terms<'_>> = all.filter(|terms| !self.is_examiners_exam(terms.exam)).collect();
        let is_live = |terms: &&Terms<'_>| {
            let is_open = terms.exam.is_some() && !self.is_closed(terms.planned.id);
            is_open || at.since_ms(terms.ends()) < RETIRED_AFTER_MS
        };
        let live: BTreeSet<SittingId> = all.iter().filter(is_live).map(|terms| terms.original).collect();
        let (live, over): (Vec<&Terms<'_>>, Vec<_>) =
            all.iter().partition(|terms| live.contains(&terms.original));
        let mut now = Past::default();
        for terms in &over {
            now.listed.sittings.insert(terms.planned.id);
            now.listed.papers.insert(terms.planned.paper);
            now.exams.extend(terms.exam);
        }
        for terms in &live {
            now.listed.papers.remove(&terms.planned.paper);
            if let Some(exam) = terms.exam {
                now.exams.remove(&exam);
            }
        }
        let rostered = |terms: &Terms<'_>| terms.exam.is_none().then(|| self.registry.admitted(terms));
        // Retire only the people of newly retired sittings. Somebody who joins a roster batch after its sitting was
        // retired is waiting for another sitting.
        let newly = over
            .into_iter()
            .filter(|terms| !before.listed.sittings.contains(&terms.planned.id));
        now.people = (newly.filter_map(rostered).union() | &before.people)
            - live.into_iter().filter_map(rostered).union();
        (before, now)
    }

    fn retire(&mut self, district: DistrictId, at: Instant, changes: &mut Changes) {
        let (before, now) = self.review(district, at);
        if before == now {
            return;
        }
        let mut row = self.retirement(district.into()).cloned().unwrap_or_default();
        let revision = self.registry.bump(changes);
        mark(
            &mut row.sittings,
            &before.listed.sittings,
            &now.listed.sittings,
            revision,
        );
        mark(
            &mut row.papers,
            &before.listed.papers,
            &now.listed.papers,
            revision,
        );
        mark(&mut row.exams, &before.exams, &now.exams, revision);
        let moved = &before.people ^ &now.people;
        let pages = self
            .retired
            .roster
            .page_index
            .range((district, Offset(0))..=(district, Offset(u32::MAX)));
        let changed = pages.filter(|(_, people)| !people.is_disjoint(&moved));
        row.pages.extend(changed.map(|((_, page), _)| (page.0, revision)));
        if before.listed != now.listed {
            row.revision = revision;
        }
        row.past = now;
        self.subjects.retirements.by_district.put(changes, district, row);
    }
}

/// Records `revision` for every key that is in only one of `before` and `now`.
fn mark<K: Ord + Copy>(
    marks: &mut BTreeMap<K, Revision>,
    before: &BTreeSet<K>,
    now: &BTreeSet<K>,
    revision: Revision,
) {
    marks.extend(before.symmetric_difference(now).map(|key| (*key, revision)));
}

impl Rules for RetirementCommand {
    fn spec(&self) -> CommandSpec {
        CommandSpec::new("review what nodes keep", 9, Idempotent, Audited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        let Self::Review(district) = self;
        state.registry.known_district(*district).map(drop)
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let Self::Review(district) = self;
        state.retire(*district, at, changes);
        state.review_tests(*district, at, changes);
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        let Self::Review(district) = self;
        state.registry.district_names([district])
    }
}

/// The golden commands run too early to retire anything, so the row's bytes are in [`tests`].
#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    let review = crate::SubjectCommand::Retirement(RetirementCommand::Review(DistrictId(1)));
    crate::tests::Golden {
        commands: vec![("0f 00 01", review, "level 9|review what nodes keep|Poona||")],
        rows: &[],
    }
}

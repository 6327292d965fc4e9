//! Writes registrations, and updates the feed pages that send them to their sites. A registration stays on its page
//! while it stays at its site, so changing it resends only one page.

use std::collections::BTreeSet;

use exams::Registration;
use protocol::{
    exam::{Entrant, EntrantsPage, ExamId},
    feed::DocumentKey,
    hash::Hash,
    ids::{CandidateId, Revision},
    roster::Candidate,
    site::{Site, rehash},
    time::Instant,
};
use roaring::RoaringBitmap;
use serde::{Deserialize, Serialize};

use super::{RegistrationRow, Removed, seated_at};
use crate::{model::effects::Changes, state::State, storage::row::Offset};

/// The feed revisions of one page of registrations.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct EntrantsRow {
    revision: Revision,
    /// The revision at which the page was created.
    since: Revision,
}

/// The feed pages of registrations that a command has changed so far.
#[derive(Default)]
pub(super) struct Touched(BTreeSet<((Site, ExamId), Offset)>);

impl Touched {
    fn add(&mut self, exam: ExamId, row: &RegistrationRow) {
        let site = row.site().filter(|_| row.removed.is_none());
        self.0.extend(site.map(|site| ((site, exam), Offset(row.page))));
    }
}

impl State {
    /// Writes a registration and updates the indexes. No other code writes registrations. Call [`Self::send_entrants`]
    /// afterwards.
    pub(super) fn put_registration(
        &mut self,
        key @ (exam, _): (ExamId, CandidateId),
        registration: Registration,
        removed: Option<Box<Removed>>,
        (touched, changes): (&mut Touched, &mut Changes),
    ) {
        self.note_move(key, &registration, changes);
        let site = seated_at(&registration).map(|venue| self.registry.serving(venue));
        let (exams, cohorts) = (&mut self.subjects.exams, &mut self.registry.cohorts);
        let held = exams.registrations.get(&key);
        let page = match (held, site) {
            (Some(held), site) if held.removed.is_none() && held.site() == site => held.page,
            (_, Some(site)) => exams.index.page_with_room(site, exam),
            (_, None) => 0,
        };
        if let Some(held) = held {
            touched.add(exam, held);
            exams.index.remove(cohorts, key, held);
        }
        let row = RegistrationRow {
            registration,
            removed,
            page,
            venue: site.and_then(|site| site.venue),
        };
        touched.add(exam, &row);
        exams.index.insert(cohorts, key, &row);
        exams.registrations.put(changes, key, row);
    }

    pub(super) fn send_entrants(&mut self, touched: Touched, changes: &mut Changes) {
        // Always advance the revision, even if no page changed: it invalidates cached views, which also show people who
        // have no district and so are on no page.
        self.registry.bump(changes);
        for page in touched.0 {
            let revision = self.registry.bump(changes);
            let pages = &mut self.subjects.exams.pages;
            let since = pages.get(&page).map_or(revision, |row| row.since);
            pages.put(changes, page, EntrantsRow { revision, since });
        }
    }

    /// Moves the registrations seated at a venue to the feed of the site that now serves it. Call it whenever the venue
    /// may have gained or lost its own nodes.
    pub(crate) fn reroute(&mut self, venue: Site, changes: &mut Changes) {
        let (serving, mut touched) = (self.registry.serving(venue), Touched::default());
        let seated = self.registry.cohorts.exams_at(venue);
        let elsewhere: Vec<_> = seated
            .map(|(exam, ids)| (exam, ids - self.served_by(serving, exam)))
            .collect();
        for (exam, ids) in elsewhere {
            for id in ids.into_iter().map(CandidateId) {
                if let Some(one) = self.registered(exam, id).map(|row| row.registration.clone()) {
                    self.put_registration((exam, id), one, None, (&mut touched, changes));
                }
            }
        }
        if !touched.0.is_empty() {
            self.send_entrants(touched, changes);
        }
    }

    /// Gives every feed page of registrations a new revision, so that it is resent. Call it when the access code hashes
    /// in the pages have changed.
    pub(crate) fn resend_entrants(&mut self, changes: &mut Changes) {
        let all = self.subjects.exams.pages.iter().map(|(page, _)| *page);
        self.send_entrants(Touched(all.collect()), changes);
    }

    pub(crate) fn served_by(&self, site: Site, exam: ExamId) -> RoaringBitmap {
        self.subjects.exams.index.served_by(site, exam)
    }

    /// The revision at which a site first got any of an exam's registrations.
    pub(crate) fn has_exam_since(&self, site: Site, exam: ExamId) -> Option<Revision> {
        Some(self.subjects.exams.pages.get(&((site, exam), Offset(0)))?.since)
    }

    /// Replaces a candidate's access code in all their exams. Does nothing for a candidate who is in no exam.
    pub(super) fn set_code(
        &mut self,
        (id, code_hash): (CandidateId, Hash),
        at: Instant,
        touched: &mut Touched,
        changes: &mut Changes,
    ) {
        let exams = &mut self.subjects.exams;
        let Some(mut person) = exams
            .people
            .get(&id)
            .filter(|person| person.code_hash != code_hash)
            .cloned()
        else {
            return;
        };
        for exam in &person.exams {
            exams
                .registrations
                .get(&(*exam, id))
                .into_iter()
                .for_each(|row| touched.add(*exam, row));
        }
        person.code_hash = code_hash;
        exams.people.put(changes, id, person.clone());
        for exam in person.exams {
            self.note_new_code(exam, at, changes);
        }
        self.revise_certificate_of(id, at, changes);
    }

    /// Copies an access code that was set in the roster to the candidate's exams.
    pub(crate) fn share_code(
        &mut self,
        id: CandidateId,
        code_hash: Hash,
        at: Instant,
        changes: &mut Changes,
    ) {
        let mut touched = Touched::default();
        self.set_code((id, code_hash), at, &mut touched, changes);
        if !touched.0.is_empty() {
            self.send_entrants(touched, changes);
        }
    }

    /// Lists an exam's entries in a site's feed index: its title, and the site's pages of registrations.
    pub(crate) fn exam_documents(
        &self,
        site: Site,
        exam: ExamId,
    ) -> impl Iterator<Item = (Revision, DocumentKey)> {
        let own = ((site, exam), Offset(0))..=((site, exam), Offset(u32::MAX));
        let pages = self.subjects.exams.pages.range(own);
        let title = self
            .exam(exam)
            .map(|row| (row.revision, DocumentKey::ExamTitle(exam)));
        let pages = pages.map(move |((_, page), row)| (row.revision, DocumentKey::Entrants(exam, page.0)));
        title.into_iter().chain(pages)
    }

    /// Builds one feed page of registrations. It must contain nothing from [`Registration::details`].
    pub(crate) fn entrants_page(&self, site: Site, exam: ExamId, page: u32) -> EntrantsPage {
        let code_key = self.registry.code_key(site);
        let entrant = |id| {
            let (one, code_hash) = (&self.registered(exam, id)?.registration, self.code_hash(id)?);
            let candidate = Candidate {
                id,
                district: site.district,
                name: one.name.clone(),
                roll: one.shown_roll().to_owned(),
                batch: String::new(),
                extra_permille: one.extra_permille,
                code_hash: code_key.map_or(code_hash, |key| rehash(&key, id, code_hash)),
            };
            Some(Entrant::new(
                candidate,
                one.sitting,
                one.seat.clone(),
                one.choices.clone(),
                one.needs.clone(),
            ))
        };
        let ids = self.subjects.exams.index.on_page(site, exam, page);
        EntrantsPage::new(exam, page, ids.filter_map(entrant).collect())
    }
}

//! Writes registrations, and sends them to their districts. A registration keeps its page while it stays in the district, so a change of
//! one sends one page again.

use std::collections::BTreeSet;

use exams::Registration;
use protocol::{
    exam::{Entrant, EntrantsPage, ExamId},
    feed::DocumentKey,
    hash::Hash,
    ids::{CandidateId, DistrictId, Revision},
    roster::Candidate,
    time::Instant,
};

use super::{RegistrationRow, Removed};
use crate::{effects::Changes, registry::PageRow, row::Offset, state::State};

/// The pages that a command has changed so far.
#[derive(Default)]
pub(super) struct Touched(BTreeSet<((DistrictId, ExamId), Offset)>);

impl Touched {
    fn add(&mut self, exam: ExamId, row: &RegistrationRow) {
        let district = row.registration.district.filter(|_| row.removed.is_none());
        self.0
            .extend(district.map(|district| ((district, exam), Offset(row.page))));
    }
}

impl State {
    /// The one place where a registration is written. Call [`Self::send_entrants`] afterwards.
    pub(super) fn put_registration(
        &mut self,
        key @ (exam, _): (ExamId, CandidateId),
        registration: Registration,
        removed: Option<Box<Removed>>,
        (touched, changes): (&mut Touched, &mut Changes),
    ) {
        let (exams, cohorts) = (&mut self.subjects.exams, &mut self.registry.cohorts);
        let held = exams.registrations.get(&key);
        let page = match (held, registration.district) {
            (Some(held), district) if held.removed.is_none() && held.registration.district == district => {
                held.page
            }
            (_, Some(district)) => exams.index.page_with_room(district, exam),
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
        };
        touched.add(exam, &row);
        exams.index.insert(cohorts, key, &row);
        exams.registrations.put(changes, key, row);
    }

    pub(super) fn send_entrants(&mut self, touched: Touched, changes: &mut Changes) {
        // Cached views go by the revision, also of people who have no district.
        self.registry.bump(changes);
        for page in touched.0 {
            let revision = self.registry.bump(changes);
            self.subjects.exams.pages.put(changes, page, PageRow { revision });
        }
    }

    /// Gives somebody another access code in all their exams. Does nothing for those who are in none.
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
    }

    /// The roster has given a candidate this code, which is then also that of their exams.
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

    /// A district's part of the feed's index.
    pub(crate) fn exam_documents(
        &self,
        district: DistrictId,
    ) -> impl Iterator<Item = (Revision, DocumentKey)> {
        let all = ((district, ExamId(0)), Offset(0))..=((district, ExamId(u64::MAX)), Offset(u32::MAX));
        let pages = self.subjects.exams.pages.range(all);
        let titles = self
            .subjects
            .exams
            .all
            .iter()
            .map(|(id, exam)| (exam.revision, DocumentKey::ExamTitle(*id)));
        titles
            .chain(pages.map(|(((_, exam), page), row)| (row.revision, DocumentKey::Entrants(*exam, page.0))))
    }

    /// Nothing of [`Registration::details`] may stand here.
    pub(crate) fn entrants_page(&self, district: DistrictId, exam: ExamId, page: u32) -> EntrantsPage {
        let entrant = |id| {
            let one = &self.registered(exam, id)?.registration;
            let candidate = Candidate {
                id,
                district,
                name: one.name.clone(),
                roll: one.shown_roll().to_owned(),
                batch: String::new(),
                extra_permille: one.extra_permille,
                code_hash: self.code_hash(id)?,
            };
            Some(Entrant::new(
                candidate,
                one.sitting,
                one.seat.clone(),
                one.choices.clone(),
                one.needs.clone(),
            ))
        };
        let ids = self.subjects.exams.index.on_page(district, exam, page);
        EntrantsPage::new(exam, page, ids.filter_map(entrant).collect())
    }
}

//! The public views, which need no sign-in.

use std::cmp::Reverse;

use portal_format::wire::TestsStatus;

use super::{Snapshot, groups, heading, key_of, key_view};
use crate::{
    api::{BoardView, ExamView, KeyView, PublicationView, Refusal},
    error::Error,
    library::{Exam, Live},
};

impl Snapshot {
    /// Builds the view for the start page. It reads no file, so it does not block.
    pub(crate) fn board(&self, tests: &TestsStatus) -> BoardView {
        let mut exams: Vec<_> = self
            .catalogue
            .exams
            .values()
            .filter_map(|one| self.exam(one))
            .collect();
        exams.sort_by_key(|one| {
            Reverse(
                one.next_at
                    .or(one.publications.first().map(|newest| newest.live_at)),
            )
        });
        BoardView {
            name: self.catalogue.board.name.clone(),
            contact: self.catalogue.board.contact.clone(),
            key: self.invitation.board_key.clone(),
            notices: self.catalogue.board.notices.clone(),
            exam_servers: self.catalogue.board.exam_servers.clone(),
            exams,
            has_tests: tests.count > 0,
        }
    }

    /// Returns a cache key: two snapshots with the same version have the same [`Self::board`] for the same tests.
    pub(crate) fn board_version(&self) -> (u64, usize) {
        let live = self.catalogue.exams.values().flat_map(|exam| exam.live(self.now));
        (self.catalogue.generation, live.count())
    }

    pub(crate) fn live(&self, exam: &str, number: u32) -> Result<Live<'_>, Refusal> {
        let exam = self.catalogue.exams.get(exam).ok_or(Refusal::NotFound)?;
        exam.live(self.now)
            .find(|one| one.number() == number)
            .ok_or(Refusal::NotFound)
    }

    pub(crate) fn publication(&self, exam: &str, number: u32) -> Result<PublicationView, Refusal> {
        let live = self.live(exam, number)?;
        let (head, manifest) = (&live.file.head, &live.file.manifest);
        Ok(PublicationView {
            title: manifest.title.clone(),
            heading: heading(live),
            root: live.file.root,
            candidates: manifest.candidates,
            counts: manifest.counts.clone(),
            districts: groups::districts(&head.districts, &manifest.counts),
            shifts: groups::shifts(&head.shifts, &manifest.counts),
            pass_marks: head.pass_marks.clone(),
            qualified_by_award: head.qualified_by_award,
            papers: manifest.papers.keys().cloned().collect(),
        })
    }

    pub(crate) fn keys(&self, live: Live<'_>, paper: &str, medium: &str) -> Result<Vec<KeyView>, Error> {
        let contents = &self.catalogue.contents;
        let (questions, keys) = (contents.questions(live.file, paper)?, contents.keys(live.file)?);
        let key = key_of(&keys, paper, medium).ok_or(Refusal::NotFound)?;
        let view = |no: &protocol::ids::ItemNo| Some(key_view(questions.items.get(no)?, key.item(*no)?));
        Ok(questions.order.iter().filter_map(view).collect())
    }

    fn exam(&self, exam: &Exam) -> Option<ExamView> {
        let (newest, next) = (exam.live(self.now).next(), exam.next(self.now));
        let title = newest
            .map(|one| one.file.manifest.title.as_str())
            .or(next.map(|(title, _)| title))?;
        Some(ExamView {
            exam: exam.name.clone(),
            title: title.into(),
            publications: exam.live(self.now).map(heading).collect(),
            next_at: next.map(|(_, at)| at),
        })
    }
}

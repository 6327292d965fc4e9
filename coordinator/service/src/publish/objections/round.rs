//! A round: the objections to one publication, with their answers. Reading them blocks the thread, and takes the
//! state's lock for only a few at a time.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Bound,
};

use exams::portal::{Objection, QuestionAnswer, ResultAnswer};
use protocol::{
    exam::ExamId,
    ids::{CandidateId, ItemNo, PaperRef},
    time::Instant,
};
use state::portal::Answered;

use crate::{Service, ServiceError, blocking, lookup};

const READ_AT_ONCE: usize = 256;

pub(crate) struct Round {
    pub(super) service: Service,
    pub(super) exam: ExamId,
    /// The exam's short name.
    pub(super) name: String,
    pub(super) number: u32,
    /// When the second officer approved the publication. It used the answer keys that were the latest at that time.
    pub(super) published_at: Instant,
    /// The papers of the exam's closed sittings, by name.
    pub(super) papers: BTreeMap<String, PaperRef>,
    pub(super) answers: BTreeMap<(PaperRef, ItemNo), Answered<QuestionAnswer>>,
}

#[derive(Default)]
pub(crate) struct Counts {
    pub(crate) objections: u32,
    pub(crate) unanswered: u32,
    pub(crate) personal: u32,
    pub(crate) personal_unanswered: u32,
    pub(crate) personal_withdrawn: u32,
}

impl Round {
    pub(crate) fn of(service: &Service, exam: ExamId, number: u32) -> Result<Self, ServiceError> {
        let found = service.centre.read(|state| {
            let known = state.exam(exam)?;
            let closed = state.sittings_of(known).filter(|one| state.is_closed(one.id));
            Some(Self {
                service: service.clone(),
                exam,
                name: known.name.clone(),
                number,
                published_at: state
                    .publications(exam)
                    .find(|one| one.value.number == number)?
                    .at,
                papers: closed.map(|one| (one.paper.to_string(), one.paper)).collect(),
                answers: state
                    .question_answers(exam, number)
                    .map(|(place, one)| (place, one.clone()))
                    .collect(),
            })
        });
        found.ok_or_else(|| ServiceError::not_found(format!("this exam has no publication {number}")))
    }

    pub(crate) fn all_of(service: &Service, exam: ExamId) -> impl Iterator<Item = Self> {
        let numbers: Vec<u32> = service
            .centre
            .read(|state| state.publications(exam).map(|one| one.value.number).collect());
        numbers
            .into_iter()
            .filter_map(move |number| Self::of(service, exam, number).ok())
    }

    /// Looks up the round of an exam's publication, and runs `work` with it on a thread that may block.
    pub(crate) async fn with<T: Send + 'static>(
        service: &Service,
        (exam, number): (&str, u32),
        work: impl FnOnce(&Self) -> Result<T, ServiceError> + Send + 'static,
    ) -> Result<T, ServiceError> {
        let round = Self::of(service, lookup::exam(service, exam)?.id(), number)?;
        blocking::run(move || work(&round)).await?
    }

    /// Iterates over the objections that are not withdrawn, by candidate and item.
    pub(crate) fn objections(&self) -> impl Iterator<Item = (CandidateId, Objection)> {
        self.objections_from(Bound::Unbounded)
            .filter(|(_, one)| !one.is_withdrawn)
    }

    /// Iterates over the objections to the answer key, which experts answer once for each question.
    pub(crate) fn key_objections(&self) -> impl Iterator<Item = (CandidateId, Objection)> {
        self.objections().filter(|(_, one)| !one.is_personal())
    }

    /// Iterates over the objections from `from` on, including withdrawn ones.
    pub(crate) fn objections_from(
        &self,
        mut from: Bound<(CandidateId, ItemNo)>,
    ) -> impl Iterator<Item = (CandidateId, Objection)> {
        let chunks = std::iter::from_fn(move || {
            let some: Vec<_> = self.service.centre.read(|state| {
                let some = state
                    .objections((self.exam, self.number), from)
                    .take(READ_AT_ONCE);
                some.map(|(id, one)| (id, one.clone())).collect()
            });
            let (id, last) = some.last()?;
            from = Bound::Excluded((*id, last.place().1));
            Some(some)
        });
        chunks.flatten().filter(|(_, one)| {
            one.question
                .as_ref()
                .is_none_or(|question| self.papers.contains_key(&question.paper))
        })
    }

    /// Returns the versions of an objection that were replaced after its candidate got a new access code.
    pub(super) fn earlier_versions(&self, id: CandidateId, objection: &Objection) -> Vec<Objection> {
        self.service.centre.read(|state| {
            state
                .earlier_versions(self.exam, id, objection)
                .cloned()
                .collect()
        })
    }

    /// Iterates over every stored version of every objection, including withdrawn ones.
    pub(crate) fn all_versions(&self) -> impl Iterator<Item = (CandidateId, Objection)> {
        self.objections_from(Bound::Unbounded).flat_map(|(id, one)| {
            self.earlier_versions(id, &one)
                .into_iter()
                .chain([one])
                .map(move |one| (id, one))
        })
    }

    /// Returns the board's answer to an objection, as the candidate reads it, or `None` if it is unanswered.
    pub(super) fn answer(&self, id: CandidateId, objection: &Objection) -> Option<ResultAnswer> {
        let Some(question) = objection.question.as_ref().filter(|_| !objection.is_personal()) else {
            return self.service.centre.read(|state| {
                let (of, one) = state.result_answers((self.exam, self.number), id).next()?;
                // The board's one answer covers all responses that the candidate had disputed by then, so a later
                // dispute counts as unanswered.
                let is_covered = objection.question.is_none() || objection.at <= one.at;
                (of == id && is_covered).then(|| one.answer.clone())
            });
        };
        let one = self
            .answers
            .get(&(*self.papers.get(&question.paper)?, question.item))?;
        Some(one.answer.for_medium(&objection.medium))
    }

    pub(crate) fn counts(&self) -> Counts {
        let mut counts = Counts::default();
        for (id, one) in self.objections_from(Bound::Unbounded) {
            if one.is_withdrawn {
                counts.personal_withdrawn += u32::from(one.is_personal());
                continue;
            }
            let unanswered = u32::from(self.answer(id, &one).is_none());
            counts.objections += 1;
            counts.unanswered += unanswered;
            if one.is_personal() {
                counts.personal += 1;
                counts.personal_unanswered += unanswered;
            }
        }
        counts
    }

    pub(super) fn answered_papers(&self) -> BTreeSet<PaperRef> {
        self.answers.keys().map(|(paper, _)| *paper).collect()
    }
}

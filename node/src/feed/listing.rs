//! One view of a candidate for both kinds of list: the roster, whose candidates sit by batch, and the list of those
//! registered for an exam (its entrants). Code that needs a candidate's name, extra time, seat or choices for a sitting
//! looks them up here, passing [`Sitting::exam`].

use std::sync::Arc;

use protocol::{
    amendment::Replacement,
    choices::Choices,
    exam::{Entrant, ExamId, default_sitting},
    hall::Seat,
    ids::{CandidateId, SittingId},
    needs::{Need, Needs},
    roster::Candidate,
    sitting::Sitting,
};

use super::Catalogue;

/// A candidate's data in the roster or in one exam's list.
#[derive(Debug, Clone, Copy)]
pub struct Listing<'a> {
    /// The candidate, with the name and extra time from this list.
    pub candidate: &'a Candidate,
    /// `None` for somebody who has neither a hall nor a seat.
    pub seat: Option<&'a Seat>,
    /// The current choices. An attempt keeps the electives that it began with.
    pub choices: &'a Choices,
    needs: Option<&'a Needs>,
}

impl Listing<'_> {
    /// Returns all of the candidate's accessibility needs, including extra time.
    pub fn needs(&self) -> Needs {
        let mut needs = self.needs.cloned().unwrap_or_default();
        needs.extend((self.candidate.extra_permille > 0).then_some(Need::Time));
        needs
    }
}

impl Catalogue {
    fn entrant(&self, exam: ExamId, id: CandidateId) -> Option<&Entrant> {
        self.entrants.get(&exam)?.get(&id)
    }

    /// Looks up a candidate in `exam`, or in the roster if `exam` is `None`.
    pub fn listed(&self, exam: Option<ExamId>, id: CandidateId) -> Option<Listing<'_>> {
        let Some(exam) = exam else {
            return Some(Listing {
                candidate: self.candidates.get(&id)?,
                seat: self.seats.get(&id),
                choices: self.choices.get(&id).unwrap_or(Choices::NONE),
                needs: self.needs.get(&id),
            });
        };
        let one = self.entrant(exam, id)?;
        let seat = Some(&one.seat).filter(|seat| **seat != Seat::default());
        Some(Listing {
            candidate: &one.candidate,
            seat,
            choices: &one.choices,
            needs: Some(&one.needs),
        })
    }

    /// Like [`Self::listed`], but falls back to what is still known of a candidate who has left that list.
    pub fn listing<'a>(&'a self, exam: Option<ExamId>, candidate: &'a Candidate) -> Listing<'a> {
        self.listed(exam, candidate.id).unwrap_or_else(|| Listing {
            candidate,
            seat: self.former_seats.get(&(exam, candidate.id)),
            choices: Choices::NONE,
            needs: None,
        })
    }

    /// Returns every list: `None` for the roster, and then each exam.
    pub fn lists(&self) -> impl Iterator<Item = Option<ExamId>> {
        std::iter::once(None).chain(self.entrants.keys().copied().map(Some))
    }

    /// Returns whether the list of `exam` contains the candidate. Decodes no page.
    pub fn is_listed(&self, exam: Option<ExamId>, id: CandidateId) -> bool {
        match exam {
            Some(exam) => self
                .entrants
                .get(&exam)
                .is_some_and(|entrants| entrants.contains_key(&id)),
            None => self.candidates.contains_key(&id),
        }
    }

    /// Returns whether the roster or any exam's list contains the candidate.
    pub fn knows(&self, id: CandidateId) -> bool {
        self.lists().any(|exam| self.is_listed(exam, id))
    }

    /// Looks up a candidate in any list. Their access code is the same in all lists.
    pub fn person(&self, id: CandidateId) -> Option<&Candidate> {
        self.candidates
            .get(&id)
            .or_else(|| Some(&self.entrants.values().find_map(|all| all.get(&id))?.candidate))
    }

    /// Returns the number of distinct people in all lists.
    pub fn people_count(&self) -> usize {
        let in_exams = self.entrants.values().flat_map(|entrants| entrants.ids());
        let mut others: Vec<CandidateId> = in_exams.filter(|id| !self.candidates.contains_key(id)).collect();
        others.sort();
        others.dedup();
        self.candidates.len() + others.len()
    }

    /// Returns whether `other` shares the same lists, by pointer equality.
    pub(super) fn shares_lists(&self, other: &Self) -> bool {
        let pages = |catalogue: &Self| catalogue.entrants.values().map(Arc::as_ptr).collect::<Vec<_>>();
        Arc::ptr_eq(&self.candidates, &other.candidates) && pages(self) == pages(other)
    }

    /// Returns the candidates who are on a list here and not on that list in `later`, each with the list's exam (`None`
    /// for the roster).
    pub(super) fn missing_from(&self, later: &Self) -> Vec<(Option<ExamId>, CandidateId)> {
        let mut all: Vec<_> = self
            .candidates
            .missing_from(&later.candidates)
            .map(|id| (None, id))
            .collect();
        for (exam, entrants) in &self.entrants {
            let later = later.entrants.get(exam).cloned().unwrap_or_default();
            all.extend(entrants.missing_from(&later).map(|id| (Some(*exam), id)));
        }
        all
    }

    /// Returns whether the lists assign `sitting` to the candidate, without checking whether a resit names them. It
    /// must agree with the centre's `Terms::admits`.
    pub fn admits(&self, sitting: &Sitting, id: CandidateId) -> bool {
        let Some(exam) = sitting.exam() else {
            return self
                .candidates
                .get(&id)
                .is_some_and(|one| sitting.includes(one.district, &one.batch));
        };
        let original = self.original_of(sitting.id);
        let is_resit = self
            .replacements
            .get(&original)
            .and_then(Replacement::candidates)
            .is_some();
        self.entrant(exam, id).is_some_and(|one| {
            is_resit || one.sitting.or_else(|| self.default_sitting(sitting)) == Some(original)
        })
    }

    /// Returns every candidate whom `sitting` [admits](Self::admits).
    pub fn admitted<'a>(&'a self, sitting: &'a Sitting) -> impl Iterator<Item = &'a Candidate> {
        let exam = sitting.exam();
        let entrants = exam.and_then(|exam| self.entrants.get(&exam)).into_iter();
        let entrants = entrants.flat_map(|all| all.ids().filter_map(|id| Some(&all.get(&id)?.candidate)));
        self.candidates
            .of_batch(&sitting.batch)
            .chain(entrants)
            .filter(|one| self.admits(sitting, one.id))
    }

    /// Returns the default sitting of the exam that the sitting `of` belongs to, for candidates who have no assigned
    /// sitting.
    fn default_sitting(&self, of: &Sitting) -> Option<SittingId> {
        let own = self.sittings.values().filter(|one| {
            one.batch == of.batch
                && !self.replacements.contains_key(&one.id)
                && !self.lapsed.contains(&one.id)
        });
        default_sitting(own.map(|one| {
            let selected = self
                .amendment(one.id)
                .reserve
                .and_then(|id| self.sittings.get(&id));
            (one.id, self.stopped(selected.unwrap_or(one)).is_some())
        }))
    }
}

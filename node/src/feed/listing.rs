//! Looks candidates up in the exams' lists. Code that needs a candidate's name, extra time, seat or choices for a
//! sitting finds them here. A drill has no list, and neither has a sitting by batch that an earlier release planned.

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
    token::{Claims, CodeClaim},
};

use super::Catalogue;

/// A candidate's data in one exam's list, or what is known of somebody who is not on it.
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

impl<'a> Listing<'a> {
    pub fn new(entrant: &'a Entrant) -> Self {
        Self {
            candidate: &entrant.candidate,
            seat: Some(&entrant.seat).filter(|seat| **seat != Seat::default()),
            choices: &entrant.choices,
            needs: Some(&entrant.needs),
        }
    }

    fn unlisted(candidate: &'a Candidate, seat: Option<&'a Seat>) -> Self {
        Self {
            candidate,
            seat,
            choices: Choices::NONE,
            needs: None,
        }
    }

    /// Returns all of the candidate's accessibility needs, including extra time.
    pub fn needs(&self) -> Needs {
        let mut needs = self.needs.cloned().unwrap_or_default();
        needs.extend((self.candidate.extra_permille > 0).then_some(Need::Time));
        needs
    }
}

impl Catalogue {
    pub fn entrant(&self, exam: ExamId, id: CandidateId) -> Option<&Entrant> {
        self.entrants.get(&exam)?.get(id)
    }

    /// Looks up a candidate in the exam that `sitting` belongs to.
    pub fn listed(&self, sitting: &Sitting, id: CandidateId) -> Option<Listing<'_>> {
        self.entrant(sitting.exam()?, id).map(Listing::new)
    }

    /// Like [`Self::listed`], but falls back to what is still known of a candidate who is not on that list.
    pub fn listing<'a>(&'a self, sitting: &Sitting, candidate: &'a Candidate) -> Listing<'a> {
        self.listed(sitting, candidate.id).unwrap_or_else(|| {
            let seat = sitting
                .exam()
                .and_then(|exam| self.former_seats.get(&(exam, candidate.id)));
            Listing::unlisted(candidate, seat)
        })
    }

    /// Like [`Self::listing`], for a candidate without a sitting: it reads the first list that has them.
    pub fn any_listing<'a>(&'a self, candidate: &'a Candidate) -> Listing<'a> {
        self.any_entrant(candidate.id)
            .map_or_else(|| Listing::unlisted(candidate, None), Listing::new)
    }

    fn any_entrant(&self, id: CandidateId) -> Option<&Entrant> {
        self.entrants.values().find_map(|all| all.get(id))
    }

    /// Returns whether the list of `exam` contains the candidate. Decodes no page.
    pub fn is_listed(&self, exam: ExamId, id: CandidateId) -> bool {
        self.entrants.get(&exam).is_some_and(|all| all.contains(id))
    }

    /// Returns the exams whose lists contain the candidate. Decodes no page.
    pub fn exams_of(&self, id: CandidateId) -> impl Iterator<Item = ExamId> {
        let lists = self.entrants.iter();
        lists.filter_map(move |(exam, all)| all.contains(id).then_some(*exam))
    }

    /// Returns whether any exam's list contains the candidate.
    pub fn knows(&self, id: CandidateId) -> bool {
        self.exams_of(id).next().is_some()
    }

    /// Looks up a candidate in any list. Their access code is the same in all lists.
    pub fn person(&self, id: CandidateId) -> Option<&Candidate> {
        self.any_entrant(id).map(|one| &one.candidate)
    }

    /// Identifies the access code with which the candidate signs in here now.
    pub fn code(&self, id: CandidateId) -> Option<CodeClaim> {
        let unlisted = || self.drilled.get(&id).or_else(|| self.former_candidates.get(&id));
        let known = self.person(id).or_else(unlisted)?;
        Some(CodeClaim::new(known.code_hash, self.revision, self.as_of))
    }

    /// Returns whether the candidate has got a new access code since the sign-in that led to this token. The token can
    /// then only deliver answers.
    pub fn is_code_replaced(&self, claims: &Claims) -> bool {
        let codes = claims.code.zip(self.code(claims.candidate));
        codes.is_some_and(|(claimed, known)| claimed.is_replaced_by(known))
    }

    /// Returns the number of distinct people in all lists.
    pub fn people_count(&self) -> usize {
        let mut ids: Vec<CandidateId> = self.entrants.values().flat_map(|all| all.ids()).collect();
        ids.sort();
        ids.dedup();
        ids.len()
    }

    /// Returns whether `other` shares the same lists, by pointer equality.
    pub(super) fn shares_lists(&self, other: &Self) -> bool {
        let (own, others) = (self.entrants.values(), other.entrants.values());
        own.map(Arc::as_ptr).eq(others.map(Arc::as_ptr))
    }

    /// Returns the candidates who are on an exam's list here and not on that list in `later`, each with the exam.
    pub(super) fn missing_from(&self, later: &Self) -> Vec<(ExamId, CandidateId)> {
        let mut all = Vec::new();
        for (exam, entrants) in &self.entrants {
            let later = later.entrants.get(exam).cloned().unwrap_or_default();
            all.extend(entrants.missing_from(&later).map(|id| (*exam, id)));
        }
        all
    }

    /// Returns whether the lists assign `sitting` to the candidate, without checking whether a resit names them. It
    /// must agree with the centre's `Terms::admits`.
    pub fn admits(&self, sitting: &Sitting, id: CandidateId) -> bool {
        let Some(exam) = sitting.exam() else {
            return false;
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
        let entrants = sitting
            .exam()
            .and_then(|exam| self.entrants.get(&exam))
            .into_iter();
        entrants
            .flat_map(|all| all.ids().filter_map(|id| Some(&all.get(id)?.candidate)))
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

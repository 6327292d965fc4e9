//! Decides whose exams, sittings, papers and people a list has. An examiner's lists have only her own. The board's lists
//! leave out the examiners' tests, which have a list of their own. The tests of one PC's sole officer are the board's.

use protocol::{
    exam::ExamId,
    ids::{CandidateId, PaperId, PaperRef, PaperVersion},
    sitting::Sitting,
};
use state::{
    State,
    examiners::{ExaminerId, Side},
};

use crate::Caller;

/// For the board, something that does not exist counts as listed. For an examiner it does not.
#[derive(Clone, Copy)]
pub(crate) struct Listed<'a> {
    state: &'a State,
    /// `None` stands for the board.
    examiner: Option<ExaminerId>,
}

impl<'a> Listed<'a> {
    pub(crate) fn new(state: &'a State, caller: &Caller) -> Self {
        Self {
            state,
            examiner: caller.examiner(),
        }
    }

    pub(crate) fn for_board(state: &'a State) -> Self {
        Self {
            state,
            examiner: None,
        }
    }

    /// Returns the listed sittings, by number.
    pub(crate) fn sittings(self) -> impl Iterator<Item = &'a Sitting> {
        self.state.sittings().filter(move |one| self.has_sitting(one))
    }

    pub(crate) fn has_exam(self, exam: ExamId) -> bool {
        match self.examiner {
            Some(examiner) => self.state.runs_test(examiner, exam),
            None => !self.state.is_examiners_exam(Some(exam)),
        }
    }

    /// Like [`Self::has_exam`]. What belongs to no exam is the board's.
    pub(crate) fn has_exam_or_none(self, exam: Option<ExamId>) -> bool {
        exam.map_or(self.examiner.is_none(), |exam| self.has_exam(exam))
    }

    pub(crate) fn has_sitting(self, sitting: &Sitting) -> bool {
        self.has_exam_or_none(sitting.exam())
    }

    pub(crate) fn has_paper(self, paper: PaperRef) -> bool {
        if let Some(examiner) = self.examiner {
            return self.state.has_paper(examiner, paper);
        }
        match self.state.side_of_paper(paper) {
            Side::Board => true,
            // The officer may have given the paper's test to an examiner.
            Side::Examiner(ExaminerId::OFFICER) => {
                self.state.sittings_on(paper).all(|one| self.has_sitting(one))
            }
            Side::Examiner(_) | Side::Shared => false,
        }
    }

    /// Like [`Self::has_paper`], except that an examiner also has the shared banks.
    pub(crate) fn has_source(self, paper: PaperRef) -> bool {
        self.has_paper(paper) || (self.examiner.is_some() && self.state.is_shared(paper))
    }

    /// Returns whether the newest version of a paper is listed.
    pub(crate) fn has_versions(self, paper: PaperId) -> bool {
        let next = self.state.next_paper(Some(paper));
        let version = PaperVersion(next.map_or(1, |next| next.version.0.saturating_sub(1)));
        self.has_paper(PaperRef { paper, version })
    }

    pub(crate) fn has_person(self, id: CandidateId) -> bool {
        match self.examiner {
            Some(examiner) => self.state.has_person(examiner, id),
            None => self.has_exam_or_none(self.state.test_of_number(id)),
        }
    }
}

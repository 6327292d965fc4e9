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
    /// A trainer has only her groups among the programme's tests and people, and no papers.
    trainer: Option<ExaminerId>,
}

impl<'a> Listed<'a> {
    pub(crate) fn new(state: &'a State, caller: &Caller) -> Self {
        Self {
            state,
            examiner: caller.examiner(),
            trainer: caller.trainer(),
        }
    }

    pub(crate) fn for_board(state: &'a State) -> Self {
        Self {
            state,
            examiner: None,
            trainer: None,
        }
    }

    /// Returns the listed sittings, by number.
    pub(crate) fn sittings(self) -> impl Iterator<Item = &'a Sitting> {
        let is_shown = move |one: &&Sitting| {
            one.exam()
                .map_or(self.has_sitting(one), |exam| self.shows_exam(exam))
        };
        self.possible_sittings().filter(is_shown)
    }

    /// Returns the sittings that may be listed, by number. The board's lists need not read the tests of all years.
    pub(crate) fn possible_sittings(self) -> Box<dyn DoubleEndedIterator<Item = &'a Sitting> + 'a> {
        match self.examiner {
            Some(_) => Box::new(self.state.sittings()),
            None => Box::new(self.state.board_sittings()),
        }
    }

    pub(crate) fn has_exam(self, exam: ExamId) -> bool {
        match self.examiner {
            Some(examiner) => {
                self.state.runs_test(examiner, exam)
                    && self.trainer.is_none_or(|own| self.state.trains(own, exam))
            }
            None => !self.state.is_examiners_exam(Some(exam)),
        }
    }

    /// Whether a list shows an exam. A round's tests are too many, so they are opened by their names alone.
    pub(crate) fn shows_exam(self, exam: ExamId) -> bool {
        self.has_exam(exam) && self.state.round_test(exam).is_none()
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
            return self.trainer.is_none() && self.state.has_paper(examiner, paper);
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
        self.has_paper(paper)
            || (self.examiner.is_some() && self.trainer.is_none() && self.state.is_shared(paper))
    }

    /// Returns whether the newest version of a paper is listed.
    pub(crate) fn has_versions(self, paper: PaperId) -> bool {
        let next = self.state.next_paper(Some(paper));
        let version = PaperVersion(next.map_or(1, |next| next.version.0.saturating_sub(1)));
        self.has_paper(PaperRef { paper, version })
    }

    pub(crate) fn has_person(self, id: CandidateId) -> bool {
        match (self.examiner, self.trainer) {
            (Some(programme), Some(trainer)) => is_in_group(self.state, (programme, trainer), id),
            (Some(examiner), None) => self.state.has_person(examiner, id),
            (None, _) => matches!(
                self.state.side_of_number(id),
                Side::Board | Side::Examiner(ExaminerId::OFFICER)
            ),
        }
    }

    pub(crate) fn has_programme(self, programme: ExaminerId) -> bool {
        self.examiner == Some(programme)
    }
}

/// Whether a programme's list has a person in one of a trainer's groups now.
fn is_in_group(state: &State, (programme, trainer): (ExaminerId, ExaminerId), id: CandidateId) -> bool {
    let member = state.member(programme, id);
    member.is_some_and(|one| !one.is_removed && one.group.trainer == Some(trainer))
}

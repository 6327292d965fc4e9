//! Keeps the past of questions apart for the board and for each examiner, and decides who may take questions from a paper.
//! Nothing that is computed for one [`Pool`] may read another's papers or draws.

use std::collections::BTreeSet;

use protocol::ids::PaperRef;
use state::{
    State,
    banks::Draw,
    examiners::{ExaminerId, Side},
};

use crate::{ServiceError, lookup};

/// The papers and draws whose questions count as used, corrected or dropped for each other.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Pool {
    /// It includes the tests of one PC's sole officer.
    Board,
    Examiner(ExaminerId),
    /// The shared banks, which nobody sits or corrects.
    Shared,
}

impl From<Side> for Pool {
    fn from(side: Side) -> Self {
        match side {
            Side::Board | Side::Examiner(ExaminerId::OFFICER) => Self::Board,
            Side::Examiner(owner) => Self::Examiner(owner),
            Side::Shared => Self::Shared,
        }
    }
}

impl Pool {
    /// Returns the pool of an examiner, or the board's for `None`.
    pub(crate) fn of_owner(owner: Option<ExaminerId>) -> Self {
        owner.map_or(Side::Board, Side::Examiner).into()
    }

    /// A paper of the sole officer leaves the board's pool while an examiner runs its test, because she can correct its key.
    pub(crate) fn of_paper(state: &State, paper: PaperRef) -> Self {
        let side = state.side_of_paper(paper);
        if side != Side::Examiner(ExaminerId::OFFICER) {
            return side.into();
        }
        let tests = state.sittings_on(paper).filter_map(|one| state.test(one.exam()?));
        let mut people = tests.flat_map(|test| std::iter::once(&test.owner).chain(&test.colleagues));
        Self::of_owner(people.find(|one| **one != ExaminerId::OFFICER).copied())
    }

    pub(crate) fn of_draw(state: &State, number: u32) -> Self {
        state.side_of_draw(number).into()
    }

    pub(crate) fn papers(self, state: &State) -> Vec<PaperRef> {
        if let Self::Examiner(owner) = self {
            return state.papers_of_examiner(owner).collect();
        }
        let all = state.paper_refs();
        all.filter(|paper| Self::of_paper(state, *paper) == self)
            .collect()
    }

    /// Returns the pool's draws with their numbers, the oldest first.
    pub(crate) fn draws(self, state: &State) -> Vec<(u32, &Draw)> {
        if let Self::Examiner(owner) = self {
            let own = state.draws_of_examiner(owner);
            return own
                .filter_map(|number| Some((number, state.paper_draw(number)?)))
                .collect();
        }
        let all = state.paper_draws();
        all.filter(|(number, _)| Self::of_draw(state, *number) == self)
            .collect()
    }
}

/// Returns the examiner for whose test a draw was made, or `None` for the board.
pub(crate) fn owner_of_draw(state: &State, number: u32) -> Option<ExaminerId> {
    match state.side_of_draw(number) {
        Side::Examiner(owner) => Some(owner),
        Side::Board | Side::Shared => None,
    }
}

/// Checks that `owner`, or the board for `None`, may copy these papers or draw from them. Another's paper is refused like
/// one that does not exist.
pub(crate) fn check_takes(
    state: &State,
    owner: Option<ExaminerId>,
    sources: &BTreeSet<PaperRef>,
) -> Result<(), ServiceError> {
    for &paper in sources {
        let may_take = match (owner, state.side_of_paper(paper)) {
            (None | Some(ExaminerId::OFFICER), Side::Board) => true,
            (None, Side::Examiner(_) | Side::Shared) => false,
            (Some(_), Side::Shared) => state.is_shared(paper),
            (Some(ExaminerId::OFFICER), Side::Examiner(own)) => own == ExaminerId::OFFICER,
            (Some(owner), Side::Board | Side::Examiner(_)) => state.has_paper(owner, paper),
        };
        let is_replaced = state
            .test_bank_of(paper)
            .is_some_and(|bank| owner.is_some() && bank.former.contains(&paper));
        if !may_take || is_replaced {
            return Err(refusal(state, owner, paper));
        }
    }
    Ok(())
}

fn refusal(state: &State, owner: Option<ExaminerId>, paper: PaperRef) -> ServiceError {
    let Some(bank) = state
        .test_bank_of(paper)
        .filter(|bank| bank.owner.is_none() || bank.owner == owner)
    else {
        return lookup::unknown_paper(paper);
    };
    let why = match owner {
        None => "is for tests, and the board cannot take its questions; take another paper",
        Some(_) if bank.file.papers.is_empty() => {
            "is no longer shared; use the same questions as before, or another bank"
        }
        Some(_) => "has a mended file by now; choose it again from the list of banks",
    };
    ServiceError::conflict(format!("the bank “{}” {why}", bank.file.title))
}

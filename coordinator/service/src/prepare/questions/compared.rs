//! Lists the papers of an owner's closed tests whose keys are compared. The copies of a round's paper have the same key
//! except for rulings, so one of them stands for all in its round. Blocks the thread.

use std::{
    collections::HashSet,
    sync::{Arc, PoisonError},
};

use daemon::Clock as _;
use protocol::{exam::ExamId, ids::PaperRef};
use state::{State, examiners::ExaminerId};

use crate::Service;

/// How long a programme's list is used for the tests that close. Making it reads all the programme's tests.
const REUSED_FOR_MS: u64 = 60_000;
/// The number of tests that are read while holding the state's lock.
const READ_AT_ONCE: usize = 1_000;

/// Each paper with its test, in ascending order.
pub(super) type Papers = Arc<[(PaperRef, ExamId)]>;

/// Returns the present list. A hidden test was only a trial, so it is left out.
pub(super) fn of_owner(service: &Service, owner: ExaminerId) -> Papers {
    let tests: Vec<_> = service.centre.read(|state| {
        let tests = state.tests().filter(|(_, test)| test.owner == owner);
        tests.map(|(exam, _)| exam).collect()
    });
    let (mut papers, mut seen) = (Vec::new(), HashSet::new());
    for some in tests.chunks(READ_AT_ONCE) {
        service.centre.read(|state| {
            for exam in some.iter().filter(|exam| !state.is_hidden(**exam)) {
                let round = state.round_test(*exam).map(|test| test.round);
                let own = state.opened_papers(*exam).into_iter();
                let new = own.filter(|paper| seen.insert((round, original(state, *paper))));
                papers.extend(new.map(|paper| (paper, *exam)));
            }
        });
    }
    papers.sort_unstable();
    let papers = Papers::from(papers);
    if service.centre.read(|state| state.programme(owner).is_some()) {
        let all = service.caches.questions.compared.lock();
        let held = (service.clock.monotonic_ms(), papers.clone());
        all.unwrap_or_else(PoisonError::into_inner).insert(owner, held);
    }
    papers
}

/// Returns the list for a check of one of `owner`'s tests. A programme's is made anew when the first copy of a paper is
/// checked, and otherwise once a minute.
pub(super) fn for_test(service: &Service, owner: ExaminerId, exam: ExamId) -> Papers {
    let all = service.caches.questions.compared.lock();
    let held = all.unwrap_or_else(PoisonError::into_inner).get(&owner).cloned();
    let is_current = |(at_ms, papers): &(u64, Papers)| {
        service.clock.monotonic_ms() < at_ms + REUSED_FOR_MS
            && service.centre.read(|state| {
                let listed: HashSet<_> = papers.iter().map(|(paper, _)| original(state, *paper)).collect();
                let mut own = state.opened_papers(exam).into_iter();
                own.all(|paper| listed.contains(&original(state, paper)))
            })
    };
    held.filter(is_current)
        .map_or_else(|| of_owner(service, owner), |(_, papers)| papers)
}

fn original(state: &State, paper: PaperRef) -> PaperRef {
    state.source_of_copy(paper).unwrap_or(paper)
}

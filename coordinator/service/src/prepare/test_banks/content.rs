//! Lists a bank's questions for somebody who may read it. The keys and uses are those of the reader's own tests.

use std::collections::{BTreeSet, HashMap, HashSet};

use ops_api::prepare::test_banks::{BankContent, BankQuestion, GetBank, LeftOut};
use papers::{ItemKey, Key, answer_key::words};
use protocol::{exam::ExamId, ids::PaperRef, paper::Item, sitting::Sitting};
use state::{
    State,
    examiners::{ExaminerId, Side},
};

use super::comparison::{plain, shown_tags};
use crate::{
    Caller, Handler, Service, ServiceError, blocking, lookup,
    prepare::{
        banks::{Bank, Question},
        papers::corrections::Corrections,
        pools::Pool,
        questions::{self, History, accept_the_same},
    },
};

impl Handler for GetBank {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (reader, row, papers) = service.centre.read(|state| {
            let bank = super::find(state, &caller, self.bank)?;
            let row = super::listed(state, self.bank, bank);
            Ok::<_, ServiceError>((lookup::test_owner(state, &caller), row, bank.file.papers.clone()))
        })?;
        blocking::run(move || {
            let bank = Bank::open(&service, reader, &papers)?;
            // Where two officers decide, neither has tests, and the board's past is not for one of them to see.
            let pool = reader.map_or(Pool::Shared, |_| Pool::of_owner(reader));
            let history = History::visible(&service, pool, &bank.prints)?;
            let tests = tests_by_print(&service, pool, &bank.prints);
            let each = (1..).zip(bank.in_order()).map(|(number, one)| {
                let wordings = bank.wordings(one);
                let own = wordings.iter().filter_map(|print| tests.get(print)).flatten();
                BankQuestion {
                    number,
                    tests: own.collect::<BTreeSet<_>>().len(),
                    ..describe(&bank, &history, one)
                }
            });
            let questions = each.collect();
            Ok(BankContent { row, questions })
        })
        .await?
    }
}

/// Returns what the tests of `owner` have decided about `source`, if that is part of a bank. A test that takes the whole
/// bank gets the corrected keys and lacks the faulty questions, as a drawn one does. Blocks the thread.
pub(crate) fn corrections(
    service: &Service,
    owner: ExaminerId,
    source: PaperRef,
) -> Result<Corrections, ServiceError> {
    let mut found = Corrections::default();
    if service.centre.read(|state| state.test_bank_of(source).is_none()) {
        return Ok(found);
    }
    let bank = Bank::open(service, Some(owner), &[source].into())?;
    let history = History::visible(service, Pool::of_owner(Some(owner)), &bank.prints)?;
    for one in bank.in_order() {
        let decided = bank.decided(&history, one);
        if decided.is_faulty && decided.is_corrected {
            found.faulty.insert(one.item.no);
        } else {
            found.keys.extend(decided.key.map(|key| (one.item.no, key)));
        }
    }
    if found.faulty.len() == bank.questions() {
        return Err(ServiceError::conflict(
            "your tests have dropped every question of this bank; take other questions",
        ));
    }
    Ok(found)
}

fn describe(bank: &Bank, history: &History, one: &Question) -> BankQuestion {
    let (source, decided) = (bank.source(one), bank.decided(history, one));
    let key = decided.key.as_ref().unwrap_or(&one.key);
    let in_words = |key| words(&one.item, key, &source.languages);
    BankQuestion {
        paper: source.paper.to_string(),
        item: one.item.no,
        text: plain(&one.item.stem, source),
        key: in_words(key),
        letters: letters(&one.item, key),
        file_key: (!accept_the_same(key, &one.key)).then(|| in_words(&one.key)),
        tags: shown_tags(one),
        left_out: match () {
            () if bank.is_duplicate(one) => Some(LeftOut::Duplicate),
            () => decided.is_faulty.then_some(LeftOut::Faulty),
        },
        ..BankQuestion::default()
    }
}

fn letters(item: &Item, key: &ItemKey) -> String {
    let is_right = |id| {
        std::iter::once(&key.key)
            .chain(&key.also)
            .any(|one| match one.itself() {
                Key::Choice(right) => *right == id,
                Key::Choices(right) => right.contains(&id),
                _ => false,
            })
    };
    let lettered = ('A'..='Z').zip(item.kind.options());
    lettered
        .filter(|(_, one)| is_right(one.id))
        .map(|(letter, _)| letter)
        .collect()
}

/// Returns, for each of the `asked` fingerprints, the pool's tests that have it. Blocks the thread.
pub(super) fn tests_by_print(
    service: &Service,
    pool: Pool,
    asked: &HashSet<u64>,
) -> HashMap<u64, Vec<ExamId>> {
    let planned: Vec<_> = service.centre.read(|state| {
        let papers = pool.papers(state).into_iter();
        papers
            .filter_map(|paper| Some((paper, test_of(state, paper)?)))
            .collect()
    });
    let mut found = HashMap::<_, Vec<_>>::new();
    for (paper, test) in planned {
        let prints = questions::prints_by_item(service, paper).into_values().flatten();
        for print in prints.filter(|print| asked.contains(print)) {
            found.entry(print).or_default().push(test);
        }
    }
    found
}

/// Returns the test in which a paper is planned. The sole officer's classes from before 0.8.0 count as tests, but a paper
/// of the board only once it is released.
fn test_of(state: &State, paper: PaperRef) -> Option<ExamId> {
    let is_sealed = state.side_of_paper(paper) == Side::Board && !state.is_released(paper);
    let mut exams = state.sittings_on(paper).filter_map(Sitting::exam);
    exams.find(|exam| !is_sealed && state.slips_since(*exam).is_some())
}

//! Finds the questions whose key in a file differs from what a test's key correction made of it. Neither wins by itself: the
//! file may be older than the correction, or the correction may have been a mistake.

use std::{cell::LazyCell, collections::BTreeSet};

use ops_api::prepare::test_banks::{KeyDoubt, SaveBank};
use papers::answer_key::{question_words, words};
use protocol::ids::PaperRef;
use state::{
    Act, SubjectCommand,
    examiners::ExaminerId,
    rulings::{Reach, Ruling, RulingCommand},
};

use super::{comparison::Pairs, content::tests_by_print};
use crate::{
    Caller, Service, ServiceError,
    access::approvals,
    prepare::{
        banks::Bank,
        deals::Origin,
        pools::Pool,
        questions::{History, accept_the_same},
    },
};

/// Returns the doubts with the request's answers, and the questions for which it takes the file's key. A question that a
/// test dropped is doubted only if the file gives it another key than the bank did. Blocks the thread.
pub(super) fn find(
    service: &Service,
    (file, pairs): (&Bank, &Pairs<'_>),
    (pool, history): (Pool, &History),
    asked: &SaveBank,
) -> Result<(Vec<KeyDoubt>, Vec<Origin>), ServiceError> {
    let (of_file, corrected) = (
        numbers(asked.file_keys.as_deref())?,
        numbers(asked.corrected_keys.as_deref())?,
    );
    if let Some(number) = of_file.intersection(&corrected).next() {
        return Err(ServiceError::bad_request(format!(
            "question {number} cannot have both the file's key and the corrected one; choose one"
        )));
    }
    let (mut doubts, mut ruled) = (Vec::new(), Vec::new());
    let tests = LazyCell::new(|| tests_by_print(service, pool, &file.prints));
    for (number, one) in (1..).zip(file.in_order()) {
        let (decided, languages) = (file.decided(history, one), &file.source(one).languages);
        let file_key = words(&one.item, &one.key, languages);
        let differs = if decided.is_unfit {
            true
        } else if decided.is_faulty {
            let before = pairs.get(&one.origin);
            before.is_some_and(|before| words(&before.item, &before.key, languages) != file_key)
        } else {
            decided
                .key
                .as_ref()
                .is_some_and(|key| !accept_the_same(key, &one.key))
        };
        if !differs || !decided.is_corrected || file.is_duplicate(one) {
            continue;
        }
        let takes_file = of_file.contains(&number);
        let key = decided.key.filter(|_| !decided.is_faulty);
        let having: BTreeSet<_> = one
            .prints
            .iter()
            .filter_map(|print| tests.get(print))
            .flatten()
            .collect();
        let titles = service.centre.read(|state| {
            let exams = having.iter().filter_map(|exam| state.exam(**exam));
            exams.map(|exam| exam.settings.title.clone()).collect()
        });
        doubts.push(KeyDoubt {
            number,
            text: question_words(&one.item, languages),
            file_key,
            corrected_key: key.map(|key| words(&one.item, &key, languages)),
            tests: titles,
            takes_file: (takes_file || corrected.contains(&number)).then_some(takes_file),
        });
        ruled.extend(takes_file.then_some(one.origin));
    }
    Ok((doubts, ruled))
}

/// Rules that the keys of these questions are right as they are in the bank's `papers`.
pub(super) async fn rule_for_file(
    service: &Service,
    caller: &Caller,
    (owner, papers): (ExaminerId, &[PaperRef]),
    questions: &[Origin],
) -> Result<(), ServiceError> {
    for own in questions.chunk_by(|one, next| one.0 == next.0) {
        let paper = papers[usize::from(own[0].0)];
        let items: BTreeSet<_> = own.iter().map(|(_, item)| *item).collect();
        let version = service
            .wait_until_applied(|state| Some(state.paper(paper)?.key_version))
            .await?;
        let ruling = Ruling {
            owner,
            paper,
            before: version,
            after: version,
            answers: items.clone(),
            statuses: items,
            reach: Reach::AllBut(BTreeSet::new()),
        };
        let rule = SubjectCommand::Rulings(RulingCommand::Rule(ruling.into(), None));
        approvals::decide(service, caller, Act::Subject(rule)).await?;
    }
    Ok(())
}

pub(super) fn check_settled(doubts: &[KeyDoubt]) -> Result<(), ServiceError> {
    match doubts.iter().find(|doubt| doubt.takes_file.is_none()) {
        Some(doubt) => Err(ServiceError::conflict(format!(
            "the key of question {} was corrected in a test, and the file has another; say which is right",
            doubt.number
        ))),
        None => Ok(()),
    }
}

fn numbers(list: Option<&str>) -> Result<BTreeSet<usize>, ServiceError> {
    let each = list
        .unwrap_or_default()
        .split_terminator(',')
        .map(|text| text.trim().parse());
    each.collect::<Result<_, _>>()
        .map_err(|_| ServiceError::bad_request("name the questions by their numbers, such as 3,17"))
}

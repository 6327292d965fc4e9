//! Finds the questions whose key in a file differs from what a test's key correction made of it. Neither wins by itself: the
//! file may be older than the correction, or the correction may have been a mistake.

use std::collections::BTreeSet;

use ops_api::prepare::test_banks::{KeyDoubt, SaveBank};
use papers::answer_key::{question_words, words};
use state::test_banks::CorrectionId;

use super::comparison::Pairs;
use crate::{
    ServiceError,
    prepare::{
        banks::Bank,
        questions::{History, accept_the_same},
    },
};

/// Returns the doubts with the request's answers, and the corrections that those answers overrule. A question that a test
/// dropped is doubted only if the file gives it another key than the bank did.
pub(super) fn find(
    (file, pairs): (&Bank, &Pairs<'_>),
    history: &History,
    asked: &SaveBank,
) -> Result<(Vec<KeyDoubt>, BTreeSet<CorrectionId>), ServiceError> {
    let (of_file, corrected) = (
        numbers(asked.file_keys.as_deref())?,
        numbers(asked.corrected_keys.as_deref())?,
    );
    if let Some(number) = of_file.intersection(&corrected).next() {
        return Err(ServiceError::bad_request(format!(
            "question {number} cannot have both the file's key and the corrected one; choose one"
        )));
    }
    let (mut doubts, mut overruled) = (Vec::new(), BTreeSet::new());
    for (number, one) in (1..).zip(file.in_order()) {
        let (ruling, languages) = (file.ruling(history, one), &file.source(one).languages);
        let file_key = words(&one.item, &one.key, languages);
        let differs = if ruling.is_faulty {
            let before = pairs.get(&one.origin);
            before.is_some_and(|before| words(&before.item, &before.key, languages) != file_key)
        } else {
            ruling.is_disputed
                || ruling
                    .key
                    .as_ref()
                    .is_some_and(|key| !accept_the_same(key, &one.key))
        };
        if !differs || ruling.corrections.is_empty() || file.is_duplicate(one) {
            continue;
        }
        let takes_file = of_file.contains(&number);
        let key = ruling.key.filter(|_| !ruling.is_faulty && !ruling.is_disputed);
        doubts.push(KeyDoubt {
            number,
            text: question_words(&one.item, languages),
            file_key,
            corrected_key: key.map(|key| words(&one.item, &key, languages)),
            takes_file: (takes_file || corrected.contains(&number)).then_some(takes_file),
        });
        if takes_file {
            overruled.extend(ruling.corrections);
        }
    }
    Ok((doubts, overruled))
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

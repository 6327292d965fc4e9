//! Prints the banks for tests, a bank's questions, and the doubts about a file's keys.

use std::collections::BTreeMap;

use ops_api::prepare::test_banks::{BankContent, BankQuestion, BankRow, BankSaved, LeftOut};
use papers::plural::counted;

use crate::{output::table, prepare::release::summary};

/// The most characters of a question that a table shows.
const TEXT_CHARS_MAX: usize = 60;

/// `programmes` has the short name of the programme that owns a bank, by the bank's number.
pub(super) fn banks(all: &[BankRow], programmes: &BTreeMap<Option<u32>, &str>) -> String {
    let row = |bank: &BankRow| {
        let whose = match &bank.request {
            Some(request) => format!("waits as request {request}"),
            None if bank.is_shared => "shared".to_owned(),
            None if bank.is_secret => "the board's".to_owned(),
            None => programmes
                .get(&bank.bank)
                .copied()
                .unwrap_or("your own")
                .to_owned(),
        };
        vec![
            bank.bank.map_or_default(|number| number.to_string()),
            bank.title.clone(),
            whose,
            bank.questions.to_string(),
            bank.papers.join(","),
        ]
    };
    table(
        &["bank", "title", "whose", "questions", "papers"],
        all.iter().map(row),
    )
}

pub(super) fn questions(bank: &BankContent) -> String {
    let row = |one: &BankQuestion| {
        let remark = match one.left_out {
            Some(LeftOut::Duplicate) => "not drawn: a duplicate",
            Some(LeftOut::Faulty) => "not drawn: faulty",
            None if one.file_key.is_some() => "corrected in a test",
            None => "",
        };
        let tags: Vec<_> = one
            .tags
            .iter()
            .map(|(kind, value)| format!("{kind}:{value}"))
            .collect();
        vec![
            one.number.to_string(),
            one.text.replace('\n', " ").chars().take(TEXT_CHARS_MAX).collect(),
            one.key.clone(),
            tags.join("; "),
            one.tests.to_string(),
            remark.to_owned(),
        ]
    };
    table(
        &["number", "question", "key", "tags", "tests", "remark"],
        bank.questions.iter().map(row),
    )
}

pub(super) fn saved(saved: &BankSaved) -> String {
    if let Some(decided) = &saved.decided {
        return summary(decided);
    }
    let name = saved
        .bank
        .map_or("a new bank".to_owned(), |number| format!("bank {number}"));
    let sealed = if saved.papers.is_empty() {
        String::new()
    } else {
        format!(", sealed as {}", saved.papers.join(","))
    };
    let count = counted(saved.questions, "question", "questions");
    format!(
        "{name}, {}: {count}, {} used before{sealed}",
        saved.title, saved.used
    )
}

pub(super) fn doubts(found: &BankSaved) -> impl Iterator<Item = String> {
    found.doubts.iter().map(|doubt| {
        let corrected = doubt.corrected_key.as_ref();
        let reached = (!doubt.tests.is_empty()).then(|| {
            format!(
                "; taking the file's key also changes the key and the marks in {}",
                doubt.tests.join(", ")
            )
        });
        format!(
            "question {} ({}) has the key {} in the file, but {}{}",
            doubt.number,
            doubt.text,
            doubt.file_key,
            corrected.map_or(
                "its key corrections keep it out of draws".to_owned(),
                |key| format!("was corrected to {key}")
            ),
            reached.unwrap_or_default()
        )
    })
}

//! Imports a paper from a table, which is a text file or an Excel workbook. `parikshactl paper import` and the
//! operators' API call it.
//!
//! One row names the columns, in any order. Common synonyms are recognised too ([`super::columns`]).
//!
//! | column | meaning | when left out |
//! |---|---|---|
//! | `item` | the item's number, from 1 | the rows are counted |
//! | `section` | the item's section | no section |
//! | `section_hi` … | the section's name in another language | everybody reads `section` |
//! | `elective` | the elective whose candidates get the section | everybody |
//! | `kind` | `choice`, `choices`, `number`, `text`, `order`, `match` or `long` | `choice` |
//! | `marks` | marks for a right response, e.g. `1` or `0.5` | 1 |
//! | `penalty` | marks deducted for a wrong response, without a sign | 0 |
//! | `key` | `B`, or the option's text; `A;C`; `3.5` or `3.4..3.6`, both ends included; more in [`super::key_text`] | required, except for `match` and `long` |
//! | `also` | answers accepted besides the key | none |
//! | `case` | `yes` if a text's case must match the key | `no` |
//! | `fixed` | `yes` if all options keep their position, or the letters of those that do | shuffled for each candidate |
//! | `only` | the language in which everybody reads the item | each reads their own |
//! | `minimum` | the minimum marks of the item's section | none |
//! | `passage` | the passage that the item is about, which items may share | none |
//! | `explanation`, `explanation_hi` … | what a test's candidates read with the answers | none |
//! | `stem` | the question | required |
//! | `a` to `z` | the options, from `a` without a gap; for a match its pairs, `Pune -> Mula` | |
//! | `stem_hi`, `a_hi` … | the texts in another language (`hi`, `mr`, …) | the paper lacks that language |
//!
//! A language that has any column must be complete. Columns without a language code are in the language that the caller
//! names. Texts may show pictures and tables ([`super::item`]). A file without a header is recognised too if its rows
//! are `question,A,B,C,D,letter`. Each is then a single-choice question with one mark and no penalty.

pub(crate) mod marked;
mod minimums;
mod reader;
mod script;
mod sheet;
mod unread;

use std::collections::BTreeMap;

use exams::blueprint::REPORT_KINDS;
use protocol::limits::ITEMS_MAX;

use self::reader::read;
pub(crate) use self::reader::tables_of;
use super::columns::Columns;
pub use crate::question::questions::{Imported, PartlyImported};
use crate::{
    beside::{self, Beside},
    check,
    drafts::{DRAFTS_MAX, Drafts},
    fault::{ImportErrors, Problem, condensed},
    mapping::ColumnMapping,
    question::questions::{Collected, Questions, SectionNames},
    tables::table,
};

const TITLE_CHARS_MAX: usize = 200;

/// Imports a paper whole, or not at all.
pub fn paper(bytes: &[u8], title: &str) -> Result<Imported, ImportErrors> {
    paper_partly(bytes, title)?.whole()
}

/// Imports the faultless rows, and lists the errors of the others. Fails if no row is faultless, or if the file as a
/// whole is invalid.
pub fn paper_partly(bytes: &[u8], title: &str) -> Result<PartlyImported, ImportErrors> {
    paper_beside(bytes, title, "en", &beside::nothing, &ColumnMapping::default())
}

/// Like [`paper_partly`], but with a lookup for pictures and a column mapping. Columns that name no language are in
/// `language`.
pub(crate) fn paper_beside(
    bytes: &[u8],
    title: &str,
    language: &str,
    beside: Beside<'_>,
    mapping: &ColumnMapping,
) -> Result<PartlyImported, ImportErrors> {
    check_title(title)?;
    collect(bytes, language, beside, mapping, ITEMS_MAX)?.into_paper(title)
}

/// Reads the questions of a table, which may have at most `rows_max` of them.
pub(crate) fn collect(
    bytes: &[u8],
    language: &str,
    beside: Beside<'_>,
    mapping: &ColumnMapping,
    rows_max: usize,
) -> Result<Collected, ImportErrors> {
    let mut read = read(bytes, language, mapping, rows_max)?;
    if read.rows.is_empty() {
        read.errors.errors = condensed(read.errors.errors, 0);
    }
    let mut questions = Questions::after(read.errors);
    questions.warnings = read.warnings;
    questions.section_names = read.section_names;
    questions.layout.numbers = read.section_numbers;
    beside::attach(read.rows.values_mut().map(|row| &mut row.draft), beside);
    questions.remains = read.remains;
    beside::attach_to_remains(&mut questions.remains, beside);
    let drafts: Vec<_> = read.rows.values().map(|row| row.draft.clone()).collect();
    for ((no, row), mut findings) in read
        .rows
        .into_iter()
        .zip(check::by_draft(&drafts, check::Pictures::Shared))
    {
        questions.tags.insert(no, row.tags);
        questions.explanations.insert(no, row.explanation);
        // Large banks are tables, and a draw takes a repeated question only once.
        for repeated in findings
            .iter_mut()
            .filter(|one| one.problem.starts_with(check::TWICE))
        {
            repeated.severity = check::Severity::Warns;
        }
        let before = questions.errors.errors.len();
        questions.take(&row.draft, no, findings);
        for error in &mut questions.errors.errors[before..] {
            error.place.clone_from(&row.place);
        }
    }
    questions.warnings.sort();
    Ok(Collected {
        questions,
        languages: read.languages,
        minimums: read.minimums,
        instructions: read.instructions,
    })
}

/// Reads a table as drafts. Each faulty row is refused separately.
pub fn drafts(bytes: &[u8]) -> Drafts {
    drafts_in(bytes, "en", &ColumnMapping::default())
}

/// Like [`drafts`], but with a column mapping. Columns that name no language are in `language`.
pub(crate) fn drafts_in(bytes: &[u8], language: &str, mapping: &ColumnMapping) -> Drafts {
    let (rows, errors, mut remarks) = match read(bytes, language, mapping, DRAFTS_MAX) {
        Ok(read) => (read.rows, read.errors, read.remarks),
        Err(errors) => (BTreeMap::new(), errors, BTreeMap::new()),
    };
    let mut drafts = Drafts {
        more_refused: errors.more,
        ..Drafts::default()
    };
    for (no, mut row) in rows {
        row.draft.remarks.extend(remarks.remove(&no).unwrap_or_default());
        row.tags
            .retain(|(kind, _)| !REPORT_KINDS.contains(&kind.as_str()));
        row.draft
            .tags
            .extend(row.tags.into_iter().map(|(_, value)| value));
        drafts.drafts.push(row.draft);
    }
    for error in errors.errors {
        drafts.add(Err(error.into()));
    }
    drafts
}

/// Returns the translations of a file's section names, which drafts do not carry.
pub(crate) fn section_names_in(bytes: &[u8], language: &str, mapping: &ColumnMapping) -> SectionNames {
    read(bytes, language, mapping, DRAFTS_MAX).map_or_default(|read| read.section_names)
}

/// Returns whether `head`, the beginning of a text file of unknown format, is a table of questions.
pub(crate) fn is_one(head: &[u8]) -> bool {
    table::has_columns(head, &|row| {
        Columns::is_complete_header(row, &ColumnMapping::default())
    })
}

pub(crate) fn check_title(title: &str) -> Result<(), ImportErrors> {
    let held = title.chars().count();
    let problem = if title.trim().is_empty() {
        Problem::EmptyCell("give the paper a title")
    } else if held > TITLE_CHARS_MAX {
        Problem::TooLong {
            held,
            max: TITLE_CHARS_MAX,
        }
    } else {
        return Ok(());
    };
    let mut errors = ImportErrors::default();
    errors.add(0, "title", &problem);
    Err(errors)
}

#[cfg(test)]
pub(crate) mod documented_tests;
#[cfg(test)]
mod file_tests;
#[cfg(test)]
mod row_tests;
#[cfg(test)]
mod tests;

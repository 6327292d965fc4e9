//! The questions of a file of any format as the rows of one table, in which their author corrects the refused ones. The
//! crate `export` writes that table as a workbook.
//!
//! A row with a problem is refused until its author empties the column that states the problem. No other row may give
//! another question than the file did. Instead of predicting the table reader, [`Sheet::revise`] reads the written
//! workbook back: a row that differs is rewritten as HTML, and gets a problem if it still differs.

mod as_tex;
mod cell;
mod columns;
mod of_drafts;
mod of_paper;
mod same;

use std::collections::{BTreeMap, BTreeSet};

use protocol::paper::Text;

use self::{cell::Writing, same::Question};
pub use self::{
    cell::{Cell, Run},
    columns::{Column, Content},
};
pub use crate::markup::pieces::Style;
use crate::{
    ImportErrors, Options,
    beside::{self, Beside},
    decisions::Decisions,
    drafts::DRAFTS_MAX,
    format::Format,
    intake::paper::{self, Source},
    question::remains::Remains,
};

/// The spreadsheet's number for the first question's row. A row of advice and the header come before it.
pub const FIRST_ROW: u32 = 3;

/// All questions of a file, in the file's order.
pub struct Sheet {
    entries: Vec<Entry>,
    /// The paper's languages, the main one first.
    languages: Vec<String>,
    instructions: Text,
    /// Whether the file itself forbids shuffling its questions, which a table cannot say.
    keeps_order: bool,
}

/// One row of the table.
struct Entry {
    parts: Remains,
    /// What the row must give when it is read back. `None` if it has a problem.
    expected: Option<Question>,
    writing: Writing,
}

impl Entry {
    fn new(parts: Remains, expected: Option<Question>) -> Self {
        Self {
            expected: expected.filter(|_| parts.problems.is_empty()),
            parts,
            writing: Writing::Readable,
        }
    }
}

impl Sheet {
    /// Reads a file as an import does. Fails only if the file is refused as a whole.
    pub fn read(
        source: Source<'_>,
        beside: Beside<'_>,
        options: &Options,
        decisions: &Decisions,
    ) -> Result<Self, ImportErrors> {
        Ok(
            match paper::content(source, beside, options, decisions, DRAFTS_MAX)? {
                paper::Content::Questions(all) => of_drafts::sheet(*all),
                paper::Content::Paper(read) => of_paper::sheet(&read, source.bytes),
            },
        )
    }

    /// Returns whether the file keeps its questions in order by a setting that the table lacks.
    pub fn keeps_order(&self) -> bool {
        self.keeps_order
    }

    /// Returns the columns that the questions need. The first column has the problems.
    pub fn columns(&self) -> Vec<Column> {
        columns::of_sheet(self)
    }

    /// Reads `workbook`, which was written from [`Self::columns`], and changes each row that does not give its question.
    /// Returns whether any row changed, in which case the workbook must be written and revised again.
    pub fn revise(&mut self, workbook: &[u8]) -> Result<bool, ImportErrors> {
        let source = Source {
            name: "",
            bytes: workbook,
            format: Some(Format::Xlsx),
            language: self.languages.first().map_or("en", String::as_str),
            title: "corrections",
        };
        let again = Self::read(
            source,
            &beside::nothing,
            &Options::default(),
            &Decisions::default(),
        )?;
        let mut by_line = BTreeMap::new();
        for entry in &again.entries {
            by_line.entry(entry.parts.line).or_insert(entry);
        }
        let mut has_changed = false;
        for (line, entry) in (u64::from(FIRST_ROW)..).zip(&mut self.entries) {
            let Some(problem) = entry.difference(by_line.get(&line).copied()) else {
                continue;
            };
            has_changed = true;
            if entry.writing == Writing::Readable {
                entry.writing = Writing::Html(problem);
            } else if let Writing::Html(first) = std::mem::replace(&mut entry.writing, Writing::Readable) {
                entry.parts.problems.push(first);
                entry.expected = None;
            }
        }
        Ok(has_changed)
    }

    /// Numbers the rows from 1, unless the table reader would keep the file's own numbers.
    fn number(entries: &mut [Entry]) {
        let mut seen = BTreeSet::new();
        let is_number = |parts: &Remains| parts.number.parse::<u16>().is_ok_and(|number| number > 0);
        let are_usable = entries.iter().all(|Entry { parts, .. }| {
            is_number(parts) && seen.insert((&parts.section, parts.cells.get("Elective"), &parts.number))
        });
        if !are_usable {
            for (number, entry) in (1_usize..).zip(entries) {
                entry.parts.number = number.to_string();
            }
        }
    }
}

impl Entry {
    /// Returns the problem of a row that was read back as `read`, if that is not the expected question.
    fn difference(&self, read: Option<&Self>) -> Option<String> {
        let expected = self.expected.as_ref()?;
        let Some(question) = read.and_then(|read| read.expected.as_ref()) else {
            let problems = read.map(|read| read.parts.problems.join("\n"));
            let problems = problems.unwrap_or_default();
            return Some(format!("a table cannot hold this question as it is: {problems}"));
        };
        expected.difference(question).map(|part| {
            format!(
                "a table cannot hold this question's {part} exactly; check that the row says what you mean"
            )
        })
    }
}

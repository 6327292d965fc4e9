//! Applies a spreadsheet of corrections to an answer key. The operators' API calls it with the stored key. It returns a
//! complete new key, and counts of the changes. Its errors and warnings never reveal what was right before, and never
//! quote a question.
//!
//! **An empty or absent cell changes nothing**, and neither does a dash.
//!
//! | column | meaning |
//! |---|---|
//! | `item` | the item's number; required, except in a row that only sets a section's minimum |
//! | `section` | the item's section; if the paper's file numbered each section separately, `item` is the number within it |
//! | `key` | the right answer in the syntax of [`super::key_text`], or options by their numbers or texts; for an essay only `none`, which removes a key |
//! | `also` | another key that is accepted as well, or an answer that earns a share of the marks, `Delhi=50%`; `none` removes the earlier ones |
//! | `dropped`, `bonus` | `yes` or `no`; [`correct_set`] also accepts `spread` for `dropped` and `attempted` for `bonus` |
//! | `marks`, `penalty` | the marks for a right response; the marks deducted for a wrong one |
//! | `case` | whether case matters in the row's texts; in a row without texts, in all texts of the item |
//! | `minimum` | the minimum marks of the row's section; `none` removes the minimum |
//! | `mediums` | the only mediums that the row applies to, `Urdu, kn`; [`correct_set`] accepts it, and the other functions refuse it |

mod cancellations;
mod cells;
mod item;
mod mediums;
mod numbering;
mod options;
mod pairs;
mod question;

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::LazyLock,
};

use papers::{
    Cancellations, KeySet,
    answer_key::{AnswerKey, ItemStatus},
    medium_names,
};
use protocol::{ids::ItemNo, limits::ITEMS_MAX, outline::Outline, paper::Paper};
use qti::marks::Marks;

use self::{
    cells::{Cells, Fault},
    mediums::Corrections,
    numbering::Numbering,
    question::Question,
};
use crate::{
    check::rules,
    fault::{ImportErrors, Problem, RowError, condensed},
    mapping::{ColumnMapping, SKIP},
    tables::{
        kind::{COUNTING, Kind, Layout},
        names::Usual,
        table::{self, Table},
        vocabulary::Vocabulary,
    },
};

static KIND: Kind = Kind {
    names: "item, key, also, dropped, bonus, marks, penalty, case, section, minimum, mediums",
    exact: &[&USUAL, &[(SKIP, &["reason", "explanation", "कारण"])]],
    vocabulary: &VOCABULARY,
    keys: &["item", "section"],
    repeatable: &[],
};

static VOCABULARY: LazyLock<Vocabulary> =
    LazyLock::new(|| Vocabulary::new(&[], &[(COUNTING, "serial", "no")]));

const BEYOND: &str = "the row has more cells than the header; put quotes around a cell with commas, as in \"Marathi, Kannada\", or empty the cells beyond the last column";

/// The columns, each with the other headers that people use for it.
const USUAL: [Usual; 11] = [
    (
        "item",
        &["q no", "que no", "question no", "question number", "item no"],
    ),
    (
        "key",
        &[
            "correct answer",
            "corrected answer",
            "corrected key",
            "final answer",
            "final key",
            "right answer",
            "answer",
        ],
    ),
    ("also", &[]),
    ("dropped", &[]),
    ("bonus", &[]),
    ("marks", &[]),
    ("penalty", &[]),
    ("case", &[]),
    ("section", &[]),
    ("minimum", &[]),
    ("mediums", &["medium", "माध्यम"]),
];

/// The columns that apply to a single item.
const ITEM_COLUMNS: [&str; 7] = ["key", "also", "dropped", "bonus", "marks", "penalty", "case"];

/// The corrected keys of all mediums, with counts of the changes.
#[derive(Debug, PartialEq, Eq)]
pub struct CorrectedSet {
    /// The keys after the correction. A medium has its own key only if it differs from the common key.
    pub set: KeySet,
    /// The number of rows that changed at least one key.
    pub changed: usize,
    /// The number of items that are now dropped in any medium.
    pub dropped: usize,
    /// The number of items that are now a bonus in any medium.
    pub bonus: usize,
    /// Warnings about rows that were accepted but look like mistakes.
    pub warnings: Vec<RowError>,
}

/// Applies a correction file to the keys of a closed exam's paper. The file is accepted whole or not at all.
///
/// A row without mediums corrects the common key and each medium's key. Rows with mediums are applied afterwards,
/// wherever they are in the file.
pub fn correct_set(held: &KeySet, paper: &Paper, bytes: &[u8]) -> Result<CorrectedSet, ImportErrors> {
    apply(
        held,
        &paper.outline(),
        Some(paper),
        bytes,
        &ColumnMapping::default(),
        Scope::ByMedium,
    )
}

/// How much of the key the caller may learn, and what a correction may change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Scope {
    /// The reply must not depend on the key or on a question's words. Every row counts as a change, there are no warnings,
    /// and the column `also` is refused, because its effect depends on the key.
    Sealed,
    /// The key may be revealed, and all rows apply to everybody.
    Open,
    /// Like [`Self::Open`], but a row may also apply to only some mediums (languages), and may use `spread` under
    /// `dropped` or `attempted` under `bonus`.
    ByMedium,
}

impl Scope {
    /// Returns the maximum number of rows: one for each item and each section in each key, and the header.
    fn rows_max(self) -> usize {
        let keys = if self == Self::ByMedium {
            1 + mediums::MEDIUMS_MAX
        } else {
            1
        };
        2 * ITEMS_MAX * keys + 1
    }

    /// Returns the mediums that a row applies to, or an empty set if it applies to everybody. Refuses a row that this
    /// scope does not allow.
    fn admit(self, row: &Cells<'_>) -> Result<BTreeSet<String>, Fault> {
        let refused = |column, why: &str| Err((column, Problem::Message(why.to_owned())));
        if self != Self::ByMedium && !row.text("mediums").is_empty() {
            let why = "key corrections by medium are for closed exams; adopt the sitting into an exam and close that, or leave \
                       the cell empty to correct the key for everybody";
            return refused("mediums", why);
        }
        if let Some((column, _)) = row.cancellation().filter(|_| self != Self::ByMedium) {
            let why = "`spread` and `attempted` are for closed exams; adopt the sitting into an exam and close that, or write yes";
            return refused(column, why);
        }
        if self == Self::Sealed && !row.text("also").is_empty() {
            let why = "can be changed once the paper's last sitting is over; until then leave it empty";
            return refused("also", why);
        }
        mediums::of_row(row)
    }
}

/// Applies a correction file within `scope`, with the user's column `mapping`. With [`Scope::Sealed`], `paper` is
/// ignored.
pub fn apply(
    held: &KeySet,
    outline: &Outline,
    paper: Option<&Paper>,
    bytes: &[u8],
    mapping: &ColumnMapping,
    scope: Scope,
) -> Result<CorrectedSet, ImportErrors> {
    let language = paper
        .and_then(|paper| paper.languages.first())
        .map_or("en", String::as_str);
    let paper = paper.filter(|_| scope != Scope::Sealed);
    let mut warnings = ImportErrors::default();
    let (table, columns) = read(bytes, mapping, scope, &mut warnings)?;
    let (first, rows) = table.first()?;
    let mut errors = unread(&table, &columns);
    // The console and exported keys write a decimal point in every language.
    let sign = crate::text::numbers::agreed(language, table.decimal_sign.unwrap_or_default());
    let rows: Vec<Cells<'_>> = rows
        .iter()
        .filter(|row| row.check(&mut errors, |place| columns.name_at(place)))
        .map(|row| Cells::new(row, &columns, sign))
        .collect();
    let numbering = Numbering::of_file(&held.common, paper, &rows, &mut warnings);
    let common = Correction {
        numbering: &numbering,
        outline,
        paper,
        key: held.common.clone(),
        cancellations: held.cancellations.clone(),
        item_lines: BTreeMap::new(),
        minimum_lines: BTreeMap::new(),
    };
    let mut keys = Corrections::new(common, &held.mediums, warnings);
    let mut admitted: Vec<_> = rows.iter().map(|row| (row, scope.admit(row))).collect();
    // The sort is stable: the rows for everybody come first, and each group keeps the file's order.
    admitted.sort_by_key(|(_, mediums)| mediums.as_ref().is_ok_and(|mediums| !mediums.is_empty()));
    let mut changed = 0;
    for (row, mediums) in admitted {
        match mediums.and_then(|mediums| keys.apply(row, &mediums)) {
            Ok(is_changed) => changed += usize::from(is_changed),
            Err((column, problem)) => errors.add(row.line(), column, &problem),
        }
    }
    if rows.is_empty() && errors.is_empty() {
        errors.add(first.line, "", &Problem::Empty);
    }
    let (set, mut warnings) = keys.finish(&mut errors);
    for list in [&mut errors, &mut warnings] {
        list.sort();
        table.place(list, |name| columns.place_of(name));
    }
    let good_rows = rows.len().saturating_sub(errors.count());
    errors.errors = condensed(errors.errors, good_rows);
    errors.or(())?;
    let said = |column| {
        rows.iter()
            .filter(|row| matches!(row.yes_or_no(column), Ok(Some(true))))
            .count()
    };
    Ok(match scope {
        Scope::Open | Scope::ByMedium => CorrectedSet {
            changed,
            dropped: count(&set, ItemStatus::Dropped),
            bonus: count(&set, ItemStatus::Bonus),
            warnings: [warnings.errors, findings(&set, paper)].concat(),
            set,
        },
        Scope::Sealed => CorrectedSet {
            set,
            changed: rows.len(),
            dropped: said("dropped"),
            bonus: said("bonus"),
            warnings: Vec::new(),
        },
    })
}

/// Returns the table's errors. If it has a `mediums` column, adds an error for each row with more cells than the
/// header, because an unquoted list of mediums may have spilt over. Other files may have notes in such cells.
fn unread(table: &Table, columns: &Layout) -> ImportErrors {
    let mut errors = table.errors.clone();
    for row in &table.rows {
        if columns.place_of("mediums").is_some() && columns.overflow(row).is_some() {
            errors.add(row.line, "", &Problem::Message(BEYOND.into()));
        }
    }
    errors
}

/// Returns the number of items that have `status` in any medium.
fn count(set: &KeySet, status: ItemStatus) -> usize {
    let items = set
        .mediums
        .values()
        .chain([&set.common])
        .flat_map(|key| &key.items);
    let found = items.filter(|(_, item)| item.standing == status);
    found.map(|(no, _)| no).collect::<BTreeSet<_>>().len()
}

fn findings(set: &KeySet, paper: Option<&Paper>) -> Vec<RowError> {
    let essays = paper.map(|paper| rules::essays_with_keys(paper, &set.common));
    let common = essays.into_iter().flatten().chain(rules::minimums(&set.common));
    let mut all: Vec<RowError> = common.map(RowError::from).collect();
    for (medium, key) in &set.mediums {
        for mut own in rules::minimums(key).into_iter().map(RowError::from) {
            if !all.contains(&own) {
                own.problem = format!("in {}: {}", medium_names([medium]), own.problem);
                all.push(own);
            }
        }
    }
    all
}

fn read(
    bytes: &[u8],
    mapping: &ColumnMapping,
    scope: Scope,
    warnings: &mut ImportErrors,
) -> Result<(Table, Layout), ImportErrors> {
    let by_words = mapping.without_positions();
    let mut table = table::read(bytes, scope.rows_max(), &|row| KIND.is_header(row, &by_words))?;
    table.pad_header(mapping.last_position());
    let header = KIND.header(table.first()?.0, mapping);
    let required = if KIND.has_key(&header) { &[][..] } else { &["item"] };
    let (mut layout, mut errors) = KIND.check(&header, required, |_, _| false)?;
    header.check_mapping(&mut errors);
    layout.width = header.named_width();
    for name in header.skipped().filter(|name| KIND.read_as(name).is_none()) {
        warnings.add(header.row.line, "", &Problem::Needless(name.clone()));
    }
    table.repeat(&layout.places(&["section", "mediums"]));
    errors.or((table, layout))
}

/// The state of one key while a file's rows are applied to it.
struct Correction<'a> {
    numbering: &'a Numbering<'a>,
    outline: &'a Outline,
    paper: Option<&'a Paper>,
    key: AnswerKey,
    cancellations: Cancellations,
    /// The line that named each item, to detect duplicates.
    item_lines: BTreeMap<ItemNo, u64>,
    /// The line that first set each section's minimum, by the section's index in the key.
    minimum_lines: BTreeMap<usize, u64>,
}

impl Correction<'_> {
    /// Starts a correction of `key`, another medium's key for the same paper, with no rows applied yet.
    fn of_key(&self, key: AnswerKey) -> Self {
        Self {
            key,
            cancellations: self.cancellations.clone(),
            item_lines: BTreeMap::new(),
            minimum_lines: BTreeMap::new(),
            ..*self
        }
    }

    /// Applies one row, and returns whether it changed anything.
    fn apply(&mut self, row: &Cells<'_>, warnings: &mut ImportErrors) -> Result<bool, Fault> {
        let section = self.numbering.section(row)?;
        if row.text("item").is_empty() {
            return self.apply_to_section(row, section);
        }
        let no = self.numbering.item(row, section)?;
        let is_item_changed = self.apply_to_item(row, no, warnings)?;
        let section = section.or_else(|| self.numbering.section_of(no));
        Ok(self.set_minimum(row, section)? || is_item_changed)
    }

    fn apply_to_section(&mut self, row: &Cells<'_>, section: Option<usize>) -> Result<bool, Fault> {
        let is_about_item = ITEM_COLUMNS.iter().any(|column| !row.text(column).is_empty());
        if is_about_item {
            return Err(("item", Problem::EmptyCell("write the question's number")));
        }
        if section.is_none() {
            let remedy = "write the question's number, or a section's name";
            return Err(("item", Problem::EmptyCell(remedy)));
        }
        if row.text("minimum").is_empty() {
            let remedy = "write the section's minimum, or none";
            return Err(("minimum", Problem::EmptyCell(remedy)));
        }
        self.set_minimum(row, section)
    }

    fn apply_to_item(
        &mut self,
        row: &Cells<'_>,
        no: ItemNo,
        warnings: &mut ImportErrors,
    ) -> Result<bool, Fault> {
        if let Some(first) = self.item_lines.insert(no, row.line()) {
            let (what, number) = ("item", u32::from(no.0));
            return Err(("item", Problem::Twice { what, number, first }));
        }
        let found = self.outline.items.get(&no).zip(self.key.items.get(&no));
        let (outline, held) = found.ok_or_else(|| numbering::no_such_item(row))?;
        let pair_lines = self.key.layout.as_ref().and_then(|layout| layout.pairs.get(&no));
        let question = Question {
            outline,
            held,
            item: self
                .paper
                .and_then(|paper| paper.items.iter().find(|item| item.no == no)),
            names: held.key.names(),
            pair_lines: pair_lines.map(Vec::as_slice),
        };
        let corrected = question.corrected(row, warnings)?;
        mediums::check_marking(row, held, &corrected)?;
        let before = self.cancellations.rule(no, held);
        if row.yes_or_no("dropped")? == Some(true) || row.yes_or_no("bonus")? == Some(true) {
            self.cancellations.remove(no);
        }
        if let Some((_, cancellation)) = row.cancellation() {
            self.cancellations.insert(no, cancellation);
        }
        let is_changed = self.cancellations.rule(no, &corrected) != before;
        self.key.items.insert(no, corrected);
        Ok(is_changed)
    }

    fn set_minimum(&mut self, row: &Cells<'_>, section: Option<usize>) -> Result<bool, Fault> {
        let minimum: Option<Marks> = match row.text("minimum") {
            "" => return Ok(false),
            _ if row.says_none("minimum") => None,
            _ => row.marks("minimum")?,
        };
        let place = section.ok_or(("minimum", Problem::MinimumWithoutSection))?;
        let section = &mut self.key.sections[place];
        let first = *self.minimum_lines.entry(place).or_insert(row.line());
        let is_changed = section.minimum != minimum;
        if is_changed && first != row.line() {
            return Err(("minimum", Problem::OtherMinimum(section.name.clone(), first)));
        }
        section.minimum = minimum;
        Ok(is_changed)
    }
}

#[cfg(test)]
mod after_exam_tests;
#[cfg(test)]
pub(crate) mod tests;

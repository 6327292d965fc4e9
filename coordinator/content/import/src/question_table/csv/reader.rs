//! Reads a table into rows of questions: finds the sheets and their headers, reads each row, and joins the sheets.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{ids::ItemNo, paper::Text};
use qti::{marks::Marks, number::DecimalSign};

use super::{marked, minimums, script, sheet, unread};
use crate::{
    fault::{ImportErrors, Problem},
    mapping::{ColumnMapping, SHEETS_AS_SECTIONS},
    question::{questions::SectionNames, remains::Remains},
    question_table::{
        columns::{Columns, Plain, alphabet, bare_option},
        idle_columns,
        item::{self, Diagnostics, ItemRow, KeyEvidence},
        section_names, section_numbers,
    },
    tables::{
        header,
        table::{self, Row, Table},
    },
    text::numbers,
};

const WHAT_IT_NEEDS: &str = "at least `stem` and `key`; the options are `a`, `b` and so on";

/// The result of reading a table: its faultless rows, the errors of the other rows, and warnings.
pub(super) struct Read {
    pub(super) languages: Vec<String>,
    pub(super) rows: BTreeMap<ItemNo, ItemRow>,
    pub(super) minimums: BTreeMap<String, Marks>,
    pub(super) section_names: SectionNames,
    pub(super) section_numbers: BTreeMap<ItemNo, String>,
    pub(super) errors: ImportErrors,
    pub(super) warnings: ImportErrors,
    /// The warnings to show with each question, mostly about its own row.
    pub(super) remarks: BTreeMap<ItemNo, Vec<String>>,
    pub(super) remains: Vec<Remains>,
    pub(super) instructions: Text,
}

impl Read {
    /// Appends the next sheet. If its item numbers start again, they are offset to follow the earlier ones, and the
    /// key's layout records the sheet's own numbers.
    fn append(&mut self, mut next: Self) {
        let last = self.rows.keys().next_back().map_or(0, |no| no.0);
        let offset = if next.rows.keys().any(|no| no.0 <= last) {
            last
        } else {
            0
        };
        for (own, mut row) in next.rows {
            row.no = ItemNo(own.0.saturating_add(offset));
            let number = next
                .section_numbers
                .remove(&own)
                .or((offset > 0).then(|| own.0.to_string()));
            self.section_numbers.extend(number.map(|number| (row.no, number)));
            self.remarks
                .insert(row.no, next.remarks.remove(&own).unwrap_or_default());
            keep(row, &mut self.rows, &mut self.errors);
        }
        if !self.section_numbers.is_empty() {
            for no in self.rows.keys() {
                self.section_numbers
                    .entry(*no)
                    .or_insert_with(|| no.0.to_string());
            }
        }
        self.remains.extend(next.remains);
        self.minimums.extend(next.minimums);
        self.section_names.extend(next.section_names);
        for (all, own) in [
            (&mut self.errors, next.errors),
            (&mut self.warnings, next.warnings),
        ] {
            all.errors.extend(own.errors);
            all.more += own.more;
        }
    }
}

/// Returns the sheets with questions, each starting at its header, and the names of the other non-empty sheets.
pub(crate) fn tables_of(
    bytes: &[u8],
    mapping: &ColumnMapping,
    rows_max: usize,
) -> Result<(Vec<Table>, Vec<String>), ImportErrors> {
    // Allow one more row for the header.
    let (rows_max, by_words) = (rows_max + 1, mapping.without_positions());
    let are_sections = mapping.has(SHEETS_AS_SECTIONS);
    // Accept incomplete headers in these two cases: a column mapping by position may supply the missing column, and a
    // section's sheet must not be skipped for lacking a column.
    let is_header = if are_sections || mapping.last_position() > 0 {
        Columns::is_intended_header
    } else {
        Columns::is_complete_header
    };
    let (mut tables, others) = table::read_sheets(bytes, rows_max, &|row| is_header(row, &by_words))?;
    if let [first, second, ..] = &tables[..]
        && !are_sections
        && !sheet::are_parts(&tables)
    {
        let [first, second] = [first, second].map(|table| table.sheet.clone().unwrap_or_default());
        let problem = format!(
            "{}; if each sheet is a section, add --sheets-as-sections",
            Problem::SeveralSheets(first, second)
        );
        return Err(ImportErrors::only(0, &Problem::Message(problem)));
    }
    if !Columns::is_intended_header(tables[0].first()?.0, &by_words) {
        tables = vec![below_title(tables.swap_remove(0), bytes, rows_max, &by_words)?];
    }
    for table in &mut tables {
        table.pad_header(mapping.last_position());
        marked::take(table);
    }
    Ok((tables, others))
}

/// Skips the title rows of a table whose header is not recognised, up to the first row with enough filled cells to be a
/// header or a question.
fn below_title(
    table: Table,
    bytes: &[u8],
    rows_max: usize,
    mapping: &ColumnMapping,
) -> Result<Table, ImportErrors> {
    let line = table.first()?.0.line;
    let table = header::from_first_wide_row(table, bytes, rows_max)?;
    let (first, _) = table.first()?;
    // In a table without a header, the skipped rows may be a damaged question rather than a title.
    if first.line != line
        && Columns::is_headerless_question(first)
        && !Columns::is_intended_header(first, mapping)
    {
        return Err(ImportErrors::only(line, &Problem::NoHeader(WHAT_IT_NEEDS)));
    }
    Ok(table)
}

pub(super) fn read(
    bytes: &[u8],
    language: &str,
    mapping: &ColumnMapping,
    rows_max: usize,
) -> Result<Read, ImportErrors> {
    let (mut tables, others) = tables_of(bytes, mapping, rows_max)?;
    let are_all_sections = mapping.has(SHEETS_AS_SECTIONS);
    let implied = SHEETS_AS_SECTIONS.parse().ok().filter(|_| tables.len() > 1);
    let mapping: &ColumnMapping = &implied.into_iter().chain([mapping.clone()]).collect();
    let mut all = read_sheet(tables.remove(0), language, mapping)?;
    for table in tables {
        let name = table.sheet.clone().unwrap_or_default();
        let next = read_sheet(table, language, mapping)?;
        if next.languages != all.languages {
            let problem = format!(
                "the sheet `{name}` has other languages than the first; give all sheets the same columns, and name a question's only language in the column `only`"
            );
            return Err(ImportErrors::only(0, &Problem::Message(problem)));
        }
        all.append(next);
    }
    for name in others
        .iter()
        .filter(|name| mapping.has(SHEETS_AS_SECTIONS) || sheet::names_part(name))
    {
        let problem = format!(
            "the sheet `{name}` lacks the columns of questions; name them in its first row, or hide the sheet if it is no section"
        );
        if are_all_sections || mapping.has(SHEETS_AS_SECTIONS) && sheet::names_part(name) {
            all.errors.add(0, "", &Problem::Message(problem));
        } else {
            if let Some(first) = all.remarks.values_mut().next() {
                first.push(problem.clone());
            }
            all.warnings.add(0, "", &Problem::Message(problem));
        }
    }
    Ok(all)
}

fn read_sheet(mut table: Table, language: &str, mapping: &ColumnMapping) -> Result<Read, ImportErrors> {
    let (mut columns, first) = columns_of(&table, language, mapping).map_err(|mut errors| {
        table.place(&mut errors, |_| None);
        errors
    })?;
    let mut warnings = ImportErrors::default();
    if let Some(row) = table.rows.pop_if(|row| is_sum(row, &columns)) {
        warnings.add(row.line, "", &Problem::Message("left out as a total".into()));
    }
    if mapping.has(SHEETS_AS_SECTIONS) {
        columns.add_sheet_as_section(&mut table);
    }
    table.check_unplaced()?;
    Columns::header(table.first()?.0, mapping).check_mapping(&mut warnings);
    let section_numbers = prepare(&mut table, &mut columns, first, &mut warnings);
    let mut errors = table.errors.clone();
    let keys = KeyEvidence::of(&table.rows[first..], &columns);
    let mut rows = BTreeMap::new();
    let (mut taken, mut remains) = (Vec::new(), Vec::new());
    for (place, row) in (1..).zip(&table.rows[first..]) {
        let before = errors.errors.len();
        let diagnostics = Diagnostics {
            errors: &mut errors,
            warnings: &mut warnings,
        };
        if let Some(mut read) = item::read(row, place, &columns, &keys, diagnostics) {
            sheet::add_tags(&table, &mut read.tags);
            read.place = table.place_of(row);
            taken.push(row);
            keep(read, &mut rows, &mut errors);
        }
        if let found @ [_, ..] = &errors.errors[before..] {
            let mut parts = item::remains::of_row(row, found, &columns, &keys);
            if parts.number.is_empty() {
                parts.number = place.to_string();
            }
            sheet::add_tags(&table, &mut parts.filed);
            remains.push(parts);
        }
    }
    let minimums = minimums::of_drafts(rows.values().map(|row| &row.draft), &mut errors);
    let mut diagnostics = Diagnostics {
        errors: &mut errors,
        warnings: &mut warnings,
    };
    let section_names = section_names::of_rows(rows.values(), &columns, &mut diagnostics);
    script::check_english(&rows, &columns, language, &mut warnings);
    script::check_scripts(&taken, &columns, &mut warnings);
    check_sheet(&table, &columns, &rows, &mut warnings);
    if rows.is_empty() && errors.is_empty() {
        errors.add(1, "", &Problem::Empty);
    }
    table.place(&mut errors, |name| columns.place_of(name));
    table.place(&mut warnings, |name| columns.place_of(name));
    Ok(Read {
        instructions: marked::instructions(&table, &columns.languages()),
        remains,
        languages: columns.languages(),
        remarks: remarks_by_item(&rows, &columns, &warnings),
        rows,
        minimums,
        section_names,
        section_numbers,
        errors,
        warnings,
    })
}

/// Warns if only some questions have a section. Also warns if the sheet's name or title mentions marks, but there is no
/// marks column.
fn check_sheet(
    table: &Table,
    columns: &Columns,
    rows: &BTreeMap<ItemNo, ItemRow>,
    warnings: &mut ImportErrors,
) {
    if rows.values().any(|row| row.draft.category.is_some())
        && let Some(without) = rows.values().find(|row| row.draft.category.is_none())
    {
        warnings.add(without.draft.line, "section", &Problem::NoSection);
    }
    if columns.place(Plain::Marks).is_none()
        && let Some((first, why)) = rows.values().next().zip(sheet::marks_warning(table))
    {
        warnings.add(first.draft.line, "", &Problem::Message(why));
    }
}

/// Groups the warnings by item. The check report shows only per-question remarks, so warnings about unread columns are
/// attached to the first question.
fn remarks_by_item(
    rows: &BTreeMap<ItemNo, ItemRow>,
    columns: &Columns,
    warnings: &ImportErrors,
) -> BTreeMap<ItemNo, Vec<String>> {
    let mut unread = columns.unread().map(|problem| problem.to_string());
    rows.iter()
        .map(|(no, row)| {
            (
                *no,
                unread.by_ref().chain(remarks(warnings, row.draft.line)).collect(),
            )
        })
        .collect()
}

/// Returns the texts of the warnings about `line`.
fn remarks(warnings: &ImportErrors, line: u64) -> Vec<String> {
    let own = warnings.errors.iter().filter(|warning| warning.line == line);
    own.map(|warning| match warning.column.as_str() {
        "" => warning.problem.clone(),
        column => format!("column {column}: {}", warning.problem),
    })
    .collect()
}

/// Returns whether `row` has only a short label such as `Total marks`, and possibly a number in the marks column.
fn is_sum(row: &Row, columns: &Columns) -> bool {
    let marks = columns
        .place(Plain::Marks)
        .and_then(|place| row.number(place).parse::<f64>().ok());
    row.is_total()
        && header::filled(row) == 1 + usize::from(marks.is_some())
        && row.cells.iter().all(|cell| cell.split_whitespace().count() <= 2)
}

/// Applies what can only be learnt from all rows together: labels before options and stems, ditto marks, and numbering
/// that restarts in each section. If the numbering restarts, returns each item's number in the file.
fn prepare(
    table: &mut Table,
    columns: &mut Columns,
    first: usize,
    warnings: &mut ImportErrors,
) -> BTreeMap<ItemNo, String> {
    let repeated = [
        Plain::Section,
        Plain::Elective,
        Plain::Kind,
        Plain::Marks,
        Plain::Penalty,
    ];
    let mut repeated: Vec<usize> = repeated.iter().filter_map(|one| columns.place(*one)).collect();
    repeated.extend(columns.texts.values().filter_map(|texts| texts.passage));
    repeated.extend(columns.sections.values());
    repeated.extend(columns.classifiers.keys());
    table.repeat(&repeated);
    columns.sheet_marks = sheet::marks(table);
    columns.may_have_lost_signs = table.may_have_lost_signs;
    let own = table
        .decimal_sign
        .unwrap_or(DecimalSign::of_language(&columns.main));
    let has_other_sign = columns.place(Plain::Key).is_some_and(|key| {
        let mut typed = table.rows[first..]
            .iter()
            .filter(|row| !row.numbers.contains_key(&key));
        typed.any(|row| numbers::contradicts(row.cell(key), own))
    });
    columns.sign = numbers::agreed(&columns.main, own).filter(|_| !has_other_sign);
    unread::warn(&table.rows[first..], columns, warnings);
    for row in &mut table.rows[first..] {
        item::strip_key_caption(row, columns);
        item::move_typed_answers(row, columns);
    }
    columns.are_options_lettered = item::are_options_lettered(&table.rows[first..], columns);
    columns.are_stems_numbered = item::are_stems_numbered(&table.rows[first..], columns);
    if let Some(key) = columns.place(Plain::Key) {
        let keys = table.rows[first..]
            .iter()
            .flat_map(|row| row.cell(key).split(';'));
        let of_keys = alphabet(keys.map(|key| bare_option(key).trim_matches(['(', ')', '.', ' '])));
        columns.letters = of_keys.or(columns.letters);
    }
    for (language, texts) in &columns.texts {
        let texts: Vec<usize> = texts
            .all()
            .chain(columns.sections.get(language).copied())
            .collect();
        table.check_fonts(&texts);
    }
    let header = table.rows.first().map_or(0, |row| row.line);
    for problem in columns.unread() {
        warnings.add(header, "", &problem);
    }
    for place in &table.hidden_columns {
        if let Some(name) = columns.name_at(*place) {
            warnings.add(header, name, &Problem::HiddenColumn);
        }
    }
    let rows = &table.rows[first..];
    let Some(item) = columns
        .place(Plain::Item)
        .filter(|_| do_numbers_begin_again(rows, columns))
    else {
        return BTreeMap::new();
    };
    columns.forget(Plain::Item);
    warnings.add(header, "item", &Problem::NumbersAgain);
    section_numbers::of_rows(rows, item)
}

/// Returns whether each section numbers its own questions, as printed papers do. The same number then occurs in several
/// sections, but never twice in one. Different electives count as different sections, even if they share a section
/// name.
fn do_numbers_begin_again(rows: &[Row], columns: &Columns) -> bool {
    let Some(item) = columns.place(Plain::Item) else {
        return false;
    };
    let group = [Plain::Section, Plain::Elective].map(|plain| columns.place(plain));
    let in_sections: BTreeSet<_> = rows
        .iter()
        .map(|row| (group.map(|place| Some(row.cell(place?))), row.number(item)))
        .collect();
    let numbers: BTreeSet<&String> = in_sections.iter().map(|(_, number)| number).collect();
    in_sections.len() == rows.len() && numbers.len() < rows.len()
}

/// Returns the layout of the columns, and the index of the first row with an item.
fn columns_of(
    table: &Table,
    language: &str,
    mapping: &ColumnMapping,
) -> Result<(Columns, usize), ImportErrors> {
    let (first, rows) = table.first()?;
    if Columns::is_intended_header(first, mapping) {
        let header = idle_columns::header(first, rows, mapping);
        return Ok((Columns::of_header(&header, language)?, 1));
    }
    if Columns::is_headerless_question(first) {
        return Ok((Columns::six(language), 0));
    }
    Err(Columns::header(first, mapping).unrecognised(WHAT_IT_NEEDS))
}

fn keep(read: ItemRow, rows: &mut BTreeMap<ItemNo, ItemRow>, errors: &mut ImportErrors) {
    let no = read.no;
    match rows.get(&no) {
        Some(earlier) => errors.add(
            read.draft.line,
            "item",
            &Problem::Twice {
                what: "item",
                number: u32::from(no.0),
                first: earlier.draft.line,
            },
        ),
        None => {
            rows.insert(no, read);
        }
    }
}

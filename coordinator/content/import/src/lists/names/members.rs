//! Reads a programme's list: a class list in which everybody has an ID, and may have a district and a trainer. It checks
//! each cell by itself. The caller resolves districts and trainers, and compares the rows.

mod columns;
#[cfg(test)]
mod tests;

use self::columns::Columns;
use super::{blocks, check_widths, class_mapping, is_too_long, layout};
use crate::{
    fault::{ImportErrors, Problem},
    lists::{
        cells::{self, Faults},
        needs::is_nothing,
        one_roster::{self, Centre},
        values,
    },
    spreadsheet,
    tables::table::{self, Row, Table, has_lost_letters},
};

/// The maximum number of people on a list.
pub const MEMBERS_MAX: usize = 100_000;

/// The maximum number of a sheet's rows, which include titles and totals.
const ROWS_MAX: usize = MEMBERS_MAX + 1000;

/// A programme's list.
#[derive(Debug, Default)]
pub struct Members {
    /// The sheets that have IDs and names.
    pub sheets: Vec<MemberSheet>,
    /// What was left out or assumed, in English.
    pub notes: Vec<String>,
}

/// One sheet of a list, or one of several blocks side by side on a sheet.
#[derive(Debug)]
pub struct MemberSheet {
    /// The sheet's name. `None` for a text file.
    pub name: Option<String>,
    /// The header's line, and the header of each column that is read. That of a missing column is empty.
    pub headers: MemberRow,
    /// The rows without errors.
    pub rows: Vec<MemberRow>,
    /// What is wrong with the other rows.
    pub errors: ImportErrors,
}

/// One person's cells, each on one line.
#[derive(Debug, Clone, Default)]
pub struct MemberRow {
    /// The line in the file, or the row in its sheet.
    pub line: u64,
    /// Their ID, which is never empty.
    pub id: String,
    /// Their whole name.
    pub name: String,
    /// Their district as written.
    pub district: String,
    /// Their trainer's name as written.
    pub trainer: String,
    /// Their batch and division.
    pub batch: String,
    /// Empty unless they have a disability.
    pub disability: String,
    /// The cells of all other columns that have a header, except serial numbers and passwords.
    pub others: Vec<String>,
}

/// Reads a text file, a workbook or a OneRoster export. `Err` means that no row could be read.
pub fn read(bytes: &[u8], centre: Centre<'_>) -> Result<Members, ImportErrors> {
    let (mapping, mut list) = (class_mapping(), Members::default());
    let tables = if let Some((table, notes)) = one_roster::members::read(bytes, centre)? {
        list.notes = notes;
        vec![table]
    } else {
        let read = table::read_sheets(bytes, ROWS_MAX, &|row| layout(row, &mapping).is_some());
        let (tables, others) = read.map_err(|errors| {
            if is_too_long(&errors, ROWS_MAX) {
                too_long()
            } else {
                errors
            }
        })?;
        list.notes.extend(others.iter().map(|name| unread_sheet(name)));
        tables
    };
    let mut lacking = None;
    for mut table in tables {
        let first = table.first()?.0.clone();
        let whole = layout(&first, &mapping).ok_or_else(|| {
            let problem = "no column is known to hold the names; begin with a header line such as `ID,Name,District,Trainer,Batch`";
            ImportErrors::only(first.line, &Problem::Message(problem.into()))
        })?;
        let mut errors = table.errors.clone();
        check_widths(&table, &whole, &mut errors);
        for header in blocks(&first, &whole) {
            if let Some(columns) = Columns::find(&table, &header, &mapping) {
                list.add(&mut table, &columns, std::mem::take(&mut errors));
            } else {
                list.notes.extend(table.sheet.as_deref().map(unread_sheet));
                lacking = Some(first.line);
            }
        }
    }
    if let Some(line) = lacking.filter(|_| list.sheets.is_empty()) {
        let problem = "no column is known to hold the IDs; give everybody a number of their own, such as a staff number, in a column `ID`";
        return Err(ImportErrors::only(line, &Problem::Message(problem.into())));
    }
    if list.sheets.iter().map(|sheet| sheet.rows.len()).sum::<usize>() > MEMBERS_MAX {
        return Err(too_long());
    }
    Ok(list)
}

fn unread_sheet(name: &str) -> String {
    format!("The sheet \"{name}\" is not read, because it lacks IDs or names.")
}

fn too_long() -> ImportErrors {
    let problem = "a programme's list has at most 100,000 people; ask the officers for a second programme";
    ImportErrors::only(0, &Problem::Message(problem.into()))
}

impl Members {
    fn add(&mut self, table: &mut Table, columns: &Columns, errors: ImportErrors) {
        table.check_fonts(&columns.names);
        table.check_fonts(columns.trainer.as_slice());
        table.repeat(&columns.groups().collect::<Vec<_>>());
        let mut sheet = MemberSheet {
            name: table.sheet.clone(),
            headers: columns.headers.clone(),
            rows: Vec::new(),
            errors,
        };
        let mut rows = table.rows.get(columns.header_rows..).unwrap_or_default();
        // The last rows are a footer if they have no ID and no group, and a blank line sets them apart.
        let is_person = |row: &Row| {
            columns
                .groups()
                .chain([columns.id])
                .any(|place| !row.cell(place).is_empty())
        };
        let (above, below) = rows.split_at(rows.iter().rposition(is_person).map_or(0, |last| last + 1));
        if let Some((last, next)) = above.last().zip(below.first())
            && next.line > last.line + 1
        {
            let footer = next.line;
            self.notes
                .push(format!("The rows from {footer} on are left out as a footer."));
            rows = above;
        }
        for row in rows {
            let is_blank =
                |place: &usize| row.cell(*place).is_empty() && row.faults.iter().all(|(own, _)| own != place);
            let (lacks_id, lacks_name) = (is_blank(&columns.id), columns.names.iter().all(is_blank));
            // Somebody with an ID and a name is no total, even if their school is called `Grand Road`.
            let is_count = |place: &usize| row.cell(*place).starts_with(char::is_numeric);
            let is_nobody = lacks_id || lacks_name || columns.names.iter().any(is_count);
            if (lacks_id && lacks_name) || (is_nobody && columns.is_total(row)) {
                continue;
            }
            if row.check(&mut sheet.errors, |place| columns.header_at(place)) {
                sheet.rows.extend(member(row, columns, &mut sheet.errors));
            }
        }
        self.sheets.push(sheet);
    }
}

/// Returns `None` for a row with a faulty cell, and adds its faults to `errors`.
fn member(row: &Row, columns: &Columns, errors: &mut ImportErrors) -> Option<MemberRow> {
    let (before, headers) = (errors.count(), &columns.headers);
    let mut read = |header: &str, parse: &dyn Fn(&mut Faults) -> String| {
        let mut faults = Faults::new();
        let text = parse(&mut faults);
        for (_, problem) in faults {
            errors.add(row.line, header, &problem);
        }
        text
    };
    let cell = |place: Option<usize>| place.map_or("", |place| row.cell(place));
    let parts = columns
        .names
        .iter()
        .map(|place| values::optional_name(row.cell(*place)));
    let (name, batch) = (
        parts.collect::<Vec<_>>().join(" "),
        super::batch(row, &columns.batches),
    );
    let others = columns
        .others
        .iter()
        .map(|place| spreadsheet::read(row.cell(*place)).to_owned());
    let member = MemberRow {
        line: row.line,
        id: read(&headers.id, &|faults| id(row, columns.id, faults)),
        name: read(&headers.name, &|faults| cells::name("name", &name, faults)),
        district: read(&headers.district, &|faults| label(cell(columns.district), faults)),
        trainer: read(&headers.trainer, &|faults| label(cell(columns.trainer), faults)),
        batch: read(&headers.batch, &|faults| label(&batch, faults)),
        // Offices write the kind of disability as often as `yes`.
        disability: Some(cell(columns.disability))
            .filter(|cell| !is_nothing(cell) && !["n", "0", "false"].contains(&cell.to_lowercase().as_str()))
            .map_or_default(str::to_owned),
        others: others.collect(),
    };
    (errors.count() == before).then_some(member)
}

/// Reads an ID with ASCII digits, and without the commas of a number format. It is checked like a roll number, which it becomes in a test.
fn id(row: &Row, place: usize, faults: &mut Faults) -> String {
    let mut cell = crate::digits::plain(row.cell(place));
    cell.retain(|letter| letter != ',' || !row.numbers.contains_key(&place));
    if is_nothing(&cell) {
        faults.push((
            "",
            Problem::EmptyCell("write this person's ID, or remove the row"),
        ));
    }
    cells::one_line("roll", &cell, cells::NAME_CHARS_MAX, faults)
}

/// Reads the name of a district, trainer or batch. A dash or `NA` names none.
fn label(cell: &str, faults: &mut Faults) -> String {
    if has_lost_letters(cell) {
        faults.push(("", Problem::LostLetters));
    }
    if is_nothing(cell) {
        return String::new();
    }
    cells::one_line("", cell, cells::NAME_CHARS_MAX, faults)
}

//! The columns that only a workbook of corrections has. They are taken out of the table before its header is
//! classified, so nothing else in the reader knows them.

use protocol::paper::Text;

use crate::{
    mapping::folded,
    tables::table::{Row, Table},
};

/// The header of the column whose text keeps a row refused. It is a whole instruction, because teachers' own tables may
/// call their questions `Problem`.
pub(crate) const PROBLEM: &str = "Problem (empty this cell when the row is corrected)";
/// The header of the column with tags of any kind, one `kind: value` on each line.
pub(crate) const FILED: &str = "Filed under";
/// The header of a column with the paper's opening instructions, before the language's code in brackets.
pub(crate) const INSTRUCTIONS: &str = "Opening instructions";

/// Moves the cells of these columns into the fields of their rows, and leaves the columns empty.
pub(super) fn take(table: &mut Table) {
    let Some((header, rows)) = table.rows.split_first_mut() else {
        return;
    };
    for (place, cell) in header.cells.iter_mut().enumerate() {
        let name = folded(cell);
        let taken = |row: &mut Row| row.cells.get_mut(place).map_or_default(std::mem::take);
        let language = name.strip_prefix(&folded(INSTRUCTIONS));
        if name == folded(PROBLEM) {
            table.is_for_corrections = true;
            for row in &mut *rows {
                row.problem = taken(row);
                // A cell that cannot be read, such as a struck one, is not empty.
                if row.faults.iter().any(|(column, _)| *column == place) {
                    "see the cell".clone_into(&mut row.problem);
                }
            }
        } else if name == folded(FILED) {
            for row in rows.iter_mut() {
                row.filed = taken(row);
            }
        } else if let Some(code) = language.and_then(|rest| rest.strip_prefix(" (")?.strip_suffix(')')) {
            let texts: Vec<String> = rows
                .iter_mut()
                .map(taken)
                .filter(|text| !text.is_empty())
                .collect();
            table.instructions.insert(code.to_owned(), texts.join("\n"));
        } else {
            continue;
        }
        cell.clear();
    }
}

/// Returns the instructions in those of `languages` that have any.
pub(super) fn instructions(table: &Table, languages: &[String]) -> Text {
    let mut all = table.instructions.clone();
    all.retain(|language, text| languages.contains(language) && !text.is_empty());
    all
}

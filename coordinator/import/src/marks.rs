//! Marks that come back from a marker, in the file of `parikshactl marks export` as their program saved it. `parikshactl`
//! takes out of it what the centre needs: neither the responses nor what else somebody wrote beside them.

use super::{
    fault::{ImportErrors, Problem},
    names::{self, Usual},
    table::{self, Row, is_shortened_number},
};

/// Lines of one file.
const ROWS_MAX: usize = 500_000;

const NAMES: &str = "sitting, item, script, marks";

/// What to do with marks beside which no script is named.
const WHOSE: &str = "write the script's name as it stood in the file that was exported, or delete the row";

/// The columns that are read.
const USUAL: [Usual; 4] = [("sitting", &[]), ("item", &[]), ("script", &[]), ("marks", &[])];

/// One script's line; everything as it stands there.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MarkedScript {
    /// The line in the file, from 1.
    pub line: u64,
    /// The sitting's number.
    pub sitting: String,
    /// The item's number.
    pub item: String,
    /// The script's name.
    pub script: String,
    /// What the marker gave; empty for nothing yet.
    pub marks: String,
}

/// Reads a file.
pub fn read(bytes: &[u8]) -> Result<Vec<MarkedScript>, ImportErrors> {
    let has = |row: &Row, name: &str| row.cells.iter().any(|cell| cell.eq_ignore_ascii_case(name));
    let is_header = |row: &Row| has(row, "script") && has(row, "marks");
    let table = table::read(bytes, ROWS_MAX + 1, &is_header)?;
    let (header, rows) = table.first()?;
    let place_of = |name: &str| {
        header
            .cells
            .iter()
            .position(|cell| cell.eq_ignore_ascii_case(name))
    };
    let mut errors = table.errors.clone();
    let mut places = Vec::with_capacity(USUAL.len());
    for (name, _) in USUAL {
        match place_of(name) {
            Some(place) => places.push(place),
            None => errors.add(header.line, name, &Problem::MissingColumn(NAMES)),
        }
    }
    let mut scripts = Vec::with_capacity(rows.len());
    if let [sitting, item, script, marks] = places[..] {
        let name_at = |place| names::own_name(header.cell(place), &USUAL);
        for row in rows {
            if row.cell(script).is_empty() && !row.cell(marks).is_empty() {
                if !row.is_total() {
                    errors.add(row.line, "script", &Problem::EmptyCell(WHOSE));
                }
                continue;
            }
            if !row.check(&mut errors, name_at) {
                continue;
            }
            if is_shortened_number(row.cell(script)) || has_lost_zeros(row.cell(script)) {
                let problem = Problem::ScriptIsANumber(row.cell(script).to_owned());
                errors.add(row.line, "script", &problem);
            }
            scripts.push(MarkedScript {
                line: row.line,
                sitting: row.number(sitting),
                item: row.number(item),
                script: row.cell(script).to_owned(),
                marks: row.number(marks),
            });
        }
    }
    errors.sort();
    table.place(&mut errors, place_of);
    if errors.is_empty() {
        Ok(scripts)
    } else {
        Err(errors)
    }
}

/// Whether a spreadsheet took a script's name for a number, and left out what begins it: names have sixteen letters and digits.
fn has_lost_zeros(script: &str) -> bool {
    (10..16).contains(&script.len()) && script.bytes().all(|letter| letter.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sum_below_the_table_is_no_mark_and_a_mark_without_a_script_is_told() {
        let table = "sitting,item,script,marks\n1,2,00000000000000ab,3\n";
        let of = |below: &str| read(format!("{table}{below}").as_bytes());
        assert_eq!(of("Total,,,3\n").unwrap().len(), 1);
        let told = of("1,2,,3\n").unwrap_err().to_string();
        assert!(
            told.contains("line 3, column script: is empty; write the script's name"),
            "{told}"
        );
    }
}

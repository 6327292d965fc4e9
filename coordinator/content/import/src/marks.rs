//! Parses the marks that a marker entered into the file from `parikshactl marks export`, in whatever format their
//! program saved it. Only the columns that the centre needs are extracted, not the responses or anything written next
//! to them.

use std::collections::BTreeSet;

use super::{
    fault::{ImportErrors, Problem},
    tables::{
        names::{self, Usual},
        table::{self, Row, is_shortened_number},
    },
};

const ROWS_MAX: usize = 500_000;

const NAMES: &str = "sitting, item, script, marks";

const WHOSE: &str = "write the script's name as it stood in the file that was exported, or delete the row";

/// The required columns.
const USUAL: [Usual; 4] = [("sitting", &[]), ("item", &[]), ("script", &[]), ("marks", &[])];

/// The row of one script (a candidate's anonymised response), with its cells as unvalidated text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MarkedScript {
    /// The line in the file, from 1.
    pub line: u64,
    /// The sitting's number.
    pub sitting: String,
    /// The item's number.
    pub item: String,
    /// The script's anonymous name, as it was exported.
    pub script: String,
    /// The marks that the marker gave. Empty if the script is not marked yet.
    pub marks: String,
    /// The item's maximum marks at the time of the export. Like `marker` and `revision`, it is empty if the file has no
    /// such column.
    pub max: String,
    /// The marker for whom the file was exported.
    pub marker: String,
    /// How many times that marker had marked the script at the time of the export.
    pub revision: String,
}

/// Parses a file of marks, which may be CSV or a workbook.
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
        let name_at = |place| names::usual_name(header.cell(place), &USUAL);
        let [max, marker, revision] = ["max", "marker", "revision"].map(place_of);
        for row in rows {
            if row.cell(script).is_empty()
                && !row
                    .faults
                    .iter()
                    .any(|(place, _)| [script, marks].contains(place))
            {
                if !row.cell(marks).is_empty() && !row.is_total() {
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
                marks: crate::text::numbers::marks(&row.number(marks))
                    .map_or_else(|_| row.number(marks), |marks| marks.to_string()),
                max: max.map_or_default(|place| row.number(place)),
                marker: marker.map_or_default(|place| readable_name(row.cell(place))),
                revision: revision.map_or_default(|place| row.number(place)),
            });
        }
    }
    errors.sort();
    table.place(&mut errors, place_of);
    if errors.is_empty() {
        Ok(without_continuations(scripts))
    } else {
        Err(errors)
    }
}

/// Returns the marker's name, or an empty string if its letters were lost when the file was saved. The marks in that
/// row are still valid.
fn readable_name(cell: &str) -> String {
    let is_lost = cell.contains(['?', char::REPLACEMENT_CHARACTER]);
    if is_lost { String::new() } else { cell.to_owned() }
}

/// Drops the continuation rows of a script. In a workbook a long response takes several rows, and its mark may be in
/// any of them. The other rows must not count as unmarked scripts.
fn without_continuations(mut scripts: Vec<MarkedScript>) -> Vec<MarkedScript> {
    let marked = scripts.iter().filter(|one| !one.marks.is_empty());
    let mut seen: BTreeSet<String> = marked.map(|one| one.script.clone()).collect();
    scripts.retain(|one| !one.marks.is_empty() || seen.insert(one.script.clone()));
    scripts
}

/// Returns whether a spreadsheet seems to have taken a script's name for a number and dropped its leading zeros. Names
/// have sixteen letters and digits.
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
        let message = of("1,2,,3\n").unwrap_err().to_string();
        assert!(
            message.contains("line 3, column script: is empty; write the script's name"),
            "{message}"
        );
    }

    #[test]
    fn a_remark_below_the_table_and_further_rows_of_a_response_are_no_scripts() {
        let file = "sitting,item,script,marks,response\n\
            1,2,00000000000000ab,,It begins\n1,2,00000000000000ab,3,and ends.\n\
            1,2,00000000000000ac,,It begins\n1,2,00000000000000ac,,and ends.\n,,,,Checked on Monday\n";
        let scripts = read(file.as_bytes()).unwrap();
        let lines: Vec<(u64, &str)> = scripts.iter().map(|one| (one.line, one.marks.as_str())).collect();
        assert_eq!(lines, [(3, "3"), (4, "")]);
    }

    #[test]
    fn a_markers_name_that_was_lost_in_saving_names_nobody() {
        let named = |name: &[u8]| {
            let file = [
                b"sitting,item,script,marks,marker\n1,2,00000000000000ab,3,",
                name,
                b"\n",
            ]
            .concat();
            read(&file).unwrap().remove(0).marker
        };
        assert_eq!(named("आशा पाटील".as_bytes()), "आशा पाटील");
        for lost in [b"??? ?????", "à¤†à¤¶à¤¾".as_bytes(), b"??? P"] {
            assert_eq!(named(lost), "");
        }
    }
}

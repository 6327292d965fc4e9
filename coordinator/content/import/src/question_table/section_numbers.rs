//! Questions' numbers as a table writes them. Where they begin again in each section the paper counts its questions through, and
//! the answer key keeps the table's numbers, by which corrections name the questions.

use std::collections::BTreeMap;

use protocol::ids::ItemNo;

use crate::tables::table::Row;

/// What papers print before a question's number; the longer ones first.
const PREFIXES: [&str; 6] = ["question", "que", "q", "no", "प्रश्न", "प्र"];

/// A number without what papers print around it: `Q. 01)` is `1`, and `1 (a)` is `1a`.
pub(crate) fn bare(number: &str) -> String {
    let number = number.to_lowercase().replace([' ', '(', ')'], "");
    let rest = PREFIXES.iter().fold(number.as_str(), |rest, prefix| {
        rest.strip_prefix(prefix).unwrap_or(rest).trim_start_matches('.')
    });
    rest.trim_end_matches(['.', ':'])
        .trim_start_matches('0')
        .to_owned()
}

/// What each row has in this column, by the number that its item gets when the rows are counted through.
pub(crate) fn of_rows(rows: &[Row], column: usize) -> BTreeMap<ItemNo, String> {
    let numbers = rows.iter().map(|row| bare(&row.number(column)));
    (1..=u16::MAX).map(ItemNo).zip(numbers).collect()
}

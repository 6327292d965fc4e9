//! Normalises the question numbers in a table. If they restart in each section, the paper still numbers its questions
//! continuously. The answer key then records the table's own numbers, because corrections refer to them.

use std::collections::BTreeMap;

use protocol::ids::ItemNo;

use crate::tables::table::Row;

/// The words that papers print before a question's number, the longer ones first.
const PREFIXES: [&str; 6] = ["question", "que", "q", "no", "प्रश्न", "प्र"];

/// Strips the prefix and punctuation from a question's number: `Q. 01)` becomes `1`, and `1 (a)` becomes `1a`.
pub(crate) fn bare(number: &str) -> String {
    let number = number.to_lowercase().replace([' ', '(', ')'], "");
    let rest = PREFIXES.iter().fold(number.as_str(), |rest, prefix| {
        rest.strip_prefix(prefix).unwrap_or(rest).trim_start_matches('.')
    });
    rest.trim_end_matches(['.', ':'])
        .trim_start_matches('0')
        .to_owned()
}

/// Maps each row's continuous item number to the normalised number in its `column`.
pub(crate) fn of_rows(rows: &[Row], column: usize) -> BTreeMap<ItemNo, String> {
    let numbers = rows.iter().map(|row| bare(&row.number(column)));
    (1..=u16::MAX).map(ItemNo).zip(numbers).collect()
}

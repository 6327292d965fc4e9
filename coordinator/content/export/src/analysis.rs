//! Item analysis as a table, a row for each item.

use ops_api::AnalysisRow;
use papers::analysis::ItemReport;

use crate::{Error, sheet::Sheet};

/// The maximum number of an item's most frequent responses that a workbook lists.
const GIVEN_WRITTEN: usize = 100;

const GIVEN: &str = "given (candidates, their mean total)";

pub const HEADER: [&str; 10] = [
    "item",
    "max",
    "candidates",
    "undecided",
    "facility",
    "item-rest",
    "upper-lower",
    "omitted",
    "not reached",
    GIVEN,
];

/// Returns the table as a workbook.
pub fn workbook(report: &AnalysisRow) -> Result<Vec<u8>, Error> {
    let mut sheet = Sheet::new(HEADER.into_iter().map(|name| (name, name != GIVEN)))?;
    for item in &report.items {
        sheet.add(row(item, GIVEN_WRITTEN).iter().map(String::as_str))?;
    }
    sheet.finish()
}

/// Returns the cells of an item's statistics, listing at most `given_max` of the responses that candidates gave.
pub fn row(item: &ItemReport, given_max: usize) -> Vec<String> {
    let or_dash = |value: &Option<String>| value.clone().unwrap_or_else(|| "-".to_owned());
    let given: Vec<String> = item
        .given
        .iter()
        .take(given_max)
        .map(|given| {
            let answer = if given.words.is_empty() {
                &given.given
            } else {
                &given.words
            };
            format!("{answer} ({}, {})", given.candidates, given.mean_total)
        })
        .collect();
    vec![
        item.item.to_string(),
        item.max.clone(),
        item.candidates.to_string(),
        item.undecided.to_string(),
        or_dash(&item.facility),
        or_dash(&item.item_rest),
        or_dash(&item.upper_lower),
        item.omitted.to_string(),
        item.not_reached
            .map_or_else(|| "-".to_owned(), |count| count.to_string()),
        given.join("  "),
    ]
}

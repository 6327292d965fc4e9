//! The summary by venue as a separate file. It contains only counts, so that a board can hand it to the press or a
//! court.

use import::spreadsheet;
use ops_api::publish::results::Summary;

use super::{
    overview::{self, Heading},
    page::{opening, summary_table},
};
use crate::{Error, sheet};

/// The columns that contain names. All other columns contain counts.
const NAMES: [&str; 2] = ["district", "venue"];

pub fn header(summary: &Summary) -> Vec<String> {
    let fixed = NAMES.into_iter().chain(["registered"]).map(String::from);
    fixed
        .chain(summary.counts.keys().map(ToString::to_string))
        .collect()
}

pub fn rows(summary: &Summary) -> impl Iterator<Item = Vec<String>> {
    summary.venues.iter().map(|one| {
        [
            vec![one.district.clone(), one.venue.clone()],
            overview::count_cells(summary, &one.counts),
        ]
        .concat()
    })
}

pub fn csv(summary: &Summary) -> Result<Vec<u8>, Error> {
    Ok(spreadsheet::rows(
        [header(summary)].into_iter().chain(rows(summary)),
    )?)
}

pub fn workbook(summary: &Summary) -> Result<Vec<u8>, Error> {
    let header = header(summary);
    let header: Vec<_> = header.iter().map(String::as_str).collect();
    sheet::table(&header, &header[NAMES.len()..], rows(summary))
}

/// Returns the table as a printable HTML page that identifies the publication.
pub fn page(heading: &Heading, summary: &Summary) -> Vec<u8> {
    let table = summary_table(&overview::venue_table(summary));
    (opening(heading, &heading.facts(summary), "") + &table + "</html>\n").into_bytes()
}

//! Detects signs that a list does not mean what it seems to: venues that are really cities, and applications whose
//! status is `Failed`.

use std::collections::HashMap;

use exams::fold;
use import::{
    lines_in_words,
    lists::applications::{Applications, Field, Status},
};

use super::{Glossary, Known, Options, suggest};

/// A skipped column whose values suggest that some of the imported rows should be left out.
#[derive(Debug, Clone)]
pub struct AdverseStatus {
    /// The column's header, as used in a filter condition.
    pub header: String,
    /// A warning in English that lists the adverse values and their lines.
    pub warning: String,
    /// The values to suggest as a filter: those known to be good, and the most common one that is not adverse. Empty if
    /// the column has too many distinct values.
    pub others: Vec<String>,
}

impl AdverseStatus {
    pub(super) fn new(header: String, status: &Status) -> Self {
        let values = status
            .adverse
            .iter()
            .map(|(value, lines)| format!("`{value}` in {}", lines_in_words(lines)));
        Self {
            warning: format!(
                "`{header}` says {}, but such rows are imported too",
                values.collect::<Vec<_>>().join(" and ")
            ),
            others: status.proposed(),
            header,
        }
    }

    /// Returns the lines for [`Options::conditions`] that keep only rows with one of the values in `others`.
    pub fn conditions(&self) -> Vec<String> {
        self.others
            .iter()
            .map(|value| format!("{}={value}", self.header))
            .collect()
    }
}

/// Detects venue columns that really contain the preferred city, which application forms often call `Exam Centre`. If
/// most of the column names districts, and nothing suggests a seating list, the column is read as the district
/// preference, with a warning. Otherwise there is a warning if a row's venue is named like a district other than the
/// row's own. Returns the warnings.
pub(super) fn find_cities(list: &mut Applications, known: &Known, options: &Options) -> Vec<String> {
    let (mut glossary, mut districts) = (Glossary::new(known, &options.answers), HashMap::new());
    let mut district = |cell: &str| {
        *districts.entry(cell.to_owned()).or_insert_with(|| {
            // Match by sound only single words in a non-Latin script: `Pune College` is not a city.
            let sounding =
                (!cell.is_ascii() && !cell.contains(' ')).then(|| suggest::district(cell, &known.districts));
            glossary
                .district(cell)
                .or_else(|| glossary.district(&sounding??))?
                .first()
                .copied()
        })
    };
    let mut warnings = Vec::new();
    for sheet in (0..list.sheets.len()).filter(|_| !options.columns.gives("venue")) {
        let Some(place) = list.sheets[sheet].place_of(Field::Venue) else {
            continue;
        };
        let (mut filled, mut cities, mut elsewhere) = (0, 0, Vec::new());
        for row in list.rows.iter().filter(|row| row.sheet == sheet) {
            let [venue, home] =
                [Field::Venue, Field::District].map(|field| list.cell(row, field).unwrap_or_default());
            filled += usize::from(!venue.is_empty());
            if let Some(city) = district(venue) {
                cities += 1;
                elsewhere.extend((district(home) != Some(city)).then_some(row.line));
            }
        }
        let sheet = &mut list.sheets[sheet];
        let header = sheet.columns[place].header.clone();
        let is_seating = fold(&header) == "venue"
            || [Field::Hall, Field::Seat, Field::Preference]
                .iter()
                .any(|field| sheet.place_of(*field).is_some());
        if cities * 2 > filled && !is_seating {
            sheet.columns[place].field = Field::Preference;
            warnings.push(format!(
                "`{header}` names districts, so it is read as the district where they want to sit; if these are exam centres, add --column \"{header}=venue\""
            ));
        } else if !elsewhere.is_empty() {
            warnings.push(format!(
                "`{header}` is read as the exam centre, but names another district in {}; if it is where they want to sit, add --column \"{header}=preference\"",
                lines_in_words(&elsewhere)
            ));
        }
    }
    warnings.dedup();
    warnings
}

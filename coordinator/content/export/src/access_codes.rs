//! Generates access codes during an import, and writes the codes file. Codes exist in plain text in three places only:
//! the codes file, the request under TLS, and the printed card. The caller delivers the file before it sends anything,
//! so that no candidate can have a code that nobody knows. The file is itself a valid roster, so importing it completes
//! an interrupted import.

use std::collections::BTreeSet;

use import::{
    roster::{RosterRow, WORKBOOK_ROWS_MAX},
    spreadsheet,
};
use lists::{
    application_file::{Code, Plan},
    roster_file::district_name,
};
use ops_api::DistrictRow;
use protocol::{choices, ids::CandidateId, needs, roster::access_code};

use crate::{Error, sheet::Sheet};

/// The columns of the codes file that is written when applicants are imported into exams.
const APPLICANTS: [&str; 4] = ["number", "application", "name", "access_code"];

/// Generates a code for each row that has none and for which `needs` is true. Returns the candidate numbers that got a
/// code.
pub fn assign(rows: &mut [RosterRow], needs: impl Fn(CandidateId) -> bool) -> BTreeSet<u32> {
    let mut made = BTreeSet::new();
    for row in rows.iter_mut().filter(|row| row.access_code.is_none()) {
        if needs(row.number) {
            row.access_code = Some(access_code(rand::random()));
            made.insert(row.number.0);
        }
    }
    made
}

/// Returns the codes file as CSV. It lists everybody whose code is known, whether generated here or supplied by the
/// roster.
pub fn csv(rows: &[RosterRow], districts: &[DistrictRow]) -> Result<Vec<u8>, Error> {
    Ok(spreadsheet::rows(codes_table(rows, districts))?)
}

/// Returns the codes file as a workbook. Fails if it would have too many rows to be imported again.
pub fn workbook(rows: &[RosterRow], districts: &[DistrictRow]) -> Result<Vec<u8>, Error> {
    if rows.iter().filter(|row| row.access_code.is_some()).count() > WORKBOOK_ROWS_MAX {
        return Err(Error::TooManyCodes(WORKBOOK_ROWS_MAX));
    }
    let mut rows = codes_table(rows, districts);
    let columns = rows.next().unwrap_or_default();
    let mut sheet = Sheet::new(columns.iter().map(|name| (name.as_str(), name == "number")))?;
    rows.try_for_each(|row| sheet.add(row.iter().map(String::as_str)))?;
    sheet.finish()
}

/// Returns the codes file for an import of applicants, as CSV. `plan` must already be prepared.
pub fn applicants_csv(plan: &Plan) -> Result<Vec<u8>, Error> {
    applicants_csv_of(plan.codes())
}

/// Returns the codes file for an import of applicants, as a workbook. `plan` must already be prepared.
pub fn applicants_workbook(plan: &Plan) -> Result<Vec<u8>, Error> {
    applicants_workbook_of(plan.codes())
}

/// Returns an exam's codes file as CSV for any `codes`, such as those issued by a correction.
pub fn applicants_csv_of<'a>(codes: impl IntoIterator<Item = Code<'a>>) -> Result<Vec<u8>, Error> {
    let header = APPLICANTS.map(str::to_owned);
    Ok(spreadsheet::rows(
        std::iter::once(header).chain(codes.into_iter().map(applicant)),
    )?)
}

/// Returns an exam's codes file as a workbook. Fails if it would have too many rows to be imported again.
pub fn applicants_workbook_of<'a>(codes: impl IntoIterator<Item = Code<'a>>) -> Result<Vec<u8>, Error> {
    let codes: Vec<Code<'a>> = codes.into_iter().collect();
    if codes.len() > WORKBOOK_ROWS_MAX {
        return Err(Error::TooManyCodes(WORKBOOK_ROWS_MAX));
    }
    let mut sheet = Sheet::new(APPLICANTS.into_iter().map(|name| (name, name == "number")))?;
    for row in codes.into_iter().map(applicant) {
        sheet.add(row.iter().map(String::as_str))?;
    }
    sheet.finish()
}

fn applicant(code: Code<'_>) -> [String; 4] {
    [
        &code.number.to_string(),
        code.application,
        code.name,
        code.access_code,
    ]
    .map(str::to_owned)
}

/// Returns the header and the rows of a roster's codes file. The columns `hall`, `needs`, `medium` and `electives` are
/// included only if somebody has a value in them.
fn codes_table(rows: &[RosterRow], districts: &[DistrictRow]) -> impl Iterator<Item = Vec<String>> {
    let header = [
        "number",
        "name",
        "roll",
        "district",
        "batch",
        "extra_minutes_per_hour",
        "access_code",
        "slot",
        "centre",
        "hall",
        "seat",
        "needs",
        "medium",
        "electives",
    ];
    let is_written = header.map(|column| match column {
        "hall" => rows.iter().any(|row| !row.place.hall.is_empty()),
        "needs" => rows.iter().any(|row| !row.needs.is_empty()),
        "medium" => rows.iter().any(|row| !row.choices.medium.is_empty()),
        "electives" => rows.iter().any(|row| !row.choices.electives.is_empty()),
        _ => true,
    });
    let written = rows.iter().filter(|row| row.access_code.is_some()).map(|row| {
        [
            &row.number.to_string(),
            &row.name,
            &row.roll,
            district_name(districts, row.district).unwrap_or_default(),
            &row.batch,
            &extra_minutes(row.extra_permille),
            row.access_code.as_deref().unwrap_or_default(),
            &row.place.slot,
            &row.place.centre,
            &row.place.hall,
            &row.place.seat,
            &needs::listed(&row.needs),
            &row.choices.medium,
            &choices::listed(&row.choices.electives),
        ]
        .map(str::to_owned)
    });
    std::iter::once(header.map(str::to_owned))
        .chain(written)
        .map(move |row| {
            row.into_iter()
                .zip(is_written)
                .filter_map(|(cell, is_written)| is_written.then_some(cell))
                .collect()
        })
}

/// Formats extra time, given in thousandths of the duration, as minutes per hour. This is exact: one thousandth is 0.06
/// minutes.
fn extra_minutes(permille: u16) -> String {
    match u32::from(permille) * 6 {
        0 => String::new(),
        hundredths => format!("{}.{:02}", hundredths / 100, hundredths % 100),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use import::roster::Place;
    use protocol::ids::{CandidateId, DistrictId};

    use super::*;

    #[test]
    fn no_workbook_is_made_that_could_not_be_read_back() {
        let mut row = RosterRow::new(2, CandidateId(1), String::new(), DistrictId(1));
        row.access_code = Some(String::new());
        assert!(matches!(
            workbook(&vec![row; WORKBOOK_ROWS_MAX + 1], &[]),
            Err(Error::TooManyCodes(_))
        ));
    }

    #[test]
    fn the_codes_file_is_a_roster_that_reads_back_the_same() {
        let district = DistrictRow {
            id: 3,
            name: "=Nashik".into(),
            ..DistrictRow::default()
        };
        let row = RosterRow {
            line: 2,
            number: CandidateId(27_001),
            name: "मीरा, \"M\"".into(),
            roll: "R-1".into(),
            district: DistrictId(3),
            batch: "A".into(),
            extra_permille: 334,
            needs: [needs::Need::Scribe, needs::Need::Letters].into(),
            access_code: Some(access_code([9; 10])),
            choices: choices::Choices {
                medium: "ur".into(),
                electives: ["science", "lang1-urdu"].map(|name| name.parse().unwrap()).into(),
            },
            place: Place {
                slot: "9 to 11".into(),
                centre: "Zilla Parishad School 12".into(),
                hall: "Hall 3".into(),
                seat: "B-7".into(),
            },
        };
        let csv = csv(std::slice::from_ref(&row), &[district]).unwrap();
        let names = BTreeMap::from([("=Nashik".to_owned(), DistrictId(3))]);
        assert!(String::from_utf8_lossy(&csv).contains(",'=Nashik,"));
        let (rows, errors) = import::roster::candidates(&csv, &names);
        assert!(errors.is_empty(), "{errors:?}");
        let normal = protocol::roster::normal_access_code(row.access_code.as_deref().unwrap());
        assert!(
            rows == vec![RosterRow {
                access_code: normal,
                ..row
            }]
        );
    }
}

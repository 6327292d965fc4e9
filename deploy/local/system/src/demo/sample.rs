//! The sample data with which an empty system can be tried out: candidates named after places in their district, and a
//! paper of thirty items written for this purpose.

pub(crate) mod essays;
pub(crate) mod published;

use std::{fmt::Write, ops::RangeInclusive};

use protocol::{
    ids::{CandidateId, ItemNo},
    roster::access_code,
};

use crate::demo::plan::DISTRICTS;

/// The sample paper, in the columns that `parikshactl paper import` takes.
pub const PAPER: &str = include_str!("../../../sample/paper.csv");

/// The flags of `sitting create` for a sitting that opens at once. It leaves the district of the training free for tests.
pub(crate) const SITTING_NOW: [&str; 5] = [
    "--districts=mumbai,pune,nagpur,nashik,aurangabad",
    "--title=Main sitting",
    "--opens=now",
    "--closes=+2h",
    "--duration=60m",
];

/// The CSV header for [`applicants`].
pub(crate) const APPLICANTS_HEADER: &str =
    "number,application,name,district,venue,hall,seat,extra_minutes_per_hour,access_code\n";

/// The hall of each district's first candidates, including the one whose sign-in the welcome message prints.
pub(crate) const FIRST_HALL: &str = "Hall 1";
const ROWS: [char; 6] = ['A', 'B', 'C', 'D', 'E', 'F'];
const SEATS_PER_ROW: usize = 10;

/// The size of each district's block of candidate numbers. See [`candidate_number`].
const NUMBERS_PER_DISTRICT: usize = 100_000;

/// Talukas (sub-districts) and localities, in the order of [`DISTRICTS`]. Candidates' names are made from them with the
/// Marathi suffix -kar, "resident of".
const PLACES: [&[&str]; 5] = [
    &[
        "Andheri",
        "Borivali",
        "Kurla",
        "Dadar",
        "Mulund",
        "Bandra",
        "Chembur",
        "Malad",
        "Kandivali",
        "Ghatkopar",
    ],
    &[
        "Haveli", "Baramati", "Junnar", "Shirur", "Maval", "Mulshi", "Bhor", "Indapur", "Purandar", "Velhe",
    ],
    &[
        "Kamptee",
        "Katol",
        "Narkhed",
        "Ramtek",
        "Umred",
        "Hingna",
        "Savner",
        "Mauda",
        "Kalmeshwar",
        "Kuhi",
    ],
    &[
        "Igatpuri", "Sinnar", "Niphad", "Yeola", "Malegaon", "Dindori", "Chandvad", "Kalwan", "Nandgaon",
        "Deola",
    ],
    &[
        "Paithan",
        "Gangapur",
        "Vaijapur",
        "Kannad",
        "Sillod",
        "Soegaon",
        "Phulambri",
        "Khuldabad",
        "Ajanta",
        "Verul",
    ],
];

/// Returns CSV lines, with seats and new access codes, for the running exam's applicants at the positions `places` in
/// each district. Every tenth applicant has 20 minutes an hour of extra time.
pub(crate) fn applicants(places: RangeInclusive<usize>) -> String {
    let mut csv = String::new();
    for (place, (district, _)) in DISTRICTS.iter().enumerate() {
        for index in places.clone() {
            let (number, name) = (candidate_number(place, index), name(place, index));
            let (hall, seat) = hall_and_seat(index - 1);
            let extra = if index % 10 == 0 { 20 } else { 0 };
            let code = access_code(rand::random());
            // Writing to a string cannot fail.
            let _ = writeln!(
                csv,
                "{number},TAT{number},{name},{district},Model College,{hall},{seat},{extra},{code}"
            );
        }
    }
    csv
}

/// Returns the hall and seat for the position `place`, counted from 0. Halls fill one after the other, row by row.
fn hall_and_seat(place: usize) -> (String, String) {
    let (row, number) = (place / SEATS_PER_ROW, place % SEATS_PER_ROW + 1);
    (
        format!("Hall {}", row / ROWS.len() + 1),
        format!("{}{number}", ROWS[row % ROWS.len()]),
    )
}

/// Returns a list of `per_district` applicants in each district, without seats or access codes, as CSV for
/// `candidate import`. Every tenth applicant has 20 minutes an hour of extra time.
pub fn roster(per_district: usize) -> String {
    let mut csv = String::from("number,name,roll,district,extra_minutes_per_hour\n");
    for (place, (district, _)) in DISTRICTS.iter().enumerate() {
        for index in 1..=per_district {
            let number = candidate_number(place, index);
            let extra = if index % 10 == 0 { 20 } else { 0 };
            let (name, code) = (name(place, index), district[..3].to_uppercase());
            // Writing to a string cannot fail.
            let _ = writeln!(csv, "{number},{name},{code}-{index:04},{district},{extra}");
        }
    }
    csv
}

/// Returns a candidate's number. `district` is an index into [`DISTRICTS`], and `index` is the candidate's position in
/// the district, counted from 1.
pub fn candidate_number(district: usize, index: usize) -> usize {
    (district + 1) * NUMBERS_PER_DISTRICT + index
}

/// Returns the name of the district that a sample candidate's number belongs to.
pub(crate) fn district_of(candidate: CandidateId) -> Option<&'static str> {
    let place = (candidate.0 as usize / NUMBERS_PER_DISTRICT).checked_sub(1)?;
    Some(DISTRICTS.get(place)?.0)
}

/// Returns an item's kind in the sample paper's CSV: `choice`, `choices` or `number`.
pub fn kind_of(item: ItemNo) -> Option<String> {
    let mut reader = csv::Reader::from_reader(PAPER.as_bytes());
    let column = |headers: &csv::StringRecord, name: &str| headers.iter().position(|header| header == name);
    let headers = reader.headers().ok()?.clone();
    let (number, kind) = (column(&headers, "item")?, column(&headers, "kind")?);
    let mut rows = reader.records().filter_map(Result::ok);
    rows.find(|row| row[number] == item.to_string())
        .map(|row| row[kind].to_owned())
}

pub(crate) fn name(district: usize, index: usize) -> String {
    let places = PLACES[district];
    let (first, round) = (places[(index - 1) % places.len()], (index - 1) / places.len());
    // A second place name makes 10 × 10 distinct names before a number is needed.
    let second = places[(index + round) % places.len()];
    let number = if round < places.len() {
        String::new()
    } else {
        format!(" {}", round / places.len() + 1)
    };
    format!("{first}kar of {second}{number}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn halls_fill_row_by_row() {
        let seats = [0, 19, 59, 60].map(|place| <[String; 2]>::from(hall_and_seat(place)).join(","));
        assert_eq!(seats, ["Hall 1,A1", "Hall 1,B10", "Hall 1,F10", "Hall 2,A1"]);
    }

    #[test]
    fn every_candidate_of_the_roster_has_a_number_of_their_own() {
        let roster = roster(250);
        let mut numbers: Vec<&str> = roster
            .lines()
            .skip(1)
            .filter_map(|line| line.split(',').next())
            .collect();
        assert_eq!(numbers.len(), 1250);
        numbers.dedup();
        assert_eq!(numbers.len(), 1250);
    }
}

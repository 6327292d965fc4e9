//! Imports a roster, which says who may sit, where, and with how much extra time. `parikshactl roster import` and the
//! operators' API call it. The input is a CSV file or a workbook's sheet with a header row ([`columns`]), or a
//! OneRoster zip ([`one_roster`]). **A missing column changes nothing** for candidates who are already registered.

pub mod applications;
mod cells;
mod choices;
mod columns;
pub mod difference;
pub(crate) mod headers;
pub mod names;
mod needs;
mod one_roster;
mod sheets;
mod source;
pub mod values;
pub mod venues;
mod weak_codes;

use std::{
    cell::RefCell,
    collections::{BTreeMap, BTreeSet, HashMap},
    fmt,
};

use protocol::{
    choices::Choices,
    hall::Hall,
    ids::{CandidateId, DistrictId},
    needs::Needs,
    wording::and_more,
};
use qti::archive::Archive;

pub use self::applications::people;
pub(crate) use self::source::Source;
pub use self::source::{ROSTER_BYTES_MAX, ROSTER_ROWS_MAX, WORKBOOK_ROWS_MAX, is_text};
use self::{
    cells::{Districts, Faults},
    columns::Columns,
};
use super::{
    fault::{ImportErrors, Problem, RowError, excerpt},
    tables::table::{self, Table},
};
use crate::mapping::ColumnMapping;

/// The maximum number of distinct unknown values in the column `medium` that are reported.
const UNKNOWN_MEDIUMS_MAX: usize = 10;

/// One candidate of a roster.
#[derive(Clone, PartialEq, Eq)]
pub struct RosterRow {
    /// The line in a text file, the row in a spreadsheet, or the line in `users.csv` of a OneRoster zip.
    pub line: u64,
    /// The number on the admit card.
    pub number: CandidateId,
    /// The candidate's name, as it is displayed.
    pub name: String,
    /// The roll number, as it is displayed.
    pub roll: String,
    /// The district in which the candidate is registered.
    pub district: DistrictId,
    /// The candidate's batch. Empty for none.
    pub batch: String,
    /// Extra time in thousandths of a sitting's duration.
    pub extra_permille: u16,
    /// The candidate's accessibility needs other than extra time, such as a scribe.
    pub needs: Needs,
    /// The normalised access code, if the file gives one.
    pub access_code: Option<String>,
    /// Where and when the candidate sits, as printed on the admit card.
    pub place: Place,
    /// The candidate's medium and electives. Each keeps its registered value if the file has no column for it.
    pub choices: Choices,
}

/// Where and when a candidate sits. Each field is empty if it is not set.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Default)]
pub struct Place {
    /// The time of day. It is only printed on the admit card, and the centre does not store it.
    pub slot: String,
    /// The name of the venue (exam centre).
    pub centre: String,
    /// The room in that venue.
    pub hall: String,
    /// The seat's label in that hall.
    pub seat: String,
}

impl Place {
    /// Returns the fields that are stored with a candidate: `centre`, `hall` and `seat`.
    pub fn stored(&self) -> [&str; 3] {
        [&self.centre, &self.hall, &self.seat]
    }

    /// Returns whether any of `centre`, `hall` and `seat` is set.
    pub fn is_seated(&self) -> bool {
        self.stored() != [""; 3]
    }

    /// Formats `centre` and `hall` as one line.
    pub fn venue(&self) -> String {
        Hall {
            centre: self.centre.clone(),
            name: self.hall.clone(),
        }
        .to_string()
    }

    /// Returns the registered slot, venue, hall and seat, as defaults for columns that the file lacks. They are empty
    /// if the candidate is new or moves to another district.
    fn kept(held: Option<&RosterRow>, district: Option<DistrictId>) -> Self {
        held.filter(|held| Some(held.district) == district)
            .map_or_default(|held| held.place.clone())
    }
}

impl fmt::Debug for RosterRow {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "RosterRow(line {}, candidate {}, not shown)",
            self.line, self.number
        )
    }
}

/// Looks up a candidate's current registration. The result has no slot and no access code.
pub type Registered<'a> = dyn Fn(CandidateId) -> Option<RosterRow> + 'a;

struct Reading<'a> {
    districts: Districts<'a>,
    registered: &'a Registered<'a>,
    rows: Vec<RosterRow>,
    errors: ImportErrors,
    seen: HashMap<CandidateId, u64>,
    /// For each room, the line that assigned each seat. `None` if the file has no seat column. Seats that are already
    /// registered are not compared, because their slots are unknown.
    seats: Option<HashMap<Room, HashMap<String, u64>>>,
    /// The result so far, without its rows and errors.
    roster: Roster,
    today: String,
}

/// A group of candidates who sit in one hall at the same time, and so cannot share a seat.
#[derive(PartialEq, Eq, Hash)]
struct Room {
    district: DistrictId,
    batch: String,
    place: Place,
}

impl RosterRow {
    /// Creates a candidate with all other fields empty.
    pub fn new(line: u64, number: CandidateId, name: String, district: DistrictId) -> Self {
        Self {
            line,
            number,
            name,
            roll: String::new(),
            district,
            batch: String::new(),
            extra_permille: 0,
            needs: Needs::new(),
            access_code: None,
            place: Place::default(),
            choices: Choices::default(),
        }
    }

    fn room(&self) -> Option<Room> {
        (!self.place.seat.is_empty()).then(|| Room {
            district: self.district,
            batch: self.batch.clone(),
            place: Place {
                seat: String::new(),
                ..self.place.clone()
            },
        })
    }
}

/// The result of reading a roster.
#[derive(Debug, Default)]
pub struct Roster {
    /// The faultless rows.
    pub rows: Vec<RosterRow>,
    /// The errors, sorted by line.
    pub errors: Vec<RowError>,
    /// The headers of the columns with personal data that were skipped.
    pub passed_over: Vec<String>,
    /// The columns that are hidden in the workbook, but were read.
    pub hidden: Vec<String>,
    /// The first few values in the column `medium` (the candidate's exam language) that are not a known language. Their
    /// candidates get no medium.
    pub unknown_mediums: BTreeSet<String>,
}

impl Roster {
    /// Returns a warning in English if the access codes in the file repeat or are easy to guess.
    pub fn weak_codes(&self) -> Option<String> {
        let rows = self.rows.iter();
        weak_codes::warning(rows.filter_map(|row| Some((row.line, row.number, row.access_code.as_deref()?))))
    }
}

/// Like [`changes`], for a roster in which no candidate is registered yet.
pub fn candidates(bytes: &[u8], districts: &BTreeMap<String, DistrictId>) -> (Vec<RosterRow>, Vec<RowError>) {
    changes(bytes, districts, &|_| None)
}

/// Like [`read`] without a date, and returns only the rows and errors.
pub fn changes(
    bytes: &[u8],
    districts: &BTreeMap<String, DistrictId>,
    registered: &Registered<'_>,
) -> (Vec<RosterRow>, Vec<RowError>) {
    let Roster { rows, errors, .. } = read(bytes, districts, registered, "");
    (rows, errors)
}

/// Reads a roster. Fields for which the file has no column keep their `registered` values. Districts are matched by
/// name, ignoring case. The caller must import nothing if there are errors, unless the user asked for a partial import.
///
/// `today` (`2027-01-31`) decides whose OneRoster role has ended. If it is empty, no role counts as ended.
pub fn read(
    bytes: &[u8],
    districts: &BTreeMap<String, DistrictId>,
    registered: &Registered<'_>,
    today: &str,
) -> Roster {
    read_mapped(bytes, districts, registered, today, &ColumnMapping::default())
}

/// Like [`read`], but `mapping` lets the user say what each column means.
pub fn read_mapped(
    bytes: &[u8],
    districts: &BTreeMap<String, DistrictId>,
    registered: &Registered<'_>,
    today: &str,
    mapping: &ColumnMapping,
) -> Roster {
    let mut reading = Reading {
        today: today.to_owned(),
        ..Reading::new(districts, registered)
    };
    if let Err(errors) = reading.read(bytes, mapping) {
        reading.rows.clear();
        reading.errors = errors;
    }
    let Reading {
        rows,
        mut errors,
        roster,
        ..
    } = reading;
    errors.sort();
    let last = errors.errors.last().map(|error| error.line);
    if let (Some(line), true) = (last, errors.more > 0) {
        let message = format!(
            "{} faults in and after this line; mend these first",
            and_more(errors.more)
        );
        errors.errors.push(RowError::whole(line, message));
    }
    Roster {
        rows,
        errors: errors.errors,
        ..roster
    }
}

/// Returns the candidate numbers that [`read_mapped`] would look up in `registered`.
pub fn numbers(bytes: &[u8], today: &str, mapping: &ColumnMapping) -> BTreeSet<u32> {
    let numbers = RefCell::new(BTreeSet::new());
    let note = |number: CandidateId| {
        numbers.borrow_mut().insert(number.0);
        None
    };
    // With no districts every row is refused, so no row is kept in memory.
    read_mapped(bytes, &BTreeMap::new(), &note, today, mapping);
    numbers.into_inner()
}

impl<'a> Reading<'a> {
    fn new(districts: &'a BTreeMap<String, DistrictId>, registered: &'a Registered<'a>) -> Self {
        let by_name = districts
            .iter()
            .map(|(name, id)| (name.trim().to_lowercase(), (name.as_str(), *id)));
        Self {
            districts: by_name.collect(),
            registered,
            rows: Vec::new(),
            errors: ImportErrors::default(),
            seen: HashMap::new(),
            seats: None,
            roster: Roster::default(),
            today: String::new(),
        }
    }

    fn read(&mut self, bytes: &[u8], mapping: &ColumnMapping) -> Result<(), ImportErrors> {
        let archive = Archive::is_one(bytes)
            .then(|| table::open(bytes, WORKBOOK_ROWS_MAX + 1))
            .transpose()?;
        if let Some(archive) = archive.as_ref().filter(|archive| one_roster::is_one(archive)) {
            return one_roster::read(archive, self);
        }
        let source = Source::new(bytes)?;
        let (mut table, mut rest) = source.head(archive, mapping)?;
        table.pad_header(mapping.last_position());
        let header = headers::of_row(table.first()?.0, mapping);
        let columns = Columns::of_header(&header)?;
        self.seats = columns.layout.place_of("seat").map(|_| HashMap::new());
        headers::KIND.note_skipped(&header, &mut self.roster.passed_over);
        let hidden = table
            .hidden_columns
            .iter()
            .filter_map(|place| columns.layout.name_at(*place));
        self.roster.hidden = hidden.map(str::to_owned).collect();
        self.errors = table.errors.clone();
        let line = header.row.line;
        self.take_rows(&mut table, &columns);
        while let Some(rest) = &mut rest
            && rest.advance(&mut table, &mut self.errors)?
        {
            self.take_rows(&mut table, &columns);
        }
        self.check_empty(line);
        table.place(&mut self.errors, |name| columns.layout.place_of(name));
        Ok(())
    }

    /// Reads all rows of `table` except the first.
    fn take_rows(&mut self, table: &mut Table, columns: &Columns) {
        let medium = columns.layout.place_of("medium");
        let repeated = columns.layout.places(&[
            "district",
            "batch",
            "slot",
            "centre",
            "hall",
            "medium",
            "electives",
        ]);
        table.check_fonts(&columns.name);
        table.repeat(&repeated);
        for row in &table.rows[1..] {
            if !row.check(&mut self.errors, |place| columns.layout.name_at(place)) {
                continue;
            }
            if columns.is_below_table(row) {
                self.errors.add(row.line, "", &Problem::BelowTheTable);
                continue;
            }
            if let Some(cell) = medium.map(|column| row.cell(column))
                && self.roster.unknown_mediums.len() < UNKNOWN_MEDIUMS_MAX
                && choices::medium(cell).is_none()
            {
                self.roster.unknown_mediums.insert(excerpt(cell));
            }
            let mut faults = Faults::new();
            let candidate = columns.candidate(row, &self.districts, self.registered, &mut faults);
            self.take(row.line, candidate, &faults);
        }
    }

    /// Records a line's faults, and keeps its candidate unless the number or the seat is a duplicate.
    fn take(&mut self, line: u64, candidate: Option<RosterRow>, faults: &Faults) {
        for (column, problem) in faults {
            self.errors.add(line, column, problem);
        }
        let Some(candidate) = candidate else { return };
        if let Some(first) = self.seen.get(&candidate.number) {
            let problem = Problem::Twice {
                what: "number",
                number: candidate.number.0,
                first: *first,
            };
            self.errors.add(line, "number", &problem);
            return;
        }
        if let Some(room) = candidate.room()
            && let Some(seats) = &mut self.seats
            && let Some(first) = seats
                .entry(room)
                .or_default()
                .insert(candidate.place.seat.clone(), line)
        {
            self.errors.add(line, "seat", &Problem::SeatTwice { first });
            return;
        }
        self.seen.insert(candidate.number, line);
        self.rows.push(candidate);
    }

    fn check_empty(&mut self, line: u64) {
        if self.rows.is_empty() && self.errors.is_empty() {
            self.errors.add(line, "", &Problem::Empty);
        }
    }
}

#[cfg(test)]
mod tests;

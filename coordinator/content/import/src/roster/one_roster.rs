//! Reads a OneRoster zip of CSV files, version 1.1 or 1.2 (1EdTech's rostering standard), as school systems export it.
//!
//! The candidates are the enabled users with the role `teacher`, given by `role` in `users.csv` (1.1) or by `roles.csv`
//! (1.2). The candidate number is `identifier`, and the roll number `username`. If `identifier` is empty, `username` is
//! the candidate number. The district is the nearest organisation at or above the user's own in `orgs.csv` that has a
//! district's name. The extension column `metadata.extraMinutesPerHour` of `users.csv` gives extra time. Headers are
//! case-insensitive. The column `password` is never read.

use std::collections::{HashMap, HashSet};

use protocol::ids::DistrictId;
use qti::archive::Archive;

use super::{
    Place, Reading, Registered, RosterRow,
    cells::{self, Districts, Faults, SHORT_CHARS_MAX},
    needs,
};
use crate::{
    fault::{ImportErrors, Problem, excerpt},
    tables::table::{self, Row, Table},
};

const USERS: &str = "users.csv";
const ORGS: &str = "orgs.csv";
const ROLES: &str = "roles.csv";
const MANIFEST: &str = "manifest.csv";
const TEACHER: &str = "teacher";
/// The extension column for extra time, in lower case.
const EXTRA: &str = "metadata.extraminutesperhour";
const NEEDS: &str = "metadata.needs";

/// The maximum number of rows in one file of the zip. `users.csv` lists everybody in the state's schools, including
/// pupils.
const ROWS_MAX: usize = 500_000;

/// The maximum number of organisations that are followed upwards in search of a district.
const ORGS_DEEP: usize = 16;

/// One CSV file of the zip, with its column indices by lower-case header.
struct Sheet {
    table: Table,
    columns: HashMap<String, usize>,
}

/// Organisations by their id.
struct Orgs(HashMap<String, Org>);

struct Org {
    name: String,
    parent: String,
}

/// Returns whether `archive` is a OneRoster export.
pub(super) fn is_one(archive: &Archive) -> bool {
    held(archive, USERS).is_some()
}

/// Returns the file `name` from the zip. It may be in a subfolder, in case the folder was zipped rather than its files.
fn held<'a>(archive: &'a Archive, name: &str) -> Option<&'a [u8]> {
    let in_folder =
        |(path, content): (&str, &'a [u8])| (path.rsplit('/').next() == Some(name)).then_some(content);
    archive.get(name).or_else(|| archive.files().find_map(in_folder))
}

/// Returns whether the manifest says that `users.csv` is a delta export.
fn has_only_changes(archive: &Archive) -> bool {
    let list = held(archive, MANIFEST).map_or_default(qti::text::decode);
    let mut lines = list
        .lines()
        .map(|line| line.trim().replace('"', "").to_lowercase());
    lines.any(|line| line == "file.users,delta")
}

pub(super) fn read(archive: &Archive, reading: &mut Reading<'_>) -> Result<(), ImportErrors> {
    if has_only_changes(archive) {
        return Err(ImportErrors::only(0, &Problem::OnlyChanges));
    }
    let users = Sheet::of(archive, USERS)?;
    let orgs = Orgs::of(&Sheet::of(archive, ORGS)?);
    // Version 1.2 has a file for roles, and 1.1 has a column.
    let teachers = match held(archive, ROLES) {
        Some(_) => Some(teachers(&Sheet::of(archive, ROLES)?, &reading.today)),
        None => None,
    };
    reading.errors = users.table.errors.clone();
    for row in users.rows() {
        if !row.check(&mut reading.errors, |_| Some("")) {
            continue;
        }
        let is_teacher = match &teachers {
            Some(teachers) => teachers.contains_key(users.cell(row, "sourcedid")),
            None => users.cell(row, "role").eq_ignore_ascii_case(TEACHER),
        };
        let is_enabled = users.cell(row, "enableduser").eq_ignore_ascii_case("true");
        if !is_teacher || !is_enabled || is_deleted(&users, row) {
            continue;
        }
        let org = org_of(&users, row, teachers.as_ref());
        let mut faults = Faults::new();
        let district = orgs.district(&org, &reading.districts);
        let candidate = candidate(&users, row, district, reading.registered, &mut faults);
        reading.take(row.line, candidate, &faults);
    }
    reading.check_empty(1);
    Ok(())
}

fn candidate(
    users: &Sheet,
    row: &Row,
    district: Result<DistrictId, Problem>,
    registered: &Registered<'_>,
    faults: &mut Faults,
) -> Option<RosterRow> {
    let (identifier, username) = (users.cell(row, "identifier"), users.cell(row, "username"));
    let (column, number, roll) = match identifier {
        "" => ("username", username, ""),
        _ => ("identifier", identifier, username),
    };
    let number = cells::number(column, number, faults);
    let name = ["givenname", "middlename", "familyname"].map(|part| users.cell(row, part));
    let name = cells::name("givenName", name.join(" ").trim(), faults);
    let roll = cells::one_line("username", roll, SHORT_CHARS_MAX, faults);
    let held = number.and_then(registered);
    let extra_permille = match (users.columns.contains_key(EXTRA), &held) {
        (false, Some(held)) => held.extra_permille,
        _ => cells::extra(users.cell(row, EXTRA), false, faults),
    };
    let needs = match (users.columns.contains_key(NEEDS), &held) {
        (false, Some(held)) => held.needs.clone(),
        _ => needs::listed(users.cell(row, NEEDS), extra_permille, faults),
    };
    let district = district
        .map_err(|problem| faults.push(("orgSourcedIds", problem)))
        .ok();
    let (number, district) = cells::faultless(number, district, faults)?;
    Some(RosterRow {
        roll,
        place: Place::kept(held.as_ref(), Some(district)),
        choices: held.as_ref().map_or_default(|held| held.choices.clone()),
        batch: held.map_or_default(|held| held.batch),
        extra_permille,
        needs,
        ..RosterRow::new(row.line, number, name, district)
    })
}

/// Maps each teacher's id to the organisation of that role, preferring the primary role. Roles that ended before
/// `today` are ignored.
fn teachers(roles: &Sheet, today: &str) -> HashMap<String, String> {
    let mut teachers = HashMap::new();
    for row in roles.rows() {
        // ISO dates can be compared as strings.
        let end = roles.cell(row, "enddate");
        let has_ended = !end.is_empty() && end < today;
        if !roles.cell(row, "role").eq_ignore_ascii_case(TEACHER) || is_deleted(roles, row) || has_ended {
            continue;
        }
        let user = roles.cell(row, "usersourcedid").to_owned();
        let org = roles.cell(row, "orgsourcedid").to_owned();
        if roles.cell(row, "roletype").eq_ignore_ascii_case("primary") {
            teachers.insert(user, org);
        } else {
            teachers.entry(user).or_insert(org);
        }
    }
    teachers
}

/// Returns a user's organisation: that of the teacher role, or else the primary one, or else the first listed.
fn org_of(users: &Sheet, row: &Row, teachers: Option<&HashMap<String, String>>) -> String {
    let by_role = teachers.and_then(|teachers| teachers.get(users.cell(row, "sourcedid")));
    if let Some(org) = by_role.filter(|org| !org.is_empty()) {
        return org.clone();
    }
    let primary = users.cell(row, "primaryorgsourcedid");
    let first = users
        .cell(row, "orgsourcedids")
        .split(',')
        .next()
        .unwrap_or_default();
    if primary.is_empty() {
        first.trim().to_owned()
    } else {
        primary.to_owned()
    }
}

fn is_deleted(sheet: &Sheet, row: &Row) -> bool {
    sheet.cell(row, "status").eq_ignore_ascii_case("tobedeleted")
}

// === impl Sheet ===

impl Sheet {
    fn of(archive: &Archive, name: &'static str) -> Result<Self, ImportErrors> {
        let bytes =
            held(archive, name).ok_or_else(|| ImportErrors::only(1, &Problem::OneRosterFile(name)))?;
        let is_header = |row: &Row| {
            row.cells
                .iter()
                .any(|cell| cell.eq_ignore_ascii_case("sourcedId"))
        };
        let table = table::read_text(bytes, ROWS_MAX + 1, &is_header)?;
        let (header, _) = table.first()?;
        let columns = header.cells.iter().map(|name| name.to_lowercase()).zip(0..);
        let columns: HashMap<String, usize> = columns.collect();
        if !columns.contains_key("sourcedid") && name != ROLES {
            let problem = Problem::MissingColumn("OneRoster names its columns sourcedId, status, …");
            let mut errors = ImportErrors::default();
            errors.add(header.line, &format!("{name} sourcedId"), &problem);
            return Err(errors);
        }
        Ok(Self { table, columns })
    }

    fn rows(&self) -> impl Iterator<Item = &Row> {
        self.table.rows.iter().skip(1)
    }

    /// Returns a cell by its column's lower-case name. Empty if there is no such column.
    fn cell<'a>(&self, row: &'a Row, column: &str) -> &'a str {
        self.columns.get(column).map_or("", |place| row.cell(*place))
    }
}

// === impl Orgs ===

impl Orgs {
    fn of(sheet: &Sheet) -> Self {
        let org = |row| {
            let org = Org {
                name: sheet.cell(row, "name").to_owned(),
                parent: sheet.cell(row, "parentsourcedid").to_owned(),
            };
            (sheet.cell(row, "sourcedid").to_owned(), org)
        };
        Self(sheet.rows().map(org).collect())
    }

    fn district(&self, id: &str, districts: &Districts<'_>) -> Result<DistrictId, Problem> {
        let mut at = id;
        let mut passed = HashSet::new();
        while let Some(org) = self
            .0
            .get(at)
            .filter(|_| passed.len() < ORGS_DEEP && passed.insert(at))
        {
            if let Some((_, district)) = districts.get(&org.name.to_lowercase()) {
                return Ok(*district);
            }
            at = &org.parent;
        }
        let given = self.0.get(id).map_or(id, |org| org.name.as_str());
        Err(Problem::NoDistrictAbove {
            given: excerpt(given),
            known: cells::known(districts),
        })
    }
}

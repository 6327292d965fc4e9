//! Reads a OneRoster zip of CSV files, version 1.1 or 1.2 (1EdTech's rostering standard), as school systems export it.
//! It becomes a table of applicants, which [`super::applications`] reads like any other.
//!
//! The applicants are the enabled users with the role `teacher`, given by `role` in `users.csv` (1.1) or by `roles.csv`
//! (1.2). Headers are case-insensitive. The column `password` is never read.

pub(super) mod members;

use std::{collections::HashMap, iter};

use qti::archive::Archive;

use crate::{
    fault::{ImportErrors, Problem},
    tables::table::{self, Row, Table},
};

const USERS: &str = "users.csv";
const ORGS: &str = "orgs.csv";
const ROLES: &str = "roles.csv";
const MANIFEST: &str = "manifest.csv";
const TEACHER: &str = "teacher";

/// The columns of `users.csv` that are taken as they are, in lower case, each with its name in a list of applicants.
const COPIED: [(&str, &str); 5] = [
    ("givenname", "first_name"),
    ("middlename", "middle_name"),
    ("familyname", "last_name"),
    ("metadata.extraminutesperhour", "extra_minutes_per_hour"),
    ("metadata.needs", "needs"),
];

/// The maximum number of rows in one file of the zip. `users.csv` lists everybody in the state's schools, including
/// pupils.
const ROWS_MAX: usize = 500_000;

/// The maximum number of organisations that are followed upwards in search of a district.
const ORGS_DEEP: usize = 16;

/// What the reader must know of the centre.
#[derive(Debug, Clone, Copy, Default)]
pub struct Centre<'a> {
    /// The date, such as `2027-01-31`, which decides whose role has ended. If it is empty, no role has ended.
    pub today: &'a str,
    /// The names of the districts.
    pub districts: &'a [&'a str],
}

/// One CSV file of the zip, with its column indices by lower-case header.
struct Sheet {
    table: Table,
    columns: HashMap<String, usize>,
}

/// Organisations by their id.
struct Orgs(HashMap<String, Org>);

struct Org {
    name: String,
    /// Whether one of the centre's districts has its name.
    is_known: bool,
    /// Whether its `type` is `district`.
    is_district: bool,
    parent: String,
}

/// Unpacks `bytes` if they are a OneRoster export.
pub(super) fn open(bytes: &[u8]) -> Option<Archive> {
    if !Archive::is_one(bytes) || table::is_workbook(bytes) {
        return None;
    }
    let archive = table::open(bytes, ROWS_MAX).ok()?;
    held(&archive, USERS).is_some().then_some(archive)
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

/// Returns the table of applicants, with its header. Each row keeps the number of its line in `users.csv`.
pub(super) fn applicants(archive: &Archive, centre: Centre<'_>) -> Result<Table, ImportErrors> {
    if has_only_changes(archive) {
        return Err(ImportErrors::only(0, &Problem::OnlyChanges));
    }
    let mut users = Sheet::of(archive, USERS)?;
    let orgs = Orgs::of(&Sheet::of(archive, ORGS)?, centre.districts);
    // Version 1.2 has a file for roles, and 1.1 has a column.
    let teachers = match held(archive, ROLES) {
        Some(_) => Some(holders(&Sheet::of(archive, ROLES)?, TEACHER, centre.today)),
        None => None,
    };
    let is_applicant = |row: &&Row| {
        let is_teacher = match &teachers {
            Some(teachers) => teachers.contains_key(users.cell(row, "sourcedid")),
            None => users.cell(row, "role").eq_ignore_ascii_case(TEACHER),
        };
        is_teacher && users.cell(row, "enableduser").eq_ignore_ascii_case("true") && !is_deleted(&users, row)
    };
    let copied = COPIED.iter().filter(|(own, _)| users.columns.contains_key(*own));
    let (copied, names): (Vec<&str>, Vec<&str>) = copied.copied().unzip();
    let names = ["application", "roll"]
        .into_iter()
        .chain(names)
        .chain(["district"]);
    let header = Row {
        line: 1,
        cells: names.map(str::to_owned).collect(),
        ..Row::default()
    };
    let rows = users.rows().filter(is_applicant).map(|row| {
        let numbers = match users.cell(row, "identifier") {
            "" => ["username", "identifier"],
            _ => ["identifier", "username"],
        };
        let mut applicant = users.select(row, numbers.iter().chain(&copied).copied());
        let org = org_of(&users, row, teachers.as_ref());
        applicant.cells.push(orgs.district(&org));
        applicant
    });
    let rows: Vec<Row> = iter::once(header).chain(rows).collect();
    if rows.len() == 1 && users.table.errors.is_empty() {
        return Err(ImportErrors::only(0, &Problem::NoTeachers));
    }
    users.table.rows = rows;
    Ok(users.table)
}

/// Maps the id of each user with `role` to the organisation of that role, preferring the primary role. Roles that ended
/// before `today` are ignored.
fn holders(roles: &Sheet, role: &str, today: &str) -> HashMap<String, String> {
    let mut holders = HashMap::new();
    for row in roles.rows() {
        if !roles.cell(row, "role").eq_ignore_ascii_case(role) || has_ended(roles, row, today) {
            continue;
        }
        let user = roles.cell(row, "usersourcedid").to_owned();
        let org = roles.cell(row, "orgsourcedid").to_owned();
        if roles.cell(row, "roletype").eq_ignore_ascii_case("primary") {
            holders.insert(user, org);
        } else {
            holders.entry(user).or_insert(org);
        }
    }
    holders
}

/// Whether a role or an enrolment was deleted, or ended before `today`.
fn has_ended(sheet: &Sheet, row: &Row, today: &str) -> bool {
    // ISO dates can be compared as strings.
    let end = sheet.cell(row, "enddate");
    is_deleted(sheet, row) || (!end.is_empty() && end < today)
}

/// Returns a user's organisation: that of their role, or else the primary one, or else the first listed.
fn org_of(users: &Sheet, row: &Row, holders: Option<&HashMap<String, String>>) -> String {
    let by_role = holders.and_then(|holders| holders.get(users.cell(row, "sourcedid")));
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
        Self::read(bytes, name)
    }

    fn read(bytes: &[u8], name: &str) -> Result<Self, ImportErrors> {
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

    /// Returns a row that has only the cells of `columns`, and their faults.
    fn select<'a>(&self, row: &Row, columns: impl Iterator<Item = &'a str>) -> Row {
        let mut selected = Row {
            line: row.line,
            ..Row::default()
        };
        for (index, column) in columns.enumerate() {
            let faults = row
                .faults
                .iter()
                .filter(|(own, _)| self.columns.get(column) == Some(own));
            selected
                .faults
                .extend(faults.map(|(_, problem)| (index, problem.clone())));
            selected.cells.push(self.cell(row, column).to_owned());
        }
        selected
    }
}

// === impl Orgs ===

impl Orgs {
    fn of(sheet: &Sheet, districts: &[&str]) -> Self {
        let districts: Vec<String> = districts.iter().map(|name| name.to_lowercase()).collect();
        let org = |row| {
            let name = sheet.cell(row, "name");
            let org = Org {
                name: name.to_owned(),
                is_known: districts.contains(&name.to_lowercase()),
                is_district: sheet.cell(row, "type").eq_ignore_ascii_case("district"),
                parent: sheet.cell(row, "parentsourcedid").to_owned(),
            };
            (sheet.cell(row, "sourcedid").to_owned(), org)
        };
        Self(sheet.rows().map(org).collect())
    }

    /// Returns the name of the nearest organisation at or above `id` that is one of the centre's districts. Without
    /// one, it returns a name that the import then asks about: that of OneRoster's district, or else the organisation's own.
    fn district(&self, id: &str) -> String {
        let upwards = || iter::successors(self.0.get(id), |org| self.0.get(&org.parent)).take(ORGS_DEEP);
        if let Some(org) = upwards().find(|org| org.is_known) {
            return org.name.clone();
        }
        let unknown = upwards().find(|org| org.is_district).or(self.0.get(id));
        // These signs would separate several districts.
        unknown.map_or(id, |org| &org.name).replace([',', ';'], "")
    }
}

#[cfg(test)]
pub(super) mod tests;

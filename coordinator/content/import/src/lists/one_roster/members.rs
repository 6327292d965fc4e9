//! Turns a OneRoster export into the table of a programme's list. If it enrols students in classes, they are the people, a
//! class is a batch, and its teacher is the trainer. Otherwise the people are its teachers, or its students if it has none.

use std::{collections::HashMap, iter};

use super::{
    Centre, ORGS, Orgs, ROLES, Sheet, TEACHER, USERS, has_ended, has_only_changes, held, holders, is_deleted,
    open, org_of,
};
use crate::{
    fault::{ImportErrors, Problem},
    lists::is_text,
    tables::table::{Row, Table},
};

const CLASSES: &str = "classes.csv";
const ENROLMENTS: &str = "enrollments.csv";
const STUDENT: &str = "student";

/// How much of a text file is searched for the header of `users.csv`.
const HEAD_BYTES: usize = 2000;

/// The columns of `users.csv` that are taken as they are, each with its header in a list.
const COPIED: [(&str, &str); 4] = [
    ("givenname", "First name"),
    ("middlename", "Middle name"),
    ("familyname", "Surname"),
    ("metadata.extraminutesperhour", "Extra minutes per hour"),
];

/// The classes in which users are enrolled now. All keys are OneRoster's ids.
#[derive(Default)]
struct Classes {
    titles: HashMap<String, String>,
    /// Each class's primary teacher, or else its first.
    teachers: HashMap<String, String>,
    /// Each student's classes, with a homeroom first.
    of_students: HashMap<String, Vec<String>>,
}

/// Returns the table and notes on how it was made, or `None` if `bytes` are neither a OneRoster zip nor its `users.csv`.
pub(in crate::lists) fn read(
    bytes: &[u8],
    centre: Centre<'_>,
) -> Result<Option<(Table, Vec<String>)>, ImportErrors> {
    let Some(archive) = open(bytes) else {
        if !is_users_file(bytes) {
            return Ok(None);
        }
        let users = Sheet::read(bytes, USERS)?;
        return Ok(Some(people(users, None, None, &Classes::default(), centre)));
    };
    if has_only_changes(&archive) {
        return Err(ImportErrors::only(0, &Problem::OnlyChanges));
    }
    let orgs = Orgs::of(&whole(Sheet::of(&archive, ORGS)?, ORGS)?, centre.districts);
    let optional = |name| {
        held(&archive, name)
            .map(|bytes| whole(Sheet::read(bytes, name)?, name))
            .transpose()
    };
    let classes = match (optional(CLASSES)?, optional(ENROLMENTS)?) {
        (Some(classes), Some(enrolments)) => Classes::new(&classes, &enrolments, centre.today),
        _ => Classes::default(),
    };
    let (users, roles) = (Sheet::of(&archive, USERS)?, optional(ROLES)?);
    Ok(Some(people(users, roles.as_ref(), Some(&orgs), &classes, centre)))
}

fn is_users_file(bytes: &[u8]) -> bool {
    let head = qti::text::decode(&bytes[..bytes.len().min(HEAD_BYTES)]).to_lowercase();
    let header = head.lines().next().unwrap_or_default();
    is_text(bytes) && header.contains("sourcedid") && header.contains("enableduser")
}

/// Refuses a file with an unreadable line, which would leave somebody without their class or role.
fn whole(sheet: Sheet, name: &str) -> Result<Sheet, ImportErrors> {
    let mut errors = sheet.table.errors.clone();
    for error in &mut errors.errors {
        name.clone_into(&mut error.place);
    }
    errors.or(sheet)
}

fn people(
    mut users: Sheet,
    roles: Option<&Sheet>,
    orgs: Option<&Orgs>,
    classes: &Classes,
    centre: Centre<'_>,
) -> (Table, Vec<String>) {
    let is_active =
        |row: &&Row| users.cell(row, "enableduser").eq_ignore_ascii_case("true") && !is_deleted(&users, row);
    let with_role = |role: &'static str| {
        let holders = roles.map(|roles| holders(roles, role, centre.today));
        let all = users.rows().filter(is_active).filter(|row| match &holders {
            Some(holders) => holders.contains_key(users.cell(row, "sourcedid")),
            None => users.cell(row, "role").eq_ignore_ascii_case(role),
        });
        (role, all.collect::<Vec<_>>(), holders)
    };
    let teachers = with_role(TEACHER);
    let name = |row: &Row| {
        ["givenname", "middlename", "familyname"]
            .map(|column| users.cell(row, column))
            .join(" ")
    };
    let trainers: HashMap<_, _> = teachers
        .1
        .iter()
        .map(|row| (users.cell(row, "sourcedid"), name(row)))
        .collect();
    let has_classes = !classes.of_students.is_empty();
    let (role, rows, holders) = if has_classes || trainers.is_empty() {
        with_role(STUDENT)
    } else {
        teachers
    };

    let copied = COPIED.iter().filter(|(own, _)| users.columns.contains_key(*own));
    let (copied, mut headers): (Vec<&str>, Vec<&str>) = copied.copied().unzip();
    headers.extend(orgs.iter().flat_map(|_| ["District", "School"]));
    headers.extend(["Trainer", "Batch"].into_iter().filter(|_| has_classes));
    let header = Row {
        line: 1,
        cells: iter::once("ID").chain(headers).map(str::to_owned).collect(),
        ..Row::default()
    };
    // The organisations say nothing if the programme has one district, and none is named like it.
    let only = match centre.districts {
        [only] if orgs.is_some_and(|orgs| orgs.0.values().all(|org| !org.is_known)) => Some(*only),
        _ => None,
    };
    let rows = rows.into_iter().map(|row| {
        let id = ["identifier", "username"]
            .into_iter()
            .find(|column| !users.cell(row, column).is_empty());
        let mut person = users.select(
            row,
            iter::once(id.unwrap_or("sourcedid")).chain(copied.iter().copied()),
        );
        if let Some(orgs) = orgs {
            let org = org_of(&users, row, holders.as_ref());
            let school = orgs.0.get(&org).map_or_default(|own| own.name.clone());
            let district = only.map_or_else(|| orgs.district(&org), str::to_owned);
            person.cells.extend([district, school]);
        }
        person
            .cells
            .extend(classes.cells(users.cell(row, "sourcedid"), &trainers));
        person
    });
    users.table.rows = iter::once(header).chain(rows).collect();
    (users.table, classes.notes(role))
}

impl Classes {
    /// Returns a student's trainer and batch, or nothing if they are in no class.
    fn cells(&self, student: &str, trainers: &HashMap<&str, String>) -> Vec<String> {
        let Some(class) = self.of_students.get(student).and_then(|all| all.first()) else {
            return Vec::new();
        };
        let trainer = self.teachers.get(class).and_then(|id| trainers.get(id.as_str()));
        [trainer, self.titles.get(class)]
            .map(|text| text.cloned().unwrap_or_default())
            .into()
    }

    fn notes(&self, role: &str) -> Vec<String> {
        let mut notes = vec![format!(
            "The file is a OneRoster export, and the people are its {role}s."
        )];
        let several = self.of_students.values().filter(|all| all.len() > 1).count();
        notes.extend((several > 0).then(|| {
            format!("Students in several classes: {several}. The batch of each is their homeroom, or else their first class.")
        }));
        notes
    }

    fn new(classes: &Sheet, enrolments: &Sheet, today: &str) -> Self {
        let current = classes.rows().filter(|row| !is_deleted(classes, row));
        let rows: HashMap<_, _> = current.map(|row| (classes.cell(row, "sourcedid"), row)).collect();
        let mut all = Self::default();
        for row in enrolments.rows().filter(|row| !has_ended(enrolments, row, today)) {
            let [class, user, role, primary] = ["classsourcedid", "usersourcedid", "role", "primary"]
                .map(|column| enrolments.cell(row, column));
            let Some(own) = rows.get(class) else { continue };
            all.titles
                .entry(class.into())
                .or_insert_with(|| classes.cell(own, "title").into());
            if role.eq_ignore_ascii_case(STUDENT) {
                let held = all.of_students.entry(user.into()).or_default();
                let is_homeroom = classes.cell(own, "classtype").eq_ignore_ascii_case("homeroom");
                held.insert(if is_homeroom { 0 } else { held.len() }, class.into());
            } else if role.eq_ignore_ascii_case(TEACHER)
                && (primary.eq_ignore_ascii_case("true") || !all.teachers.contains_key(class))
            {
                all.teachers.insert(class.into(), user.into());
            }
        }
        all
    }
}

//! Computes what a roster import would change, by comparing it with the registered candidates by number. It is pure,
//! and sends nothing.

use std::collections::BTreeMap;

use crate::roster::RosterRow;
use protocol::{choices, needs};
use serde::Serialize;

/// [`FieldChange::describe`] has special wording for these two columns.
const EXTRA_TIME: &str = "extra time, thousandths";
const ACCESS_CODE: &str = "access code";

/// Registered candidates by number.
pub type Candidates = BTreeMap<u32, RosterRow>;

/// What an import would change.
#[derive(Debug, Default, PartialEq, Eq, Serialize)]
pub struct Difference {
    /// The numbers of the candidates who are not registered yet.
    pub new: Vec<u32>,
    /// The registered candidates for whom something changes.
    pub changed: Vec<Change>,
    /// The number of registered candidates that the file leaves unchanged.
    pub unchanged: u64,
    /// The number of registered candidates who are not in the file. An import leaves them as they are.
    pub not_in_file: u64,
}

/// One candidate's changes.
#[derive(Debug, PartialEq, Eq, Serialize)]
pub struct Change {
    /// The candidate's number.
    pub number: u32,
    /// The line in the file.
    pub line: u64,
    /// The columns whose values differ.
    pub fields: Vec<FieldChange>,
}

/// A cell that differs from what is registered.
#[derive(Debug, PartialEq, Eq, Serialize)]
pub struct FieldChange {
    /// The column's name for display.
    pub column: &'static str,
    /// The registered value.
    pub before: String,
    /// The value in the file.
    pub after: String,
}

impl Change {
    /// Returns whether the only change is that the file gives an access code, as happens whenever a file with codes is
    /// imported again.
    pub fn is_only_access_code(&self) -> bool {
        self.fields.iter().all(|field| field.column == ACCESS_CODE)
    }
}

impl FieldChange {
    /// Describes the change in words, in the units that a clerk uses.
    pub fn describe(&self) -> String {
        let minutes = |permille: &str| {
            permille
                .parse()
                .map_or(0, |permille: u32| (permille * 60 + 500) / 1000)
        };
        match self.column {
            ACCESS_CODE => "the access code of the file".to_owned(),
            EXTRA_TIME => format!(
                "extra minutes for each hour `{}` becomes `{}`",
                minutes(&self.before),
                minutes(&self.after)
            ),
            column => format!("{column} `{}` becomes `{}`", self.before, self.after),
        }
    }
}

/// Compares the rows of a file with the registered candidates. `district` returns a district's name for its number.
pub fn between(registered: &Candidates, rows: &[RosterRow], district: impl Fn(u16) -> String) -> Difference {
    let mut difference = Difference::default();
    for row in rows {
        let Some(before) = registered.get(&row.number.0) else {
            difference.new.push(row.number.0);
            continue;
        };
        let columns = [
            ("name", before.name.clone(), row.name.clone()),
            ("roll", before.roll.clone(), row.roll.clone()),
            ("district", district(before.district.0), district(row.district.0)),
            ("batch", before.batch.clone(), row.batch.clone()),
            ("centre", before.place.centre.clone(), row.place.centre.clone()),
            ("hall", before.place.hall.clone(), row.place.hall.clone()),
            ("seat", before.place.seat.clone(), row.place.seat.clone()),
            (
                "medium",
                before.choices.medium.clone(),
                row.choices.medium.clone(),
            ),
            (
                "electives",
                choices::listed(&before.choices.electives),
                choices::listed(&row.choices.electives),
            ),
            ("needs", needs::listed(&before.needs), needs::listed(&row.needs)),
            (
                EXTRA_TIME,
                before.extra_permille.to_string(),
                row.extra_permille.to_string(),
            ),
            (
                ACCESS_CODE,
                not_given(),
                if row.access_code.is_some() {
                    "given".into()
                } else {
                    not_given()
                },
            ),
        ];
        let differing = columns.into_iter().filter(|(_, before, after)| before != after);
        let fields: Vec<FieldChange> = differing
            .map(|(column, before, after)| FieldChange {
                column,
                before,
                after,
            })
            .collect();
        if fields.is_empty() {
            difference.unchanged += 1;
        } else {
            difference.changed.push(Change {
                number: row.number.0,
                line: row.line,
                fields,
            });
        }
    }
    let named = difference.changed.len() as u64 + difference.unchanged;
    difference.not_in_file = (registered.len() as u64).saturating_sub(named);
    difference
}

fn not_given() -> String {
    "kept".to_owned()
}

#[cfg(test)]
mod tests {
    use protocol::ids::{CandidateId, DistrictId};

    use super::*;

    fn row(number: u32, name: &str, district: u16) -> RosterRow {
        RosterRow::new(
            number.into(),
            CandidateId(number),
            name.to_owned(),
            DistrictId(district),
        )
    }

    fn registered(number: u32, name: &str, district: u16) -> (u32, RosterRow) {
        (number, row(number, name, district))
    }

    #[test]
    fn new_changed_unchanged_and_unnamed_are_told_apart() {
        let registered = Candidates::from([
            registered(1, "Asha", 1),
            registered(2, "Ravi", 1),
            registered(3, "Ila", 1),
        ]);
        let rows = [row(1, "Asha", 1), row(2, "Ravi M", 2), row(9, "Om", 1)];
        let difference = between(&registered, &rows, |id| format!("district {id}"));
        assert_eq!(difference.new, [9]);
        assert_eq!((difference.unchanged, difference.not_in_file), (1, 1));
        let fields: Vec<_> = difference.changed[0]
            .fields
            .iter()
            .map(|field| field.column)
            .collect();
        assert_eq!(
            (difference.changed[0].number, fields),
            (2, vec!["name", "district"])
        );
    }

    #[test]
    fn a_code_in_the_file_is_a_change_and_is_not_shown() {
        let registered = Candidates::from([registered(1, "Asha", 1)]);
        let mut given = row(1, "Asha", 1);
        given.access_code = Some("ABCDEFGHJKLMNPQR".into());
        let difference = between(&registered, &[given], |id| id.to_string());
        let shown = serde_json::to_string(&difference).unwrap();
        assert!(shown.contains("given") && !shown.contains("ABCD"), "{shown}");
    }
}

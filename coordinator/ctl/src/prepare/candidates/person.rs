//! Formats somebody in an examiner's tests or on a programme's list.

use ops_api::{
    prepare::candidates::{CandidateRow, ExamStatus},
    programmes::people::{Person, PersonsTest},
};
use protocol::wording::and_more;

use super::{section, status};
use crate::{output::table, times};

pub(super) fn describe(row: &CandidateRow, person: &Person) -> String {
    let owner = if person.programme.is_some() {
        "programme"
    } else {
        "examiner"
    };
    let certificate = person.certificate.as_ref().map(|one| match one.withdrawn_at {
        Some(at) => format!("{}, WITHDRAWN {}", one.number, times::shown(at)),
        None => format!("{}, issued {}", one.number, times::shown(one.issued_at)),
    });
    let fields = [
        (owner, row.owner.clone()),
        (
            "list",
            if row.is_off_list {
                "no longer names them"
            } else {
                ""
            }
            .to_owned(),
        ),
        ("ID", row.id.clone()),
        (
            "roll",
            if row.roll == row.id {
                String::new()
            } else {
                row.roll.clone()
            },
        ),
        ("district", row.district.clone()),
        ("trainer", row.trainer.clone()),
        ("batch", row.batch.clone()),
        ("extra time", person.extra_time.clone()),
        ("certificate", certificate.unwrap_or_default()),
    ];
    let columns = person
        .columns
        .iter()
        .map(|(header, value)| ("column", format!("{header}: {value}")));
    let heading = format!("candidate {}, {}", row.number, row.name);
    format!(
        "{}\n\n{}",
        section(heading, fields.into_iter().chain(columns)),
        tests(person)
    )
}

fn tests(person: &Person) -> String {
    if person.tests.is_empty() {
        return "they are in no test yet, and get their slip with the first".into();
    }
    let cells = |test: &PersonsTest| {
        let result = match test.marks {
            Some(marks) => format!("{} of {}", marks.total, marks.max),
            None if test.is_held_back => "held back".into(),
            None if test.status == ExamStatus::Archived => "no marks yet".into(),
            None => status(test.status).into(),
        };
        let name = test.round.as_ref().unwrap_or(&test.exam).clone();
        vec![
            name,
            test.title.clone(),
            test.opens.map_or_default(times::shown),
            result,
        ]
    };
    let first = if person.programme.is_some() {
        "round"
    } else {
        "test"
    };
    let table = table(
        &[first, "title", "opens", "marks"],
        person.tests.iter().map(cells),
    );
    match person.older_tests {
        0 => table,
        older => format!("{table}\n{}", and_more(older)),
    }
}

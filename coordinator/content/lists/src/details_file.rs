//! Reads changes of personal details for candidates of a closed exam, from a file or a form, by the same rules as an
//! exam's list of applicants.

use import::{
    lists::applications::{self, ApplicationRow, Applications, Field},
    mapping::{ColumnMapping, SKIP_UNKNOWN, is_remark},
    spreadsheet,
};
use ops_api::{InputError, close::closings::NewDetails};

const FIELDS: [Field; 9] = [
    Field::Number,
    Field::Name,
    Field::Roll,
    Field::Category,
    Field::Disability,
    Field::Gender,
    Field::DateOfBirth,
    Field::MothersName,
    Field::Medium,
];
const COLUMNS: &str =
    "number, name, roll, category, disability, gender, date_of_birth, mothers_name and medium";

/// Parses a CSV file or a workbook. Any error rejects the whole file. An empty cell changes nothing, except that an
/// empty `disability` cell means "no".
pub fn read(bytes: &[u8]) -> Result<Vec<NewDetails>, Vec<InputError>> {
    read_mapped(bytes, &ColumnMapping::default())
}

/// Like [`read`], with the user's column mapping.
///
/// Known gap: a change of details has no `--means` option, so the user cannot say what an unknown spelling stands for.
pub fn read_mapped(bytes: &[u8], mapping: &ColumnMapping) -> Result<Vec<NewDetails>, Vec<InputError>> {
    let list = applications::read(bytes, mapping, &ColumnMapping::default());
    let mut errors: Vec<InputError> = import::condensed(list.errors.clone(), list.rows.len())
        .into_iter()
        .map(InputError::from)
        .collect();
    let columns = list.sheets.iter().flat_map(|sheet| &sheet.columns);
    let others = columns
        .filter(|column| !FIELDS.contains(&column.field))
        .map(|column| &column.header);
    let skipped = list
        .passed_over
        .iter()
        .filter(|header| !is_remark(header) && !mapping.has(SKIP_UNKNOWN));
    errors.extend(others.chain(skipped).map(|header| InputError {
        line: 1,
        column: header.clone(),
        problem: format!("an exception cannot change this; the columns are {COLUMNS}"),
    }));
    let mut all = Vec::new();
    for row in &list.rows {
        match details(&list, row) {
            Ok(new) => all.push(new),
            Err((column, problem)) => errors.push(list.error(row, column, problem.into()).into()),
        }
    }
    if errors.is_empty() { Ok(all) } else { Err(errors) }
}

fn details(list: &Applications, row: &ApplicationRow) -> Result<NewDetails, (&'static str, &'static str)> {
    let cell = |field| {
        list.cell(row, field)
            .filter(|cell| !cell.is_empty())
            .map(str::to_owned)
    };
    let number = cell(Field::Number).and_then(|number| number.parse().ok());
    let medium = |cell: String| {
        applications::medium(&cell).ok_or(("medium", "write a language, such as Marathi or mr"))
    };
    Ok(NewDetails {
        candidate: number.ok_or(("number", "write the number on the admit card"))?,
        name: cell(Field::Name),
        roll: cell(Field::Roll),
        category: cell(Field::Category),
        disability: list.cell(row, Field::Disability).map(|cell| !cell.is_empty()),
        gender: cell(Field::Gender),
        date_of_birth: cell(Field::DateOfBirth),
        mothers_name: cell(Field::MothersName),
        medium: cell(Field::Medium).map(medium).transpose()?,
    })
}

/// Validates and normalises `new` as if it were a row of a file, or returns the first problem. An empty string still
/// clears its field.
pub fn normalised(mut new: NewDetails) -> Result<NewDetails, String> {
    let refused = |number, column: &str, problem: &str| format!("candidate {number}, {column}: {problem}");
    let number = new.candidate;
    let given: Vec<_> = texts(&mut new)
        .into_iter()
        .filter_map(|(column, text)| Some((column, text.clone().filter(|text| !text.is_empty())?)))
        .collect();
    if let Some((column, _)) = given.iter().find(|(_, text)| spreadsheet::is_formula(text)) {
        return Err(refused(
            number,
            column,
            "a spreadsheet would take this for a formula; take the sign at its beginning out",
        ));
    }
    if given.is_empty() {
        return Ok(new);
    }
    let cells = given.into_iter().map(|(column, text)| (column.to_owned(), text));
    let (header, row): (Vec<_>, Vec<_>) = [("number".to_owned(), number.to_string())]
        .into_iter()
        .chain(cells)
        .unzip();
    let file = spreadsheet::rows([header, row]).map_err(|error| error.to_string())?;
    let first_error = |errors: Vec<InputError>| {
        errors
            .first()
            .map_or_default(|one| refused(number, &one.column, &one.problem))
    };
    let mut as_read = read(&file).map_err(first_error)?.pop().unwrap_or_default();
    for ((_, own), (_, read)) in texts(&mut new).into_iter().zip(texts(&mut as_read)) {
        *own = own.take().map(|_| read.take().unwrap_or_default());
    }
    Ok(new)
}

fn texts(new: &mut NewDetails) -> [(&'static str, &mut Option<String>); 7] {
    [
        ("name", &mut new.name),
        ("roll", &mut new.roll),
        ("category", &mut new.category),
        ("gender", &mut new.gender),
        ("date_of_birth", &mut new.date_of_birth),
        ("mothers_name", &mut new.mothers_name),
        ("medium", &mut new.medium),
    ]
}

#[cfg(test)]
mod tests {
    use protocol::ids::CandidateId;

    use super::*;

    #[test]
    fn a_file_is_read_as_an_exams_list_is() {
        let all = read(
            "\u{feff}Number;DOB;Mother's name;medium\r\n७;31-01-1980;;Marathi\r\n8;;Sita;\r\n".as_bytes(),
        )
        .unwrap();
        let seen: Vec<_> = all
            .iter()
            .map(|one| {
                (
                    one.candidate.0,
                    one.date_of_birth.as_deref(),
                    one.mothers_name.as_deref(),
                    one.medium.as_deref(),
                )
            })
            .collect();
        assert_eq!(
            seen,
            [
                (7, Some("1980-01-31"), None, Some("mr")),
                (8, None, Some("Sita"), None)
            ]
        );
        assert_eq!(read(b"number,seat\n7,4\n").unwrap_err()[0].column, "seat");
    }

    #[test]
    fn a_form_cannot_bring_in_what_a_list_refuses() {
        let with = |column: &str, text: &str| {
            let mut new = NewDetails {
                candidate: CandidateId(7),
                ..NewDetails::default()
            };
            *texts(&mut new)
                .into_iter()
                .find(|(own, _)| *own == column)
                .unwrap()
                .1 = Some(text.into());
            normalised(new)
        };
        for (column, text) in [
            ("name", "??? ?????"),
            ("name", "=A1"),
            ("medium", "Klingon"),
            ("date_of_birth", "31-02-1980"),
        ] {
            assert!(with(column, text).is_err(), "{text}");
        }
        assert_eq!(with("name", "आशा काळे").unwrap().name.as_deref(), Some("आशा काळे"));
        assert_eq!(with("category", "").unwrap().category.as_deref(), Some(""));
    }
}

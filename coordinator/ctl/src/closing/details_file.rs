//! The CSV file of `exam exception add --file`: other personal details for several candidates.

use std::collections::BTreeSet;

use ops_api::{InputError, operations::closings::NewDetails};

use crate::{failure::Failure, files::text_of};

const NUMBER: &str = "number";
const COLUMNS: &str =
    "number, name, roll, category, disability, gender, date_of_birth, mothers_name and medium";

/// Takes all of the file or nothing.
pub(super) fn read(bytes: &[u8]) -> Result<Vec<NewDetails>, Failure> {
    let refused = |errors| Failure::Input {
        message: "the file has errors; nothing was asked for".to_owned(),
        errors,
    };
    let text = text_of(bytes);
    if text.contains([char::REPLACEMENT_CHARACTER, '\0']) {
        return Err(refused(vec![error(
            0,
            "",
            "this is not text in Unicode; save it as CSV UTF-8",
        )]));
    }
    let mut csv = reader(&text);
    let header: Vec<String> = csv.headers().into_iter().flatten().map(column_name).collect();
    let mut errors = check_header(&header);
    if !errors.is_empty() {
        return Err(refused(errors));
    }
    let (mut all, mut seen) = (Vec::new(), BTreeSet::new());
    for (line, record) in (2..).zip(csv.records()) {
        let Ok(record) = record else {
            errors.push(error(
                line,
                "",
                "it has more or fewer cells than the first line; put a name with a comma in quotes",
            ));
            continue;
        };
        if record.iter().all(str::is_empty) {
            continue;
        }
        let (mut new, before) = (NewDetails::default(), errors.len());
        for (column, cell) in header
            .iter()
            .zip(&record)
            .filter(|(column, cell)| *column == NUMBER || !cell.is_empty())
        {
            errors.extend(
                set(&mut new, column, cell)
                    .err()
                    .map(|problem| error(line, column, problem)),
            );
        }
        if errors.len() == before && !seen.insert(new.candidate) {
            errors.push(error(
                line,
                NUMBER,
                "this candidate has a line already; put all their details in one",
            ));
        }
        all.push(new);
    }
    if all.is_empty() && errors.is_empty() {
        errors.push(error(
            0,
            "",
            "it names nobody; write a line for each candidate below the first",
        ));
    }
    if errors.is_empty() {
        Ok(all)
    } else {
        Err(refused(errors))
    }
}

/// Takes the separators that spreadsheets write.
fn reader(text: &str) -> csv::Reader<&[u8]> {
    let first_line = text.lines().next().unwrap_or_default();
    let separator = [b';', b'\t']
        .into_iter()
        .find(|sign| first_line.as_bytes().contains(sign));
    csv::ReaderBuilder::new()
        .delimiter(separator.unwrap_or(b','))
        .trim(csv::Trim::All)
        .from_reader(text.as_bytes())
}

/// `Mother's name` is `mothers_name`. The exports call the number `candidate`.
fn column_name(written: &str) -> String {
    let name = written
        .to_lowercase()
        .replace([' ', '-'], "_")
        .replace(['\'', '’'], "");
    if name == "candidate" {
        NUMBER.to_owned()
    } else {
        name
    }
}

fn check_header(header: &[String]) -> Vec<InputError> {
    let mut errors = Vec::new();
    if !header.iter().any(|name| name == NUMBER) {
        errors.push(error(
            1,
            NUMBER,
            "this column is missing; it has the numbers on the admit cards",
        ));
    }
    for (place, name) in header.iter().enumerate() {
        if header[..place].contains(name) {
            errors.push(error(1, name, "this column stands twice; remove one"));
        } else if ![NUMBER, "disability"].contains(&name.as_str())
            && text_field(&mut NewDetails::default(), name).is_none()
        {
            errors.push(error(
                1,
                name,
                &format!("an exception cannot change this; the columns are {COLUMNS}"),
            ));
        }
    }
    errors
}

fn set(new: &mut NewDetails, column: &str, cell: &str) -> Result<(), &'static str> {
    match text_field(new, column) {
        Some(field) => *field = Some(cell.to_owned()),
        None if column == NUMBER => {
            new.candidate = cell.parse().map_err(|_| "write the number on the admit card")?
        }
        None => new.disability = Some(yes_or_no(cell)?),
    }
    Ok(())
}

fn text_field<'a>(new: &'a mut NewDetails, column: &str) -> Option<&'a mut Option<String>> {
    Some(match column {
        "name" => &mut new.name,
        "roll" => &mut new.roll,
        "category" => &mut new.category,
        "gender" => &mut new.gender,
        "date_of_birth" => &mut new.date_of_birth,
        "mothers_name" => &mut new.mothers_name,
        "medium" => &mut new.medium,
        _ => return None,
    })
}

pub(super) fn yes_or_no(text: &str) -> Result<bool, &'static str> {
    match text.to_lowercase().as_str() {
        "yes" => Ok(true),
        "no" => Ok(false),
        _ => Err("write yes or no"),
    }
}

fn error(line: u64, column: &str, problem: &str) -> InputError {
    InputError {
        line,
        column: column.to_owned(),
        problem: problem.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn places(file: &[u8]) -> Vec<String> {
        let Err(Failure::Input { errors, .. }) = read(file) else {
            panic!("the file was taken")
        };
        errors
            .iter()
            .map(|one| format!("{} {}", one.line, one.column))
            .collect()
    }

    #[test]
    fn an_empty_cell_changes_nothing() {
        let all = read(
            "\u{feff}Number;Name;Mother's name;disability\r\n7;आशा;;Yes\r\n;;;\r\n8;;Sita;\r\n".as_bytes(),
        )
        .unwrap();
        let seen: Vec<_> = all
            .iter()
            .map(|one| {
                (
                    one.candidate.0,
                    one.name.as_deref(),
                    one.mothers_name.as_deref(),
                    one.disability,
                )
            })
            .collect();
        assert_eq!(
            seen,
            [(7, Some("आशा"), None, Some(true)), (8, None, Some("Sita"), None)]
        );
    }

    #[test]
    fn each_fault_is_named_with_its_line_and_column() {
        assert_eq!(places(b"name,seat,name\n"), ["1 number", "1 seat", "1 name"]);
        assert_eq!(
            places(b"number,disability\n,no\n7,perhaps\n8,no\n8,no\n9,no,x\n"),
            ["2 number", "3 disability", "5 number", "6 "]
        );
        assert_eq!(places(b"number,name\n"), ["0 "]);
        assert_eq!(places(b"number,name\n7,Ren\xe9\n"), ["0 "]);
    }
}

//! Reads the file that lists the candidates affected by an order, such as a court's, for both the console and the
//! command line.

use std::collections::BTreeMap;

pub use import::lists::applications::numbers::Numbers;
use import::{
    RowError,
    lists::{
        applications::numbers,
        people::{self, Person},
    },
    mapping::ColumnMapping,
};
use ops_api::{
    Call, InputError,
    prepare::registrations::{CHUNK_MAX, CompareRegistrations, ListedPerson},
    publish::results::{NewAward, Points},
};
use protocol::wording::and_more;

/// The maximum number of rows that [`OrderFile::doubts`] reports individually.
const DOUBTS_MAX: usize = 50;

/// The list of candidates affected by an order, such as a court's. It has no errors.
#[derive(Debug, Default)]
pub struct OrderFile {
    /// The people listed. Each has a candidate number, or else an application number. Either all rows have marks, or
    /// none has.
    pub rows: Vec<Person>,
}

impl OrderFile {
    /// Parses the file as [`read`] does, with the user's column mapping.
    pub fn read(bytes: &[u8], mapping: &ColumnMapping) -> Result<Self, Vec<InputError>> {
        let rows = people::ordered(bytes, mapping).map_err(refused)?;
        Ok(Self { rows })
    }

    /// Parses the list for an order that awards marks. It may have a `marks` column.
    pub fn with_marks(bytes: &[u8], mapping: &ColumnMapping) -> Result<Self, Vec<InputError>> {
        let rows = people::awarded(bytes, mapping).map_err(refused)?;
        let mut firsts = BTreeMap::new();
        for row in &rows {
            let first = *firsts.entry(row.number.ok_or(&row.application)).or_insert(row);
            let problem = if row.marks.is_some() != rows[0].marks.is_some() {
                "only some sheets have this column; add it to the others".to_owned()
            } else if row.marks != first.marks {
                format!(
                    "line {} gives this person other marks; keep one of the two rows",
                    first.line
                )
            } else {
                continue;
            };
            return Err(vec![row.error("marks", problem).into()]);
        }
        Ok(Self { rows })
    }

    pub fn numbers(&self) -> Numbers {
        Numbers::of(&self.rows)
    }

    /// Adds the rows' candidates to an award of marks, each with their own marks if the file has that column.
    pub fn add_to(&self, award: &mut NewAward) {
        for row in &self.rows {
            let marks = row.marks.map(|marks| Points::of(marks.decimal()));
            match row.number {
                Some(id) => award.candidates.insert(id, marks),
                None => award.applications.insert(row.application.clone(), marks),
            };
        }
    }

    /// Returns a warning for each row whose candidate number, application number and name do not belong to the same
    /// person in `exam`.
    pub async fn doubts<E>(
        &self,
        exam: &str,
        centre: &impl Call<CompareRegistrations, E>,
    ) -> Result<Vec<InputError>, E> {
        let mut rows: Vec<&Person> = self.rows.iter().collect();
        rows.retain(|row| !row.name.is_empty() || (row.number.is_some() && !row.application.is_empty()));
        let mut doubts: Vec<InputError> = Vec::new();
        for chunk in rows.chunks(CHUNK_MAX) {
            let body = chunk
                .iter()
                .map(|row| ListedPerson {
                    number: row.number,
                    application: row.application.clone(),
                    name: row.name.clone(),
                })
                .collect();
            let found = centre
                .run(CompareRegistrations {
                    exam: exam.to_owned(),
                    body,
                })
                .await?;
            doubts.extend(
                chunk
                    .iter()
                    .zip(found)
                    .filter_map(|(row, doubt)| Some(InputError::from(row.error("", doubt?)))),
            );
        }
        if doubts.len() > DOUBTS_MAX + 1 {
            doubts[DOUBTS_MAX].problem = format!(
                "this row {} may name the wrong people too",
                and_more(doubts.len() - DOUBTS_MAX - 1)
            );
            doubts.truncate(DOUBTS_MAX + 1);
        }
        Ok(doubts)
    }
}

fn refused(errors: Vec<RowError>) -> Vec<InputError> {
    errors.into_iter().map(InputError::from).collect()
}

/// Parses a CSV file or a workbook. Any error rejects the whole file. A row is identified by its candidate number, or
/// else by its application number, and other columns are ignored. A file without a header has one candidate number on
/// each line.
pub fn read(bytes: &[u8]) -> Result<Numbers, Vec<InputError>> {
    numbers::read(bytes).map_err(refused)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn candidates(file: &str) -> Vec<u32> {
        let numbers = read(file.as_bytes()).unwrap();
        numbers.candidates.iter().map(|id| id.0).collect()
    }

    #[test]
    fn numbers_are_found_with_or_without_a_header() {
        for file in [
            "7\n8\n7\n",
            "\u{feff}७\r\n\r\n8",
            "number\n7\n8\n",
            "Sr. No.;Candidate No.;Why\n1;7;=A1\n2;8;\n",
            "candidate,total\n7,1\n8,2\n",
            "number,name,category,total,max,needed,status,rank,Maths,roll\n7,Asha,SC,,,,absent,,,A-1\n8,,,9,9,5,qualified,1,9,A-2\n",
        ] {
            assert_eq!(candidates(file), [7, 8], "{file}");
        }
    }

    #[test]
    fn a_row_without_a_candidate_number_counts_by_its_application() {
        let numbers = read(b"Application No;number\ntet-007;\nTET-008;8\n").unwrap();
        assert_eq!(numbers.applications, ["TET-007".to_owned()].into());
        assert_eq!(numbers.candidates.len(), 1);
    }

    #[test]
    fn a_long_list_loses_nobody() {
        let numbers: Vec<_> = (1..=25_000).map(|number| number.to_string()).collect();
        assert_eq!(candidates(&numbers.join("\n")).len(), 25_000);
    }

    #[test]
    fn what_could_name_the_wrong_people_is_refused_by_line() {
        for (file, line) in [
            ("7\nseven\n", 2),
            ("7,118\n8,106\n", 1),
            ("number\n100001,100002\n", 2),
            ("roll\n7\n", 1),
            ("number,name\n7,Asha\n,Bala\n", 3),
            ("number,Candidate No\n1,7\n", 1),
            ("number\n1.00234E+05\n", 2),
            ("number\n", 0),
        ] {
            assert_eq!(read(file.as_bytes()).unwrap_err()[0].line, line, "{file}");
        }
        assert!(read(b"").is_err());
    }
}

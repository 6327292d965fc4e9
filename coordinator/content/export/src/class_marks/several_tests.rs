//! The workbook of a term: a column for each test, and a total.

use std::collections::BTreeMap;

use ops_api::publish::{
    class_marks::{ListedMarks, MarkList, roll_order},
    results::{ExamResult, OutOf, Points},
};
use results::report::{Listing, Matching, People};
use rust_xlsxwriter::Workbook;

use super::{
    columns::{Cell, Column, add_sheet, count_incomplete, number_of, person_columns},
    totals::{Totals, is_unknown},
};
use crate::Error;

/// The maximum number of tests that the console and the command line offer for one workbook.
pub const TERM_TESTS_MAX: usize = 200;

/// Above this product of people and tests the workbook has no total, because each pair takes two formulas.
const PAIRS_MAX: usize = 100_000;

/// The maximum product of people and tests in a workbook. Each pair takes about 40 bytes while it is made.
const CELLS_MAX: usize = 2_000_000;

/// One person in all tests.
struct Row<'a> {
    /// Their entry in the latest test, or in the latest that has their ID.
    person: &'a ListedMarks,
    /// Their results, by the test's index.
    results: BTreeMap<usize, &'a ExamResult>,
    is_joined_by_name: bool,
    shares_id: bool,
}

/// Returns a workbook with the sheets `Marks` and `Weights`. The tests come in the order in which they opened.
pub fn term(tests: &[MarkList], matching: Matching) -> Result<Vec<u8>, Error> {
    let mut tests: Vec<_> = tests.iter().collect();
    tests.sort_by_key(|test| test.opens);
    let rows = matched(&tests, matching);
    if rows.len() * tests.len() > CELLS_MAX {
        return Err(Error::TermTooLarge {
            people: rows.len(),
            tests: tests.len(),
        });
    }
    let maxima: Vec<_> = tests.iter().copied().map(usual_maximum).collect();
    let mut all = person_columns(&rows.iter().map(|row| row.person).collect::<Vec<_>>());
    let first = all.len();
    for (index, (test, max)) in tests.iter().zip(&maxima).enumerate() {
        let cells = rows.iter().map(|row| {
            let own = row.results.get(&index);
            own.map_or(Cell::Empty, |result| marks_cell(result, *max))
        });
        all.push(Column::new(&header(test, *max), cells));
    }
    let remarks = Column::of_texts("Remark", rows.iter().map(|row| remark(row, &tests, &maxima)));
    let mut workbook = Workbook::new();
    if rows.len() * tests.len() > PAIRS_MAX || tests.is_empty() {
        all.extend([
            remarks,
            Column::new("For a total, choose fewer tests", std::iter::empty()),
        ]);
        add_sheet(&mut workbook, "Marks", &all)?;
        return Ok(workbook.save_to_buffer()?);
    }
    let totals = Totals {
        tests: tests.iter().map(|test| test.title.as_str()).zip(maxima).collect(),
        first_marks: first as u16,
        first_working: all.len() as u16 + 2,
    };
    let (total, working) = totals.columns(&all[first..]);
    all.extend([total, remarks]);
    all.extend(working);
    add_sheet(&mut workbook, "Marks", &all)?.set_print_area(
        0,
        0,
        rows.len() as u32,
        totals.first_working - 1,
    )?;
    totals.add_weights(&mut workbook)?;
    Ok(workbook.save_to_buffer()?)
}

/// Returns a row for each person, by roll number.
fn matched<'a>(tests: &[&'a MarkList], matching: Matching) -> Vec<Row<'a>> {
    let (mut people, mut rows) = (People::new(matching), Vec::<Row<'a>>::new());
    for (index, &test) in tests.iter().enumerate() {
        for one in &test.people {
            let listing = Listing {
                candidate: one.result.candidate,
                district: &one.result.district,
                id: &one.id,
                name: &one.result.name,
                roll: &one.result.roll,
            };
            let person = people.find_or_add(index, &listing);
            if person == rows.len() {
                rows.push(Row {
                    person: one,
                    results: BTreeMap::new(),
                    is_joined_by_name: false,
                    shares_id: false,
                });
            }
            let row = &mut rows[person];
            if !one.id.is_empty() || row.person.id.is_empty() {
                row.person = one;
            }
            row.results.insert(index, &one.result);
            row.is_joined_by_name = people.is_joined_by_name(person);
        }
    }
    for (person, row) in rows.iter_mut().enumerate() {
        row.shares_id = people.shares_id(person);
    }
    rows.sort_by_cached_key(|row| roll_order(&row.person.result.roll));
    rows
}

/// Returns the median of the candidates' maximum marks. They may differ, because a make-up may use another paper.
fn usual_maximum(test: &MarkList) -> Option<Points> {
    let marks = test.people.iter().filter_map(|one| one.result.marks);
    let mut all: Vec<_> = marks.map(|marks| marks.max).collect();
    all.sort_unstable();
    all.get(all.len() / 2).copied()
}

fn header(test: &MarkList, max: Option<Points>) -> String {
    let state = if count_incomplete(test) > 0 {
        ", not fully marked"
    } else {
        ""
    };
    let max = max.map_or_default(|max| format!(" (of {max})"));
    format!("{}{state}{max}", test.title)
}

/// Returns the person's marks and the test's usual maximum, if their own maximum is another.
fn to_scale(result: &ExamResult, usual: Option<Points>) -> Option<(OutOf, Points)> {
    let both = result.marks.zip(usual);
    both.filter(|(own, usual)| own.max != *usual && own.max.0 > 0)
}

/// Marks out of another maximum are scaled, so that the whole column is out of the maximum in its header.
fn marks_cell(result: &ExamResult, usual: Option<Points>) -> Cell {
    match to_scale(result, usual) {
        Some((OutOf { total, max }, usual)) => Cell::Formula(
            format!("{total}/{max}*{usual}"),
            Some(number_of(total) / number_of(max) * number_of(usual)),
        ),
        None => Cell::total(result),
    }
}

fn remark(row: &Row<'_>, tests: &[&MarkList], maxima: &[Option<Points>]) -> String {
    let mut all = Vec::new();
    if row.is_joined_by_name {
        all.push("joined by name and roll number".to_owned());
    }
    if row.shares_id {
        all.push("somebody with another name has the same ID".to_owned());
    }
    if row.results.len() < tests.len() {
        all.push(format!(
            "listed in {} of {} tests",
            row.results.len(),
            tests.len()
        ));
    }
    for (&index, result) in &row.results {
        if is_unknown(&Cell::total(result)) {
            all.push(format!(
                "no total, because the marks of {} are not known",
                tests[index].title
            ));
        }
        if let Some((own, _)) = to_scale(result, maxima[index]) {
            all.push(format!("{} is scaled from {own}", tests[index].title));
        }
    }
    all.join("; ")
}

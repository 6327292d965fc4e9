//! A teacher's mark sheets for a class: a row for each person, with a column for each test or each question.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::publish::{
    class_marks::roll_order,
    results::{ExamResult, Explanation, Points},
};
use rust_xlsxwriter::{Format, Workbook, Worksheet, XlsxError};

use crate::Error;

const PERSON: [&str; 2] = ["Roll number", "Name"];

/// Returns one workbook with a column for each of `exams`, which are (title, results) pairs in column order.
///
/// People are matched by candidate number. Separately imported class lists give the same person different numbers, so
/// entries with the same name and roll number are merged too.
pub fn term(exams: &[(String, Vec<ExamResult>)]) -> Result<Vec<u8>, Error> {
    let mut people: Vec<(&ExamResult, BTreeMap<u16, &ExamResult>)> = Vec::new();
    let (mut by_number, mut by_name) = (BTreeMap::new(), BTreeMap::new());
    for (column, (_, results)) in (2..).zip(exams) {
        for one in results {
            let name = (roll_order(&one.roll), one.name.to_lowercase());
            let known: Option<&usize> = by_number
                .get(&one.candidate)
                .or(by_name.get(&name).filter(|_| !one.roll.is_empty()));
            let place = known
                .copied()
                .filter(|place| !people[*place].1.contains_key(&column))
                .unwrap_or(people.len());
            if place == people.len() {
                people.push((one, BTreeMap::new()));
            }
            people[place].0 = one;
            people[place].1.insert(column, one);
            by_number.insert(one.candidate, place);
            by_name.insert(name, place);
        }
    }
    people.sort_by_cached_key(|(one, _)| roll_order(&one.roll));
    let maxima: Vec<_> = exams.iter().map(|(_, results)| usual_maximum(results)).collect();
    let header = exams
        .iter()
        .zip(&maxima)
        .map(|((title, _), max)| max.map_or_else(|| title.clone(), |max| format!("{title} (of {max})")));
    let mut workbook = Workbook::new();
    let sheet = begin(&mut workbook, "Marks", header.chain(["Remark".to_owned()]))?;
    for (row, (person, results)) in (1..).zip(people) {
        sheet.write_row(row, 0, [&person.roll, &person.name])?;
        let mut remarks = Vec::new();
        for (column, one) in results {
            write_total(sheet, (row, column), one)?;
            let place = usize::from(column) - PERSON.len();
            let other = one.marks.filter(|marks| Some(marks.max) != maxima[place]);
            remarks.extend(other.map(|marks| format!("{} is out of {}", exams[place].0, marks.max)));
        }
        sheet.write_string(row, (PERSON.len() + exams.len()) as u16, remarks.join("; "))?;
    }
    Ok(workbook.save_to_buffer()?)
}

/// Adds a sheet of marks by question. Papers with different questions get a sheet each, so that a column is one question.
pub(crate) fn add_questions(workbook: &mut Workbook, marked: &[Explanation]) -> Result<(), XlsxError> {
    let mut papers = BTreeMap::<&str, Vec<&Explanation>>::new();
    for one in marked {
        if let Some((number, _)) = one
            .result
            .paper
            .as_deref()
            .and_then(|paper| paper.split_once('v'))
        {
            papers.entry(number).or_default().push(one);
        }
    }
    for (number, own) in &papers {
        let items: BTreeSet<_> = own
            .iter()
            .flat_map(|one| &one.questions)
            .map(|question| question.item)
            .collect();
        let columns: BTreeMap<_, u16> = items.iter().zip(3..).collect();
        let name = if papers.len() == 1 {
            "By question".to_owned()
        } else {
            format!("By question, paper {number}")
        };
        let sheet = begin(
            workbook,
            &name,
            ["Total".to_owned()]
                .into_iter()
                .chain(items.iter().map(|item| format!("Q{item}"))),
        )?;
        for (row, one) in (1..).zip(own) {
            sheet.write_row(row, 0, [&one.result.roll, &one.result.name])?;
            write_total(sheet, (row, 2), &one.result)?;
            for question in &one.questions {
                sheet.write(row, columns[&question.item], number_of(question.marks))?;
            }
        }
    }
    Ok(())
}

/// Returns the median of the candidates' maximum marks. They may differ, because a make-up sitting may use another
/// paper.
fn usual_maximum(results: &[ExamResult]) -> Option<Points> {
    let mut all: Vec<_> = results.iter().filter_map(|one| Some(one.marks?.max)).collect();
    all.sort_unstable();
    all.get(all.len() / 2).copied()
}

fn begin<'a>(
    workbook: &'a mut Workbook,
    name: &str,
    columns: impl Iterator<Item = String>,
) -> Result<&'a mut Worksheet, XlsxError> {
    let (sheet, bold) = (workbook.add_worksheet(), Format::new().set_bold().set_text_wrap());
    for (column, title) in (0..).zip(PERSON.map(String::from).into_iter().chain(columns)) {
        sheet
            .set_column_width(column, title.chars().count().clamp(5, 22) as f64 + 2.0)?
            .write_string_with_format(0, column, title, &bold)?;
    }
    sheet
        .set_landscape()
        .set_print_fit_to_pages(1, 0)
        .set_name(name)?
        .set_column_width(1, 30)?
        .set_repeat_rows(0, 0)?
        .set_freeze_panes(1, 2)
}

/// Writes the total, or the status for somebody without marks, because a zero would count in an average.
fn write_total(
    sheet: &mut Worksheet,
    (row, column): (u32, u16),
    result: &ExamResult,
) -> Result<(), XlsxError> {
    match result.marks {
        Some(marks) => sheet.write(row, column, number_of(marks.total))?,
        None => sheet.write_string(row, column, result.status.to_string())?,
    };
    Ok(())
}

fn number_of(points: Points) -> Option<f64> {
    points.to_string().parse().ok()
}

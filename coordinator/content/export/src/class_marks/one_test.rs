//! The workbook of one class test: the marks, and the same by question and by topic.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::publish::{
    class_marks::{ListedMarks, MarkList},
    results::{ExamResult, OutOf, Status},
};
use papers::plural;
use rust_xlsxwriter::{Workbook, XlsxError};

use super::columns::{Cell, Column, add_sheet, count_incomplete, person_columns};
use crate::Error;

/// The most characters of a title in a page's header, for which Excel allows 255.
const TITLE_CHARS_MAX: usize = 80;

/// Returns a workbook with the sheets `Marks` and `By question`, and `By topic` if the paper has topics.
pub fn workbook(test: &MarkList) -> Result<Vec<u8>, Error> {
    let (mut workbook, people) = (Workbook::new(), test.people.iter().collect::<Vec<_>>());
    let sheet = add_sheet(&mut workbook, "Marks", &marks_columns(&people))?;
    sheet.write_column(people.len() as u32 + 4, 0, notes(test))?;
    add_questions(&mut workbook, &test.people)?;
    add_topics(&mut workbook, &people)?;
    // In a page's header, an ampersand begins a command.
    let title: String = test.title.chars().take(TITLE_CHARS_MAX).collect();
    for sheet in workbook.worksheets_mut() {
        sheet.set_header(format!("&C{}", title.replace('&', "and")));
    }
    Ok(workbook.save_to_buffer()?)
}

fn marks_columns(people: &[&ListedMarks]) -> Vec<Column> {
    let results = || people.iter().map(|one| &one.result);
    let mut all = person_columns(people);
    all.push(Column::of_texts(
        "Batch",
        people.iter().map(|one| one.batch.clone()),
    ));
    let headers = people.iter().flat_map(|one| &one.columns);
    for header in distinct(headers.map(|(header, _)| header.as_str())) {
        let values = people.iter().map(|one| {
            let own = one.columns.iter().find(|(own, _)| own == header);
            own.map_or_default(|(_, value)| value.clone())
        });
        all.push(Column::of_texts(header, values));
    }
    let maxima = results().map(|one| Cell::marks(one.marks.map(|marks| marks.max)));
    all.extend([
        Column::with_mean("Marks", results().map(Cell::total)),
        Column::with_mean("Out of", maxima),
        Column::of_texts("Remark", results().map(remark)),
        Column::of_texts("Candidate number", results().map(|one| one.candidate.to_string())),
    ]);
    all
}

/// Returns the result's remark, after its status unless the marks or their place show that already.
fn remark(result: &ExamResult) -> String {
    let has_status = result.marks.is_some() && result.status != Status::Scored;
    let status = has_status.then(|| result.status.to_string());
    let remark = (!result.remark.is_empty()).then(|| result.remark.clone());
    status.into_iter().chain(remark).collect::<Vec<_>>().join("; ")
}

/// Returns the lines below the marks, which name the test and say how far its marks have come.
fn notes(test: &MarkList) -> Vec<String> {
    let shown = match test.shown_at {
        Some(_) if test.is_current => "The candidates can see these marks.",
        Some(_) => "The candidates still see earlier marks.",
        None => "The candidates cannot see these marks yet.",
    };
    let mut lines = vec![test.board.clone(), test.title.clone(), shown.to_owned()];
    let incomplete = count_incomplete(test);
    if incomplete > 0 {
        let whose = plural::counted(incomplete, "person", "people");
        lines.push(format!(
            "The marks of {whose} are still incomplete: see the remarks."
        ));
    }
    lines
}

/// Adds a sheet of marks by question. Papers with different questions get a sheet each, so that a column is one question.
pub(crate) fn add_questions(workbook: &mut Workbook, people: &[ListedMarks]) -> Result<(), XlsxError> {
    let mut papers = BTreeMap::<&str, Vec<&ListedMarks>>::new();
    for one in people {
        let paper = one.result.paper.as_deref();
        if let Some((number, _)) = paper.and_then(|paper| paper.split_once('v')) {
            papers.entry(number).or_default().push(one);
        }
    }
    for (number, own) in &papers {
        let mut all = person_columns(own);
        all.push(Column::with_mean(
            "Total",
            own.iter().map(|one| Cell::total(&one.result)),
        ));
        let items: BTreeSet<_> = own.iter().flat_map(|one| one.questions.keys()).collect();
        for item in items {
            let cells = own
                .iter()
                .map(|one| Cell::marks(one.questions.get(item).copied()));
            all.push(Column::with_mean(&format!("Q{item}"), cells));
        }
        let name = if papers.len() == 1 {
            "By question".to_owned()
        } else {
            format!("By question, paper {number}")
        };
        add_sheet(workbook, &name, &all)?;
    }
    Ok(())
}

/// A topic's maximum is in its header. If people had different maxima, such as on drawn papers, it gets a column.
fn add_topics(workbook: &mut Workbook, people: &[&ListedMarks]) -> Result<(), XlsxError> {
    let people: Vec<_> = people
        .iter()
        .copied()
        .filter(|one| !one.topics.is_empty())
        .collect();
    if people.is_empty() {
        return Ok(());
    }
    let mut all = person_columns(&people);
    let topics = people.iter().flat_map(|one| &one.topics);
    for name in distinct(topics.map(|topic| topic.name.as_str())) {
        let marks: Vec<Option<OutOf>> = people
            .iter()
            .map(|one| Some(one.topics.iter().find(|topic| topic.name == name)?.marks))
            .collect();
        let totals = marks.iter().map(|one| Cell::marks(one.map(|one| one.total)));
        let maxima: BTreeSet<_> = marks.iter().flatten().map(|one| one.max).collect();
        if let Some(max) = maxima.first().filter(|_| maxima.len() == 1) {
            all.push(Column::with_mean(&format!("{name} (of {max})"), totals));
        } else {
            let own_maxima = marks.iter().map(|one| Cell::marks(one.map(|one| one.max)));
            all.push(Column::with_mean(name, totals));
            all.push(Column::with_mean(&format!("{name}: out of"), own_maxima));
        }
    }
    add_sheet(workbook, "By topic", &all).map(drop)
}

/// Returns each of `names` once, in the order in which they first occur.
fn distinct<'a>(names: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    let mut seen = BTreeSet::new();
    names.filter(|name| seen.insert(*name)).collect()
}

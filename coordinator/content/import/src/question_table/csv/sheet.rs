//! Reads the default marks and the syllabus unit of a sheet's questions from its name and title rows. A total is never
//! taken for the marks of one question.

use qti::marks::Marks;
use rust_decimal::Decimal;

use crate::{
    digits,
    fault::excerpt,
    question::tags::{self, Tags},
    question_table::columns::classifier::unit_in,
    tables::{table::Table, vocabulary::words},
};

const MARKS: &str = "mark marks marker markers m point points गुण गुणांचे अंक";
const NUMBERS: [&str; 6] = ["one", "two", "three", "four", "five", "six"];
/// Words which show that an amount is not the marks for one right answer.
const TOTALS: &str = "total max maximum out negative wrong test quiz एकूण कुल";
/// Words which show that an amount is meant for every question.
const EACH: &str = "each per प्रत्येकी प्रत्येक";
const QUESTIONS: &str = "question questions mcq mc mcqs प्रश्न";
/// The most marks that are taken to be per question without a word such as `each`. More may be the sheet's total.
const LIKELY_MARKS_MAX: u8 = 8;

fn mentions(text: &str, list: &str) -> bool {
    words(text)
        .iter()
        .any(|word| list.split(' ').any(|own| own == word))
}

/// Extracts the marks for one question from a text such as `2 marks`, `Two-mark questions`, `Unit 1 (0.5M)` or
/// `Marks 2`. `None` if they are not clear.
fn amount(text: &str) -> Option<Marks> {
    let (all, plain) = (words(text), digits::plain(text));
    // `5 questions, 5 marks` is a total.
    let counts_questions = all
        .windows(2)
        .any(|pair| pair[0].parse::<u16>().is_ok() && pair[1] == "questions");
    if counts_questions && unit_in(text).is_none() && !mentions(text, EACH) {
        return None;
    }
    let mut places = (0..all.len()).filter(|place| mentions(&all[*place], MARKS));
    let place = places
        .next()
        .filter(|_| places.next().is_none() && !mentions(text, TOTALS) && !text.contains('/'))?;
    let number = match (&all[..place], &all[place + 1..]) {
        ([.., whole, part], _) if plain.contains(&format!("{whole}.{part}")) => format!("{whole}.{part}"),
        // In `Unit 2 marks` the number belongs to the unit.
        ([.., word, number], _) if unit_in(&format!("{word} {number}")).is_some() => return None,
        ([.., number], _) => number.clone(),
        ([], [number]) if all[place] != "m" => number.clone(),
        _ => return None,
    };
    let spelled = NUMBERS.iter().position(|word| *word == number);
    let marks: Marks = spelled
        .map_or(number, |place| (place + 1).to_string())
        .parse()
        .ok()?;
    (marks != Marks::ZERO && (marks.decimal() <= Decimal::from(LIKELY_MARKS_MAX) || mentions(text, EACH)))
        .then_some(marks)
}

/// Returns the sheet's name, and those title rows that mention its questions.
fn captions(table: &Table) -> impl Iterator<Item = &String> {
    table.sheet.iter().chain(
        table
            .titles
            .iter()
            .filter(|title| mentions(title, QUESTIONS) || mentions(title, EACH)),
    )
}

/// Returns the marks for each question, if the sheet's name and titles agree on them.
pub(super) fn marks(table: &Table) -> Option<Marks> {
    let mut amounts = captions(table).filter_map(|text| amount(text));
    amounts
        .next()
        .filter(|first| amounts.all(|other| other == *first))
}

/// Returns a warning that says how marks in the sheet's name or title were interpreted. `None` if that is obvious, as
/// for the name `2 marks`.
pub(super) fn marks_warning(table: &Table) -> Option<String> {
    let text = captions(table).find(|text| amount(text).is_some() || mentions(text, "mark marks गुण अंक"))?;
    let quoted = excerpt(text);
    match marks(table) {
        Some(marks) if marks == Marks::ONE || words(text).len() == 2 => None,
        Some(marks) => Some(format!(
            "the sheet says `{quoted}`, so each of its questions brings {marks}; for other marks, add a column `marks`"
        )),
        None => Some(format!(
            "the sheet says `{quoted}`, but the marks of one question are not clear, so each brings 1; for more, add a column `marks`"
        )),
    }
}

/// Returns whether a sheet's name gives marks or a syllabus unit. That makes it one part of a question bank, rather
/// than a draft or a copy of another sheet.
pub(super) fn names_part(name: &str) -> bool {
    amount(name).is_some()
        || mentions(name, "mark marks") && name.starts_with(char::is_numeric)
        || unit_in(name).is_some()
}

/// Returns whether there are several sheets, and each has its own marks or syllabus unit.
pub(super) fn are_parts(tables: &[Table]) -> bool {
    let is_named = |table: &Table| table.sheet.as_deref().is_some_and(names_part);
    let has_own_marks = |table: &Table| {
        marks(table).is_some_and(|own| tables.iter().filter(|other| marks(other) == Some(own)).count() == 1)
    };
    tables.len() > 1 && tables.iter().all(|table| is_named(table) || has_own_marks(table))
}

/// Adds the sheet's name to a question's tags (`own`), and also the sheet's syllabus unit unless the question has one.
pub(super) fn add_tags(table: &Table, own: &mut Tags) {
    if table.is_for_corrections {
        return;
    }
    if own.iter().all(|(kind, _)| kind != "unit") {
        own.extend(tags::of_kind("unit", table.sheet.as_deref().and_then(unit_in)));
    }
    own.extend(tags::of_kind("sheet", &table.sheet));
}

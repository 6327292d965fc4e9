//! What a sheet's name and title say of all its questions: their marks and their unit. A total is never taken for a question's marks.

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
/// Words which show that an amount is not what one right answer brings.
const TOTALS: &str = "total max maximum out negative wrong test quiz एकूण कुल";
/// Words which show that an amount is meant for every question.
const EACH: &str = "each per प्रत्येकी प्रत्येक";
const QUESTIONS: &str = "question questions mcq mc mcqs प्रश्न";
/// Without a word such as `each`, a greater amount may be the sheet's total.
const LIKELY_MARKS_MAX: u8 = 8;

fn mentions(text: &str, list: &str) -> bool {
    words(text)
        .iter()
        .any(|word| list.split(' ').any(|own| own == word))
}

/// The one amount in a text such as `2 marks`, `Two-mark questions`, `Unit 1 (0.5M)` or `Marks 2`.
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
        // In `Unit 2 marks` the number is the unit's.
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

/// The sheet's name, and the titles that speak of its questions.
fn captions(table: &Table) -> impl Iterator<Item = &String> {
    table.sheet.iter().chain(
        table
            .titles
            .iter()
            .filter(|title| mentions(title, QUESTIONS) || mentions(title, EACH)),
    )
}

/// What each question brings, if name and titles agree on it.
pub(super) fn marks(table: &Table) -> Option<Marks> {
    let mut amounts = captions(table).filter_map(|text| amount(text));
    amounts
        .next()
        .filter(|first| amounts.all(|other| other == *first))
}

/// Says what became of marks in a name or title, unless the name is as plain as `2 marks`.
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

/// Whether a sheet's name makes it one part of a bank, and no draft or copy of another sheet.
pub(super) fn names_part(name: &str) -> bool {
    amount(name).is_some()
        || mentions(name, "mark marks") && name.starts_with(char::is_numeric)
        || unit_in(name).is_some()
}

/// Whether there are several sheets, and each is for its own marks or unit.
pub(super) fn are_parts(tables: &[Table]) -> bool {
    let is_named = |table: &Table| table.sheet.as_deref().is_some_and(names_part);
    let has_own_marks = |table: &Table| {
        marks(table).is_some_and(|own| tables.iter().filter(|other| marks(other) == Some(own)).count() == 1)
    };
    tables.len() > 1 && tables.iter().all(|table| is_named(table) || has_own_marks(table))
}

/// Adds the sheet's name to a question's tags, and the sheet's unit unless the row has its own.
pub(super) fn add_tags(table: &Table, own: &mut Tags) {
    if own.iter().all(|(kind, _)| kind != "unit") {
        own.extend(tags::of_kind("unit", table.sheet.as_deref().and_then(unit_in)));
    }
    own.extend(tags::of_kind("sheet", &table.sheet));
}

//! Reads a class list without a header. On each line, words with a digit are a roll number or a batch, and the other
//! words are the name.

use std::collections::BTreeSet;

use crate::{
    digits::digit,
    fault::{ImportErrors, Problem},
    tables::table::Row,
};

/// The maximum number of cells on a line: a roll number and a name in three parts. A wider table needs a header.
const BARE_CELLS_MAX: usize = 4;

pub(super) struct Person {
    pub(super) line: u64,
    pub(super) name: String,
    /// The words with digits. The last is the roll number, because a serial number would come first.
    pub(super) numbers: Vec<String>,
    pub(super) batch: String,
}

pub(super) fn people(rows: &[Row], errors: &mut ImportErrors) -> Vec<Person> {
    let mut people = Vec::new();
    for row in rows {
        if !row.check(errors, |_| Some("name")) || row.is_total() {
            continue;
        }
        match person(row) {
            Ok(one) if one.name.is_empty() && one.numbers.is_empty() => {}
            Ok(one) => people.push(one),
            Err(problem) => errors.add(row.line, "", &problem),
        }
    }
    take_batches(&mut people);
    people
}

/// Returns whether `values` look like batch names: a few values, each on many lines. Roll numbers that restart in each
/// division are instead many values on a few lines each.
pub(super) fn are_shared(values: &[&str]) -> bool {
    let distinct = values.iter().collect::<BTreeSet<_>>().len();
    let have_letters = values.iter().all(|value| value.contains(char::is_alphabetic));
    values.len() > 2
        && distinct * 3 <= values.len() * 2
        && (distinct * distinct < values.len() || have_letters && distinct * distinct <= values.len() * 3)
}

/// Moves the numbers that recur on many lines from `numbers` into `batch`. Only lines with the median count of numbers
/// are considered.
fn take_batches(people: &mut [Person]) {
    let mut counts: Vec<usize> = people.iter().map(|one| one.numbers.len()).collect();
    counts.sort_unstable();
    let usual = counts.get(counts.len() / 2).copied().unwrap_or_default();
    let mut full: Vec<&mut Person> = people
        .iter_mut()
        .filter(|one| one.numbers.len() == usual)
        .collect();
    for place in (0..usual.min(BARE_CELLS_MAX)).rev() {
        let values: Vec<&str> = full.iter().map(|one| one.numbers[place].as_str()).collect();
        if are_shared(&values) {
            for one in &mut full {
                let batch = format!("{} {}", one.numbers.remove(place), one.batch);
                batch.trim_end().clone_into(&mut one.batch);
            }
        }
    }
}

fn person(row: &Row) -> Result<Person, Problem> {
    let cells = row.cells.iter().flat_map(|cell| cell.split(['\t', ';', '|']));
    let cells: Vec<&str> = cells.filter(|cell| !cell.trim().is_empty()).collect();
    if cells.len() > BARE_CELLS_MAX || cells.iter().any(|cell| cell.contains('@')) {
        let advice = "this is more than a name and a roll number; write one person on each line, or name the columns in a first line";
        return Err(Problem::Message(advice.into()));
    }
    let words = cells
        .iter()
        .flat_map(|cell| cell.split_whitespace())
        .flat_map(split_serial);
    let words = words.filter(|word| !matches!(*word, "" | "-" | "–" | "•"));
    let (numbers, name): (Vec<&str>, Vec<&str>) =
        words.partition(|word| word.contains(|letter| digit(letter).is_some()));
    let numbers = numbers
        .iter()
        .map(|word| word.trim_matches(['.', '(', ')']).to_owned())
        .collect();
    Ok(Person {
        line: row.line,
        name: name.join(" "),
        numbers,
        batch: String::new(),
    })
}

/// Splits `1.Asha` after its number.
fn split_serial(word: &str) -> [&str; 2] {
    match word.split_once(['.', ')']) {
        Some((serial, rest))
            if serial.chars().all(|letter| digit(letter).is_some())
                && rest.starts_with(char::is_alphabetic) =>
        {
            [serial, rest]
        }
        Some(_) | None => [word, ""],
    }
}

//! Finds the IDs that a file repeats, and those that a spreadsheet program changed by taking them for numbers.

use std::collections::{HashMap, HashSet, hash_map::Entry};

use exams::fold;
use import::lists::names::members::{MemberRow, MemberSheet};
use state::programme_lists::Member;

/// The number of digits that a spreadsheet program keeps of a number. It replaces the rest by zeros.
const KEPT_DIGITS: usize = 15;

pub(super) struct Ids<'a> {
    /// The first row with each folded ID.
    first: HashMap<String, (&'a MemberSheet, &'a MemberRow)>,
    /// The members whom the file lacks, by their ID as a number.
    missing: HashMap<&'a str, &'a Member>,
    /// Whether the file has several long numbers, and all of them end in zeros.
    are_rounded: bool,
}

impl<'a> Ids<'a> {
    pub(super) fn new(sheets: &'a [MemberSheet], held: &'a [Member]) -> Self {
        let all = sheets
            .iter()
            .flat_map(|sheet| &sheet.rows)
            .map(|row| row.id.as_str());
        let listed: HashSet<_> = all.clone().collect();
        let missing = held
            .iter()
            .filter(|one| !one.is_removed && !listed.contains(one.row.id.as_str()));
        let tails: Vec<_> = all.filter_map(tail).collect();
        Self {
            first: HashMap::new(),
            missing: missing
                .filter_map(|one| Some((as_number(&one.row.id)?, one)))
                .collect(),
            are_rounded: tails.len() > 4 && tails.iter().all(|tail| tail.bytes().all(|digit| digit == b'0')),
        }
    }

    pub(super) fn check(&mut self, sheet: &'a MemberSheet, row: &'a MemberRow) -> Result<(), String> {
        let id = &row.id;
        if self.are_rounded && tail(id).is_some() {
            return Err(format!(
                "the spreadsheet program kept only {KEPT_DIGITS} digits; format the column as Text, and enter the IDs again"
            ));
        }
        let known = as_number(id).and_then(|number| self.missing.get(number));
        // An ID whose zeros are put back is a correction, of which the preview warns.
        if let Some(known) =
            known.filter(|one| one.name == row.name && (id.len() < one.row.id.len() || id.ends_with(".0")))
        {
            return Err(format!(
                "`{id}` is `{}` on the list, and the spreadsheet program made a number of it; format the column as Text, and enter the IDs again",
                known.row.id
            ));
        }
        match self.first.entry(fold(id)) {
            Entry::Vacant(free) => _ = free.insert((sheet, row)),
            Entry::Occupied(taken) => {
                let (other, first) = taken.get();
                let other = other.name.as_ref().filter(|_| other.name != sheet.name);
                let place = other.map_or_default(|name| format!(" of sheet \"{name}\""));
                return Err(format!(
                    "`{id}` is also the ID of {} in line {}{place}; remove one of the rows, or give each person their own ID",
                    first.name, first.line
                ));
            }
        }
        Ok(())
    }
}

/// Returns the digits of an ID that is a whole number, without leading zeros.
fn as_number(id: &str) -> Option<&str> {
    let digits = id.strip_suffix(".0").unwrap_or(id);
    digits
        .bytes()
        .all(|digit| digit.is_ascii_digit())
        .then(|| digits.trim_start_matches('0'))
}

/// Returns the digits of a long number that a spreadsheet program would lose.
fn tail(id: &str) -> Option<&str> {
    as_number(id)?.get(KEPT_DIGITS..).filter(|tail| !tail.is_empty())
}

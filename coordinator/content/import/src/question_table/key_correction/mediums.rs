//! Handles the column `mediums`, which limits a row to the answer keys of some mediums (languages). A medium's key
//! never differs from the common key in an item's marks or in whether it is marked manually, because markers' marks are
//! shared by all mediums.

use std::collections::{BTreeMap, BTreeSet};

use papers::{AnswerKey, ItemKey, Key, KeySet, medium_names};

use super::{
    Correction, cancellations,
    cells::{Cells, Fault},
};
use crate::{
    fault::{ImportErrors, Problem},
    lists::applications::medium,
    tables::names::compared,
};

/// The maximum number of mediums that have a key of their own.
pub(super) const MEDIUMS_MAX: usize = 32;

/// Words in a list of mediums that are ignored.
const FILLERS: [&str; 4] = ["", "and", "medium", "माध्यम"];

/// The common key and each medium's key while a file's rows are applied. Rows that name no medium must be applied
/// first.
pub(super) struct Corrections<'a> {
    common: Correction<'a>,
    mediums: BTreeMap<String, Correction<'a>>,
    /// The mediums that rows have named so far.
    named: BTreeSet<String>,
    warnings: ImportErrors,
}

/// Returns the codes of the mediums that a row names, or an empty set if it applies to everybody.
pub(super) fn of_row(row: &Cells<'_>) -> Result<BTreeSet<String>, Fault> {
    let cell = row.text("mediums");
    if cell.is_empty() {
        return Ok(BTreeSet::new());
    }
    let unknown = |words: &str| {
        let expected =
            "a language; write its name or code, such as Urdu or ur, or leave the cell empty for all mediums";
        ("mediums", Problem::not_a(words, expected))
    };
    let words = cell.split(|sign: char| sign.is_whitespace() || matches!(sign, ',' | ';' | '،'));
    let words = words.filter(|word| !FILLERS.contains(&compared(word).as_str()));
    // `medium` is the parser for applicants. It reads `none` as no medium and would take `all` for a language code, so refuse
    // both.
    let code = |word| {
        let code = medium(word).filter(|code| !code.is_empty() && code != "all");
        code.ok_or_else(|| unknown(word))
    };
    let codes = words.map(code).collect::<Result<BTreeSet<_>, _>>()?;
    if codes.is_empty() {
        return Err(unknown(cell));
    }
    if let Some(column) = ["marks", "penalty"]
        .into_iter()
        .find(|column| !row.text(column).is_empty())
    {
        let why = "is the same in all mediums; change it in a row of its own, with the cell `mediums` empty";
        return Err((column, Problem::Message(why.to_owned())));
    }
    Ok(codes)
}

/// Refuses a row that switches an item to or from manual marking for only some mediums.
pub(super) fn check_marking(row: &Cells<'_>, held: &ItemKey, corrected: &ItemKey) -> Result<(), Fault> {
    if row.text("mediums").is_empty() || (held.key == Key::ByHand) == (corrected.key == Key::ByHand) {
        return Ok(());
    }
    let why = "people mark a question in all mediums or in none; leave the cell `mediums` empty";
    Err(("key", Problem::Message(why.to_owned())))
}

fn in_medium(code: &str, (column, problem): Fault) -> Fault {
    (
        column,
        Problem::Message(format!("in {}: {problem}", medium_names([code]))),
    )
}

impl<'a> Corrections<'a> {
    pub(super) fn new(
        common: Correction<'a>,
        held: &BTreeMap<String, AnswerKey>,
        warnings: ImportErrors,
    ) -> Self {
        let mediums = held
            .iter()
            .map(|(code, key)| (code.clone(), common.of_key(key.clone())));
        Self {
            mediums: mediums.collect(),
            common,
            named: BTreeSet::new(),
            warnings,
        }
    }

    /// Applies a row to the keys of the mediums in `codes`, or to all keys if that is empty. Returns whether any key
    /// changed. Only the first key's warnings are kept, because the others would repeat them.
    pub(super) fn apply(&mut self, row: &Cells<'_>, codes: &BTreeSet<String>) -> Result<bool, Fault> {
        for code in codes {
            self.name(row, code)?;
        }
        let (mut is_changed, mut repeated) = (false, ImportErrors::default());
        if codes.is_empty() {
            is_changed = self.common.apply(row, &mut self.warnings)?;
        }
        for (code, key) in &mut self.mediums {
            let warnings = match codes.first() {
                Some(first) if first == code => &mut self.warnings,
                Some(_) if !codes.contains(code) => continue,
                Some(_) | None => &mut repeated,
            };
            is_changed |= key.apply(row, warnings).map_err(|fault| in_medium(code, fault))?;
        }
        Ok(is_changed)
    }

    /// When a row first names the medium `code`, gives it its own key if it has none. Also resets its duplicate
    /// detection, because its rows may repeat an item from a row for everybody.
    fn name(&mut self, row: &Cells<'_>, code: &str) -> Result<(), Fault> {
        if self.named.contains(code) {
            return Ok(());
        }
        let held = self.mediums.get(code);
        if held.is_none() && self.mediums.len() >= MEDIUMS_MAX {
            let why = format!("at most {MEDIUMS_MAX} mediums can have key corrections of their own");
            return Err(("mediums", Problem::Message(why)));
        }
        let held = held.unwrap_or(&self.common);
        let own = held.of_key(held.key.clone());
        self.mediums.insert(code.to_owned(), own);
        self.named.insert(code.to_owned());
        let languages = self.common.paper.map(|paper| &paper.languages);
        if let Some(languages) = languages.filter(|all| !all.iter().any(|one| one == code)) {
            let doubt = format!(
                "{} is not one of the paper's languages ({}); the key correction holds for candidates who have that medium all the same",
                medium_names([code]),
                medium_names(languages)
            );
            self.warnings.add(row.line(), "mediums", &Problem::Message(doubt));
        }
        Ok(())
    }

    /// Returns the corrected keys and the rows' warnings.
    pub(super) fn finish(self, errors: &mut ImportErrors) -> (KeySet, ImportErrors) {
        let all: Vec<_> = self.mediums.values().chain([&self.common]).collect();
        let cancellations = cancellations::merged(&all, errors);
        let common = self.common.key;
        let own = self.mediums.into_iter().map(|(code, own)| (code, own.key));
        let mediums = own.filter(|(_, key)| *key != common).collect();
        (
            KeySet {
                common,
                mediums,
                cancellations,
            },
            self.warnings,
        )
    }
}

#[cfg(test)]
mod tests;

//! Decides whether the keys of a table identify options by position (`B`, `2`) or by text (`Godavari`). With the
//! options 3, 4, 5 and 6 the key `3` could be either, so the other keys of the file decide. If they do not, the row is
//! refused: a key is never guessed.

pub(crate) mod readings;

use std::collections::BTreeSet;

use self::readings::{Notation, Numerals, Readings, Selection};
use super::{Kind, option};
use crate::{
    fault::excerpt,
    question_table::columns::{Columns, KeyStyle, Plain},
    tables::table::Row,
};

/// Why a key cannot be read.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum KeyFault {
    #[error(
        "`{key}` can be a position or the text of an option, and the other keys do not tell which; write `{by_position}` for the \
         position or `{by_text}` for the text, or name the key's column `Answer position` or `Answer text` for the whole file"
    )]
    Ambiguous {
        key: String,
        by_position: String,
        by_text: String,
    },
    #[error(
        "`{key}` is the text of an option, but the key in line {line} is a position; write all keys in one way, or write `{by_text}` here"
    )]
    TextAmongPositions { key: String, line: u64, by_text: String },
    #[error(
        "`{0}` is not the text of exactly one option, as the keys of this file are; copy the option's text, or name the option, e.g. \
         `Option B`"
    )]
    NotAText(String),
    #[error(
        "`{0}` is not one option; write its letter, e.g. B, or name the key's column `Answer position` if the keys count the options \
         from 1, `Answer from 0` if from 0, `Answer text` if they are their texts"
    )]
    NumberAmongLetters(String),
    #[error(
        "the key in line {0} is 0, so the keys may count the options from 0; name their column `Answer from 0` if they do, or \
         correct that key"
    )]
    MayCountFromZero(u64),
    #[error("`{0}` is not an option's number counted from 0; write 0 for the first option, 1 for the second")]
    NotFromZero(String),
}

/// The evidence on whether a file's keys are option positions or option texts. Only keys that have a single possible
/// reading count.
#[derive(Default)]
pub(crate) struct KeyEvidence {
    /// The number of keys that can only be texts.
    texts: usize,
    /// The lines of the keys that can only be positions.
    position_lines: Vec<u64>,
    /// The notations of the keys that can only be positions. A letter in one row does not prove that a number in
    /// another is a position.
    notations: BTreeSet<Notation>,
    /// The line of the first key `0` that matches no option's text. `None` if there is none, or if another key shows
    /// that the file counts from 1.
    zero_line: Option<u64>,
}

impl KeyEvidence {
    pub(crate) fn of(rows: &[Row], columns: &Columns) -> Self {
        let mut evidence = Self::default();
        let (mut doubtful, mut fit_both) = (Vec::new(), 0);
        let mut counts_from_one = false;
        for row in rows.iter().filter(|row| !row.is_hidden) {
            let Some(kind) = kind_of(row, columns).filter(|kind| kind.has_options_in_key()) else {
                continue;
            };
            for column in [Plain::Key, Plain::Also] {
                let readings = Readings::of(row, columns, kind, column);
                let is_zero = columns
                    .place(column)
                    .is_some_and(|place| row.number(place) == "0");
                counts_from_one |= readings.is_last
                    && matches!(readings.position, Some((_, Notation::Bare(Numerals::Digits))));
                match (readings.position, readings.text) {
                    (None, None) if is_zero && column == Plain::Key => {
                        evidence.zero_line = evidence.zero_line.or(Some(row.line));
                    }
                    (None, Some(_)) => evidence.texts += 1,
                    (Some((_, notation)), None) if notation != Notation::Labelled => {
                        evidence.position_lines.push(row.line);
                        if readings.are_options_numeric && notation == Notation::Bare(Numerals::Digits) {
                            doubtful.push(notation);
                        } else {
                            evidence.notations.insert(notation);
                        }
                    }
                    (Some((_, Notation::Bare(Numerals::Digits))), Some(_)) => fit_both += 1,
                    _ => {}
                }
            }
        }
        // Among numeric options, a number that matches no option may be a typing mistake. Such keys count as positions
        // only if they outnumber the keys that fit both readings.
        if doubtful.len() > fit_both {
            evidence.notations.extend(doubtful);
        }
        evidence.zero_line = evidence.zero_line.filter(|_| !counts_from_one);
        evidence
    }

    /// Returns the cell `key` or `also`, with the options that it names replaced by Latin letters. A cell that names no
    /// option is passed on, for [`crate::question_table::key_text`] to refuse.
    pub(super) fn letters(
        &self,
        row: &Row,
        columns: &Columns,
        kind: Kind,
        column: Plain,
    ) -> Result<String, KeyFault> {
        let cell = columns.place(column).map_or("", |column| row.cell(column));
        if cell.is_empty() {
            return Ok(String::new());
        }
        let as_written = || {
            let letters = option::lettered(cell, columns.are_options_numbered, columns.letters);
            if kind == Kind::Choice && letters.parse::<u8>().is_ok() {
                return Err(KeyFault::NumberAmongLetters(letters));
            }
            Ok(letters)
        };
        let Readings {
            position, text, both, ..
        } = Readings::of(row, columns, kind, column);
        if let Some(both) = both {
            return Ok(both.letters());
        }
        let key = excerpt(cell);
        let are_mostly_texts = self.texts > self.position_lines.len();
        let is_position = columns
            .key_style
            .map_or(!are_mostly_texts, |style| style == KeyStyle::Positions);
        if let (Some(line), Some((_, Notation::Bare(Numerals::Digits)))) = (self.zero_line, &position)
            && is_position
        {
            return Err(KeyFault::MayCountFromZero(line));
        }
        match (columns.key_style, position, text) {
            (Some(KeyStyle::FromZero), None, _) => Err(KeyFault::NotFromZero(key)),
            (Some(KeyStyle::Positions | KeyStyle::FromZero), Some((position, _)), _) => {
                Ok(position.letters())
            }
            (Some(KeyStyle::Texts), _, Some(text)) => Ok(text.letters()),
            (None, Some((position, notation)), None)
                if kind == Kind::Choices && !are_mostly_texts && notation.is_like_headers(columns) =>
            {
                Ok(position.letters())
            }
            (Some(KeyStyle::Positions), None, _) | (_, Some((_, Notation::Labelled)), _) => as_written(),
            (Some(KeyStyle::Texts), _, None) => Err(KeyFault::NotAText(key)),
            (None, _, None) if are_mostly_texts => Err(KeyFault::NotAText(key)),
            (None, _, None) => as_written(),
            (None, None, Some(text)) => match self.position_lines.first() {
                Some(line) if !are_mostly_texts => Err(KeyFault::TextAmongPositions {
                    key,
                    line: *line,
                    by_text: text.labelled(),
                }),
                Some(_) | None => Ok(text.letters()),
            },
            (None, Some((position, _)), Some(text)) if position == text => Ok(text.letters()),
            (None, Some((position, notation)), Some(text)) => match self.style_of(notation) {
                Some(KeyStyle::Positions) => as_written(),
                Some(KeyStyle::Texts) => Ok(text.letters()),
                Some(KeyStyle::FromZero) | None => Err(ambiguous(key, &position, &text)),
            },
        }
    }

    /// Returns whether keys in this `notation` are positions or texts. `None` if the file's other keys conflict or give
    /// no evidence.
    fn style_of(&self, notation: Notation) -> Option<KeyStyle> {
        if self.texts == 0 {
            self.notations.contains(&notation).then_some(KeyStyle::Positions)
        } else {
            self.position_lines.is_empty().then_some(KeyStyle::Texts)
        }
    }
}

/// Returns the row's kind, or `None` if its cell `kind` is invalid. A row that states no kind has one right option,
/// unless its key lists several.
pub(super) fn kind_of(row: &Row, columns: &Columns) -> Option<Kind> {
    let stated = columns.place(Plain::Kind).map_or("", |column| row.cell(column));
    if stated.is_empty() && readings::lists_several(row, columns) {
        return Some(Kind::Choices);
    }
    Kind::named(stated)
}

/// Returns whether the row's key names any of its options, in any reading.
pub(crate) fn names_options(row: &Row, columns: &Columns) -> bool {
    Readings::of(row, columns, Kind::Choices, Plain::Key).fits()
}

fn ambiguous(key: String, position: &Selection, text: &Selection) -> KeyFault {
    KeyFault::Ambiguous {
        key,
        by_position: position.labelled(),
        by_text: text.labelled(),
    }
}

#[cfg(test)]
mod tests;

//! Reads the cells whose meaning depends on the program that saved the table: its numbers, the signs that it lost, and
//! the layouts of other quiz systems.

use qti::number::DecimalSign;
use rust_decimal::Decimal;

use super::{Kind, Reading, keys};
use crate::{
    draft::{Interaction, Passages, true_and_false},
    fault::{Problem, excerpt},
    question_table::columns::{Columns, Plain, TextColumns},
    tables::{
        names::compared,
        table::{Row, has_lost_sign},
    },
    text::numbers::{self, FileSign},
};

/// Returns whether `cell` names a kind of question.
pub(crate) fn is_kind(cell: &str) -> bool {
    Kind::named(cell).is_some()
}

/// Moves a typed question's answers from the option columns into an empty key. Quizizz's template has them there.
pub(crate) fn move_typed_answers(row: &mut Row, columns: &Columns) {
    let (Some(key), Some(main)) = (columns.place(Plain::Key), columns.texts.get(&columns.main)) else {
        return;
    };
    if !row.cell(key).is_empty() || keys::kind_of(row, columns) != Some(Kind::Text) {
        return;
    }
    row.cells
        .resize(row.cells.len().max(columns.count), String::new());
    let answers = main
        .options
        .values()
        .map(|place| std::mem::take(&mut row.cells[*place]));
    let answers: Vec<_> = answers
        .filter(|text| !text.is_empty())
        .map(|text| format!("`{text}`"))
        .collect();
    row.cells[key] = answers.join("|");
}

impl Reading<'_> {
    /// Returns whether a workbook stores the cell as a number, and not as text.
    pub(super) fn is_value(&self, column: Option<usize>) -> bool {
        column.is_some_and(|column| self.row.numbers.contains_key(&column))
    }

    pub(super) fn sign(&self, column: Option<usize>) -> FileSign {
        if self.is_value(column) {
            Some(DecimalSign::Point)
        } else {
            self.columns.sign
        }
    }

    /// Records a fault if a workbook shows a key's number otherwise than it stores it.
    pub(super) fn check_shown(&mut self, name: &str, column: Option<usize>) {
        let (value, shown) = (self.number_cell(column), self.cell(column).to_owned());
        if self.is_value(column) && shown.replace(',', "").parse::<Decimal>().ok() != value.parse().ok() {
            self.fault(name, &Problem::Rounded(shown, value));
        }
    }

    /// Returns a numeric key, and warns of each number in it that could be meant otherwise.
    pub(super) fn number_key(&mut self, name: &str, column: Option<usize>) -> String {
        let key = self.number_cell(column);
        let sign = self.sign(column);
        let mut each = key.split(';').flat_map(|piece| piece.split(".."));
        if let Some(remark) = each.find_map(|number| numbers::remark(number.trim(), sign)) {
            self.doubt(name, &Problem::Message(remark));
        }
        key
    }

    /// Reads a row of the kind `True/False` that has no options.
    pub(super) fn truth(&self, stem: &Passages) -> Option<Interaction> {
        let cell = |column| self.cell(self.columns.place(column));
        let mut options = self
            .columns
            .texts
            .values()
            .flat_map(|texts| texts.options.values());
        if !compared(cell(Plain::Kind)).starts_with("true")
            || options.any(|place| !self.row.cell(*place).is_empty())
        {
            return None;
        }
        let key = compared(cell(Plain::Key));
        let words = true_and_false(stem).unwrap_or_default();
        let own = words
            .iter()
            .position(|word| word.text.values().any(|text| *text == key));
        let place = own.or(["true", "false", "t", "f"].iter().position(|word| *word == key))?;
        Some(Interaction::TrueFalse(place % 2 == 0))
    }

    /// Records a fault for each text in which a `?` may stand for a sign that the file's code page lacks.
    pub(super) fn check_signs(&mut self) {
        let (row, columns) = (self.row, self.columns);
        let texts = || {
            columns
                .texts
                .values()
                .flat_map(TextColumns::all)
                .chain(columns.place(Plain::Key))
        };
        let is_about_punctuation = || texts().any(|place| matches!(row.cell(place), "." | "!" | ","));
        for place in texts().filter(|_| columns.may_have_lost_signs) {
            let cell = row.cell(place);
            if has_lost_sign(cell) || cell == "?" && !is_about_punctuation() {
                self.fault(
                    columns.name_at(place).unwrap_or_default(),
                    &Problem::LostSign(excerpt(cell)),
                );
            }
        }
    }
}

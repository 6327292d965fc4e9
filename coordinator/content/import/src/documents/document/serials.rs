//! Recognises a table that has a whole question in each row, beside its serial number. The question often repeats that
//! number, so that the row looks like an entry `1. | 1. …` in a list of keys.

use super::{
    kinds::{key_in, lone_name},
    labels::{self, Label, Punctuation},
    options,
};
use crate::documents::blocks::{Block, Cell, Row, text_of};

/// Leaves each question in such a table with one number.
pub(super) fn drop_repeated(mut blocks: Vec<Block>) -> Vec<Block> {
    for block in &mut blocks {
        if let Block::Table(rows) = block
            && holds_cells_of_questions(rows)
        {
            rows.iter_mut().for_each(drop_repeated_number);
        }
    }
    blocks
}

/// Returns whether at least half of the rows have a whole question, with its options, in one cell.
pub(super) fn holds_cells_of_questions(rows: &[Row]) -> bool {
    let is_question = |cell: &Cell| {
        let first = cell
            .blocks
            .first()
            .and_then(Block::as_line)
            .map_or("", |line| &line.text);
        let is_key = key_in(first).is_some()
            || lone_name(first).is_some()
            || Label::of_line(first).is_some_and(|label| label.name.number().is_none())
                && labels::question_word(first).is_none();
        !is_key && options::split(cell.blocks.clone()).is_ok_and(|split| !split.options.is_empty())
    };
    let count = rows.iter().filter(|row| row.iter().any(is_question)).count();
    count > 0 && count * 2 >= rows.len()
}

/// Removes the number from a question's cell if the cell before it has the same serial number.
fn drop_repeated_number(row: &mut Row) {
    let [serial, question, ..] = row.as_mut_slice() else {
        return;
    };
    let serial = text_of(&serial.blocks);
    let whole = Label::of_line(&serial).filter(|label| label.length == serial.len());
    let name = whole.map(|label| label.name).or_else(|| lone_name(&serial));
    if let Some(Block::Line(line)) = question.blocks.first_mut()
        && let Some(label) = Label::of_line(&line.text)
        && Some(label.name) == name
        && label.name.number().is_some()
        && label.punctuation != Punctuation::Brackets
    {
        *line = line.after(label.length);
    }
}

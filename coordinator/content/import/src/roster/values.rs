//! Columns with fixed values, such as yes or no. The caller may know what the board's other words in them mean.

use super::{
    cells::{self, Faults},
    needs,
};
use crate::tables::{kind::Layout, table::Row};

/// Gets a column's name, an unknown value in it and the line, and gives the value to read instead. With `None` the row is an error.
pub type Explain<'a> = &'a mut dyn FnMut(&'static str, &str, u64) -> Option<String>;

/// Whether the importer understands a value in the column of this name. Columns without fixed values take any.
pub fn is_known(column: &'static str, value: &str) -> bool {
    let mut faults = Faults::new();
    match column {
        "disability" | "accessible" | "scribe" | "letters" | "contrast" | "reader" => {
            is_yes(column, value, &mut faults);
        }
        "needs" => _ = needs::listed(value, 1, &mut faults),
        _ => {}
    }
    faults.is_empty()
}

pub(super) fn is_yes(column: &'static str, cell: &str, faults: &mut Faults) -> bool {
    !needs::is_nothing(cell) && cells::yes(column, cell, faults)
}

/// Replaces a row's unknown values by what they mean.
pub(super) fn translate(row: &mut Row, layout: &Layout, explain: Explain<'_>) {
    for (place, name) in &layout.read {
        if !is_known(name, row.cell(*place))
            && let Some(means) = explain(name, row.cell(*place), row.line)
        {
            row.cells[*place] = means;
        }
    }
}

/// A middle name or a mother's name, without the `NA` or `-` that people type into a required field. `Nil` is also a given name.
pub(super) fn optional_name(cell: &str) -> &str {
    if needs::is_nothing(cell) && cell != "Nil" {
        ""
    } else {
        cell
    }
}

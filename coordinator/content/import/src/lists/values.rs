//! Handles columns with a fixed set of values, such as yes or no. The caller can translate the board's own words for
//! those values.

use super::{
    cells::{self, Faults},
    needs,
};
use crate::tables::{kind::Layout, table::Row};

/// A callback that receives a column's name, an unknown value in it and its line, and returns the value to use instead.
/// If it returns `None`, the row is an error.
pub type Explain<'a> = &'a mut dyn FnMut(&'static str, &str, u64) -> Option<String>;

/// Returns whether the importer understands `value` in `column`. Columns without a fixed set of values accept anything.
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

/// Replaces a row's unknown values with those that `explain` returns.
pub(super) fn translate(row: &mut Row, layout: &Layout, explain: Explain<'_>) {
    for (place, name) in &layout.read {
        if !is_known(name, row.cell(*place))
            && let Some(means) = explain(name, row.cell(*place), row.line)
        {
            row.cells[*place] = means;
        }
    }
}

/// Returns a middle name or a mother's name, or an empty string for the `NA` or `-` that people type into a required
/// field. `Nil` is kept, because it is also a given name.
pub(super) fn optional_name(cell: &str) -> &str {
    if needs::is_nothing(cell) && cell != "Nil" {
        ""
    } else {
        cell
    }
}

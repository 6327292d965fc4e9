//! The order and the mean of a class's list of marks. The page has the whole list, so both are about everybody.

use std::cmp::Reverse;

use ops_api::publish::results::{ExamResult, OutOf, Points};

use crate::{form::unreadable, prelude::*};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Column {
    Roll,
    Name,
    Marks,
}

/// Names and roll numbers ascend and marks descend, unless the order is reversed.
#[derive(Clone, Copy)]
pub(super) struct Order {
    column: Column,
    is_reversed: bool,
}

impl Column {
    pub(super) const ALL: [Self; 3] = [Self::Roll, Self::Name, Self::Marks];

    fn parameter(self) -> &'static str {
        match self {
            Self::Roll => "roll",
            Self::Name => "name",
            Self::Marks => "marks",
        }
    }

    pub(super) fn title(self) -> Text {
        match self {
            Self::Roll => t("candidates.roll_number"),
            Self::Name => t("common.name"),
            Self::Marks => t("common.marks"),
        }
    }
}

impl Order {
    pub(super) fn read(form: &Form) -> Result<Self, ServiceError> {
        let asked = form.text("sort");
        let mut all = Column::ALL.into_iter();
        let column = all.find(|one| asked.is_empty() || one.parameter() == asked);
        Ok(Self {
            column: column.ok_or_else(|| unreadable(&asked))?,
            is_reversed: form.has("reversed"),
        })
    }

    /// Sorts rows that are in the order of their roll numbers. Those without marks stay last among the marks.
    pub(super) fn sort(self, rows: &mut [ExamResult]) {
        match self.column {
            Column::Roll => {}
            Column::Name => rows.sort_by_cached_key(|row| row.name.to_lowercase()),
            Column::Marks => rows.sort_by_key(|row| Reverse(row.marks.map(share))),
        }
        if self.is_reversed {
            let count = rows.partition_point(|row| self.column != Column::Marks || row.marks.is_some());
            rows[..count].reverse();
        }
    }

    /// Returns the query that a press on a column's heading opens. A second press reverses the order.
    pub(super) fn query(self, column: Column) -> String {
        let reverses = column == self.column && !self.is_reversed;
        format!(
            "?sort={}{}",
            column.parameter(),
            if reverses { "&reversed=true" } else { "" }
        )
    }

    /// Returns the value of a column's attribute `aria-sort`, if the list is sorted by it.
    pub(super) fn direction(self, column: Column) -> Option<&'static str> {
        let ascends = (self.column == Column::Marks) == self.is_reversed;
        (column == self.column).then_some(if ascends { "ascending" } else { "descending" })
    }
}

/// Compares marks as ranks do, because a make-up may have another maximum.
fn share(marks: OutOf) -> i128 {
    let scaled = i128::from(marks.total.0) * 10_i128.pow(24);
    scaled.checked_div(marks.max.0.into()).unwrap_or_default()
}

/// Returns the mean of those who have marks, as the workbook does, and their number.
pub(super) fn mean(rows: &[ExamResult]) -> Option<(OutOf, usize)> {
    let all: Vec<_> = rows.iter().filter_map(|row| row.marks).collect();
    let mean = |part: fn(&OutOf) -> i64| {
        all.iter()
            .map(part)
            .sum::<i64>()
            .checked_div(all.len() as i64)
            .map(Points)
    };
    let (total, max) = (mean(|one| one.total.0)?, mean(|one| one.max.0)?);
    Some((OutOf { total, max }, all.len()))
}

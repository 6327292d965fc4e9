//! Adds up one group's marks in each column.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    Points,
    report::{
        ANSWERS_MIN, Figure, Group, QUESTIONS_MIN, ReportRow,
        marks::{Columns, Marks, Part, TOTAL},
    },
};

/// Marks that count in a report. Only a gain has marks from `before`.
pub(super) struct Counted<'a> {
    pub(super) person: usize,
    pub(super) before: Option<&'a Marks>,
    pub(super) after: &'a Marks,
}

/// One group's sums, keyed by column.
#[derive(Default)]
pub(super) struct Sums(BTreeMap<usize, Cell>);

#[derive(Default)]
struct Cell {
    people: u32,
    last_person: Option<usize>,
    before: Sum,
    after: Sum,
}

#[derive(Default)]
struct Sum {
    earned: i128,
    max: i128,
    answers: u64,
    /// Pairs of the index of a layout and the index of its part, from which the different questions are counted.
    parts: BTreeSet<(usize, usize)>,
}

impl Sums {
    /// Add all marks of one person before the next person's. With a gain, only the columns that both exams had count.
    pub(super) fn add(&mut self, columns: &Columns, one: &Counted<'_>) {
        let parts_of = |marks: &Marks| &columns.layouts[marks.layout].parts;
        for (index, part) in parts_of(one.after).iter().enumerate() {
            let earlier = one.before.map(|marks| {
                let same = parts_of(marks)
                    .iter()
                    .position(|own| own.column == part.column && own.questions > 0);
                same.map(|index| (marks, index))
            });
            if part.questions == 0 || matches!(earlier, Some(None)) {
                continue;
            }
            let cell = self.0.entry(part.column).or_default();
            cell.people += u32::from(cell.last_person.replace(one.person) != Some(one.person));
            cell.after.add(one.after, index, part);
            if let Some((marks, index)) = earlier.flatten() {
                cell.before.add(marks, index, &parts_of(marks)[index]);
            }
        }
    }

    /// Returns the group's figures without its name, or `None` if it had no question.
    pub(super) fn row(&self, columns: &Columns) -> Option<ReportRow> {
        let figure = |column: usize| Some(self.0.get(&column)?.figure(columns));
        Some(ReportRow {
            group: Group::default(),
            is_joined_by_name: false,
            total: figure(TOTAL)?,
            topics: (1..columns.names.len()).map(figure).collect(),
            weakest: None,
        })
    }
}

impl Cell {
    fn figure(&self, columns: &Columns) -> Figure {
        let before = Some(&self.before).filter(|sum| sum.answers > 0);
        let both = || before.into_iter().chain([&self.after]);
        let questions = both().map(|sum| sum.questions(columns)).min().unwrap_or_default();
        Figure {
            percent: self.after.percent(),
            before: before.map(Sum::percent),
            people: self.people,
            questions,
            is_too_few: questions < QUESTIONS_MIN || both().any(|sum| sum.answers < ANSWERS_MIN),
        }
    }
}

impl Sum {
    fn add(&mut self, marks: &Marks, index: usize, part: &Part) {
        self.earned += i128::from(marks.earned[index].0);
        self.max += i128::from(part.max.0);
        self.answers += u64::from(part.questions);
        self.parts.insert((marks.layout, index));
    }

    /// Rounds to four decimal places, so that equal shares are equal numbers.
    fn percent(&self) -> f64 {
        let whole = i128::from(Points::ONE.0);
        Points::quotient(self.earned * 100 * whole, self.max).0 as f64 / whole as f64
    }

    fn questions(&self, columns: &Columns) -> u32 {
        let parts = self
            .parts
            .iter()
            .map(|(layout, index)| &columns.layouts[*layout].parts[*index]);
        parts
            .flat_map(|part| &part.fingerprints)
            .collect::<BTreeSet<_>>()
            .len() as u32
    }
}

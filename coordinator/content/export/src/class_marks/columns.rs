//! Lays out a worksheet from its columns. The header is the first row, and any means are below an empty row, so that a
//! spreadsheet program sorts only the people.

use ops_api::publish::{
    class_marks::{ListedMarks, MarkList},
    results::{ExamResult, Points, Status},
};
use rust_xlsxwriter::{Format, FormatAlign, Formula, Workbook, Worksheet, XlsxError, cell_range};

const NAME: &str = "Name";
const A4: u8 = 9;
/// The maximum width of a column in characters. Longer text is wrapped.
const COLUMN_CHARS_MAX: usize = 40;
/// A longer header is wrapped, unless its column is wider anyway.
const HEADER_CHARS_MAX: usize = 16;

pub(super) enum Cell {
    Empty,
    Text(String),
    Number(f64),
    /// A formula and its result, for programs that do not calculate. `None` is the empty text.
    Formula(String, Option<f64>),
}

pub(super) struct Column {
    pub(super) title: String,
    pub(super) cells: Vec<Cell>,
    has_mean: bool,
}

impl Cell {
    pub(super) fn marks(marks: Option<Points>) -> Self {
        marks.map(number_of).map_or(Self::Empty, Self::Number)
    }

    /// Returns the total, or the status for somebody without marks, because a zero would count in a mean.
    pub(super) fn total(result: &ExamResult) -> Self {
        match result.marks {
            Some(marks) => Self::Number(number_of(marks.total)),
            None => Self::Text(result.status.to_string()),
        }
    }

    pub(super) fn number(&self) -> Option<f64> {
        match self {
            Self::Empty | Self::Text(_) => None,
            Self::Number(number) => Some(*number),
            Self::Formula(_, result) => *result,
        }
    }
}

impl Column {
    pub(super) fn new(title: &str, cells: impl Iterator<Item = Cell>) -> Self {
        Self {
            title: title.to_owned(),
            cells: cells.collect(),
            has_mean: false,
        }
    }

    pub(super) fn of_texts(title: &str, texts: impl Iterator<Item = String>) -> Self {
        Self::new(title, texts.map(Cell::Text))
    }

    pub(super) fn with_mean(title: &str, cells: impl Iterator<Item = Cell>) -> Self {
        Self {
            has_mean: true,
            ..Self::new(title, cells)
        }
    }

    fn width(&self) -> f64 {
        let texts = self.cells.iter().filter_map(|cell| match cell {
            Cell::Text(text) => Some(text.chars().count()),
            Cell::Empty | Cell::Number(_) | Cell::Formula(..) => None,
        });
        let header = self.title.chars().count().min(HEADER_CHARS_MAX);
        texts.fold(header, usize::max).clamp(6, COLUMN_CHARS_MAX) as f64 + 3.0
    }

    fn write(&self, sheet: &mut Worksheet, index: u16) -> Result<(), XlsxError> {
        let numbers: Vec<_> = self.cells.iter().filter_map(Cell::number).collect();
        let text = if numbers.is_empty() {
            Format::new().set_text_wrap().set_indent(1)
        } else {
            Format::new().set_text_wrap().set_align(FormatAlign::Right)
        };
        let rounded = Format::new().set_num_format("0.00");
        sheet
            .set_column_width(index, self.width())?
            .write_string_with_format(0, index, &self.title, &text.clone().set_bold())?;
        for (row, cell) in (1..).zip(&self.cells) {
            match cell {
                Cell::Text(words) if !words.is_empty() => {
                    sheet.write_string_with_format(row, index, words, &text)?;
                }
                Cell::Empty | Cell::Text(_) => {}
                Cell::Number(number) => {
                    sheet.write_number(row, index, *number)?;
                }
                Cell::Formula(source, result) => {
                    sheet.write_formula_with_format(row, index, formula(source, *result), &rounded)?;
                }
            }
        }
        if self.has_mean && !numbers.is_empty() {
            let last = self.cells.len() as u32;
            let source = format!("AVERAGE({})", cell_range(1, index, last, index));
            let mean = formula(&source, mean_of(&numbers));
            sheet.write_formula_with_format(last + 2, index, mean, &rounded.set_bold())?;
        }
        Ok(())
    }
}

/// Returns the columns that say who each row is. The ID is left out if nobody has one.
pub(super) fn person_columns(people: &[&ListedMarks]) -> Vec<Column> {
    let has_ids = people.iter().any(|one| !one.id.is_empty());
    let ids = has_ids.then(|| Column::of_texts("ID", people.iter().map(|one| one.id.clone())));
    let rolls = Column::of_texts("Roll number", people.iter().map(|one| one.result.roll.clone()));
    let names = Column::of_texts(NAME, people.iter().map(|one| one.result.name.clone()));
    ids.into_iter().chain([rolls, names]).collect()
}

/// Adds a worksheet whose `columns` begin with the [`person_columns`].
pub(super) fn add_sheet<'a>(
    workbook: &'a mut Workbook,
    name: &str,
    columns: &[Column],
) -> Result<&'a mut Worksheet, XlsxError> {
    let sheet = workbook.add_worksheet().set_formula_result_default("");
    for (index, column) in (0..).zip(columns) {
        column.write(sheet, index)?;
    }
    let names = columns
        .iter()
        .position(|one| one.title == NAME)
        .unwrap_or_default() as u16;
    if let Some(column) = columns.iter().find(|one| one.has_mean) {
        let bold = Format::new().set_bold().set_indent(1);
        sheet.write_string_with_format(column.cells.len() as u32 + 2, names, "Mean", &bold)?;
    }
    sheet
        .set_landscape()
        .set_paper_size(A4)
        .set_print_fit_to_pages(1, 0)
        .set_footer("&C&A, &P / &N")
        .set_name(name)?
        .set_repeat_rows(0, 0)?
        .set_freeze_panes(1, names + 1)
}

/// Counts the people whose marks wait for a marker, a decision or an exam server.
pub(super) fn count_incomplete(test: &MarkList) -> usize {
    let statuses = test.people.iter().map(|one| one.result.status);
    statuses
        .filter(|status| matches!(status, Status::Pending | Status::NotReceived | Status::Withheld))
        .count()
}

pub(super) fn number_of(points: Points) -> f64 {
    points.0 as f64 / Points::ONE.0 as f64
}

pub(super) fn mean_of(numbers: &[f64]) -> Option<f64> {
    (!numbers.is_empty()).then(|| numbers.iter().sum::<f64>() / numbers.len() as f64)
}

fn formula(source: &str, result: Option<f64>) -> Formula {
    Formula::new(source).set_result(result.map_or_default(|number| number.to_string()))
}

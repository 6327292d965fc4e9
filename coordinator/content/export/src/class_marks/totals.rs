//! The formulas for a term's total, and the sheet of weights that they read.
//!
//! A person's formulas refer only to their own row and to the weights, so the lecturer can sort the rows. They use no
//! array formula, and no function that Excel 2007 or LibreOffice lacks.

use ops_api::publish::results::{Points, Status};
use rust_xlsxwriter::{
    DataValidation, DataValidationRule, Format, FormatAlign, FormatBorder, Workbook, XlsxError,
    column_number_to_name,
};

use super::columns::{Cell, Column, mean_of, number_of};

// The rows of the sheet `Weights`, counted from 1 as in a formula. Each test has a column there, from B on.
const MAXIMA: u32 = 2;
const WEIGHTS: u32 = 3;
const ALWAYS: u32 = 4;
const BEST: u32 = 6;
const SCALE: u32 = 7;
const FIRST_NOTE: u32 = 9;

const FIRST_SCALE: f64 = 100.0;

/// The statuses of somebody whose marks are not known, through no fault of theirs. Such a cell leaves the total empty.
const UNKNOWN: [Status; 4] = [
    Status::Withheld,
    Status::NotReceived,
    Status::Pending,
    Status::Cancelled,
];

const NOTES: [&str; 7] = [
    "Change the yellow cells, and the totals follow.",
    "The total is the weighted mean of a person's shares of the marks. A test with the weight 0 is left out.",
    "With a best N, only a person's N highest shares count, besides the tests that always count.",
    "Of two equal shares, the one with the smaller weight counts, which never lowers the total.",
    "A word such as absent counts as 0. An empty cell is left out, so empty a cell to excuse somebody.",
    "Somebody with withheld, not-received, pending or cancelled has no total, until you empty that cell or type marks.",
    "The columns after Remark show each share and the weight with which it counts. They are not printed.",
];

/// The tests of a term, and where their columns are in the sheet of marks.
pub(super) struct Totals<'a> {
    /// Each test's title and maximum. There is at least one test.
    pub(super) tests: Vec<(&'a str, Option<Points>)>,
    /// The index of the first test's column of marks.
    pub(super) first_marks: u16,
    /// The index of the first working column. A share for each test is followed by a weight for each test.
    pub(super) first_working: u16,
}

impl Totals<'_> {
    /// Returns the column of totals and the working columns. Their results are for the weights as they are written,
    /// with which all tests count equally.
    pub(super) fn columns(&self, marks: &[Column]) -> (Column, Vec<Column>) {
        let (mut shares, mut weights) = (Vec::new(), Vec::new());
        for (test, (column, (title, max))) in (0..).zip(marks.iter().zip(&self.tests)) {
            let max = max.map(number_of).filter(|max| *max > 0.0);
            let results = || {
                (2..).zip(&column.cells).map(move |(row, cell)| {
                    let own = max.filter(|_| !matches!(cell, Cell::Empty) && !is_unknown(cell));
                    (row, own.map(|max| cell.number().unwrap_or_default() / max))
                })
            };
            let own_shares = results().map(|(row, share)| Cell::Formula(self.share(row, test), share));
            shares.push(Column::new(&format!("{title}: share"), own_shares));
            let own_weights = results()
                .map(|(row, share)| Cell::Formula(self.weight(row, test), Some(share.map_or(0.0, |_| 1.0))));
            weights.push(Column::new(&format!("{title}: weight"), own_weights));
        }
        let people = marks.first().map_or(0, |column| column.cells.len());
        let totals = (0..people).map(|index| {
            let own: Vec<_> = shares
                .iter()
                .filter_map(|one| one.cells[index].number())
                .collect();
            let is_known = !marks.iter().any(|column| is_unknown(&column.cells[index]));
            let total = mean_of(&own).filter(|_| is_known).map(|mean| mean * FIRST_SCALE);
            Cell::Formula(self.total(index as u32 + 2), total)
        });
        let totals = Column::new("Total", totals);
        shares.extend(weights);
        (totals, shares)
    }

    /// Adds the sheet in which the lecturer changes the weights, the best N and the total's maximum.
    pub(super) fn add_weights(&self, workbook: &mut Workbook) -> Result<(), XlsxError> {
        let (sheet, last) = (workbook.add_worksheet(), self.count());
        let bold = Format::new().set_bold().set_text_wrap();
        let input = Format::new()
            .set_background_color("#FFF2CC")
            .set_border(FormatBorder::Thin)
            .set_align(FormatAlign::Right);
        for (row, label) in [
            (1, "Test"),
            (MAXIMA, "Out of"),
            (WEIGHTS, "Weight"),
            (ALWAYS, "Always counts (yes or no)"),
            (BEST, "Best N (empty for all)"),
            (SCALE, "The total is out of"),
        ] {
            sheet.write_string_with_format(row - 1, 0, label, &bold)?;
        }
        let header = bold.set_align(FormatAlign::Right);
        for (column, (title, max)) in (1..).zip(&self.tests) {
            sheet
                .write_string_with_format(0, column, *title, &header)?
                .write(MAXIMA - 1, column, max.map(number_of))?
                .write_number_with_format(WEIGHTS - 1, column, 1, &input)?
                .write_string_with_format(ALWAYS - 1, column, "no", &input)?;
        }
        let number =
            DataValidation::new().allow_decimal_number(DataValidationRule::GreaterThanOrEqualTo(0.0));
        let yes_or_no = DataValidation::new().allow_list_strings(&["yes", "no"])?;
        sheet
            .set_name("Weights")?
            .set_landscape()
            .set_print_fit_to_pages(1, 0)
            .set_column_width(0, 28)?
            .set_column_range_width(1, last, 16)?
            .write_blank(BEST - 1, 1, &input)?
            .write_number_with_format(SCALE - 1, 1, FIRST_SCALE, &input)?
            .write_column(FIRST_NOTE - 1, 0, NOTES)?
            .add_data_validation(WEIGHTS - 1, 1, WEIGHTS - 1, last, &number)?
            .add_data_validation(ALWAYS - 1, 1, ALWAYS - 1, last, &yes_or_no)?
            .add_data_validation(BEST - 1, 1, SCALE - 1, 1, &number)?;
        Ok(())
    }

    fn count(&self) -> u16 {
        self.tests.len() as u16
    }

    /// Returns the range in `row` that has a cell for each test, from the column `first` on.
    fn range(&self, row: u32, first: u16) -> String {
        let [from, to] = [first, first + self.count() - 1].map(column_number_to_name);
        format!("${from}{row}:${to}{row}")
    }

    /// The share is empty if the test is left out. It is rounded, so that equal shares compare as equal.
    fn share(&self, row: u32, test: u16) -> String {
        let marks = format!("{}{row}", column_number_to_name(self.first_marks + test));
        let (max, weight) = (setting(MAXIMA, test), setting(WEIGHTS, test));
        let is_unknown = UNKNOWN.map(|status| format!(r#"{marks}="{status}""#)).join(",");
        format!(r#"IF(OR({marks}="",{is_unknown},N({max})<=0,N({weight})<=0),"",ROUND(N({marks})/{max},12))"#)
    }

    /// The weight is 0 unless the test always counts, or fewer than N of the other tests come before it. They come by
    /// the higher share, then by the smaller weight, and then from the left, so no two have the same rank.
    fn weight(&self, row: u32, test: u16) -> String {
        let share = format!("{}{row}", column_number_to_name(self.first_working + test));
        let shares = self.range(row, self.first_working);
        let (weight, always, best) = (setting(WEIGHTS, test), setting(ALWAYS, test), setting(BEST, 0));
        let last = column_number_to_name(self.count());
        let [weights, all_always] = [WEIGHTS, ALWAYS].map(|own| format!("Weights!$B${own}:${last}${own}"));
        let wins_tie =
            format!("({weights}<{weight})+({weights}={weight})*(COLUMN({shares})<COLUMN({share}))");
        let before = format!(
            r#"SUMPRODUCT(ISNUMBER({shares})*({all_always}<>"yes")*(({shares}>{share})+({shares}={share})*({wins_tie})))"#
        );
        format!(r#"IF({share}="",0,IF(OR({always}="yes",N({best})<1,{before}+1<=N({best})),{weight},0))"#)
    }

    /// The total is empty while a test with a weight has one of the [`UNKNOWN`] statuses.
    fn total(&self, row: u32) -> String {
        let (marks, last) = (
            self.range(row, self.first_marks),
            column_number_to_name(self.count()),
        );
        let is_unknown = UNKNOWN.map(|status| format!(r#"({marks}="{status}")"#)).join("+");
        let unknown = format!("SUMPRODUCT(({is_unknown})*(Weights!$B${WEIGHTS}:${last}${WEIGHTS}>0))");
        let shares = self.range(row, self.first_working);
        let weights = self.range(row, self.first_working + self.count());
        let scale = setting(SCALE, 0);
        format!(
            r#"IF(AND(SUM({weights})>0,{unknown}=0),SUMPRODUCT({shares},{weights})/SUM({weights})*{scale},"")"#
        )
    }
}

pub(super) fn is_unknown(cell: &Cell) -> bool {
    matches!(cell, Cell::Text(word) if UNKNOWN.iter().any(|status| status.to_string() == *word))
}

/// Returns the address of a test's cell in `row` of the sheet `Weights`.
fn setting(row: u32, test: u16) -> String {
    format!("Weights!${}${row}", column_number_to_name(test + 1))
}

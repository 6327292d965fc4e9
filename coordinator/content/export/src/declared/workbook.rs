//! The list of results as an Excel workbook. Its first sheet is a plain table, so that selected rows can be imported
//! again to list the candidates of a board order.

use ops_api::publish::{class_marks::ListedMarks, results::Summary};
use rust_xlsxwriter::{Format, Worksheet, XlsxError};

use super::{
    list,
    overview::{self, Heading},
};
use crate::{Error, sheet::Sheet};

/// Returns a workbook with the sheets `Results` and `Summary`. `csv` is the whole reply of `ExportExamResults`.
/// Finished rows are buffered on disk.
pub fn workbook(heading: &Heading, summary: &Summary, csv: &[u8]) -> Result<Vec<u8>, Error> {
    workbook_with_questions(heading, summary, csv, &[])
}

/// Like [`workbook`], with additional sheets of marks by question for the candidates in `marked`.
pub fn workbook_with_questions(
    heading: &Heading,
    summary: &Summary,
    csv: &[u8],
    marked: &[ListedMarks],
) -> Result<Vec<u8>, Error> {
    let (columns, rows) = list::read(csv)?;
    let mut sheet = Sheet::new(columns.all())?;
    for row in rows {
        sheet.add(&row?)?;
    }
    let workbook = sheet.workbook();
    let results = workbook.worksheet_from_index(0)?;
    results
        .set_name(if heading.publication.is_some() {
            "Results"
        } else {
            "Results (not published)"
        })?
        .set_freeze_panes(1, 0)?
        .set_repeat_rows(0, 0)?
        .set_landscape();
    set_up_printing(results, heading);
    for (column, (name, is_number)) in (0..).zip(columns.all()) {
        let least = match (name, is_number) {
            (_, true) => 10,
            ("name" | "remark" | "venue", false) => 32,
            (_, false) => 14,
        };
        results.set_column_width(column, name.chars().count().clamp(least, 32) as f64 + 2.0)?;
    }
    write_summary(workbook.add_worksheet(), heading, summary)?;
    crate::class_marks::add_questions(workbook, marked)?;
    sheet.finish()
}

fn set_up_printing(sheet: &mut Worksheet, heading: &Heading) {
    const A4: u8 = 9;
    sheet
        .set_paper_size(A4)
        .set_print_fit_to_pages(1, 0)
        .set_header(format!("&C{}", heading.mark()))
        .set_footer("&C&P / &N");
}

fn write_summary(sheet: &mut Worksheet, heading: &Heading, summary: &Summary) -> Result<(), XlsxError> {
    let bold = Format::new().set_bold();
    set_up_printing(sheet, heading);
    sheet
        .set_name("Summary")?
        .set_column_width(0, 40)?
        .set_column_range_width(1, 9, 14)?;
    let mut row = 0;
    for line in [&heading.board, &heading.title, &heading.mark()] {
        sheet.write_string_with_format(row, 0, line, &bold)?;
        row += 1;
    }
    for line in heading.facts(summary) {
        sheet.write_string(row, 0, line)?;
        row += 1;
    }
    let venues = overview::has_venues(summary).then(|| overview::venue_table(summary));
    for table in overview::tables(summary).into_iter().chain(venues) {
        sheet.write_string_with_format(row + 1, 0, table.caption, &bold)?;
        sheet.write_row_with_format(row + 2, 0, table.header, &bold)?;
        row += 3;
        for (label, cells) in table.rows {
            sheet.write_string(row, 0, label)?;
            sheet.write_row(row, 1, cells.iter().map(|cell| cell.parse::<f64>().ok()))?;
            row += 1;
        }
    }
    Ok(())
}

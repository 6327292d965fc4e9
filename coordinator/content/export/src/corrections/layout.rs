//! Draws the workbook of corrections: a row of advice, the header, and a row for each question that is as high as its
//! texts and pictures. Every cell has the format Text, so that nothing typed there becomes a date or a formula.

use std::panic::catch_unwind;

use import::corrections::{Cell, Column, Content, FIRST_ROW, Sheet, Style};
use papers::plural::counted;
use protocol::wording::first_few;
use rust_xlsxwriter::{
    Color, ConditionalFormatFormula, DataValidation, Format, FormatAlign, FormatBorder, FormatScript,
    FormatUnderline, IgnoreError, Image, ObjectMovement, Workbook, Worksheet, XlsxError,
};

use super::NoWorkbook;
use crate::workbook::wrapping;

/// The index of the header's row, from 0.
const HEADER: u32 = FIRST_ROW - 2;
/// The greatest height that spreadsheets allow a row.
const ROW_POINTS_MAX: f64 = 409.0;
const PICTURE_POINTS: f64 = 90.0;
/// The importer gives a picture that begins in the last quarter of a row to the next row.
const PICTURE_TOP_MAX: f64 = 0.7;
const PIXELS_A_POINT: f64 = 4.0 / 3.0;
/// The width of a digit, in which the widths of columns are given.
const DIGIT_PIXELS: f64 = 7.0;
/// The writer copies a picture for each cell that it lies on, so their total size is bounded.
const PICTURES_BYTES_MAX: usize = 256 << 20;
/// The advice is spread over columns of about this total width, which fits a laptop's screen.
const ADVICE_WIDTH: u16 = 130;
const ROWS_NAMED_MAX: usize = 12;
const KINDS: [&str; 7] = ["choice", "choices", "number", "text", "order", "match", "long"];

/// Returns the spreadsheet's numbers of the rows that have a problem.
pub(super) fn marked_rows(columns: &[Column]) -> Vec<u32> {
    let problems = (FIRST_ROW..).zip(columns.iter().take(1).flat_map(|column| &column.cells));
    problems
        .filter(|(_, cell)| !cell.runs.is_empty())
        .map(|(row, _)| row)
        .collect()
}

pub(super) fn advice(marked: &[u32], sheet: &Sheet) -> String {
    let mut advice = if marked.is_empty() {
        "No row has a problem. Change what you like, save this workbook, and give it instead of your file."
            .to_owned()
    } else {
        format!(
            "{} red (on this sheet: {}). Correct each and then empty its cell under Problem, or delete the row.\n\
             A problem may speak of your file, but you correct it here. Then save this workbook as .xlsx, and give it instead of your file.",
            counted(marked.len(), "row is", "rows are"),
            first_few(marked, ROWS_NAMED_MAX)
        )
    };
    if sheet.keeps_order() {
        advice.push_str(" Your file fixes the order of its questions; choose that again then.");
    }
    advice
}

fn width(column: &Column) -> u16 {
    let longest = column.cells.iter().map(|cell| cell.text().chars().count()).max();
    let (least, most) = match column.content {
        Content::Problem => (34, 34),
        Content::Sentences => (40, 50),
        Content::Words if column.cells.iter().any(|cell| !cell.pictures.is_empty()) => (24, 24),
        Content::Words => (12, 20),
        Content::Value => (8, 14),
    };
    u16::try_from(longest.unwrap_or(0) + 2).map_or(most, |longest| longest.clamp(least, most))
}

fn text_points(text: &str, width: u16) -> f64 {
    let pieces = wrapping::pieces(text, width);
    // The estimate has a spare line, of which a little is enough between rows.
    pieces.iter().map(|piece| piece.height_points).sum::<f64>() - 10.0
}

fn cell_format() -> Format {
    let lined = Format::new()
        .set_border(FormatBorder::Thin)
        .set_border_color(Color::RGB(0x00D0_D0D0));
    lined
        .set_num_format("@")
        .set_text_wrap()
        .set_align(FormatAlign::Top)
}

pub(super) fn write(columns: &[Column], advice: &str) -> Result<Vec<u8>, NoWorkbook> {
    let pictures = columns
        .iter()
        .flat_map(|column| &column.cells)
        .flat_map(|cell| &cell.pictures);
    if pictures.map(|file| file.len()).sum::<usize>() > PICTURES_BYTES_MAX {
        return Err(NoWorkbook::Unfit("their pictures are too large".into()));
    }
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet().set_name("Questions")?;
    let widths: Vec<u16> = columns.iter().map(width).collect();
    write_head(sheet, columns, &widths, advice)?;
    let (count, format) = (
        columns.first().map_or(0, |column| column.cells.len()),
        cell_format(),
    );
    for (row, place) in (HEADER + 1..).zip(0..count) {
        let cells = || columns.iter().map(|column| &column.cells[place]).zip(&widths);
        let needed = cells().map(|(cell, width)| {
            let text = text_points(&cell.text(), *width);
            if cell.pictures.is_empty() {
                text
            } else {
                (text + PICTURE_POINTS + 4.0).max(text / PICTURE_TOP_MAX)
            }
        });
        let height = needed.fold(0.0, f64::max).min(ROW_POINTS_MAX);
        sheet.set_row_height(row, height)?;
        for (column, (cell, width)) in (0..).zip(cells()) {
            write_text(sheet, (row, column), cell, &format)?;
            lay_pictures(sheet, (row, column), cell, (*width, height))?;
        }
    }
    let last_row = HEADER + u32::try_from(count.max(1)).unwrap_or(1);
    let last_column = u16::try_from(columns.len().saturating_sub(1)).unwrap_or(0);
    // A row loses its colour as soon as its problem is deleted, which shows what is left to do.
    let red = ConditionalFormatFormula::new()
        .set_rule(format!("=LEN(TRIM($A{FIRST_ROW}))>0").as_str())
        .set_format(Format::new().set_background_color(Color::RGB(0x00FF_D9D6)));
    sheet.add_conditional_format(HEADER + 1, 0, last_row, last_column, &red)?;
    sheet.ignore_error_range(
        HEADER + 1,
        0,
        last_row,
        last_column,
        IgnoreError::NumberStoredAsText,
    )?;
    if let Some((column, _)) = (0..).zip(columns).find(|(_, column)| column.header == "Kind") {
        let kinds = DataValidation::new().allow_list_strings(&KINDS)?;
        sheet.add_data_validation(HEADER + 1, column, last_row, column, &kinds)?;
    }
    Ok(workbook.save_to_buffer()?)
}

fn write_head(
    sheet: &mut Worksheet,
    columns: &[Column],
    widths: &[u16],
    advice: &str,
) -> Result<(), XlsxError> {
    let header = cell_format()
        .set_bold()
        .set_background_color(Color::RGB(0x00E4_EAF2));
    let (mut last, mut total) = (0, 0);
    for (place, (column, width)) in (0..).zip(columns.iter().zip(widths)) {
        sheet.set_column_width(place, *width)?;
        sheet.set_column_format(place, &Format::new().set_num_format("@").set_text_wrap())?;
        sheet.write_string_with_format(HEADER, place, &column.header, &header)?;
        if total < ADVICE_WIDTH {
            (last, total) = (place, total + width);
        }
    }
    let note = Format::new()
        .set_text_wrap()
        .set_align(FormatAlign::VerticalCenter)
        .set_font_size(12);
    sheet.merge_range(0, 0, 0, last, advice, &note)?;
    sheet.set_row_height(0, 54)?.set_row_height(HEADER, 32)?;
    sheet.set_freeze_panes(HEADER + 1, 2)?;
    sheet.set_landscape().set_print_fit_to_pages(1, 0);
    Ok(())
}

fn write_text(
    sheet: &mut Worksheet,
    (row, column): (u32, u16),
    cell: &Cell,
    format: &Format,
) -> Result<(), XlsxError> {
    if cell.runs.len() < 2 {
        return sheet
            .write_string_with_format(row, column, cell.text(), format)
            .map(drop);
    }
    let fonts: Vec<Format> = cell.runs.iter().map(|run| font(run.style)).collect();
    let runs: Vec<(&Format, &str)> = fonts
        .iter()
        .zip(cell.runs.iter().map(|run| run.text.as_str()))
        .collect();
    sheet
        .write_rich_string_with_format(row, column, &runs, format)
        .map(drop)
}

fn font(style: Style) -> Format {
    type Apply = fn(Format) -> Format;
    let all: [(Style, Apply); 6] = [
        (Style::BOLD, Format::set_bold),
        (Style::ITALIC, Format::set_italic),
        (Style::STRUCK, Format::set_font_strikethrough),
        (Style::UNDERLINE, |font| {
            font.set_underline(FormatUnderline::Single)
        }),
        (Style::SUPERSCRIPT, |font| {
            font.set_font_script(FormatScript::Superscript)
        }),
        (Style::SUBSCRIPT, |font| {
            font.set_font_script(FormatScript::Subscript)
        }),
    ];
    let own = all.into_iter().filter(|(one, _)| style.has(*one));
    own.fold(Format::new(), |font, (_, apply)| apply(font))
}

/// Lays a cell's pictures side by side below its text. If a workbook cannot hold one of them, as with WebP, none is laid.
/// The importer then refuses the row, because its text names pictures that are not there.
fn lay_pictures(
    sheet: &mut Worksheet,
    (row, column): (u32, u16),
    cell: &Cell,
    (width, height_points): (u16, f64),
) -> Result<(), XlsxError> {
    // The writer reads a picture's size from its bytes, and may panic if they are cut short.
    let image = |file: &[u8]| catch_unwind(|| Image::new_from_buffer(file).ok()).ok()?;
    let images: Option<Vec<Image>> = cell.pictures.iter().map(|file| image(file)).collect();
    let room = (f64::from(width) * DIGIT_PIXELS / cell.pictures.len().max(1) as f64).max(1.0);
    let top = text_points(&cell.text(), width).min(height_points * PICTURE_TOP_MAX) * PIXELS_A_POINT;
    for (place, image) in (0_u32..).zip(images.unwrap_or_default()) {
        let size = (
            room.min(image.width()),
            (PICTURE_POINTS * PIXELS_A_POINT).min(image.height()),
        );
        let image = image
            .set_scale_to_size(size.0, size.1, true)
            .set_object_movement(ObjectMovement::MoveAndSizeWithCells);
        let left = 2.0 + f64::from(place) * room;
        sheet.insert_image_with_offset(row, column, &image, left as u32, top as u32)?;
    }
    Ok(())
}

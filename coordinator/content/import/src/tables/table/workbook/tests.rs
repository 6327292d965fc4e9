use qti::archive::ArchiveLimits;
use rust_xlsxwriter::{Format, FormatScript, FormatUnderline, Workbook};

use super::*;

fn table(workbook: &mut Workbook) -> Result<Table, ImportErrors> {
    let bytes = workbook.save_to_buffer().unwrap();
    let archive = Archive::open(&bytes, ArchiveLimits::default()).unwrap();
    read(archive, 100, &|row| row.cell(0) == "number")
}

#[test]
fn cells_are_what_was_typed_and_rows_know_their_number() {
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    for (row, column, text) in [(0, 0, "number"), (0, 2, " name "), (4, 2, "मीरा")] {
        sheet.write_string(row, column, text).unwrap();
    }
    sheet.write_number(4, 0, 27_001).unwrap();
    sheet.write_number(4, 1, 0.5).unwrap();
    let table = table(&mut workbook).unwrap();
    assert!(table.errors.is_empty());
    let lines: Vec<u64> = table.rows.iter().map(|row| row.line).collect();
    assert_eq!(lines, [1, 5]);
    assert_eq!(table.rows[0].cells, ["number", "", "name"]);
    assert_eq!(table.rows[1].cells, ["27001", "0.5", "मीरा"]);
}

#[test]
fn a_date_is_told_as_it_is_shown_and_refused_by_its_cell_where_that_depends_on_the_computer() {
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    sheet.write_string(0, 0, "roll").unwrap();
    let date = Format::new().set_num_format("yyyy-mm-dd");
    sheet.write_number_with_format(1, 26, 45_000, &date).unwrap();
    let own = Format::new().set_num_format_index(14);
    sheet.write_number_with_format(1, 27, 45_000, &own).unwrap();
    let table = table(&mut workbook).unwrap();
    assert_eq!(table.rows[1].cell(26), "2023-03-15");
    let mut errors = ImportErrors::default();
    assert!(!table.rows[1].check(&mut errors, |_| Some("slot")));
    table.place(&mut errors, |_| Some(27));
    let errors = errors.to_string();
    assert!(
        errors.contains("Sheet \"Sheet1\", AB2, column slot: is a date"),
        "{errors}"
    );
}

#[test]
fn a_number_is_told_with_its_format_and_alone() {
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    let format = |code| Format::new().set_num_format(code);
    sheet.write_string(0, 0, "number").unwrap();
    for (column, code) in [(0, "#,##0"), (1, "0.00"), (2, "0%"), (3, "000000000")] {
        sheet
            .write_number_with_format(1, column, 270_001, &format(code))
            .unwrap();
    }
    let table = table(&mut workbook).unwrap();
    let row = &table.rows[1];
    assert_eq!(row.cells, ["270,001", "270001.00", "27000100%", "000270001"]);
    let numbers: Vec<String> = (0..4).map(|place| row.number(place)).collect();
    assert_eq!(numbers, ["270001", "270001", "27000100%", "270001"]);
}

#[test]
fn a_constant_with_an_exponent_is_read_unless_the_cell_hides_digits() {
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    sheet.write_string(0, 0, "number").unwrap();
    let format = Format::new().set_num_format("0.00E+00");
    for (row, value) in [(1, 6.02e23), (2, 1.6e-19), (3, 6.022e23)] {
        sheet.write_number_with_format(row, 0, value, &format).unwrap();
    }
    let table = table(&mut workbook).unwrap();
    assert_eq!(
        [table.rows[1].cell(0), table.rows[2].cell(0)],
        ["6.02E+23", "1.60E-19"]
    );
    assert!(!table.rows[3].faults.is_empty());
}

#[test]
fn a_cell_in_the_far_corner_costs_nothing_and_is_refused() {
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    sheet.write_string(0, 0, "a").unwrap();
    sheet.write_string(1_048_575, 16_383, "far").unwrap();
    assert!(table(&mut workbook).is_err());
    assert!(table(&mut Workbook::new()).is_err());
}

#[test]
fn a_long_sheet_beside_the_table_is_nobodys_fault() {
    let mut workbook = Workbook::new();
    for (name, header, rows) in [("Notes", "note", 500), ("Table", "number", 90)] {
        let sheet = workbook.add_worksheet().set_name(name).unwrap();
        sheet.write_string(0, 0, header).unwrap();
        for row in 1..=rows {
            sheet.write_number(row, 0, row).unwrap();
        }
    }
    let table = table(&mut workbook).unwrap();
    assert_eq!((table.sheet.as_deref(), table.rows.len()), (Some("Table"), 91));
}

#[test]
fn formatting_within_a_cell_is_kept_and_that_of_a_whole_cell_is_not() {
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    let plain = Format::new();
    let above = Format::new().set_font_script(FormatScript::Superscript);
    let line = Format::new().set_underline(FormatUnderline::Single);
    sheet.write_string(0, 0, "number").unwrap();
    sheet
        .write_rich_string(1, 0, &[(&plain, "10"), (&above, "-3")])
        .unwrap();
    sheet
        .write_rich_string(1, 1, &[(&plain, "x"), (&above, "a")])
        .unwrap();
    sheet
        .write_rich_string(1, 2, &[(&plain, "a < "), (&line, "b\nc")])
        .unwrap();
    sheet.write_string_with_format(1, 3, "all", &line).unwrap();
    sheet.set_row_hidden(1).unwrap();
    let table = table(&mut workbook).unwrap();
    let row = &table.rows[1];
    assert_eq!(row.cells, ["10⁻³", "xa", "a < b\nc", "all"]);
    assert!(row.is_hidden);
    let formatted: Vec<&str> = row.formatted.values().map(String::as_str).collect();
    assert_eq!(formatted, ["x<sup>a</sup>", "a &lt; <u>b<br>c</u>"]);
}

#[test]
fn a_sign_that_the_font_symbol_shows_as_another_is_refused() {
    let mut workbook = Workbook::new();
    let symbol = Format::new().set_font_name("Symbol");
    let sheet = workbook.add_worksheet();
    sheet
        .write_row_with_format(0, 0, ["90°", "5 ³ 3"], &symbol)
        .unwrap();
    let row = &table(&mut workbook).unwrap().rows[0];
    assert_eq!(row.cells, ["90°"]);
    assert_eq!(
        row.faults,
        [(1, Problem::LegacyFont("the font Symbol".to_owned()))]
    );
}

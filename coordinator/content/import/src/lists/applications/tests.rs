use proptest::prelude::*;
use rust_xlsxwriter::{ExcelDateTime, Format, Workbook};

use super::*;

fn plainly(bytes: &[u8]) -> Applications {
    read(bytes, &ColumnMapping::default(), &ColumnMapping::default())
}

fn rows(list: &Applications) -> Vec<String> {
    list.rows
        .iter()
        .map(|row| row.cells().collect::<Vec<_>>().join("|"))
        .collect()
}

#[test]
fn an_application_sites_export_is_read_as_it_is() {
    for (file, first) in [
        ("portal.xlsx", "2511000001"),
        ("portal-letters.xlsx", "MHTET25000001"),
    ] {
        let Some(path) = fixtures::shared(&format!("cases/board/{file}")) else {
            return;
        };
        let list = plainly(&std::fs::read(path).unwrap());
        assert_eq!((list.rows.len(), &list.errors[..]), (300, &[][..]));
        assert_eq!(
            rows(&list)[0],
            format!("{first}|KALE GANESH SURESH|ASHA|1980-01-01|Female|OPEN||Mumbai|Paper I|Marathi|")
        );
        assert_eq!(list.passed_over, ["Mobile", "E-mail"]);
    }
}

#[test]
fn our_own_names_and_the_usual_ones_are_understood() {
    let usual = [
        ("Registration No.", "application"),
        ("Candidate No", "number"),
        ("Exam Centre Preference 2", "preference"),
        ("1st Choice", "preference"),
        ("District 3", "preference"),
        ("Exam City 1", "preference"),
        ("पिन कोड", "skip"),
        ("Applied For", "exam"),
        ("Paper II Subject", "electives"),
        ("D.O.B.", "date_of_birth"),
        ("जन्म दिनांक", "date_of_birth"),
        ("आईचे नाव", "mothers_name"),
        ("Caste Category", "category"),
        ("centre", "venue"),
        ("Home District", "skip"),
        ("Mother Tongue", "skip"),
        ("Type of Disability", "skip"),
        ("Father's Name", "skip"),
    ];
    let mapping = ColumnMapping::default();
    for (cell, name) in COLUMNS.map(|name| (name, name)).into_iter().chain(usual) {
        let row = crate::tables::table::Row {
            cells: vec![cell.to_owned()],
            ..Default::default()
        };
        assert_eq!(
            KIND.header(&row, &mapping).names[0].as_deref(),
            Some(name),
            "{cell}"
        );
    }
}

#[test]
fn dates_become_iso_and_faults_are_named_by_line() {
    let list = plainly(
        "application,name,dob,category\n001,A,31/01/1980,\nb2,B,1980-01-31 00:00:00,\n3,C,३१-Jan-1980,\n4,D,01/31/1980,\n5,E,1/2/80,\n\
         6,F,,=1+1\n2.5E+11,G,,\n,H,1/1/1990,ST\nTotal,8\n"
            .as_bytes(),
    );
    assert_eq!(
        rows(&list),
        ["001|A|1980-01-31|", "B2|B|1980-01-31|", "3|C|1980-01-31|"]
    );
    let places: Vec<_> = list
        .errors
        .iter()
        .map(|error| (error.line, error.column.as_str()))
        .collect();
    assert_eq!(
        places,
        [
            (5, "date_of_birth"),
            (6, "date_of_birth"),
            (7, "category"),
            (8, "application"),
            (9, "application"),
            (10, "")
        ]
    );
}

#[test]
fn every_sheet_with_the_columns_is_read_with_dates_in_any_format() {
    let mut workbook = Workbook::new();
    for (name, header) in [
        ("Pune", "Application No"),
        ("Counts", "District"),
        ("Nashik", "Application No"),
    ] {
        let sheet = workbook.add_worksheet().set_name(name).unwrap();
        sheet.write_row(0, 0, [header, "Name", "Date of Birth"]).unwrap();
        sheet
            .write(1, 0, 251_100_000_001_f64)
            .unwrap()
            .write(1, 1, name)
            .unwrap();
        let date = ExcelDateTime::from_ymd(1980, 2, 3).unwrap();
        sheet
            .write_datetime_with_format(1, 2, date, &Format::new().set_num_format_index(14))
            .unwrap();
    }
    let list = plainly(&workbook.save_to_buffer().unwrap());
    assert_eq!(list.errors, []);
    assert_eq!(
        rows(&list),
        ["251100000001|Pune|1980-02-03", "251100000001|Nashik|1980-02-03"]
    );
    assert_eq!(list.other_sheets, ["Counts"]);
}

#[test]
fn two_columns_of_one_meaning_must_be_for_different_exams() {
    let file = b"application,Medium Paper I,Medium Paper II\n1,mr,ur\n";
    assert!(plainly(file).errors[0].problem.contains("stands twice"));
    let only = "Medium Paper I=tet-1\nMedium Paper II=tet-2".parse().unwrap();
    assert_eq!(rows(&read(file, &ColumnMapping::default(), &only)), ["1|mr|ur"]);
}

#[test]
fn a_text_with_ditto_marks_and_repeated_headers_is_read_beyond_its_first_batch() {
    let header = "application,name,district\n";
    let lines: Vec<String> = (1..=Batches::ROWS * 2)
        .map(|number| format!("A{number},Asha,-do-\n"))
        .collect();
    let list = plainly(format!("{header}A0,Om,Pune\n{}{header}B1,Ila,तदेव\n", lines.concat()).as_bytes());
    assert_eq!((list.rows.len(), &list.errors[..]), (lines.len() + 2, &[][..]));
    assert!(rows(&list).iter().all(|row| row.ends_with("|Pune")));
}

fn findings(file: &str, mapping: &str) -> Applications {
    let list = read(
        file.as_bytes(),
        &mapping.parse().unwrap(),
        &ColumnMapping::default(),
    );
    assert_eq!(list.errors, []);
    list
}

#[test]
fn the_only_column_about_disability_is_not_skipped_silently() {
    let file = "application,name,Type of Disability\n1,Raj,Blind\n";
    assert!(findings(file, "").warnings[0].contains("\"Type of Disability=disability\""));
    assert!(findings(file, "Type of Disability=skip").warnings.is_empty());
    assert!(
        findings("application,PwD,Type of Disability\n1,yes,Blind\n", "")
            .warnings
            .is_empty()
    );
}

#[test]
fn only_good_or_common_statuses_are_proposed() {
    let file = "application,name,Status,Fee Paid,Married\n1,A,TXN_SUCCESS,Done,No\n2,B,Aborted,No,No\n3,C,Odd,Done,Yes\n";
    let all = findings(file, "*=skip").statuses;
    assert_eq!(all["Status"].proposed(), ["TXN_SUCCESS"]);
    assert_eq!(all["Fee Paid"].proposed(), ["Done"]);
    assert_eq!(all.len(), 2);
}

#[test]
fn a_placeholder_is_no_name() {
    let list = plainly(b"application,first_name,middle_name,last_name,mothers_name\n1,Om,NA,Kale,-\n2,Om,.,Rao,N/A\n3,Om,Nil,Sane,Uma\n");
    assert_eq!(rows(&list), ["1|Om Kale|", "2|Om Rao|", "3|Om Nil Sane|Uma"]);
}

#[test]
fn a_first_name_and_a_decimal_application_number_get_advice() {
    let file = "application,Name,Surname\n8001.0,Raj,Kale\n27.10,Om,More\n";
    assert!(
        plainly(file.as_bytes()).errors[0]
            .problem
            .contains("\"Name=first_name\"")
    );
    assert!(findings(file, "Name=first_name").warnings[0].contains("`.0` in line 2,"));
}

/// Asserts that the list has one error for each of `beginnings`, in that order.
fn assert_errors(list: &Applications, beginnings: &[&str]) {
    let said: Vec<String> = list.errors.iter().map(ToString::to_string).collect();
    let begins = |(error, beginning): (&String, &&str)| error.starts_with(beginning);
    assert!(
        said.len() == beginnings.len() && said.iter().zip(beginnings).all(begins),
        "{said:#?}"
    );
}

#[test]
fn cells_are_normalised_and_debug_shows_neither_names_nor_codes() {
    let file = "\u{feff}number,name,extra_minutes_per_hour,access_code\r\n\
        27001,  सुनीता   Patil ,20,abcd-efgh jkLM-npqr\r\n\r\n27002,A. Kale,,\r\n";
    let list = plainly(file.as_bytes());
    // 20 minutes an hour are a third, which is rounded up.
    assert_eq!(
        rows(&list),
        ["27001|सुनीता Patil|334|ABCDEFGHJKLMNPQR", "27002|A. Kale|0|"]
    );
    assert_eq!(list.rows[1].line, 4);
    let shown = format!("{list:?}");
    assert!(!shown.contains("ABCD") && !shown.contains("Patil"), "{shown}");
}

#[test]
fn each_fault_is_named_by_line_and_column_and_the_other_rows_are_read() {
    let long = "x".repeat(101);
    let file = format!(
        "number,name,roll,extra_minutes_per_hour,access_code\n1,Asha,-12,,\nx,Asha,R,,\n3,,,,\n4,{long},,,\n5,Asha,,61,\n\
         6,Asha,,,SHORT\n7,Asha,,,,surplus\n8,Asha,@SUM(A1),,\n9,\"  '=1+1\",,,\n10,Asha\n"
    );
    let list = plainly(file.as_bytes());
    assert_eq!(rows(&list), ["1|Asha|-12|0|", "10|Asha||0|"]);
    assert_errors(
        &list,
        &[
            "line 3, column number: `x` is not a candidate's number",
            "line 4, column name: is empty",
            "line 5, column name: is too long: 101 characters, at most 100",
            "line 6, column extra_minutes_per_hour: `61` is not a number of extra minutes",
            "line 7, column access_code: is not an access code",
            "line 8: the row has 6 columns, the first line names 5",
            "line 9, column roll: begins with `@`",
            "line 10, column name: begins with `=`",
        ],
    );
    assert!(
        !format!("{:?}", list.errors).contains("SHORT"),
        "an access code is a secret"
    );
}

#[test]
fn a_header_that_cannot_be_used_is_told_why() {
    for (file, expected) in [
        (
            "name,district\nAsha,Pune\n",
            "column application: the column is missing",
        ),
        (
            "number,name,district,height\n",
            "`height` is not a column of this file",
        ),
        ("1,Asha,Mumbai\n", "the first line must name the columns"),
        ("number;name;district\n", "the file is empty"),
    ] {
        let errors = plainly(file.as_bytes()).errors;
        assert!(
            errors[0].to_string().contains(expected),
            "{file}\n  gave {errors:?}"
        );
    }
}

#[test]
fn a_flood_of_faults_is_listed_up_to_its_bound() {
    let file = format!("number,name,district\n{}", "x,Asha,Mumbai\n".repeat(10_800));
    let errors = plainly(file.as_bytes()).errors;
    assert_eq!(errors.len(), crate::ERRORS_MAX + 1);
    assert!(errors.last().unwrap().problem.contains("800 more"));
}

#[test]
fn a_disability_gives_at_least_twenty_minutes_an_hour() {
    let list = plainly(
        b"number,disability,extra_minutes_per_hour\n1,yes,\n2,Yes,30\n3,yes,10\n4,no,10\n5,perhaps,\n",
    );
    assert_eq!(rows(&list), ["1|yes|334", "2|yes|500", "4||167"]);
    assert_errors(
        &list,
        &[
            "line 4, column extra_minutes_per_hour: is less than the 20 minutes",
            "line 6, column disability: `perhaps` is not yes or no",
        ],
    );
}

#[test]
fn mediums_are_read_by_name_or_code() {
    let read = ["उर्दू", "Marathi Medium", "ks", "NA", "Semi-English"].map(medium);
    assert_eq!(
        read.each_ref().map(Option::as_deref),
        [Some("ur"), Some("mr"), Some("ks"), Some(""), None]
    );
}

#[test]
fn of_forty_thousand_rows_in_a_workbook_exactly_the_bad_ones_are_listed() {
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    sheet
        .write_row(0, 0, ["number", "name", "extra_minutes_per_hour"])
        .unwrap();
    for row in 1..=40_000_u32 {
        let fault = (row % 100 == 0).then_some(row / 100 % 3);
        let name = if fault == Some(1) {
            String::new()
        } else {
            format!("मीरा {row}")
        };
        sheet
            .write(row, 0, if fault == Some(0) { 0 } else { 270_000 + row })
            .unwrap();
        sheet.write(row, 1, name).unwrap();
        sheet
            .write(row, 2, if fault == Some(2) { 61 } else { 20 })
            .unwrap();
    }
    let list = plainly(&workbook.save_to_buffer().unwrap());
    assert!(
        list.errors
            .iter()
            .map(|error| error.line)
            .eq((101..=40_001).step_by(100))
    );
    assert_eq!(
        (list.rows.len(), &*list.errors[0].place),
        (39_600, "Sheet \"Sheet1\", B101")
    );
}

proptest! {
    #[test]
    fn no_bytes_make_the_reader_panic(bytes in proptest::collection::vec(any::<u8>(), 0..400)) {
        plainly(&bytes);
        plainly(&[b"number,name,district,extra_minutes_per_hour\n", &bytes[..]].concat());
    }
}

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
fn a_text_is_read_beyond_its_first_batch() {
    let lines: Vec<String> = (0..=Batches::ROWS * 2)
        .map(|number| format!("A{number},Asha\n"))
        .collect();
    assert_eq!(
        plainly(format!("application,name\n{}", lines.concat()).as_bytes())
            .rows
            .len(),
        lines.len()
    );
}

fn findings(file: &str, mapping: &str) -> Findings {
    let (mapping, only) = (mapping.parse().unwrap(), ColumnMapping::default());
    let (list, findings) = read_with(file.as_bytes(), &mapping, &only, &[], &mut |_, _, _| None);
    assert_eq!(list.errors, []);
    findings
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

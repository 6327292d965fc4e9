//! Both files of a small exam whose texts try to be formulas and markup.

use exams::Stage;
use ops_api::publish::{
    publications::PublicationRow,
    results::{Counts, FIRST_COLUMNS, LAST_COLUMNS, Status, Summary},
};
use qti::archive::{Archive, ArchiveLimits};

use super::*;
use crate::Error;

const ROWS: &str = "7,<b>Asha</b>,SC,82.5,150,82,qualified,1,30,007,Pune,mr,yes,1v1,82.5,150,100.0000000,\n\
                    8,'=1+1,,,,,withheld,,,008,Akola,ur,,,,,,Documents missing\n";

/// Its section has the name of a fixed column.
fn csv() -> Vec<u8> {
    format!(
        "{},district,{}\n{ROWS}",
        FIRST_COLUMNS.join(","),
        LAST_COLUMNS.join(",")
    )
    .into_bytes()
}

fn summary() -> Summary {
    let one = |name: &str, status| (name.to_owned(), Counts::from([(status, 1)]));
    Summary {
        counts: [(Status::Qualified, 1), (Status::Withheld, 1)].into(),
        districts: [one("Pune", Status::Qualified), one("Akola", Status::Withheld)].into(),
        categories: [one("SC", Status::Qualified), one("", Status::Withheld)].into(),
        mediums: [one("mr", Status::Qualified), one("ur", Status::Withheld)].into(),
        ..Summary::default()
    }
}

fn published() -> Heading {
    Heading {
        zone: protocol::zone::Zone::INDIA,
        board: "Board & Council".into(),
        title: "TET </title>".into(),
        exam: "tet-1".into(),
        publication: Some(PublicationRow {
            number: 3,
            stage: Stage::Final,
            note: "<script>".into(),
            by: "meera and ravi".into(),
            at: 1_800_000_000_000,
            root: "ab12".into(),
            editions: 1,
            candidates: 2,
            counts: summary().counts,
        }),
    }
}

fn html(heading: &Heading, district: Option<&str>) -> String {
    String::from_utf8(
        page(
            heading,
            &summary(),
            &csv(),
            PageOptions {
                district,
                without_names: false,
            },
        )
        .unwrap(),
    )
    .unwrap()
}

#[test]
fn a_workbook_has_numbers_as_numbers_and_names_as_text() {
    let bytes = workbook(&published(), &summary(), &csv()).unwrap();
    let archive = Archive::open(&bytes, ArchiveLimits::default()).unwrap();
    let part = |name| String::from_utf8_lossy(archive.get(name).unwrap()).into_owned();
    let list = part("xl/worksheets/sheet1.xml");
    for wanted in [
        "<v>82.5</v>",
        "<v>30</v>",
        ">007</t>",
        ">=1+1</t>",
        "Publication 3: final result",
    ] {
        assert!(list.contains(wanted), "{wanted} in {list}");
    }
    assert!(!list.contains("<f>"));
    assert!(part("xl/worksheets/sheet2.xml").contains("<v>2</v>"));
    assert_eq!(lists::numbers_file::read(&bytes).unwrap().candidates.len(), 2);
}

#[test]
fn a_page_names_its_publication_and_escapes_every_text() {
    let html = html(&published(), None);
    assert!(html.starts_with(BEGINNING));
    for wanted in [
        "Publication 3: final result",
        "ab12",
        "2027",
        "&lt;b&gt;Asha",
        "<td>=1+1</td>",
        "<td>Marathi</td>",
    ] {
        assert!(html.contains(wanted), "{wanted}");
    }
    for unwanted in [
        "<b>",
        "<script>",
        "TET </title>",
        "NOT PUBLISHED",
        "Documents missing",
    ] {
        assert!(!html.contains(unwanted), "{unwanted}");
    }
    assert!(html.find("Akola · ").unwrap() < html.find("Pune · ").unwrap());
}

#[test]
fn a_page_shows_nobodys_category_and_can_leave_the_names_out() {
    for (without_names, start) in [
        (
            false,
            "<td>7</td><td>007</td><td>&lt;b&gt;Asha&lt;/b&gt;</td><td>mr</td>",
        ),
        (true, "<td>7</td><td>mr</td>"),
    ] {
        let options = PageOptions {
            district: None,
            without_names,
        };
        let html = String::from_utf8(page(&published(), &summary(), &csv(), options).unwrap()).unwrap();
        assert!(
            html.contains(start) && !html.contains("SC") && !html.contains("Category"),
            "{html}"
        );
        assert_eq!(
            [html.contains("Asha"), html.contains("<th>Name")],
            [!without_names; 2]
        );
    }
}

#[test]
fn a_draft_says_so_above_each_district() {
    let draft = Heading {
        publication: None,
        ..published()
    };
    assert_eq!(html(&draft, None).matches("NOT PUBLISHED").count(), 3);
}

#[test]
fn a_districts_page_has_only_its_candidates() {
    let html = html(&published(), Some("pune"));
    assert!(html.contains("Asha") && !html.contains("=1+1"));
    let refused = page(
        &published(),
        &summary(),
        &csv(),
        PageOptions {
            district: Some("Poona"),
            without_names: false,
        },
    )
    .unwrap_err();
    assert!(refused.to_string().contains("Akola, Pune"), "{refused}");
}

#[test]
fn a_list_that_broke_off_or_has_other_columns_is_refused() {
    let (csv, made) = (csv(), |csv: &[u8]| workbook(&published(), &summary(), csv));
    assert!(matches!(made(&csv[..csv.len() - 3]), Err(Error::Truncated)));
    assert!(matches!(made(b"number,name\n"), Err(Error::UnknownColumns(_))));
    assert!(matches!(
        made(&[&csv[..], b"9,short\n"].concat()),
        Err(Error::Csv(_))
    ));
}

#[test]
fn a_column_that_a_newer_main_server_adds_changes_no_page_and_is_text_in_a_workbook() {
    let old = String::from_utf8(csv()).unwrap();
    let lines = old.lines().zip([",venue,awarded,school\n", ",,,0042\n", ",,,\n"]);
    let newer: String = lines.flat_map(|(line, more)| [line, more]).collect();
    let printed = page(&published(), &summary(), newer.as_bytes(), PageOptions::default()).unwrap();
    assert_eq!(String::from_utf8(printed).unwrap(), html(&published(), None));

    let bytes = workbook(&published(), &summary(), newer.as_bytes()).unwrap();
    let archive = Archive::open(&bytes, ArchiveLimits::default()).unwrap();
    let list = String::from_utf8_lossy(archive.get("xl/worksheets/sheet1.xml").unwrap()).into_owned();
    assert!(list.contains(">0042</t>") && list.contains("<v>30</v>"), "{list}");
}

#[test]
fn a_page_tells_a_missed_minimum_but_not_the_marks_that_somebody_needs() {
    let row =
        b"9,Bala,,91,150,83,not-qualified,2,3,009,Pune,mr,yes,1v1,91,150,50,below the minimum in Maths\n";
    let html = page(
        &published(),
        &summary(),
        &[&csv()[..], row].concat(),
        PageOptions::default(),
    )
    .unwrap();
    let html = String::from_utf8(html).unwrap();
    assert!(html.contains("<td>below the minimum in Maths</td>"));
    assert!(!html.contains("<td>83</td>"));
}

#[test]
fn an_order_is_refused_if_a_sheet_of_its_workbook_cannot_be_read() {
    let mut book = rust_xlsxwriter::Workbook::new();
    for header in ["number", "Whom"] {
        book.add_worksheet()
            .write_column(0, 0, [header, "100001"])
            .unwrap();
    }
    let errors = lists::numbers_file::read(&book.save_to_buffer().unwrap()).unwrap_err();
    assert!(errors[0].problem.contains("\"Sheet2\" has no known column"));
}

#[test]
fn exam_centres_and_awards_have_columns_of_their_own() {
    use ops_api::publish::results::VenueCounts;
    let old = String::from_utf8(csv()).unwrap();
    let lines = old.lines().zip([",venue,awarded\n", ",<i>Modern,1.5\n", ",,\n"]);
    let csv: String = lines.flat_map(|(line, more)| [line, more]).collect();
    let venue = VenueCounts {
        district: "Pune".into(),
        venue: "<i>Modern".into(),
        counts: [(Status::Qualified, 1)].into(),
    };
    let summary = Summary {
        venues: vec![venue],
        awarded: 1,
        qualified_by_award: 1,
        ..summary()
    };
    let html =
        String::from_utf8(page(&published(), &summary, csv.as_bytes(), PageOptions::default()).unwrap())
            .unwrap();
    for wanted in [
        "<td>&lt;i&gt;Modern</td>",
        "<td>82.5</td><td>1.5</td><td>150</td>",
        "1 qualifies only by them",
    ] {
        assert!(html.contains(wanted), "{wanted} in {html}");
    }
    let bytes = workbook(&published(), &summary, csv.as_bytes()).unwrap();
    assert_eq!(lists::numbers_file::read(&bytes).unwrap().candidates.len(), 2);

    let table = String::from_utf8(by_venue::csv(&summary).unwrap()).unwrap();
    assert_eq!(
        table.lines().collect::<Vec<_>>(),
        [
            "district,venue,registered,qualified,withheld",
            "Pune,<i>Modern,1,1,0"
        ]
    );
    let html = String::from_utf8(by_venue::page(&published(), &summary)).unwrap();
    assert!(
        html.contains("<td>Pune: &lt;i&gt;Modern</td><td>1</td><td>1</td><td>0</td>"),
        "{html}"
    );
}

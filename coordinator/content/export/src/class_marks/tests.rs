//! Both workbooks, read back from their XML.

use std::collections::BTreeMap;

use ops_api::publish::class_marks::MarkList;
use qti::archive::{Archive, ArchiveLimits};
use results::report::Matching;
use serde_json::{Value, json};

use super::{term, workbook};

/// A worksheet's values by their addresses, such as `B2`. A formula gives its stored result.
struct Cells(BTreeMap<String, String>);

impl Cells {
    fn read(bytes: &[u8], sheet: u8) -> Self {
        let (xml, shared) = (
            part(bytes, &format!("worksheets/sheet{sheet}")),
            part(bytes, "sharedStrings"),
        );
        let texts: Vec<_> = shared
            .split("<si>")
            .skip(1)
            .map(|one| between(one, ">", "</t>"))
            .collect();
        let cell = |xml: &str| {
            let value = between(xml, "<v>", "</v>");
            let is_shared = xml.split('>').next().unwrap().contains(r#"t="s""#);
            let value = if is_shared {
                texts[value.parse::<usize>().unwrap()]
            } else {
                value
            };
            (between(xml, "\"", "\"").to_owned(), value.to_owned())
        };
        Self(xml.split("<c r=").skip(1).map(cell).collect())
    }

    /// Returns the cells of a row from column A to `last`, with a bar between them.
    fn row(&self, row: u32, last: char) -> String {
        let each =
            ('A'..=last).map(|column| self.0.get(&format!("{column}{row}")).map_or("", String::as_str));
        each.collect::<Vec<_>>().join("|")
    }
}

fn part(bytes: &[u8], name: &str) -> String {
    let archive = Archive::open(bytes, ArchiveLimits::default()).unwrap();
    String::from_utf8_lossy(archive.get(&format!("xl/{name}.xml")).unwrap()).into_owned()
}

fn between<'a>(text: &'a str, before: &str, after: &str) -> &'a str {
    let rest = text.split_once(before).map_or("", |(_, rest)| rest);
    rest.split_once(after).map_or("", |(inner, _)| inner)
}

/// Returns a row as the API sends it, with a field that this version does not know. `marks` is the total and maximum.
fn person(number: u32, roll: &str, name: &str, marks: Option<[&str; 2]>) -> Value {
    let status = if marks.is_some() { "scored" } else { "absent" };
    json!({ "added_later": 1, "result": {
        "candidate": number, "name": name, "roll": roll, "category": "", "disability": false, "district": "Pune",
        "medium": "en", "status": status, "sections": [], "remark": "", "paper": marks.map(|_| "1v1"),
        "marks": marks.map(|[total, max]| json!({ "total": total, "max": max })),
    }})
}

fn list(title: &str, opens: i64, people: &[Value]) -> MarkList {
    serde_json::from_value(json!({ "title": title, "opens": opens, "people": people, "added_later": 1 }))
        .unwrap()
}

fn class() -> MarkList {
    let mut people = [
        person(7, "007", "=1+1", Some(["3", "4"])),
        person(8, "8", "Bala", Some(["-0.5", "4"])),
        person(9, "9", "Chetan", None),
    ];
    let topic = |name: &str, total: &str, max: &str| json!({ "name": name, "marks": { "total": total, "max": max }, "questions": 1 });
    people[0]["id"] = json!("P-1");
    people[0]["batch"] = json!("Morning");
    people[0]["columns"] = json!([["School", "Modern"]]);
    people[0]["questions"] = json!({ "1": "2", "2": "1" });
    people[0]["topics"] = json!([topic("Fractions", "2", "2"), topic("Angles", "1", "2")]);
    people[1]["topics"] = json!([topic("Fractions", "0", "2"), topic("Angles", "0", "1")]);
    list("Unit 1", 0, &people)
}

#[test]
fn a_tests_workbook_has_the_lists_columns_and_a_mean_without_the_absent() {
    let bytes = workbook(&class()).unwrap();
    let marks = Cells::read(&bytes, 1);
    assert_eq!(
        marks.row(1, 'I'),
        "ID|Roll number|Name|Batch|School|Marks|Out of|Remark|Candidate number"
    );
    assert_eq!(marks.row(2, 'I'), "P-1|007|=1+1|Morning|Modern|3|4||7");
    assert_eq!(marks.row(4, 'G'), "|9|Chetan|||absent|");
    assert_eq!(marks.row(6, 'G'), "||Mean|||1.25|4");
    assert!(part(&bytes, "worksheets/sheet1").contains("<f>AVERAGE(F2:F4)</f>"));
    assert_eq!(Cells::read(&bytes, 2).row(2, 'F'), "P-1|007|=1+1|3|2|1");

    let topics = Cells::read(&bytes, 3);
    assert_eq!(
        topics.row(1, 'F'),
        "ID|Roll number|Name|Fractions (of 2)|Angles|Angles: out of"
    );
    assert_eq!(topics.row(5, 'F'), "||Mean|1|0.5|1.5");
}

#[test]
fn a_tests_workbook_says_whether_its_marks_are_shown_and_complete() {
    let words = |test: &MarkList| part(&workbook(test).unwrap(), "sharedStrings");
    let mut test = class();
    assert!(words(&test).contains("cannot see these marks yet"));
    test.shown_at = Some(1);
    assert!(words(&test).contains("still see earlier marks"));
    test.is_current = true;
    assert!(words(&test).contains("can see these marks") && !words(&test).contains("incomplete"));
    test.people[1].result.status = results::Status::Pending;
    assert!(words(&test).contains("The marks of 1 person are still incomplete"));
    let bytes = term(&[test], Matching::ByNumberOrId).unwrap();
    assert!(part(&bytes, "sharedStrings").contains("Unit 1, not fully marked (of 4)"));
}

#[test]
fn namesakes_are_joined_only_on_request_and_their_row_is_marked() {
    let tests = [
        list("South", 2, &[person(2, "1", "Sunita Patil", Some(["1", "2"]))]),
        list("North", 1, &[person(1, "1", "Sunita Patil", Some(["2", "2"]))]),
    ];
    let apart = Cells::read(&term(&tests, Matching::ByNumberOrId).unwrap(), 1);
    assert_eq!(
        apart.row(1, 'F'),
        "Roll number|Name|North (of 2)|South (of 2)|Total|Remark"
    );
    assert_eq!(apart.row(2, 'F'), "1|Sunita Patil|2||100|listed in 1 of 2 tests");
    assert_eq!(apart.row(3, 'F'), "1|Sunita Patil||1|50|listed in 1 of 2 tests");
    let joined = Cells::read(&term(&tests, Matching::AlsoByName).unwrap(), 1);
    assert_eq!(
        joined.row(2, 'F'),
        "1|Sunita Patil|2|1|75|joined by name and roll number"
    );
    assert_eq!(joined.row(3, 'B'), "|");
}

#[test]
fn a_total_counts_an_absence_as_nothing_and_scales_another_papers_marks() {
    let people =
        |marks: [Option<[&str; 2]>; 2]| [person(1, "1", "Asha", marks[0]), person(2, "2", "Bala", marks[1])];
    let tests = [
        list("Quiz", 1, &people([Some(["10", "10"]), Some(["2", "8"])])),
        list("Final", 2, &people([None, Some(["30", "40"])])),
        list("Empty", 3, &people([None, None])),
    ];
    let bytes = term(&tests, Matching::ByNumberOrId).unwrap();
    let marks = Cells::read(&bytes, 1);
    assert_eq!(marks.row(2, 'G'), "1|Asha|10|absent|absent|50|");
    assert_eq!(
        marks.row(3, 'G'),
        "2|Bala|2.5|30|absent|50|Quiz is scaled from 2 of 8"
    );
    assert!(
        part(&bytes, "worksheets/sheet1").contains("SUMPRODUCT($H2:$J2,$K2:$M2)/SUM($K2:$M2)*Weights!$B$7")
    );
    let weights = Cells::read(&bytes, 2);
    assert_eq!(weights.row(2, 'D'), "Out of|10|40|");
    assert_eq!(weights.row(3, 'D'), "Weight|1|1|1");
    assert_eq!(weights.row(7, 'B'), "The total is out of|100");
}

#[test]
fn marks_that_are_not_known_leave_the_total_empty() {
    let with = |status: &str| {
        let mut one = person(1, "1", "Asha", None);
        one["result"]["status"] = status.into();
        [one, person(2, "2", "Bala", Some(["5", "10"]))]
    };
    let both = [
        person(1, "1", "Asha", Some(["10", "10"])),
        person(2, "2", "Bala", None),
    ];
    for status in ["not-received", "withheld"] {
        let tests = [list("Quiz", 1, &both), list("Final", 2, &with(status))];
        let bytes = term(&tests, Matching::ByNumberOrId).unwrap();
        let marks = Cells::read(&bytes, 1);
        let remark = "no total, because the marks of Final are not known";
        assert_eq!(marks.row(2, 'F'), format!("1|Asha|10|{status}||{remark}"));
        assert_eq!(marks.row(3, 'F'), "2|Bala|absent|5|25|");
        assert!(part(&bytes, "worksheets/sheet1").contains(&format!(r#"($C2:$D2="{status}")"#)));
    }
}

#[test]
fn a_term_of_too_many_people_and_tests_is_refused() {
    let test = |index: u32| {
        let people: Vec<_> = (0..51)
            .map(|one| person(1 + index * 51 + one, "1", "Asha", None))
            .collect();
        list("Quiz", index.into(), &people)
    };
    let tests: Vec<_> = (0..200).map(test).collect();
    let why = term(&tests, Matching::ByNumberOrId).unwrap_err().to_string();
    assert!(why.starts_with("10200 people in 200 tests are too many"), "{why}");
}

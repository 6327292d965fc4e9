//! Tests of question banks as lecturers keep them, including the files in `shared/data/bank-files`.

use papers::answer_key::Key;
use serde_json::{Value, json};

use super::message;
use crate::{
    Options,
    bank::{self, Bank},
    csv::Imported,
    decisions::Decisions,
    paper::{self, Source},
    tagged,
};

fn source<'a>(name: &'a str, bytes: &'a [u8]) -> Source<'a> {
    Source {
        name,
        bytes,
        format: None,
        language: "en",
        title: "T",
    }
}

fn bank(name: &str, bytes: &[u8]) -> Bank {
    let bank = bank::read(source(name, bytes), &Options::default(), &Decisions::default()).unwrap();
    assert_eq!(bank.errors.errors, []);
    bank
}

fn last_tags(bank: &Bank) -> String {
    let tags = bank.parts.last().unwrap().tags.values().next_back().unwrap();
    tags.iter()
        .map(|(kind, value)| format!("{kind}={value}"))
        .collect::<Vec<_>>()
        .join(", ")
}

fn collected(name: &str, bytes: &[u8], tag: &str) -> Imported {
    let folder = crate::folder::packed(&[(name.to_owned(), bytes.to_vec())].into()).unwrap();
    tagged::paper(
        &folder,
        &tagged::TagOptions {
            tags: &[tag.to_owned()],
            language: "en",
            title: "T",
        },
    )
    .unwrap()
    .whole()
    .unwrap()
}

fn workbook(sheets: &[&str]) -> Vec<u8> {
    let mut book = rust_xlsxwriter::Workbook::new();
    for name in sheets {
        let rows = [
            [
                "Sr. No",
                "Unit No.",
                "Question",
                "a",
                "b",
                "Answer",
                "CO",
                "Bloom's Level",
                "Difficulty level",
            ],
            ["1", "2", name, "x", "y", "Ans (b)", "3", "Apply", "Easy"],
        ];
        book.add_worksheet()
            .set_name(*name)
            .unwrap()
            .write_row_matrix(0, 0, rows)
            .unwrap();
    }
    book.save_to_buffer().unwrap()
}

#[test]
fn sheets_named_for_marks_need_no_flag_and_columns_become_tags() {
    let bytes = workbook(&["1 mark", "Unit 2 (0.5M)", "Three marks", "2 marks"]);
    let read = bank("a.xlsx", &bytes);
    let marks: Vec<&str> = read.parts[0]
        .imported
        .paper
        .items
        .iter()
        .map(|item| item.marks.as_str())
        .collect();
    assert_eq!(marks, ["1", "0.5", "3", "2"]);
    assert_eq!(
        last_tags(&read),
        "bloom=Apply, difficulty=Easy, level=Apply, level=CO 3, outcome=CO 3, section=2 marks, sheet=2 marks, unit=Unit 2"
    );
    let columns =
        crate::survey::paper(crate::format::Format::Xlsx, &bytes, &Options::default().columns).unwrap();
    assert!(columns.iter().all(|column| column.name.is_some()));
}

#[test]
fn a_total_in_a_sheets_name_is_named_and_not_applied() {
    for name in [
        "20 marks",
        "Total 5 marks",
        "5 questions, 5 marks",
        "Unit 2 marks",
    ] {
        assert!(
            message(&bank("a.xlsx", &workbook(&[name])).parts[0].imported).contains("so each brings 1"),
            "{name}"
        );
    }
}

#[test]
fn categories_and_headings_are_tags() {
    let gift = b"$CATEGORY: $cat1$/top/Maps/Unit 3\n\n// [tag:old]\nIs it? {T}";
    assert_eq!(
        last_tags(&bank("a.gift", gift)),
        "section=Maps, section=Maps/Unit 3, section=Unit 3, tag=old"
    );
    let text = b"# Unit 3\n## Maps\n1. Which?\n(a) x\n(b) y\nAns: b";
    assert_eq!(last_tags(&bank("a.txt", text)), "section=Maps, section=Unit 3");
    assert_eq!(collected("a.txt", text, "unit 3").paper.items.len(), 1);
}

#[test]
fn a_long_file_is_split_between_passages() {
    let many = |one: fn(usize) -> String| (1..=1002).map(one).collect::<String>();
    let rows = many(|no| format!("Add {no}.,number,1,{}\n", if no > 998 { "A tale" } else { "" }));
    for (name, text, expected) in [
        ("a.csv", format!("stem,kind,key,passage\n{rows}"), [998, 4]),
        ("a.gift", many(|no| format!("Is {no} odd? {{T}}\n\n")), [1000, 2]),
        (
            "a.txt",
            many(|no| format!("{no}. Is {no} odd?\n(a) yes\n(b) no\nAns: a\n")),
            [1000, 2],
        ),
    ] {
        assert!(paper::read(source(name, text.as_bytes())).is_err());
        let parts = bank(name, text.as_bytes()).parts;
        assert_eq!(
            parts.iter().map(|part| part.tags.len()).collect::<Vec<_>>(),
            expected
        );
        for part in parts {
            assert_eq!(part.imported.key.check(&part.imported.paper.outline()), Ok(()));
        }
    }
}

#[test]
fn typed_papers_are_read_as_they_are_meant() {
    let three = |end: &str| {
        (1..=3)
            .map(|no| format!("{no}. Which {no}?\n(a) x\n(b) y{no}{end}\nAns: a"))
            .collect::<Vec<_>>()
            .join("\n")
    };
    let cases = [
        (
            "1. Which?\n(a) x\n(b) y\n(c) z\nAns: a\tc",
            "is not one of its options",
        ),
        (
            "1-Which one?\n(a) x\n(b) y\nAns;b\n2 . And now?\n(a) x\n(b) y\nAns: a Explanation: so.",
            "Which one? [x / y] = y\nAnd now? [x / y] = x",
        ),
        (
            "1. Which?\n1-It is red\n2-It is wet\n(a) x\n(b) y\nAns: b",
            "2-It is wet [x / y] = y",
        ),
        ("1. It is (A) x (B) y (C) z\nAns: C", "It is [x / y / z] = z"),
        (
            "1. Which?\n(a) x\n(b) y\n(c) z\nAns: a, c",
            "must choose all of option A, option C",
        ),
        (
            "1. Which?\n(a) x\n(b) y\n(c) z\nAns: a or c",
            "is not one of its options",
        ),
        (
            "1. Which?\n(a) x\n(b) y\n(c) Both a and b\nAns: a, b",
            "is not one of its options",
        ),
        (
            "1. Pune is on the ____.\nAns: Mutha",
            "Pune is on the ____. [] = Mutha",
        ),
        ("1. Pune is on the ____.\nAns: b", "it has no options"),
        (
            "1. Which?\n(a) x\n(b) y\n(c) Both (a) and (b)\nAns: c",
            "[(a) x / (b) y / (c) Both (a) and (b)] in this order",
        ),
        (
            "1. Which?\nA. Red\nB. Wet\n(1) x\n(2) y\n(3) Both A and B\nAns: 3",
            "[x / y / Both A and B]",
        ),
        (
            &three(" Discuss in Forum"),
            "[x / y3] = x\na.txt: `Discuss in Forum` follows the options of 3 questions",
        ),
        (&three("\nWorkspace"), "[x / y3] = x"),
        (&three("\nNone of these"), "may be the rest of the last option"),
    ];
    let wrong: Vec<_> = cases
        .iter()
        .filter_map(|(text, expected)| {
            let read = paper::read(Source {
                format: Some(crate::format::Format::Text),
                ..source("a.txt", text.as_bytes())
            });
            Some(read.map_or_else(|errors| errors.to_string(), |read| message(&read)))
                .filter(|said| !said.contains(expected))
        })
        .collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// Converts a paper to the JSON format of `expected.json`.
fn values(Imported { paper, key, .. }: &Imported) -> Value {
    let each =
        |value: &dyn Fn(&protocol::paper::Item) -> Value| paper.items.iter().map(value).collect::<Value>();
    let keys = each(&|item| match key.items[&item.no].key {
        Key::Choice(id) => json!(char::from(b'@' + id.0)),
        _ => Value::Null,
    });
    let options = each(&|item| {
        item.kind
            .options()
            .iter()
            .map(|one| one.text["en"].clone())
            .collect()
    });
    json!({
        "questions": paper.items.len(), "keys": keys, "options": options,
        "stems": each(&|item| json!(item.stem["en"])),
        "marks": each(&|item| item.marks.parse().unwrap()),
        "sections": each(&|item| json!(item.section)),
    })
}

#[test]
fn the_shared_banks_have_their_expected_values() {
    let Some(folder) = fixtures::shared("data/bank-files") else {
        return;
    };
    let bytes = |name: &str| std::fs::read(folder.join(name));
    let expected: Value = serde_json::from_slice(&bytes("expected.json").unwrap()).unwrap();
    let mut wrong = Vec::new();
    for (name, wanted) in expected
        .as_object()
        .unwrap()
        .iter()
        .filter(|(_, wanted)| wanted.get("questions").is_some())
    {
        let read = match wanted["collect"].as_str() {
            Some(tag) => Ok(["bank.csv", "bank.xml"]
                .iter()
                .find_map(|file| Some(collected(file, &bytes(&format!("{name}/{file}")).ok()?, tag)))
                .unwrap()),
            None => paper::read(source(name, &bytes(name).unwrap())),
        };
        match read.as_ref().map(values) {
            Ok(found)
                if found
                    .as_object()
                    .unwrap()
                    .iter()
                    .all(|(field, own)| wanted.get(field).is_none_or(|value| value == own)) => {}
            Err(errors) if name == "17-backup.mbz" && errors.to_string().contains("Moodle XML") => {}
            other => wrong.push(format!("{name}: {other:?}")),
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_second_key_with_its_text_is_not_dropped() {
    for key in ["b) blue, c) green", "(b) blue and (c) green"] {
        let text = format!(
            "Section A\n1. Sky?\na) red\nb) blue\nAns: b\n\n2. Sea?\na) red\nb) blue\nc) green\nAns: {key}\n"
        );
        let typed = Source {
            format: Some(crate::format::Format::Text),
            ..source("a.txt", text.as_bytes())
        };
        let read = bank::read(typed, &Options::default(), &Decisions::default()).unwrap();
        assert_eq!(read.errors.errors.len(), 1, "{key}");
    }
}

#[test]
fn marks_in_a_stem_and_a_unit_that_is_written_once_are_named() {
    let read = bank(
        "a.csv",
        b"unit,stem,a,b,key\n1,Sky? [2 marks],red,blue,B\n,Grass?,red,green,B\n",
    );
    let warnings = format!("{:?}", read.parts[0].imported.warnings);
    assert!(
        warnings.contains("are not applied") && warnings.contains("without a unit"),
        "{warnings}"
    );
}

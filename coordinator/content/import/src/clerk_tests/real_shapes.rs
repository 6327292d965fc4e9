//! Tests of options, formulas and columns in the shapes that real files had (`shared/data/real-file-shapes`).

use super::message;
use crate::{
    csv,
    lists::applications::{self, Field},
    mapping::ColumnMapping,
    paper::{Source, read},
    text::order::may_refer_to_others,
};

fn bytes(name: &str) -> Option<Vec<u8>> {
    fixtures::shared(&format!("data/real-file-shapes/{name}")).map(|path| std::fs::read(path).unwrap())
}

fn imported(name: &str) -> Option<csv::Imported> {
    let source = Source {
        name,
        bytes: &bytes(name)?,
        format: None,
        language: "en",
        title: "T",
    };
    Some(read(source).unwrap())
}

#[test]
fn options_that_refer_to_others_keep_their_order() {
    let Some(read) = imported("s1-all-of-above.docx") else {
        return;
    };
    let fixed: Vec<bool> = read.paper.items.iter().map(|item| item.is_fixed).collect();
    assert_eq!(fixed, [true; 4]);
}

#[test]
fn seven_of_eight_ordinary_questions_are_shuffled() {
    let Some(folder) = fixtures::shared("data/mcq-mmlu") else {
        return;
    };
    let (mut all, mut kept) = (0, 0);
    for path in std::fs::read_dir(folder)
        .unwrap()
        .map(|entry| entry.unwrap().path())
    {
        if path.extension().is_some_and(|extension| extension == "csv") {
            let mut rows = ::csv::ReaderBuilder::new()
                .has_headers(false)
                .from_path(path)
                .unwrap();
            for row in rows.records() {
                all += 1;
                kept += usize::from(row.unwrap().iter().skip(1).take(4).any(may_refer_to_others));
            }
        }
    }
    assert!(all > 300 && kept * 8 <= all, "{kept} of {all}");
}

#[test]
fn sentences_to_be_put_in_order_are_shuffled_whatever_they_say() {
    let table =
        "kind,key,stem,a,b,c\norder,A;B;C,Order them,Both woke up,They ate all of these,None stayed\n";
    assert!(!csv::paper(table.as_bytes(), "T").unwrap().paper.items[0].is_fixed);
}

#[test]
fn a_name_between_dollar_signs_keeps_them() {
    if let Some(read) = imported("s3-dollar-word.docx") {
        assert!(message(&read).contains("[total / $total$ / total_ / _total] = $total$\n"));
    }
}

#[test]
fn labels_without_a_space_are_taken_off() {
    if let Some(read) = imported("s4-labels-without-space.xlsx") {
        let said = message(&read);
        let end = "Which is a month? [Monday / Winter / Noon / March] = March\n\
                   Which is a tool? [Hammer / Cloud / River / Song] = Hammer\n";
        assert!(said.contains(end), "{said}");
    }
    let table = "stem,a,b,key\nOne?,A. x,B. y,A\nTwo?,A. x,B. y,A\nThree?,A. x,y,A\n";
    let said = message(&csv::paper(table.as_bytes(), "T").unwrap());
    assert!(
        said.contains("line 4, column a: only some options begin"),
        "{said}"
    );
}

#[test]
fn points_for_right_and_wrong_answers_are_marks_and_penalty() {
    let worth =
        |read: &csv::Imported| format!("{} {}", read.paper.items[0].marks, read.paper.items[0].penalty);
    if let Some(read) = imported("r9-points-columns.xlsx") {
        assert_eq!((worth(&read).as_str(), read.paper.items.len()), ("2 0", 2));
    }
    for columns in [
        "CorrectPoints,WrongPoints",
        "Marks for correct answer,Marks for incorrect answer",
        "Score if right,Penalty per wrong answer",
        "सही अंक,गलत अंक",
    ] {
        let table = format!("Question,A,B,Correct,{columns}\nWhich?,x,y,A,4,-1\n");
        assert_eq!(
            worth(&csv::paper(table.as_bytes(), "T").unwrap()),
            "4 1",
            "{columns}"
        );
    }
}

#[test]
fn a_nominal_roll_and_a_sheet_for_each_group_are_lists_of_applicants() {
    for name in ["c1-nominal-roll.xlsx", "c2-a-sheet-a-group.xlsx"] {
        let Some(bytes) = bytes(name) else {
            return;
        };
        let list = applications::read(&bytes, &ColumnMapping::default(), &ColumnMapping::default());
        let names: Vec<_> = list
            .rows
            .iter()
            .filter_map(|row| list.cell(row, Field::Name))
            .collect();
        assert_eq!(list.errors, [], "{name}");
        assert_eq!(names, ["Test Person One", "Test Person Two"], "{name}");
    }
}

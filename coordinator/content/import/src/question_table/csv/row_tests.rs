//! Tests that rows of every kind are imported as their cells say, in every language.

use papers::score;
use proptest::prelude::*;
use protocol::{
    ids::{ItemNo, OptionId},
    merge::LatePolicy,
    paper::{Choice, ItemKind},
    response::Response,
};

use super::{documented_tests::attempt, drafts, paper, paper_partly};
use crate::question_table::key_text::{Typing, key_of};

#[test]
fn each_kind_of_row_becomes_its_item_and_key() {
    let csv = "item,section,kind,marks,penalty,key,stem,a,b,c,stem_hi,a_hi,b_hi,c_hi\n\
               4,,text,1,0.5,x|y z*=50%,Which town?,,,,कौन सा?,,,\n\
               5,,order,3,1,C;A;B,In order?,x,y,z,क्रम?,क,ख,ग\n\
               6,,match,2,0,,Where?,a -> y,b -> x,-> w,कहाँ?,क -> य,ख -> र,-> ल\n\
               7,,long,10,0,,Write,,,,लिखिए,,,\n\
               8,,choice,2,0,A;B=50%;C=-50%,Which share?,x,y,z,कौन?,क,ख,ग\n\
               9,,choices,2,0,A=50%;B=50%,Which share two?,x,y,z,कौन?,क,ख,ग\n\
               10,,number,2,0,1;2..3=50%,Which number?,,,,कौन?,,,\n\
               1,S,choice,2,0.5,B,Which?,x,y,z,कौन?,क,ख,ग\n\
               2,,choices,1,0.25,A;C,Which two?,x,y,z,कौन?,क,ख,ग\n\
               3,,number,,,3.4..3.6,How much?,,,,कितना?,,,\n";
    let imported = paper(csv.as_bytes(), "T").unwrap();
    let keys: Vec<String> = imported
        .key
        .items
        .values()
        .map(|item| {
            let key = serde_json::to_string(&item.key).unwrap();
            format!("{} {} {key}", item.marks, item.penalty)
        })
        .collect();
    assert_eq!(
        keys,
        [
            r#"2 0.5 {"choice":2}"#,
            r#"1 0.25 {"choices":[1,3]}"#,
            r#"1 0 {"number":{"from":"3.4","to":"3.6"}}"#,
            r#"1 0.5 {"texts":{"accepted":[{"text":"x","share":"100"},{"text":"y z*","share":"50"}],"is_case_sensitive":false,"folding":"unicode"}}"#,
            r#"3 1 {"order":[1,3,2]}"#,
            r#"2 0 {"pairs":{"pairs":[[1,3],[2,2]],"each":"1"}}"#,
            r#"10 0 "by_hand""#,
            r#"2 0 {"shares":{"1":"100","2":"50","3":"-50"}}"#,
            r#"2 0 {"sum":{"1":"50","2":"50"}}"#,
            r#"2 0 {"numbers":[{"from":"1","to":"1","share":"100"},{"from":"2","to":"3","share":"50"}]}"#,
        ]
    );
    let ItemKind::Match(matched) = &imported.paper.items[5].kind else {
        panic!("item 6 is a match")
    };
    let texts = |choices: &[Choice]| -> Vec<String> {
        let text = |choice: &Choice| format!("{} {}", choice.text["en"], choice.text["hi"]);
        choices.iter().map(text).collect()
    };
    assert_eq!(texts(&matched.rows), ["a क", "b ख"]);
    assert_eq!(texts(&matched.columns), ["w ल", "x र", "y य"]);
}

#[test]
fn faulty_rows_and_files_are_refused_by_line_and_column() {
    let read = drafts(b"key,stem,a,b\nA,Q,x,y\nC,Q2,x,y\n");
    assert_eq!(read.drafts.len(), 1);
    assert!(
        read.refused[0]
            .to_string()
            .starts_with("line 3: column key: option C does not exist")
    );
    let no_paper = drafts(b"name,district\nx,y\n");
    assert!(no_paper.drafts.is_empty() && no_paper.refused[0].why.contains("must name the columns"));
}

/// Generates (kind, key, penalty, CSV row), with keys and cells that fit the kind or nearly do.
fn any_row() -> impl Strategy<Value = (&'static str, String, &'static str, String)> {
    let kinds = vec!["choice", "choices", "number", "text", "order", "match", "long"];
    let shares = vec![
        "",
        "=100%",
        "=99.9%",
        "=50%",
        "=0%",
        "=-25%",
        "=33.33333%",
        "=-33.33%",
    ];
    let names = vec!["A", "B", "C", "1", "2..3", "x", "x*"];
    let piece = (
        prop::sample::select(names),
        prop::sample::select(shares),
        prop::sample::select(vec![";", "|"]),
    );
    let key = proptest::collection::vec(piece, 0..4).prop_map(|pieces| {
        let pieces = pieces
            .iter()
            .map(|(name, share, separator)| format!("{name}{share}{separator}"));
        let key: String = pieces.collect();
        key.trim_end_matches([';', '|']).to_owned()
    });
    let cells = vec![
        "x",
        "y",
        "x  y",
        "x y",
        "x -> y",
        "z -> y",
        "-> w",
        "u -> x  y",
        "u -> x y",
    ];
    let options = || proptest::collection::vec(prop::sample::select(cells.clone()), 2..6);
    let penalty = prop::sample::select(vec!["0", "0.5"]);
    (prop::sample::select(kinds), key, penalty, options(), options()).prop_map(
        |(kind, key, penalty, options, others)| {
            let has_options = !matches!(kind, "number" | "text" | "long");
            let row = |cells: &[&str]| {
                let cells = cells.iter().copied().chain([""; 5]).take(5);
                let cells = cells.map(|cell| if has_options { cell } else { "" });
                cells.collect::<Vec<_>>().join(",")
            };
            let count = options.len().min(others.len());
            let (options, others) = (row(&options[..count]), row(&others[..count]));
            let row = format!("{kind},2,{penalty},{key},Q,{options},Q,{others}\n");
            (kind, key, penalty, row)
        },
    )
}

fn responses(kind: &str) -> Vec<Response> {
    let several = |bits: u8| {
        let chosen = (0..5).filter(|option| bits & (1 << option) != 0);
        Response::Choices(chosen.map(|option| OptionId(option + 1)).collect())
    };
    match kind {
        "choice" => (1..=5).map(|option| Response::Choice(OptionId(option))).collect(),
        "choices" => (1..32).map(several).collect(),
        "number" => ["0", "1", "2", "2.5", "4"]
            .map(|number| Response::Number(number.to_owned()))
            .into(),
        "text" => ["x", "xy", "A", "1"]
            .map(|text| Response::Text(text.to_owned()))
            .into(),
        _ => Vec::new(),
    }
}

proptest! {
    #[test]
    fn whatever_a_row_says_it_is_worth_what_its_key_says(rows in proptest::collection::vec(any_row(), 1..12)) {
        let header = "kind,marks,penalty,key,stem,a,b,c,d,e,stem_bn,a_bn,b_bn,c_bn,d_bn,e_bn\n";
        let csv = rows.iter().fold(header.to_owned(), |csv, (_, _, _, row)| csv + row);
        let Ok(partly) = paper_partly(csv.as_bytes(), "T") else {
            return Ok(());
        };
        let outline = partly.imported.paper.outline();
        prop_assert_eq!(partly.imported.key.check(&outline), Ok(()));
        let message: std::collections::BTreeSet<u64> = partly.errors.errors.iter().map(|error| error.line).collect();
        prop_assert_eq!(outline.items.len() + message.len(), rows.len());
        for (no, item) in &outline.items {
            let (kind, cell, penalty, _) = &rows[usize::from(no.0) - 1];
            let own = &partly.imported.key.items[no];
            let Ok(key) = key_of(item, cell, own.marks, Typing { sign: Some(qti::number::DecimalSign::Point), is_case_sensitive: false, folding: qti::typed::CaseFolding::Unicode }) else { continue };
            let mut as_written = partly.imported.key.clone();
            as_written.items.retain(|other, _| other == no);
            let made = as_written.clone();
            if let Some(item) = as_written.items.get_mut(no) {
                (item.key, item.penalty) = (key, penalty.parse().unwrap());
            }
            for response in responses(kind).into_iter().filter(|response| response.check(item).is_ok()) {
                let attempt = attempt(ItemNo(no.0), response.clone());
                let worth = |key| score(key, &attempt, LatePolicy::InTimeOnly).total_text();
                prop_assert_eq!(worth(&made), worth(&as_written), "{:?} to {}", response, cell);
            }
        }
    }
}

#[test]
fn electives_may_repeat_numbers_and_questions_under_one_section() {
    let read = |last: &str| {
        let file = format!(
            "item,section,elective,key,stem,a,b\n1,Language,urdu,A,Which?,x,y\n2,same,same,A,Who?,x,y\n{last},A,Which?,x,y\n"
        );
        drafts(file.as_bytes()).drafts
    };
    let drafts = read("1,Language, marathi ");
    let electives: Vec<_> = drafts
        .iter()
        .filter_map(|draft| draft.elective.as_deref())
        .collect();
    assert_eq!(electives, ["urdu", "urdu", "marathi"]);
    assert_eq!(crate::check::findings(&drafts), []);
    for last in ["3,Language,Urdu", "3,Pedagogy,"] {
        assert!(
            crate::check::findings(&read(last))[0]
                .problem
                .contains("the same question")
        );
    }
    assert_eq!(read("1,Language,urdu").len(), 2);
    assert_eq!(read("3,Language,urdu;marathi").len(), 2);
}

#[test]
fn words_for_everybody_name_no_elective() {
    let read = |cell| {
        paper(
            format!("elective,key,stem,a,b\n{cell},A,Which?,x,y\n").as_bytes(),
            "T",
        )
    };
    for cell in ["No", "N/A", "All", "Compulsory", "Common", "—", "-", "अनिवार्य"] {
        assert!(read(cell).unwrap().key.electives.is_empty(), "{cell}");
    }
    assert!(!read("Common law").unwrap().key.electives.is_empty());
    assert!(
        read("Yes")
            .unwrap_err()
            .to_string()
            .contains("an elective's name")
    );
}

#[test]
fn an_elective_in_a_sections_first_row_alone_is_reported() {
    let file = "section,elective,key,stem,a,b\nS,science,A,Which?,x,y\nS,,A,Who?,x,y\nS,,A,Why?,x,y\n\
                T,social,A,When?,x,y\nU,,A,How?,x,y\n";
    let warnings = paper(file.as_bytes(), "T").unwrap().warnings;
    assert_eq!(warnings.iter().map(|one| one.line).collect::<Vec<_>>(), [3]);
}

#[test]
fn the_time_limits_of_quiz_apps_are_skipped() {
    for header in ["Time limit (sec)", "Time in seconds"] {
        let file = format!("Question,Answer 1,Answer 2,{header},Correct answer(s)\nWhich?,x,y,20,2\n");
        let warnings = paper(file.as_bytes(), "T").unwrap().warnings;
        assert!(warnings[0].problem.contains(header));
    }
}

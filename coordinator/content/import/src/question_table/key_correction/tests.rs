use papers::Key;
use protocol::ids::OptionId;

use super::*;
use crate::{csv, paper};

fn held() -> (AnswerKey, Outline) {
    let csv = "item,section,kind,marks,penalty,key,stem,a,b,c\n\
               1,A,choice,1,0.25,B,One?,x,y,z\n\
               2,A,number,1,0,5,Two?,,,\n\
               3,B,text,2,0,Pune,Three?,,,\n\
               4,B,match,1,0,,Four?,a -> x,b -> y,c -> z\n";
    let imported = csv::paper(csv.as_bytes(), "T").unwrap();
    let outline = imported.paper.outline();
    (imported.key, outline)
}

fn corrected(csv: &str) -> Result<Corrected, ImportErrors> {
    let (key, outline) = held();
    let corrected = correct(&key, &outline, csv.as_bytes());
    if let Ok(made) = &corrected {
        assert_eq!(made.key.check(&outline), Ok(()));
    }
    corrected
}

#[test]
fn each_column_changes_what_it_names_and_nothing_else() {
    let csv = "item,key,also,dropped,bonus,marks,penalty,case,section,minimum\n\
               1,,C,,,,,,,\n\
               2,,,yes,,,,,,\n\
               3,Pune|Poona,,,,4,1,yes,,\n\
               4,,,,yes,2,,,,\n\
               ,,,,,,,,B,2.5\n";
    let made = corrected(csv).unwrap();
    assert_eq!((made.changed, made.dropped, made.bonus), (5, 1, 1));
    let item = |no| &made.key.items[&ItemNo(no)];
    assert!(item(1).key == Key::Choice(OptionId(2)) && item(1).also == [Key::Choice(OptionId(3))]);
    assert_eq!(item(1).penalty.to_string(), "0.25");
    assert_eq!(item(2).standing, ItemStatus::Dropped);
    assert!(
        matches!(&item(3).key, Key::Texts(texts) if texts.accepted.len() == 2 && texts.is_case_sensitive)
    );
    assert_eq!(
        (item(3).marks.to_string(), item(3).penalty.to_string()),
        ("4".into(), "1".into())
    );
    assert!(matches!(&item(4).key, Key::Pairs(pairs) if pairs.each.to_string() == "0.6666"));
    let minimums: Vec<Option<String>> = made
        .key
        .sections
        .iter()
        .map(|one| one.minimum.map(|marks| marks.to_string()))
        .collect();
    assert_eq!(minimums, [None, Some("2.5".to_owned())]);
    let (_, outline) = held();
    let back = correct(
        &made.key,
        &outline,
        b"item,also,dropped,section,minimum\n1,none,,,\n2,,no,,\n,,,B,none\n",
    );
    let back = back.unwrap();
    assert!(back.key.items[&ItemNo(1)] == held().0.items[&ItemNo(1)] && back.dropped == 0);
    assert_eq!(back.key.sections, held().0.sections);
}

#[test]
fn a_faulty_correction_is_told_by_line_and_changes_nothing() {
    for (csv, expected) in [
        (
            "item,key\n9,A\n",
            "line 2, column item: `9` is not a question of this paper",
        ),
        ("item,key\n1,D\n", "line 2, column key: option D does not exist"),
        (
            "item,key\n1,B\n1,C\n",
            "line 3, column item: item 1 stands already in line 2",
        ),
        (
            "item,dropped\n1,maybe\n",
            "line 2, column dropped: `maybe` is not yes, no or spread",
        ),
        ("item,dropped,bonus\n1,yes,yes\n", "either dropped or a bonus"),
        ("item,marks\n1,-1\n", "line 2, column marks: `-1` is not marks"),
        (
            "section,minimum\nC,1\n",
            "line 2, column section: `C` is not a section",
        ),
        ("item,key,level\n1,B,3\n", "`level` is not a column of this file"),
        ("item,key\n", "the file is empty"),
        ("item,key\n,A\n", "write the question's number"),
    ] {
        let message = corrected(csv).unwrap_err().to_string();
        assert!(message.contains(expected), "{csv}\n  gave {message}");
    }
}

#[test]
fn a_correction_is_not_printed() {
    let shown = format!("{:?}", corrected("item,key\n3,Satara\n").unwrap());
    assert!(!shown.contains("Satara") && !shown.contains("Pune"), "{shown}");
}

/// A question whose choices may be shuffled: candidates see them in another order than the file has.
fn from_qti() -> (AnswerKey, Outline, Vec<protocol::paper::Item>) {
    let item = "<assessmentItem xmlns='http://www.imsglobal.org/xsd/imsqti_v2p1' identifier='i' title='t' adaptive='false' timeDependent='false'>\
        <responseDeclaration identifier='RESPONSE' cardinality='single' baseType='identifier'><correctResponse><value>first</value></correctResponse></responseDeclaration>\
        <outcomeDeclaration identifier='SCORE' cardinality='single' baseType='float'/>\
        <itemBody><choiceInteraction responseIdentifier='RESPONSE' shuffle='true' maxChoices='1'><prompt>Which?</prompt>\
        <simpleChoice identifier='first'>one</simpleChoice><simpleChoice identifier='second'>two</simpleChoice>\
        <simpleChoice identifier='third'>three</simpleChoice><simpleChoice identifier='fourth'>four</simpleChoice></choiceInteraction></itemBody>\
        <responseProcessing template='http://www.imsglobal.org/question/qti_v2p1/rptemplates/match_correct'/></assessmentItem>";
    let source = paper::Source {
        name: "item.xml",
        bytes: item.as_bytes(),
        format: None,
        language: "en",
        title: "T",
    };
    let imported = paper::read(source).unwrap();
    let outline = imported.paper.outline();
    (imported.key, outline, imported.paper.items)
}

#[test]
fn a_letter_means_the_choice_of_the_boards_own_file() {
    let (key, outline, items) = from_qti();
    let says =
        |key: &AnswerKey| papers::answer_key::words(&items[0], &key.items[&ItemNo(1)], &["en".to_owned()]);
    assert_eq!(says(&key), "one (1 mark)");
    for (cell, word) in [("B", "two"), ("D", "four"), ("third", "three"), ("3", "three")] {
        let csv = format!("item,key\n1,{cell}\n");
        let made = correct(&key, &outline, csv.as_bytes()).unwrap().key;
        assert_eq!(says(&made), format!("{word} (1 mark)"), "{cell}");
        // Also when it is corrected again, from what was stored.
        let stored = AnswerKey::from_bytes(&made.to_bytes().unwrap()).unwrap();
        let again = correct(&stored, &outline, b"item,key\n1,A\n").unwrap().key;
        assert_eq!(says(&again), "one (1 mark)");
    }
    let message = correct(&key, &outline, b"item,marks\n1,2\n")
        .unwrap_err()
        .to_string();
    assert!(message.contains("own rules"), "{message}");
}

#[test]
fn where_the_order_of_the_file_was_not_kept_a_letter_is_refused_and_the_identifier_asked_for() {
    let (key, outline, items) = from_qti();
    // As it was stored before.
    let stored = String::from_utf8(key.to_bytes().unwrap().split_off(4)).unwrap();
    let mut json: serde_json::Value = serde_json::from_str(&stored).unwrap();
    let answered = &mut json["items"]["1"]["key"]["program"]["answered"][0];
    assert!(answered.as_object_mut().unwrap().remove("places").is_some());
    let before: AnswerKey = serde_json::from_value(json).unwrap();
    let message = correct(&before, &outline, b"item,key\n1,B\n")
        .unwrap_err()
        .to_string();
    assert!(
        message.contains("first") && message.contains("identifier"),
        "{message}"
    );
    let made = correct(&before, &outline, b"item,key\n1,second\n").unwrap().key;
    let says = papers::answer_key::words(&items[0], &made.items[&ItemNo(1)], &["en".to_owned()]);
    assert_eq!(says, "two (1 mark)");
}

#[test]
fn what_is_accepted_besides_may_bring_a_share_as_in_a_paper() {
    let rows =
        "kind,key,also,stem,a,b\ntext,Pune,New Delhi=50%,S,,\nnumber,12,13=25%,S,,\nchoice,A,B=50%,S,x,y\n";
    let wished = csv::paper(rows.as_bytes(), "T").unwrap();
    let first = csv::paper(
        b"kind,key,stem,a,b\ntext,Mumbai,S,,\nnumber,1,S,,\nchoice,B,S,x,y\n",
        "T",
    )
    .unwrap();
    let correction = b"item,key,also\n1,Pune,New Delhi=50%\n2,12,13=25%\n3,A,B=50%\n";
    let made = correct(&first.key, &first.paper.outline(), correction)
        .unwrap()
        .key;
    assert!(made.items == wished.key.items);
    let again = correct(&made, &first.paper.outline(), b"item,also\n1,New Delhi=50%\n").unwrap();
    assert_eq!(again.changed, 0);
}

/// The common key after a correction, with what [`CorrectedSet`] counts.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Corrected {
    pub(crate) key: AnswerKey,
    pub(crate) changed: usize,
    pub(crate) dropped: usize,
    pub(crate) bonus: usize,
    pub(crate) warnings: Vec<RowError>,
}

type Made = Result<Corrected, ImportErrors>;

fn common(held: &AnswerKey, outline: &Outline, paper: Option<&Paper>, file: &[u8], scope: Scope) -> Made {
    let made = apply(
        &held.clone().into(),
        outline,
        paper,
        file,
        &ColumnMapping::default(),
        scope,
    )?;
    Ok(Corrected {
        key: made.set.common,
        changed: made.changed,
        dropped: made.dropped,
        bonus: made.bonus,
        warnings: made.warnings,
    })
}

pub(crate) fn correct_paper(held: &AnswerKey, paper: &Paper, file: &[u8]) -> Made {
    common(held, &paper.outline(), Some(paper), file, Scope::Open)
}

pub(crate) fn correct(held: &AnswerKey, outline: &Outline, file: &[u8]) -> Made {
    common(held, outline, None, file, Scope::Open)
}

pub(crate) fn correct_sealed(held: &AnswerKey, outline: &Outline, file: &[u8]) -> Made {
    common(held, outline, None, file, Scope::Sealed)
}

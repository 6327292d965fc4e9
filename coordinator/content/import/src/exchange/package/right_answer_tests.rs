//! Checks the key that the portal shows for a QTI item against the score that the item's own rules give for it.

use std::{
    fs,
    path::{Path, PathBuf},
};

use papers::{
    answer_key::{RightAnswer, right_answers},
    scoring::score_answers,
};
use protocol::{ids::OptionId, paper::Item, response::Response};
use rust_decimal::Decimal;

use super::{tests::zip, *};

const FOLDERS: [&str; 4] = [
    "qti2-packages-pie-qti",
    "qti2-scoring-pie-qti",
    "qti21-qtiworks",
    "qti3-items-pie-qti",
];

fn files(path: &Path) -> Vec<PathBuf> {
    match fs::read_dir(path) {
        Ok(entries) => entries.flat_map(|entry| files(&entry.unwrap().path())).collect(),
        Err(_) => vec![path.into()],
    }
}

/// Returns the item's right answers, after asserting that each is a valid response and earns the percentage that it
/// states.
fn checked(imported: &Imported, item: &Item, name: &str) -> Vec<RightAnswer> {
    let key = &imported.key.items[&item.no];
    let all = right_answers(item, key);
    for one in &all {
        assert_eq!(one.response.check(&item.outline()), Ok(()), "{name}");
        let marks = score_answers(key, &[Some(one.response.clone())], None).marks;
        let percent = (marks * Decimal::ONE_HUNDRED / key.marks.decimal()).round_dp(2);
        match &one.percent {
            Some(said) => assert_eq!(percent, said.parse().unwrap(), "{name}"),
            None => assert!(percent >= Decimal::new(999, 1), "{name}: {one:?} brings {marks}"),
        }
    }
    all
}

#[test]
fn each_kind_of_question_has_a_right_answer_that_brings_all_marks() {
    let paths = files(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../tests/browser/kinds"));
    let contents: Vec<_> = paths.iter().map(|path| fs::read(path).unwrap()).collect();
    let names = paths
        .iter()
        .map(|path| path.file_name().unwrap().to_str().unwrap());
    let all: Vec<_> = names.zip(contents.iter().map(Vec::as_slice)).collect();
    let imported = paper(&Package::open(&zip(&all)).unwrap(), "en", "T").unwrap();
    for item in &imported.paper.items {
        let name = format!("question {}", item.no);
        let percents: Vec<_> = checked(&imported, item, &name)
            .into_iter()
            .map(|one| one.percent)
            .collect();
        assert_eq!(
            percents,
            vec![None; usize::from(!item.is_marked_by_hand)],
            "{name}"
        );
    }
}

#[test]
fn each_shared_item_that_names_a_correct_response_has_it_as_its_right_answer() {
    let folders = FOLDERS.map(|name| fixtures::shared(&format!("data/{name}")));
    let mut count = 0;
    for path in folders.iter().flatten().flat_map(|folder| files(folder)) {
        let bytes = fs::read(&path).unwrap();
        let Ok(imported) = paper(&Package::single("item.xml", &bytes), "en", "T") else {
            continue;
        };
        let (name, item) = (path.display().to_string(), &imported.paper.items[0]);
        let answers = checked(&imported, item, &name);
        if String::from_utf8_lossy(&bytes).contains("<correctResponse") && !item.is_marked_by_hand {
            assert!(
                matches!(answers[..], [RightAnswer { percent: None, .. }]),
                "{name}: {answers:?}"
            );
        }
        count += answers.len();
    }
    assert!(folders.contains(&None) || count >= 30, "{count}");
}

#[test]
fn a_mapping_gives_its_best_values_with_their_share_and_not_where_they_exclude_each_other() {
    let answers = |maximum: u8, choices_max: u8| {
        let file = format!(
            "<assessmentItem identifier='i' title='i'><responseDeclaration identifier='RESPONSE' cardinality='multiple' \
             baseType='identifier'><mapping defaultValue='0'><mapEntry mapKey='A' mappedValue='1'/><mapEntry mapKey='B' mappedValue='1'/>\
             <mapEntry mapKey='C' mappedValue='1'/></mapping></responseDeclaration><outcomeDeclaration identifier='SCORE' \
             cardinality='single' baseType='float' normalMaximum='{maximum}'/><itemBody><p>Which?</p><choiceInteraction \
             responseIdentifier='RESPONSE' maxChoices='{choices_max}'><simpleChoice identifier='A'>a</simpleChoice><simpleChoice \
             identifier='B'>b</simpleChoice><simpleChoice identifier='C'>c</simpleChoice><simpleChoice identifier='D'>d</simpleChoice>\
             </choiceInteraction></itemBody><responseProcessing \
             template='http://www.imsglobal.org/question/qti_v2p1/rptemplates/map_response'/></assessmentItem>"
        );
        let imported = paper(&Package::single("item.xml", file.as_bytes()), "en", "T").unwrap();
        checked(&imported, &imported.paper.items[0], "mapping")
            .into_iter()
            .map(|one| (one.response, one.percent))
            .collect::<Vec<_>>()
    };
    assert_eq!(
        answers(3, 0),
        [(Response::Choices([1, 2, 3].map(OptionId).into()), None)]
    );
    assert_eq!(answers(2, 2), []);
}

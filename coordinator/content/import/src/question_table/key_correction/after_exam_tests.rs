//! Tests of key corrections as boards write them after an exam. The resulting key is compared in the question's own
//! words.

mod places;
mod sections;

use papers::answer_key::{Key, Share, TextShare, TextsKey, words};

use super::{
    tests::{Corrected, correct_paper},
    *,
};
use crate::{
    csv::Imported,
    paper::{Source, read},
};

/// A paper and its key, as the centre stores them.
#[derive(Clone)]
struct Exam(Imported);

impl Exam {
    fn of(name: &str, text: &str) -> Self {
        let source = Source {
            name,
            bytes: text.as_bytes(),
            format: None,
            language: "en",
            title: "T",
        };
        Self(read(source).unwrap_or_else(|errors| panic!("{errors}")))
    }

    fn of_table(table: &str) -> Self {
        Self::of("paper.csv", table)
    }

    fn of_qti(declaration: &str, interaction: &str, template: &str) -> Self {
        let item = format!(
            "<assessmentItem identifier='i' title='t'>{declaration}\
             <outcomeDeclaration identifier='SCORE' cardinality='single' baseType='float'/><itemBody>{interaction}</itemBody>\
             <responseProcessing template='http://www.imsglobal.org/question/qti_v2p1/rptemplates/{template}'/></assessmentItem>"
        );
        Self::of("item.xml", &item)
    }

    /// Simulates a key stored by an earlier version, which did not record the file's numbering.
    fn sealed_earlier(mut self) -> Self {
        self.0.key.layout = None;
        self
    }

    /// Returns the exam after a correction, with the correction's warnings. The key is round-tripped through its stored
    /// form.
    fn corrected(&self, csv: &str) -> Self {
        let corrected = correct_paper(&self.0.key, &self.0.paper, csv.as_bytes());
        let Corrected { key, warnings, .. } = corrected.unwrap_or_else(|errors| panic!("{csv}\n{errors}"));
        let stored = key.to_bytes().and_then(|bytes| AnswerKey::from_bytes(&bytes));
        Self(Imported {
            paper: self.0.paper.clone(),
            key: stored.expect("a key reads back"),
            warnings,
        })
    }

    #[track_caller]
    fn assert_refuses(&self, csv: &str, part: &str) {
        let errors = correct_paper(&self.0.key, &self.0.paper, csv.as_bytes()).err();
        let errors = errors.unwrap_or_default().to_string();
        assert!(errors.contains(part), "{csv}\ngave `{errors}`");
    }

    /// Asserts that there is exactly one warning for each of `parts`, and that it contains that part.
    #[track_caller]
    fn assert_warns(&self, parts: &[&str]) {
        let warnings: Vec<String> = self.0.warnings.iter().map(ToString::to_string).collect();
        let fit = warnings
            .iter()
            .zip(parts)
            .all(|(warning, part)| warning.contains(part));
        assert!(fit && warnings.len() == parts.len(), "{warnings:#?}");
    }

    /// Returns each question's right answer in words, without its marks.
    fn right(&self) -> Vec<String> {
        let Imported { paper, key, .. } = &self.0;
        let all = paper
            .items
            .iter()
            .map(|item| words(item, &key.items[&item.no], &paper.languages));
        all.map(|words| {
            words
                .rsplit_once(" (")
                .map_or(words.as_str(), |(right, _)| right)
                .to_owned()
        })
        .collect()
    }

    fn minimums(&self) -> Vec<String> {
        let sections = self.0.key.sections.iter();
        sections
            .map(|section| section.minimum.map_or_default(|marks| marks.to_string()))
            .collect()
    }
}

const ESSAY: &str =
    "kind,marks,key,stem,a,b\nchoice,1,A,Six times seven?,48,42\nlong,10,,Describe your village.,,\n";

#[test]
fn no_key_beside_an_essay_changes_nothing_and_a_real_key_is_refused() {
    let exam = Exam::of_table(ESSAY);
    for nothing in [
        "",
        "-",
        "--",
        "—",
        "–",
        "N/A",
        "n.a.",
        "None",
        "Nil",
        "Descriptive",
        "लागू नाही",
    ] {
        let corrected = exam.corrected(&format!(
            "Q. No,Correct Answer,also\n1,B,\n2,{nothing},{nothing}\n"
        ));
        assert_eq!(corrected.right(), ["42", "marked by people"], "{nothing}");
        corrected.assert_warns(&[]);
    }
    exam.assert_refuses("item,key\n2,B\n", "line 2, column key: the question is an essay");
    exam.assert_refuses(
        "item,also\n2,My village\n",
        "line 2, column also: the question is an essay",
    );
}

#[test]
fn an_essay_that_an_earlier_version_gave_a_key_goes_back_to_its_markers() {
    let sound = Exam::of_table(ESSAY);
    let mut damaged = sound.clone();
    damaged.0.key.items.get_mut(&ItemNo(2)).unwrap().key = Key::Texts(TextsKey {
        folding: qti::typed::CaseFolding::Lower,
        accepted: vec![TextShare {
            text: "-".to_owned(),
            share: Share::ALL,
        }],
        is_case_sensitive: false,
    });
    let untouched = damaged.corrected("item,key\n1,B\n2,\n");
    assert_eq!(untouched.right(), ["42", "-"]);
    untouched.assert_warns(&["question 2 is an essay, but an earlier key correction gave it a key"]);
    for nothing in ["none", "-"] {
        let mended = damaged.corrected(&format!("item,key\n2,{nothing}\n"));
        assert_eq!(mended.0.key, sound.0.key);
        mended.assert_warns(&[]);
    }
    damaged.assert_refuses("item,key\n2,Pune\n", "is an essay");
}

#[test]
fn a_dash_changes_nothing_in_any_cell_and_a_text_may_still_be_none() {
    let exam = Exam::of_table("kind,key,stem,a,b\ntext,Pune,Which town?,,\nchoice,A,Which?,x,y\n");
    let dashes =
        exam.corrected("item,key,also,dropped,marks,case,section,minimum\n1,-,-,-,-,-,-,-\n2,—,,,,,,\n");
    assert_eq!(dashes.0.key, exam.0.key);
    dashes.assert_warns(&["line 2, column key: a dash changes nothing", "line 3"]);
    let none = exam.corrected("item,key\n1,none\n");
    assert_eq!(none.right()[0], "none");
    none.assert_warns(&["`none` is taken as the text"]);
    assert_eq!(exam.corrected("item,key\n1,-|-\n").right()[0], "- | -");
}

#[test]
fn an_empty_cell_leaves_capitals_as_they_are_and_a_filled_one_needs_no_key() {
    let exam = Exam::of_table("kind,key,case,stem\ntext,CO,yes,Cobalt?\ntext,Fe,no,Iron?\n");
    for (csv, right) in [
        ("item,key\n1,Co\n2,FE\n", ["Co, capitals matter", "FE"]),
        (
            "item,key,case\n1,Co,no\n2,FE,yes\n",
            ["Co", "FE, capitals matter"],
        ),
        ("item,case\n1,no\n2,yes\n", ["CO", "Fe, capitals matter"]),
        (
            "item,also\n1,Co\n2,Iron\n",
            ["CO, capitals matter or Co, capitals matter", "Fe or Iron"],
        ),
        (
            "item,also,case\n1,Cobalt,no\n",
            ["CO, capitals matter or Cobalt", "Fe"],
        ),
    ] {
        assert_eq!(exam.corrected(csv).right(), right, "{csv}");
    }
}

#[test]
fn a_key_for_a_qti_item_keeps_the_penalty_of_its_rules() {
    let choice = Exam::of_qti(
        "<responseDeclaration identifier='RESPONSE' cardinality='single' baseType='identifier'><mapping defaultValue='-0.25'>\
         <mapEntry mapKey='x' mappedValue='1'/></mapping></responseDeclaration>",
        "<choiceInteraction responseIdentifier='RESPONSE' maxChoices='1'><prompt>Which?</prompt>\
         <simpleChoice identifier='x'>one</simpleChoice><simpleChoice identifier='y'>two</simpleChoice></choiceInteraction>",
        "map_response",
    );
    let penalty = |csv| choice.corrected(csv).0.key.items[&ItemNo(1)].penalty.to_string();
    assert_eq!(penalty("item,key\n1,B\n"), "0.25");
    assert_eq!(penalty("item,key,penalty\n1,B,0\n"), "0");
}

#[test]
fn a_letter_that_is_also_the_text_of_another_option_is_warned_of() {
    let exam = Exam::of_table(
        "item,answer position,stem,a,b,c\n1,A,Blood group?,O,A,B\n2,A,River?,Tapi,Mula,Bhima\n",
    );
    let corrected = exam.corrected("item,key\n1,B\n2,B\n");
    corrected.assert_warns(&["also the text of another option"]);
    assert_eq!(corrected.right(), ["A", "Mula"]);
}

#[test]
fn a_final_key_names_options_by_numbers_or_words_and_is_asked_where_both_fit() {
    let exam =
        Exam::of_table("item,key,stem,a,b,c\n1,A,Capital?,Pune,Nashik,Mumbai\n2,C,Side?,2 cm,3 cm,9 cm\n");
    for cell in ["C", "3", "(3)", "३", "Option 3", "Option C", "mumbai"] {
        let corrected = exam.corrected(&format!("Q. No,Final Answer\n1,{cell}\n"));
        corrected.assert_warns(&[]);
        assert_eq!(corrected.right(), ["Mumbai", "9 cm"], "{cell}");
    }
    assert_eq!(exam.corrected("item,key\n2,3 cm\n").right()[1], "3 cm");
    exam.assert_refuses("item,key\n2,3\n", "write C for the position or B for the text");
    exam.assert_refuses("item,key\n1,B or C\n", "into the column `also`");
}

#[test]
fn a_remark_in_the_place_of_a_typed_answer_is_warned_of() {
    let exam = Exam::of_table("item,kind,key,stem\n1,text,Pune,Which town?\n");
    for (cell, advice) in [
        ("Cancelled", "`dropped`"),
        ("रद्द", "`dropped`"),
        ("Pune or Poona", "write |"),
    ] {
        exam.corrected(&format!("item,key\n1,{cell}\n"))
            .assert_warns(&[advice]);
    }
    exam.corrected("item,key\n1,Pune|Poona\n").assert_warns(&[]);
}

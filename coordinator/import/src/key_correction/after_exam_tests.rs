//! Corrections as boards write them after an exam, each beside its ordinary case. The key is read back in the question's words.

use papers::{
    analysis::{Analysis, Groups, Taken},
    answer_key::{Key, Share, TextShare, TextsKey, words},
    scoring::{ItemScore, Verdict},
};
use protocol::{
    ids::{CandidateId, DistrictId},
    response::Response,
};

use super::*;
use crate::{
    csv::Imported,
    format::Format,
    paper::{Source, read},
    report::report,
};

/// A paper and its key, as the centre holds them.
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

    /// As a version that kept nothing of the file's numbering stored it.
    fn sealed_earlier(mut self) -> Self {
        self.0.key.layout = None;
        self
    }

    /// The exam after a correction, with the correction's warnings. The key goes through its stored form.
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

    /// Asserts that there is one warning for each part, and no other.
    #[track_caller]
    fn assert_warns(&self, parts: &[&str]) {
        let warnings: Vec<String> = self.0.warnings.iter().map(ToString::to_string).collect();
        let fit = warnings
            .iter()
            .zip(parts)
            .all(|(warning, part)| warning.contains(part));
        assert!(fit && warnings.len() == parts.len(), "{warnings:#?}");
    }

    /// What is right for each question, without its marks.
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
            .map(|section| section.minimum.map(|marks| marks.to_string()).unwrap_or_default())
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
        accepted: vec![TextShare {
            text: "-".to_owned(),
            share: Share::ALL,
        }],
        is_case_sensitive: false,
    });
    let untouched = damaged.corrected("item,key\n1,B\n2,\n");
    assert_eq!(untouched.right(), ["42", "-"]);
    untouched.assert_warns(&["question 2 is an essay, but an earlier correction gave it a key"]);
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

/// Two questions in Marathi and four in Maths, all with the key `old`.
fn sections(numbers: [&str; 6]) -> Exam {
    let names = ["Marathi", "Marathi", "Maths", "Maths", "Maths", "Maths"];
    let rows = (1..).zip(names).zip(numbers);
    let rows: Vec<String> = rows
        .map(|((row, section), number)| format!("{section},{number},A,Sum {row}?,old,new\n"))
        .collect();
    Exam::of_table(&format!("section,item,key,stem,a,b\n{}", rows.concat()))
}

/// The numbers of the questions that these rows give the key `new`.
fn named(exam: &Exam, rows: &str) -> Vec<usize> {
    let right = exam.corrected(&format!("section,item,key\n{rows}\n")).right();
    (1..)
        .zip(right)
        .filter(|(_, right)| right == "new")
        .map(|(no, _)| no)
        .collect()
}

#[test]
fn where_numbers_begin_again_the_section_counts() {
    let exam = sections(["1", "2", "1", "2", "3", "4"]);
    assert_eq!(named(&exam, "Maths,1,B"), [3]);
    assert_eq!(named(&exam, "Marathi,1,B\nmaths,Q.1,B\nsame,३,B"), [1, 3, 5]);
    assert_eq!(named(&exam, ",3,B"), [3]);
    assert_eq!(
        named(&exam, "Maths,3,B\nMaths,6,B"),
        [3, 6],
        "only the paper's numbers fit"
    );
    assert_eq!(named(&exam, "Maths,3,B"), [5]);
    exam.corrected("section,item,key\nMaths,3,B\n")
        .assert_warns(&["taken as question 5 of the whole paper, but could also mean question 3"]);
    exam.assert_refuses(
        "section,item,key\nMaths,1,B\nMaths,6,B\n",
        "line 3, column item: the section `Maths` has no question 6",
    );
    exam.assert_refuses(
        "section,item,key\nMaths,1,B\n,2,B\n",
        "line 3, column section: is empty",
    );
    exam.assert_refuses(
        "section,item,dropped\nMusic,2,yes\n",
        "`Music` is not a section of this paper; write one of `Marathi`, `Maths`",
    );
    exam.assert_refuses("item,key\nMaths 1,B\n", "is not an item of this paper");
    assert_eq!(
        named(&sections(["1", "2", "4", "2", "7", "1"]), "Maths,1,B\nMaths,7,B"),
        [5, 6]
    );
}

#[test]
fn where_numbers_run_through_the_section_must_fit() {
    let exam = sections(["1", "2", "3", "4", "5", "6"]);
    assert_eq!(named(&exam, "Maths,3,B\n,1,B"), [1, 3]);
    exam.corrected("section,item,key\nMaths,3,B\n").assert_warns(&[]);
    exam.assert_refuses(
        "section,item,key\nMaths,1,B\n",
        "does not stand in the section `Maths`",
    );
}

#[test]
fn numbers_within_sections_are_not_guessed_for_a_paper_that_did_not_keep_them() {
    let exam = sections(["1", "2", "1", "2", "3", "4"]).sealed_earlier();
    exam.assert_refuses("section,item,key\nMaths,1,B\n", "(in this section: from 3 to 6)");
    assert_eq!(named(&exam, "Maths,3,B"), [3]);
    exam.corrected("section,item,key\nMaths,3,B\n")
        .assert_warns(&["could also mean question 5"]);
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

const RIVERS: &str =
    "kind,marks,stem,a,b,c\nmatch,3,Match.,Pune -> Godavari,Nashik -> Mutha,Sangli -> Krishna\n";
const RIGHT_RIVERS: [&str; 1] = ["Pune with Mutha, Nashik with Godavari, Sangli with Krishna"];
const RIVERS_IN_WORDS: &str = "item,key\n1,Pune -> Mutha; nashik → GODAVARI;Sangli=>Krishna\n";

#[test]
fn pairs_are_named_by_the_files_order_or_by_their_words() {
    let gift = "Match. {\n=Pune -> Godavari\n=Nashik -> Mutha\n=Sangli -> Krishna\n}\n";
    for exam in [Exam::of_table(RIVERS), Exam::of("paper.gift", gift)] {
        let corrected = exam.corrected("item,key\n1,1-2;2-1;3-3\n");
        assert_eq!(corrected.right(), RIGHT_RIVERS);
        corrected.assert_warns(&[]);
        assert_eq!(exam.corrected(RIVERS_IN_WORDS).right(), RIGHT_RIVERS);
        assert_eq!(corrected.corrected("item,key\n1,1-1;2-2;3-3\n").0.key, exam.0.key);
        exam.corrected("item,key\n1,1-2;2-1\n")
            .assert_warns(&["it replaces all pairs"]);
        exam.assert_refuses("item,key\n1,1-4\n", "`1-4` is no pair that the item has");
        exam.assert_refuses("item,key\n1,1-C\n", "`1-C` is no pair that the item has");
        exam.assert_refuses("item,key\n1,Pune -> Tapi\n", "`Tapi` does not stand on the right");
        exam.assert_refuses("item,key\n1,1-2;Pune -> Mutha\n", "is named twice");
    }
}

#[test]
fn a_place_counts_lines_with_equal_answers_and_lines_without_a_prompt() {
    let exam = Exam::of_table(
        "kind,stem,a,b,c,d\nmatch,Match.,Nashik -> Godavari,-> Tapi,Nanded -> Godavari,Surat -> Krishna\n",
    );
    let right = exam.corrected("item,key\n1,1-3;3-1;4-2\n").right();
    assert_eq!(
        right,
        ["Nashik with Godavari, Nanded with Godavari, Surat with Tapi"]
    );
    exam.assert_refuses("item,key\n1,2-2\n", "is no pair");
}

#[test]
fn pairs_of_a_paper_that_did_not_keep_their_order_are_named_by_words_alone() {
    let exam = Exam::of_table(RIVERS).sealed_earlier();
    exam.assert_refuses("item,key\n1,1-2;2-1;3-3\n", "write each pair in its words");
    assert_eq!(exam.corrected(RIVERS_IN_WORDS).right(), RIGHT_RIVERS);
}

#[test]
fn other_marks_reach_the_pairs_that_are_accepted_besides() {
    let exam = Exam::of_table(RIVERS).corrected("item,also\n1,1-2;2-1;3-3\n");
    let item = &exam.corrected("item,marks\n1,6\n").0.key.items[&ItemNo(1)];
    assert!(matches!(&item.also[..], [Key::Pairs(pairs)] if pairs.each.to_string() == "2"));
}

/// A shuffled QTI interaction over the numbers one to four.
fn four_numbers(interaction: &str, choice: &str, declared: &str, right: &str) -> Exam {
    let choices = ["one", "two", "three", "four"]
        .map(|word| format!("<{choice} identifier='{word}'>{word}</{choice}>"));
    Exam::of_qti(
        &format!(
            "<responseDeclaration identifier='RESPONSE' {declared}><correctResponse>{right}</correctResponse></responseDeclaration>"
        ),
        &format!(
            "<{interaction} responseIdentifier='RESPONSE' shuffle='true'><prompt>Which?</prompt>{}</{interaction}>",
            choices.concat()
        ),
        "match_correct",
    )
}

fn qti_order() -> Exam {
    let right = "<value>one</value><value>two</value><value>three</value><value>four</value>";
    four_numbers(
        "orderInteraction",
        "simpleChoice",
        "cardinality='ordered' baseType='identifier'",
        right,
    )
}

#[test]
fn an_order_is_named_by_the_letters_of_the_file() {
    let table = Exam::of_table("kind,key,stem,a,b,c,d\norder,B;A;C;D,Sort.,one,two,three,four\n");
    for exam in [table, qti_order()] {
        assert_eq!(
            exam.corrected("item,key\n1,D;A;C;B\n").right(),
            ["four, then one, then three, then two"]
        );
    }
}

#[test]
fn a_pair_within_one_list_is_the_same_from_either_end() {
    let declared = "cardinality='multiple' baseType='pair'";
    let exam = four_numbers(
        "associateInteraction",
        "simpleAssociableChoice",
        declared,
        "<value>one two</value>",
    );
    let keys = ["1-3", "3-1", "three one", "one -> three"]
        .map(|cell| exam.corrected(&format!("item,key\n1,{cell}\n")).0.key);
    assert!(keys.iter().all(|key| *key == keys[0]));
    let key = keys[0].items[&ItemNo(1)].key.itself();
    assert!(matches!(key, Key::Pairs(right) if right.pairs.iter().all(|(first, second)| first < second)));
}

#[test]
fn the_analysis_has_words_where_ids_are_not_the_places_of_the_file() {
    let analysed = |exam: &Exam, response: &Response| {
        let mut analysis = Analysis::new([(ItemNo(1), 1.into())].into(), Groups::default());
        let score = ItemScore {
            marks: 1.into(),
            verdict: Verdict::Right,
        };
        analysis.add(&Taken {
            candidate: CandidateId(1),
            district: DistrictId(1),
            total: 1.into(),
            items: &[(ItemNo(1), score)].into(),
            responses: &[(ItemNo(1), response)].into(),
            order: &[],
        });
        let given = analysis
            .report_in_words(&exam.0.paper, &exam.0.key)
            .remove(0)
            .given
            .remove(0);
        [given.given, given.words]
    };
    let response = |json| serde_json::from_str(json).unwrap();
    assert_eq!(
        analysed(&Exam::of_table(RIVERS), &response(r#"{"pairs":[[1,3]]}"#)),
        ["1-3", "Pune with Mutha"]
    );
    assert_eq!(
        analysed(&Exam::of_table(ESSAY), &response(r#"{"choice":2}"#)),
        ["2", ""]
    );
    let exam = qti_order().corrected("item,key\n1,D;A;C;B\n");
    let Key::Order(right) = exam.0.key.items[&ItemNo(1)].key.itself() else {
        panic!("an order has an order as its key");
    };
    assert_eq!(
        analysed(&exam, &Response::Order(right.clone()))[1],
        exam.right()[0]
    );
}

#[test]
fn a_minimum_in_a_questions_row_is_taken() {
    let exam = sections(["1", "2", "3", "4", "5", "6"]);
    let corrected = exam.corrected("item,dropped,section,minimum\n1,yes,Marathi,1\n2,,Marathi,1\n3,,,2.5\n");
    assert_eq!(corrected.minimums(), ["1", "2.5"]);
    corrected.assert_warns(&[]);
    assert_eq!(
        corrected
            .corrected("item,section,minimum\n1,Marathi,\n3,,None\n")
            .minimums(),
        ["1", ""]
    );
    exam.assert_refuses(
        "item,minimum\n1,1\n2,2\n",
        "line 3, column minimum: section `Marathi` has another minimum in line 2",
    );
    exam.assert_refuses(
        "item,key,section,minimum\n,B,Maths,2\n",
        "write the item's number",
    );
    Exam::of_table(ESSAY).assert_refuses("item,minimum\n1,1\n", "stands in no section");
}

#[test]
fn a_minimum_that_nobody_can_reach_is_warned_of_at_check_import_and_correction() {
    let table =
        |minimum: &str| format!("section,minimum,key,stem,a,b\nS,{minimum},A,One?,p,q\nS,,A,Two?,p,q\n");
    let checked = |minimum| report(Format::Csv, table(minimum).as_bytes(), "en");
    let too_much = "the section `S` asks for at least 2.5 marks, but its questions that count bring only 2,";
    let found = checked("2.5");
    assert!(found.is_good() && found.findings.len() == 1 && found.findings[0].problem.contains(too_much));
    Exam::of_table(&table("2.5")).assert_warns(&[too_much]);

    assert_eq!(checked("2").findings, []);
    let exam = Exam::of_table(&table("2"));
    exam.assert_warns(&[]);
    exam.corrected("item,bonus\n1,yes\n").assert_warns(&[]);
    exam.corrected("section,minimum\nS,2.5\n")
        .assert_warns(&[too_much]);
    exam.corrected("item,dropped\n1,yes\n")
        .assert_warns(&["bring only 1,"]);
    exam.corrected("item,marks\n1,0.5\n")
        .assert_warns(&["bring only 1.5,"]);
}

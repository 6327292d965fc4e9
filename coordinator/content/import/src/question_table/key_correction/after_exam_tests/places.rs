//! Tests of pairs and orders, whose ids in the paper differ from their positions in the board's file.

use papers::{
    Key,
    analysis::{Analysis, Groups, Taken},
    scoring::{ItemScore, Verdict},
};
use protocol::{
    ids::{CandidateId, DistrictId, ItemNo},
    response::Response,
};

use super::{ESSAY, Exam};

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
        exam.assert_refuses("item,key\n1,1-4\n", "`1-4` is no pair that the question has");
        exam.assert_refuses("item,key\n1,1-C\n", "`1-C` is no pair that the question has");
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

/// Builds an exam with a shuffled QTI interaction over the numbers one to four.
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

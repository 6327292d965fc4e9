use proptest::prelude::*;

use super::*;

fn drafts(text: &str) -> Drafts {
    read(text.as_bytes(), "en").unwrap_or_else(|refusal| panic!("{refusal}"))
}

#[test]
fn questions_are_read_with_their_options_and_the_right_one() {
    let read =
        drafts("How many?\nCount them.\nA. one\nB) two\nANSWER: B\n\nWhich?\nA) x\nB) y\nC)\nANSWER: A\n");
    assert_eq!(read.refused, []);
    let lines: Vec<u64> = read.drafts.iter().map(|draft| draft.line).collect();
    assert_eq!(lines, [1, 7]);
    assert_eq!(read.drafts[0].stem["en"].written(), "How many?\nCount them.");
    let Interaction::Choice(options) = &read.drafts[0].interaction else {
        panic!("one choice")
    };
    let right: Vec<bool> = options
        .iter()
        .map(|option| option.fraction == Fraction::ALL)
        .collect();
    assert_eq!(right, [false, true]);
    assert_eq!(options[1].text["en"].written(), "two");
}

#[test]
fn a_faulty_question_is_told_by_line_and_leaves_the_others() {
    let text = "Q1\nA. a\nC. c\nANSWER: A\nQ2\nA. a\nB. b\nANSWER: C\nANSWER: A\nQ4\nA. a\nB. b\nwhat is this\nANSWER: A\nQ5\nA. a\nB. b\nANSWER: A, B\nQ6\nA. a\nB. b\nANSWER: B\nQ7\nA. a\nB. b\n";
    let read = drafts(text);
    assert_eq!(read.drafts.len(), 1);
    let message: Vec<String> = read.refused.iter().map(ToString::to_string).collect();
    for (refusal, expected) in message.iter().zip([
        "line 3: question `Q1`: option C stands where option B belongs",
        "line 8: question `Q2`: `C` is not one of the options",
        "line 9: a question: the question has no text",
        "line 13: question `Q4`: `what is this` stands after the options",
        "line 18: question `Q5`: `A, B` is not one of the options",
        "line 23: question `Q7`: the question has no line `ANSWER: `",
    ]) {
        assert!(refusal.starts_with(expected), "{refusal}\n  not {expected}");
    }
    assert_eq!(message.len(), 6);
}

proptest! {
    #[test]
    fn no_text_makes_the_reader_panic(text in "(ANSWER: [A-C]\n|[A-Z][.)] x\n|[^\n]{0,5}\n|\n){0,20}") {
        let _ = read(text.as_bytes(), "en");
    }
}

#[test]
fn what_stands_above_a_question_is_named_and_an_answer_may_end_with_a_point() {
    let text = "Biology, set A\n\nWhich is a river?\nA. Tapi\nB. Pune\nANSWER: A.\n\nWhich is a town?\nA. Tapi\nB. Pune\nANSWER: (B)\n";
    let read = read(text.as_bytes(), "en").unwrap();
    let remarks: Vec<usize> = read.drafts.iter().map(|draft| draft.remarks.len()).collect();
    assert_eq!(remarks, [1, 0]);
}

#[test]
fn other_words_for_the_answer_are_understood_before_a_letter_alone() {
    let read = read(
        "Which?\nA. x\nB. y\nAns: b\n\nकोणती?\nA. x\nB. y\nउत्तर: A\n".as_bytes(),
        "en",
    );
    let drafts = read.unwrap_or_else(|refusal| panic!("{refusal}"));
    assert_eq!((drafts.drafts.len(), drafts.refused.len()), (2, 0));
}

fn stems(numbers: &[&str]) -> Vec<String> {
    let questions = numbers
        .iter()
        .map(|number| format!("{number}Which?\nA. x\nB. y\nANSWER: A\n"));
    let read = drafts(&questions.collect::<String>());
    read.drafts.iter().map(|draft| draft.stem["en"].text()).collect()
}

#[test]
fn the_numbers_of_questions_are_taken_off_as_in_tables() {
    for numbers in [
        ["Q1. ", "Q2. "],
        ["21) ", "22) "],
        ["Question 4:\n", "Question 5:\n"],
        ["", "Q.9. "],
    ] {
        assert_eq!(stems(&numbers), ["Which?"; 2]);
    }
    assert_eq!(stems(&["1. ", "2. ", ""]), ["Which?"; 3]);
    assert_eq!(stems(&["1947. ", ""]), ["1947. Which?", "Which?"]);
    assert_eq!(
        stems(&["1. It flows.\n2. It is long.\n"]),
        ["1. It flows.\n2. It is long.\nWhich?"]
    );
}

#[test]
fn a_missing_answer_names_every_question_that_is_lost_with_it() {
    let read = drafts(
        "One?\nA. a\nB. b\n\nTwo?\nA. a\nB. b\nAnswer - B\nThree?\nA. a\nB. b\nANSWER: A\nFour?\nA. a\nB. b\nANSWER: B\n",
    );
    let named: Vec<&str> = read.refused.iter().map(|refusal| refusal.what.as_str()).collect();
    assert_eq!(named, ["question `One?`", "question `Two?`", "question `Three?`"]);
    assert_eq!(read.drafts.len(), 1);
}

#[test]
fn a_category_or_a_name_of_gift_is_no_part_of_a_question() {
    for first in ["$CATEGORY: Rivers\n", "::r1:: "] {
        let read = drafts(&format!("{first}Which?\nA. x\nB. y\nANSWER: A\n"));
        assert!(read.refused[0].why.contains("candidates would see it"));
    }
}

#[test]
fn a_heading_directly_above_a_question_is_named() {
    let remarks = |above| {
        drafts(&format!("{above}Which?\nA. x\nB. y\nANSWER: A\n")).drafts[0]
            .remarks
            .len()
    };
    assert_eq!(["Section B:\n", "गणित\n", "Science\n1. "].map(remarks), [1; 3]);
    assert_eq!(
        ["", "It flows.\n", "Question 1:\n", "Consider\n1. One\n2. Two\n"].map(remarks),
        [0; 4]
    );
}

//! Habits of teachers that any reader understands, and the lines that only look like them.

use super::*;
use crate::{
    decisions::Decisions,
    documents::document::{self, Container, File, Joined, Reading},
    review::{Status, review},
};

fn read(text: &str) -> Result<Imported, String> {
    import("a.docx", &pasted(&text.replace('¶', "\n")))
}

fn joined(bytes: &[u8]) -> Joined {
    let file = File {
        name: "a.docx",
        bytes,
        container: Container::Word,
    };
    document::read(
        &[file],
        &mut Reading::new(1 << 20, None),
        "en",
        &Options::default(),
    )
    .unwrap()
}

#[test]
fn an_outline_level_counts_only_outside_of_questions() {
    let cases = [
        (
            "1. What prints?¶^int a;¶^}¶(a) x¶(b) y¶^Loops¶2. Who?¶(a) x¶(b) y¶Answer key¶1. a¶2. b",
            "What prints? int a; }|*x|y // Loops: Who?|x|*y",
        ),
        (
            "^1. Rivers¶^1. What prints?¶^1. a {¶^2. }¶^A. x¶^B. y¶^Ans: B",
            "1. Rivers: What prints? 1. a { 2. }|x|*y",
        ),
        (
            "^1. Find the output¶^print(3)¶1. x¶2. y¶Ans: 2",
            "Find the output print(3)|x|*y",
        ),
        (
            "Q. What prints?¶^print(30)¶Ans: 30.5",
            "What prints? print(30)=30.5",
        ),
        (
            "1. Which?¶A. x¶B. y¶^C. Lakes¶2. Who?¶A. x¶B. y¶Answers: 1-a, 2-b",
            "Which?|*x|y // C. Lakes: Who?|x|*y",
        ),
        (
            "1. Which?¶(a) x (b) y¶Ans: a¶Explanation:¶^class A¶^}¶^Lakes¶2. Who?¶(a) x (b) y¶Ans: b",
            "Which?|*x|y // Lakes: Who?|x|*y",
        ),
        (
            "1. Which?¶(a) x (b) y¶Ans: a¶2. Write an essay.¶^Lakes¶1. Who?¶(a) x (b) y¶Ans: b",
            "!question 2: it has no options",
        ),
    ];
    assert_all(cases.map(|(text, expected)| (read(text), expected)));
    let commented = import(
        "a.txt",
        b"1. What prints?\n# add them\nprint(3)\n(a) x\n(b) y\nAns: b",
    );
    assert_eq!(shown(commented), "What prints? # add them print(3)|x|*y");
}

#[test]
fn a_question_without_words_is_held_back_until_the_setter_confirms_it() {
    let cases = [
        ("1. }¶(a) x (b) y¶Ans: a", "!its text `}` has no words"),
        ("1. 2, 4, 8, ?¶(a) x (b) y¶Ans: a", "2, 4, 8, ?|*x|y"),
        ("1. ↑ → ↓ ?¶(a) x (b) y¶Ans: a", "↑ → ↓ ?|*x|y"),
        (
            "Passage (Q. 1): It ___.¶1. ____¶(a) x (b) y¶Ans: a",
            "{It ___.} ____|*x|y",
        ),
    ];
    assert_all(cases.map(|(text, expected)| (read(text), expected)));
}

#[test]
fn a_question_below_a_refusal_or_unlabelled_text_is_one_to_look_at() {
    for (above, is_warned) in [
        ("1. Which?¶(a) x (b) y", true),
        ("1. Which?¶(a) x (b) y¶Ans: a¶A train leaves at five.", true),
        (
            "1. Which?¶(a) x (b) y¶Ans: a¶Explanation: So.¶Consider:¶1. Bats fly.",
            true,
        ),
        (
            "1. Which?¶(a) x (b) y¶Ans: a¶Explanation: So.¶It is in the book.",
            false,
        ),
        ("1. Which?¶(a) x (b) y¶Ans: a¶QuestionID : 501", false),
        ("Modern College¶1. Which?¶(a) x (b) y¶Ans: a", false),
    ] {
        let file = docx(&format!("{above}¶2. Who?¶(a) x (b) y¶Ans: b").replace('¶', "\n"));
        let doubts = review(
            source("a.docx", &file),
            &Options::default(),
            &Decisions::default(),
        )
        .unwrap()
        .doubts;
        let own = doubts.iter().find(|doubt| doubt.place == "question 2");
        assert_eq!(
            own.map(|doubt| doubt.status),
            is_warned.then_some(Status::Warned),
            "{above}"
        );
    }
}

#[test]
fn the_reason_behind_a_key_is_the_explanation() {
    for (key, reason) in [
        ("(b) - It pumps blood.", "It pumps blood."),
        ("b – It pumps blood.", "It pumps blood."),
        ("B: It pumps blood.", "It pumps blood."),
        ("(b) Heart - It pumps blood.", "It pumps blood."),
        ("(b) because it pumps", "because it pumps"),
        ("Ans: b - It pumps blood.", "It pumps blood."),
        ("Answer: B. Heart. It pumps blood.", "It pumps blood."),
        ("Answer: Heart, because it pumps", "because it pumps"),
        ("Correct Answer:\n(b) - It pumps blood.", "It pumps blood."),
        ("Ans: b - Heart", ""),
    ] {
        let file = docx(&format!("1. Which?\na. Liver\nb. Heart\n{key}"));
        let joined = joined(&file);
        let explanation = joined.origins[0].explanation.get("en");
        let explanation = explanation.map(|nodes| crate::explanation::readable(nodes));
        assert_eq!(explanation.unwrap_or_default(), reason, "{key}");
        assert_eq!(shown(import("a.docx", &file)), "Which?|Liver|*Heart", "{key}");
    }
}

#[test]
fn a_refused_question_leaves_its_words_for_the_workbook() {
    let file = docx(
        "# Rivers\n1. Which? [2 marks]\n(a) x\n(b) y\nNone\nAns: b\n2. Who?\n(a) x\n(c) z\nAns: c\n3. Why?\n(a) x (b) y\nAns: a",
    );
    let questions = joined(&file);
    let rows = questions.remains.iter().map(|one| {
        let options: Vec<String> = one.options.iter().map(|option| option["en"].text()).collect();
        let (stem, options) = (one.stem["en"].text(), options.join(","));
        format!(
            "{}|{}|{stem}|{options}|{}|{}",
            one.line, one.section, one.key, one.marks
        )
    });
    assert_eq!(
        rows.collect::<Vec<_>>(),
        ["1|Rivers|Which?|x,y,None|B|2", "2|Rivers|Who?\n(a) x\n(c) z||c|"]
    );
    assert_eq!(questions.remains[1].problems, [questions.errors[1].text.clone()]);
}

fn is_warned(text: &str) -> bool {
    let file = docx(&text.replace('¶', "\n"));
    assert!(import("a.docx", &file).is_ok(), "{text}");
    let reviewed = review(
        source("a.docx", &file),
        &Options::default(),
        &Decisions::default(),
    );
    reviewed
        .unwrap()
        .doubts
        .iter()
        .any(|doubt| doubt.status == Status::Warned)
}

#[test]
fn a_reason_that_may_hold_a_second_key_is_warned_of() {
    for (key, expected) in [
        ("b - Godavari, d - Mula", true),
        ("b (d is also accepted)", true),
        ("b - d is also correct", true),
        ("b - a is right too", true),
        ("b - Mula is also correct", true),
        ("(b) - a river flows there", false),
        ("b - It is a long river.", false),
        ("(c) Vitamin D", false),
        ("2", false),
    ] {
        let text = format!("1. Which?¶(a) Pune¶(b) Godavari¶(c) Vitamin D¶(d) Mula¶Ans: {key}");
        assert_eq!(is_warned(&text), expected, "{key}");
    }
    assert!(is_warned(
        "१. नद्या कोणत्या?¶अ) पुणे¶ब) तापी¶क) ठाणे¶ड) मुळा¶उत्तर: ब - तापी, ड - मुळा"
    ));
}

#[test]
fn a_reason_in_the_key_of_a_blank_is_warned_of() {
    for (key, expected) in [
        ("Mumbai - it has Mantralaya", true),
        ("Mumbai - capital", true),
        ("water because it is cold", true),
        ("मुंबई कारण तेथे मंत्रालय आहे", true),
        ("Navi Mumbai | Bombay", false),
    ] {
        assert_eq!(
            is_warned(&format!("1. It is ____.¶Ans: {key}")),
            expected,
            "{key}"
        );
    }
}

#[test]
fn a_program_stays_whole_in_a_passage_and_above_options() {
    let cases = [
        (
            "Directions (Q. 1-2): Read.¶x = 2¶^x = x * 2¶print(x)¶1. What?¶(a) x (b) y¶Ans: a¶^Lakes¶3. Who?¶(a) x (b) y¶Ans: b",
            "{Read. x = 2 x = x * 2 print(x)} What?|*x|y // Lakes: Who?|x|*y",
        ),
        (
            "Passage: Read.¶x = 2¶^# double it¶^x = x * 2¶1. What?¶(a) x (b) y¶Ans: a",
            "{Read. x = 2 # double it x = x * 2} What?|*x|y",
        ),
        (
            "Directions: Answer all.¶^Lakes¶1. What?¶(a) x (b) y¶Ans: a",
            "Lakes: What?|*x|y",
        ),
        (
            "1. What?¶ans = 5¶^ans = 6¶^print(ans)¶(a) x¶(b) y¶Ans: b",
            "What? ans = 5 ans = 6 print(ans)|x|*y",
        ),
        (
            "1. What?¶(a) x¶(b) y¶ans = b¶2. How many?¶ans = 50¶3. Who?¶(a) x¶(b) y¶ans = a",
            "What?|x|*y // How many?=50 // Who?|*x|y",
        ),
    ];
    assert_all(cases.map(|(text, expected)| (read(text), expected)));
}

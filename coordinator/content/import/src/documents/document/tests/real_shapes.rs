//! Small files that have the flaws of papers which teachers saved in Word.

use super::*;
use crate::documents::word::writer::{paragraph, paragraphs, run};

/// The file, its questions, a part of its only error, and a part of each warning.
const FILES: [(&str, &str, &str, &[&str]); 18] = [
    (
        "s2-red-is-wrong",
        "Koyna|*Raigad|Lonar|Tadoba // *Lonar|Wardha",
        "question 1: several of its options are marked",
        &["follows the refused question 1"],
    ),
    (
        "s5-bold-second-line",
        "|*We came home and slept // Which word is a noun?|*table",
        "",
        &["was joined"],
    ),
    (
        "s6-heading-after-hint",
        "LEVEL 1: How many legs // LEVEL 2: How many chambers",
        "",
        &["`LEVEL 1`, `LEVEL 2`"],
    ),
    ("s7-indentation", "|*0 1 x|", "", &[]),
    (
        "r1a-bank-lines",
        "|*Carbon dioxide|Helium // |*Heart|Liver|Lung",
        "",
        &["`Your Answer :` and 1 like it"],
    ),
    ("r1b-tick-before-answer", "|*Seven|Eight // |*Twelve|", "", &[]),
    (
        "r1c-source-line",
        "|*Pune|Nagpur|Akola|Latur // |*Nagpur|Akola|Latur",
        "",
        &["(Pre) 2014` and 1 like it"],
    ),
    ("r1d-hint-explanation", "|*Root|Petal // |Bark|*Leaf", "", &[]),
    (
        "r2-true-false-and-number",
        "|*0.5|0.45 // |*True|False // |True|*False // ____.=18",
        "",
        &[],
    ),
    (
        "r3a-first-has-no-number",
        "|five|*six // |*eight|six",
        "question 1: it has no number",
        &["follows the refused question 1"],
    ),
    (
        "r3b-one-long-heading",
        "|*a kilogram // in all?|*24|12 // |*a mile",
        "",
        &[],
    ),
    (
        "r4-numbers-begin-again",
        "|*e // |*7| // |*monsoon| // |*rupee",
        "",
        &["the numbers begin again"],
    ),
    ("r5a-tick-is-the-key", "|*Enter|Alt // |*Printer|Speaker", "", &[]),
    ("r5b-star-is-no-tick", "|*notes.*|notes|", "", &[]),
    (
        "r6a-key-list-after-open-question",
        "|*5|8 // |*12|36 // ____.=81",
        "",
        &[],
    ),
    ("r6b-answer-sheet", "|*3|6 // |*9|20", "", &[]),
    (
        "r7-last-option-wraps",
        "by a colour.|*They tell it by a dance.",
        "",
        &[],
    ),
    (
        "r8-ordinary-font",
        "an even number?|3|*4",
        "",
        &["Souvenir Lt BT"],
    ),
];

fn by_emphasis() -> Options {
    Options {
        key_from_emphasis: true,
        ..Options::default()
    }
}

#[test]
fn each_file_gives_its_questions_and_says_no_more_than_it_must() {
    let Some(folder) = fixtures::shared("data/real-file-shapes") else {
        return;
    };
    for (name, questions, error, warnings) in FILES {
        let bytes = std::fs::read(folder.join(format!("{name}.docx"))).unwrap();
        let is_marked = ["s2", "s5", "r5a"].iter().any(|start| name.starts_with(start));
        let options = if is_marked {
            by_emphasis()
        } else {
            Options::default()
        };
        let read = read_with(
            source("a.docx", &bytes),
            &|_| None,
            &options,
            &Decisions::default(),
        )
        .unwrap_or_else(|why| panic!("{name}: {why}"));
        assert_eq!(
            read.errors.count(),
            usize::from(!error.is_empty()),
            "{name}: {}",
            read.errors
        );
        assert!(read.errors.to_string().contains(error), "{name}: {}", read.errors);
        let said = &read.imported.warnings;
        let is_said = said
            .iter()
            .zip(warnings)
            .all(|(one, part)| one.problem.contains(part));
        assert!(is_said && said.len() == warnings.len(), "{name}: {said:?}");
        if name.starts_with("s7") {
            assert!(
                read.imported.paper.items[0].stem["en"]
                    .ends_with(":\n\u{a0}\u{a0}\u{a0}\u{a0}print(i)\nprint(\"x\")")
            );
        }
        let found = shown(Ok(read.imported));
        let (own, expected) = (found.split(" // "), questions.split(" // "));
        let is_same = own.clone().count() == expected.clone().count()
            && own.zip(expected).all(|(own, part)| own.contains(part));
        assert!(is_same && !found.contains("201"), "{name}: {found}");
    }
}

/// Lines that begin with `*` are bold.
fn with_bold(text: &str) -> Result<Imported, String> {
    let line = |line: &str| {
        line.strip_prefix('*').map_or_else(
            || paragraphs(line),
            |bold| paragraph("Normal", &run("<w:b/>", bold)),
        )
    };
    import_with(
        "a.docx",
        &writer::document(&text.split('¶').map(line).collect::<String>()).unwrap(),
        &by_emphasis(),
    )
}

#[test]
fn a_bold_line_is_a_heading_only_where_it_can_be_nothing_else() {
    let cases = [
        (
            "१. कोणते?¶अ) तो आला¶*ब) आम्ही घरी¶*आलो¶२. कोण?¶*अ) राम¶ब) सीता",
            "!`आलो` stands below its options",
        ),
        (
            "*Physics¶1. Which?¶(a) x (b) y¶Ans: a¶Hint: So.¶*Chemistry¶2. Who?¶(a) x (b) y¶Ans: a",
            "Physics: Which?|*x|y // Chemistry: Who?|*x|y",
        ),
        (
            "*Physics¶1. Which?¶(a) x (b) y¶Ans: a¶Hint: So.¶*Hence it is so¶2. Who?¶(a) Tapi (b) y¶Ans: a¶Hint: So.¶*Tapi¶3. Why?¶(a) x (b) y¶Ans: a",
            "Physics: Which?|*x|y // Physics: Who?|*Tapi|y // Physics: Why?|*x|y",
        ),
        (
            "1. Which?¶(a) x (b) y¶*CTET 2014¶Ans: a¶2. Who?¶(a) x (b) y¶*MH TET 2019¶Ans: a",
            "Which?|*x|y // Who?|*x|y",
        ),
    ];
    assert_all(cases.map(|(text, expected)| (with_bold(text), expected)));
}

#[test]
fn an_unknown_font_is_trusted_only_for_english() {
    let read = |text| {
        let stem = paragraph("Normal", &run(r#"<w:rFonts w:ascii="Shree Ratna"/>"#, text));
        import(
            "a.docx",
            &writer::document(&(stem + &paragraphs("(a) x (b) y\nAns: a"))).unwrap(),
        )
    };
    assert_all([
        (read("1. Which of the two?"), "Which of the two?|*x|y"),
        (read("1. Hkkjr dh jkt/kkuh D;k gS?"), "!Shree Ratna"),
        (read("1. Which of the two is ´ÖÖ¸üŸÖ?"), "!Shree Ratna"),
    ]);
}

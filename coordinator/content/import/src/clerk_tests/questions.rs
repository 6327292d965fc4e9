//! Tests of question files as teachers save them. They check what a candidate would see and which answer is right, or
//! why the file is refused.

use super::{assert_refused, imported, message};
use crate::csv;

const RIVERS: &str = "Which river is the longest? [Tapi / Godavari / Mula] = Godavari\n";
const TABLE: &str = "Geography: Which river is the longest? [Tapi / Godavari / Mula] = Godavari\n\
    Geography: Which town lies on the coast? [Ratnagiri / Satara / Jalna] = Ratnagiri\n\
    Arithmetic: How much is a quarter of 48? [] = 12\n";
const FOUR_OPTIONS: &str = "Which river is the longest? [Tapi / Godavari / Mula / Ulhas] = Godavari\n\
    Which town lies on the coast? [Ratnagiri / Satara / Jalna / Latur] = Ratnagiri\n";
const RIVER_AND_MOUNTAIN: &str = "Which of these is a river? [Tapi / Satpura] = Tapi\n\
    Which of these is a mountain? [Mula / Kalsubai] = Kalsubai\n";
const SECTIONS: &str =
    "Algebra: How much is a and a? [2a / a2] = 2a\nGeometry: How many corners has a square? [4 / 5] = 4\n";

/// Files that are accepted, each with the expected output of `message`.
const PAPERS: [(&str, &str); 49] = [
    (
        "names-with-initials.csv",
        "Who wrote the draft of the Constitution? [A. P. J. Abdul Kalam / B. R. Ambedkar / C. V. Raman / D. K. Karve] = B. R. Ambedkar\n\
         How much is 3 / 2? [1.5 / 2.5 / 3.5 / 4.5] = 1.5\n",
    ),
    (
        "both-1-and-2.csv",
        "Which rivers flow through Pune? [(1) Mula / (2) Mutha / (3) Tapi / (4) Both 1 and 2] in this order = (4) Both 1 and 2\n\
         Which rivers flow through Pune? [Mula / Mutha / Tapi / 1 & 2] in this order = 1 & 2\n\
         Which rivers flow through Nashik? [(1) Godavari / (2) Darna / (3) Tapi / (4) Option 1 and 2] in this order = (4) Option 1 and 2\n\
         Which of these is right? [Mula / Mutha / Tapi / Only 3] in this order = Only 3\n\
         line 3: the same text stands in line 2 with other answers; check that both are meant\n",
    ),
    (
        "another-question.gift",
        "Which river is the longest? [Godavari / Tapi] = Godavari\nLook at question 2. Where does that river rise? [Betul / Pune] = Betul\n\
         questions in this order\n",
    ),
    ("aiken-answer-in-small-letters.txt", RIVERS),
    (
        "tex-in-moodle.xml",
        "What is half of <math><mfrac><mn>1<mn>2? [<math><mfrac><mn>1<mn>4 / <math><mfrac><mn>2<mn>2] = 1/4\n",
    ),
    (
        "tex.csv",
        "What is half of a half? [<math><mfrac><mn>1<mn>4 / <math><mfrac><mn>1<mn>2 / <math><mfrac><mn>2<mn>2] = 1/4\n\
         How much is <math><msup><mi>x<mn>2 if <math><mi>x<mo>=<mn>3? [5 / 6 / 9] = 9\n",
    ),
    ("aiken-small-options.txt", RIVERS),
    ("aiken-without-space.txt", RIVERS),
    ("word.docx", RIVERS),
    ("answer-in-brackets.csv", FOUR_OPTIONS),
    (
        "answer-with-less-than.gift",
        "Write with a sign: a is smaller than b. [] = a<b\nWrite with signs: x lies between a and b. [] = a<x<b\n",
    ),
    (
        "answers-not-to-be-shuffled.xml",
        "Which of these are rivers? [Tapi / Mula / Both of the above / None of these] in this order = Both of the above\n",
    ),
    (
        "both-a-and-b.csv",
        "Which of these are rivers? [(A) Tapi / (B) Mula / (C) Both A and B / (D) None of these] in this order = (C) Both A and B\n\
         Which of these are towns? [Satara / Latur / Jalna / All of the above] in this order = All of the above\n",
    ),
    ("category-of-a-course.gift", SECTIONS),
    ("category-of-a-course.xml", SECTIONS),
    (
        "dates-as-options.xlsx",
        "When did India become independent? [09-08-1942 / 15-08-1947 / 26-01-1950] = 15-08-1947\n",
    ),
    (
        "fraction.xlsx",
        "Which part of an hour are 30 minutes? [1/2 / 1/4 / 3/4] = 1/2\n",
    ),
    (
        "hidden-first-sheet.xlsx",
        "Which town is the seat of a university? [Alandi / Pune] = Pune\nWhich of these is a fort? [Raigad / Koyna] = Raigad\n",
    ),
    ("instructions-sheet-first.xlsx", RIVER_AND_MOUNTAIN),
    (
        "key-by-formula.xlsx",
        "A ribbon is 1.1 m long. How many metres are three of them? [] = 3.3\nHow much is 0.1 and 0.2 together? [] = 0.3\n",
    ),
    (
        "leading-zeros.xlsx",
        "The meter of a new bus shows three digits. What does it show after seven kilometres? [007 / 070 / 700] = 007\n\
         The meter shows 006. Write what it shows one kilometre later. [] = 007\n",
    ),
    (
        "lines-in-a-stem.gift",
        "Read both statements.\n1. The Tapi flows to the west.\n2. The Godavari flows to the west.\nWhich of them is right? \
         [Only 1 / Only 2 / Both] in this order = Only 1\n",
    ),
    (
        "long-categories.xml",
        "Question bank of the district institute for the second term/Mathematics for the classes … / Algebra: How much is a and a? \
         [2a / a2] = 2a\n\
         Question bank of the district institute for the second term/Mathematics for the classes … / Geometry: How many corners has a \
         square? [4 / 5] = 4\n",
    ),
    (
        "marathi-digits.csv",
        "७ गुणिले ७ किती? [] = 49\nकोणती संख्या सम आहे? [१२ / १३] = १२\n\
         the questions have no Latin letters, but the paper would call itself English; give --language, such as mr or ur, or write the \
         language behind the columns' names (stem_mr)\n",
    ),
    (
        "merged-section.xlsx",
        "Geography: Which of these is a river? [Tapi / Satpura] = Tapi\n\
         Geography: Which of these is a mountain? [Mula / Kalsubai] = Kalsubai\n\
         Arithmetic: How much is 7 and 8? [15 / 16] = 15\nArithmetic: How much is 9 less 4? [4 / 5] = 5\n",
    ),
    (
        "number-with-feedback.gift",
        "How many sides has a triangle? [] = 3\n",
    ),
    ("numbered-options.csv", FOUR_OPTIONS),
    (
        "option-with-less-than.xml",
        "Which line says that a is the smallest? [a <b and a <c / b <a and b <c / c <a and c <b] = a <b and a <c\n",
    ),
    (
        "options-with-letters.csv",
        "Which river is the longest? [Tapi / Godavari / Mula] = Godavari\n\
         Which town lies on the coast? [Ratnagiri / Satara / Jalna] = Ratnagiri\n",
    ),
    (
        "passage-for-several-questions.csv",
        "Reading: Read the passage and answer questions 1 to 3.\nSunita keeps two goats. Every morning she takes them to the hill \
         behind the school.\n\nHow many goats are there? [Two / Three] = Two\n\
         Reading: When does she take them to the hill? [In the evening / In the morning] = In the morning\n\
         Reading: What stands in front of that hill? [The school / The temple] = The school\nquestions in this order\n",
    ),
    (
        "percent.xlsx",
        "What part of 80 pupils are 20 pupils? [20% / 25% / 40%] = 25%\n",
    ),
    (
        "rupees.xlsx",
        "A school buys five chairs at 2,500 rupees each. What does it pay? [₹ 1,250 / ₹ 12,500 / ₹ 25,000] = ₹ 12,500\n",
    ),
    ("semicolons.csv", TABLE),
    ("separator-line.csv", TABLE),
    (
        "stem-with-less-than-y.gift",
        "The sides of a triangle are x, y and z. If x <y and y <z, which side is the longest? [z / x / y] = z\n",
    ),
    (
        "stem-with-less-than.gift",
        "The sides of a triangle are a, b and c. If a <b and b <c, which side is the longest? [c / a / b] = c\n",
    ),
    (
        "superscript-by-style.xml",
        "How is one thousand written as a power of ten? [<p>10<sup>2 / <p>10<sup>3 / <p>10<sup>4] = 103\n",
    ),
    (
        "superscript.xlsx",
        "How is one thousand written as a power of ten? [10² / 10³ / 10⁴] = 10³\nWhich of these is water? [H₂O / CO₂ / O₂] = H₂O\n",
    ),
    ("tab-delimited.txt", TABLE),
    ("title-above-the-columns.csv", TABLE),
    ("title-above-the-columns.xlsx", TABLE),
    (
        "true-and-false.xlsx",
        "A triangle has three sides. [TRUE / FALSE] = TRUE\nEvery even number can be divided by four. [TRUE / FALSE] = FALSE\n",
    ),
    (
        "two-decimals.xlsx",
        "A pen costs 2.50 rupees. How many rupees do five pens cost? [12.50 / 10.00 / 7.50] = 12.50\n",
    ),
    (
        "underlined-word.xlsx",
        "Which word means the same as the underlined one? The old <u>bridge over the river was closed. [closed / river / crossing] = crossing\n",
    ),
    (
        "underlined-word.xml",
        "<p>Which word means the same as the underlined one? The old <u>bridge over the river was closed. [crossing / river / closed] = crossing\n",
    ),
    (
        "unicode-text.txt",
        "Which of these is a river? [Tapi / Satpura] = Tapi\nhi: इनमें से नदी कौन-सी है?\n\
         Which of these is a mountain? [Mula / Kalsubai] = Kalsubai\nhi: इनमें से पर्वत कौन-सा है?\n",
    ),
    ("usual-column-names.csv", FOUR_OPTIONS),
    ("with-macros.xlsm", TABLE),
    (
        "../keys/paper.csv",
        "Geography: Which river is the longest? [Tapi / Godavari / Mula] = Godavari\n\
        Geography: Which town lies on the coast? [Ratnagiri / Satara / Jalna] = Ratnagiri\n\
        Arithmetic: How much is a quarter of 48? [] = 12\nWriting: Describe your way to school. [] = marked by people\n",
    ),
];

/// Files that are refused, each with one expected substring for every line of the error message.
const REFUSED: [(&str, &[&str]); 13] = [
    (
        "picture-on-the-sheet.xlsx",
        &["row 2: stem: the image `picture-1-on-F2.png` has no text for those who do not see it"],
    ),
    (
        "formulas-without-results.xlsx",
        &[
            "H2, column marks: is a formula without its result",
            "I2, column section",
        ],
    ),
    (
        "excel-97.xls",
        &[".xls workbooks are not read; open the file and save it as `Excel Workbook (.xlsx)`"],
    ),
    (
        "libreoffice.ods",
        &[".ods workbooks are not read; open the file and save it as"],
    ),
    (
        "with-password.xlsx",
        &["the workbook has a password; take it off"],
    ),
    (
        "fractions-became-dates.csv",
        &[
            "option A: the spreadsheet program made a date of it (`01-Feb`)",
            "line 3: question `Which part of an hour are 45 minutes?`: option A",
        ],
    ),
    (
        "rounded-key.xlsx",
        &[
            "D4, column key: shows `3.14`, but its value is 3.14159265",
            "D7, column key: shows `0.33`, but its value is 0.333333333333333",
        ],
    ),
    (
        "hidden-row.xlsx",
        &["Sheet \"Sheet1\", row 3: the row is hidden; delete it, or show it"],
    ),
    (
        "hindi-became-question-marks.csv",
        &[
            "line 2, column stem_hi: is question marks alone: the text was lost",
            "a_hi",
            "b_hi",
            "line 3, column stem_hi",
            "a_hi",
            "b_hi",
        ],
    ),
    (
        "hindi-in-kruti-dev.csv",
        &[
            "line 2, column stem_hi: is written in a font such as Kruti Dev",
            "a_hi",
            "b_hi",
            "line 3, column stem_hi",
            "a_hi",
            "b_hi",
        ],
    ),
    (
        "hindi-in-kruti-dev.xlsx",
        &[
            "Sheet \"Sheet1\", E2, column stem_hi: is written in the font Kruti Dev 010",
            "F2",
            "G2",
            "E3",
            "F3",
            "G3",
        ],
    ),
    (
        "sheet-for-each-section.xlsx",
        &["the sheets `Geography` and `Arithmetic` both have such columns; put all rows on one"],
    ),
    (
        "../applicants/semicolons.csv",
        &["the first line must name the columns"],
    ),
];

#[test]
fn questions_are_read_as_the_clerk_sees_them() {
    let wrong = PAPERS.iter().filter_map(|(name, expected)| {
        let read = imported(&format!("questions/{name}")).map_or_else(|why| why, |read| message(&read));
        (read != *expected).then(|| format!("{name}:\n{read}instead of\n{expected}"))
    });
    let wrong: Vec<String> = wrong.collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn questions_that_were_lost_or_can_mean_two_things_are_refused_with_what_to_do() {
    for (name, pieces) in REFUSED {
        let refused = imported(&format!("questions/{name}")).expect_err(name);
        assert_refused(name, &refused, pieces);
    }
}

#[test]
fn other_names_of_columns_are_understood_and_those_left_over_are_refused() {
    let read = |table: &str| csv::paper(table.as_bytes(), "T").map_err(|errors| errors.to_string());
    for header in [
        "Que. No.,Question,Option (A),Option (B),Ans",
        "S.No,QUESTION TEXT,Option-1,Option-2,Correct Answer (1/2)",
        "प्रश्न क्रमांक,प्रश्न,पर्याय 1,पर्याय 2,अचूक उत्तर",
        "Sr No,question,option_a,option_b,answer",
    ] {
        let key = if header.contains('1') { "2" } else { "b" };
        let paper =
            read(&format!("{header}\n1,Which?,x,y,{key}\n")).unwrap_or_else(|why| panic!("{header}: {why}"));
        assert_eq!(message(&paper), "Which? [x / y] = y\n", "{header}");
    }
    let refused = read("key,stem,a,b,stem_old\nA,Which?,x,y,Who?\n").unwrap_err();
    assert!(refused.contains("`stem_old` is not a column"), "{refused}");
}

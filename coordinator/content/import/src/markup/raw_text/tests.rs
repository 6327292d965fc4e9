use super::*;
use crate::{
    format::Format,
    paper::{Source, read},
};

/// One question with this text and this first option, in each text format.
fn files(stem: &str, option: &str) -> [(Format, String); 3] {
    let escaped = |text: &str| text.replace('=', "\\=").replace('{', "\\{").replace('}', "\\}");
    [
        (
            Format::Csv,
            format!("stem,a,b,key\n\"{stem}\",\"{option}\",other,A\n"),
        ),
        (
            Format::Aiken,
            format!("{stem}\nA. {option}\nB. other\nANSWER: A\n"),
        ),
        (
            Format::Gift,
            format!("{} {{={} ~other}}\n", escaped(stem), escaped(option)),
        ),
    ]
}

/// The question as candidates read it, or the errors.
fn imported((format, file): &(Format, String)) -> Result<String, String> {
    let source = Source {
        name: "",
        bytes: file.as_bytes(),
        format: Some(*format),
        language: "en",
        title: "T",
    };
    let imported = read(source).map_err(|errors| errors.to_string())?;
    Ok(imported.paper.items[0].stem["en"].clone())
}

fn assert_refused(file: &(Format, String), why: &str) {
    let errors = imported(file).expect_err(&file.1);
    assert!(errors.starts_with("line ") && errors.contains(why), "{errors}");
}

#[test]
fn tex_without_delimiters_is_refused_in_every_text_format_and_prices_are_not() {
    for formula in ["\\dfrac{1}{3}", "10^{-3}"] {
        let in_stem = files(&format!("What is {formula}?"), "one");
        for file in in_stem.iter().chain(&files("Which?", formula)) {
            assert_refused(file, "written as for TeX");
        }
    }
    for stem in [
        "A pen costs $5 and a book $12. What do both cost?",
        "Is x + 2 = 5, ½, (a + b)/c, x² or √2 shown?",
        "What does \\alpha print in LaTeX?",
    ] {
        for file in files(stem, "$17") {
            assert_eq!(imported(&file).as_deref(), Ok(stem));
        }
    }
}

#[test]
fn html_is_refused_where_the_format_would_show_its_tags() {
    let [table, aiken, gift] = files("How much is 10<sup>3</sup>?", "1000");
    assert_refused(&table, "column stem: `<sup>` is HTML");
    assert_refused(&aiken, "`<sup>` is HTML");
    assert!(imported(&gift).is_ok());
    let pairs = "Match. {=water -> H<sub>2</sub>O =salt -> NaCl}".to_owned();
    assert_refused(&(Format::Gift, pairs), "`<sub>` is HTML");
    let stem = "In HTML, how is 10<sup>3</sup> shown?";
    for file in &files(stem, "<b>bold</b>")[..2] {
        assert_eq!(imported(file).as_deref(), Ok(stem));
    }
}

#[test]
fn tags_that_format_are_told_from_signs_and_from_tags_that_are_only_named() {
    for text in [
        "a <U>word</U>",
        "one<br>two",
        "x<sup>2",
        "<img src=\"a.png\">",
        "5&nbsp;kg",
        "2&#960;r",
    ] {
        assert!(html_in(text).is_some(), "{text}");
    }
    for text in [
        "a < b and c > d",
        "a<b>c",
        "<br>",
        "What does <br> do",
        "<b></b>",
        "#include <stdio.h>",
        "R&D; sales",
        "&nbsp;",
    ] {
        assert_eq!(html_in(text), None, "{text}");
    }
}

#[test]
fn a_character_of_a_symbol_font_is_refused_in_every_text_format_and_the_sign_itself_is_not() {
    for file in files("Which is the circumference?", "2\u{f070}r") {
        assert_refused(&file, "U+F070 in `2□r`");
    }
    for file in files("What is \u{fffc}?", "one") {
        assert_refused(&file, "U+FFFC");
    }
    for file in files("What is 2πr?", "√2") {
        assert!(imported(&file).is_ok());
    }
    for (format, file) in [
        (Format::Csv, "kind,stem,key\ntext,Which?,2\u{f070}\n"),
        (Format::Gift, "Which? {=2\u{f070}}"),
        (Format::Gift, "[html]Which is 2&\\#xF070;? {T}"),
        (Format::Gift, "$CATEGORY: \u{f070}\nWhich? {T}"),
    ] {
        assert_refused(&(format, file.to_owned()), "U+F070");
    }
}

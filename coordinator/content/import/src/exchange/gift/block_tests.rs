//! Tests of files in which blank lines are missing. Each question is either read or reported, and no category or name
//! ends up in a question's text.

use super::read;

/// Parses `text`. Returns `category: question` for each question that is read, and the refusals.
fn outcome(text: &str) -> (Vec<String>, Vec<String>) {
    let read = read(text.as_bytes(), "en").unwrap_or_else(|refusal| panic!("{refusal}"));
    let drafts = read.drafts.iter().map(|draft| {
        let category = draft.category.as_deref().unwrap_or_default();
        format!("{category}: {}", draft.stem["en"].text())
    });
    (
        drafts.collect(),
        read.refused.iter().map(ToString::to_string).collect(),
    )
}

fn assert_refused(text: &str, expected: &[&str]) {
    let (drafts, refused) = outcome(text);
    assert_eq!(
        (drafts.len(), refused.len()),
        (0, expected.len()),
        "{text}: {refused:?}"
    );
    for (refusal, expected) in refused.iter().zip(expected) {
        assert!(refusal.starts_with(expected), "{refusal}\n  not {expected}");
    }
}

#[test]
fn a_category_is_read_on_whichever_line_it_stands() {
    let text = "$CATEGORY: Maps\n$CATEGORY: Maps/Rivers\n::r1:: Long? {T}\n$category : Towns\n::t1:: Big? {F}\n\u{feff}$CATEGORY: Forts\nOld? {T}";
    let (drafts, refused) = outcome(text);
    assert_eq!(drafts, ["Maps/Rivers: Long?", "Towns: Big?", "Forts: Old?"]);
    assert_eq!(refused, [""; 0]);
}

#[test]
fn named_questions_need_no_blank_line_and_keep_their_own_comments() {
    let text =
        "::a:: One? {=x ~y}\n// [marks:4]\n::b:: Two {\n=x\n~y\n} words.\n::c::\nThree? {T}\n// [marks:2]\n";
    assert_eq!(outcome(text).0, [": One?", ": Two _____ words.", ": Three?"]);
    let drafts = read(text.as_bytes(), "en").unwrap().drafts;
    let marks: Vec<String> = drafts.iter().map(|draft| draft.marks.to_string()).collect();
    assert_eq!(marks, ["1", "4", "2"]);
}

#[test]
fn questions_that_cannot_be_told_apart_for_sure_are_each_named() {
    let missing = "a blank line is missing";
    assert_refused(
        "One? {T}\nTwo?\n{=x ~y}\nThree? {#3}",
        &[
            &format!("line 1: question `One? {{T}}`: {missing}"),
            &format!("line 2: question `Two?`: {missing}"),
            "line 4: question `Three?",
        ],
    );
    assert_refused(
        "::a:: One? {T} ::b:: Two? {F}",
        &["line 1: question `a`", "line 1: question `b`"],
    );
    assert_refused(
        "::a:: One? {=x ~y\n::b:: Two? {F}",
        &["line 1: question `a`", "line 2: question `b`"],
    );
    assert_refused(
        "One? {=x ~y\nTwo? {F}",
        &["line 1: question `One?", "line 2: question `Two?"],
    );
}

#[test]
fn a_name_or_a_category_within_a_text_is_refused() {
    for text in [
        "Unit 3\n::a:: One? {T}",
        "1. ::a::One? {T}",
        "[html]::a:: One? {T}",
        "::a:: ::b:: One? {T}",
    ] {
        assert_refused(text, &["line 1", "line "]);
    }
    for text in ["One? {T} $CATEGORY: Towns", "$CATEGORY: Towns One? {T}"] {
        let (drafts, refused) = outcome(text);
        assert!(
            drafts.is_empty() && refused[0].contains("a line of its own"),
            "{refused:?}"
        );
    }
    assert_refused(
        "$CATEGORY: Towns ::a::\nOne? {T}",
        &["line 1", "line 1: question `a`"],
    );
}

#[test]
fn colons_and_braces_of_a_question_begin_no_other() {
    for stem in [
        "2 : 4 :: 3 : 9 :: 4 : ?",
        "2:4::3:9::4:?",
        "What is std::vector::size?",
        "Is $category set?",
    ] {
        assert_eq!(outcome(&format!("{stem} {{=x ~y}}")).0, [format!(": {stem}")]);
    }
    let (_, refused) = outcome("Join {1, 2}\nand {3}. {=x ~y}");
    assert!(
        refused.len() == 1 && refused[0].contains("write \\{"),
        "{refused:?}"
    );
}

#[test]
fn numbers_before_all_questions_are_taken_off() {
    assert_eq!(outcome("1. One? {T}\n\n2. Two? {F}").0, [": One?", ": Two?"]);
    assert_eq!(outcome("1. One? {T}\n\nTwo? {F}").0, [": 1. One?", ": Two?"]);
}

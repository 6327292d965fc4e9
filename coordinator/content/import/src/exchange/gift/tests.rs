use proptest::prelude::*;

use super::*;
use crate::draft::Fraction;

fn drafts(text: &str) -> Drafts {
    read(text.as_bytes(), "en").unwrap_or_else(|refusal| panic!("{refusal}"))
}

fn refusals(text: &str) -> String {
    let refused = drafts(text).refused;
    refused
        .iter()
        .map(ToString::to_string)
        .collect::<Vec<_>>()
        .join("\n")
}

#[test]
fn each_draft_knows_its_line_category_id_and_tags() {
    let read = drafts(
        "// a\n\n$CATEGORY: one/two\nFirst? {T}\n\n// [id:x 1] [tag:a] [tag:b]\n\nlost\n\n// [tag:7]\n::N::Second? {\n=a\n}\n",
    );
    let lines: Vec<u64> = read.drafts.iter().map(|draft| draft.line).collect();
    assert_eq!(lines, [4, 8, 11]);
    assert!(
        read.drafts
            .iter()
            .all(|draft| draft.category.as_deref() == Some("one/two"))
    );
    // A comment belongs to the question that it touches.
    assert!(read.drafts[1].tags.is_empty());
    assert_eq!(read.drafts[2].tags, ["7"]);
    assert_eq!(read.drafts[2].title.as_deref(), Some("N"));
}

#[test]
fn a_fault_is_told_by_line_and_leaves_the_other_questions() {
    let text = "Good? {T}\n\n::Open::Never closed {\n=a\n\nBad weight? {\n=%500%a\n~b\n}\n\nTwo {T} sets {F}\n\n{T}\n\nSmall {true}\n\nPairs {=a -> b =c}\n\nNumber {#x}\n\nArrow {=a ->}\n\n::t: open";
    let read = drafts(text);
    assert_eq!(read.drafts.len(), 1);
    let message: Vec<String> = read.refused.iter().map(ToString::to_string).collect();
    for (refusal, expected) in message.iter().zip([
        "line 3: question `Open`: the brace that opens",
        "line 7: question `Bad weight? {`: `500` is not a percentage",
        "line 11: question `Two {T} sets {F}`: a brace stands where none belongs",
        "line 13: question `{T}`: the question has no text",
        "line 15: question `Small {true}`: `true` stands before the first answer",
        "line 17: question `Pairs {=a -> b =c}`: some answers are pairs",
        "line 19: question `Number {#x}`: `x` is not a number",
        "line 21: question `Arrow {=a ->}`: the pair `a` has no answer",
        "line 23: question `t: open`: the name between",
    ]) {
        assert!(refusal.starts_with(expected), "{refusal}\n  not {expected}");
    }
    assert_eq!(message.len(), 9);
}

#[test]
fn a_written_line_end_stays_and_one_of_the_file_is_a_space() {
    let read = drafts("one\ntwo\\nthree {T}\n\n[html]<p>a\nb</p> {T}\n\n[plain]a\nb {T}");
    let written: Vec<&str> = read
        .drafts
        .iter()
        .map(|draft| draft.stem["en"].written())
        .collect();
    assert_eq!(written, ["one two\nthree", "<p>a\nb</p>", "a\nb"]);
}

#[test]
fn feedback_is_kept_aside_and_never_part_of_what_is_shown() {
    let read =
        drafts("Which? {=right#SECRET one ~wrong#SECRET two ####SECRET three}\n\nT? {T#SECRET#SECRET}");
    for draft in &read.drafts {
        let shown = draft.shown();
        assert!(!shown.is_empty());
        for (part, texts) in shown {
            assert!(!texts["en"].written().contains("SECRET"), "{part}");
        }
    }
    assert_eq!(
        read.drafts[0].feedback.as_ref().unwrap().written(),
        "SECRET three"
    );
}

#[test]
fn an_unescaped_equals_sign_within_html_is_refused_and_an_escaped_one_is_text() {
    let message = refusals("[html]Q {=<span lang=\"mr\">a</span> ~b}");
    assert!(
        message.contains("`<span lang`") && message.contains("\\="),
        "{message}"
    );
    let read = drafts("[html]Q {=<span lang\\=\"mr\">a</span> ~b <c =d}");
    let Interaction::Choice(options) = &read.drafts[0].interaction else {
        panic!("one choice")
    };
    assert_eq!(options[0].text["en"].written(), "<span lang=\"mr\">a</span>");
    assert_eq!(options.len(), 3);
}

#[test]
fn percent_signs_that_are_no_weight_are_text() {
    let read = drafts("Which? {=%50% ~100% sure ~%a% b}");
    let Interaction::Choice(options) = &read.drafts[0].interaction else {
        panic!("one choice")
    };
    let read: Vec<(&str, Fraction)> = options
        .iter()
        .map(|option| (option.text["en"].written(), option.fraction))
        .collect();
    let half = "50".parse().unwrap();
    assert_eq!(
        read,
        [
            ("", half),
            ("100% sure", Fraction::NONE),
            ("%a% b", Fraction::NONE)
        ]
    );
}

#[test]
fn bounds_are_kept() {
    let answers = "~a".repeat(101);
    assert!(refusals(&format!("x {{{answers}}}")).contains("more than 100 answers"));
    assert!(refusals(&format!("{} {{T}}", "x".repeat(20_001))).contains("at most 20000 are read"));
    let many = "x {T}\n\n".repeat(crate::drafts::DRAFTS_MAX + 1);
    assert!(
        read(many.as_bytes(), "en")
            .err()
            .unwrap()
            .why
            .contains("at most 5000 questions")
    );
    assert!(
        read(b"\n// only a comment\n", "en")
            .err()
            .unwrap()
            .why
            .contains("no question")
    );
    let read = drafts(&"x {\n\n".repeat(300));
    assert_eq!((read.refused.len(), read.more_refused), (300, 0));
}

proptest! {
    #[test]
    fn no_text_makes_the_reader_panic(text in "[a-c:{}=~#%>\\-\\\\n\n \\[\\]TF/$.0-9é\u{a0}]{0,200}") {
        if let Ok(read) = read(text.as_bytes(), "en") {
            let lines = text.lines().count() as u64;
            prop_assert!(read.drafts.iter().all(|draft| (1..=lines).contains(&draft.line)));
        }
    }
}

#[test]
fn a_sign_that_may_begin_an_answer_is_asked_for() {
    let refused = |text: &str| {
        read(text.as_bytes(), "en")
            .unwrap()
            .refused
            .first()
            .map(ToString::to_string)
    };
    let message = refused("Which is level? {=y=3 ~x=4}").unwrap();
    assert!(message.contains("`=` in `y=3` may be"), "{message}");
    // Copied from a web page, with a blank that does not break.
    let message = refused("Which is level? {=\u{a0}y=3 ~x=4 =z}").unwrap();
    assert!(message.contains("`=` in `y=3` may be"), "{message}");
    assert_eq!(refused("Which is level? {=y\\=3 ~x\\=4}"), None);
    assert!(refused("Which? {=a=b}").is_some());
    assert_eq!(refused("Which? {~a=b~c}"), None);
}

#[test]
fn other_spellings_of_answers_mean_the_same() {
    let interaction = |answers: &str| {
        drafts(&format!("She {{{answers}}} home."))
            .drafts
            .remove(0)
            .interaction
    };
    for (written, plain) in [
        ("~go~=goes~going", "~go =goes ~going"),
        ("~=goes#yes ~%-25%go", "=goes#yes ~%-25%go"),
        (r"~a\~=b", r"~a\~ =b"),
        ("1:MC:~go~=goes", "~go =goes"),
        (":MULTICHOICE:जा~=goes", "~जा =goes"),
        ("1:SA:=goes~=walks~%50%go", "=goes =walks =%50%go"),
        ("#\u{200f}۱۲٫۵:౧", "#12.5:1"),
    ] {
        assert!(interaction(written) == interaction(plain), "{written}");
    }
}

#[test]
fn a_wrong_answer_that_begins_with_an_equals_sign_never_becomes_right() {
    for answers in [
        r"=\=SUM ~=ADD ~none",
        "~=SUM ~=ADD",
        "~%100%SUM ~=ADD",
        "1:SA:=a =b",
    ] {
        assert!(
            refusals(&format!("Which? {{{answers}}}")).contains("~="),
            "{answers}"
        );
    }
}

//! A setter settles flaws by what the review shows, as the console does.

use super::*;
use crate::{
    decisions::{DECISIONS_BYTES_MAX, DECISIONS_MAX, Decision, Decisions, DecisionsError, LineId},
    review::{Review, Status, review},
};

fn look(name: &str, bytes: &[u8], decisions: &Decisions) -> Review {
    review(source(name, bytes), &Options::default(), decisions).unwrap()
}

/// Each step is `decision@beginning of a line`, taken on the last such line that the review shows by then.
fn decide(name: &str, bytes: &[u8], steps: &str) -> Decisions {
    let mut decisions = Decisions::default();
    for (decision, start) in steps.split(';').filter_map(|step| step.split_once('@')) {
        let review = look(name, bytes, &decisions);
        let line = review
            .doubts
            .iter()
            .find_map(|doubt| doubt.lines.iter().rfind(|line| line.text.starts_with(start)));
        let line = line.unwrap_or_else(|| panic!("`{start}` is not shown: {review:?}"));
        decisions.set(line.id, decision.parse().unwrap()).unwrap();
    }
    decisions.to_string().parse().unwrap()
}

fn import_decided(name: &str, bytes: &[u8], decisions: &Decisions) -> Result<Imported, String> {
    let read = read_with(source(name, bytes), &|_| None, &Options::default(), decisions);
    read.and_then(crate::csv::PartlyImported::whole)
        .map_err(|errors| errors.to_string())
}

#[test]
fn every_flaw_is_settled_without_editing_the_file() {
    let cases = include_str!("decisions.txt").lines().skip(1).filter_map(|line| {
        let [text, steps, expected] = line.split(" => ").collect::<Vec<_>>().try_into().ok()?;
        let file = docx(&text.replace('¶', "\n"));
        Some((
            import_decided("a.docx", &file, &decide("a.docx", &file, steps)),
            expected,
        ))
    });
    assert_all(cases);
}

const FLAWED: &str = "1. Which?\n(a) Tapi\n(b) Mula\n2. Who?\n(a) Ram\n(b) Sita\nAns: b";

#[test]
fn a_review_shows_the_lines_of_a_doubt_and_then_the_result() {
    let file = docx(FLAWED);
    let before = look("a.docx", &file, &Decisions::default());
    let [doubt, next] = before.doubts.as_slice() else {
        panic!("{before:?}")
    };
    let roles: Vec<&str> = doubt.lines.iter().map(|line| line.role.name()).collect();
    assert_eq!(
        (doubt.status, doubt.line),
        (Status::Refused, Some(doubt.lines[0].id))
    );
    assert_eq!(next.status, Status::Warned);
    assert_eq!(roles, ["question", "option", "option"]);
    assert_eq!(doubt.options, ["Tapi", "Mula"]);
    let decisions = decide("a.docx", &file, "key@(b) Mula");
    assert!(!decisions.to_string().contains("Mula"));
    let after = &look("a.docx", &file, &decisions).doubts[0];
    assert_eq!((after.status, after.key.as_deref()), (Status::Settled, Some("B")));
    assert_eq!(after.item, Some(protocol::ids::ItemNo(1)));
    assert_eq!(after.lines[2].decisions, [Decision::Key]);
}

#[test]
fn a_decision_outlives_edits_of_other_questions_only() {
    let decisions = decide("a.docx", &docx(FLAWED), "right:2@1.");
    let edited = |from, to| import_decided("b.docx", &docx(&FLAWED.replace(from, to)), &decisions);
    assert_all([
        (edited("Sita", "Gita"), "Which?|Tapi|*Mula // Who?|Ram|*Gita"),
        (edited("Tapi\n(b) Mula", "Mula\n(b) Tapi"), "!do not fit"),
        (
            import_decided("a.csv", b"question,a,b,answer\nWhich?,x,y,B\n", &decisions),
            "!only to a paper in Word",
        ),
    ]);
    assert_eq!(
        look("a.docx", &docx(&FLAWED.replace("Tapi", "Nira")), &decisions)
            .stale
            .len(),
        1
    );
}

#[test]
fn decisions_reach_each_language_and_a_file_of_keys() {
    let files = zip(&[
        (
            "a-en.docx",
            docx("# One\n1. Which?\n(a) x\n(b) y\n# Two\n2. Who?\n(a) x\n(b) y\n3. Why?\n(a) x\n(b) y"),
        ),
        (
            "a-mr.docx",
            docx(
                "# एक\n१. कोणती?\nअ) तापी\nमुळा\n२. कोण?\nअ) राम\nब) सीता\n३. का?"
                    .replace("\n२", "\nदोन\n२")
                    .as_str(),
            ),
        ),
        ("key.txt", b"1. a\n2. b\n3. a\n4. b".to_vec()),
    ]);
    let decisions = decide(
        "a.zip",
        &files,
        "heading@दोन;option@मुळा;leave-out-question@3. Why;leave-out@4. b",
    );
    let read = import_decided("a.zip", &files, &decisions);
    assert_eq!(
        read.as_ref().unwrap().paper.items[0].kind.options()[1].text["mr"],
        "मुळा"
    );
    assert_eq!(shown(read), "One: Which?|*x|y // Two: Who?|x|*y");
}

#[test]
fn the_file_is_versioned_bounded_and_takes_no_text() {
    let line = |number: usize| format!("{number:016x}").parse::<LineId>().unwrap();
    let mut all = Decisions::default();
    let longest = Decision::Answer("9".repeat(32));
    assert!((0..DECISIONS_MAX).all(|number| all.set(line(number), longest.clone()).is_ok()));
    assert_eq!(
        all.set(line(DECISIONS_MAX), Decision::Key),
        Err(DecisionsError::TooMany)
    );
    assert_eq!(all.to_string().parse(), Ok(all));
    let mut one = Decisions::default();
    assert!(one.set(line(1), Decision::Answer("Mula".to_owned())).is_err());
    for decision in [Decision::Heading, Decision::Right(2), Decision::Question] {
        one.set(line(1), decision).unwrap();
    }
    let golden = r#"{"pariksha_decisions":1,"decisions":[{"line":"0000000000000001","is":"question"},{"line":"0000000000000001","is":"right:2"}]}"#;
    assert_eq!(one.to_string(), golden);
    for (text, error) in [
        (golden.replace(":1,", ":2,"), DecisionsError::Version(2)),
        ("{}".to_owned(), DecisionsError::Unreadable(1)),
        (" ".repeat(DECISIONS_BYTES_MAX + 1), DecisionsError::TooMany),
    ] {
        assert_eq!(text.parse::<Decisions>(), Err(error));
    }
}

#[test]
fn saved_decisions_keep_their_lines_across_versions() {
    let review = look("a.docx", &docx(FLAWED), &Decisions::default());
    assert_eq!(review.doubts[0].lines[1].id.to_string(), "68e88946d54b14f0");
}

#[test]
fn only_a_decision_makes_an_essay_and_it_gives_the_marks() {
    let files = zip(&[
        ("a-en.docx", docx("Q1. Explain inertia. (5 marks)")),
        ("a-mr.docx", docx("प्र. १ जडत्व स्पष्ट करा. (5 marks)")),
    ]);
    let before = &look("a.zip", &files, &Decisions::default()).doubts[0];
    assert_eq!(
        (before.status, before.marks.as_deref()),
        (Status::Refused, Some("5"))
    );
    let decisions = decide("a.zip", &files, "essay:२.५@Q1.");
    let after = &look("a.zip", &files, &decisions).doubts[0];
    assert_eq!((after.status, after.key.as_deref()), (Status::Settled, None));
    let read = import_decided("a.zip", &files, &decisions).unwrap();
    let summary = crate::summary::Summary::of(&read, "T", crate::format::Format::Package);
    assert_eq!(
        (summary.marked_by_hand, read.paper.items[0].marks.as_str()),
        (1, "2.5")
    );
    for marks in ["", "0", "-1", "five", "1001"] {
        assert_eq!(
            format!("essay:{marks}").parse::<Decision>(),
            Err(DecisionsError::EssayMarks)
        );
    }
}

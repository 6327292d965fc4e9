use super::*;
use crate::format::Format;

fn cases() -> impl Iterator<Item = (String, &'static str)> {
    let lines = include_str!("layouts.txt")
        .lines()
        .skip(1)
        .filter_map(|line| line.split_once(" => "));
    lines.map(|(text, expected)| (text.replace('¶', "\n"), expected))
}

#[test]
fn layouts_are_read_or_refused_in_word() {
    assert_all(cases().map(|(text, expected)| (import("a.docx", &docx(&text)), expected)));
}

#[test]
fn plain_text_is_recognised_and_read_alike() {
    let good = cases().filter(|(_, expected)| !expected.starts_with('!'));
    assert_all(good.map(|(text, expected)| (import("a.txt", text.as_bytes()), expected)));
}

#[test]
fn valid_aiken_stays_aiken_unless_it_has_a_marker() {
    let format =
        |heading| Format::Aiken.refined(format!("{heading}\n1. Which?\nA. x\nB. y\nANSWER: A\n").as_bytes());
    assert_eq!(
        ["", "Science", "Science [elective: science]"].map(format),
        [Format::Aiken, Format::Aiken, Format::Text]
    );
}

#[test]
fn the_template_is_imported_without_a_warning() {
    let read = import("a.docx", &crate::template::docx().unwrap()).unwrap();
    assert_eq!(read.warnings, []);
    let marks: Vec<&str> = read.paper.items.iter().map(|item| item.marks.as_str()).collect();
    assert_eq!(
        (marks, read.key.electives.0.len()),
        (vec!["1", "1", "1", "2", "2"], 2)
    );
}

#[test]
fn other_documents_are_named_with_advice() {
    let odt = zip(&[("mimetype", b"application/vnd.oasis.opendocument.text".to_vec())]);
    assert_all([
        (
            import("a.doc", &crate::tables::table::COMPOUND),
            "!old Word document (.doc), which is not read; open it and save it as `Word",
        ),
        (import("a.odt", &odt), "!OpenDocument text (.odt)"),
        (import("a.pdf", b"%PDF-1.7"), "!this is a PDF"),
        (import("a.doc", b"{\\rtf1"), "!Rich Text"),
    ]);
}

#[test]
fn warnings_name_a_visible_solution_and_only_marks_that_were_written() {
    let warns = |start: &str, part: &str| {
        let read = import("a.docx", &docx(&format!("{start}\n(a) x (b) y\nAns: a"))).unwrap();
        read.warnings.iter().any(|one| one.problem.contains(part))
    };
    assert!(warns("1. Which?\nSolution: it is x", "gives the key away"));
    assert!(warns("Negative marking applies.\n1. Which?", "of marks"));
    assert!(!warns("Sit still.\n1. Which?", "of marks"));
    assert!(warns("# Part A\nप्रत्येक प्रश्नास २ गुण.\n1. Which?", "of marks"));
    for (end, is_doubted) in [
        ("(2M)", true),
        ("[1/2 mark]", true),
        ("(3)", true),
        ("[2 marks]", false),
        ("(1947)", false),
        ("(2 m)", false),
    ] {
        assert_eq!(
            warns(&format!("1. Which? {end}"), "not read as marks"),
            is_doubted,
            "{end}"
        );
    }
}

#[test]
fn a_question_without_options_does_not_swallow_what_follows_it() {
    let paper = |between: &str| {
        let text = format!(
            "1. Which?\n(a) x (b) y\n2. Ice is hot.\n{between}\n3. 2+2 = ?\nAnswer key\n1. a 2. False 3. 4"
        );
        import("a.docx", &docx(&text))
    };
    let read = shown(paper("Section B: Maths"));
    assert!(read.ends_with("// Section B: Maths: 2+2 = ?=4"), "{read}");
    let warnings = paper("Work these out.").unwrap().warnings;
    assert!(
        warnings
            .iter()
            .any(|one| one.problem.contains("ends with the line `Work these out.`"))
    );
}

#[test]
fn stars_are_keys_on_request_where_each_question_has_one_and_none_is_stated() {
    let asked = Options {
        key_from_emphasis: true,
        ..Options::default()
    };
    let paper = |rest: &str| docx(&format!("1. Which?\n(a) x\n(b) y*\n2. Who?\n{rest}"));
    assert_all([
        (
            import_with("a.docx", &paper("(a) p *\n(b) q"), &asked),
            "Which?|x|*y // Who?|*p|q",
        ),
        (import("a.docx", &paper("(a) p*\n(b) q")), "!--key-from-emphasis"),
        (
            import_with("a.docx", &paper("(a) p\n(b) q"), &asked),
            "!question 1: it has no key",
        ),
        (
            import_with("a.docx", &paper("(a) p*\n(b) q\nAns: b"), &asked),
            "!question 1: it has no key",
        ),
    ]);
}

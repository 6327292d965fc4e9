//! Tests that a partial import reports every question that it leaves out.

use super::{Format, Source, read_partly};

/// Imports `file` partly. Returns the number of imported questions, and the errors.
fn partly(format: Format, file: &str) -> (usize, Vec<String>) {
    let source = Source {
        name: "",
        bytes: file.as_bytes(),
        format: Some(format),
        language: "en",
        title: "T",
    };
    let read = read_partly(source).unwrap_or_else(|errors| panic!("{errors}"));
    let errors = read.errors.errors.iter().map(ToString::to_string);
    (read.imported.paper.items.len(), errors.collect())
}

#[test]
fn hundreds_of_refused_questions_are_all_named() {
    let (items, errors) = partly(Format::Gift, &format!("{}Fine? {{T}}", "Open? {\n\n".repeat(300)));
    assert_eq!((items, errors.len()), (1, 300));
}

#[test]
fn rows_that_an_open_quote_swallows_are_named_and_a_cell_of_several_lines_is_read() {
    let start = "stem,a,b,key\n\"One\nor \"\"two\"\"?\",x,y,A\n\"Open?,x,y,A\nLost?,x,y,B\n";
    for (end, lines) in [("", "lines 4 to 5"), ("\"Lost too?\",x,y,B\n", "lines 4 to 6")] {
        let (items, errors) = partly(Format::Csv, &format!("{start}{end}"));
        assert!(items == 1 && errors[0].contains(lines), "{errors:?}");
    }
}

#[test]
fn questions_that_share_a_line_with_a_mistake_are_kept() {
    let essay = |text: &str| {
        format!("<question type=\"essay\"><questiontext><text>{text}</text></questiontext></question>")
    };
    let line = ["Rivers", "Rivers", "Forts"].map(essay).concat();
    let (items, errors) = partly(
        Format::MoodleXml,
        &format!("<quiz>{}\n{line}</quiz>", essay("Towns")),
    );
    assert_eq!((items, errors.len()), (3, 1), "{errors:?}");
}

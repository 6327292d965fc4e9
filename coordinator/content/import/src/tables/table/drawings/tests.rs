//! Workbooks with the parts that Excel writes for objects, which no writer for Rust makes.

use std::io::{Cursor, Write};

use qti::archive::{Archive, ArchiveLimits};
use rust_xlsxwriter::{Button, Note, Shape, Workbook};
use zip::{ZipWriter, write::SimpleFileOptions};

use crate::csv::{paper, paper_partly};

const EQUATION: &str = r#"<oleObjects><oleObject progId="Equation.3" shapeId="1025"/></oleObjects>"#;
const OBJECT: &str = r#"<sp><nvSpPr><cNvPr id="1025" hidden="1"/></nvSpPr></sp>"#;

fn two_questions() -> Workbook {
    let mut workbook = Workbook::new();
    let rows = [
        ["stem", "a", "b", "key"],
        ["Simplify", "x", "y", "A"],
        ["Which?", "x", "y", "B"],
    ];
    workbook
        .add_worksheet()
        .write_row_matrix(0, 0, rows)
        .expect("three short rows fit a sheet");
    workbook
}

/// The two questions with these additions to the sheet, its drawing and its legacy drawing.
fn with_parts(in_sheet: &str, drawing: &str, legacy: &str) -> Result<Vec<u8>, Box<dyn std::error::Error>> {
    let archive = Archive::open(&two_questions().save_to_buffer()?, ArchiveLimits::default())?;
    let text = |(path, part): (&str, &[u8])| {
        let part = String::from_utf8_lossy(part).replace("</worksheet>", &format!("{in_sheet}</worksheet>"));
        (path.to_owned(), part)
    };
    let relations = r#"<Relationships><Relationship Id="a" Target="../drawings/drawing1.xml"/>
        <Relationship Id="b" Target="../drawings/vmlDrawing1.vml"/></Relationships>"#;
    let added = [
        ("xl/worksheets/_rels/sheet1.xml.rels", relations.to_owned()),
        ("xl/drawings/drawing1.xml", format!("<wsDr>{drawing}</wsDr>")),
        ("xl/drawings/vmlDrawing1.vml", format!("<xml>{legacy}</xml>")),
    ];
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (path, part) in archive
        .files()
        .map(text)
        .chain(added.map(|(path, part)| (path.to_owned(), part)))
    {
        zip.start_file(path, SimpleFileOptions::default())?;
        zip.write_all(part.as_bytes())?;
    }
    Ok(zip.finish()?.into_inner())
}

/// A shape on A2, wrapped as Excel wraps what its older versions do not know.
fn on_first_question(shape: &str) -> String {
    format!(
        "<AlternateContent><Choice><twoCellAnchor><from><col>0</col><row>1</row></from>{shape}<clientData/></twoCellAnchor></Choice>\
         <Fallback/></AlternateContent>"
    )
}

fn legacy(kind: &str) -> String {
    format!(
        "<v:shape id=\"_x0000_s1025\"><br><x:ClientData ObjectType=\"{kind}\"><x:Anchor>\n 0, 5, 1, 2, 0, 60, 1, 18</x:Anchor>\
         </x:ClientData></v:shape>"
    )
}

#[test]
fn an_object_on_a_question_refuses_that_question_by_its_cell() {
    let document = EQUATION.replace("Equation.3", "Word.Document.12");
    let typed = "<sp><txBody><p><m><oMath><t>x</t></oMath></m></p></txBody></sp>";
    for (in_sheet, drawing, legacy, expected) in [
        (EQUATION, on_first_question(OBJECT), legacy("Pict"), "an equation"),
        (EQUATION, on_first_question(OBJECT), String::new(), "an equation"),
        (EQUATION, String::new(), legacy("Pict"), "an equation"),
        (
            &document,
            on_first_question(OBJECT),
            legacy("Pict"),
            "an object of another program",
        ),
        ("", on_first_question(typed), String::new(), "an equation"),
        (
            "",
            on_first_question("<contentPart/>"),
            String::new(),
            "a drawing",
        ),
        (
            "",
            on_first_question("<grpSp><pic/><sp/></grpSp>"),
            String::new(),
            "a drawing",
        ),
    ] {
        let partly = paper_partly(&with_parts(in_sheet, &drawing, &legacy).unwrap(), "T").unwrap();
        let errors = partly.errors.to_string();
        assert!(errors.contains(&format!("{expected} lies on A2")), "{errors}");
        assert_eq!(
            (partly.errors.errors.len(), partly.imported.paper.items.len()),
            (1, 1)
        );
    }
}

#[test]
fn an_object_without_a_cell_refuses_the_file() {
    let errors = paper_partly(&with_parts(EQUATION, "", "").unwrap(), "T").unwrap_err();
    assert!(
        errors.to_string().contains("an equation lies on the sheet"),
        "{errors}"
    );
    let floating = with_parts("", "<absoluteAnchor><pos/><pic/></absoluteAnchor>", "").unwrap();
    let errors = paper_partly(&floating, "T").unwrap_err();
    assert!(errors.to_string().contains("is tied to no cell"), "{errors}");
}

#[test]
fn comments_and_buttons_are_no_part_of_a_question() {
    let button = with_parts("", &on_first_question(OBJECT), &legacy("Button")).unwrap();
    assert!(paper(&button, "T").is_ok());
    let mut workbook = two_questions();
    let sheet = workbook.worksheet_from_index(0).unwrap();
    sheet.insert_note(1, 0, &Note::new("checked")).unwrap();
    sheet.insert_button(2, 5, &Button::new()).unwrap();
    assert!(paper(&workbook.save_to_buffer().unwrap(), "T").is_ok());
}

#[test]
fn a_text_box_on_the_first_question_of_a_sheet_without_a_header_is_noticed() {
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    sheet
        .write_row(0, 0, ["Simplify", "w", "x", "y", "z", "A"])
        .unwrap();
    sheet
        .insert_shape(0, 0, &Shape::textbox().set_text("2x"))
        .unwrap();
    let errors = paper(&workbook.save_to_buffer().unwrap(), "T").unwrap_err();
    assert!(errors.to_string().contains("a text box lies on A1"), "{errors}");
}

//! Each test writes the workbook for a file and imports it again, as a teacher does.

mod generated;

use import::{bank, folder::packed};
use papers::ItemKey;
use protocol::paper::Item;
use rust_xlsxwriter::Workbook;

use super::*;

/// A red picture of two pixels by one.
const PNG: &[u8] = b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR\0\0\0\x02\0\0\0\x01\x08\x02\0\0\0{@\xe8\xdd\0\0\0\rIDATx\x9cc\xf8\xcf\xc0\0D\0\x08\xfe\x01\xff\xc6\x9ey\xf7\0\0\0\0IEND\xaeB`\x82";

fn source<'a>(name: &'a str, bytes: &'a [u8]) -> Source<'a> {
    Source {
        name,
        bytes,
        format: None,
        language: "en",
        title: "T",
    }
}

fn imported(name: &str, bytes: &[u8]) -> bank::Bank {
    bank::read(source(name, bytes), &Options::default(), &Decisions::default()).unwrap()
}

fn written(name: &str, bytes: &[u8]) -> Corrections {
    workbook(
        source(name, bytes),
        &|_| None,
        &Options::default(),
        &Decisions::default(),
    )
    .unwrap()
}

fn columns(name: &str, bytes: &[u8]) -> Vec<import::corrections::Column> {
    let sheet = Sheet::read(
        source(name, bytes),
        &|_| None,
        &Options::default(),
        &Decisions::default(),
    );
    sheet.unwrap().columns()
}

/// Returns the texts of the workbook, as its own workbook of corrections has them: the header, and then each row.
fn cells(workbook: &[u8]) -> Vec<Vec<String>> {
    let columns = columns("c.xlsx", workbook);
    let row = |place: usize| columns.iter().map(|column| column.cells[place].text()).collect();
    let header = columns.iter().map(|column| column.header.clone()).collect();
    std::iter::once(header)
        .chain((0..columns[0].cells.len()).map(row))
        .collect()
}

fn cell<'a>(rows: &'a mut [Vec<String>], row: usize, header: &str) -> &'a mut String {
    let place = rows[0].iter().position(|own| own.starts_with(header)).unwrap();
    &mut rows[row][place]
}

fn saved(rows: &[Vec<String>]) -> Vec<u8> {
    let mut workbook = Workbook::new();
    workbook.add_worksheet().write_row_matrix(0, 0, rows).unwrap();
    workbook.save_to_buffer().unwrap()
}

/// Returns everything about each question except its number.
fn questions(read: &bank::Bank) -> Vec<(Item, ItemKey, String)> {
    let of_part = |part: &bank::Part| -> Vec<_> {
        let paper = &part.imported.paper;
        let one = |item: &Item| {
            let about = item.stimulus.map(|place| &paper.stimuli[usize::from(place)]);
            let rest = (
                about,
                &part.tags[&item.no],
                part.explanations.get(&item.no),
                paper.section_names(&item.section),
                part.imported.key.electives.elective_of(item.no),
                &paper.languages,
                paper.instructions(),
            );
            let bare = Item {
                no: protocol::ids::ItemNo(1),
                stimulus: None,
                ..item.clone()
            };
            (
                bare,
                part.imported.key.items[&item.no].clone(),
                format!("{rest:?}"),
            )
        };
        paper.items.iter().map(one).collect()
    };
    read.parts.iter().flat_map(of_part).collect()
}

/// Asserts that the workbook gives exactly the file's questions, and refuses `marked` rows. Returns its cells.
fn goes_round(name: &str, bytes: &[u8], marked: usize) -> Vec<Vec<String>> {
    let made = written(name, bytes);
    let (before, after) = (imported(name, bytes), imported("c.xlsx", &made.bytes));
    assert_eq!(
        (made.marked, after.errors.errors.len()),
        (marked, marked),
        "{}",
        after.errors
    );
    assert_eq!(questions(&after), questions(&before));
    assert_eq!(
        after.parts[0].imported.paper.pictures,
        before.parts[0].imported.paper.pictures
    );
    cells(&made.bytes)
}

#[test]
fn every_column_and_kind_of_the_templates_goes_round() {
    goes_round("t.csv", import::template::TABLE.as_bytes(), 0);
    goes_round("t.gift", import::template::GIFT.as_bytes(), 0);
    let docx = import::template::docx().unwrap();
    let made = written("t.docx", &docx);
    // A cell's raised 2 is read as `²`.
    let stems = |read: bank::Bank| -> Vec<_> {
        questions(&read)
            .into_iter()
            .map(|(item, key, rest)| (item.stem["en"].replace('²', "2"), key, rest))
            .collect()
    };
    assert_eq!(
        stems(imported("c.xlsx", &made.bytes)),
        stems(imported("t.docx", &docx))
    );
}

/// Returns a file of each format whose last question is refused. That asks `Which river?`, with Tapi and Mula.
fn faulty_files() -> [(&'static str, String); 8] {
    let good = "Which town?\nA. Pune\nB. Wai\nANSWER: A\n\n";
    let moodle = |second: &str| {
        let answer = |share, text| format!("<answer fraction='{share}'><text>{text}</text></answer>");
        let (tapi, mula) = (answer(0, "Tapi"), answer(0, "Mula"));
        format!(
            "<quiz><question type='essay'><questiontext><text>Why?</text></questiontext></question>\n\
             <question type='{second}'><questiontext><text>Which river?</text></questiontext>{tapi}{mula}</question></quiz>"
        )
    };
    let label = |text| {
        format!(
            "<response_label ident='{text}'><material><mattext>{text}</mattext></material></response_label>"
        )
    };
    let qti12 = format!(
        "<questestinterop><item><presentation><material><mattext>Which river?</mattext></material><response_lid>\
         <render_choice>{}{}</render_choice></response_lid></presentation><unknown/></item></questestinterop>",
        label("Tapi"),
        label("Mula")
    );
    [
        (
            "a.csv",
            "stem,a,b,key\nWhich town?,Pune,Wai,A\nWhich river?,Tapi,Mula,Z".to_owned(),
        ),
        (
            "a.gift",
            "Which town? {=Pune ~Wai}\n\n::r:: Which river? {=Tapi#Yes ~Mula".to_owned(),
        ),
        (
            "a.gift",
            "Which town? {=Pune ~Wai}\n\nWhich river? {~Tapi ~Mula}".to_owned(),
        ),
        (
            "a.aiken",
            format!("{good}Which river?\nA. Tapi\nB. Mula\nANSWER: Z"),
        ),
        (
            "a.txt",
            "1. Which town?\n(a) Pune\n(b) Wai\nAns: a\n2. Which river?\n(a) Tapi\n(b) Mula\n".to_owned(),
        ),
        ("a.xml", moodle("multichoice")),
        ("a.xml", moodle("ddwtos")),
        ("a.xml", qti12),
    ]
}

#[test]
fn a_refused_row_has_its_words_and_is_taken_once_it_is_corrected_and_its_problem_is_emptied() {
    for (name, file) in faulty_files() {
        let made = written(name, file.as_bytes());
        assert_eq!(made.marked, 1, "{file}");
        let (mut rows, last) = (cells(&made.bytes), made.rows);
        "B".clone_into(cell(&mut rows, last, "Key"));
        let read = |rows: &[Vec<String>]| {
            let read = bank::read(
                source("c.xlsx", &saved(rows)),
                &Options::default(),
                &Decisions::default(),
            );
            read.and_then(bank::Bank::whole)
        };
        let errors = read(&rows).unwrap_err().to_string();
        assert!(errors.contains("empty its cell"), "{errors}");
        cell(&mut rows, last, "Problem").clear();
        let whole = read(&rows).unwrap().remove(0).imported;
        let item = &whole.paper.items[last - 1];
        let right = papers::answer_key::words(item, &whole.key.items[&item.no], &whole.paper.languages);
        assert_eq!(item.stem["en"], "Which river?", "{file}");
        assert!(
            right.contains("Mula") && item.kind.options().len() == 2,
            "{file}: {right}"
        );
    }
}

#[test]
fn a_refused_rows_key_still_means_its_option_among_the_workbooks_letters() {
    let file = "stem,a,b,c,Answer text,marks\nOne?,4,5,6,5,1\nTwo?,3,2,1,3,many\nThree?,B,A,C,A,many";
    let mut rows = goes_round("a.csv", file.as_bytes(), 2);
    assert_eq!(cell(&mut rows, 2, "Key"), "A");
    assert_eq!(cell(&mut rows, 3, "Key"), "Option B");
}

#[test]
fn texts_that_a_spreadsheet_or_the_reader_would_change_come_back_as_they_were() {
    let file = "[plain]\\=SUM(A1\\:A3) gives? {=\\=1+1 ~+2 ~-3 ~@x ~007 ~1/2 ~TRUE}\n\n\
                Which date? {=01-Feb ~22-Mar}\n\n\
                What is [map.png\\: a map]? {=A ~B}\n\n\
                Name it. {=???? ~b}\n";
    let mut rows = goes_round("a.gift", file.as_bytes(), 0);
    assert_eq!(cell(&mut rows, 1, "Question"), "=SUM(A1:A3) gives?");
}

#[test]
fn pictures_keep_their_place_size_and_words_and_code_keeps_its_markup() {
    let other = [PNG, b" "].concat();
    let file = "[html]Is <img src\\=\"a.png\" alt\\=\"this\" width\\=\"40\"> <b>not</b> <img src\\=\"b.png\" alt\\=\"that\">? \
                {=[html]<img src\\=\"b.png\" alt\\=\"yes\"> ~no}\n\n\
                [html]What does <pre>if x\\:\\n  go()</pre> do? {=this ~that}";
    let files = [("q.gift", file.as_bytes()), ("a.png", PNG), ("b.png", &other)];
    let zip = packed(
        &files
            .map(|(name, bytes)| (name.to_owned(), bytes.to_vec()))
            .into(),
    )
    .unwrap();
    let mut rows = goes_round("a.zip", &zip, 0);
    assert_eq!(
        cell(&mut rows, 1, "Question"),
        "Is [picture 1, 40x: this] not [picture 2: that]?"
    );
    assert!(cell(&mut rows, 2, "Question").starts_with("[html]What does <pre>"));
    let without_pictures = imported("c.xlsx", &saved(&rows));
    assert!(
        without_pictures
            .errors
            .to_string()
            .contains("does not lie on the cell")
    );
}

#[test]
fn a_row_whose_picture_or_formula_is_not_written_stays_refused_although_its_problem_is_emptied() {
    let file = "Good? {=a ~b}\n\n[html]See <img src\\=\"gone.png\" alt\\=\"a map\"> {=a ~b}\n\n\
                [html]See <img src\\=\"new.webp\" alt\\=\"a map\"> {=a ~b}\n\n\
                [html]See <img src\\=\"cut.png\" alt\\=\"a map\"> {=a ~b}\n\n\
                [html]Is <math><maction><mi>x</mi></maction></math> one? {=a ~b}";
    let webp = b"RIFF\0\0\0\0WEBPVP8 and some more bytes";
    let files = [
        ("q.gift", file.as_bytes()),
        ("new.webp", webp),
        ("cut.png", &PNG[..12]),
    ];
    let zip = packed(
        &files
            .map(|(name, bytes)| (name.to_owned(), bytes.to_vec()))
            .into(),
    )
    .unwrap();
    let made = written("a.zip", &zip);
    assert_eq!(made.marked, 4);
    let mut rows = cells(&made.bytes);
    (1..=5).for_each(|row| cell(&mut rows, row, "Problem").clear());
    let read = imported("c.xlsx", &saved(&rows));
    assert_eq!(
        (questions(&read).len(), read.errors.errors.len()),
        (1, 4),
        "{}",
        read.errors
    );
}

#[test]
fn an_equation_is_written_as_tex() {
    let math = "<math><mfrac><mrow><msup><mi>x</mi><mn>2</mn></msup><mo>−</mo><mn>1</mn></mrow><msqrt><mi>π</mi></msqrt></mfrac></math>";
    let made = written("a.gift", format!("[html]Is {math} small? {{T}}").as_bytes());
    let stem = cell(&mut cells(&made.bytes), 1, "Question").clone();
    assert_eq!(
        (stem.as_str(), made.marked),
        (r"Is \(\frac{x^{2}-1}{\sqrt{π}}\) small?", 0)
    );
}

#[test]
fn a_typed_key_with_a_bar_stays_one_answer() {
    goes_round("a.gift", b"Good? {=a ~b}\n\nWhich sign means or? {=a|b}", 0);
}

#[test]
fn a_qti_choice_is_scored_as_its_rules_say_and_other_items_keep_their_words() {
    let item = |name: &str, body: &str| {
        let xml = format!(
            "<assessmentItem xmlns='http://www.imsglobal.org/xsd/imsqti_v2p1' identifier='{name}' title='{name}' adaptive='false' timeDependent='false'>\
             <responseDeclaration identifier='RESPONSE' cardinality='single' baseType='identifier'><correctResponse><value>m</value></correctResponse></responseDeclaration>\
             <outcomeDeclaration identifier='SCORE' cardinality='single' baseType='float'/><itemBody>{body}\
             <choiceInteraction responseIdentifier='RESPONSE' shuffle='true' maxChoices='1'><simpleChoice identifier='t'>Tapi</simpleChoice>\
             <simpleChoice identifier='m'>Mula</simpleChoice></choiceInteraction></itemBody>\
             <responseProcessing template='http://www.imsglobal.org/question/qti_v2p1/rptemplates/match_correct'/></assessmentItem>"
        );
        (format!("{name}.xml"), xml.into_bytes())
    };
    let files = [
        item("a", "<p>Which river?</p>"),
        item("b", "<p>Listen.<object data='a.mp3' type='audio/mpeg'/></p>"),
    ];
    let made = written("a.zip", &packed(&files.into()).unwrap());
    assert_eq!((made.rows, made.marked), (2, 1));
    let (item, key, _) = questions(&imported("c.xlsx", &made.bytes)).remove(0);
    let right = papers::answer_key::words(&item, &key, &["en".to_owned()]);
    assert!(right.contains("Mula") && !right.contains("Tapi"), "{right}");
    let mut rows = cells(&made.bytes);
    assert_eq!(cell(&mut rows, 2, "Question"), "Listen.[not written: object]");
    assert_eq!(cell(&mut rows, 2, "Key"), "B");
}

#[test]
fn the_sheets_of_a_workbook_keep_their_order_and_their_tags() {
    let mut book = Workbook::new();
    for (name, key) in [("Unit 1", "Z"), ("Unit 2", "A")] {
        let rows = [
            ["No.", "Question", "A", "B", "Key", "CO"],
            ["1", &format!("First of {name}?"), "x", "y", key, "1"],
            ["2", &format!("Second of {name}?"), "x", "y", "B", "2"],
        ];
        book.add_worksheet()
            .set_name(name)
            .unwrap()
            .write_row_matrix(0, 0, rows)
            .unwrap();
    }
    let mut rows = goes_round("a.xlsx", &book.save_to_buffer().unwrap(), 1);
    assert_eq!(cell(&mut rows, 1, "Question"), "First of Unit 1?");
    assert_eq!(cell(&mut rows, 3, "Question"), "First of Unit 2?");
}

#[test]
fn an_exported_paper_goes_round() {
    let template = imported("t.csv", import::template::TABLE.as_bytes())
        .parts
        .remove(0)
        .imported;
    let file = serde_json::to_vec(&import::exported_paper::ExportedPaper::new(
        template.paper.clone(),
        Some(template.key),
    ))
    .unwrap();
    let made = written("paper.json", &file);
    assert_eq!((made.rows, made.marked), (template.paper.items.len(), 0));
    let keys = |read: bank::Bank| -> Vec<_> {
        questions(&read)
            .into_iter()
            .map(|(item, key, _)| (item.stem, item.is_fixed, key))
            .collect()
    };
    assert_eq!(
        keys(imported("c.xlsx", &made.bytes)),
        keys(imported("paper.json", &file))
    );
}

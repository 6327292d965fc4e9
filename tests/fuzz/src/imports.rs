//! The importers of questions, on any bytes: none may panic, each refusal says why, and what is shown of foreign HTML holds
//! nothing but what is allowed. Run like [`crate::checks`].

use import::{
    Refusal, aiken as aiken_file, check, csv as csv_file,
    draft::{Passages, Shown, item_of},
    drafts::Drafts,
    folder::packed,
    format::Format,
    formula::{latex, omml},
    gift as gift_file, moodle as moodle_file,
    package::paper_partly,
    paper::{Source, read_partly},
    qti12,
    report::package as open_package,
    sanitise::fragment,
};
use protocol::ids::ItemNo;
use qti::{Package, Responses, compile, evaluate, evaluate_test, examine, xml};
use std::collections::BTreeMap;

/// A paper as CSV: read as drafts and as a paper; both find the same items.
pub fn csv(bytes: &[u8]) {
    let drafts = csv_file::drafts(bytes);
    let partly = csv_file::paper_partly(bytes, "fuzz");
    if let Ok(partly) = &partly {
        // A draft that cannot be delivered, or that the checks stop, is left out, and each has its error.
        let left_out = drafts.drafts.len() - partly.imported.paper.items.len();
        assert!(partly.errors.errors.len() + partly.errors.more >= left_out);
        assert_eq!(
            partly.imported.key.check(&partly.imported.paper.outline()),
            Ok(())
        );
        let mut rest = drafts.drafts.iter();
        for item in &partly.imported.paper.items {
            assert!(rest.any(|draft| item_of(draft, item.no).is_ok_and(|(made, _)| &made == item)));
        }
    }
    look(Ok(drafts));
}

/// Imports any bytes as a GIFT file.
pub fn gift(bytes: &[u8]) {
    look(gift_file::read(bytes, "en"));
}

/// Imports any bytes as an Aiken file.
pub fn aiken(bytes: &[u8]) {
    look(aiken_file::read(bytes, "mr"));
}

/// QTI 1.2: the bytes as they are, and as the HTML of one question.
pub fn qti12(bytes: &[u8]) {
    look(qti12::read(bytes, "en"));
    let begin = b"<questestinterop><item><presentation><mattext texttype='text/html'><![CDATA[";
    let end = b"]]></mattext><response_str><render_fib/></response_str></presentation></item>";
    let whole = [begin, bytes, end, b"</questestinterop>"].concat();
    look(qti12::read(&whole, "en"));
}

/// A typed paper. Zero bytes cut it into two languages and a file of keys.
pub fn text(bytes: &[u8]) {
    if !bytes.contains(&0) {
        return typed_paper(Format::Text, bytes);
    }
    let names = ["en.txt", "mr.txt", "key.txt"].map(str::to_owned);
    let files = names
        .into_iter()
        .zip(bytes.split(|byte| *byte == 0).map(<[u8]>::to_vec));
    typed_paper(
        Format::Package,
        &packed(&files.collect()).expect("memory takes it"),
    );
}

/// A Word document. Zero bytes cut the input into the XML of its body, its numbering and its styles.
pub fn docx(bytes: &[u8]) {
    let root = br#"<r xmlns="http://schemas.openxmlformats.org/wordprocessingml/2006/main" xmlns:m="http://schemas.openxmlformats.org/officeDocument/2006/math">"#;
    let mut pieces = bytes.split(|byte| *byte == 0);
    let mut part =
        |open: &[u8], close: &[u8]| [root, open, pieces.next().unwrap_or_default(), close, b"</r>"].concat();
    let files = [
        ("document.xml", part(b"<body>", b"</body>")),
        ("numbering.xml", part(b"", b"")),
        ("styles.xml", part(b"", b"")),
        (
            "_rels/document.xml.rels",
            br#"<r><R Id="p" Type="image" Target="p"/></r>"#.to_vec(),
        ),
        ("p", b"GIF89a".to_vec()),
    ];
    let files = files.map(|(name, content)| (format!("word/{name}"), content));
    typed_paper(Format::Docx, &packed(&files.into()).expect("memory takes it"));
}

fn typed_paper(format: Format, bytes: &[u8]) {
    let source = Source {
        name: "",
        bytes,
        format: Some(format),
        language: "en",
        title: "fuzz",
    };
    match read_partly(source) {
        Ok(read) => assert_eq!(read.imported.key.check(&read.imported.paper.outline()), Ok(())),
        Err(errors) => assert!(!errors.is_empty()),
    }
}

/// Moodle XML: the bytes as they are, and as the inside of one question.
pub fn moodle(bytes: &[u8]) {
    look(moodle_file::read(bytes, "hi"));
    for kind in ["multichoice", "numerical", "matching"] {
        let begin = format!("<quiz><question type=\"{kind}\"><questiontext><text>Q</text></questiontext>");
        let whole = [begin.as_bytes(), bytes, b"</question></quiz>"].concat();
        look(moodle_file::read(&whole, "hi"));
    }
}

/// What becomes a paper has a key that belongs to it.
fn qti_paper(package: &Package) {
    if let Ok(partly) = paper_partly(package, "en", "fuzz") {
        let outline = partly.imported.paper.outline();
        assert_eq!(partly.imported.key.check(&outline), Ok(()));
    }
}

/// QTI: what compiles is evaluated, without responses and with some; what can be delivered becomes a paper.
pub fn qti(bytes: &[u8]) {
    qti_paper(&Package::single("item.xml", bytes));
    let examined = examine(bytes);
    let Ok(root) = xml::parse(bytes) else {
        assert!(examined.is_err());
        return;
    };
    let Ok(program) = compile(&root) else {
        return;
    };
    for seed in 0..2 {
        let _ = evaluate(&program, &Responses::new(), seed);
    }
    let _ = evaluate_test(&program, &[]);
}

/// Archives: packages of files, and workbooks.
pub fn package(bytes: &[u8]) {
    if let Ok(reports) = open_package(bytes, "en") {
        for (path, report) in reports {
            assert!(
                !path.starts_with('/') && !path.split('/').any(|part| part == ".."),
                "{path}"
            );
            let _ = report.is_good();
        }
    }
    if let Ok(package) = Package::open(bytes) {
        qti_paper(&package);
    }
    look(Ok(csv_file::drafts(bytes)));
}

const SHEET: &str = "<workbook xmlns:r=\"http://schemas.openxmlformats.org/officeDocument/2006/relationships\"><sheets><sheet name=\"One\" sheetId=\"1\" r:id=\"r1\"/></sheets></workbook>";

/// Relations of a part to one other, of this kind and at this place.
fn relation(kind: &str, target: &str) -> String {
    let kinds = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
    format!(
        "<Relationships><Relationship Id=\"r1\" Type=\"{kinds}/{kind}\" Target=\"{target}\"/></Relationships>"
    )
}

/// Workbooks. Bytes that begin with `<` are the parts of one, apart at zero bytes: its sheet, styles, texts and drawing. Of others the
/// first line is a number format, and each further one a cell of a table of questions.
pub fn workbook(bytes: &[u8]) {
    let parts: Vec<Vec<u8>> = match bytes.first() {
        Some(b'<') => bytes.split(|byte| *byte == 0).map(<[u8]>::to_vec).collect(),
        _ => typed(&String::from_utf8_lossy(bytes)).into(),
    };
    let names = [
        "worksheets/sheet1.xml",
        "styles.xml",
        "sharedStrings.xml",
        "drawings/drawing1.xml",
    ];
    let named = names
        .iter()
        .zip(parts)
        .map(|(name, part)| (format!("xl/{name}"), part));
    let mut files: BTreeMap<String, Vec<u8>> = named.collect();
    files.insert("xl/workbook.xml".into(), SHEET.into());
    files.insert(
        "xl/_rels/workbook.xml.rels".into(),
        relation("worksheet", "worksheets/sheet1.xml").into(),
    );
    files.insert(
        "xl/worksheets/_rels/sheet1.xml.rels".into(),
        relation("drawing", "../drawings/drawing1.xml").into(),
    );
    let bytes = packed(&files).expect("memory takes it");
    let source = Source {
        name: "",
        bytes: &bytes,
        format: Some(Format::Xlsx),
        language: "en",
        title: "fuzz",
    };
    match read_partly(source) {
        Ok(partly) => {
            let outline = partly.imported.paper.outline();
            assert_eq!(partly.imported.key.check(&outline), Ok(()));
        }
        Err(errors) => assert!(!errors.is_empty()),
    }
    crate::tables::applicants(&bytes);
}

/// A sheet with cells as people type them, and the styles that it needs.
fn typed(text: &str) -> [Vec<u8>; 2] {
    let escaped = |text: &str| {
        text.replace('&', "&amp;")
            .replace('<', "&lt;")
            .replace('"', "&quot;")
    };
    let mut lines = text.lines();
    let format = escaped(lines.next().unwrap_or_default());
    let cell = |column: char, row: usize, text: &str| {
        let kind = if text.parse::<f64>().is_ok() { "n" } else { "str" };
        let style = usize::from(row > 1);
        let text = escaped(text);
        format!("<c r=\"{column}{row}\" s=\"{style}\" t=\"{kind}\"><v>{text}</v></c>")
    };
    let names = ["stem", "key", "kind", "a", "b"];
    let typed: Vec<&str> = lines.collect();
    let mut sheet = "<worksheet><sheetData>".to_owned();
    for (row, cells) in (1..).zip(std::iter::once(&names[..]).chain(typed.chunks(names.len()))) {
        sheet.extend(["<row r=\"", &row.to_string(), "\">"]);
        sheet.extend(('A'..).zip(cells).map(|(column, text)| cell(column, row, text)));
        sheet.push_str("</row>");
    }
    sheet.push_str("</sheetData></worksheet>");
    let styles = format!(
        "<styleSheet><numFmts count=\"1\"><numFmt numFmtId=\"200\" formatCode=\"{format}\"/></numFmts>\
         <cellXfs count=\"2\"><xf numFmtId=\"0\"/><xf numFmtId=\"200\" applyNumberFormat=\"1\"/></cellXfs></styleSheet>"
    );
    [sheet.into_bytes(), styles.into_bytes()]
}

/// Formulas: the bytes as TeX, as the inside of an equation of Word, and as a question's text. The sanitiser drops no element of what
/// is converted.
pub fn formula(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    let equation = format!("<m:oMath xmlns:m='m' xmlns:w='w'>{text}</m:oMath>");
    let of_word = xml::parse(equation.as_bytes()).map(|root| omml::to_mathml(&root));
    for mathml in of_word.into_iter().chain([latex::to_mathml(&text)]).flatten() {
        if let Some(clean) = fragment(&mathml) {
            assert_eq!(clean.dropped(), [""; 0], "{mathml}");
            let _ = clean.text();
        }
    }
    html(equation.as_bytes());
    gift(format!("Find ${text}$ {{=\\({text}\\) ~none}}").as_bytes());
}

/// Sanitising: what comes out holds only allowed elements, and no address that leads out of the import.
pub fn html(bytes: &[u8]) {
    let Ok(text) = std::str::from_utf8(bytes) else {
        return;
    };
    let Some(clean) = fragment(text) else {
        return;
    };
    let _ = (clean.plain(), clean.text());
    for image in clean.images() {
        assert!(
            !image.name.contains(':') && !image.name.starts_with('/'),
            "{image:?}"
        );
    }
    if let Some(again) = fragment(clean.html()) {
        assert_eq!(again.dropped(), [""; 0], "{text}\n  became {}", clean.html());
    }
}

fn look(read: Result<Drafts, Refusal>) {
    let drafts = match read {
        Ok(drafts) => drafts,
        Err(refusal) => {
            assert!(!refusal.why.is_empty());
            return;
        }
    };
    assert!(drafts.refused.iter().all(|refusal| !refusal.why.is_empty()));
    let _ = check::findings(&drafts.drafts);
    for (number, draft) in (1..).zip(&drafts.drafts) {
        for (_, texts) in draft.shown() {
            shown(&texts);
        }
        if let Ok((item, key)) = item_of(draft, ItemNo(number)) {
            assert!(key.key.fits(&item.outline()), "item {number}");
        }
    }
}

fn shown(texts: &Passages) {
    for text in texts.values() {
        if let Shown::Html(fragment) = text.shown() {
            html(fragment.html().as_bytes());
        }
    }
}

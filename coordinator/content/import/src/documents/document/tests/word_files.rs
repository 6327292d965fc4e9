use super::*;
use crate::documents::word::writer::{paragraph, paragraphs, run};

const OPTIONS: &str = "(a) x (b) y\nAns: b";
const NUMBERING: &str = r#"<w:abstractNum w:abstractNumId="0">
    <w:lvl w:ilvl="0"><w:numFmt w:val="decimal"/><w:lvlText w:val="Q.%1"/></w:lvl>
    <w:lvl w:ilvl="1"><w:numFmt w:val="lowerLetter"/><w:lvlText w:val="(%2)"/></w:lvl></w:abstractNum>
    <w:num w:numId="1"><w:abstractNumId w:val="0"/></w:num>
    <w:num w:numId="2"><w:abstractNumId w:val="0"/><w:lvlOverride w:ilvl="0"><w:startOverride w:val="7"/></w:lvlOverride></w:num>"#;
const STYLES: &str = r#"<w:style w:styleId="Note"><w:basedOn w:val="Secret"/></w:style>
    <w:style w:styleId="Secret"><w:basedOn w:val="Note"/><w:rPr><w:vanish/></w:rPr></w:style>"#;

fn file(body: &str) -> Vec<u8> {
    let part = |xml: &str| {
        let schemas = "http://schemas.openxmlformats.org";
        format!(r#"<w:root xmlns:w="{schemas}/wordprocessingml/2006/main" xmlns:m="{schemas}/officeDocument/2006/math">{xml}</w:root>"#).into_bytes()
    };
    zip(&[
        ("word/document.xml", part(&format!("<w:body>{body}</w:body>"))),
        ("word/numbering.xml", part(NUMBERING)),
        ("word/styles.xml", part(STYLES)),
        (
            "word/_rels/document.xml.rels",
            part(
                r#"<R Id="png" Type="image" Target="a.png"/><R Id="other" Type="image" Target="b.png"/><R Id="emf" Type="image" Target="a.emf"/>"#,
            ),
        ),
        ("word/a.png", b"\x89PNG\r\n\x1a\nrest".to_vec()),
        ("word/b.png", b"\x89PNG\r\n\x1a\nother".to_vec()),
        ("word/a.emf", vec![1, 0, 0, 0]),
    ])
}

fn read(body: &[String]) -> Result<Imported, String> {
    import("a.docx", &file(&body.concat()))
}

fn with_stem(runs: &str) -> Result<Imported, String> {
    read(&[
        paragraph("Normal", &(run("", "1. Find ") + runs)),
        paragraphs(OPTIONS),
    ])
}

/// Rows end with `;`, and cells with `|`.
fn table(text: &str) -> String {
    let cell = |cell| ["<w:tc>", &paragraphs(cell), "</w:tc>"].concat();
    let rows = text
        .split(';')
        .map(|row| ["<w:tr>", &row.split('|').map(cell).collect::<String>(), "</w:tr>"].concat());
    format!("<w:tbl>{}</w:tbl>", rows.collect::<String>())
}

#[test]
fn changes_comments_and_hidden_text_reach_nobody() {
    let secret = run("", "SECRET");
    let runs = [
        format!("<w:del>{secret}</w:del><w:moveFrom>{secret}</w:moveFrom><w:ins>{}</w:ins>", run("", "it ")),
        run("<w:vanish/>", "SECRET"),
        run(r#"<w:rStyle w:val="Note"/>"#, "SECRET"),
        "<w:commentRangeStart/><w:r><w:commentReference/><w:instrText>SECRET</w:instrText></w:r>".to_owned(),
        "<m:oMath><w:del><m:r><m:t>8</m:t></m:r></w:del><m:r><w:rPr><w:vanish/></w:rPr><m:t>9</m:t></m:r><m:r><m:t>2</m:t></m:r></m:oMath>".to_owned(),
    ];
    let read = with_stem(&runs.concat()).unwrap();
    assert!(read.warnings[0].problem.contains("tracked changes"));
    assert_eq!(shown(Ok(read)), "Find it 2|x|*y");
}

#[test]
fn what_cannot_be_shown_is_refused_by_name() {
    let cases = [
        (
            r#"<w:rPr><w:rFonts w:ascii="Symbol"/></w:rPr><w:t>p</w:t>"#,
            "Find π|x|*y",
        ),
        (r#"<w:sym w:font="Symbol" w:char="F070"/>"#, "Find π|x|*y"),
        (
            r#"<w:rPr><w:rFonts w:ascii="Kruti Dev 010"/></w:rPr><w:t>Hkkjr</w:t>"#,
            "!Kruti Dev",
        ),
        (
            "<w:rPr><w:strike/></w:rPr><w:t>not</w:t>",
            "!`not` is struck through",
        ),
        (
            r#"<w:rPr><w:color w:val="FFFFFF"/></w:rPr><w:t>y</w:t>"#,
            "!is white",
        ),
        (
            r#"<w:object><OLEObject ProgID="Equation.DSMT4"/></w:object>"#,
            "!question 1: a MathType",
        ),
        (
            "<w:pict><w:txbxContent>Hi</w:txbxContent></w:pict>",
            "!a text box (`Hi`)",
        ),
        ("<w:footnoteReference/>", "!a footnote"),
        (
            "<w:instrText>EQ \\f(1,2)</w:instrText><w:fldChar/>",
            "!the field `EQ",
        ),
        ("<w:ruby/>", "!`ruby` is not read"),
        (r#"<w:drawing><blip embed="png"/></w:drawing>"#, "!Alt Text"),
        (
            r#"<w:drawing><blip embed="emf"/></w:drawing>"#,
            "!`word/a.emf` is neither PNG",
        ),
        (
            r#"<w:drawing><blip embed="png"/><srcRect l="900"/></w:drawing>"#,
            "!cropped",
        ),
    ];
    assert_all(cases.map(|(inside, expected)| (with_stem(&format!("<w:r>{inside}</w:r>")), expected)));
    let pictured =
        with_stem(r#"<w:r><w:drawing><docPr descr="a map"/><blip embed="png"/></w:drawing></w:r>"#);
    assert_eq!(pictured.unwrap().paper.pictures.len(), 1);
}

#[test]
fn automatic_numbers_are_counted_without_deleted_paragraphs() {
    let item = |list, level, text: &str| {
        let mark = if text.is_empty() { "<w:del/>" } else { "" };
        format!(
            r#"<w:p><w:pPr><w:numPr><w:ilvl w:val="{level}"/><w:numId w:val="{list}"/></w:numPr><w:rPr>{mark}</w:rPr></w:pPr>{}</w:p>"#,
            run("", text)
        )
    };
    let question = |list, stem| {
        [
            item(list, 0, stem),
            item(list, 1, ""),
            item(list, 1, "x"),
            item(list, 1, "y"),
        ]
        .concat()
    };
    let body = [
        question(1, "Which?"),
        question(2, "Who?"),
        question(2, "Why?"),
        paragraphs("Key\n1 b 7 a 8 b"),
    ];
    assert_eq!(shown(read(&body)), "Which?|x|*y // Who?|*x|y // Why?|x|*y");
}

#[test]
fn tables_hold_options_questions_keys_or_content() {
    let options = |text| read(&[paragraphs("1. Which?"), table(text), paragraphs("Ans: b")]);
    let keys = |text| {
        read(&[
            paragraphs("1. Which?\n(a) x (b) y\n2. Who?\n(a) x (b) y\n# Answer key"),
            table(text),
        ])
    };
    let two = "Which?|x|*y // Who?|*x|y";
    assert_all([
        (options("(a) x|(c) z;(b) y|(d) w"), "Which?|x|*y|z|w"),
        (options("A|1|B|2"), "Which?|1|*2"),
        (options("|P|Q;(a)|i|ii;(b)|ii|i"), "Which? P Q|i ii|*ii i"),
        (keys("Q. No.|Answer;1|B;2|A"), two),
        (keys("Question|1|2;Answer|2|1"), two),
        (keys("Q|Ans|Q|Ans;1|2|2|1"), two),
        (keys("Q|Set A|Set B;1|b|a;2|a|b"), "!not one of its options"),
        (
            read(&[table("No.|Question|A|B|Answer;1|Which?|x|y|B;2|Who?|x|y|A")]),
            two,
        ),
        (
            read(&[table("Question|Option A|Option B|Answer;Which?|x|y|B;Who?|x|y|A")]),
            two,
        ),
        (
            read(&[table("1|Which?;|(a) x|(b) y;Ans|b;2|Who?\n(a) x\n(b) y\nAns: a")]),
            two,
        ),
    ]);
    for content in [
        "1. Pune|(a) Mutha;2. Nashik|(b) Godavari",
        "(a) Pune|(i) Mutha;(b) Nashik|(ii) Tapi",
        "x|1|2;y|3|4",
    ] {
        let read = read(&[paragraphs("1. Match."), table(content), paragraphs(OPTIONS)]).unwrap();
        assert!(
            serde_json::to_string(&read.paper.items[0].body)
                .unwrap()
                .contains("table"),
            "{content}"
        );
    }
}

#[test]
fn an_emphasised_option_is_the_key_only_on_request_and_never_stays_visible() {
    let asked = Options {
        key_from_emphasis: true,
        ..Options::default()
    };
    for format in [
        "<w:b/>",
        r#"<w:color w:val="FF0000"/>"#,
        r#"<w:highlight w:val="yellow"/>"#,
        r#"<w:u w:val="single"/>"#,
    ] {
        let runs = [
            run("<w:b/>", "1. Which?"),
            "<w:r><w:br/></w:r>".to_owned(),
            run("", "(a) x (b) "),
            run(format, "y"),
        ];
        let with = |key| {
            file(
                &(paragraph("Normal", &run("<w:b/>", "Rivers"))
                    + &paragraph("Normal", &runs.concat())
                    + &paragraphs(key)),
            )
        };
        assert_all([
            (import("a.docx", &with("")), "!--key-from-emphasis"),
            (import_with("a.docx", &with("Ans: a"), &asked), "!both option A"),
        ]);
        for read in [
            import_with("a.docx", &with(""), &asked),
            import("a.docx", &with("Ans: b")),
        ] {
            assert!(
                read.as_ref().unwrap().paper.items[0].kind.options()[1]
                    .body
                    .is_empty()
            );
            assert_eq!(shown(read), "Rivers: Which?|x|*y");
        }
    }
}

#[test]
fn a_document_past_the_limits_is_refused() {
    let nested = |depth| {
        [
            "<w:tbl><w:tr><w:tc>".repeat(depth),
            paragraphs("1. Which? (a) x (b) y Ans: a"),
            "</w:tc></w:tr></w:tbl>".repeat(depth),
        ]
    };
    assert_all([
        (
            import("a.docx", &vec![0; crate::IMPORT_BYTES_MAX + 1]),
            "!at most",
        ),
        (read(&nested(3)), "Which?|*x|y"),
        (read(&nested(30)), "!tables stand within each other"),
        (read(&nested(5_000)), "!within each other"),
        (read(&[" ".repeat(3 << 20)]), "!unpacks to more than"),
        (read(&[paragraphs(&"x".repeat(70_000))]), "!shorten it"),
        (
            with_stem(&"<w:t>x</w:t><w:br/>".repeat(50_001)),
            "!more than 50000 lines",
        ),
    ]);
    let (bytes, mut left) = (docx("x"), 4_000);
    assert!(crate::documents::word::read(&bytes, &mut left).is_ok());
    assert!(crate::documents::word::read(&bytes, &mut left).is_err_and(|why| why.contains("unpacked")));
}

#[test]
fn a_paper_made_by_pandoc_is_the_same_after_libreoffice_saved_it() {
    let read = import("a.docx", include_bytes!("pandoc.docx")).unwrap();
    assert_eq!(read.paper.pictures.len(), 1);
    let text = shown(Ok(read));
    assert_eq!(text, shown(import("a.docx", include_bytes!("libreoffice.docx"))));
    for part in [
        "|*two|",
        "|*A-1, B-2|A-2, B-1 //",
        "Goats climb.} Who climbs?|*goats|cows",
        "|*none // Science: Which?|x|*y",
    ] {
        assert!(text.contains(part), "{text}");
    }
}

#[test]
fn a_diagram_may_be_translated_but_not_moved_or_missing() {
    let version = |ids: [&str; 2]| {
        let option = |label, id: &str| {
            let picture = format!(
                r#"<w:r><w:drawing><inline><docPr descr="shape"/><blip embed="{id}"/></inline></w:drawing></w:r>"#
            );
            paragraph(
                "Normal",
                &(run("", label) + if id.is_empty() { "" } else { &picture }),
            )
        };
        file(
            &[
                paragraphs("1. Which?"),
                option("(a) x ", ids[0]),
                option("(b) y ", ids[1]),
                paragraphs("Ans: a"),
            ]
            .concat(),
        )
    };
    let both = |english, marathi| {
        import(
            "a.zip",
            &zip(&[("a-en.docx", version(english)), ("a-mr.docx", version(marathi))]),
        )
    };
    let read = both(["png", ""], ["other", ""]).unwrap();
    let body = &read.paper.items[0].kind.options()[0].body;
    assert_ne!(body["en"], body["mr"]);
    assert!(
        read.warnings
            .iter()
            .any(|one| one.problem.contains("shows its own"))
    );
    assert_all([
        (both(["png", "other"], ["other", "png"]), "!other images"),
        (both(["png", ""], ["", ""]), "!other images"),
    ]);
}

#[test]
fn a_table_of_questions_may_have_columns_that_sort_them_or_are_empty() {
    let tables = [
        "Sr. No.|Question|A|B|Answer|Category;1|Which?|x|y|B|Geo;2|Who?|x|y|A|Art",
        "Sr. No.|Subject|Question|A|B|Answer;1|Geo|Which?|x|y|B;2|Art|Who?|x|y|A",
        "Sr. No.|Question|A|B|Answer|Remarks;1|Which?|x|y|B|;2|Who?|x|y|A|",
    ];
    assert_all(tables.map(|text| (read(&[table(text)]), "Which?|x|*y // Who?|*x|y")));
    let unknown = table("No.|Question|Figure|A|B|Answer;1|Which?|z|x|y|B");
    assert!(read(&[unknown]).is_err());
}

#[test]
fn a_table_of_serial_numbers_and_whole_questions_is_a_paper() {
    let rows =
        "1.|1. Which?\n(a) x\n(b) y\nAns: b;2|Q2. Who?\n(a) x (b) y\nAns: a;3|Why?\nA. x\nB. y\nAns: a";
    let whole = "Which?|x|*y // Who?|*x|y // Why?|*x|y";
    let keyless = table("1|1. Which?\n(a) x\n(b) y;2|2. Who?\n(a) x\n(b) y");
    assert_all([
        (read(&[table(&format!("SR.No.|Question;{rows}"))]), whole),
        (read(&[table(rows)]), whole),
        (
            read(&[keyless, paragraphs("Answers: 1-b, 2-a")]),
            "Which?|x|*y // Who?|*x|y",
        ),
    ]);
}

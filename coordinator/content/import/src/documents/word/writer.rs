//! Writes a minimal Word document, for the template and for tests.

use std::{collections::BTreeMap, io};

use quick_xml::escape::escape;

use crate::folder::packed;

const SCHEMAS: &str = "http://schemas.openxmlformats.org";
const STYLES: &str = r#"<w:docDefaults><w:rPrDefault><w:rPr><w:rFonts w:ascii="Calibri" w:hAnsi="Calibri" w:cs="Nirmala UI"/><w:sz w:val="22"/></w:rPr></w:rPrDefault><w:pPrDefault><w:pPr><w:spacing w:after="100"/></w:pPr></w:pPrDefault></w:docDefaults>
<w:style w:type="paragraph" w:default="1" w:styleId="Normal"><w:name w:val="Normal"/><w:qFormat/></w:style>
<w:style w:type="paragraph" w:styleId="Title"><w:name w:val="Title"/><w:basedOn w:val="Normal"/><w:next w:val="Normal"/><w:qFormat/><w:rPr><w:sz w:val="44"/></w:rPr></w:style>
<w:style w:type="paragraph" w:styleId="Heading1"><w:name w:val="heading 1"/><w:basedOn w:val="Normal"/><w:next w:val="Normal"/><w:qFormat/><w:pPr><w:keepNext/><w:spacing w:before="300"/><w:outlineLvl w:val="0"/></w:pPr><w:rPr><w:b/><w:bCs/><w:sz w:val="30"/></w:rPr></w:style>"#;

/// Returns the XML of a run. `properties` is raw XML.
pub(crate) fn run(properties: &str, text: &str) -> String {
    format!(
        r#"<w:r><w:rPr>{properties}</w:rPr><w:t xml:space="preserve">{}</w:t></w:r>"#,
        escape(text)
    )
}

/// Returns the XML of a paragraph. `style` is `Normal`, `Title` or `Heading1`.
pub(crate) fn paragraph(style: &str, runs: &str) -> String {
    format!(r#"<w:p><w:pPr><w:pStyle w:val="{style}"/></w:pPr>{runs}</w:p>"#)
}

/// Returns the XML of one paragraph for each line. A line that begins with `# ` is a heading.
pub(crate) fn paragraphs(text: &str) -> String {
    let one = |line: &str| match line.strip_prefix("# ") {
        Some(heading) => paragraph("Heading1", &run("", heading)),
        None => paragraph("Normal", &run("", line)),
    };
    text.lines().map(one).collect()
}

pub(crate) fn document(body: &str) -> io::Result<Vec<u8>> {
    let namespaces = format!(
        r#"xmlns:w="{SCHEMAS}/wordprocessingml/2006/main" xmlns:m="{SCHEMAS}/officeDocument/2006/math""#
    );
    let relationship = |kind: &str, target: &str| {
        format!(
            r#"<Relationships xmlns="{SCHEMAS}/package/2006/relationships"><Relationship Id="rId1" Type="{SCHEMAS}/officeDocument/2006/relationships/{kind}" Target="{target}"/></Relationships>"#
        )
    };
    let media = "application/vnd.openxmlformats";
    let types = format!(
        r#"<Types xmlns="{SCHEMAS}/package/2006/content-types"><Default Extension="rels" ContentType="{media}-package.relationships+xml"/><Override PartName="/word/document.xml" ContentType="{media}-officedocument.wordprocessingml.document.main+xml"/><Override PartName="/word/styles.xml" ContentType="{media}-officedocument.wordprocessingml.styles+xml"/></Types>"#
    );
    let parts = [
        ("[Content_Types].xml", types),
        ("_rels/.rels", relationship("officeDocument", "word/document.xml")),
        (
            "word/_rels/document.xml.rels",
            relationship("styles", "styles.xml"),
        ),
        (
            "word/styles.xml",
            format!("<w:styles {namespaces}>{STYLES}</w:styles>"),
        ),
        (
            "word/document.xml",
            format!("<w:document {namespaces}><w:body>{body}</w:body></w:document>"),
        ),
    ];
    let declared =
        |xml| format!(r#"<?xml version="1.0" encoding="UTF-8" standalone="yes"?>{xml}"#).into_bytes();
    packed(&BTreeMap::from(
        parts.map(|(path, xml)| (path.to_owned(), declared(xml))),
    ))
}

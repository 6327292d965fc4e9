//! Reads a workbook's first sheet back from its XML.

use std::collections::BTreeMap;

use qti::archive::{Archive, ArchiveLimits};

/// One row's cells by their columns' headers. A formula gives its stored result.
pub(super) type Row = BTreeMap<String, String>;

/// Returns the rows below the header.
pub(super) fn rows(bytes: &[u8]) -> Vec<Row> {
    let archive = Archive::open(bytes, ArchiveLimits::default()).unwrap();
    let [sheet, shared] = ["xl/worksheets/sheet1.xml", "xl/sharedStrings.xml"]
        .map(|name| String::from_utf8_lossy(archive.get(name).unwrap()).into_owned());
    let texts = shared.split("<si>").skip(1);
    let texts: Vec<_> = texts.map(|one| between(one, ">", "</t>")).collect();
    let cell = |xml: &str| {
        let mut value = between(xml, "<v>", "</v>");
        if xml.split('>').next().unwrap().contains(r#"t="s""#) {
            value = texts[value.parse::<usize>().unwrap()];
        }
        let column = between(xml, "\"", "\"").trim_end_matches(char::is_numeric);
        (column.to_owned(), value.to_owned())
    };
    let by_column = |xml: &str| xml.split("<c r=").skip(1).map(cell).collect::<Row>();
    let mut rows = sheet.split("<row ").skip(1).map(by_column);
    let headers = rows.next().unwrap();
    let named = |(column, value): (String, String)| (headers[&column].clone(), value);
    rows.map(|row| row.into_iter().map(named).collect()).collect()
}

fn between<'a>(text: &'a str, before: &str, after: &str) -> &'a str {
    let rest = text.split_once(before).map_or("", |(_, rest)| rest);
    rest.split_once(after).map_or("", |(inner, _)| inner)
}

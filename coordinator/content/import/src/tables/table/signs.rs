//! Recovers what [`calamine`] does not report about a workbook: formatting within a cell, hidden rows and columns, and
//! formulas without a result. Before calamine reads the workbook, these facts are inserted into its texts as marker
//! characters from Unicode's private use area. The markers are removed from each cell afterwards.

use quick_xml::{
    Reader, Writer,
    events::{BytesStart, BytesText, Event},
};

use super::{ROW_CELLS_MAX, lost};
use crate::fault::Problem;

/// The markers that begin formatted text, each with the HTML element that it represents.
const ELEMENTS: [(char, &str); 6] = [
    ('\u{e0f1}', "sup"),
    ('\u{e0f2}', "sub"),
    ('\u{e0f3}', "u"),
    ('\u{e0f4}', "b"),
    ('\u{e0f5}', "i"),
    ('\u{e0f6}', "s"),
];
/// The marker that ends formatted text.
const END: char = '\u{e0ff}';
/// The marker that begins text in a legacy font.
const LEGACY_FONT: char = '\u{e0fe}';
/// The whole text of an extra cell that marks its row as hidden.
const HIDDEN_ROW: &str = "\u{e0fd}";
/// The marker before the ranges of hidden columns, in an extra cell of the first row.
const HIDDEN_COLUMNS: char = '\u{e0fb}';
/// The whole text of a cell whose formula has no stored result.
const NO_RESULT: &str = "\u{e0fc}";

const ABOVE: [(char, char); 15] = [
    ('0', '⁰'),
    ('1', '¹'),
    ('2', '²'),
    ('3', '³'),
    ('4', '⁴'),
    ('5', '⁵'),
    ('6', '⁶'),
    ('7', '⁷'),
    ('8', '⁸'),
    ('9', '⁹'),
    ('+', '⁺'),
    ('-', '⁻'),
    ('(', '⁽'),
    (')', '⁾'),
    ('n', 'ⁿ'),
];
const BELOW: [(char, char); 14] = [
    ('0', '₀'),
    ('1', '₁'),
    ('2', '₂'),
    ('3', '₃'),
    ('4', '₄'),
    ('5', '₅'),
    ('6', '₆'),
    ('7', '₇'),
    ('8', '₈'),
    ('9', '₉'),
    ('+', '₊'),
    ('-', '₋'),
    ('(', '₍'),
    (')', '₎'),
];

pub(super) struct Formatted {
    pub(super) text: String,
    pub(super) html: Option<String>,
}

/// Returns a workbook part with markers inserted, or `None` if it needs none. Invalid XML also gives `None`, and is
/// left for calamine to refuse.
pub(super) fn written(path: &str, part: &[u8]) -> Option<Vec<u8>> {
    let xml = std::str::from_utf8(part).ok()?;
    let has_runs = xml.contains("rPr>");
    let has_hidden_rows = xml.contains("hidden=\"1\"") || xml.contains("hidden=\"true\"");
    let has_no_result = ["</f></c>", "</f><v/>", "</f><v />", "</f><v></v>"]
        .iter()
        .any(|end| xml.contains(end));
    let is_text = path.ends_with("haredStrings.xml") || path.contains("/worksheets/");
    if !is_text || !(has_runs || has_hidden_rows || has_no_result) {
        return None;
    }
    let mut reader = Reader::from_str(xml);
    let mut writer = Writer::new(Vec::with_capacity(part.len()));
    let mut state = State::default();
    loop {
        let event = reader.read_event().ok()?;
        match &event {
            Event::Eof => return Some(writer.into_inner()),
            Event::Start(start) => state.open(start),
            Event::Empty(start) if start.local_name().as_ref() == "f" => state.take_formula(),
            Event::Empty(start) if start.local_name().as_ref() == "col" => state.take_column(start),
            Event::Empty(start) => state.format(start),
            Event::Text(_) if state.is_in_value => state.cell = Cell::Whole,
            Event::End(end) => {
                let before = state.close(end.local_name().as_ref());
                writer
                    .write_event(Event::Text(BytesText::from_escaped(before)))
                    .ok()?;
            }
            _ => {}
        }
        let is_text = matches!(&event, Event::Start(start) if start.local_name().as_ref() == "t");
        writer.write_event(event).ok()?;
        if is_text {
            let signs: String = state.signs.iter().collect();
            writer
                .write_event(Event::Text(BytesText::from_escaped(signs)))
                .ok()?;
        }
    }
}

#[derive(Default)]
struct State {
    /// The markers for the run of text that is being read.
    signs: Vec<char>,
    is_in_format: bool,
    is_row_hidden: bool,
    /// The ranges of hidden columns as `first-last`, counted from 1.
    hidden_columns: Vec<String>,
    is_in_value: bool,
    cell: Cell,
}

#[derive(Default)]
enum Cell {
    /// The cell has a value, or is allowed to be empty.
    #[default]
    Whole,
    /// The cell has no value so far.
    Empty,
    /// The cell has a formula, and no value so far.
    Formula,
}

impl State {
    fn open(&mut self, start: &BytesStart<'_>) {
        match start.local_name().as_ref() {
            "r" | "si" | "is" => self.signs.clear(),
            "rPr" => self.is_in_format = true,
            "row" => self.is_row_hidden = is_on(start, "hidden", false),
            // A cell with a type attribute may legitimately have an empty text as its result.
            "c" if value(start, "t").is_some() => self.cell = Cell::Whole,
            "c" => self.cell = Cell::Empty,
            "f" => self.take_formula(),
            "v" => self.is_in_value = true,
            _ => self.format(start),
        }
    }

    fn take_column(&mut self, start: &BytesStart<'_>) {
        if let (true, Some(first), Some(last)) = (
            is_on(start, "hidden", false),
            value(start, "min"),
            value(start, "max"),
        ) {
            self.hidden_columns.push(format!("{first}-{last}"));
        }
    }

    fn take_formula(&mut self) {
        if matches!(self.cell, Cell::Empty) {
            self.cell = Cell::Formula;
        }
    }

    /// Records the marker for one formatting element of a run.
    fn format(&mut self, start: &BytesStart<'_>) {
        if !self.is_in_format {
            return;
        }
        let value = |name| value(start, name).unwrap_or_default();
        let element = match start.local_name().as_ref() {
            "vertAlign" if value("val") == "superscript" => "sup",
            "vertAlign" if value("val") == "subscript" => "sub",
            "u" if value("val") != "none" => "u",
            "b" if is_on(start, "val", true) => "b",
            "i" if is_on(start, "val", true) => "i",
            "strike" if is_on(start, "val", true) => "s",
            "rFont" if lost::is_legacy(&value("val")) => return self.signs.push(LEGACY_FONT),
            _ => return,
        };
        let sign = ELEMENTS.iter().find(|(_, name)| *name == element);
        self.signs.extend(sign.map(|(sign, _)| *sign));
    }

    /// Handles the end of the element `name`, and returns the text to insert before its closing tag.
    fn close(&mut self, name: &str) -> String {
        match name {
            "rPr" => self.is_in_format = false,
            "t" => return self.signs.iter().map(|_| END).collect(),
            "r" => self.signs.clear(),
            "v" => self.is_in_value = false,
            "c" if matches!(self.cell, Cell::Formula) => return format!("<is><t>{NO_RESULT}</t></is>"),
            "row" => {
                let is_hidden = std::mem::take(&mut self.is_row_hidden);
                let columns = std::mem::take(&mut self.hidden_columns).join(",");
                let row = is_hidden.then(|| HIDDEN_ROW.to_owned());
                let columns = (!columns.is_empty()).then(|| format!("{HIDDEN_COLUMNS}{columns}"));
                let mut cells = String::new();
                for text in row.into_iter().chain(columns) {
                    cells.extend(["<c t=\"inlineStr\"><is><t>", &text, "</t></is></c>"]);
                }
                return cells;
            }
            _ => {}
        }
        String::new()
    }
}

fn value(start: &BytesStart<'_>, name: &str) -> Option<String> {
    let attribute = start.try_get_attribute(name).ok()??;
    Some(attribute.value.into_owned())
}

fn is_on(start: &BytesStart<'_>, name: &str, when_absent: bool) -> bool {
    value(start, name).map_or(when_absent, |value| value == "1" || value == "true")
}

pub(super) fn is_hidden_row_marker(text: &str) -> bool {
    text == HIDDEN_ROW
}

/// If `text` is the marker of hidden columns, returns their indices from 0.
pub(super) fn hidden_columns(text: &str) -> Option<Vec<usize>> {
    let ranges = text.strip_prefix(HIDDEN_COLUMNS)?.split(',');
    let range = |range: &str| {
        let (first, last) = range.split_once('-')?;
        let (first, last): (usize, usize) = (first.parse().ok()?, last.parse().ok()?);
        Some(first.saturating_sub(1)..last.min(ROW_CELLS_MAX))
    };
    Some(ranges.filter_map(range).flatten().collect())
}

/// Removes the markers from a cell's text, and converts the formatting that they represent.
pub(super) fn read(text: &str) -> Result<Formatted, Problem> {
    if text == NO_RESULT {
        return Err(Problem::FormulaWithoutResult);
    }
    if !text.contains(END) {
        let text = text.to_owned();
        return Ok(Formatted { text, html: None });
    }
    if text.contains(LEGACY_FONT) {
        return Err(Problem::LegacyFont("a font such as Kruti Dev".to_owned()));
    }
    let pieces = pieces(text);
    let mut read = Formatted {
        text: String::new(),
        html: None,
    };
    let mut html = String::new();
    for (elements, piece) in &pieces {
        let shifted = shifted(piece, elements);
        let piece = shifted.as_deref().unwrap_or(piece);
        read.text.push_str(piece);
        // Formatting of the whole cell is only appearance and is dropped, except for superscripts and subscripts.
        let is_meant = |element: &&&str| shifted.is_none() && (pieces.len() > 1 || element.starts_with("su"));
        let elements: Vec<&&str> = elements.iter().filter(is_meant).collect();
        if !elements.is_empty() {
            read.html = Some(String::new());
        }
        let begin: Vec<String> = elements.iter().map(|name| format!("<{name}>")).collect();
        let end: Vec<String> = elements.iter().rev().map(|name| format!("</{name}>")).collect();
        html = html + &begin.concat() + &escaped(piece) + &end.concat();
    }
    read.html = read.html.map(|_| html);
    Ok(read)
}

/// Splits a text into runs, each with the HTML elements that its markers represent.
fn pieces(text: &str) -> Vec<(Vec<&'static str>, &str)> {
    let mut pieces = Vec::new();
    for part in text.split(END) {
        let begin = part
            .find(|letter| element(letter).is_some())
            .unwrap_or(part.len());
        let (plain, formatted) = part.split_at(begin);
        let elements: Vec<&str> = formatted.chars().map_while(element).collect();
        let formatted = formatted.trim_start_matches(|letter| element(letter).is_some());
        pieces.push((Vec::new(), plain));
        pieces.push((elements, formatted));
    }
    pieces.retain(|(_, piece)| !piece.is_empty());
    pieces
}

fn element(sign: char) -> Option<&'static str> {
    ELEMENTS
        .iter()
        .find(|(known, _)| *known == sign)
        .map(|(_, name)| *name)
}

/// Converts a superscript or subscript run to Unicode characters, if all of its characters have such a form.
fn shifted(text: &str, signs: &[&str]) -> Option<String> {
    match signs {
        ["sup"] => text.chars().map(raised).collect(),
        ["sub"] => text.chars().map(lowered).collect(),
        _ => None,
    }
}

fn escaped(text: &str) -> String {
    let text = text
        .replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;");
    text.replace("\r\n", "<br>").replace('\n', "<br>")
}

/// Returns the character that a superscript `letter` is read as, if Unicode has one.
pub(crate) fn raised(letter: char) -> Option<char> {
    ABOVE
        .iter()
        .find(|(own, _)| *own == letter)
        .map(|(_, other)| *other)
}

/// Returns the character that a subscript `letter` is read as, if Unicode has one.
pub(crate) fn lowered(letter: char) -> Option<char> {
    BELOW
        .iter()
        .find(|(own, _)| *own == letter)
        .map(|(_, other)| *other)
}

//! Walks a Word document's paragraphs, runs and tables. Every element is either read, known to be invisible, or
//! reported as content that cannot be shown. The XML reader's depth limit bounds the recursion.

use std::collections::BTreeMap;

use qti::xml::Element;

use super::{
    equation,
    fonts::Fonts,
    lists::Lists,
    parts::{attribute, number, value},
    pictures::Pictures,
    styles::{Properties, Styles, is_shaded},
};
use crate::{
    documents::blocks::{Block, Cell, Line, Object, Row, Style, check_room, indent_of},
    fault::excerpt,
};

/// Elements that only wrap their content.
const WRAPPERS: [&str; 9] = [
    "ins",
    "moveTo",
    "sdt",
    "sdtContent",
    "customXml",
    "smartTag",
    "hyperlink",
    "dir",
    "oMathPara",
];
/// Elements that show nothing. Property elements and range markers are invisible too, and are recognised by their
/// suffixes.
const INVISIBLE: [&str; 11] = [
    "del",
    "moveFrom",
    "delText",
    "delInstrText",
    "proofErr",
    "commentReference",
    "annotationRef",
    "lastRenderedPageBreak",
    "softHyphen",
    "tblGrid",
    "tblPrEx",
];
/// Fields that Word renders without storing their result in the file.
const DRAWN_FIELDS: [&str; 7] = [
    "EQ",
    "SYMBOL",
    "AUTONUM",
    "AUTONUMLGL",
    "AUTONUMOUT",
    "LISTNUM",
    "FORMDROPDOWN",
];
const TABLE_DEPTH_MAX: usize = 5;
/// Chosen so that a tab stop of 720 twips counts as four spaces.
const TWIPS_PER_SPACE: usize = 180;
/// Word's own limit on the columns of a table.
const COLUMNS_MAX: usize = 63;

pub(super) struct Reader<'a> {
    styles: &'a Styles,
    lists: Lists,
    pictures: Pictures<'a>,
    fonts: &'a mut Fonts,
    /// The finished lines of the current paragraph, which line breaks separate. `line` is the line still being read.
    broken: Vec<Line>,
    line: Line,
    /// The floating pictures of the current paragraph. Word anchors them before the paragraph's number, so they are
    /// moved to its end.
    floating: Line,
    instruction: String,
    is_cell_shaded: Option<bool>,
    lines_read: usize,
    table_depth: usize,
}

/// Returns the visible children of `parent`, with wrapper elements replaced by their content.
fn visible(parent: &Element) -> Vec<&Element> {
    let mut found = Vec::new();
    for child in parent.elements() {
        let name = child.name.as_str();
        let has = |properties, mark| {
            child
                .first(properties)
                .is_some_and(|own| own.first(mark).is_some())
        };
        let is_gone = has("trPr", "del")
            || has("trPr", "hidden")
            || has("tcPr", "cellDel")
            || has("sdtPr", "showingPlcHdr");
        if is_gone
            || INVISIBLE.contains(&name)
            || ["Pr", "Start", "End"].iter().any(|end| name.ends_with(end))
        {
            continue;
        }
        if name == "AlternateContent" {
            // Emoji have an element of their own, with plain text as the fallback.
            let text = child
                .first("Fallback")
                .filter(|fallback| fallback.first("t").is_some());
            found.extend(text.or(child.elements().next()).into_iter().flat_map(visible));
        } else if WRAPPERS.contains(&name) {
            found.extend(visible(child));
        } else {
            found.push(child);
        }
    }
    found
}

fn unknown(name: &str) -> String {
    format!(
        "Word's element `{name}` is not read; open the document in Word and save it, or type that part again as ordinary text"
    )
}

impl<'a> Reader<'a> {
    pub(super) fn new(
        styles: &'a Styles,
        lists: Lists,
        pictures: Pictures<'a>,
        fonts: &'a mut Fonts,
    ) -> Self {
        Self {
            styles,
            lists,
            pictures,
            fonts,
            broken: Vec::new(),
            line: Line::default(),
            floating: Line::default(),
            instruction: String::new(),
            is_cell_shaded: None,
            lines_read: 0,
            table_depth: 0,
        }
    }

    /// Reads the blocks of the document's body or of a table cell.
    pub(super) fn body(&mut self, parent: &Element) -> Result<Vec<Block>, String> {
        let mut blocks = Vec::new();
        let none = Properties::default();
        for child in visible(parent) {
            match child.name.as_str() {
                "p" => self.paragraph(child, &mut blocks)?,
                "tbl" => {
                    self.end_paragraph(Line::default(), &none, &mut blocks)?;
                    let rows = self.table(child)?;
                    blocks.extend((!rows.is_empty()).then_some(Block::Table(rows)));
                }
                "oMath" => {
                    self.inline(child, &none);
                    self.end_paragraph(Line::default(), &none, &mut blocks)?;
                }
                other => return Err(unknown(other)),
            }
        }
        self.end_paragraph(Line::default(), &none, &mut blocks)?;
        Ok(blocks)
    }

    fn table(&mut self, table: &Element) -> Result<Vec<Row>, String> {
        if self.table_depth == TABLE_DEPTH_MAX {
            return Err(format!(
                "more than {TABLE_DEPTH_MAX} tables stand within each other; simplify them"
            ));
        }
        self.table_depth += 1;
        let mut rows: Vec<Row> = Vec::new();
        // For each column, the row index and cell index of the cell that a vertically merged cell would continue.
        let mut above: BTreeMap<usize, (usize, usize)> = BTreeMap::new();
        let outer = self.is_cell_shaded;
        for row in visible(table) {
            let skipped = row.first("trPr").and_then(|own| number(own, "gridBefore"));
            let mut column = skipped.unwrap_or(0).min(COLUMNS_MAX);
            let mut cells = Row::from_iter((column > 0).then(|| Cell {
                blocks: Vec::new(),
                colspan: column,
                rowspan: 1,
            }));
            for cell in visible(row) {
                let own = cell.first("tcPr");
                let colspan = own
                    .and_then(|own| number(own, "gridSpan"))
                    .unwrap_or(1)
                    .clamp(1, COLUMNS_MAX);
                let continues = own.is_some_and(|own| {
                    own.first("vMerge").is_some() && value(own, "vMerge") != Some("restart")
                });
                if let Some((row, place)) = above.get(&column).filter(|_| continues) {
                    rows[*row][*place].rowspan += 1;
                } else {
                    above.insert(column, (rows.len(), cells.len()));
                    self.is_cell_shaded = own.and_then(is_shaded).or(outer);
                    cells.push(Cell {
                        blocks: self.body(cell)?,
                        colspan,
                        rowspan: 1,
                    });
                }
                column += colspan;
            }
            rows.push(cells);
        }
        self.is_cell_shaded = outer;
        self.table_depth -= 1;
        Ok(rows)
    }

    fn paragraph(&mut self, paragraph: &Element, blocks: &mut Vec<Block>) -> Result<(), String> {
        let own = paragraph.first("pPr");
        let mut properties = self.styles.paragraph(own);
        properties.is_shaded = properties.is_shaded.or(self.is_cell_shaded);
        self.inlines(paragraph, &properties);
        let mark = own.map_or_else(|| properties.clone(), |own| self.styles.run(own, &properties));
        let mut changes = own
            .and_then(|own| own.first("rPr"))
            .into_iter()
            .flat_map(Element::elements);
        // If its paragraph mark is hidden or deleted, a paragraph runs on into the next.
        if mark.is_hidden() || changes.any(|change| matches!(change.name.as_str(), "del" | "moveFrom")) {
            return Ok(());
        }
        let mut label = Line::default();
        match properties
            .list
            .map(|list| self.lists.next_label(list, properties.level.unwrap_or(0)))
        {
            // Add a full stop, because a bare `1` or `a` would not be recognised as a label later.
            Some(Ok(text)) if text.ends_with(char::is_alphanumeric) => {
                label = Line::plain(&format!("{text}. "));
            }
            Some(Ok(text)) => label = Line::plain(&format!("{text} ")),
            Some(Err(why)) => label.lose(&why),
            None => {}
        }
        self.end_paragraph(label, &properties, blocks)
    }

    fn end_paragraph(
        &mut self,
        mut label: Line,
        properties: &Properties,
        blocks: &mut Vec<Block>,
    ) -> Result<(), String> {
        self.line.append(&std::mem::take(&mut self.floating));
        self.broken.push(std::mem::take(&mut self.line));
        for part in self.broken.drain(..) {
            check_room(self.lines_read, &part.text)?;
            label.append(&part);
            let mut line = std::mem::take(&mut label).after(0);
            line.role = properties.role.unwrap_or_default();
            line.indent = indent_of(&part.text) + properties.indent.unwrap_or(0) / TWIPS_PER_SPACE;
            if !line.is_empty() {
                self.lines_read += 1;
                blocks.push(Block::Line(line));
            }
        }
        Ok(())
    }

    fn inlines(&mut self, parent: &Element, properties: &Properties) {
        for child in visible(parent) {
            self.inline(child, properties);
        }
    }

    fn inline(&mut self, element: &Element, properties: &Properties) {
        match element.name.as_str() {
            "r" => {
                let run = self.styles.run(element, properties);
                if !run.is_hidden() {
                    self.inlines(element, &run);
                }
            }
            "t" => self.text(&element.text().replace(['\n', '\r'], " "), properties),
            "tab" | "ptab" => self.text("\t", properties),
            "noBreakHyphen" => self.text("-", properties),
            "br" | "cr" => self.broken.push(std::mem::take(&mut self.line)),
            "sym" => self.symbol(element, properties),
            "oMath" => match equation::read(element, self.styles, properties) {
                Ok(Some((formula, style))) => self.line.push_object(formula, style),
                Ok(None) => {}
                Err(why) => self.line.lose(&why),
            },
            "drawing" | "pict" | "object" => match self.pictures.read(element) {
                Ok(Some(picture)) => {
                    let line = if picture.is_floating {
                        &mut self.floating
                    } else {
                        &mut self.line
                    };
                    line.push_object(Object::Picture(picture), Style::default());
                }
                Ok(None) => {}
                Err(why) => self.line.lose(&why),
            },
            "instrText" => self.instruction.push_str(&element.text()),
            "fldChar" => {
                let instruction = std::mem::take(&mut self.instruction);
                self.check_field(&instruction);
            }
            "fldSimple" => {
                self.check_field(attribute(element, "instr").unwrap_or_default());
                self.inlines(element, properties);
            }
            "footnoteReference" | "endnoteReference" => {
                self.line.lose(
                    "a footnote is not shown to candidates; move its text into the question, or delete it",
                );
            }
            other => self.line.lose(&unknown(other)),
        }
    }

    fn text(&mut self, text: &str, properties: &Properties) {
        let style = properties.style(text);
        if style.has(Style::UNDERLINE) && text.trim().is_empty() && (text == "\t" || text.chars().count() > 2)
        {
            // Underlined space is a blank to be filled in, which HTML would collapse.
            return self.line.push("_____", style.without(Style::UNDERLINE));
        }
        let drawn = self
            .fonts
            .draw(text, properties)
            .inspect_err(|why| self.line.lose(why));
        self.line.push(drawn.as_deref().unwrap_or(text), style);
    }

    fn symbol(&mut self, symbol: &Element, properties: &Properties) {
        let code = attribute(symbol, "char").and_then(|code| u32::from_str_radix(code, 16).ok());
        let character = code
            .and_then(char::from_u32)
            .unwrap_or(char::REPLACEMENT_CHARACTER);
        match qti::markup::draw(
            attribute(symbol, "font").unwrap_or_default(),
            &character.to_string(),
        ) {
            Ok(drawn) => self.line.push(&drawn, properties.style(&drawn)),
            Err(loss) => self.line.lose(&loss.to_string()),
        }
    }

    fn check_field(&mut self, instruction: &str) {
        let name = instruction
            .trim_start()
            .split([' ', '\\'])
            .next()
            .unwrap_or_default();
        if DRAWN_FIELDS.iter().any(|field| field.eq_ignore_ascii_case(name)) {
            self.line.lose(&format!(
                "the field `{}` is not shown to candidates; type what it shows, or use Insert, Equation",
                excerpt(instruction.trim())
            ));
        }
    }
}

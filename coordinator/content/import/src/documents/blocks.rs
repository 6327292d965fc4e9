//! A format-independent model of a document, as blocks: lines and tables. `word` and the plain text parser produce
//! blocks, and `document` finds the questions in them. Blocks know nothing about questions, apart from the paper
//! setter's manual overrides ([`Decision`]).

pub(crate) mod html;

use std::{ops::Range, rc::Rc};

use super::decisions::Decision;
use crate::{draft::AttachedFile, fault::excerpt};

/// The maximum number of lines in a document: fifty for each question of the longest paper.
pub(crate) const LINES_MAX: usize = 50_000;
/// The maximum size of a line. A longer text could not be shown to candidates.
pub(crate) const LINE_BYTES_MAX: usize = 64 * 1024;
/// The placeholder for a picture or a formula in a line's text.
pub(crate) const OBJECT: char = '\u{fffc}';

#[derive(Debug, Clone)]
pub(crate) enum Block {
    Line(Line),
    Table(Vec<Row>),
}

pub(crate) type Row = Vec<Cell>;

#[derive(Debug, Clone)]
pub(crate) struct Cell {
    pub(crate) blocks: Vec<Block>,
    pub(crate) colspan: usize,
    pub(crate) rowspan: usize,
}

/// A paragraph, or the part of a paragraph between line breaks. Automatic numbers are part of the text, as if they were
/// typed.
#[derive(Debug, Clone, Default)]
pub(crate) struct Line {
    pub(crate) text: String,
    /// The spans cover all of `text`, in order.
    pub(crate) spans: Vec<Span>,
    pub(crate) role: Role,
    /// The line's number in a text file; 0 in Word.
    pub(crate) number: u64,
    /// If the line contains something that cannot be shown to candidates, a message that names it and says what to do.
    pub(crate) loss: Option<Rc<str>>,
    /// The indentation, in spaces.
    pub(crate) indent: usize,
    /// The line's index in the listing of lines that the paper setter reviews.
    pub(crate) at: usize,
    /// The paper setter's manual override of this line's role, if any.
    pub(crate) said: Option<Decision>,
    /// Whether the paper setter marked the option on this line as the correct one.
    pub(crate) is_right: bool,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Role {
    #[default]
    Body,
    /// A line of plain text that follows a blank line.
    AfterBlank,
    Title,
    /// A heading with its outline level, counted from 0.
    Heading(u8),
}

#[derive(Debug, Clone)]
pub(crate) struct Span {
    pub(crate) range: Range<usize>,
    pub(crate) style: Style,
    pub(crate) object: Option<Rc<Object>>,
}

#[derive(Debug)]
pub(crate) enum Object {
    /// A formula in MathML.
    Formula(String),
    Picture(Picture),
}

#[derive(Debug)]
pub(crate) struct Picture {
    pub(crate) file: AttachedFile,
    pub(crate) alt: String,
    /// Width and height in CSS pixels.
    pub(crate) size: Option<(u16, u16)>,
    /// Whether text wraps around the picture. A floating picture may appear far from the line that it is anchored to.
    pub(crate) is_floating: bool,
}

/// A bit set of character formats.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Style(u8);

impl Style {
    pub(crate) const BOLD: Self = Self(1);
    pub(crate) const ITALIC: Self = Self(2);
    pub(crate) const UNDERLINE: Self = Self(4);
    pub(crate) const SUPERSCRIPT: Self = Self(8);
    pub(crate) const SUBSCRIPT: Self = Self(16);
    pub(crate) const COLOUR: Self = Self(32);
    pub(crate) const HIGHLIGHT: Self = Self(64);
    /// Not a real character format: it records that an option had a tick mark.
    pub(crate) const TICK: Self = Self(128);

    /// Returns whether any of the formats in `other` is set.
    pub(crate) fn has(self, other: Self) -> bool {
        self.0 & other.0 != 0
    }

    pub(crate) fn with(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    pub(crate) fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }
}

/// Returns whether `character` is white space, or one of the invisible marks that right-to-left text has around numbers
/// and brackets.
pub(crate) fn is_blank(character: char) -> bool {
    character.is_whitespace()
        || matches!(
            character,
            '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{61c}' | '\u{feff}'
        )
}

impl Line {
    pub(crate) fn plain(text: &str) -> Self {
        let mut line = Self::default();
        line.push(text, Style::default());
        line
    }

    pub(crate) fn push(&mut self, text: &str, style: Style) {
        self.push_span(text, style, None);
    }

    pub(crate) fn push_object(&mut self, object: Object, style: Style) {
        self.push_span(&OBJECT.to_string(), style, Some(Rc::new(object)));
    }

    fn push_span(&mut self, text: &str, style: Style, object: Option<Rc<Object>>) {
        let range = self.text.len()..self.text.len() + text.len();
        self.text.push_str(text);
        match self.spans.last_mut() {
            _ if text.is_empty() => {}
            Some(last) if last.style == style && last.object.is_none() && object.is_none() => {
                last.range.end = range.end;
            }
            _ => self.spans.push(Span { range, style, object }),
        }
    }

    pub(crate) fn append(&mut self, other: &Self) {
        for span in &other.spans {
            self.push_span(&other.text[span.range.clone()], span.style, span.object.clone());
        }
        self.loss = self.loss.take().or_else(|| other.loss.clone());
        self.at = self.at.max(other.at);
    }

    /// Records that the line contains something that cannot be shown. Only the first reason is kept.
    pub(crate) fn lose(&mut self, why: &str) {
        self.loss.get_or_insert_with(|| why.into());
    }

    /// Returns the part of the line in the byte range `range`, trimmed of blanks.
    pub(crate) fn slice(&self, range: Range<usize>) -> Self {
        let rest = self.text[range.clone()].trim_start_matches(is_blank);
        let start = range.end - rest.len();
        let end = start + rest.trim_end_matches(is_blank).len();
        let mut part = Self {
            text: String::new(),
            spans: Vec::new(),
            loss: self.loss.clone(),
            said: self.said.clone(),
            ..*self
        };
        let first = self.spans.partition_point(|span| span.range.end <= start);
        for span in self.spans[first..]
            .iter()
            .take_while(|span| span.range.start < end)
        {
            let text = &self.text[span.range.start.max(start)..span.range.end.min(end)];
            part.push_span(text, span.style, span.object.clone());
        }
        part
    }

    /// Returns the rest of the line from byte offset `start`, trimmed of blanks.
    pub(crate) fn after(&self, start: usize) -> Self {
        self.slice(start..self.text.len())
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.text.is_empty() && self.loss.is_none()
    }

    /// Returns the styles of the line's spans. Spans of only spaces and punctuation are ignored, because people often
    /// format those by accident.
    pub(crate) fn styles(&self) -> impl Iterator<Item = Style> {
        let counts = |character| !is_blank(character) && !".,;:।۔".contains(character);
        let spans = self
            .spans
            .iter()
            .filter(move |span| self.text[span.range.clone()].contains(counts));
        spans.map(|span| span.style)
    }

    pub(crate) fn is_all(&self, style: Style) -> bool {
        self.styles().next().is_some() && self.styles().all(|own| own.has(style))
    }

    pub(crate) fn pictures(&self) -> impl Iterator<Item = &Picture> {
        self.spans
            .iter()
            .filter_map(|span| match span.object.as_deref()? {
                Object::Picture(picture) => Some(picture),
                Object::Formula(_) => None,
            })
    }
}

/// Returns the width of the leading white space in `text`, in spaces. A tab counts as four.
pub(crate) fn indent_of(text: &str) -> usize {
    let blanks = text.chars().take_while(|character| character.is_whitespace());
    blanks.map(|blank| if blank == '\t' { 4 } else { 1 }).sum()
}

impl Block {
    pub(crate) fn for_each_line(&mut self, change: &mut dyn FnMut(&mut Line)) {
        match self {
            Self::Line(line) => change(line),
            Self::Table(rows) => {
                for block in rows.iter_mut().flatten().flat_map(|cell| &mut cell.blocks) {
                    block.for_each_line(change);
                }
            }
        }
    }

    pub(crate) fn first_line(&self) -> Option<&Line> {
        match self {
            Self::Line(line) => Some(line),
            Self::Table(rows) => rows
                .iter()
                .flatten()
                .flat_map(|cell| &cell.blocks)
                .find_map(Self::first_line),
        }
    }

    pub(crate) fn said(&self) -> Option<&Decision> {
        self.first_line()?.said.as_ref()
    }

    pub(crate) fn as_line(&self) -> Option<&Line> {
        match self {
            Self::Line(line) => Some(line),
            Self::Table(_) => None,
        }
    }
}

/// Returns every line, including those in tables. The recursion is bounded, because the XML reader limits how deeply
/// tables nest.
pub(crate) fn lines(blocks: &[Block]) -> Vec<&Line> {
    let mut all = Vec::new();
    for block in blocks {
        match block {
            Block::Line(line) => all.push(line),
            Block::Table(rows) => all.extend(rows.iter().flatten().flat_map(|cell| lines(&cell.blocks))),
        }
    }
    all
}

pub(crate) fn styles(blocks: &[Block]) -> Vec<Style> {
    lines(blocks).iter().flat_map(|line| line.styles()).collect()
}

/// Returns the text of all lines, with its words separated by single spaces.
pub(crate) fn text_of(blocks: &[Block]) -> String {
    let words = lines(blocks)
        .into_iter()
        .flat_map(|line| line.text.split_whitespace());
    words.collect::<Vec<_>>().join(" ")
}

/// Quotes the beginning of the text for an error message. If a line has content that cannot be shown, appends the first
/// such [`Line::loss`].
pub(crate) fn quoted(blocks: &[Block]) -> String {
    let text = excerpt(&text_of(blocks)).replace(OBJECT, "[picture or formula]");
    match lines(blocks).iter().find_map(|line| line.loss.as_deref()) {
        Some(loss) => format!("`{text}` ({loss})"),
        None => format!("`{text}`"),
    }
}

pub(crate) fn check_room(lines_before: usize, text: &str) -> Result<(), String> {
    if lines_before >= LINES_MAX {
        Err(format!("the document has more than {LINES_MAX} lines; split it"))
    } else if text.len() > LINE_BYTES_MAX {
        Err(format!(
            "the paragraph `{}` has more than {LINE_BYTES_MAX} bytes; shorten it",
            excerpt(text)
        ))
    } else {
        Ok(())
    }
}

/// Parses plain text into blocks. A line such as `# Name` is a heading.
pub(crate) fn of_text(text: &str) -> Result<Vec<Block>, String> {
    let mut blocks = Vec::new();
    let mut role = Role::AfterBlank;
    for (number, text) in (1..).zip(text.lines()) {
        let indent = indent_of(text);
        let mut text = text.trim_matches(is_blank);
        if text.is_empty() {
            role = Role::AfterBlank;
            continue;
        }
        check_room(blocks.len(), text)?;
        for (level, mark) in (0..).zip(["# ", "## ", "### "]) {
            if let Some(heading) = text.strip_prefix(mark) {
                (text, role) = (heading.trim_start(), Role::Heading(level));
            }
        }
        blocks.push(Block::Line(Line {
            role: std::mem::take(&mut role),
            number,
            indent,
            ..Line::plain(text)
        }));
    }
    Ok(blocks)
}

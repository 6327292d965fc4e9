//! Writes one text of a question as a cell, in the notation that the table reader understands.

use std::sync::Arc;

use protocol::paper::{Image, Node};
use quick_xml::escape::partial_escape;

use super::as_tex;
use crate::{
    draft::{AttachedFile, Passage, Shown, file_named},
    markup::pieces::{self, Piece, Style},
    question::{explanation, remains::missing},
    question_table::item::rich::HTML,
    sanitise::of_plain,
    tables::table::CELL_CHARS_MAX,
};

/// The content of one cell. It is always text, never a number or a spreadsheet's formula.
#[derive(Clone, Default)]
pub struct Cell {
    /// The text, in parts that each have one style.
    pub runs: Vec<Run>,
    /// The files of the pictures that lie on the cell, from left to right. The text says where each is shown.
    pub pictures: Vec<Arc<[u8]>>,
}

/// A part of a cell's text that has one style. It is never empty.
#[derive(Clone)]
pub struct Run {
    /// The text, with `\n` at the ends of lines.
    pub text: String,
    /// The formatting of the whole run.
    pub style: Style,
}

#[derive(Clone, PartialEq, Eq)]
pub(super) enum Writing {
    /// As people write a table. Only a text with markup that a cell lacks, such as a list or code, is HTML.
    Readable,
    /// Every text is HTML, because the readable row had this problem.
    Html(String),
}

impl Cell {
    /// Returns the text without its formatting.
    pub fn text(&self) -> String {
        self.runs.iter().map(|run| run.text.as_str()).collect()
    }

    pub(super) fn plain(text: &str) -> Self {
        let mut cell = Self::default();
        cell.push(text, Style::default());
        cell.bounded()
    }

    pub(super) fn of_passage(passage: &Passage, files: &[AttachedFile], writing: &Writing) -> Self {
        let files = [passage.files(), files];
        let (content, lost) = match passage.shown() {
            Shown::Plain(text) => (Err(text.trim().to_owned()), None),
            Shown::Unrendered => (Err(passage.text()), None),
            Shown::Html(fragment) => {
                let lost = fragment
                    .loss()
                    .map(|_| "a formula, an object or a style of this text");
                let lost = lost.or(fragment.dropped().first().map(String::as_str));
                let nodes = || fragment.nodes().map_err(|_| fragment.text());
                (fragment.plain().map_or_else(|_| nodes(), Err), lost)
            }
        };
        let mut cell = match (content, writing) {
            (Err(text), Writing::Readable) => Self::plain(&text),
            (Err(text), Writing::Html(_)) => Self::html(&of_plain(&text), files),
            (Ok(nodes), Writing::Readable) => {
                Self::readable(&nodes, files).unwrap_or_else(|| Self::html(&nodes, files))
            }
            (Ok(nodes), Writing::Html(_)) => Self::html(&nodes, files),
        };
        if let Some(lost) = lost {
            cell.push(&format!(" {}", missing(lost)), Style::default());
        }
        cell.bounded()
    }

    pub(super) fn of_explanation(nodes: &[Node], writing: &Writing) -> Self {
        if !explanation::is_formatted(nodes) {
            return Self::plain(&explanation::readable(nodes));
        }
        let readable = Self::readable(nodes, [&[], &[]]).filter(|_| *writing == Writing::Readable);
        readable
            .unwrap_or_else(|| Self::html(nodes, [&[], &[]]))
            .bounded()
    }

    /// Returns `None` if the content has markup that only HTML can express.
    fn readable(nodes: &[Node], files: [&[AttachedFile]; 2]) -> Option<Self> {
        let (mut cell, plain) = (Self::default(), Style::default());
        // The number of header cells in the current row of a table. `None` outside a table.
        let mut headers: Option<usize> = None;
        let pieces = pieces::of_nodes(nodes);
        for (place, piece) in pieces.iter().enumerate() {
            let text = match (piece, headers) {
                (Piece::Letter('|', _), Some(_)) => "\\|".to_owned(),
                (Piece::Letter(letter, style), _) => {
                    cell.push(letter.encode_utf8(&mut [0; 4]), *style);
                    continue;
                }
                (Piece::Break, None) => "\n".to_owned(),
                (Piece::Formula(math), _) => as_tex::delimited(math)?,
                (Piece::Picture(image), _) => cell.lay(image, files),
                (Piece::Open(_, attributes), _) if !attributes.is_empty() => return None,
                (Piece::Open("table", _), None) => {
                    headers = Some(0);
                    continue;
                }
                (Piece::Open("tr", _), _) => if cell.runs.is_empty() { "|" } else { "\n|" }.to_owned(),
                (Piece::Open("td" | "th", _), _) => " ".to_owned(),
                (Piece::Close(tag @ ("td" | "th")), Some(count)) => {
                    headers = Some(count + usize::from(*tag == "th"));
                    " |".to_owned()
                }
                (Piece::Close("tr"), Some(0)) => continue,
                (Piece::Close("tr"), Some(count)) => {
                    headers = Some(0);
                    format!("\n|{}", "---|".repeat(count))
                }
                (Piece::Close("table"), _) => {
                    headers = None;
                    if place + 1 < pieces.len() { "\n" } else { "" }.to_owned()
                }
                (Piece::Break | Piece::Open(..) | Piece::Close(_), _) => return None,
            };
            cell.push(&text, plain);
        }
        // The reader takes a style that covers a whole cell for decoration.
        if matches!(&cell.runs[..], [only] if only.style != plain) {
            cell.push(" ", plain);
        }
        Some(cell)
    }

    fn html(nodes: &[Node], files: [&[AttachedFile]; 2]) -> Self {
        let mut cell = Self::default();
        let html = pieces::html(nodes, &mut |image| {
            let alt = partial_escape(&image.alt).replace(']', "&#93;");
            cell.lay(&Image { alt, ..image.clone() }, files)
        });
        cell.push(&format!("{HTML}{html}"), Style::default());
        cell
    }

    /// Lays a picture on the cell, and returns the words that stand for it in the text.
    fn lay(&mut self, image: &Image, files: [&[AttachedFile]; 2]) -> String {
        let Some(file) = files.iter().find_map(|files| file_named(files, &image.name)) else {
            return missing(format!("the picture {} {}", image.name, image.alt).trim());
        };
        self.pictures.push(Arc::clone(&file.content));
        let side = |pixels: Option<u16>| pixels.map_or_default(|pixels| pixels.to_string());
        let size = match (image.width, image.height) {
            (None, None) => String::new(),
            (width, height) => format!(", {}x{}", side(width), side(height)),
        };
        format!("[picture {}{size}: {}]", self.pictures.len(), image.alt)
    }

    fn push(&mut self, text: &str, style: Style) {
        match self.runs.last_mut() {
            Some(last) if last.style == style => last.text.push_str(text),
            _ if text.is_empty() => {}
            _ => self.runs.push(Run {
                text: text.to_owned(),
                style,
            }),
        }
    }

    /// Cuts a text that the table reader would refuse as too long, and says so in the cell.
    fn bounded(self) -> Self {
        let text = self.text();
        if text.chars().count() <= CELL_CHARS_MAX {
            return self;
        }
        let start: String = text.chars().take(CELL_CHARS_MAX / 2).collect();
        Self::plain(&format!("{start} {}", missing("the rest of a very long text")))
    }
}

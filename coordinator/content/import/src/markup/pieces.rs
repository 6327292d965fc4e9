//! Flattens formatted content to what a candidate sees of it: styled letters, line ends, formulas and pictures. Markup
//! that looks the same gives the same pieces, so they serve both to write a cell and to compare two texts.

use std::fmt::Write;

use protocol::paper::{Element, Image, Node};
use quick_xml::escape::{escape, partial_escape};

/// The formatting that a cell can give to a part of its text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Style(u8);

impl Style {
    /// Bold type.
    pub const BOLD: Self = Self(1);
    /// Italic type.
    pub const ITALIC: Self = Self(2);
    /// A line below the text.
    pub const UNDERLINE: Self = Self(4);
    /// A line through the text.
    pub const STRUCK: Self = Self(8);
    /// Raised text.
    pub const SUPERSCRIPT: Self = Self(16);
    /// Lowered text.
    pub const SUBSCRIPT: Self = Self(32);

    /// Returns whether this style includes `other`.
    pub fn has(self, other: Self) -> bool {
        self.0 & other.0 != 0
    }

    fn of_tag(tag: &str) -> Option<Self> {
        Some(match tag {
            "b" | "strong" => Self::BOLD,
            "i" | "em" => Self::ITALIC,
            "u" => Self::UNDERLINE,
            "s" => Self::STRUCK,
            "sup" => Self::SUPERSCRIPT,
            "sub" => Self::SUBSCRIPT,
            "span" | "tbody" | "thead" => Self::default(),
            _ => return None,
        })
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Piece<'a> {
    Letter(char, Style),
    Break,
    Formula(&'a Element),
    Picture(&'a Image),
    /// The start of any other element, with the attributes that matter.
    Open(&'a str, Vec<(&'a String, &'a String)>),
    Close(&'a str),
}

pub(crate) fn of_nodes(nodes: &[Node]) -> Vec<Piece<'_>> {
    let mut pieces = Vec::new();
    add(nodes, Style::default(), &mut pieces);
    trim_end(&mut pieces);
    pieces
}

fn trim_end(pieces: &mut Vec<Piece<'_>>) {
    let is_blank = |piece: &mut Piece<'_>| match piece {
        Piece::Letter(' ', style) => !style.has(Style::UNDERLINE),
        other => *other == Piece::Break,
    };
    while pieces.pop_if(is_blank).is_some() {}
}

fn is_within_line(pieces: &[Piece<'_>]) -> bool {
    matches!(
        pieces.last(),
        Some(Piece::Letter(..) | Piece::Formula(_) | Piece::Picture(_))
    )
}

fn end_line(pieces: &mut Vec<Piece<'_>>) {
    trim_end(pieces);
    if is_within_line(pieces) {
        pieces.push(Piece::Break);
    }
}

/// The depth limit of a paper's content bounds the recursion.
fn add<'a>(nodes: &'a [Node], style: Style, pieces: &mut Vec<Piece<'a>>) {
    for node in nodes {
        match node {
            Node::Text(text) => {
                for letter in text.chars() {
                    if !letter.is_ascii_whitespace() {
                        pieces.push(Piece::Letter(letter, style));
                    } else if is_within_line(pieces) && !matches!(pieces.last(), Some(Piece::Letter(' ', _)))
                    {
                        pieces.push(Piece::Letter(' ', style));
                    }
                }
            }
            Node::Image(image) => pieces.push(Piece::Picture(image)),
            Node::Element(math) if math.tag == "math" => pieces.push(Piece::Formula(math)),
            Node::Element(element) => add_element(element, style, pieces),
            Node::Hottext { content, .. } => add(content, style, pieces),
            Node::Part { .. } | Node::Gap { .. } => pieces.push(Piece::Open("field", Vec::new())),
        }
    }
}

fn add_element<'a>(element: &'a Element, style: Style, pieces: &mut Vec<Piece<'a>>) {
    // Editors put these two on every paragraph, and they change nothing in an English text.
    let matters = |(name, value): &(&String, &String)| match name.as_str() {
        "dir" => *value != "ltr",
        "lang" => !value.to_lowercase().starts_with("en"),
        _ => true,
    };
    let attributes: Vec<_> = element.attributes.iter().filter(matters).collect();
    let tag = element.tag.as_str();
    match Style::of_tag(tag) {
        Some(own) if attributes.is_empty() => add(&element.content, Style(style.0 | own.0), pieces),
        None if attributes.is_empty() && matches!(tag, "p" | "div" | "br") => {
            end_line(pieces);
            add(&element.content, style, pieces);
            end_line(pieces);
        }
        Some(_) | None => {
            trim_end(pieces);
            pieces.push(Piece::Open(tag, attributes));
            add(&element.content, style, pieces);
            trim_end(pieces);
            pieces.push(Piece::Close(tag));
        }
    }
}

/// Writes content as HTML, with the result of `picture` for each picture. A text's `[` is escaped, because a table's
/// cell names its pictures in square brackets.
pub(crate) fn html(nodes: &[Node], picture: &mut dyn FnMut(&Image) -> String) -> String {
    let mut written = String::new();
    for node in nodes {
        match node {
            Node::Text(text) => written.push_str(&partial_escape(text).replace('[', "&#91;")),
            Node::Image(image) => written.push_str(&picture(image)),
            Node::Element(element) => {
                written.extend(["<", &element.tag]);
                for (name, value) in &element.attributes {
                    let _ = write!(written, " {name}=\"{}\"", escape(value));
                }
                written.extend([">", &html(&element.content, picture)]);
                if !matches!(element.tag.as_str(), "br" | "hr") {
                    written.extend(["</", &element.tag, ">"]);
                }
            }
            Node::Hottext { content, .. } => written.push_str(&html(content, picture)),
            Node::Part { .. } | Node::Gap { .. } => written.push_str("_____"),
        }
    }
    written
}

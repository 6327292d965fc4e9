//! Formatted content: a tree of texts and elements, which importers have checked against their list of allowed
//! elements. It is data and is never parsed as markup. The page creates each element itself, and applies the same list.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::ids::{OptionId, PartNo};

/// Content by language code.
pub type Flow = BTreeMap<String, Vec<Node>>;

/// A piece of content. In JSON, a text is a string. Every other node is an object, whose first member identifies its
/// kind.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Node {
    /// Plain text, never read as markup.
    Text(String),
    /// An element with its children: `{"tag":"p","content":[…]}`.
    Element(Element),
    /// A picture: `{"image":"river","alt":"…"}`.
    Image(Image),
    /// The placeholder for a part of the item: `{"part":1}`.
    Part {
        /// The part's position in the item's list of parts, from 1.
        part: PartNo,
    },
    /// A gap that is filled with one of the item's words: `{"gap":1}`.
    Gap {
        /// The gap's number, which a response uses as the second element of a pair.
        gap: OptionId,
    },
    /// A text that can be chosen: `{"hottext":1,"content":[…]}`.
    Hottext {
        /// The option that a response names to choose this text.
        hottext: OptionId,
        /// The content that the candidate can select.
        content: Vec<Node>,
    },
}

/// An element of formatted content, with its children.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Element {
    /// The name of an HTML or MathML element that importers allow.
    pub tag: String,
    /// The attributes that importers allow: `lang`, `dir`, `colspan`, `rowspan`, `scope`, `start`, `type`, and those of
    /// MathML.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub attributes: BTreeMap<String, String>,
    /// The child nodes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub content: Vec<Node>,
}

/// A picture within content.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Image {
    /// The picture's key in [`super::Paper::pictures`].
    #[serde(rename = "image")]
    pub name: String,
    /// The alternative text. Empty for a decorative picture.
    pub alt: String,
    /// The width in CSS pixels, if the imported file specifies it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub width: Option<u16>,
    /// The height in CSS pixels, if the imported file specifies it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub height: Option<u16>,
}

/// A picture's bytes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Picture {
    /// `image/png`, `image/jpeg`, `image/gif` or `image/webp`; never `image/svg+xml`, which can hold scripts.
    pub media_type: String,
    /// The bytes, base64 with padding.
    pub data: String,
}

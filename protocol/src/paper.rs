//! A paper as the candidate's browser reads it. It is serialised as JSON, gzipped and then sealed ([`crate::sealed`]).
//! It contains no correct responses and no scoring rules, which stay at the centre.

mod content;
mod instructions;
mod kind;
mod section_names;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

pub use content::{Element, Flow, Image, Node, Picture};
pub use kind::{
    Area, AreaShape, Choice, Gaps, Hotspots, Hottexts, ItemKind, KindOf, Match, Order, Part, PartKind,
    Select, Slider, TextField,
};

use crate::{
    ids::{ItemNo, PaperRef},
    outline::{ItemOutline, Outline},
};

/// A text by language code (`en`, `hi`, `mr`).
pub type Text = BTreeMap<String, String>;

/// A paper without answers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Paper {
    /// The number and version under which the paper is published.
    pub paper: PaperRef,
    /// The title that candidates see, by language.
    pub title: Text,
    /// The languages in which the paper is complete, the main language first.
    pub languages: Vec<String>,
    /// The items in the paper's own order.
    pub items: Vec<Item>,
    /// The order in which candidates see the items.
    #[serde(default, skip_serializing_if = "is_default")]
    pub order: PaperOrder,
    /// Texts and pictures that several items share. [`Item::stimulus`] is an index into this list. After them come the
    /// headings that [`Paper::section_names`] reads, and the [`Paper::instructions`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stimuli: Vec<Flow>,
    /// The pictures, keyed by the name that [`Image::name`] refers to.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub pictures: BTreeMap<String, Picture>,
}

/// The order in which candidates see the items.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum PaperOrder {
    /// All items in the candidate's own order ([`crate::order`]).
    #[default]
    Shuffled,
    /// Sections are in the paper's order, and the items within each section are shuffled.
    Sections,
    /// All items are in the paper's order.
    Fixed,
}

/// One question as candidates see it, without its answer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Item {
    /// The number by which responses and answer keys refer to the item.
    pub no: ItemNo,
    /// The name of the item's section. Empty if the paper has no sections.
    #[serde(default)]
    pub section: String,
    /// How the item is answered.
    pub kind: ItemKind,
    /// The question as plain text.
    pub stem: Text,
    /// The formatted question. Empty if `stem` is all there is. It may contain placeholders for parts, gaps and
    /// selectable words. Parts without a placeholder are shown after it, in order.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub body: Flow,
    /// The index in [`Paper::stimuli`] of the shared text or picture that the item is about.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stimulus: Option<u16>,
    /// Whether the options are shown in the paper's order, unshuffled.
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_fixed: bool,
    /// Whether a person marks the item. Such an item has no penalty.
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_marked_by_hand: bool,
    /// The maximum marks as decimal text, which the candidate sees.
    pub marks: String,
    /// The marks deducted for a wrong response, as decimal text.
    pub penalty: String,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl Item {
    /// Creates a plain-text item with one mark, no penalty and no section.
    pub fn plain(no: ItemNo, kind: ItemKind, stem: Text) -> Self {
        Self {
            no,
            section: String::new(),
            kind,
            stem,
            body: Flow::new(),
            stimulus: None,
            is_fixed: false,
            is_marked_by_hand: false,
            marks: "1".to_owned(),
            penalty: "0".to_owned(),
        }
    }

    /// Returns the item's outline, which has none of its text.
    pub fn outline(&self) -> ItemOutline {
        ItemOutline {
            no: self.no,
            kind: self.kind.outline(),
        }
    }
}

impl Paper {
    /// Makes each section's items follow each other, if the paper has several sections and would mix them.
    pub fn keep_sections_together(&mut self) {
        let has_several = self
            .items
            .windows(2)
            .any(|pair| pair[0].section != pair[1].section);
        if has_several && self.order == PaperOrder::Shuffled {
            self.order = PaperOrder::Sections;
        }
    }

    /// Returns the paper's outline, which has none of its text. A node may know it before the release.
    pub fn outline(&self) -> Outline {
        Outline {
            paper: self.paper,
            items: self.items.iter().map(|item| (item.no, item.outline())).collect(),
        }
    }
}

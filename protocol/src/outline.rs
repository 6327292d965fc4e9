//! What a node may know of a paper before its release: item numbers, response kinds and limits. It is enough to
//! validate responses, and reveals none of the text.

use std::collections::BTreeMap;

use numbered::numbered;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::ids::{ItemNo, PaperRef};

/// How an item is answered.
pub type ResponseKind = KindOf<Vec<PartKind>>;

/// How a part of an item is answered. A part cannot have parts of its own.
pub type PartKind = KindOf<NoParts>;

/// A type without values. It is used because a part cannot have parts of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
pub enum NoParts {}

/// How an item or one of its parts is answered. The variant's number is its stored tag.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum KindOf<Parts> {
    /// One of `options` options.
    Choice {
        /// The number of options.
        options: u8,
    } = 0,
    /// Any number of `options` options.
    Choices {
        /// The number of options.
        options: u8,
    } = 1,
    /// A decimal number is entered.
    Number = 2,
    /// At most `max` of `options` options. The response has the same form as for `Choices`.
    Select {
        /// The number of options.
        options: u8,
        /// The maximum number that may be chosen.
        max: u8,
    } = 3,
    /// A text is typed.
    Text {
        /// The maximum number of characters.
        chars_max: u16,
    } = 4,
    /// At most `max` of `options` options in an order.
    Order {
        /// The number of options.
        options: u8,
        /// The maximum number of options in the order.
        max: u8,
    } = 5,
    /// Pairs, each of one option from a first set and one from a second set.
    Pairs {
        /// The number of options in the first set.
        from: u8,
        /// The number of options in the second set.
        to: u8,
        /// The maximum number of pairs.
        max: u8,
    } = 6,
    /// Parts, each answered in its own way; their numbers count from 1.
    Parts(Parts) = 7,
}

impl<Parts> KindOf<Parts> {
    /// Returns the kind in words, for error messages.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Choice { .. } => "one choice",
            Self::Choices { .. } | Self::Select { .. } => "choices",
            Self::Number => "a number",
            Self::Text { .. } => "a text",
            Self::Order { .. } => "an order",
            Self::Pairs { .. } => "pairs",
            Self::Parts(_) => "parts",
        }
    }

    /// Returns the number of options to shuffle, which is 0 for numbers, texts, pairs and parts.
    pub fn options(&self) -> u8 {
        match self {
            Self::Choice { options }
            | Self::Choices { options }
            | Self::Select { options, .. }
            | Self::Order { options, .. } => *options,
            Self::Number | Self::Text { .. } | Self::Pairs { .. } | Self::Parts(_) => 0,
        }
    }

    /// Returns the greatest option number that a response may refer to.
    pub fn names(&self) -> u8 {
        match self {
            Self::Pairs { from, to, .. } => *from.max(to),
            other => other.options(),
        }
    }
}

/// One item of the outline.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ItemOutline {
    /// The number by which responses and answer keys refer to the item.
    pub no: ItemNo,
    /// How the item is answered.
    pub kind: ResponseKind,
}

/// A paper's item numbers and response kinds, without its text.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outline {
    /// The paper and version that is outlined.
    pub paper: PaperRef,
    /// The items by number.
    pub items: BTreeMap<ItemNo, ItemOutline>,
}

//! What a candidate gave for an item, in JSON, in the log, and in the canonical text that digests are made of.
//!
//! | response | JSON | canonical |
//! |---|---|---|
//! | one option | `{"choice":2}` | `c2` |
//! | several options | `{"choices":[1,3]}` | `m1,3` |
//! | a number as typed | `{"number":"3.5"}` | `n3.5` |
//! | a text as typed | `{"text":"two words"}` | `t9:two words` (bytes of UTF-8 before the colon) |
//! | options in an order | `{"order":[3,1,2]}` | `o3,1,2` |
//! | pairs of options | `{"pairs":[[1,2],[3,2]]}` | `r1-2,3-2` |
//! | parts of an item, by number | `{"parts":{"1":{"choice":2},"3":{"number":"7"}}}` | `p1=c2;3=n7` |
//! | nothing | `null` | (no line) |

mod check;
#[cfg(test)]
mod tests;

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Write as _,
};

use numbered::numbered;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub use check::{ResponseError, is_number};

use crate::ids::{OptionId, PartNo};
pub use crate::outline::NoParts;

/// A candidate's response to one item.
pub type Response = ResponseOf<BTreeMap<PartNo, PartResponse>>;

/// A response to one part of an item. A part cannot have parts of its own.
pub type PartResponse = ResponseOf<NoParts>;

/// A response to an item or to a part of one, by the item's kind. All texts of a response together have at most 55 KiB.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(rename = "Response")]
pub enum ResponseOf<Parts> {
    /// The one option that was chosen.
    Choice(OptionId) = 0,
    /// Several options; never empty (an empty selection is no response).
    Choices(BTreeSet<OptionId>) = 1,
    /// A number as typed: optional sign, digits, optional point and digits; 40 characters at most.
    Number(String) = 2,
    /// A text as typed; never empty. It has at most as many characters as the item allows, and no control characters
    /// except line feeds and tabs.
    Text(String) = 3,
    /// Options in the order that was given; each at most once, never empty.
    Order(Vec<OptionId>) = 4,
    /// Pairs of options: a row and a column, a word and a gap, or two options that belong together (the lower number
    /// first); never empty.
    Pairs(BTreeSet<(OptionId, OptionId)>) = 5,
    /// The responses to an item's parts, keyed by part number from 1. Unanswered parts are omitted; never empty.
    Parts(Parts) = 6,
}

/// The payload of [`ResponseOf::Parts`]: a map of part responses, or [`NoParts`] within a part.
pub trait Parts {
    /// Writes the canonical text of the parts.
    fn write_canonical(&self, text: &mut String);
}

impl Parts for NoParts {
    fn write_canonical(&self, _: &mut String) {
        match *self {}
    }
}

impl Parts for BTreeMap<PartNo, PartResponse> {
    fn write_canonical(&self, text: &mut String) {
        text.push('p');
        for (index, (no, part)) in self.iter().enumerate() {
            let separator = if index == 0 { "" } else { ";" };
            let _ = write!(text, "{separator}{no}=");
            part.write_canonical(text);
        }
    }
}

impl<P: Parts> ResponseOf<P> {
    /// Returns the canonical text of the response, as the module's table shows it. Digests are computed from this text,
    /// here and in the browser.
    pub fn canonical(&self) -> String {
        let mut text = String::new();
        self.write_canonical(&mut text);
        text
    }

    /// Appends the canonical text to `text`. Write errors are ignored, because writing to a string cannot fail.
    pub(crate) fn write_canonical(&self, text: &mut String) {
        match self {
            Self::Choice(option) => {
                let _ = write!(text, "c{}", option.0);
            }
            Self::Choices(chosen) => list(text, 'm', chosen.iter().map(ToString::to_string)),
            Self::Number(number) => {
                let _ = write!(text, "n{number}");
            }
            Self::Text(given) => {
                let _ = write!(text, "t{}:{given}", given.len());
            }
            Self::Order(order) => list(text, 'o', order.iter().map(ToString::to_string)),
            Self::Pairs(pairs) => list(
                text,
                'r',
                pairs.iter().map(|(one, other)| format!("{one}-{other}")),
            ),
            Self::Parts(parts) => parts.write_canonical(text),
        }
    }

    /// Returns the kind in words, for error messages.
    pub fn kind_name(&self) -> &'static str {
        match self {
            Self::Choice(_) => "one choice",
            Self::Choices(_) => "choices",
            Self::Number(_) => "a number",
            Self::Text(_) => "a text",
            Self::Order(_) => "an order",
            Self::Pairs(_) => "pairs",
            Self::Parts(_) => "parts",
        }
    }
}

fn list(text: &mut String, sign: char, members: impl Iterator<Item = String>) {
    let members: Vec<String> = members.collect();
    let _ = write!(text, "{sign}{}", members.join(","));
}

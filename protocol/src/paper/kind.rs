//! The controls with which the page lets a candidate answer an item. [`ItemKind::outline`] derives the rule by which a
//! node validates the response.

use serde::{Deserialize, Serialize};

use super::{Flow, Image, Text};
use crate::{ids::OptionId, outline, response::NoParts};

/// How an item is answered.
pub type ItemKind = KindOf<Vec<Part>>;

/// How a part of an item is answered.
pub type PartKind = KindOf<NoParts>;

/// How an item or one of its parts is answered.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum KindOf<Parts> {
    /// The candidate chooses one of these options.
    Choice(Vec<Choice>),
    /// The candidate chooses any number of these options.
    Choices(Vec<Choice>),
    /// The candidate types a number.
    Number,
    /// The candidate chooses several options, within limits. The response is of the kind `Choices`.
    Select(Select),
    /// The candidate chooses one option from a list within a line of text. The response is of the kind `Choice`.
    Dropdown(Vec<Choice>),
    /// The candidate types a text.
    Text(TextField),
    /// The candidate puts options in order.
    Order(Order),
    /// The candidate matches rows with columns. The response is pairs of a row and a column.
    Match(Match),
    /// The candidate pairs options that belong together. The response is pairs of two options, the smaller number
    /// first.
    Associate(Select),
    /// The candidate fills gaps in the text with words from a list. The response is pairs of a word and a gap.
    Gaps(Gaps),
    /// The candidate selects words in the text. The response is of the kind `Choices`.
    Hottext(Hottexts),
    /// The candidate selects areas of a picture. The response is of the kind `Choices`.
    Hotspot(Hotspots),
    /// The candidate sets a number on a scale. The response is of the kind `Number`.
    Slider(Slider),
    /// The item has several parts, each with its own response.
    Parts(Parts),
}

/// One option that a candidate can choose.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Choice {
    /// The option's number, which is the same in every language.
    pub id: OptionId,
    /// The option as plain text.
    pub text: Text,
    /// The formatted option. Empty if `text` is all there is.
    #[serde(default, skip_serializing_if = "Flow::is_empty")]
    pub body: Flow,
    /// Whether the option keeps its position when the others are shuffled, as "none of these" should.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_fixed: bool,
    /// The maximum number of pairs that may use this option, or 0 for no limit.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub uses_max: u8,
}

#[expect(
    clippy::trivially_copy_pass_by_ref,
    reason = "serde calls it with a reference"
)]
fn is_zero(number: &u8) -> bool {
    *number == 0
}

/// Options of which several may be chosen, or pairs of options.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Select {
    /// The options to choose from.
    pub options: Vec<Choice>,
    /// The minimum number of options or pairs that the item asks for. It is shown, but never enforced.
    #[serde(default)]
    pub min: u8,
    /// The maximum number of options, or of pairs, that may be chosen.
    pub max: u8,
}

/// A field for text.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TextField {
    /// The field's height in lines.
    pub lines: u8,
    /// The maximum number of characters.
    pub chars_max: u16,
    /// The expected number of characters, which sets the width of a single-line field.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub chars_expected: Option<u16>,
}

/// Options to be put into an order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Order {
    /// The options to put into order.
    pub options: Vec<Choice>,
    /// The minimum number of options that the item asks for. It is shown, but never enforced.
    #[serde(default)]
    pub min: u8,
    /// The maximum number of options in the order. This is all of them, unless the item asks for a selection.
    pub max: u8,
}

/// Rows to be matched with columns.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Match {
    /// The options for the first element of a pair.
    pub rows: Vec<Choice>,
    /// The options for the second element of a pair.
    pub columns: Vec<Choice>,
    /// The maximum number of pairs.
    pub max: u8,
}

/// Words for the gaps of a text. The gaps are in the item's body ([`super::Node::Gap`]).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Gaps {
    /// The words that can be put into the gaps.
    pub words: Vec<Choice>,
    /// The number of gaps.
    pub gaps: u8,
}

/// Selectable words in a text. The words themselves are in the item's body ([`super::Node::Hottext`]).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hottexts {
    /// The number of selectable words.
    pub count: u8,
    /// The maximum number that may be selected.
    pub max: u8,
}

/// Selectable areas of a picture.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hotspots {
    /// The picture that contains the areas.
    pub image: Image,
    /// The areas that can be chosen.
    pub areas: Vec<Area>,
    /// The maximum number of areas that may be chosen.
    pub max: u8,
}

/// One selectable area of a picture.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Area {
    /// The option that a response names to choose this area.
    pub id: OptionId,
    /// The area's name for screen readers. It is the area's number if the imported file has no name.
    pub text: Text,
    /// The shape, which determines the meaning of `coordinates`.
    pub shape: AreaShape,
    /// The coordinates in the picture's pixels, as in HTML's `area` element.
    pub coordinates: Vec<i32>,
}

/// The shape of an [`Area`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum AreaShape {
    /// A circle, given by its centre and radius.
    Circle,
    /// A rectangle, given by its left, top, right and bottom edges.
    Rect,
    /// A polygon, given by its corners.
    Poly,
    /// The whole picture.
    Default,
}

/// A scale. Its numbers are decimal texts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Slider {
    /// The least number that can be set.
    pub from: String,
    /// The greatest number that can be set.
    pub to: String,
    /// The step between adjacent values.
    pub step: String,
}

/// A part of an item. Its number is its position in the item's list, counted from 1.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Part {
    /// The part's name for screen readers. Empty if only its position identifies it.
    #[serde(default)]
    pub label: Text,
    /// The formatted prompt, which also contains the part's gaps and selectable words.
    #[serde(default, skip_serializing_if = "Flow::is_empty")]
    pub body: Flow,
    /// Whether the options are shown in the paper's order, unshuffled.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_fixed: bool,
    /// How the part is answered.
    pub kind: PartKind,
}

fn count<T>(list: &[T]) -> u8 {
    u8::try_from(list.len()).unwrap_or(u8::MAX)
}

impl Choice {
    /// Creates a plain-text option.
    pub fn plain(id: OptionId, text: Text) -> Self {
        Self {
            id,
            text,
            body: Flow::new(),
            is_fixed: false,
            uses_max: 0,
        }
    }
}

impl<P> KindOf<P> {
    /// Returns the options that the candidate chooses, pairs or orders. Empty for kinds without a single list of
    /// options.
    pub fn options(&self) -> &[Choice] {
        match self {
            Self::Choice(options) | Self::Choices(options) | Self::Dropdown(options) => options,
            Self::Select(select) | Self::Associate(select) => &select.options,
            Self::Order(order) => &order.options,
            Self::Number
            | Self::Text(_)
            | Self::Match(_)
            | Self::Gaps(_)
            | Self::Hottext(_)
            | Self::Hotspot(_)
            | Self::Slider(_)
            | Self::Parts(_) => &[],
        }
    }

    /// Returns the rule for validating a response of this kind, or `None` for `Parts`, where each part has its own
    /// rule.
    fn one<Q>(&self) -> Option<outline::KindOf<Q>> {
        use outline::KindOf as Kind;
        Some(match self {
            Self::Choice(options) | Self::Dropdown(options) => Kind::Choice {
                options: count(options),
            },
            Self::Choices(options) => Kind::Choices {
                options: count(options),
            },
            Self::Number | Self::Slider(_) => Kind::Number,
            Self::Select(select) => Kind::Select {
                options: count(&select.options),
                max: select.max,
            },
            Self::Text(field) => Kind::Text {
                chars_max: field.chars_max,
            },
            Self::Order(order) => Kind::Order {
                options: count(&order.options),
                max: order.max,
            },
            Self::Match(matched) => Kind::Pairs {
                from: count(&matched.rows),
                to: count(&matched.columns),
                max: matched.max,
            },
            Self::Associate(select) => Kind::Pairs {
                from: count(&select.options),
                to: count(&select.options),
                max: select.max,
            },
            Self::Gaps(gaps) => Kind::Pairs {
                from: count(&gaps.words),
                to: gaps.gaps,
                max: gaps.gaps,
            },
            Self::Hottext(words) => Kind::Select {
                options: words.count,
                max: words.max,
            },
            Self::Hotspot(spots) => Kind::Select {
                options: count(&spots.areas),
                max: spots.max,
            },
            Self::Parts(_) => return None,
        })
    }
}

impl ItemKind {
    /// Returns the rule by which a node validates a response to this item.
    pub fn outline(&self) -> outline::ResponseKind {
        match self {
            Self::Parts(parts) => {
                let kinds = parts.iter().filter_map(|part| part.kind.one());
                outline::ResponseKind::Parts(kinds.collect())
            }
            kind => kind.one().unwrap_or(outline::ResponseKind::Parts(Vec::new())),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{ItemNo, PartNo};

    #[test]
    fn a_kind_reads_back_and_its_outline_checks_its_responses() {
        let option = |id| {
            let text = Text::from([("en".to_owned(), format!("option {id}"))]);
            Choice::plain(OptionId(id), text)
        };
        let part = |kind| Part {
            label: Text::new(),
            body: Flow::new(),
            is_fixed: false,
            kind,
        };
        let kind = ItemKind::Parts(vec![
            part(PartKind::Dropdown(vec![option(1), option(2)])),
            part(PartKind::Slider(Slider {
                from: "0".into(),
                to: "10".into(),
                step: "1".into(),
            })),
        ]);
        let json = serde_json::to_string(&kind).unwrap();
        assert_eq!(serde_json::from_str::<ItemKind>(&json).unwrap(), kind);
        let outline = outline::ItemOutline {
            no: ItemNo(1),
            kind: kind.outline(),
        };
        let given = r#"{"parts":{"1":{"choice":2},"2":{"number":"7"}}}"#;
        let response: crate::response::Response = serde_json::from_str(given).unwrap();
        assert_eq!(response.check(&outline), Ok(()));
        let crate::response::Response::Parts(parts) = response else {
            panic!("{given}");
        };
        assert!(parts.contains_key(&PartNo(2)));
    }
}

//! The kinds of key that an item can have, and the check that a key suits an item. This module has only the data;
//! [`crate::scoring`] computes what a response is worth.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use protocol::{
    ids::OptionId,
    outline::{ItemOutline, ResponseKind},
};
use qti::{
    FileNames, ProgramKey,
    marks::{MARKS_PLACES_MAX, Marks},
    number::Number,
    typed::CaseFolding,
};
use rust_decimal::Decimal;
use serde::{Deserialize, Serialize};

use super::{SHARE_PLACES_MAX, Share};

/// The maximum number of accepted texts or numbers for one item.
pub const ACCEPTED_MAX: usize = 100;

/// Defines the correct responses to an item. It is stored as JSON, so variants may only be added.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Key {
    /// Exactly this option is right.
    Choice(OptionId),
    /// Exactly this set of options is right.
    Choices(BTreeSet<OptionId>),
    /// A number from `from` to `to`, both included; equal for a single value.
    Number {
        /// The lowest correct value.
        from: Number,
        /// The highest correct value.
        to: Number,
    },
    /// Single choice, with a percentage of the marks for each option. Options that are not listed score zero.
    Shares(BTreeMap<OptionId, Share>),
    /// Multiple choice, which scores the sum of the chosen options' percentages, but never less than zero.
    Sum(BTreeMap<OptionId, Share>),
    /// Any of these texts is accepted.
    Texts(TextsKey),
    /// A number in any of these ranges is accepted. The first matching range is used.
    Numbers(Vec<NumberShare>),
    /// Exactly this order is right.
    Order(Vec<OptionId>),
    /// Rows must be matched with the right columns.
    Pairs(PairsKey),
    /// A person marks the response.
    #[serde(rename = "by_hand")]
    ByHand,
    /// The response-processing rules of a QTI item decide the marks.
    Program(Box<ProgramKey>),
    /// A corrected key of an item whose choices have identifiers in its source file.
    Named(Box<NamedKey>),
}

/// A corrected key, with the source file's identifiers for the choices, so that it can be corrected again.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NamedKey {
    /// The corrected key.
    pub key: Key,
    /// The identifiers of the choices in the board's source file.
    pub names: FileNames,
}

/// The accepted answers to a text item.
#[derive(Clone, Eq, Serialize, Deserialize)]
pub struct TextsKey {
    /// The accepted texts. The first that matches is used.
    pub accepted: Vec<TextShare>,
    /// Whether upper and lower case must match.
    #[serde(default)]
    pub is_case_sensitive: bool,
    /// How capitals are ignored if they need not match.
    #[serde(default, skip_serializing_if = "CaseFolding::is_lower")]
    pub folding: CaseFolding,
}

/// The folding is left out because no setter chooses it. Two copies of a question that different versions sealed have the
/// same key.
impl PartialEq for TextsKey {
    fn eq(&self, other: &Self) -> bool {
        (&self.accepted, self.is_case_sensitive) == (&other.accepted, other.is_case_sensitive)
    }
}

/// An accepted text, with its share of the marks.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TextShare {
    /// The text. `*` matches any text, and `\*` a literal asterisk.
    pub text: String,
    /// The share of the item's marks that this text earns.
    pub share: Share,
}

/// An accepted range of numbers, with its share of the marks.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NumberShare {
    /// The lowest accepted value.
    pub from: Number,
    /// The highest accepted value.
    pub to: Number,
    /// The share of the item's marks that this range earns.
    pub share: Share,
}

/// The key of an item that is answered with pairs.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PairsKey {
    /// The correct pairs, as (first, second) option ids.
    pub pairs: BTreeSet<(OptionId, OptionId)>,
    /// The marks for each correct pair. A response with exactly the correct pairs earns the item's full marks.
    pub each: Marks,
}

impl PairsKey {
    /// Creates a key that divides `marks` evenly among `pairs`.
    pub fn even(pairs: BTreeSet<(OptionId, OptionId)>, marks: Marks) -> Self {
        let each = part_of(marks, pairs.len());
        Self { pairs, each }
    }

    /// Divides the new total `marks` evenly among the pairs.
    pub fn set_marks(&mut self, marks: Marks) {
        self.each = part_of(marks, self.pairs.len());
    }

    /// Returns the marks for `count` correct pairs in an item worth `marks`. `self.each` is truncated to four decimal
    /// places. If it came from dividing `marks` evenly, the untruncated quotient is used instead.
    pub(crate) fn brings(&self, count: usize, marks: Marks) -> Decimal {
        let count = Decimal::from(count);
        if self.each == part_of(marks, self.pairs.len()) {
            return (marks.decimal() * count / Decimal::from(self.pairs.len().max(1)))
                .round_dp(SHARE_PLACES_MAX);
        }
        self.each.decimal() * count
    }
}

/// Divides `marks` by the number of `pairs`, truncated to four decimal places.
fn part_of(marks: Marks, pairs: usize) -> Marks {
    let part = marks.decimal() / Decimal::from(pairs.max(1));
    let cut = part.trunc_with_scale(MARKS_PLACES_MAX);
    // A fraction of valid marks is valid too, so parsing cannot fail.
    cut.normalize().to_string().parse().unwrap_or(Marks::ZERO)
}

impl Key {
    /// Returns the key that decides the marks: the inner key of a [`Key::Named`], and otherwise `self`.
    pub fn itself(&self) -> &Self {
        match self {
            Self::Named(named) => named.key.itself(),
            other => other,
        }
    }

    /// Adapts the key to an item that is now worth `marks`. Only keys of pairs depend on this.
    pub fn set_marks(&mut self, marks: Marks) {
        match self {
            Self::Pairs(pairs) => pairs.set_marks(marks),
            Self::Named(named) => named.key.set_marks(marks),
            _ => {}
        }
    }

    /// Returns the identifiers of the choices in the item's source file, if it had any.
    pub fn names(&self) -> Option<FileNames> {
        match self {
            Self::Program(rules) => rules.names(),
            Self::Named(named) => Some(named.names.clone()),
            _ => None,
        }
    }

    /// Returns whether the key matches the item's kind of response, and refers only to options that the item has.
    pub fn fits(&self, item: &ItemOutline) -> bool {
        let known = |option: &OptionId, options: u8| (1..=options).contains(&option.0);
        match (self, &item.kind) {
            (Self::Choice(option), ResponseKind::Choice { options }) => known(option, *options),
            (
                Self::Choices(right),
                ResponseKind::Choices { options } | ResponseKind::Select { options, .. },
            ) => !right.is_empty() && right.iter().all(|option| known(option, *options)),
            (Self::Number { from, to }, ResponseKind::Number) => from <= to,
            (Self::Shares(shares), ResponseKind::Choice { options })
            | (Self::Sum(shares), ResponseKind::Choices { options } | ResponseKind::Select { options, .. }) => {
                !shares.is_empty() && shares.keys().all(|option| known(option, *options))
            }
            (Self::Texts(texts), ResponseKind::Text { .. }) => {
                (1..=ACCEPTED_MAX).contains(&texts.accepted.len())
            }
            (Self::Numbers(numbers), ResponseKind::Number) => {
                (1..=ACCEPTED_MAX).contains(&numbers.len()) && numbers.iter().all(|one| one.from <= one.to)
            }
            (Self::Order(right), ResponseKind::Order { options, max }) => {
                let distinct: BTreeSet<&OptionId> = right.iter().collect();
                !right.is_empty()
                    && distinct.len() == right.len()
                    && right.len() <= usize::from(*max)
                    && right.iter().all(|option| known(option, *options))
            }
            (Self::Pairs(right), ResponseKind::Pairs { from, to, max }) => {
                let is_pair = |(one, other): &(OptionId, OptionId)| known(one, *from) && known(other, *to);
                (1..=usize::from(*max)).contains(&right.pairs.len()) && right.pairs.iter().all(is_pair)
            }
            (Self::ByHand, _) => true,
            (Self::Program(rules), kind) => rules.fits(kind),
            (Self::Named(named), _) => named.key.fits(item),
            (
                Self::Choice(_)
                | Self::Choices(_)
                | Self::Number { .. }
                | Self::Shares(_)
                | Self::Sum(_)
                | Self::Texts(_)
                | Self::Numbers(_)
                | Self::Order(_)
                | Self::Pairs(_),
                _,
            ) => false,
        }
    }
}

impl fmt::Debug for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Key(not shown)")
    }
}

impl fmt::Debug for TextsKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("TextsKey(not shown)")
    }
}

impl fmt::Debug for TextShare {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("TextShare(not shown)")
    }
}

impl fmt::Debug for NumberShare {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("NumberShare(not shown)")
    }
}

impl fmt::Debug for PairsKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PairsKey(not shown)")
    }
}

impl fmt::Debug for NamedKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("NamedKey(not shown)")
    }
}

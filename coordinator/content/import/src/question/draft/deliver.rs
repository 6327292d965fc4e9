//! The rule that makes an item and its key of a draft, where they say the same; else it names what they cannot say. It
//! never rounds, guesses or leaves something out: a draft becomes an item that is shown and scored as the file means it.

mod content;
mod keys;
mod pairs;
mod typeset;

use std::collections::BTreeMap;

use papers::answer_key::{ItemKey, Key, PairLine};
use protocol::{
    ids::{ItemNo, OptionId},
    limits::{OPTIONS_MAX, TEXT_CHARS_MAX},
    paper::{Choice, Flow, Item, ItemKind, Order, Picture, TextField},
};
use rust_decimal::Decimal;

pub(crate) use content::{Seen, file_named};
use qti::{markup::Loss, picture::NotAPicture};

use self::{content::Writer, keys::Rule};
use super::{Draft, Fraction, Interaction, Passage, Passages, option_name};
use crate::{
    markup::{
        raw_text::{self, RawText, Topic},
        tex::INSTEAD,
    },
    question::limits::{
        OPTION_CHARS_MAX, PICTURES_BYTES_MAX, SECTION_CHARS_MAX, SHORT_TEXT_CHARS_MAX, STEM_CHARS_MAX,
    },
    text::order::may_refer_to_others,
};

/// Lines that a field for a long text shows.
pub(crate) const LONG_TEXT_LINES: u8 = 10;

/// What items cannot say.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Undeliverable {
    /// Nothing to answer.
    #[error("a description has nothing to answer; put its text into the questions that it belongs to")]
    Description,
    /// An element that is not shown.
    #[error("{part}: the element `{element}` is not shown to candidates; write it in another way")]
    Markup {
        /// The part of the question that has the fault, in words for the message.
        part: String,
        /// The element's name, without brackets.
        element: String,
    },
    /// A style, a font or an object that is not shown.
    #[error("{part}: {loss}")]
    Lost {
        /// The text that has it: the question, or an option.
        part: String,
        /// What candidates would miss.
        loss: Loss,
    },
    /// Elements within elements.
    #[error("{part}: its elements stand more than {max} deep within each other; simplify it")]
    TooDeep {
        /// The part of the question that has the fault, in words for the message.
        part: String,
        /// How deep they may.
        max: usize,
    },
    /// TeX outside the delimiters of a formula, or where no formula can be shown.
    #[error("{0}: {INSTEAD}")]
    Tex(String),
    /// A character that only one font shows.
    #[error("{part}: {why}")]
    Character {
        /// The text that has it.
        part: String,
        /// Which character it is, and what to do.
        why: String,
    },
    /// Markdown that uses markup; holds the part of the question, in words.
    #[error("{0}: Markdown with markup in it is not shown; write plain text or HTML")]
    Markdown(String),
    /// A picture that is not there.
    #[error(
        "the picture `{0}` is not in the file; add it, or put it beside the file and give the folder in which both lie"
    )]
    NoPicture(String),
    /// A picture that is not taken.
    #[error("the picture `{name}` {why}")]
    Picture {
        /// The name by which the text refers to the picture.
        name: String,
        /// What is wrong with its bytes.
        why: NotAPicture,
    },
    /// Too many of them.
    #[error("its pictures have more than {PICTURES_BYTES_MAX} bytes together; make them smaller")]
    Pictures,
    /// A text that is required is empty; holds the part of the question, in words.
    #[error("{0} has no text; write it")]
    Empty(String),
    /// A text that is too long to be shown.
    #[error("{part} has {held} characters, at most {max} are shown; shorten it")]
    TooLong {
        /// The part of the question that has the fault, in words for the message.
        part: String,
        /// How many it has.
        held: usize,
        /// How many it may have.
        max: usize,
    },
    /// The number of options.
    #[error("the question has {0} options; 2 to {OPTIONS_MAX} can be delivered")]
    Options(usize),
    /// The number of pairs.
    #[error(
        "the question has {0} prompts and {1} different answers; write 1 to 99 prompts and 2 to 99 answers"
    )]
    Pairs(usize, usize),
    /// Nothing brings all marks.
    #[error("no answer brings all marks; give the right one 100 %")]
    NoKey,
    /// Several choices that together do not bring all marks.
    #[error("the right options bring {0} % together; make it 100 %")]
    TooLittle(Decimal),
    /// A fraction with more places than are kept.
    #[error("{0} cannot be kept exactly; use fewer decimal places")]
    Fraction(Fraction),
    /// A bound that no response could be compared with.
    #[error("the accepted number has too many digits to be compared exactly; round it in the file")]
    NumberTooLong,
    /// True and false in a language without words for it here.
    #[error("the language `{0}` has no words for true and false here; write the question with two options")]
    Language(String),
}

impl Undeliverable {
    fn raw(part: &str, raw: &RawText) -> Self {
        let part = part.to_owned();
        match raw {
            RawText::Tex => Self::Tex(part),
            RawText::Character { .. } | RawText::Html(_) => Self::Character {
                part,
                why: raw.to_string(),
            },
        }
    }
}

/// An item that can be delivered.
pub(crate) struct Delivered {
    pub(crate) item: Item,
    /// What it is about, with others.
    pub(crate) about: Flow,
    pub(crate) key: ItemKey,
    /// The lines of a matching item as its file orders them.
    pub(crate) pair_lines: Vec<PairLine>,
    pub(crate) pictures: BTreeMap<String, Picture>,
}

/// The item and its key under this number.
pub fn item_of(draft: &Draft, no: ItemNo) -> Result<(Item, ItemKey), Undeliverable> {
    delivered(draft, no, &mut Seen::default()).map(|delivered| (delivered.item, delivered.key))
}

/// The same with the pictures that it shows, of which others before may have shown some.
pub(crate) fn delivered(draft: &Draft, no: ItemNo, seen: &mut Seen) -> Result<Delivered, Undeliverable> {
    let topic = Topic::of(draft.stem.values().map(Passage::text));
    check_other_texts(draft, topic)?;
    let mut writer = Writer::new(&draft.files, topic, seen);
    let stem = writer.content("the question", &draft.stem, STEM_CHARS_MAX)?;
    let about = writer
        .content("the passage", &draft.about, STEM_CHARS_MAX)?
        .flow();
    let (mut kind, (key, penalty)) = answered(draft, &mut writer)?;
    for place in &draft.fixed_options {
        if let Some(option) = options_of(&mut kind).get_mut(*place) {
            option.is_fixed = true;
        }
    }
    let key = ItemKey::new(key, draft.marks, penalty);
    let mut options = kind.options().iter().flat_map(|option| option.text.values());
    // Where the order is what is asked, the file's may be the solution.
    let is_chosen = matches!(
        draft.interaction,
        Interaction::Choice(_) | Interaction::Choices(..)
    );
    let is_fixed = draft.is_fixed || (is_chosen && options.any(|text| may_refer_to_others(text)));
    let item = Item {
        section: section_of(draft.category.as_deref().unwrap_or_default()),
        body: stem.body,
        is_fixed,
        is_marked_by_hand: key.key == Key::ByHand,
        marks: draft.marks.to_string(),
        penalty: key.greatest_penalty().to_string(),
        ..Item::plain(no, kind, stem.text)
    };
    Ok(Delivered {
        item,
        about,
        key,
        pair_lines: pairs::in_file_order(&draft.interaction),
        pictures: writer.pictures,
    })
}

/// Checks the texts that are no content: the section's name, and the answers that candidates must type.
fn check_other_texts(draft: &Draft, topic: Topic) -> Result<(), Undeliverable> {
    let section = draft.category.as_deref().unwrap_or_default();
    raw_text::check_characters(section).map_err(|raw| Undeliverable::raw("the section", &raw))?;
    let Interaction::ShortText { accepted, .. } = &draft.interaction else {
        return Ok(());
    };
    let checked = accepted
        .iter()
        .try_for_each(|answer| topic.check(&answer.text.text()));
    checked.map_err(|raw| Undeliverable::raw("an answer", &raw))
}

/// The section's name: of a category's path in Moodle what a person named, as much from its end as fits.
fn section_of(category: &str) -> String {
    let name = crate::question::tags::named_path(category);
    if name.chars().count() <= SECTION_CHARS_MAX {
        return name;
    }
    let last = name.rsplit('/').next().unwrap_or_default();
    let last: String = last.chars().take(SECTION_CHARS_MAX / 2).collect();
    let room = SECTION_CHARS_MAX - last.chars().count() - " … / ".chars().count();
    let first: String = name.chars().take(room).collect();
    format!("{} … / {last}", first.trim_end())
}

fn answered(draft: &Draft, writer: &mut Writer<'_>) -> Result<(ItemKind, Rule), Undeliverable> {
    let plain = |kind, key| Ok((kind, (key, draft.penalty)));
    match &draft.interaction {
        Interaction::Choice(options) => {
            let rule = keys::of_choice(options, draft);
            let texts = super::lettering::option_texts(draft, options);
            Ok((ItemKind::Choice(choices(texts.iter(), writer)?), rule?))
        }
        Interaction::Choices(options, rule) => {
            let rule = keys::of_choices(options, *rule, draft);
            let texts = super::lettering::option_texts(draft, options);
            Ok((ItemKind::Choices(choices(texts.iter(), writer)?), rule?))
        }
        Interaction::TrueFalse { is_true, .. } => {
            let key = Key::Choice(OptionId(if *is_true { 1 } else { 2 }));
            plain(ItemKind::Choice(keys::true_and_false(&draft.stem)?), key)
        }
        Interaction::Number(accepted) => plain(ItemKind::Number, keys::of_numbers(accepted)?),
        Interaction::ShortText {
            accepted,
            is_case_sensitive,
        } => plain(short_text(), keys::of_texts(accepted, *is_case_sensitive)?),
        Interaction::Matching(pairs) => {
            let language = draft.stem.keys().next().map_or("", String::as_str);
            let (kind, key) = pairs::of_pairs(pairs, language, draft.marks, writer)?;
            plain(kind, key)
        }
        Interaction::MatchingRows(rows) => {
            let (kind, key) = pairs::of_rows(rows, draft.marks, writer)?;
            plain(kind, key)
        }
        Interaction::Order { options, right } => {
            let options = choices(options.iter(), writer)?;
            plain(order(options), Key::Order(right.clone()))
        }
        Interaction::ExtendedText => Ok((long_text(), (Key::ByHand, papers::Marks::ZERO))),
        Interaction::Description => Err(Undeliverable::Description),
    }
}

/// The options that are shuffled.
fn options_of(kind: &mut ItemKind) -> &mut [Choice] {
    match kind {
        ItemKind::Choice(options) | ItemKind::Choices(options) => options,
        ItemKind::Order(order) => &mut order.options,
        _ => &mut [],
    }
}

/// A field for a short text.
fn short_text() -> ItemKind {
    ItemKind::Text(TextField {
        lines: 1,
        chars_max: SHORT_TEXT_CHARS_MAX,
        chars_expected: None,
    })
}

/// A field for a text that a person marks.
fn long_text() -> ItemKind {
    ItemKind::Text(TextField {
        lines: LONG_TEXT_LINES,
        chars_max: TEXT_CHARS_MAX,
        chars_expected: None,
    })
}

/// All options in an order.
fn order(options: Vec<Choice>) -> ItemKind {
    let max = u8::try_from(options.len()).unwrap_or(u8::MAX);
    ItemKind::Order(Order {
        options,
        min: max,
        max,
    })
}

fn choices<'a>(
    texts: impl ExactSizeIterator<Item = &'a Passages>,
    writer: &mut Writer<'_>,
) -> Result<Vec<Choice>, Undeliverable> {
    if !(2..=OPTIONS_MAX).contains(&texts.len()) {
        return Err(Undeliverable::Options(texts.len()));
    }
    let named = (1..).zip(texts).enumerate();
    named
        .map(|(place, (id, text))| writer.choice(id, &option_name(place), text, OPTION_CHARS_MAX))
        .collect()
}

#[cfg(test)]
mod tests;

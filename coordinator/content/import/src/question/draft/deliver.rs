//! Converts a draft to an item and its key, or reports what an item cannot express. It never rounds, guesses or omits
//! anything: the item is shown and scored exactly as the file intends.

mod content;
mod doubts;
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
pub(crate) use keys::true_and_false;
use qti::{markup::Loss, picture::NotAPicture};

pub(crate) use self::typeset::Typesetter;
use self::{content::Writer, keys::Rule};
use super::{Draft, Fraction, Interaction, Passage, Passages, option_name, order as ordering};
use crate::{
    markup::{
        raw_text::{self, RawText, Topic},
        tex::INSTEAD,
    },
    question::limits::{
        OPTION_CHARS_MAX, PICTURES_BYTES_MAX, SECTION_CHARS_MAX, SHORT_TEXT_CHARS_MAX, STEM_CHARS_MAX,
    },
    text::order::{has_phrases, may_refer_to_others},
};

pub(crate) const LONG_TEXT_LINES: u8 = 10;

/// Why a draft cannot become an item.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Undeliverable {
    /// The draft is a description, with nothing to answer.
    #[error("a description has nothing to answer; put its text into the questions that it belongs to")]
    Description,
    /// A text has an HTML element that cannot be shown.
    #[error("{part}: the element `{element}` is not shown to candidates; write it in another way")]
    Markup {
        /// The part of the question that has the fault, in words for the message.
        part: String,
        /// The element's name, without brackets.
        element: String,
    },
    /// A text has a style, a font or an object that cannot be shown.
    #[error("{part}: {loss}")]
    Lost {
        /// The part of the question that has the fault, in words for the message.
        part: String,
        /// What candidates would miss.
        loss: Loss,
    },
    /// A text's elements are nested too deeply.
    #[error("{part}: its elements stand more than {max} deep within each other; simplify it")]
    TooDeep {
        /// The part of the question that has the fault, in words for the message.
        part: String,
        /// The maximum depth.
        max: usize,
    },
    /// There is TeX outside the delimiters of a formula, or where no formula can be shown. Carries the part of the
    /// question, in words.
    #[error("{0}: {INSTEAD}")]
    Tex(String),
    /// A text has a character that only one font can show.
    #[error("{part}: {why}")]
    Character {
        /// The part of the question that has the fault, in words for the message.
        part: String,
        /// A message that names the character and says what to do.
        why: String,
    },
    /// A Markdown text uses markup. Carries the part of the question, in words.
    #[error("{0}: Markdown with markup in it is not shown; write plain text or HTML")]
    Markdown(String),
    /// A text refers to a picture that is missing.
    #[error(
        "the picture `{0}` is not in the file; add it, or put it beside the file and give the folder in which both lie"
    )]
    NoPicture(String),
    /// A picture's file is not an acceptable image.
    #[error("the picture `{name}` {why}")]
    Picture {
        /// The name by which the text refers to the picture.
        name: String,
        /// What is wrong with its bytes.
        why: NotAPicture,
    },
    /// The question's pictures are too large in total.
    #[error("its pictures have more than {PICTURES_BYTES_MAX} bytes together; make them smaller")]
    Pictures,
    /// A required text is empty. Carries the part of the question, in words.
    #[error("{0} has no text; write it")]
    Empty(String),
    /// A text that is too long to be shown.
    #[error("{part} has {held} characters, at most {max} are shown; shorten it")]
    TooLong {
        /// The part of the question that has the fault, in words for the message.
        part: String,
        /// The number of characters in the text.
        held: usize,
        /// The maximum number of characters.
        max: usize,
    },
    /// The question has too few or too many options. Carries their number.
    #[error("the question has {0} options; 2 to {OPTIONS_MAX} can be delivered")]
    Options(usize),
    /// A matching question has too few or too many prompts or distinct answers. Carries both numbers.
    #[error(
        "the question has {0} prompts and {1} different answers; write 1 to 99 prompts and 2 to 99 answers"
    )]
    Pairs(usize, usize),
    /// No answer earns full marks.
    #[error("no answer brings all marks; give the right one 100 %")]
    NoKey,
    /// The right options together earn only this percentage of the marks.
    #[error("the right options bring {0} % together; make it 100 %")]
    TooLittle(Decimal),
    /// A fraction has more decimal places than a key can store.
    #[error("{0} cannot be kept exactly; use fewer decimal places")]
    Fraction(Fraction),
    /// An accepted number has too many digits to be compared exactly.
    #[error("the accepted number has too many digits to be compared exactly; round it in the file")]
    NumberTooLong,
    /// Something in the question has two readings, or was probably damaged before the import. Carries the message.
    #[error("{0}")]
    Doubt(String),
    /// The words for true and false are not known in this language.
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

/// A draft that has been converted to an item and its key.
pub(crate) struct Delivered {
    pub(crate) item: Item,
    /// The passage that the item is about, which other items may share.
    pub(crate) about: Flow,
    pub(crate) key: ItemKey,
    /// The lines of a matching or ordering item, in the file's order.
    pub(crate) pair_lines: Vec<PairLine>,
    pub(crate) pictures: BTreeMap<String, Picture>,
}

/// Converts `draft` to the item numbered `no` and its key.
pub fn item_of(draft: &Draft, no: ItemNo) -> Result<(Item, ItemKey), Undeliverable> {
    delivered(draft, no, &mut Seen::default()).map(|delivered| (delivered.item, delivered.key))
}

/// Like [`item_of`], but also returns the item's passage and pictures. `seen` is shared by all questions of a file.
pub(crate) fn delivered(draft: &Draft, no: ItemNo, seen: &mut Seen) -> Result<Delivered, Undeliverable> {
    let topic = Topic::of(draft.stem.values().map(Passage::text));
    check_other_texts(draft, topic)?;
    doubts::check(draft, topic).map_err(Undeliverable::Doubt)?;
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
    let mut key = ItemKey::new(key, draft.marks, penalty);
    let pair_lines = match &mut kind {
        ItemKind::Order(own) => hide_order(own, &mut key, draft)?,
        _ => pairs::in_file_order(&draft.interaction),
    };
    // An option such as `All of the above` comes last, and cannot be recognised in every language.
    if let ItemKind::Choice(options) = &mut kind
        && let [_, _, .., last] = &mut options[..]
    {
        last.is_fixed |= !draft.stem.keys().any(|language| has_phrases(language));
    }
    let mut options = kind.options().iter().flat_map(|option| option.text.values());
    // Options that refer to each other keep the file's order only in choice questions. In an ordering question, the
    // file's order may be the solution.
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
        pair_lines,
        pictures: writer.pictures,
    })
}

/// Renumbers the items of an order and its key, which also accepts each order that reads the same.
fn hide_order(own: &mut Order, key: &mut ItemKey, draft: &Draft) -> Result<Vec<PairLine>, Undeliverable> {
    let Key::Order(right) = &mut key.key else {
        return Err(Undeliverable::NoKey);
    };
    if draft.is_fixed && right.is_sorted() {
        let doubt = "its items keep their order, which is the solution; let them be shuffled, or list them in another order";
        return Err(Undeliverable::Doubt(doubt.to_owned()));
    }
    let mut options = own.options.clone();
    for option in &mut options {
        option.is_fixed |= draft.is_fixed;
    }
    let lines = ordering::renumber(&mut options);
    if !draft.is_fixed {
        own.options = options;
    }
    *right = ordering::by_ids(&lines, right);
    let doubt = "so many of its items are equal that too many orders are right; join an equal item with its neighbour";
    key.also = ordering::alike(&lines, right).ok_or(Undeliverable::Doubt(doubt.to_owned()))?;
    Ok(lines)
}

/// Checks the texts that are not rendered as content: the section's name, and the answers that candidates must type.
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

/// Derives a section's name from a Moodle category path, without Moodle's generated prefixes. A name that is too long
/// is shortened to its beginning and its last level.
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
        Interaction::TrueFalse(is_true) => {
            let key = Key::Choice(OptionId(if *is_true { 1 } else { 2 }));
            plain(ItemKind::Choice(true_and_false(&draft.stem)?), key)
        }
        Interaction::Number(accepted) => plain(ItemKind::Number, keys::of_numbers(accepted)?),
        Interaction::ShortText {
            accepted,
            is_case_sensitive,
        } => plain(
            short_text(),
            keys::of_texts(accepted, *is_case_sensitive, &draft.stem)?,
        ),
        Interaction::Matching(pairs) => {
            let (kind, key) = pairs::matched(pairs, draft.marks, writer)?;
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

/// Returns the options that are subject to shuffling.
fn options_of(kind: &mut ItemKind) -> &mut [Choice] {
    match kind {
        ItemKind::Choice(options) | ItemKind::Choices(options) => options,
        ItemKind::Order(order) => &mut order.options,
        _ => &mut [],
    }
}

fn short_text() -> ItemKind {
    ItemKind::Text(TextField {
        lines: 1,
        chars_max: SHORT_TEXT_CHARS_MAX,
        chars_expected: None,
    })
}

fn long_text() -> ItemKind {
    ItemKind::Text(TextField {
        lines: LONG_TEXT_LINES,
        chars_max: TEXT_CHARS_MAX,
        chars_expected: None,
    })
}

/// Builds an ordering item in which all options must be placed.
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

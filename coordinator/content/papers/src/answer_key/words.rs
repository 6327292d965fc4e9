//! Describes a key in the words of the question, for the person who corrects it. A mistaken option letter looks
//! plausible, whereas the wrong option's text does not.

use protocol::{
    ids::OptionId,
    paper::{Choice, Item, ItemKind, KindOf, Text},
    response::{Response, ResponseOf},
};
use qti::{ProgramKey, value::Scalar};

use super::{FileNames, ItemKey, ItemStatus, Key, Share};
use crate::plural;

/// The maximum number of characters shown of one option's or answer's text.
const CHARS_MAX: usize = 120;

/// Describes an item's options by their texts, using the first of `languages` in which a text exists.
pub(crate) struct Wording<'a> {
    pub(crate) languages: &'a [String],
}

/// Describes the item's correct answers and marks, using the first of `languages` in which the item exists.
pub fn words(item: &Item, key: &ItemKey, languages: &[String]) -> String {
    let wording = Wording { languages };
    match key.standing {
        ItemStatus::Dropped => return "dropped: it counts for nobody".to_owned(),
        ItemStatus::Bonus => return "bonus: everybody who started has its marks".to_owned(),
        ItemStatus::Counts => {}
    }
    let keys = std::iter::once(&key.key).chain(&key.also);
    let each: Vec<String> = keys.map(|key| wording.key(&item.kind, key)).collect();
    format!(
        "{} ({})",
        each.join(" or "),
        plural::counted(key.marks, "mark", "marks")
    )
}

/// Returns the beginning of the question's stem, on one line.
pub fn question_words(item: &Item, languages: &[String]) -> String {
    const QUESTION_CHARS_MAX: usize = 80;
    let text = languages.iter().find_map(|language| item.stem.get(language));
    let text = text.or_else(|| item.stem.values().next());
    let words = text.map_or_default(|text| text.split_whitespace().collect::<Vec<_>>().join(" "));
    match words.char_indices().nth(QUESTION_CHARS_MAX) {
        Some((end, _)) => format!("{}…", &words[..end]),
        None => words,
    }
}

/// Describes a candidate's response in the words of the question. Typed text is not shortened.
pub fn response_words(item: &Item, response: &Response, languages: &[String]) -> String {
    let wording = Wording { languages };
    let (ItemKind::Parts(parts), Response::Parts(answered)) = (&item.kind, response) else {
        return wording.response(&item.kind, response);
    };
    let each = answered.iter().filter_map(|(no, response)| {
        let part = parts.get(usize::from(no.0).checked_sub(1)?)?;
        Some(format!("part {no}: {}", wording.response(&part.kind, response)))
    });
    each.collect::<Vec<_>>().join("\n")
}

fn cut(text: &str) -> String {
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    match text.char_indices().nth(CHARS_MAX) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}

fn with_share(text: &str, share: Share) -> String {
    if share == Share::ALL {
        text.to_owned()
    } else {
        format!("{text} ({share} %)")
    }
}

impl Wording<'_> {
    fn text(&self, text: &Text) -> Option<String> {
        let known = self.languages.iter().find_map(|language| text.get(language));
        known.or_else(|| text.values().next()).map(|text| cut(text))
    }

    fn listed(&self, choices: &[Choice], option: OptionId) -> String {
        let choice = choices.iter().find(|choice| choice.id == option);
        let text = choice.and_then(|choice| self.text(&choice.text));
        text.unwrap_or_else(|| format!("number {option}"))
    }

    /// Returns the text of an option, or of the first element of a pair.
    pub(crate) fn first<P>(&self, kind: &KindOf<P>, option: OptionId) -> String {
        match kind {
            KindOf::Match(matched) => self.listed(&matched.rows, option),
            KindOf::Gaps(gaps) => self.listed(&gaps.words, option),
            KindOf::Hotspot(spots) => {
                let area = spots.areas.iter().find(|area| area.id == option);
                let text = area.and_then(|area| self.text(&area.text));
                text.unwrap_or_else(|| format!("place {option}"))
            }
            other => self.listed(other.options(), option),
        }
    }

    fn second<P>(&self, kind: &KindOf<P>, option: OptionId) -> String {
        match kind {
            KindOf::Match(matched) => self.listed(&matched.columns, option),
            KindOf::Gaps(_) => format!("gap {option}"),
            other => self.listed(other.options(), option),
        }
    }

    pub(crate) fn pair<P>(&self, kind: &KindOf<P>, first: OptionId, second: OptionId) -> String {
        format!("{} with {}", self.first(kind, first), self.second(kind, second))
    }

    pub(crate) fn order<P>(&self, kind: &KindOf<P>, order: &[OptionId]) -> String {
        let options: Vec<String> = order.iter().map(|option| self.first(kind, *option)).collect();
        options.join(", then ")
    }

    fn key(&self, kind: &ItemKind, key: &Key) -> String {
        let joined =
            |texts: &mut dyn Iterator<Item = String>, between: &str| texts.collect::<Vec<_>>().join(between);
        match key.itself() {
            Key::Choice(option) => self.first(kind, *option),
            Key::Choices(right) => joined(&mut right.iter().map(|option| self.first(kind, *option)), " + "),
            Key::Shares(shares) | Key::Sum(shares) => {
                let one =
                    |(option, share): (&OptionId, &Share)| with_share(&self.first(kind, *option), *share);
                joined(&mut shares.iter().map(one), ", ")
            }
            Key::Number { from, to } if from == to => from.to_string(),
            Key::Number { from, to } => format!("{from} to {to}"),
            Key::Numbers(numbers) => {
                let range = |one: &super::NumberShare| {
                    let text = if one.from == one.to {
                        one.from.to_string()
                    } else {
                        format!("{} to {}", one.from, one.to)
                    };
                    with_share(&text, one.share)
                };
                joined(&mut numbers.iter().map(range), ", ")
            }
            Key::Texts(texts) => {
                let mut accepted = texts
                    .accepted
                    .iter()
                    .map(|one| with_share(&cut(&one.text), one.share));
                let case = if texts.is_case_sensitive {
                    ", capitals matter"
                } else {
                    ""
                };
                joined(&mut accepted, " | ") + case
            }
            Key::Order(order) => self.order(kind, order),
            Key::Pairs(pairs) => {
                let pair = |(one, other): &(OptionId, OptionId)| self.pair(kind, *one, *other);
                joined(&mut pairs.pairs.iter().map(pair), ", ")
            }
            Key::ByHand => "marked by people".to_owned(),
            Key::Program(rules) => self.program(kind, rules),
            // Unreachable: `Key::itself` has already unwrapped a named key.
            Key::Named(_) => String::new(),
        }
    }

    fn response<P, R>(&self, kind: &KindOf<P>, response: &ResponseOf<R>) -> String {
        let option = |option: &OptionId| self.first(kind, *option);
        let pair = |(one, other): &(OptionId, OptionId)| {
            format!("{} with {}", option(one), self.second(kind, *other))
        };
        match response {
            ResponseOf::Choice(chosen) => option(chosen),
            ResponseOf::Choices(chosen) => chosen.iter().map(option).collect::<Vec<_>>().join(" + "),
            ResponseOf::Number(typed) | ResponseOf::Text(typed) => typed.clone(),
            ResponseOf::Order(order) => order.iter().map(option).collect::<Vec<_>>().join(", then "),
            ResponseOf::Pairs(pairs) => pairs.iter().map(pair).collect::<Vec<_>>().join(", "),
            ResponseOf::Parts(_) => "answers to parts that the question does not have".to_owned(),
        }
    }

    /// Describes the responses that a QTI item's rules declare correct.
    fn program(&self, kind: &ItemKind, rules: &ProgramKey) -> String {
        let correct = rules.correct();
        let mut parts = Vec::with_capacity(correct.len());
        for (place, (names, values)) in correct.iter().enumerate() {
            let one = |value: &Scalar| match kind {
                ItemKind::Parts(parts) => match parts.get(place) {
                    Some(part) => self.value(&part.kind, names.as_ref(), value),
                    None => value.to_string(),
                },
                own => self.value(own, names.as_ref(), value),
            };
            parts.push(values.iter().map(one).collect::<Vec<_>>().join(" + "));
        }
        if parts.iter().all(String::is_empty) {
            return "what the item's own rules say".to_owned();
        }
        parts.join("; ")
    }

    fn value<P>(&self, kind: &KindOf<P>, names: Option<&FileNames>, value: &Scalar) -> String {
        let option = |names: &[super::FileName], identifier: &str| {
            let place = names.iter().position(|name| name.identifier == identifier)?;
            u8::try_from(place + 1).ok().map(OptionId)
        };
        let found = names.and_then(|names| match value {
            Scalar::Identifier(one) => option(&names.first, one).map(|option| self.first(kind, option)),
            Scalar::Pair(one, other) | Scalar::DirectedPair(one, other) => {
                let (first, second) = (option(&names.first, one)?, option(&names.second, other)?);
                Some(self.pair(kind, first, second))
            }
            _ => None,
        });
        found.unwrap_or_else(|| cut(&value.to_string()))
    }
}

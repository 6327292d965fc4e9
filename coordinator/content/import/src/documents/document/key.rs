//! Interprets a question's key. A key identifies an option by its label, its text or its emphasis. For a question
//! without options it is a number, true or false, or the text that fills a blank.

mod reason;

use std::{collections::BTreeSet, fmt};

use qti::{
    marks::Marks,
    number::{DecimalSign, Number},
};

pub(super) use self::reason::reasons;
use super::{
    kinds::lone_name,
    labels::{self, Label, Name, Sequence, name_at},
    options::{Choice, Split},
    words::{self, TICKS, after_word},
};
use crate::{
    digits,
    documents::{
        blocks::{Block, Line, OBJECT, Style, is_blank, styles, text_of},
        decisions::Decision,
    },
    draft::option_name,
    fault::excerpt,
    text::{numbers, typed_keys},
};

pub(super) const NO_OPTIONS: &str = "it has no options; write them below it as (a), (b) and so on, and the key below them. Without options the key is a number, `True` or `False`, or the text for a blank, between backticks if it has signs. If it is an essay, say so in the console";
/// The ways in which people mark the right option.
pub(super) const EMPHASES: [Style; 5] = [
    Style::BOLD,
    Style::COLOUR,
    Style::HIGHLIGHT,
    Style::UNDERLINE,
    Style::TICK,
];
const CROSSES: [char; 3] = ['❌', '✗', '✘'];
const TICK_WORDS: [&str; 3] = ["(correct)", "(Correct)", "(ans)"];
/// The highest numeric key that may be an option's label. A greater key is taken for a numeric answer.
const LABEL_MAX: u16 = 6;
/// The maximum number of words in the key for a blank. A longer key is taken for a model answer.
const BLANK_WORDS_MAX: usize = 5;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Answer {
    /// The index of the right option, from 0.
    Option(usize),
    /// The indices of the options that must all be chosen, with no others.
    Options(Vec<usize>),
    /// The text that fills a blank, with `|` between accepted alternatives.
    Text(String),
    Truth(bool),
    Number(Number),
    /// An essay with its maximum marks. Only a setter's decision makes a question an essay.
    Essay(Marks),
}

impl Answer {
    /// Returns whether the answer is a number small enough to have been meant as an option's label.
    pub(super) fn is_small_number(&self) -> bool {
        matches!(self, Self::Number(number) if number.to_string().parse().is_ok_and(|number: u16| (1..=LABEL_MAX).contains(&number)))
    }

    /// Returns the indices of the right options.
    pub(super) fn places(&self) -> &[usize] {
        match self {
            Self::Option(place) => std::slice::from_ref(place),
            Self::Options(places) => places,
            Self::Text(_) | Self::Truth(_) | Self::Number(_) | Self::Essay(_) => &[],
        }
    }

    /// Like [`Self::typed_in`], where only the kind of key matters, or a decision has written it.
    pub(super) fn typed(key: &str) -> Option<Self> {
        Self::typed_in(key, DecimalSign::Point)
    }

    /// Parses the key of a question without options as true, false or a number.
    pub(super) fn typed_in(key: &str, sign: DecimalSign) -> Option<Self> {
        let key = key.strip_suffix(['.', '।', '۔']).unwrap_or(key);
        let number = || {
            numbers::key(key, Some(sign))
                .ok()
                .filter(|_| !key.contains('\t'))
                .map(Self::Number)
        };
        words::truth(key).map(Self::Truth).or_else(number)
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Option(place) => f.write_str(&option_name(*place)),
            Self::Options(places) => f.write_str(
                &places
                    .iter()
                    .map(|place| option_name(*place))
                    .collect::<Vec<_>>()
                    .join(", "),
            ),
            Self::Text(text) => f.write_str(text),
            Self::Truth(truth) => truth.fmt(f),
            Self::Number(number) => number.fmt(f),
            Self::Essay(marks) => write!(f, "an essay out of {marks}"),
        }
    }
}

pub(super) fn comparable(text: &str) -> String {
    let words: Vec<&str> = text
        .trim_end_matches(['.', '।', '۔'])
        .split_whitespace()
        .collect();
    digits::plain(&words.join(" ")).to_lowercase()
}

/// Strips `signs` from both ends of the option's lines, and one suffix in `ends`, unless that would leave a line
/// without content. Returns whether anything was stripped.
fn take_signs(option: &mut Choice, signs: &[char], ends: &[&str]) -> bool {
    let is_sign = |one| signs.contains(&one) || is_blank(one) || one == '\u{fe0f}';
    let mut is_found = false;
    for block in &mut option.blocks {
        let Block::Line(line) = block else { continue };
        let end = ends
            .iter()
            .find_map(|end| line.text.strip_suffix(end))
            .unwrap_or(&line.text)
            .trim_end_matches(is_sign);
        let inner = end.trim_start_matches(is_sign);
        if inner.len() < line.text.len() && inner.contains(|one: char| one.is_alphanumeric() || one == OBJECT)
        {
            *line = line.slice(end.len() - inner.len()..end.len());
            is_found = true;
        }
    }
    is_found
}

/// Returns whether the document marks its keys with stars: at least two questions, and nine in ten of those with
/// options, have one starred option.
pub(super) fn are_starred(splits: &[&mut Split]) -> bool {
    let with_options = splits.iter().filter(|split| !split.options.is_empty()).count();
    let starred = splits.iter().filter_map(|split| split.starred()).count();
    starred > 1 && starred * 10 >= with_options * 9
}

impl Split {
    /// Returns the index of the option that satisfies `is_so`, if there is exactly one.
    pub(super) fn only(&self, is_so: impl Fn(&Choice) -> bool) -> Option<usize> {
        let mut found = (0..self.options.len()).filter(|place| is_so(&self.options[*place]));
        found.next().filter(|_| found.next().is_none())
    }

    /// Strips ticks from the options and sets `is_ticked`. If any option was ticked, strips crosses too. Ticks are kept
    /// as part of the text if every option has one.
    pub(super) fn take_ticks(&mut self) {
        if let Some(place) = self.starred().filter(|place| self.options[*place].label.is_right) {
            take_signs(&mut self.options[place], &[], &["*", "√"]);
        }
        if self
            .options
            .iter()
            .all(|option| text_of(&option.blocks).contains(TICKS))
        {
            return;
        }
        for option in &mut self.options {
            option.is_ticked = take_signs(option, &TICKS, &TICK_WORDS);
        }
        if self.options.iter().any(|option| option.is_ticked) {
            for option in &mut self.options {
                take_signs(option, &CROSSES, &[]);
            }
        }
    }

    /// Strips the star found by [`Self::starred`] and treats it as a tick, unless the setter overrode the line as an
    /// ordinary option.
    pub(super) fn take_star(&mut self) {
        if let Some(place) = self.starred()
            && let option = &mut self.options[place]
            && option.label.said != Some(Decision::Option)
        {
            let had_star = take_signs(option, &[], &["*", "√"]);
            option.is_ticked |= had_star;
        }
    }

    /// Returns the index of the only option that ends with `*` or `√`, which may be a tick. A star after punctuation,
    /// as in `notes.*`, counts only if another option ends with that punctuation.
    pub(super) fn starred(&self) -> Option<usize> {
        let is_usual_end = |end| {
            self.options
                .iter()
                .any(|option| text_of(&option.blocks).ends_with(end))
        };
        self.only(|option| {
            let text = text_of(&option.blocks);
            let before = text
                .strip_suffix(['*', '√'])
                .filter(|text| text.contains(char::is_alphanumeric));
            before
                .and_then(|text| text.chars().next_back())
                .is_some_and(|end| !"./\\_".contains(end) || is_usual_end(end))
        })
    }

    /// Returns each emphasis that sets some options apart, with the indices of those options. An option counts if its
    /// whole text or its label has the emphasis. The other options must not have it at all.
    pub(super) fn marked(&self) -> Vec<(Style, Vec<usize>)> {
        let places = |is_so: &dyn Fn(&Choice) -> bool| -> Vec<usize> {
            (0..self.options.len())
                .filter(|place| is_so(&self.options[*place]))
                .collect()
        };
        let of_style = |style: Style| {
            let in_text = |option: &Choice| styles(&option.blocks).iter().any(|own| own.has(style));
            let is_whole =
                |option: &Choice| in_text(option) && styles(&option.blocks).iter().all(|own| own.has(style));
            let in_label =
                |option: &Choice| option.label.is_all(style) || style == Style::TICK && option.is_ticked;
            let ways = [
                (places(&is_whole), places(&in_text)),
                (
                    places(&in_label),
                    places(&|option| in_label(option) || in_text(option)),
                ),
            ];
            let is_apart = |(own, any): &(Vec<usize>, Vec<usize>)| {
                own == any && (1..self.options.len()).contains(&own.len())
            };
            ways.into_iter().find(is_apart).map(|(own, _)| (style, own))
        };
        EMPHASES.into_iter().filter_map(of_style).collect()
    }

    /// Returns the option's index and the emphasis, for each emphasis that marks exactly one option.
    pub(super) fn emphasised(&self) -> impl Iterator<Item = (usize, Style)> {
        let marked = self.marked().into_iter().filter(|(_, places)| places.len() == 1);
        marked.map(|(style, places)| (places[0], style))
    }

    pub(super) fn answer(&self, key: &str) -> Result<Answer, String> {
        if !self.options.is_empty() {
            return self
                .place_of(key)
                .map(Answer::Option)
                .or_else(|why| self.places_of(key).map(Answer::Options).ok_or(why));
        }
        if self.fills_blank(key) {
            return Ok(Answer::Text(key.trim_end_matches(['.', '।', '۔']).to_owned()));
        }
        if matches!(key.as_bytes(), [b'0', b'0'..=b'9', ..]) && !key.contains(['.', ',']) {
            return Err(format!(
                "its key `{}` may be a number or a text; write a number without the first zero, and a blank's text between backticks",
                excerpt(key)
            ));
        }
        let answer = Answer::typed_in(key, self.sign)
            .ok_or_else(|| format!("its key is `{}`, but {NO_OPTIONS}", excerpt(key)))?;
        if self.may_have_lost_options(key) {
            return Err(format!(
                "it has no options, and its key `{}` may mean one that was lost or is not labelled; label the options, or say in the console that this is the answer",
                excerpt(key)
            ));
        }
        Ok(answer)
    }

    /// Returns whether `text` ends with another option's label and text, as in the key `b) blue, c) green`.
    fn ends_with_option(&self, text: &str) -> bool {
        labels::within(text).any(|(at, label)| {
            let option = self
                .sequence
                .place(label.name)
                .and_then(|place| self.options.get(place));
            option.is_some_and(|one| {
                comparable(&text_of(&one.blocks)) == comparable(&text[at + label.length..])
            })
        })
    }

    /// Parses a key that lists several options, such as `a, b` or `(a) and (c)`, into their indices. Returns `None` for
    /// `a or b`, or if an option is itself such a list of labels.
    fn places_of(&self, key: &str) -> Option<Vec<usize>> {
        let places = |text: &str| -> Vec<Option<usize>> {
            let names = text
                .split(|sign| is_blank(sign) || ",;&،".contains(sign))
                .filter(|word| {
                    !word.is_empty() && after_word(word, "and|both|only|आणि|व|और|اور") != Some("")
                });
            names.map(|name| self.sequence.place(lone_name(name)?)).collect()
        };
        let mut named: Vec<usize> = places(key).into_iter().collect::<Option<_>>()?;
        named.sort_unstable();
        let is_list = |option: &Choice| {
            let own = places(&text_of(&option.blocks));
            !own.is_empty()
                && own
                    .iter()
                    .flatten()
                    .filter(|place| **place < self.options.len())
                    .count()
                    * 2
                    > own.len()
        };
        // Labels with no comma or conjunction between them may be one key for each variant of the paper (set A, set B
        // and so on).
        let is_joined = !key.contains('\t')
            && (key.contains([',', ';', '&', '،']) || words::mentions(key, words::AND_OR));
        let is_clear = is_joined
            && self.options.len() > 2
            && named.len() > 1
            && named.is_sorted_by(|one, next| one < next)
            && named
                .iter()
                .all(|place| *place < self.options.len() && !self.is_mislabelled(*place))
            && !self.options.iter().any(is_list);
        is_clear.then_some(named)
    }

    /// Returns whether `key` is the text for a blank in the stem's last line, and cannot be the label of an option that
    /// was lost.
    pub(super) fn fills_blank(&self, key: &str) -> bool {
        let is_text = |text: &str| {
            text.contains(char::is_alphabetic) && text.split_whitespace().nth(BLANK_WORDS_MAX).is_none()
        };
        let is_label = |word: &str| {
            let is_early = |name| {
                Sequence::all().any(|all| all.place(name).is_some_and(|place| place < LABEL_MAX.into()))
            };
            word.is_empty()
                || lone_name(word).is_some_and(is_early)
                || after_word(word, words::AND_OR) == Some("")
        };
        let has_blank = self.stem.last().and_then(Block::as_line).is_some_and(|line| {
            words::has_blank(&line.text) && labels::within(&line.text).all(|(_, label)| !label.is_first())
        });
        if !has_blank || typed_keys::quoted(key).is_some() {
            return has_blank;
        }
        Answer::typed(key).is_none()
            && lone_name(key).is_none()
            && labelled_text(key).is_none()
            && !key.split([' ', ',', '&', '/']).all(is_label)
            && !key.contains([OBJECT, '='])
            && typed_keys::alternatives(key).into_iter().all(is_text)
    }

    /// Returns whether `key`, for a question without options, could refer to an option that was lost or left unlabelled
    /// in the stem.
    fn may_have_lost_options(&self, key: &str) -> bool {
        let stem = text_of(&self.stem);
        let repeats = |line: &Line| {
            line.text
                .split_whitespace()
                .any(|word| comparable(word) == comparable(key))
        };
        let has_more = self.stem.len() > 1 || stem.contains(OBJECT) || labels::within(&stem).next().is_some();
        let is_label = match lone_name(key) {
            Some(Name::Number(1..=LABEL_MAX)) => has_more || self.sequence == Sequence::Numbers,
            // A letter such as `F` may mean false, but it may also be a label or an answer like the symbol of fluorine.
            Some(Name::Letter(_)) => {
                (stem.contains(['?', '؟']) || stem.contains("__")) && !words::mentions(&stem, "true|false")
            }
            _ => false,
        };
        is_label || self.stem.iter().skip(1).filter_map(Block::as_line).any(repeats)
    }

    /// Returns whether the label expected at index `place` is on another option, or the option at `place` has a
    /// different label. This happens only if the setter marked the options by hand.
    fn is_mislabelled(&self, place: usize) -> bool {
        self.options.iter().enumerate().any(|(own, option)| {
            let written = Label::at(&option.label.text).and_then(|label| self.sequence.place(label.name));
            written.is_some_and(|written| (written == place) != (own == place))
        })
    }

    /// Returns the index of the option that `key` identifies by its label, its text, or both.
    fn place_of(&self, key: &str) -> Result<usize, String> {
        let by_text = |text: &str| {
            let text = comparable(text);
            let same =
                self.only(|option| !text.contains(OBJECT) && comparable(&text_of(&option.blocks)) == text);
            same.or_else(|| {
                let truth = words::truth(&text).filter(|_| self.options.len() == 2)?;
                self.only(|option| words::truth(&text_of(&option.blocks)) == Some(truth))
            })
        };
        let unknown = || {
            format!(
                "the key `{}` is not one of its options; write the label of the one that is right",
                excerpt(key)
            )
        };
        let ambiguous = |one, other| {
            format!(
                "the key `{}` can mean {} or {}; write only the label, as it stands before the option",
                excerpt(key),
                option_name(one),
                option_name(other)
            )
        };
        let (name, text) = match (lone_name(key), by_text(key)) {
            (Some(name), _) => (name, None),
            (None, Some(place)) => return Ok(place),
            (None, None) => labelled_text(key)
                .map(|(name, text)| (name, Some(text)))
                .ok_or_else(unknown)?,
        };
        let exists = |place: &usize| *place < self.options.len();
        let own = self.sequence.place(name);
        // Accept a label of another sequence, such as `2` or `ब` for option (b). But if the options are numbers, a
        // numeric key that matches none of them may be a typing error.
        let foreign = || {
            let is_numeric = |option: &Choice| {
                text_of(&option.blocks).starts_with(|first| first == OBJECT || digits::digit(first).is_some())
            };
            let places: BTreeSet<usize> = Sequence::all()
                .filter_map(|sequence| sequence.place(name))
                .filter(exists)
                .collect();
            let is_clear = places.len() == 1
                && (name.number().is_none()
                    || by_text(key).is_some()
                    || !self.options.iter().any(is_numeric));
            places.first().copied().filter(|_| is_clear)
        };
        let by_label = own.or_else(foreign).filter(exists);
        if by_label.is_some_and(|place| self.is_mislabelled(place)) {
            return Err(format!(
                "its options are not labelled in order, so the key `{}` is not clear; say which option is right",
                excerpt(key)
            ));
        }
        let named = text
            .or(own.is_none_or(|place| !exists(&place)).then_some(key))
            .and_then(|text| {
                by_text(text).or_else(|| by_text(text.strip_prefix(['-', '–', '—'])?.strip_prefix(' ')?))
            });
        match (by_label, named) {
            (Some(one), Some(other)) if one != other => Err(ambiguous(one, other)),
            (Some(_), None)
                if text.is_some_and(|text| names_another(text) || self.ends_with_option(text)) =>
            {
                Err(unknown())
            }
            (one, other) => one.or(other).ok_or_else(unknown),
        }
    }
}

/// Splits a key such as `(b) Godavari`, `b - Godavari` or `b (Godavari)` into its label and its text.
fn labelled_text(key: &str) -> Option<(Name, &str)> {
    let key = after_word(key, words::OPTION).unwrap_or(key);
    if let Some(label) = Label::at(key) {
        return Some((label.name, key[label.length..].trim()));
    }
    let (name, rest) = name_at(key)?;
    let text = ["\t", " - ", " – ", ": ", " ("]
        .iter()
        .find_map(|mark| rest.strip_prefix(mark))?;
    Some((name, text.trim_end_matches(')').trim()))
}

/// Returns whether `text`, which follows a key's label, names a second option, as in `(a) and (c)`.
fn names_another(text: &str) -> bool {
    let text = text.trim_start_matches([',', ';', '/', '&', '،', ' ']);
    after_word(text, words::AND_OR).is_some()
        || Label::at(text).is_some()
        || text.split(['\t', ',']).next().and_then(lone_name).is_some()
}

/// Extracts the key from a line that the setter marked as a key. Takes the text after the last colon. If exactly one
/// word there is a label, a number or a truth value, returns only that word.
pub(super) fn stated(text: &str) -> &str {
    let text = text.rsplit(words::is_colon).next().unwrap_or(text).trim();
    let mut short = text
        .split(is_blank)
        .filter(|word| lone_name(word).is_some() || Answer::typed(word).is_some());
    short.next().filter(|_| short.next().is_none()).unwrap_or(text)
}

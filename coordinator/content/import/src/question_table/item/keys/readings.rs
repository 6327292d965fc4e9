//! The two ways to read one key: as the positions of options, or as their texts.

use qti::typed::comparable;
use rust_decimal::Decimal;

use crate::{
    digits,
    question_table::{
        columns::{Columns, DEVANAGARI, KeyStyle, Plain, bare_option, letter},
        item::{Kind, option},
    },
    tables::{table::Row, vocabulary::words},
};

const ROMAN: [&str; 12] = [
    "i", "ii", "iii", "iv", "v", "vi", "vii", "viii", "ix", "x", "xi", "xii",
];

/// The options that a key selects in each reading. `None` where that reading does not fit the row.
pub(super) struct Readings {
    pub(super) position: Option<(Selection, Notation)>,
    pub(super) text: Option<Selection>,
    /// The selection of a key such as `B. Godavari`, whose position and text agree. It takes precedence over the other
    /// readings.
    pub(super) both: Option<Selection>,
    /// Whether every option contains a digit. A numeric key that matches none of their texts may then be a typing
    /// mistake.
    pub(super) are_options_numeric: bool,
    /// Whether the position is that of the last option, which a number counted from 0 could not reach.
    pub(super) is_last: bool,
}

/// The indices of the selected options, each with its percentage as written (`=50%`) or an empty string. Sorted, except
/// for ordering questions.
#[derive(PartialEq, Eq)]
pub(super) struct Selection(Vec<(usize, String)>);

/// How a position is written.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Notation {
    /// With a word, as in `Option 2`, which is always a position.
    Labelled,
    /// A letter or number alone, such as `B` or `2`.
    Bare(Numerals),
    /// With brackets or a full stop, as in `(b)` or `2.`.
    Punctuated(Numerals),
}

/// The numerals in which a position is written.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Numerals {
    Latin,
    Digits,
    Roman,
    Devanagari,
}

/// One entry of a key: the text that identifies an option, and its percentage as written (`=50%`) or an empty string.
type Piece<'a> = (&'a str, &'a str);

impl Selection {
    /// Formats the selection in the syntax of the column `key`, such as `A;C=50%`.
    pub(super) fn letters(&self) -> String {
        self.joined("")
    }

    /// Formats the selection in a way that means positions in any file, such as `Option A;Option C=50%`.
    pub(super) fn labelled(&self) -> String {
        self.joined("Option ")
    }

    fn joined(&self, label: &str) -> String {
        let piece = |(place, share): &(usize, String)| format!("{label}{}{share}", letter(*place));
        self.0.iter().map(piece).collect::<Vec<_>>().join(";")
    }

    /// Resolves each of `pieces` to an option. `None` if a piece names no option, if two name the same, or if an
    /// ordering does not name all `count` options.
    fn of(
        pieces: &[Piece<'_>],
        kind: Kind,
        count: usize,
        place_of: impl Fn(&str) -> Option<usize>,
    ) -> Option<Self> {
        if pieces.is_empty() || pieces.len() > count || (kind == Kind::Order && pieces.len() < count) {
            return None;
        }
        let mut named: Vec<(usize, String)> = Vec::with_capacity(pieces.len());
        for (name, share) in pieces {
            let place = place_of(name).filter(|place| named.iter().all(|(earlier, _)| earlier != place))?;
            named.push((place, (*share).to_owned()));
        }
        if kind != Kind::Order {
            named.sort();
        }
        Some(Self(named))
    }
}

impl Notation {
    /// Returns whether positions in this notation are letters, or the numbers that the table's header gives to options.
    pub(super) fn is_like_headers(self, columns: &Columns) -> bool {
        match self {
            Self::Labelled => true,
            Self::Bare(numerals) | Self::Punctuated(numerals) => match numerals {
                Numerals::Latin | Numerals::Devanagari => true,
                Numerals::Digits => columns.are_options_numbered,
                Numerals::Roman => false,
            },
        }
    }
}

/// Returns whether the key can only be a list of options that must all be chosen, such as `B, D`. These are not: `B/D`,
/// which may accept either; `12`, which may be a number; a list of all options, which may be an order; and a list of the
/// statements that an option such as `B and D only` refers to.
pub(super) fn lists_several(row: &Row, columns: &Columns) -> bool {
    let cell = columns.place(Plain::Key).map_or("", |column| row.cell(column));
    let is_list = cell.contains([',', ';', '&']) || cell.to_lowercase().contains(" and ");
    if !is_list || cell.contains(['/', '%']) || Readings::of(row, columns, Kind::Choice, Plain::Key).fits() {
        return false;
    }
    let Readings {
        position, text, both, ..
    } = Readings::of(row, columns, Kind::Choices, Plain::Key);
    let position = position.filter(|(_, notation)| notation.is_like_headers(columns));
    let named = both.or(text).or(position.map(|(named, _)| named));
    let options = option_texts(row, columns);
    let mut labels = words(cell);
    labels.retain(|word| word != "and");
    let refers_to_all = |text: &String| {
        let own = words(text);
        labels.iter().all(|label| own.contains(label))
    };
    named.is_some_and(|named| (2..options.len()).contains(&named.0.len()))
        && !options.iter().flatten().any(refers_to_all)
}

impl Readings {
    /// Returns whether the key names options in any reading.
    pub(super) fn fits(&self) -> bool {
        self.position.is_some() || self.text.is_some() || self.both.is_some()
    }

    pub(super) fn of(row: &Row, columns: &Columns, kind: Kind, column: Plain) -> Self {
        let cell = columns.place(column).map_or("", |column| row.cell(column));
        let splits = splits(cell, kind != Kind::Choice || column == Plain::Also);
        let options = option_texts(row, columns);
        let count = options.len();
        let position = splits.iter().find_map(|pieces| {
            let place_of = |name: &str| position_of(name, columns, count).map(|(place, _)| place);
            let selection = Selection::of(pieces, kind, count, place_of)?;
            Some((selection, position_of(pieces.first()?.0, columns, count)?.1))
        });
        let text_by = |is_same: fn(&str, &str) -> bool| {
            let place_of = |name: &str| place_of_text(name, &options, is_same);
            splits
                .iter()
                .find_map(|pieces| Selection::of(pieces, kind, count, place_of))
        };
        // The key `A` is a letter and does not match the option text `a`, unless the header says that keys are texts.
        let ignores_capitals = position.is_none() || columns.key_style == Some(KeyStyle::Texts);
        let text = text_by(|key, text| key == text)
            .or_else(|| text_by(is_same_number))
            .or_else(|| text_by(is_same_but_for_capitals).filter(|_| ignores_capitals))
            .or_else(|| text_by(is_same_but_for_unit))
            .or_else(|| text_by(looks_the_same).filter(|_| position.is_none()));
        let place_of = |name: &str| place_of_both(name, columns, &options);
        let both = splits
            .iter()
            .find_map(|pieces| Selection::of(pieces, kind, count, place_of));
        // A key such as `A. Kalam` may instead be the whole text of another option.
        let both = both.filter(|both| position.is_none() && text.as_ref().is_none_or(|text| text == both));
        let has_digit = |text: &String| text.contains(|sign: char| sign.is_ascii_digit());
        Self {
            is_last: position
                .as_ref()
                .is_some_and(|(named, _)| named.0.iter().any(|(place, _)| place + 1 == count)),
            position,
            text: text.filter(|_| both.is_none()),
            both,
            are_options_numeric: options.iter().all(|texts| texts.last().is_some_and(has_digit)),
        }
    }
}

/// Returns the possible ways to split a key into pieces, the most likely first. An option's own text may contain commas
/// and spaces.
fn splits(cell: &str, is_list: bool) -> Vec<Vec<Piece<'_>>> {
    let mut splits = vec![vec![(cell, "")]];
    if is_list || cell.contains('%') {
        splits.push(cell.split(';').map(with_share).collect());
    }
    if is_list {
        let is_gap = |letter: char| matches!(letter, ',' | '&' | '/') || letter.is_whitespace();
        let words = cell
            .split(is_gap)
            .filter(|word| !word.eq_ignore_ascii_case("and"));
        splits.extend([without_shares(cell.split([',', '\n'])), without_shares(words)]);
        if cell
            .bytes()
            .all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit())
        {
            splits.push(without_shares(cell.split("")));
        }
    }
    splits
}

fn with_share(piece: &str) -> Piece<'_> {
    let piece = piece.trim();
    let share = piece.rfind('=').filter(|_| piece.ends_with('%'));
    piece.split_at(share.unwrap_or(piece.len()))
}

fn without_shares<'a>(names: impl Iterator<Item = &'a str>) -> Vec<Piece<'a>> {
    names
        .filter(|name| !name.is_empty())
        .map(|name| (name, ""))
        .collect()
}

/// Returns each option's texts in all languages, with and without a leading label.
fn option_texts(row: &Row, columns: &Columns) -> Vec<Vec<String>> {
    let mut options: Vec<Vec<String>> = Vec::new();
    for texts in columns.texts.values() {
        let is_filled =
            |column: usize| !row.cell(column).is_empty() || row.pictures_on(column).next().is_some();
        let filled = texts.options.iter().filter(|(_, column)| is_filled(**column));
        let (places, cells): (Vec<usize>, Vec<&str>) =
            filled.map(|(place, column)| (*place, row.cell(*column))).unzip();
        let bare = option::without_letters(&cells).filter(|_| columns.are_options_lettered);
        for (index, place) in places.into_iter().enumerate() {
            options.resize(options.len().max(place + 1), Vec::new());
            options[place].push(normalised(cells[index]));
            options[place].extend(bare.as_ref().map(|bare| normalised(&bare[index])));
        }
    }
    options
}

/// Interprets `name` as an option's position, and returns the index and the notation. It accepts more forms than a key
/// may use, so that a key which might be a position is never taken for a text.
fn position_of(name: &str, columns: &Columns, count: usize) -> Option<(usize, Notation)> {
    let name = name.trim();
    let bare = bare_option(name).trim_matches(['(', ')', '.', ' ']);
    if columns.key_style == Some(KeyStyle::FromZero)
        && let Ok(place) = digits::plain(bare).parse::<usize>()
    {
        // With keys counted from 0, `Option 2` is refused: it names a column, which could be counted from 0 or from 1.
        return (place < count && bare_option(name) == name)
            .then_some((place, Notation::Bare(Numerals::Digits)));
    }
    let possible = || DEVANAGARI.into_iter().find(|letters| letters.contains(bare));
    let letters = columns
        .letters
        .or_else(|| possible().filter(|_| columns.key_style.is_none()));
    let lettered = option::lettered(name, true, letters).to_ascii_uppercase();
    let place = match lettered.trim_matches(['(', ')', '.', ' ']).as_bytes() {
        [letter @ b'A'..=b'Z'] => Some(usize::from(letter - b'A')),
        _ => None,
    };
    let (place, numerals) = match place.filter(|place| *place < count) {
        Some(place) if bare.contains(|letter| digits::digit(letter).is_some()) => (place, Numerals::Digits),
        Some(place) if letters.is_some_and(|letters| letters.contains(bare)) => (place, Numerals::Devanagari),
        Some(place) => (place, Numerals::Latin),
        None => {
            let mut numerals = ROMAN.iter().take(count);
            (
                numerals.position(|roman| roman.eq_ignore_ascii_case(bare))?,
                Numerals::Roman,
            )
        }
    };
    let notation = if bare_option(name) != name {
        Notation::Labelled
    } else if bare == name {
        Notation::Bare(numerals)
    } else {
        Notation::Punctuated(numerals)
    };
    Some((place, notation))
}

/// Returns the option that `name` identifies by both position and text, as in `B. Godavari`, `(2) Godavari` and
/// `Option B: Godavari`.
fn place_of_both(name: &str, columns: &Columns, options: &[Vec<String>]) -> Option<usize> {
    let (label, text) = name.split_once([')', '.', ':'])?;
    let (place, notation) = position_of(label, columns, options.len())?;
    // `2.5` and `2:5` are a number and a ratio.
    let is_number = notation == Notation::Bare(Numerals::Digits)
        && !name[label.len()..].starts_with(')')
        && !name[label.len()..].starts_with(". ");
    let named = place_of_text(text, options, looks_the_same)
        .or_else(|| place_of_text(text, options, is_same_but_for_capitals));
    named.filter(|named| *named == place && !is_number)
}

fn looks_the_same(key: &str, text: &str) -> bool {
    comparable(key) == comparable(text)
}

/// Returns the index of the option that has the text `name`, compared by `is_same`. `None` unless exactly one does.
pub(crate) fn place_of_text(
    name: &str,
    options: &[Vec<String>],
    is_same: fn(&str, &str) -> bool,
) -> Option<usize> {
    let name = Some(normalised(name)).filter(|name| !name.is_empty())?;
    let mut places =
        (0..options.len()).filter(|place| options[*place].iter().any(|text| is_same(&name, text)));
    places.next().filter(|_| places.next().is_none())
}

pub(crate) fn normalised(text: &str) -> String {
    digits::plain(&text.split_whitespace().collect::<Vec<_>>().join(" "))
}

/// Compares numerically, because a workbook may show the option as `2.50` and the key as `2.5`. A key such as `2.` is a
/// position, not a number.
fn is_same_number(key: &str, text: &str) -> bool {
    let number = |text: &str| text.parse::<Decimal>().ok().filter(|_| !text.ends_with('.'));
    key == text || number(key).is_some_and(|key| Some(key) == number(text))
}

/// Returns whether the key is the option's number without its unit, such as `4` for `4 cm` or `₹4`. The number in
/// `(4) Mula` is a label, and does not match.
pub(crate) fn is_same_but_for_unit(key: &str, text: &str) -> bool {
    let quantity = text.trim_matches(|sign: char| !sign.is_ascii_digit());
    let (before, after) = text.split_once(quantity).unwrap_or_default();
    let is_bare = !before.contains(['-', '−', '√', '.', '(']) && !after.starts_with([')', '.']);
    is_bare && key.contains(|sign: char| sign.is_ascii_digit()) && is_same_number(key, quantity)
}

pub(crate) fn is_same_but_for_capitals(key: &str, text: &str) -> bool {
    key.to_lowercase() == text.to_lowercase()
}

//! The code of a number format, cut into its sections and pieces.

use rust_decimal::Decimal;

use super::Section;

/// A piece of a section.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Piece {
    /// Shown as it stands.
    Text(String),
    /// The number as it is.
    General,
    /// The place of a digit: `0`, `#` or `?`.
    Digit(char),
    /// The decimal point.
    Point,
    /// Between digits it groups them; after them it leaves out three.
    Comma,
    /// A hundredfold, and the sign.
    Percent,
    /// A fraction's line.
    Slash,
    /// `E+` or `E-`.
    Exponent {
        /// Whether a plus is shown.
        has_plus: bool,
    },
    /// Groups as in India: three digits, then two by two.
    Indian,
}

/// A code's sections; `None` where something in it is not known.
pub(super) fn pieces(code: &str) -> Option<Vec<Section>> {
    let mut sections = vec![Section::default()];
    let mut rest = code;
    while let Some(first) = rest.chars().next() {
        rest = &rest[first.len_utf8()..];
        let section = sections.last_mut()?;
        match first {
            ';' => sections.push(Section::default()),
            '[' => {
                let (inside, after) = rest.split_once(']')?;
                rest = after;
                section.bracket(inside)?;
            }
            // As many of the next character as fit.
            '*' => rest = after_next(rest)?.1,
            first => {
                let (piece, after) = piece(first, rest)?;
                rest = after;
                section.pieces.push(piece);
            }
        }
    }
    Some(sections)
}

fn after_next(text: &str) -> Option<(char, &str)> {
    let next = text.chars().next()?;
    Some((next, &text[next.len_utf8()..]))
}

/// The piece that begins with a character, and what follows it.
fn piece(first: char, rest: &str) -> Option<(Piece, &str)> {
    let is_word = |word: &str| {
        rest.get(..word.len())
            .is_some_and(|start| start.eq_ignore_ascii_case(word))
    };
    let piece = match first {
        '"' => {
            let (text, after) = rest.split_once('"')?;
            return Some((Piece::Text(text.to_owned()), after));
        }
        '\\' => {
            let (next, after) = after_next(rest)?;
            return Some((Piece::Text(next.to_string()), after));
        }
        // A blank as wide as the next character.
        '_' => return Some((Piece::Text(" ".to_owned()), after_next(rest)?.1)),
        'E' | 'e' if rest.starts_with(['+', '-']) => {
            let has_plus = rest.starts_with('+');
            return Some((Piece::Exponent { has_plus }, &rest[1..]));
        }
        'G' | 'g' if is_word("eneral") => return Some((Piece::General, &rest[6..])),
        '@' => Piece::General,
        '0' | '#' | '?' => Piece::Digit(first),
        '.' => Piece::Point,
        ',' => Piece::Comma,
        '%' => Piece::Percent,
        '/' => Piece::Slash,
        other if other.is_ascii_alphabetic() => return None,
        other => Piece::Text(other.to_string()),
    };
    Some((piece, rest))
}

impl Section {
    /// What stands between brackets: a currency, a condition, a colour.
    fn bracket(&mut self, inside: &str) -> Option<()> {
        if let Some(currency) = inside.strip_prefix('$') {
            let (sign, locale) = currency.split_once('-').unwrap_or((currency, ""));
            let is_indian = sign.contains('₹') || ["4009", "439", "44E"].contains(&locale);
            self.pieces.extend(is_indian.then_some(Piece::Indian));
            self.pieces.push(Piece::Text(sign.to_owned()));
            return Some(());
        }
        if inside.starts_with(['<', '>', '=']) {
            let end = inside.find(|c: char| !matches!(c, '<' | '>' | '='))?;
            let (sign, bound) = inside.split_at(end);
            self.condition = Some((sign.to_owned(), bound.parse::<Decimal>().ok()?));
            return Some(());
        }
        let is_colour = inside.chars().all(|c| c.is_ascii_alphanumeric());
        is_colour.then_some(())
    }
}

//! Parses a number format code into its sections and pieces.

use rust_decimal::Decimal;

use super::Section;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Piece {
    Text(String),
    /// The unformatted number.
    General,
    /// A digit placeholder: `0`, `#` or `?`.
    Digit(char),
    Point,
    /// Between placeholders it groups the digits. After them it divides the value by a thousand.
    Comma,
    /// Multiplies the value by 100, and shows `%`.
    Percent,
    Slash,
    /// `E+` or `E-`.
    Exponent {
        /// Whether a positive exponent is shown with a plus sign.
        has_plus: bool,
    },
    /// Selects Indian digit grouping: three digits, and then groups of two.
    Indian,
}

/// Returns `None` if `code` contains something unsupported.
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
            // `*` fills the cell with the next character. Skip both.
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

/// Parses the piece that begins with `first`, and returns it with the rest of the code.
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
        // `_` is a blank as wide as the next character.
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
    /// Applies the content of square brackets: a currency, a condition or a colour.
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

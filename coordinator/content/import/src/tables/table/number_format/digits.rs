//! Renders numbers in formats with digit placeholders: `#,##0.00`, `000`, `0%`, `0.00E+00`.

use rust_decimal::{Decimal, RoundingStrategy};

use super::pieces::Piece;

const PLACES_MAX: usize = 20;

pub(super) fn shown(value: Decimal, pieces: &[Piece]) -> Option<String> {
    if let Some(place) = pieces
        .iter()
        .position(|piece| matches!(piece, Piece::Exponent { .. }))
    {
        return scientific(value, &pieces[..place], &pieces[place..]);
    }
    let is_digit = |piece: &Piece| matches!(piece, Piece::Digit(_));
    let Some(last) = pieces.iter().rposition(is_digit) else {
        // A section without digit placeholders shows only its literal text.
        return pieces.iter().map(text).collect();
    };
    let mut value = value;
    for piece in pieces {
        if *piece == Piece::Percent {
            value = value.checked_mul(Decimal::ONE_HUNDRED)?;
        }
    }
    let point = pieces
        .iter()
        .position(|piece| *piece == Piece::Point)
        .unwrap_or(last + 1);
    // Each comma after the last integer placeholder divides the value by a thousand.
    let last_whole = pieces[..point].iter().rposition(is_digit).unwrap_or(0);
    let is_comma = |piece: &&Piece| **piece == Piece::Comma;
    for _ in pieces[last_whole..].iter().filter(is_comma) {
        value /= Decimal::ONE_THOUSAND;
    }
    let places = pieces[point.min(pieces.len())..]
        .iter()
        .filter(|piece| is_digit(piece))
        .count();
    if places > PLACES_MAX {
        return None;
    }
    let value = value.round_dp_with_strategy(places as u32, RoundingStrategy::MidpointAwayFromZero);
    let written = format!("{:.places$}", value.abs());
    let (whole, decimals) = written.split_once('.').unwrap_or((&written, ""));
    let groups = Groups {
        are_shown: pieces[..last_whole].contains(&Piece::Comma),
        are_indian: pieces.contains(&Piece::Indian),
    };
    let sign = if value.is_sign_negative() && !value.is_zero() {
        "-"
    } else {
        ""
    };
    let whole = whole_digits(whole.trim_start_matches('0'), &pieces[..point], groups)?;
    let decimals = decimal_digits(decimals, &pieces[point.min(pieces.len())..])?;
    Some(format!("{sign}{whole}{decimals}"))
}

#[derive(Clone, Copy)]
struct Groups {
    are_shown: bool,
    are_indian: bool,
}

impl Groups {
    /// Returns whether a comma belongs before the last `digits` digits.
    fn end_at(self, digits: usize) -> bool {
        let is_end = if self.are_indian {
            digits >= 3 && (digits - 3).is_multiple_of(2)
        } else {
            digits.is_multiple_of(3)
        };
        self.are_shown && digits > 0 && is_end
    }
}

/// Fills the integer placeholders from the right. The leftmost placeholder takes all remaining digits.
fn whole_digits(digits: &str, pieces: &[Piece], groups: Groups) -> Option<String> {
    let first = pieces.iter().position(|piece| matches!(piece, Piece::Digit(_)));
    let mut digits: Vec<char> = digits.chars().collect();
    let mut laid = 0;
    let mut shown: Vec<char> = Vec::new();
    let mut lay = |digit: char, shown: &mut Vec<char>| {
        if groups.end_at(laid) {
            shown.push(',');
        }
        shown.push(digit);
        laid += 1;
    };
    for (place, piece) in pieces.iter().enumerate().rev() {
        match piece {
            Piece::Digit(kind) => {
                match (digits.pop(), kind) {
                    (Some(digit), _) => lay(digit, &mut shown),
                    (None, '0') => lay('0', &mut shown),
                    (None, '?') => shown.push(' '),
                    (None, _) => {}
                }
                if Some(place) == first {
                    digits.drain(..).rev().for_each(|digit| lay(digit, &mut shown));
                }
            }
            Piece::Comma | Piece::Indian => {}
            other => shown.extend(text(other)?.chars().rev()),
        }
    }
    // A format without an integer placeholder (`.00`) still shows the integer digits.
    if first.is_none() {
        digits.into_iter().rev().for_each(|digit| lay(digit, &mut shown));
    }
    Some(shown.into_iter().rev().collect())
}

/// Fills the decimal placeholders from the left. `#` omits trailing zeros.
fn decimal_digits(digits: &str, pieces: &[Piece]) -> Option<String> {
    let mut shown = String::new();
    let mut digits = digits.chars();
    for piece in pieces {
        match piece {
            Piece::Digit(kind) => {
                let is_rest_zero = digits.as_str().chars().all(|digit| digit == '0');
                match (digits.next(), kind) {
                    (Some(_), '#') if is_rest_zero => {}
                    (Some(_), '?') if is_rest_zero => shown.push(' '),
                    (digit, _) => shown.extend(digit),
                }
            }
            Piece::Point => shown.push('.'),
            Piece::Comma | Piece::Indian => {}
            other => shown.push_str(&text(other)?),
        }
    }
    Some(shown)
}

/// Renders scientific notation such as `1.5E+03`. Only formats with one digit before the point are supported.
fn scientific(value: Decimal, mantissa: &[Piece], exponent: &[Piece]) -> Option<String> {
    let point = mantissa
        .iter()
        .position(|piece| *piece == Piece::Point)
        .unwrap_or(mantissa.len());
    let (Some(Piece::Exponent { has_plus }), 1) = (exponent.first(), point) else {
        return None;
    };
    let mut power: i64 = 0;
    let mut value = value;
    while !value.is_zero() && value.abs() >= Decimal::TEN {
        value /= Decimal::TEN;
        power += 1;
    }
    while !value.is_zero() && value.abs() < Decimal::ONE {
        value *= Decimal::TEN;
        power -= 1;
    }
    let places = mantissa.len() - point;
    let rounded = value.round_dp_with_strategy(places as u32, RoundingStrategy::MidpointAwayFromZero);
    if rounded.abs() >= Decimal::TEN {
        value /= Decimal::TEN;
        power += 1;
    }
    let sign = match (power < 0, has_plus) {
        (true, _) => "-",
        (false, true) => "+",
        (false, false) => "",
    };
    let power = shown(Decimal::from(power.abs()), &exponent[1..])?;
    Some(format!("{}E{sign}{power}", shown(value, mantissa)?))
}

fn text(piece: &Piece) -> Option<String> {
    match piece {
        Piece::Text(text) => Some(text.clone()),
        Piece::Percent => Some("%".to_owned()),
        Piece::Indian | Piece::Comma => Some(String::new()),
        Piece::Point => Some(".".to_owned()),
        Piece::General | Piece::Digit(_) | Piece::Slash | Piece::Exponent { .. } => None,
    }
}

//! Renders numbers as fractions, in formats such as `# ?/?`, `# ??/??` and `# ?/8`.

use rust_decimal::{Decimal, prelude::ToPrimitive};

use super::pieces::Piece;

/// The maximum number of digits in a denominator that is searched for.
const DIGITS_MAX: usize = 3;

pub(super) fn shown(value: Decimal, pieces: &[Piece]) -> Option<String> {
    let line = pieces.iter().position(|piece| *piece == Piece::Slash)?;
    let below = &pieces[line + 1..];
    let has_whole = pieces[..line]
        .windows(2)
        .any(|two| matches!(two, [Piece::Digit(_), Piece::Text(blank)] if blank.trim().is_empty()));
    let digits = below
        .iter()
        .filter(|piece| matches!(piece, Piece::Digit(_)))
        .count();
    let fixed: String = below
        .iter()
        .map_while(|piece| match piece {
            Piece::Text(text) if text.bytes().all(|byte| byte.is_ascii_digit()) => Some(text.as_str()),
            Piece::Digit('0') => Some("0"),
            _ => None,
        })
        .collect();
    let denominators = match fixed.parse::<u32>() {
        Ok(fixed) if fixed > 0 => fixed..=fixed,
        _ if (1..=DIGITS_MAX).contains(&digits) => 1..=10_u32.pow(digits as u32) - 1,
        _ => return None,
    };
    let (mut whole, part) = if has_whole {
        (value.abs().trunc(), value.abs().fract())
    } else {
        (Decimal::ZERO, value.abs())
    };
    let (mut above, below) = nearest(part, denominators)?;
    if has_whole && above == below {
        (whole, above) = (whole + Decimal::ONE, 0);
    }
    let sign = if value.is_sign_negative() { "-" } else { "" };
    Some(match (whole.is_zero(), above) {
        (_, 0) => format!("{sign}{whole}"),
        (true, _) => format!("{sign}{above}/{below}"),
        (false, _) => format!("{sign}{whole} {above}/{below}"),
    })
}

/// Returns the numerator and denominator of the nearest fraction, preferring the smallest denominator.
fn nearest(part: Decimal, denominators: std::ops::RangeInclusive<u32>) -> Option<(u32, u32)> {
    let of = |below: u32| {
        let above = (part * Decimal::from(below)).round();
        let error = (above / Decimal::from(below) - part).abs();
        Some((error, above.to_u32()?, below))
    };
    let best = denominators.filter_map(of).min_by_key(|(error, _, _)| *error);
    best.map(|(_, above, below)| (above, below))
}

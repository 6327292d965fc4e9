//! Reduces a question's words to what survives retyping. It serves fingerprints only, and never decides marks.

use qti::typed;

/// Punctuation, which changes when a question is retyped. Signs such as `+` and `-` are kept, because they carry
/// meaning.
const IGNORED: &str = ".,:;?!'\"।";

/// The raised characters of an exponent, in the order of [`LOWERED`].
const RAISED: &str = "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻ⁿ";
const LOWERED: &str = "0123456789+-n";

/// Cyrillic and Greek letters that cannot be told from the Latin ones at the same place in [`LATIN`].
const LOOK_ALIKES: &str = "аеорсухіјѕοАВЕКМНОРСТХІЈЅΑΒΕΖΗΙΚΜΝΟΡΤΥΧ";
const LATIN: &str = "aeopcyxijsoABEKMHOPCTXIJSABEZHIKMNOPTYX";

/// Removes capitals, spaces and punctuation from `text`, except where they are part of a number or a formula. So `1.5`,
/// `1:5`, `1, 5` and `15` remain four things.
pub(super) fn essence(text: &str) -> String {
    let text = in_one_notation(&typed::comparable(text))
        .replace(" ,", ",")
        .replace(", ", ",");
    let signs: Vec<char> = text.chars().collect();
    let (mut kept, mut is_apart) = (String::new(), false);
    for (index, &sign) in signs.iter().enumerate() {
        let (before, after) = (&signs[..index], &signs[index + 1..]);
        if (sign == ' ' || IGNORED.contains(sign)) && !has_meaning(before, sign, after) {
            is_apart |= !(sign == ',' && begins_with_thousands(after));
            continue;
        }
        if is_apart && sign.is_ascii_digit() && kept.ends_with(|last: char| last.is_ascii_digit()) {
            kept.push(' ');
        }
        kept.extend(as_latin(sign).to_lowercase());
        is_apart = false;
    }
    kept
}

fn as_latin(sign: char) -> char {
    if !('\u{370}'..='\u{4ff}').contains(&sign) {
        return sign;
    }
    let mut pairs = LOOK_ALIKES.chars().zip(LATIN.chars());
    pairs
        .find(|(other, _)| *other == sign)
        .map_or(sign, |(_, latin)| latin)
}

/// Writes exponents, fractions and operators as they are typed on a plain keyboard.
fn in_one_notation(text: &str) -> String {
    let (mut plain, mut is_raised) = (String::with_capacity(text.len()), false);
    for sign in text.chars() {
        let lowered = RAISED
            .chars()
            .zip(LOWERED.chars())
            .find(|(raised, _)| *raised == sign);
        match (lowered, sign) {
            (Some((_, lowered)), _) => plain.extend((!is_raised).then_some('^').into_iter().chain([lowered])),
            (None, '¼') => plain.push_str(" 1/4"),
            (None, '½') => plain.push_str(" 1/2"),
            (None, '¾') => plain.push_str(" 3/4"),
            (None, '⁄' | '∕') => plain.push('/'),
            (None, '×') => plain.push('x'),
            (None, '∶') => plain.push(':'),
            (None, other) => plain.push(other),
        }
        is_raised = lowered.is_some();
    }
    plain
}

/// Whether `sign` is a decimal point, a ratio's colon, a factorial or the prime of a derivative.
fn has_meaning(before: &[char], sign: char, after: &[char]) -> bool {
    let is_visible = |sign: &&char| **sign != ' ';
    match sign {
        '.' => {
            after.first().is_some_and(char::is_ascii_digit)
                && !before
                    .last()
                    .is_some_and(|last| last.is_alphabetic() || *last == '.')
        }
        ':' => [before.iter().rfind(is_visible), after.iter().find(is_visible)]
            .iter()
            .all(|next| next.is_some_and(char::is_ascii_digit)),
        '!' => before.last().is_some_and(char::is_ascii_digit),
        '\'' => matches!(after, ['(', ..] | ['\'', '(', ..]),
        _ => false,
    }
}

/// Whether the comma before `rest` only groups the digits of one number, as in `1,000` or `1,00,000`.
fn begins_with_thousands(mut rest: &[char]) -> bool {
    // Bounded, so that a long list of two-digit numbers is not scanned once for each comma.
    for _ in 0..8 {
        match rest
            .iter()
            .take(4)
            .take_while(|sign| sign.is_ascii_digit())
            .count()
        {
            3 => return true,
            2 if rest.get(2) == Some(&',') => rest = &rest[3..],
            _ => break,
        }
    }
    false
}

#[cfg(test)]
mod tests {
    use super::essence;

    #[test]
    fn spellings_that_look_alike_are_the_same() {
        for [one, other] in [
            ["\u{95b}मीन", "ज\u{93c}मीन"],
            ["१.५ किलो", "1.5 किलो"],
            ["photo\u{ad}synthesis", "Photosynthesis"],
            ["qu\u{435}sti\u{3bf}n \u{3a7}", "question X"],
            ["5 − 3", "5-3"],
            ["1.5 × 10⁻³", "1.5 x 10^-3"],
            ["1½", "1 1/2"],
            ["Rs.1,00,000.", "Rs. 100000"],
            ["2,4,16,256", "2, 4, 16 , 256"],
            ["2 : 3", "2:3"],
            ["In 1947. 5 men", "In 1947, 5 men"],
            ["“It’s”", "\"It's\""],
        ] {
            assert_eq!(essence(one), essence(other));
        }
    }

    #[test]
    fn signs_within_numbers_and_formulas_count() {
        let all = [
            "15", "1.5", ".15", "1:5", "1, 5", "-15", "1/5", "1⁵", "15!", "1 1/2", "11/2", "f(x)", "f'(x)",
            "f''(x)",
        ];
        let distinct: std::collections::BTreeSet<_> = all.into_iter().map(essence).collect();
        assert_eq!(distinct.len(), all.len(), "{distinct:?}");
    }
}

//! Rejects weak new passwords, following NIST SP 800-63B: short or common passwords, patterns, and passwords built from
//! names that an attacker knows. There is no rule about capitals, digits or symbols. Signing in never runs this check,
//! so older passwords keep working.

use std::{collections::HashSet, ops::RangeInclusive};

use cluster::keys::account_secrets::normalise;
use passwords::analyzer::is_common_password;

use crate::ServiceError;

const PASSWORD_CHARS: RangeInclusive<usize> = 12..=200;

/// A password's minimum number of characters that cannot be predicted from the preceding ones. A passphrase of a few
/// words has twenty, and `abcd1234wxyz` has three.
const UNPREDICTABLE_CHARS_MIN: usize = 6;

/// Names and parts of names that are shorter than this are not looked for in a password, because they occur in too many
/// ordinary words.
const NAME_PART_CHARS_MIN: usize = 3;

const PRODUCT_NAMES: [&str; 3] = ["pariksha", "pareeksha", "परीक्षा"];

const KEYBOARD_ROWS: [&str; 5] = [
    "1234567890-=",
    "!@#$%^&*()_+",
    "qwertyuiop[]",
    "asdfghjkl;'",
    "zxcvbnm,./",
];

/// Rejects a weak password for the account named `account`. The error gives the reason, and never quotes the password.
pub(super) fn check(password: &str, account: &str) -> Result<(), ServiceError> {
    match weakness(&normalise(password), &normalise(account).to_lowercase()) {
        None => Ok(()),
        Some(why) => Err(ServiceError::bad_request(format!(
            "{why}; three or four unrelated words make a good one"
        ))),
    }
}

fn weakness(password: &str, account: &str) -> Option<String> {
    if !PASSWORD_CHARS.contains(&password.chars().count()) {
        let (min, max) = PASSWORD_CHARS.into_inner();
        return Some(format!("a password has {min} to {max} characters"));
    }
    let lower: String = password.to_lowercase().split_whitespace().collect();
    let plain = lower.replace(is_separator, "");
    let rest = without_names(&plain, account);
    let why = if rest != plain && (is_pattern(&rest) || is_common(&rest)) {
        "this password is little more than the name of the account or of Pariksha"
    } else if is_pattern(&lower) {
        "this password is a repetition or a sequence"
    } else if is_common_password(password) || is_common_password(&lower) || is_common(&plain) {
        "this password is too common, or too close to a common one"
    } else {
        return None;
    };
    Some(why.into())
}

fn is_separator(sign: char) -> bool {
    sign.is_ascii_punctuation() || sign.is_whitespace()
}

fn without_names(plain: &str, account: &str) -> String {
    let whole = account.replace(is_separator, "");
    let names = PRODUCT_NAMES
        .into_iter()
        .chain([whole.as_str()])
        .chain(account.split(is_separator));
    names
        .filter(|name| name.chars().count() >= NAME_PART_CHARS_MIN)
        .fold(plain.to_owned(), |rest, name| rest.replace(name, ""))
}

/// Returns whether `plain` is a common password, or one with predictable digits such as a year around it.
fn is_common(plain: &str) -> bool {
    let word = plain.trim_matches(|sign: char| sign.is_ascii_digit());
    is_common_password(plain) || (is_common_password(word) && is_pattern(&plain.replacen(word, "", 1)))
}

fn is_pattern(text: &str) -> bool {
    let signs: Vec<char> = text.chars().collect();
    let is_repeated = (1..=signs.len() / 2).any(|period| signs[period..] == signs[..signs.len() - period]);
    let mut seen = HashSet::new();
    let pairs = text.chars().zip(text.chars().skip(1));
    let unpredictable = pairs.filter(|pair| seen.insert(*pair) && !are_neighbours(*pair));
    is_repeated || 1 + unpredictable.count() < UNPREDICTABLE_CHARS_MIN
}

/// Returns whether two characters are equal, consecutive code points, or adjacent in a keyboard row.
fn are_neighbours((one, other): (char, char)) -> bool {
    let distance = |row: &str| Some(row.find(one)?.abs_diff(row.find(other)?));
    u32::from(one).abs_diff(other.into()) <= 1
        || KEYBOARD_ROWS.into_iter().any(|row| distance(row) == Some(1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_an_attacker_tries_first_is_refused_with_the_reason() {
        for (password, why) in [
            ("too short", "12 to 200"),
            ("password1234", "common"),
            ("Password@2027", "common"),
            ("ｐａｓｓｗｏｒｄ１２３４", "common"),
            ("aaaaaaaaaaaa", "repetition"),
            ("            ", "repetition"),
            ("mango lamp mango lamp", "repetition"),
            ("abcd1234wxyz", "sequence"),
            ("poiuytrewq 987", "sequence"),
            ("auditor-pune", "name"),
            ("Pune Auditor 2027", "name"),
            ("Pariksha@12345", "name"),
            ("pariksha password", "name"),
            ("परीक्षा परीक्षा 1", "name"),
        ] {
            let message = check(password, "Auditor-Pune").unwrap_err().message;
            assert!(message.contains(why), "{password}: {message}");
        }
    }

    #[test]
    fn a_few_words_in_any_script_or_random_signs_are_taken() {
        for password in [
            "four unrelated words here",
            "mango river cricket lamp",
            "the slow train to pune",
            "मेरी \u{95B}मीन पर पे\u{95C} है",
            "x$7#q!@z%&k*",
            "9f86d081884c7d659a2feaa0c55ad015",
        ] {
            assert!(check(password, "auditor-pune").is_ok(), "{password}");
        }
    }
}

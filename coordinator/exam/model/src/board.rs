//! The board's name and contact details. The board enters them once, and portals and admit cards show them.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::portal::text_refusal;

/// The language codes that the portal's page supports.
pub const LANGUAGES: [&str; 4] = ["mr", "hi", "en", "ur"];

/// The maximum length of a privacy notice in one language. Every admit card prints it in full, and every visitor of a
/// portal downloads it.
pub const PRIVACY_CHARS_MAX: usize = 1_000;

const TELEPHONE_BYTES_MAX: usize = 60;
const EMAIL_BYTES_MAX: usize = 80;

/// The board's name and contact. The state stores this struct, so it cannot gain fields.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BoardDetails {
    /// The name that heads the portals and is the default for new exams. It is empty until the board has entered it.
    pub name: String,
    /// How candidates reach the board.
    pub contact: Contact,
}

/// How candidates reach the board, and what it does with their data. Each part may be empty.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Contact {
    /// One telephone number, or several with commas between them.
    pub telephone: String,
    /// One e-mail address.
    pub email: String,
    /// The privacy notice as plain text, by language code.
    pub privacy: BTreeMap<String, String>,
}

impl BoardDetails {
    /// Lists the details that the board has not entered, such as `telephone and privacy notice`. Returns `None` if
    /// nothing is missing.
    pub fn missing(&self) -> Option<String> {
        let parts = [
            ("name", self.name.is_empty()),
            ("telephone", self.contact.telephone.is_empty()),
            ("e-mail", self.contact.email.is_empty()),
            ("privacy notice", self.contact.privacy.is_empty()),
        ];
        let mut missing: Vec<_> = parts
            .into_iter()
            .filter_map(|(what, is_empty)| is_empty.then_some(what))
            .collect();
        let last = missing.pop()?;
        Some(if missing.is_empty() {
            last.to_owned()
        } else {
            format!("{} and {last}", missing.join(", "))
        })
    }
}

impl Contact {
    /// Returns why these details cannot be stored, or `None` if they are valid. The portal's page turns valid values
    /// into `tel:` and `mailto:` links.
    pub fn refusal(&self) -> Option<String> {
        if !self.telephone.is_empty() && !is_telephone(&self.telephone) {
            return Some(format!(
                "a phone cannot dial this telephone number; write it like 020 2612 3066, with a comma between two numbers, in at most {TELEPHONE_BYTES_MAX} characters"
            ));
        }
        if !self.email.is_empty() && !is_email(&self.email) {
            return Some(format!(
                "the e-mail must be one address like help@example.org, of at most {EMAIL_BYTES_MAX} characters"
            ));
        }
        self.privacy.iter().find_map(|(language, text)| {
            language_refusal(language).or_else(|| {
                if (1..=PRIVACY_CHARS_MAX).contains(&text.chars().count()) {
                    return text_refusal(text);
                }
                Some(format!(
                    "the privacy notice in `{language}` must have 1 to {PRIVACY_CHARS_MAX} characters to fit an admit card; shorten it, and name the website that has the rest"
                ))
            })
        })
    }
}

/// Returns an error message if the portal does not support the language `code`.
pub fn language_refusal(code: &str) -> Option<String> {
    (!LANGUAGES.contains(&code)).then(|| {
        format!(
            "the portal has no language `{}`; write {}",
            code.escape_debug(),
            LANGUAGES.join(", ")
        )
    })
}

/// Returns whether `text` is a comma-separated list of telephone numbers. A helpline may have as few as three digits,
/// and E.164 allows 15.
fn is_telephone(text: &str) -> bool {
    let is_number = |number: &str| {
        let signs = number.strip_prefix('+').unwrap_or(number).bytes();
        (3..=15).contains(&signs.clone().filter(u8::is_ascii_digit).count())
            && signs
                .into_iter()
                .all(|sign| sign.is_ascii_digit() || b" -()".contains(&sign))
    };
    text.len() <= TELEPHONE_BYTES_MAX && text.split(',').map(str::trim).all(is_number)
}

fn is_email(text: &str) -> bool {
    let is_word = |word: &str| {
        !word.is_empty()
            && word
                .bytes()
                .all(|sign| sign.is_ascii_alphanumeric() || b"-_+'".contains(&sign))
    };
    text.len() <= EMAIL_BYTES_MAX
        && text.split_once('@').is_some_and(|(user, host)| {
            host.contains('.') && user.split('.').chain(host.split('.')).all(is_word)
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_a_phone_can_dial_or_write_to_is_taken() {
        for good in ["1950", "+91 20 2612-3066", "(020) 26123066, 1800 233 1800"] {
            assert!(is_telephone(good), "{good}");
        }
        for bad in [
            "12",
            "020 26123066/67",
            "020 26123066 (10 to 5)",
            "02026123066 02026123067",
            "1950,",
        ] {
            assert!(!is_telephone(bad), "{bad}");
        }
        assert!(is_email("tet.help+27@mail.example.org"));
        for bad in [
            "help",
            "help@board",
            "@a.org",
            "a@b.org, c@d.org",
            "a@b.org?cc=c",
            "a@b..org",
        ] {
            assert!(!is_email(bad), "{bad}");
        }
    }
}

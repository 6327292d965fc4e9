//! The contact details of the board and its portal, as printed on a card.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Language, phrases};

/// How the holder of a card reaches the board and its portal. Any text field may be empty, and is then not printed.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct CardContact {
    /// The board's telephone number, or several numbers.
    pub telephone: String,
    /// The board's e-mail address.
    pub email: String,
    /// The privacy notice, keyed by language code.
    pub privacy: BTreeMap<String, String>,
    /// The portal's address, without a trailing slash.
    pub portal_url: String,
}

impl CardContact {
    /// Returns (label, value) pairs for the portal's address, its mock test, the telephone and the e-mail.
    pub(crate) fn labelled(&self, language: Language) -> [(&'static str, String); 4] {
        let phrases = phrases::of(language);
        let mock_test = (!self.portal_url.is_empty()).then(|| format!("{}/mock", self.portal_url));
        [
            (phrases.portal, self.portal_url.clone()),
            (phrases.mock_test, mock_test.unwrap_or_default()),
            (phrases.telephone, self.telephone.clone()),
            (phrases.email, self.email.clone()),
        ]
    }

    /// Returns the privacy notice as one paragraph, in `language` if the board wrote it in that language. Otherwise
    /// uses the alphabetically first language code, which favours English.
    pub(crate) fn privacy_in(&self, language: Language) -> Option<String> {
        let text = self
            .privacy
            .get(language.tag())
            .or_else(|| self.privacy.values().next())?;
        Some(text.split_whitespace().collect::<Vec<_>>().join(" "))
    }
}

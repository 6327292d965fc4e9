//! What a card says about the board and its portal.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Language, phrases};

/// How the holder of a card reaches the board and its portal. Every text may be empty, and is then left out.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct CardContact {
    /// One telephone number or several.
    pub telephone: String,
    /// The board's e-mail address.
    pub email: String,
    /// The privacy notice, by the code of a language.
    pub privacy: BTreeMap<String, String>,
    /// The portal's address, without a slash at its end.
    pub portal_url: String,
}

impl CardContact {
    /// The portal, its mock test, the telephone and the e-mail, each after its label.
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

    /// The privacy notice as one paragraph, in the card's language if the board wrote it so. English comes first among the other codes.
    pub(crate) fn privacy_in(&self, language: Language) -> Option<String> {
        let text = self
            .privacy
            .get(language.tag())
            .or_else(|| self.privacy.values().next())?;
        Some(text.split_whitespace().collect::<Vec<_>>().join(" "))
    }
}

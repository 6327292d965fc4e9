//! The languages in which a card can be printed.

use std::{fmt, str::FromStr};

use serde::{Deserialize, Serialize};

/// A language in which cards can be printed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub enum Language {
    /// English, in Latin script.
    #[default]
    #[serde(rename = "en")]
    English,
    /// Marathi, in Devanagari.
    #[serde(rename = "mr")]
    Marathi,
    /// Hindi, in Devanagari.
    #[serde(rename = "hi")]
    Hindi,
}

/// The error for a language tag that is not one of [`Language::ALL`].
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("cards are made in en (English), mr (Marathi) or hi (Hindi); write one of them")]
pub struct UnknownLanguage;

impl Language {
    /// All supported languages.
    pub const ALL: [Self; 3] = [Self::English, Self::Marathi, Self::Hindi];

    /// Returns the language's BCP 47 tag.
    pub fn tag(self) -> &'static str {
        match self {
            Self::English => "en",
            Self::Marathi => "mr",
            Self::Hindi => "hi",
        }
    }
}

impl fmt::Display for Language {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.tag())
    }
}

impl FromStr for Language {
    type Err = UnknownLanguage;

    fn from_str(text: &str) -> Result<Self, UnknownLanguage> {
        let language = Self::ALL.into_iter().find(|language| language.tag() == text);
        language.ok_or(UnknownLanguage)
    }
}

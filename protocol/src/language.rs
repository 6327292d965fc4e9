//! The languages that can be given by name in lists and file names: the state's nine mediums of instruction, and
//! other languages of its schools. A paper may also use any other code.

/// A language that Pariksha knows by name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Language {
    /// The ISO 639 code.
    pub code: &'static str,
    /// The name in English.
    pub english_name: &'static str,
    /// The name in the language's own script.
    pub own_name: &'static str,
    /// Other spellings, mostly those used on Marathi and Hindi forms.
    aliases: &'static [&'static str],
}

const KNOWN: [Language; 16] = [
    Language::new("en", "English", "English", &["इंग्रजी", "अंग्रेजी", "अंग्रेज़ी"]),
    Language::new("mr", "Marathi", "मराठी", &[]),
    Language::new("hi", "Hindi", "हिन्दी", &["हिंदी"]),
    Language::new("ur", "Urdu", "اردو", &["उर्दू", "उर्दु"]),
    Language::new("bn", "Bengali", "বাংলা", &["बंगाली", "Bangla"]),
    Language::new("gu", "Gujarati", "ગુજરાતી", &["गुजराती", "गुजराथी"]),
    Language::new("sd", "Sindhi", "سنڌي", &["सिंधी"]),
    Language::new("kn", "Kannada", "ಕನ್ನಡ", &["कन्नड", "कन्नड़"]),
    Language::new("te", "Telugu", "తెలుగు", &["तेलुगू", "तेलुगु", "तेलगू"]),
    Language::new("ta", "Tamil", "தமிழ்", &["तमिळ", "तमिल"]),
    Language::new("ml", "Malayalam", "മലയാളം", &["मल्याळम", "मलयालम"]),
    Language::new("pa", "Punjabi", "ਪੰਜਾਬੀ", &["पंजाबी"]),
    Language::new("or", "Odia", "ଓଡ଼ିଆ", &["ओडिया"]),
    Language::new("as", "Assamese", "অসমীয়া", &["आसामी", "असमिया"]),
    Language::new("sa", "Sanskrit", "संस्कृतम्", &["संस्कृत"]),
    Language::new("kok", "Konkani", "कोंकणी", &["कोकणी"]),
];

impl Language {
    const fn new(
        code: &'static str,
        english_name: &'static str,
        own_name: &'static str,
        aliases: &'static [&'static str],
    ) -> Self {
        Self {
            code,
            english_name,
            own_name,
            aliases,
        }
    }

    /// Returns all known languages, with the state's mediums first.
    pub fn all() -> &'static [Self] {
        &KNOWN
    }

    /// Finds a language by its code or any of its names, ignoring ASCII case.
    pub fn named(name: &str) -> Option<Self> {
        KNOWN.into_iter().find(|language| {
            let names = [language.code, language.english_name, language.own_name];
            let mut names = names.iter().chain(language.aliases);
            names.any(|known| known.eq_ignore_ascii_case(name.trim()))
        })
    }
}

/// Returns whether the language with this code is written from right to left.
pub fn is_right_to_left(code: &str) -> bool {
    matches!(code, "ur" | "sd" | "ks" | "ar" | "fa" | "he")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_language_is_found_by_any_of_its_names() {
        for name in ["ur", "URDU", " اردو", "उर्दू"] {
            assert_eq!(Language::named(name).map(|found| found.code), Some("ur"));
        }
        assert_eq!(Language::named("Urd"), None);
    }
}

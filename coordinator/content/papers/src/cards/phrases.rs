//! What a card says of exams in each language, beside its [`super::words`].

use super::Language;

/// `{…}` stands for a value.
pub(super) struct Phrases {
    pub(super) application: &'static str,
    pub(super) date: &'static str,
    pub(super) report: &'static str,
    pub(super) begins: &'static str,
    pub(super) ends: &'static str,
    pub(super) begins_from: &'static str,
    pub(super) ends_by: &'static str,
    pub(super) venue: &'static str,
    pub(super) venue_address: &'static str,
    pub(super) hall: &'static str,
    pub(super) medium: &'static str,
    pub(super) subjects: &'static str,
    pub(super) not_announced: &'static str,
    pub(super) fixed: &'static str,
    pub(super) window: &'static str,
    pub(super) extra: &'static str,
    pub(super) zone: &'static str,
    /// The names of the days of the week, from Monday on.
    pub(super) weekdays: [&'static str; 7],
}

pub(super) fn of(language: Language) -> &'static Phrases {
    match language {
        Language::English => &ENGLISH,
        Language::Marathi => &MARATHI,
        Language::Hindi => &HINDI,
    }
}

/// The name of a medium in the card's language, so that a card needs no further script. An unknown code stays as it is.
pub(super) fn medium(code: &str, language: Language) -> &str {
    let devanagari = MEDIUMS.iter().find(|(known, ..)| *known == code);
    match (language, devanagari) {
        (Language::Marathi, Some((_, name, _))) | (Language::Hindi, Some((_, _, name))) => name,
        _ => protocol::language::Language::named(code).map_or(code, |known| known.english_name),
    }
}

/// By code, in Marathi and in Hindi.
const MEDIUMS: [(&str, &str, &str); 16] = [
    ("en", "इंग्रजी", "अंग्रेज़ी"),
    ("mr", "मराठी", "मराठी"),
    ("hi", "हिंदी", "हिंदी"),
    ("ur", "उर्दू", "उर्दू"),
    ("bn", "बंगाली", "बांग्ला"),
    ("gu", "गुजराती", "गुजराती"),
    ("sd", "सिंधी", "सिंधी"),
    ("kn", "कन्नड", "कन्नड़"),
    ("te", "तेलुगू", "तेलुगु"),
    ("ta", "तमिळ", "तमिल"),
    ("ml", "मल्याळम", "मलयालम"),
    ("pa", "पंजाबी", "पंजाबी"),
    ("or", "ओडिया", "ओड़िया"),
    ("as", "आसामी", "असमिया"),
    ("sa", "संस्कृत", "संस्कृत"),
    ("kok", "कोकणी", "कोंकणी"),
];

static ENGLISH: Phrases = Phrases {
    application: "Application number",
    date: "Date",
    report: "Report by",
    begins: "Begins",
    ends: "Ends",
    begins_from: "Begin from",
    ends_by: "Ends at the latest",
    venue: "Exam centre",
    venue_address: "Address",
    hall: "Hall",
    medium: "Medium",
    subjects: "Subjects",
    not_announced: "To be announced",
    fixed: "If you begin late, the exam still ends at {time}.",
    window: "You get the full {minutes} minutes only if you begin by {time}.",
    extra: "Your {minutes} minutes of extra time are included.",
    zone: "All times are Indian Standard Time, by the 24-hour clock.",
    weekdays: [
        "Monday",
        "Tuesday",
        "Wednesday",
        "Thursday",
        "Friday",
        "Saturday",
        "Sunday",
    ],
};

static MARATHI: Phrases = Phrases {
    application: "अर्ज क्रमांक",
    date: "दिनांक",
    report: "उपस्थितीची वेळ",
    begins: "परीक्षा सुरू",
    ends: "परीक्षा समाप्त",
    begins_from: "या वेळेपासून सुरू",
    ends_by: "समाप्तीची अंतिम वेळ",
    venue: "परीक्षा केंद्र",
    venue_address: "पत्ता",
    hall: "कक्ष",
    medium: "माध्यम",
    subjects: "विषय",
    not_announced: "नंतर कळवण्यात येईल",
    fixed: "उशिरा सुरू केली तरी परीक्षा {time} वाजताच संपेल.",
    window: "{time} वाजेपर्यंत सुरू केली तरच पूर्ण {minutes} मिनिटे मिळतील.",
    extra: "यात तुमचा {minutes} मिनिटांचा जादा वेळ धरला आहे.",
    zone: "सर्व वेळा भारतीय प्रमाणवेळेनुसार, 24 तासांच्या घड्याळाप्रमाणे आहेत.",
    weekdays: ["सोमवार", "मंगळवार", "बुधवार", "गुरुवार", "शुक्रवार", "शनिवार", "रविवार"],
};

static HINDI: Phrases = Phrases {
    application: "आवेदन क्रमांक",
    date: "दिनांक",
    report: "उपस्थिति का समय",
    begins: "परीक्षा आरंभ",
    ends: "परीक्षा समाप्त",
    begins_from: "इस समय से आरंभ",
    ends_by: "समाप्ति का अंतिम समय",
    venue: "परीक्षा केंद्र",
    venue_address: "पता",
    hall: "कक्ष",
    medium: "माध्यम",
    subjects: "विषय",
    not_announced: "बाद में सूचित किया जाएगा",
    fixed: "देर से शुरू करने पर भी परीक्षा {time} बजे ही समाप्त होगी।",
    window: "पूरे {minutes} मिनट तभी मिलेंगे जब आप {time} बजे तक शुरू करें।",
    extra: "इसमें आपका {minutes} मिनट का अतिरिक्त समय शामिल है।",
    zone: "सभी समय भारतीय मानक समय में, 24 घंटे की घड़ी के अनुसार हैं।",
    weekdays: ["सोमवार", "मंगलवार", "बुधवार", "गुरुवार", "शुक्रवार", "शनिवार", "रविवार"],
};

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_known_medium_has_a_name_in_each_language() {
        for known in protocol::language::Language::all() {
            assert_eq!(medium(known.code, Language::English), known.english_name);
            assert!(
                !medium(known.code, Language::Marathi).is_ascii(),
                "{}",
                known.code
            );
        }
        assert_eq!(medium("fr", Language::Hindi), "fr");
        assert_eq!(medium("", Language::English), "");
    }
}

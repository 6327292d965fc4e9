//! Translations of the labels and sentences about exams on a card. They supplement [`super::words`].

use super::Language;

/// The phrases of one language. `{time}` and `{minutes}` are placeholders.
pub(crate) struct Phrases {
    pub(crate) application: &'static str,
    pub(crate) date: &'static str,
    pub(crate) report: &'static str,
    pub(crate) begins: &'static str,
    pub(crate) ends: &'static str,
    pub(crate) begins_from: &'static str,
    pub(crate) ends_by: &'static str,
    pub(crate) venue: &'static str,
    pub(crate) venue_address: &'static str,
    pub(crate) hall: &'static str,
    pub(crate) medium: &'static str,
    pub(crate) subjects: &'static str,
    pub(crate) not_announced: &'static str,
    pub(crate) fixed: &'static str,
    pub(crate) window: &'static str,
    pub(crate) extra: &'static str,
    pub(crate) zone: &'static str,
    /// Replaces `zone` outside India, where each date names its zone.
    pub(crate) local_zone: &'static str,
    pub(crate) keep: &'static str,
    pub(crate) portal: &'static str,
    pub(crate) mock_test: &'static str,
    pub(crate) telephone: &'static str,
    pub(crate) email: &'static str,
    pub(crate) privacy: &'static str,
    pub(crate) paste_photo: &'static str,
    /// The days of the week, Monday first.
    pub(crate) weekdays: [&'static str; 7],
}

pub(crate) fn of(language: Language) -> &'static Phrases {
    match language {
        Language::English => &ENGLISH,
        Language::Marathi => &MARATHI,
        Language::Hindi => &HINDI,
    }
}

/// Returns the name of the medium `code` in the card's language, so that the card needs no additional script. An
/// unknown code is returned unchanged.
pub(crate) fn medium(code: &str, language: Language) -> &str {
    let names = MEDIUMS
        .iter()
        .find(|(known, ..)| known.eq_ignore_ascii_case(code));
    names.map_or(code, |(_, english, marathi, hindi)| match language {
        Language::English => english,
        Language::Marathi => marathi,
        Language::Hindi => hindi,
    })
}

/// Each medium's code, and its name in English, Marathi and Hindi.
const MEDIUMS: [(&str, &str, &str, &str); 16] = [
    ("en", "English", "इंग्रजी", "अंग्रेज़ी"),
    ("mr", "Marathi", "मराठी", "मराठी"),
    ("hi", "Hindi", "हिंदी", "हिंदी"),
    ("ur", "Urdu", "उर्दू", "उर्दू"),
    ("bn", "Bengali", "बंगाली", "बांग्ला"),
    ("gu", "Gujarati", "गुजराती", "गुजराती"),
    ("sd", "Sindhi", "सिंधी", "सिंधी"),
    ("kn", "Kannada", "कन्नड", "कन्नड़"),
    ("te", "Telugu", "तेलुगू", "तेलुगु"),
    ("ta", "Tamil", "तमिळ", "तमिल"),
    ("ml", "Malayalam", "मल्याळम", "मलयालम"),
    ("pa", "Punjabi", "पंजाबी", "पंजाबी"),
    ("or", "Odia", "ओडिया", "ओड़िया"),
    ("as", "Assamese", "आसामी", "असमिया"),
    ("sa", "Sanskrit", "संस्कृत", "संस्कृत"),
    ("kok", "Konkani", "कोकणी", "कोंकणी"),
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
    keep: "Keep this card for life. Its number and access code are the only key to your answers, your result and your lifelong certificate.",
    portal: "Result and certificate",
    mock_test: "Mock test, without sign-in",
    telephone: "The board's telephone",
    email: "The board's e-mail",
    privacy: "Privacy notice",
    paste_photo: "Paste your photo here",
    zone: "All times are Indian Standard Time, by the 24-hour clock.",
    local_zone: "All times are local, by the 24-hour clock.",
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
    keep: "हे प्रवेशपत्र कायम जपून ठेवा. तुमची उत्तरे, निकाल आणि आजीवन वैध प्रमाणपत्र फक्त यावरील क्रमांक आणि प्रवेश कोडनेच मिळते.",
    portal: "निकाल आणि प्रमाणपत्र",
    mock_test: "सराव परीक्षा, साइन इनशिवाय",
    telephone: "मंडळाचा दूरध्वनी",
    email: "मंडळाचा ई-मेल",
    privacy: "गोपनीयता सूचना",
    paste_photo: "तुमचा फोटो येथे चिकटवा",
    zone: "सर्व वेळा भारतीय प्रमाणवेळेनुसार, 24 तासांच्या घड्याळाप्रमाणे आहेत.",
    local_zone: "सर्व वेळा स्थानिक वेळेनुसार, 24 तासांच्या घड्याळाप्रमाणे आहेत.",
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
    keep: "यह प्रवेश पत्र हमेशा सँभालकर रखें। आपके उत्तर, परिणाम और आजीवन मान्य प्रमाणपत्र केवल इसी के क्रमांक और प्रवेश कोड से मिलते हैं।",
    portal: "परिणाम और प्रमाणपत्र",
    mock_test: "अभ्यास परीक्षा, बिना साइन इन",
    telephone: "बोर्ड का फ़ोन",
    email: "बोर्ड का ई-मेल",
    privacy: "गोपनीयता सूचना",
    paste_photo: "अपनी फ़ोटो यहाँ चिपकाएँ",
    zone: "सभी समय भारतीय मानक समय में, 24 घंटे की घड़ी के अनुसार हैं।",
    local_zone: "सभी समय स्थानीय समय में, 24 घंटे की घड़ी के अनुसार हैं।",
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

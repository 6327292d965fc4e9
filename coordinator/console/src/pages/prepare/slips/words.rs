//! The words on a candidate's slip in each language. They use the same terms as the sign-in page.

use ops_api::prepare::slips::LANGUAGES;

use crate::format::Millis;

/// The fixed texts of a slip in one language. Words in capitals are placeholders.
pub(super) struct SlipWords {
    pub(super) code: &'static str,
    /// The language's name, for the staff who choose it.
    pub(super) name: &'static str,
    pub(super) id: &'static str,
    pub(super) roll: &'static str,
    pub(super) address: &'static str,
    pub(super) number: &'static str,
    pub(super) access_code: &'static str,
    pub(super) how_to_use: &'static str,
    /// The times and the length of an unsupervised test.
    pub(super) window: &'static str,
    pub(super) extra_time: &'static str,
    pub(super) without_code: &'static str,
    /// The names of the months from January, separated by blanks.
    months: &'static str,
}

pub(super) static ALL: [SlipWords; LANGUAGES.len()] = [
    SlipWords {
        code: "en",
        name: "English",
        id: "ID",
        roll: "Roll number",
        address: "Address",
        number: "Candidate number",
        access_code: "Access code",
        how_to_use: "Scan the QR code, or open the address. Keep this slip, and keep it secret.",
        window: "Any time from OPENS to CLOSES. You have COUNT min.",
        extra_time: "Extra time: COUNT min",
        without_code: "Use the code that your examiner gave you.",
        months: "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec",
    },
    SlipWords {
        code: "hi",
        name: "Hindi",
        id: "आईडी",
        roll: "रोल नंबर",
        address: "पता",
        number: "अभ्यर्थी क्रमांक",
        access_code: "प्रवेश कोड",
        how_to_use: "QR कोड स्कैन करें, या पता खोलें। यह पर्ची सँभालकर रखें और किसी को न दिखाएँ।",
        window: "OPENS से CLOSES तक कभी भी। आपके पास COUNT मिनट हैं।",
        extra_time: "अतिरिक्त समय: COUNT मिनट",
        without_code: "परीक्षक का दिया हुआ कोड लिखें।",
        months: "जनवरी फ़रवरी मार्च अप्रैल मई जून जुलाई अगस्त सितंबर अक्टूबर नवंबर दिसंबर",
    },
    SlipWords {
        code: "mr",
        name: "Marathi",
        id: "आयडी",
        roll: "अनुक्रमांक",
        address: "पत्ता",
        number: "उमेदवार क्रमांक",
        access_code: "प्रवेश कोड",
        how_to_use: "QR कोड स्कॅन करा किंवा पत्ता उघडा. ही चिठ्ठी जपून ठेवा आणि कोणालाही दाखवू नका.",
        window: "OPENS ते CLOSES या काळात केव्हाही. तुम्हाला COUNT मिनिटे आहेत.",
        extra_time: "अतिरिक्त वेळ: COUNT मिनिटे",
        without_code: "परीक्षकांनी दिलेला कोड वापरा.",
        months: "जानेवारी फेब्रुवारी मार्च एप्रिल मे जून जुलै ऑगस्ट सप्टेंबर ऑक्टोबर नोव्हेंबर डिसेंबर",
    },
    SlipWords {
        code: "ur",
        name: "Urdu",
        id: "آئی ڈی",
        roll: "رول نمبر",
        address: "پتہ",
        number: "امیدوار نمبر",
        access_code: "رسائی کوڈ",
        how_to_use: "کیو آر کوڈ اسکین کریں، یا پتہ کھولیں۔ یہ پرچی سنبھال کر رکھیں اور کسی کو نہ دکھائیں۔",
        window: "OPENS سے CLOSES تک کسی بھی وقت۔ آپ کے پاس COUNT منٹ ہیں۔",
        extra_time: "اضافی وقت: COUNT منٹ",
        without_code: "ممتحن کا دیا ہوا کوڈ استعمال کریں۔",
        months: "جنوری فروری مارچ اپریل مئی جون جولائی اگست ستمبر اکتوبر نومبر دسمبر",
    },
];

/// Returns the words in a language, or else in English.
pub(super) fn of(code: Option<&str>) -> &'static SlipWords {
    ALL.iter().find(|one| Some(one.code) == code).unwrap_or(&ALL[0])
}

impl SlipWords {
    /// Formats a time as [`Millis::moment`] does, with the month's name in this language.
    pub(super) fn moment(&self, at: i64) -> String {
        let number = at.formatted("%m").parse().unwrap_or(1_usize);
        let month = self.months.split(' ').nth(number.saturating_sub(1));
        let (day, rest) = (at.formatted("%-d"), at.formatted("%Y, %H:%M"));
        format!("{day} {} {rest}", month.unwrap_or_default())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_language_has_its_months_and_placeholders() {
        assert_eq!(ALL.each_ref().map(|one| one.code), LANGUAGES);
        for one in &ALL {
            assert_eq!(one.months.split(' ').count(), 12, "{}", one.code);
            assert!(
                ["OPENS", "CLOSES", "COUNT"]
                    .iter()
                    .all(|name| one.window.contains(name))
            );
            assert!(one.extra_time.contains("COUNT"));
        }
        let at = 1_801_366_200_000_i64;
        assert_eq!(of(None).moment(at), at.moment());
        assert_eq!(of(Some("mr")).moment(at), "31 जानेवारी 2027, 09:00");
    }
}

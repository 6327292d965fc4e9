//! The words by which [`super`] recognises texts that depend on the order of options or questions, in the state's nine
//! exam languages and some others. No native speaker has checked any but those in English, Hindi and Marathi.

use std::sync::LazyLock;

use qti::typed::comparable;

/// Lower-case phrases, normalised in the same way as typed answers.
pub(super) struct Phrases(Vec<String>);

impl Phrases {
    /// Parses `lines`, each of which has phrases separated by `|`.
    fn of(lines: &[&str]) -> Self {
        Self(
            lines
                .iter()
                .flat_map(|line| line.split('|'))
                .map(comparable)
                .collect(),
        )
    }

    pub(super) fn has(&self, text: &str) -> bool {
        self.0.iter().any(|phrase| phrase == text)
    }

    /// Returns whether any phrase occurs in `words` as whole words. A phrase that ends with `*` matches any ending.
    pub(super) fn are_among(&self, words: &[&str]) -> bool {
        let text = format!(" {} ", words.join(" "));
        self.0.iter().any(|phrase| {
            let (start, end) = phrase
                .strip_suffix('*')
                .map_or((&**phrase, " "), |start| (start, ""));
            let mut places = text.match_indices(start).map(|(at, _)| at);
            places.any(|at| text[..at].ends_with(' ') && text[at + start.len()..].starts_with(end))
        })
    }

    pub(super) fn occur_in(&self, text: &str) -> bool {
        self.0.iter().any(|phrase| text.contains(phrase))
    }
}

/// Words that refer to other options, singly or together. A `*` matches any ending.
pub(super) static POINTING: LazyLock<Phrases> = LazyLock::new(|| {
    Phrases::of(&[
        "above*|afore*|foregoing|preceding|these|of them|of those|others|any other|option|options|choices",
        "alternatives|answers|all|none|both|neither|either|nota|first two|last two|the three|the four",
        "वरील*|वरिल*|यापैकी*|यांपैकी*|पैकी|यातील|यांतील|उपरोक्त*|उपर्युक्त*|पर्याय|पर्याया*|सर्व|सर्वच|सगळे*",
        "दोन्ही*|तिन्ही*|तीनही|चारही|एकही|कोणतेही|कोणताही|कोणतीही",
        "ऊपर|इनमे*|इन में|विकल्प*|सभी|सब|सारे|दोनो*|तीनो*|चारो*|कोई",
        "بالا|اوپر|ان میں|مذکورہ|مندرجہ*|تمام|سب|سبھی|دونوں|تینوں|چاروں|کوئی",
        "مٿي*|انهن|انھن|هنن|سڀ*|ٻئي|ٻنهي|ٽئي|ڪوبه|ڪابه|ڪو به|ڪا به|इन्हनि|मथियां|सभ|सभई",
        "উপরের|ওপরের|উপরোক্ত*|উপরিউক্ত*|উপর্যুক্ত*|সব|সবই|সবগু*|সবক*|সকল|উভয়*|দুটিই|দুটোই|কোনটি*|কোনোটি*",
        "কোনটা*|কোনোটা*|একটিও",
        "ઉપર*|આમાંથી|પૈકી*|આપેલ*|વિકલ્પ*|તમામ|બધા*|બધી|બધું|બંને|બન્ને|કોઈ*|એકપણ|એક પણ",
        "ಮೇಲಿನ*|ಇವು*|ಇವೆಲ್ಲ*|ಇವೆರಡ*|ಎಲ್ಲ*|ಎರಡೂ|ಮೂರೂ|ಯಾವುದೂ",
        "పై|పైవ*|పైన*|వీటి*|ఇవన్న*|ఇవేవ*|అన్నీ|అన్ని*|రెండూ|మూడూ|ఏదీ*|ఏవీ*",
        "மேற்கூறிய*|மேற்கண்ட*|மேலே*|இவை*|அனைத்தும்|இரண்டும்|எதுவுமில்லை|ਉਪਰੋਕਤ|ਉੱਪਰ*|ਸਾਰੇ|ਸਾਰੀਆਂ|ਦੋਵੇਂ|ਕੋਈ",
        "anteriores|acima|arriba|todas|todos|ninguna|ninguno|nenhuma|nenhum|ambas|ambos|opciones|alternativas",
        "oben|obige*|genannten|alle|alles|keine|keiner|keines|keins|beide|beides|davon|antworten",
        "dessus|précédentes|toutes|tous|aucune|aucun|les deux|réponses|precedenti|tutte|tutti|nessuna|nessuno|entrambe",
        "di atas|semua*|keduanya|hepsi|hiçbiri|yukarıdaki*|bovenstaande",
    ])
});

/// Words that connect the letters or numbers of options.
pub(super) static BESIDE: LazyLock<Phrases> = LazyLock::new(|| {
    Phrases::of(&[
        "both|only|either|neither|option|options|and|or|nor|&",
        "और|या|तथा|एवं|अथवा|दोनों|विकल्प|आणि|व|किंवा|दोन्ही|पर्याय|फक्त|केवल",
        "اور|یا|دونوں|صرف",
        "۽|ٻئي|فقط|رڳو",
        "এবং|ও|বা|অথবা|উভয়|উভয়ই|শুধু|কেবল",
        "અને|અથવા|બંને|બન્ને|ફક્ત|માત્ર",
        "ಮತ್ತು|ಅಥವಾ|ಎರಡೂ|ಮಾತ್ರ",
        "మరియు|లేదా|రెండూ|మాత్రమే",
    ])
});

/// Words that make a single neighbouring letter refer to an option, as in `only A`.
pub(super) static ONLY: LazyLock<Phrases> = LazyLock::new(|| {
    Phrases::of(&[
        "only|option",
        "फक्त|केवल",
        "صرف|فقط|رڳو",
        "শুধু|কেবল|ફક્ત|માત્ર|ಮಾತ್ರ|మాత్రమే",
    ])
});

/// The letters with which papers in other scripts label options.
pub(super) static LETTERS: LazyLock<Phrases> = LazyLock::new(|| {
    Phrases::of(&[
        "अ|ब|क|ड|ख|ग|घ",
        "الف|ا|ب|ج|د|ٻ",
        "ক|খ|গ|ঘ|અ|બ|ક|ડ|ಎ|ಬಿ|ಸಿ|ಡಿ|ఎ|బి|సి|డి",
    ])
});

/// Phrases by which a question refers to other questions.
pub(super) static QUESTIONS: LazyLock<Phrases> = LazyLock::new(|| {
    Phrases::of(&[
        "following questions|questions that follow|questions below|questions given below",
        "previous question|preceding question|next question|last question|question above",
        "question before|above question|above passage|passage above",
        "खालील प्रश्नांची उत्तरे|मागील प्रश्न|आधीच्या प्रश्न|वरील प्रश्न|पिछले प्रश्न|ऊपर के प्रश्न",
        "निम्नलिखित प्रश्नों के उत्तर",
        "پچھلے سوال|ذیل سوالات|ذیل سوالوں",
        "پوئين سوال|هيٺين سوالن",
        "আগের প্রশ্ন|পূর্ববর্তী প্রশ্ন|নিচের প্রশ্নগুলি",
        "અગાઉના પ્રશ્ન|નીચેના પ્રશ્નોના",
        "ಹಿಂದಿನ ಪ್ರಶ್ನೆ|ಕೆಳಗಿನ ಪ್ರಶ್ನೆಗಳಿಗೆ",
        "మునుపటి ప్రశ్న|క్రింది ప్రశ్నలకు",
    ])
});

/// The words that precede a question's number.
pub(super) static NUMBERED: LazyLock<Phrases> = LazyLock::new(|| {
    Phrases::of(&[
        "question|questions|q|qs|que",
        "प्रश्न|प्र",
        "سوال|سوالات",
        "প্রশ্ন|પ્રશ્ન|ಪ್ರಶ್ನೆ|ప్రశ్న",
    ])
});

/// The words that may appear between [`NUMBERED`] and the number.
pub(super) static NUMBER: LazyLock<Phrases> =
    LazyLock::new(|| Phrases::of(&["number|no", "क्रमांक|संख्या", "نمبر", "নং|ક્રમાંક|ಸಂಖ್ಯೆ|సంఖ్య"]));

//! The words by which [`super`] knows such texts, in the state's nine mediums. No native speaker has read those in Urdu, Sindhi,
//! Bengali, Gujarati, Kannada and Telugu.

use std::sync::LazyLock;

use qti::typed::comparable;

/// Phrases in small letters, in the form in which typed answers are compared.
pub(super) struct Phrases(Vec<String>);

impl Phrases {
    /// Each line has phrases with `|` between them.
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

    pub(super) fn occur_in(&self, text: &str) -> bool {
        self.0.iter().any(|phrase| text.contains(phrase))
    }
}

/// What says in an option that others stand above it.
pub(super) static ABOVE: LazyLock<Phrases> = LazyLock::new(|| {
    Phrases::of(&[
        "of the above|of these|all the above|none of the options|of the other options|first option",
        "second option|third option|last option|first two|last two|all three|all four|all the three",
        "all the four|each of them|the above three|no option is|neither of|any of the three",
        "none of the three|none of the four|either of them|options are correct",
        "वरीलपैकी|वरील सर्व|वरील दोन्ही|यापैकी नाही|यांपैकी नाही|यापैकी एकही|यांपैकी एकही|यापैकी सर्व",
        "यांपैकी सर्व|उपरोक्त|उपर्युक्त|इनमें से कोई|इनमें से सभी|ये सभी|तिन्ही|पर्याय बरोबर",
        "पर्याय योग्य|विकल्प सही|तीनही|चारही",
        "ان میں سے کوئی|ان میں کوئی|مندرجہ بالا|درج بالا|مذکورہ بالا|یہ سبھی|یہ تمام|اوپر کے تمام",
        "تینوں",
        "انهن مان ڪو|هنن مان ڪو|انھن مان ڪو|مٿين مان|مٿيان سڀ|مٿيون سڀ|مٿيان ٻئي|اهي سڀ|इन्हनि मां को",
        "मथियां सभ",
        "কোনটিই ন|কোনোটিই ন|কোনটি নয়|কোনোটি নয়|উপরের সব|ওপরের সব|উপরের কোন|ওপরের কোন|উপরোক্ত",
        "উপরিউক্ত",
        "આમાંથી કોઈ|આમાંથી એક|આ પૈકી|ઉપરોક્ત|ઉપર્યુક્ત|ઉપરના તમામ|ઉપરના બધા|ઉપરનામાંથી|આપેલ તમામ",
        "આપેલ પૈકી",
        "ಯಾವುದೂ ಅಲ್ಲ|ಯಾವುದೂ ಇಲ್ಲ|ಮೇಲಿನ ಎಲ್ಲ|ಮೇಲಿನ ಯಾವು|ಮೇಲಿನ ಎರಡೂ|ಇವೆಲ್ಲವೂ",
        "ఏదీ కాదు|ఏదీకాదు|ఏవీ కావు|ఏవీకావు|పైవన్నీ|పైవన్ని|పైవేవీ|పైవాటిలో|పై వాటిలో|పై రెండూ|ఇవన్నీ",
    ])
});

/// Options that say no more than which of the others are right.
pub(super) static ALONE: LazyLock<Phrases> = LazyLock::new(|| {
    Phrases::of(&[
        "both|none|all|neither|both of them|all of them|none of them|both are correct|all are correct",
        "none is correct",
        "दोन्ही|सर्व|एकही नाही|दोनों|सभी|कोई नहीं|कोई भी नहीं",
        "دونوں|سبھی|تمام|سب|یہ سب|کوئی نہیں|کوئی بھی نہیں",
        "ٻئي|سڀ|سڀئي|ڪوبه نه|ڪو به نه",
        "উভয়|উভয়ই|সবগুলি|সবগুলো|সবকটি",
        "બંને|બન્ને|બધા|તમામ|કોઈ નહીં|એક પણ નહીં|એકપણ નહીં",
        "ಎರಡೂ|ಎಲ್ಲವೂ",
        "రెండూ|అన్నీ",
    ])
});

/// Words beside the letters or numbers of options.
pub(super) static BESIDE: LazyLock<Phrases> = LazyLock::new(|| {
    Phrases::of(&[
        "both|only|either|neither|option|options|and|or|nor|&",
        "और|या|तथा|दोनों|विकल्प|आणि|व|दोन्ही|पर्याय|फक्त|केवल",
        "اور|یا|دونوں|صرف",
        "۽|ٻئي|فقط|رڳو",
        "এবং|ও|বা|অথবা|উভয়|উভয়ই|শুধু|কেবল",
        "અને|અથવા|બંને|બન્ને|ફક્ત|માત્ર",
        "ಮತ್ತು|ಅಥವಾ|ಎರಡೂ|ಮಾತ್ರ",
        "మరియు|లేదా|రెండూ|మాత్రమే",
    ])
});

/// Words before a letter that stands for an option alone.
pub(super) static ONLY: LazyLock<Phrases> = LazyLock::new(|| {
    Phrases::of(&[
        "only|option",
        "फक्त|केवल",
        "صرف|فقط|رڳو",
        "শুধু|কেবল|ફક્ત|માત્ર|ಮಾತ್ರ|మాత్రమే",
    ])
});

/// Letters that papers in other scripts give to options.
pub(super) static LETTERS: LazyLock<Phrases> = LazyLock::new(|| {
    Phrases::of(&[
        "अ|ब|क|ड|ख|ग|घ",
        "الف|ا|ب|ج|د|ٻ",
        "ক|খ|গ|ঘ|અ|બ|ક|ડ|ಎ|ಬಿ|ಸಿ|ಡಿ|ఎ|బి|సి|డి",
    ])
});

/// What says in a question that another belongs to it.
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

/// What stands before a question's number.
pub(super) static NUMBERED: LazyLock<Phrases> = LazyLock::new(|| {
    Phrases::of(&[
        "question|questions|q|qs|que",
        "प्रश्न|प्र",
        "سوال|سوالات",
        "প্রশ্ন|પ્રશ્ન|ಪ್ರಶ್ನೆ|ప్రశ్న",
    ])
});

/// What may stand between them.
pub(super) static NUMBER: LazyLock<Phrases> =
    LazyLock::new(|| Phrases::of(&["number|no", "क्रमांक|संख्या", "نمبر", "নং|ક્રમાંક|ಸಂಖ್ಯೆ|సంఖ్య"]));

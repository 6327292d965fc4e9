//! The words that introduce a question, a key, a passage or a section, in the nine languages of papers. Each constant
//! lists alternatives separated by `|`.

use std::ops::{Range, RangeInclusive};

use crate::{
    digits::{self, digit},
    documents::blocks::is_blank,
};

pub(super) const QUESTION: &str =
    "questions|question|ques|que|qs|qn|q|प्रश्नों|प्रश्न|प्र|सवाल|سوالات|سوال|س|প্রশ্ন|પ્રશ્ન|પ્ર|ಪ್ರಶ್ನೆ|ప్రశ్న";
/// The words of [`QUESTION`] that begin a question without a number. The Urdu `س` is also a letter of lists.
pub(super) const ONE_QUESTION: &str = "question|ques|que|qn|q|प्रश्न|प्र|सवाल|سوال|প্রশ্ন|પ્રશ્ન|પ્ર|ಪ್ರಶ್ನೆ|ప్రశ్న";
pub(super) const NUMBER: &str = "numbers|number|nos|no|क्रमांक|क्र|संख्या|सं|نمبر|নং|નં|ಸಂಖ್ಯೆ|సంఖ్య";
/// Headers for a column of question numbers, besides those in [`QUESTION`] and [`NUMBER`].
pub(super) const SERIAL: &str = "sr|sl|s|item|qno|#|अ.क्र|अ. क्र|अनुक्रमांक";
pub(super) const ANSWER: &str = "answer|ans|key|answer key|correct|correct answer|correct ans|correct option|right answer|the correct answer is|\
    correct answer is|the answer is|correct option is|the correct option is|antwort|richtige antwort|respuesta|respuesta correcta|resposta|resposta correta|réponse|bonne réponse|\
    उत्तर|सही उत्तर|सही विकल्प|योग्य उत्तर|बरोबर उत्तर|अचूक उत्तर|योग्य पर्याय|अचूक पर्याय|जवाब|جواب|صحیح جواب|درست جواب|صحيح جواب|\
    উত্তর|সঠিক উত্তর|જવાબ|સાચો જવાબ|ઉત્તર|ಉತ್ತರ|ಸರಿಯಾದ ಉತ್ತರ|సమాధానం|సరైన సమాధానం|జవాబు|விடை";
pub(super) const OPTION: &str = "option|option no.|choice|पर्याय क्र.|पर्याय क्र|पर्याय क्रमांक|पर्याय|विकल्प|آپشن";
pub(super) const KEY_HEADING: &str = "answer key|answer keys|answer-key|answers|answer sheet|key|keys|key answers|correct answers|solutions|answers and explanations|\
    उत्तरसूची|उत्तर सूची|उत्तरतालिका|उत्तर तालिका|उत्तरे|उत्तरमाला|उत्तर कुंजी|उत्तरपत्रिका|جوابات|جوابی کلید|کلید|উত্তরমালা|જવાબો|ಉತ್ತರಗಳು|సమాధానాలు|జవాబులు";
pub(super) const REMARK: &str = "explanation|expl|exp|solution|sol|rationale|feedback|difficulty|topic|reference|स्पष्टीकरण|व्याख्या|हल|وضاحت|تشریح|حل|ব্যাখ্যা|સમજૂતી|ವಿವರಣೆ|వివరణ";
/// The captions of remarks that are never part of a question.
pub(super) const EXPLANATION: &str = "explanation|rationale|स्पष्टीकरण|وضاحت";
/// Captions of a solution. Above the options, they may introduce a pupil's work that the question asks about.
pub(super) const SOLUTION: &str = "solution|sol|उकल|हल|حل";
/// The captions of the remarks that are kept as a question's explanation.
pub(super) const EXPLAINING: &str = "explanation|expl|exp|solution|sol|rationale|feedback|hint & solution|hint/solution|\
    स्पष्टीकरण|उकल|व्याख्या|हल|وضاحت|تشریح|حل|ব্যাখ্যা|સમજૂતી|ವಿವರಣೆ|వివరణ";
/// Lines that mean something only on a printed page.
pub(super) const PRINT_ONLY: &str = "p.t.o|please turn over|space for rough work|कच्च्या कामासाठी जागा|कच्च्या कामासाठी|कृपया पान उलटा|रफ कार्य के लिए जगह|رف کام کے لیے جگہ";
/// Captions that mark a remark only below a key. Above the key they are part of the question.
pub(super) const REMARK_AFTER_KEY: &str = "reason|hint|note|source|कारण|टीप|उकल|نوٹ";
pub(super) const PASSAGE: &str = "passage|reading passage|comprehension|directions|direction|poem|उतारा|परिच्छेद|गद्यांश|पद्यांश|काव्यांश|कविता|निर्देश|\
    اقتباس|عبارت|نظم|ٽڪرو|অনুচ্ছেদ|ફકરો|ગદ્યખંડ|ಗದ್ಯಭಾಗ|గద్యం|గద్యభాగం";
/// Beginnings of a sentence that introduces a passage.
pub(super) const READ: &str = "read the following|read the passage|read the poem|read the text|read the given|read this passage|study the following|\
    खालील उतारा|पुढील उतारा|उतारा वाचा|उतारा वाचून|खालील कविता|निम्नलिखित गद्यांश|नीचे दिए गए गद्यांश|درج ذیل اقتباس|درج ذیل عبارت|مندرجہ ذیل اقتباس|مندرجہ ذیل عبارت";
pub(super) const INSTRUCTIONS: &str = "instructions|instruction|general instructions|important instructions|सूचना|सामान्य सूचना|सामान्य निर्देश|ہدایات|ہدایت|هدايتون|নির্দেশাবলী|સૂચનાઓ|ಸೂಚನೆಗಳು|సూచనలు";
/// Words that begin the lines of details below a paper's title, such as `Time: 2 hours`.
pub(super) const PARTICULARS: &str = "time|duration|date|total|max|maximum|marks|name|roll|class|subject|वेळ|समय|दिनांक|एकूण|गुण|पूर्णांक|नाव|विषय|وقت|کل نمبر";
pub(super) const SECTION: &str =
    "section|part|विभाग|भाग|खंड|खण्ड|حصہ|سیکشن|حصو|ڀاڱو|বিভাগ|વિભાગ|ભાગ|ವಿಭಾಗ|ಭಾಗ|విభాగం|భాగం";
pub(super) const MARKS: &str = "marks|mark|गुण|अंक|نمبر|نمبرات|مارکس|مارڪون|নম্বর|ગુણ|ಅಂಕಗಳು|ಅಂಕ|మార్కులు|మార్కు";
pub(super) const AND_OR: &str = "and|or|आणि|व|किंवा|और|या|اور|یا";
/// Words that may appear anywhere in a line that names the exam in which a question was asked.
pub(super) const EXAM: &str =
    "exam|examination|board|परीक्षा|पूर्व|मुख्य|बोर्ड|टीईटी|सीटीईटी|एमपीएससी|भरती|भर्ती|امتحان|بورڈ";
/// Words that may appear anywhere in the closing line of a paper.
pub(super) const CLOSING: &str =
    "the end|end of|the best|luck|thank you|समाप्त|शुभेच्छा|शुभकामनाएँ|शुभकामनाएं|धन्यवाद|ختم شد";
/// Words that may appear anywhere in a line that tells candidates what to do.
pub(super) const DIRECTIONS: &str = "choose|select|fill|find|match|solve|identify|read|study|following|below|questions|निवडा|ओळखा|सोडवा|वाचा|भरा|खालील|पुढील|\
    चुनिए|चुनें|कीजिए|पढ़िए|निम्नलिखित|नीचे|کیجیے|کریں|ذیل";
const TRUE: &str = "t|true|बरोबर|खरे|सत्य|सही|صحیح|درست|صحيح|সত্য|સાચું|ಸರಿ|ఒప్పు";
const FALSE: &str = "f|false|चूक|खोटे|असत्य|गलत|ग़लत|غلط|মিথ্যা|ખોટું|ತಪ್ಪು|తప్పు";
pub(super) const TICKS: [char; 4] = ['✓', '✔', '☑', '✅'];
const UP_TO: &str = "to|and|ते|से|आणि|व|और|تا|سے|اور|کان|থেকে|થી|ರಿಂದ|నుండి";
/// The number of characters at the start of a line that are searched for a word or a range of questions.
const RANGE_REACH: usize = 200;

/// Returns whether a character belongs to a word. This includes the virama and nukta of Indian scripts.
pub(super) fn is_letter(character: char) -> bool {
    let is_indic = ('\u{900}'..'\u{e00}').contains(&character) && !matches!(character, '।' | '॥');
    character.is_alphabetic() || is_indic && digit(character).is_none()
}

/// If `text` begins with one of the `|`-separated `words`, returns the text after the longest match. A visarga may
/// follow the word, because typists use it as a colon.
pub(super) fn after_word<'a>(text: &'a str, words: &str) -> Option<&'a str> {
    let after = |word: &str| {
        let (start, rest) = text.split_at_checked(word.len())?;
        let is_whole = || !rest.starts_with(is_letter) || rest.starts_with(is_colon);
        (start.eq_ignore_ascii_case(word) && is_whole()).then_some(rest)
    };
    let rest = words.split('|').filter_map(after).min_by_key(|rest| rest.len())?;
    Some(rest.trim_start_matches(is_blank))
}

pub(super) fn is_colon(character: char) -> bool {
    matches!(character, ':' | '：' | 'ः' | 'ঃ' | 'ઃ')
}

/// Returns whether `character` can separate a caption from its value.
pub(super) fn is_separator(character: char) -> bool {
    is_blank(character) || is_colon(character) || ".-–—=→۔।".contains(character)
}

/// Returns whether `text` begins with one of `words` used as a caption: `Explanation:`, `Sol.`, `Hint/Solution:`, or
/// the word alone.
pub(super) fn has_caption(text: &str, words: &str) -> bool {
    after_word(text, words).is_some_and(|rest| {
        let second = rest.strip_prefix(['/', '&']).map(str::trim_start);
        let is_pair = second.is_some_and(|second| {
            second
                .trim_start_matches(is_letter)
                .trim_start()
                .starts_with(is_colon)
        });
        is_pair || rest.chars().next().is_none_or(is_separator)
    })
}

/// Returns the byte offset behind the caption, if `text` is labelled as an explanation and not as a mere reference.
pub(super) fn explanation_start(text: &str) -> Option<usize> {
    let rest = after_word(text, EXPLAINING)?;
    let rest = rest
        .strip_prefix(is_separator)
        .or(rest.is_empty().then_some(rest))?;
    // The dash of `Solution:- add them` belongs to the caption, and that of `Solution:-5` to the number.
    let rest = rest
        .strip_prefix('-')
        .filter(|after| !after.starts_with(char::is_numeric))
        .unwrap_or(rest);
    (!has_caption(rest.trim_start(), "reference")).then_some(text.len() - rest.len())
}

/// Returns whether one of `words` begins anywhere in the first [`RANGE_REACH`] characters of `text`.
pub(super) fn mentions(text: &str, words: &str) -> bool {
    let mut starts = text
        .char_indices()
        .take(RANGE_REACH)
        .filter(|(at, _)| !text[..*at].ends_with(is_letter));
    starts.any(|(at, _)| after_word(&text[at..], words).is_some())
}

/// Parses a text that is nothing but a word for true or false, such as `T` or `चूक`.
pub(super) fn truth(text: &str) -> Option<bool> {
    let text = text.trim_matches(|character| is_separator(character) || "()[]".contains(character));
    [(TRUE, true), (FALSE, false)]
        .into_iter()
        .find_map(|(words, truth)| (after_word(text, words) == Some("")).then_some(truth))
}

/// Parses the number that follows a word such as `Question`, and returns it with the rest of the text.
pub(super) fn question_number(text: &str) -> Option<(u16, &str)> {
    let text = text.trim_start_matches(is_separator);
    let text = after_word(text, NUMBER)
        .unwrap_or(text)
        .trim_start_matches(is_separator);
    let text = text.strip_prefix('(').unwrap_or(text);
    let rest = text.trim_start_matches(|character| digit(character).is_some());
    Some((
        digits::plain(&text[..text.len() - rest.len()]).parse().ok()?,
        rest,
    ))
}

/// Finds a range of questions such as `(Q. 5–8)` or `questions 5 to 8`. Returns the question numbers, and the byte
/// range that names them.
pub(super) fn question_range(text: &str) -> Option<(RangeInclusive<u16>, Range<usize>)> {
    let caption_end = after_word(text, PASSAGE).map(|rest| text.len() - rest.len());
    let starts = text.char_indices().take(RANGE_REACH).map(|(at, _)| at);
    starts
        .filter(|at| !text[..*at].ends_with(is_letter))
        .find_map(|at| {
            let is_in_caption =
                caption_end.is_some_and(|end| end + 1 == at) && text[..at].ends_with(['(', '[']);
            let named = after_word(&text[at..], QUESTION);
            let (first, rest) = question_number(named.or(is_in_caption.then(|| &text[at..]))?)?;
            let rest = rest.trim_start_matches(is_blank);
            let Some(rest) = rest
                .strip_prefix(['-', '–', '—', '&'])
                .or_else(|| after_word(rest, UP_TO))
            else {
                let is_single = is_in_caption && named.is_some() && rest.starts_with([')', ']']);
                return is_single.then(|| (first..=first, at..text.len() - rest.len()));
            };
            let rest = rest.trim_start_matches(is_blank);
            let (last, rest) = question_number(after_word(rest, QUESTION).unwrap_or(rest))?;
            (first < last).then(|| (first..=last, at..text.len() - rest.len()))
        })
}

/// Returns the amount if the whole text is of the form `2 marks` or `Marks: 2`.
pub(super) fn marks(text: &str) -> Option<String> {
    let text = text.trim_matches(|character| is_blank(character) || "()[]".contains(character));
    let is_numeric = |character| digit(character).is_some() || matches!(character, '.' | ',' | '½');
    let amount = if let Some(rest) = after_word(text, MARKS) {
        rest.trim_start_matches(|character| character != '.' && is_separator(character))
    } else {
        let word = text.trim_start_matches(is_numeric);
        after_word(word.trim_start(), MARKS).filter(|rest| rest.is_empty())?;
        &text[..text.len() - word.len()]
    };
    let amount = if amount == "½" { "0.5" } else { amount };
    (!amount.is_empty() && amount.chars().all(is_numeric)).then(|| digits::plain(amount).replace('½', ".5"))
}

/// Returns whether `text` mentions marks in any form of the word, such as `marking` or `गुणांचा`.
pub(super) fn mentions_marks(text: &str) -> bool {
    let text = text.to_lowercase();
    MARKS.split('|').any(|word| text.contains(word))
}

pub(super) fn has_blank(text: &str) -> bool {
    ["___", "....", "……", "----"]
        .iter()
        .any(|blank| text.contains(blank))
}

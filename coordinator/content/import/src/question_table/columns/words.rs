//! The vocabulary of column headers in question banks, except for the headers of options.

use std::sync::LazyLock;

use crate::{
    mapping::SKIP,
    tables::vocabulary::{Rule, Synonyms, Vocabulary},
};

/// The name of a key column whose header says that keys are option letters or numbers.
pub(super) const KEY_POSITION: &str = "key_position";
/// The name of a key column whose header says that keys are option texts.
pub(super) const KEY_TEXT: &str = "key_text";

/// The name of a key column whose header says that 0 is the first option.
pub(super) const KEY_FROM_ZERO: &str = "key_from_zero";

const SYNONYMS: &[Synonyms] = &[
    (
        "question",
        "q que ques qn stem prompt frage pregunta pergunta प्रश्न प्र सवाल سوال",
    ),
    ("item", ""),
    ("id", "index idx uid uuid code"),
    ("text", "statement body"),
    ("section", "विभाग खंड"),
    ("elective", ""),
    ("minimum", ""),
    ("kind", ""),
    ("type", "प्रकार"),
    ("mark", "point score punkte गुण अंक"),
    ("max", "maximum positive"),
    ("negative", "neg ऋण नकारात्मक"),
    ("penalty", "negativemarking"),
    ("answer", "ans key antwort respuesta resposta उत्तर जवाब جواب"),
    ("correct", "बरोबर योग्य अचूक सही صحیح درست"),
    ("right", ""),
    ("wrong", "incorrect चूक चुकी गलत غلط"),
    ("", "if per"),
    ("option", "opt choice पर्याय विकल्प"),
    ("position", "letter label"),
    ("from0", "0based zerobased"),
    ("also", "alsoaccepted otheranswer"),
    ("case", "casesensitive"),
    ("fixed", "keeporder"),
    ("only", ""),
    ("tag", "keyword"),
    ("passage", "paragraph comprehension उतारा गद्यांश"),
    ("level", "पातळी स्तर"),
    // Columns in which people keep their own notes on the questions.
    (
        "note",
        "remark comment chapter topic subtopic unit lesson subject class standard std difficulty bloom taxonomy source reference \
         page explanation rationale feedback solution hint setter setby author createdby teacher time date year checkedby \
         learningoutcome timelimit timeinseconds शेरा टीप प्रकरण धडा घटक उपघटक विषय इयत्ता काठिण्य स्पष्टीकरण अध्याय कक्षा व्याख्या",
    ),
];

/// `Answer index` has no rule, because it is ambiguous: programs count from 0, and people from 1.
const RULES: &[Rule] = &[
    ("item", "no", "question item serial"),
    ("item", "serial", ""),
    ("item", "item", ""),
    ("stem", "question", "text"),
    ("section", "section", "name"),
    ("elective", "elective", "name"),
    ("minimum", "minimum", ""),
    ("kind", "kind", "question"),
    ("kind", "type", "question"),
    ("marks", "mark", "max question"),
    ("marks", "mark correct", "answer"),
    ("marks", "mark right", "answer"),
    ("penalty", "mark wrong", "answer negative"),
    ("penalty", "negative", "mark"),
    ("penalty", "penalty", "mark wrong answer"),
    ("key", "answer", "correct right option"),
    ("key", "correct", "option"),
    ("key", "right option", ""),
    (KEY_TEXT, "answer text", "correct right"),
    (KEY_TEXT, "correct text", "option"),
    (KEY_POSITION, "answer position", "correct right option"),
    (KEY_POSITION, "correct position", "option"),
    (KEY_POSITION, "correct option no", "answer"),
    (KEY_FROM_ZERO, "answer from0", "correct right option position id"),
    ("also", "also", ""),
    ("case", "case", ""),
    ("fixed", "fixed", ""),
    ("only", "only", ""),
    ("tags", "tag", ""),
    ("passage", "passage", "text"),
    // A question bank's own ids are skipped rather than used as item numbers, because they may begin at 0 or not be
    // numbers.
    (SKIP, "id", "question item no"),
    (SKIP, "note", "name no id level answer"),
];

pub(super) static VOCABULARY: LazyLock<Vocabulary> = LazyLock::new(|| Vocabulary::new(SYNONYMS, RULES));

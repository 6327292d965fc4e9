//! Columns that classify questions, such as `Unit No.` or `Bloom's level`. Their cells become tags, and a table may have several of a kind.

use exams::blueprint::REPORT_KINDS;

use crate::{
    question::tags::{self, Tags},
    tables::vocabulary::{readings, words},
};

/// Each kind of tag, with the header words that indicate it. The first match counts, so `Difficulty level` is a
/// difficulty.
const KINDS: [(&str, &str); 4] = [
    ("unit", "unit module chapter lesson घटक प्रकरण धडा अध्याय इकाई"),
    ("topic", "topic subtopic category categories subcategory उपघटक"),
    ("difficulty", "difficulty complexity काठिण्य कठिनाई"),
    (
        "level",
        "co clo po bl bt btl rbt bloom taxonomy outcome level पातळी स्तर",
    ),
];
/// The further kinds that tell columns of the kind `level` apart in reports, with the header words that indicate them.
const LEVELS: [(&str, &str); 2] = [
    (REPORT_KINDS[0], "co clo outcome"),
    (REPORT_KINDS[1], "bl bt btl rbt bloom taxonomy cognitive"),
];
/// Other words that the header of a classifying column may contain.
const FILLERS: &str =
    "no number name title of the s sub question course learning cognitive mapping mapped क्र क्रमांक";

/// A column whose cells become tags of one kind.
#[derive(Debug, Clone)]
pub(crate) struct Classifier {
    kind: &'static str,
    /// The second kind that the cells get, if the header says which sort of `level` they are.
    report_kind: Option<&'static str>,
    /// The keyword from the header, such as `Unit`. It is put before a cell that contains only a number.
    word: String,
}

fn is_in(list: &str, word: &str) -> bool {
    list.split(' ')
        .any(|own| own == word || Some(own) == word.strip_suffix('s'))
}

fn is_number(text: &str) -> bool {
    !text.is_empty()
        && (text.chars().all(|sign| sign.is_numeric() || sign == '.')
            || text.chars().all(|sign| "IVXivx".contains(sign)))
}

impl Classifier {
    pub(crate) fn of(header: &str) -> Option<Self> {
        let is_known =
            |word: &String| is_in(FILLERS, word) || KINDS.iter().any(|(_, list)| is_in(list, word));
        let all = readings(header).map(words).find(|all| all.iter().all(is_known))?;
        let (kind, word) = KINDS
            .iter()
            .find_map(|(kind, list)| Some((*kind, all.iter().find(|word| is_in(list, word))?)))?;
        let written = header
            .to_ascii_lowercase()
            .find(word.as_str())
            .and_then(|at| header.get(at..at + word.len()));
        let level = LEVELS
            .iter()
            .find(|(_, list)| kind == "level" && all.iter().any(|word| is_in(list, word)));
        Some(Self {
            kind,
            report_kind: level.map(|(kind, _)| *kind),
            word: written.unwrap_or(word).to_owned(),
        })
    }

    pub(crate) fn is_unit(&self) -> bool {
        self.kind == "unit"
    }

    pub(crate) fn tags(&self, cell: &str) -> Tags {
        let value = if is_number(cell) {
            format!("{} {cell}", self.word)
        } else {
            cell.to_owned()
        };
        let kinds = std::iter::once(self.kind).chain(self.report_kind);
        kinds.flat_map(|kind| tags::of_kind(kind, [&value])).collect()
    }
}

/// Returns the syllabus unit in a sheet's name, such as `Unit 2` for `Unit-2 (1 mark)`.
pub(crate) fn unit_in(name: &str) -> Option<String> {
    let all = words(name);
    let pair = all
        .windows(2)
        .find(|pair| is_in(KINDS[0].1, &pair[0]) && is_number(&pair[1]))?;
    let at = name.to_ascii_lowercase().find(&pair[0])?;
    Some(format!(
        "{} {}",
        name.get(at..at + pair[0].len())?,
        pair[1].to_uppercase()
    ))
}

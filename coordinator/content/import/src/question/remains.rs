//! What could be read of a refused question. It becomes that question's row in the workbook of corrections, so that its
//! author mends it without typing it again. It is never part of a paper.
//!
//! A reader adds one to [`super::questions::Questions::remains`] for each question that it refuses before there is a
//! draft. A draft that is refused later needs none.

use std::collections::BTreeMap;

use protocol::paper::{Flow, Text};
use qti::number::DecimalSign;
use quick_xml::escape::partial_escape;
use rust_decimal::Decimal;

use super::{
    draft::{AttachedFile, Markup, Passage, Passages, Shown, option_name},
    tags::{self, Tags},
};

/// How the note begins that stands in a cell for something that could not be written there. The table reader refuses a
/// row with such a note.
pub(crate) const NOT_WRITTEN: &str = "[not written:";

/// The headers of the columns that [`Remains::cells`] may fill.
pub(crate) const CELLS: [&str; 7] = ["Kind", "Also", "Case", "Fixed", "Elective", "Minimum", "Only"];

/// The parts of a question, as a table's row writes them. Any of them may be empty.
#[derive(Clone, Default)]
pub(crate) struct Remains {
    /// The question's position among the drafts, counted as their `line` is.
    pub(crate) line: u64,
    /// Why the question is refused, each exactly as the `problem` of its error. An error that no question lists here
    /// gets a row of its own.
    pub(crate) problems: Vec<String>,
    /// The question's number in the file.
    pub(crate) number: String,
    pub(crate) section: String,
    pub(crate) section_names: Text,
    /// The headings above the question.
    pub(crate) tags: Vec<String>,
    /// The question's other tags, each with its kind.
    pub(crate) filed: Tags,
    /// The kind as a table names it, such as `number`. Empty if it is a choice or unknown.
    pub(crate) kind: &'static str,
    pub(crate) about: Passages,
    /// The question's text. If its parts cannot be told apart, this has all its lines.
    pub(crate) stem: Passages,
    pub(crate) options: Vec<Passages>,
    pub(crate) key: String,
    pub(crate) marks: String,
    pub(crate) penalty: String,
    pub(crate) explanation: Flow,
    /// The cells of the rarer columns, by their header in [`CELLS`].
    pub(crate) cells: BTreeMap<&'static str, String>,
    /// The pictures that the texts show.
    pub(crate) files: Vec<AttachedFile>,
}

impl Remains {
    pub(crate) fn set(&mut self, header: &'static str, value: Option<String>) {
        self.cells.extend(
            value
                .filter(|value| !value.is_empty())
                .map(|value| (header, value)),
        );
    }

    /// Says that all options keep their order, or else that those at `places` keep their place.
    pub(crate) fn set_fixed(&mut self, are_all_fixed: bool, places: impl IntoIterator<Item = usize>) {
        self.set(
            "Fixed",
            Some(if are_all_fixed {
                "yes".to_owned()
            } else {
                letters(places)
            }),
        );
    }

    /// Adds the reason for the refusal, and the category of a GIFT or Moodle file.
    pub(crate) fn refused(mut self, why: String, category: Option<&str>) -> Self {
        let category = category.unwrap_or_default();
        self.section = tags::named_path(category);
        self.filed
            .extend(tags::of_kind("section", tags::levels(category)));
        self.problems.push(why);
        self
    }

    pub(crate) fn texts(&self) -> impl Iterator<Item = &Passage> {
        [&self.about, &self.stem]
            .into_iter()
            .chain(&self.options)
            .flat_map(Passages::values)
    }
}

/// Returns the note that stands in a cell for `what`.
pub(crate) fn missing(what: &str) -> String {
    format!("{NOT_WRITTEN} {what}]")
}

/// Names the options at `places` as a table does: `A;C`.
pub(crate) fn letters(places: impl IntoIterator<Item = usize>) -> String {
    let letters = places
        .into_iter()
        .map(|place| option_name(place).replace("option ", ""));
    letters.collect::<Vec<_>>().join(";")
}

/// Writes the key of a question of this `kind` from its answers and their percentages of the marks.
pub(crate) fn listed_key(kind: &str, answers: impl IntoIterator<Item = (String, Decimal)>) -> String {
    let answers: Vec<(String, Decimal)> = answers.into_iter().collect();
    // Without percentages, a list of options would mean that exactly these must be chosen.
    let needs_shares = kind == "choices" || (kind == "choice" && answers.len() > 1);
    let written = answers.into_iter().map(|(answer, share)| {
        if needs_shares || share != Decimal::ONE_HUNDRED {
            format!("{answer}={}%", share.normalize())
        } else {
            answer
        }
    });
    written
        .collect::<Vec<_>>()
        .join(if kind == "text" { "|" } else { ";" })
}

/// Writes a range of accepted numbers with the decimal sign of `language`.
pub(crate) fn number_key(from: &str, to: &str, language: &str) -> String {
    let sign = DecimalSign::of_language(language).character().to_string();
    let [from, to] = [from, to].map(|number| number.replace('.', &sign));
    if from == to { from } else { format!("{from}..{to}") }
}

/// Writes an accepted text so that a `|` in it is not taken for a separator.
pub(crate) fn text_key(pattern: &str) -> String {
    if pattern.contains('|') {
        format!("`{pattern}`")
    } else {
        pattern.to_owned()
    }
}

/// Joins the two sides of a matching question's pair with an arrow, in each language.
pub(crate) fn pair(prompt: Option<&Passages>, answer: &Passages) -> Passages {
    let plain = |side: &Passage| match side.shown() {
        Shown::Html(fragment) => fragment.plain().ok().filter(|_| fragment.loss().is_none()),
        Shown::Plain(_) | Shown::Unrendered => Some(side.text()),
    };
    let html = |side: &Passage| {
        plain(side).map_or_else(
            || side.written().to_owned(),
            |text| partial_escape(text).replace('\n', "<br>"),
        )
    };
    let nothing = Passage::of_cell(String::new());
    let joined = answer.iter().map(|(language, answer)| {
        let prompt = prompt.and_then(|prompt| prompt.get(language)).unwrap_or(&nothing);
        let cell = match plain(prompt).zip(plain(answer)) {
            Some((prompt, answer)) => Passage::of_cell(format!("{prompt} -> {answer}")),
            None => Passage::new(Markup::Html, &format!("{} -&gt; {}", html(prompt), html(answer)))
                .unwrap_or_else(|_| Passage::of_cell(missing("a very long pair"))),
        };
        (language.clone(), cell)
    });
    joined.collect()
}

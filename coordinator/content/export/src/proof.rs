//! Renders a paper as a printable proof: question by question, with its languages side by side, lettered options, and
//! the solutions on separate pages.

mod direction;
pub(crate) mod html;

use papers::{
    ItemKey, Key,
    answer_key::{AnswerKey, FileName, PairLine, words},
    plural,
};
use protocol::{
    ids::OptionId,
    language::Language,
    paper::{Choice, Flow, Item, ItemKind, KindOf, Paper, PaperOrder, Text},
};

use self::html::{Writer, escaped};

/// The text that every proof begins with.
pub const BEGINNING: &str = "<!doctype html>";

const STYLE: &str = include_str!("proof/proof.css");

/// The maximum number of languages side by side. More would leave only a few words per line on A4.
const COLUMNS_MAX: usize = 3;

/// One row of a printed question: the passage, the stem, a part, or an option with its letter.
struct Line<'a> {
    letter: String,
    text: &'a Text,
    body: &'a Flow,
}

impl<'a> Line<'a> {
    fn of(letter: String, choice: &'a Choice) -> Self {
        Self {
            letter,
            text: &choice.text,
            body: &choice.body,
        }
    }
}

/// Renders the proof as one self-contained HTML page, with the solutions if `has_solutions` is set and there is a
/// `key`. The key also supplies the letter that each option had in its source file.
pub fn page(paper: &Paper, key: Option<&AnswerKey>, has_solutions: bool) -> String {
    let main = paper.languages.first().map_or("en", String::as_str);
    let title = paper.title.values().next().map_or_default(|title| escaped(title));
    let writer = Writer { paper };
    let mut page = format!(
        "{BEGINNING}\n<html lang=\"{main}\"><head><meta charset=\"utf-8\"><title>{title}</title><style>{STYLE}</style></head>\
         <body><h1>{title}</h1><p>{}</p>",
        escaped(&summary(paper))
    );
    for (language, text) in paper.instructions() {
        page.extend([
            "<p dir=\"auto\" lang=\"",
            &escaped(&language),
            "\">",
            &escaped(&text).replace('\n', "<br>"),
            "</p>",
        ]);
    }
    let mut section = "";
    for item in &paper.items {
        if item.section != section {
            section = &item.section;
            page.extend(["<h2>", &escaped(section)]);
            for (language, name) in paper
                .section_names(section)
                .into_iter()
                .filter(|(_, name)| !section.starts_with(name))
            {
                page.extend([
                    " · <span lang=\"",
                    &escaped(&language),
                    "\">",
                    &escaped(&name),
                    "</span>",
                ]);
            }
            page.push_str("</h2>");
            if let Some(elective) = key.and_then(|key| key.electives.elective_of(item.no)) {
                page.extend([
                    "<p>Only for candidates who chose <b>",
                    &escaped(elective.as_str()),
                    "</b>.</p>",
                ]);
            }
        }
        page.push_str(&question(item, key, &writer));
    }
    if let Some(key) = key.filter(|_| has_solutions) {
        page.push_str(&solutions(paper, key));
    }
    page + "</body></html>\n"
}

/// Joins several proofs, such as those of a question bank's parts, into one HTML document.
pub fn joined(pages: impl Iterator<Item = String>) -> String {
    let join = |mut all: String, next: String| {
        all.truncate(all.rfind("</body>").unwrap_or(all.len()));
        all + next.split_once("<body>").map_or("", |(_, body)| body)
    };
    pages.reduce(join).unwrap_or_default()
}

fn summary(paper: &Paper) -> String {
    let order = match paper.order {
        PaperOrder::Shuffled => "each candidate gets the questions in another order",
        PaperOrder::Sections => "each candidate gets the questions of a section in another order",
        PaperOrder::Fixed => "every candidate gets the questions in this order",
    };
    let number = match paper.paper.paper.0 {
        0 => String::new(),
        _ => format!("Paper {}. ", paper.paper),
    };
    format!(
        "{number}{}; {order}.",
        plural::counted(paper.items.len(), "question", "questions")
    )
}

fn question(item: &Item, key: Option<&AnswerKey>, writer: &Writer<'_>) -> String {
    let penalty = match item.penalty.as_str() {
        "0" => String::new(),
        penalty => format!(", −{penalty} for a wrong answer"),
    };
    let fixed = if item.is_fixed && !item.kind.options().is_empty() {
        "; options in this order for everybody"
    } else {
        ""
    };
    let in_section = key
        .and_then(|key| key.number_in_section(item.no))
        .map_or_default(|number| format!(" (number {} in its section)", escaped(number)));
    let html = format!(
        "<article><h3>{}{in_section}</h3><p class=\"worth\">{} {}{penalty}; {}{fixed}</p>",
        item.no,
        escaped(&item.marks),
        if item.marks == "1" { "mark" } else { "marks" },
        asked(item)
    );
    html + &tables(&lines(writer.paper, item, key), writer) + "</article>"
}

/// One row of a question, rendered in one language.
pub struct ShownLine {
    /// The row's label, such as an option's letter. Empty for the passage and the stem.
    pub letter: String,
    /// A `<td>` with its language and direction. All text in it is escaped.
    pub cell: String,
}

/// Renders one question for embedding in another page. Returns one list of rows for each language of the paper.
pub fn shown(paper: &Paper, item: &Item) -> Vec<Vec<ShownLine>> {
    let (writer, lines) = (Writer { paper }, lines(paper, item, None));
    let in_language = |language: &String| {
        let shown = lines.iter().map(|line| ShownLine {
            letter: line.letter.clone(),
            cell: writer.cell(language, line.text, line.body),
        });
        shown.collect()
    };
    paper.languages.iter().map(in_language).collect()
}

/// Returns the rows of a question: the passage, the stem, and the options.
fn lines<'a>(paper: &'a Paper, item: &'a Item, key: Option<&AnswerKey>) -> Vec<Line<'a>> {
    static NOTHING: Text = Text::new();
    let about = item
        .stimulus
        .and_then(|place| paper.stimuli.get(usize::from(place)));
    let mut lines = Vec::new();
    lines.extend(about.map(|body| Line {
        letter: String::new(),
        text: &NOTHING,
        body,
    }));
    lines.push(Line {
        letter: String::new(),
        text: &item.stem,
        body: &item.body,
    });
    let mut answers = answers(&item.kind);
    if let Some(letters) = key.and_then(|key| file_letters(item, key.items.get(&item.no)?)) {
        for (line, letter) in answers.iter_mut().zip(letters) {
            line.letter = letter;
        }
        // Sort numbered rows first, in numeric order, and then the lettered rows.
        answers.sort_by_cached_key(|line| (line.letter.parse().unwrap_or(u16::MAX), line.letter.clone()));
    }
    lines.extend(answers);
    lines
}

/// Renders a question's rows in all languages. If the languages need several tables, each column is headed by its
/// language.
fn tables(lines: &[Line<'_>], writer: &Writer<'_>) -> String {
    let all = &writer.paper.languages;
    let mut html = String::new();
    for languages in all.chunks(COLUMNS_MAX) {
        html.push_str("<table>");
        if all.len() > COLUMNS_MAX {
            html.push_str("<tr class=\"languages\"><th></th>");
            for code in languages {
                let name = Language::named(code).map_or(code.as_str(), |known| known.english_name);
                html.extend(["<td lang=\"en\">", &escaped(name), "</td>"]);
            }
            html.push_str("</tr>");
        }
        for line in lines {
            html.extend(["<tr><th>", &escaped(&line.letter), "</th>"]);
            html.extend(
                languages
                    .iter()
                    .map(|language| writer.cell(language, line.text, line.body)),
            );
            html.push_str("</tr>");
        }
        html.push_str("</table>");
    }
    html
}

/// Returns a short instruction on how the question is answered, such as "choose one".
fn asked(item: &Item) -> &'static str {
    match &item.kind {
        KindOf::Choice(_) | KindOf::Dropdown(_) => "choose one",
        KindOf::Choices(_) | KindOf::Select(_) | KindOf::Hottext(_) | KindOf::Hotspot(_) => "choose several",
        KindOf::Number | KindOf::Slider(_) => "give a number",
        KindOf::Text(_) if item.is_marked_by_hand => "write; marked by people",
        KindOf::Text(_) => "write a short text",
        KindOf::Order(_) => "put in order",
        KindOf::Match(_) | KindOf::Associate(_) => "match",
        KindOf::Gaps(_) => "fill the gaps",
        KindOf::Parts(_) => "answer each part",
    }
}

/// Returns the letter or number that each line of [`answers`] has in the QTI source file, if the paper reordered them.
/// Key corrections refer to these labels.
fn file_letters(item: &Item, key: &ItemKey) -> Option<Vec<String>> {
    let names = key.key.names()?;
    let letter = |name: &FileName| {
        (1..=26)
            .contains(&name.place)
            .then(|| char::from(b'A' + name.place - 1).to_string())
    };
    let number = |name: &FileName| (name.place > 0).then(|| name.place.to_string());
    let letters: Option<Vec<String>> = match item.kind {
        KindOf::Match(_) => names
            .first
            .iter()
            .map(number)
            .chain(names.second.iter().map(letter))
            .collect(),
        _ => names.first.iter().map(letter).collect(),
    };
    letters.filter(|letters| letters.len() == answers(&item.kind).len())
}

/// Returns the question's options with their letters. A question in parts also gets a row for each part.
fn answers(kind: &ItemKind) -> Vec<Line<'_>> {
    let KindOf::Parts(parts) = kind else {
        return listed(kind, "");
    };
    let parts = (1..).zip(parts).flat_map(|(number, part)| {
        let asked = Line {
            letter: format!("({number})"),
            text: &part.label,
            body: &part.body,
        };
        std::iter::once(asked).chain(listed(&part.kind, &format!("({number}) ")))
    });
    parts.collect()
}

fn listed<'a, P>(kind: &'a KindOf<P>, before: &str) -> Vec<Line<'a>> {
    let lettered = |place: usize| match u8::try_from(place) {
        Ok(place @ 0..26) => format!("{before}{}", char::from(b'A' + place)),
        Ok(_) | Err(_) => format!("{before}{}", place + 1),
    };
    let choices = |choices: &'a [Choice], mark: &dyn Fn(usize) -> String| -> Vec<Line<'a>> {
        let lines = choices.iter().enumerate();
        lines
            .map(|(place, choice)| Line::of(mark(place), choice))
            .collect()
    };
    match kind {
        KindOf::Match(matched) => {
            let mut lines = choices(&matched.rows, &|place| format!("{before}{}", place + 1));
            lines.extend(choices(&matched.columns, &lettered));
            lines
        }
        KindOf::Gaps(gaps) => choices(&gaps.words, &lettered),
        other => choices(other.options(), &lettered),
    }
}

fn solutions(paper: &Paper, key: &AnswerKey) -> String {
    let mut html = "<section class=\"key\"><h2>Answer key</h2><table>".to_owned();
    let mut row = |place: &str, letters: &str, right: &str| {
        let cells = [
            "<tr><th>",
            place,
            "</th><td>",
            letters,
            "</td><td>",
            &direction::isolated(&escaped(right)),
            "</td></tr>",
        ];
        html.extend(cells);
    };
    for item in &paper.items {
        let right = key
            .items
            .get(&item.no)
            .map(|key| words(item, key, &paper.languages));
        let letters = key.items.get(&item.no).map_or_default(|item_key| {
            match key.layout.as_ref().and_then(|layout| layout.pairs.get(&item.no)) {
                Some(lines) => pair_places(lines, item_key),
                None => letters(item, item_key),
            }
        });
        row(&item.no.to_string(), &letters, &right.unwrap_or_default());
    }
    for section in key.sections.iter().filter(|section| section.minimum.is_some()) {
        let least = section.minimum.map_or_default(|marks| marks.to_string());
        row(
            "",
            "",
            &format!(
                "{}: at least {}",
                section.name,
                plural::counted(least, "mark", "marks")
            ),
        );
    }
    html + "</table></section>"
}

/// Returns the letters of the correct options, as they are labelled in this proof.
fn letters(item: &Item, key: &ItemKey) -> String {
    let own = file_letters(item, key);
    let letter = |option: &OptionId| {
        let place = item.kind.options().iter().position(|one| one.id == *option)?;
        if let Some(letters) = &own {
            return letters.get(place).cloned();
        }
        let place = u8::try_from(place).ok().filter(|place| *place < 26)?;
        Some(char::from(b'A' + place).to_string())
    };
    match key.key.itself() {
        Key::Choice(right) => letter(right).into_iter().collect(),
        Key::Choices(right) => right.iter().filter_map(letter).collect(),
        Key::Order(right) => right.iter().filter_map(letter).collect(),
        _ => String::new(),
    }
}

/// Formats the correct pairs or order by their positions in the paper's source file, as a key correction writes them. The
/// question itself lists the answers in another order, because the file's order would give the solution away.
fn pair_places(lines: &[PairLine], key: &ItemKey) -> String {
    let right = match &key.key {
        Key::Pairs(right) => right,
        Key::Order(right) => {
            let letter = |id| ('A'..='Z').zip(lines).find(|(_, line)| line.column == id);
            let letters: String = right.iter().filter_map(|id| Some(letter(*id)?.0)).collect();
            return format!("in the file: {letters}");
        }
        _ => return String::new(),
    };
    let places = right.pairs.iter().filter_map(|(row, column)| {
        let left = lines.iter().position(|line| line.row == Some(*row))?;
        let right = lines.iter().position(|line| line.column == *column)?;
        Some(format!("{}-{}", left + 1, right + 1))
    });
    format!("in the file: {}", places.collect::<Vec<_>>().join(";"))
}

#[cfg(test)]
mod tests;

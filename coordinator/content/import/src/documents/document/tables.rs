//! Converts tables that only lay out questions or options into lines. Tables that are part of a question's content are
//! kept.

use super::{
    kinds::{Kind, key_in, lone_name},
    labels::{self, Label, Name, Punctuation},
    words::{self, TICKS, after_word},
};
use crate::documents::blocks::{Block, Cell, Line, OBJECT, Row, Style, is_blank, text_of};

/// The number of characters at the end of a line that are searched for a key.
const KEY_REACH: usize = 30;
const OPTIONS: &str = "options|पर्याय|विकल्प";
/// Headers of columns that only sort the questions of a table.
const SORTING: &str = "category|subject|chapter|unit|level|difficulty level|विषय|घटक|प्रकरण|अध्याय";

/// Replaces tables that contain whole questions with their lines, and moves a key at the end of a line onto a line of
/// its own.
pub(super) fn flatten(blocks: Vec<Block>) -> Vec<Block> {
    let mut flat = Vec::new();
    for block in blocks {
        match block {
            Block::Line(line) => flat.extend(split_explanation(line).into_iter().map(Block::Line)),
            Block::Table(rows) => {
                let mut rows = without_spare_columns(&rows).unwrap_or(rows);
                if let Some(heading) = key_heading(&rows) {
                    rows.remove(0);
                    flat.extend([heading, Block::Table(rows)]);
                } else if let Some(captions) = rows.first().and_then(|header| captions(header)) {
                    flat.extend(by_columns(rows, &captions));
                } else if rows.iter().flatten().count() == 1 || holds_questions(&rows) {
                    let body = rows.into_iter().skip_while(|row| is_header(row));
                    flat.extend(flatten(body.flat_map(cells_as_lines).collect()));
                } else {
                    flat.push(Block::Table(rows));
                }
            }
        }
    }
    flat
}

/// Returns a table of questions without the columns that are empty or only sort them, if it has such columns.
fn without_spare_columns(rows: &[Row]) -> Option<Vec<Row>> {
    let header = rows.first()?;
    let titles: Vec<String> = header.iter().map(|cell| text_of(&cell.blocks)).collect();
    let is_option = |title: &String| lone_name(title).is_some() || is_word(title, OPTIONS);
    if !titles.iter().any(is_option) {
        return None;
    }
    let is_full = |row: &&Row| row.len() == header.len();
    let is_spare = |(at, title): (usize, &String)| {
        let is_needed = is_option(title) || is_number_header(title) || is_word(title, words::ANSWER);
        let mut body = rows.iter().skip(1).filter(is_full);
        is_word(title, SORTING) || !is_needed && body.all(|row| row[at].blocks.is_empty())
    };
    let spare: Vec<bool> = titles.iter().enumerate().map(is_spare).collect();
    let narrowed = |row: &Row| -> Row {
        let cells = row
            .iter()
            .enumerate()
            .filter(|(at, _)| !is_full(&row) || !spare[*at]);
        cells.map(|(_, cell)| cell.clone()).collect()
    };
    (spare.contains(&true) && captions(&narrowed(header)).is_some())
        .then(|| rows.iter().map(narrowed).collect())
}

/// Returns the content of a table's first row, if it is nothing but a heading for a list of keys.
fn key_heading(rows: &[Row]) -> Option<Block> {
    let mut blocks = rows
        .first()
        .filter(|_| rows.len() > 1)?
        .iter()
        .flat_map(|cell| &cell.blocks);
    let first = blocks
        .next()
        .filter(|first| Kind::of(first) == Kind::KeyHeading)?;
    blocks.next().is_none().then(|| first.clone())
}

/// Strips a bullet before a label, and any symbol before a key or an explanation. A tick before a label is moved behind
/// the label.
fn without_sign(line: Line) -> Line {
    let is_sign = |sign: char| !sign.is_alphanumeric() && !['(', '[', OBJECT].contains(&sign);
    let rest = line.text.trim_start_matches(is_sign);
    let start = line.text.len() - rest.len();
    let signs = &line.text[..start];
    match Label::at(rest) {
        _ if start == 0 => line,
        Some(_) if signs == "• " => line.after(start),
        Some(label) if signs.contains(TICKS) => {
            let mut moved = line.slice(start..start + label.length);
            moved.push(" ✓ ", Style::default());
            moved.append(&line.after(start + label.length));
            moved
        }
        None if key_in(rest).is_some() || words::has_caption(rest, words::EXPLANATION) => line.after(start),
        _ => line,
    }
}

/// Like [`split_key`], but also splits off an explanation that follows the key on the same line.
fn split_explanation(line: Line) -> Vec<Line> {
    let begins = |at: &usize| {
        [words::EXPLANATION, words::SOLUTION].iter().any(|list| {
            after_word(&line.text[*at..], list).is_some_and(|rest| rest.starts_with(words::is_colon))
        })
    };
    if line.text.contains(words::is_colon)
        && let Some(at) = line
            .text
            .char_indices()
            .skip(1)
            .filter(|(at, first)| first.is_uppercase() || line.text[..*at].ends_with(is_blank))
            .map(|(at, _)| at)
            .find(begins)
    {
        let mut lines = split_key(line.slice(0..at));
        if lines.last().is_some_and(|last| key_in(&last.text).is_some()) {
            lines.push(line.after(at));
            return lines;
        }
    }
    split_key(line)
}

fn split_key(line: Line) -> Vec<Line> {
    let line = without_sign(line);
    let text = line.text.as_str();
    let is_key = |at: &usize| {
        let (before, rest) = text.split_at(*at);
        let is_marked = rest.contains(words::is_colon)
            || after_word(rest.trim_start_matches(['(', '[']), "ans").is_some();
        before.ends_with(is_blank)
            && is_marked
            && key_in(rest).is_some_and(|key| lone_name(key).is_some() || words::truth(key).is_some())
    };
    let start = text
        .char_indices()
        .rev()
        .take(KEY_REACH)
        .map(|(at, _)| at)
        .filter(is_key)
        .min();
    // `1. Ans: b` is an entry in a list of keys, and must not be split.
    let own = Label::of_line(text).map_or(text, |label| text[label.length..].trim_start());
    // In `Your answer: b` the first word belongs to the caption.
    let is_caption = |at: usize| text[..at].trim_end().chars().all(words::is_letter);
    match start {
        Some(at) if key_in(own).is_none() && !is_caption(at) => vec![line.slice(0..at), line.after(at)],
        _ => vec![line],
    }
}

fn is_word(text: &str, list: &str) -> bool {
    after_word(text, list).is_some_and(|rest| rest.chars().all(words::is_separator))
}

/// Returns whether `text` is the header of a column of question numbers, such as `Q. No.`, `Sr. No` or `#`.
pub(super) fn is_number_header(text: &str) -> bool {
    let rest = after_word(text, words::QUESTION).or_else(|| after_word(text, words::SERIAL));
    let rest = rest.map(|rest| rest.trim_start_matches(words::is_separator));
    rest == Some("") || is_word(rest.unwrap_or(text), words::NUMBER)
}

fn is_header(row: &[Cell]) -> bool {
    row.len() > 1
        && row[..2]
            .iter()
            .all(|cell| is_number_header(&text_of(&cell.blocks)))
}

/// For a header such as `No. | Question | A | B | Answer`, returns the prefix to put before the cells of each column.
fn captions(header: &[Cell]) -> Option<Vec<String>> {
    let leading = if is_header(header) {
        vec!["Q. ", ""]
    } else if header.len() > 3
        && is_word(&text_of(&header[0].blocks), words::QUESTION)
        && header
            .iter()
            .filter(|cell| is_word(&text_of(&cell.blocks), words::ANSWER))
            .count()
            == 1
    {
        vec![""]
    } else {
        return None;
    };
    let caption = |cell: &Cell| {
        let text = text_of(&cell.blocks);
        let known = [
            (words::ANSWER, "Ans: "),
            (words::MARKS, "Marks: "),
            (words::EXPLAINING, "Explanation: "),
            // Other remarks are kept from candidates like an explanation, but are not stored as one.
            (words::REMARK, "Explanation: Reference: "),
            (OPTIONS, ""),
        ];
        match lone_name(&text) {
            Some(Name::Letter(letter)) => Some(format!("({letter}) ")),
            Some(Name::Number(number)) => Some(format!("({number}) ")),
            None => known
                .iter()
                .find(|(list, _)| is_word(&text, list))
                .map(|(_, caption)| (*caption).to_owned()),
        }
    };
    leading
        .iter()
        .map(|caption| Some((*caption).to_owned()))
        .chain(header[leading.len()..].iter().map(caption))
        .collect()
}

fn by_columns(rows: Vec<Row>, captions: &[String]) -> Vec<Block> {
    let mut flat = Vec::new();
    for row in rows.into_iter().skip(1).filter(|row| !is_header(row)) {
        if row.len() != captions.len() || is_word(&text_of(&row[0].blocks), words::ANSWER) {
            flat.extend(cells_as_lines(row));
            continue;
        }
        for (mut cell, caption) in row.into_iter().zip(captions) {
            if let Some(Block::Line(line)) = cell.blocks.first_mut() {
                let is_captioned = key_in(&line.text).is_some()
                    || Label::of_line(&line.text).is_some_and(|own| {
                        own.punctuation == Punctuation::QuestionWord
                            || own.punctuation != Punctuation::Stop
                                && Label::at(caption).is_some_and(|label| label.name == own.name)
                    });
                if !is_captioned {
                    prepend(Line::plain(caption), line);
                }
            }
            flat.extend(cell.blocks);
        }
    }
    flatten(flat)
}

fn prepend(mut start: Line, line: &mut Line) {
    start.append(line);
    *line = start;
}

/// Returns the blocks of a row's cells, one after the other. A cell with only a label, or only the word for answer or
/// marks, is joined to the next cell.
pub(super) fn cells_as_lines(row: Row) -> Vec<Block> {
    let mut flat = Vec::new();
    let mut cells = row.into_iter().filter(|cell| !cell.blocks.is_empty()).peekable();
    while let Some(cell) = cells.next() {
        let mark = match cell.blocks.as_slice() {
            [Block::Line(line)] if Name::of(&line.text).is_some() => Some((line, ". ")),
            [Block::Line(line)]
                if is_word(&line.text, words::ANSWER) || is_word(&line.text, words::MARKS) =>
            {
                Some((line, ": "))
            }
            [Block::Line(line)] => Label::of_line(&line.text)
                .filter(|label| label.length == line.text.len())
                .map(|_| (line, " ")),
            _ => None,
        };
        if let (Some((label, mark)), Some(Block::Line(next))) =
            (mark, cells.peek_mut().and_then(|next| next.blocks.first_mut()))
        {
            let mut start = label.clone();
            start.push(mark, Style::default());
            prepend(start, next);
            flat.extend(cells.next().into_iter().flat_map(|next| next.blocks));
        } else {
            flat.extend(cell.blocks);
        }
    }
    flat
}

/// Returns whether the table contains whole questions: it has a key, or its numbers are followed by options. A table of
/// two lists to be matched does not count, because at most its last number is followed by options.
fn holds_questions(rows: &[Row]) -> bool {
    let mut found: Vec<Label> = Vec::new();
    let mut has_key = false;
    for row in rows {
        for line in crate::documents::blocks::lines(&cells_as_lines(row.clone())) {
            match Kind::of_line(line) {
                // A number or letter with a short text is more likely a cell of data.
                Kind::Labelled(label)
                    if label.name.number().is_none()
                        || label.punctuation != Punctuation::Stop
                        || line.text[label.length..].trim().chars().nth(3).is_some() =>
                {
                    let more = labels::within(&line.text)
                        .map(|(_, label)| label)
                        .filter(|more| more.is_like(label));
                    found.extend([label].into_iter().chain(more.take(1)));
                }
                Kind::Key => has_key |= row.len() <= 2,
                _ => {}
            }
        }
    }
    let Some(first) = found.iter().find(|label| label.name.number().is_some()) else {
        return has_key && !found.is_empty();
    };
    let numbers = found.iter().filter(|label| label.is_like(*first)).count();
    let is_question = |three: &&[Label]| {
        three[0].is_like(*first)
            && three[1].is_first()
            && !three[1].is_like(*first)
            && three[2].is_like(three[1])
            && three[2].name != three[1].name
    };
    let questions = found.windows(3).filter(is_question).count();
    has_key || questions > 1 || questions * 2 > numbers
}

/// Converts a table of options into lines. Returns `None` for any other table.
pub(super) fn options(rows: &[Row]) -> Option<Vec<Block>> {
    let label = |block: &Block| Label::at(&block.as_line()?.text);
    let lines: Vec<Block> = rows.iter().cloned().flat_map(cells_as_lines).collect();
    let cells = rows
        .iter()
        .flatten()
        .filter(|cell| !cell.blocks.is_empty())
        .count();
    if let Some(first) = lines.first().and_then(label) {
        let alike = lines
            .iter()
            .filter_map(label)
            .filter(|own| own.is_like(first))
            .count();
        if alike == lines.len() || alike >= cells {
            return Some(lines);
        }
    }
    // A table of answer codes, such as `(a) 2 1 4 3` in matching questions: each row is one option, perhaps below a
    // header.
    let joined = |row: &Row| {
        let mut joined = Line::default();
        for line in row
            .iter()
            .flat_map(|cell| crate::documents::blocks::lines(&cell.blocks))
        {
            joined.append(line);
            joined.push("\u{2003}", Style::default());
        }
        Block::Line(joined.after(0))
    };
    let has_label = |row: &&Row| {
        let text = row.first().map_or_default(|cell| text_of(&cell.blocks));
        Label::at(&text).is_some_and(|label| label.length == text.len())
    };
    (rows.len() > 1 && rows.iter().skip(1).all(|row| has_label(&row)))
        .then(|| rows.iter().map(joined).collect())
}

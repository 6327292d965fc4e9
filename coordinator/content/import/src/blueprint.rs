//! Reads a blueprint from a CSV file or a workbook. Each row says how many questions to draw from a bank, and with
//! which tags. An unknown column is refused, because its author may have meant it as a filter.

use exams::blueprint::{BlueprintRow, ROWS_MAX};

use crate::{
    fault::{ImportErrors, Problem},
    tables::table::{self, Row},
};

const NAMES: &str = "questions, and any of section, tags, unit, topic, difficulty, level, marks and elective";
/// The columns whose cells become tags of the form `column:value`.
const KINDS: [&str; 4] = ["unit", "topic", "difficulty", "level"];
const OTHERS: [&str; 5] = ["questions", "section", "tags", "marks", "elective"];

fn column_of(header: &str) -> String {
    let lower = header.to_lowercase();
    match lower
        .split(|one: char| !one.is_alphabetic())
        .filter(|word| !word.is_empty())
        .collect::<Vec<_>>()[..]
    {
        ["no" | "number", "of", "questions"] | ["questions", ..] | ["count"] => "questions".into(),
        ["marks", "each"] | ["marks", "per", "question"] => "marks".into(),
        ["tag"] => "tags".into(),
        _ => lower.clone(),
    }
}

/// Parses a blueprint from a CSV file or a workbook. Skips a row of totals, and rows that ask for no questions.
pub fn read(bytes: &[u8]) -> Result<Vec<BlueprintRow>, ImportErrors> {
    let place_in = |row: &Row, name: &str| row.cells.iter().position(|cell| column_of(cell) == name);
    let table = table::read(bytes, ROWS_MAX + 1, &|row| place_in(row, "questions").is_some())?;
    let ((header, rows), mut errors) = (table.first()?, table.errors.clone());
    let place_of = |name: &str| place_in(header, name);
    for (place, name) in header
        .cells
        .iter()
        .enumerate()
        .filter(|(_, name)| !name.is_empty())
    {
        if !KINDS
            .iter()
            .chain(&OTHERS)
            .any(|known| place_of(known) == Some(place))
        {
            errors.add(header.line, name, &Problem::BlueprintColumn(NAMES));
        }
    }
    let Some(count) = place_of("questions") else {
        errors.add(header.line, "questions", &Problem::MissingColumn(NAMES));
        return Err(errors);
    };
    let (mut all, mut sum) = (Vec::new(), 0);
    for row in rows {
        if (row.is_total() && row.count(count) == Some(sum))
            || !row.check(&mut errors, |place| Some(header.cell(place)))
        {
            continue;
        }
        let Some(questions) = row.count(count).and_then(|count| u16::try_from(count).ok()) else {
            errors.add(row.line, "questions", &Problem::BlueprintCount);
            continue;
        };
        let filled = |name: &str| place_of(name).filter(|place| !row.cell(*place).is_empty());
        let cell = |name: &str| filled(name).map(|place| row.cell(place));
        let listed = cell("tags")
            .unwrap_or_default()
            .split(';')
            .map(str::trim)
            .filter(|tag| !tag.is_empty());
        let tags = KINDS
            .iter()
            .filter_map(|kind| Some(format!("{kind}:{}", cell(kind)?)))
            .chain(listed.map(Into::into));
        sum += u64::from(questions);
        all.push(BlueprintRow {
            section: cell("section").unwrap_or_default().into(),
            tags: tags.collect(),
            marks: filled("marks").map(|place| row.number(place)),
            elective: cell("elective").map(Into::into),
            questions,
        });
    }
    all.retain(|row| row.questions > 0);
    table.place(&mut errors, place_of);
    if errors.is_empty() { Ok(all) } else { Err(errors) }
}

#[cfg(test)]
mod tests {
    use super::read;

    #[test]
    fn a_title_a_sum_and_a_row_of_none_are_passed_over() {
        let rows = read("Paper I\nSection,Difficulty,Tags,Marks,No. of Questions\nMaths,easy,ratio; new,२,10\nMaths,hard,,,0\nTotal,,,,10\n".as_bytes()).unwrap();
        let [row] = &rows[..] else { panic!("{rows:?}") };
        assert_eq!(row.tags, ["difficulty:easy", "ratio", "new"]);
        assert_eq!((row.marks.as_deref(), row.questions), (Some("2"), 10));
    }

    #[test]
    fn an_unknown_column_and_a_count_in_words_are_named() {
        let errors = read(b"chapter,questions\n1,ten\n").unwrap_err().errors;
        assert_eq!(
            errors
                .iter()
                .map(|one| (one.line, one.column.as_str()))
                .collect::<Vec<_>>(),
            [(1, "chapter"), (2, "questions")]
        );
    }
}

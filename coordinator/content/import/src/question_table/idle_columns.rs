//! Finds the columns that a template leaves over, which can be skipped without asking: those that are empty, and a second
//! key column that contains only notes.

use super::{
    columns::Columns,
    item::{is_kind, keys::names_options},
};
use crate::{
    mapping::{ColumnMapping, SKIP, SKIP_UNKNOWN},
    tables::{header::Header, table::Row, vocabulary::words},
};

/// Resolves the header `row`, and skips the columns that contribute nothing in the `rows` below it.
pub(crate) fn header<'a>(row: &'a Row, rows: &[Row], mapping: &'a ColumnMapping) -> Header<'a> {
    let mut header = Columns::header(row, mapping);
    // A column `Type` may as well say `Theory` or `Easy`. It is then as unknown as any other.
    for (place, cell) in row.cells.iter().enumerate() {
        let names_kinds = || rows.iter().filter(|row| is_kind(row.cell(place))).count() * 2 > rows.len();
        if words(cell).len() == 1
            && !cell.eq_ignore_ascii_case("kind")
            && header.names[place].as_deref() == Some("kind")
            && header.given(place).is_none()
            && !names_kinds()
        {
            header.names[place] = mapping.has(SKIP_UNKNOWN).then(|| SKIP.to_owned());
        }
    }
    header.skip_empty(rows);
    let keys = header.read().filter(|(_, name)| *name == "key");
    if let [first, second] = keys.map(|(place, _)| place).collect::<Vec<_>>()[..]
        && let Some((idle, _)) = [(second, first), (first, second)]
            .into_iter()
            .find(|(idle, other)| has_only_notes(&header, rows, *idle, *other))
    {
        header.names[idle] = Some(SKIP.to_owned());
    }
    header
}

/// Returns whether each filled cell of the key column `idle` names no option, while the key column `other` names one in
/// that row.
fn has_only_notes(header: &Header<'_>, rows: &[Row], idle: usize, other: usize) -> bool {
    let without = |place: usize| {
        let mut trial = header.clone();
        trial.names[place] = None;
        for name in &mut trial.names {
            name.get_or_insert_with(|| SKIP.to_owned());
        }
        Columns::of_header(&trial, "en").ok()
    };
    let Some((by_idle, by_other)) = without(other).zip(without(idle)) else {
        return false;
    };
    let mut filled = rows.iter().filter(|row| !row.cell(idle).is_empty()).peekable();
    header.given(idle).is_none()
        && filled.peek().is_some()
        && filled.all(|row| !names_options(row, &by_idle) && names_options(row, &by_other))
}

#[cfg(test)]
mod tests {
    use papers::answer_key::words;

    use crate::csv::paper;

    /// Returns the first question's key and the warnings, or the errors.
    fn read(table: &str) -> Result<(String, Vec<String>), String> {
        let read = paper(table.as_bytes(), "T").map_err(|errors| errors.to_string())?;
        let item = &read.paper.items[0];
        let key = words(item, &read.key.items[&item.no], &read.paper.languages);
        Ok((key, read.warnings.into_iter().map(|one| one.problem).collect()))
    }

    #[test]
    fn an_empty_column_is_skipped_in_silence_whether_unknown_or_double() {
        let plain = read("stem,a,b,key\nWhich?,Tapi,Mula,B").unwrap();
        for table in [
            "stem,Image,a,b,key,Audio\nWhich?,,Tapi,Mula,B,",
            "stem,a,b,Answer,Correct Answer\nWhich?,Tapi,Mula,,B",
            "stem,a,b,Answer,Correct Answer\nWhich?,Tapi,Mula,B,",
            "Question,Question Text,a,b,key\n,Which?,Tapi,Mula,B",
        ] {
            assert_eq!(read(table).as_ref(), Ok(&plain), "{table}");
        }
        let filled = read("stem,Image,a,b,key\nWhich?,,Tapi,Mula,B\nAnd?,map.png,Tapi,Mula,A");
        assert!(filled.unwrap_err().contains("`Image` is not a column"));
    }

    #[test]
    fn a_second_key_column_is_skipped_only_if_it_contains_no_key() {
        let with = |cells: &str| {
            read(&format!(
                "stem,a,b,Answer,Correct Answer\nWhich?,Tapi,Mula,{cells}"
            ))
        };
        for (cells, idle) in [
            ("The letter itself,B", "Answer"),
            ("B,Write a or b here", "Correct Answer"),
        ] {
            let (key, warnings) = with(cells).unwrap();
            assert!(key.contains("Mula"), "{key}");
            assert_eq!(warnings, [format!("the column `{idle}` was not read")]);
        }
        for cells in ["A,B", "Tapi,B", "1,B", "see above,see below"] {
            assert!(with(cells).unwrap_err().contains("stands twice"), "{cells}");
        }
    }
}

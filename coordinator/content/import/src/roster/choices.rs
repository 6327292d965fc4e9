//! Parses a roster's columns `medium` and `electives`.

use protocol::{
    choices::{ELECTIVES_MAX, Elective, Electives},
    language::Language,
};

use super::{cells::Faults, needs::NOTHING};
use crate::{
    fault::{Problem, excerpt},
    spreadsheet,
    tables::names::compared,
};

/// Returns the code of the language that a cell names, or an empty string if it is empty or says "none". Returns `None`
/// for other values, such as `Semi-English`: schools have mediums in which no paper is written.
pub(super) fn medium(cell: &str) -> Option<String> {
    let words = compared(cell);
    if NOTHING.contains(&words.as_str()) {
        return Some(String::new());
    }
    let name = words.trim_end_matches("medium").trim_end_matches("माध्यम");
    // Only lower case counts as a language code, because `Eng` is an abbreviation of a name.
    let is_code = (2..=3).contains(&cell.len()) && cell.bytes().all(|byte| byte.is_ascii_lowercase());
    let known = Language::named(name).map(|language| language.code);
    known.or(is_code.then_some(cell)).map(str::to_owned)
}

/// Parses names of electives, separated by commas, semicolons or line breaks.
pub(super) fn electives<'a>(cells: impl Iterator<Item = &'a str>, faults: &mut Faults) -> Electives {
    let names = cells.flat_map(|cell| spreadsheet::read(cell).split([',', ';', '،', '\n']));
    let mut electives = Electives::new();
    for name in names.filter(|name| !NOTHING.contains(&compared(name).as_str())) {
        let problem = match name.parse::<Elective>() {
            Ok(elective) if electives.len() < ELECTIVES_MAX || electives.contains(&elective) => {
                electives.insert(elective);
                continue;
            }
            Ok(_) => format!("a candidate has at most {ELECTIVES_MAX} electives; leave some out"),
            Err(error) => format!("`{}`: {error}", excerpt(name.trim())),
        };
        faults.push(("electives", Problem::Message(problem)));
        break;
    }
    electives
}

#[cfg(test)]
mod tests {
    use protocol::{choices::listed, ids::DistrictId};

    use crate::roster::{self, Roster, RosterRow};

    fn read(file: &str, registered: Option<&RosterRow>) -> Roster {
        let districts = [("pune".to_owned(), DistrictId(1))].into();
        roster::read(file.as_bytes(), &districts, &|_| registered.cloned(), "")
    }

    fn chosen(roster: &Roster) -> Vec<String> {
        let choices = roster.rows.iter().map(|row| &row.choices);
        choices
            .map(|one| format!("{}: {}", one.medium, listed(&one.electives)))
            .collect()
    }

    #[test]
    fn mediums_are_read_by_name_or_code_and_other_words_are_reported() {
        let file = "number,name,district,Medium,electives\n1,A,pune,उर्दू,\"Science, lang1-urdu\"\n\
                    2,B,pune,Marathi Medium,social;\n3,C,pune,ks,-\n4,D,pune,Semi-English,\n5,E,pune,NA,\n";
        let roster = read(file, None);
        assert_eq!(
            chosen(&roster),
            ["ur: lang1-urdu, science", "mr: social", "ks: ", ": ", ": "]
        );
        assert_eq!(Vec::from_iter(roster.unknown_mediums), ["Semi-English"]);
    }

    #[test]
    fn a_missing_column_keeps_what_is_registered_and_an_empty_cell_clears_it() {
        let first = read(
            "number,name,district,medium,electives\n1,A,pune,ur,science\n",
            None,
        );
        let second = read("number,medium\n1,mr\n", first.rows.first());
        assert_eq!(chosen(&second), ["mr: science"]);
        assert_eq!(
            chosen(&read("number,electives\n1,\n", first.rows.first())),
            ["ur: "]
        );
    }

    #[test]
    fn several_columns_of_electives_add_up() {
        for headers in [
            "Elective 1,Elective 2",
            "Optional Subject I,Optional Subject II",
            "electives,electives",
        ] {
            let file = format!("number,name,district,{headers}\n1,A,pune,Urdu,Science\n2,B,pune,same,NA\n");
            assert_eq!(chosen(&read(&file, None)), [": science, urdu", ": urdu"]);
            let columns = crate::survey::roster(file.as_bytes(), &crate::mapping::ColumnMapping::default());
            assert!(columns.unwrap().iter().all(|column| column.name.is_some()));
        }
        assert!(
            read("number,name,district,Elective 2\n1,A,pune,Urdu\n", None)
                .rows
                .is_empty()
        );
    }

    #[test]
    fn too_many_electives_and_long_names_are_refused() {
        for cell in ["a;b;c;d;e;f;g;h;i", &"x".repeat(101)] {
            let roster = read(
                &format!("number,name,district,electives\n1,A,pune,{cell}\n"),
                None,
            );
            assert_eq!((roster.rows.len(), &*roster.errors[0].column), (0, "electives"));
        }
    }
}

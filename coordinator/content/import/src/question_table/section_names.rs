//! Collects the translations of section names from columns such as `section_hi` and `section_mr`. A translation is
//! given once for a section, or identically in several rows.

use std::collections::BTreeMap;

use protocol::paper::Text;

use super::{
    columns::Columns,
    item::{Diagnostics, ItemRow},
};
use crate::{fault::Problem, question::questions::SectionNames};

/// Merges the translations from all rows. Two different names in one language are an error, and a missing name is a
/// warning.
pub(crate) fn of_rows<'a>(
    rows: impl Iterator<Item = &'a ItemRow>,
    columns: &Columns,
    diagnostics: &mut Diagnostics<'_>,
) -> SectionNames {
    let mut found: BTreeMap<&str, (u64, Text)> = BTreeMap::new();
    for row in rows {
        let (line, section) = (row.draft.line, row.draft.category.as_deref().unwrap_or_default());
        let (_, names) = found.entry(section).or_insert((line, Text::new()));
        for (language, name) in &row.section_names {
            let first = names.entry(language.clone()).or_insert_with(|| name.clone());
            let why = if section.is_empty() {
                "the question stands in no section; write the section in the main language too".to_owned()
            } else if first == name {
                continue;
            } else {
                format!(
                    "the section `{section}` is called `{first}` in another row; give its name once, or the same each time"
                )
            };
            diagnostics
                .errors
                .add(line, &format!("section_{language}"), &Problem::Message(why));
        }
    }
    found.remove("");
    for (section, (line, names)) in &found {
        for language in columns
            .sections
            .keys()
            .filter(|language| !names.contains_key(*language))
        {
            let why = format!(
                "the section `{section}` has no name in `{language}`, so candidates read this one; write it"
            );
            diagnostics
                .warnings
                .add(*line, &format!("section_{language}"), &Problem::Message(why));
        }
    }
    found
        .into_iter()
        .map(|(section, (_, names))| (section.to_owned(), names))
        .collect()
}

#[cfg(test)]
mod tests {
    use papers::difference::differences;

    use crate::{ImportErrors, csv};

    fn read(first: &str, second: &str) -> Result<csv::Imported, ImportErrors> {
        let table = format!(
            "section,section_mr,kind,key,stem,stem_mr\n{first},number,1,One?,एक?\n{second},number,2,Two?,दोन?\n"
        );
        csv::paper(table.as_bytes(), "T")
    }

    #[test]
    fn a_name_is_given_once_or_the_same_each_time_and_the_key_keeps_the_sections_own() {
        for second in ["Sums,", "Sums,गणित", "same,same"] {
            let imported = read("Sums,गणित", second).unwrap();
            assert_eq!(imported.paper.section_names("Sums")["mr"], "गणित");
            assert_eq!(imported.key.sections[0].name, "Sums");
            assert_eq!(imported.warnings, []);
        }
    }

    #[test]
    fn a_second_name_and_a_name_of_nothing_are_refused() {
        for (second, said) in [("Sums,बेरीज", "is called `गणित`"), (",गणित", "in no section")]
        {
            let found = read("Sums,गणित", second).unwrap_err().to_string();
            assert!(found.contains(said) && found.contains("section_mr"), "{found}");
        }
        let foreign = csv::paper(b"section,section_hi,kind,key,stem\nS,T,number,1,One?\n", "T");
        assert!(foreign.unwrap_err().to_string().contains("stem_hi"));
    }

    #[test]
    fn without_names_nothing_is_added_to_the_paper_and_a_comparison_tells() {
        let (bare, named) = (
            read("Sums,", "Sums,").unwrap(),
            read("Sums,गणित", "Sums,").unwrap(),
        );
        assert!(bare.paper.stimuli.is_empty());
        assert!(bare.warnings[0].problem.contains("no name in `mr`"));
        let found = differences((&bare.paper, &bare.key), (&named.paper, &named.key));
        assert_eq!(found[0], "question 1: its section's name in another language");
    }

    #[test]
    fn a_paper_in_marathi_alone_may_name_its_sections_with_the_code() {
        let imported =
            csv::paper("section_mr,kind,key,stem_mr\nगणित,number,1,एक?\n".as_bytes(), "T").unwrap();
        assert_eq!(imported.paper.items[0].section, "गणित");
    }
}

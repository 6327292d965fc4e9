//! Reads the column `minimum`. A section has one minimum, which may be written in any of its rows. Electives that share
//! a section's name share its minimum, unless each gives its own.

use std::collections::BTreeMap;

use protocol::choices::Elective;
use qti::marks::Marks;

use crate::{
    draft::Draft,
    fault::{ImportErrors, Problem},
    question::questions::electives::section_name,
};

/// For each elective of a section, the first question that states the section's minimum marks, or else the first
/// question.
type ByElective<'a> = BTreeMap<Option<Elective>, &'a Draft>;

/// Returns each section's minimum marks. They are keyed by the section's name, and also by the name that each
/// elective's part of it may get, such as `Language I (urdu)`.
pub(super) fn of_drafts<'a>(
    drafts: impl Iterator<Item = &'a Draft>,
    errors: &mut ImportErrors,
) -> BTreeMap<String, Marks> {
    let mut sections: BTreeMap<&str, ByElective<'_>> = BTreeMap::new();
    for draft in drafts {
        let Some(section) = &draft.category else {
            continue;
        };
        let elective = draft.elective.as_ref().and_then(|name| name.parse().ok());
        let first = sections
            .entry(section)
            .or_default()
            .entry(elective)
            .or_insert(draft);
        match (first.minimum, draft.minimum) {
            (None, Some(_)) => *first = draft,
            (Some(earlier), Some(later)) if earlier != later => {
                errors.add(
                    draft.line,
                    "minimum",
                    &Problem::OtherMinimum(section.clone(), first.line),
                );
            }
            _ => {}
        }
    }
    let mut minimums = BTreeMap::new();
    for (section, electives) in sections {
        let mut given = electives.values().filter_map(|draft| draft.minimum);
        let Some(first) = given.next() else {
            continue;
        };
        let shared = given.all(|other| other == first).then_some(first);
        minimums.insert(section.to_owned(), first);
        for (elective, draft) in electives {
            if let Some(minimum) = draft.minimum.or(shared) {
                minimums.extend(elective.map(|elective| (section_name(section, &elective), minimum)));
            } else {
                let problem = format!(
                    "the electives of section `{section}` have different minimums; give one here too, or 0"
                );
                errors.add(draft.line, "minimum", &Problem::Message(problem));
            }
        }
    }
    minimums
}

#[cfg(test)]
mod tests {
    use crate::csv::paper;

    #[test]
    fn electives_of_a_section_share_a_minimum_unless_each_has_its_own() {
        let read = |[urdu, hindi, sindhi]: [&str; 3]| {
            let file = format!(
                "section,elective,minimum,marks,key,stem,a,b\nL,Urdu,{urdu},5,A,Who?,x,y\nL,Hindi,{hindi},5,A,Who?,x,y\n\
                 L,Sindhi,{sindhi},5,A,Who?,x,y\n"
            );
            let sections = paper(file.as_bytes(), "T").ok()?.key.sections;
            sections
                .iter()
                .map(|section| Some(section.minimum?.to_string()))
                .collect::<Option<Vec<_>>>()
        };
        assert_eq!(read(["", "2", ""]).unwrap(), ["2", "2", "2"]);
        assert_eq!(read(["1", "2", "0"]).unwrap(), ["1", "2", "0"]);
        assert_eq!(read(["1", "2", ""]), None);
    }
}

//! The electives of a file's questions. Keys and results know a section by its name alone, so each section has one elective at most.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    choices::{Elective, ElectiveItems},
    paper::Item,
};

/// Renames `Language I` to `Language I (urdu)` where several electives share the name. Returns the former names by the new ones.
pub(super) fn separate_sections(items: &mut [Item], electives: &ElectiveItems) -> BTreeMap<String, String> {
    let mut owners: BTreeMap<String, BTreeSet<_>> = BTreeMap::new();
    for item in &*items {
        owners
            .entry(item.section.clone())
            .or_default()
            .insert(electives.elective_of(item.no));
    }
    let mut renamed = BTreeMap::new();
    for item in items {
        let Some(elective) = electives.elective_of(item.no) else {
            continue;
        };
        if item.section.is_empty() {
            item.section = elective.to_string();
        } else if owners[&item.section].len() > 1 {
            let name = section_name(&item.section, elective);
            renamed.insert(name.clone(), std::mem::replace(&mut item.section, name));
        }
    }
    renamed
}

/// What results call one elective's part of a shared section.
pub(crate) fn section_name(section: &str, elective: &Elective) -> String {
    format!("{section} ({elective})")
}

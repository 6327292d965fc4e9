//! Separates the sections of different electives. Keys and results identify a section by its name alone, so each
//! section may belong to at most one elective.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    choices::{Elective, ElectiveItems},
    paper::Item,
};

/// Renames `Language I` to `Language I (urdu)` if several electives share the name. Returns a map from each new name to
/// the former one.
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

/// Returns the name that results use for one elective's part of a shared section.
pub(crate) fn section_name(section: &str, elective: &Elective) -> String {
    format!("{section} ({elective})")
}

//! What an edition's manifest says differently from the manifest before it. Each takes the exam's details as they are at its approval, and one
//! person can change those. So the manifests are compared, whichever command made the change.

use std::collections::BTreeMap;

use exams::edition::{ClosedSitting, Manifest};

use super::sheets::quoted;

/// One line for each detail of the exam, a closed sitting or a district that `after` changes or leaves out, and for each new district.
pub fn differences(before: &Manifest, after: &Manifest) -> Vec<String> {
    let now = details(after);
    let changed = details(before)
        .into_iter()
        .filter_map(|(what, old)| match now.get(&what) {
            Some(new) if *new == old => None,
            Some(new) => Some(format!("{what} was {} and is {}", quoted(&old), quoted(new))),
            None => Some(format!("{what} was {} and is left out", quoted(&old))),
        });
    let added = after
        .districts
        .iter()
        .filter(|(id, _)| !before.districts.contains_key(id));
    changed
        .chain(added.map(|(id, name)| format!("district {id}, {}, is new", quoted(name))))
        .collect()
}

/// What every edition repeats, by name. The other fields describe only their own edition.
fn details(manifest: &Manifest) -> BTreeMap<String, String> {
    let mut all = BTreeMap::from([
        ("the exam's title".to_owned(), manifest.title.clone()),
        ("the board's name".to_owned(), manifest.board.clone()),
    ]);
    for (id, sitting) in &manifest.sittings {
        // Only two officers change an answer key, and a publication lists each correction by its questions.
        let ClosedSitting {
            title,
            paper,
            sealed,
            key_version: _,
            key_hash: _,
            attempts: _,
        } = sitting;
        all.extend([
            (format!("the title of sitting {id}"), title.clone()),
            (format!("the paper of sitting {id}"), format!("{paper}, {sealed}")),
        ]);
    }
    let districts = manifest.districts.iter();
    all.extend(districts.map(|(id, name)| (format!("the name of district {id}"), name.clone())));
    all
}

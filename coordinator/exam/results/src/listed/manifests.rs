//! Compares an edition's manifest with the previous manifest. Each manifest copies the exam's details at the time of
//! its approval, and one person alone can change those details. Comparing the manifests finds every such change,
//! whichever command made it.

use std::collections::BTreeMap;

use exams::edition::{ClosedSitting, Manifest};

use super::sheets::quoted;

/// Returns one line for each detail of the exam, a closed sitting or a district that `after` changes or leaves out, and
/// for each new district.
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

/// Returns the details that every edition's manifest repeats, keyed by their English description. The other fields
/// describe only their own edition.
fn details(manifest: &Manifest) -> BTreeMap<String, String> {
    let mut all = BTreeMap::from([
        ("the exam's title".to_owned(), manifest.title.clone()),
        ("the board's name".to_owned(), manifest.board.clone()),
    ]);
    for (id, sitting) in &manifest.sittings {
        // The key's fields are skipped: changing a key needs two officers, and a publication lists each correction by
        // question.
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

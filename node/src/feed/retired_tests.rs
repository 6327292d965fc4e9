//! Finds the stored documents of the tests that the centre has retired. No list names them, because tests are many: see
//! [`RetiredTests`]. Pure.

use std::collections::BTreeSet;

use protocol::{
    exam::ExamId,
    feed::{Document, DocumentKey, RetiredTests, TestDocuments},
    ids::Revision,
    sitting::Sitting,
};

use super::{Documents, Stored};

/// Returns the keys of the documents that the stored list retires.
pub(super) fn keys(documents: &Documents) -> BTreeSet<DocumentKey> {
    keys_under(documents.get(&DocumentKey::RetiredTests), documents, |_| false)
}

/// Returns the keys of the retired documents that may leave the disk. A test stays while `is_logged` is true for any of
/// its sittings, but its people leave at once.
pub(super) fn erasable(documents: &Documents, is_logged: impl Fn(&Sitting) -> bool) -> BTreeSet<DocumentKey> {
    let mut all = keys(documents);
    all.retain(|key| matches!(key, DocumentKey::Entrants(..)));
    all.extend(keys_under(
        documents.get(&DocumentKey::RetiredTests),
        documents,
        is_logged,
    ));
    all
}

/// Returns the keys of the documents that `list` retires, except those of a test with a sitting that `stays`. Of a test
/// that is not walled, only the notice retires.
pub(super) fn keys_under(
    list: Option<&Stored>,
    documents: &Documents,
    stays: impl Fn(&Sitting) -> bool,
) -> BTreeSet<DocumentKey> {
    let Some((listed_at, list)) = list.and_then(as_list) else {
        return BTreeSet::new();
    };
    let entries = || documents.values().filter_map(Stored::unless_page);
    let (mut over, mut walled) = (BTreeSet::<ExamId>::new(), BTreeSet::<ExamId>::new());
    for entry in entries().filter(|entry| entry.revision < listed_at) {
        if let Document::Test(exam, notice) = &entry.document
            && !list.current.contains(exam)
        {
            over.insert(*exam);
            walled.extend(notice.is_walled.then_some(*exam));
        }
    }
    if over.is_empty() {
        return BTreeSet::new();
    }
    for entry in entries() {
        if let Some(sitting) = entry.document.as_sitting()
            && let Some(exam) = sitting.exam().filter(|exam| over.contains(exam))
            && (entry.revision >= listed_at || sitting.closes >= list.before || stays(sitting))
        {
            over.remove(&exam);
            walled.remove(&exam);
        }
    }
    let whole = TestDocuments::new(walled, entries().filter_map(|entry| entry.document.as_sitting()));
    let held = documents.keys().copied().filter(|key| whole.covers(*key));
    held.chain(over.into_iter().map(DocumentKey::Test)).collect()
}

fn as_list(stored: &Stored) -> Option<(Revision, &RetiredTests)> {
    match &stored.unless_page()?.document {
        Document::RetiredTests(list) => Some((stored.revision(), list)),
        _ => None,
    }
}

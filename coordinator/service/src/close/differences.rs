//! Reads an exam's differences, which are the changes made after it opened. They appear in previews, in the exported
//! list `changes`, and in the editions that sign them.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

use cluster::raft::Centre;
use exams::difference::{Attention, Difference, FirstStart, Origin, field};
use ops_api::close::differences::{DifferenceGroup, DifferenceRow, Differences};
use protocol::{exam::ExamId, ids::CandidateId};
use state::{
    State,
    differences::{Arrival, Recorded},
};

pub(crate) const READ_AT_ONCE: usize = 500;
/// The maximum number of changes in one group that a preview shows with their values.
const GROUP_ROWS_MAX: usize = 500;

pub(crate) const COLUMNS: [&str; 7] = ["time", "by", "number", "about", "field", "old", "new"];

/// Iterates over the differences with the given `numbers`, a page at a time. Fetching a page may block on the disk.
fn pages(
    centre: Centre,
    list: (ExamId, Arrival),
    numbers: Range<u64>,
) -> impl Iterator<Item = Vec<Recorded>> {
    numbers.clone().step_by(READ_AT_ONCE).map(move |from| {
        let page = from..numbers.end.min(from + READ_AT_ONCE as u64);
        centre.read(|state| state.differences_in(list, page).cloned().collect())
    })
}

pub(crate) fn all_pages(centre: Centre, list: (ExamId, Arrival)) -> impl Iterator<Item = Vec<Recorded>> {
    let count = centre.read(|state| state.difference_count(list));
    pages(centre, list, 0..count)
}

/// Returns the changes with the given `numbers` from the exam's list of changes that arrived before a closing. Blocks
/// the thread.
pub(crate) fn before_closing(centre: Centre, exam: ExamId, numbers: Range<u64>) -> Vec<Difference> {
    let all = pages(centre, (exam, Arrival::BeforeClosing), numbers).flatten();
    all.map(|one| one.difference).collect()
}

/// Returns a table of all the exam's differences, with one row for each changed field, a page at a time.
pub(crate) fn table(centre: Centre, exam: ExamId) -> impl Iterator<Item = Vec<Vec<String>>> {
    let both = [Arrival::BeforeClosing, Arrival::AfterClosing]
        .map(|arrival| all_pages(centre.clone(), (exam, arrival)));
    both.into_iter().flatten().map(move |page| {
        let mut rows = Vec::new();
        for Recorded { difference: one, .. } in page {
            let number = one.candidate.map_or_default(|id| id.to_string());
            let about = centre.read(|state| subject(state, exam, &one));
            let head = [state::time_in_india(one.at), one.by, number, about];
            let changes = one.changes.into_iter();
            rows.extend(changes.map(|change| [&head[..], &[change.field, change.old, change.new]].concat()));
        }
        rows
    })
}

/// Arranges differences for a preview: unusual ones are listed singly, and the rest are grouped. A candidate who is
/// missing from `starts` has not begun. Blocks the thread.
pub(crate) fn arrange(
    centre: &Centre,
    exam: ExamId,
    all: Vec<Difference>,
    starts: &BTreeMap<CandidateId, FirstStart>,
) -> Differences {
    let (count, mut unusual, mut groups) = (all.len() as u64, Vec::new(), BTreeMap::new());
    for one in all {
        let start = one.candidate.and_then(|id| starts.get(&id).copied());
        let attention = one.attention(start.unwrap_or(FirstStart::Never));
        let shown = |one| centre.read(|state| row(state, exam, one, attention));
        if !attention.is_grouped() {
            unusual.push(shown(one));
            continue;
        }
        let group = groups.entry((attention, one.group_title()));
        let group = group.or_insert_with_key(|(_, title)| DifferenceGroup {
            attention,
            title: title.clone(),
            count: 0,
            by: BTreeSet::new(),
            candidates: BTreeSet::new(),
            first: Vec::new(),
        });
        group.count += 1;
        group.by.insert(one.by.clone());
        group.candidates.extend(one.candidate);
        if group.first.len() < GROUP_ROWS_MAX {
            group.first.push(shown(one));
        }
    }
    // Changes of names come first, so that a flood of other changes cannot hide that a person was swapped.
    unusual.sort_by_key(|one| {
        (
            one.attention,
            one.changes.iter().all(|change| change.field != field::NAME),
        )
    });
    let mut groups: Vec<_> = groups.into_values().collect();
    groups.sort_by_key(|group| (group.attention, group.count));
    Differences {
        exam: centre
            .read(|state| state.exam(exam).map(|one| one.name.clone()))
            .unwrap_or_default(),
        count,
        unusual,
        groups,
    }
}

fn row(state: &State, exam: ExamId, one: Difference, attention: Attention) -> DifferenceRow {
    let is_lone_plan = one.candidate.is_none() && one.places.is_empty() && one.origin == Origin::Alone;
    let planned = one.sitting.filter(|_| is_lone_plan);
    DifferenceRow {
        attention,
        subject: subject(state, exam, &one),
        touched: planned.map_or_default(|id| state.touched_by_plan(id)),
        at: one.at.0,
        by: one.by,
        candidate: one.candidate,
        changes: one.changes,
    }
}

fn subject(state: &State, exam: ExamId, one: &Difference) -> String {
    let registered = one.candidate.and_then(|id| state.registered(exam, id));
    registered.map_or_else(|| one.subject(), |row| row.registration.name.clone())
}

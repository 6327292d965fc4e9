//! Compares two results of one exam, for the officer who approves the change between them.

use ops_api::{
    CHANGES_NAMED_MAX,
    operations::exam_results::{ResultDifference, StatusChange},
};
use results::{Row, Status};

use super::view::View;

pub(super) fn between(before: &View, after: &View) -> ResultDifference {
    let mut found = ResultDifference {
        before: before.results.counts(),
        ..ResultDifference::default()
    };
    // Those who lose most come first.
    let mut named: [Vec<StatusChange>; 3] = Default::default();
    for (place, (entry, new)) in after
        .sheets
        .table
        .entries()
        .iter()
        .zip(&after.results.rows)
        .enumerate()
    {
        let old = before
            .sheets
            .table
            .place_of(entry.candidate)
            .map(|place| &before.results.rows[place]);
        let (from, marks_before) = (old.map(|old| old.status), old.and_then(Row::marks));
        found.other_marks += u32::from(marks_before != new.marks());
        if from == Some(new.status) {
            continue;
        }
        let (did, does) = (from == Some(Status::Qualified), new.status == Status::Qualified);
        found.other_status += 1;
        found.no_longer_qualified += u32::from(did);
        found.now_qualified += u32::from(does);
        let list = &mut named[if did { 0 } else { 2 - usize::from(does) }];
        if list.len() < CHANGES_NAMED_MAX {
            list.push(StatusChange {
                candidate: entry.candidate,
                name: after.sheets.names[place].name.to_string(),
                from,
                to: new.status,
                marks_before,
                marks_after: new.marks(),
            });
        }
    }
    found.candidates = named.into_iter().flatten().take(CHANGES_NAMED_MAX).collect();
    found
}

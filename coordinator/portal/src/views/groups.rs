//! Chooses the shifts and districts whose counts the public sees.
//!
//! Neighbours know who sat where, so "none of them passed" is the result of each. The rule applies when a file is shown,
//! and thus covers the files of older centres too.
//!
//! Known gap: the exam's totals are signed and public. They reveal each result if nobody or everybody passed, and two
//! publications' totals reveal how many passed a resit between them. Shifts are not compared with districts.

use std::collections::BTreeMap;

use results::{
    Status,
    summary::{Counts, GroupMarks, SittingResult},
};

/// The fewest who pass, and the fewest who fail, in a group that is shown. The only one who passed would know the result
/// of all others.
const EACH_SIDE_MIN: u32 = 2;

pub(super) fn districts(all: &BTreeMap<String, Counts>, total: &Counts) -> BTreeMap<String, Counts> {
    let groups = all
        .iter()
        .map(|(name, counts)| ((name.clone(), counts.clone()), counts.clone()));
    shown(groups.collect(), total).into_iter().collect()
}

pub(super) fn shifts(all: &[SittingResult], total: &Counts) -> Vec<SittingResult> {
    let counts = |one: &SittingResult, marks: Option<&GroupMarks>| -> Counts {
        match marks.and_then(|marks| marks.passed) {
            Some(passed) => [
                (Status::Qualified, passed),
                (Status::NotQualified, one.counted.saturating_sub(passed)),
            ]
            .into(),
            None => [(Status::Scored, one.counted)].into(),
        }
    };
    let groups = all
        .iter()
        .filter(|one| !reveals(&counts(one, one.before.as_ref())))
        .map(|one| (one.clone(), counts(one, one.after.as_ref())));
    // A shift's statistics have only declared marks, so those who are held back are in no shift's remainder.
    let mut declared = total.clone();
    declared.retain(|status, _| !matches!(status, Status::Withheld | Status::Disqualified));
    let mut rows = shown(groups.collect(), &declared);
    rows.sort_by_key(|one| one.sitting);
    rows
}

/// Leaves out the groups that reveal their members' results. Subtraction from `total` gives the sum of what is left out,
/// so the smallest other groups follow until that sum reveals nothing either.
fn shown<T>(mut groups: Vec<(T, Counts)>, total: &Counts) -> Vec<T> {
    groups.retain(|(_, counts)| counts == total || !reveals(counts));
    groups.sort_by_key(|(_, counts)| std::cmp::Reverse(counts.values().sum::<u32>()));
    while !groups.is_empty() && reveals(&remainder(&groups, total)) {
        groups.pop();
    }
    groups.into_iter().map(|(group, _)| group).collect()
}

fn remainder<T>(groups: &[(T, Counts)], total: &Counts) -> Counts {
    let rest = total.iter().map(|(status, count)| {
        let shown: u32 = groups.iter().filter_map(|(_, counts)| counts.get(status)).sum();
        (*status, count.saturating_sub(shown))
    });
    rest.collect()
}

/// Whether a group's counts tell the result of each member who has one.
fn reveals(counts: &Counts) -> bool {
    let count = |status| counts.get(&status).copied().unwrap_or_default();
    match (count(Status::Qualified), count(Status::NotQualified)) {
        (0, 0) => count(Status::Scored) == 0 && count(Status::Withheld) + count(Status::Disqualified) > 0,
        (passed, failed) => passed.min(failed) < EACH_SIDE_MIN,
    }
}

#[cfg(test)]
mod tests {
    use protocol::ids::SittingId;
    use results::{OutOf, Points};

    use super::*;

    fn counts((passed, failed): (u32, u32)) -> Counts {
        [(Status::Qualified, passed), (Status::NotQualified, failed)].into()
    }

    fn shift(id: u32, (passed, failed): (u32, u32)) -> SittingResult {
        let marks = GroupMarks {
            mean: OutOf {
                total: Points::ONE,
                max: Points::ONE,
            },
            passed: Some(passed),
            at_least: Vec::new(),
        };
        SittingResult {
            sitting: SittingId(id),
            counted: passed + failed,
            before: Some(marks.clone()),
            after: Some(marks),
            ..SittingResult::default()
        }
    }

    #[test]
    fn no_shift_or_district_tells_the_result_of_each_member_even_by_subtraction() {
        type PassedAndFailed = (u32, u32);
        let cases: [(&[PassedAndFailed], &[u32]); 5] = [
            (&[(400, 500), (300, 500), (2, 30)], &[0, 1, 2]),
            (&[(400, 500), (300, 500), (0, 32)], &[0]),
            (&[(400, 500), (300, 500), (32, 0)], &[0]),
            (&[(400, 500), (300, 500), (1, 31)], &[0]),
            (&[(400, 500), (300, 500), (0, 32), (32, 0)], &[0, 1]),
        ];
        for (groups, expected) in cases {
            let total = counts(
                groups
                    .iter()
                    .fold((0, 0), |sum, one| (sum.0 + one.0, sum.1 + one.1)),
            );
            let numbered = || (0..).zip(groups.iter().copied());
            let rows: Vec<_> = numbered().map(|(id, one)| shift(id, one)).collect();
            let ids: Vec<u32> = shifts(&rows, &total).iter().map(|one| one.sitting.0).collect();
            assert_eq!(ids, expected, "{groups:?}");
            let named = numbered()
                .map(|(id, one)| (id.to_string(), counts(one)))
                .collect();
            let ids: Vec<u32> = districts(&named, &total)
                .keys()
                .map(|name| name.parse().unwrap())
                .collect();
            assert_eq!(ids, expected, "{groups:?}");
        }
    }

    #[test]
    fn small_shifts_that_the_file_lacks_are_covered_too() {
        let rows = [shift(1, (400, 500)), shift(2, (300, 500))];
        assert_eq!(shifts(&rows, &counts((700, 1_040))).len(), 1);
    }

    #[test]
    fn a_district_whose_only_candidate_is_disqualified_is_left_out() {
        let mut total = counts((40, 50));
        total.insert(Status::Disqualified, 1);
        let all = [
            ("Beed".to_owned(), [(Status::Disqualified, 1)].into()),
            ("Latur".to_owned(), counts((10, 20))),
            ("Pune".to_owned(), counts((30, 30))),
        ];
        assert_eq!(
            districts(&all.into(), &total).into_keys().collect::<Vec<_>>(),
            ["Pune"]
        );
    }
}

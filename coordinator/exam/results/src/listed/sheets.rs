//! How an answer sheet differs from the sheet that it replaces, for the officers who approve an edition and for the auditor.

use std::collections::{BTreeMap, BTreeSet};

use exams::{
    edition::Scope,
    sheet::{Sheet, SheetAttempt},
};
use protocol::{
    ids::{ItemNo, SittingId},
    wording::first_few,
};

/// Returns whether a changed sheet is a routine effect of admitting a district's late logs. It is if the candidate
/// belongs to that district, and the logs only add or continue attempts sat there. That can affect thousands of sheets,
/// so a report may just count them. It must name every other changed sheet.
pub fn is_routine(scope: &Scope, before: &Sheet, after: &Sheet) -> bool {
    let Scope::Logs(district) = scope else {
        return false;
    };
    let is_continued = |old: &SheetAttempt| {
        after
            .attempt(old.sitting)
            .is_some_and(|new| old == new || old.receipt.is_none())
    };
    let was_sat_there = |new: &SheetAttempt| {
        before.attempt(new.sitting) == Some(new)
            || new.place.as_ref().is_none_or(|place| place.district == *district)
    };
    !scope.is_outside(Some(before.district))
        && (&before.medium, &before.seat[0]) == (&after.medium, &after.seat[0])
        && before.attempts.iter().all(is_continued)
        && after.attempts.iter().all(was_sat_there)
}

/// Describes how two sheets differ apart from their attempts, or returns `None` if they do not. It omits the names of
/// hall and seat, so that candidates who moved together get the same text.
pub fn differences_beside_attempts(before: &Sheet, after: &Sheet) -> Option<String> {
    let [old, new] = [before, after].map(|one| Sheet {
        seat: [one.seat[0].clone(), String::new(), String::new()],
        attempts: Vec::new(),
        ..one.clone()
    });
    if old == new {
        return (before.seat != after.seat).then(|| "another hall or seat".to_owned());
    }
    Some(differences(&old, &new))
}

pub(super) fn quoted(value: &str) -> String {
    if value.is_empty() {
        "empty".into()
    } else {
        format!("`{value}`")
    }
}

fn other_place(before: &SheetAttempt, after: &SheetAttempt) -> Option<String> {
    let places = [before.place.as_ref()?, after.place.as_ref()?];
    let [old, new] = places.map(|one| {
        format!(
            "{} in district {}",
            quoted(one.seat.join(" ").trim()),
            one.district
        )
    });
    (old != new).then(|| format!("the place in sitting {} was {old} and is {new}", after.sitting))
}

/// Returns a sheet's fields other than the answers, as pairs of description and value.
fn facts(one: &Sheet) -> [(&'static str, String); 10] {
    let attempt = |one: &SheetAttempt| {
        let electives = one.electives.iter().map(ToString::to_string);
        [format!("sitting {}", one.sitting)]
            .into_iter()
            .chain(electives)
            .collect::<Vec<_>>()
            .join(" ")
    };
    [
        ("the category", one.category.clone()),
        ("the disability", one.disability.to_string()),
        ("the date of birth", one.date_of_birth.clone()),
        ("the medium", one.medium.clone()),
        ("the seat", one.seat.join(" ").trim().to_owned()),
        ("the district", one.district.to_string()),
        ("the name's hash", one.name_hash.to_string()),
        ("the removal", one.removed.to_string()),
        ("the sitting", one.sitting.map_or_default(|id| id.to_string())),
        (
            "the list of attempts",
            one.attempts.iter().map(attempt).collect::<Vec<_>>().join(", "),
        ),
    ]
}

pub(crate) fn differences(before: &Sheet, after: &Sheet) -> String {
    let changed = facts(before)
        .into_iter()
        .zip(facts(after))
        .filter(|(old, new)| old != new);
    let mut found: Vec<_> = changed
        .map(|((what, old), (_, new))| format!("{what} was {} and is {}", quoted(&old), quoted(&new)))
        .collect();
    found.extend(
        after
            .attempts
            .iter()
            .filter_map(|one| other_place(before.attempt(one.sitting)?, one)),
    );
    let answers = |sheet: &Sheet| -> BTreeMap<(SittingId, ItemNo), _> {
        let all = sheet.attempts.iter().flat_map(|one| {
            one.answers()
                .into_iter()
                .map(|(no, given)| ((one.sitting, no), given))
        });
        all.collect()
    };
    let (old, new) = (answers(before), answers(after));
    // Skip attempts that are new: every answer in them was blank before, so listing them adds nothing.
    let places = old
        .keys()
        .chain(new.keys())
        .filter(|(sitting, _)| before.attempt(*sitting).is_some());
    let mut questions = BTreeMap::<_, Vec<ItemNo>>::new();
    for place in places.collect::<BTreeSet<_>>() {
        let what = match (old.get(place), new.get(place)) {
            (old, new) if old == new => continue,
            (None, _) => ("was blank and is filled in", "were blank and are filled in"),
            (_, None) => ("was answered and is blank", "were answered and are blank"),
            _ => ("has another answer", "have other answers"),
        };
        questions.entry((place.0, what)).or_default().push(place.1);
    }
    found.extend(
        questions
            .into_iter()
            .map(|((_, (one, many)), items)| match items[..] {
                [only] => format!("question {only} {one}"),
                _ => format!("questions {} {many}", first_few(&items, usize::MAX)),
            }),
    );
    if found.is_empty() {
        return "its seat, its times or its receipt changed".into();
    }
    found.join("; ")
}

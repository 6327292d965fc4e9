//! Files that are well signed and absurd. `verify` may refuse them or find faults, and must never panic.

use exams::{Stage, edition::Scope, tlog::ProofFile};
use proptest::{prelude::*, sample::Index};
use protocol::{hash::Hash, ids::SittingId};
use serde_json::{Value, json};

use super::{
    assertions::assert_stands,
    exam::Exam,
    samples::{attempt, ids, item, plain_key, scoring, sheet, with},
};
use crate::{
    candidate_file::Extra,
    publication::json,
    verify::{self, AuditSet, Evidence},
};

fn absurd() -> impl Strategy<Value = Value> {
    let all = json!([
        0, 1, 2, 3, 9, 255, 65_535, u32::MAX, i64::MAX, i64::MIN, u64::MAX, null, true, [], {}, "", "0", "1v1", "9v9", "1000", "0.0001",
        "-100000000", "100000000", "79228162514264337593543950335", "-0.0000000000000000000000000001", "100%", "ऱ-z", "dropped",
        "bonus", "by_hand", "base", {"pairs": {"pairs": [], "each": "1000"}}, {"shares": {"1": "-100"}}, [null, null]
    ]);
    prop::sample::select(all.as_array().unwrap().clone())
}

fn pointers(value: &Value, own: String, all: &mut Vec<String>) {
    match value {
        Value::Array(items) => items
            .iter()
            .enumerate()
            .for_each(|(place, one)| pointers(one, format!("{own}/{place}"), all)),
        Value::Object(fields) => fields
            .iter()
            .for_each(|(name, one)| pointers(one, format!("{own}/{name}"), all)),
        _ => {}
    }
    all.push(own);
}

/// Replaces one part of some JSON. It prefers a part of the same type, because most others cannot even be parsed.
fn spoiled(text: &str, (place, new): &(Index, Value)) -> String {
    let (mut value, mut all) = (serde_json::from_str::<Value>(text).unwrap(), Vec::new());
    pointers(&value, String::new(), &mut all);
    let is_alike = |pointer: &&String| {
        value.pointer(pointer).map(std::mem::discriminant) == Some(std::mem::discriminant(new))
    };
    let alike: Vec<_> = all.iter().filter(is_alike).cloned().collect();
    *value
        .pointer_mut(place.get::<String>(if alike.is_empty() { &all } else { &alike }))
        .unwrap() = new.clone();
    value.to_string()
}

fn spoil<T: serde::Serialize + serde::de::DeserializeOwned>(value: &mut T, how: &(Index, Value)) {
    if let Ok(other) = serde_json::from_str(&spoiled(&json(value), how)) {
        *value = other;
    }
}

fn forged(honest: &Exam, part: u8, how: &(Index, Value)) -> AuditSet {
    let mut draft = honest.draft();
    let (files, manifest) = (&mut draft.publication.files, &mut draft.publication.manifest);
    match part {
        0 => spoil(manifest, how),
        1 => files.decisions = spoiled(&files.decisions, how),
        2 => {
            files.marks = files
                .marks
                .lines()
                .map(|line| spoiled(line, how) + "\n")
                .collect();
        }
        3 => {
            let mut lines: Vec<_> = files.keys.lines().map(str::to_owned).collect();
            lines[2] = spoiled(&lines[2], how);
            manifest.keys[2].hash = Hash::sha256(lines[2].as_bytes());
            files.keys = lines.join("\n");
        }
        4 => draft.leaves[6] = spoiled(&draft.leaves[6], how),
        _ => {
            let mut exam = honest.clone();
            let edition = &mut exam.editions[usize::from(part - 5)];
            spoil(edition, how);
            edition.0.format = exams::edition::FORMAT;
            draft.editions = exam.signed_editions();
            let listed = |one: &verify::EditionFiles| {
                crate::publication::ListedEdition::of(&exams::tree::Proof::verify(&one.proof).unwrap())
            };
            manifest.editions = draft.editions.iter().map(listed).collect();
        }
    }
    draft.sign()
}

proptest! {
    #[test]
    fn no_signed_set_makes_verify_panic(part in 0..8u8, how in (any::<Index>(), absurd())) {
        let first = Exam::small();
        let set = forged(&first.next(Stage::Final), part, &how);
        drop(verify::audit_set(&set, &with(first.kept_publication(), |one| one.closing = first.signed_editions())));
        drop(verify::audit_set(&first.publish(), &Evidence { closing: set.editions, previous: Some(set.files), observers: Vec::new() }));
    }

    #[test]
    fn no_signed_candidates_file_makes_verify_panic(part in 0..3u8, how in (any::<Index>(), absurd())) {
        let exam = Exam::small();
        let mut draft = exam.draft();
        match part {
            0 => spoil(&mut draft.publication.manifest, &how),
            1 => draft.leaves[0] = spoiled(&draft.leaves[0], &how),
            _ => {}
        }
        let mut file: ProofFile = exam.file_in(&mut draft, 700_101);
        if part == 2 {
            file.extra = json(&with(serde_json::from_slice::<Extra>(&file.extra).unwrap(), |one| spoil(&mut one.marks, &how))).into_bytes();
        }
        drop(verify::candidate_file(&file.to_string(), &exam.kept()));
    }
}

#[test]
fn the_greatest_penalties_on_the_least_maximum_are_equated_and_ranked() {
    let huge = with(plain_key("1v1", 1_000), |key| {
        key.items
            .values_mut()
            .for_each(|one| one.marks = "1000".parse().unwrap());
    });
    let tiny = with(plain_key("2v1", 1_000), |key| {
        key.items
            .values_mut()
            .for_each(|one| (one.marks, one.penalty) = (papers::Marks::ZERO, "1000".parse().unwrap()));
        item(key, 1).marks = "0.0001".parse().unwrap();
    });
    let sheets = vec![
        scoring(1, 1, 1_000),
        scoring(2, 1, 0),
        sheet(3, 2, &"2".repeat(1_000)),
    ];
    let exam = with(Exam::closed(&[&huge, &tiny], sheets), |one| {
        one.rules("[papers]\n2v1 = \"equate\"");
    });
    assert_stands(&exam.publish(), &exam.kept());
    assert_eq!(
        (exam.row(1).rank, exam.row(1).marks().unwrap().to_string()),
        (Some(1), "1000000 of 1000000".into())
    );
}

#[test]
fn an_unknown_sitting_and_choices_that_no_centre_writes_are_refused() {
    let honest = Exam::small();
    for (given, words) in [
        (attempt(99, "1"), "the answer key of sitting 99 is missing"),
        (attempt(1, &"1".repeat(70_000)), "the choices of candidate 700109"),
        (attempt(1, "ऱ1"), "the choices of candidate 700109"),
    ] {
        let mut forged = honest.clone();
        forged.except(Scope::Attempts(ids(&[700_109])), 700_109, |one| {
            one.set_attempt(SittingId(1), Some(given));
        });
        let mut draft = with(honest.draft(), |one| one.editions = forged.signed_editions());
        let added = exams::tree::Proof::verify(&draft.editions[3].proof).unwrap();
        draft
            .publication
            .manifest
            .editions
            .push(crate::publication::ListedEdition::of(&added));
        let error = verify::audit_set(&draft.sign(), &honest.kept()).unwrap_err().0;
        assert!(error.contains(words), "{error}");
    }
}

#[test]
fn a_later_format_or_scoring_is_refused_with_the_remedy() {
    let exam = Exam::small();
    for later in [
        with(exam.draft(), |one| one.publication.manifest.format = 2),
        with(exam.draft(), |one| one.publication.manifest.scoring = 2),
    ] {
        assert!(
            verify::audit_set(&later.sign(), &exam.kept())
                .unwrap_err()
                .0
                .ends_with("use a newer one")
        );
    }
}

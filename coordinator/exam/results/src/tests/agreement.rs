//! The table's shortcuts give what `papers` gives for one attempt after the other.

use std::collections::BTreeMap;

use exams::sheet::Sheet;
use papers::{
    AnswerKey, ItemKey, KeySet, ManualMarks, Verdict,
    analysis::{Analysis, Groups, ItemOrder, Taken},
    answer_key::Section,
};
use proptest::{collection, option, prelude::*, sample::select};
use protocol::{
    hash::Hash,
    ids::{DistrictId, ItemNo, SittingId},
    merge::LatePolicy,
    paper::{Item, ItemKind, Paper, PaperOrder, Text},
    response::Response,
};
use serde_json::{Value, json};

use super::{
    exam::Exam,
    samples::{plain_key, sheet, with},
};
use crate::{Points, Scorer, analysis::analyse};

const ITEMS: u16 = 10;

fn one_of(all: &Value) -> impl Strategy<Value = Value> + use<> {
    select(all.as_array().unwrap().clone())
}

fn any_item() -> impl Strategy<Value = ItemKey> {
    let keys = json!([
        {"choice": 1}, {"choice": 2}, {"choice": 3}, {"choice": 40}, {"choices": [1, 3]}, {"order": [2, 1]}, "by_hand",
        {"shares": {"1": "100", "2": "33.33", "3": "-25"}}, {"shares": {"1": "83.33", "2": "14.28571"}},
        {"sum": {"1": "50", "2": "-50", "3": "50"}}, {"number": {"from": "3.4", "to": "3.6"}},
        {"numbers": [{"from": "3", "to": "4", "share": "66.67"}]}, {"texts": {"accepted": [{"text": "del*", "share": "50"}]}},
        {"pairs": {"pairs": [[1, 2], [2, 1], [3, 3]], "each": "0.3333"}}
    ]);
    let marks = || select(&["0", "0.0001", "0.0002", "0.25", "1", "2", "1000"][..]);
    let standing = select(&["counts", "counts", "counts", "counts", "dropped", "bonus"][..]);
    (one_of(&keys), option::weighted(0.2, one_of(&keys)), marks(), marks(), standing).prop_map(|(key, also, marks, penalty, standing)| {
        let item = json!({"key": key, "also": Vec::from_iter(also), "marks": marks, "penalty": penalty, "standing": standing});
        serde_json::from_value(item).unwrap()
    })
}

/// Items 9 and 10 are in no section, and Urdu has other keys for some items.
fn any_keys() -> impl Strategy<Value = KeySet> {
    let urdu = collection::btree_map(1..=ITEMS, any_item(), 0..3);
    (collection::vec(any_item(), usize::from(ITEMS)), urdu, any::<bool>()).prop_map(|(items, urdu, has_electives)| {
        let sections = json!([{"name": "A", "items": [1, 2, 4], "minimum": "1"}, {"name": "X", "items": [3, 5]}, {"name": "Y", "items": [6, 7, 8], "minimum": "0"}]);
        let electives = if has_electives { json!({"x": [3, 5], "y": [6, 7, 8]}) } else { json!({}) };
        let common = AnswerKey {
            items: (1..).map(ItemNo).zip(items).collect(),
            sections: serde_json::from_value(sections).unwrap(),
            electives: serde_json::from_value(electives).unwrap(),
            ..plain_key("1v1", 0)
        };
        let mut own = common.clone();
        for (no, item) in urdu {
            own.items.insert(ItemNo(no), ItemKey { marks: common.items[&ItemNo(no)].marks, ..item });
        }
        KeySet { mediums: [("ur".into(), own)].into(), ..common.into() }
    })
}

/// With people's rulings by item: the place of the answer, and the marks.
type Sat = (Sheet, BTreeMap<u16, (Option<u8>, Option<&'static str>)>);

fn any_sat() -> impl Strategy<Value = Sat> {
    let responses = json!([
        {"choice": 1}, {"choice": 40}, {"choices": [1, 3]}, {"choices": [2]}, {"number": "3.5"}, {"number": "x"}, {"text": "Delhi"},
        {"text": " "}, {"order": [2, 1]}, {"pairs": [[1, 2]]}
    ]);
    let given = prop_oneof![
        3 => one_of(&responses).prop_map(|one| vec![Some(one)]),
        1 => collection::vec(option::of(one_of(&responses)), 2..4),
    ];
    let other = collection::btree_map(1..=ITEMS + 1, given, 0..4);
    let marks = select(&["0", "0.00005", "0.33333333333333", "1", "-1", "1001"][..]);
    let rulings = collection::btree_map(1..=ITEMS + 1, (option::of(0..3u8), option::of(marks)), 0..6);
    let electives = collection::btree_set(select(&["x", "y", "z"][..]), 0..3);
    (
        "[-1-4z]{0,14}",
        other,
        rulings,
        electives,
        select(&["mr", "ur", ""][..]),
        1..3u16,
    )
        .prop_map(|(choices, other, rulings, electives, medium, district)| {
            let own = with(sheet(1, 1, &choices), |one| {
                (one.medium, one.district) = (medium.into(), DistrictId(district));
                one.attempts[0].other = serde_json::from_value(json!(other)).unwrap();
                one.attempts[0].electives = electives.iter().map(|name| name.parse().unwrap()).collect();
            });
            (own, rulings)
        })
}

fn exam_of(keys: &KeySet, all: &[Sat]) -> Exam {
    let sheets = (1..)
        .zip(all)
        .map(|(number, (sheet, _))| with(sheet.clone(), |one| one.candidate.0 = number));
    let mut exam = Exam::closed(&[&keys.common], sheets.collect());
    exam.correct("1v1", |set| *set = keys.clone());
    for (number, (_, rulings)) in (1..).zip(all) {
        for (item, (answer, marks)) in rulings {
            exam.mark((number, *item), *answer, *marks);
        }
    }
    exam
}

/// The score by `papers`, and the answers on which devices agree or a person has decided.
fn slowly(keys: &KeySet, (sheet, rulings): &Sat) -> (papers::Score, BTreeMap<ItemNo, Response>) {
    let (mut attempt, mut manual) = (sheet.attempts[0].clone(), ManualMarks::new());
    for (item, (answer, marks)) in rulings {
        manual.extend(marks.map(|marks| (ItemNo(*item), marks.parse().unwrap())));
        if let Some((all, place)) = attempt.other.get_mut(&ItemNo(*item)).zip(*answer)
            && let Some(chosen) = all.get(usize::from(place))
        {
            *all = vec![chosen.clone()];
        }
    }
    let merged = attempt.merged(keys.common.paper);
    let score = papers::score_with(
        keys.of_medium(&sheet.medium),
        &merged,
        LatePolicy::InTimeOnly,
        &manual,
    );
    let responses = merged
        .counting(LatePolicy::InTimeOnly)
        .responses()
        .map(|(no, given)| (no, given.clone()));
    (score, responses.collect())
}

fn order_of(key: &AnswerKey, order: PaperOrder) -> ItemOrder {
    let item = |no: &ItemNo| {
        let section = key.sections.iter().find(|one| one.items.contains(no));
        with(Item::plain(*no, ItemKind::Number, Text::new()), |one| {
            one.section = section.map_or_default(|one: &Section| one.name.clone());
        })
    };
    let paper = Paper {
        paper: key.paper,
        title: Text::new(),
        languages: vec!["en".into()],
        items: key.items.keys().map(item).collect(),
        order,
        stimuli: Vec::new(),
        pictures: BTreeMap::new(),
    };
    ItemOrder::of(&paper, Hash::blake3(b"secret"))
}

proptest! {
    #[test]
    fn the_scorer_agrees_with_papers(keys in any_keys(), all in collection::vec(any_sat(), 1..8)) {
        let exam = exam_of(&keys, &all);
        let (table, mut scorer) = (exam.table(), Scorer::new(&exam.inputs));
        for (entry, sat) in table.entries().iter().zip(&all) {
            let (own, (expected, _)) = (scorer.score(entry, &entry.attempts[0]).unwrap(), slowly(&keys, sat));
            prop_assert_eq!((own.marks.total.decimal(), own.marks.max.decimal()), (expected.total, expected.max));
            let waiting = expected.items.values().filter(|one| matches!(one.verdict, Verdict::Review | Verdict::Unmarked));
            prop_assert_eq!(usize::from(own.undecided), waiting.count());
            let items = scorer.items(entry, &entry.attempts[0]).unwrap();
            prop_assert_eq!(items.iter().map(|one| (one.item, one.score)).collect::<BTreeMap<_, _>>(), expected.items);
            let sections = own.sections.iter().map(|one| {
                (&scorer.sections()[usize::from(one.section)], one.marks.total.decimal(), one.marks.max.decimal(), one.missed.is_some())
            });
            let theirs = expected.sections.iter().map(|one| (&one.name, one.total, one.max, one.is_below));
            prop_assert_eq!(sections.collect::<Vec<_>>(), theirs.collect::<Vec<_>>());
        }
    }

    #[test]
    fn the_analysis_is_that_of_one_candidate_after_the_other(
        keys in any_keys(),
        all in collection::vec(any_sat(), 1..12),
        order in select(&[PaperOrder::Fixed, PaperOrder::Sections, PaperOrder::Shuffled][..]),
    ) {
        let (exam, order) = (exam_of(&keys, &all), order_of(&keys.common, order));
        let table = exam.table();
        let scored: Vec<_> = table.entries().iter().zip(all.iter().map(|sat| slowly(&keys, sat))).collect();
        let groups = Groups::of(scored.iter().map(|(entry, (score, _))| (score.total, entry.candidate)).collect());
        let mut expected = Analysis::new(keys.common.items.iter().map(|(no, item)| (*no, item.marks.decimal())).collect(), groups);
        for (entry, (score, responses)) in &scored {
            expected.add(&Taken {
                candidate: entry.candidate,
                district: entry.registered.district,
                total: score.total,
                items: &score.items,
                responses: &responses.iter().map(|(no, given)| (*no, given)).collect(),
                order: &with(order.of_candidate(entry.candidate), |own| own.retain(|no| score.items.contains_key(no))),
            });
        }
        let (own, distribution) = analyse(&table, &exam.inputs, (SittingId(1), &keys.common), &order).unwrap();
        prop_assert_eq!((own.candidates(), distribution.values().sum::<u32>()), (expected.candidates(), expected.candidates()));
        for (own, expected) in own.report().iter().zip(&expected.report()) {
            prop_assert_eq!(own, expected);
        }
    }

    #[test]
    fn points_are_rounded_as_papers_rounds_marks(steps in -2_000_000_000_000..2_000_000_000_000i64, places in 5..8u32) {
        let marks = rust_decimal::Decimal::new(steps, places);
        prop_assert_eq!(Points::of(marks).decimal(), papers::marks::rounded(marks));
    }
}

/// With 14 places for each item this sum was a half, and was rounded up.
#[test]
fn a_sum_of_shares_just_below_a_half_is_rounded_down() {
    let item = |share, marks| {
        serde_json::from_value(json!({"key": {"shares": {"1": share}}, "marks": marks, "penalty": "0"}))
            .unwrap()
    };
    let key = with(plain_key("1v1", 0), |key| {
        key.items = [
            (ItemNo(1), item("33.33", "0.0002")),
            (ItemNo(2), item("83.33", "0.0001")),
        ]
        .into();
    });
    let sat = (sheet(1, 1, "11"), BTreeMap::new());
    let own = Exam::closed(&[&key], vec![sat.0.clone()])
        .row(1)
        .marks()
        .unwrap()
        .total;
    assert_eq!(
        (own, own.decimal()),
        (Points(1), slowly(&key.into(), &sat).0.total)
    );
}

//! The report against a second implementation, which knows the generated answers and uses nothing of the scorer.

use std::collections::{BTreeMap, BTreeSet};

use exams::Hold;
use papers::{AnswerKey, Key, answer_key::ItemStatus};
use proptest::{collection, prelude::*};
use protocol::ids::{ItemNo, OptionId, SittingId};
use serde_json::json;

use super::{
    exam::Exam,
    samples::{absentee, attempt, item, plain_key, sheet, with},
};
use crate::report::{
    Builder, Figure, Group, LeftOut, Listing, Matching, Member, PaperFacts, Report, own_topics,
};

const BANK: usize = 24;
const ITEMS: usize = 12;
const DISTRICTS: [&str; 3] = ["Pune", "Satara", "Nashik"];

#[derive(Debug, Clone)]
struct Question {
    topics: BTreeSet<String>,
    right: u8,
    marks: u8,
    has_penalty: bool,
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Fate {
    /// The index of the paper. The third is the make-up's.
    Sat(usize),
    Absent,
    Withheld,
}

#[derive(Debug, Clone)]
struct Person {
    fate: Fate,
    /// The option for each question, or 0 for none.
    given: Vec<u8>,
    takes_x: bool,
}

/// Questions 9 and 10 are the elective `x`, and 11 and 12 are `y`. In the first paper, question 1 is corrected to option 4. In the
/// second, question 2 is dropped.
#[derive(Debug, Clone)]
struct Test {
    /// Three draws, as indices into the bank.
    papers: Vec<Vec<usize>>,
    people: Vec<Person>,
}

/// One answer: the question's index in the bank, and the earned and the possible marks.
type Answer = (usize, f64, f64);

fn any_bank() -> impl Strategy<Value = Vec<Question>> {
    let one = (
        collection::btree_set("[A-D]", 0..3),
        1..4u8,
        1..4u8,
        any::<bool>(),
    );
    let one = one.prop_map(|(topics, right, marks, has_penalty)| Question {
        topics,
        right,
        marks,
        has_penalty,
    });
    collection::vec(one, BANK)
}

fn any_test() -> impl Strategy<Value = Test> {
    let draw = Just((0..BANK).collect::<Vec<_>>())
        .prop_shuffle()
        .prop_map(|all| all[..ITEMS].to_vec());
    let fate =
        prop_oneof![8 => (0..3usize).prop_map(Fate::Sat), 1 => Just(Fate::Absent), 1 => Just(Fate::Withheld)];
    let person = (fate, collection::vec(0..5u8, ITEMS), any::<bool>());
    let person = person.prop_map(|(fate, given, takes_x)| Person { fate, given, takes_x });
    (collection::vec(draw, 3), collection::vec(person, 1..25))
        .prop_map(|(papers, people)| Test { papers, people })
}

fn key_of(bank: &[Question], index: usize, drawn: &[usize]) -> AnswerKey {
    let rule = |question: &Question| {
        let penalty = if question.has_penalty { "0.25" } else { "0" };
        let rule = json!({"key": {"choice": question.right}, "marks": question.marks.to_string(), "penalty": penalty});
        serde_json::from_value(rule).unwrap()
    };
    AnswerKey {
        items: (1..)
            .map(ItemNo)
            .zip(drawn.iter().map(|own| rule(&bank[*own])))
            .collect(),
        electives: serde_json::from_value(json!({"x": [9, 10], "y": [11, 12]})).unwrap(),
        ..plain_key(&format!("{}v1", index + 1), 0)
    }
}

fn exam_of(bank: &[Question], test: &Test) -> Exam {
    let keys: Vec<_> = test
        .papers
        .iter()
        .enumerate()
        .map(|(index, drawn)| key_of(bank, index, drawn))
        .collect();
    let (mut sheets, mut made_up, mut withheld) = (Vec::new(), Vec::new(), Vec::new());
    for (number, person) in (1..).zip(&test.people) {
        let choices: String = person
            .given
            .iter()
            .map(|option| char::from(b"-1234"[usize::from(*option)]))
            .collect();
        let sat = |sitting| {
            with(attempt(sitting, &choices), |one| {
                one.electives
                    .insert(if person.takes_x { "x" } else { "y" }.parse().unwrap());
            })
        };
        match person.fate {
            Fate::Sat(2) => made_up.push((number, sat(3))),
            Fate::Withheld => withheld.push(number),
            Fate::Sat(_) | Fate::Absent => {}
        }
        sheets.push(match person.fate {
            Fate::Sat(2) | Fate::Absent => absentee(number, 1),
            Fate::Withheld => sheet(number, 1, &choices),
            Fate::Sat(paper) => with(absentee(number, paper as u32 + 1), |one| {
                one.attempts.push(sat(paper as u32 + 1));
            }),
        });
    }
    let mut exam = Exam::closed(&[&keys[0], &keys[1]], sheets);
    let named: Vec<_> = made_up.iter().map(|(number, _)| *number).collect();
    exam.resit(&keys[2], &named, made_up);
    exam.correct("1v1", |set| {
        item(&mut set.common, 1).key = Key::Choice(OptionId(4));
    });
    exam.correct("2v1", |set| {
        item(&mut set.common, 2).standing = ItemStatus::Dropped;
    });
    exam.order(Hold::Withhold, &withheld);
    exam
}

fn facts_of(bank: &[Question], test: &Test) -> BTreeMap<String, PaperFacts> {
    let facts = |drawn: &Vec<usize>| {
        let numbered = || (1..).map(ItemNo).zip(drawn.iter().copied());
        let tags = |own: usize| {
            bank[own]
                .topics
                .iter()
                .map(|name| ("topic".into(), name.clone()))
                .collect()
        };
        PaperFacts {
            tags: numbered().map(|(no, own)| (no, tags(own))).collect(),
            fingerprints: numbered().map(|(no, own)| (no, own as u64)).collect(),
        }
    };
    (1..)
        .map(|number| format!("{number}v1"))
        .zip(test.papers.iter().map(facts))
        .collect()
}

fn builder_of(bank: &[Question], tests: &[&Test]) -> Builder {
    let (mut builder, batch) = (Builder::new("topic", Matching::ByNumberOrId), Group::default());
    for test in tests {
        let exam = exam_of(bank, test);
        let (table, results) = (exam.table(), exam.results());
        let members = table.entries().iter().enumerate().map(|(place, entry)| {
            let listing = Listing {
                candidate: entry.candidate,
                district: DISTRICTS[place % 3],
                id: "",
                name: "",
                roll: "",
            };
            (
                place,
                Member {
                    listing,
                    batch: (SittingId(1), &batch),
                    columns: &[],
                    round: None,
                },
            )
        });
        builder
            .add((&table, &exam.inputs, &results), &facts_of(bank, test), members)
            .unwrap();
    }
    builder
}

/// Returns a person's answers on one topic, or on all for `None`. The empty topic has the questions without any.
fn answers(bank: &[Question], test: &Test, person: usize, topic: Option<&str>) -> Vec<Answer> {
    let Some(Person {
        fate: Fate::Sat(paper),
        given,
        takes_x,
    }) = test.people.get(person)
    else {
        return Vec::new();
    };
    let not_chosen = if *takes_x { 10..12 } else { 8..10 };
    let had = (0..ITEMS).filter(|place| !not_chosen.contains(place) && (*paper, *place) != (1, 1));
    let each = had.filter_map(|place| {
        let index = test.papers[*paper][place];
        let question = &bank[index];
        let right = if (*paper, place) == (0, 0) {
            4
        } else {
            question.right
        };
        let earned = match given[place] {
            option if option == right => f64::from(question.marks),
            1.. if question.has_penalty => -0.25,
            _ => 0.0,
        };
        let is_on_topic = topic.is_none_or(|name| {
            question.topics.contains(name) || (name.is_empty() && question.topics.is_empty())
        });
        is_on_topic.then_some((index, earned, f64::from(question.marks)))
    });
    each.collect()
}

/// Returns the percentage, the number of different questions, and whether those are too few.
fn measure(all: &[Answer]) -> (f64, u32, bool) {
    let questions = all.iter().map(|one| one.0).collect::<BTreeSet<_>>().len() as u32;
    let (earned, max) = all
        .iter()
        .fold((0.0, 0.0), |sum, one| (sum.0 + one.1, sum.1 + one.2));
    (100.0 * earned / max, questions, questions < 3 || all.len() < 10)
}

fn expected(
    bank: &[Question],
    tests: [&Test; 2],
    has_gain: bool,
    district: Option<&str>,
    topic: Option<&str>,
) -> Option<Figure> {
    let (mut before, mut after, mut people) = (Vec::new(), Vec::new(), 0);
    for person in (0..25).filter(|person| district.is_none_or(|name| DISTRICTS[person % 3] == name)) {
        let [first, last] = tests.map(|test| answers(bank, test, person, topic));
        if has_gain && (first.is_empty() || last.is_empty()) || (first.is_empty() && last.is_empty()) {
            continue;
        }
        people += 1;
        if has_gain { &mut before } else { &mut after }.extend(first);
        after.extend(last);
    }
    let (last, first) = (measure(&after), has_gain.then(|| measure(&before)));
    (people > 0).then_some(Figure {
        percent: last.0,
        before: first.map(|one| one.0),
        people,
        questions: first.map_or(last.1, |one| one.1.min(last.1)),
        is_too_few: last.2 || first.is_some_and(|one| one.2),
    })
}

fn assert_same(own: Option<Figure>, other: Option<Figure>) {
    let exact = |one: Option<Figure>| {
        one.map(|one| (one.people, one.questions, one.is_too_few, one.before.is_some()))
    };
    assert_eq!(exact(own), exact(other));
    if let Some((own, other)) = own.zip(other) {
        let [percent, before] = [
            own.percent - other.percent,
            own.before.unwrap_or(0.0) - other.before.unwrap_or(0.0),
        ];
        assert!(
            percent.abs() < 0.0001 && before.abs() < 0.0001,
            "{own:?} {other:?}"
        );
    }
}

fn assert_agrees(report: &Report, bank: &[Question], tests: [&Test; 2]) {
    for district in [None].into_iter().chain(DISTRICTS.map(Some)) {
        let row = match district {
            None => report.everybody.as_ref(),
            Some(name) => report.groups.iter().find(|row| row.group.name == name),
        };
        assert_same(
            row.map(|row| row.total),
            expected(bank, tests, report.has_gain, district, None),
        );
        let mut ranked = Vec::new();
        for topic in ["A", "B", "C", "D", ""] {
            let column = report.topics.iter().position(|name| name == topic);
            let own = row.zip(column).and_then(|(row, column)| row.topics[column]);
            assert_same(own, expected(bank, tests, report.has_gain, district, Some(topic)));
            ranked.extend(
                own.filter(|one| !one.is_too_few && !topic.is_empty())
                    .map(|one| one.percent),
            );
        }
        let least = ranked
            .iter()
            .copied()
            .reduce(f64::min)
            .filter(|least| ranked.iter().any(|one| one > least));
        assert_eq!(row.and_then(|row| Some(row.topics[row.weakest?]?.percent)), least);
    }
    let rank = |one: &Figure| if one.is_too_few { f64::MAX } else { one.percent };
    assert!(report.groups.iter().map(|row| rank(&row.total)).is_sorted());
    let topics = report
        .everybody
        .iter()
        .flat_map(|row| row.topics.iter().flatten().zip(&report.topics));
    assert!(topics.map(|(one, name)| (name.is_empty(), rank(one))).is_sorted());
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(100))]

    #[test]
    fn the_report_agrees_with_a_second_implementation(bank in any_bank(), first in any_test(), last in any_test()) {
        let builder = builder_of(&bank, &[&first, &last]);
        let (shares, gains) = (builder.shares(Some("district")).unwrap(), builder.gains(Some("district")).unwrap());
        assert_agrees(&shares, &bank, [&first, &last]);
        assert_agrees(&gains, &bank, [&first, &last]);
        let everybody = first.people.iter().chain(&last.people);
        let without_marks = everybody.filter(|one| !matches!(one.fate, Fate::Sat(_))).count() as u32;
        prop_assert_eq!(shares.left_out, LeftOut { without_marks, ..LeftOut::default() });
        let (mut left_out, mut with_other_questions) = (LeftOut::default(), 0);
        for person in 0..first.people.len().max(last.people.len()) {
            let [one, other] = [&first, &last].map(|test| answers(&bank, test, person, None).iter().map(|one| one.0).collect::<BTreeSet<_>>());
            match (one.is_empty(), other.is_empty()) {
                (true, true) => left_out.without_marks += 1,
                _ if person >= first.people.len().min(last.people.len()) => left_out.listed_once += 1,
                (false, true) => left_out.only_before += 1,
                (true, false) => left_out.only_after += 1,
                (false, false) => with_other_questions += u32::from(one != other),
            }
        }
        prop_assert_eq!((gains.left_out, gains.with_other_questions), (left_out, with_other_questions));
    }

    #[test]
    fn a_candidates_topics_agree_with_a_second_implementation(bank in any_bank(), test in any_test()) {
        let exam = exam_of(&bank, &test);
        let all = own_topics((&exam.table(), &exam.inputs, &exam.results()), &facts_of(&bank, &test), "topic").unwrap();
        for (person, own) in all.iter().enumerate() {
            let found: BTreeSet<_> = own.iter().map(|one| format!("{} {} {}", one.name, one.marks, one.questions)).collect();
            let topics = ["A", "B", "C", "D"].map(|name| (name, answers(&bank, &test, person, Some(name))));
            let wanted = topics.iter().filter(|(_, all)| !all.is_empty()).map(|(name, all)| {
                let (earned, max) = all.iter().fold((0.0, 0.0), |sum, one| (sum.0 + one.1, sum.1 + one.2));
                format!("{name} {earned} of {max} {}", all.len())
            });
            prop_assert_eq!(found, wanted.collect::<BTreeSet<_>>());
        }
    }
}

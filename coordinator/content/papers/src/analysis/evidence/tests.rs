//! The rules that doubt a key, on examples and on simulated classes.

use protocol::{
    ids::{CandidateId, DistrictId, ItemNo, OptionId},
    response::Response,
};
use rust_decimal::Decimal;

use super::{KeyEvidence, LABELS_MAX};
use crate::{
    analysis::{Analysis, Groups, Tally},
    scoring::{ItemScore, Verdict},
};

const CLASSES: u32 = 500;

/// A question with the options 0 to 3, of which 0 is right. All chances are percentages.
struct Question {
    name: &'static str,
    key: u8,
    /// A candidate knows the answer with the chance `base` plus `slope` percent of their ability.
    base: u64,
    slope: u64,
    /// The chance that a candidate who does not know it takes option 1. Otherwise they guess.
    lure: u64,
}

/// A linear congruential generator, so that the figures in `docs/reference/scoring.md` never change.
struct Dice(u64);

impl Dice {
    fn below(&mut self, bound: u64) -> u64 {
        let product = self.0.wrapping_mul(6_364_136_223_846_793_005);
        self.0 = product.wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) % bound
    }
}

impl Question {
    /// Analyses a class whose members answer 19 other questions rightly with their ability, from 20 % to 90 %.
    fn ask(&self, size: u32, dice: &mut Dice) -> KeyEvidence {
        let mut analysis = Analysis::new([(ItemNo(1), Decimal::ONE)].into(), Groups::default());
        let by_total: Vec<Tally> = (0..=20_u8)
            .map(|total| analysis.tally_of(CandidateId(1), Decimal::from(total)))
            .collect();
        let mut by_option = [Tally::default(); 4];
        for _ in 0..size {
            let ability = 20 + dice.below(71);
            let rest = (0..19).filter(|_| dice.below(100) < ability).count();
            let option = if dice.below(100) < self.base + ability * self.slope / 100 {
                0
            } else if dice.below(100) < self.lure {
                1
            } else {
                dice.below(4) as u8
            };
            by_option[usize::from(option)] += &by_total[rest + usize::from(option == self.key)];
        }
        for (option, tally) in (0..4_u8).zip(&by_option).filter(|(_, tally)| !tally.is_empty()) {
            let (marks, verdict) = if option == self.key {
                (Decimal::ONE, Verdict::Right)
            } else {
                (Decimal::ZERO, Verdict::Wrong)
            };
            let (score, response) = (ItemScore { marks, verdict }, Response::Choice(OptionId(option)));
            analysis.add_alike((ItemNo(1), DistrictId(1)), (&score, Some(&response)), tally);
        }
        analysis.key_evidence(ItemNo(1)).unwrap()
    }

    /// Prints in what percentage of the classes each rule doubts the key, and returns that of either rule.
    fn doubted(&self, size: u32) -> f64 {
        let mut dice = Dice(1);
        let classes: Vec<_> = (0..CLASSES).map(|_| self.ask(size, &mut dice)).collect();
        let percent = |rule: fn(&KeyEvidence) -> bool| {
            100.0 * classes.iter().filter(|one| rule(one)).count() as f64 / f64::from(CLASSES)
        };
        let (weak, majority) = (percent(KeyEvidence::favours_weak), percent(has_majority));
        let either = percent(|one| one.favours_weak() || has_majority(one));
        let name = self.name;
        println!(
            "{name}, class of {size}: correlation {weak:.1} %, majority {majority:.1} %, either {either:.1} %"
        );
        either
    }
}

fn has_majority(evidence: &KeyEvidence) -> bool {
    evidence.majority().is_some()
}

fn against_the_key(alike: u32, answered: u32) -> KeyEvidence {
    let mut evidence = KeyEvidence::default();
    evidence.count(Verdict::Wrong, &Response::Choice(OptionId(2)), alike);
    evidence.count(Verdict::Right, &Response::Choice(OptionId(1)), answered - alike);
    evidence
}

#[test]
fn simulated_classes_find_wrong_keys_and_seldom_doubt_hard_questions() {
    // The last two columns bound the percentage of doubted keys in classes of 30 and of 300.
    #[rustfmt::skip]
    let cases = [
        ("right key, everybody guesses",   0,  0,   0,  0,  0.0..=8.0,    0.0..=8.0),
        ("right key, hard",                0,  0,  20,  0,  0.0..=5.0,    0.0..=1.0),
        ("right key, a strong distractor", 0,  0,  33, 40,  0.0..=10.0,   0.0..=1.0),
        ("right key, a shared mistake",    0,  0,  33, 60,  0.0..=30.0,   0.0..=10.0),
        ("wrong key, easy",                2, 50,  50,  0, 95.0..=100.0, 99.0..=100.0),
        ("wrong key, ordinary",            2,  0, 100,  0, 85.0..=100.0, 99.0..=100.0),
        ("wrong key, hard",                2,  0,  20,  0,  5.0..=100.0,  5.0..=100.0),
    ];
    for (name, key, base, slope, lure, of_30, of_300) in cases {
        let question = Question {
            name,
            key,
            base,
            slope,
            lure,
        };
        assert!(of_30.contains(&question.doubted(30)), "{name}");
        assert!(of_300.contains(&question.doubted(300)), "{name}");
    }
}

#[test]
fn a_clear_majority_is_more_than_half_and_far_ahead_of_the_key() {
    let is_clear = |[alike, right, others]: [u32; 3]| {
        let mut evidence = against_the_key(alike, alike + right);
        evidence.count(Verdict::Wrong, &Response::Choice(OptionId(3)), others);
        has_majority(&evidence)
    };
    for counts in [[22, 7, 0], [20, 0, 0], [5, 0, 0], [17, 2, 9], [16, 5, 9]] {
        assert!(is_clear(counts), "{counts:?}");
    }
    for counts in [[0, 0, 0], [4, 0, 0], [20, 7, 0], [15, 1, 14], [165, 100, 35]] {
        assert!(!is_clear(counts), "{counts:?}");
    }
}

#[test]
fn batches_show_together_what_none_shows_alone() {
    let mut batch = against_the_key(4, 5);
    batch.add_correlation(-0.6, 5);
    assert!(!has_majority(&batch) && !batch.favours_weak());
    let mut all = KeyEvidence::default();
    for _ in 0..3 {
        all.add(&batch, |answer| Some(answer.clone()));
    }
    assert_eq!(all.majority(), Some((&Response::Choice(OptionId(2)), 12)));
    assert!(all.favours_weak());
}

#[test]
fn typed_answers_are_counted_by_their_value_and_within_bounds() {
    let mut evidence = KeyEvidence::default();
    for typed in ["2.5", "02.50"] {
        evidence.count(Verdict::Wrong, &Response::Number(typed.into()), 1);
    }
    evidence.count(Verdict::Wrong, &Response::Text("long ".repeat(100)), 9);
    for number in 0..2 * LABELS_MAX {
        evidence.count(Verdict::Wrong, &Response::Text(number.to_string()), 1);
    }
    let wrong = evidence.wrong_answers();
    assert_eq!(wrong[0], (&Response::Number("2.5".into()), 2));
    assert_eq!(wrong.len(), LABELS_MAX);
}

//! Random histories of answers, marks, corrections, roster changes and scorings on a real cluster. After each step, every export
//! equals a fresh scoring or says that it is out of date. The fresh scoring is a model's here, which shares no code with the scorer.

use std::{cell::RefCell, collections::BTreeMap};

use ops_api::ReviewRow;
use proptest::{prelude::*, test_runner::TestRunner};
use protocol::response::Response;
use rust_decimal::Decimal;
use serde_json::json;

use super::board::{Board, CHOICE, ESSAY, choice};

const PEOPLE: u32 = 3;
const MARKERS: [&str; 3] = ["asha", "ravi", "head"];

#[derive(Debug, Clone)]
enum Step {
    /// Two options come from two devices that disagree.
    Choose {
        who: u32,
        options: Vec<u8>,
        late: bool,
    },
    Write {
        who: u32,
        text: u8,
    },
    Decide {
        who: u32,
        index: usize,
    },
    Mark {
        who: u32,
        marker: usize,
        marks: u8,
    },
    Tolerate(u8),
    CorrectKey(u8),
    Rename {
        who: u32,
        name: u8,
        reaches_results: bool,
    },
    Score {
        count_late: bool,
    },
}

#[derive(Debug, Clone, Default)]
struct Attempt {
    /// The options of the last answer in time, and of a late one after it. A decision leaves one.
    in_time: Vec<u8>,
    late: Option<u8>,
    /// All options of a dispute in time, also after its decision.
    disputed: Vec<u8>,
    essay: Option<u8>,
    /// By the essay's text: what each of `MARKERS` says.
    marks: BTreeMap<u8, [Option<u8>; 3]>,
}

#[derive(Debug, Default)]
struct Model {
    attempts: BTreeMap<u32, Attempt>,
    right: u8,
    tolerance: u8,
    count_late: bool,
    /// Corrections of the key since the last scoring.
    corrections: u8,
    /// Whether any candidate has a score: from then on the roster does not reach the results.
    is_past: bool,
    /// Names in results, where they are not those of the first roster.
    names: BTreeMap<u32, String>,
    /// Whose result was corrected by name. The roster alone no longer reaches it.
    corrected: Vec<u32>,
    /// Names in the roster, likewise.
    roster: BTreeMap<u32, String>,
    /// The exports' inputs changed since the last scoring, or there was none.
    is_touched: bool,
}

fn step() -> impl Strategy<Value = Step> {
    let who = || 1..=PEOPLE;
    prop_oneof![
        3 => (who(), 1..=3u8, any::<bool>()).prop_map(|(who, option, late)| Step::Choose { who, options: vec![option], late }),
        1 => (who(), 1..=2u8).prop_map(|(who, option)| Step::Choose { who, options: vec![option, 3], late: false }),
        1 => (who(), 0..2u8).prop_map(|(who, text)| Step::Write { who, text }),
        2 => (who(), 0..2usize).prop_map(|(who, index)| Step::Decide { who, index }),
        6 => (who(), 0..3usize, 2..=5u8).prop_map(|(who, marker, marks)| Step::Mark { who, marker, marks }),
        3 => (0..=2u8).prop_map(Step::Tolerate),
        1 => (1..=3u8).prop_map(Step::CorrectKey),
        2 => (who(), 0..3u8, any::<bool>()).prop_map(|(who, name, reaches_results)| Step::Rename { who, name, reaches_results }),
        5 => prop::bool::weighted(0.3).prop_map(|count_late| Step::Score { count_late }),
    ]
}

impl Model {
    /// Each candidate's total and the number of their items that wait for a person.
    fn fresh(&self) -> Vec<(u32, Decimal, u16)> {
        let row = |(who, attempt): (&u32, &Attempt)| {
            let late = attempt
                .late
                .filter(|_| self.count_late)
                .map(|option| vec![option]);
            let chosen = match late.as_ref().unwrap_or(&attempt.in_time).as_slice() {
                [] => Some(Decimal::ZERO),
                [option] if *option == self.right => Some(Decimal::TWO),
                [_] => Some(Decimal::new(-5, 1)),
                _ => None,
            };
            let essay = attempt
                .essay
                .map_or(Some(Decimal::ZERO), |text| match attempt.marks.get(&text)? {
                    [_, _, Some(moderated)] => Some(Decimal::from(*moderated)),
                    [Some(one), Some(other), None] if one.abs_diff(*other) <= self.tolerance => {
                        Some(Decimal::from(one + other) / Decimal::TWO)
                    }
                    _ => None,
                });
            let waiting = u16::from(chosen.is_none()) + u16::from(essay.is_none());
            (
                *who,
                chosen.unwrap_or_default() + essay.unwrap_or_default(),
                waiting,
            )
        };
        self.attempts.iter().map(row).collect()
    }

    async fn attempt(&mut self, board: &mut Board, who: u32) -> &mut Attempt {
        if !self.attempts.contains_key(&who) {
            board.begin(who).await;
        }
        self.attempts.entry(who).or_default()
    }

    async fn take(&mut self, board: &mut Board, step: Step) {
        self.is_touched =
            !matches!(step, Step::Score { .. }) && (self.is_touched || !matches!(step, Step::Rename { .. }));
        match step {
            Step::Choose { who, options, late } => {
                let attempt = self.attempt(board, who).await;
                let responses: Vec<Response> = options.iter().copied().map(choice).collect();
                board.answer(who, CHOICE, &responses, late).await;
                attempt.late = late.then_some(options[0]);
                if !late {
                    (attempt.in_time, attempt.disputed) = (options.clone(), options);
                }
            }
            Step::Write { who, text } => {
                self.attempt(board, who).await.essay = Some(text);
                board
                    .answer(who, ESSAY, &[Response::Text(text.to_string())], false)
                    .await;
            }
            Step::Decide { who, index } => self.decide(board, who, index).await,
            Step::Mark { who, marker, marks } => {
                if let Some(attempt) = self.attempts.get_mut(&who)
                    && let Some(text) = attempt.essay
                    && board.mark(who, &text.to_string(), MARKERS[marker], marks).await
                {
                    attempt.marks.entry(text).or_default()[marker] = Some(marks);
                }
            }
            Step::Tolerate(tolerance) => {
                self.tolerance = tolerance;
                let body = json!({"item": 2, "tolerance": tolerance.to_string()});
                assert_eq!(board.post("tolerance", body).await.0, 200);
            }
            Step::CorrectKey(right) if right != self.right => {
                (self.right, self.corrections) = (right, self.corrections + 1);
                board
                    .correct_key(&format!("item,key\n1,{}\n", char::from(b'@' + right)))
                    .await;
            }
            Step::CorrectKey(_) => {}
            Step::Rename {
                who,
                name,
                reaches_results,
            } => self.rename(board, who, name, reaches_results).await,
            Step::Score { count_late } => {
                (self.count_late, self.corrections) = (count_late, 0);
                self.is_past |= board.score(count_late).await.scored > 0;
            }
        }
    }

    async fn decide(&mut self, board: &Board, who: u32, index: usize) {
        let cases: Vec<ReviewRow> = board.get("review").await;
        let case = cases.iter().find(|case| case.candidate.0 == board.number(who));
        let attempt = self
            .attempts
            .get_mut(&who)
            .filter(|attempt| attempt.disputed.len() > 1);
        assert_eq!(case.is_some(), attempt.is_some(), "{cases:?}");
        if let Some((case, attempt)) = case.zip(attempt) {
            let body = json!({"candidate": case.candidate, "item": 1, "answer": case.answers[index].id, "reason": "r"});
            assert_eq!(board.post("review", body).await.0, 200);
            attempt.in_time = vec![attempt.disputed[index]];
        }
    }

    async fn rename(&mut self, board: &mut Board, who: u32, name: u8, reaches_results: bool) {
        let (name, roster) = (
            format!("Name {name}"),
            format!("number,name\n{},Name {name}\n", board.number(who)),
        );
        let flags = if reaches_results {
            format!("--correct-results {}", board.sitting)
        } else {
            String::new()
        };
        assert_eq!(board.import_roster(&roster, &flags).await, 0);
        let before = self.roster.insert(who, name.clone());
        let reaches_results =
            reaches_results && self.attempts.contains_key(&who) && self.names.get(&who) == before.as_ref();
        if reaches_results && before.as_ref() != Some(&name) {
            self.corrected.push(who);
        }
        if reaches_results || !(self.is_past || self.corrected.contains(&who)) {
            self.names.insert(who, name);
        }
    }

    /// Says whether the exports were out of date.
    async fn check(&self, board: &Board) -> bool {
        let exports = board.exports().await;
        let who = |number: u32| number - board.number(0);
        let rows = exports.results.iter();
        let exported: Vec<_> = rows
            .map(|row| (who(row.candidate.0), row.total.parse().unwrap(), row.review))
            .collect();
        if exports.outdated.is_none() {
            assert!(
                exported == self.fresh() && self.corrections == 0,
                "{exports:#?}\n{self:#?}"
            );
        } else {
            assert!(self.is_touched, "a false alarm: {exports:#?}\n{self:#?}");
        }
        for row in &exports.results {
            let who = who(row.candidate.0);
            let name = self
                .names
                .get(&who)
                .cloned()
                .unwrap_or_else(|| format!("Teacher {who}"));
            assert_eq!(row.name, name, "{self:#?}");
        }
        exports.outdated.is_some()
    }
}

/// Gives how many checks found the exports current, and how many out of date.
async fn play(board: &mut Board, steps: Vec<Step>) -> [u32; 2] {
    board.next_exam(PEOPLE).await;
    let mut model = Model {
        right: 2,
        ..Model::default()
    };
    // Two essays whose markers differ by 1 and by 2, so that later marks and tolerances matter.
    let opening = [(1, 4), (2, 5)].into_iter().flat_map(|(who, second)| {
        let mark = |marker, marks| Step::Mark { who, marker, marks };
        [Step::Write { who, text: 0 }, mark(0, 3), mark(1, second)]
    });
    let (mut counts, mut is_scored) = ([0, 0], false);
    for step in opening.chain(steps) {
        is_scored |= matches!(step, Step::Score { .. });
        model.take(board, step).await;
        if is_scored {
            counts[usize::from(model.check(board).await)] += 1;
        }
    }
    counts
}

#[test]
fn every_export_equals_a_fresh_scoring_or_says_that_it_is_out_of_date() {
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(2)
        .enable_all()
        .build()
        .unwrap();
    let (board, counts) = (
        RefCell::new(runtime.block_on(Board::start())),
        RefCell::new([0, 0]),
    );
    let mut config = ProptestConfig {
        failure_persistence: None,
        max_shrink_iters: 100,
        ..ProptestConfig::default()
    };
    if std::env::var_os("PROPTEST_CASES").is_none() {
        config.cases = if fixtures::is_full() { 32 } else { 10 };
    }
    let outcome = TestRunner::new(config).run(&prop::collection::vec(step(), 20..40), |steps| {
        let [current, outdated] = runtime.block_on(play(&mut board.borrow_mut(), steps));
        counts.replace_with(|[a, b]| [*a + current, *b + outdated]);
        Ok(())
    });
    outcome.unwrap();
    let [current, outdated] = counts.into_inner();
    println!("exports were current after {current} steps and out of date after {outdated}");
    assert!(current > 0 && outdated > 0);
    runtime.block_on(board.into_inner().stop());
}

//! A generated test of an examiner's term. Every mark that a student, a list, a workbook or a report shows must equal a
//! second implementation's, or be withheld with a reason that the examiner sees.
//!
//! [`steps`] draws what two examiners or a programme, and their hall, do. [`world`] runs that against a real coordinator and the portal's
//! code, and [`model`] computes the marks without any of the product's code. [`rules`] compares the two after each step.
//!
//! To add an act, give it a [`Step`], a place in `steps::generate`, and an arm in `World::apply`.
//! `PARIKSHA_TERM_SEEDS=100..200` chooses the sequences.

mod copies;
mod desk_acts;
mod findings;
mod hall_acts;
mod key_acts;
mod model;
mod programme_acts;
mod programme_rules;
mod questions;
mod restore;
mod rules;
mod steps;
mod workbook;
mod world;

use std::collections::BTreeMap;

use futures::{StreamExt as _, stream};

use self::{
    findings::{Breach, Case},
    steps::Step,
    world::World,
};
use super::shrinking;

/// Most of a term's time is waiting for the leader's tasks, which look once a second.
const TERMS_AT_ONCE: usize = 12;
/// So many terms reach every kind of step and every case.
const TERMS_IN_CI: u64 = 12;

/// What came of one sequence.
#[derive(Default)]
struct Term {
    /// The steps that were not out of place.
    accepted: Vec<Step>,
    /// The first breach of each kind, with its details and the number of steps that were accepted until then.
    breaches: BTreeMap<Breach, (String, usize)>,
    cases: Vec<Case>,
}

async fn hold(steps: &[Step]) -> Term {
    let (mut world, mut term) = (Box::pin(World::new()).await, Term::default());
    for step in steps {
        if Box::pin(world.apply(*step)).await.is_some() || !world.breaches.is_empty() {
            term.accepted.push(*step);
            // What happens in a running sitting changes no mark, and checks take most of the time.
            if !matches!(step, Step::Answer(..) | Step::HandIn(..) | Step::Cut) {
                Box::pin(world.check()).await;
            }
        }
        for (breach, details) in world.breaches.drain(..) {
            let first = term.breaches.entry(breach);
            first.or_insert((details, term.accepted.len()));
        }
    }
    term.cases = std::mem::take(&mut world.cases);
    world.board.stop().await;
    term
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_mark_is_right_or_withheld_through_generated_terms() {
    let count = if fixtures::is_full() { 400 } else { TERMS_IN_CI };
    let seeds = shrinking::seeds("PARIKSHA_TERM_SEEDS", count);
    let terms = stream::iter(seeds.clone()).map(async |seed| (seed, hold(&steps::generate(seed)).await));
    let mut terms = terms.buffer_unordered(TERMS_AT_ONCE);
    let (mut counts, mut cases) = (BTreeMap::<String, u64>::new(), BTreeMap::<Case, u64>::new());
    let mut failures = Vec::new();
    while let Some((seed, term)) = terms.next().await {
        for case in term.cases {
            *cases.entry(case).or_default() += 1;
        }
        for step in &term.accepted {
            *counts.entry(step.kind()).or_default() += 1;
        }
        for (breach, (details, length)) in term.breaches {
            println!("seed {seed}, step {length}: {breach:?}: {details}");
            failures.push((term.accepted[..length].to_vec(), breach, details));
        }
    }
    let accepted: u64 = counts.values().sum();
    println!("seeds {seeds:?}: {accepted} steps were accepted: {counts:?}");
    println!("the rules met these cases: {cases:?}");
    // One fault usually breaks several rules, and shrinking is slow, so only the shortest failure becomes a story.
    if let Some((steps, breach, details)) = failures.into_iter().min_by_key(|(steps, ..)| steps.len()) {
        let find = async |fewer: &[Step]| Some(hold(fewer).await.breaches.remove(&breach)?.0);
        panic!("\n{}", shrinking::story(steps, (breach, details), find).await);
    }
    if seeds.end - seeds.start >= TERMS_IN_CI {
        let untested = Step::kinds().find(|kind| !counts.contains_key(kind));
        assert_eq!(untested, None, "no sequence reached this kind of step");
        let missed = Case::ALL.into_iter().find(|case| !cases.contains_key(case));
        assert_eq!(missed, None, "no sequence reached this case of a rule");
    }
}

/// The second bank's file is a ruling, which shows marks only while the make-up waits. The answers are shown after that.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_make_up_that_a_correction_left_out_is_shown_with_the_answers_later() {
    use self::{
        questions::File,
        steps::{Bank, Closing, Correction, Examiner, MakeUpPaper, Right, Showing, Source},
    };
    let file = |differs, turn| File {
        lacks: 1,
        differs,
        turn,
    };
    let steps = [
        Step::SaveBank(Bank::Own, file(5, 3), Right::Older),
        Step::Plan(3, Examiner::Esha, Source::Draw(Bank::Own), Closing::ByItself),
        Step::Start(3),
        Step::Answer(1, 65),
        Step::TimeEnds,
        Step::Late(3, 4, 34),
        Step::Wait,
        Step::Show(3, Showing::WithAnswers),
        Step::Rule(3, Correction::Reversal, 4, None),
        Step::Rule(3, Correction::Spelling, 2, Some(0)),
        Step::MakeUp(3, 4, MakeUpPaper::Drawn),
        Step::Answer(4, 22),
        Step::TimeEnds,
        Step::Wait,
        Step::SaveBank(Bank::Own, file(20, 5), Right::Newer),
        Step::EndTerm,
    ];
    assert_eq!(hold(&steps).await.breaches, BTreeMap::new());
}

/// The make-up is closed while its line is cut, so its paper is on no sheet, and its key stays sealed.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_report_keeps_a_test_whose_make_up_has_only_late_answers() {
    use self::{
        questions::File,
        steps::{Closing, Examiner, MakeUpPaper, Source},
    };
    let file = File {
        lacks: 1,
        differs: 9,
        turn: 6,
    };
    let steps = [
        Step::Plan(1, Examiner::Esha, Source::Upload(file), Closing::ByHand),
        Step::Start(1),
        Step::HandIn(1, 54),
        Step::TimeEnds,
        Step::Close(1),
        Step::MakeUp(1, 2, MakeUpPaper::Same),
        Step::Cut,
        Step::HandIn(2, 63),
        Step::TimeEnds,
        Step::Close(1),
        Step::Heal,
    ];
    let term = hold(&steps).await;
    assert_eq!((term.accepted, term.breaches), (steps.to_vec(), BTreeMap::new()));
}

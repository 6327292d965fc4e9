//! Boards decide at random between two results, and each candidate's explanation is checked against what they really did.
//!
//! The oracle shares no reasoning with the portal. It computes the whole exam again for each subset of the decisions, and so knows which
//! of them made a difference to whom.

use std::{
    collections::BTreeSet,
    mem::discriminant,
    panic::{AssertUnwindSafe, catch_unwind},
};

use exams::{Hold, Stage};
use protocol::ids::{CandidateId, SittingId};
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use results::{Effect, Row, Status};

use super::world::{Act, CANDIDATES, RESIT, World};
use crate::{
    api::{Cause, Change, Changes},
    tests::running::Running,
};

const SEEDS: u64 = 30;
const PUBLICATIONS: u32 = 8;

/// The portal cannot read others' marks, so it names these whenever their input and the equated marks have both changed.
const UNWEIGHED: [Cause; 3] = [Cause::OtherKey, Cause::GroupKey, Cause::Others];

/// What happened between two publications.
struct Oracle {
    acts: Vec<Act>,
    before: World,
    after: World,
    /// The results for each subset of the acts, which is a bit mask.
    rows: Vec<Vec<Row>>,
}

impl Oracle {
    fn new(before: World, acts: Vec<Act>) -> Self {
        let with = |mask: usize| {
            let mut world = before.clone();
            for (_, act) in acts.iter().enumerate().filter(|(bit, _)| (mask >> bit) & 1 == 1) {
                world.apply(*act);
            }
            world
        };
        let rows = (0..1 << acts.len()).map(|mask| with(mask).rows()).collect();
        Self {
            after: with(usize::MAX),
            rows,
            acts,
            before,
        }
    }

    /// The causes that truly describe an act to this candidate.
    fn descriptions(&self, act: Act, who: u32) -> Vec<Cause> {
        let sat = |rows: &Vec<Row>| rows[who as usize - 1].score.as_ref().map(|one| one.sitting);
        let own_paper = if self.rows.last().and_then(sat) == Some(SittingId(2)) {
            "2v1"
        } else {
            "1v1"
        };
        let (named, cause) = match act {
            Act::Key { paper, .. } | Act::Drop { paper, .. } if paper == own_paper => {
                return vec![Cause::Key, Cause::GroupKey];
            }
            Act::Key { .. } | Act::Drop { .. } => (who, Cause::OtherKey),
            Act::Rules { .. } => (who, Cause::Rules),
            Act::Treatment if self.rows[0][who as usize - 1].equated.is_some() => (who, Cause::NotEquated),
            Act::Treatment => (who, Cause::Equated),
            Act::Category(named) if named == who => (who, Cause::Category),
            Act::Disability(named) if named == who => (who, Cause::Disability),
            Act::Award(named) if named == who => (who, Cause::Awarded),
            Act::Hold(named, Hold::Withhold) if named == who => (who, Cause::Withheld),
            Act::Category(_)
            | Act::Disability(_)
            | Act::Name(_)
            | Act::Award(_)
            | Act::Hold(_, Hold::Withhold) => return Vec::new(),
            Act::Answers(named) => (named, Cause::Answers),
            Act::Marking(named) => (named, Cause::Marking),
            Act::Medium(named) => (named, Cause::Medium),
            Act::Hold(named, Hold::Disqualify) => (named, Cause::Disqualified),
            Act::Hold(named, Hold::Reinstate) => (named, Cause::Reinstated),
            Act::Annul(named) => (named, Cause::Annulled),
            Act::Cancel(named) => (named, Cause::Cancelled),
            Act::Resit if who <= 2 => (who, Cause::Resit),
            Act::Resit => return vec![Cause::MissedResit, Cause::Others],
            Act::Revoke { order } => {
                let effect = &self
                    .before
                    .inputs
                    .decisions
                    .adjustments
                    .get(order)
                    .unwrap()
                    .order
                    .effect;
                let cause = if matches!(effect, Effect::Award(_)) {
                    Cause::AwardRevoked
                } else {
                    Cause::AnnulmentRevoked
                };
                (effect.candidates().first().unwrap().0, cause)
            }
        };
        vec![if named == who { cause } else { Cause::Others }]
    }

    /// The descriptions of the acts for which `differs` holds, between some subset without the act and the same subset with it.
    fn causes(&self, who: u32, differs: impl Fn(&Row, &Row) -> bool) -> BTreeSet<Cause> {
        let row = |mask: usize| &self.rows[mask][who as usize - 1];
        let matters = |(bit, _): &(usize, &Act)| {
            (0..self.rows.len()).any(|mask| differs(row(mask), row(mask | (1 << bit))))
        };
        self.acts
            .iter()
            .enumerate()
            .filter(matters)
            .flat_map(|(_, act)| self.descriptions(*act, who))
            .collect()
    }

    /// Whether a cause is true that describes the candidate's situation, and not one of the acts.
    fn is_fact(&self, cause: Cause, who: u32, (was, is): (&Row, &Row)) -> bool {
        let decisions = &self.after.inputs.decisions;
        let misses = |row: &Row| {
            row.score
                .iter()
                .flat_map(|one| &one.sections)
                .any(|one| one.missed.is_some())
        };
        let sheet = &self.after.people[who as usize - 1].0;
        let (first, was_held) = (
            sheet.attempts[0].sitting,
            matches!(was.status, Status::Withheld | Status::Disqualified),
        );
        match cause {
            Cause::Minimum => misses(was) != misses(is),
            Cause::Maximum => was.marks().unwrap().max != is.marks().unwrap().max,
            Cause::MissedResit => decisions.sittings.contains_key(&RESIT) && [3, 4].contains(&who),
            Cause::Annulled => was_held && decisions.annulment(first, sheet.candidate).is_some(),
            Cause::Cancelled => {
                was_held && decisions.sittings[&first].cancelled.contains_key(&sheet.district)
            }
            _ => false,
        }
    }

    fn check(&self, who: u32, told: &Changes, context: &str) {
        let place = who as usize - 1;
        let (was, is) = (&self.rows[0][place], &self.rows[self.rows.len() - 1][place]);
        let ((old, old_name), (new, new_name)) = (&self.before.people[place], &self.after.people[place]);
        assert!(shows(told.status.as_ref(), &was.status, &is.status), "{context}");
        assert!(
            shows(told.category.as_ref(), &old.category, &new.category),
            "{context}"
        );
        assert!(
            shows(told.name.as_ref(), &old_name.name, &new_name.name),
            "{context}"
        );
        let mut named: Vec<_> = told.status.iter().flat_map(|one| &one.causes).collect();
        if was.is_declared() && is.is_declared() {
            assert!(
                shows(told.marks.as_ref(), &was.marks().unwrap(), &is.marks().unwrap()),
                "{context}"
            );
            assert!(shows(told.needed.as_ref(), &was.needed, &is.needed), "{context}");
            named.extend(told.marks.iter().chain(&told.raw).flat_map(|one| &one.causes));
            named.extend(told.needed.iter().flat_map(|one| &one.causes));
        }
        let outcome = |row: &Row| {
            (
                row.status,
                row.score.clone(),
                row.equated,
                row.awarded,
                row.needed,
            )
        };
        let (done, effective) = (
            self.causes(who, |_, _| true),
            self.causes(who, |one, other| outcome(one) != outcome(other)),
        );
        for cause in named {
            let is_true = if UNWEIGHED.contains(cause) {
                done.contains(cause) && was.equated != is.equated
            } else {
                effective.contains(cause) || self.is_fact(*cause, who, (was, is))
            };
            assert!(is_true, "{cause:?} is untrue: {context}");
        }
        if let Some(status) = &told.status {
            // Another attempt explains any status, whatever the earlier attempt would bring today.
            let verdict = |row: &Row| (row.status, row.score.as_ref().map(|one| one.sitting));
            let decisive = self.causes(who, |one, other| verdict(one) != verdict(other));
            // Beside another cause, the portal cannot see that one other person's marks have moved the equating too.
            let is_hidden = self.acts.len() > 1 && decisive.contains(&Cause::Others);
            assert!(
                is_hidden || status.causes.iter().any(|one| decisive.contains(one)),
                "none of {decisive:?} is named: {context}"
            );
        }
    }
}

/// Whether exactly a real difference is shown, and with a cause.
fn shows<T: PartialEq>(told: Option<&Change<T>>, was: &T, is: &T) -> bool {
    told.map_or(was == is, |one| {
        was != is && (&one.was, &one.is) == (was, is) && !one.causes.is_empty()
    })
}

#[test]
fn a_changed_status_always_has_a_true_explanation() {
    let seeds = if std::env::var_os("PARIKSHA_FULL").is_some() {
        4 * SEEDS
    } else {
        SEEDS
    };
    let (mut seen, mut changed, mut wrong) = (BTreeSet::new(), 0, 0);
    for seed in 0..seeds {
        let (mut random, mut portal) = (StdRng::seed_from_u64(seed), Running::with(|_| ()));
        let mut world = World::new(|_| {
            (0..5)
                .map(|_| if random.random_bool(0.65) { '1' } else { '2' })
                .collect()
        });
        world.publish(&mut portal, Stage::Interim, 0);
        for number in 2..=PUBLICATIONS {
            let mut acts: Vec<Act> = Vec::new();
            for _ in 0..random.random_range(1..=4) {
                let act = world.random_act(&mut random);
                if acts.iter().all(|other| discriminant(other) != discriminant(&act)) {
                    acts.push(act);
                }
            }
            let oracle = Oracle::new(world, acts);
            // With nobody left on the base paper, no result can be published.
            if oracle
                .after
                .rows()
                .iter()
                .any(|row| row.status == Status::Pending)
            {
                break;
            }
            oracle.after.publish(&mut portal, Stage::Interim, 0);
            for who in 1..=CANDIDATES {
                let revisions = portal.exam(CandidateId(who)).result.unwrap().revisions;
                let told = revisions
                    .into_iter()
                    .find(|one| one.publication == number)
                    .map_or_default(|one| one.changes);
                let acts = &oracle.acts;
                let context =
                    format!("seed {seed}, publication {number}, candidate {who}: {acts:?}, {told:?}");
                wrong +=
                    u32::from(catch_unwind(AssertUnwindSafe(|| oracle.check(who, &told, &context))).is_err());
                changed += u32::from(told.status.is_some());
                seen.extend(told.status.into_iter().flat_map(|one| one.causes));
            }
            world = oracle.after;
        }
        portal.stop();
    }
    println!("{changed} changes of status, by {seen:?}");
    assert_eq!(wrong, 0, "each wrong explanation is printed above");
    assert!(seen.len() >= 20, "the exams reach too few causes: {seen:?}");
}

#[test]
#[should_panic(expected = "Key is untrue")]
fn the_oracle_refuses_a_key_correction_that_changed_nothing_for_the_candidate() {
    let acts = vec![
        Act::Key {
            paper: "1v1",
            item: 7,
        },
        Act::Annul(1),
    ];
    let told = Changes {
        status: Change::between(
            Status::Qualified,
            Status::Cancelled,
            [Cause::Annulled, Cause::Key],
        ),
        ..Changes::default()
    };
    Oracle::new(World::new(|_| "11111".into()), acts).check(1, &told, "");
}

//! Describes what a drafted ruling would do in the other papers that have its questions. Blocks the thread.

use std::collections::{BTreeMap, btree_map::Entry};

use ops_api::{KeyPreview, ReachedTest, TestEffect};
use papers::KeySet;
use protocol::exam::ExamId;
use state::{State, rounds::RoundId};

use super::Draft;
use crate::{
    Service, ServiceError, blocking,
    prepare::questions::rulings::{RuledKeys, Rulings},
    publish::results::key_effects,
};

/// The most tests whose marks a preview computes twice. It names all the others without counts.
const COUNTED_MAX: usize = 20;
/// The same for the tests of rounds. A round is counted whole, or not at all.
const COUNTED_IN_ROUNDS_MAX: usize = 2_000;

/// How many candidates gain marks, and how many lose some.
type GainAndLose = (u64, u64);

/// Returns the number and the title of a test's round.
pub(super) fn round_of(state: &State, exam: ExamId) -> Option<(RoundId, String)> {
    let id = state.round_test(exam)?.round;
    Some((id, state.round(state.test(exam)?.owner, id)?.title.clone()))
}

/// Whether `exam` is a round's test that was cancelled and has no marks.
fn is_called_off(state: &State, exam: ExamId) -> bool {
    state.round_terms(exam).is_some_and(|terms| terms.is_cancelled()) && state.opened_papers(exam).is_empty()
}

impl Draft {
    /// Adds the other tests to `preview`, and the other papers of the ruling's own test, such as its make-up.
    pub(in crate::mark) fn describe(
        &self,
        service: &Service,
        preview: &mut KeyPreview,
    ) -> Result<(), ServiceError> {
        let own = service
            .centre
            .read(|state| state.closed_test_of(self.ruling.paper));
        let (mut counted, mut rounds) = (0, BTreeMap::<_, Vec<_>>::new());
        for &exam in &self.tests {
            if service.centre.read(|state| is_called_off(state, exam)) {
                continue;
            }
            if let Some(round) = service
                .centre
                .read(|state| round_of(state, exam))
                .filter(|_| Some(exam) != own)
            {
                rounds.entry(round).or_default().push(exam);
                continue;
            }
            let (effect, changed) = self.effect_in(service, exam)?;
            let is_counted = !changed.is_empty() && (Some(exam) == own || counted < COUNTED_MAX);
            let mut sittings = Vec::new();
            for keys in changed.iter().filter(|_| is_counted) {
                sittings.extend(key_effects(service, exam, keys)?);
            }
            if Some(exam) == own {
                preview.sittings.extend(sittings);
                continue;
            }
            counted += usize::from(is_counted);
            let names = service.centre.read(|state| {
                let exam = state.exam(exam)?;
                Some((exam.name.clone(), exam.settings.title.clone()))
            });
            let sums = sittings
                .iter()
                .fold((0, 0), |sum, one| (sum.0 + one.gain, sum.1 + one.lose));
            preview.tests.extend(names.map(|(name, title)| ReachedTest {
                name,
                title,
                tests_in_round: None,
                effect,
                gain_and_lose: is_counted.then_some(sums),
            }));
        }
        let mut room = COUNTED_IN_ROUNDS_MAX;
        for ((id, title), tests) in rounds.into_iter().rev() {
            for (effect, (count, sums)) in self.effects_in_round(service, &tests, &mut room)? {
                preview.tests.push(ReachedTest {
                    name: id.to_string(),
                    title: title.clone(),
                    tests_in_round: Some(count),
                    effect,
                    gain_and_lose: sums,
                });
            }
        }
        preview.tests.sort_by_key(|one| one.effect);
        Ok(())
    }

    /// Returns how many of a round's tests have each effect. If the tests that change fit into `room`, it also counts who
    /// gains and who loses.
    fn effects_in_round(
        &self,
        service: &Service,
        tests: &[ExamId],
        room: &mut usize,
    ) -> Result<BTreeMap<TestEffect, (u32, Option<GainAndLose>)>, ServiceError> {
        let (mut known, mut by_effect) = (BTreeMap::new(), BTreeMap::<_, Vec<_>>::new());
        for &exam in tests {
            // The effect is the same wherever the same papers have been opened.
            let papers: Vec<_> = service.centre.read(|state| {
                let opened = state.opened_papers(exam).into_iter();
                opened
                    .map(|paper| state.source_of_copy(paper).unwrap_or(paper))
                    .collect()
            });
            let effect = match known.entry((papers, self.ruling.reach.includes(exam))) {
                Entry::Occupied(known) => *known.get(),
                Entry::Vacant(free) => *free.insert(self.effect_in(service, exam)?.0),
            };
            by_effect.entry(effect).or_default().push(exam);
        }
        let mut all = BTreeMap::new();
        for (effect, tests) in by_effect {
            let is_counted = effect == TestEffect::Changes && tests.len() <= *room;
            *room -= if is_counted { tests.len() } else { 0 };
            let sums = is_counted.then(|| self.gain_and_lose(service, &tests));
            all.insert(effect, (tests.len() as u32, sums.transpose()?));
        }
        Ok(all)
    }

    fn gain_and_lose(&self, service: &Service, tests: &[ExamId]) -> Result<GainAndLose, ServiceError> {
        let each = blocking::map_in_parallel(tests, |exam| {
            let changed = self.effect_in(service, *exam)?.1;
            let each = changed.iter().map(|keys| key_effects(service, *exam, keys));
            each.collect::<Result<Vec<_>, _>>()
        });
        let mut sums = (0, 0);
        for sittings in each {
            for one in sittings?.into_iter().flatten() {
                sums = (sums.0 + one.gain, sums.1 + one.lose);
            }
        }
        Ok(sums)
    }

    /// Returns the most notable effect on a test's papers, and the keys that change.
    fn effect_in(&self, service: &Service, exam: ExamId) -> Result<(TestEffect, Vec<KeySet>), ServiceError> {
        if !self.ruling.reach.includes(exam) {
            return Ok((TestEffect::LeftOut, Vec::new()));
        }
        let mut papers = service.centre.read(|state| state.opened_papers(exam));
        papers.retain(|paper| *paper != self.ruling.paper && self.questions.concern(service, *paper));
        let (mut effects, mut changed) = (Vec::new(), Vec::new());
        // The stored keys have all earlier rulings, unless the test is still in the queue.
        let earlier = if service.centre.read(|state| state.awaits_rulings(exam)) {
            Rulings::of_test(service, exam)?
        } else {
            Rulings::default()
        };
        for paper in papers {
            let RuledKeys { keys, follows, .. } = earlier.keys_of(service, exam, paper)?;
            let after = self.questions.apply(service, exam, (keys, follows))?;
            effects.extend((!after.unapplied.is_empty()).then_some(TestEffect::Unfit));
            effects.push(if after.is_changed {
                TestEffect::Changes
            } else {
                TestEffect::Same
            });
            changed.extend(after.is_changed.then_some(after.keys));
        }
        Ok((effects.into_iter().min().unwrap_or(TestEffect::Planned), changed))
    }
}

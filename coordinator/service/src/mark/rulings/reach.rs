//! Describes what a drafted ruling would do in the other papers that have its questions. Blocks the thread.

use ops_api::{KeyPreview, ReachedTest, TestEffect};
use papers::KeySet;
use protocol::exam::ExamId;

use super::Draft;
use crate::{
    Service, ServiceError,
    prepare::questions::rulings::{RuledKeys, Rulings},
    publish::results::key_effects,
};

/// The most tests whose marks a preview computes twice. It names all the others without counts.
const COUNTED_MAX: usize = 20;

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
        let mut counted = 0;
        for &exam in &self.tests {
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
                effect,
                gain_and_lose: is_counted.then_some(sums),
            }));
        }
        preview.tests.sort_by_key(|one| one.effect);
        Ok(())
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

//! Finds the wordings that a question had in the earlier files of a bank. Its uses and its rulings hold for every later
//! wording, and never for an earlier one.

use std::collections::{BTreeMap, HashMap};

use state::test_banks::{SealedQuestion, TestBank};

use super::{fingerprints::Fingerprints, index};
use crate::Service;

/// For each fingerprint, those of the wordings that it replaced.
#[derive(Default)]
pub(crate) struct Wordings(HashMap<u64, Fingerprints>);

impl Wordings {
    /// Reads the rewordings of all files of the banks that `banks` picks from the state. Blocks the thread.
    pub(crate) fn of_banks(service: &Service, banks: impl FnOnce(&state::State) -> Vec<&TestBank>) -> Self {
        let links: Vec<_> = service.centre.read(|state| {
            let banks = banks(state).into_iter();
            banks.flat_map(|bank| state.rewordings(bank)).collect()
        });
        let (mut wordings, mut papers) = (Self::default(), BTreeMap::new());
        let mut prints = |(paper, item): SealedQuestion| {
            let all = papers
                .entry(paper)
                .or_insert_with(|| index::prints_by_item(service, paper));
            all.get(&item).cloned().unwrap_or_default()
        };
        for (question, former) in links {
            wordings.add(&prints(question), &prints(former));
        }
        wordings
    }

    pub(crate) fn add(&mut self, prints: &[u64], former: &[u64]) {
        for print in prints {
            self.0.entry(*print).or_default().extend(former);
        }
    }

    /// Returns `prints`, followed by the fingerprints of all earlier wordings.
    pub(crate) fn with_earlier(&self, prints: &[u64]) -> Fingerprints {
        let (mut all, mut next) = (prints.to_vec(), 0);
        while let Some(print) = all.get(next).copied() {
            for former in self.0.get(&print).into_iter().flatten() {
                if !all.contains(former) {
                    all.push(*former);
                }
            }
            next += 1;
        }
        all
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_question_has_all_its_earlier_wordings_even_if_it_was_reworded_back() {
        let mut wordings = Wordings::default();
        wordings.add(&[2], &[1]);
        wordings.add(&[3], &[2]);
        assert_eq!(wordings.with_earlier(&[3]), [3, 2, 1]);
        assert_eq!(wordings.with_earlier(&[1]), [1]);
        wordings.add(&[1], &[3]);
        assert_eq!(wordings.with_earlier(&[1]), [1, 3, 2]);
    }
}

//! Finds an exam's registrations by name and date of birth. The index is derived, and no command may depend on it.

use std::collections::{BTreeMap, BTreeSet};

use exams::{PersonKey, Registration};
use protocol::{exam::ExamId, ids::CandidateId};
use serde::{Deserialize, Serialize};

/// The maximum number of registrations that one lookup returns. It keeps an import linear even if every row has the
/// same name and date.
const NAMESAKES_MAX: usize = 20;

/// An index of the shortened `PersonKey` of each registration that has a date of birth, including removed ones. No set
/// is empty.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Namesakes(BTreeMap<ExamId, BTreeSet<(u32, CandidateId)>>);

impl Namesakes {
    pub(super) fn insert(&mut self, exam: ExamId, id: CandidateId, one: &Registration) {
        if let Some(key) = PersonKey::of(one) {
            self.0.entry(exam).or_default().insert((key.short(), id));
        }
    }

    pub(super) fn remove(&mut self, exam: ExamId, id: CandidateId, one: &Registration) {
        if let Some((key, all)) = PersonKey::of(one).zip(self.0.get_mut(&exam))
            && all.remove(&(key.short(), id))
            && all.is_empty()
        {
            self.0.remove(&exam);
        }
    }

    /// Returns the candidates who may have this key, at most `NAMESAKES_MAX`. The index stores only half of each key,
    /// so the caller must compare their registrations.
    pub fn probable(&self, exam: ExamId, key: PersonKey) -> impl Iterator<Item = CandidateId> {
        let range = (key.short(), CandidateId(0))..=(key.short(), CandidateId(u32::MAX));
        let found = self.0.get(&exam).map(|all| all.range(range));
        found.into_iter().flatten().map(|(_, id)| *id).take(NAMESAKES_MAX)
    }

    /// Returns the candidates who may have the same name and date of birth as another in the exam.
    pub fn colliding(&self, exam: ExamId) -> BTreeSet<CandidateId> {
        let all = self.0.get(&exam).into_iter().flatten();
        let pairs = all.clone().zip(all.skip(1)).filter(|(one, next)| one.0 == next.0);
        pairs.flat_map(|(one, next)| [one.1, next.1]).collect()
    }
}

//! Records the access codes that staff replace after a closing. Whoever creates such a code can act as its candidate on
//! the portal, where candidates complain about staff. The centre therefore keeps who created the code, and the earlier
//! versions of that candidate's objections.

use std::ops::RangeInclusive;

use exams::portal::Objection;
use protocol::{exam::ExamId, ids::CandidateId, time::Instant};
use serde::{Deserialize, Serialize};

use crate::{
    model::effects::Changes,
    state::State,
    storage::row::{Number, Offset},
};

/// The maximum number of earlier versions kept for one objection. The first ones are kept, because they are the
/// likeliest to be the candidate's own.
const VERSIONS_MAX: u32 = 20;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewCode {
    /// Who created the code, in the form that the audit log uses.
    pub by: String,
    pub at: Instant,
}

impl State {
    /// Returns the code replacements of these candidates since the exam's closing, ordered by candidate and time.
    pub fn new_codes(
        &self,
        exam: ExamId,
        ids: RangeInclusive<CandidateId>,
    ) -> impl Iterator<Item = (CandidateId, &NewCode)> {
        let keys = ((exam, *ids.start()), Number(0))..=((exam, *ids.end()), Number(u64::MAX));
        self.subjects
            .portal
            .new_codes
            .range(keys)
            .map(|(((_, id), _), one)| (*id, one))
    }

    /// Returns the versions of an objection that were replaced after its candidate had got a new code, oldest first.
    pub fn earlier_versions<'a>(
        &'a self,
        exam: ExamId,
        id: CandidateId,
        objection: &Objection,
    ) -> impl Iterator<Item = &'a Objection> + use<'a> {
        let (number, item) = objection.place();
        let key = ((exam, Offset(number)), (id, item));
        let all = &self.subjects.portal.earlier_versions;
        all.range((key, Offset(0))..(key, Offset(VERSIONS_MAX)))
            .map(|(_, one)| one)
    }

    /// Records the access codes that the current command has replaced, for each closed exam of their candidates.
    pub(crate) fn record_new_codes(&mut self, by: &str, at: Instant, changes: &mut Changes) {
        let registrations = self
            .replaced_codes(changes)
            .flat_map(|id| self.exams_of(id).iter().map(move |exam| (*exam, id)));
        let closed: Vec<_> = registrations
            .filter(|(exam, _)| self.editions(*exam).next().is_some())
            .collect();
        for (exam, id) in closed {
            let key = ((exam, id), Number(self.new_codes(exam, id..=id).count() as u64));
            self.subjects
                .portal
                .new_codes
                .put(changes, key, NewCode { by: by.into(), at });
        }
    }

    /// Keeps the version of an objection that `new` is about to replace, if its candidate has got a new access code.
    pub(super) fn keep_earlier_version(
        &mut self,
        exam: ExamId,
        id: CandidateId,
        new: &Objection,
        changes: &mut Changes,
    ) {
        let (number, item) = new.place();
        let key = ((exam, Offset(number)), (id, item));
        if self.new_codes(exam, id..=id).next().is_some()
            && let Some(held) = self.subjects.portal.objections.get(&key).cloned()
            && !only_adds_evidence(&held, new)
            && let index @ ..VERSIONS_MAX = self.earlier_versions(exam, id, new).count() as u32
        {
            self.subjects
                .portal
                .earlier_versions
                .put(changes, (key, Offset(index)), held);
        }
    }

    /// Writes a row into both tables. The golden commands run at level 9, which records neither.
    #[cfg(test)]
    pub(crate) fn put_golden_new_code(&mut self) {
        let (tables, changes) = (&mut self.subjects.portal, &mut Changes::default());
        let (key @ ((exam, _), (id, _)), held) = tables
            .objections
            .range(..)
            .next()
            .map(|(key, one)| (*key, one.clone()))
            .unwrap();
        tables.earlier_versions.put(changes, (key, Offset(0)), held);
        tables.new_codes.put(
            changes,
            ((exam, id), Number(0)),
            NewCode {
                by: "b".into(),
                at: Instant(1),
            },
        );
    }
}

/// Whether `new` differs from `held` only by the arrival of its evidence file, so that replacing `held` loses nothing.
fn only_adds_evidence(held: &Objection, new: &Objection) -> bool {
    *held
        == Objection {
            evidence: None,
            at: held.at,
            ..new.clone()
        }
}

//! A candidate's answers, marks and cases in one sitting. The export loads one sitting at a time, because each takes much memory.

use std::{collections::BTreeSet, sync::Arc};

use ops_api::{
    exam_day::cases::{CASES_AT_ONCE, Case, CaseOutcome, ListCases},
    prepare::{
        candidate_data::{Judgement, SittingData, StoredScore},
        candidates::CandidateExam,
    },
};
use protocol::{
    ids::{AttemptKey, ItemNo, SittingId},
    merge::LatePolicy,
};
use state::{Ruling, ScriptId, State};

use super::CandidateExport;
use crate::{
    ServiceError,
    access::running_rounds,
    mark::{scripts::Scripts, sitting_key},
    prepare::candidates::exams,
    query, verdicts,
};

impl CandidateExport {
    /// Returns the sitting's entry for the candidate's record, and their data in that sitting. The entry is built here
    /// because it is complete only while the sitting is loaded.
    pub(super) async fn sitting(
        &mut self,
        sitting: SittingId,
    ) -> Result<(Vec<CandidateExam>, SittingData), ServiceError> {
        let (service, id) = (self.service.clone(), self.id);
        let loaded = Arc::new(service.centre.load(sitting).await?);
        let (day, attempt, is_sealed) = loaded.read(|state, attempts| {
            (
                exams::of(state, id, Some(sitting), service.now()),
                attempts.get(id),
                running_rounds::are_answers_sealed(state, sitting, service.now()),
            )
        });
        let mut data = SittingData {
            sitting,
            attempt: None,
            scores: Vec::new(),
            judgements: Vec::new(),
            cases: self.cases(sitting).await?,
        };
        let Some(attempt) = attempt.filter(|one| !query::halls::has_only_entries(one)) else {
            return Ok((day, data));
        };
        if is_sealed {
            self.left_out.push(format!(
                "The answers in sitting {sitting} are sealed until the closing, or in a round until that is over. Export again afterwards."
            ));
            return Ok((day, data));
        }
        data.attempt = Some(query::attempt_row(id, &attempt));
        let open = verdicts::require_open(&service, &self.caller, [sitting].into()).await;
        if self
            .unless_refused(&format!("The marks in sitting {sitting}"), open)?
            .is_none()
        {
            return Ok((day, data));
        }
        let names = Scripts::new(
            &loaded,
            &service.cluster_key,
            &sitting_key::open(&service, sitting, None)?,
        );
        let key = AttemptKey {
            sitting,
            candidate: id,
        };
        loaded.read(|state, attempts| {
            data.scores = scores(state, key);
            for &item in attempt.items.keys() {
                let given = [LatePolicy::InTimeOnly, LatePolicy::CountLate]
                    .map(|policy| attempts.response(id, item, policy));
                let scripts = given.iter().flatten().map(|one| names.name(id, item, one));
                data.judgements
                    .extend(judgements(state, key, item, scripts.collect()));
            }
        });
        Ok((day, data))
    }

    async fn cases(&self, sitting: SittingId) -> Result<Vec<Case>, ServiceError> {
        let mut all = Vec::new();
        loop {
            let request = ListCases {
                exam: None,
                sitting: Some(sitting),
                candidate: Some(self.id),
                all: true,
                skip: Some(all.len() as u32),
                limit: None,
            };
            let page = self.ask(request).await?.cases;
            let is_last = page.len() < CASES_AT_ONCE;
            all.extend(page.into_iter().map(|case| self.without_others(case)));
            if is_last {
                return Ok(all);
            }
        }
    }

    fn without_others(&self, mut case: Case) -> Case {
        // Unless the whole case was dismissed, its decision describes what happened to its first candidate, so hide it
        // from the others.
        let is_first = case.candidates.first() == Some(&self.id);
        case.decision
            .take_if(|one| !is_first && !matches!(one.outcome, CaseOutcome::Dismissed));
        case.candidates = vec![self.id];
        case.people.retain(|one| one.number == self.id);
        case.unsettled.retain(|id| *id == self.id);
        case
    }
}

fn scores(state: &State, key: AttemptKey) -> Vec<StoredScore> {
    let own = state.score_sets(key.sitting).filter_map(|(set, _)| {
        let row = state.score(set, key.candidate)?;
        Some(StoredScore {
            key_version: set.key_version.0,
            count_late: set.policy == LatePolicy::CountLate,
            total: row.total.clone(),
            max: row.max.clone(),
        })
    });
    own.collect()
}

/// Lists the manual marks and review decisions for one item. The scripts' ids are omitted, because they would let a
/// marker identify the candidate.
fn judgements(state: &State, key: AttemptKey, item: ItemNo, scripts: BTreeSet<ScriptId>) -> Vec<Judgement> {
    let mut all = Vec::new();
    let mut add = |what, by: &str, at| {
        all.push(Judgement {
            item,
            what,
            by: by.to_owned(),
            at,
        });
    };
    for script in scripts {
        let held = state.script_marks(key.sitting, item, script);
        for one in held.iter().flat_map(|held| &held.given) {
            add(format!("marked {}", one.marks), &one.marker, one.at.0);
        }
        for one in state.withdrawn_marks(key.sitting, item, script) {
            let what = format!("marked {}, and withdrawn: {}", one.given.marks, one.reason);
            add(what, &one.given.marker, one.given.at.0);
        }
    }
    for one in state.decisions_on(key, item) {
        let ruling = match &one.decision.ruling {
            Ruling::Answer(index) => format!("answer {} counts", u16::from(*index) + 1),
            Ruling::Marks(marks) => format!("marked {marks}"),
        };
        add(format!("{ruling}: {}", one.decision.reason), &one.by, one.at.0);
    }
    all
}

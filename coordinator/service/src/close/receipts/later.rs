//! Finds what became of the answers that a candidate gave later than those which would count, for a receipt's check.

use std::collections::{BTreeMap, BTreeSet};

use cluster::raft::LoadedSitting;
use exams::sheet::{SheetAttempt, may_have_later_answer};
use ops_api::{LaterAnswer, LaterAnswerStatus};
use protocol::{
    ids::{AttemptKey, ItemNo},
    merge::{LatePolicy, MergedAttempt},
    receipt::Receipt,
};
use state::{Ruling, State};

use crate::{Service, ServiceError};

/// The later answers of one attempt. An ordinary attempt and an attempt outside an exam have none.
#[derive(Default)]
pub(super) struct LaterAnswers {
    statuses: BTreeMap<ItemNo, LaterAnswerStatus>,
    /// For each item that has a later answer on the sheet, the index of the chosen answer. It is 0 until a decision.
    pub(super) chosen: BTreeMap<ItemNo, usize>,
    /// The attempt as the sheet was made from it. It is read only if the sheet has an answer under review.
    pub(super) admitted: Option<MergedAttempt>,
}

impl LaterAnswers {
    /// Blocks the thread.
    pub(super) fn find(
        service: &Service,
        loaded: &LoadedSitting,
        receipt: &Receipt,
    ) -> Result<Self, ServiceError> {
        let (key, mut found) = (receipt.attempt, Self::default());
        let (merged, is_closed, sheet) = loaded.read(|state, attempts| {
            let merged = state
                .sitting(key.sitting)
                .and_then(|sitting| sitting.exam().and_then(|_| attempts.get(key.candidate)));
            (merged, state.is_closed(key.sitting), state.sheet_attempt(key))
        });
        if let Some(merged) = merged.as_ref().filter(|one| may_have_later_answer(one)) {
            let policy = sheet
                .as_ref()
                .map_or(LatePolicy::InTimeOnly, SheetAttempt::policy);
            let recorded = service
                .sheets()
                .recorded_attempts(loaded, [key.candidate], |_| policy)?;
            let status = if is_closed {
                LaterAnswerStatus::NeedsException
            } else {
                LaterAnswerStatus::AwaitsClosing
            };
            let items = recorded.values().flatten().flat_map(|one| later_in(one, merged));
            found.statuses.extend(items.map(|item| (item, status)));
        }
        let sheet = sheet.filter(|one| one.disputed_items().next().is_some());
        found.admitted = sheet.as_ref().and_then(|_| admitted_attempt(service, key));
        if let (Some(sheet), Some(merged)) = (&sheet, found.admitted.as_ref().or(merged.as_ref())) {
            let on_sheet = sheet.merged(receipt.paper);
            for item in later_in(sheet, merged) {
                let index = loaded.read(|state, _| chosen_index(state, key, item, &on_sheet));
                let status = match index {
                    None => LaterAnswerStatus::UnderReview,
                    Some(0) => LaterAnswerStatus::DoesNotCount,
                    Some(_) => LaterAnswerStatus::Counts,
                };
                found.statuses.insert(item, status);
                found.chosen.insert(item, index.unwrap_or(0));
            }
        }
        Ok(found)
    }

    pub(super) fn any(&self, status: LaterAnswerStatus) -> bool {
        self.statuses.values().any(|one| *one == status)
    }

    pub(super) fn rows(&self) -> Vec<LaterAnswer> {
        let row = |(&item, &status)| LaterAnswer { item, status };
        self.statuses.iter().map(row).collect()
    }
}

/// Returns the items for which `sheet` has several answers, although `merged` has no tie between them.
fn later_in(sheet: &SheetAttempt, merged: &MergedAttempt) -> BTreeSet<ItemNo> {
    &sheet.disputed_items().collect::<BTreeSet<_>>() - &merged.under_review().collect::<BTreeSet<_>>()
}

/// Merges only the records that count towards the sheet, because later ones may come from somebody who has read the
/// answer key. Returns `None` if the logs cannot be read.
fn admitted_attempt(service: &Service, key: AttemptKey) -> Option<MergedAttempt> {
    let sheets = service.sheets();
    let exam = service.centre.read(|state| state.sitting(key.sitting)?.exam())?;
    let basis = sheets.bases(exam, None).remove(&key.sitting)?;
    let all = sheets
        .admitted_attempts(key.sitting, &basis, &[key.candidate].into())
        .inspect_err(|error| tracing::warn!(%error, "a receipt is checked against all stored records"));
    all.ok()?.get(key.candidate)
}

/// Returns the index of the answer that officers chose for an item of the attempt `on_sheet`.
fn chosen_index(state: &State, key: AttemptKey, item: ItemNo, on_sheet: &MergedAttempt) -> Option<usize> {
    let register = on_sheet.counting(LatePolicy::InTimeOnly).register(item)?;
    match state.decision(key, item, register)?.decision.ruling {
        Ruling::Answer(index) => Some(index.into()),
        Ruling::Marks(_) => None,
    }
}

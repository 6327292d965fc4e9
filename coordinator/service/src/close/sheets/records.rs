//! Reads single candidates' answers from the frames, for the few attempts whose merged state may hide a later answer.
//! Everything here blocks the thread.

use std::collections::{BTreeMap, BTreeSet};

use cluster::raft::LoadedSitting;
use exams::sheet::{SheetAttempt, may_have_later_answer};
use protocol::{
    ids::{AttemptKey, CandidateId, LogId, NodeId, Sequence, SittingId},
    merge::{LatePolicy, MergedAttempt},
    record::{Event, Record, SubmittedBy},
    sitting::Sitting,
};

use super::{SheetError, Sheets};

/// The attempts that an edition puts on its sheets. `None` removes the candidate's attempt from the sheet.
pub(super) type Attempts = BTreeMap<CandidateId, Option<SheetAttempt>>;

/// Each candidate's records of answers and of handed-in answers, with the log that has each.
pub(crate) type AnswerRecords = BTreeMap<CandidateId, Vec<(LogId, Record)>>;

impl Sheets {
    /// Returns the attempts of `who` as their sheets would have them if every stored record counted.
    pub(crate) fn recorded_attempts(
        &self,
        loaded: &LoadedSitting,
        who: impl IntoIterator<Item = CandidateId>,
        policy: impl Fn(CandidateId) -> LatePolicy,
    ) -> Result<Attempts, SheetError> {
        let sitting = loaded.sitting();
        let merged = |id| (id, loaded.read(|_, attempts| attempts.get(id)));
        self.with_later_answers(sitting, who.into_iter().map(merged), policy, |doubtful| {
            let nodes = loaded.read(|_, attempts| {
                let of_each = doubtful.iter().flat_map(|id| attempts.answering_nodes(*id));
                of_each.collect()
            });
            self.answer_records(sitting, doubtful, self.logs_of(sitting, &nodes), |_, _, _| true)
        })
    }

    /// Returns the logs of `nodes` that have records of the sitting, each with its last stored sequence.
    pub(crate) fn logs_of(&self, sitting: SittingId, nodes: &BTreeSet<NodeId>) -> BTreeMap<LogId, Sequence> {
        let heads = self.centre.read(|state| state.heads_of(|one| one == sitting));
        let own = heads.0.into_iter().filter(|(log, _)| nodes.contains(&log.node));
        own.map(|(log, end)| (log, end.sequence)).collect()
    }

    /// Reads each of `logs` up to its sequence, and returns the answers of `who` that satisfy `is_wanted`.
    pub(crate) fn answer_records(
        &self,
        sitting: SittingId,
        who: &BTreeSet<CandidateId>,
        logs: BTreeMap<LogId, Sequence>,
        is_wanted: impl Fn(&LogId, Sequence, &Record) -> bool,
    ) -> Result<AnswerRecords, SheetError> {
        let mut found = AnswerRecords::new();
        for (log, end) in logs {
            self.centre.visit_frames(log, (Sequence(0), end), |frame| {
                frame.visit(|sequence, record| {
                    let Some(record) = record else { return };
                    let key = record.attempt;
                    if key.sitting == sitting
                        && who.contains(&key.candidate)
                        && matches!(record.event, Event::Answered { .. } | Event::HandedIn(_))
                        && is_wanted(&log, sequence, &record)
                    {
                        found.entry(key.candidate).or_default().push((log, record));
                    }
                });
            })?;
        }
        Ok(found)
    }

    /// Converts merged attempts for their sheets. It calls `read` only if some of them may have a later answer, and then
    /// once for all those candidates.
    pub(super) fn with_later_answers(
        &self,
        sitting: SittingId,
        merged: impl Iterator<Item = (CandidateId, Option<MergedAttempt>)>,
        policy: impl Fn(CandidateId) -> LatePolicy,
        read: impl FnOnce(&BTreeSet<CandidateId>) -> Result<AnswerRecords, SheetError>,
    ) -> Result<Attempts, SheetError> {
        let (mut all, mut doubtful) = (Attempts::new(), BTreeMap::new());
        let is_test = self.centre.read(|state| {
            let exam = state.original_of(sitting).ok().and_then(Sitting::exam);
            exam.is_some_and(|exam| state.test(exam).is_some())
        });
        for (id, mut attempt) in merged {
            let key = AttemptKey {
                sitting,
                candidate: id,
            };
            let fixed = self
                .centre
                .read(|state| state.under_final_hand_in(key, attempt.as_ref()?));
            if let Some(fixed) = fixed {
                all.insert(id, SheetAttempt::new(sitting, &fixed, policy(id)));
                continue;
            }
            if is_test && policy(id) == LatePolicy::CountLate {
                attempt.iter_mut().for_each(undo_invigilators_hand_in);
            }
            let on_sheet = attempt
                .as_ref()
                .and_then(|attempt| SheetAttempt::new(sitting, attempt, policy(id)));
            all.insert(id, on_sheet);
            doubtful.extend(attempt.filter(may_have_later_answer).map(|attempt| (id, attempt)));
        }
        if doubtful.is_empty() {
            return Ok(all);
        }
        for (id, records) in read(&doubtful.keys().copied().collect())? {
            if let (Some(Some(on_sheet)), Some(attempt)) = (all.get_mut(&id), doubtful.get(&id)) {
                on_sheet.add_later_answers(attempt, &records);
            }
        }
        Ok(all)
    }
}

/// Lets the answers count that a computer delivered after an invigilator had handed in. In a test they are late answers like
/// any others, because the candidate did not choose to stop.
fn undo_invigilators_hand_in(attempt: &mut MergedAttempt) {
    let by = attempt.submission().map(|one| one.submission.by);
    if by == Some(SubmittedBy::Invigilator) && attempt.items.values().any(|item| item.latest != item.in_time)
    {
        attempt.handed_in.clear();
    }
}

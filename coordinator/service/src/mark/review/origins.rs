//! Says when and where an answer on a sheet was given, and whether it was handed in. A sheet records none of that, but
//! officers need it to decide. This is only for display, so a decision never waits for a log that cannot be read.

use std::collections::{BTreeMap, BTreeSet};

use exams::sheet::SheetReceipt;
use protocol::{
    ids::{AttemptKey, CandidateId, DeviceTag, ItemNo, LogId, NodeId, SittingId},
    merge::LatePolicy,
    record::{Event, Record, SubmittedBy},
    response::Response,
    time::Instant,
};
use state::State;

use crate::{Service, close::sheets::AnswerRecords};

/// The records behind some candidates' sheets in one sitting. It is empty unless the sitting is closed.
#[derive(Default)]
pub(super) struct Origins {
    records: AnswerRecords,
    /// The hand-ins by a person that are in force.
    receipts: BTreeMap<CandidateId, SheetReceipt>,
}

impl Origins {
    /// Reads the logs of the districts in which `who` sat. It takes only records that count towards the sheets, because
    /// later ones may come from somebody who has read the answer key. Blocks the thread.
    pub(super) fn read(service: &Service, sitting: SittingId, who: &BTreeSet<CandidateId>) -> Self {
        let sheets = service.sheets();
        let exam = service.centre.read(|state| state.sitting(sitting)?.exam());
        let basis = exam
            .filter(|_| !who.is_empty())
            .and_then(|exam| sheets.bases(exam, None).remove(&sitting));
        let Some(basis) = basis else {
            return Self::default();
        };
        let (mut receipts, mut districts) = (BTreeMap::new(), BTreeSet::new());
        for &candidate in who {
            let key = AttemptKey { sitting, candidate };
            if let Some(attempt) = service.centre.read(|state| state.sheet_attempt(key)) {
                let receipt = attempt.receipt.filter(|one| one.by != SubmittedBy::Deadline);
                receipts.extend(receipt.map(|receipt| (candidate, receipt)));
                districts.insert(attempt.place.map(|place| place.district));
            }
        }
        let nodes = service.centre.read(|state| {
            let is_near = |node: &NodeId| {
                districts.contains(&None) || districts.contains(&state.node(*node).map(|row| row.district))
            };
            nodes_of(state, sitting).filter(is_near).collect()
        });
        let counts = |log: &LogId, sequence, record: &Record| {
            let is_late = matches!(record.event, Event::Answered { late: true, .. });
            basis.admits(log, sequence, record)
                && (!is_late || basis.policy(record.attempt.candidate) == LatePolicy::CountLate)
        };
        let records = sheets
            .answer_records(sitting, who, sheets.logs_of(sitting, &nodes), counts)
            .inspect_err(
                |error| tracing::warn!(%error, "answers under review are shown without their times"),
            );
        Self {
            records: records.unwrap_or_default(),
            receipts,
        }
    }

    /// Returns when and at which device the candidate last gave `response`. Answers before the hand-in take precedence.
    pub(super) fn saved(
        &self,
        candidate: CandidateId,
        wanted: (ItemNo, Option<&Response>),
    ) -> Option<(Instant, DeviceTag)> {
        let mut first_times = BTreeMap::new();
        for record in self.records_of(candidate) {
            if let Event::Answered {
                item,
                epoch,
                seq,
                response,
                ..
            } = &record.event
                && (*item, response.as_ref()) == wanted
            {
                let first = first_times.entry((*epoch, *seq)).or_insert(record.when.at);
                *first = record.when.at.min(*first);
            }
        }
        let receipt = self.receipts.get(&candidate);
        let all = first_times.into_iter().map(|((epoch, _), at)| (at, epoch.device));
        all.max_by_key(|(at, _)| (receipt.is_none_or(|receipt| *at <= receipt.at), *at))
    }

    /// Returns whether a person handed the attempt in with `response` to `item`, or without any if that is `None`.
    pub(super) fn is_handed_in(
        &self,
        candidate: CandidateId,
        (item, response): (ItemNo, Option<&Response>),
    ) -> bool {
        let digest = self.receipts.get(&candidate).map(|receipt| receipt.digest);
        let parts = self
            .records_of(candidate)
            .filter_map(|record| match &record.event {
                Event::HandedIn(part) if Some(part.digest) == digest => Some(part),
                _ => None,
            });
        let mut parts = parts.peekable();
        parts.peek().is_some() && {
            let mut answers = parts.flat_map(|part| &part.answers);
            let handed_in = answers.find(|answer| answer.item == item && !answer.late);
            handed_in.and_then(|answer| answer.response.as_ref()) == response
        }
    }

    fn records_of(&self, candidate: CandidateId) -> impl Iterator<Item = &Record> {
        let records = self.records.get(&candidate).into_iter().flatten();
        records.map(|(_, record)| record)
    }
}

fn nodes_of(state: &State, sitting: SittingId) -> impl Iterator<Item = NodeId> {
    let logs = state.heads_of(|one| one == sitting).0.into_keys();
    logs.map(|log| log.node)
}

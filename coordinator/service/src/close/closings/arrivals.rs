//! Lists the stored records of a closed exam that do not count without an exception.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::close::closings::{Arrivals, AttemptArrival, DistrictArrival, ListArrivals};
use protocol::{
    exam::ExamId,
    ids::{CandidateId, LogId},
    record::Event,
};
use state::irregularities::is_material;

use crate::{
    Caller, Handler, Service, ServiceError,
    close::sheets::{SheetError, Sheets},
    lookup,
    query::district_name,
};

impl Handler for ListArrivals {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let (exam, sheets) = (lookup::exam(&service, &self.exam)?.id(), service.sheets());
        let merged = service.report_version(sheets.bases(exam, None).into_keys()).1;
        let found = async { Ok(sheets.blocking(move |sheets| arrivals(sheets, exam)).await?) };
        let found = service
            .caches
            .arrivals
            .get(exam, (service.feed_version().0, merged), found)
            .await?;
        Ok(Arrivals::clone(&found))
    }
}

fn arrivals(sheets: &Sheets, exam: ExamId) -> Result<Arrivals, SheetError> {
    let (mut logs, mut attempts) = (
        BTreeMap::<LogId, (BTreeSet<CandidateId>, u64)>::new(),
        BTreeMap::new(),
    );
    let district = |log: &LogId| {
        sheets.centre.read(|state| {
            state
                .node(log.node)
                .map_or_default(|row| district_name(state, row.district))
        })
    };
    for (sitting, basis) in sheets.bases(exam, None) {
        sheets.visit_later(sitting, &basis, |log, sequence, record| {
            if !is_material(record) || basis.admits(log, sequence, record) {
                return;
            }
            let candidate = record.attempt.candidate;
            if record.when.at <= basis.closing().at {
                let (candidates, answers) = logs.entry(*log).or_default();
                candidates.insert(candidate);
                *answers += u64::from(matches!(record.event, Event::Answered { .. }));
                return;
            }
            let row = attempts
                .entry((candidate, sitting))
                .or_insert_with(|| AttemptArrival {
                    candidate,
                    sitting,
                    district: district(log),
                    ..AttemptArrival::default()
                });
            row.last = row.last.max(record.when.at.0);
            row.is_reopened |= matches!(record.event, Event::Reopened { .. });
            row.answers += u64::from(matches!(record.event, Event::Answered { late: false, .. }));
            row.late_answers += u64::from(matches!(record.event, Event::Answered { late: true, .. }));
        })?;
    }
    let mut districts = BTreeMap::<String, (BTreeSet<CandidateId>, u64)>::new();
    for (log, (candidates, answers)) in logs {
        let sum = districts.entry(district(&log)).or_default();
        sum.0.extend(candidates);
        sum.1 += answers;
    }
    let row = |(district, (candidates, answers)): (String, (BTreeSet<_>, u64))| DistrictArrival {
        district,
        candidates: candidates.len() as u64,
        answers,
    };
    Ok(Arrivals {
        districts: districts.into_iter().map(row).collect(),
        attempts: attempts.into_values().collect(),
        late: with_late_answers(sheets, exam),
    })
}

/// Returns the candidates whose sheets have late answers that do not count.
fn with_late_answers(sheets: &Sheets, exam: ExamId) -> Vec<CandidateId> {
    let leaves_out = |id: &CandidateId| {
        let sheet = sheets
            .centre
            .read(|state| state.sheet(exam, *id))
            .and_then(|stored| stored.sheet().ok());
        sheet.is_some_and(|sheet| {
            sheet
                .attempts
                .iter()
                .any(|one| one.late_items > 0 && !one.counts_late)
        })
    };
    let holders = sheets.centre.read(|state| state.sheet_holders(exam));
    holders.into_iter().filter(leaves_out).collect()
}

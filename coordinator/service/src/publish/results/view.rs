//! A computed result of an exam, together with the sheets and inputs that produced it. Computing one blocks the thread.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use exams::Hold;
use ops_api::publish::results::{ExamResult, SectionResult};
use protocol::{exam::ExamId, ids::CandidateId};
use results::{Inputs, Order, Results, Row, Status, publication::Publication, summary::Summary};

use super::{differing_keys, inputs, sheets::Sheets, stored};
use crate::{Service, ServiceError};

pub(super) struct View {
    pub(super) sheets: Arc<Sheets>,
    pub(super) inputs: Inputs,
    pub(super) results: Results,
    /// The remark for everybody whose marks are held back. Empty unless the view comes from [`Self::without_held_marks`].
    pub(super) holds: BTreeMap<CandidateId, String>,
}

impl View {
    /// Computes the result that `publication` declared, or the current result if it is `None`.
    pub(super) fn of(
        service: &Service,
        exam: ExamId,
        publication: Option<u32>,
    ) -> Result<Self, ServiceError> {
        let Some(number) = publication else {
            let sheets = Sheets::load(service, exam, None)?;
            let inputs = inputs::current(service, &sheets, None)?;
            return Self::new(sheets, inputs);
        };
        let row = stored::row(service, exam, number)?;
        if !row.stage.has_results() {
            return Err(ServiceError::conflict(format!(
                "publication {number} is a provisional key, and declares no results"
            )));
        }
        Self::published(service, exam, &*stored::read(service, exam, &row)?)
    }

    pub(super) fn published(
        service: &Service,
        exam: ExamId,
        publication: &Publication,
    ) -> Result<Self, ServiceError> {
        let sheets = Sheets::load(service, exam, Some(publication.manifest.editions.len()))?;
        Self::new(sheets, publication.inputs.clone())
    }

    pub(super) fn new(sheets: Arc<Sheets>, inputs: Inputs) -> Result<Self, ServiceError> {
        let results =
            results::compute(&sheets.table, &inputs).map_err(|why| ServiceError::conflict(why.0))?;
        Ok(Self {
            sheets,
            inputs,
            results,
            holds: BTreeMap::new(),
        })
    }

    /// Recomputes the result with `change` applied to the inputs.
    pub(super) fn with(&self, change: impl FnOnce(&mut Inputs)) -> Result<Self, ServiceError> {
        let mut inputs = self.inputs.clone();
        change(&mut inputs);
        Self::new(self.sheets.clone(), inputs)
    }

    /// Returns the result's statistics, and everything that blocks its publication.
    pub(super) fn summary(&self, service: &Service) -> Result<Summary, ServiceError> {
        let districts = &self.sheets.manifest().districts;
        let mut summary = Summary::new(&self.sheets.table, &self.results, &self.inputs, districts);
        summary.differing_keys = differing_keys::find(service, &self.inputs, &self.results.papers)?;
        let kept = self.inputs.current_rules().keep_keys;
        for (question, text) in &summary.differing_keys {
            if kept.contains(question) {
                summary.warnings.push(text.clone());
            } else {
                summary.blockers.push(format!(
                    "a key differs between two papers: {text}; correct one key, or say in the rules that the key of {question} stands"
                ));
            }
        }
        Ok(summary)
    }

    /// Returns the candidates who qualified in the exam's latest final or revised result.
    pub(super) fn certified(service: &Service, exam: ExamId) -> Result<BTreeSet<CandidateId>, ServiceError> {
        let Some(last) = stored::last_final(service, exam) else {
            return Ok(BTreeSet::new());
        };
        Ok(Self::of(service, exam, Some(last.number))?
            .with_status(Status::Qualified)
            .collect())
    }

    pub(super) fn with_status(&self, status: Status) -> impl Iterator<Item = CandidateId> {
        let all = self.sheets.table.entries().iter().zip(&self.results.rows);
        all.filter(move |(_, row)| row.status == status)
            .map(|(entry, _)| entry.candidate)
    }

    /// Returns the result line for the table's entry at index `place`.
    pub(super) fn line(&self, place: usize) -> ExamResult {
        let (entry, name, row) = (
            &self.sheets.table.entries()[place],
            &self.sheets.names[place],
            &self.results.rows[place],
        );
        let declared = Some(row).filter(|row| row.is_declared());
        let score = declared.and_then(|row| row.score.as_ref());
        let sections = score
            .into_iter()
            .flat_map(|score| &score.sections)
            .map(|one| SectionResult {
                name: self.results.sections[usize::from(one.section)].clone(),
                marks: one.marks,
                missed: one.missed,
            });
        ExamResult {
            candidate: entry.candidate,
            name: name.name.to_string(),
            roll: name.roll().to_owned(),
            category: entry.category.to_string(),
            disability: entry.disability,
            district: self
                .sheets
                .manifest()
                .districts
                .get(&row.location(entry).district)
                .cloned()
                .unwrap_or_default(),
            venue: self.sheets.table.venue_name(row.location(entry)).to_owned(),
            medium: entry.medium.to_string(),
            status: row.status,
            marks: declared.and_then(Row::marks),
            awarded: declared.and_then(|row| row.awarded),
            raw_marks: score.map(|score| score.marks),
            paper: score.map(|score| self.results.paper(score).to_owned()),
            needed: declared.and_then(|row| row.needed),
            rank: declared.and_then(|row| row.rank),
            percentile: declared.and_then(|row| Some(self.results.percentile(row)?.text())),
            sections: sections.collect(),
            remark: self.remark(place),
        }
    }

    /// Iterates over the orders that name a candidate, oldest first.
    pub(super) fn orders_of(&self, id: CandidateId) -> impl DoubleEndedIterator<Item = &Order> {
        self.inputs
            .decisions
            .orders
            .iter()
            .filter(move |one| one.candidates.contains(&id))
    }

    fn remark(&self, place: usize) -> String {
        let (entry, row) = (&self.sheets.table.entries()[place], &self.results.rows[place]);
        let reason = |kind| {
            let last = self.orders_of(entry.candidate).rfind(|one| one.kind == kind);
            last.map(|one| one.reason.clone())
        };
        let missed = || {
            let sections = row
                .score
                .iter()
                .flat_map(|score| &score.sections)
                .filter(|one| one.missed.is_some());
            let names: Vec<_> = sections
                .map(|one| self.results.sections[usize::from(one.section)].as_str())
                .collect();
            (!names.is_empty()).then(|| format!("below the minimum in {}", names.join(", ")))
        };
        let remark = match row.status {
            Status::Withheld => self
                .holds
                .get(&entry.candidate)
                .cloned()
                .or(reason(Hold::Withhold)),
            Status::Disqualified => reason(Hold::Disqualify).or(Some("taken out of the exam".into())),
            Status::Absent => entry.removed.then(|| "taken out of the exam".into()),
            Status::Cancelled => self.inputs.decisions.why_cancelled(entry).map(str::to_owned),
            Status::NotReceived => Some("their exam centre's answers have not all arrived".into()),
            Status::Pending if row.score.as_ref().is_some_and(|score| score.undecided > 0) => {
                Some("an answer waits for marking or review".into())
            }
            Status::Pending => Some("the rules must say how their paper counts".into()),
            Status::Qualified | Status::NotQualified | Status::Scored => {
                let is_incomplete = self.inputs.decisions.incomplete.contains(&entry.candidate);
                let incomplete = is_incomplete.then(|| "their last answers may not have arrived".to_owned());
                let both: Vec<_> = missed().into_iter().chain(incomplete).collect();
                Some(both.join("; "))
            }
        };
        remark.unwrap_or_default()
    }
}

//! Looks up the people whom an order can name: those with an answer sheet or, while the exam is open, those with a
//! registration. Everything here blocks the thread.

use std::{collections::BTreeSet, sync::Arc};

use ops_api::{CHANGES_NAMED_MAX, publish::results::NamedInOrder};
use protocol::{exam::ExamId, ids::CandidateId};
use results::{Points, listed::some_of};

use super::sheets::Sheets;
use crate::{Service, ServiceError};

/// Looks candidates up in one exam. It reads no answer and no key.
pub(super) struct ExamPeople<'a> {
    service: &'a Service,
    exam: ExamId,
    /// The exam's answer sheets, or `None` while it is open.
    sheets: Option<Arc<Sheets>>,
}

impl<'a> ExamPeople<'a> {
    pub(super) fn of(service: &'a Service, exam: ExamId) -> Result<Self, ServiceError> {
        let sheets = if service.centre.read(|state| state.editions(exam).next().is_some()) {
            Some(Sheets::load(service, exam, None)?)
        } else {
            None
        };
        Ok(Self {
            service,
            exam,
            sheets,
        })
    }

    pub(super) fn is_open(&self) -> bool {
        self.sheets.is_none()
    }

    /// Returns the candidate's name, or `None` if they are not in the exam. A removed candidate still gets a sheet, and
    /// so has a name.
    pub(super) fn name(&self, id: CandidateId) -> Option<String> {
        match &self.sheets {
            Some(sheets) => Some(sheets.names[sheets.table.place_of(id)?].name.to_string()),
            None => self
                .service
                .centre
                .read(|state| Some(state.registered(self.exam, id)?.registration.name.clone())),
        }
    }

    /// Returns whether the candidate's signed sheet marks them as removed. A reinstatement can undo a removal only once
    /// it is on the sheet.
    pub(super) fn is_removed_on_sheet(&self, id: CandidateId) -> bool {
        let table = self.sheets.as_ref().map(|sheets| &sheets.table);
        table.is_some_and(|table| {
            table
                .place_of(id)
                .is_some_and(|place| table.entries()[place].removed)
        })
    }

    /// Resolves candidate numbers and application numbers to one set of candidates. Fails if the set is empty, or if a
    /// number is not in the exam and so is probably mistyped.
    pub(super) fn resolve(
        &self,
        candidates: BTreeSet<CandidateId>,
        applications: BTreeSet<String>,
    ) -> Result<BTreeSet<CandidateId>, ServiceError> {
        let found = self.resolve_with(
            candidates.into_iter().map(|id| (id, ())),
            applications.into_iter().map(|one| (one, ())),
        )?;
        Ok(found.into_iter().map(|(id, ())| id).collect())
    }

    /// Like [`Self::resolve`], but each number carries a value. A candidate who is named in both ways is returned
    /// twice.
    pub(super) fn resolve_with<T>(
        &self,
        candidates: impl IntoIterator<Item = (CandidateId, T)>,
        applications: impl IntoIterator<Item = (String, T)>,
    ) -> Result<Vec<(CandidateId, T)>, ServiceError> {
        let centre = &self.service.centre;
        let by_number = candidates
            .into_iter()
            .map(|(id, value)| (Some(id), id.to_string(), value));
        let by_application = applications.into_iter().map(|(text, value)| {
            (
                centre.read(|state| state.number_of_application(&text)),
                text,
                value,
            )
        });
        let (mut found, mut unknown) = (Vec::new(), Vec::new());
        for (id, text, value) in by_number.chain(by_application) {
            match id.filter(|id| self.name(*id).is_some()) {
                Some(id) => found.push((id, value)),
                None => unknown.push(text),
            }
        }
        if !unknown.is_empty() {
            let name = centre.read(|state| state.exam(self.exam).map(|one| one.name.clone()));
            let (name, whom) = (name.unwrap_or_default(), some_of(unknown.iter()));
            return Err(ServiceError::not_found(format!(
                "exam {name} does not have {whom}; correct the list, nothing was done"
            )));
        }
        if found.is_empty() {
            return Err(ServiceError::bad_request("name at least one candidate"));
        }
        Ok(found)
    }

    /// Returns the people whom a preview lists. The largest awards come first, so that the limit on the list's length
    /// never hides them.
    pub(super) fn listed(
        &self,
        candidates: &BTreeSet<CandidateId>,
        award: impl Fn(CandidateId) -> Option<Points>,
    ) -> Vec<NamedInOrder> {
        let mut all: Vec<_> = candidates.iter().map(|id| (*id, award(*id))).collect();
        all.sort_by_key(|(_, award)| std::cmp::Reverse(*award));
        let row = |(candidate, award)| NamedInOrder {
            candidate,
            name: self.name(candidate).unwrap_or_default(),
            award,
        };
        all.into_iter().take(CHANGES_NAMED_MAX).map(row).collect()
    }
}

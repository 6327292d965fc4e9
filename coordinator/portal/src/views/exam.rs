//! Builds one of a candidate's exams for the sign-in reply. This is the hot path on result day: it opens one record in
//! each result, and rescores a sheet only if its marks have changed for several reasons at once.

use std::cmp::Reverse;

use exams::sheet::Sheet;
use papers::answer_key::Section;
use portal_format::objections::ListEntry;
use results::{OutOf, Points, publication::Declared};

use super::{
    certificate::status_of,
    heading, key_of,
    objections::my_objection,
    signed_in::{Declaration, SignedIn},
};
use crate::{
    api::{Before, MyExam, MyMarks, MyResult, MySection},
    error::Error,
};

impl SignedIn<'_> {
    pub(crate) fn my_exam(&self, mut objections: Vec<ListEntry>) -> Result<MyExam, Error> {
        let (Declaration { live, record }, sheet) = (&self.newest, self.newest.sheet()?);
        let result = match self.result()? {
            Some(one) if one.live.number() == live.number() => Some(self.my_result(&one, &sheet)?),
            Some(one) => Some(self.my_result(&one, &one.sheet()?)?),
            None => None,
        };
        objections.retain(|one| !one.objection.is_withdrawn);
        objections.sort_by_key(|one| Reverse(one.objection.publication));
        let has_had_round = || {
            self.exam
                .live(self.snapshot.now)
                .any(|one| one.timing.objections_until.is_some())
        };
        Ok(MyExam {
            exam: self.exam.name.clone(),
            title: live.file.manifest.title.clone(),
            person: self.newest.person(&sheet)?,
            publication: heading(*live),
            result,
            has_sheet: self.newest.paper().is_some(),
            cancellation: if live.stage().has_results() {
                String::new()
            } else {
                record.reason.clone()
            },
            hold: record.hold.clone(),
            orders: record.orders.clone(),
            objecting: self.objecting(),
            takes_sheet_objections: self.takes_sheet_objections(),
            ended_early: self.ended_early(),
            hides_ranks: self.exam.hides_ranks(),
            is_test: self.exam.marks.is_some(),
            is_marks_only: false,
            may_lack_others: false,
            completion: None,
            objections: objections
                .into_iter()
                .map(|one| my_objection(self, one))
                .collect(),
            objections_url: self
                .snapshot
                .other_objections_url()
                .filter(|_| has_had_round() && !self.snapshot.catalogue.board.hides_objections_url)
                .map(str::to_owned),
        })
    }

    pub(super) fn my_result(&self, result: &Declaration<'_>, sheet: &Sheet) -> Result<MyResult, Error> {
        let (record, leaf) = (&result.record, result.record.leaf()?);
        let status = leaf.status.ok_or(Error::Content("result"))?;
        let marks = leaf.result.map(|declared| self.my_marks(result, sheet, declared));
        Ok(MyResult {
            publication: heading(result.live),
            status,
            reason: record.reason.clone(),
            is_incomplete: record.is_incomplete,
            is_being_checked: false,
            // An earlier publication that cannot be read must not hide the result.
            before: self.before(result).unwrap_or(None).filter(|_| marks.is_some()),
            marks: marks.transpose()?,
            revisions: self.revisions(result).unwrap_or_else(|error| {
                tracing::error!(exam = self.exam.name, %error, "an earlier publication cannot be read, so a result is shown without its changes");
                Vec::new()
            }),
            certificate: record.certificate.as_ref().map(|_| status_of(Some(status))),
            needs_reprint: self.needs_reprint(result).unwrap_or(false),
            is_rescored: self.is_rescored(result).unwrap_or(true),
        })
    }

    /// Builds the view of the `declared` marks, which supply each section's total. The sections' order, maxima and
    /// minimums come from the answer key.
    fn my_marks(
        &self,
        result: &Declaration<'_>,
        sheet: &Sheet,
        declared: Declared,
    ) -> Result<MyMarks, Error> {
        let keys = self.snapshot.catalogue.contents.keys(result.live.file)?;
        let rules = key_of(&keys, &declared.paper, &sheet.medium).ok_or(Error::Content("key"))?;
        let key = rules.key;
        let contents = &self.snapshot.catalogue.contents;
        let titles = contents.titles(result.live.file, &declared.paper);
        let chosen = &sheet
            .attempt(declared.sitting)
            .ok_or(Error::Content("sheet"))?
            .electives;
        let section = |one: &Section| {
            let total = *declared.sections.get(&one.name)?;
            let own = one.items.iter().filter(|no| key.electives.includes(chosen, **no));
            let missed = one
                .minimum
                .filter(|_| result.record.missed_sections.contains(&one.name));
            Some(MySection {
                name: one.name.clone(),
                titles: titles.get(&one.name).cloned().unwrap_or_default(),
                marks: OutOf {
                    total,
                    max: Points::of(rules.section_max(own)),
                },
                missed: missed.map(|least| Points::of(least.decimal())),
            })
        };
        let sections = key.sections.iter().filter_map(section).collect();
        let shows_rank = !self.exam.hides_ranks();
        let topics = match &self.exam.marks {
            Some(test) => test.topics(&self.key, self.candidate, result.live.number())?,
            None => Vec::new(),
        };
        Ok(MyMarks {
            has_hidden_parts: false,
            raw: declared.marks,
            equated: declared.equated,
            awarded: declared.awarded,
            counted: declared.total(),
            needed: declared.needed,
            sections,
            topics,
            rank: shows_rank.then_some(declared.rank),
            ranked: result.live.file.ranked().filter(|_| shows_rank),
            percentile: shows_rank.then_some(declared.percentile),
        })
    }

    fn before(&self, result: &Declaration<'_>) -> Result<Option<Before>, Error> {
        let previous = self.shown_before(result.live).into_iter().take(1);
        let Some(Declaration { live, record }) = self.first_of(previous, |_| true)? else {
            return Ok(None);
        };
        let marks = match record.total {
            Some(total) => Some(total),
            None => record.leaf()?.result.map(|declared| declared.marks),
        };
        Ok(marks.map(|marks| Before {
            stage: live.stage(),
            marks,
        }))
    }
}

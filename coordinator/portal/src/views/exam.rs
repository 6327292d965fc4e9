//! One of a candidate's exams, as the sign-in gives it. This is result day's hot path: it opens two records, and scores nothing.

use std::cmp::Reverse;

use exams::{
    portal::{Objection, ResultAnswer},
    sheet::Sheet,
};
use papers::answer_key::Section;
use results::{OutOf, Points, publication::Declared};

use super::{
    certificate::status_of,
    heading, key_of,
    signed_in::{Declaration, SignedIn},
};
use crate::{
    api::{Before, MyExam, MyMarks, MyObjection, MyResult, MySection},
    error::Error,
};

impl SignedIn<'_> {
    /// `objections` is their stored list.
    pub(crate) fn my_exam(&self, mut objections: Vec<Objection>) -> Result<MyExam, Error> {
        let (Declaration { live, record }, sheet) = (&self.newest, self.newest.sheet()?);
        let result = match self.result()? {
            Some(one) if one.live.number() == live.number() => Some(self.my_result(&one, &sheet)?),
            Some(one) => Some(self.my_result(&one, &one.sheet()?)?),
            None => None,
        };
        objections.retain(|one| !one.is_withdrawn);
        objections.sort_by_key(|one| Reverse(one.publication));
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
            objecting: self.objecting(),
            objections: objections
                .into_iter()
                .map(|one| my_objection(self, one))
                .collect(),
            objections_url: self
                .snapshot
                .other_objections_url()
                .filter(|_| has_had_round())
                .map(str::to_owned),
        })
    }

    fn my_result(&self, result: &Declaration<'_>, sheet: &Sheet) -> Result<MyResult, Error> {
        let (record, leaf) = (&result.record, result.record.leaf()?);
        let status = leaf.status.ok_or(Error::Content("result"))?;
        let marks = leaf.result.map(|declared| self.my_marks(result, sheet, declared));
        Ok(MyResult {
            publication: heading(result.live),
            status,
            reason: record.reason.clone(),
            is_incomplete: record.is_incomplete,
            marks: marks.transpose()?,
            before: self.before(result.live.number())?,
            certificate: record.certificate.as_ref().map(|_| status_of(Some(status))),
        })
    }

    /// The leaf has each section's total. Their order, maxima and minimums are the key's.
    fn my_marks(
        &self,
        result: &Declaration<'_>,
        sheet: &Sheet,
        declared: Declared,
    ) -> Result<MyMarks, Error> {
        let keys = self.snapshot.catalogue.contents.keys(result.live.file)?;
        let key = key_of(&keys, &declared.paper, &sheet.medium).ok_or(Error::Content("key"))?;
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
                    max: Points::of(key.max_of(own)),
                },
                missed: missed.map(|least| Points::of(least.decimal())),
            })
        };
        let sections = key.sections.iter().filter_map(section).collect();
        Ok(MyMarks {
            raw: declared.marks,
            equated: declared.equated,
            needed: declared.needed,
            sections,
            rank: declared.rank,
            percentile: declared.percentile,
        })
    }

    fn before(&self, number: u32) -> Result<Option<Before>, Error> {
        let previous = self
            .exam
            .live(self.snapshot.now)
            .find(|one| one.number() < number);
        let Some(Declaration { live, record }) = self.first_of(previous.into_iter(), |_| true)? else {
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

    /// An answer would give the next publication away, so it waits for that. None need follow a final result.
    fn answer(&self, objection: &Objection) -> Option<ResultAnswer> {
        let is_due = self.exam.live(self.snapshot.now).any(|one| {
            one.number() > objection.publication
                || (one.number() == objection.publication && one.stage().is_final())
        });
        let schedule = self.exam.schedule.as_ref().filter(|_| is_due)?;
        let answer = schedule.answer(&self.key, self.candidate, objection);
        answer.unwrap_or_else(|error| {
            tracing::error!(exam = self.exam.name, %error, "an answer to an objection cannot be read");
            None
        })
    }
}

pub(crate) fn my_objection(owner: &SignedIn<'_>, objection: Objection) -> MyObjection {
    let (publication, item) = objection.place();
    MyObjection {
        slip: objection.slip(&owner.exam.name, owner.candidate),
        answer: owner.answer(&objection),
        publication,
        paper: objection.question.map(|one| one.paper),
        item,
        ground: objection.ground,
        proposed: objection.proposed,
        text: objection.text,
        evidence: objection.evidence,
        at: objection.at,
    }
}

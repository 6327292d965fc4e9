//! Builds the details printed on a certificate and on a statement of marks. They use only data that the records of
//! version 0.5.0 also have.

use std::collections::BTreeSet;

use exams::sheet::{Sheet, SheetAttempt};
use portal_format::board::Board;
use protocol::{ids::ItemNo, time::Instant};
use results::publication::Declared;

use super::{
    Snapshot, key_of,
    signed_in::{Declaration, SignedIn},
};
use crate::{
    api::{ElectiveSubject, MyStatement, Particulars, Refusal, SectionName},
    error::Error,
    library::Live,
};

impl Snapshot {
    pub(super) fn particulars(&self, declaration: &Declaration<'_>) -> Result<Particulars, Error> {
        let (sheet, leaf) = (declaration.sheet()?, declaration.record.leaf()?);
        let (declared, manifest) = (leaf.result.as_ref(), &declaration.live.file.manifest);
        let subjects = declared.map(|one| self.subjects(declaration.live, &sheet, one));
        Ok(Particulars {
            board: manifest.board.clone(),
            title: manifest.title.clone(),
            person: declaration.person(&sheet)?,
            subjects: subjects.transpose()?.unwrap_or_default(),
            exam_day: declared.and_then(|one| exam_day(&self.catalogue.board, sheet.attempt(one.sitting)?)),
            marks: declared.map(Declared::total),
            awarded: declared.and_then(|one| one.awarded),
            is_normalised: declared.is_some_and(|one| one.equated.is_some()),
            date_of_birth: sheet.date_of_birth,
        })
    }

    /// Returns the candidate's electives with their sections. An elective that the paper lacks was not examined, and is
    /// omitted.
    fn subjects(
        &self,
        live: Live<'_>,
        sheet: &Sheet,
        declared: &Declared,
    ) -> Result<Vec<ElectiveSubject>, Error> {
        let contents = &self.catalogue.contents;
        let (keys, titles) = (
            contents.keys(live.file)?,
            contents.titles(live.file, &declared.paper),
        );
        let key = key_of(&keys, &declared.paper, &sheet.medium)
            .ok_or(Error::Content("key"))?
            .key;
        let attempt = sheet.attempt(declared.sitting).ok_or(Error::Content("sheet"))?;
        let sections_within = |items: &BTreeSet<ItemNo>| {
            key.sections
                .iter()
                .filter(|one| !one.name.is_empty() && one.items.iter().all(|no| items.contains(no)))
                .map(|one| SectionName {
                    name: one.name.clone(),
                    titles: titles.get(&one.name).cloned().unwrap_or_default(),
                })
                .collect()
        };
        let subjects = attempt.electives.iter().filter_map(|elective| {
            Some(ElectiveSubject {
                elective: elective.to_string(),
                sections: sections_within(key.electives.0.get(elective)?),
            })
        });
        Ok(subjects.collect())
    }
}

impl SignedIn<'_> {
    pub(crate) fn my_statement(&self) -> Result<MyStatement, Error> {
        let declaration = self.result()?.ok_or(Refusal::NotFound)?;
        Ok(MyStatement {
            particulars: self.snapshot.particulars(&declaration)?,
            result: self.my_result(&declaration, &declaration.sheet()?)?,
            at: self.snapshot.now,
        })
    }
}

/// Returns the date on which the attempt began or else was handed in, as its midnight in India. `None` if the sheet has
/// neither time. Only the day is printed, so that a log which arrives late with the exact start does not revise the
/// certificate.
fn exam_day(board: &Board, attempt: &SheetAttempt) -> Option<Instant> {
    let handed_in = attempt.receipt.as_ref().map(|receipt| receipt.at);
    let at = attempt.time.map(|[start, _]| start).or(handed_in)?;
    Some(board.zone_at(at).date(at).begins())
}

//! Compares a candidate's records across the results that they were shown, and finds the cause of each difference.
//!
//! The portal does this rather than the centre, because only the portal knows which publications went live. It also
//! works on files written by version 0.5.0.

mod marks;
mod raw;
mod side;
mod status;

use self::{marks::Comparison, side::Side};
use super::signed_in::{Declaration, SignedIn};
use crate::{
    api::{Cause, Change, Changes, Revision},
    error::Error,
};

/// A sign-in compares at most this many publications, because it opens a record in each.
const PUBLICATIONS_MAX: usize = 32;

impl<'a> SignedIn<'a> {
    /// Returns the changes that `result` and each earlier result made for the candidate, newest first. A revised result
    /// that changes nothing for them adds no entry, so the last explanation stays on the page.
    pub(super) fn revisions(&self, result: &Declaration<'a>) -> Result<Vec<Revision>, Error> {
        let sides = self.sides(result)?;
        let shows_marks = sides.first().is_some_and(|one| one.marks.is_some());
        let mut all = Vec::new();
        for (place, is) in sides.iter().enumerate() {
            let mut changes = self.changes(&sides[place + 1..], is)?;
            if !shows_marks {
                changes = Changes {
                    marks: None,
                    raw: None,
                    awarded: None,
                    needed: None,
                    ..changes
                };
            }
            if changes != Changes::default() {
                all.push(Revision {
                    publication: is.live.number(),
                    stage: is.live.stage(),
                    live_at: is.live.timing.live_at,
                    changes,
                });
            }
        }
        Ok(all)
    }

    /// Returns whether an earlier final result issued the certificate with details that differ from those in `result`.
    pub(super) fn needs_reprint(&self, result: &Declaration<'a>) -> Result<bool, Error> {
        let qualified = Some(results::Status::Qualified);
        let earlier = self.shown_before(result.live).into_iter();
        for live in earlier
            .filter(|one| one.stage().is_final())
            .take(PUBLICATIONS_MAX)
        {
            if result.record.leaf()?.status == qualified
                && let Some(record) = live.file.record(&self.key, self.candidate)?
                && record.leaf()?.status == qualified
                && self.snapshot.particulars(&Declaration { live, record })?
                    != self.snapshot.particulars(result)?
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns whether any scoring input has changed since this attempt was first published, so that some questions may
    /// score differently. It compares the same two publications as `my_sheet`, but without scoring them.
    pub(super) fn is_rescored(&self, result: &Declaration<'a>) -> Result<bool, Error> {
        let oldest_first = self.shown_before(result.live).into_iter().rev();
        let Some(first) = self.first_of(oldest_first, |record| record.sitting == result.record.sitting)?
        else {
            return Ok(false);
        };
        let (was, is) = (Side::new(first)?, Side::new(result.clone())?);
        Ok(is
            .marks
            .is_some_and(|marks| !raw::changed_inputs(&was, &is, marks).is_empty()))
    }

    /// Returns the candidate's records in `result` and the results before it, newest first, followed by the provisional
    /// key that preceded the first result.
    fn sides(&self, result: &Declaration<'a>) -> Result<Vec<Side<'a>>, Error> {
        let earlier = self.shown_before(result.live);
        let results = earlier
            .iter()
            .rposition(|one| one.stage().has_results())
            .map_or(0, |last| last + 1);
        let compared = earlier
            .iter()
            .filter(|one| one.stage().has_results())
            .chain(earlier.get(results));
        let mut sides = vec![Side::new(result.clone())?];
        for live in compared.take(PUBLICATIONS_MAX - 1).copied() {
            if let Some(record) = live.file.record(&self.key, self.candidate)? {
                sides.push(Side::new(Declaration { live, record })?);
            }
        }
        Ok(sides)
    }

    /// Compares the record `is` with the `earlier` records, which are ordered newest first.
    fn changes(&self, earlier: &[Side<'_>], is: &Side<'_>) -> Result<Changes, Error> {
        let Some(was) = earlier.first() else {
            return Ok(Changes::default());
        };
        let comparison = match earlier.iter().find(|one| one.marks.is_some()) {
            Some(marked) => Comparison::new(&self.snapshot.catalogue, marked, is)?,
            None => None,
        };
        let status = was
            .status
            .zip(is.status)
            .filter(|(old, new)| old != new)
            .and_then(|(old, new)| {
                let causes = match comparison.as_ref().filter(|_| was.marks.is_some()) {
                    Some(comparison) => comparison.status_causes(),
                    None => status::causes(was, is),
                };
                Change::between(old, new, causes)
            });
        Ok(Changes {
            status,
            category: Change::between(
                was.sheet.category.clone(),
                is.sheet.category.clone(),
                [Cause::Details],
            ),
            disability: Change::between(was.sheet.disability, is.sheet.disability, [Cause::Details]),
            name: Change::between(was.name.clone(), is.name.clone(), [Cause::Details]),
            ..comparison.map_or_default(|one| one.changes())
        })
    }
}

//! The sign-in. The portal stores nothing to compare an access code with. Instead, the number and code unwrap a key,
//! and are valid if that key decrypts a live record.

use exams::{
    sheet::{Identity, Sheet},
    tlog::ProofFile,
};
use portal_format::{RecordKey, publication::Record};
use protocol::ids::CandidateId;

use super::Snapshot;
use crate::{
    api::{Objecting, Person, Refusal},
    error::Error,
    library::{Exam, Live},
};

/// A candidate who is signed in to one exam.
pub(crate) struct SignedIn<'a> {
    pub(crate) snapshot: &'a Snapshot,
    pub(crate) exam: &'a Exam,
    pub(crate) candidate: CandidateId,
    pub(crate) key: RecordKey,
    /// The candidate's record in the newest live publication that includes them.
    pub(crate) newest: Declaration<'a>,
}

/// A candidate's record, with the live publication that it comes from.
#[derive(Clone)]
pub(crate) struct Declaration<'a> {
    pub(crate) live: Live<'a>,
    pub(crate) record: Record,
}

impl Snapshot {
    /// Signs a candidate in to `exam`. Returns `None` for a wrong number or code, and before the exam's first
    /// publication is live. Fails if a damaged or missing file could change the answer.
    pub(crate) fn sign_in<'a>(
        &'a self,
        exam: &'a Exam,
        candidate: CandidateId,
        code: &str,
    ) -> Result<Option<SignedIn<'a>>, Error> {
        let key = match &exam.codes {
            Some(codes) => codes.record_key(&self.invitation.keys, candidate, code)?,
            None => return exam.require_live_after(0, self.now).map(|()| None),
        };
        let Some(key) = key else { return Ok(None) };
        let result = exam.live(self.now).find(|one| one.stage().has_results());
        exam.require_live_after(result.map_or(0, |one| one.number()), self.now)?;
        let newest = first_of(exam.live(self.now), &key, candidate, |_| true)?;
        Ok(newest.map(|newest| SignedIn {
            snapshot: self,
            exam,
            candidate,
            key,
            newest,
        }))
    }

    /// Returns the address of the portal that accepts objections, unless it is this portal.
    pub(super) fn other_objections_url(&self) -> Option<&str> {
        let url = self.catalogue.board.objections_url.as_deref();
        url.filter(|url| *url != self.invitation.url)
    }
}

impl<'a> SignedIn<'a> {
    /// Returns whether the centre has declared that it accepts objections about the answer sheet. An older centre would
    /// fail to read the candidate's whole list, or show the objection to nobody.
    pub(crate) fn takes_sheet_objections(&self) -> bool {
        self.snapshot.catalogue.board.takes_sheet_objections
    }

    /// Whether a test holds the candidate's marks back. Their sheet and their proof would show those marks.
    pub(crate) fn is_being_checked(&self) -> Result<bool, Error> {
        let own = self
            .exam
            .marks
            .as_ref()
            .map(|file| file.marks(&self.key, self.candidate));
        Ok(own.transpose()?.flatten().is_some_and(|own| own.is_being_checked))
    }

    pub(crate) fn objecting(&self) -> Objecting {
        let (Declaration { live, record }, snapshot) = (&self.newest, self.snapshot);
        let is_open = live
            .timing
            .objections_until
            .is_some_and(|until| snapshot.now < until)
            && (live.stage().has_results() || record.sitting.is_some() || self.takes_sheet_objections())
            && snapshot.catalogue.board.objections_url.is_some();
        match (is_open, snapshot.other_objections_url()) {
            (false, _) => Objecting::Closed,
            (true, Some(_)) => Objecting::Elsewhere,
            (true, None) => Objecting::Open,
        }
    }

    /// Returns a publication's number and the candidate's proof file for it. That is their newest result, or else the
    /// provisional answer key. There is none while ranks are hidden, because the signed leaf has the rank.
    pub(crate) fn proof(&self) -> Result<(u32, ProofFile), Error> {
        if self.exam.hides_ranks() {
            return Err(Refusal::NotFound.into());
        }
        let result = self.result()?;
        let Declaration { live, record } = result.as_ref().unwrap_or(&self.newest);
        let keys = self.snapshot.catalogue.contents.keys(live.file)?;
        Ok((live.number(), live.file.candidate_file(record, &keys)?))
    }

    /// Returns the candidate's record in the newest live publication that has results.
    pub(super) fn result(&self) -> Result<Option<Declaration<'a>>, Error> {
        if self.newest.live.stage().has_results() {
            return Ok(Some(self.newest.clone()));
        }
        let results = self
            .earlier(self.newest.live)
            .filter(|one| one.stage().has_results());
        self.first_of(results, |_| true)
    }

    /// Returns the live publications before `than`, newest first.
    pub(super) fn earlier(&self, than: Live<'a>) -> impl DoubleEndedIterator<Item = Live<'a>> {
        self.exam
            .live(self.snapshot.now)
            .filter(move |one| one.number() < than.number())
    }

    /// Like [`Self::earlier`], but skips any publication that went live only after a newer one, because no candidate
    /// was shown it.
    pub(super) fn shown_before(&self, than: Live<'a>) -> Vec<Live<'a>> {
        let (mut shown, mut replaced_at) = (Vec::new(), than.timing.live_at);
        for one in self.earlier(than) {
            if one.timing.live_at <= replaced_at {
                replaced_at = one.timing.live_at;
                shown.push(one);
            }
        }
        shown
    }

    /// Returns the candidate's first record that satisfies `is_wanted`, searching the publications `all` in order.
    pub(super) fn first_of(
        &self,
        all: impl Iterator<Item = Live<'a>>,
        is_wanted: impl Fn(&Record) -> bool,
    ) -> Result<Option<Declaration<'a>>, Error> {
        first_of(all, &self.key, self.candidate, is_wanted)
    }
}

impl<'a> Declaration<'a> {
    pub(crate) fn sheet(&self) -> Result<Sheet, Error> {
        serde_json::from_str(&self.record.sheet).map_err(|_| Error::Content("sheet"))
    }

    /// Returns the paper of the attempt that this record shows, or `None` if it shows no attempt.
    pub(crate) fn paper(&self) -> Option<&'a str> {
        Some(&self.live.file.head.sittings.get(&self.record.sitting?)?.paper)
    }

    /// Builds the candidate's personal details. `sheet` must be this record's parsed sheet.
    pub(super) fn person(&self, sheet: &Sheet) -> Result<Person, Error> {
        let identity: Identity =
            serde_json::from_str(&self.record.name).map_err(|_| Error::Content("name"))?;
        Ok(Person {
            number: identity.candidate,
            name: identity.name,
            mothers_name: identity.mothers_name,
            application: identity.application.clone(),
            roll: if identity.roll.is_empty() {
                identity.application
            } else {
                identity.roll
            },
            category: sheet.category.clone(),
            has_disability: sheet.disability,
            medium: sheet.medium.clone(),
        })
    }
}

fn first_of<'a>(
    all: impl Iterator<Item = Live<'a>>,
    key: &RecordKey,
    candidate: CandidateId,
    is_wanted: impl Fn(&Record) -> bool,
) -> Result<Option<Declaration<'a>>, Error> {
    for live in all {
        if let Some(record) = live.file.record(key, candidate)?.filter(&is_wanted) {
            return Ok(Some(Declaration { live, record }));
        }
    }
    Ok(None)
}

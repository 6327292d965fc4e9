//! Storing and withdrawing an objection. It is checked against what the candidate had, and by the function that the centre checks it with.

use base64::{Engine as _, engine::general_purpose::STANDARD};
use exams::portal::{EVIDENCE_BYTES_MAX, Evidence, EvidenceKind, Objection, Question, plain_text};
use protocol::{ids::ItemNo, response::Response};

use super::{Credentials, Portal, owner};
use crate::{
    api::{MyObjection, NewEvidence, NewObjection, Objecting, Refusal},
    error::Error,
    objections::rules::{self, Draft},
    views::{SignedIn, my_objection},
};

/// What is objected to.
#[derive(Debug, Clone)]
pub(crate) struct Subject {
    pub(crate) exam: String,
    pub(crate) publication: u32,
    /// 0 for the result.
    pub(crate) item: ItemNo,
}

impl Portal {
    /// Returns once it is on the disk.
    pub(crate) fn object(
        &self,
        credentials: &Credentials,
        subject: &Subject,
        new: NewObjection,
    ) -> Result<MyObjection, Error> {
        self.in_exam(credentials, &subject.exam, |signed_in| {
            if subject.publication != signed_in.newest.live.number() {
                return Err(Refusal::Closed.into());
            }
            let objecting = signed_in.objecting();
            let (draft, file) = match draft(signed_in, subject.item, new) {
                Err(Error::Refused(_)) if objecting != Objecting::Open => Err(Refusal::Closed.into()),
                other => other,
            }?;
            let put = |list: &mut Vec<Objection>| rules::put(list, draft, objecting);
            let stored = self.objections.change(owner(signed_in), file.as_deref(), put)?;
            self.metrics.objections.count("stored");
            Ok(my_objection(signed_in, stored))
        })
    }

    /// Returns once that is on the disk.
    pub(crate) fn withdraw(&self, credentials: &Credentials, subject: &Subject) -> Result<(), Error> {
        self.in_exam(credentials, &subject.exam, |signed_in| {
            let is_newest = subject.publication == signed_in.newest.live.number();
            let objecting = if is_newest {
                signed_in.objecting()
            } else {
                Objecting::Closed
            };
            let (place, now) = ((subject.publication, subject.item), signed_in.snapshot.now);
            self.objections.change(owner(signed_in), None, |list| {
                rules::withdraw(list, place, objecting, now)
            })?;
            self.metrics.objections.count("withdrawn");
            Ok(())
        })
    }
}

/// With the content of its new evidence.
fn draft(
    signed_in: &SignedIn<'_>,
    item: ItemNo,
    new: NewObjection,
) -> Result<(Draft, Option<Vec<u8>>), Error> {
    let keeps_evidence = matches!(new.evidence, NewEvidence::Keep);
    let (evidence, file) = match new.evidence {
        NewEvidence::None | NewEvidence::Keep => None,
        NewEvidence::File(text) => Some(evidence(signed_in, &text)?),
    }
    .unzip();
    let objection = Objection {
        publication: signed_in.newest.live.number(),
        question: question(signed_in, item, new.proposed.as_ref())?,
        medium: signed_in.newest.sheet()?.medium,
        ground: new.ground,
        proposed: new.proposed,
        text: plain_text(&new.text),
        evidence,
        at: signed_in.snapshot.now,
        is_withdrawn: false,
    };
    if objection.text.is_empty() {
        return Err(Error::invalid("the text is empty; say what is wrong"));
    }
    if let Some(why) = objection.refusal() {
        return Err(Error::invalid(why));
    }
    Ok((
        Draft {
            objection,
            keeps_evidence,
            replaces: new.replaces,
        },
        file,
    ))
}

fn question(
    signed_in: &SignedIn<'_>,
    item: ItemNo,
    proposed: Option<&Response>,
) -> Result<Option<Question>, Error> {
    let newest = &signed_in.newest;
    if newest.live.stage().has_results() {
        return match item {
            ItemNo(0) => Ok(None),
            ItemNo(_) => Err(Error::invalid(
                "a result takes objections to itself only, as item 0",
            )),
        };
    }
    let paper = newest.paper().ok_or(Refusal::Closed)?;
    let outline = signed_in
        .outline_of(item)?
        .ok_or_else(|| Error::invalid("your paper had no such question"))?;
    if let Some(proposed) = proposed {
        proposed.check(&outline).map_err(Error::invalid)?;
    }
    Ok(Some(Question {
        paper: paper.into(),
        item,
    }))
}

fn evidence(signed_in: &SignedIn<'_>, base64: &str) -> Result<(Evidence, Vec<u8>), Error> {
    let file = STANDARD
        .decode(base64)
        .map_err(|_| Error::invalid("the file is not in base64"))?;
    if file.len() > EVIDENCE_BYTES_MAX {
        return Err(Refusal::TooLarge.into());
    }
    let evidence = Evidence {
        kind: EvidenceKind::of(&file).ok_or(Refusal::EvidenceKind)?,
        id: signed_in.key.evidence_id(&file),
        bytes: file.len() as u32,
    };
    Ok((evidence, file))
}

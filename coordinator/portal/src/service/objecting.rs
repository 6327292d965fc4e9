//! Stores and withdraws objections. An objection is validated against the paper that the candidate had, and by the same
//! function that the centre uses.

use base64::{Engine as _, engine::general_purpose::STANDARD};
use exams::portal::{EVIDENCE_BYTES_MAX, Ground, Objection, Question, plain_text};
use portal_format::objections::ListEntry;
use protocol::{hash::Hash, ids::ItemNo, response::Response};

use super::{Credentials, Portal, owner};
use crate::{
    api::{MyObjection, NewEvidence, NewObjection, Objecting, Refusal, UploadProgress},
    error::Error,
    objections::{
        evidence_for,
        rules::{self, Draft},
    },
    views::{SignedIn, my_objection},
};

#[derive(Debug, Clone)]
pub(crate) struct Subject {
    pub(crate) exam: String,
    pub(crate) publication: u32,
    /// The question's number, or 0 for an objection to the result or to a missing answer sheet.
    pub(crate) item: ItemNo,
}

impl Portal {
    /// Validates and stores an objection. Returns only once it is on disk.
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
            let (draft, file) = match draft(signed_in, &credentials.code, subject.item, new) {
                Err(Error::Refused(_)) if objecting != Objecting::Open => Err(Refusal::Closed.into()),
                other => other,
            }?;
            let put = |list: &mut Vec<ListEntry>| rules::put(list, draft, objecting);
            let stored = self.objections.change(owner(signed_in), file.as_deref(), put)?;
            self.metrics.objections.count("stored");
            Ok(my_objection(signed_in, stored))
        })
    }

    /// Stores a chunk of an evidence file that an objection has announced. The closing time does not apply, because the
    /// objection has already fixed the content by its hash.
    pub(crate) fn receive_evidence(
        &self,
        credentials: &Credentials,
        (exam, blake3): (&str, Hash),
        offset: usize,
        chunk: &[u8],
    ) -> Result<UploadProgress, Error> {
        self.in_exam(credentials, exam, |signed_in| {
            let received = self.objections.receive(owner(signed_in), blake3, offset, chunk)?;
            Ok(UploadProgress { received })
        })
    }

    /// Withdraws an objection. Returns only once the withdrawal is on disk.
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

/// Validates `new`, and returns it as a [`Draft`], with the content of the evidence file if one was included.
fn draft(
    signed_in: &SignedIn<'_>,
    code: &str,
    item: ItemNo,
    new: NewObjection,
) -> Result<(Draft, Option<Vec<u8>>), Error> {
    let keeps_evidence = matches!(new.evidence, NewEvidence::Keep);
    let (promised, file) = match new.evidence {
        NewEvidence::None | NewEvidence::Keep => (None, None),
        NewEvidence::File(text) => (None, Some(decode(&text)?)),
        NewEvidence::Promised(promised) => {
            check_size(promised.bytes as usize)?;
            (Some(promised), None)
        }
    };
    let evidence = file
        .as_ref()
        .map(|file| evidence_for(&signed_in.key, file))
        .transpose()?;
    if new.ground == Ground::NotMyAnswer && !signed_in.takes_sheet_objections() {
        return Err(Error::invalid(
            "the board does not take this ground yet; choose `other`",
        ));
    }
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
            promised,
            keeps_evidence,
            replaces: new.replaces,
            code: signed_in.key.code_id(code),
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
    let Some(paper) = newest.paper() else {
        // A candidate without an answer sheet can object only to its absence, as item 0.
        return if item == ItemNo(0) {
            Ok(None)
        } else {
            Err(Refusal::Closed.into())
        };
    };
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

fn decode(base64: &str) -> Result<Vec<u8>, Error> {
    let file = STANDARD
        .decode(base64)
        .map_err(|_| Error::invalid("the file is not in base64"))?;
    check_size(file.len())?;
    Ok(file)
}

fn check_size(bytes: usize) -> Result<(), Refusal> {
    match bytes {
        0 => Err(Refusal::EvidenceKind),
        1..=EVIDENCE_BYTES_MAX => Ok(()),
        _ => Err(Refusal::TooLarge),
    }
}

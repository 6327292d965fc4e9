//! Imports answers that an invigilator carries here in a file, because the candidate's device cannot reach a node
//! ([`protocol::answers_file`]). The file's responses take the same path as any save: the same rules judge them, and
//! they are durable when the import returns. So a file can safely be imported twice, or at several nodes.
//!
//! The file is authenticated by its key, and each response by the token of the epoch in which it was given. An epoch,
//! here called a "stay", is one device's spell on the attempt. An expired token is accepted for some days more, because
//! the file may have been found late.
//!
//! Known gap: if both nodes of a site are lost, nobody can import its candidates' answers files until a replacement
//! node runs.

mod report;
mod stays;

use std::collections::BTreeMap;

use bytes::Bytes;
use protocol::{
    answers_file::{self, AnswersFile, AnswersFileError, LocalResponse, RemoteResponse},
    hash::Hash,
    ids::{AttemptKey, PaperRef, SittingId},
    outline::Outline,
    receipt::Receipt,
};

pub use report::{HandedIn, Imported, RefusedResponse};

use self::stays::Stays;
use crate::{
    attempts::{
        Attempts, Failure,
        rules::{AnswerRequest, SaveRefusal, Sender, SubmitRefusal, SubmitRequest, compare_answers},
        tokens::Keys,
    },
    disk_work::disk_work,
    feed::Feed,
    log::AppendError,
};

/// The maximum number of responses in one save, the same as in a request from the page.
const BATCH_MAX: usize = 200;

/// Returns advice to append to `error`. A node cannot distinguish a damaged file from one that is sealed under another
/// site's key.
fn elsewhere(error: &AnswersFileError) -> &'static str {
    match error {
        AnswersFileError::DoesNotOpen => {
            ". A file opens only at an exam server of the place where the candidate sat"
        }
        AnswersFileError::NotOne | AnswersFileError::TooLong(_) | AnswersFileError::NotUnderstood(_) => "",
    }
}

#[derive(Debug, Clone)]
pub struct Importer {
    attempts: Attempts,
    feed: Feed,
}

/// The reason why a file was not imported, or only in part. It is safe to import it again.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ImportError {
    /// The file is damaged, or no key of this site opens it.
    #[error("{0}{advice}", advice = elsewhere(.0))]
    File(#[from] AnswersFileError),
    #[error(
        "this exam server has not heard from the main server yet; import the file at another exam server, or wait"
    )]
    NotReady,
    /// The file's sitting is unknown here: it is another site's, or has been retired.
    #[error(
        "this exam server has no sitting {0}; import the file at an exam server that serves the candidate's exam centre"
    )]
    NoSitting(SittingId),
    #[error("this exam server does not know paper {0} yet; import the file at another exam server, or wait")]
    NoPaper(PaperRef),
    #[error("{0}; import the file again, what was saved before is not saved twice")]
    Log(#[from] AppendError),
}

struct ImportContext<'a> {
    key: AttemptKey,
    outline: &'a Outline,
}

fn opened(keys: &[Hash], file: &Bytes) -> Result<(AttemptKey, AnswersFile), AnswersFileError> {
    let mut opened = Err(AnswersFileError::DoesNotOpen);
    for key in keys {
        opened = answers_file::open(key, file);
        if opened != Err(AnswersFileError::DoesNotOpen) {
            break;
        }
    }
    opened
}

// === impl Importer ===

impl Importer {
    pub fn new(attempts: Attempts, feed: Feed) -> Self {
        Self { attempts, feed }
    }

    /// Decrypts a file and imports its contents, which are durable on return.
    #[cfg(test)]
    pub(crate) async fn import(&self, file: Bytes) -> Result<Imported, ImportError> {
        let (key, file) = self.open(file).await?;
        self.take(key, file).await
    }

    /// Decrypts a file, and returns the attempt that it belongs to with its contents.
    pub async fn open(&self, file: Bytes) -> Result<(AttemptKey, AnswersFile), ImportError> {
        let catalogue = self.feed.catalogue();
        let own = catalogue
            .district
            .as_ref()
            .ok_or(ImportError::NotReady)?
            .token_key;
        let any: Vec<Hash> = std::iter::once(own)
            .chain(catalogue.former_keys.iter().map(|former| former.key))
            .collect();
        // Use a blocking thread, because unpacking some megabytes would delay candidates' requests.
        Ok(disk_work(move || opened(&any, &file)).await?)
    }

    /// Saves the file's responses, and its submission if it has one. They are durable on return.
    pub async fn take(&self, key: AttemptKey, file: AnswersFile) -> Result<Imported, ImportError> {
        let catalogue = self.feed.catalogue();
        let district = catalogue.district.as_ref().ok_or(ImportError::NotReady)?;
        let keys = Keys {
            own: &district.token_key,
            former: &catalogue.former_keys,
        };
        let sitting = catalogue.sittings.get(&key.sitting);
        let paper = sitting.ok_or(ImportError::NoSitting(key.sitting))?.paper;
        let notice = catalogue.papers.get(&paper).ok_or(ImportError::NoPaper(paper))?;
        let context = ImportContext {
            key,
            outline: &notice.outline,
        };
        let stays = Stays::of(&file.tokens, (keys, &catalogue), key, self.attempts.when().at);
        let mut imported = Imported::of(key, file.made_at);
        let applied = self.apply(&context, &file, &stays, &mut imported).await;
        // Record the import even after an error, because some responses may already have been saved.
        self.note(&imported).await;
        applied.map(|()| imported)
    }

    async fn apply(
        &self,
        context: &ImportContext<'_>,
        file: &AnswersFile,
        stays: &Stays,
        imported: &mut Imported,
    ) -> Result<(), ImportError> {
        let own = in_stays(&file.responses)
            .into_iter()
            .map(|(number, requests)| (stays.get(number), requests));
        // `file.told` has the responses that the device read back from a node. Save them under the last epoch's token,
        // which vouches for their epochs.
        let told = (stays.latest(), file.told.iter().map(told).collect());
        for (stay, requests) in own.chain([told]) {
            match stay {
                Ok(sender) => self.save(context, &sender, &requests, imported).await?,
                Err(fault) => imported.refuse_all(&requests, fault),
            }
        }
        imported.handed_in = self.hand_in(context, file, stays).await?;
        Ok(())
    }

    async fn save(
        &self,
        context: &ImportContext<'_>,
        sender: &Sender,
        requests: &[AnswerRequest],
        imported: &mut Imported,
    ) -> Result<(), ImportError> {
        let slot = self.attempts.table().slot(context.key);
        let mut batches: Vec<&[AnswerRequest]> = requests.chunks(BATCH_MAX).rev().collect();
        while let Some(batch) = batches.pop() {
            // Compare before saving: responses that arrive after the submission are logged too, so afterwards they
            // would look already stored.
            let held = slot.read(|held| compare_answers(held, context.outline, sender, batch));
            let saving = self.attempts.save(context.key, context.outline, sender, batch);
            match saving.await {
                Ok(saved) => {
                    imported.note_durability(saved.durability);
                    let verdicts = saved.answers.into_iter().map(|(verdict, _)| verdict);
                    imported.note(batch, verdicts, None);
                }
                Err(Failure::Refused(refusal @ SaveRefusal::Submitted)) => {
                    imported.note(batch, held, Some(&refusal));
                }
                // The batch has long texts and does not fit into one commit, so split it.
                Err(Failure::Log(AppendError::TooLarge)) if batch.len() > 1 => {
                    let (first, rest) = batch.split_at(batch.len() / 2);
                    batches.extend([rest, first]);
                }
                Err(Failure::Log(error)) => return Err(error.into()),
            }
        }
        Ok(())
    }

    async fn hand_in(
        &self,
        context: &ImportContext<'_>,
        file: &AnswersFile,
        stays: &Stays,
    ) -> Result<HandedIn, ImportError> {
        let Some(id) = file.submission else {
            return Ok(HandedIn::NotAsked);
        };
        let refused = |why: &dyn std::fmt::Display| Ok(HandedIn::Refused { why: why.to_string() });
        let Some(digest) = file.digest else {
            return refused(&"the file does not say what was handed in (it has no digest)");
        };
        let epoch = match stays.latest() {
            Ok(stay) if stay.replaced_in.is_some() => return refused(&NEW_CODE),
            Ok(stay) => stay.epoch,
            Err(fault) => return refused(&fault),
        };
        let key = context.key;
        let existing = self.attempts.table().slot(key);
        let was_handed_in = existing.read(|held| held.merged.submission().is_some());
        let request = SubmitRequest { id, digest, epoch };
        match self.attempts.submit(key, request).await {
            Ok(handed_in) => {
                let Receipt { digest: stands, .. } = handed_in.receipt.receipt;
                let reference = handed_in.receipt.receipt.reference();
                Ok(match was_handed_in {
                    false => HandedIn::Now { reference },
                    true if stands == digest => HandedIn::Already { reference },
                    true => HandedIn::Otherwise { reference },
                })
            }
            Err(Failure::Refused(SubmitRefusal::NotStarted)) => refused(&NOT_STARTED),
            Err(Failure::Refused(SubmitRefusal::DigestDiffers { .. })) => refused(&OTHER_ANSWERS),
            Err(Failure::Refused(SubmitRefusal::OpenElsewhere)) => refused(&GONE_ON),
            Err(Failure::Log(error)) => Err(error.into()),
        }
    }

    /// Logs an incident about an import that has changed something, for whoever investigates the attempt later.
    async fn note(&self, imported: &Imported) {
        if !imported.has_changed_anything() {
            return;
        }
        tracing::warn!(
            candidate = %imported.candidate, sitting = %imported.sitting, saved = imported.saved,
            "answers were imported from a file"
        );
        if let Err(error) = self
            .attempts
            .note_incident(&imported.note_text(), rand::random())
            .await
        {
            tracing::error!(%error, "the import of a file could not be noted in the log");
        }
    }
}

const NOT_STARTED: &str = "this exam server does not know that the exam was started, so it cannot hand it in; the answers are \
     kept. Import the file again when this exam server is linked with the district's others, or at one of them";

const OTHER_ANSWERS: &str = "the candidate handed in other answers than this exam server holds now: some are missing here, came \
     late, or were changed at another device. The answers are kept, and the attempt stays open until its deadline";

const GONE_ON: &str = "the candidate went on at another device since this file was made, and hands in there; the answers \
     are kept";

const NEW_CODE: &str = "the candidate has got a new access code since this sign-in, and hands in with that code; the \
     answers are kept";

fn given(kept: &LocalResponse) -> AnswerRequest {
    AnswerRequest {
        item: kept.item,
        seq: kept.seq,
        response: kept.response.clone(),
        marked: kept.marked,
        epoch: None,
    }
}

fn told(told: &RemoteResponse) -> AnswerRequest {
    AnswerRequest {
        item: told.item,
        seq: told.seq,
        response: told.response.clone(),
        marked: told.marked,
        epoch: Some(told.epoch),
    }
}

/// Groups `responses` by epoch number, each group sorted by sequence number.
fn in_stays(responses: &[LocalResponse]) -> BTreeMap<u16, Vec<AnswerRequest>> {
    let mut stays: BTreeMap<u16, Vec<AnswerRequest>> = BTreeMap::new();
    for response in responses {
        stays.entry(response.epoch).or_default().push(given(response));
    }
    for requests in stays.values_mut() {
        requests.sort_by_key(|request| request.seq);
    }
    stays
}

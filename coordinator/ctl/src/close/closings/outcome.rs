//! The last steps of a closing or an exception: report that a second officer is needed, or wait for the signature and
//! write the folder.

use std::path::Path;

use ops_api::{Decided, close::closings::EditionRow};
use serde::Serialize;

use super::{download, signing, view};
use crate::{client::Client, failure::Failure, output::Output, prepare::release::summary};

/// The result of a closing or an exception, as `--json` prints it.
#[derive(Serialize)]
struct ClosingApproval<'a, Preview> {
    #[serde(flatten)]
    decided: Decided,
    /// The preview that the officer agreed to. `None` if the exam was already closed.
    preview: Option<Preview>,
    /// All of the exam's editions, oldest first. Empty while a second officer's approval is pending.
    editions: Vec<EditionRow>,
    folder: Option<&'a Path>,
}

/// Sends an officer's approval. If it completes the request, waits until the new edition of the sheets is signed, and
/// writes its files.
pub(crate) async fn sign(
    exam: &str,
    (approval, preview): (impl Future<Output = Result<Decided, Failure>>, impl Serialize),
    folder: Option<&Path>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let number = signing::list(exam, client).await?.len() + 1;
    let decided = approval.await?;
    if !decided.done {
        return show_waiting(decided, preview, output);
    }
    let editions = signing::wait(exam, number, client, output).await?;
    finish(exam, (decided, Some(preview)), editions, folder, client, output).await
}

fn show_waiting(decided: Decided, preview: impl Serialize, output: &Output) -> Result<(), Failure> {
    let outcome = ClosingApproval {
        decided,
        preview: Some(preview),
        editions: Vec::new(),
        folder: None,
    };
    output.show(&outcome, |outcome| summary(&outcome.decided))
}

/// Writes `folder` if one is given, and prints the editions' roots and the next step.
pub(super) async fn finish(
    exam: &str,
    (decided, preview): (Decided, Option<impl Serialize>),
    editions: Vec<EditionRow>,
    folder: Option<&Path>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let write = format!("parikshactl exam close {exam} --out DIR");
    if let Some(folder) = folder {
        let written = download::write_folder(exam, &editions, folder, client, output).await;
        written.inspect_err(|_| {
            output.warn(&format!(
                "the answer sheets are signed, but the folder is not complete. To write it: {write}"
            ));
        })?;
    }
    let outcome = ClosingApproval {
        decided,
        preview,
        editions,
        folder,
    };
    output.show(&outcome, |outcome| {
        format!(
            "{}\n{}",
            summary(&outcome.decided),
            view::roots(&outcome.editions)
        )
    })?;
    if folder.is_none() {
        output.note(&format!(
            "next: write the board's folder, and give the observer their file today: {write}"
        ));
    }
    match outcome.editions.last().filter(|_| outcome.preview.is_some()) {
        Some(last) if last.is_exception => {
            output.note("the exam's results have it now, and the next publication lists it");
        }
        Some(_) => output.note(&format!(
            "the answer keys are open now. To see the results: parikshactl exam results {exam}"
        )),
        None => {}
    }
    Ok(())
}

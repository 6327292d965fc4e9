//! `parikshactl exam publish|publications`, `verify` and `observer`: an exam's publications, and the files by which others check them.

mod arguments;
mod download;
pub(crate) mod folder;
pub(crate) mod observer;
#[cfg(test)]
mod tests;
pub(crate) mod verify;
pub(crate) mod view;

use std::{path::Path, time::Duration};

use ops_api::{
    Decided,
    close::closings::Confirmation,
    publish::publications::{
        ListPublications, NewPublication, PreviewPublication, PublicationPreview, PublicationRow, Publish,
        TakeBackPublication,
    },
};
use serde::Serialize;
use tokio::time::{Instant, sleep};

use self::arguments::{ListOptions, PublishOptions};
pub(crate) use self::arguments::{ObserverCommand, PublicationCommand, VerifyOptions};
use crate::{
    access::approver::Approver, client::Client, failure::Failure, output::Output, prepare::release::summary,
};

const LOOK_EVERY: Duration = Duration::from_millis(250);
/// How long to wait until the coordinator that answers lists a publication which the Raft leader has just made.
const LAG_MAX: Duration = Duration::from_secs(30);

/// An approval as `--json` prints it.
#[derive(Serialize)]
struct PublicationApproval<'a> {
    #[serde(flatten)]
    decided: Decided,
    /// The preview that the officer agreed to.
    preview: &'a PublicationPreview,
    /// The new publication. `None` while a second officer's approval is pending.
    publication: Option<PublicationRow>,
    /// The folder to which the publication's files were written for the auditor, if any.
    folder: Option<&'a Path>,
}

pub(crate) async fn run(
    command: PublicationCommand,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    match command {
        PublicationCommand::Publish(options) => publish(&options, client, output).await,
        PublicationCommand::Publications(options) => list(&options, client, output).await,
    }
}

async fn publish(options: &PublishOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let (exam, out) = (&options.exam, options.out.as_deref());
    out.map(folder::check_unused).transpose()?;
    let body = |code| NewPublication {
        stage: options.stage,
        note: options.note.clone().unwrap_or_default(),
        code,
    };
    let request = PreviewPublication {
        exam: exam.clone(),
        body: body(None),
    };
    let question = format!(
        "Publish the {} of exam {exam}? This cannot be undone.",
        options.stage
    );
    let approver = Approver::new(client, output).dry_run(options.dry_run);
    let Some(preview) = approver.review(request, &question).await? else {
        return Ok(());
    };
    let request = |Confirmation { code }| Publish {
        exam: exam.clone(),
        body: body(code),
    };
    let decided = approver.approve_with_code(request, options.code.clone()).await?;
    finish(exam, (decided, &preview), out, client, output).await
}

/// Prints the outcome of an approval. Once the publication is made, it also writes the auditor's files to `out` if that
/// is given, and prints the Merkle root and the next steps.
pub(crate) async fn finish(
    exam: &str,
    (decided, preview): (Decided, &PublicationPreview),
    out: Option<&Path>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let mut outcome = PublicationApproval {
        decided,
        preview,
        publication: None,
        folder: None,
    };
    if !outcome.decided.done {
        return output.show(&outcome, |outcome| summary(&outcome.decided));
    }
    let number = preview.number;
    let write = format!("parikshactl exam publications {exam} --publication {number} --out DIR");
    let warn = |_: &Failure| {
        output.warn(&format!(
            "it is published, but the auditor's set is not written. To write it: {write}"
        ));
    };
    let row = wait_until_listed(exam, number, client).await.inspect_err(warn)?;
    if let Some(out) = out {
        download::write_set(exam, &row, out, client, output)
            .await
            .inspect_err(warn)?;
    }
    let text = format!("{}\n{}", summary(&outcome.decided), view::publication(&row));
    (outcome.publication, outcome.folder) = (Some(row), out);
    output.show(&outcome, |_| text)?;
    if out.is_none() {
        output.note(&format!(
            "next: write the auditor's set, and keep a copy in the safe: {write}"
        ));
    }
    if preview.stage.has_results() {
        output.note(&format!(
            "the declared list: parikshactl exam results {exam} --publication {number} --out list.xlsx"
        ));
    }
    let objections = if preview.stage.is_final() {
        ""
    } else {
        " --objections-until TIME"
    };
    output.note(&format!(
        "no candidate sees it yet. To put it on the portal: parikshactl portal schedule {exam} {number} --at TIME{objections}"
    ));
    Ok(())
}

async fn wait_until_listed(exam: &str, number: u32, client: &Client) -> Result<PublicationRow, Failure> {
    let began = Instant::now();
    while began.elapsed() < LAG_MAX {
        let all = client
            .call(ListPublications {
                exam: exam.to_owned(),
            })
            .await?;
        if let Some(row) = all.into_iter().find(|row| row.number == number) {
            return Ok(row);
        }
        sleep(LOOK_EVERY).await;
    }
    Err(Failure::Other(format!(
        "this machine of the main server does not list publication {number} yet"
    )))
}

async fn list(options: &ListOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let exam = &options.exam;
    let all = client.call(ListPublications { exam: exam.clone() }).await?;
    if options.number.is_none() && options.out.is_none() {
        return output.show(&all, |rows| view::publications(rows));
    }
    let Some(row) = all
        .iter()
        .rfind(|row| options.number.is_none_or(|number| number == row.number))
    else {
        let which = options.number.map_or_default(|number| format!(" {number}"));
        return Err(Failure::conflict(format!(
            "exam {exam} has no publication{which}; `exam publications {exam}` lists them"
        )));
    };
    match (&options.out, options.candidate) {
        (Some(path), Some(candidate)) => {
            download::write_candidate(exam, row, candidate, path, client, output).await?;
        }
        (Some(folder), None) => download::write_set(exam, row, folder, client, output).await?,
        (None, _) => {}
    }
    output.show(row, view::publication)
}

/// Runs `exam take-back` for a publication: uploads its signed files from the folder `path` to a centre that was
/// restored from an older backup.
pub(crate) async fn take_back(
    exam: &str,
    path: &Path,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let files = folder::read_signed(path)?;
    files.open().map_err(|why| folder::not_proved(path, why))?;
    let body = serde_json::to_vec(&files).map_err(|error| Failure::Other(error.to_string()))?;
    let request = TakeBackPublication {
        exam: exam.to_owned(),
        body: body.into(),
    };
    let row = output
        .spin("the main server computes it again", client.call(request))
        .await?;
    output.show(&row, view::publication)?;
    output.note(
        "the main server has this publication, with its keys, rules and orders. Take any later one back before you publish. Enter the markers' marks and the decisions since the backup again",
    );
    Ok(())
}

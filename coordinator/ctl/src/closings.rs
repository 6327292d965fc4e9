//! `parikshactl exam close|exception|adopt|take-back|verify`: an exam's answer sheets, and the board's copy of them.

mod arguments;
pub(crate) mod download;
mod exceptions;
pub(crate) mod folder;
mod outcome;
mod signing;
mod take_back;
pub(crate) mod view;

use std::path::Path;

use ops_api::{
    Decided,
    operations::{
        approvals::PendingRequest,
        closings::{AdoptSittings, Adoption, CloseExam, ClosingPreview, EditionStage, PreviewClosing},
    },
};

pub(crate) use self::arguments::ClosingCommand;
use self::{
    arguments::CloseOptions,
    outcome::{finish, show_waiting},
};
use super::{client::Client, failure::Failure, fresh_code, output::Output, release::summary};

pub(crate) async fn run(command: ClosingCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        ClosingCommand::Close(options) => close(&options, &options.officer.on(client)?, output).await,
        ClosingCommand::Exception(command) => exceptions::run(command, client, output).await,
        ClosingCommand::Adopt {
            name,
            sittings,
            officer,
        } => {
            let request = AdoptSittings {
                exam: name.clone(),
                body: Adoption {
                    sittings: sittings.into_iter().collect(),
                },
            };
            let decided = officer.on(client)?.call(request).await?;
            output.show(&decided, summary)?;
            if decided.done {
                output.note(&format!(
                    "the centre now registers their candidates. When `parikshactl exam show {name}` lists the sittings, the exam can be closed"
                ));
            }
            Ok(())
        }
        ClosingCommand::TakeBack {
            name,
            folder,
            officer,
        } => take_back::run(&name, &folder, &officer.on(client)?, output).await,
        ClosingCommand::Verify { path } => verify(&path, output),
    }
}

/// Asks no centre.
pub(crate) fn verify(path: &Path, output: &Output) -> Result<(), Failure> {
    output.show(&folder::verify(path)?, view::verified)
}

/// Before anything is approved, because that cannot be undone.
fn check_folder(out: Option<&Path>) -> Result<(), Failure> {
    match out.filter(|path| path.exists() && !path.is_dir()) {
        Some(path) => Err(Failure::Other(format!(
            "{} is a file; give --out a folder. Nothing was approved",
            path.display()
        ))),
        None => Ok(()),
    }
}

async fn close(options: &CloseOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let exam = &options.name;
    check_folder(options.out.as_deref())?;
    let mut editions = signing::list(exam, client).await?;
    if !options.dry_run
        && editions
            .last()
            .is_some_and(|last| last.stage != EditionStage::Signed)
    {
        editions = signing::wait(exam, editions.len(), client, output).await?;
    }
    let request = PreviewClosing { exam: exam.clone() };
    let preview = output.spin("reading the attempts", client.call(request)).await?;
    if options.dry_run {
        output.note("this was a dry run: nothing was approved");
        return output.show(&preview, view::closing);
    }
    let out = options.out.as_deref();
    if !editions.is_empty() && preview.sittings.is_empty() {
        if let Some(why) = preview.refusal.filter(|why| !why.ends_with("closed already")) {
            output.warn(&why);
        }
        let decided = Decided {
            paper: None,
            what: format!("exam {exam} is closed"),
            done: true,
            first: None,
            request: None,
        };
        return finish(
            exam,
            (decided, None::<ClosingPreview>),
            editions,
            out,
            client,
            output,
        )
        .await;
    }
    if let Some(why) = preview.refusal {
        // A planned resit must not keep the board from its copy of what is signed.
        if let Some(out) = out.filter(|_| !editions.is_empty()) {
            download::write_folder(exam, &editions, out, client, output).await?;
        }
        return Err(Failure::conflict(why));
    }
    output.note(&view::closing(&preview));
    if !output.agreed(&format!("Close exam {exam}? This cannot be undone.")) {
        return Err(Failure::Other("nothing was approved".into()));
    }
    let request = |body| CloseExam {
        exam: exam.clone(),
        body,
    };
    let decided = fresh_code::call(request, options.code.clone(), client, output).await?;
    if !decided.done {
        return show_waiting(decided, preview, output);
    }
    let editions = signing::wait(exam, editions.len() + 1, client, output).await?;
    finish(exam, (decided, Some(preview)), editions, out, client, output).await
}

/// The exam of a request for a closing or an exception.
pub(crate) fn exam_of(request: &PendingRequest) -> Option<&str> {
    if request.closing.is_none() && request.exception.is_none() {
        return None;
    }
    request.exam.as_deref()
}

/// Gives the second approval of such a request, and waits for its signature.
pub(crate) async fn approve(
    exam: &str,
    pending: &PendingRequest,
    code: Option<String>,
    out: Option<&Path>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    check_folder(out)?;
    let number = signing::list(exam, client).await?.len() + 1;
    let decided = fresh_code::approve(pending, code, client, output).await?;
    let editions = signing::wait(exam, number, client, output).await?;
    match &pending.exception {
        Some(preview) => finish(exam, (decided, Some(preview)), editions, out, client, output).await,
        None => {
            finish(
                exam,
                (decided, pending.closing.as_ref()),
                editions,
                out,
                client,
                output,
            )
            .await
        }
    }
}

//! `parikshactl exam close|exception|adopt|take-back|verify`: the commands that sign an exam's answer sheets, and that
//! write, verify and re-upload the board's copy of them.

mod arguments;
pub(crate) mod download;
mod exceptions;
pub(crate) mod folder;
mod outcome;
mod signing;
mod take_back;
mod view;

use std::path::Path;

use ops_api::{
    ActKind, Decided,
    close::closings::{AdoptSittings, Adoption, CloseExam, ClosingPreview, EditionStage, PreviewClosing},
};

use self::{arguments::CloseOptions, outcome::finish};
pub(crate) use self::{arguments::ClosingCommand, outcome::sign};
use crate::{
    access::approver::Approver, client::Client, dry_run, failure::Failure, output::Output,
    prepare::release::summary,
};

pub(crate) async fn run(command: ClosingCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        ClosingCommand::Close(options) => close(&options, client, output).await,
        ClosingCommand::Exception(command) => exceptions::run(command, client, output).await,
        ClosingCommand::Adopt {
            name,
            sittings,
            dry_run,
        } => {
            let request = AdoptSittings {
                exam: name.clone(),
                body: Adoption {
                    sittings: sittings.into_iter().collect(),
                },
            };
            if dry_run {
                let consequence = "These sittings would belong to the exam for good.";
                return dry_run::show(request, consequence, client, output).await;
            }
            let decided = client.call(request).await?;
            output.show(&decided, summary)?;
            if decided.done {
                output.note(&format!(
                    "the main server now registers their candidates. When `parikshactl exam show {name}` lists the sittings, the exam can be closed"
                ));
            }
            Ok(())
        }
        ClosingCommand::TakeBack { name, folder } => take_back::run(&name, &folder, client, output).await,
        ClosingCommand::Verify { path } => verify(&path, output),
    }
}

/// Verifies a closing offline, and prints the result. `path` is the folder that `exam close --out` wrote, or one
/// `.tlog-proof` file from it.
pub(crate) fn verify(path: &Path, output: &Output) -> Result<(), Failure> {
    output.show(&folder::verify(path)?, view::verified)
}

/// Fails if `out` exists but is not a folder. Call it before approving, because an approval cannot be undone.
pub(crate) fn check_folder(out: Option<&Path>) -> Result<(), Failure> {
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
    let approver = Approver::new(client, output).dry_run(options.dry_run);
    let request = PreviewClosing { exam: exam.clone() };
    let question = format!("Close exam {exam}? This cannot be undone.");
    if options.dry_run {
        return approver.review(request, &question).await.map(drop);
    }
    let mut editions = signing::list(exam, client).await?;
    if editions
        .last()
        .is_some_and(|last| last.stage != EditionStage::Signed)
    {
        editions = signing::wait(exam, editions.len(), client, output).await?;
    }
    let preview = approver.fetch(request).await?;
    let out = options.out.as_deref();
    if !editions.is_empty() && preview.sittings.is_empty() {
        if let Some(why) = preview.refusal.filter(|_| !preview.is_closed) {
            output.warn(&why);
        }
        let decided = Decided {
            also: Vec::new(),
            kind: ActKind::Closing,
            paper: None,
            what: format!("exam {exam} is closed"),
            done: true,
            changed: false,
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
        // Still download what earlier closings have signed. A refusal, for example because a resit is planned, must not
        // keep the board from getting its copy.
        if let Some(out) = out.filter(|_| !editions.is_empty()) {
            download::write_folder(exam, &editions, out, client, output).await?;
        }
        return Err(Failure::conflict(why));
    }
    approver.show(&preview.clone().into())?;
    approver.confirm(&question)?;
    let request = |body| CloseExam {
        differences: Some(preview.differences.count),
        exam: exam.clone(),
        body,
    };
    let approval = approver.approve_with_code(request, options.code.clone());
    sign(exam, (approval, &preview), out, client, output).await
}

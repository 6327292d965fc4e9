//! `parikshactl paper preview` shows a file of questions in a local browser as candidates will see it, in each of its
//! languages, with the value that each answer would be saved as. It works offline, and the page contains no answer key.

mod questions;
mod server;
#[cfg(test)]
mod tests;

use std::path::PathBuf;

use export::preview::PageFiles;
use import::format::Format;
use ops_api::InputError;
use papers::plural::counted;
use serde::Serialize;

use self::{questions::Questions, server::Server};
use super::import_flags::PaperFlags;
use crate::{failure::Failure, output::Output};

/// What is printed once the server is listening.
#[derive(Debug, Serialize)]
struct Started {
    address: String,
    /// The number of questions shown.
    items: usize,
    languages: Vec<String>,
    /// The errors of the questions that cannot be shown.
    refused: Vec<InputError>,
}

pub(crate) fn run(
    paths: &[PathBuf],
    format: Option<Format>,
    flags: &PaperFlags,
    page: PageFiles,
    output: &Output,
) -> Result<(), Failure> {
    let questions = questions::of_files(paths, format, flags)?;
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(|error| Failure::Other(format!("cannot start: {error}")))?;
    runtime.block_on(preview(questions, page, output))
}

async fn preview(questions: Questions, page: PageFiles, output: &Output) -> Result<(), Failure> {
    let server = Server::bind(&questions.paper, page).await?;
    let started = Started {
        address: server.url(),
        items: questions.paper.items.len(),
        languages: questions.paper.languages,
        refused: questions.refused,
    };
    output.list("not shown, because it cannot be delivered:", &started.refused);
    output.show(&started, |started| {
        format!(
            "{} at {}\nCtrl-C ends.",
            counted(started.items, "question", "questions"),
            started.address
        )
    })?;
    server
        .run(async {
            // If the handler cannot be installed, wait for ever: Ctrl-C then kills the process by default.
            if tokio::signal::ctrl_c().await.is_err() {
                std::future::pending::<()>().await;
            }
        })
        .await
}

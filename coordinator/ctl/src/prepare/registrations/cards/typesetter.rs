//! Runs the program `pariksha-cards`, and sends it cards through a pipe. Its own messages go straight to stderr.

use std::{
    env,
    io::{self, BufWriter},
    path::{Path, PathBuf},
    process::{Child, ChildStdin, Command, Stdio},
};

use papers::cards::{AdmitCard, CardWriter, Heading};
use protocol::ids::CandidateId;
use serde::Deserialize;

use super::CardsOptions;
use crate::failure::Failure;

const PROGRAM: &str = "pariksha-cards";

/// The result that `pariksha-cards` prints on its stdout.
#[derive(Debug, Default, Deserialize)]
pub(super) struct Typeset {
    pub(super) files: Vec<PathBuf>,
    /// The candidates whose cards could not be typeset, with the reasons.
    pub(super) refused: Vec<(CandidateId, String)>,
    /// The candidates whose photos could not be used, with the reasons.
    pub(super) unusable_photos: Vec<(CandidateId, String)>,
}

/// A running `pariksha-cards`. If this is dropped before [`Self::finish`], the program removes what it has written.
pub(super) struct Typesetter {
    child: Option<Child>,
    writer: Option<CardWriter<BufWriter<ChildStdin>>>,
}

impl Typesetter {
    pub(super) fn start(options: &CardsOptions, heading: &Heading) -> Result<Self, Failure> {
        let mut command = Command::new(program());
        command.arg("--out").arg(&options.out);
        if let Some(per_file) = options.per_file {
            command.arg("--per-file").arg(per_file.to_string());
        }
        if let Some(folder) = &options.photos {
            command.arg("--photos").arg(folder);
        }
        for font in &options.fonts {
            command.arg("--font").arg(font);
        }
        command.stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = command.spawn().map_err(|error| cannot_start(&error))?;
        let writer = child
            .stdin
            .take()
            .and_then(|pipe| CardWriter::new(BufWriter::new(pipe), heading).ok());
        Ok(Self {
            child: Some(child),
            writer,
        })
    }

    /// Sends one card. It blocks while the program is busy, so that cards do not pile up in memory.
    pub(super) fn card(&mut self, file: String, card: AdmitCard) -> Result<(), Failure> {
        if self
            .writer
            .as_mut()
            .is_some_and(|writer| writer.card(file, card).is_ok())
        {
            return Ok(());
        }
        self.answer()?;
        Err(Failure::Other(format!("{PROGRAM} did not take the cards")))
    }

    pub(super) fn finish(mut self) -> Result<Typeset, Failure> {
        // Ignore a write failure here: without the stream's closing line the program fails, and `answer` reports that.
        let _ = self.writer.take().map(CardWriter::finish);
        self.answer()
    }

    fn answer(&mut self) -> Result<Typeset, Failure> {
        self.writer = None;
        let done = self.child.take().ok_or_else(|| io::Error::other("it has ended"));
        let done = done
            .and_then(Child::wait_with_output)
            .map_err(|error| cannot_start(&error))?;
        if !done.status.success() {
            return Err(Failure::Other(format!(
                "{PROGRAM} made no cards ({}); it says above why",
                done.status
            )));
        }
        serde_json::from_slice(&done.stdout).map_err(|error| {
            Failure::Other(format!(
                "the answer of {PROGRAM} cannot be read: {error}; are both of one version?"
            ))
        })
    }
}

impl Drop for Typesetter {
    fn drop(&mut self) {
        // Ignore the result, because the failure that interrupted the run is the one to report.
        let _ = self.answer();
    }
}

/// Returns the program's path beside this executable if it is there, and otherwise its bare name for a search of
/// `PATH`.
fn program() -> PathBuf {
    let beside = env::current_exe().ok().map(|path| path.with_file_name(PROGRAM));
    let beside = beside.filter(|path| path.is_file());
    beside.unwrap_or_else(|| Path::new(PROGRAM).to_owned())
}

fn cannot_start(error: &io::Error) -> Failure {
    Failure::Other(format!(
        "{PROGRAM} cannot be run ({error}); it is part of this system: install it beside parikshactl"
    ))
}

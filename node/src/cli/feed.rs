//! `feed import`: uploads a bundle from the centre to the running node on this machine. This process reads the file,
//! because the service may not have access to the USB drive. Only the service verifies and decrypts it.

use std::{
    fs::File,
    io::{self, Read},
    iter,
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, ensure};
use bytes::Bytes;
use daemon::stdout;
use http_body_util::StreamBody;
use hyper::body::Frame;
use protocol::{bundle::FILE_BYTES_MAX, zone::Zone};

use super::{Failure, operator_port::NodeArgs};
use crate::{admin::ImportedBundle, feed::bundles::Delivery};

/// The request timeout, which allows for the largest bundle on a drive that reads 1 MB a second.
const ANSWER_MAX: Duration = Duration::from_mins(30);

const CHUNK_BYTES: u64 = 256 * 1024;

#[derive(Debug, clap::Subcommand)]
pub(super) enum FeedCommand {
    /// Import the file from `parikshactl district bundle`.
    ///
    /// The other exam server gets it from this one. Importing it twice is harmless, and an older one undoes nothing. An exam server that
    /// never had a line needs one before its hall page works.
    Import(Import),
}

/// The flags of `feed import`.
#[derive(Debug, clap::Args)]
pub(super) struct Import {
    #[command(flatten)]
    here: NodeArgs,
    /// The bundle, e.g. /media/stick/pune.bundle
    file: PathBuf,
}

pub(super) fn run(FeedCommand::Import(flags): &FeedCommand) -> Result<(), Failure> {
    let name = flags.file.display();
    let body = body_of(&flags.file).with_context(|| format!("{name} cannot be imported"))?;
    let port = flags.here.port(ANSWER_MAX)?;
    let answer = upkeep::block_on(port.post("/feed", |request| request.body(body)))?;
    let answer: ImportedBundle = answer.map_err(|failure| match unreadable(&failure.error) {
        Some(error) => anyhow::anyhow!("{name} cannot be read: {error}; copy it again").into(),
        None => Failure {
            error: failure.error.context(format!("{name} was not imported")),
            ..failure
        },
    })?;
    if flags.here.json {
        stdout::line(serde_json::to_string_pretty(&answer)?)?;
    } else {
        stdout::line(words(&flags.here.zone(), &answer))?;
    }
    Ok(())
}

/// An error from reading the file during the upload, as distinct from an error of the node.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
struct Unreadable(io::Error);

fn unreadable(error: &anyhow::Error) -> Option<&Unreadable> {
    error.chain().find_map(|cause| cause.downcast_ref())
}

fn body_of(path: &Path) -> anyhow::Result<reqwest::Body> {
    let file = File::open(path)?;
    let metadata = file.metadata()?;
    ensure!(!metadata.is_dir(), "it is a folder; name the bundle's file");
    ensure!(
        metadata.len() <= FILE_BYTES_MAX,
        "it has {} bytes, more than any bundle; is it the right file?",
        metadata.len()
    );
    let chunks = iter::from_fn(move || {
        let mut chunk = Vec::new();
        match (&file).take(CHUNK_BYTES).read_to_end(&mut chunk) {
            Ok(0) => None,
            Ok(_) => Some(Ok(Frame::data(Bytes::from(chunk)))),
            Err(error) => Some(Err(Unreadable(error))),
        }
    });
    Ok(reqwest::Body::wrap(StreamBody::new(futures::stream::iter(
        chunks,
    ))))
}

fn words(zone: &Zone, answer: &ImportedBundle) -> String {
    let imported = &answer.imported;
    let made = zone.format(imported.made, "%-d %B %Y, %H:%M");
    let has_changed = imported.documents_changed + imported.papers_added > 0;
    let outcome = match (imported.older, has_changed) {
        (false, true) => "Imported.",
        (false, false) => "This exam server had all of it already. Nothing has changed.",
        (true, true) => "This exam server has something newer, and keeps it. It took only what it lacked.",
        (true, false) => "This exam server has something newer. Nothing has changed.",
    };
    let mut lines = vec![
        format!(
            "Bundle for {}, made {made}: {}",
            imported.district, imported.contents
        ),
        outcome.to_owned(),
    ];
    lines.extend(answer.peers.iter().map(|peer| match &peer.delivery {
        Delivery::Held => format!("{} has it too.", peer.name),
        Delivery::Pending => format!(
            "{} does not have it yet. It gets it from this exam server as soon as both are on.",
            peer.name
        ),
        Delivery::Refused(why) => format!("{} does NOT take it: {why}", peer.name),
    }));
    lines.extend(answer.not_ready.iter().map(|why| format!("Not ready yet: {why}")));
    lines.join("\n")
}

//! `photos import`: stores candidates' photos on this node's disk. The node may be running meanwhile. Each file is
//! named after the candidate's number, as in `200001.jpg`.

use std::{
    fs, io,
    path::{Path, PathBuf},
};

use anyhow::{Context, anyhow};
use daemon::stdout;
use protocol::{ids::CandidateId, wording::and_more};
use serde::Serialize;

use super::{Failure, NOT_SOUND, PathArgs};
use crate::{
    feed::{Catalogue, Feed},
    photos::{Photo, PhotoError, Photos},
};

/// The maximum number of rejected files that are listed. `--json` lists them all.
const LISTED_MAX: usize = 50;

#[derive(Debug, clap::Subcommand)]
pub(super) enum PhotosCommand {
    /// Import candidates' photos, which each sees on signing in; do it at each exam server
    ///
    /// A photo is a JPEG, PNG or WebP of up to 200 KB, named like 200001.jpg. Photos of people who do not sit here are refused with exit
    /// code 4, and the others are taken.
    Import(Import),
}

/// The flags of `photos import`.
#[derive(Debug, clap::Args)]
pub(super) struct Import {
    #[command(flatten)]
    place: PathArgs,
    /// Photos, or folders of photos
    #[arg(required = true, value_name = "FILE|FOLDER")]
    paths: Vec<PathBuf>,
    /// Print the result as JSON.
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Default, Serialize)]
struct Done {
    kept: usize,
    left_out: Vec<LeftOut>,
}

#[derive(Debug, Serialize)]
struct LeftOut {
    file: PathBuf,
    why: String,
}

pub(super) fn run(command: &PhotosCommand) -> Result<(), Failure> {
    let PhotosCommand::Import(flags) = command;
    let data = flags.place.data();
    if !data.identity().is_dir() {
        let place = data.0.display();
        return Err(anyhow!(
            "{place} is no exam server's data directory; is --data right, and has the exam server joined?"
        )
        .into());
    }
    let photos = Photos::at(data.photos());
    let catalogue = Feed::peek(&data.0).context("the list of candidates cannot be read")?;
    let mut done = Done::default();
    for path in &flags.paths {
        for file in files_of(path).with_context(|| format!("{} cannot be read", path.display()))? {
            match import(&photos, &catalogue, &file) {
                Ok(()) => done.kept += 1,
                Err(error) => done.left_out.push(LeftOut {
                    file,
                    why: format!("{error:#}"),
                }),
            }
        }
    }
    if flags.json {
        stdout::line(serde_json::to_string_pretty(&done)?)?;
    } else {
        print_result(&done)?;
    }
    if done.left_out.is_empty() {
        return Ok(());
    }
    Err(Failure {
        error: anyhow!("{} files were left out", done.left_out.len()),
        code: NOT_SOUND,
    })
}

/// Returns `path` itself if it is not a folder, and otherwise its files sorted by name. Subfolders are skipped.
fn files_of(path: &Path) -> io::Result<Vec<PathBuf>> {
    if !path.is_dir() {
        return Ok(vec![path.to_owned()]);
    }
    let entries = fs::read_dir(path)?.map(|entry| Ok(entry?.path()));
    let mut files = entries.collect::<io::Result<Vec<PathBuf>>>()?;
    files.retain(|file| !file.is_dir());
    files.sort();
    Ok(files)
}

fn import(photos: &Photos, catalogue: &Catalogue, file: &Path) -> anyhow::Result<()> {
    let photo = Photo::read(file)?;
    let number = file.file_stem().and_then(|stem| stem.to_str()?.parse().ok());
    let number = number.context("its name is not a candidate's number, as in 200001.jpg")?;
    let candidate = CandidateId(number);
    anyhow::ensure!(catalogue.knows(candidate), PhotoError::NotOfDistrict(candidate));
    Ok(photos.keep(candidate, &photo)?)
}

fn print_result(done: &Done) -> io::Result<()> {
    stdout::line(format_args!("{} photos are kept at this exam server", done.kept))?;
    for LeftOut { file, why } in done.left_out.iter().take(LISTED_MAX) {
        stdout::line(format_args!("  {}: left out: {why}", file.display()))?;
    }
    match done.left_out.len().saturating_sub(LISTED_MAX) {
        0 => Ok(()),
        more => stdout::line(format_args!("  {} (--json lists all)", and_more(more))),
    }
}

//! `parikshactl paper compare`, `paper export` and `paper proof`, which read a sealed (encrypted) paper back from the
//! centre. `paper proof` makes a printable copy for proofreading, and also works on local files.

use std::path::{Path, PathBuf};

use export::proof::{self, page};
use import::{
    KeepOrder,
    exported_paper::{BEGINNING, ExportedPaper},
    format::Format,
};
use ops_api::{
    PaperCompared, input_errors,
    prepare::{
        paper_file,
        papers::{ComparePaper, ExportPaper},
    },
};
use papers::plural::counted;

use super::input;
use crate::{
    client::{self, Client},
    failure::Failure,
    files::NewFile,
    output::Output,
    prepare::import_flags::PaperFlags,
};

pub(super) struct ProofOptions<'a> {
    /// Files, a folder, or a paper's version such as `1v1`.
    pub(super) what: &'a [PathBuf],
    pub(super) format: Option<Format>,
    pub(super) flags: &'a PaperFlags,
    pub(super) without_key: bool,
    pub(super) out: &'a Path,
}

/// The result of an export or a proof, as `--json` prints it.
#[derive(serde::Serialize)]
struct Written {
    file: PathBuf,
    has_key: bool,
}

/// Asks the centre whether the sealed `paper` matches `files`, and fails if it differs.
pub(super) async fn compare(
    paper: &str,
    files: &[PathBuf],
    (format, flags, keep_order, penalty): (
        Option<Format>,
        PaperFlags,
        Option<KeepOrder>,
        Option<papers::Marks>,
    ),
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let input = input::read_all(files, format)?;
    let language = input.language(&flags).to_owned();
    let (format, body) = paper_file::joined(input.format.id(), input.bytes.into(), &flags.decisions());
    let work = client.call(ComparePaper {
        paper: paper.to_owned(),
        partial: false,
        format,
        columns: flags.columns(),
        key_from_emphasis: flags.key_from_emphasis(),
        language: Some(language),
        keep_order: keep_order.map(|order| order.name().to_owned()),
        penalty: penalty.map(|marks| marks.to_string()),
        body,
    });
    let compared: PaperCompared = output.spin("comparing", work).await?;
    output.show(&compared, |compared| {
        let remark = match compared.remark.as_str() {
            "" => String::new(),
            remark => format!("\n{remark}"),
        };
        if compared.differences.is_empty() {
            return format!(
                "paper {paper} is this file: every question and the answer key are the same{remark}"
            );
        }
        let lines = compared.differences.iter().map(|what| format!("  {what}"));
        let lines: Vec<String> = lines.collect();
        format!(
            "paper {paper} differs from this file in:\n{}{remark}",
            lines.join("\n")
        )
    })?;
    match compared.differences.len() {
        0 => Ok(()),
        _ => Err(Failure::NotProved(format!("paper {paper} is not this file"))),
    }
}

/// Writes the paper with its corrected key into a file that can be imported again. With `count_all`, dropped and bonus
/// questions count normally again.
pub(super) async fn export(
    paper: &str,
    out: &Path,
    count_all: bool,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let mut bytes = content(paper, client, output).await?;
    let mut exported = read(&bytes)?;
    let has_key = exported.key.is_some();
    warn_of_mediums(&exported, output);
    if let Some(key) = exported.key.as_mut().filter(|_| count_all) {
        key.count_all();
        bytes = serde_json::to_vec(&exported).map_err(|error| Failure::Other(error.to_string()))?;
    }
    NewFile::replacing(out, BEGINNING)?.save(&bytes)?;
    let written = Written {
        file: out.to_owned(),
        has_key,
    };
    output.show(&written, |_| {
        let key = if has_key {
            "with its answer key"
        } else {
            "without its answer key, which is given out when nobody can sit it any more: in an exam at its closing, and otherwise as long after its last sitting ends as that lasts. \
             Export it again then"
        };
        format!("paper {paper} is in {}, {key}", out.display())
    })
}

async fn content(paper: &str, client: &Client, output: &Output) -> Result<Vec<u8>, Failure> {
    let mut response = output
        .spin(
            "asking",
            client.download(ExportPaper {
                paper: paper.to_owned(),
            }),
        )
        .await?;
    let mut bytes = Vec::new();
    while let Some(piece) = client::piece(&mut response).await? {
        bytes.extend_from_slice(&piece);
    }
    Ok(bytes)
}

fn warn_of_mediums(exported: &ExportedPaper, output: &Output) {
    if !exported.corrected_mediums.is_empty() {
        output.warn(&format!(
            "the file has the common answer key, without the key corrections for {} alone",
            papers::medium_names(&exported.corrected_mediums)
        ));
    }
}

fn read(bytes: &[u8]) -> Result<ExportedPaper, Failure> {
    ExportedPaper::read(bytes).map_err(|errors| Failure::Other(errors.to_string()))
}

/// Runs `paper proof` on local files, without the centre. Returns `None` if the argument may instead name a sealed
/// paper, such as `1v1`.
pub(super) fn proof_of_file(options: &ProofOptions<'_>, output: &Output) -> Option<Result<(), Failure>> {
    let path = input::first(options.what);
    (path.exists() || path.extension().is_some() || options.what.len() > 1).then(|| {
        let input = input::read_all(options.what, options.format)?;
        let name = path.file_stem().unwrap_or_default().to_string_lossy();
        let partly = input.showable(path, options.flags, &name)?;
        output.list(
            "not in the proof, because it cannot be delivered:",
            &input_errors(partly.errors),
        );
        let parts = partly
            .parts
            .into_iter()
            .map(|part| ExportedPaper::new(part.imported.paper, Some(part.imported.key)));
        write(&parts.collect::<Vec<_>>(), options, output)
    })
}

/// Runs `paper proof` on a sealed paper, which it fetches from the centre.
pub(super) async fn proof(
    options: &ProofOptions<'_>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let bytes = content(&input::first(options.what).to_string_lossy(), client, output).await?;
    write(&[read(&bytes)?], options, output)
}

fn write(parts: &[ExportedPaper], options: &ProofOptions<'_>, output: &Output) -> Result<(), Failure> {
    let has_key = parts.iter().all(|one| one.key.is_some()) && !options.without_key;
    for one in parts.iter().filter(|_| has_key) {
        warn_of_mediums(one, output);
    }
    let page = proof::joined(
        parts
            .iter()
            .map(|one| page(&one.paper, one.key.as_ref(), has_key)),
    );
    NewFile::replacing(options.out, proof::BEGINNING)?.save(page.as_bytes())?;
    let written = Written {
        file: options.out.to_owned(),
        has_key,
    };
    output.show(&written, |_| {
        let questions = parts.iter().map(|one| one.paper.items.len()).sum::<usize>();
        let key = if has_key { "" } else { ", without the answer key" };
        format!(
            "{} in {}{key}; open it in a browser and print it",
            counted(questions, "question is", "questions are"),
            options.out.display()
        )
    })
}

//! Downloads a publication's files. They are kept only if they match the Merkle root that the centre lists.

use std::{fmt::Display, path::Path};

use exams::tlog::Tree;
use ops_api::publish::publications::{ExportCandidateFile, ExportPublication, PublicationRow};
use protocol::ids::CandidateId;
use results::{
    publication::{Manifest, SignedFiles, names},
    verify::{self, Evidence},
};

use super::folder::{self, FILE_BYTES_MAX};
use crate::{client::Client, close::closings, failure::Failure, output::Output};

/// Writes the auditor's set, the files needed to verify a publication, to `path`. If the folder already has part of the
/// same publication, it adds the missing files and changes no existing one.
pub(super) async fn write_set(
    exam: &str,
    row: &PublicationRow,
    path: &Path,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let (files, results) = output
        .spin("fetching the publication", fetch(exam, row.number, client))
        .await?;
    let manifest = check(row, &files, &results)?;
    folder::write_unsigned(path, &files, &results)?;
    drop(results);
    let roots: Vec<_> = manifest.editions.iter().map(|one| one.root).collect();
    closings::download::write_without_names(exam, &roots, &path.join(names::SHEETS), client, output).await?;
    folder::write_proof(path, &files)?;
    output.note(&format!(
        "{0} is written. It has everybody's answers, category, disability and date of birth, but no names. Keep a copy in the safe, and give one to the auditor. To check it: parikshactl verify {0} --closing DIR",
        path.display()
    ));
    Ok(())
}

async fn fetch(exam: &str, number: u32, client: &Client) -> Result<(SignedFiles, Vec<u8>), Failure> {
    let get = |file: &str| {
        let request = ExportPublication {
            exam: exam.to_owned(),
            number,
            file: file.to_owned(),
        };
        client.fetch(request, FILE_BYTES_MAX as usize)
    };
    let files = SignedFiles {
        proof: folder::text(get(names::PROOF).await?),
        decisions: folder::text(get(names::DECISIONS).await?),
        keys: folder::text(get(names::KEYS).await?),
        marks: folder::text(get(names::MARKS).await?),
    };
    Ok((files, get(names::RESULTS).await?))
}

/// Checks the files' hashes against the publication's root. It does not recompute the results, which is the auditor's
/// job.
fn check(row: &PublicationRow, files: &SignedFiles, results: &[u8]) -> Result<Manifest, Failure> {
    let (publication, root) = files.open().map_err(not_kept)?;
    let leaves = [publication.files.manifest.as_bytes()]
        .into_iter()
        .chain(folder::lines(results));
    if root.to_string() != row.root || leaves.map(<[u8]>::to_vec).collect::<Tree>().root() != root {
        return Err(not_kept(format!(
            "the files do not have the root of publication {}",
            row.number
        )));
    }
    Ok(publication.manifest)
}

pub(super) async fn write_candidate(
    exam: &str,
    row: &PublicationRow,
    candidate: CandidateId,
    path: &Path,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    if path.is_dir() {
        return Err(Failure::Usage(format!(
            "{} is a folder; name a file, such as {candidate}.tlog-proof",
            path.display()
        )));
    }
    let request = ExportCandidateFile {
        exam: exam.to_owned(),
        number: row.number,
        candidate,
    };
    let text = folder::text(
        output
            .spin(
                "fetching the file",
                client.fetch(request, FILE_BYTES_MAX as usize),
            )
            .await?,
    );
    let report = verify::candidate_file(&text, &Evidence::default()).map_err(not_kept)?;
    if report.root.to_string() != row.root
        || report
            .candidate
            .is_none_or(|one| one.declared.candidate != candidate)
    {
        return Err(not_kept(format!(
            "the file is not that of candidate {candidate} in publication {}",
            row.number
        )));
    }
    if path.exists() {
        folder::check_same(path, text.as_bytes())?;
    } else {
        folder::create(path, text.as_bytes())?;
    }
    output.note(&format!(
        "{} is written. It has their name and answers, so give it only to candidate {candidate}",
        path.display()
    ));
    Ok(())
}

fn not_kept(why: impl Display) -> Failure {
    Failure::NotProved(format!(
        "{why}. This is what the main server sent, and it was not kept; try again, and if it stays so, tell the board's auditor"
    ))
}

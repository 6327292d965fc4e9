//! Downloads the board's copy of an exam's signed sheets into a folder. A file gets its final name only after it is
//! verified against the signed Merkle root. An existing file is verified, and never overwritten.

use std::{io::Write, path::Path};

use exams::tree::Proof;
use ops_api::close::closings::{EditionRow, ExportClosing};
use protocol::hash::Hash;
use tempfile::NamedTempFile;

use super::{
    folder::{self, NameHash, Paths, Signed},
    signing,
};
use crate::{
    client::{self, Client},
    failure::Failure,
    output::Output,
};

struct Source<'a> {
    client: &'a Client,
    exam: &'a str,
    number: u32,
    folder: &'a Path,
}

pub(super) async fn write_folder(
    exam: &str,
    editions: &[EditionRow],
    folder: &Path,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    std::fs::create_dir_all(folder).map_err(|error| Failure::file(folder, &error))?;
    for row in editions {
        let number = row.number;
        let source = Source {
            client,
            exam,
            number,
            folder,
        };
        output
            .spin(
                &format!("fetching and checking edition {number}"),
                source.write(row),
            )
            .await?;
    }
    let held = folder::read_proofs(folder)?.len();
    if held > editions.len() {
        output.warn(&format!(
            "{0} has {held} editions, and the main server only {1}. If it was restored: parikshactl exam take-back {exam} {0}",
            folder.display(),
            editions.len()
        ));
    }
    output.note(&format!(
        "{} is written and checked. Give {} to the observer today. The sheets and names are personal data: keep the folder in the safe",
        folder.display(),
        Paths::new(folder, editions.len() as u32).proof.display()
    ));
    Ok(())
}

/// Downloads the exam's editions (closings and exceptions) for an auditor, without the candidates' names. `roots` lists
/// the Merkle root that each must have, starting with edition 1.
pub(crate) async fn write_without_names(
    exam: &str,
    roots: &[Hash],
    folder: &Path,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let editions = signing::list(exam, client).await?;
    std::fs::create_dir_all(folder).map_err(|error| Failure::file(folder, &error))?;
    for (number, root) in (1..).zip(roots) {
        let is_it = |row: &&EditionRow| row.number == number && row.root == Some(root.to_string());
        let row = editions.iter().find(is_it).ok_or_else(|| {
            Failure::NotProved(format!("the main server lacks edition {number} of the sheets as the publication lists it; tell the board's auditor"))
        })?;
        let source = Source {
            client,
            exam,
            number,
            folder,
        };
        output
            .spin(
                &format!("fetching and checking edition {number}"),
                source.write_sheets(row),
            )
            .await?;
    }
    Ok(())
}

impl Source<'_> {
    async fn write(&self, row: &EditionRow) -> Result<(), Failure> {
        let (hashes, paths) = (
            self.write_sheets(row).await?,
            Paths::new(self.folder, self.number),
        );
        self.write_checked("names", &paths.names, |path| folder::check_names(&hashes, path))
            .await
    }

    async fn write_sheets(&self, row: &EditionRow) -> Result<Vec<NameHash>, Failure> {
        let paths = Paths::new(self.folder, self.number);
        let proof = self.write_proof(row, &paths.proof).await?;
        if let Some(summary) = &proof.manifest.differences {
            let check = |path: &Path| folder::check_differences(summary, path);
            self.write_checked("differences", &paths.differences, check)
                .await?;
        }
        self.write_checked("sheets", &paths.sheets, |path| folder::check_sheets(&proof, path))
            .await
    }

    async fn write_proof(&self, row: &EditionRow, path: &Path) -> Result<Proof, Failure> {
        let check = |path: &Path| {
            let signed = Signed::read(path)?;
            if row.root == Some(signed.proof.root.to_string()) && row.key == signed.proof.manifest.key {
                return Ok(signed);
            }
            Err(Failure::NotProved(format!(
                "{} is not edition {} of exam {} as this main server has signed it",
                path.display(),
                self.number,
                self.exam
            )))
        };
        if path.exists() {
            return Ok(check(path).map_err(left_alone)?.proof);
        }
        let signed = check(self.fetch("proof").await?.path()).map_err(not_kept)?;
        store::whole_file::replace_public(path, signed.text.as_bytes())
            .map_err(|error| Failure::file(path, &error))?;
        Ok(signed.proof)
    }

    async fn write_checked<T>(
        &self,
        file: &str,
        path: &Path,
        check: impl Fn(&Path) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        if path.exists() {
            return check(path).map_err(left_alone);
        }
        let fetched = self.fetch(file).await?;
        let checked = check(fetched.path()).map_err(not_kept)?;
        let named = fetched.persist_noclobber(path).map_err(|error| error.error);
        named
            .and_then(|_| store::whole_file::sync_parent(path))
            .map_err(|error| Failure::file(path, &error))?;
        Ok(checked)
    }

    /// Downloads `file` into a temporary file with mode 0600, which is deleted unless the caller persists it.
    async fn fetch(&self, file: &str) -> Result<NamedTempFile, Failure> {
        let failed = |error| Failure::file(self.folder, &error);
        let mut fetched = NamedTempFile::with_prefix_in(format!(".{}-{file}-", self.number), self.folder)
            .map_err(failed)?;
        let request = ExportClosing {
            exam: self.exam.to_owned(),
            number: self.number,
            file: file.to_owned(),
        };
        let mut response = self.client.download(request).await?;
        while let Some(piece) = client::piece(&mut response).await? {
            fetched.write_all(&piece).map_err(failed)?;
        }
        fetched.as_file().sync_all().map_err(failed)?;
        Ok(fetched)
    }
}

fn left_alone(failure: Failure) -> Failure {
    advised(
        failure,
        "It may be evidence, and was left as it is; name another folder",
    )
}

fn not_kept(failure: Failure) -> Failure {
    advised(
        failure,
        "This is what the main server sent, and it was not kept; try again, and if it stays so, tell the board's auditor",
    )
}

fn advised(failure: Failure, advice: &str) -> Failure {
    match failure {
        Failure::NotProved(why) => Failure::NotProved(format!("{why}. {advice}")),
        other => other,
    }
}

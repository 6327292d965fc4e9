//! `parikshactl exam take-back`: uploads the board's copy of the signed sheets to a centre that was restored from an
//! older backup.

use std::path::Path;

use ops_api::close::closings::{
    EditionRow, EditionStage, FinishTakeBack, TakeBackDifferences, TakeBackEdition, TakeBackSheets,
};

use super::{
    folder::{self, Paths, Signed},
    signing, view,
};
use crate::{client::Client, failure::Failure, output::Output};

/// The target size of one upload. It may be exceeded by one sheet and its name.
const UPLOAD_BYTES: usize = 4 * 1024 * 1024;

struct Transfer<'a> {
    exam: &'a str,
    signed: &'a Signed,
    paths: Paths,
    client: &'a Client,
    output: &'a Output,
}

pub(super) async fn run(exam: &str, folder: &Path, client: &Client, output: &Output) -> Result<(), Failure> {
    if folder.is_file() {
        return Err(Failure::Usage(format!(
            "{} is a file, and the sheets are needed too; name the folder that `exam close --out` wrote",
            folder.display()
        )));
    }
    let (all, held) = (folder::read_proofs(folder)?, signing::list(exam, client).await?);
    let mut rows = Vec::new();
    for signed in &all {
        let transfer = Transfer {
            exam,
            signed,
            paths: Paths::new(folder, signed.number()),
            client,
            output,
        };
        rows.push(transfer.run(held.get(rows.len())).await?);
    }
    output.show(&rows, |rows| view::editions(rows))?;
    if held
        .iter()
        .filter(|row| row.stage == EditionStage::Signed)
        .count()
        >= rows.len()
    {
        output.note("the main server had all of these already");
    } else {
        output.note("the main server has these editions again. Take its publications back next, if it had any. Then repeat the marks and key corrections since the backup");
    }
    Ok(())
}

impl Transfer<'_> {
    async fn run(&self, held: Option<&EditionRow>) -> Result<EditionRow, Failure> {
        if held.is_none_or(|row| row.stage != EditionStage::Signed) {
            // Verify the files first, because starting the upload freezes the exam.
            let hashes = folder::check_sheets(&self.signed.proof, &self.paths.sheets)?;
            folder::check_names(&hashes, &self.paths.names)?;
            self.differences()?;
        }
        if let Some(row) =
            held.filter(|row| row.stage == EditionStage::TakingBack && self.is_same_edition(row))
        {
            // Resume, resending the last sheet because it may be incomplete. If an earlier attempt sent different data,
            // the centre refuses the root, and everything is sent again.
            match self.send(row.sheets.saturating_sub(1)).await {
                Err(Failure::Refused(_)) => {}
                resumed => return resumed,
            }
        }
        let request = TakeBackEdition {
            exam: self.exam.to_owned(),
            body: self.signed.text.clone().into_bytes().into(),
        };
        match self.client.call(request).await? {
            row if row.stage == EditionStage::Signed => Ok(row),
            _ => self.send(0).await,
        }
    }

    /// Returns the verified list of changes during the exam, or no bytes if the edition has no such list.
    fn differences(&self) -> Result<Vec<u8>, Failure> {
        match &self.signed.proof.manifest.differences {
            Some(summary) => folder::check_differences(summary, &self.paths.differences),
            None => Ok(Vec::new()),
        }
    }

    fn is_same_edition(&self, row: &EditionRow) -> bool {
        let edition = &self.signed.proof.manifest.edition;
        (row.at, &row.audit_hash) == (edition.at.0, &edition.audit_hash.to_string())
    }

    /// Uploads the sheets after the first `skipped`, and then asks the centre to verify the whole edition.
    async fn send(&self, skipped: u64) -> Result<EditionRow, Failure> {
        let (exam, number) = (self.exam.to_owned(), self.signed.number());
        let mut pairs = folder::lines(&self.paths.sheets)?
            .zip(folder::lines(&self.paths.names)?)
            .skip(skipped as usize);
        let bar = self.output.bar(
            Some(self.signed.proof.manifest.sheets.into()),
            &format!("edition {number}"),
        );
        while let Some(upload) = next_upload(&mut pairs, UPLOAD_BYTES)? {
            let request = TakeBackSheets {
                exam: exam.clone(),
                number,
                body: upload.into(),
            };
            let row = self.client.call(request).await.map_err(repeatable)?;
            bar.set_position(row.sheets);
        }
        for (offset, part) in (0..)
            .step_by(UPLOAD_BYTES)
            .zip(self.differences()?.chunks(UPLOAD_BYTES))
        {
            let request = TakeBackDifferences {
                exam: exam.clone(),
                number,
                offset,
                body: part.to_vec().into(),
            };
            self.client.call(request).await.map_err(repeatable)?;
        }
        bar.finish_and_clear();
        let finished = self.client.call(FinishTakeBack { exam, number });
        self.output
            .spin("the main server checks the root", finished)
            .await
            .map_err(repeatable)
    }
}

type Line = Result<Vec<u8>, Failure>;

/// Collects about `bytes` of lines, with each sheet's line followed by its name's line. Returns `None` when no pairs
/// are left.
fn next_upload(
    pairs: &mut impl Iterator<Item = (Line, Line)>,
    bytes: usize,
) -> Result<Option<Vec<u8>>, Failure> {
    let mut upload = Vec::new();
    while upload.len() < bytes
        && let Some((sheet, name)) = pairs.next()
    {
        for line in [sheet?, name?] {
            upload.extend(line);
            upload.push(b'\n');
        }
    }
    Ok((!upload.is_empty()).then_some(upload))
}

fn repeatable(failure: Failure) -> Failure {
    match failure {
        Failure::Unreachable(why) => Failure::Unreachable(format!(
            "{why}. Run the same command again: it continues where it stopped"
        )),
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_upload_never_parts_a_sheet_from_its_name() {
        let pairs = [("s1", "n1"), ("s2", "n2"), ("s3", "n3")];
        let mut pairs = pairs
            .into_iter()
            .map(|(sheet, name)| (Ok(sheet.into()), Ok(name.into())));
        let mut next = || {
            next_upload(&mut pairs, 7)
                .unwrap()
                .map(|bytes| String::from_utf8(bytes).unwrap())
        };
        assert_eq!(next().unwrap(), "s1\nn1\ns2\nn2\n");
        assert_eq!(next().unwrap(), "s3\nn3\n");
        assert_eq!(next(), None);
    }
}

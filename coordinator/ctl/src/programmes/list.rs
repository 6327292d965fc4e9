//! `parikshactl programme import|export`: a programme's list of people.

use std::path::PathBuf;

use ops_api::programmes::list::{ExportList, ImportList, ListChanges};
use papers::plural::counted;

use crate::{client::Client, failure::Failure, files, outline, output::Output, table_file};

/// The size of a full list in which every text has its maximum length.
const FILE_BYTES_MAX: usize = 256 << 20;

#[derive(Debug, clap::Args)]
pub(crate) struct ImportOptions {
    /// The programme's short name
    programme: String,
    /// A CSV file, workbook or OneRoster zip, with the columns ID, Name, District, Trainer, Batch and Extra time
    file: PathBuf,
    /// Only show what would change
    #[arg(long)]
    dry_run: bool,
    /// Do not ask, even if there are warnings; without a terminal, such a file is otherwise refused
    #[arg(long)]
    yes: bool,
}

#[derive(Debug, clap::Args)]
pub(crate) struct ExportOptions {
    /// The programme's short name
    programme: String,
    /// The file to make, which only you can read: a workbook if its name ends in .xlsx, and otherwise CSV
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

pub(super) async fn import(options: ImportOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let mut request = ImportList {
        programme: options.programme.clone(),
        confirmed: false,
        preview: None,
        body: files::read_input(&options.file)?.into(),
    };
    let mut found = output
        .spin("reading the list", client.call(request.clone()))
        .await?;
    outline::note(&ops_api::outline::programmes::list(&found), output);
    if !(found.is_imported || options.dry_run) {
        let question = "Import this list?";
        if !options.yes && found.warnings.is_empty() && !output.agreed(question) {
            return Err(Failure::Other("nothing was imported".into()));
        }
        if !(options.yes || found.warnings.is_empty() || output.said_yes(question)) {
            return Err(Failure::conflict(
                "nothing was imported, because of the warnings; mend the file, or agree with --yes".into(),
            ));
        }
        (request.confirmed, request.preview) = (true, Some(found.preview));
        found = output.spin("importing the list", client.call(request)).await?;
    }
    output.show(&found, |found| summary(&options.programme, found))
}

fn summary(programme: &str, found: &ListChanges) -> String {
    let people = counted(found.people, "person", "people");
    if !found.changes_anything() {
        return format!("The list equals this file already. It has {people}.");
    }
    let kinds = found
        .kinds()
        .map(|(kind, own)| format!("{} {kind}", own.count))
        .join(", ");
    let counts = format!("{people}: {kinds}, {} unchanged", found.unchanged);
    match (found.is_imported, found.new_trainers.is_empty()) {
        (false, _) => format!("This was a dry run. The list would have {counts}."),
        (true, true) => format!("The list has {counts}."),
        (true, false) => format!(
            "The list has {counts}.\nFetch the new trainers' invitations with: parikshactl programme invitations {programme} --out invitations.csv"
        ),
    }
}

pub(super) async fn export(options: ExportOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let is_workbook = table_file::is_workbook(&options.out)?;
    let request = ExportList {
        programme: options.programme,
        format: Some(if is_workbook { "xlsx" } else { "csv" }.to_owned()),
    };
    let bytes = output
        .spin("writing the list", client.fetch(request, FILE_BYTES_MAX))
        .await?;
    files::create_new(&options.out, &bytes, "; name a new file")?;
    output.show(&options.out, |path| {
        format!("Wrote the list to {}.", path.display())
    })
}

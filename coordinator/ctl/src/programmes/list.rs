//! `parikshactl programme import|export`: a programme's list of people.

use std::path::PathBuf;

use ops_api::programmes::list::{ChangedPerson, ExportList, ImportList, ListChanges};
use papers::plural::counted;
use protocol::wording::{and_more, first_few};

use crate::{
    client::Client,
    failure::Failure,
    files,
    output::{Output, printable, table},
};

/// How many people of each kind of change, and how many new trainers, are printed.
const PRINTED_MAX: usize = 10;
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
        programme: options.programme,
        confirmed: false,
        preview: None,
        body: files::read_input(&options.file)?.into(),
    };
    let mut found = output
        .spin("reading the list", client.call(request.clone()))
        .await?;
    for line in changes(&found) {
        output.note(&line);
    }
    for warning in &found.warnings {
        output.warn(&printable(warning));
    }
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
    output.show(&found, summary)
}

fn changes(found: &ListChanges) -> Vec<String> {
    let cells = found.districts.iter().map(|one| {
        let counts = [one.people, one.trainers, one.groups].map(|count| count.to_string());
        std::iter::once(one.name.clone()).chain(counts).collect()
    });
    let mut lines = found.notes.clone();
    for (kind, people) in found.kinds().into_iter().filter(|(_, people)| people.count > 0) {
        lines.push(format!("{} {kind}:", people.count));
        lines.extend(people.first.iter().take(PRINTED_MAX).map(person));
        lines.extend(
            (people.count > PRINTED_MAX).then(|| format!("  {}", and_more(people.count - PRINTED_MAX))),
        );
    }
    if !found.new_trainers.is_empty() {
        let count = counted(
            found.new_trainers.len(),
            "trainer gets an account",
            "trainers get accounts",
        );
        lines.push(format!(
            "{count}: {}",
            first_few(&found.new_trainers, PRINTED_MAX)
        ));
    }
    if !found.known_trainers.is_empty() {
        lines.push(format!(
            "With an account already: {}",
            found.known_trainers.join(", ")
        ));
    }
    let districts = table(&["district", "people", "trainers", "groups"], cells);
    lines
        .iter()
        .map(|line| printable(line))
        .chain([districts])
        .collect()
}

fn person(one: &ChangedPerson) -> String {
    let values = one
        .values
        .iter()
        .map(|value| format!("; {}: `{}` → `{}`", value.column, value.old, value.new));
    format!(
        "  {}  {} ({}){}",
        one.id,
        one.name,
        one.group,
        values.collect::<Vec<_>>().concat()
    )
}

fn summary(found: &ListChanges) -> String {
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
            "The list has {counts}.\nFetch the new trainers' invitations with: parikshactl programme invitations"
        ),
    }
}

pub(super) async fn export(options: ExportOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let is_workbook = options
        .out
        .extension()
        .is_some_and(|own| own.eq_ignore_ascii_case("xlsx"));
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

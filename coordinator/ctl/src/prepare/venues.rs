//! `parikshactl venue`: the exam centres and their halls, which all exams share.

use std::path::{Path, PathBuf};

use clap::Subcommand;
use lists::{
    application_file::{Answer, Known},
    venue_file::VenueFile,
};
use ops_api::prepare::venues::{ListVenues, RemoveVenue, VenueRow};

use super::{
    import_flags::ColumnFlags,
    unknown_values::{self, MeansFlags},
};
use crate::{
    client::Client,
    failure::Failure,
    files,
    output::{Output, table},
};

#[derive(Debug, Subcommand)]
pub(crate) enum VenueCommand {
    /// Imports exam centres from a CSV file or a workbook with a row for each hall: district,venue,address,hall,seats,accessible
    ///
    /// A known exam centre gets the file's address and halls, and exam centres that the file lacks stay. Nothing is imported while a line
    /// has an error.
    Import {
        /// The file
        file: PathBuf,
        #[command(flatten)]
        columns: ColumnFlags,
        #[command(flatten)]
        means: MeansFlags,
        /// The district of a file that has no column for it; not needed if there is only one
        #[arg(long)]
        district: Option<String>,
        /// Only say what would change
        #[arg(long)]
        dry_run: bool,
    },
    /// Lists the exam centres with their halls and computers
    List,
    /// Removes an exam centre, unless somebody has a seat there for a coming sitting
    Remove {
        /// Its name, as `venue list` shows it
        venue: String,
        /// Its district, by name or number
        #[arg(long)]
        district: String,
    },
}

pub(crate) async fn run(command: VenueCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        VenueCommand::Import {
            file,
            columns,
            means,
            district,
            dry_run,
        } => {
            let read = read(
                &file,
                &columns,
                district.as_deref(),
                means.answers,
                client,
                output,
            )
            .await?;
            let done = if dry_run {
                read.preview(client).await?
            } else {
                read.import(client).await?
            };
            if !done.errors.is_empty() {
                let (message, errors) = (
                    format!("{} has errors; nothing was imported", file.display()),
                    done.errors,
                );
                return Err(if read.errors.is_empty() {
                    Failure::LinesRefused { message, errors }
                } else {
                    let asked = read.questions.iter().map(unknown_values::advice);
                    let errors = read.errors.iter().cloned().chain(asked).collect();
                    Failure::Input { message, errors }
                });
            }
            crate::outline::show(&done, &read.outline(&done), output)?;
            if dry_run {
                output.note("this was a dry run: nothing was imported");
            }
            Ok(())
        }
        VenueCommand::List => output.show(&client.call(ListVenues {}).await?, |rows| list(rows)),
        VenueCommand::Remove { venue, district } => {
            let removed = serde_json::json!({ "removed": venue, "district": district });
            let said = format!("{venue} in {district} was removed");
            client.call(RemoveVenue { district, venue }).await?;
            output.show(&removed, |_| said)
        }
    }
}

async fn read(
    path: &Path,
    columns: &ColumnFlags,
    district: Option<&str>,
    mut answers: Vec<Answer>,
    client: &Client,
    output: &Output,
) -> Result<VenueFile, Failure> {
    let (bytes, known, mapping) = (
        files::read_input(path)?,
        Known::fetch(client, &[]).await?,
        columns.mapping(),
    );
    let mut file = VenueFile::read(&bytes, &known, &mapping, district, &answers)?;
    while file.errors.is_empty() && !file.questions.is_empty() {
        answers.push(unknown_values::ask(&file.questions, path, output)?);
        match VenueFile::read(&bytes, &known, &mapping, district, &answers) {
            Ok(answered) => file = answered,
            Err(invalid) => {
                answers.pop();
                output.note(&invalid.0);
            }
        }
    }
    file.notes.iter().for_each(|note| output.note(note));
    file.warning.iter().for_each(|warning| output.warn(warning));
    Ok(file)
}

fn list(rows: &[VenueRow]) -> String {
    if rows.is_empty() {
        return "there are no exam centres yet: parikshactl venue import FILE".to_owned();
    }
    let cells = |VenueRow { district_name, venue }: &VenueRow| {
        let accessible: u32 = venue
            .halls
            .iter()
            .filter(|hall| hall.accessible)
            .map(|hall| u32::from(hall.seats))
            .sum();
        let counts = [venue.halls.len() as u32, venue.seats(), accessible].map(|count| count.to_string());
        [
            &[district_name.clone(), venue.name.clone()][..],
            &counts,
            std::slice::from_ref(&venue.address),
        ]
        .concat()
    };
    table(
        &[
            "district",
            "exam centre",
            "halls",
            "computers",
            "accessible",
            "address",
        ],
        rows.iter().map(cells),
    )
}

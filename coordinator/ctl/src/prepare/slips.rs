//! What `parikshactl test` and `round` share about slips: their list, the table of their links, and a link for one test.

use std::path::{Path, PathBuf};

use clap::{ArgGroup, Args};
use export::slips::SlipTable;
use ops_api::{
    access::accounts::Secret,
    prepare::slips::{GetSignInLink, LANGUAGES, Slip},
};
use protocol::ids::CandidateId;

use crate::{
    client::Client,
    failure::Failure,
    files,
    output::{Output, printable, table},
    times,
};

#[derive(Debug, Args)]
pub(crate) struct SlipFlags {
    /// The language of those for whom the list names none
    #[arg(long, value_parser = LANGUAGES)]
    pub(crate) language: Option<String>,
    /// Write a table for a mail merge or an SMS service, as .xlsx or .csv, which only you can read
    #[arg(long, value_name = "FILE")]
    pub(crate) out: Option<PathBuf>,
}

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("person").required(true))]
pub(crate) struct LinkFlags {
    /// The person's ID in the list
    #[arg(long, group = "person")]
    id: Option<String>,
    /// The number on their slip
    #[arg(long, group = "person")]
    number: Option<CandidateId>,
    /// How long the link is valid, up to 60; by default 10
    #[arg(long)]
    minutes: Option<u32>,
    /// The page's language, unless the list names one for them
    #[arg(long, value_parser = LANGUAGES)]
    language: Option<String>,
}

/// Prints a link for the test `exam`, or for a programme's round.
pub(crate) async fn link(
    exam: Option<String>,
    round: Option<(String, String)>,
    flags: LinkFlags,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let (programme, round) = round.unzip();
    let request = GetSignInLink {
        exam,
        programme,
        round,
        person_id: flags.id,
        person_number: flags.number,
        minutes: flags.minutes,
        language: flags.language,
    };
    let found = client.call(request).await?;
    output.note(&format!(
        "it signs in candidate {} until {}",
        found.number,
        times::shown(found.expires)
    ));
    output.show(&found, |found| printable(&found.link.0))
}

pub(crate) fn write_table(slips: SlipTable, path: &Path, output: &Output) -> Result<(), Failure> {
    files::check_name(path)?;
    let bytes = if crate::table_file::is_workbook(path)? {
        slips.workbook()
    } else {
        slips.csv()
    };
    files::create_new(path, &bytes?, "; name a new file")?;
    output.show(&path, |path| {
        format!(
            "Wrote the links to {}. Whoever has a link is that person.",
            path.display()
        )
    })
}

pub(crate) fn list(slips: &[Slip]) -> String {
    let secret = |one: &Option<Secret>| one.as_ref().map_or_default(|one| one.0.clone());
    let row = |slip: &Slip| {
        vec![
            slip.id.clone(),
            slip.roll.clone(),
            slip.name.clone(),
            slip.number.to_string(),
            secret(&slip.access_code),
            slip.address.clone(),
            secret(&slip.link),
        ]
    };
    table(
        &["ID", "roll", "name", "number", "access code", "address", "link"],
        slips.iter().map(row),
    )
}

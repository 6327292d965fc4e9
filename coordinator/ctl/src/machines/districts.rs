//! `parikshactl district` adds, renames and lists districts, and writes their bundles: feed files for nodes that are
//! offline.

pub(crate) mod bundle;

use std::path::PathBuf;

use clap::Subcommand;
use ops_api::{
    DistrictName, DistrictRow,
    machines::districts::{AddDistrict, GetBundle, ListDistricts, RenameDistrict},
};

use crate::{
    client::Client,
    failure::Failure,
    output::{Output, table},
};

#[derive(Debug, Subcommand)]
pub(crate) enum DistrictCommand {
    /// Adds a district, unless it exists
    Add {
        /// Its name, unique in the state
        name: String,
    },
    /// Renames a district. Lists and commands may still use the former name
    Rename {
        /// Its name or number
        district: String,
        /// Its name from now on
        name: String,
    },
    /// Lists the districts
    List,
    /// Writes a district's candidates, sittings and papers into a file, for exam servers without a line
    ///
    /// `pariksha-node feed import` takes it. Only the exam servers that the district or exam centre has now can read it. It holds a
    /// paper's key only if the paper is released.
    Bundle {
        /// The district's name
        district: String,
        /// An exam centre of the district that has its own exam servers; the district's bundle has nothing for those
        #[arg(long, value_name = "NAME")]
        venue: Option<String>,
        /// The file to write, e.g. pune.bundle
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
    },
}

pub(crate) async fn run(command: DistrictCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        DistrictCommand::Add { name } => {
            let body = DistrictName { name };
            let added = client.call(AddDistrict { body }).await?;
            output.note_unless(added.changed);
            output.show(&added, |added| line(&added.now))
        }
        DistrictCommand::Rename { district, name } => {
            let body = DistrictName { name };
            output.show(&client.call(RenameDistrict { district, body }).await?, line)
        }
        DistrictCommand::Bundle { district, venue, out } => {
            bundle::run(GetBundle { district, venue }, &out, client, output).await
        }
        DistrictCommand::List => output.show(&client.call(ListDistricts {}).await?, |rows| list(rows)),
    }
}

fn line(row: &DistrictRow) -> String {
    format!("district {} {}", row.id, name(row))
}

fn name(row: &DistrictRow) -> String {
    if row.former_names.is_empty() {
        row.name.clone()
    } else {
        format!("{} (formerly {})", row.name, row.former_names.join(", "))
    }
}

fn list(rows: &[DistrictRow]) -> String {
    let cells = |row: &DistrictRow| {
        vec![
            row.id.to_string(),
            name(row),
            row.candidates.to_string(),
            row.nodes.to_string(),
        ]
    };
    table(
        &["id", "name", "candidates", "exam servers"],
        rows.iter().map(cells),
    )
}

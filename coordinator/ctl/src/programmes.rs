//! Programmes: owners of tests that are no person, with their lists, rounds and certificates.

pub(crate) mod certificates;
mod charter;
mod list;
mod marks;
mod progress;
pub(crate) mod rounds;

use std::path::PathBuf;

use clap::Subcommand;
use ops_api::programmes::charter::{
    AddProgramme, ChangeProgramme, NewProgramme, ProgrammeChange, SettleSlips,
};

use crate::{client::Client, failure::Failure, output::Output};

#[derive(Debug, Subcommand)]
pub(crate) enum ProgrammeCommand {
    /// Lists the programmes; an examiner gets hers
    List,
    /// Shows a programme's managers, districts and size
    Show {
        /// The programme's short name
        programme: String,
    },
    /// Adds a programme with its managers; takes two officers
    ///
    /// A manager without an account gets an examiner's account. The approving officer gets her invitation.
    Add {
        /// Its title, such as "FLN training 2027"
        title: String,
        /// A manager's name; repeat it for several
        #[arg(long = "manager", value_name = "NAME", required = true)]
        managers: Vec<String>,
        /// Its short name, which commands use; by default it is made from the title
        #[arg(long)]
        name: Option<String>,
        /// Where it may hold tests: latur,beed; by default everywhere
        #[arg(long, alias = "district", value_delimiter = ',')]
        districts: Vec<String>,
    },
    /// Changes a programme's title, districts or managers; takes two officers
    #[command(group = clap::ArgGroup::new("what").required(true).multiple(true))]
    Change {
        /// The programme's short name
        programme: String,
        /// Its new title
        #[arg(long, group = "what")]
        title: Option<String>,
        /// A manager's name; repeat it for all its managers from now on
        #[arg(long = "manager", value_name = "NAME", group = "what")]
        managers: Option<Vec<String>>,
        /// All its districts from now on; without a value, it may hold tests everywhere
        #[arg(long, alias = "district", group = "what", value_delimiter = ',', num_args = 0..)]
        districts: Option<Vec<String>>,
    },
    /// Replaces a programme's list of people by a file; for managers
    ///
    /// It first shows who is added, corrected, moved and removed. Whoever the file lacks is removed.
    Import(list::ImportOptions),
    /// Writes a programme's list as a file that can be edited and imported again
    Export(list::ExportOptions),
    /// Writes the open invitations of the trainers whose accounts the list made; for managers
    ///
    /// It first renews those that have expired.
    Invitations {
        /// The programme's short name
        programme: String,
        /// The CSV file to make, which only you can read
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
    },
    /// Sets the rule for certificates of completion, and lists or withdraws them
    #[command(subcommand)]
    Certificates(certificates::CertificatesCommand),
    /// Renews or keeps the slips that a former manager or trainer could print; for managers
    #[command(group = clap::ArgGroup::new("how").required(true))]
    SettleSlips {
        /// The programme's short name
        programme: String,
        /// Give those slips new codes; the printed ones stop working
        #[arg(long, group = "how")]
        renew: bool,
        /// Keep their codes, and end the warning
        #[arg(long, group = "how")]
        keep: bool,
    },
}

pub(crate) async fn run(command: ProgrammeCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        ProgrammeCommand::Certificates(command) => certificates::run(command, client, output).await,
        ProgrammeCommand::List => charter::list(client, output).await,
        ProgrammeCommand::Show { programme } => charter::show(programme, client, output).await,
        ProgrammeCommand::Add {
            title,
            managers,
            name,
            districts,
        } => {
            let body = NewProgramme {
                title,
                name,
                districts,
                managers,
            };
            charter::decide(AddProgramme { body }, client, output).await
        }
        ProgrammeCommand::Change {
            programme,
            title,
            managers,
            districts,
        } => {
            let body = ProgrammeChange {
                title,
                districts,
                managers,
            };
            charter::decide(ChangeProgramme { programme, body }, client, output).await
        }
        ProgrammeCommand::Import(options) => list::import(options, client, output).await,
        ProgrammeCommand::Export(options) => list::export(options, client, output).await,
        ProgrammeCommand::Invitations { programme, out } => {
            charter::invitations(programme, &out, client, output).await
        }
        ProgrammeCommand::SettleSlips { programme, renew, .. } => {
            charter::settle(SettleSlips { programme, renew }, client, output).await
        }
    }
}

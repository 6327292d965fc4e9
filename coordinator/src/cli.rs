//! `pariksha-coordinator`: `init` makes the cluster and its first coordinator, `join` makes the others, `run` runs one; `moved`,
//! `renew` and `recover` help one that cannot go on. `setup`, `doctor`, `upgrade`, `backup` and `restore` are for who looks after it.

mod backup;
mod configuration;
mod doctor;
mod init;
mod join;
mod local_client;
mod moved;
mod place;
mod recover;
mod renew;
mod run;
mod setup;
#[cfg(test)]
mod tests;
mod upgrade;

use std::{ffi::OsString, path::PathBuf, process::ExitCode};

use anyhow::Result;
use clap::{CommandFactory, Parser, Subcommand};
use export::preview::PageFiles;
use upkeep::Package;

use crate::config::{self, CoordinatorSettings, Overrides};

const FAILURE: u8 = 1;
const USAGE: u8 = 2;

/// One member of the centre of Pariksha.
#[derive(Debug, Parser)]
#[command(
    name = "pariksha-coordinator",
    version,
    after_help = "Exit codes:\n  0  done\n  1  failed; the message says what to change\n  2  the command line is wrong"
)]
struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Makes this machine the first coordinator of a new centre, or a further one: looks at everything first, and starts the service
    Setup(setup::Setup),
    /// Looks at this machine and at the other coordinators, and names a remedy for what is not in order
    Doctor(doctor::Doctor),
    /// Writes all that the centre knows into one encrypted file while it runs, and checks it by restoring it
    Backup(backup::Backup),
    /// Makes a whole centre of a backup, on a machine that has none; or only checks the backup
    Restore(backup::Restore),
    /// Switches the service to the version that was installed last, or back
    Upgrade(upkeep::upgrade::Flags),
    /// Writes all that an engineer needs into one file, without names, codes or answers
    SupportBundle(doctor::Bundled),
    /// Prints up to which level this program knows a cluster's commands
    #[command(hide = true)]
    Level,
    /// Makes a new cluster: its CA, its keys, its first coordinator, the operators' ops.json
    Init(init::Init),
    /// Makes this machine a further coordinator of a cluster, with a token from `parikshactl coordinator token`
    Join(join::Join),
    /// Runs the coordinator
    Run(Run),
    /// Tells a stopped coordinator where the others are now: for when several moved at once and none finds another
    Moved(moved::Moved),
    /// Makes a stopped coordinator the whole centre: for when the others are lost, or this is a copy from a backup
    Recover(recover::Recover),
    /// Gives a stopped coordinator new certificates, with the cluster key: for when it does not renew them by itself
    Renew(Run),
    /// The configuration
    #[command(subcommand)]
    Config(ConfigCommand),
    /// Prints a completion script for a shell
    Completion {
        /// Which shell
        shell: clap_complete::Shell,
    },
}

#[derive(Debug, Subcommand)]
enum ConfigCommand {
    /// Prints every setting, its value and where that came from
    Show(Run),
    /// Changes one setting in the configuration file
    Set(configuration::Set),
}

/// Which coordinator, and what is set over its configuration file.
#[derive(Debug, clap::Args)]
struct Run {
    /// The data directory
    #[arg(long, env = "PARIKSHA_COORDINATOR_DATA", value_name = "DIR", default_value = Package::COORDINATOR.data)]
    data: PathBuf,
    /// The configuration file [default: coordinator.toml in the data directory]
    #[arg(long, env = "PARIKSHA_COORDINATOR_CONFIG", value_name = "FILE")]
    config: Option<PathBuf>,
    /// The UDP address to bind (link.address)
    #[arg(long, value_name = "IP:PORT")]
    link_address: Option<String>,
    /// The TCP address of the ops API (ops.address)
    #[arg(long, value_name = "IP:PORT")]
    ops_address: Option<String>,
    /// The file with the cluster key (cluster_key_file)
    #[arg(long, value_name = "FILE")]
    cluster_key: Option<PathBuf>,
}

impl Run {
    /// The coordinator with this data, as its own file has it.
    fn at(data: impl Into<PathBuf>) -> Self {
        Self {
            data: data.into(),
            config: None,
            link_address: None,
            ops_address: None,
            cluster_key: None,
        }
    }

    fn layers(&self) -> Result<daemon::Settings> {
        Package::COORDINATOR.may_be_read(&self.data)?;
        Ok(config::layers(
            &self.data,
            self.config.as_deref(),
            &self.overrides(),
        )?)
    }

    fn settings(&self) -> Result<CoordinatorSettings> {
        Ok(self.layers()?.load()?)
    }

    fn overrides(&self) -> Overrides {
        Overrides {
            link_address: self.link_address.clone(),
            ops_address: self.ops_address.clone(),
            cluster_key: self.cluster_key.clone(),
        }
    }
}

/// Runs the program with these arguments (the first is its name) and says how it ended.
pub fn main_from(arguments: impl IntoIterator<Item = OsString>, page: PageFiles) -> ExitCode {
    ExitCode::from(exit_code(arguments, page))
}

/// The same, with the code as a number.
pub(crate) fn exit_code(arguments: impl IntoIterator<Item = OsString>, page: PageFiles) -> u8 {
    let arguments = match Arguments::try_parse_from(arguments) {
        Ok(arguments) => arguments,
        Err(error) => {
            let _ = error.print();
            // Help and version come this way too and are no failure.
            return if error.use_stderr() { USAGE } else { 0 };
        }
    };
    let done = dispatch(arguments.command, page);
    let done = done.and(Package::COORDINATOR.hand_back().map_err(Into::into));
    daemon::telemetry::flush();
    match done {
        Ok(()) => 0,
        Err(error) => {
            daemon::telemetry::say(format_args!("pariksha-coordinator: {error:#}"));
            FAILURE
        }
    }
}

fn dispatch(command: Command, page: PageFiles) -> Result<()> {
    match command {
        Command::Init(init) => init::run(&init),
        Command::Join(join) => runtime()?.block_on(join::run(&join)),
        Command::Run(run) => runtime()?.block_on(run::run(&run, page)),
        Command::Moved(moved) => moved::run(&moved),
        Command::Renew(run) => renew::run(&run),
        Command::Recover(recover) => recover::run(&recover),
        Command::Config(ConfigCommand::Show(run)) => configuration::show(&run),
        Command::Config(ConfigCommand::Set(set)) => configuration::set(&set),
        Command::Setup(flags) => setup::run(&flags),
        Command::Doctor(flags) => doctor::run(&flags),
        Command::Backup(flags) => backup::backup(&flags),
        Command::Restore(flags) => backup::restore(&flags),
        Command::Upgrade(flags) => upgrade::run(&flags),
        Command::SupportBundle(flags) => doctor::bundle(&flags),
        Command::Level => Ok(daemon::stdout::line(state::LEVEL)?),
        Command::Completion { shell } => {
            clap_complete::generate(
                shell,
                &mut Arguments::command(),
                "pariksha-coordinator",
                &mut std::io::stdout(),
            );
            Ok(())
        }
    }
}

fn runtime() -> Result<tokio::runtime::Runtime> {
    Ok(tokio::runtime::Builder::new_multi_thread().enable_all().build()?)
}

/// What `init` does, on ports that the system chooses.
#[cfg(test)]
pub(crate) fn init_for_test(
    data: &std::path::Path,
    cluster_key: &std::path::Path,
    names: &[&str],
) -> Result<()> {
    init::run(&init::Init {
        place: place::Place {
            data: data.to_owned(),
            link_address: "127.0.0.1:0".into(),
            advertise_link_address: None,
            ops_address: "127.0.0.1:0".into(),
            names: names.iter().map(|name| (*name).to_owned()).collect(),
        },
        cluster: "test".into(),
        cluster_key: cluster_key.to_owned(),
    })
}

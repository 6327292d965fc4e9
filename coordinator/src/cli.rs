//! The commands of `pariksha-coordinator`. `init` creates the cluster and its first coordinator, `join` adds the
//! others, and `run` runs one. `moved`, `renew` and `recover` repair a coordinator that cannot continue. `setup`,
//! `doctor`, `upgrade`, `backup` and `restore` are for the machine's administrator.

mod backup;
mod configuration;
mod doctor;
mod follow;
mod init;
mod join;
mod local_client;
mod moved;
mod place;
mod recover;
mod renew;
mod reset_officer;
mod restore;
mod run;
mod setup;
#[cfg(test)]
mod tests;
mod upgrade;

use std::{ffi::OsString, path::PathBuf, process::ExitCode};

use anyhow::Result;
use clap::{CommandFactory, Parser, Subcommand};
use export::preview::PageFiles;
use upkeep::{Package, Repeatable};

use crate::config::{self, CoordinatorSettings, Overrides};

const FAILURE: u8 = 1;
const USAGE: u8 = 2;

const EXAMPLES: &str = include_str!("cli/examples.txt");

/// One machine of Pariksha's main server.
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
    /// Sets up a new main server, or adds this machine to one, and starts the service
    Setup(Repeatable<setup::Setup>),
    /// Checks this machine and its links to the others, and says how to fix each fault
    Doctor(doctor::Doctor),
    /// Keeps an encrypted backup current in a folder, or writes one into a file, and checks it by restoring it
    Backup(Repeatable<backup::Backup>),
    /// Restores the main server from a backup on a new machine, or only checks the backup
    Restore(restore::Restore),
    /// Switches the service to the version that was installed last, or back
    Upgrade(upkeep::upgrade::Flags),
    /// Writes all that an engineer needs into one file, without names, codes or answers
    SupportBundle(doctor::Bundled),
    /// Prints up to which level this program knows a main server's commands
    #[command(hide = true)]
    Level,
    /// Checks the automatic backup for the running main server, which starts this itself
    #[command(hide = true)]
    CheckBackup,
    /// Without the package's service: makes a new main server, with its keys and ops.json
    Init(Repeatable<init::Init>),
    /// Without the package's service: adds this machine to a main server
    Join(Repeatable<join::Join>),
    /// Runs this machine's part of the main server
    Run(Run),
    /// Tells a stopped machine the others' new addresses, after several moved at once
    Moved(moved::Moved),
    /// Makes this stopped machine the whole main server, after the others are lost
    ///
    /// This cannot be undone. Without --yes it is a dry run, which says what it would cost.
    Recover(recover::Recover),
    /// Gives a stopped machine new certificates, if it did not renew them itself
    Renew(Run),
    /// Resets an officer's account after two days, if fewer than two officers can sign in
    ///
    /// The first call announces it to the officers, and each of them can cancel it. Two days later, the same call prints the invitation.
    ResetOfficer(reset_officer::Flags),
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
    Set(Repeatable<configuration::Set>),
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
    /// The file with the main server's key (cluster_key_file)
    #[arg(long, value_name = "FILE")]
    cluster_key: Option<PathBuf>,
}

impl Run {
    /// Selects the coordinator in `data`, with its own configuration file and no overrides.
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

/// Runs the program with `arguments`, of which the first is the program's name, and returns its exit code.
pub fn main_from(arguments: impl IntoIterator<Item = OsString>, page: PageFiles) -> ExitCode {
    ExitCode::from(exit_code(arguments, page))
}

pub(crate) fn exit_code(arguments: impl IntoIterator<Item = OsString>, page: PageFiles) -> u8 {
    let program = upkeep::examples::attach(Arguments::command(), EXAMPLES);
    let arguments: Arguments = match upkeep::examples::parse(program, arguments) {
        Ok(arguments) => arguments,
        Err(error) => {
            let _ = error.print();
            // clap also returns `--help` and `--version` as errors, but they are not failures.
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
        Command::Init(init) => init.run(init::run),
        Command::Join(join) => join.run(|join| runtime()?.block_on(join::run(join))),
        Command::Run(run) => runtime()?.block_on(run::run(&run, page)),
        Command::Moved(moved) => moved::run(&moved),
        Command::Renew(run) => renew::run(&run),
        Command::ResetOfficer(flags) => reset_officer::run(&flags),
        Command::Recover(recover) => recover::run(&recover),
        Command::Config(ConfigCommand::Show(run)) => configuration::show(&run),
        Command::Config(ConfigCommand::Set(set)) => set.run(configuration::set),
        Command::Setup(flags) => flags.run(setup::run),
        Command::Doctor(flags) => doctor::run(&flags),
        Command::Backup(flags) => flags.run(backup::backup),
        Command::Restore(flags) => restore::restore(&flags),
        Command::Upgrade(flags) => upgrade::run(&flags),
        Command::SupportBundle(flags) => doctor::bundle(&flags),
        Command::CheckBackup => cluster::backup::check_for_parent(),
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

/// Runs `init` with ports that the operating system chooses.
#[cfg(test)]
pub(crate) fn init_for_test(
    data: &std::path::Path,
    cluster_key: &std::path::Path,
    names: &[&str],
) -> Result<()> {
    init::run(&init::Init {
        zone: None,
        place: place::MachineArguments {
            data: data.to_owned(),
            link_address: "127.0.0.1:0".into(),
            advertise_link_address: None,
            ops_address: "127.0.0.1:0".into(),
            names: names.iter().map(|name| (*name).to_owned()).collect(),
        },
        cluster: "test".into(),
        cluster_key: cluster_key.to_owned(),
        one_pc: false,
    })
    .map(drop)
}

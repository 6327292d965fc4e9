//! The command line of `pariksha-node`. Data goes to stdout and everything else to stderr. `--help` lists the exit
//! codes.

mod answers;
mod attempt;
mod clock;
mod config;
mod doctor;
mod drill;
mod feed;
mod forget_restores;
mod join;
mod link_host;
mod log;
mod moved;
mod operator_port;
mod paper;
mod photos;
mod renew;
mod restart;
mod run;
mod setup;
mod sitting;
mod status;
mod upgrade;

use std::{ffi::OsString, path::PathBuf, process::ExitCode};

use clap::{CommandFactory, Parser, Subcommand};
use clap_complete::Shell;
use upkeep::{Package, Repeatable};

use crate::app::config::DataDirectory;

/// The exit code of a general failure, which is explained on stderr.
const FAILURE: u8 = 1;
/// The exit code when the running node cannot be reached.
const UNREACHABLE: u8 = 3;
/// The exit code when the verified or imported data is altered, incomplete or in doubt.
const NOT_SOUND: u8 = 4;

const EXAMPLES: &str = include_str!("cli/examples.txt");

/// An exam server of Pariksha.
#[derive(Debug, Parser)]
#[command(
    name = "pariksha-node",
    version,
    after_help = "Exit codes: 0 done, 1 failed, 2 wrong usage, 3 the exam server could not be reached, \
                  4 what was verified or imported is altered, incomplete or in doubt.\n\
                  Every setting of node.toml is also an environment variable: PARIKSHA_NODE_HTTP__HTTPS_ADDRESS \
                  is http.https_address."
)]
struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Make this machine an exam server with the board's invitation, and start the service.
    Setup(Repeatable<setup::Setup>),
    /// Check this machine, the other exam server and the line, and say how to fix each fault.
    Doctor(operator_port::NodeArgs),
    /// Let simulated candidates sit a practice exam here, cut the line, stop this exam server, and print what passed.
    Drill(drill::Flags),
    /// Switch the service to the version that was installed last, or back.
    Upgrade(upkeep::upgrade::Flags),
    /// Write all that an engineer needs into one file, without names, codes or answers.
    SupportBundle(doctor::Bundled),
    /// Run the exam server until SIGTERM or Ctrl-C.
    Run(PathArgs),
    /// Without the package's service: join an installation, with the invitation from `parikshactl node invite`.
    Join(Repeatable<join::Join>),
    /// Give this exam server a new address, after its office moved or its network was renumbered.
    Move(moved::Move),
    /// Accept a main server again that a restore has replaced, if that restore was a mistake.
    ///
    /// First stop the machine that was restored or recovered by mistake. What officers did there is lost, but no answer is.
    ForgetRestores(PathArgs),
    /// Renew certificates with a hand-carried file, where there is no line to the main server.
    #[command(subcommand)]
    Renew(renew::RenewCommand),
    /// Look at the configuration, or change it.
    #[command(subcommand)]
    Config(ConfigCommand),
    /// Verify and export logs.
    #[command(subcommand)]
    Log(log::LogCommand),
    /// Candidates, sittings and papers from a file, where there is no line.
    #[command(subcommand)]
    Feed(feed::FeedCommand),
    /// Changes to an exam that the board reads out by telephone, where there is no line to the main server.
    #[command(subcommand)]
    Sitting(sitting::SittingCommand),
    /// Release a paper with its holders' shares, where there is no line.
    #[command(subcommand)]
    Paper(paper::PaperCommand),
    /// Photos of candidates, shown to each when they sign in.
    #[command(subcommand)]
    Photos(photos::PhotosCommand),
    /// Answers that are carried here in a file.
    #[command(subcommand)]
    Answers(answers::AnswersCommand),
    /// Let a candidate change devices, give more time, or reopen an attempt.
    ///
    /// These commands do what the hall page does, for any hall of this exam server. They write the same records, without a name.
    ///
    /// If one says `it was not begun`, try the other exam server. Each takes 120 unlocks, 120 reopenings and 60 extensions a minute.
    #[command(subcommand)]
    Attempt(attempt::AttemptCommand),
    /// Confirm the time after a power cut, where there is no line.
    #[command(subcommand)]
    Clock(clock::ClockCommand),
    /// Show who sits, what is delivered, and what is wrong.
    Status(status::Status),
    /// Write a shell's completion script to stdout.
    Completion {
        /// For which shell.
        shell: Shell,
    },
}

#[derive(Debug, Subcommand)]
enum ConfigCommand {
    /// Show every setting, its value and where that came from.
    Show(PathArgs),
    /// Change one setting in the configuration file.
    Set(Repeatable<config::Set>),
}

/// Where the node's data and configuration lie.
#[derive(Debug, Clone, clap::Args)]
struct PathArgs {
    /// The data directory.
    #[arg(long, value_name = "DIR", env = "PARIKSHA_NODE_DATA", default_value = Package::NODE.data)]
    data: PathBuf,
    /// The configuration file, if it is not DIR/node.toml.
    #[arg(long, value_name = "FILE", env = "PARIKSHA_NODE_CONFIG")]
    config: Option<PathBuf>,
}

impl PathArgs {
    /// Returns the paths that the systemd service of the Debian package uses.
    fn packaged() -> Self {
        Self {
            data: Package::NODE.data.into(),
            config: None,
        }
    }

    fn data(&self) -> DataDirectory {
        DataDirectory(self.data.clone())
    }

    fn layers(&self) -> anyhow::Result<daemon::Settings> {
        Package::NODE.may_be_read(&self.data)?;
        Ok(crate::app::config::layers(&self.data(), self.config.as_deref())?)
    }
}

struct Failure {
    error: anyhow::Error,
    code: u8,
}

impl<E: Into<anyhow::Error>> From<E> for Failure {
    fn from(error: E) -> Self {
        Self {
            error: error.into(),
            code: FAILURE,
        }
    }
}

/// Builds the single-threaded runtime on which a command talks to a node or to the centre.
fn runtime() -> anyhow::Result<tokio::runtime::Runtime> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    anyhow::Context::context(runtime, "the runtime cannot be started")
}

/// Runs the command line, and returns the exit code.
pub fn main_from(arguments: impl IntoIterator<Item = OsString>) -> ExitCode {
    let program = upkeep::examples::attach(Arguments::command(), EXAMPLES);
    let arguments: Arguments = match upkeep::examples::parse(program, arguments) {
        Ok(arguments) => arguments,
        Err(error) => {
            // clap also returns `--help` and `--version` as errors. If printing fails, there is nowhere to report that.
            let _ = error.print();
            return ExitCode::from(u8::try_from(error.exit_code()).unwrap_or(FAILURE));
        }
    };
    let done = dispatch(arguments.command);
    if let Err(error) = Package::NODE.hand_back() {
        daemon::telemetry::say(format_args!(
            "pariksha-node: {} cannot be given back to its user: {error}",
            Package::NODE.data
        ));
    }
    daemon::telemetry::flush();
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            daemon::telemetry::say(format_args!("pariksha-node: {:#}", failure.error));
            ExitCode::from(failure.code)
        }
    }
}

fn dispatch(command: Command) -> Result<(), Failure> {
    match command {
        Command::Setup(flags) => flags.run(setup::run),
        Command::Doctor(here) => doctor::run(&here),
        Command::Drill(flags) => drill::run(&flags),
        Command::Upgrade(flags) => upgrade::run(&flags),
        Command::SupportBundle(flags) => doctor::bundle(&flags),
        Command::Config(ConfigCommand::Set(flags)) => flags.run(config::set),
        Command::Run(place) => run::run(&place),
        Command::Join(join) => join.run(join::run),
        Command::Config(ConfigCommand::Show(place)) => config::show(&place),
        Command::Move(flags) => moved::run(&flags),
        Command::ForgetRestores(place) => forget_restores::run(&place),
        Command::Renew(command) => renew::run(&command),
        Command::Log(command) => log::run(&command),
        Command::Feed(command) => feed::run(&command),
        Command::Sitting(command) => sitting::run(&command),
        Command::Paper(command) => paper::run(&command),
        Command::Photos(command) => photos::run(&command),
        Command::Answers(command) => answers::run(&command),
        Command::Attempt(command) => attempt::run(&command),
        Command::Clock(command) => clock::run(&command),
        Command::Status(status) => status::run(&status),
        Command::Completion { shell } => {
            let mut command = Arguments::command();
            clap_complete::generate(shell, &mut command, "pariksha-node", &mut std::io::stdout());
            Ok(())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_line_is_consistent() {
        Arguments::command().debug_assert();
        assert_eq!(
            upkeep::examples::refused(&Arguments::command(), EXAMPLES),
            [""; 0]
        );
    }

    #[test]
    fn wrong_usage_is_2_and_a_directory_that_never_joined_is_1() {
        let code = |arguments: &[&str]| main_from(arguments.iter().map(OsString::from));
        assert_eq!(code(&["pariksha-node", "fly"]), ExitCode::from(2));
        let empty = tempfile::tempdir().unwrap();
        let data = empty.path().to_str().unwrap();
        assert_eq!(
            code(&["pariksha-node", "run", "--data", data]),
            ExitCode::from(FAILURE)
        );
        assert_eq!(
            code(&["pariksha-node", "config", "show", "--data", data]),
            ExitCode::SUCCESS
        );
    }
}

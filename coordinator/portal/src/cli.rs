//! The command line of `pariksha-portal`. Data goes to stdout, and everything else to stderr. `--help` lists the exit
//! codes.

mod doctor;
mod place;
mod run;
mod setup;
mod stick;

use std::{ffi::OsString, path::PathBuf, process::ExitCode};

use anyhow::Result;
use clap::{CommandFactory as _, Parser, Subcommand};
use clap_complete::Shell;
use daemon::{stdout, telemetry};

use self::place::{PACKAGE, PortalDirectory};
use crate::{data::DataDirectory, settings::DATA_VARIABLE};

const EXAMPLES: &str = include_str!("cli/examples.txt");

/// The portal of Pariksha: candidates see their answers, object, and get their result and certificate.
#[derive(Parser)]
#[command(
    name = "pariksha-portal",
    version,
    after_help = "Exit codes: 0 done, 1 failed, 2 wrong usage.\n\
                  Every setting of portal.toml is also an environment variable: PARIKSHA_PORTAL_HTTP__ADDRESS is http.address."
)]
struct Arguments {
    /// The data directory. It also has the settings, in portal.toml.
    #[arg(long, global = true, value_name = "DIR", env = DATA_VARIABLE, default_value = PACKAGE.data)]
    data: PathBuf,
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Make this machine a portal, with the invitation from `parikshactl portal invite`, and start the service.
    Setup(upkeep::Repeatable<setup::Setup>),
    /// Run the portal until SIGTERM or Ctrl-C.
    Run,
    /// Check this machine, its certificate and its files, and say how to fix each fault.
    Doctor {
        /// Print the findings as JSON.
        #[arg(long)]
        json: bool,
    },
    /// Take the files of `parikshactl portal export` from a USB drive. A running portal shows them within seconds.
    Import {
        /// The folder on the USB drive.
        #[arg(value_name = "DIR")]
        folder: PathBuf,
    },
    /// Copy the encrypted objections and their evidence to a USB drive, for `parikshactl portal collect`.
    Export {
        /// The folder on the USB drive.
        #[arg(value_name = "DIR")]
        folder: PathBuf,
    },
    /// Look at the configuration.
    #[command(subcommand)]
    Config(ConfigCommand),
    /// Write a shell's completion script to stdout.
    Completion {
        /// For which shell.
        shell: Shell,
    },
}

#[derive(Debug, Subcommand)]
enum ConfigCommand {
    /// Show every setting, its value and where that came from.
    Show,
}

/// Runs the command line with `arguments`, and returns the exit code.
pub fn main_from(arguments: impl IntoIterator<Item = OsString>) -> ExitCode {
    let program = upkeep::examples::attach(Arguments::command(), EXAMPLES);
    let arguments: Arguments = match upkeep::examples::parse(program, arguments) {
        Ok(arguments) => arguments,
        Err(error) => {
            // `--help` and `--version` also arrive here. A failure to print is ignored, because it could not be
            // reported anywhere.
            let _ = error.print();
            return u8::try_from(error.exit_code()).map_or(ExitCode::FAILURE, ExitCode::from);
        }
    };
    let done = dispatch(&PortalDirectory(DataDirectory(arguments.data)), arguments.command);
    telemetry::flush();
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            telemetry::say(format_args!("pariksha-portal: {error:#}"));
            ExitCode::FAILURE
        }
    }
}

fn dispatch(place: &PortalDirectory, command: Command) -> Result<()> {
    match command {
        Command::Setup(flags) => flags.run(|flags| setup::run(place, flags)),
        Command::Run => run::run(place),
        Command::Doctor { json } => {
            let findings = doctor::examine(place)?;
            stdout::line(findings.shown(json))?;
            anyhow::ensure!(findings.are_sound(), "something must be mended");
            Ok(())
        }
        Command::Import { folder } => stick::import(place, &folder),
        Command::Export { folder } => stick::export(place, &folder),
        Command::Config(ConfigCommand::Show) => {
            // Report invalid settings first, because a wrong value is the usual reason for running this command.
            place.settings()?;
            Ok(place.layers()?.show()?.into_iter().try_for_each(stdout::line)?)
        }
        Command::Completion { shell } => {
            let mut script = Vec::new();
            clap_complete::generate(shell, &mut Arguments::command(), PACKAGE.name, &mut script);
            Ok(stdout::bytes(&script)?)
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
}

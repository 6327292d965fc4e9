//! The command line of `pariksha`. It chooses between `serve`, `container`, the demonstration and `parikshactl`.

use std::{
    ffi::OsString,
    path::{Path, PathBuf},
    process::ExitCode,
};

use clap::{Parser, Subcommand};

use crate::{
    container,
    demo::{self, cli::Up},
    invocation::{DATA_DEFAULT, packaged_data},
    own_centre,
    role::{Role, take_data},
    serve,
};

/// Pariksha on one machine: a main server, exam servers in six districts, a portal, and lines that can be cut.
///
/// Without a command it starts the whole system and stays until Ctrl-C. The other commands act on the running system
/// from another terminal.
#[derive(Debug, Parser)]
#[command(
    name = "pariksha",
    version,
    after_help = "as-node, as-coordinator, as-portal and as-ctl run pariksha-node, pariksha-coordinator, pariksha-portal and parikshactl themselves:\n  \
                  pariksha as-node status --data data/local/mumbai-1"
)]
struct Arguments {
    /// Where the system's data stays; a second start goes on with it [default: data/local; for `serve`, data/serve; with the
    /// Debian package, /var/lib/pariksha for `setup` and `ctl`]
    #[arg(long, global = true, env = "PARIKSHA_LOCAL_DATA")]
    data: Option<PathBuf>,
    #[command(flatten)]
    up: Up,
    #[command(subcommand)]
    command: Option<Verb>,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// Hold real exams from this PC: a main server and an exam server at its address in the network, without a sample.
    Serve(serve::Options),
    /// The same as a service that starts with this PC. It needs the Debian package pariksha.
    Setup {
        #[command(flatten)]
        options: serve::Options,
        /// Keep a backup current on this USB drive: its folder, or its device. It is mounted whenever it is connected
        #[arg(long, value_name = "DRIVE")]
        backup: Option<PathBuf>,
    },
    /// The entry point of the container image.
    #[command(subcommand, hide = true)]
    Container(container::Verb),
    #[command(flatten)]
    Demo(demo::cli::Verb),
    /// Run parikshactl against this system: `ctl exam list`.
    #[command(disable_help_flag = true)]
    Ctl {
        /// What parikshactl takes; `ctl --help` shows it.
        #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
        arguments: Vec<OsString>,
    },
}

impl Arguments {
    fn data(&self) -> PathBuf {
        let usual = match self.command {
            Some(Verb::Serve(_)) => Some(serve::DATA_DEFAULT.into()),
            Some(Verb::Setup { .. }) => packaged_data(),
            // Prefer the demonstration's data if it exists, so that the commands which it suggests never act on real
            // exams.
            Some(Verb::Ctl { .. }) if !Path::new(DATA_DEFAULT).exists() => packaged_data(),
            _ => None,
        };
        self.data.clone().or(usual).unwrap_or_else(|| DATA_DEFAULT.into())
    }
}

/// A function that runs `parikshactl` in this process and returns its exit code. It calls the first callback before
/// a command that needs the centre, for a reason to refuse it. It calls the second if such a command has failed.
pub type RunCtl = fn(Vec<OsString>, &dyn Fn() -> Option<String>, &dyn Fn()) -> u8;

pub fn main_from(arguments: Vec<OsString>, run_ctl: RunCtl) -> ExitCode {
    let parsed = Arguments::parse_from(arguments);
    let data = parsed.data();
    if let Some(Verb::Ctl { mut arguments }) = parsed.command {
        let data = take_data(&mut arguments).unwrap_or(data);
        return ctl(&data, &arguments, run_ctl);
    }
    let runtime = match tokio::runtime::Builder::new_multi_thread()
        .worker_threads(2)
        .enable_all()
        .build()
    {
        Ok(runtime) => runtime,
        Err(error) => return failed(&anyhow::Error::new(error).context("no runtime can be started")),
    };
    let result = runtime.block_on(async {
        match parsed.command {
            Some(Verb::Serve(options)) => Box::pin(serve::run(&data, &options)).await,
            Some(Verb::Setup { options, backup }) => {
                Box::pin(serve::setup(&data, &options, backup.as_deref())).await
            }
            Some(Verb::Container(verb)) => Box::pin(container::run(verb)).await,
            _ if serve::owns(&data) => Err(serve::refusal_of_demonstration(&data)),
            Some(Verb::Demo(verb)) => demo::cli::run(&data, verb, &parsed.up).await,
            None => demo::cli::run(&data, demo::cli::Verb::Up, &parsed.up).await,
            Some(Verb::Ctl { .. }) => unreachable!("`ctl` ran before the runtime was started"),
        }
    });
    daemon::telemetry::flush();
    result.map_or_else(|error| failed(&error), |()| ExitCode::SUCCESS)
}

/// Runs `parikshactl` against the system in `data`. Some commands need no running system, so only those that need one
/// are refused, or get the advice that none is running.
fn ctl(data: &Path, arguments: &[OsString], run_ctl: RunCtl) -> ExitCode {
    let with_context = Role::Ctl.with_data(Some(data.to_owned()), arguments.to_vec());
    let line = std::iter::once("parikshactl".into()).chain(with_context);
    ExitCode::from(run_ctl(
        line.collect(),
        &|| refusal_for_ctl(data, arguments),
        &|| {
            if let Some(advice) = advice_for_ctl(data) {
                daemon::telemetry::say(format_args!("pariksha: {advice}"));
            }
        },
    ))
}

/// Returns why `as-ctl`, in the whole command line `arguments`, must not ask the centre of its `--data`, if so.
pub fn refusal_for_as_ctl(arguments: &[OsString]) -> Option<String> {
    refusal_for_ctl(&own_centre::named_directory(arguments)?, arguments)
}

fn refusal_for_ctl(data: &Path, arguments: &[OsString]) -> Option<String> {
    // Whoever names a context file has chosen its addresses, and not a directory's server.
    let names_context = |word: &OsString| word.to_string_lossy().split('=').next() == Some("--context");
    if arguments.iter().any(names_context) {
        return None;
    }
    own_centre::refusal(data, || advice_for_ctl(data))
}

/// Returns what to do if no system runs from `data`, or `None` if one does.
fn advice_for_ctl(data: &Path) -> Option<String> {
    if serve::owns(data) || packaged_data().as_deref() == Some(data) {
        serve::advice_for_ctl(data)
    } else {
        demo::cli::advice_for_ctl(data)
    }
}

fn failed(error: &anyhow::Error) -> ExitCode {
    daemon::telemetry::say(format_args!("pariksha: {error:#}"));
    ExitCode::FAILURE
}

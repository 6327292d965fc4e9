//! The demonstration's flags and commands, and the order in which it starts.

use std::path::Path;

use anyhow::{Context, bail};
use daemon::{CancellationToken, Hangup, LogSettings, Signals, stdout};

use super::{
    commands,
    conditions::{DELAY_MS_MAX, parse_rate},
    control::{self, Answer, Command as Control},
    officers,
    plan::{COORDINATORS, DISTRICTS, PORT_BASE, PORT_BASE_MAX, Plan, Topology},
    ports,
    relay::Line,
    seed, setup, simulation, status,
    system::System,
    welcome,
};

#[derive(Debug, clap::Args)]
pub(crate) struct Up {
    /// The first of the 90 ports that a new system takes on 127.0.0.1, and keeps [default: 7400]
    #[arg(long, env = "PARIKSHA_LOCAL_PORT_BASE", value_parser = clap::value_parser!(u16).range(1..=i64::from(PORT_BASE_MAX)))]
    port_base: Option<u16>,
    /// Let this many simulated teachers sit the sample exam, so that something can be watched.
    #[arg(long, default_value_t = 0, value_parser = clap::value_parser!(u32).range(0..=5000))]
    candidates: u32,
    /// Start without the sample's exams, officers and portal.
    #[arg(long)]
    empty: bool,
    /// A new system's time zone, such as Europe/Berlin [default: this machine's; Asia/Kolkata if that is UTC]
    #[arg(long, value_parser = crate::zone::parse)]
    zone: Option<protocol::zone::Zone>,
    /// For tests: only so many coordinators. Must be given again at each start.
    #[arg(long, hide = true, requires = "empty", value_parser = clap::value_parser!(u16).range(1..=i64::from(COORDINATORS)))]
    coordinators: Option<u16>,
    /// For tests: only these districts. Must be given again at each start.
    #[arg(long, hide = true, requires = "empty", conflicts_with = "candidates", value_delimiter = ',', value_parser = DISTRICTS.map(|(name, _)| name))]
    districts: Option<Vec<String>>,
}

#[derive(Debug, clap::Subcommand)]
pub(crate) enum Verb {
    /// Start the system (the same as no command).
    Up,
    /// Spoil or heal the line between a district and the main server: `wan cut mumbai`, `wan loss mumbai 30`, `wan rate mumbai 64kbit`.
    Wan(LineArguments),
    /// Spoil or heal the link between the exam servers of a district: `peer cut mumbai`.
    Peer(LineArguments),
    /// kill -9 an exam server, a machine of the main server or the portal, as a power cut would.
    Kill {
        /// E.g. `mumbai-1`, `coordinator-2` or `portal`.
        name: String,
    },
    /// Start again what was killed.
    Start {
        /// E.g. `mumbai-1`.
        name: String,
    },
    /// Let a machine of the main server lose its disk and join again under a new id.
    Wipe {
        /// E.g. `coordinator-2`.
        name: String,
    },
    /// Print new links that sign the sample's officers and its examiner in to the console, and the codes of their authenticator apps.
    Console,
    /// Show districts, exam servers, the main server, lines and the portal.
    Status {
        /// Print JSON instead of tables.
        #[arg(long)]
        json: bool,
    },
}

#[derive(Debug, clap::Args)]
pub(crate) struct LineArguments {
    /// `deaf`: the district (of a peer link: its first exam server) hears nothing; `mute`: it is not heard. `loss`, `delay` and `rate`
    /// combine, and end a cut; `heal` ends them all.
    action: Action,
    /// Which district, or `school` for the exam centre that has its own exam servers; `all` for the WAN of every one.
    district: String,
    /// Each way: with `loss` in percent, with `delay` in milliseconds, with `rate` like `64kbit` or `2mbit`.
    #[arg(required_if_eq_any([("action", "loss"), ("action", "delay"), ("action", "rate")]))]
    amount: Option<String>,
}

#[derive(Debug, Clone, Copy, clap::ValueEnum)]
enum Action {
    Cut,
    Heal,
    Deaf,
    Mute,
    Loss,
    Delay,
    Rate,
}

impl Up {
    fn topology(&self) -> Topology {
        let whole = Topology::default();
        Topology {
            coordinators: self.coordinators.unwrap_or(whole.coordinators),
            districts: self.districts.clone().unwrap_or(whole.districts),
        }
    }
}

impl LineArguments {
    fn line(&self) -> anyhow::Result<Line> {
        let amount = self.amount.as_deref().unwrap_or_default();
        Ok(match self.action {
            Action::Cut => Line::Cut,
            Action::Heal => Line::Whole,
            Action::Deaf => Line::Deaf,
            Action::Mute => Line::Mute,
            Action::Loss => match amount.parse() {
                Ok(percent @ 0..=100) => Line::Loss(percent),
                _ if amount.parse::<u16>().is_err() => {
                    wrong_usage(format!("a loss is 0 to 100 percent, not {amount}"))
                }
                _ => bail!("a loss is 0 to 100 percent, not {amount}"),
            },
            Action::Delay => match amount.parse() {
                Ok(ms @ 0..=DELAY_MS_MAX) => Line::Delay(ms),
                _ => wrong_usage(format!(
                    "a delay is 0 to {DELAY_MS_MAX} milliseconds, not {amount}"
                )),
            },
            Action::Rate => Line::Rate(parse_rate(amount).unwrap_or_else(|error| wrong_usage(error))),
        })
    }
}

/// Exits with a usage error, as clap does for any other invalid argument.
fn wrong_usage(message: impl std::fmt::Display) -> ! {
    clap::Error::raw(clap::error::ErrorKind::InvalidValue, format!("{message}\n")).exit()
}

/// Returns the advice for a user of `parikshactl`, if no demonstration is running in `data`.
pub(crate) fn advice_for_ctl(data: &Path) -> Option<String> {
    // A killed system leaves its socket behind, and a copy of the directory has one too.
    let socket = Plan::of_directory(data, PORT_BASE).control_socket();
    let is_running = std::os::unix::net::UnixStream::connect(socket).is_ok();
    (!is_running).then(|| control::none_runs(data))
}

/// Starts the demonstration in `data`, or sends a command to the one that runs there.
pub(crate) async fn run(data: &Path, verb: Verb, options: &Up) -> anyhow::Result<()> {
    // The default port base is only a placeholder here. A running system reports its own ports.
    let plan = Plan::of_directory(data, PORT_BASE);
    let command = match verb {
        Verb::Up => return up(plan.with(options.topology()), options).await,
        Verb::Status { json } => return status::show(&plan, json).await,
        Verb::Wan(what) => Control::Wan {
            line: what.line()?,
            district: what.district.to_lowercase(),
        },
        Verb::Peer(what) => Control::Peer {
            line: what.line()?,
            district: what.district.to_lowercase(),
        },
        Verb::Kill { name } => Control::Kill(name),
        Verb::Start { name } => Control::Start(name),
        Verb::Wipe { name } => Control::Wipe(name),
        Verb::Console => {
            if let Some(why) = crate::own_centre::refusal(data, || None) {
                bail!(why);
            }
            let plan = Plan::of_directory(&plan.data, ports::first(&plan.data, None)?);
            return Ok(stdout::line(
                officers::links(&plan).await? + &officers::codes(&plan)?,
            )?);
        }
    };
    match control::send(plan.control_socket(), &command).await? {
        Answer::Done(words) => stdout::line(words)?,
        Answer::Failed(why) => bail!(why),
        Answer::Status { .. } => bail!("the running system answered something else than was asked"),
    }
    Ok(())
}

async fn up(mut plan: Plan, options: &Up) -> anyhow::Result<()> {
    plan.port_base = ports::first(&plan.data, options.port_base)?;
    daemon::telemetry::init(&LogSettings {
        filter: "warn".into(),
        ..LogSettings::default()
    })?;
    let stop = CancellationToken::new();
    let _signals = Signals::install(stop.clone(), Hangup::Stops)?;
    let mut system = tokio::select! {
        () = stop.cancelled() => return Ok(()),
        prepared = System::prepare(plan, stop.clone()) => prepared?,
    };
    let ready = tokio::select! {
        () = stop.cancelled() => Ok(()),
        done = start(&mut system, options) => done,
    };
    if ready.is_ok() && !stop.is_cancelled() {
        if options.candidates > 0 {
            simulation::start(&system.plan, options.candidates as usize, &system.tasks);
        }
        seed::published::start(&system.plan, &system.tasks);
        commands::serve(&mut system, &stop).await;
    }
    daemon::telemetry::say(format_args!("stopping"));
    system.stop().await;
    ready.context("the system could not be started")
}

async fn start(system: &mut System, options: &Up) -> anyhow::Result<()> {
    let progress = indicatif::ProgressBar::new_spinner();
    progress.enable_steady_tick(std::time::Duration::from_millis(120));
    let say = |what: &str| {
        progress.set_message(what.to_owned());
        if progress.is_hidden() {
            daemon::telemetry::say(format_args!("{what}"));
        }
    };
    setup::cluster(system, options.zone.as_ref(), &say).await?;
    let teachers = options.candidates as usize;
    if !options.empty && seed::with_sample(system, teachers, &say).await? && teachers == 0 {
        simulation::start_background(&system.plan, &system.tasks)?;
    }
    if teachers > 0 {
        seed::with_candidates(system, teachers, &say).await?;
    }
    setup::sample_nodes(system, &say).await?;
    setup::portal(system, &say).await?;
    say("waiting for every exam server to be ready");
    system.wait_until_ready().await?;
    // If the user has reset the officer, or added their own, the welcome message names no hall.
    let sheet = ["hall", "sheet", "--district", DISTRICTS[0].0, "--day", "today"];
    let sheets = seed::ask_as_board(system, &sheet).await.unwrap_or_default();
    let staff =
        officers::links(&system.plan).await? + &welcome::hall(&system.plan, &sheets).unwrap_or_default();
    progress.finish_and_clear();
    stdout::line(welcome::words(&system.plan, &staff)?)?;
    Ok(())
}

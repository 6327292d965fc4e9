//! The arguments of `parikshactl portal`.

use std::path::PathBuf;

use clap::Subcommand;

use crate::times::{self, Moment};

#[derive(Debug, Subcommand)]
pub(crate) enum PortalCommand {
    /// Adds or changes a portal, and prints the secret invitation that `pariksha-portal setup` takes
    ///
    /// An address always gets the same invitation. To change a portal, repeat the command with all flags that it is to have.
    Invite(InviteOptions),
    /// Stops sending to a portal, and collecting from it; it shows what it has until it is turned off
    ///
    /// If it took the objections, invite another portal with --objections.
    Remove {
        /// Its address, as `portal status` shows it
        url: String,
    },
    /// Asks each portal whether it has every file; exit code 1 if one has a problem
    ///
    /// With --wait, the exit code is also 1 at the timeout, or if there is no portal.
    Status {
        /// Wait until each online portal has every file, and its objections are collected
        #[arg(long)]
        wait: bool,
        /// How long to wait, such as 90s [default: 10m]
        #[arg(long, value_name = "DURATION", value_parser = times::seconds, requires = "wait")]
        timeout: Option<u32>,
    },
    /// Lists the addresses to which candidates are sent; no link, admit card or receipt names one until two officers approve it
    Links {
        /// Approve these addresses. Candidates will type their access codes there
        #[arg(long, value_name = "URL", num_args = 1..)]
        approve: Vec<String>,
    },
    /// Puts a publication on the portals, now or later; without a number, lists an exam's times and objections
    ///
    /// A live publication cannot be taken down, and its deadline can only move to a later one. A time that is left out stays as it is.
    ///
    /// A past --at means now. A deadline such as 17:00 is on the day when the publication goes live, or today if it is live.
    ///
    /// This cannot be undone. --dry-run checks it first.
    Schedule(ScheduleOptions),
    /// Writes all files that a portal should have to a USB drive, for `pariksha-portal import`
    Export {
        /// A folder on the USB drive
        #[arg(value_name = "DIR")]
        folder: PathBuf,
    },
    /// Takes the objections that `pariksha-portal export` wrote to a USB drive; twice is harmless
    ///
    /// If it says NOT TAKEN, it has taken the others and ends with exit code 7. Export again, to another USB drive.
    Collect {
        /// The folder on the USB drive
        #[arg(value_name = "DIR")]
        folder: PathBuf,
    },
}

#[derive(Debug, clap::Args)]
pub(crate) struct InviteOptions {
    /// Where candidates and the main server reach it, such as `https://results.example.org`. Certificates print it, so it must last
    pub(super) url: String,
    /// The CA of its certificate as PEM, if the main server's machines do not trust it; a known portal keeps its CA
    #[arg(long, value_name = "FILE")]
    pub(super) ca: Option<PathBuf>,
    /// It gets its files on a USB drive, and the main server never calls it
    #[arg(long)]
    pub(super) offline: bool,
    /// It takes the objections from now on, and no other portal does [default: the first portal]
    #[arg(long)]
    pub(super) objections: bool,
}

#[derive(Debug, clap::Args)]
pub(crate) struct ScheduleOptions {
    /// The exam's name, as `exam list` shows it
    pub(super) exam: String,
    /// The publication, as `exam publications` shows it
    #[arg(value_name = "PUBLICATION")]
    pub(super) number: Option<u32>,
    /// When it goes live: now, +30m, 14:00, or 2027-02-05T11:00 [default: now]
    #[arg(long, value_name = "TIME", value_parser = times::moment, requires = "number")]
    pub(super) at: Option<Moment>,
    /// The deadline for objections; +5d counts from when it goes live, or from now if it is live [default: it takes none]
    #[arg(long, value_name = "TIME", value_parser = times::moment, requires = "number")]
    pub(super) objections_until: Option<Moment>,
    /// Only check that it is possible, and say what it would do
    #[arg(long, requires = "number")]
    pub(super) dry_run: bool,
}

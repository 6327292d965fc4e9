//! `pariksha container`, the entry point of the container image.
//!
//! A [`server`] container waits for an invitation, joins with it, and becomes the ordinary server. It never founds an
//! installation and never has the operators' token, so an empty volume can only make it wait. The short-lived [`setup`]
//! container does what the engineer does by hand: it founds the installation, and puts an invitation into each
//! server's [`volume`]. [`health`] is the image's health check.

mod address;
mod admission;
mod founding;
mod health;
mod officers;
mod portal_invitation;
mod server;
mod setup;
mod volume;

use anyhow::{Context, Result};
use daemon::{CancellationToken, Hangup, Signals};

#[derive(Debug, clap::Subcommand)]
pub(crate) enum Verb {
    #[command(flatten)]
    Server(server::Kind),
    /// Found an installation, and invite the servers whose volumes are mounted below /servers. Repeating it changes nothing.
    Setup(setup::Options),
    /// Exit with 0 if this container's server is ready.
    Health,
}

pub(crate) async fn run(verb: Verb) -> Result<()> {
    // Linux ignores SIGTERM for a container's first process unless that has a handler.
    let stop = CancellationToken::new();
    let _signals = Signals::install(stop.clone(), Hangup::IsIgnored)?;
    match verb {
        Verb::Server(kind) => server::run(&kind, &stop).await,
        Verb::Setup(options) => stop
            .run_until_cancelled(Box::pin(setup::run(&options)))
            .await
            .context("the setup was stopped; its next start goes on")?,
        Verb::Health => health::check().await,
    }
}

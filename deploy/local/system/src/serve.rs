//! `pariksha serve`: a real installation on one PC. It runs the ordinary coordinator, node and portal as child
//! processes on this PC's address, and automates what an engineer would do by hand. It serves nothing itself, and
//! stores no exam data.
//!
//! `folder` manages the data directory, `network` the ports, and `address_watch` follows this PC's address. `children`
//! keeps the three programs running, `enrolment` registers the node, `portal` invites the portal, and `greeting` prints
//! the addresses to open. `package` runs all this as the Debian package's service.

mod address_choice;
mod address_watch;
mod children;
mod client;
mod enrolment;
mod folder;
mod greeting;
mod interfaces;
mod network;
mod options;
mod package;
mod portal;
mod watchdog;

use std::{convert::Infallible, net::IpAddr, path::Path, time::Duration};

use anyhow::Result;
use daemon::{CancellationToken, Hangup, LivenessProbe, Service, Signals, stdout, telemetry::say};
use tokio::time::sleep;

use self::{address_watch::AddressWatch, children::Children, folder::Folder};
pub(crate) use self::{
    folder::{advice_for_ctl, owns, refusal_of_demonstration},
    options::Options,
    package::setup,
};

/// The default data directory of `serve`, unless the program was installed from the Debian package.
pub(crate) const DATA_DEFAULT: &str = "data/serve";

const ENROL_AGAIN: Duration = Duration::from_secs(10);

/// Runs until SIGTERM or Ctrl-C.
pub(crate) async fn run(data: &Path, options: &Options) -> Result<()> {
    let stop = CancellationToken::new();
    // A terminal that is closed by mistake must not end an exam.
    let _signals = Signals::install(stop.clone(), Hangup::IsIgnored)?;
    let service = Service::begin();
    let Some(opened) = stop.run_until_cancelled(Folder::open(data, options)).await else {
        return Ok(());
    };
    let (mut folder, _lock) = opened?;
    // Report readiness at once, because the boot must not wait for a router to assign an address.
    service.ready(LivenessProbe::default());
    let mut watch = AddressWatch::new(&folder, options);
    while !stop.is_cancelled() {
        let mut children = Children::default();
        let served = Box::pin(until_the_address_changes(&mut folder, &mut children, &mut watch));
        let ended = stop.run_until_cancelled(served).await;
        children.stop().await;
        ended.transpose()?;
    }
    Ok(())
}

async fn until_the_address_changes(
    folder: &mut Folder,
    children: &mut Children,
    watch: &mut AddressWatch,
) -> Result<()> {
    let address = watch.first_address(folder).await;
    folder.move_to(address)?;
    folder.place.wait_for_free_ports().await?;
    say(format_args!("Starting at {address} …"));
    let next: IpAddr = tokio::select! {
        Err(error) = children.supervise(folder) => return Err(error),
        Err(error) = announce(folder) => return Err(error),
        next = watch.next_address(folder) => next?,
    };
    say(format_args!(
        "This PC has the address {next} now, so the servers start again."
    ));
    Ok(())
}

/// Enrols the node, sets up the portal and prints the greeting, and then never returns. Once the node has joined,
/// failures are retried instead of returned, because candidates may be sitting.
async fn announce(folder: &Folder) -> Result<Infallible> {
    loop {
        let greeted = async {
            let former = enrolment::enrol(folder).await?;
            if let Err(error) = portal::set_up(folder).await {
                say(format_args!(
                    "WARNING: candidates cannot be shown their marks: {error:#}. The next start tries again."
                ));
            }
            greeting::text(
                folder,
                former.as_deref(),
                "Ctrl-C stops it, and the same command continues.",
            )
            .await
        };
        match greeted.await {
            Ok(text) => {
                // stdout may have been closed by now.
                let _ = stdout::line(text);
                return std::future::pending().await;
            }
            Err(error) if folder.has_node() => say(format_args!("Not ready yet: {error:#}")),
            Err(error) => return Err(error),
        }
        sleep(ENROL_AGAIN).await;
    }
}

//! A name server for the hall, so that it finds this district's nodes when the outside line is down. Off unless `names.answer` is set.
//!
//! Resolvers such as systemd-resolved leave a server that refuses or fails them, and stay with the next one, which does not know the nodes'
//! names. So the hall never gets an error here: other names are forwarded, and get an empty answer where that fails. Askers outside the
//! hall's networks get the nodes' names and nothing else (`docs/decisions/0031`).

mod forwarder;
mod message;
mod server;
mod settings;
#[cfg(test)]
mod tests;
mod view;

use std::{net::SocketAddr, time::Duration};

use daemon::Tasks;
use protocol::ids::NodeId;
use tokio::{sync::watch, time::sleep};

use self::server::Server;
pub use self::{settings::Settings, view::View};
use crate::feed::Feed;

/// How often the port is tried again, and the directory, the routes and the machine's name servers are read.
const REFRESH_EVERY: Duration = Duration::from_secs(2);

/// Starts the name server, where the settings want it.
pub fn start(settings: &Settings, own: NodeId, feed: Feed, tasks: &Tasks) {
    if !settings.answer {
        return;
    }
    let settings = settings.clone();
    let current = move || {
        let catalogue = feed.catalogue();
        View::of(&settings, catalogue.node(own)?, &catalogue.peers_of(own))
    };
    tasks.spawn_endless("names", async move {
        let mut failed_at: Option<SocketAddr> = None;
        loop {
            if let Some(view) = current() {
                let address = view.address;
                match Server::bind(address).await {
                    Ok(server) => {
                        failed_at = None;
                        serve(&server, view, &current).await;
                        continue;
                    }
                    Err(error) if failed_at.replace(address) != Some(address) => {
                        tracing::warn!(%error, %address, "names are not answered: `pariksha-node doctor` says why");
                    }
                    Err(_) => {}
                }
            }
            sleep(REFRESH_EVERY).await;
        }
    });
}

/// Ends when this node has another address.
async fn serve(server: &Server, first: View, current: &impl Fn() -> Option<View>) {
    let address = first.address;
    let (sender, view) = watch::channel(first);
    let refresh = async {
        loop {
            sleep(REFRESH_EVERY).await;
            match current().filter(|view| view.address == address) {
                Some(view) => sender.send_replace(view),
                None => return,
            };
        }
    };
    tokio::select! {
        () = server.run(view) => {}
        () = refresh => {}
    }
}

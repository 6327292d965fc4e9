//! A DNS server for the hall, so that its computers can find this site's nodes while the outside line is down. It is
//! off unless `names.answer` is set.
//!
//! Resolvers such as systemd-resolved abandon a server that refuses or fails a query, and stay with the next server,
//! which does not know the nodes' names. So the hall gets no error here unless `names.forward` is off: other names are
//! forwarded, and get an empty answer if that fails. Clients outside the hall's networks can resolve only the nodes'
//! names (`docs/decisions/0031`).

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

/// How often a failed bind is retried, and how often the list of nodes, the routes and the machine's name servers are
/// re-read.
const REFRESH_EVERY: Duration = Duration::from_secs(2);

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

/// Runs `server`, and refreshes its configuration ([`View`]) periodically. Returns when this node's address changes.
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

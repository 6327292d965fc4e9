//! `upgrade`: supplies the node's restart blockers to [`upkeep::upgrade`], which does the rest.

use std::net::Ipv6Addr;

use anyhow::Result;
use link::{Endpoint, Guests, Identity, TrustAnchor};
use protocol::wire::peer::{Open, Seen};
use upkeep::{
    Package, RestartBlocker, block_on,
    centre::Reachability,
    upgrade::{Flags, Running, upgrade},
};

use super::{Failure, operator_port::NodeArgs};
use crate::{app::config::NodeSettings, peers::requests};

pub(super) fn run(flags: &Flags) -> Result<(), Failure> {
    Ok(upgrade(
        Package::NODE,
        env!("CARGO_PKG_VERSION"),
        flags,
        &NodeArgs::packaged(),
    )?)
}

impl Running for NodeArgs {
    fn is_serving(&self) -> bool {
        self.diagnostics().is_ok()
    }

    fn restart_blockers(&self, version: &str) -> Result<Vec<RestartBlocker>> {
        let diagnostics = self.diagnostics().map_err(|failure| failure.error)?;
        let identity = Identity::load(&self.place.data().identity())?;
        let link = self.layers()?.load::<NodeSettings>()?.link;
        let (mut blockers, limits) = (diagnostics.hindrances, link.limits);
        let addresses = [diagnostics.coordinators, link.coordinators].concat();
        block_on(async {
            let known = TrustAnchor::Trusted(identity.authorities().clone());
            let centre = Reachability::to(&addresses, &known, None, &limits).await;
            blockers.extend(RestartBlocker::of_centre(&centre.versions(), version));
            // A peer that has switched first refuses the running version, but answers this program.
            let endpoint = Endpoint::bind(
                (Ipv6Addr::UNSPECIFIED, 0).into(),
                &identity,
                Guests::Refused,
                limits,
            )?;
            for (peer, _) in diagnostics.others.iter().filter(|(_, seen)| seen.is_err()) {
                if requests::ask::<Seen>(&endpoint, peer, Open::Look).await.is_ok() {
                    blockers.retain(|one| *one != RestartBlocker::Alone(peer.name.clone()));
                }
            }
            Ok(blockers)
        })?
    }
}

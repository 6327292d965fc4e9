//! `upgrade`: supplies the node's restart blockers to [`upkeep::upgrade`], which does the rest.

use upkeep::{
    Package, RestartBlocker,
    upgrade::{Flags, Running, upgrade},
};

use super::{Failure, operator_port::NodeArgs};

pub(super) fn run(flags: &Flags) -> Result<(), Failure> {
    Ok(upgrade(
        Package::NODE,
        env!("CARGO_PKG_VERSION"),
        flags,
        &NodeArgs::packaged(),
    )?)
}

impl Running for NodeArgs {
    fn restart_blockers(&self) -> anyhow::Result<Vec<RestartBlocker>> {
        Ok(self.diagnostics().map_err(|failure| failure.error)?.hindrances)
    }
}
